import * as z from 'zod';
import { powerCheckIds } from '../../domain/power/types.ts';
import { checkIds } from '../../domain/preflight/plan.ts';
import { type RunEvent, type RunPlan, workloadKinds } from '../../domain/run/types.ts';
import { kubernetesParts } from '../../domain/upgrade-k8s/pods.ts';

/** Increase this if an older talos-tui would resume a run wrongly. It leaves unknown versions untouched. */
export const journalVersion = 5;
/** Each version only adds to the previous: 3 adds steps, 4 storage, and 5 workloads and the final check. */
export const readableVersions = [2, 3, 4, journalVersion];

const texts = z.array(z.string());
const text = z.string();
const maybe = { text: z.string().nullable(), yes: z.boolean().nullable() };
/** Times are ISO text in the file, and ms since the epoch in the program. */
const at = z.iso.datetime().transform((value) => Date.parse(value));

const command = z.object({ program: text, command: texts, endpoint: text, node: text });

const node = z.object({
  address: text,
  name: text,
  identity: maybe.text.default(null),
  role: z.enum(['controlplane', 'worker']).nullable(),
  fromVersion: text,
  toVersion: text,
  image: maybe.text,
  schematic: maybe.text,
  extensions: texts,
  command,
  confirmation: z.enum(['y', 'name', 'cluster']),
});

const step = z.object({
  kind: z.literal('talos'),
  from: text,
  to: text,
  why: z.enum(['latest patch', 'next minor', 'target']),
  etcd: z.object({ from: text, to: text }).nullable(),
});

const schematicChange = z.object({
  from: maybe.text,
  to: text,
  edits: z.array(z.object({ kind: z.enum(['extension', 'argument']), name: text, isAdded: z.boolean() })),
});

const choices = z.object({
  target: z.object({
    version: maybe.text,
    image: maybe.text,
    schematics: z.array(schematicChange).optional(),
  }),
  order: z.enum(['controlplanes-first', 'workers-first']),
  sequence: texts,
  leftOut: texts,
  canary: maybe.text,
  overrides: z.array(z.object({ check: z.enum(checkIds), address: text, key: text.optional() })),
  drainTimeout: z.number(),
});

const overrides = z.array(z.object({ check: z.enum(powerCheckIds), address: maybe.text, key: text.optional() }));

const task = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('upgrade') }),
  z.object({
    kind: z.literal('reboot'),
    mode: z.enum(['default', 'powercycle', 'force']),
    drain: z.boolean(),
    overrides,
  }),
  z.object({ kind: z.literal('shutdown'), force: z.boolean(), overrides }),
  z.object({ kind: z.literal('rollback'), overrides }),
  z.object({
    kind: z.literal('reset'),
    graceful: z.boolean(),
    reboot: z.boolean(),
    wipeMode: z.enum(['all', 'system-disk', 'user-disks']),
    labels: texts,
    userDisks: texts,
    snapshot: z.boolean(),
    overrides,
  }),
  z.object({
    kind: z.literal('apply'),
    source: z.enum(['folder', 'edit', 'upgrade']),
    trial: z.number(),
    kubernetes: z.boolean(),
    removes: z.boolean().optional(),
    upgrade: z
      .object({
        to: text,
        from: text.optional(),
        part: z.enum(kubernetesParts).optional(),
        drain: z.boolean().optional(),
        workersInRow: z.boolean().optional(),
        way: z.object({ to: text, next: texts }).optional(),
      })
      .optional(),
    overrides,
  }),
]);

/** A step has its own task if it does something other than the run's task. */
const steps = z.array(node.extend({ task: task.optional() }));

const tolerated = z.object({ key: text, extent: z.number() });
const blockerSchema = tolerated.extend({ message: text, remedy: maybe.text });

const plan: z.ZodType<RunPlan> = z.object({
  clusterId: text,
  clusterName: text,
  task,
  step: step.nullable(),
  choices,
  nodes: steps,
  soak: z.number(),
  gateCommand: texts.nullable(),
  gateRetries: z.int(),
  overridden: texts,
  etcdMinor: z.enum(['same', 'changes', 'not known']),
  controlPlanesStaying: z.number(),
  afterwards: z.array(z.object({ address: maybe.text, words: text })),
  storage: z
    .object({
      systems: z.array(z.object({ id: text, title: text })),
      accepted: z.array(tolerated),
      budgets: texts,
    })
    .optional(),
  baseline: texts.optional(),
});

const workload = z.object({ kind: z.enum(workloadKinds), id: text });

const before = z.object({
  version: text,
  bootId: maybe.text,
  bootMarker: maybe.text,
  schematic: maybe.text,
  cordoned: maybe.yes,
  memberId: maybe.text,
  isDrainedFirst: z.boolean().optional(),
  workloads: z
    .object({
      kubernetesName: maybe.text,
      extensions: texts.nullable(),
      ready: z.array(workload.extend({ restarts: z.number() })),
      broken: z.array(workload),
      faults: z.object({ read: texts, found: texts, isLogWrapped: z.boolean().optional() }).optional(),
    })
    .optional(),
  onlyCopies: texts.optional(),
  defaultVersion: text.optional(),
  configuration: z
    .object({
      method: z.enum(['trial', 'staged', 'written']),
      from: text,
      to: text,
      pods: z.array(z.enum(['control plane', 'own'])).optional(),
    })
    .optional(),
});

const confirmationSchema = z.object({
  before,
  command,
  isAimed: z.boolean().optional(),
  does: texts.default([]),
  meanwhile: texts,
  warnings: texts,
});

const snapshot = z.object({ path: text, bytes: z.int(), sha256: text });

const observation = z.object({
  answers: z.boolean(),
  through: text.optional(),
  version: maybe.text,
  bootId: maybe.text,
  bootMarker: maybe.text,
  schematic: maybe.text,
  extensions: texts.nullable(),
  stage: maybe.text,
  ready: maybe.yes,
  unmet: texts.optional(),
  servicesDown: texts.nullable(),
  kubernetesReady: maybe.yes,
  cordoned: maybe.yes,
  configuration: z.object({ active: maybe.text, disk: maybe.text }).optional(),
  lacks: texts.optional(),
  causes: texts.optional(),
  defaultVersion: text.optional(),
  servesKubernetes: z.boolean().optional(),
  workloads: z.object({ state: z.enum(['starting', 'settling', 'steady', 'broken']), problems: texts }).optional(),
  member: z.enum(['healthy', 'behind', 'gone', 'not known']).nullable(),
});

const end = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('code'), code: z.int() }),
  z.object({ kind: z.literal('unknown') }),
]);

const choice = z.enum([
  'retry',
  'watch',
  'stop waiting',
  'reboot',
  'uncordon',
  'rollback',
  'end talosctl',
  'keep',
  'revert',
  'override',
  'skip',
  'abort',
]);
const ticketFields = { ticket: z.int() };
const ofNode = { ...ticketFields, address: text };

const event: z.ZodType<RunEvent> = z.discriminatedUnion('type', [
  z.object({ type: z.literal('prepared'), problems: texts, snapshot: snapshot.nullable(), ...ticketFields }),
  z.object({
    type: z.literal('checked'),
    blocked: texts,
    found: confirmationSchema.nullable(),
    isStorageFound: z.boolean().optional(),
    endedOverrides: z
      .array(
        z.object({
          check: z.enum([...checkIds, ...powerCheckIds]),
          address: maybe.text,
          key: text.optional(),
        }),
      )
      .optional(),
    ...ofNode,
  }),
  z.object({ type: z.literal('confirmed'), typed: text, ...ofNode }),
  z.object({ type: z.literal('started'), ...ofNode }),
  z.object({
    type: z.literal('not started'),
    reason: text,
    isDrainFailed: z.boolean().optional(),
    ...ofNode,
  }),
  z.object({
    type: z.literal('step ended'),
    end,
    installed: z.enum(['yes', 'no', 'not known']),
    ago: z.number().optional(),
    isLostInDrain: z.boolean().optional(),
    errors: z.array(text).optional(),
    ...ofNode,
  }),
  z.object({ type: z.literal('sequence done'), ...ofNode }),
  z.object({ type: z.literal('observed'), observation, ...ofNode }),
  z.object({ type: z.literal('time is up'), ...ofNode }),
  z.object({ type: z.literal('trial over'), ...ofNode }),
  z.object({ type: z.literal('trial changed'), ...ofNode }),
  z.object({ type: z.literal('cordon failed'), reason: text, ...ofNode }),
  z.object({ type: z.literal('chosen'), address: text, choice }),
  z.object({ type: z.literal('gate passed'), ...ticketFields }),
  z.object({ type: z.literal('gate failed'), reason: text, ...ticketFields }),
  z.object({ type: z.literal('storage awaited'), awaited: z.array(blockerSchema), ...ticketFields }),
  z.object({ type: z.literal('storage whole'), ...ticketFields }),
  z.object({
    type: z.literal('storage improved'),
    reduced: z.array(z.object({ key: text, extent: z.number().nullable() })),
  }),
  z.object({ type: z.literal('cluster checked'), problems: texts, isFinal: z.boolean(), ...ticketFields }),
  z.object({ type: z.literal('disturbed'), reasons: texts }),
  z.object({ type: z.literal('paused') }),
  z.object({ type: z.literal('continued') }),
  z.object({ type: z.literal('resumed') }),
]);

/** The first line of a journal has this shape in every version. */
export const versionSchema = z.object({ version: z.int() });

/** The header is the first line of a journal, and every later line is an entry. */
export const headerSchema = z.object({
  version: z.literal(readableVersions),
  at,
  plan,
});

export const entrySchema = z.object({ at, event });
