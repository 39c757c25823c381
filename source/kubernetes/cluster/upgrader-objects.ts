import * as z from 'zod';
import { parseTimestamp } from '../../domain/base/age.ts';
import { parseGoDuration } from '../../domain/base/duration.ts';
import { maxClockLeadMs } from '../../domain/cluster/history/work-note.ts';
import { shortenText } from '../../domain/logs/shorten-text.ts';
import {
  tupprSuspendAnnotation,
  type UpgradeControllerObject,
  type UpgraderProgress,
} from '../../domain/upgraders/controller.ts';
import { sanitizeMessage } from '../../text/sanitize.ts';
import { conditionsSchema, listSchema, oneLineSchema, optionalLineSchema } from '../client/schemas.ts';

/** The times of its progress are by the cluster's clock. */
export interface ListedUpgrader {
  readonly object: UpgradeControllerObject;
  readonly progress: UpgraderProgress;
}

export const tupprApi = 'tuppr.home-operations.com/v1alpha1';
export const planApi = 'upgrade.cattle.io/v1';

const maxMessageLength = 500;
export const toUpgraderMessage = (text: string): string => shortenText(sanitizeMessage(text), maxMessageLength);
const messageSchema = z
  .string()
  .nullish()
  .transform((text) => toUpgraderMessage(text ?? ''));
const timeSchema = z.string().nullish().transform(parseTimestamp);

const metadataSchema = z.object({
  namespace: optionalLineSchema,
  name: optionalLineSchema,
  creationTimestamp: timeSchema,
  annotations: z.record(z.string(), z.string()).nullish(),
  managedFields: listSchema(z.object({ time: timeSchema, subresource: z.string().nullish() })),
});

const versionSchema = z.object({ version: optionalLineSchema }).nullish();

/** These fields come from tuppr's api/v1alpha1. */
const tupprSchema = z.object({
  metadata: metadataSchema,
  spec: z
    .object({
      talos: versionSchema,
      kubernetes: versionSchema,
      nodeSelector: z.record(z.string(), z.unknown()).nullish(),
      healthChecks: listSchema(
        z.object({ kind: optionalLineSchema, name: optionalLineSchema, description: messageSchema }),
      ),
    })
    .nullish(),
  status: z
    .object({
      phase: optionalLineSchema,
      message: messageSchema,
      currentNode: optionalLineSchema,
      currentNodes: listSchema(oneLineSchema),
      completedNodes: listSchema(oneLineSchema),
      failedNodes: listSchema(z.object({ nodeName: optionalLineSchema, lastError: messageSchema })),
      lastUpdated: timeSchema,
      startedAt: timeSchema,
      completedAt: timeSchema,
      conditions: conditionsSchema,
    })
    .nullish(),
});

type TupprObject = z.output<typeof tupprSchema>;

const phasesOfTuppr: Readonly<Record<string, UpgraderProgress['phase']>> = {
  Pending: 'waiting',
  HealthChecking: 'checking',
  ...{ PreHook: 'working', Draining: 'working', Upgrading: 'working', Rebooting: 'working', PostHook: 'working' },
  Failed: 'failed',
};

/** While it is Pending, its condition Progressing says why (internal/controller/upgradeaudit). */
const restingReasons = ['Suspended', 'MaintenanceWindow', 'WaitingForOtherUpgrade'];
/** It writes its status anew with each attempt. */
const retriedReasons = ['WaitingForImage', 'PrePullFailed', 'NodeUnreachable', 'BuildTargetImage', 'CreateJob'];

function getEditTime({ metadata: { creationTimestamp, managedFields } }: TupprObject): number {
  return Math.max(
    creationTimestamp ?? 0,
    ...managedFields.map(({ time, subresource }) => (subresource ? 0 : (time ?? 0))),
  );
}

const checksTimeoutPattern = /exceeded maximum timeout of (\w+)/;

/** tuppr writes its status when its health checks time out, so their wait began that much earlier. */
function getWaitStart({ status }: TupprObject): number | null {
  if (!status?.lastUpdated) return null;
  const [, timeout = ''] = checksTimeoutPattern.exec(status.message ?? '') ?? [];
  return status.lastUpdated - (parseGoDuration(timeout) ?? 0);
}

function getTupprPhase(listed: TupprObject, isSuspended: boolean): Pick<UpgraderProgress, 'phase' | 'since'> {
  const { status } = listed;
  const progressing = status?.conditions.find(({ type }) => type === 'Progressing');
  const reason = progressing?.reason ?? '';
  const stated = phasesOfTuppr[status?.phase ?? ''] ?? 'idle';
  // startedAt includes the health checks. The condition is true only during the work on a node.
  const workingSince = progressing?.status === 'True' ? parseTimestamp(progressing.lastTransitionTime) : null;
  const statedAt = workingSince ?? status?.completedAt ?? status?.startedAt ?? getWaitStart(listed);
  // A date in the future would excuse a stalled upgrade for ever.
  const isPlausible = statedAt !== null && statedAt <= Date.now() + maxClockLeadMs;
  return {
    phase: stated === 'waiting' && (isSuspended || restingReasons.includes(reason)) ? 'idle' : stated,
    since: statedAt && isPlausible && !retriedReasons.includes(reason) ? statedAt : getEditTime(listed),
  };
}

function getTupprProgress(listed: TupprObject, isSuspended: boolean): UpgraderProgress {
  const { spec, status } = listed;
  const { phase, since } = getTupprPhase(listed, isSuspended);
  const current = status?.currentNodes.length ? status.currentNodes : [status?.currentNode ?? ''].filter(Boolean);
  return {
    phase,
    message: status?.message ?? '',
    current: phase === 'working' ? current : [],
    completed: status?.completedNodes ?? [],
    failed: (status?.failedNodes ?? []).map(({ nodeName, lastError }) => ({ node: nodeName, error: lastError })),
    since,
    editedAt: getEditTime(listed),
    ...(status?.phase === 'Draining' && { drainingSince: since }),
    healthChecks: (spec?.healthChecks ?? []).map(
      ({ kind, name, description }) => description || `${kind} ${name}`.trim(),
    ),
    isPartial: Object.keys(spec?.nodeSelector ?? {}).length > 0,
  };
}

export const createTupprSchema = (product: UpgradeControllerObject['product']) =>
  tupprSchema.transform((listed): ListedUpgrader[] => {
    const { metadata, spec } = listed;
    const isSuspended = Object.hasOwn(metadata.annotations ?? {}, tupprSuspendAnnotation);
    const version = (spec?.talos ?? spec?.kubernetes)?.version || null;
    const progress = getTupprProgress(listed, isSuspended);
    const isBusy = progress.phase !== 'idle' && progress.phase !== 'failed';
    return [
      {
        object: {
          program: 'tuppr',
          kind: `${product}Upgrade`,
          name: metadata.name,
          product,
          version,
          isSuspended,
          ...(isBusy && { isBusy }),
        },
        progress,
      },
    ];
  });

/**
 * A system-upgrade-controller plan can run any container, so it only counts if it names Talos or the Talos Node
 * Updater.
 */
export const upgradePlanSchema = z
  .object({
    metadata: metadataSchema,
    spec: z.object({
      version: optionalLineSchema,
      secrets: listSchema(z.object({ name: optionalLineSchema, path: optionalLineSchema })),
      upgrade: z
        .object({
          image: optionalLineSchema,
          command: listSchema(optionalLineSchema),
          args: listSchema(optionalLineSchema),
        })
        .nullish(),
    }),
    status: z.object({ applying: listSchema(oneLineSchema), latestVersion: optionalLineSchema }).nullish(),
  })
  .transform(({ metadata: { namespace, name }, spec, status }): ListedUpgrader[] => {
    const job = JSON.stringify([name, spec.upgrade, spec.secrets]);
    if (!/talos|\/tnu\b/i.test(job)) return [];
    const current = status?.applying ?? [];
    return [
      {
        object: {
          program: 'system-upgrade-controller',
          kind: 'Plan',
          name: `${namespace}/${name}`,
          product: job.includes('upgrade-k8s') ? 'Kubernetes' : 'Talos',
          // A plan that follows a channel has its version only in its status.
          version: spec.version || status?.latestVersion || null,
          isSuspended: false,
        },
        // Its Jobs tell the rest.
        progress: {
          ...{ phase: current.length > 0 ? 'working' : 'idle', current, since: 0 },
          ...{ message: '', completed: [], failed: [], healthChecks: [], isPartial: false },
        },
      },
    ];
  });
