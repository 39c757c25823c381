import { sanitizeLine } from '../../text/sanitize.ts';
import type { TabName } from '../../views/sheet.ts';
import { initialTabChoices, type TabChoices } from '../../views/tabs/tab.ts';
import { type AnyCommand, defineCommand, type OptionSpecs, type OptionValues } from '../command.ts';
import { parseNodeArguments, parseOptionChoice, usageError } from '../usage.ts';
import { isTableTab, type TabRequest } from './request.ts';

interface TabCommandSpec<T extends OptionSpecs> {
  readonly name: string;
  readonly summary: string;
  readonly tab: TabName;
  readonly section?: string;
  readonly options?: T;
  /** The positional arguments in the usage line. The default is a list of nodes. */
  readonly text?: string;
  /** Picks the node names from the arguments of a command with custom `args`. By default, it picks none. */
  nodesIn?(words: readonly string[]): readonly string[];
  /** Converts the command-line options to the choices that the user would make with keys in the tab. */
  choose?(values: OptionValues<T>, words: readonly string[]): Partial<TabChoices>;
}

function tabCommand<const T extends OptionSpecs>(tab: TabCommandSpec<T>): AnyCommand {
  const { name, summary, section = null, text = '[NODE…]', choose } = tab;
  const takesNodes = tab.text === undefined;
  return defineCommand({
    name,
    group: 'machine',
    text,
    summary,
    ...(takesNodes || tab.nodesIn ? {} : { details: 'Select nodes with --nodes.' }),
    options: tab.options ?? {},
    read: (values, typed): TabRequest => ({
      tab: tab.tab,
      section,
      choices: {
        ...initialTabChoices,
        // Printed output cannot be expanded with keys and has no page limit, so all network details are included.
        network: { isWhole: true, connections: 'each', hasPrograms: true },
        ...choose?.(values as OptionValues<T>, typed),
      },
      nodes: parseNodeArguments(takesNodes ? typed : (tab.nodesIn?.(typed) ?? [])),
    }),
    async run(program, request, shutdown) {
      const { tab: shown } = request;
      if (!isTableTab(shown)) return (await import('./verdicts.ts')).printVerdictTab(program, request, shutdown);
      return (await import('./tables.ts')).printTableTab(program, { ...request, tab: shown }, shutdown);
    },
  });
}

const processSortKeys = ['cpu', 'memory', 'pid', 'command'] as const;
const imageNamespaces = ['cri', 'system'] as const;
const showSecretsOptions = { 'show-secrets': { type: 'boolean', help: 'show secret values' } } as const;

const isAbsolutePath = (word: string): boolean => word.startsWith('/');

/** Returns the absolute path among the words, or /var if there are no words. Words without any path are an error. */
function parsePathArgument(words: readonly string[]): string {
  const [path, ...more] = words.length === 0 ? ['/var'] : words.filter(isAbsolutePath);
  if (path === undefined) throw usageError('the path on the node must start with /; select nodes with --nodes');
  if (more.length > 0) throw usageError('give only one path');
  return path;
}

const withoutPaths = (words: readonly string[]): readonly string[] => words.filter((word) => !isAbsolutePath(word));

function parseResourceArguments(words: readonly string[], showsSecrets: boolean): TabChoices['resources'] {
  const [type, id = null, ...more] = words;
  if (more.length > 0) throw usageError('get takes a type and an ID; select nodes with --nodes');
  const bad = [type, id].find((word) => word === '' || word?.startsWith('-'));
  if (bad !== undefined) throw usageError(`get does not take ${JSON.stringify(sanitizeLine(bad ?? ''))}`);
  return { type: type ?? null, id, isWatched: false, showsSecrets };
}

const defineNetworkCommand = (name: string, summary: string): AnyCommand =>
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
        choices: processSortKeys,
        help: 'sort by cpu (default), memory, pid or command',
      },
    },
    choose({ sort }) {
      const by = parseOptionChoice('sort', sort, processSortKeys);
      return by === null ? {} : { processes: { ...initialTabChoices.processes, sort: by } };
    },
  }),
  tabCommand({
    name: 'containers',
    summary: 'list containers and static pods',
    tab: 'containers',
  }),
  tabCommand({ name: 'network', summary: 'show links, addresses, routes, resolvers and connections', tab: 'network' }),
  defineNetworkCommand('links', 'list network links and their traffic'),
  defineNetworkCommand('addresses', 'list IP addresses'),
  defineNetworkCommand('routes', 'list routes'),
  defineNetworkCommand('resolvers', 'list DNS and time servers'),
  defineNetworkCommand('connections', 'list open ports and connections'),
  tabCommand({
    name: 'config',
    summary: 'print the machine configuration, with secrets hidden',
    tab: 'configuration',
    options: showSecretsOptions,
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
        choices: imageNamespaces,
        help: 'cri for Kubernetes images (default), or system for Talos images',
      },
    },
    choose({ namespace }) {
      const chosen = parseOptionChoice('namespace', namespace, imageNamespaces);
      return chosen === null ? {} : { images: { ...initialTabChoices.images, namespace: chosen } };
    },
  }),
  tabCommand({ name: 'diagnostics', summary: 'list the problems that Talos reports', tab: 'diagnostics' }),
  tabCommand({ name: 'security', summary: 'show Secure Boot, encryption, roles and certificates', tab: 'security' }),
  tabCommand({
    name: 'files',
    text: '[PATH [NODE…]]',
    nodesIn: withoutPaths,
    summary: 'list the files in a directory; default: /var',
    tab: 'files',
    choose: (_values, words) => ({ files: { ...initialTabChoices.files, path: parsePathArgument(words) } }),
  }),
  tabCommand({
    name: 'usage',
    text: '[PATH [NODE…]]',
    nodesIn: withoutPaths,
    summary: 'show disk usage by directory; default: /var',
    tab: 'files',
    choose: (_values, words) => ({
      // The largest entries come first.
      files: { ...initialTabChoices.files, path: parsePathArgument(words), mode: 'usage', sort: 'size' },
    }),
  }),
  tabCommand({
    name: 'get',
    text: '[TYPE [ID]]',
    summary: 'print any resource, like talosctl get',
    tab: 'resources',
    options: showSecretsOptions,
    choose: (values, words) => ({ resources: parseResourceArguments(words, values['show-secrets'] === true) }),
  }),
];
