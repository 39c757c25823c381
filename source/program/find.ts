import { accessSync, constants, existsSync } from 'node:fs';
import path from 'node:path';
import { lookedText, namedTalosconfig, ownTalosconfig, type TalosconfigSearch } from '../config/find-talosconfig.ts';
import { type Places, stateFolder, userPlaces } from '../config/paths.ts';
import { resolveSettings } from '../config/resolve.ts';
import type { Settings } from '../config/settings.ts';
import { hostOf, isAddress } from '../domain/address.ts';
import type { Failure } from '../domain/failure.ts';
import { setOwnKeys } from '../domain/own-keys.ts';
import type { Download } from '../state/releases/read-lists.ts';
import type { Program } from '../talosctl/commands.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import type { Faults } from '../ui/core/screen.ts';
import { flagsFor, type Origin, pinned } from './contexts/other-contexts.ts';
import { type FoundByJump, findByJump, type HandOver } from './jump/find-by-jump.ts';
import type { Addressed } from './machine-names.ts';
import type { Demo, ProgramOptions } from './program-options.ts';
import { readRemembered } from './remembered-file.ts';
import { nameInCommands } from './shown-command.ts';
import { type Transport, throughOmni, wayHere } from './way.ts';

function isExecutable(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

/**
 * Whether the program can be started at all, looked up as execvp would.
 *
 * @returns where it was looked for, when it is nowhere; null when it is there.
 */
export function lookForProgram(file: string, searchPath: string | undefined): readonly string[] | null {
  if (file.includes('/')) return isExecutable(file) ? null : [file];
  const places = (searchPath ?? '')
    .split(path.delimiter)
    .filter(Boolean)
    .map((folder) => path.join(folder, file));
  return places.some(isExecutable) ? null : places;
}

/** The other clusters of the same talosconfig. */
export interface OtherContexts {
  /** How this cluster would be reached; connects to nothing. @throws AppError if it cannot be opened */
  look(context: string): Promise<{ readonly settings: Settings; readonly way: Transport }>;
  /** Opens it, as at the start of the program. @throws AppError */
  open(context: string): Promise<ClusterSetup>;
}

/** What is needed to ask anything: whom, and with which program. */
export interface ClusterSetup {
  /** With addresses in place of host names. */
  readonly settings: Settings;
  /** What the user has called these nodes, by address; empty if by their addresses. */
  readonly typedNames: ReadonlyMap<string, string>;
  readonly way: Transport;
  /** talosctl on this machine. */
  readonly program: Program;
  /** Connects to the jump host, also before there is a cluster; null without one. @throws AppError */
  readonly openLink: FoundByJump['openLink'];
  /** The talosconfig that a new cluster is added to. */
  readonly ownTalosconfig: string;
  /** Settles the configuration again: the talosconfig has changed, but neither its place nor the context in use. */
  readonly settleAgain: () => Promise<Settings>;
  /** To be awaited before Kubernetes is asked: the practice cluster's API starts only then. */
  readonly beforeKubernetes: () => Promise<void>;
  /** How the practice cluster is broken and mended; null with a real one. */
  readonly faults: Faults | null;
  /** Where journals, locks, snapshots and reports are kept: a practice cluster has its own. */
  readonly stateFolder: string;
  /** What the console of a practice machine shows; null with real ones. */
  readonly practiceFingerprint: ((address: string) => string | null) | null;
  /** The folder with the machine configurations of the practice cluster; null with a real one. */
  readonly practiceConfiguration: string | null;
  /** The Image Factory of a practice cluster. */
  readonly practiceFactory?: Download;
  /** The same again, with what the talosconfig has now: it may name another cluster. */
  readonly reopen: () => Promise<ClusterSetup>;
  readonly others: OtherContexts;
  /** Ends the connection to the jump host before another context is opened. A practice cluster stays. */
  readonly leave: () => void | Promise<void>;
  /** Takes the practice cluster's folder away again, or ends the connection to the jump host. */
  readonly remove: () => void | Promise<void>;
}

/** What is not there, and where it was looked for. */
export interface Missing extends Failure {
  readonly lookedFor: readonly TalosconfigSearch[];
}

export const practiceHint = 'No cluster yet? `talos-tui --demo` starts a practice cluster.';

/**
 * The configured cluster, or that practice cluster.
 *
 * @param handOver - lends the terminal to ssh while it connects to a jump host
 * @throws AppError for a mistake in the configuration, and for a jump host that refuses.
 */
export async function find(wanted: ProgramOptions, demo: Demo | null, handOver: HandOver): Promise<ClusterSetup> {
  const places = userPlaces();
  const found =
    demo === null
      ? await findReal(wanted, places, handOver, null)
      : // Its machines are not needed with a real cluster.
        await (await import('./practice/find-practice.ts')).findPractice(wanted, demo, places);
  // Commands also name keys of the live view.
  setOwnKeys(found.settings.keys);
  if (demo !== null) nameInCommands(null);
  return found;
}

/** What looks names up is loaded only if a node has one. */
async function addressed(settings: Settings, way: Transport, places: Places): Promise<Addressed> {
  if (settings.nodes.every((node) => isAddress(hostOf(node)))) return { settings, typedNames: new Map() };
  const { withAddresses } = await import('./machine-names.ts');
  const remembered = readRemembered(stateFolder(places), settings).nodes;
  return withAddresses({ settings, way, remembered });
}

/** @param origin - what the program was started with, if another context is opened now */
async function findReal(
  wanted: ProgramOptions,
  places: Places,
  handOver: HandOver,
  origin: Origin | null,
): Promise<ClusterSetup> {
  const { flags } = wanted;
  const newTalosconfig = wanted.createsTalosconfig && namedTalosconfig(places, flags.talosconfig);
  const isInstalled = (file: string): boolean => lookForProgram(file, process.env.PATH) === null;
  const {
    settings: typed,
    way: byJump,
    settle,
    openLink,
  } = await findByJump({ ...places, flags, newTalosconfig }, handOver, isInstalled);
  // With a jump host it may be the path of the talosctl there.
  const own = typed.jumpHost?.mode === 'remote' ? 'talosctl' : typed.talosctlPath;
  const program = { file: own, leadingArguments: [], environment: {} };
  const way = throughOmni(typed, byJump ?? wayHere(typed, program));
  nameInCommands({
    settings: typed,
    // Only a talosconfig has one, and the first deployment starts without.
    get identity() {
      return way.identity;
    },
    flags,
    places,
  });
  const first = origin ?? { flags, context: typed.context };
  const closeLink = (): void | Promise<void> => way.link?.close();
  const { settings, typedNames } = await addressed(typed, way, places);
  return {
    settings,
    typedNames,
    way,
    program,
    openLink,
    ownTalosconfig: settings.talosconfig?.path ?? newTalosconfig ?? ownTalosconfig(places),
    settleAgain: async () => (await addressed(await settle(pinned(flags, settings)), way, places)).settings,
    beforeKubernetes: async () => {},
    faults: null,
    stateFolder: stateFolder(places),
    practiceFingerprint: null,
    practiceConfiguration: null,
    reopen: () => findReal(wanted, places, handOver, origin),
    others: {
      async look(context) {
        const its = await resolveSettings({ ...places, flags: flagsFor(first, settings, context) });
        return { settings: its, way: throughOmni(its, wayHere(its, program)) };
      },
      open: (context) => findReal({ ...wanted, flags: flagsFor(first, settings, context) }, places, handOver, first),
    },
    leave: closeLink,
    remove: closeLink,
  };
}

/** Whether there is a talosconfig, and a talosctl that can be started; null when both are there. */
export function whatIsMissing({ settings, way }: ClusterSetup): Missing | null {
  if (!settings.talosconfig) {
    const message = 'No talosconfig was found.';
    const hint = 'Lost it? `talos-tui talosconfig` creates a new one from your cluster’s secrets.';
    return { kind: 'configuration', message, hint, lookedFor: settings.lookedFor };
  }
  return missingProgram(way.file);
}

/** Where talosctl was looked for; null if it can be started. */
export function missingProgram(file: string): Missing | null {
  const places = lookForProgram(file, process.env.PATH);
  if (!places) return null;
  const unusable = places.find((place) => existsSync(place));
  return {
    kind: 'talosctl-missing',
    message: sanitizeLine(unusable ? `talosctl is not executable: ${unusable}` : `talosctl was not found: ${file}`),
    hint: unusable
      ? `Run \`chmod +x\` on it, or set another path with --talosctl PATH or in config.json.`
      : 'Install talosctl, or set its path with --talosctl PATH or in config.json.',
    lookedFor: [...new Set(places)].map((place) => ({
      place: sanitizeLine(place),
      found: existsSync(place) ? 'not executable' : 'no such file',
    })),
  };
}

/** For the user to read, a line each. */
export function missingLines({ message, hint, lookedFor }: Missing): readonly string[] {
  const places = lookedFor.map((looked) => `- ${lookedText(looked)}`);
  const lines = [message, 'Searched, in this order:', ...places, ...(hint === null ? [] : [hint])];
  return lines.map(sanitizeLine);
}

/** The warnings of the configuration, and what is worth knowing before the first answer comes. */
export function warningsOf(settings: Settings, now: number): readonly string[] {
  const { warnings, certificateNotAfter, talosconfig } = settings;
  if (certificateNotAfter === null || certificateNotAfter > now) return warnings;
  const day = new Date(certificateNotAfter).toISOString().slice(0, 10);
  const expired = `the client certificate in ${talosconfig?.path} expired on ${day}, so no node will respond`;
  return [expired, ...warnings];
}
