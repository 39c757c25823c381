import * as z from 'zod';
import { runUserChoices } from '../choices/choice-words.ts';
import { leaseHolderSchema, textsSchema } from './fields.ts';

/** The doctor's root cause. */
const causeSchema = z.object({
  key: z.string(),
  /** The name of its finding. Older journals lack it. */
  kind: z.string().optional(),
  /** The Talos service that it is about. */
  service: z.string().optional(),
  /** The names of its nodes. A problem of the whole cluster has none. */
  nodes: textsSchema,
  /** It does not name the node. */
  text: z.string(),
  /** What a log or an event says about it. */
  error: z.string().optional(),
  /** All that its text adds to its kind, if that is known. */
  kindDetails: z.string().optional(),
  cure: z.string(),
  commands: textsSchema,
  /** Undoing the run's change cannot help. */
  isUnrelated: z.boolean(),
});

/** Older journals name the service only in the key, as in "service:kubelet". */
function withService(cause: z.output<typeof causeSchema>): typeof cause {
  const service = cause.service ?? /^service:(.+)/.exec(cause.key)?.[1];
  return service === undefined ? cause : { ...cause, service };
}

export const diagnosisSchema = z.object({
  cause: causeSchema.transform(withService).nullable(),
  /** The last words of a pod that has stopped the run. They outlive the pod. */
  crash: z.object({ pod: z.string(), error: z.string() }).optional(),
  /** The names of the nodes that are not healthy, but may only be starting, so that the doctor names no cause yet. */
  starting: textsSchema.optional(),
  /** Somebody else holds the lease, at a stop that another node has caused. */
  leaseHolder: leaseHolderSchema.optional(),
  /** An unrelated cause was found at this stop, and may have caused all else. */
  hadUnrelatedCause: z.boolean().optional(),
  /** The best choice. Null if none can help, or none has been checked yet. */
  remedy: z.enum([...runUserChoices, 'continue']).nullable(),
  /**
   * Only a remedy that is `ready` is recommended. One that is `passing` has not done so for long enough. One that has
   * `failed` got no further the last time, and no check can show that it would now.
   */
  status: z.enum(['checking', 'ready', 'passing', 'blocked', 'failed']),
  /** Why the remedy cannot start. */
  blockers: textsSchema,
});
