import { pluralize } from '../base/count-text.ts';
import { formatWholeUnit, minuteMs } from '../base/duration.ts';
import { getLastList, type Loaded } from '../base/loaded.ts';
import { type Fault, isFaultMuted, type Mute } from '../base/mutes.ts';
import type { KubernetesMachine } from '../cluster/inventory/kubernetes-nodes.ts';
import { describeVersionChange } from '../cluster/nodes/version-change.ts';
import { getAppName, parseWorkloadKey } from '../kubernetes/workload.ts';
import { lacksOnlySurplus } from './surplus.ts';
import type { UpgradeBlame } from './types.ts';
import { type Application, type AppRecord, appStates } from './types.ts';

/** An application that keeps crashing is not better for the moments between its crashes. */
export const toAppFault = ({ key, state, trouble }: Pick<Application, 'key' | 'state' | 'trouble'>): Fault => ({
  key: `app ${key}`,
  level: state === 'down' || trouble === 'between crashes' || trouble === 'between evictions' ? 'bad' : 'warning',
});

export const countAppRestarts = ({ pods }: Application): number =>
  pods.reduce((sum, { restarts }) => sum + restarts, 0);

export const compareByProblem = (a: Application, b: Application): number =>
  Number(b.hasProblem) - Number(a.hasProblem) ||
  appStates.indexOf(b.state) - appStates.indexOf(a.state) ||
  (getAppName(a.key) < getAppName(b.key) ? -1 : 1);

interface AppSources {
  readonly apps?: Loaded<AppRecord> | undefined;
  readonly kubernetesNodes?: Loaded<readonly KubernetesMachine[]> | undefined;
  readonly incidents?: { readonly mutes: readonly Mute[] } | undefined;
  readonly isReport?: boolean | undefined;
}

export const isAppMuted = (app: Application, { incidents }: AppSources): boolean =>
  isFaultMuted(toAppFault(app), incidents?.mutes);

/** Null while the applications are not seen: what was true before is no news and no proof. */
export const getCurrentApps = ({ apps }: AppSources): AppRecord | null => (apps?.status === 'ok' ? apps.value : null);

const problemAppsByRecord = new WeakMap<AppRecord, readonly Application[]>();

function listReportedApps(sources: AppSources): readonly Application[] {
  const record = getCurrentApps(sources);
  if (!record) return [];
  return problemAppsByRecord.getOrInsertComputed(record, () =>
    [...record.values()].filter((application) => application.hasProblem).sort(compareByProblem),
  );
}

const isCalm = (app: Application, { kubernetesNodes }: AppSources): boolean =>
  kubernetesNodes !== undefined && lacksOnlySurplus(app, getLastList(kubernetesNodes));

/** The worst come first. Those that lack only surplus pods are left out. */
export const listAllProblemApps = (sources: AppSources): readonly Application[] =>
  listReportedApps(sources).filter((app) => !isCalm(app, sources));

/** The same without the muted ones, except in a report. */
export const listProblemApps = (sources: AppSources): readonly Application[] =>
  listAllProblemApps(sources).filter((app) => sources.isReport || !isAppMuted(app, sources));

export const listAppsWithSurplus = (sources: AppSources): readonly Application[] =>
  listReportedApps(sources).filter((app) => isCalm(app, sources) && !isAppMuted(app, sources));

/** For an application in trouble. */
export const appGlyphs = { up: '▲', short: '▲', down: '✖' } as const;

/** For an application in trouble. */
export const appProblemLabels = {
  up: 'stuck in a rollout',
  short: 'short of replicas',
  down: 'down',
  'between crashes': 'crashing repeatedly',
  'between evictions': 'evicted repeatedly',
  'failed run': 'failing',
  'blocked run': 'unable to start',
} as const;

/** E.g. "down for 12 min", or "1 of 2 ready" in its first minute. */
export function describeAppState({ state, ready, wanted, since, trouble }: Application, now: number): string {
  if (trouble) return appProblemLabels[trouble];
  const lasted = state === 'up' || now - since < minuteMs ? '' : ` for ${formatWholeUnit(now - since)}`;
  return `${state === 'short' ? `${ready} of ${wanted} ready` : state}${lasted}`;
}

/** It follows the names of `count` applications. */
export function describeUpgradeBlame({ node, change, isProven }: UpgradeBlame, now: number, count = 1): string {
  const text = describeVersionChange(node, change, now);
  if (count > 1)
    return isProven ? `have been failing since ${text}` : `were not seen before ${text}, and fail after that`;
  return isProven ? `has been failing since ${text}` : `was not seen before ${text}, and fails after that`;
}

export function describeProblemOfApp(app: Application, now: number, count = 1): string {
  if (app.blame) return `${describeUpgradeBlame(app.blame, now, count)}: ${app.reason}`;
  const isPlaced = app.pods.some(({ node, problem }) => problem !== null && node !== '');
  return `${describeAppState(app, now)}${isPlaced ? `, on ${app.node}` : ''}: ${app.reason}`;
}

/** E.g. "21 apps up" or "✖ 1 of 21 apps down". Null if they were never seen, or there are none. */
export function summarizeApps(
  sources: AppSources,
): { readonly text: string; readonly short: string; readonly isProblem: boolean } | null {
  if (sources.apps?.status === 'stale') return { text: 'apps not seen', short: 'apps not seen', isProblem: false };
  const record = getCurrentApps(sources);
  if (!record?.size) return null;
  const troubled = listProblemApps(sources);
  const [worst] = troubled;
  const counted = [...record.values()].filter(({ isFiller }) => !isFiller);
  const total = pluralize(counted.length, 'app');
  if (!worst) {
    const up = counted.filter(({ state }) => state !== 'down').length;
    const text = `${up < counted.length ? `${up} of ` : ''}${total} up`;
    return { text, short: text, isProblem: false };
  }
  const counts = troubled.filter(({ state }) => (state === 'down') === (worst.state === 'down'));
  const glyph = appGlyphs[worst.state];
  const word = worst.state === 'down' ? 'down' : 'degraded';
  const blames = counts.flatMap(({ blame }) => (blame?.isProven ? blame : []));
  const since = blames[0]
    ? `${blames.length < counts.length ? `, at least ${blames.length}` : ''} since the upgrade`
    : '';
  return {
    text: `${glyph} ${counts.length} of ${total} ${word}${since}${blames[0] ? ` to ${blames[0].change.to}` : ''}`,
    short: `${glyph} ${pluralize(counts.length, 'app')} ${word}${since}`,
    isProblem: true,
  };
}

/** The fields are listed in docs/json-fields.md. */
export const appToJson = (app: Application) => ({
  kind: parseWorkloadKey(app.key).kind,
  name: getAppName(app.key),
  state: app.state,
  ready: app.ready,
  wanted: app.wanted,
  since: app.state === 'up' ? null : new Date(app.since).toISOString(),
  reason: app.reason || null,
  emptyServices: app.emptyServices,
  restarts: countAppRestarts(app),
  ...(app.blame && {
    upgrade: {
      node: app.blame.node,
      ...app.blame.change,
      at: new Date(app.blame.change.at).toISOString(),
      workedBefore: app.blame.isProven,
    },
  }),
  nodes: listAppNodes(app),
});

/** E.g. "apps/web: down for 3 min: CrashLoopBackOff". @param names - of the applications that fail in this way */
export const formatAppProblem = (names: string, app: Application, now: number, count = 1): string =>
  `${names}${app.blame ? '' : ':'} ${describeProblemOfApp(app, now, count)}`;

export const listAppNodes = ({ pods }: Pick<Application, 'pods'>): readonly string[] =>
  [...new Set(pods.map(({ node }) => node))].filter(Boolean).sort();
