import path from 'node:path';
import * as z from 'zod';
import { lastValue } from '../../domain/loaded.ts';
import type { Survey } from '../../domain/preflight/survey.ts';
import { makePrivateFolderSync, readJson, writeText } from '../../run-step/durable.ts';

/** Cordons that our own runs have left, for all clusters. */
const schema = z.object({ cordons: z.array(z.object({ clusterId: z.string(), address: z.string() })) });

type Cordon = z.infer<typeof schema>['cordons'][number];

const fileIn = (stateFolder: string): string => path.join(stateFolder, 'cordons.json');

function read(stateFolder: string): readonly Cordon[] {
  const { success, data } = schema.safeParse(readJson(fileIn(stateFolder)));
  return success ? data.cordons : [];
}

/** The nodes of this cluster, by address. */
export function ownCordons(stateFolder: string, clusterId: string): readonly string[] {
  return read(stateFolder).flatMap((one) => (one.clusterId === clusterId ? [one.address] : []));
}

/** The survey with the cordons that our runs have left, for a single read. */
export function withOwnCordons(survey: Survey, stateFolder: string): Survey {
  const id = lastValue(survey.cluster.clusterId);
  return id === null ? survey : { ...survey, ownCordons: ownCordons(stateFolder, id) };
}

/**
 * Remembers the cordons of a cluster, in the place of what was known of these nodes.
 *
 * @param changes - true for a node that a run has left cordoned, false for one whose cordon is gone
 * @throws what the file system says
 */
export function noteOwnCordons(
  stateFolder: string,
  clusterId: string,
  changes: Readonly<Record<string, boolean>>,
): void {
  const before = read(stateFolder);
  const others = before.filter((one) => one.clusterId !== clusterId || changes[one.address] === undefined);
  const left = Object.keys(changes).filter((address) => changes[address]);
  if (left.length === 0 && others.length === before.length) return;
  makePrivateFolderSync(stateFolder);
  const cordons = [...others, ...left.map((address) => ({ clusterId, address }))];
  writeText(fileIn(stateFolder), `${JSON.stringify({ cordons })}\n`);
}
