import { getViewDefinition, type ViewName, viewNames } from '../../views/views.ts';
import { contextsBindings } from '../contexts/contexts-page.ts';
import { pageOfTab } from '../core/page-names.ts';
import type { Binding, Screen } from '../core/screen.ts';
import type { Focus } from '../core/view-state.ts';
import { extensionsBindings } from '../extensions/extensions-page.ts';
import { panes } from '../format/layout.ts';
import { openFilterField, pageView } from '../pages/commands.ts';
import { getFilteredViewTable, getViewReadings, viewRowAtCursor } from '../pages/view-table.ts';
import { snapshotBinding } from '../tabs/etcd-snapshot.ts';
import {
  beginViewAction,
  copyRow,
  findViewLogBlocker,
  openView,
  previewViewAction,
  showViewLog,
} from '../views/commands.ts';
import { doctorBindings } from './doctor.ts';
import { driftBindings } from './drift.ts';
import { isTimelineOffered, timelineBindings } from './timeline.ts';

const ownBindings: Readonly<Partial<Record<ViewName, readonly Binding[]>>> = {
  doctor: doctorBindings,
  timeline: timelineBindings,
  etcd: [snapshotBinding],
  drift: driftBindings,
  extensions: extensionsBindings,
  contexts: contextsBindings,
};

/** The footer offers a view's key while this condition holds, even if the view is not urgent. */
const offered: Readonly<Partial<Record<ViewName, (screen: Screen) => boolean>>> = {
  doctor: () => true,
  timeline: isTimelineOffered,
};

function opener(name: ViewName): Binding {
  const { title, key, keyName, description, isOfAll, isWanted, yields } = getViewDefinition(name);
  const isUrgent = (screen: Screen): boolean => isWanted?.(screen.cluster()) ?? false;
  return {
    name: keyName,
    keys: [key],
    focus: isOfAll ? panes : ['table'],
    footer: null,
    footerNow: (screen) => (offered[name]?.(screen) || isUrgent(screen) ? title.toLowerCase() : null),
    ...(yields && { yields }),
    urgent: isUrgent,
    description,
    unavailable: (screen) => (isOfAll || screen.cluster().nodes.ids.length > 0 ? null : 'no nodes found yet'),
    run: (screen) => openView(screen, name),
  };
}

/** Creates the keys for the actions, log and filter that the view declares. */
function declaredBindings(name: ViewName): readonly Binding[] {
  const { actions, log, tab, filter } = getViewDefinition(name);
  const places: readonly Focus[] = tab ? [name, pageOfTab(tab)] : [name];
  return [
    ...actions.map(
      (action): Binding => ({
        name: action.name,
        keys: [action.key],
        focus: places,
        footer: action.footer,
        description: action.description,
        urgent: (screen) => action.isRemedy === true && previewViewAction(screen, name, action).why === null,
        unavailable: (screen) => previewViewAction(screen, name, action).why,
        run: (screen) => beginViewAction(screen, name, action),
      }),
    ),
    ...(log === undefined
      ? []
      : [
          {
            name: 'logs',
            keys: ['L'],
            focus: places,
            footer: 'log',
            description: `open the ${log} log of this row’s node`,
            unavailable: (screen) => findViewLogBlocker(screen, name),
            run: (screen) => showViewLog(screen, name, log),
          } satisfies Binding,
        ]),
    ...(filter === undefined
      ? []
      : [
          {
            name: 'filter',
            keys: ['/'],
            focus: [name],
            footer: 'filter',
            description: filter,
            unavailable: (screen) =>
              getFilteredViewTable(screen, name).rows.length === 0 && pageView(screen, name).filter === ''
                ? 'no rows to filter'
                : null,
            run: (screen) => openFilterField(screen, name),
          } satisfies Binding,
        ]),
  ];
}

/** Every view has these keys, unless it binds them to something else. */
const commonBindings = (name: ViewName): readonly Binding[] => [
  {
    name: 'copy',
    keys: ['y'],
    focus: [name],
    footer: null,
    description: 'copy this row as text',
    unavailable: (screen) => (viewRowAtCursor(screen, name) === undefined ? getViewDefinition(name).none : null),
    run: (screen) => void copyRow(screen, name),
  },
  {
    name: 'refresh',
    keys: ['r'],
    focus: [name],
    footer: 'refresh',
    description: getViewDefinition(name).refresh,
    run: (screen) => getViewReadings(screen, name).refresh(),
  },
];

function createViewBindings(name: ViewName): readonly Binding[] {
  const own = ownBindings[name] ?? [];
  const taken = own.filter(({ focus }) => focus.includes(name)).flatMap(({ keys }) => keys);
  return [
    opener(name),
    ...own,
    ...declaredBindings(name),
    ...commonBindings(name).filter(({ keys }) => !keys.some((key) => taken.includes(key))),
  ];
}

export const viewBindings = viewNames.flatMap(createViewBindings);
