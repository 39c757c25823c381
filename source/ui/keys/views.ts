import { getViewDefinition, type ViewName, viewNames } from '../../views/views.ts';
import { contextsBindings } from '../contexts/contexts-page.ts';
import { toTabPageName } from '../core/page-names.ts';
import type { KeyBinding, Screen } from '../core/screen.ts';
import type { KeyboardFocus } from '../core/view-state.ts';
import { extensionsBindings } from '../extensions/extensions-page.ts';
import { panesInTabOrder } from '../format/layout.ts';
import { getPageViewState, openFilterField } from '../pages/commands.ts';
import { getFilteredViewTable, getViewDataSource, getViewRowAtCursor } from '../pages/view-table.ts';
import { snapshotBinding } from '../tabs/etcd-snapshot.ts';
import {
  copyViewRow,
  findViewLogBlocker,
  openView,
  previewViewAction,
  showViewLog,
  startViewAction,
} from '../views/commands.ts';
import { doctorBindings } from './doctor.ts';
import { driftBindings } from './drift.ts';
import { shouldShowTimelineKey, timelineBindings } from './timeline.ts';

const extraBindingsByView: Readonly<Partial<Record<ViewName, readonly KeyBinding[]>>> = {
  doctor: doctorBindings,
  timeline: timelineBindings,
  etcd: [snapshotBinding],
  drift: driftBindings,
  extensions: extensionsBindings,
  contexts: contextsBindings,
};

/** The footer offers a view's key while this condition holds, even if the view is not urgent. */
const footerConditionByView: Readonly<Partial<Record<ViewName, (screen: Screen) => boolean>>> = {
  doctor: () => true,
  timeline: shouldShowTimelineKey,
};

function createOpenBinding(name: ViewName): KeyBinding {
  const { title, key, keyName, description, isOfAll, isWanted, yields } = getViewDefinition(name);
  const isUrgent = (screen: Screen): boolean => isWanted?.(screen.cluster()) ?? false;
  return {
    name: keyName,
    keys: [key],
    focus: isOfAll ? panesInTabOrder : ['table'],
    footer: null,
    footerNow: (screen) => (footerConditionByView[name]?.(screen) || isUrgent(screen) ? title.toLowerCase() : null),
    ...(yields && { yields }),
    urgent: isUrgent,
    description,
    unavailable: (screen) => (isOfAll || screen.cluster().nodes.ids.length > 0 ? null : 'no nodes found yet'),
    run: (screen) => openView(screen, name),
  };
}

function createViewActionBindings(name: ViewName): readonly KeyBinding[] {
  const { actions, log, tab, filter } = getViewDefinition(name);
  const focuses: readonly KeyboardFocus[] = tab ? [name, toTabPageName(tab)] : [name];
  return [
    ...actions.map(
      (action): KeyBinding => ({
        name: action.name,
        keys: [action.key],
        focus: focuses,
        footer: action.footer,
        description: action.description,
        urgent: (screen) => action.isRemedy === true && previewViewAction(screen, name, action).reason === null,
        unavailable: (screen) => previewViewAction(screen, name, action).reason,
        run: (screen) => startViewAction(screen, name, action),
      }),
    ),
    ...(log === undefined
      ? []
      : [
          {
            name: 'logs',
            keys: ['L'],
            focus: focuses,
            footer: 'log',
            description: `open the ${log} log of this row’s node`,
            unavailable: (screen) => findViewLogBlocker(screen, name),
            run: (screen) => showViewLog(screen, name, log),
          } satisfies KeyBinding,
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
              getFilteredViewTable(screen, name).rows.length === 0 && getPageViewState(screen, name).filter === ''
                ? 'no rows to filter'
                : null,
            run: (screen) => openFilterField(screen, name),
          } satisfies KeyBinding,
        ]),
  ];
}

/** Every view has these keys, unless it binds them to something else. */
const createCommonBindings = (name: ViewName): readonly KeyBinding[] => [
  {
    name: 'copy',
    keys: ['y'],
    focus: [name],
    footer: null,
    description: 'copy this row as text',
    unavailable: (screen) => (getViewRowAtCursor(screen, name) === undefined ? getViewDefinition(name).none : null),
    run: (screen) => void copyViewRow(screen, name),
  },
  {
    name: 'refresh',
    keys: ['r'],
    focus: [name],
    footer: 'refresh',
    description: getViewDefinition(name).refresh,
    run: (screen) => getViewDataSource(screen, name).refresh(),
  },
];

function createViewBindings(name: ViewName): readonly KeyBinding[] {
  const own = extraBindingsByView[name] ?? [];
  const taken = own.filter(({ focus }) => focus.includes(name)).flatMap(({ keys }) => keys);
  return [
    createOpenBinding(name),
    ...own,
    ...createViewActionBindings(name),
    ...createCommonBindings(name).filter(({ keys }) => !keys.some((key) => taken.includes(key))),
  ];
}

export const viewBindings = viewNames.flatMap(createViewBindings);
