import { describeProblemOfApp, listAppNodes } from '../domain/apps/summary.ts';
import type { Application, AppPod, AppService } from '../domain/apps/types.ts';
import { listAppWarnings } from '../domain/apps/warnings.ts';
import { formatDayAndTime } from '../domain/base/clock-time.ts';
import { joinFirst } from '../domain/base/count-text.ts';
import type { ClusterProblem } from '../domain/problems/problems.ts';
import type { AppListState } from '../state/apps/app-list.ts';
import type { DetailLine } from './sheet.ts';

const maxHistoryLines = 6;
const maxWarningLines = 5;
const maxNames = 8;

interface AppContext {
  readonly events: AppListState['warnings'];
  /** The problem that explains its failure, if there is one. */
  readonly problem: ClusterProblem | undefined;
  readonly now: number;
}

function listCauseDetails({ appCause, evidence, remedy }: ClusterProblem): readonly DetailLine[] {
  const facts = evidence.filter(({ kind }) => kind !== 'pod' && kind !== 'scope' && kind !== 'hint');
  return [
    ...(appCause ? [{ label: 'cause', text: appCause }] : []),
    ...facts.map(({ label, text }) => ({ label, text })),
    ...(remedy ? [{ label: 'what to do', text: remedy.next }] : []),
  ];
}

function describeService({ name, ready, endpoints }: AppService): string {
  const count = endpoints === 0 ? 'no endpoints' : `${ready}/${endpoints} ready`;
  return `${name.slice(name.indexOf('/') + 1)} (${count})`;
}

function listWarningDetails(
  app: Application,
  pod: AppPod | undefined,
  { events, problem, now }: AppContext,
): readonly DetailLine[] {
  const label = 'warnings';
  if (events === null) return [{ label, text: 'reading …', tone: 'dim' }];
  if ('problem' in events) return [{ label, text: `unknown: ${events.problem.message}`, tone: 'dim' }];
  // A back-off only repeats that the application fails.
  const warnings = listAppWarnings(events.value, app, pod).filter(({ reason }) => reason !== 'BackOff' || !problem);
  if (warnings.length === 0) return problem ? [] : [{ label, text: 'none recently' }];
  const lines = warnings.slice(0, maxWarningLines).map(({ lastAt, reason, message }): DetailLine => {
    const time = lastAt ? `${formatDayAndTime(lastAt, now)} ` : '';
    return { label, text: `${time}${reason}: ${message}`, tone: 'warning' };
  });
  const older = warnings.length - lines.length;
  return older === 0 ? lines : [...lines, { label, text: `and ${older} older`, tone: 'dim' }];
}

function listHistoryDetails(app: Application, pod: AppPod | undefined, now: number): readonly DetailLine[] {
  const events = [
    ...(pod ? [] : app.periods.slice(1)).map(({ since, state }) => ({
      at: since,
      text: state === 'short' ? 'short of replicas' : state,
    })),
    ...app.failures
      .filter((failure) => !pod || failure.pod === pod.id)
      .map(({ at, crash, node }) => ({
        at,
        text: crash ? `crashed on ${node}: ${crash}` : `became unready on ${node}`,
      })),
  ].sort((a, b) => b.at - a.at);
  const alike = Map.groupBy(events, ({ at, text }) => `${formatDayAndTime(at, now)} ${text}`);
  return [...alike]
    .slice(0, maxHistoryLines)
    .map(([text, { length }]) => ({ label: 'history', text: length > 1 ? `${text} (${length} times)` : text }));
}

/** The details of an application, or of one of its pods. */
export function listAppDetails(app: Application, pod: AppPod | undefined, context: AppContext): readonly DetailLine[] {
  const { problem, now } = context;
  const pods = pod ? [pod] : app.pods;
  const facts = [
    ['problem', pod ? pod.problem : app.reason !== '' && !problem?.appCause && describeProblemOfApp(app, now)],
    ['nodes', joinFirst(listAppNodes({ pods }), maxNames)],
    ['image', [...new Set(pods.map(({ image }) => image))].join(', ')],
    ['Services', !pod && (joinFirst(app.services.map(describeService), maxNames) || 'none seen')],
  ] as const;
  const cause = problem && !pod ? listCauseDetails(problem) : [];
  return [
    ...cause,
    ...facts.flatMap(([label, text]) => (text && !cause.some((line) => line.label === label) ? { label, text } : [])),
    ...listWarningDetails(app, pod, context),
    ...listHistoryDetails(app, pod, now),
  ];
}
