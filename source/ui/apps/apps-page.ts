import { toAppFault } from '../../domain/apps/summary.ts';
import { type AppPod, appSortKeys } from '../../domain/apps/types.ts';
import { listMutesOf } from '../../domain/base/mutes.ts';
import { parseWorkloadKey } from '../../domain/kubernetes/workload.ts';
import { type ContainerSelection, findIdMatcher, findWorkloadKind } from '../../domain/logs/container-selection.ts';
import { type AppRow, appsView, listRowPods } from '../../views/apps.ts';
import { bindKeys, defineKeyAction, type Screen } from '../core/screen.ts';
import { planMute, planUnmute, toAppMuteTarget } from '../mutes/commands.ts';
import { getTopPage } from '../pages/commands.ts';
import { getViewRowAtCursor } from '../pages/view-table.ts';
import { showTabLog } from '../tabs/commands.ts';
import { createViewPage } from '../views/view-page.ts';

const defineRowAction = (plan: (row: AppRow, screen: Screen) => string | (() => void)) =>
  defineKeyAction((screen) => {
    const row = getViewRowAtCursor(screen, 'apps') as AppRow | undefined;
    return row ? plan(row, screen) : appsView.none;
  });

/** A pod that is not named after its workload, such as an operator's, is selected by its own name. */
function listRowSelections(row: AppRow): readonly ContainerSelection[] {
  const pods = listRowPods(row).map(({ id }) => ({ kind: 'selection', by: 'pod', pod: id }) as const);
  const { kind, namespace, name } = parseWorkloadKey(row.app.key);
  const workload = findWorkloadKind(kind);
  if (row.pod || !workload) return pods;
  const selection = { kind: 'selection', by: 'workload', workload, namespace, name } as const;
  return [selection, ...pods.filter(({ pod }) => !findIdMatcher(selection, [pod]))];
}

export async function showCrashLog(screen: Screen, pod: AppPod): Promise<void> {
  const page = getTopPage(screen);
  const found = await screen.sources.apps.findCrashLogs(pod);
  if (typeof found === 'string') screen.showNote(found);
  // The user may have left meanwhile.
  else if (getTopPage(screen) === page) showTabLog(screen, found);
}

const bindings = bindKeys('apps', [
  {
    keys: ['enter'],
    footer: 'pods',
    description: 'show or hide its pods',
    ...defineRowAction(
      ({ app: { key } }, { sources: { apps } }) =>
        () =>
          apps.setState({ opened: apps.getState().opened === key ? null : key }),
    ),
  },
  {
    name: 'logs',
    keys: ['L', 'l'],
    footer: 'logs',
    description: 'follow the logs of its pods, including new ones',
    ...defineRowAction((row, screen) => {
      const selections = listRowSelections(row);
      return selections.length > 0 ? () => showTabLog(screen, selections) : 'it has no pod';
    }),
  },
  {
    name: 'crash-log',
    keys: ['P', 'p'],
    footer: 'crash log',
    description: 'open the log of the container that crashed last',
    ...defineRowAction((row, screen) => {
      const [pod] = listRowPods(row)
        .filter(({ crash }) => crash)
        .sort((a, b) => Number(b.crash?.at) - Number(a.crash?.at));
      return pod ? () => void showCrashLog(screen, pod) : 'no container has crashed';
    }),
  },
  {
    name: 'sort',
    keys: ['s'],
    footer: 'sort',
    description: 'sort by status, CPU, memory, restarts or name',
    ...defineRowAction(
      (_, { sources: { apps } }) =>
        () =>
          apps.setState({ sort: appSortKeys[appSortKeys.indexOf(apps.getState().sort) + 1] ?? 'trouble' }),
    ),
  },
  {
    name: 'mute-app',
    keys: ['m'],
    footer: 'mute',
    description: 'mute or unmute this application',
    ...defineRowAction(({ app }, screen) => {
      const mutes = listMutesOf(toAppFault(app), screen.cluster().incidents?.mutes ?? []);
      return mutes.length > 0 ? planUnmute(screen, mutes) : planMute(screen, [toAppMuteTarget(app)]);
    }),
  },
]);

export const appsPage = createViewPage('apps', {
  source: ({ sources: { apps } }) => ({ store: apps, open: () => apps.setShown(true) }),
  onClose: ({ sources }) => sources.apps.setShown(false),
  bindings,
  isOffered: () => true,
});
