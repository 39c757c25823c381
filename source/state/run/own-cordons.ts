import path from 'node:path';
import * as z from 'zod';
import { getLastValue } from '../../domain/base/loaded.ts';
import type { PlanSurvey } from '../../domain/preflight/survey.ts';
import { makePrivateFolderSync, tryReadJson, writeTextAtomically } from '../../run-step/durable-files.ts';

/** The file lists the cordons that our own runs have left behind, for all clusters. */
const cordonsFileSchema = z.object({ cordons: z.array(z.object({ clusterId: z.string(), address: z.string() })) });

type OwnCordon = z.infer<typeof cordonsFileSchema>['cordons'][number];

const getCordonsFile = (stateFolder: string): string => path.join(stateFolder, 'cordons.json');

function readCordonsFile(stateFolder: string): readonly OwnCordon[] {
  const { success, data } = cordonsFileSchema.safeParse(tryReadJson(getCordonsFile(stateFolder)));
  return success ? data.cordons : [];
}

/** Returns the addresses of this cluster's nodes that our runs have left cordoned. */
export function listOwnCordons(stateFolder: string, clusterId: string): readonly string[] {
  return readCordonsFile(stateFolder).flatMap((cordon) => (cordon.clusterId === clusterId ? [cordon.address] : []));
}

/** Adds the cordons that our runs have left behind to a one-off survey. */
export function withOwnCordons(survey: PlanSurvey, stateFolder: string): PlanSurvey {
  const id = getLastValue(survey.cluster.clusterId);
  return id === null ? survey : { ...survey, ownCordons: listOwnCordons(stateFolder, id) };
}

/**
 * Updates the saved cordons of a cluster. `changes` maps an address to true if a run left the node cordoned, and to
 * false if its cordon is gone. File system errors are thrown.
 */
export function saveOwnCordons(
  stateFolder: string,
  clusterId: string,
  changes: Readonly<Record<string, boolean>>,
): void {
  const before = readCordonsFile(stateFolder);
  const others = before.filter((cordon) => cordon.clusterId !== clusterId || changes[cordon.address] === undefined);
  const left = Object.keys(changes).filter((address) => changes[address]);
  if (left.length === 0 && others.length === before.length) return;
  makePrivateFolderSync(stateFolder);
  const cordons = [...others, ...left.map((address) => ({ clusterId, address }))];
  writeTextAtomically(getCordonsFile(stateFolder), `${JSON.stringify({ cordons })}\n`);
}
