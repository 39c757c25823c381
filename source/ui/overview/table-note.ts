import { andMore } from '../../domain/base/count-text.ts';
import { keyLabel } from '../../domain/base/custom-keys.ts';
import { describePendingBoot } from '../../domain/cluster/history/pending-boots.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { selectConnectionFailure, selectLinkLoss } from '../../state/link-loss.ts';
import { selectPendingBoots } from '../../state/pending-boots.ts';
import { selectIncompleteListReason, selectIsVirtualEndpoint } from '../../state/selectors.ts';
import { truncate, wrapWords } from '../../text/width.ts';
import { plannedOutageGlyph } from '../format/cells.ts';
import { edgeColumns } from '../text/edges.ts';
import { type Line, type Tone, toLine } from '../text/lines.ts';

/** A notice is a plain string, so that an unchanged one causes no redraw. Its first glyph gives its severity. */
const errorGlyph = '✖';
export const isErrorNotice = (notice: string): boolean => notice.startsWith(errorGlyph);

/** Row 2 says that the link is lost, and this says why. */
function linkLossNotice(state: ClusterState): string | null {
  const failure = selectLinkLoss(state) && selectConnectionFailure(state);
  if (!failure) return null;
  const { message, hint } = failure;
  return `${errorGlyph} ${message}${hint ? ` → ${hint}` : ''}`;
}

/** @param planned - the nodes that are being worked on, whose reboot is about to follow */
export function listPendingBootNotices(
  state: ClusterState,
  planned: readonly { readonly address: string }[],
): readonly string[] {
  // The list of problems names those of an unfinished run.
  const listed = state.unfinishedRun?.kind === 'abandoned' ? state.unfinishedRun.addresses : [];
  const [first, ...others] = selectPendingBoots(state).filter(
    (boot) => !listed.includes(boot.address) && !planned.some(({ address }) => address === boot.address),
  );
  return first ? [`${describePendingBoot(first)}${andMore(others.length, ', ')}`] : [];
}

function tipNotice(state: ClusterState): string | null {
  const incomplete = selectIncompleteListReason(state);
  if (incomplete !== null)
    return `! nodes may be missing: ${incomplete} → ${state.selectionGap ? 'name them with --nodes' : 'add them to config.json'}`;
  if (!selectIsVirtualEndpoint(state)) return null;
  return `! endpoint ${state.endpoint} is a virtual IP, which can move between nodes → set the control planes as endpoints`;
}

/**
 * Returns the note below the table, which never rates the cluster: errors of the connection first, then start-up warnings, then tips.
 * @param outageText - the notice while the user has taken down the only control plane, or our restore has stopped etcd
 */
export function pickTableNote(
  state: ClusterState,
  warnings: readonly string[],
  outageText: string | null = null,
): string | null {
  const lost = linkLossNotice(state);
  if (lost !== null) return lost;
  if (outageText !== null) return outageText;
  const failure = state.accessFailure ?? state.reloadFailure;
  if (failure) return `${errorGlyph} ${failure.message}${failure.hint ? ` → ${failure.hint}` : ''}`;
  if (state.notifyFailure) return `${errorGlyph} ${state.notifyFailure} → check it in config.json`;
  if (state.unfinishedRun?.kind === 'driven')
    return `${plannedOutageGlyph} another talos-tui runs ${state.unfinishedRun.task}; ${keyLabel('upgrade', 'u')} shows it`;
  return warnings[0] ? `! ${warnings[0]}` : tipNotice(state);
}

/** Errors are wrapped and shown in full, while other notices get one line. */
export function noticeLines(notice: string | null, columns: number): readonly string[] {
  if (notice === null) return [];
  return isErrorNotice(notice) ? wrapWords(notice, columns - edgeColumns) : [notice];
}

function getNoteTone(note: string): Tone {
  if (note.startsWith(plannedOutageGlyph)) return 'accent';
  return isErrorNotice(note) ? 'blocked' : 'warning';
}

export function fitNoteLines(lines: readonly string[], columns: number, rows: number): readonly Line[] {
  return lines.slice(0, rows).map((line, index) => {
    const text = index === rows - 1 ? lines.slice(index).join(' ') : line;
    return toLine(truncate(`${index === 0 ? ' ' : '   '}${text}`, columns), getNoteTone(lines[0] ?? ''));
  });
}
