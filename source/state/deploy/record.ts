import { createHash } from 'node:crypto';
import path from 'node:path';
import * as z from 'zod';
import { makePrivateFolderSync, tryReadJson, writeJsonAtomically } from '../../run-step/durable-files.ts';

const machineRecordSchema = z.object({
  address: z.string(),
  hostname: z.string(),
  role: z.enum(['controlplane', 'worker']),
  /** A description of the disk that Talos is installed on, and of the data that is lost there. */
  disk: z.string(),
  /** The serial number, WWID or path by which Talos finds that disk, or null if it is unknown. */
  diskMark: z.string().nullable().default(null),
  /** When the configuration was sent, in ms since the epoch. It is saved just before the sending starts. */
  configuredAt: z.number().nullable(),
  /** Whether the user chose to continue without this machine. */
  isLeftOut: z.boolean(),
});

const deployRecordSchema = z.object({
  version: z.literal(1),
  /** The folder that the configurations are generated from. */
  folder: z.string(),
  /** The name of the cluster, and of its context in the talosconfig. */
  name: z.string(),
  talosconfig: z.string(),
  hasNewSecrets: z.boolean(),
  isAddition: z.boolean(),
  /** Whether the folder already had the configurations. */
  isPrepared: z.boolean(),
  machines: z.array(machineRecordSchema).readonly(),
  /** The names of the folder's other control planes. */
  others: z.array(z.string()).readonly(),
  bootstrap: z
    .object({ address: z.string(), at: z.number(), earlier: z.array(z.string()).readonly().optional() })
    .nullable(),
  isFinished: z.boolean(),
});

/** The saved progress of a deployment. It holds no secrets, which stay in the folder. */
export type DeployRecord = z.infer<typeof deployRecordSchema>;
export type DeployedMachineRecord = DeployRecord['machines'][number];

/**
 * Stores the record, so that an interrupted deployment can be resumed.
 * Each configuration folder has its own record file.
 */
export function openDeployRecordFile(stateFolder: string, folder: string) {
  const name = createHash('sha256').update(folder).digest('hex').slice(0, 16);
  const file = path.join(stateFolder, 'deployments', `${name}.json`);
  return {
    /** Returns null if there is no record or the deployment has finished. */
    unfinished(): DeployRecord | null {
      const { data } = deployRecordSchema.safeParse(tryReadJson(file));
      return data && !data.isFinished ? data : null;
    },
    /** @throws a file system error if the record cannot be written. */
    save(record: DeployRecord): void {
      makePrivateFolderSync(path.dirname(file));
      writeJsonAtomically(file, record);
    },
  };
}
