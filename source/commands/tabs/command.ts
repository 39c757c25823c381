import { sanitizeLine } from '../../text/sanitize.ts';
import type { TabName } from '../../views/sheet.ts';
import { initialTabChoices, type TabChoices } from '../../views/tabs/tab.ts';
import { type AnyCommand, defineCommand, type Options, type Values } from '../command.ts';
import { parseNodeArguments, parseOptionChoice, usage } from '../usage.ts';

/** A request to print a tab of the node screen. */
export interface TabCommand {
  readonly tab: TabName;
  /** The key of the only section to print, or null for all sections. */
  readonly section: string | null;
  readonly choices: TabChoices;
  /** These are node names or addresses. An empty list means all nodes. */
  readonly nodes: readonly string[];
}

interface Tab<T extends Options> {
  readonly name: string;
  readonly summary: string;
  readonly tab: TabName;
  readonly section?: string;
  readonly options?: T;
  /** The positional arguments in the usage line. The default is a list of nodes. */
  readonly words?: string;
  /** If `words` is set, this picks the arguments that name nodes. By default none do. */
  nodesIn?(words: readonly string[]): readonly string[];
  /** Converts the command-line options to the choices that the user would make with keys in the tab. */
  choose?(values: Values<T>, words: readonly string[]): Partial<TabChoices>;
}

function tabCommand<const T extends Options>(tab: Tab<T>): AnyCommand {
  const { name, summary, section = null, words = '[NODE…]', choose } = tab;
  const takesNodes = tab.words === undefined;
  return defineCommand({
    name,
    group: 'machine',
    words,
    summary,
    ...(takesNodes || tab.nodesIn ? {} : { details: 'Select nodes with --nodes.' }),
    options: tab.options ?? {},
    read: (values, typed): TabCommand => ({
      tab: tab.tab,
      section,
      choices: {
        ...initialTabChoices,
        // Printed output has no keys and no page limit, so everything is shown.
        network: { isWhole: true, connections: 'each', hasPrograms: true },
        ...choose?.(values as Values<T>, typed),
      },
      nodes: parseNodeArguments(takesNodes ? typed : (tab.nodesIn?.(typed) ?? [])),
    }),
    run: async (program, request, shutdown) => (await import('./run.ts')).runTab(program, request, shutdown),
  });
}

const orders = ['cpu', 'memory', 'pid', 'command'] as const;
const namespaces = ['cri', 'system'] as const;
const secrets = { 'show-secrets': { type: 'boolean', help: 'show secret values' } } as const;

const isPath = (word: string): boolean => word.startsWith('/');

/** A word without a leading slash could be a node or a relative path, so it is refused if there is no path. */
function parsePathArgument(words: readonly string[]): string {
  const [path, ...more] = words.length === 0 ? ['/var'] : words.filter(isPath);
  if (path === undefined) throw usage('the path on the node must start with /; select nodes with --nodes');
  if (more.length > 0) throw usage('give only one path');
  return path;
}

const besidePath = (words: readonly string[]): readonly string[] => words.filter((word) => !isPath(word));

function parseResourceArguments(words: readonly string[], showsSecrets: boolean): TabChoices['resources'] {
  const [type, id = null, ...more] = words;
  if (more.length > 0) throw usage('get takes a type and an ID; select nodes with --nodes');
  const bad = [type, id].find((word) => word === '' || word?.startsWith('-'));
  if (bad !== undefined) throw usage(`get does not take ${JSON.stringify(sanitizeLine(bad ?? ''))}`);
  return { type: type ?? null, id, isWatched: false, showsSecrets };
}

const networkPart = (name: string, summary: string): AnyCommand =>
  tabCommand({ name, summary, tab: 'network', section: name });

/** These commands print the node screen's tabs or their sections. Services and etcd are defined elsewhere. */
export const tabCommandList: readonly AnyCommand[] = [
  tabCommand({
    name: 'overview',
    summary: 'show hardware, load, addresses, time and state',
    tab: 'overview',
  }),
  tabCommand({ name: 'disks', summary: 'list disks, their contents and usage', tab: 'disks' }),
  tabCommand({
    name: 'processes',
    summary: 'list processes, busiest first',
    tab: 'processes',
    options: {
      sort: {
        type: 'string',
        value: 'BY',
        choices: orders,
        help: 'sort by cpu (default), memory, pid or command',
      },
    },
    choose({ sort }) {
      const by = parseOptionChoice('sort', sort, orders);
      return by === null ? {} : { processes: { ...initialTabChoices.processes, sort: by } };
    },
  }),
  tabCommand({
    name: 'containers',
    summary: 'list containers and static pods',
    tab: 'containers',
  }),
  tabCommand({
    name: 'network',
    summary: 'show links, addresses, routes, resolvers and connections',
    tab: 'network',
  }),
  networkPart('links', 'list network links and their traffic'),
  networkPart('addresses', 'list IP addresses'),
  networkPart('routes', 'list routes'),
  networkPart('resolvers', 'list DNS and time servers'),
  networkPart('connections', 'list open ports and connections'),
  tabCommand({
    name: 'config',
    summary: 'print the machine configuration, with secrets hidden',
    tab: 'configuration',
    options: secrets,
    choose: (values) => ({
      configuration: { ...initialTabChoices.configuration, showsSecrets: values['show-secrets'] === true },
    }),
  }),
  tabCommand({
    name: 'images',
    summary: 'list container images',
    tab: 'images',
    options: {
      namespace: {
        type: 'string',
        value: 'NAME',
        choices: namespaces,
        help: 'cri for Kubernetes images (default), or system for Talos images',
      },
    },
    choose({ namespace }) {
      const chosen = parseOptionChoice('namespace', namespace, namespaces);
      return chosen === null ? {} : { images: { ...initialTabChoices.images, namespace: chosen } };
    },
  }),
  tabCommand({ name: 'diagnostics', summary: 'list the problems that Talos reports', tab: 'diagnostics' }),
  tabCommand({
    name: 'security',
    summary: 'show Secure Boot, encryption, roles and certificates',
    tab: 'security',
  }),
  tabCommand({
    name: 'files',
    words: '[PATH [NODE…]]',
    nodesIn: besidePath,
    summary: 'list the files in a directory; default: /var',
    tab: 'files',
    choose: (_values, words) => ({ files: { ...initialTabChoices.files, path: parsePathArgument(words) } }),
  }),
  tabCommand({
    name: 'usage',
    words: '[PATH [NODE…]]',
    nodesIn: besidePath,
    summary: 'show disk usage by directory; default: /var',
    tab: 'files',
    choose: (_values, words) => ({
      // The largest entries come first.
      files: { ...initialTabChoices.files, path: parsePathArgument(words), mode: 'usage', sort: 'size' },
    }),
  }),
  tabCommand({
    name: 'get',
    words: '[TYPE [ID]]',
    summary: 'print any resource, like talosctl get',
    tab: 'resources',
    options: secrets,
    choose: (values, words) => ({ resources: parseResourceArguments(words, values['show-secrets'] === true) }),
  }),
];
