import { statSync } from 'node:fs';
import { type Conversion, changedIn, type ShownConversion } from '../../domain/convert/conversion.ts';
import { lastValue } from '../../domain/loaded.ts';
import { type NodeRecord, nodeName } from '../../domain/node.ts';
import { programFor } from '../../domain/preflight/planned-commands.ts';
import { type ConvertTools, convertFolder } from '../../folder/convert/convert-folder.ts';
import { olderTalosctl } from '../../folder/convert/other-users.ts';
import { type ReadOptions, readSourceFolder } from '../../folder/convert/read-folder.ts';
import { openFolder } from '../../folder/open-folder.ts';
import { uncommitted, writeChanges } from '../../folder/write.ts';
import { matchedNode } from '../../state/drift/compare-nodes.ts';
import { selectNodes } from '../../state/selectors.ts';
import { runProgram } from '../../talosctl/child.ts';
import { AppError } from '../../text/errors.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { folderOptions, publicKeyOf, runningCluster } from '../drift/drift.ts';
import type { Engine } from '../engine.ts';
import type { ClusterSetup } from '../find.ts';
import { keepDerived } from './derived.ts';

const nobody = { problem: 'no machine was contacted' };

/** Where the user's folder is. No program of it is run. @throws AppError if there is none */
async function placeOf(found: ClusterSetup, signal: AbortSignal): Promise<string> {
  const trust = { isTrusted: async () => false, add: async () => {} };
  const folder = openFolder({ ...folderOptions(found, false), trust });
  const reading = await folder.read({ nodes: [], refreshed: 0, ask: async () => nobody }, signal);
  if (reading.kind !== 'none') {
    if (statSync(reading.path, { throwIfNoEntry: false })?.isDirectory()) return reading.path;
    throw new AppError('configuration', `There is no folder ${sanitizeLine(reading.path)}.`);
  }
  const hint = 'Set it with --folder PATH, or configDirectory in config.json.';
  throw new AppError('configuration', 'No folder with machine configurations was found.', hint);
}

type Machines = Pick<ReadOptions, 'nodes' | 'ask' | 'askAll'> & Pick<ShownConversion, 'unread'>;

/** Says how the nodes boot. Those that do not respond are left out. */
async function readSecurity({ feed, client }: Engine, nodes: readonly NodeRecord[], signal: AbortSignal) {
  const addresses = nodes.filter(({ contact }) => contact.state === 'answering').map(({ address }) => address);
  if (addresses.length === 0) return null;
  return (await feed.askAll(addresses, (asked, via) => client.readSurvey('security', asked, via), { signal })).values;
}

async function machinesOf(engine: Engine, signal: AbortSignal): Promise<Machines> {
  const state = engine.store.getState();
  const records = selectNodes(state.nodes);
  const versionOf = ({ facts }: NodeRecord): string | null => lastValue(facts.version)?.talosVersion ?? null;
  const security = await readSecurity(engine, records, signal);
  return {
    ...runningCluster(state, engine),
    nodes: records.map((node) => {
      const own = security?.get(node.address);
      // Talos leaves the field out if it is false.
      return {
        ...matchedNode(node),
        version: versionOf(node),
        bootsWithUki: own ? own.bootedWithUki === true : undefined,
      };
    }),
    unread: records
      .filter((node) => versionOf(node) === null)
      .map((node) => `${nodeName(node)}: ${node.contact.error?.message ?? 'its Talos version is unknown'}`),
  };
}

/** A talosctl on this machine: the one on a jump host has none of these files. */
function toolsFor({ settings, program }: ClusterSetup, signal: AbortSignal): Omit<ConvertTools, 'isQuick'> {
  const own = settings.jumpHost?.mode === 'remote' ? {} : settings.talosctlPerMinor;
  const version = { status: 'loading' } as const;
  const programs = [
    { path: program.file, minor: null, version },
    ...Object.entries(own).map(([minor, file]) => ({ path: file, minor, version })),
  ];
  return {
    run: runProgram,
    signal,
    publicKeyOf,
    talosctlFor(talos) {
      const { path, minor } = programFor(talos, programs);
      return minor === null ? program : { file: path, leadingArguments: [], environment: {} };
    },
  };
}

export interface OpenConversion {
  readonly shown: ShownConversion;
  /** The files to change that are not in the last commit. */
  uncommitted(): Promise<readonly string[]>;
  /**
   * Writes all files, or none. @returns the copies
   *
   * @param copied - files that get a copy beside them
   * @throws AppError if a file has changed since it was read, and what the file system says
   */
  write(copied: readonly string[]): Promise<readonly string[]>;
}

/** For the comparison after the reboot. What cannot be kept now is recorded by `convert --verify`. */
async function keepBefore(engine: Engine, { stateFolder }: ClusterSetup, { machines }: Conversion): Promise<void> {
  const nodes = selectNodes(engine.store.getState().nodes);
  const changed = nodes.filter((node) =>
    machines.some(({ name, refused }) => name === nodeName(node) && refused === null),
  );
  await keepDerived(engine, stateFolder, changed).catch(() => {});
}

interface Wanted {
  /** The subsystems that the user names; null for all. */
  readonly only?: readonly string[] | null;
  /** The folder, if it is known. */
  readonly folder?: string;
  /** Only what could be converted: talosctl does not check the results. */
  readonly isQuick?: boolean;
}

/**
 * Reads the user's folder, and what becomes of it. Nothing is written yet.
 *
 * @param machines - the running ones; or the version that all have, if none is asked
 * @throws AppError if there is no folder, or nothing in it
 */
export async function openConversion(
  found: ClusterSetup,
  machines: Engine | { readonly version: string },
  { only = null, folder: known, isQuick = false }: Wanted = {},
): Promise<OpenConversion> {
  const { signal } = new AbortController();
  const tools = toolsFor(found, signal);
  const folder = known ?? (await placeOf(found, signal));
  const users: Machines =
    'version' in machines
      ? { nodes: machines, ask: async () => nobody, unread: [] }
      : await machinesOf(machines, signal);
  const { nodes } = users;
  const version = 'version' in nodes ? nodes.version : (nodes[0]?.version ?? null);
  const source = await readSourceFolder(folder, {
    ...users,
    answers: await folderOptions(found, false).answers?.read(folder),
    tools: { talosctl: tools.talosctlFor(version), run: tools.run, signal },
  });
  const conversion = await convertFolder(source, only, { ...tools, isQuick });
  const changes = changedIn(conversion).flatMap(({ change }) => change ?? []);
  const others = changes.length > 0 && !isQuick ? await olderTalosctl(folder, '1.14') : [];
  return {
    shown: { ...conversion, folder, others, unread: users.unread },
    uncommitted: () => uncommitted(changes, runProgram, signal),
    async write(copied) {
      const copies = await writeChanges(changes, copied);
      if ('store' in machines) await keepBefore(machines, found, conversion);
      return copies;
    },
  };
}
