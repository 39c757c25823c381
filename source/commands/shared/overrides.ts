import type { PowerOverride, PowerPlan } from '../../domain/power/types.ts';
import { listOpenBlockers } from '../../domain/preflight/finding.ts';
import { listOverriddenFindings } from '../../views/check-text.ts';
import type { Dialogue } from './dialogue.ts';
import { createOption, createQuestion } from './question.ts';

/** Finds the blockers that `--override` names. A key without a match is ignored, because its blocker may be gone. */
export function resolveOverrideKeys({ checks }: PowerPlan, keys: readonly string[]): readonly PowerOverride[] {
  return checks.flatMap(({ id, findings }) =>
    listOpenBlockers(findings).flatMap(({ address, key }) =>
      key !== undefined && keys.includes(key) ? [{ check: id, address, key }] : [],
    ),
  );
}

export async function askToOverride(
  dialogue: Pick<Dialogue, 'ask'>,
  word: string,
  text: readonly string[],
  decline: string,
): Promise<boolean> {
  const question = createQuestion(`override ${word} ${text}`, text, [createOption(decline)]);
  const answer = await dialogue.ask({ ...question, typed: { word, prompt: `Type ${word} to override it` } });
  return answer.kind === 'typed';
}

/** Asks for the node's name once for each override. Returns false if the user quits. */
export async function confirmOverrides(
  dialogue: Pick<Dialogue, 'ask'>,
  { checks, nodes }: PowerPlan,
): Promise<boolean> {
  for (const { address, reason } of listOverriddenFindings(checks)) {
    const word = nodes.find((node) => node.address === address)?.name ?? String(address);
    if (!(await askToOverride(dialogue, word, [reason], 'quit'))) return false;
  }
  return true;
}
