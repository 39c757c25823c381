import * as z from 'zod';
import type { FollowUpStep, PowerOverride, PowerTask } from '../../power/types.ts';
import { checkIds, powerCheckIds } from '../../preflight/check-list.ts';
import type { PlannedCommand, TalosUpgradeStep, UpgradeChoices } from '../../preflight/plan.ts';
import type { AcceptedStorageBlocker } from '../../storage/blockers.ts';
import { kubernetesParts } from '../../upgrade-k8s/pods.ts';
import { nullableSchemas, schemaOf, textsSchema, warningKeySchema } from './fields.ts';

export const commandSchema = schemaOf<PlannedCommand>()(
  z.object({
    program: z.string(),
    command: textsSchema,
    endpoint: z.string(),
    node: z.string(),
    parts: z.object({ install: textsSchema, reboot: textsSchema }).optional(),
    // Version 13 drained the only control plane in part.
    drainByRun: z
      .enum(['all', 'movable'])
      .transform(() => 'all' as const)
      .optional(),
  }),
);

const upgradeStepSchema = schemaOf<TalosUpgradeStep>()(
  z.object({
    kind: z.literal('talos'),
    from: z.string(),
    to: z.string(),
    why: z.enum(['latest patch', 'next minor', 'target']),
    etcd: z.object({ from: z.string(), to: z.string() }).nullable(),
  }),
);

const schematicChangeSchema = z.object({
  from: nullableSchemas.text,
  to: z.string(),
  edits: z.array(z.object({ kind: z.enum(['extension', 'argument']), name: z.string(), isAdded: z.boolean() })),
});

const choicesSchema = schemaOf<Omit<UpgradeChoices, 'chosenAmong'>>()(
  z.object({
    target: z.object({
      version: nullableSchemas.text,
      image: nullableSchemas.text,
      schematics: z.array(schematicChangeSchema).optional(),
      kubernetes: z.string().optional(),
      skipsPatchRound: z.boolean().optional(),
    }),
    order: z.enum(['controlplanes-first', 'workers-first']),
    sequence: textsSchema,
    leftOut: textsSchema,
    canary: nullableSchemas.text,
    overrides: z.array(z.object({ check: z.enum(checkIds), address: z.string(), key: z.string().optional() })),
    drainTimeout: z.number(),
    powercycle: z.union([z.literal('all'), z.array(z.string())]).optional(),
    isInstalling: z.boolean().optional(),
  }),
);

const overridesSchema = z.array(
  z.object({ check: z.enum(powerCheckIds), address: nullableSchemas.text, key: z.string().optional() }),
);

const taskSchema = schemaOf<
  { readonly kind: 'upgrade' } | (PowerTask & { readonly overrides: readonly PowerOverride[] })
>()(
  z.discriminatedUnion('kind', [
    z.object({ kind: z.literal('upgrade') }),
    z.object({
      kind: z.literal('reboot'),
      mode: z.enum(['default', 'powercycle', 'force']),
      drain: z.boolean(),
      overrides: overridesSchema,
    }),
    z.object({ kind: z.literal('shutdown'), force: z.boolean(), overrides: overridesSchema }),
    z.object({
      kind: z.literal('rollback'),
      snapshot: z.boolean().optional(),
      drain: z.boolean().optional(),
      overrides: overridesSchema,
    }),
    z.object({
      kind: z.literal('reset'),
      graceful: z.boolean(),
      reboot: z.boolean(),
      wipeMode: z.enum(['all', 'system-disk', 'user-disks']),
      labels: textsSchema,
      userDisks: textsSchema,
      snapshot: z.boolean(),
      overrides: overridesSchema,
    }),
    z.object({
      kind: z.literal('apply'),
      source: z.enum(['folder', 'edit', 'upgrade']),
      trial: z.number(),
      kubernetes: z.boolean(),
      removes: z.boolean().optional(),
      upgrade: z
        .object({
          to: z.string(),
          from: z.string().optional(),
          part: z.enum(kubernetesParts).optional(),
          drain: z.boolean().optional(),
          workersInRow: z.boolean().optional(),
          way: z.object({ to: z.string(), next: textsSchema }).optional(),
        })
        .optional(),
      overrides: overridesSchema,
    }),
  ]),
);

const nodeRefFields = {
  address: z.string(),
  /** The host name, or the address if that is unknown. The user types it to confirm a control plane. */
  name: z.string(),
  /** The node id, or null if it was unknown. A step does not start if the responding machine has another id. */
  identity: nullableSchemas.text.default(null),
  role: z.enum(['controlplane', 'worker']).nullable(),
};

const planNodeSchema = z.object({
  ...nodeRefFields,
  /** Only if a label splits the workers into pools. */
  pool: z.string().optional(),
  fromVersion: z.string(),
  /** This equals `fromVersion` unless the run is an upgrade or a downgrade. */
  toVersion: z.string(),
  /** Null unless the step is an upgrade. */
  image: nullableSchemas.text,
  /** Null if the image has no schematic or its schematic is unknown. */
  schematic: nullableSchemas.text,
  /** These extensions must be installed after the step. */
  extensions: textsSchema,
  /** The planned command. The one that runs comes from the last check and may use another endpoint. */
  command: commandSchema,
  /** With `cluster`, the user must type the cluster's name, because the task destroys the cluster. */
  confirmation: z.enum(['y', 'name', 'cluster']),
  /** Set only if the step's task differs from the run's. */
  task: taskSchema.optional(),
});

const upgradedNodeSchema = z.object({
  ...nodeRefFields,
  kubernetesName: nullableSchemas.text,
  /** In ms since the epoch, or null if it is unknown. */
  bootedAt: z.number().nullable(),
  /** False for a control plane whose taint keeps ordinary pods out. */
  takesPods: z.boolean(),
});

const plannedStorageSchema = z.object({
  systems: z.array(z.object({ id: z.string(), title: z.string() })),
  /** These problems existed when the user accepted the plan. The run waits for them only if they get worse. */
  accepted: z.array(schemaOf<AcceptedStorageBlocker>()(z.object({ key: z.string(), extent: z.number() }))),
  /** The storage operators lift these disruption budgets themselves. They are saved in case a system becomes unreadable. */
  budgets: textsSchema,
});

export const planSchema = z.object({
  clusterId: z.string(),
  clusterName: z.string(),
  /** This task applies to every step that has none of its own. */
  task: taskSchema,
  /** The step of the upgrade path, or null if the run is not a Talos upgrade. */
  step: upgradeStepSchema.nullable(),
  /** The preflight before each node uses these choices to plan again. */
  choices: choicesSchema,
  /** The steps, in order. A node may appear several times. */
  nodes: z.array(planNodeSchema),
  /** Only in a Talos upgrade, and not in journals before version 9. */
  upgradedBefore: z.array(upgradedNodeSchema).optional(),
  /** The run waits this many seconds between two nodes. */
  soak: z.number(),
  /** If set, this command must exit with 0 between two nodes. */
  gateCommand: textsSchema.nullable(),
  /** The gate command is retried this many times before it counts as failed. */
  gateRetries: z.int(),
  /** The gate command also runs before the first node and after the last. */
  gateAtEnds: z.boolean().optional(),
  /** These sentences describe the overridden blockers for the report. */
  overridden: textsSchema,
  /** The warnings of the plan, which a question does not repeat. Older journals lack them. */
  warningKeys: z.array(warningKeySchema).readonly().optional(),
  /** Says whether the etcd minor version changes. If so, the old etcd cannot start once all members run the new one. */
  etcdMinor: z.enum(['same', 'changes', 'not known']),
  /** This many control planes outside the run are sure to keep the old etcd. */
  controlPlanesStaying: z.number(),
  /** These manual steps remain after the last node. */
  afterwards: z.array(schemaOf<FollowUpStep>()(z.object({ address: nullableSchemas.text, words: z.string() }))),
  /** Omitted if no storage system was found. */
  storage: plannedStorageSchema.optional(),
  /**
   * The keys of the problems that predate the run; the final check reports all others. There is no baseline,
   * and so no final check, if the run takes the cluster down on purpose or its journal is older than version 5.
   */
  baseline: textsSchema.optional(),
  /** Only in a downgrade: the workloads that worked before the upgrade, and fail now. The final check waits for them. */
  failing: textsSchema.optional(),
});
