import * as z from 'zod';
import type { KubernetesReport } from '../../domain/preflight/survey.ts';
import type { VirtualMachineInstance } from '../../domain/preflight/virtual-machines.ts';
import type { CsiDriver } from '../../domain/storage/drivers.ts';
import type { UpgradeControllerObject } from '../../domain/upgraders/controller.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import type { KubernetesClient } from '../client/api.ts';
import { readResourceList } from '../client/list.ts';
import { conditionsSchema, optionalLineSchema } from '../client/schemas.ts';
import { getMessageOrRethrow, skipIfUnserved, type VersionsByApiGroup } from './storage-systems.ts';
import { createTupprSchema, planApi, tupprApi, upgradePlanSchema } from './upgrader-objects.ts';

/** Lists the other software in the cluster that affects a plan. */
interface AddOns {
  readonly drivers: readonly CsiDriver[];
  readonly instances: readonly VirtualMachineInstance[];
  readonly upgraders: readonly UpgradeControllerObject[];
  readonly unread: NonNullable<KubernetesReport['unread']>;
}

/** @param api - "v1" or GROUP/VERSION */
type ResourceReader = <T extends z.ZodType>(api: string, resource: string, item: T) => Promise<readonly z.output<T>[]>;

const metadataSchema = z.object({
  namespace: optionalLineSchema,
  name: optionalLineSchema,
  uid: optionalLineSchema,
});

const persistentVolumeSchema = z.object({
  spec: z.object({ csi: z.object({ driver: optionalLineSchema }).nullish() }).nullish(),
});

/** A CSI driver can work without a CSIDriver object, so driver names are also collected from the volumes. */
async function readCsiDrivers(read: ResourceReader): Promise<readonly CsiDriver[]> {
  const [declared, volumes] = await Promise.all([
    read('storage.k8s.io/v1', 'csidrivers', z.object({ metadata: metadataSchema })),
    read('v1', 'persistentvolumes', persistentVolumeSchema),
  ]);
  const used = Map.groupBy(
    volumes.flatMap(({ spec }) => spec?.csi?.driver ?? []),
    (name) => name,
  );
  const names = new Set([...declared.map((declaredClass) => declaredClass.metadata.name), ...used.keys()]);
  return [...names].map((name) => ({ name, volumes: used.get(name)?.length ?? 0 }));
}

/** These fields come from KubeVirt's api/core/v1. */
const evictionStrategySchema = z.object({ evictionStrategy: optionalLineSchema }).nullish();
const vmInstanceSchema = z.object({
  metadata: metadataSchema,
  spec: evictionStrategySchema,
  status: z.object({ phase: optionalLineSchema, nodeName: optionalLineSchema, conditions: conditionsSchema }).nullish(),
});
const kubevirtSchema = z.object({ spec: z.object({ configuration: evictionStrategySchema }).nullish() });

async function readVmInstances(read: ResourceReader): Promise<readonly VirtualMachineInstance[]> {
  const [instances, [kubevirt]] = await Promise.all([
    read('kubevirt.io/v1', 'virtualmachineinstances', vmInstanceSchema),
    read('kubevirt.io/v1', 'kubevirts', kubevirtSchema),
  ]);
  return instances.map(({ metadata: { namespace, name, uid }, spec, status }) => ({
    namespace,
    name,
    uid,
    node: status?.phase === 'Running' ? status.nodeName : '',
    strategy: spec?.evictionStrategy || (kubevirt?.spec?.configuration?.evictionStrategy ?? ''),
    canMigrate: (status?.conditions ?? []).some(
      (condition) => condition.type === 'LiveMigratable' && condition.status === 'True',
    ),
  }));
}

async function readUpgradeControllers(read: ResourceReader): Promise<readonly UpgradeControllerObject[]> {
  const upgraders = await Promise.all([
    read(tupprApi, 'talosupgrades', createTupprSchema('Talos')),
    read(tupprApi, 'kubernetesupgrades', createTupprSchema('Kubernetes')),
    read(planApi, 'plans', upgradePlanSchema),
  ]);
  return upgraders.flat(2).map(({ object }) => object);
}

/** Returns null if the cluster lacks the API group. If it lacks only this version, the first served one is used. */
function resolveApiPath(api: string, groups: VersionsByApiGroup): string | null {
  const [group = '', version] = api.split('/');
  if (version === undefined) return `/api/${api}`;
  if (groups === null || group === 'storage.k8s.io') return `/apis/${api}`;
  const served = groups.get(group) ?? [];
  return served.length === 0 ? null : `/apis/${group}/${served.includes(version) ? version : served[0]}`;
}

/** Throws an AppError only if cancelled. A part that cannot be read is listed in `unread`. */
export async function readAddOns(groups: VersionsByApiGroup, api: KubernetesClient): Promise<AddOns> {
  const read: ResourceReader = async (version, resource, item) => {
    const path = resolveApiPath(version, groups);
    if (path === null) return [];
    return readResourceList(api, { path: `${path}/${resource}`, resource, item }).catch(skipIfUnserved);
  };
  const unread: Partial<Record<keyof AddOns['unread'], string>> = {};
  const noteUnread = (part: keyof typeof unread) => (error: unknown) => {
    unread[part] = sanitizeLine(getMessageOrRethrow(error));
    return [];
  };
  const [drivers, instances, upgraders] = await Promise.all([
    readCsiDrivers(read).catch(noteUnread('drivers')),
    readVmInstances(read).catch(noteUnread('virtualMachines')),
    readUpgradeControllers(read).catch(noteUnread('upgraders')),
  ]);
  return { drivers, instances, upgraders, unread };
}
