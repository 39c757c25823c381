import * as z from 'zod';
import type { FailureKind } from '../../domain/base/failure.ts';
import { isPlainObject } from '../../domain/base/plain-object.ts';
import type { PodRequest, PodResponse } from '../../domain/kubernetes/pod-request.ts';
import { evaluateStorageSystem, supportedStorageSystems } from '../../domain/storage/systems/all.ts';
import { ObjectField, ObjectShapeError } from '../../domain/storage/systems/field.ts';
import type { CoreObjects, ObjectListSpec, StorageSystem } from '../../domain/storage/systems/system.ts';
import type { StorageReading } from '../../domain/storage/types.ts';
import { AppError } from '../../text/errors.ts';
import { sanitizeLine, sanitizeMessage } from '../../text/sanitize.ts';
import type { KubernetesClient } from '../client/api.ts';
import { unreadableResponseError } from '../client/failures.ts';
import { listSchema } from '../client/schemas.ts';

/** Null if the cluster does not list its API groups. */
export type VersionsByApiGroup = ReadonlyMap<string, readonly string[]> | null;

type ApiDiscoveryResult = { readonly groups: VersionsByApiGroup } | { readonly problem: string };

interface ObjectReaders {
  readonly list: (list: {
    readonly path: string;
    readonly resource: string;

    readonly item: z.ZodType;
  }) => Promise<readonly unknown[]>;
  /** @param pods - a label selector; null if no pods are needed */
  readonly core: (pods: string | null) => Promise<CoreObjects>;
  readonly getFromPods: (requests: readonly PodRequest[]) => Promise<readonly PodResponse[]>;
}

const apiGroupsSchema = z.object({
  groups: z.array(z.object({ name: z.string(), versions: listSchema(z.object({ version: z.string() })) })).nullable(),
});

export const isAppErrorOfKind = (error: unknown, ...kinds: readonly FailureKind[]): error is AppError =>
  error instanceof AppError && kinds.includes(error.kind);

/** A kind whose CRD is not installed has no objects. */
export function skipIfUnserved(error: unknown): never[] {
  if (isAppErrorOfKind(error, 'unimplemented')) return [];
  throw error;
}

/** Rethrows anything that is not a failure of the cluster, i.e. a cancellation or a bug. */
export function getMessageOrRethrow(error: unknown): string {
  if (error instanceof AppError && error.kind !== 'cancelled') return error.message;
  throw error;
}

export const toDiscoveryFailure = (error: unknown): ApiDiscoveryResult => ({ problem: getMessageOrRethrow(error) });

/** Lists the API groups in one request. Throws an AppError if the API server does not respond. */
export async function discoverApiGroups(api: KubernetesClient): Promise<ApiDiscoveryResult> {
  try {
    const { data } = apiGroupsSchema.safeParse(await api.get('/apis', 'API groups'));
    if (!data) throw unreadableResponseError(api.connection, 'API groups', false);
    const groups = (data.groups ?? []).map(
      ({ name, versions }) => [name, versions.map(({ version }) => version)] as const,
    );
    return { groups: new Map(groups) };
  } catch (error) {
    // A proxy may not forward /apis. In that case, requesting each list directly shows what is installed.
    if (isAppErrorOfKind(error, 'unimplemented')) return { groups: null };
    if (isAppErrorOfKind(error, 'permission', 'parse', 'other', 'output-limit')) return toDiscoveryFailure(error);
    throw error;
  }
}

async function readSystemObjects(
  { group, version }: StorageSystem,
  [resource, { api, isOptional, parse }]: readonly [string, ObjectListSpec<unknown>],
  sources: ObjectReaders,
): Promise<readonly unknown[]> {
  const name = api === undefined ? `${resource}.${group}` : resource;
  try {
    return await sources.list({
      path: `${api ?? `/apis/${group}/${version}`}/${resource}`,
      resource: name,
      item: z.looseObject({}).transform((object) => parse(new ObjectField(object))),
    });
  } catch (error) {
    // A kind whose CRD is not installed has no objects.
    if (isAppErrorOfKind(error, 'unimplemented')) return [];
    const failure =
      error instanceof ObjectShapeError
        ? new AppError('parse', `talos-tui does not understand ${name}: ${error.message}`)
        : error;
    if (isOptional && failure instanceof AppError && failure.kind !== 'cancelled') return [];
    throw failure;
  }
}

/** Returns null if the system has none of its identifying objects, i.e. only its CRDs are left. */
async function readStorageSystem(system: StorageSystem, sources: ObjectReaders): Promise<StorageReading | null> {
  const read = (isMarker: boolean) =>
    Promise.all(
      Object.entries(system.lists)
        .filter(([resource]) => system.detectedBy.includes(resource) === isMarker)
        .map(async (entry) => [entry[0], await readSystemObjects(system, entry, sources)] as const),
    );
  const first = await read(true);
  if (first.every(([, objects]) => objects.length === 0)) return null;
  const [core, rest] = await Promise.all([sources.core(system.pods), read(false)]);
  const objects = Object.fromEntries([...first, ...rest]);
  const requests = system.listPodRequests?.(objects, core) ?? [];
  const pods = requests.map(({ namespace, name }) => `${namespace}/${name}`);
  const responses = (await sources.getFromPods(requests)).map(
    (response, index) => [pods[index] ?? '', response] as const,
  );
  return evaluateStorageSystem(system, objects, core, new Map(responses));
}

/** Every string in a reading is sanitised here, so that no storage system declaration can forget one. */
function sanitizeDeep(value: unknown): unknown {
  // A string without spaces may be a name, which must stay exact.
  if (typeof value === 'string') return value.includes(' ') ? sanitizeMessage(value) : sanitizeLine(value);
  if (Array.isArray(value)) return value.map(sanitizeDeep);
  if (!isPlainObject(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, sanitizeDeep(part)]));
}

/** Throws an AppError only if cancelled. */
export async function readKnownStorageSystems(
  discovery: ApiDiscoveryResult,
  sources: ObjectReaders,
): Promise<readonly StorageReading[]> {
  if ('problem' in discovery) return [{ id: 'storage', title: 'Storage', problem: discovery.problem }];
  const readings = await Promise.all(
    supportedStorageSystems.map(async (system) => {
      const { id, title, group, version } = system;
      const versions = discovery.groups ? discovery.groups.get(group) : [version];
      if (versions === undefined) return null;
      if (versions.includes(version)) {
        return readStorageSystem(system, sources).catch((error: unknown) => ({
          id,
          title,
          problem: getMessageOrRethrow(error),
        }));
      }
      return {
        id,
        title,
        problem: `talos-tui reads ${group}/${version}, but the cluster serves ${versions.join(', ')}`,
      };
    }),
  );
  return readings.flatMap((reading) => (reading === null ? [] : [sanitizeDeep(reading) as StorageReading]));
}
