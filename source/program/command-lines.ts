import { getDefaultTalosconfigPath } from '../config/find-talosconfig.ts';
import { findKubectlContext } from '../config/kubectl-context.ts';
import type { HostEnv } from '../config/paths.ts';
import type { Settings, SettingsFlags } from '../config/settings.ts';
import type { Talosconfig } from '../config/talosconfig.ts';
import { toCommand } from '../domain/advice/actions.ts';
import type { Advise, FormatStep, UnboundCommand } from '../domain/advice/steps.ts';
import { quoteForShell } from '../domain/base/shell-quote.ts';
import type { PlannedCommand } from '../domain/preflight/plan.ts';
import { talosTuiProgramName } from '../domain/preflight/planned-commands.ts';
import { buildTalosctlArguments, type TalosctlIdentity } from '../talosctl/commands.ts';
import type { DemoChoice } from './program-options.ts';

type ShellWords = readonly string[];
type FlagEntry = readonly [name: string, value: string | null | undefined];

/** Appends the flags that have a value and are not already present. */
const withFlags = (words: ShellWords, flags: readonly FlagEntry[]): ShellWords => [
  ...words,
  ...flags.flatMap(([name, value]) => (value && !words.includes(name) ? [name, value] : [])),
];

/** In `trust --folder`, the flag may have no value. It then stays last, so that no other flag is taken as its value. */
function bindTalosTuiCommand(words: ShellWords, flags: readonly FlagEntry[]): ShellWords {
  const isBare = words.at(-1) === '--folder';
  const named = withFlags(isBare ? words.slice(0, -1) : words, flags);
  return [talosTuiProgramName, ...named, ...(isBare && !named.includes('--folder') ? ['--folder'] : [])];
}

const formatKubectlCommand = (words: ShellWords, flags: readonly FlagEntry[]): string =>
  quoteForShell(['kubectl', ...withFlags(words, flags)]);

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

interface CommandLineContext {
  readonly settings: Pick<Settings, 'talosconfig' | 'talosctlPath' | 'endpoints' | 'configFile' | 'configDirectory'>;
  readonly identity: TalosctlIdentity;
  /** Another cluster has the same CA, so that proves nothing. */
  readonly sharesCa?: boolean;
  readonly flags: SettingsFlags;
  readonly places: HostEnv;
}

/** Turns steps and planned commands into lines that reach one cluster from any terminal, or fail. */
export interface CommandLines {
  /** Its kubectl commands have a placeholder for the context. */
  readonly formatStep: FormatStep;
  /** The cluster's own kubeconfig shows which of the user's kubectl contexts belongs to it. */
  withKubeconfig(kubeconfig: string): Advise;
  /** For a cluster that is being deployed, which need not be the open one. */
  withTalosconfig(talosconfig: Talosconfig): FormatStep;
  /** The first word is the program. */
  getPlannedWords(command: PlannedCommand): ShellWords;
  /** The line still works after this program has exited. */
  formatPlanned(command: PlannedCommand): string;
}

type Formatters = Readonly<Record<UnboundCommand['program'], (args: ShellWords) => string>>;

const toStepFormatter =
  (formatters: Formatters): Advise =>
  (step) => {
    const { program, args } = toCommand(step);
    return formatters[program](args);
  };

function createPlannedFormatters(
  getIdentity: () => TalosctlIdentity,
  bindTalosTui: (args: ShellWords) => ShellWords,
): Pick<CommandLines, 'getPlannedWords' | 'formatPlanned'> {
  function getPlannedWords({ program, command, endpoint, node }: PlannedCommand): ShellWords {
    if (program === talosTuiProgramName) return bindTalosTui(command);
    const identity = getIdentity();
    const permanent = { ...identity, talosconfig: getLastingTalosconfigPath(identity) };
    return [program, ...buildTalosctlArguments(command, { endpoint, nodes: [node] }, permanent)];
  }
  return {
    getPlannedWords,
    formatPlanned: (planned) =>
      planned.program === talosTuiProgramName
        ? quoteForShell(getPlannedWords(planned))
        : formatTalosctlCommand(getPlannedWords(planned), getIdentity()),
  };
}

/** Eight digits tell apart more clusters than anyone has. */
const shortFingerprintLength = 8;

function getEndpointsFlag({ endpoints, talosconfig }: CommandLineContext['settings']): FlagEntry {
  const isListed = endpoints.some((endpoint) => talosconfig?.endpoints.includes(endpoint));
  return ['--endpoints', isListed ? null : endpoints.join(',')];
}

function listTalosTuiFlags(cluster: CommandLineContext): readonly FlagEntry[] {
  const { settings, flags, places } = cluster;
  const paths: readonly FlagEntry[] = [
    ['--config', flags.config && settings.configFile],
    ['--talosctl', flags.talosctl && settings.talosctlPath],
    ['--folder', flags.folder && settings.configDirectory],
  ];
  if (!settings.talosconfig) return [['--talosconfig', flags.talosconfig], ...paths];
  const { clusterKey, contextNames } = settings.talosconfig;
  const file = getLocalTalosconfigPath(cluster.identity);
  // Another terminal may have other defaults. Only the CA makes it safe to rely on them.
  const hasProof = clusterKey !== null && !cluster.sharesCa;
  const isDefaultFile = file === getDefaultTalosconfigPath(places) && !flags.talosconfig;
  return [
    ['--talosconfig', hasProof && isDefaultFile ? null : file],
    ['--context', hasProof && contextNames.length === 1 ? null : cluster.identity.context],
    getEndpointsFlag(settings),
    ['--jump', flags.jump],
    ['--jump-mode', flags.jumpMode],
    ...paths,
    ['--ca', clusterKey?.slice(0, shortFingerprintLength)],
  ];
}

function formatTalosctlStep(args: ShellWords, cluster: CommandLineContext): string {
  const { settings } = cluster;
  if (!settings.talosconfig) return quoteForShell(['talosctl', ...args, '--context', 'CONTEXT']);
  const { identity } = cluster;
  const bound = withFlags(args, [
    ['--talosconfig', getLastingTalosconfigPath(identity)],
    ['--context', identity.context],
    getEndpointsFlag(settings),
  ]);
  return formatTalosctlCommand([settings.talosctlPath, ...bound], identity);
}

const unknownKubectlFlags: readonly FlagEntry[] = [['--context', 'CONTEXT']];

function listKubectlFlags(kubeconfig: string, places: HostEnv): readonly FlagEntry[] {
  const context = findKubectlContext(kubeconfig, places);
  if (!context) return unknownKubectlFlags;
  return [
    ['--kubeconfig', context.file],
    ['--context', context.name],
  ];
}

export function createCommandLines(cluster: CommandLineContext): CommandLines {
  const talosTuiFlags = listTalosTuiFlags(cluster);
  const bindTalosTui = (args: ShellWords): ShellWords => bindTalosTuiCommand(args, talosTuiFlags);
  const formatters: Formatters = {
    'talos-tui': (args) => quoteForShell(bindTalosTui(args)),
    talosctl: (args) => formatTalosctlStep(args, cluster),
    kubectl: (args) => formatKubectlCommand(args, unknownKubectlFlags),
  };
  return {
    formatStep: toStepFormatter(formatters),
    withKubeconfig(kubeconfig) {
      let flags: readonly FlagEntry[] | undefined;
      function kubectl(args: ShellWords): string {
        flags ??= listKubectlFlags(kubeconfig, cluster.places);
        return formatKubectlCommand(args, flags);
      }
      return toStepFormatter({ ...formatters, kubectl });
    },
    withTalosconfig: (talosconfig) =>
      createCommandLines({
        flags: cluster.flags,
        places: cluster.places,
        settings: { ...cluster.settings, talosconfig, endpoints: talosconfig.endpoints },
        identity: { talosconfig: talosconfig.path, context: talosconfig.contextName },
      }).formatStep,
    ...createPlannedFormatters(() => cluster.identity, bindTalosTui),
  };
}

/** No command of a practice cluster may reach a real one, whose addresses it may have copied. */
export function createPracticeCommandLines(demo: DemoChoice, getIdentity: () => TalosctlIdentity): CommandLines {
  const name = typeof demo === 'string' ? demo : demo.snapshot;
  const demoFlag = name === 'homelab' ? '--demo' : `--demo=${name}`;
  const bindTalosTui = (args: ShellWords): ShellWords => [talosTuiProgramName, ...args, demoFlag];
  const formatters: Formatters = {
    'talos-tui': (args) => quoteForShell(bindTalosTui(args)),
    talosctl: (args) => quoteForShell(['talosctl', ...args, '--talosconfig', '/dev/null']),
    kubectl: (args) => quoteForShell(['kubectl', ...args, '--kubeconfig', '/dev/null']),
  };
  const formatStep = toStepFormatter(formatters);
  return {
    formatStep,
    withKubeconfig: () => formatStep,
    withTalosconfig: () => formatStep,
    ...createPlannedFormatters(getIdentity, bindTalosTui),
  };
}
