import {
  appGlyphs,
  appToJson,
  compareByProblem,
  countAppRestarts,
  describeAppState,
  formatAppProblem,
  getCurrentApps,
  isAppMuted,
  listAppNodes,
  listProblemApps,
  summarizeApps,
} from '../domain/apps/summary.ts';
import type { Application, AppPod, AppRecord } from '../domain/apps/types.ts';
import { formatMemory } from '../domain/base/bytes.ts';
import { limitLines, pluralize } from '../domain/base/count-text.ts';
import { formatWholeUnit, minuteMs } from '../domain/base/duration.ts';
import type { Answer } from '../domain/base/frame.ts';
import { getLastValue, getLoadError, loadingState } from '../domain/base/loaded.ts';
import { getAppName } from '../domain/kubernetes/workload.ts';
import type { AppListState } from '../state/apps/app-list.ts';
import type { ClusterState } from '../state/cluster.ts';
import { selectProblems } from '../state/problems.ts';
import { memoize } from '../state/selectors.ts';
import { exitCodes } from '../text/errors.ts';
import { listAppDetails } from './app-details.ts';
import { unknownText } from './format.ts';
import type { SheetColumn, SheetRow, SheetSection } from './sheet.ts';
import type { Tone } from './tone.ts';
import type { CommandReport, ViewDefinition, ViewInput } from './view.ts';

/** An application, or one of its pods. */
export interface AppRow {
  readonly app: Application;
  readonly pod?: AppPod;
}

type Input = ViewInput<AppListState>;

/** Null unless the usage of some pod is known. */
function sumUsage(
  pods: readonly AppPod[],
  { usages }: AppListState,
  field: 'cpuPercent' | 'memoryBytes',
): number | null {
  const known = pods.flatMap(({ id }) => usages.get(id)?.[field] ?? []);
  return known.length === 0 ? null : known.reduce((sum, usage) => sum + usage, 0);
}

function getSortValue(app: Application, list: AppListState): number {
  if (list.sort === 'restarts') return countAppRestarts(app);
  return list.sort === 'trouble'
    ? 0
    : (sumUsage(app.pods, list, list.sort === 'cpu' ? 'cpuPercent' : 'memoryBytes') ?? -1);
}

const matchesName = (key: string, name: string): boolean => getAppName(key).includes(name.toLowerCase());

const sortRows = memoize((record: AppRecord) =>
  memoize((list: AppListState): readonly AppRow[] => {
    const { sort, opened, names = [] } = list;
    return [...record.values()]
      .map((app) => ({ app, name: getAppName(app.key), value: getSortValue(app, list) }))
      .filter(({ app }) => names.length === 0 || names.some((name) => matchesName(app.key, name)))
      .sort((a, b) =>
        sort === 'name' ? (a.name < b.name ? -1 : 1) : b.value - a.value || compareByProblem(a.app, b.app),
      )
      .flatMap(({ app }) => [{ app }, ...(app.key === opened ? app.pods.map((pod) => ({ app, pod })) : [])]);
  }),
);

const noApps: AppRecord = new Map();
const listRows = ({ cluster, viewState }: Input): readonly AppRow[] =>
  sortRows(getLastValue(cluster.apps ?? loadingState) ?? noApps)(viewState);
const getKey = ({ app, pod }: AppRow): string => pod?.id ?? app.key;

export const listRowPods = ({ app, pod }: AppRow): readonly AppPod[] => (pod ? [pod] : app.pods);

const columns: readonly SheetColumn[] = [
  { title: 'APPLICATION', max: 30, isName: true },
  { title: 'READY', align: 'right' },
  { title: 'STATUS', grows: true, min: 14, hasTone: true },
  { title: 'NODES', max: 20, dropOrder: 4 },
  { title: 'CPU', align: 'right', dropOrder: 2, meter: 'relative' },
  { title: 'MEMORY', align: 'right', dropOrder: 1, meter: 'relative' },
  { title: 'RESTARTS', align: 'right', dropOrder: 3 },
];

/** On a narrow screen, the reason for trouble matters more than the usage. */
const columnsForProblems = columns.map((column) => (column.grows ? { ...column, min: 36 } : column));

function describeUpStatus({ hasProblem, reason, ready, pods }: Application): readonly [string, Tone] {
  if (hasProblem) return [`${appGlyphs.up} ${reason}`, 'warning'];
  // It is being scaled to zero, or is a DaemonSet whose nodes are all down.
  return ready === 0 ? [`– ${pods[0]?.problem ?? 'no pod is wanted'}`, 'dim'] : ['● up', 'passed'];
}

function describeStatus({ app, pod }: AppRow, { cluster, now }: Input): readonly [string, Tone] {
  if (!getCurrentApps(cluster)) return ['? not seen', 'dim'];
  if (pod) return pod.problem === null ? ['● ready', 'passed'] : [`✖ ${pod.problem}`, 'blocked'];
  if (isAppMuted(app, cluster)) return [`– muted, ${describeAppState(app, now)}`, 'dim'];
  if (app.state === 'up') return describeUpStatus(app);
  if (!app.hasProblem) return [`… ${app.isRollingOut && !app.isFiller ? 'rolling out' : app.reason}`, 'plain'];
  const since = app.blame?.isProven
    ? `since ${app.blame.node} got ${app.blame.change.to}`
    : formatWholeUnit(now - app.since);
  const lasted = now - app.since < minuteMs && !app.blame?.isProven ? '' : `${since}: `;
  return [`${appGlyphs[app.state]} ${lasted}${app.reason}`, app.state === 'down' ? 'blocked' : 'warning'];
}

const findOwnProblem = ({ key }: Application, cluster: ClusterState) =>
  selectProblems(cluster).find(({ subject }) => subject.kind === 'app' && subject.name === getAppName(key));

function toSheetRow(row: AppRow, input: Input): SheetRow {
  const { app, pod } = row;
  const pods = listRowPods(row);
  const [status, tone] = describeStatus(row, input);
  const cpu = sumUsage(pods, input.viewState, 'cpuPercent');
  const memory = sumUsage(pods, input.viewState, 'memoryBytes');
  const nodes = listAppNodes({ pods });
  return {
    key: getKey(row),
    cells: [
      pod ? pod.id.replace(/^.*\//, '└ ') : getAppName(app.key),
      pod ? '' : `${app.ready}/${app.wanted}`,
      status,
      nodes.length > 2 ? `${nodes.length} nodes` : nodes.join(', ') || unknownText,
      cpu === null ? unknownText : `${cpu.toFixed(1)} %`,
      memory === null ? unknownText : formatMemory(memory),
      String(pod?.restarts ?? countAppRestarts(app)),
    ],
    tone,
    amounts: { CPU: cpu, MEMORY: memory },
    depth: pod ? 1 : 0,
    text: `${app.key} ${app.state} ${nodes.join(' ')}`,
    details: () =>
      listAppDetails(app, pod, {
        events: input.viewState.warnings,
        problem: findOwnProblem(app, input.cluster),
        now: input.now,
      }),
  };
}

const buildTable = memoize((cluster: ClusterState) =>
  memoize((viewState: AppListState): SheetSection => {
    const input = { cluster, viewState, nodes: [], now: cluster.clock };
    return {
      key: 'apps',
      columns: viewState.sort === 'trouble' && listProblemApps(cluster).length > 0 ? columnsForProblems : columns,
      rows: listRows(input).map((row) => toSheetRow(row, input)),
      none: 'no applications',
    };
  }),
);

function describeUnseen({ cluster }: Input): readonly string[] {
  const error = getLoadError(cluster.apps ?? loadingState);
  return error ? [`Applications are not seen: ${error.message}`] : [];
}

/** A deleted application must not pass a script's check. */
function listUnmatchedNames({ cluster, viewState: { names = [] } }: Input): readonly string[] {
  const record = getCurrentApps(cluster);
  return record ? names.filter((name) => ![...record.keys()].some((key) => matchesName(key, name))) : [];
}

const countApps = (count: number): string => `${pluralize(count, 'application')} ${count === 1 ? 'is' : 'are'}`;

function describeApps(cluster: ClusterState): Answer {
  const record = getCurrentApps(cluster);
  if (!record) return { mood: 'unknown', text: 'The state of the applications is unknown.' };
  if (record.size === 0) return { mood: 'plain', text: 'The cluster has no applications.' };
  const troubled = listProblemApps(cluster);
  const down = troubled.filter(({ state }) => state === 'down').length;
  const degraded = troubled.length - down;
  if (down > 0)
    return { mood: 'failure', text: `${countApps(down)} down${degraded > 0 ? `, and ${degraded} degraded` : ''}.` };
  if (degraded > 0) return { mood: 'warning', text: `${countApps(degraded)} degraded.` };
  const unready = [...record.values()].filter(({ state, isFiller }) => !isFiller && state !== 'up');
  if (unready.length === 0) return { mood: 'healthy', text: 'Every application is up.' };
  const unmuted = unready.filter((app) => !isAppMuted(app, cluster)).length;
  return { mood: 'plain', text: unmuted > 0 ? `${countApps(unmuted)} not ready.` : 'No application needs attention.' };
}

export const appsView: ViewDefinition<AppRow, AppListState> & CommandReport<AppListState> = {
  title: 'Apps',
  key: 'p',
  keyName: 'apps',
  description: 'list the applications',
  searchNames: [
    'apps',
    ...['applications', 'workloads', 'pods', 'pod', 'po', 'deployments', 'deployment', 'deploy', 'dp'],
    ...['statefulsets', 'statefulset', 'sts', 'daemonsets', 'daemonset', 'ds', 'namespaces', 'namespace', 'ns'],
  ],
  isWanted: (cluster) => listProblemApps(cluster).length > 0,
  refresh: 'refresh now',
  filter: 'filter by name, namespace, status or node',
  rows: listRows,
  getKey,
  getNodes: () => [],
  getTitle: getKey,
  table: ({ cluster, viewState }) => buildTable(cluster)(viewState),
  verdict: ({ cluster, viewState }) => ({
    ...describeApps(cluster),
    aside: viewState.sort === 'trouble' ? 'worst first' : `by ${viewState.sort}`,
  }),
  remarks: (input) => describeUnseen(input).map((text) => ({ label: null, text, tone: 'dim' })),
  none: 'no application is listed',
  waiting: ({ cluster: { apps } }) => (apps ? [] : [{ label: null, text: 'Reading the pods …', tone: 'dim' }]),
  actions: [],
  head: ({ cluster, now }) => [
    ...[summarizeApps(cluster)?.text ?? []].flat(),
    ...limitLines(
      listProblemApps(cluster).flatMap((app) => (app.blame ? formatAppProblem(getAppName(app.key), app, now) : [])),
      5,
    ),
  ],
  sections: (input) => (getCurrentApps(input.cluster) ? [appsView.table(input)] : []),
  warnings: (input) => [
    ...describeUnseen(input),
    ...listUnmatchedNames(input).map((name) => `No application matches "${name}".`),
  ],
  json: (input) => ({
    applications:
      getCurrentApps(input.cluster) &&
      listRows(input).map(({ app }) => ({
        ...appToJson(app),
        cpuPercent: sumUsage(app.pods, input.viewState, 'cpuPercent'),
        memoryBytes: sumUsage(app.pods, input.viewState, 'memoryBytes'),
        pods: app.pods.map(({ id, node, problem, restarts }) => ({ name: id, node: node || null, problem, restarts })),
      })),
  }),
  exitCode(input) {
    if (!getCurrentApps(input.cluster)) return exitCodes.nothingRead;
    if (listUnmatchedNames(input).length > 0) return exitCodes.notHealthy;
    const troubled = new Set(listProblemApps(input.cluster));
    return listRows(input).some(({ app }) => troubled.has(app)) ? exitCodes.notHealthy : exitCodes.healthy;
  },
};
