import type { ActionName, StepOf } from '../../source/domain/advice/steps.ts';

const node = { name: 'oak', address: '10.0.0.1' };
const workload = { kind: 'Deployment', namespace: 'apps', name: 'web' };

/** One example of every action. */
export const stepsByAction: { readonly [Name in ActionName]: StepOf<Name> } = {
  look: { action: 'look', program: 'talos-tui', args: ['doctor'] },
  planned: { action: 'planned', program: 'kubectl', args: ['cordon', 'oak'] },
  'open plan': { action: 'open plan', args: ['apply'] },
  drain: { action: 'drain', node },
  'forfeit leadership': { action: 'forfeit leadership', node },
  'downgrade etcd': { action: 'downgrade etcd', node, verb: 'enable', to: '3.6' },
  'annotate upgrader': { action: 'annotate upgrader', kind: 'TalosUpgrade', name: 'cluster', annotation: 'a=b' },
  'label pod': { action: 'label pod', namespace: 'apps', name: 'web-1', label: 'a=b' },
  'restart system pods': { action: 'restart system pods' },
  reboot: { action: 'reboot', node },
  'force reboot': { action: 'force reboot', node },
  rollback: { action: 'rollback', node },
  defragment: { action: 'defragment', node },
  disarm: { action: 'disarm', node },
  bootstrap: { action: 'bootstrap', node },
  restart: { action: 'restart', node, service: 'kubelet' },
  wipe: { action: 'wipe', node, partition: 'EPHEMERAL', isGraceful: true },
  'remove member': { action: 'remove member', memberId: '00000000000000a3' },
  'delete node': { action: 'delete node', name: 'oak' },
  'clean up': { action: 'clean up', name: 'oak' },
  uncordon: { action: 'uncordon', name: 'oak' },
  untaint: { action: 'untaint', names: ['oak'], taints: ['gpu'] },
  snapshot: { action: 'snapshot', file: 'etcd.db' },
  restore: { action: 'restore' },
  upgrade: { action: 'upgrade', to: 'v1.13.2', node, isDryRun: true },
  'upgrade Kubernetes': { action: 'upgrade Kubernetes', to: 'v1.34.0' },
  'change extensions': { action: 'change extensions', verb: 'add', names: ['zfs'], node },
  'renew certificate': { action: 'renew certificate', role: 'os:admin' },
  'create talosconfig': { action: 'create talosconfig' },
  'set endpoints': { action: 'set endpoints', endpoints: ['10.0.0.1', '10.0.0.2'] },
  'undo rollout': { action: 'undo rollout', workload, revision: 1 },
  'set image': { action: 'set image', workload, container: 'main', image: 'web:1' },
  edit: { action: 'edit', object: workload },
  'run job': { action: 'run job', cronJob: workload },
  'allow pods': { action: 'allow pods', namespace: 'apps' },
  'recreate pod': { action: 'recreate pod', namespace: 'apps', name: 'db-0' },
};
