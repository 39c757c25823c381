import type { PowerOverride, PowerPlan } from '../../domain/power/types.ts';
import { listOpenBlockers } from '../../domain/preflight/finding.ts';
import type { Finding } from '../../domain/preflight/survey.ts';
import type { Dialogue } from './dialogue.ts';
import { createQuestionOption } from './question.ts';

/** Finds the blockers that `--override` names. A key without a match is ignored, because its blocker may be gone. */
export function resolveOverrideKeys({ checks }: PowerPlan, keys: readonly string[]): readonly PowerOverride[] {
  return checks.flatMap(({ id, findings }) =>
    listOpenBlockers(findings).flatMap(({ address, key }) =>
      key !== undefined && keys.includes(key) ? [{ check: id, address, key }] : [],
    ),
  );
}

/** Asks for the node's name once for each override. Returns false if the user quits. */
export async function confirmOverrides(
  dialogue: Pick<Dialogue, 'ask'>,
  { checks, nodes }: PowerPlan,
): Promise<boolean> {
  const overridden = checks.flatMap(({ findings }) => findings.filter(({ isOverridden }) => isOverridden));
  for (const { address, key, reason } of overridden) {
    const word = nodes.find((node) => node.address === address)?.name ?? String(address);
    const answer = await dialogue.ask({
      key: `override ${address} ${key}`,
      text: [reason],
      typed: { word, prompt: `Type ${word} to override it` },
      options: [createQuestionOption('quit')],
      other: null,
      isByLabel: true,
    });
    if (answer.kind !== 'typed') return false;
  }
  return true;
}

/** Returns the suffix for a blocker's line, which is empty if the blocker cannot be overridden. */
export const formatOverrideHint = (key: Finding['key']): string =>
  key === undefined ? '' : `; to continue anyway: --override ${key}`;
