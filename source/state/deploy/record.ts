import { createHash } from 'node:crypto';
import path from 'node:path';
import * as z from 'zod';
import { makePrivateFolderSync, readJson, writeJson } from '../../run-step/durable.ts';

const machine = z.object({
  address: z.string(),
  hostname: z.string(),
  role: z.enum(['controlplane', 'worker']),
  /** The disk that Talos is installed on, and what is lost there, in words. */
  disk: z.string(),
  /** The serial number, WWID or path by which Talos finds that disk; null if unknown. */
  diskMark: z.string().nullable().default(null),
  /** When it got its configuration, in ms since the epoch; noted before it is sent. */
  configuredAt: z.number().nullable(),
  /** The user continues without it. */
  isLeftOut: z.boolean(),
});

const schema = z.object({
  version: z.literal(1),
  /** The folder that the configurations are made from. */
  folder: z.string(),
  /** The name of the cluster, and of its context in the talosconfig. */
  name: z.string(),
  talosconfig: z.string(),
  hasNewSecrets: z.boolean(),
  isAddition: z.boolean(),
  /** The folder had the configurations before. */
  isPrepared: z.boolean(),
  machines: z.array(machine).readonly(),
  /** Other control planes of the folder. */
  others: z.array(z.string()).readonly(),
  bootstrap: z
    .object({ address: z.string(), at: z.number(), earlier: z.array(z.string()).readonly().optional() })
    .nullable(),
  isFinished: z.boolean(),
});

/** What talos-tui has done of a deployment. It has no secrets: those are in the folder. */
export type DeployRecord = z.infer<typeof schema>;
export type DeployedRecord = DeployRecord['machines'][number];

/** Where it is kept, so that an interrupted deployment can continue. */
export interface DeployRecords {
  /** null if there is none, or it is finished. */
  unfinished(): DeployRecord | null;
  /** @throws what the file system says */
  save(record: DeployRecord): void;
}

/** One file for each folder of configurations. */
export function openDeployRecords(stateFolder: string, folder: string): DeployRecords {
  const name = createHash('sha256').update(folder).digest('hex').slice(0, 16);
  const file = path.join(stateFolder, 'deployments', `${name}.json`);
  return {
    unfinished() {
      const { data } = schema.safeParse(readJson(file));
      return data && !data.isFinished ? data : null;
    },
    save(record) {
      makePrivateFolderSync(path.dirname(file));
      writeJson(file, record);
    },
  };
}
