import * as z from 'zod';
import type { KubernetesReport, UpgradeControllerObject } from '../../domain/preflight/survey.ts';
import { tupprSuspendAnnotation } from '../../domain/preflight/upgraders.ts';
import type { VirtualMachineInstance } from '../../domain/preflight/virtual-machines.ts';
import type { CsiDriver } from '../../domain/storage/drivers.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { conditionsSchema, listSchema, optionalLineSchema } from '../client/schemas.ts';
import { getMessageOrRethrow, isAppErrorOfKind, type VersionsByApiGroup } from './storage-systems.ts';

/** Lists the other software in the cluster that affects a plan. */
interface AddOns {
  readonly drivers: readonly CsiDriver[];
  readonly instances: readonly VirtualMachineInstance[];
  readonly upgraders: readonly UpgradeControllerObject[];
  readonly unread: NonNullable<KubernetesReport['unread']>;
}

type ListReader = <T extends z.ZodType>(list: {
  readonly path: string;
  readonly resource: string;
  readonly fieldSelector: null;
  readonly item: T;
}) => Promise<readonly z.output<T>[]>;

/** @param api - "v1" or GROUP/VERSION */
type ResourceReader = <T extends z.ZodType>(api: string, resource: string, item: T) => Promise<readonly z.output<T>[]>;

const metadataSchema = z.object({
  namespace: optionalLineSchema,
  name: optionalLineSchema,
  uid: optionalLineSchema,
  annotations: z.record(z.string(), z.string()).nullish(),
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
  const names = new Set([...declared.map((one) => one.metadata.name), ...used.keys()]);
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
    canMigrate: (status?.conditions ?? []).some((one) => one.type === 'LiveMigratable' && one.status === 'True'),
  }));
}

const versionSchema = z.object({ version: optionalLineSchema }).nullish();

/** These fields come from tuppr's api/v1alpha1. */
const createTupprSchema = (product: UpgradeControllerObject['product']) =>
  z
    .object({ metadata: metadataSchema, spec: z.object({ talos: versionSchema, kubernetes: versionSchema }).nullish() })
    .transform(({ metadata: { name, annotations }, spec }): UpgradeControllerObject[] => [
      {
        program: 'tuppr',
        kind: `${product}Upgrade`,
        name,
        product,
        version: (spec?.talos ?? spec?.kubernetes)?.version || null,
        isSuspended: Object.hasOwn(annotations ?? {}, tupprSuspendAnnotation),
      },
    ]);

/**
 * A system-upgrade-controller plan can run any container, so it only counts if it names Talos or the Talos Node
 * Updater.
 */
const upgradePlanSchema = z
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
  })
  .transform(({ metadata: { namespace, name }, spec }): UpgradeControllerObject[] => {
    const job = JSON.stringify([name, spec.upgrade, spec.secrets]);
    if (!/talos|\/tnu\b/i.test(job)) return [];
    return [
      {
        program: 'system-upgrade-controller',
        kind: 'Plan',
        name: `${namespace}/${name}`,
        product: job.includes('upgrade-k8s') ? 'Kubernetes' : 'Talos',
        version: spec.version || null,
        isSuspended: false,
      },
    ];
  });

async function readUpgradeControllers(read: ResourceReader): Promise<readonly UpgradeControllerObject[]> {
  const tuppr = 'tuppr.home-operations.com/v1alpha1';
  const upgraders = await Promise.all([
    read(tuppr, 'talosupgrades', createTupprSchema('Talos')),
    read(tuppr, 'kubernetesupgrades', createTupprSchema('Kubernetes')),
    read('upgrade.cattle.io/v1', 'plans', upgradePlanSchema),
  ]);
  return upgraders.flat(2);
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
export async function readAddOns(groups: VersionsByApiGroup, readList: ListReader): Promise<AddOns> {
  const read: ResourceReader = async (api, resource, item) => {
    const path = resolveApiPath(api, groups);
    if (path === null) return [];
    return readList({ path: `${path}/${resource}`, resource, fieldSelector: null, item }).catch((error: unknown) => {
      // A kind whose CRD is not installed has no objects.
      if (isAppErrorOfKind(error, 'unimplemented')) return [];
      throw error;
    });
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
