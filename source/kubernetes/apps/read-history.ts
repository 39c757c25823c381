import type { RelatedObject, Revision, WorkloadHistory } from '../../domain/apps/history.ts';
import { matchesLabelSelector } from '../../domain/kubernetes/label-selector.ts';
import { parseWorkloadKey, type WorkloadRef } from '../../domain/kubernetes/workload.ts';
import { asAppErrorOrRethrow } from '../../text/errors.ts';
import { type KubernetesClient, withKubernetesClient } from '../client/api.ts';
import { getNamespacedPath } from '../client/paths.ts';
import { getClockLead } from '../client/reflector.ts';
import type { ApiAccess } from '../client/requests.ts';
import { readResourceList } from '../cluster/read-kubernetes.ts';
import {
  configMapSchema,
  findManager,
  listConfigMapNames,
  networkPolicySchema,
  revisionObjectSchema,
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
    fieldSelector: null,
    labelSelector: labels.map((label) => label.join('=')).join(),
    item: revisionObjectSchema,
  });
  return toRevisions(all, owner);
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
    fieldSelector: null,
    item: networkPolicySchema,
  });
  const labels = spec.template.metadata?.labels ?? {};
  return all.flatMap(({ policy, selector }) => (matchesLabelSelector(selector, labels) ? policy : []));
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
