import { rmSync } from 'node:fs';
import path from 'node:path';
import * as z from 'zod';
import { isFullVersion } from '../../domain/talos/minor-versions.ts';
import { makePrivateFolderSync, tryReadJson, writeJsonAtomically } from '../../run-step/durable-files.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { getClusterFileName } from '../../state/cluster-file-name.ts';
import type { GoalRecord } from '../../ui/core/screen.ts';

const versionSchema = z.string().refine(isFullVersion);

const fileSchema = z.object({
  version: z.literal(1),
  goal: z.object({
    version: versionSchema.nullable(),
    kubernetes: versionSchema.optional(),
    skipsPatchRound: z.boolean().optional(),
  }),
});

/** A goal only saves the user a choice, so a file that cannot be read or written is no error. */
export function openGoalFile(
  stateFolder: string,
  { clusterKey, context }: Pick<ClusterState, 'clusterKey' | 'context'>,
): GoalRecord {
  const file = path.join(stateFolder, 'goals', `${getClusterFileName({ clusterKey, context })}.json`);
  return {
    read: () => fileSchema.safeParse(tryReadJson(file)).data?.goal ?? null,
    save(goal) {
      try {
        if (goal === null) return rmSync(file, { force: true });
        makePrivateFolderSync(path.dirname(file));
        writeJsonAtomically(file, { version: 1, goal });
      } catch {
        // The run reports a state folder that cannot be written.
      }
    },
  };
}
