import { getViewDefinition, type ViewName, viewNames } from '../../views/views.ts';
import { toTabPageName } from '../core/page-names.ts';
import type { KeyBinding, Screen } from '../core/screen.ts';
import type { KeyboardFocus } from '../core/view-state.ts';
import { panesInTabOrder } from '../format/layout.ts';
import { getPageViewState, getTopPage, openFilterField } from '../pages/commands.ts';
import { getFilteredViewTable, getViewDataSource, getViewRowAtCursor } from '../pages/view-table.ts';
import { pageDefinitionsByName } from '../router/registry.ts';
import {
  copyViewRow,
  findViewLogBlocker,
  openView,
  previewViewAction,
  showViewLog,
  startViewAction,
} from '../views/commands.ts';

function createOpenBinding(name: ViewName): KeyBinding {
  const { title, key, keyName, description, searchNames, isOfAll, isWanted } = getViewDefinition(name);
  const { isOffered } = pageDefinitionsByName[name];
  const isUrgent = (screen: Screen): boolean => isWanted?.(screen.cluster()) ?? false;
  return {
    name: keyName,
    keys: [key],
    focus: isOfAll ? panesInTabOrder : ['table'],
    footer: null,
    footerNow: (screen) => (isOffered?.(screen) || isUrgent(screen) ? title.toLowerCase() : null),
    urgent: isUrgent,
    description,
    ...(searchNames && { searchNames }),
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
        // The view's own page lists these keys under "what now".
        footerNow: (screen) => (getTopPage(screen) === name ? null : action.footer),
        description: action.description,
        ...(action.searchNames && { searchNames: action.searchNames }),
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
  const own = pageDefinitionsByName[name].bindings ?? [];
  const taken = own.filter(({ focus }) => focus.includes(name)).flatMap(({ keys }) => keys);
  return [
    createOpenBinding(name),
    ...own,
    ...createViewActionBindings(name),
    ...createCommonBindings(name).filter(({ keys }) => !keys.some((key) => taken.includes(key))),
  ];
}

export const viewBindings = viewNames.flatMap(createViewBindings);
