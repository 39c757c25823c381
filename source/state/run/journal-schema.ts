import * as z from 'zod';
import { drainOutcomes, podFates, surgeBlockers } from '../../domain/forecast/types.ts';
import { differenceVerdicts, subjectKinds } from '../../domain/judge/findings.ts';
import { itemKinds } from '../../domain/judge/types.ts';
import { checkIds, powerCheckIds } from '../../domain/preflight/check-list.ts';
import type { RunEvent, RunPlan } from '../../domain/run/types.ts';
import { runUserChoices } from '../../domain/run/types.ts';
import { kubernetesParts } from '../../domain/upgrade-k8s/pods.ts';
import { toOldSubject } from './old-subjects.ts';

/** Increase this if an older talos-tui would resume a run wrongly. It will then refuse the unknown version. */
export const journalVersion = 10;
/**
 * Users are promised that their old journals stay readable, so never drop a version from this list. Each only adds to the
 * one before: 3 steps, 4 storage, 5 the final check, 6 the comparison and the lease, 7 the forecast, 8 workers in a row,
 * the wait for Jobs and the rollback of an earlier node, 9 the nodes that were upgraded before and the keys of warnings,
 * 10 the temporary changes of a drain and the way back.
 */
export const supportedJournalVersions = [2, 3, 4, 5, 6, 7, 8, 9, journalVersion];

const textsSchema = z.array(z.string());
const textSchema = z.string();
const nullableSchemas = { text: z.string().nullable(), yes: z.boolean().nullable() };
/** Times are ISO text in the file, and ms since the epoch in the program. */
const timestampSchema = z.iso.datetime().transform((value) => Date.parse(value));

const commandSchema = z.object({ program: textSchema, command: textsSchema, endpoint: textSchema, node: textSchema });

const runNodeSchema = z.object({
  address: textSchema,
  name: textSchema,
  identity: nullableSchemas.text.default(null),
  role: z.enum(['controlplane', 'worker']).nullable(),
  fromVersion: textSchema,
  toVersion: textSchema,
  image: nullableSchemas.text,
  schematic: nullableSchemas.text,
  extensions: textsSchema,
  command: commandSchema,
  confirmation: z.enum(['y', 'name', 'cluster']),
});

const upgradedNodeSchema = runNodeSchema
  .pick({ address: true, name: true, identity: true, role: true })
  .extend({ kubernetesName: nullableSchemas.text, bootedAt: z.number().nullable(), takesPods: z.boolean() });

const upgradeStepSchema = z.object({
  kind: z.literal('talos'),
  from: textSchema,
  to: textSchema,
  why: z.enum(['latest patch', 'next minor', 'target']),
  etcd: z.object({ from: textSchema, to: textSchema }).nullable(),
});

const schematicChangeSchema = z.object({
  from: nullableSchemas.text,
  to: textSchema,
  edits: z.array(z.object({ kind: z.enum(['extension', 'argument']), name: textSchema, isAdded: z.boolean() })),
});

const choicesSchema = z.object({
  target: z.object({
    version: nullableSchemas.text,
    image: nullableSchemas.text,
    schematics: z.array(schematicChangeSchema).optional(),
  }),
  order: z.enum(['controlplanes-first', 'workers-first']),
  sequence: textsSchema,
  leftOut: textsSchema,
  canary: nullableSchemas.text,
  overrides: z.array(z.object({ check: z.enum(checkIds), address: textSchema, key: textSchema.optional() })),
  drainTimeout: z.number(),
  powercycle: z.union([z.literal('all'), z.array(textSchema)]).optional(),
});

const overridesSchema = z.array(
  z.object({ check: z.enum(powerCheckIds), address: nullableSchemas.text, key: textSchema.optional() }),
);

const taskSchema = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('upgrade') }),
  z.object({
    kind: z.literal('reboot'),
    mode: z.enum(['default', 'powercycle', 'force']),
    drain: z.boolean(),
    overrides: overridesSchema,
  }),
  z.object({ kind: z.literal('shutdown'), force: z.boolean(), overrides: overridesSchema }),
  z.object({ kind: z.literal('rollback'), overrides: overridesSchema }),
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
        to: textSchema,
        from: textSchema.optional(),
        part: z.enum(kubernetesParts).optional(),
        drain: z.boolean().optional(),
        workersInRow: z.boolean().optional(),
        way: z.object({ to: textSchema, next: textsSchema }).optional(),
      })
      .optional(),
    overrides: overridesSchema,
  }),
]);

/** A step has its own task if it does something other than the run's task. */
const planNodesSchema = z.array(runNodeSchema.extend({ task: taskSchema.optional() }));

const toleratedBlockerSchema = z.object({ key: textSchema, extent: z.number() });
const blockerSchema = toleratedBlockerSchema.extend({ message: textSchema, remedy: nullableSchemas.text });

const planSchema: z.ZodType<RunPlan> = z.object({
  clusterId: textSchema,
  clusterName: textSchema,
  task: taskSchema,
  step: upgradeStepSchema.nullable(),
  choices: choicesSchema,
  nodes: planNodesSchema,
  upgradedBefore: z.array(upgradedNodeSchema).optional(),
  soak: z.number(),
  gateCommand: textsSchema.nullable(),
  gateRetries: z.int(),
  gateAtEnds: z.boolean().optional(),
  overridden: textsSchema,
  etcdMinor: z.enum(['same', 'changes', 'not known']),
  controlPlanesStaying: z.number(),
  afterwards: z.array(z.object({ address: nullableSchemas.text, words: textSchema })),
  storage: z
    .object({
      systems: z.array(z.object({ id: textSchema, title: textSchema })),
      accepted: z.array(toleratedBlockerSchema),
      budgets: textsSchema,
    })
    .optional(),
  baseline: textsSchema.optional(),
  failing: textsSchema.optional(),
});

const itemIdSchema = z.object({ kind: z.enum(itemKinds), id: textSchema });

const nodeBaselineSchema = z.object({
  kubernetesName: nullableSchemas.text,
  kernel: nullableSchemas.text,
  extensions: textsSchema.nullable(),
  items: z.array(
    itemIdSchema.extend({
      fallbackId: textSchema.optional(),
      name: textSchema.optional(),
      amount: z.number().optional(),
      isLogical: z.boolean().optional(),
      problem: textSchema.optional(),
    }),
  ),
  sources: textsSchema,
  kernelPatterns: textsSchema.nullable(),
  traits: z
    .object({
      labels: z.record(textSchema, textSchema),
      taints: z.array(z.object({ key: textSchema, value: textSchema, effect: textSchema })),
      allocatable: z.record(textSchema, z.number()),
    })
    .optional(),
});

const warningKeySchema = z.object({ id: textSchema, node: nullableSchemas.text, extent: z.number() });
/** Version 8 has no keys. */
const foldedWarningsSchema = z.array(z.object({ text: textSchema, keys: z.array(warningKeySchema).default([]) }));

const forecastSchema = z.array(
  z.object({
    key: textSchema,
    outcome: z.enum(drainOutcomes),
    weight: z.number().optional(),
    services: z.array(textSchema).optional(),
    clients: z.array(textSchema).optional(),
    isKeptByBudget: z.boolean().optional(),
    startsFirst: z.boolean().optional(),
    blocker: z.enum(surgeBlockers).optional(),
    reason: nullableSchemas.text,
    pods: z.array(z.object({ name: textSchema, fate: z.enum(podFates) })),
  }),
);

const nodeCountSchema = z.object({ reachable: z.int(), tested: z.int() });

const comparisonSchema = z.object({
  network: z.object({ new: nodeCountSchema, old: nodeCountSchema }).optional(),
  workloads: z.object({ back: z.int(), total: z.int() }).nullable(),
  differences: z.array(
    z
      .object({
        key: textSchema,
        node: nullableSchemas.text,
        verdict: z.enum(differenceVerdicts),
        text: textSchema,
        extent: z.number(),
        cause: textSchema.optional(),
        failsOn: textsSchema.optional(),
        since: z.number().optional(),
        subject: z.object({ kind: z.enum(subjectKinds), app: textSchema.optional() }).optional(),
        brief: textSchema.optional(),
        isNote: z.boolean().optional(),
        isOldPodServing: z.boolean().optional(),
        isDown: z.boolean().optional(),
      })
      .transform(({ subject, ...one }) => ({ ...one, subject: subject ?? toOldSubject(one.key) })),
  ),
});

const nodeBeforeStepSchema = z.object({
  version: textSchema,
  bootId: nullableSchemas.text,
  bootMarker: nullableSchemas.text,
  schematic: nullableSchemas.text,
  cordoned: nullableSchemas.yes,
  memberId: nullableSchemas.text,
  configDigest: textSchema.optional(),
  isDrainedFirst: z.boolean().optional(),
  // Version 5 has more fields here.
  workloads: z.looseObject({ broken: z.array(itemIdSchema), baseline: nodeBaselineSchema.optional() }).optional(),
  forecast: forecastSchema.optional(),
  triable: z
    .object({
      from: textSchema,
      workloads: textsSchema,
      nodes: z.array(z.object({ name: textSchema, readySince: z.number().optional() })),
    })
    .optional(),
  onlyCopies: textsSchema.optional(),
  defaultVersion: textSchema.optional(),
  configuration: z
    .object({
      method: z.enum(['trial', 'staged', 'written']),
      from: textSchema,
      to: textSchema,
      pods: z.array(z.enum(['control plane', 'own'])).optional(),
    })
    .optional(),
});

const confirmationSchema = z.object({
  before: nodeBeforeStepSchema,
  command: commandSchema,
  isAimed: z.boolean().optional(),
  does: textsSchema.default([]),
  meanwhile: textsSchema,
  folded: foldedWarningsSchema.optional(),
  tried: z.object({ count: z.int(), shortestMs: z.number(), longestMs: z.number() }).optional(),
  ahead: forecastSchema.optional(),
  laterWarnings: foldedWarningsSchema.optional(),
  warnings: textsSchema,
});

const snapshotSchema = z.object({ path: textSchema, bytes: z.int(), sha256: textSchema });

const observationSchema = z.object({
  answers: z.boolean(),
  through: textSchema.optional(),
  version: nullableSchemas.text,
  bootId: nullableSchemas.text,
  bootMarker: nullableSchemas.text,
  schematic: nullableSchemas.text,
  extensions: textsSchema.nullable(),
  stage: nullableSchemas.text,
  ready: nullableSchemas.yes,
  unmet: textsSchema.optional(),
  servicesDown: textsSchema.nullable(),
  kubernetesReady: nullableSchemas.yes,
  cordoned: nullableSchemas.yes,
  configuration: z.object({ active: nullableSchemas.text, disk: nullableSchemas.text }).optional(),
  lacks: textsSchema.optional(),
  causes: textsSchema.optional(),
  defaultVersion: textSchema.optional(),
  isInstalling: z.boolean().optional(),
  servesKubernetes: z.boolean().optional(),
  workloads: z
    .object({
      state: z.enum(['starting', 'settling', 'steady', 'broken']),
      problems: textsSchema,
      comparison: comparisonSchema.optional(),
      excused: z.array(itemIdSchema).optional(),
    })
    .optional(),
  member: z.enum(['healthy', 'behind', 'gone', 'not known']).nullable(),
});

const stepEndSchema = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('code'), code: z.int() }),
  z.object({ kind: z.literal('unknown') }),
]);

/** Before version 10, the rollback of an earlier node was a choice of its own. */
const choiceSchema = z.union([
  z.enum(runUserChoices),
  z.literal('rollback earlier').transform(() => 'rollback' as const),
]);
const wayBackSchema = z.object({
  steps: z.array(z.int()),
  reserve: z.array(z.int()),
  hasFault: z.boolean(),
  since: z.number().optional(),
});
const ticketFields = { ticket: z.int() };
const nodeEventFields = { ...ticketFields, address: textSchema };

const eventSchema: z.ZodType<RunEvent> = z.discriminatedUnion('type', [
  z.object({
    type: z.literal('prepared'),
    problems: textsSchema,
    snapshot: snapshotSchema.nullable(),
    ...ticketFields,
  }),
  z.object({
    type: z.literal('checked'),
    blocked: textsSchema,
    found: confirmationSchema.nullable(),
    baseline: z.record(textSchema, z.int()).optional(),
    owners: z.record(textSchema, textSchema).optional(),
    network: z.record(textSchema, z.object({ isReached: z.boolean(), onlyOn: textSchema.optional() })).optional(),
    uncordoned: textsSchema.optional(),
    isStorageFound: z.boolean().optional(),
    needsInstall: z.boolean().optional(),
    endedOverrides: z
      .array(
        z.object({
          check: z.enum([...checkIds, ...powerCheckIds]),
          address: nullableSchemas.text,
          key: textSchema.optional(),
        }),
      )
      .optional(),
    ...nodeEventFields,
  }),
  z.object({ type: z.literal('confirmed'), typed: textSchema, ...nodeEventFields }),
  z.object({ type: z.literal('started'), ...nodeEventFields }),
  z.object({
    type: z.literal('not started'),
    isInterrupted: z.boolean().optional(),
    reason: textSchema,
    isDrainFailed: z.boolean().optional(),
    ...nodeEventFields,
  }),
  z.object({
    type: z.literal('step ended'),
    end: stepEndSchema,
    installed: z.enum(['yes', 'no', 'not known']),
    ago: z.number().optional(),
    isLostInDrain: z.boolean().optional(),
    errors: z.array(textSchema).optional(),
    ...nodeEventFields,
  }),
  z.object({ type: z.literal('sequence done'), ...nodeEventFields }),
  z.object({ type: z.literal('observed'), observation: observationSchema, ...nodeEventFields }),
  z.object({ type: z.literal('time is up'), ...nodeEventFields }),
  z.object({ type: z.literal('trial over'), ...nodeEventFields }),
  z.object({ type: z.literal('trial changed'), ...nodeEventFields }),
  z.object({ type: z.literal('cordon failed'), reason: textSchema, ...nodeEventFields }),
  z.object({
    type: z.literal('chosen'),
    address: textSchema,
    choice: choiceSchema,
    wayBack: wayBackSchema.optional(),
    avoided: textsSchema.optional(),
  }),
  z.object({
    type: z.literal('moved back'),
    problem: nullableSchemas.text,
    uncordoned: textsSchema,
    recovery: z.object({ total: z.int(), failing: textsSchema, tookMs: z.number().optional() }).optional(),
    ...ticketFields,
  }),
  z.object({ type: z.literal('gate passed'), ...ticketFields }),
  z.object({ type: z.literal('gate failed'), reason: textSchema, ...ticketFields }),
  z.object({ type: z.literal('storage awaited'), awaited: z.array(blockerSchema), ...ticketFields }),
  z.object({ type: z.literal('storage whole'), ...ticketFields }),
  z.object({
    type: z.literal('storage improved'),
    reduced: z.array(z.object({ key: textSchema, extent: z.number().nullable() })),
  }),
  z.object({
    type: z.literal('lease awaited'),
    holder: z.object({ identity: textSchema, node: textSchema, since: z.number(), until: z.number() }).nullable(),
  }),
  z.object({ type: z.literal('compared'), comparison: comparisonSchema }),
  z.object({ type: z.literal('jobs awaited'), isWaiting: z.boolean() }),
  z.object({
    type: z.literal('temporary changes'),
    changes: z.object({
      pods: z.array(z.object({ name: textSchema, workload: textSchema, hash: textSchema })),
      nodes: textsSchema,
    }),
  }),
  z.object({ type: z.literal('pod watch'), status: z.enum(['running', 'done']).nullable() }),
  z.object({
    type: z.literal('availability'),
    down: textsSchema,
    up: textsSchema,
    unknown: textsSchema.optional(),
    missed: z.array(z.object({ workload: textSchema, from: z.number(), to: z.number() })).optional(),
  }),
  z.object({ type: z.literal('cluster checked'), problems: textsSchema, isFinal: z.boolean(), ...ticketFields }),
  z.object({ type: z.literal('disturbed'), reasons: textsSchema }),
  z.object({ type: z.literal('paused') }),
  z.object({ type: z.literal('continued') }),
  z.object({ type: z.literal('resumed') }),
]);

/** The first line of a journal has this shape in every version. */
export const journalVersionSchema = z.object({ version: z.int() });

/** The header is the first line of a journal, and every later line is an entry. */
export const journalHeaderSchema = z.object({
  version: z.literal(supportedJournalVersions),
  at: timestampSchema,
  plan: planSchema,
});

export const journalEntrySchema = z.object({ at: timestampSchema, event: eventSchema });
