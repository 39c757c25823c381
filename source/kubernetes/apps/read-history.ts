import type { NeededObject, RelatedObject, Revision, WorkloadHistory } from '../../domain/apps/history.ts';
import { matchesLabelSelector } from '../../domain/kubernetes/label-selector.ts';
import { parseWorkloadKey, type WorkloadRef } from '../../domain/kubernetes/workload.ts';
import { asAppErrorOrRethrow } from '../../text/errors.ts';
import { type KubernetesClient, withKubernetesClient } from '../client/api.ts';
import { readResourceList } from '../client/list.ts';
import { getNamespacedPath } from '../client/paths.ts';
import { getClockLead } from '../client/reflector.ts';
import type { ApiAccess } from '../client/requests.ts';
import {
  arePoliciesIgnored,
  configMapSchema,
  createCiliumPolicySchema,
  daemonSetSchema,
  findManager,
  listConfigMapNames,
  networkPolicySchema,
  revisionObjectSchema,
  toCiliumLabels,
  toObjectKey,
  toRevisions,
  type WorkloadObject,
  workloadObjectSchema,
} from './history-objects.ts';
import { readObject } from './owners.ts';

const appsApi = '/apis/apps/v1';
const maxConfigMaps = 20;

/** What is missing or forbidden is left out. Any other failure must not replace an earlier reading with a poorer one. */
function skipIfRefused(error: unknown): readonly never[] {
  if (['permission', 'unimplemented'].includes(asAppErrorOrRethrow(error).kind)) return [];
  throw error;
}

async function readRevisions(
  api: KubernetesClient,
  { kind, namespace }: WorkloadRef,
  owner: WorkloadObject,
): Promise<readonly Revision[]> {
  const resource = kind === 'Deployment' ? 'replicasets' : 'controllerrevisions';
  const labels = Object.entries(owner.spec.selector?.matchLabels ?? {});
  const all = await readResourceList(api, {
    path: getNamespacedPath(appsApi, resource, namespace),
    resource: 'revisions',
    labelSelector: labels.map((label) => label.join('=')).join(),
    item: revisionObjectSchema,
  });
  return withSettledDoubts(api, namespace, toRevisions(all, owner));
}

/** Returns null if it is unknown. */
async function isObjectGone(
  api: KubernetesClient,
  namespace: string,
  { kind, name }: NeededObject,
): Promise<boolean | null> {
  if (kind === 'Secret') return null;
  const path = getNamespacedPath('/api/v1', `${kind.toLowerCase()}s`, `${namespace}/${name}`);
  return (await api.getMetadata(path, `the ${kind} ${namespace}/${name}`)) === null;
}

async function withSettledDoubts(
  api: KubernetesClient,
  namespace: string,
  revisions: readonly Revision[],
): Promise<readonly Revision[]> {
  const objects = new Map(
    revisions
      .toReversed()
      .flatMap(({ doubts = [] }) => doubts)
      .map((object) => [toObjectKey(object), object]),
  );
  const reads = [...objects]
    .slice(0, maxConfigMaps)
    .map(async ([key, object]) => [key, await isObjectGone(api, namespace, object)] as const);
  const isGoneByKey = new Map(await Promise.all(reads));
  return revisions.map(({ doubts, ...revision }) => {
    const left = doubts?.flatMap((object) => {
      const isGone = isGoneByKey.get(toObjectKey(object));
      return isGone === false ? [] : { ...object, isGone: isGone === true };
    });
    return left?.length ? { ...revision, doubts: left } : revision;
  });
}

async function readConfigMap(api: KubernetesClient, id: string): Promise<readonly RelatedObject[]> {
  const object = await api.getMetadata(getNamespacedPath('/api/v1', 'configmaps', id), `the ConfigMap ${id}`);
  const { data } = configMapSchema.safeParse(object);
  return data ? [data] : [];
}

async function readPolicies(
  api: KubernetesClient,
  { namespace }: WorkloadRef,
  { spec }: WorkloadObject,
): Promise<readonly RelatedObject[]> {
  const all = await readResourceList(api, {
    path: getNamespacedPath('/apis/networking.k8s.io/v1', 'networkpolicies', namespace),
    resource: 'network policies',
    item: networkPolicySchema,
  });
  const labels = spec.template.metadata?.labels ?? {};
  const policies = all.flatMap(({ policy, selector }) => (matchesLabelSelector(selector, labels) ? policy : []));
  if (policies.length === 0) return [];
  const daemonSets = await readResourceList(api, {
    path: `${appsApi}/daemonsets`,
    resource: 'DaemonSets',
    item: daemonSetSchema,
  }).catch(skipIfRefused);
  return arePoliciesIgnored(daemonSets) ? [] : policies;
}

const ciliumApi = '/apis/cilium.io/v2';

async function readCiliumPolicies(
  api: KubernetesClient,
  { namespace }: WorkloadRef,
  { spec }: WorkloadObject,
): Promise<readonly RelatedObject[]> {
  const read = (kind: RelatedObject['kind'], path: string) =>
    readResourceList(api, {
      path,
      resource: 'Cilium policies',
      item: createCiliumPolicySchema(kind),
    }).catch(skipIfRefused);
  const lists = await Promise.all([
    read('CiliumNetworkPolicy', getNamespacedPath(ciliumApi, 'ciliumnetworkpolicies', namespace)),
    read('CiliumClusterwideNetworkPolicy', `${ciliumApi}/ciliumclusterwidenetworkpolicies`),
  ]);
  const labels = toCiliumLabels(spec.template.metadata?.labels ?? {}, namespace);
  return lists.flat().flatMap((rules) => {
    const own = rules.flatMap(({ policy, selector }) => (matchesLabelSelector(selector, labels) ? policy : []));
    return own.find(({ isIngressOnly }) => !isIngressOnly) ?? own.slice(0, 1);
  });
}

async function readHistory(api: KubernetesClient, workload: WorkloadRef): Promise<WorkloadHistory> {
  const { kind, namespace, name, key } = workload;
  const path = getNamespacedPath(appsApi, `${kind.toLowerCase()}s`, `${namespace}/${name}`);
  const owner = await readObject(api, path, key, workloadObjectSchema);
  if (!owner) return { revisions: [], related: [], manager: null };
  const configMaps = listConfigMapNames(owner).slice(0, maxConfigMaps);
  const [revisions, ...related] = await Promise.all([
    readRevisions(api, workload, owner).catch(skipIfRefused),
    ...configMaps.map((configMap) => readConfigMap(api, `${namespace}/${configMap}`).catch(skipIfRefused)),
    readPolicies(api, workload, owner).catch(skipIfRefused),
    readCiliumPolicies(api, workload, owner),
  ]);
  const aheadMs = getClockLead(api);
  return {
    revisions: revisions.map((revision) => ({ ...revision, at: revision.at - aheadMs })),
    related: related
      .flat()
      .map((object) => ({ ...object, createdAt: object.createdAt - aheadMs, changedAt: object.changedAt - aheadMs })),
    manager: findManager(owner),
  };
}

/**
 * Reads what has changed about a Deployment, StatefulSet or DaemonSet.
 * @throws AppError with a remedy and without secrets
 */
export const readWorkloadHistory = (access: ApiAccess, key: string): Promise<WorkloadHistory> =>
  withKubernetesClient(access, (api) => readHistory(api, parseWorkloadKey(key)));
