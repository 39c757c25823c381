import * as z from 'zod';
import type { TemporaryChanges } from '../../drain/temporary-changes.ts';
import type { NetworkBaseline } from '../../pod-network/types.ts';
import { type CheckId, checkIds, type PowerCheckId, powerCheckIds } from '../../preflight/check-list.ts';
import type { BlockerOverride } from '../../preflight/plan.ts';
import type { StorageBlocker } from '../../storage/blockers.ts';
import { runUserChoices } from '../choices/choice-words.ts';
import { diagnosisSchema } from './diagnosis-schema.ts';
import { leaseHolderSchema, nullableSchemas, schemaOf, textsSchema } from './fields.ts';
import { comparisonSchema, confirmationSchema, observationSchema } from './reading-schemas.ts';

/** `isStopped` means that talos-tui has killed talosctl. */
const stepEndSchema = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('code'), code: z.int(), isStopped: z.boolean().optional() }),
  z.object({ kind: z.literal('unknown'), isStopped: z.boolean().optional() }),
]);

/** Before version 10, the rollback of an earlier node was a choice of its own. */
const choiceSchema = z.union([
  z.enum(runUserChoices),
  z.literal('rollback earlier').transform(() => 'rollback' as const),
]);

const goBackPlanSchema = z.object({
  /** The suspects, in order. In the run's state, those after the current node. */
  steps: z.array(z.int()),
  /** The other upgraded nodes, which follow only while something still fails. */
  reserve: z.array(z.int()),
  /** Whether something had broken, so that the result says something about the version. */
  hasFault: z.boolean(),
  /** When that was first seen, in ms since the epoch. */
  since: z.number().optional(),
});

const movedAppsSchema = z.object({
  total: z.int(),
  /** Their names, as NAMESPACE/NAME. */
  failing: textsSchema,
  /** Since the fault was first seen. */
  tookMs: z.number().optional(),
});

/** The digest is in hexadecimal. */
const snapshotSchema = z.object({ path: z.string(), bytes: z.int(), sha256: z.string() });

const blockerSchema = schemaOf<StorageBlocker>()(
  z.object({ key: z.string(), extent: z.number(), message: z.string(), remedy: nullableSchemas.text }),
);

const overrideSchema = schemaOf<BlockerOverride<CheckId | PowerCheckId, string | null>>()(
  z.object({
    check: z.enum([...checkIds, ...powerCheckIds]),
    address: nullableSchemas.text,
    key: z.string().optional(),
  }),
);

const networkBaselineSchema = schemaOf<NetworkBaseline>()(
  z.record(z.string(), z.object({ isReached: z.boolean(), onlyOn: z.string().optional() })),
);

const temporaryChangesSchema = schemaOf<TemporaryChanges>()(
  z.object({
    pods: z.array(z.object({ name: z.string(), workload: z.string(), hash: z.string() })),
    nodes: textsSchema,
  }),
);

/** A response belongs to the effect with the same ticket. */
const ticketFields = { ticket: z.int() };
const nodeEventFields = { ...ticketFields, address: z.string() };

/** Set if the last comparison is what holds the node back. */
const judgeFields = { isByJudge: z.boolean().optional() };

const exitFields = {
  end: stepEndSchema,
  installed: z.enum(['yes', 'no', 'not known']),
  /** talosctl reported these errors during an upgrade. */
  errors: z.array(z.string()).optional(),
};

export const eventSchema = z.discriminatedUnion('type', [
  /** The snapshot was taken and the images were pulled, unless `problems` says otherwise. */
  z.object({
    type: z.literal('prepared'),
    problems: textsSchema,
    snapshot: snapshotSchema.nullable(),
    /** Why the snapshot has failed. */
    snapshotProblem: z.string().optional(),
    ...ticketFields,
  }),
  /** The preflight of the current node is done. It passed if `blocked` is empty and `found` is set. */
  z.object({
    type: z.literal('checked'),
    blocked: textsSchema,
    /** Null if the node could not be read or no command can be built. `blocked` then has the reason. */
    found: confirmationSchema.nullable(),
    /** Only the entries that have changed. */
    baseline: z.record(z.string(), z.int()).optional(),
    owners: z.record(z.string(), z.string()).optional(),
    network: networkBaselineSchema.optional(),
    /** The addresses of emptied nodes that take pods again. */
    uncordoned: textsSchema.optional(),
    /** If true, the check found a storage system that the run did not know about. */
    isStorageFound: z.boolean().optional(),
    needsInstall: z.boolean().optional(),
    ...judgeFields,
    /** The blockers of these overrides are gone. */
    endedOverrides: z.array(overrideSchema).optional(),
    ...nodeEventFields,
  }),
  /** The user typed something. Only the exact confirmation text counts. */
  z.object({ type: z.literal('confirmed'), typed: z.string(), ...nodeEventFields }),
  /** Written before the first of a command's two parts starts. The events of the step are then about its reboot. */
  z.object({ type: z.literal('install started'), ...nodeEventFields }),
  z.object({ type: z.literal('install ended'), ...exitFields, ...nodeEventFields }),
  z.object({ type: z.literal('started'), ...nodeEventFields }),
  /** The command certainly never ran, because the supervisor failed to start it or was itself never started. */
  z.object({
    type: z.literal('not started'),
    /** talos-tui was closed before it could start talosctl. */
    isInterrupted: z.boolean().optional(),
    reason: z.string(),
    /** If true, the run's drain failed, and the command would take the node down regardless. The user may accept that. */
    isDrainFailed: z.boolean().optional(),
    /** What the run's drain has changed could not all be undone. */
    isUndoFailed: z.boolean().optional(),
    ...judgeFields,
    ...nodeEventFields,
  }),
  /** `installed` is inferred from the full output. It is also `no` if the server refused the request or rollback. */
  z.object({
    type: z.literal('step ended'),
    ...exitFields,
    /** The command ended this many ms ago. This is set only if no program was watching at the time. */
    ago: z.number().optional(),
    /** If true, talosctl disappeared while it was draining the node. */
    isLostInDrain: z.boolean().optional(),
    ...nodeEventFields,
  }),
  z.object({ type: z.literal('sequence done'), ...nodeEventFields }),
  z.object({ type: z.literal('cordon lifted'), ...nodeEventFields }),
  z.object({ type: z.literal('observed'), observation: observationSchema, ...nodeEventFields }),
  z.object({ type: z.literal('time is up'), ...nodeEventFields }),
  z.object({ type: z.literal('trial over'), hasSlept: z.boolean().optional(), ...nodeEventFields }),
  z.object({ type: z.literal('trial changed'), ...nodeEventFields }),
  /** The Kubernetes API refused to set or remove a cordon. */
  z.object({ type: z.literal('cordon failed'), reason: z.string(), ...nodeEventFields }),
  z.object({
    type: z.literal('chosen'),
    address: z.string(),
    choice: choiceSchema,
    /** What a rollback covers. */
    wayBack: goBackPlanSchema.optional(),
    /** The addresses of the other upgraded nodes, which are cordoned while pods move back. */
    avoided: textsSchema.optional(),
  }),
  /** `uncordoned` has the addresses of the nodes that the move did not get to. */
  z.object({
    type: z.literal('moved back'),
    problem: nullableSchemas.text,
    uncordoned: textsSchema,
    recovery: movedAppsSchema.optional(),
    ...ticketFields,
  }),
  z.object({ type: z.literal('gate passed'), ...ticketFields }),
  z.object({ type: z.literal('gate failed'), reason: z.string(), ...ticketFields }),
  z.object({ type: z.literal('storage awaited'), awaited: z.array(blockerSchema), ...ticketFields }),
  z.object({ type: z.literal('storage whole'), ...ticketFields }),
  z.object({
    type: z.literal('storage improved'),
    reduced: z.array(z.object({ key: z.string(), extent: z.number().nullable() })),
  }),
  z.object({ type: z.literal('lease awaited'), holder: leaseHolderSchema.nullable() }),
  z.object({ type: z.literal('compared'), comparison: comparisonSchema }),
  z.object({ type: z.literal('jobs awaited'), isWaiting: z.boolean() }),
  /** It lists all of them, and is written before one is made. */
  z.object({
    type: z.literal('temporary changes'),
    changes: temporaryChangesSchema,
  }),
  z.object({ type: z.literal('pod watch'), status: z.enum(['running', 'done']).nullable() }),
  /** These workloads have lost their last ready pod, have one, or could not be read. Only the report uses it. */
  z.object({
    type: z.literal('availability'),
    down: textsSchema,
    up: textsSchema,
    unknown: textsSchema.optional(),
    /** After a sleep, the time of the last sample before it. The statuses hold from then on. */
    since: z.number().optional(),
    missed: z.array(z.object({ workload: z.string(), from: z.number(), to: z.number() })).optional(),
  }),
  /** One round of the final check. Unless `isFinal` is set, it keeps waiting for the problems to clear. */
  z.object({ type: z.literal('cluster checked'), problems: textsSchema, isFinal: z.boolean(), ...ticketFields }),
  /** Quorum or health was lost, or somebody else is upgrading. Problems of the node in progress are not reported here. */
  z.object({
    type: z.literal('disturbed'),
    reasons: z.array(
      z.union([
        z.object({ key: nullableSchemas.text, node: nullableSchemas.text, text: z.string() }),
        // Older journals have only the sentence.
        z.string().transform((text) => ({ key: null, node: null, text })),
      ]),
    ),
  }),
  /** What the watch of a stop has found. It is written only when that changes. */
  z.object({ type: z.literal('diagnosed'), diagnosis: diagnosisSchema, ...ticketFields }),
  z.object({ type: z.literal('paused') }),
  z.object({ type: z.literal('continued') }),
  z.object({ type: z.literal('resumed') }),
]);
