import { capitalize } from '../../domain/base/count-text.ts';
import { formatKey } from '../../domain/base/custom-keys.ts';
import type { ServiceVerb } from '../../domain/talos/service-verbs.ts';
import { isNodeCordoned } from '../../domain/upgraders/outside-upgrade.ts';
import { displayWidth, fitToWidth, maxWidth } from '../../text/width.ts';
import type { KeyBinding, Screen } from '../core/screen.ts';
import type { KeyboardFocus } from '../core/view-state.ts';
import type { KeyName } from '../input/keys.ts';
import { closePage, getPageViewState, updatePageView } from '../pages/commands.ts';
import type { PageContent, PageDefinition } from '../pages/page.ts';
import { getTableWidth } from '../tabs/sheet-lines.ts';
import { type Line, labelledLines, labelledListLines, span, wrapHanging } from '../text/lines.ts';
import { areTargetServicesActive, getTargetServiceIds } from './commands.ts';
import { getSingleTargetNode, getTargetAddresses } from './marks.ts';

/** Describes an action: its key, the equivalent talosctl commands, and why it is safer than running those directly. */
interface CatalogueEntry {
  readonly key: KeyName;
  /** The pane in which the key works. Its binding provides the description and any blocker. */
  readonly focus: Extract<KeyboardFocus, 'table' | 'services'>;
  readonly group: 'service' | 'etcd' | 'cluster' | 'node';
  title(screen: Screen): string;
  /** Returns the commands without their node and cluster flags. */
  commands(screen: Screen): readonly string[];
  /** Returns why the action would do nothing, although its key works. */
  findIdleReason?(screen: Screen): string | null;
  readonly saferAlternative: string;
}

/** Returns a text such as "kubelet" or "3 services". */
function describeTargetServices(screen: Screen): string {
  const services = getTargetServiceIds(screen);
  return services.length > 1 ? `${services.length} services` : (services[0] ?? 'a service');
}

function createServiceEntry(key: KeyName, verb: ServiceVerb): CatalogueEntry {
  return {
    key,
    focus: 'services',
    group: 'service',
    title: (screen) => `${verb} ${describeTargetServices(screen)}`,
    findIdleReason: (screen) => (verb === 'start' && areTargetServicesActive(screen) ? 'already running' : null),
    commands: (screen) => {
      const services = getTargetServiceIds(screen);
      return (services.length === 0 ? ['ID'] : services).map((id) => `talosctl service ${id} ${verb}`);
    },
    saferAlternative:
      'Shows first which services Talos refuses to change through its API. Confirms each node, one at a time, and watches until the service is healthy. If it fails, shows its last event; one key opens its log.',
  };
}

function createEntry(
  key: KeyName,
  group: CatalogueEntry['group'],
  title: string,
  commands: readonly string[],
  saferAlternative: string,
): CatalogueEntry {
  return { key, focus: 'table', group, title: () => title, commands: () => commands, saferAlternative };
}

export function getCordonVerb(screen: Screen): 'cordon' | 'uncordon' {
  const node = getSingleTargetNode(screen);
  return node && isNodeCordoned(node) ? 'uncordon' : 'cordon';
}

/** All node and cluster actions. The usual ones come first, so that they fit on a small terminal. */
export const actionCatalogue: readonly CatalogueEntry[] = [
  createServiceEntry('T', 'restart'),
  createServiceEntry('U', 'start'),
  createServiceEntry('x', 'stop'),
  createEntry(
    'e',
    'etcd',
    'members, alarms, snapshot',
    [
      'members',
      'status',
      'alarm list',
      'alarm disarm',
      'snapshot PATH',
      'defrag',
      'forfeit-leadership',
      'remove-member ID',
    ].map((text) => `talosctl etcd ${text}`),
    'Shows members by name with size, fragmentation and lag. Changes one member at a time, the leader last. Removes only a dead member, and only if quorum stays. Verifies every snapshot.',
  ),
  createEntry(
    'b',
    'etcd',
    'back up',
    ['talosctl etcd snapshot PATH'],
    'Picks a healthy control plane and verifies the file. Can encrypt it and delete older ones, and checks that you have the cluster’s secrets.',
  ),
  createEntry(
    'V',
    'etcd',
    'restore',
    ['talosctl bootstrap --recover-from FILE'],
    'Checks the snapshot and every control plane before the first wipe, and saves what each still has. You confirm each step. It continues after an interruption.',
  ),
  createEntry(
    'R',
    'node',
    'reboot',
    ['talosctl reboot'],
    'Checks quorum and health, then reboots one node at a time. You type its name to confirm, and it is watched until it is back. talosctl reboots all given nodes at once.',
  ),
  createEntry(
    'O',
    'node',
    'drain',
    ['kubectl drain NAME'],
    'Lists the pods that a disruption budget protects, and those that do not come back. You type the node’s name to confirm.',
  ),
  {
    key: 'o',
    focus: 'table',
    group: 'node',
    title: getCordonVerb,
    commands: (screen) =>
      [...new Set([getCordonVerb(screen), 'cordon', 'uncordon'])].map((verb) => `kubectl ${verb} NAME`),
    saferAlternative: 'Warns if new pods have nowhere else to go. You type the node’s name to confirm.',
  },
  createEntry(
    'A',
    'node',
    'apply configuration',
    ['talosctl apply-config -f FILE'],
    'Brings nodes in line with your config files, one at a time. New values start in try mode: they revert unless you keep them, even if they make the node unreachable. A reboot asks first, and drains the node.',
  ),
  createEntry(
    'E',
    'node',
    'edit configuration',
    ['talosctl edit machineconfig'],
    'Hides secrets from the editor. Checks what you have written before the node gets it; if there is a mistake, the editor opens again at its line. Then it is applied like your config files: in try mode first, or with a reboot that you confirm.',
  ),
  createEntry(
    'u',
    'cluster',
    'upgrade',
    ['talosctl upgrade --image IMAGE'],
    'Plans the whole cluster, then upgrades one node at a time. Checks before each node; you type its name to confirm. talosctl takes all given nodes down at once.',
  ),
  createEntry(
    'h',
    'cluster',
    'doctor',
    ['talosctl health'],
    'Lists each problem with its cause and its remedy. It does not wait for Kubernetes, and a cordoned node does not hang it.',
  ),
  createEntry(
    'c',
    'cluster',
    'drift',
    ['talosctl get machineconfig -o yaml'],
    'Compares all nodes with your config files, ignoring formatting; secrets stay hidden.',
  ),
  createEntry(
    'K',
    'cluster',
    'kubeconfig',
    ['talosctl kubeconfig [PATH]'],
    'Asks before it overwrites anything. Only you can read the file (0600). You choose the context name, and see what was written.',
  ),
  createEntry(
    'L',
    'node',
    'logs',
    ['talosctl logs ID -f', 'talosctl dmesg -f', 'talosctl events'],
    'Merges the logs of several nodes and services, with search and filter. No line is lost or repeated when a log stream is interrupted.',
  ),
  createEntry(
    'B',
    'node',
    'support bundle',
    ['talosctl support -O FILE'],
    'Writes one file per node that only you can read (0600). Shows what it holds, and what could not be collected.',
  ),
  createEntry(
    'X',
    'node',
    'shut down',
    ['talosctl shutdown'],
    'Checks quorum and health, then shuts down one node at a time. You type its name to confirm.',
  ),
  createEntry(
    'Z',
    'node',
    'roll back',
    ['talosctl rollback'],
    'Checks quorum first. The previous version cannot be known in advance, so the node is watched until it is back, and you are warned if nothing changed. talosctl exits at once without a result.',
  ),
  createEntry(
    'W',
    'node',
    'reset: wipe',
    ['talosctl reset'],
    'Shows what is wiped and how the machine ends up before it asks. Offers an etcd snapshot first, keeps quorum, and lists what is left in etcd and Kubernetes.',
  ),
  createEntry(
    'D',
    'node',
    'delete Node object',
    ['kubectl delete node NAME'],
    'Only for a machine that is gone. Refused if the node responds or Kubernetes reports it Ready.',
  ),
  createEntry(
    'P',
    'node',
    'replace a dead machine',
    ['talosctl etcd remove-member ID', 'kubectl delete node NAME'],
    'Checks that it is dead and saves an etcd snapshot, then removes its etcd member and its Node object. Then `talos-tui deploy ADDRESS` adds the new machine.',
  ),
];

interface BoundAction {
  readonly entry: CatalogueEntry;
  /** Null if the user has assigned the key to another action. */
  readonly key: KeyName | null;
  readonly binding: KeyBinding;
  /** The reason why the action is unavailable now, or null if it is available. */
  readonly blocker: string | null;
}

const getActionId = ({ entry: { focus, key } }: BoundAction): string => `${focus} ${key}`;

/** What is possible comes first. */
function listBoundActions(screen: Screen): readonly BoundAction[] {
  const actions = actionCatalogue.flatMap((entry) => {
    const binding = screen.bindingOf(entry.key, entry.focus);
    if (!binding) return [];
    const { keys } = binding;
    const key = keys.includes(entry.key) ? entry.key : (keys[0] ?? null);
    return { entry, key, binding, blocker: binding.unavailable?.(screen) ?? entry.findIdleReason?.(screen) ?? null };
  });
  return actions.toSorted((a, b) => Number(a.blocker !== null) - Number(b.blocker !== null));
}

function getSelectedAction(screen: Screen): BoundAction | undefined {
  const { cursor } = getPageViewState(screen, 'actions');
  const actions = listBoundActions(screen);
  return (
    actions.find((action) => getActionId(action) === cursor) ??
    // Service actions are not preselected, so that pressing Enter right away cannot start a change.
    actions.find(({ blocker, entry }) => blocker === null && entry.group !== 'service') ??
    actions[0]
  );
}

export const findSelectedActionBlocker = (screen: Screen): string | null => {
  const action = getSelectedAction(screen);
  return action ? action.blocker : 'nothing to do';
};

/** Runs the action as its own key would. The list closes first, so new pages open on top of the nodes. */
export function runSelectedAction(screen: Screen): void {
  const action = getSelectedAction(screen);
  if (!action) return;
  closePage(screen);
  action.binding.run(screen);
}

/** Returns false if no action in the list has this key. */
export function runActionByKey(screen: Screen, key: KeyName): boolean {
  const match = listBoundActions(screen).find((action) => action.key === key);
  if (!match) return false;
  updatePageView(screen, 'actions', { cursor: getActionId(match) });
  if (match.blocker === null) runSelectedAction(screen);
  return true;
}

export const getSelectedActionKey = (screen: Screen): KeyName | undefined => getSelectedAction(screen)?.entry.key;

/** With more nodes than this, only their count is shown. */
const maxNamedNodes = 4;

/** Returns a text such as "2 marked nodes: ryzen, intel". */
function describeTargetNodes(screen: Screen): string {
  const { marked } = screen.view.getState();
  const targets = getTargetAddresses(screen);
  const names = targets.map(screen.nodeName);
  const nameList = names.length > maxNamedNodes ? '' : names.join(', ');
  // Marks are ignored on a node's own screen.
  const areMarked = marked.length > 0 && marked.every((address) => targets.includes(address));
  if (!areMarked) return names.length === 0 ? 'the cluster' : nameList;
  const count = `${marked.length} marked node${marked.length === 1 ? '' : 's'}`;
  return nameList === '' ? count : `${count}: ${nameList}`;
}

function actionRows(screen: Screen, actions: readonly BoundAction[]): readonly Line[] {
  const titles = actions.map(({ entry }) => entry.title(screen));
  const titleWidth = maxWidth(titles);
  const keyWidth = maxWidth(actions.map(({ key }) => formatKey(key ?? '')));
  const groupWidth = maxWidth(actions.map(({ entry }) => entry.group));
  return actions.map(({ entry, key, blocker }, index) => {
    const [first = '', ...others] = entry.commands(screen);
    const command = others.length === 0 ? first : `${first}, …`;
    return [
      span(`${fitToWidth(formatKey(key ?? ''), keyWidth)}  `, blocker === null ? 'accent' : 'dim'),
      span(`${fitToWidth(entry.group, groupWidth)}  `, 'dim'),
      span(`${fitToWidth(titles[index] ?? '', titleWidth)}  `, blocker === null ? 'plain' : 'dim'),
      span(blocker === null ? command : `– ${blocker}`, 'dim'),
    ];
  });
}

function actionDetailLines(
  screen: Screen,
  { entry, binding, blocker }: BoundAction,
  isRowWhole: boolean,
  columns: number,
): readonly Line[] {
  const commands = entry.commands(screen);
  const areCommandsInRow = isRowWhole && blocker === null && commands.length === 1;
  return [
    ...(blocker === null || isRowWhole ? [] : wrapHanging(' – ', `not now: ${blocker}`, columns, 'warning')),
    ...wrapHanging(' ', `${capitalize(binding.description)}.`, columns),
    ...labelledLines('safer here', entry.saferAlternative, columns),
    ...labelledListLines('instead of', areCommandsInRow ? [] : commands, columns),
  ];
}

function buildPageContent(screen: Screen, columns: number): PageContent {
  const actions = listBoundActions(screen);
  const action = getSelectedAction(screen);
  const rows = actionRows(screen, actions);
  const row = rows[actions.findIndex(({ entry }) => entry === action?.entry)] ?? [];
  const isRowWhole = displayWidth(row.map(({ text }) => text).join('')) <= getTableWidth(columns);
  return {
    answer: { mood: 'plain', text: `What do you want to do with ${describeTargetNodes(screen)}?` },
    head: [],
    rows,
    keys: actions.map(getActionId),
    ...(action && { initial: getActionId(action) }),
    title: 'details',
    details: action ? actionDetailLines(screen, action, isRowWhole, columns) : [],
  };
}

export const actionListPage: PageDefinition = { content: buildPageContent };
