import { Text } from 'ink';
import type { ReactElement } from 'react';
import { andMore } from '../../domain/base/count-text.ts';
import { keyLabel } from '../../domain/base/custom-keys.ts';
import { describePendingBoot } from '../../domain/cluster/history/pending-boots.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { describeLinkLoss, selectLinkLoss } from '../../state/link-loss.ts';
import { selectPendingBoots } from '../../state/pending-boots.ts';
import { selectOtherHealthReasons, selectProblems, selectSymptoms } from '../../state/problems.ts';
import { selectEtcd, selectIncompleteListReason, selectIsVirtualEndpoint } from '../../state/selectors.ts';
import { truncate, wrapWords } from '../../text/width.ts';
import { stylesByTone } from '../core/theme.ts';
import { plannedOutageGlyph } from '../format/cells.ts';

/** A notice is a plain string, so that an unchanged one causes no redraw. Its first glyph gives its severity. */
const errorGlyph = '✖';
const isErrorNotice = (notice: string): boolean => notice.startsWith(errorGlyph);

/** Without quorum, the unhealthy members are only named, because their individual reasons would not fit on one line. */
function listEtcdReasons(state: ClusterState): readonly string[] {
  const etcd = selectEtcd(state);
  const reasons = etcd.isPending ? [] : selectSymptoms(state, 'etcd').map(({ text }) => text);
  const unhealthy = (etcd.members ?? []).filter(({ healthy }) => !healthy).map(({ name }) => name);
  if (etcd.quorum?.held !== false || unhealthy.length < 2) return reasons;
  return [...reasons.slice(0, 1), `unhealthy members: ${unhealthy.join(', ')}`];
}

/** The answer and the card say all about a single failing node, unless it costs data or the quorum. */
function isAnsweredInFull(state: ClusterState): boolean {
  const [first, second] = selectProblems(state).filter(({ subject }) => subject.kind !== 'app');
  return (
    first?.subject.kind === 'node' &&
    !second &&
    first.takesDown.data.length === 0 &&
    selectEtcd(state).quorum?.held !== false
  );
}

function otherProblemNotice(state: ClusterState): string | null {
  const [first, ...others] = selectOtherHealthReasons(state);
  if (!first) return null;
  return `▲ ${first}${andMore(others.length, ', ')}`;
}

/** The key comes first, because a small screen cuts the rest off. */
function linkLossNotice(state: ClusterState, hasAnswer: boolean): string | null {
  const loss = selectLinkLoss(state);
  if (!loss) return null;
  const link = state.jump?.state;
  const start = `${errorGlyph} ${describeLinkLoss(loss)}`;
  const isSilent = !link || link.kind === 'up';
  const { message, hint } = (isSilent ? state.accessFailure : null) ?? loss.reason;
  const remedy = hint ? ` → ${hint}` : '';
  if (hasAnswer) return `${errorGlyph} ${message}${remedy}`;
  if (isSilent) return `${start} · ${message}${remedy}`;
  if (link.kind !== 'lost') return `${start} · ${message}: reconnecting${remedy}`;
  return link.retryInSeconds === null
    ? `${start}: press ${keyLabel('refresh', 'r')} to log in · ${message}${remedy}`
    : `${start} · ${message}: retrying in ${link.retryInSeconds} s${remedy}`;
}

/** @param planned - the nodes that are being worked on, whose reboot is about to follow */
export function listPendingBootNotices(
  state: ClusterState,
  planned: readonly { readonly address: string }[],
): readonly string[] {
  const [first, ...others] = selectPendingBoots(state).filter(
    (one) => !planned.some(({ address }) => address === one.address),
  );
  return first ? [`${describePendingBoot(first)}${andMore(others.length, ', ')}`] : [];
}

function tipNotice(state: ClusterState): string | null {
  const incomplete = selectIncompleteListReason(state);
  if (incomplete !== null) return `! nodes may be missing: ${incomplete} → add them to config.json`;
  if (!selectIsVirtualEndpoint(state)) return null;
  return `! endpoint ${state.endpoint} is a virtual IP, which can move between nodes → set the control planes as endpoints`;
}

/**
 * Returns the most important cluster-wide notice: errors first, then start-up warnings, then tips.
 * @param unfinished - the text about an unfinished run, if any
 * @param outageText - the notice while the user has taken down the only control plane, or our restore has stopped etcd
 * @param hasAnswer - true in the live view, whose row 2 is not repeated
 * @param isPlanned - true if the user has taken a node down and nothing else is wrong
 */
export function pickClusterNotice(
  state: ClusterState,
  warnings: readonly string[],
  unfinished: string | null,
  outageText: string | null = null,
  hasAnswer = false,
  isPlanned = false,
): string | null {
  const lost = linkLossNotice(state, hasAnswer);
  if (lost !== null) return lost;
  if (outageText !== null) return outageText;
  const failure = state.accessFailure ?? state.reloadFailure;
  if (failure) return `${errorGlyph} ${failure.message}${failure.hint ? ` → ${failure.hint}` : ''}`;
  // The run comes first, because other problems may be a result of it.
  if (unfinished !== null) return `▲ ${unfinished}`;
  const isAnswered = hasAnswer && !isPlanned && isAnsweredInFull(state);
  const isSilentMember = isAnswered && selectProblems(state)[0]?.finding?.name === 'not-responding';
  const reasons = isSilentMember ? [] : listEtcdReasons(state);
  if (reasons.length > 0 && !isPlanned) return `▲ ${reasons.join(' · ')}`;
  const unhealthy = isAnswered ? null : otherProblemNotice(state);
  if (unhealthy !== null) return unhealthy;
  return warnings[0] ? `! ${warnings[0]}` : tipNotice(state);
}

/** Errors are wrapped and shown in full, while other notices get one line. */
export function noticeLines(notice: string | null, columns: number): readonly string[] {
  if (notice === null) return [];
  return isErrorNotice(notice) ? wrapWords(notice, columns - 4) : [notice];
}

export interface NoticeProps {
  readonly lines: readonly string[];
  readonly columns: number;
  readonly rows: number;
}

export function Notice({ lines, columns, rows }: NoticeProps): ReactElement | null {
  const [first = ''] = lines;
  if (rows === 0) return null;
  const style = first.startsWith(plannedOutageGlyph)
    ? stylesByTone.accent
    : { color: isErrorNotice(first) ? 'red' : 'yellow' };
  const shown = lines.slice(0, rows);
  return (
    <Text {...style} wrap="truncate">
      {shown
        .map((line, index) => {
          const rest = index === rows - 1 ? lines.slice(rows).join(' ') : '';
          return truncate(` ${index === 0 ? '' : '  '}${line}${rest === '' ? '' : ` ${rest}`}`, columns);
        })
        .join('\n')}
    </Text>
  );
}
