import { formatAssignments, reassignHint, reassignPatch, toNodesByPatch } from '../../domain/drift/assignment.ts';
import type { findUnconfirmedPatches } from '../../program/drift/drift.ts';
import { explainError } from '../../text/file-text.ts';
import type { Dialogue } from './dialogue.ts';
import { createOption } from './question.ts';

/** Asks which nodes get which patch, unless config.json already says. Returns true if an answer was saved. */
export async function askAboutPatches(
  dialogue: Dialogue,
  unconfirmed: Awaited<ReturnType<typeof findUnconfirmedPatches>>,
): Promise<boolean> {
  if (!unconfirmed) return false;
  let { patches } = unconfirmed;
  for (let round = 0; ; round += 1) {
    const answer = await dialogue.ask({
      key: `patches ${round}`,
      text: ['Which nodes get which patch? They are applied in this order:', ...formatAssignments(patches)],
      typed: { word: 'yes', prompt: 'Type yes to save this in config.json' },
      options: [createOption('quit')],
      other: reassignHint,
    });
    if (answer.kind === 'option') return false;
    if (answer.kind === 'typed') break;
    const changed = reassignPatch(patches, answer.text, unconfirmed.nodes);
    if ('problem' in changed) await dialogue.print([changed.problem]);
    else patches = changed;
  }
  try {
    await dialogue.print([`saved in ${await unconfirmed.save(toNodesByPatch(patches))}`]);
    return true;
  } catch (error) {
    await dialogue.print([`not saved: ${explainError(error)}`]);
    return false;
  }
}
