import { getDefaultTalosconfigPath } from '../config/find-talosconfig.ts';
import { chooseKubectlContext } from '../config/kubectl-context.ts';
import { expandPath, getEnvVariable, type HostEnvironment } from '../config/paths.ts';
import type { Settings, SettingsFlags } from '../config/settings.ts';
import { setCommandFormatters } from '../domain/command-line.ts';
import type { PlannedCommand } from '../domain/preflight/plan.ts';
import { talosTuiProgramName } from '../domain/preflight/planned-commands.ts';
import { quoteForShell } from '../domain/shell-quote.ts';
import { buildTalosctlArguments, type TalosctlIdentity } from '../talosctl/commands.ts';

type ShellWords = readonly string[];
type Flag = readonly [name: string, value: string | null | undefined];

/** Appends the flags that have a value and are not already present. */
const withFlags = (words: ShellWords, flags: readonly Flag[]): ShellWords => [
  ...words,
  ...flags.flatMap(([name, value]) => (value && !words.includes(name) ? [name, value] : [])),
];

/** Another talos-tui process needs these flags to open the same cluster. */
let ownFlags: readonly Flag[] = [];

/** `trust --folder` may have no value, so that flag stays last. */
function talosTui(words: ShellWords): string {
  const isBare = words.at(-1) === '--folder';
  const named = withFlags(isBare ? words.slice(0, -1) : words, ownFlags);
  return quoteForShell([talosTuiProgramName, ...named, ...(isBare && !named.includes('--folder') ? ['--folder'] : [])]);
}

const kubectlIn = (context: string, words: ShellWords): string =>
  quoteForShell(['kubectl', ...withFlags(words, [['--context', context]])]);

/** Prefers the original file, because the copy on a jump host is deleted when the program exits. */
const lastingTalosconfig = ({ talosconfig, jump }: TalosctlIdentity): string => jump?.sentFrom ?? talosconfig;

/** Returns null for a talosconfig on the jump host, which only config.json can name; the flag takes local files. */
const talosconfigHere = (identity: TalosctlIdentity): string | null =>
  identity.jump?.mode === 'remote' && identity.jump.sentFrom === undefined ? null : lastingTalosconfig(identity);

const socksPort = 1080;

/** Returns a line that runs talosctl from this machine, even if the cluster is behind a jump host. */
function talosctlFromHere([program = '', ...words]: ShellWords, { jump }: TalosctlIdentity): string {
  const here = quoteForShell([program, ...words]);
  if (!jump) return here;
  // These subcommands read or edit the talosconfig itself.
  const isOfFile = words[0] === 'config' && words[1] !== 'new';
  if (jump.mode === 'forward') {
    // The tunnel closes after a minute, or once talosctl has finished with it.
    const tunnel = quoteForShell(['ssh', '-fD', String(socksPort), ...jump.ssh, 'sleep', '60']);
    return isOfFile ? here : `${tunnel}; HTTPS_PROXY=socks5://127.0.0.1:${socksPort} ${here}`;
  }
  const { ssh, sentFrom } = jump;
  // The remote shell expands "~/" only outside quotes.
  const there = (args: ShellWords): string =>
    program.startsWith('~/') ? `~/${quoteForShell([program.slice(2), ...args])}` : quoteForShell([program, ...args]);
  if (sentFrom === undefined) return quoteForShell(['ssh', ...ssh, there(words)]);
  if (isOfFile) return quoteForShell(['talosctl', ...words]);
  // talosctl opens its talosconfig more than once, so it cannot read it from a pipe.
  const args = words.toSpliced(words.indexOf('--talosconfig'), 2);
  const script = `f=$(mktemp) && trap "rm $f" EXIT && cat >$f && ${there(args)} --talosconfig $f`;
  return `${quoteForShell(['ssh', ...ssh, script])} < ${quoteForShell([sentFrom])}`;
}

/** The first word is the program. */
export function getPlannedCommandWords(
  { program, command, endpoint, node }: PlannedCommand,
  identity: TalosctlIdentity,
): readonly string[] {
  const { context } = identity;
  if (program === talosTuiProgramName) {
    const named = withFlags(command, [
      ['--talosconfig', talosconfigHere(identity)],
      ['--context', context],
    ]);
    return [program, ...withFlags(named, ownFlags)];
  }
  const lasting = { talosconfig: lastingTalosconfig(identity), context };
  return [program, ...buildTalosctlArguments(command, { endpoint, nodes: [node] }, lasting)];
}

/** Returns a shell command line that still works after this program has exited. */
export function shownCommand(command: PlannedCommand, identity: TalosctlIdentity): string {
  const words = getPlannedCommandWords(command, identity);
  return command.program === talosTuiProgramName ? quoteForShell(words) : talosctlFromHere(words, identity);
}

/** Returns the file that talosctl uses when no flag is given. */
function usualTalosconfig(places: HostEnvironment): string {
  const named = getEnvVariable(places, 'TALOSCONFIG');
  return named ? expandPath(named, places.workingDirectory, places.homeDirectory) : getDefaultTalosconfigPath(places);
}

interface NamedCluster {
  readonly settings: Pick<Settings, 'talosconfig' | 'talosctlPath' | 'endpoints' | 'configFile' | 'configDirectory'>;
  readonly identity: TalosctlIdentity;
  readonly flags: SettingsFlags;
  readonly places: HostEnvironment;
}

const ownFiles = ({ flags, settings }: NamedCluster): readonly Flag[] => [
  ['--config', flags.config && settings.configFile],
  ['--talosctl', flags.talosctl && settings.talosctlPath],
  ['--folder', flags.folder && settings.configDirectory],
];

/**
 * Makes every suggested command target this cluster, with only the flags that it needs.
 * @param cluster - null if no other program could reach it, as with a practice cluster
 */
export function nameInCommands(cluster: NamedCluster | null): void {
  if (!cluster?.settings.talosconfig) {
    ownFlags = cluster ? [['--talosconfig', cluster.flags.talosconfig], ...ownFiles(cluster)] : [];
    setCommandFormatters({
      talosTui,
      talosctl: (words) => quoteForShell(['talosctl', ...words]),
      // Without a context, a command copied from a practice cluster would change a real one.
      kubectl: (words) => kubectlIn(cluster === null ? 'practice' : 'CONTEXT', words),
    });
    return;
  }
  const { settings, identity, flags, places } = cluster;
  const { contextName, contextNames, nodes, endpoints: listed } = cluster.settings.talosconfig;
  const file = lastingTalosconfig(identity);
  const isRemote = identity.jump?.mode === 'remote';
  const isUsual = file === usualTalosconfig(places);
  const context: Flag = ['--context', contextNames.length > 1 ? identity.context : null];
  const isListed = settings.endpoints.some((one) => listed.includes(one));
  const endpoints: Flag = ['--endpoints', isListed ? null : settings.endpoints.join(',')];
  ownFlags = [
    ['--talosconfig', isUsual && !flags.talosconfig ? null : talosconfigHere(identity)],
    context,
    endpoints,
    ['--jump', flags.jump],
    ['--jump-mode', flags.jumpMode],
    ...ownFiles(cluster),
  ];
  const ofTalosctl: readonly Flag[] = [['--talosconfig', isUsual && !isRemote ? null : file], context, endpoints];
  // An address behind a jump host may belong to a different machine on the local network.
  const addresses = identity.jump ? [] : [...listed, ...nodes];
  let ofKubectl: string | undefined;
  setCommandFormatters({
    talosTui,
    kubectl(words) {
      ofKubectl ??= chooseKubectlContext(contextName, addresses, places);
      return kubectlIn(ofKubectl, words);
    },
    talosctl: (words) => talosctlFromHere([settings.talosctlPath, ...withFlags(words, ofTalosctl)], identity),
  });
}
