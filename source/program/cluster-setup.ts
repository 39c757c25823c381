import { existsSync } from 'node:fs';
import {
  formatSearchedLocation,
  getDefaultTalosconfigPath,
  getExplicitTalosconfigPath,
  type SearchedLocation,
} from '../config/find-talosconfig.ts';
import { getHostEnv, getStateFolder, type HostEnv } from '../config/paths.ts';
import { resolveSettings } from '../config/resolve.ts';
import type { Settings, SettingsFlags } from '../config/settings.ts';
import { isIpAddress, toCanonicalHost } from '../domain/base/address.ts';
import { setCustomKeys } from '../domain/base/custom-keys.ts';
import type { Failure } from '../domain/base/failure.ts';
import { isNodeSelector } from '../domain/cluster/inventory/selection.ts';
import type { ClusterMeters } from '../domain/meters/meters.ts';
import type { Downloader } from '../state/releases/read-lists.ts';
import type { TalosctlExecutable } from '../talosctl/commands.ts';
import { getSearchedPathsIfMissing, isInstalled } from '../talosctl/find-program.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import type { PracticeFaults } from '../ui/core/screen.ts';
import { type CommandLines, createCommandLines } from './command-lines.ts';
import { type ClusterIdentity, identifyCluster } from './contexts/identity.ts';
import { getContextFlags, withPinnedContext } from './contexts/other-contexts.ts';
import { type JumpSetup, resolveJumpSetup, type SetupTerminal, unattendedTerminal } from './jump/jump-setup.ts';
import type { ResolvedSettings } from './machine-names.ts';
import type { DemoChoice, ProgramOptions } from './program-options.ts';
import { readRememberedCluster } from './remembered-file.ts';
import { openLocalTransport, type Transport, withOmniSignIn } from './transport.ts';

/** Gives access to the other clusters in the same talosconfig. */
export interface OtherContexts {
  /** Works out how to reach this cluster, without connecting. Throws an AppError if it cannot be opened. */
  resolve(context: string): Promise<Settings>;
  /** Opens the cluster in the same way as at startup. Throws an AppError on failure. */
  open(context: string, how?: 'unattended'): Promise<ClusterSetup>;
}

/** One cluster: who it is, its settings, and how to reach it. A view or a command keeps one for its whole life. */
export interface ClusterSetup {
  /** A practice cluster has none, and neither has a context without a CA. */
  readonly identity?: ClusterIdentity | undefined;
  /** A practice cluster's graphs begin with this. */
  readonly recallLoad?: () => ClusterMeters;
  /** Host names in these settings have been replaced with addresses. */
  readonly settings: Settings;
  /** Maps each address to the name that the user gave for it. It is empty if the user gave only addresses. */
  readonly typedNames: ReadonlyMap<string, string>;
  readonly transport: Transport;
  readonly commandLines: CommandLines;
  /** The local talosctl. */
  readonly program: TalosctlExecutable;
  /** Connects to the jump host, even before a cluster exists, or throws an AppError. It is null without a jump host. */
  readonly openLink: JumpSetup['openLink'];
  /** A new cluster is added to this talosconfig. */
  readonly ownTalosconfig: string;
  /** Resolves the settings again after the talosconfig has changed. Throws an AppError if it has another CA. */
  readonly settleAgain: () => Promise<Settings>;
  /** Await this before any request to Kubernetes, because the practice cluster's API only starts then. */
  readonly beforeKubernetes: () => Promise<void>;
  /** This injects and repairs faults in the practice cluster. It is null for a real cluster. */
  readonly faults: PracticeFaults | null;
  /** Journals, locks, snapshots and reports are saved here. A practice cluster has its own folder. */
  readonly stateFolder: string;
  /** Returns the fingerprint that a practice machine's console shows. This is null for real machines. */
  readonly practiceFingerprint: ((address: string) => string | null) | null;
  /** The folder with the practice cluster's machine configurations, or null for a real cluster. */
  readonly practiceConfiguration: string | null;
  /** This stands in for the Image Factory in a practice cluster. */
  readonly practiceFactory?: Downloader;
  /** Resolves the setup again from the talosconfig's current content, which may name another cluster. */
  readonly reopen: () => Promise<ClusterSetup>;
  readonly others: OtherContexts;
  /** Closes the connection to the jump host before another context is opened. A practice cluster is left in place. */
  readonly leave: () => void | Promise<void>;
  /** Deletes the practice cluster's folder, or closes the connection to the jump host. */
  readonly remove: () => void | Promise<void>;
}

/** Describes what is missing and where it was searched for. */
export interface MissingPrerequisite extends Failure {
  readonly searched: readonly SearchedLocation[];
}

export const practiceClusterHint = 'No cluster yet? `talos-tui --demo` starts a practice cluster.';

/**
 * Sets up the configured cluster, or the practice cluster if `demo` is set.
 * @throws AppError if the configuration is invalid or the jump host refuses the connection
 */
export async function resolveClusterSetup(
  typed: ProgramOptions,
  demo: DemoChoice | null,
  terminal: SetupTerminal,
): Promise<ClusterSetup> {
  const places = getHostEnv();
  const { nodes: selection = [], ...otherFlags } = typed.flags;
  const hasSelector = selection.some(isNodeSelector);
  const options = hasSelector ? { ...typed, flags: otherFlags } : typed;
  const setup =
    demo === null
      ? await resolveRealCluster(options, places, options.isOneOfSeveral ? unattendedTerminal : terminal, null)
      : // The simulator is imported lazily, because a real cluster does not need it.
        await (await import('./practice/practice-setup.ts')).createPracticeSetup(options, demo, places);
  // Key bindings are set for CLI commands too, because their output mentions keys of the live view.
  setCustomKeys(setup.settings.keys);
  if (!hasSelector || findMissingPrerequisite(setup)) return setup;
  try {
    return await (await import('./resolve-selection.ts')).narrowSetup(setup, selection);
  } catch (error) {
    await setup.remove();
    throw error;
  }
}

/** The name resolver is only loaded if a node is given by name. */
async function resolveNodeAddresses(
  settings: Settings,
  transport: Transport,
  stateFolder: string,
): Promise<ResolvedSettings> {
  if (settings.nodes.every((node) => isIpAddress(toCanonicalHost(node)))) return { settings, typedNames: new Map() };
  const { resolveNodeAddresses } = await import('./machine-names.ts');
  const remembered = readRememberedCluster(stateFolder, settings).nodes;
  return resolveNodeAddresses({ settings, transport, remembered });
}

/**
 * Builds every real cluster's setup, whether it comes from the start, from `--context a,b` or from a switch.
 * @param origin - the pinned flags of the first cluster; null unless another context is being opened
 */
async function resolveRealCluster(
  options: ProgramOptions,
  places: HostEnv,
  terminal: SetupTerminal,
  origin: SettingsFlags | null,
): Promise<ClusterSetup> {
  const { flags } = options;
  const newTalosconfig = options.createsTalosconfig && getExplicitTalosconfigPath(places, flags.talosconfig);
  const {
    settings: typed,
    transport: byJump,
    settle,
    openLink,
  } = await resolveJumpSetup({ ...places, flags, newTalosconfig }, terminal, isInstalled);
  // In remote mode, `talosctlPath` may be a path on the jump host.
  const own = typed.jumpHost?.mode === 'remote' ? 'talosctl' : typed.talosctlPath;
  const program: TalosctlExecutable = { file: own, leadingArguments: [], environment: {} };
  const transport = withOmniSignIn(typed, byJump ?? (await openLocalTransport(typed, program, getStateFolder(places))));
  const identity = await identifyCluster(typed, transport, getStateFolder(places));
  const commandLines = createCommandLines({
    settings: typed,
    sharesCa: identity?.hasTwin ?? false,
    // This is a getter because only a talosconfig has an identity, and the first deployment starts without one.
    get identity() {
      return transport.identity;
    },
    flags,
    places,
  });
  const pinned = withPinnedContext(flags, typed);
  const first = origin ?? pinned;
  const close = (): void | Promise<void> => transport.link?.close();
  const stateFolder = identity?.stateFolder ?? getStateFolder(places);
  const { settings, typedNames } = await resolveNodeAddresses(typed, transport, stateFolder);
  return {
    identity,
    settings,
    typedNames,
    transport,
    commandLines,
    program,
    openLink,
    ownTalosconfig: settings.talosconfig?.path ?? newTalosconfig ?? getDefaultTalosconfigPath(places),
    settleAgain: async () => (await resolveNodeAddresses(await settle(pinned), transport, stateFolder)).settings,
    beforeKubernetes: async () => {},
    faults: null,
    stateFolder,
    practiceFingerprint: null,
    practiceConfiguration: null,
    reopen: () => resolveRealCluster(options, places, terminal, origin),
    others: {
      resolve: (context) => resolveSettings({ ...places, flags: getContextFlags(first, context) }),
      open(context, how) {
        const other = { ...options, flags: getContextFlags(first, context) };
        return resolveRealCluster(other, places, how ? unattendedTerminal : terminal, first);
      },
    },
    leave: close,
    remove: close,
  };
}

/** Returns null if there is both a talosconfig and a talosctl that can be started. */
export function findMissingPrerequisite({ settings, transport }: ClusterSetup): MissingPrerequisite | null {
  if (!settings.talosconfig) {
    const message = 'No talosconfig was found.';
    const hint = 'Lost it? `talos-tui talosconfig` creates a new one from your cluster’s secrets.';
    return { kind: 'configuration', message, hint, searched: settings.searched };
  }
  return checkTalosctlInstalled(transport.file);
}

/** Returns null if talosctl can be started, or else a failure that says where it was searched for. */
export function checkTalosctlInstalled(file: string): MissingPrerequisite | null {
  const places = getSearchedPathsIfMissing(file, process.env.PATH);
  if (!places) return null;
  const unusable = places.find((candidate) => existsSync(candidate));
  return {
    kind: 'talosctl-missing',
    message: sanitizeLine(unusable ? `talosctl is not executable: ${unusable}` : `talosctl was not found: ${file}`),
    hint: unusable
      ? `Run \`chmod +x\` on it, or set another path with --talosctl PATH or in config.json.`
      : 'Install talosctl, or set its path with --talosctl PATH or in config.json.',
    searched: [...new Set(places)].map((candidate) => ({
      place: sanitizeLine(candidate),
      result: existsSync(candidate) ? 'not executable' : 'no such file',
    })),
  };
}

export function formatMissingPrerequisite({ message, hint, searched }: MissingPrerequisite): readonly string[] {
  const places = searched.map((search) => `- ${formatSearchedLocation(search)}`);
  const lines = [message, 'Searched, in this order:', ...places, ...(hint === null ? [] : [hint])];
  return lines.map(sanitizeLine);
}

/** Returns the configuration's warnings, and anything else worth knowing before the first response arrives. */
export function listStartupWarnings(settings: Settings, now: number): readonly string[] {
  const { warnings, certificateNotAfter, talosconfig } = settings;
  if (certificateNotAfter === null || certificateNotAfter > now) return warnings;
  const day = new Date(certificateNotAfter).toISOString().slice(0, 10);
  const expired = `the client certificate in ${talosconfig?.path} expired on ${day}, so no node will respond`;
  return [expired, ...warnings];
}
