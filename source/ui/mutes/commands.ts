import { toAppFault } from '../../domain/apps/summary.ts';
import type { Application } from '../../domain/apps/types.ts';
import { andMore } from '../../domain/base/count-text.ts';
import { formatKey, keyLabel } from '../../domain/base/custom-keys.ts';
import type { Fault, Mute } from '../../domain/base/mutes.ts';
import { findMuteBlocker, type MuteRequest, muteFaultAlways, muteProblem } from '../../domain/incidents/muting.ts';
import { toListedFault } from '../../domain/incidents/problem-parts.ts';
import { getAppName } from '../../domain/kubernetes/workload.ts';
import { type ClusterProblem, formatWithSubject } from '../../domain/problems/problems.ts';
import { selectProblems } from '../../state/problems.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { displayWidth, truncate } from '../../text/width.ts';
import type { Screen } from '../core/screen.ts';
import { getFocus, type KeyboardFocus } from '../core/view-state.ts';

/** What a page wants muted. Its level and text count only if it belongs to no incident. */
export interface MuteTarget extends Fault {
  readonly text: string;
}

export const toAppMuteTarget = (app: Application): MuteTarget => ({
  key: toAppFault(app).key,
  level: 'bad',
  text: getAppName(app.key),
});

/** Returns null if the user has given the action's key to another one. */
export function findBoundKey({ bindings }: Screen, name: string, place: KeyboardFocus): string | null {
  const key = bindings.find((binding) => binding.name === name && binding.focus.includes(place))?.keys[0];
  return key === undefined ? null : formatKey(key);
}

/** Returns the reason instead if it cannot be muted. */
function toRequest(target: MuteTarget, problems: readonly ClusterProblem[], isAlways: boolean): MuteRequest | string {
  const { key } = target;
  const problem = problems.find((listed) => listed.key === key);
  if (problem) return findMuteBlocker(problem, isAlways) ?? muteProblem(problem, isAlways);
  for (const cause of problems) {
    const effect = cause.effects.find((part) => part.key === key);
    if (!effect) continue;
    const text = formatWithSubject({ subject: effect.subject, text: effect.short });
    const faults = [{ key, level: toListedFault(effect).level }];
    return findMuteBlocker({ ...cause, effects: [effect], reasons: [] }, isAlways) ?? { key, text, isAlways, faults };
  }
  return muteFaultAlways({ key, level: target.level }, target.text);
}

/** The name gives way, so that the end of the note stays in sight. */
function formatNote(screen: Screen, verb: string, mutes: readonly MuteRequest[], ending = ''): string {
  const rest = andMore(mutes.length - 1, ' ') + ending;
  const width = screen.layout().needs.columns - displayWidth(verb + rest) - 5;
  return `${verb} “${truncate(sanitizeLine(mutes[0]?.text ?? ''), Math.max(10, width))}”${rest}`;
}

function describeDuration(screen: Screen, isAlways: boolean, canBeAlways: boolean): string {
  const place = getFocus(screen.view.getState());
  if (place === 'mutes') return ' always';
  const listKey =
    findBoundKey(screen, place === 'doctor' ? 'unmute' : 'mutes', place) ?? `${keyLabel('palette', ':')}mutes`;
  if (isAlways) return ` always; ${listKey} lists the mutes`;
  if (!canBeAlways) return ' until it ends or gets worse';
  return ` for now; ${listKey} then ${keyLabel('mute-always', 'a')} mutes it always`;
}

const showResult = (screen: Screen, saveProblem: string | null, note: string): void =>
  screen.showNote(saveProblem === null ? note : `not saved: ${sanitizeLine(saveProblem)}`);

/** Every page mutes through this. Returns the function that mutes, or the reason why it cannot. */
export function planMute(screen: Screen, targets: readonly MuteTarget[], isAlways = false): string | (() => void) {
  const problems = selectProblems(screen.cluster());
  const results = targets.map((target) => toRequest(target, problems, isAlways));
  const requests = results.filter((result) => typeof result !== 'string');
  if (requests.length === 0) return results.find((result) => typeof result === 'string') ?? 'nothing to mute';
  return async () => {
    let saveProblem: string | null = null;
    for (const request of requests) saveProblem = await screen.sources.mutes.mute(request);
    const canBeAlways = targets.every((target) => typeof toRequest(target, problems, true) !== 'string');
    const hasAlways = requests.some((request) => request.isAlways);
    const duration = describeDuration(screen, hasAlways, canBeAlways);
    showResult(screen, saveProblem, formatNote(screen, 'muted', requests, duration));
  };
}

export function planUnmute(screen: Screen, mutes: readonly Mute[]): string | (() => void) {
  if (mutes.length === 0) return 'nothing is muted';
  return async () => {
    const saveProblem = await screen.sources.mutes.unmute(mutes.map(({ key }) => key));
    showResult(screen, saveProblem, formatNote(screen, 'unmuted', mutes));
  };
}
