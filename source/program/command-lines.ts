import { getDefaultTalosconfigPath } from '../config/find-talosconfig.ts';
import { chooseKubectlContext } from '../config/kubectl-context.ts';
import { expandPath, getEnvVariable, type HostEnv } from '../config/paths.ts';
import type { Settings, SettingsFlags } from '../config/settings.ts';
import { setCommandFormatters } from '../domain/base/command-line.ts';
import { quoteForShell } from '../domain/base/shell-quote.ts';
import type { PlannedCommand } from '../domain/preflight/plan.ts';
import { talosTuiProgramName } from '../domain/preflight/planned-commands.ts';
import { buildTalosctlArguments, type TalosctlIdentity } from '../talosctl/commands.ts';

type ShellWords = readonly string[];
type FlagEntry = readonly [name: string, value: string | null | undefined];

/** Appends the flags that have a value and are not already present. */
const withFlags = (words: ShellWords, flags: readonly FlagEntry[]): ShellWords => [
  ...words,
  ...flags.flatMap(([name, value]) => (value && !words.includes(name) ? [name, value] : [])),
];

/** Another talos-tui process needs these flags to open the same cluster. */
let talosTuiFlags: readonly FlagEntry[] = [];

/** In `trust --folder`, the flag may have no value. It then stays last, so that no other flag is taken as its value. */
function formatTalosTuiCommand(words: ShellWords): string {
  const isBare = words.at(-1) === '--folder';
  const named = withFlags(isBare ? words.slice(0, -1) : words, talosTuiFlags);
  return quoteForShell([talosTuiProgramName, ...named, ...(isBare && !named.includes('--folder') ? ['--folder'] : [])]);
}

const formatKubectlCommand = (context: string, words: ShellWords): string =>
  quoteForShell(['kubectl', ...withFlags(words, [['--context', context]])]);

/** Prefers the original file, because the copy on a jump host is deleted when the program exits. */
const getLastingTalosconfigPath = ({ talosconfig, jump }: TalosctlIdentity): string => jump?.sentFrom ?? talosconfig;

/** Returns null for a talosconfig on the jump host, because --talosconfig only accepts local files. */
const getLocalTalosconfigPath = (identity: TalosctlIdentity): string | null =>
  identity.jump?.mode === 'remote' && identity.jump.sentFrom === undefined ? null : getLastingTalosconfigPath(identity);

const socksPort = 1080;

/** Returns a line that runs talosctl from this machine, even if the cluster is behind a jump host. */
function formatTalosctlCommand([program = '', ...words]: ShellWords, { jump }: TalosctlIdentity): string {
  if (!jump) return quoteForShell([program, ...words]);
  if (jump.mode === 'remote' && jump.sentFrom === undefined) {
    // The remote shell expands "~/" only outside quotes.
    const remoteLine = program.startsWith('~/')
      ? `~/${quoteForShell([program.slice(2), ...words])}`
      : quoteForShell([program, ...words]);
    return quoteForShell(['ssh', ...jump.ssh, remoteLine]);
  }
  // A talosconfig on this machine stays here, because it may hold the keys of other clusters.
  const localLine = quoteForShell([jump.mode === 'remote' ? 'talosctl' : program, ...words]);
  // These subcommands read or edit the talosconfig itself.
  if (words[0] === 'config' && words[1] !== 'new') return localLine;
  // The tunnel closes after a minute, or once talosctl has finished with it.
  const tunnel = quoteForShell(['ssh', '-fD', String(socksPort), ...jump.ssh, 'sleep', '60']);
  return `${tunnel}; HTTPS_PROXY=socks5://127.0.0.1:${socksPort} ${localLine}`;
}

/** The first word is the program. */
export function getPlannedCommandWords(
  { program, command, endpoint, node }: PlannedCommand,
  identity: TalosctlIdentity,
): readonly string[] {
  const { context } = identity;
  if (program === talosTuiProgramName) {
    const named = withFlags(command, [
      ['--talosconfig', getLocalTalosconfigPath(identity)],
      ['--context', context],
    ]);
    return [program, ...withFlags(named, talosTuiFlags)];
  }
  const permanent = { ...identity, talosconfig: getLastingTalosconfigPath(identity) };
  return [program, ...buildTalosctlArguments(command, { endpoint, nodes: [node] }, permanent)];
}

/** Returns a shell command line that still works after this program has exited. */
export function formatPlannedCommand(command: PlannedCommand, identity: TalosctlIdentity): string {
  const words = getPlannedCommandWords(command, identity);
  return command.program === talosTuiProgramName ? quoteForShell(words) : formatTalosctlCommand(words, identity);
}

/** Returns the file that talosctl uses when no flag is given. */
function getImplicitTalosconfigPath(locations: HostEnv): string {
  const named = getEnvVariable(locations, 'TALOSCONFIG');
  return named
    ? expandPath(named, locations.workingDirectory, locations.homeDirectory)
    : getDefaultTalosconfigPath(locations);
}

interface CommandLineContext {
  readonly settings: Pick<Settings, 'talosconfig' | 'talosctlPath' | 'endpoints' | 'configFile' | 'configDirectory'>;
  readonly identity: TalosctlIdentity;
  readonly flags: SettingsFlags;
  readonly places: HostEnv;
}

const getPathFlags = ({ flags, settings }: CommandLineContext): readonly FlagEntry[] => [
  ['--config', flags.config && settings.configFile],
  ['--talosctl', flags.talosctl && settings.talosctlPath],
  ['--folder', flags.folder && settings.configDirectory],
];

/**
 * Makes every suggested command target this cluster, with only the flags that it needs.
 * @param cluster - null if no other program could reach it, as with a practice cluster
 */
export function configureCommandLines(cluster: CommandLineContext | null): void {
  if (!cluster?.settings.talosconfig) {
    talosTuiFlags = cluster ? [['--talosconfig', cluster.flags.talosconfig], ...getPathFlags(cluster)] : [];
    setCommandFormatters({
      talosTui: formatTalosTuiCommand,
      talosctl: (words) => quoteForShell(['talosctl', ...words]),
      // Without a context, a command copied from a practice cluster would change a real one.
      kubectl: (words) => formatKubectlCommand(cluster === null ? 'practice' : 'CONTEXT', words),
    });
    return;
  }
  const { settings, identity, flags, places: locations } = cluster;
  const { contextName, contextNames, nodes, endpoints: listed } = cluster.settings.talosconfig;
  const file = getLastingTalosconfigPath(identity);
  const isRemote = identity.jump?.mode === 'remote';
  const isDefault = file === getImplicitTalosconfigPath(locations);
  const context: FlagEntry = ['--context', contextNames.length > 1 ? identity.context : null];
  const isListed = settings.endpoints.some((one) => listed.includes(one));
  const endpoints: FlagEntry = ['--endpoints', isListed ? null : settings.endpoints.join(',')];
  talosTuiFlags = [
    ['--talosconfig', isDefault && !flags.talosconfig ? null : getLocalTalosconfigPath(identity)],
    context,
    endpoints,
    ['--jump', flags.jump],
    ['--jump-mode', flags.jumpMode],
    ...getPathFlags(cluster),
  ];
  const talosctlFlags: readonly FlagEntry[] = [
    ['--talosconfig', isDefault && !isRemote ? null : file],
    context,
    endpoints,
  ];
  // Behind a jump host, addresses are not compared, as the same address may be another machine locally.
  const addresses = identity.jump ? [] : [...listed, ...nodes];
  let kubeContext: string | undefined;
  setCommandFormatters({
    talosTui: formatTalosTuiCommand,
    kubectl(words) {
      kubeContext ??= chooseKubectlContext(contextName, addresses, locations);
      return formatKubectlCommand(kubeContext, words);
    },
    talosctl: (words) => formatTalosctlCommand([settings.talosctlPath, ...withFlags(words, talosctlFlags)], identity),
  });
}
