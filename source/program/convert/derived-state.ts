import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import * as z from 'zod';
import { makePrivateFolder, replaceFileAtomically } from '../../config/private-file.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import { getBootMarker, type NodeRecord } from '../../domain/cluster/nodes/node.ts';
import { comparedResourceLabels, type DerivedResource, extractDerivedValues } from '../../domain/convert/derived.ts';
import { getPersistedDocuments } from '../../domain/drift/node-drift.ts';
import { computeConfigDigest } from '../../talosctl/parse/configuration-digest.ts';
import type { Reading } from '../../talosctl/reading.ts';
import type { Engine } from '../engine.ts';

/** A baseline records the state that a machine derived from its configuration before a conversion. */
const baselineSchema = z.object({
  // Version 1 named the paths differently, so comparing with it would show everything as changed.
  version: z.literal(2),
  /** The time is in ms since the epoch. */
  at: z.number(),
  /** This marker changes with each boot. */
  boot: z.string(),
  /** A digest of the machine's configuration. */
  configuration: z.string(),
  derived: z.record(z.string(), z.string()),
});
export type ConversionBaseline = z.infer<typeof baselineSchema>;

const getBaselinePath = (stateFolder: string, node: NodeRecord): string | null => {
  const id = getLastValue(node.facts.identity);
  return id && path.join(stateFolder, 'before-convert', `${id.replace(/[^\w-]/g, '_')}.json`);
};

/** Returns null if there is no readable baseline. */
export async function readBaseline(stateFolder: string, node: NodeRecord): Promise<ConversionBaseline | null> {
  const file = getBaselinePath(stateFolder, node);
  try {
    return file === null ? null : baselineSchema.parse(JSON.parse(await readFile(file, 'utf8')));
  } catch {
    return null;
  }
}

type NodeReader = Pick<Engine, 'feed' | 'client'>;

const getNodeFailure = <T>({ errors, endpointFailure }: Reading<T>, address: string) =>
  errors.get(address) ?? endpointFailure;

export interface DerivedStateReading extends Pick<ConversionBaseline, 'configuration' | 'derived'> {
  /** When the configuration became active, in ms since the epoch. */
  readonly updatedAt: number | null;
}

type DerivedStateResult = DerivedStateReading | { readonly problem: string };

/** Hashes are salted with the node's identity, so they differ between nodes but survive a change of address. */
const createSecretHasher =
  ({ address, facts }: NodeRecord) =>
  (secret: string): string =>
    createHash('sha256')
      .update(`${getLastValue(facts.identity) ?? address} ${secret}`)
      .digest('hex')
      .slice(0, 16);

/** Reads the state that each node currently derives from its configuration, keyed by address. */
export async function readDerivedState(
  { feed, client }: NodeReader,
  nodes: readonly NodeRecord[],
): Promise<ReadonlyMap<string, DerivedStateResult>> {
  const { signal } = new AbortController();
  const results = new Map<string, DerivedStateResult>();
  const digests = new Map(nodes.map((node) => [node.address, createSecretHasher(node)]));
  let remaining = nodes.map(({ address }) => address);
  /** A node that fails one request is left out of the following ones. */
  function applyReading<T>(
    reading: Reading<T>,
    change: (address: string, value: T) => DerivedStateResult | null,
  ): void {
    remaining = remaining.filter((address) => {
      const value = reading.values.get(address);
      // Older Talos versions do not know all resource types.
      const isUnknown = getNodeFailure(reading, address)?.kind === 'unimplemented';
      const now = isUnknown ? results.get(address) : value === undefined ? null : change(address, value);
      results.set(address, now ?? { problem: getNodeFailure(reading, address)?.message ?? 'not responding' });
      return now != null && !('problem' in now);
    });
  }

  applyReading(await feed.readFromNodes(remaining, client.readConfigurations, { signal }), (_, configurations) => {
    const persisted = getPersistedDocuments(configurations);
    if (!persisted) return null;
    const configuration = computeConfigDigest(persisted);
    // The state derived from a trial configuration says nothing about the persistent one.
    const isPending =
      configurations.active?.documents && computeConfigDigest(configurations.active.documents) !== configuration;
    return isPending
      ? { problem: 'a configuration is staged or in try mode: first reboot it, or wait until it reverts' }
      : { configuration, derived: {}, updatedAt: configurations.active?.updatedAt ?? null };
  });
  for (const type of Object.keys(comparedResourceLabels)) {
    if (remaining.length === 0) break;
    const request = { reading: 'derived', args: [type] } as const;
    applyReading(
      await feed.readFromNodes(remaining, (addresses, via) => client.read(request, addresses, via), { signal }),
      (address, value) => {
        const before = results.get(address);
        const digest = digests.get(address);
        if (!before || !('derived' in before) || !digest) return null;
        const own = extractDerivedValues(type, (value ?? []) as readonly DerivedResource[], digest);
        return { ...before, derived: { ...before.derived, ...own } };
      },
    );
  }
  return results;
}

/**
 * Saves the nodes' derived state for the comparison after the reboot. An existing baseline from the same boot is kept,
 * because it may predate a part of the conversion.
 * @returns the reason for each failure, by address
 */
export async function saveDerivedState(
  engine: NodeReader,
  stateFolder: string,
  nodes: readonly NodeRecord[],
): Promise<ReadonlyMap<string, string>> {
  const records = await Promise.all(nodes.map((node) => readBaseline(stateFolder, node)));
  const unrecorded = nodes.filter((node, at) => records[at]?.boot !== (getBootMarker(node) ?? ''));
  const now = await readDerivedState(engine, unrecorded);
  const failed = new Map<string, string>();
  for (const node of unrecorded) {
    const file = getBaselinePath(stateFolder, node);
    const boot = getBootMarker(node);
    const own = now.get(node.address);
    if (file === null || boot === null || !own || 'problem' in own) {
      failed.set(node.address, own && 'problem' in own ? own.problem : 'not responding');
      continue;
    }
    const { configuration, derived } = own;
    const record: ConversionBaseline = { version: 2, at: Date.now(), boot, configuration, derived };
    await makePrivateFolder(path.dirname(file));
    await replaceFileAtomically(file, (handle) => handle.writeFile(JSON.stringify(record)));
  }
  return failed;
}
