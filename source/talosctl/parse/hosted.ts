import * as z from 'zod';
import { parseTimestamp } from '../../domain/base/age.ts';
import type { HostedContainer, HostedMachine } from '../../domain/cluster/nodes/hosted.ts';
import { sanitizeLine, sanitizeMessage } from '../../text/sanitize.ts';
import { listOrEmpty, messageOrNullSchema, optionalTextSchema, type ResourceReader, textSchema } from './resources.ts';

// The fields are from pkg/machinery/resources/containers/status.go.
const containerSchema = z.object({
  state: textSchema,
  health: textSchema,
  image: optionalTextSchema,
  pid: z.number().nullish(),
  exitCode: z.number().nullish(),
  restartCount: z.number().nullish(),
  error: messageOrNullSchema,
  errorLastLog: z.string().nullish(),
  waitingFor: listOrEmpty(textSchema),
});

/** Reads `get containerstatuses` (Talos 1.15 and newer). */
export const readHostedContainers: ResourceReader<readonly HostedContainer[]> = (resources) =>
  resources.map(({ metadata, spec }) => {
    const { pid, exitCode, restartCount, errorLastLog, ...rest } = containerSchema.parse(spec);
    return {
      ...rest,
      name: sanitizeLine(String(metadata.id)),
      pid: pid ?? null,
      exitCode: exitCode ?? null,
      restarts: restartCount ?? 0,
      lastLog: errorLastLog ? errorLastLog.trimEnd().split('\n').map(sanitizeMessage) : [],
      changedAt: parseTimestamp(metadata.updated),
    };
  });

// The fields are from pkg/machinery/resources/hypervisor/virtual_machine_status.go.
const machineSchema = z.object({
  powerState: textSchema,
  stage: textSchema,
  error: messageOrNullSchema,
  stateSince: z.string().nullish(),
});

/** Reads `get virtualmachinestatuses` (Talos 1.15 and newer). */
export const readHostedMachines: ResourceReader<readonly HostedMachine[]> = (resources) =>
  resources.map(({ metadata, spec }) => {
    const { powerState, stage, error, stateSince } = machineSchema.parse(spec);
    const changedAt = parseTimestamp(stateSince ?? metadata.updated);
    return { name: sanitizeLine(String(metadata.id)), power: powerState, stage, error, changedAt };
  });
