import { parseArgs } from 'node:util';
import { drainTaintKey } from '../../../source/simulator/applications/moves.ts';
import { listApplicationReplicaSets, listControllerRevisions } from '../../../source/simulator/applications/objects.ts';
import { getTemplateHash, isCurrentPod } from '../../../source/simulator/applications/schedule.ts';
import type { SimulatedApplication } from '../../../source/simulator/applications/types.ts';
import type { FaultName } from '../../../source/simulator/cluster/fault-catalogue.ts';
import { getEarlierName } from '../../../source/simulator/kubernetes/kubernetes-objects.ts';
import type { AdviceCluster } from './cluster.ts';

// What kubectl's changes do to a simulated cluster. Each function returns kubectl's error, or null.

const stringOption = { type: 'string' } as const;
const booleanOption = { type: 'boolean' } as const;

export const parseKubectl = (args: readonly string[]) =>
  parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      ...{ kubeconfig: stringOption, context: stringOption, from: stringOption, 'to-revision': stringOption },
      'field-manager': stringOption,
      namespace: { ...stringOption, short: 'n', default: 'default' },
      ...{ overwrite: booleanOption, 'ignore-daemonsets': booleanOption, 'delete-emptydir-data': booleanOption },
    },
  });

type Line = ReturnType<typeof parseKubectl>;
type Handler = (cluster: AdviceCluster, words: readonly string[], flags: Line['values']) => string | null;

const faultsByDefect: Readonly<Record<NonNullable<SimulatedApplication['defect']>, FaultName>> = {
  'missing image': 'app-image-missing',
  'missing Secret': 'app-secret-missing',
  'wrong probe': 'app-probe-fails',
};

/** @param target - e.g. "deployment/web" */
function findWorkload(cluster: AdviceCluster, namespace: string, target = ''): SimulatedApplication | undefined {
  const [wantedKind, name] = target.split('/');
  return cluster
    .getWorld()
    .scenario.applications?.find(
      ({ id, kind = 'Deployment' }) => id === `${namespace}/${name}` && kind.toLowerCase() === wantedKind,
    );
}

/** A StatefulSet replaces no pod while one is not ready (pkg/controller/statefulset, processReplica). */
function restoreTemplate(cluster: AdviceCluster, { id, kind }: SimulatedApplication): void {
  if (kind === 'StatefulSet') {
    cluster.revertedSets.add(id);
    return;
  }
  const updated = cluster
    .getWorld()
    .applicationPods.find((pod) => isCurrentPod(pod) && pod.application.id === id && pod.application.updatedAt);
  if (!updated) return;
  const { defect } = updated.application;
  cluster.record({ clear: defect ? faultsByDefect[defect] : 'tied-app-updated', node: null });
}

interface RevisionObject {
  readonly metadata: { readonly uid: string; readonly annotations?: Readonly<Record<string, string>> };
  readonly revision?: number;
}

const undoRollout: Handler = (cluster, [target], flags) => {
  const workload = findWorkload(cluster, flags.namespace, target);
  if (!workload) return `${target} not found`;
  const world = cluster.getWorld();
  const revisions = [...listApplicationReplicaSets(world), ...listControllerRevisions(world)] as RevisionObject[];
  const first = revisions.find(({ metadata }) => metadata.uid === getTemplateHash(workload));
  const number = first?.revision ?? first?.metadata.annotations?.['deployment.kubernetes.io/revision'];
  if (String(number) !== flags['to-revision']) return 'unable to find specified revision in history';
  restoreTemplate(cluster, workload);
  return null;
};

const setImage: Handler = (cluster, [target, assignment], flags) => {
  const workload = findWorkload(cluster, flags.namespace, target);
  if (!workload) return `${target} not found`;
  if (assignment !== `${workload.id.split('/')[1]}=${workload.image}`) return 'no such container or image';
  restoreTemplate(cluster, workload);
  return null;
};

const deletePod: Handler = (cluster, [name], { namespace }) => {
  const id = `${namespace}/${name}`;
  const pod = cluster.getWorld().applicationPods.find((one) => one.id === id && isCurrentPod(one));
  if (!pod) return `pods "${name}" not found`;
  const { address: node } = cluster.getNode(pod.home).node;
  if (cluster.revertedSets.has(pod.application.id)) cluster.record({ clear: 'tied-app-updated', node });
  else cluster.record({ node, evictedPod: id, deletedPod: id });
  return null;
};

const deleteNode: Handler = (cluster, [name]) => {
  const { nodes } = cluster.getWorld();
  const renamed = nodes.find((state) => state.has('two-nodes') && getEarlierName(state) === name);
  const own = nodes.find(({ hostname, nodeDeleted }) => hostname === name && !nodeDeleted);
  if (renamed) cluster.record({ clear: 'two-nodes', node: renamed.node.address });
  else if (own) cluster.record({ node: own.node.address, nodeDeleted: true });
  return renamed || own ? null : `nodes "${name}" not found`;
};

const handlers: Readonly<Record<string, Handler>> = {
  'rollout undo': undoRollout,
  'set image': setImage,
  'delete pod': deletePod,
  'delete node': deleteNode,
  uncordon(cluster, [name = '']) {
    cluster.record({ clear: 'cordoned', node: cluster.getNode(name).node.address });
    return null;
  },
  drain(cluster, [name = '']) {
    const { address: node } = cluster.getNode(name).node;
    cluster.record({ fault: 'cordoned', node });
    cluster.record({ node, evicted: true });
    return null;
  },
  'taint nodes'(cluster, words) {
    if (words.at(-1) !== `${drainTaintKey}-`) return 'taint not found';
    for (const name of words.slice(0, -1))
      cluster.record({ node: cluster.getNode(name).node.address, isTainted: false });
    return null;
  },
  'create job'(cluster, _, { namespace, from }) {
    if (`${namespace}/${from}` !== 'default/cronjob/backup') return `${from} not found`;
    cluster.record({ clear: 'cron-job-fails', node: null });
    return null;
  },
  'label pod'(cluster, [name], { namespace }) {
    const pod = cluster
      .getWorld()
      .applicationPods.find((one) => one.id === `${namespace}/${name}` && isCurrentPod(one));
    if (!pod?.hostname) return `pods "${name}" not found`;
    cluster.record({ node: cluster.getNode(pod.hostname).node.address, releasedPod: pod.id, isReleased: false });
    return null;
  },
  'label namespace'(cluster, [namespace, label]) {
    if (namespace === 'media' && label === 'pod-security.kubernetes.io/enforce=privileged')
      cluster.record({ clear: 'pod-security', node: null });
    return null;
  },
  annotate(cluster, words) {
    cluster.otherChanges.push(`annotate ${words.join(' ')}`);
    return null;
  },
  'rollout restart'(cluster, words) {
    cluster.otherChanges.push(`restart ${words.join(' ')}`);
    return null;
  },
  // The user knows what to write in the editor.
  'edit networkpolicy'(cluster, [name]) {
    if (!cluster.extraObjects.delete('networkpolicies')) return `networkpolicies "${name}" not found`;
    cluster.record({ clear: 'tied-app-crashes', node: null });
    return null;
  },
};

export function runKubectl(cluster: AdviceCluster, { positionals, values }: Line): string | null {
  const { etcd, faults, nodes } = cluster.getWorld();
  if (etcd.leader === null || faults.some(({ name }) => name === 'api-down')) return 'unable to connect to the server';
  if (nodes.some(({ alarm }) => alarm)) return 'etcdserver: mvcc: database space exceeded';
  const found = Object.entries(handlers).find(([verb]) => `${positionals.join(' ')} `.startsWith(`${verb} `));
  if (!found) throw new Error(`the search does not know kubectl ${positionals.join(' ')}`);
  const [verb, handle] = found;
  return handle(cluster, positionals.slice(verb.split(' ').length), values);
}
