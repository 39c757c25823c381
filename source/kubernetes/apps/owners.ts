import * as z from 'zod';
import type { CustomOwner } from '../../domain/apps/types.ts';
import { parseJsonOrUndefined } from '../../domain/base/parse-json.ts';
import type { Workload } from '../../domain/comparison/types.ts';
import { asAppErrorOrRethrow } from '../../text/errors.ts';
import type { KubernetesClient } from '../client/api.ts';
import { unreadableResponseError } from '../client/failures.ts';
import { conditionsSchema, listSchema, stringRecordSchema } from '../client/schemas.ts';
import { discoverApiGroups } from '../cluster/storage-systems.ts';

export const countSchema = z.number().optional().catch(undefined);
export const editTimesSchema = z.object({
  creationTimestamp: z.string().nullish(),
  managedFields: listSchema(
    z.object({
      time: z.string().nullish(),
      subresource: z.string().nullish(),
      fieldsV1: z.object({ 'f:spec': z.unknown(), 'f:status': z.unknown() }).partial().nullish(),
    }),
  ),
});
const ownerSchema = z.object({
  metadata: editTimesSchema.extend({ deletionTimestamp: z.string().nullish(), generation: countSchema }).nullish(),
  spec: z
    .looseObject({
      replicas: countSchema,
      instances: countSchema,
      // Strimzi lists the pods themselves.
      pods: z.array(z.unknown()).optional().catch(undefined),
      template: z
        .object({ spec: z.object({ nodeSelector: stringRecordSchema }).nullish() })
        .nullish()
        .catch(null),
    })
    .nullish(),
  status: z
    .object({
      desiredNumberScheduled: countSchema,
      readyReplicas: countSchema,
      readyInstances: countSchema,
      phase: z.string().optional().catch(undefined),
      state: z.string().optional().catch(undefined),
      conditions: conditionsSchema.catch([]),
    })
    .nullish(),
});

/** Kubernetes has no convention for this. Operators use one of these words, in the spec or in the status. */
const suspendedPattern = /(?:^|\/)(?:suspend(?:ed)?|paused?|stop(?:ped)?|shutdown|hibernat\w+)$/i;

function isSuspended({ spec, status }: z.output<typeof ownerSchema>): boolean {
  const switches = Object.entries(spec ?? {}).flatMap(([name, value]) => (value === true ? name : []));
  const conditions =
    status?.conditions.flatMap((condition) => (condition.status === 'True' ? condition.type : [])) ?? [];
  return [...switches, ...conditions, status?.phase, status?.state].some((word) => suspendedPattern.test(word ?? ''));
}

/**
 * Controllers write the status and annotations all the time, and autoscalers the scale. A manager has one time for all its
 * fields, so that of one which also writes the status says nothing about the spec.
 */
export function getChangeTime(metadata: z.output<typeof editTimesSchema> | null | undefined): number {
  const edits =
    metadata?.managedFields.filter(
      ({ subresource, fieldsV1 }) => !subresource && fieldsV1?.['f:spec'] && !fieldsV1['f:status'],
    ) ?? [];
  return Math.max(
    ...[metadata?.creationTimestamp, ...edits.map(({ time }) => time)].map((time) => Date.parse(time ?? '') || 0),
  );
}

const toCondition = ({ type, status, reason, lastTransitionTime }: z.output<typeof conditionsSchema>[number]) => ({
  type,
  reason: reason ?? '',
  isTrue: status === 'Unknown' ? null : status === 'True',
  since: Date.parse(lastTransitionTime ?? '') || 0,
});

const resourcesSchema = z.object({
  resources: listSchema(z.object({ name: z.string(), kind: z.string(), namespaced: z.boolean().default(true) })),
});

type ApiResource = z.output<typeof resourcesSchema>['resources'][number];
type OwnerState = Omit<Workload, 'pods'> & CustomOwner;

export const builtInOwnerApi = 'apps/v1';

const builtInResources: readonly ApiResource[] = ['Deployment', 'StatefulSet', 'DaemonSet', 'ReplicaSet'].map(
  (kind) => ({
    kind,
    name: `${kind.toLowerCase()}s`,
    namespaced: true,
  }),
);

const getApiPath = (version: string): string =>
  `/${version.includes('/') ? 'apis' : 'api'}/${version.split('/').map(encodeURIComponent).join('/')}`;

/** Returns null if the path does not exist. @throws AppError */
export async function readObject<T extends z.ZodType>(api: KubernetesClient, path: string, name: string, schema: T) {
  const text = await api.text(path, name);
  if (text === null) return null;
  const { success, data } = schema.safeParse(parseJsonOrUndefined(text));
  if (!success) throw unreadableResponseError(api.connection, name, false);
  return data;
}

/** Returns null if this API has no such kind. */
async function readOwnerFrom(
  api: KubernetesClient,
  key: string,
  version: string,
  resources: readonly ApiResource[],
): Promise<OwnerState | null> {
  const [kind, namespace, name] = key.split(/[ /]/).map(encodeURIComponent);
  const resource = resources.find((candidate) => candidate.kind === kind && !candidate.name.includes('/'));
  if (!resource) return null;
  const scope = resource.namespaced ? `/namespaces/${namespace}` : '';
  const path = `${getApiPath(version)}${scope}/${encodeURIComponent(resource.name)}/${name}`;
  const owner = await readObject(api, path, key, ownerSchema);
  if (!owner || owner.metadata?.deletionTimestamp) return { isRemoved: true };
  const { spec, status } = owner;
  const stated = spec?.replicas ?? spec?.instances ?? spec?.pods?.length ?? status?.desiredNumberScheduled;
  const canScale = stated === undefined && resources.some((candidate) => candidate.name === `${resource.name}/scale`);
  const scale = canScale ? await readObject(api, `${path}/scale`, key, ownerSchema) : null;
  // A Scale leaves out a count of 0.
  const wanted = scale ? (scale.spec?.replicas ?? 0) : stated;
  return {
    wanted,
    generation: owner.metadata?.generation,
    changedAt: getChangeTime(owner.metadata),
    ...(status?.conditions.length && { conditions: status.conditions.map(toCondition) }),
    ...(isSuspended(owner) && { isSuspended: true }),
    ...(Number(status?.readyReplicas ?? status?.readyInstances) >= Number(wanted) && { isComplete: true }),
    nodeSelector: spec?.template?.spec?.nodeSelector ?? {},
    problem: status?.conditions.find(({ type }) => type === 'ReplicaFailure')?.message ?? undefined,
  };
}

/** Asks owners what they want. One that cannot be read affects only its own workload. */
export function createOwnerReader(
  api: KubernetesClient,
): (key: string, version: string | undefined) => Promise<OwnerState> {
  const resourcesByApi = new Map([[builtInOwnerApi, Promise.resolve(builtInResources)]]);
  let discovery: ReturnType<typeof discoverApiGroups> | undefined;

  async function read(key: string, version: string): Promise<OwnerState | null> {
    const resources = resourcesByApi.getOrInsertComputed(version, () =>
      readObject(api, getApiPath(version), `the API ${version}`, resourcesSchema).then((list) => list?.resources ?? []),
    );
    return readOwnerFrom(api, key, version, await resources);
  }

  /** An operator may have moved on to another version, and a journal before version 7 does not know the group. */
  async function listOtherApis(known: string | undefined): Promise<readonly string[]> {
    discovery ??= discoverApiGroups(api);
    const found = await discovery;
    if (!('groups' in found) || !found.groups) throw unreadableResponseError(api.connection, 'API groups', false);
    return [...found.groups]
      .filter(([group]) => known?.startsWith(`${group}/`) ?? true)
      .flatMap(([group, versions]) => versions.map((version) => `${group}/${version}`))
      .filter((version) => version !== known);
  }

  async function find(key: string, known: string | undefined): Promise<OwnerState | null> {
    if (!known && builtInResources.some(({ kind }) => key.startsWith(`${kind} `))) return read(key, builtInOwnerApi);
    const owner = await read(key, known ?? 'v1');
    if (owner && !owner.isRemoved) return owner;
    const others = await Promise.all((await listOtherApis(known)).map((version) => read(key, version)));
    return others.find((otherOwner) => otherOwner && !otherOwner.isRemoved) ?? owner ?? others.find(Boolean) ?? null;
  }

  return (key, version) =>
    find(key, version).then(
      (owner) => owner ?? { isRemoved: true, isKindUnknown: true },
      (error: unknown) => ({
        nodeSelector: {},
        problem: `its owner cannot be read: ${asAppErrorOrRethrow(error).message}`,
      }),
    );
}
