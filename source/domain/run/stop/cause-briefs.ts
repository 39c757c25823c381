import { joinFirst } from '../../base/count-text.ts';
import type { FindingName } from '../../cluster/status/finding-kinds.ts';
import { removedMemberKey } from '../../doctor/etcd/etcd-member.ts';
import { getConditionLabel } from '../overview/condition-text.ts';
import type { StopCause } from '../types.ts';

// Any text of the doctor may quote another program's error, so a headline is made only of the words here.

const briefsByKind: Readonly<Partial<Record<FindingName, string>>> = {
  access: 'the Talos API cannot be reached',
  'not-responding': 'Talos is not responding',
  'api-down': 'the Kubernetes API is down',
  'api-access': 'the Kubernetes API cannot be reached',
  'image-pull': 'an image cannot be pulled',
  volume: 'a volume is not ready',
  controller: 'a Talos controller fails',
  task: 'a boot task has failed',
  condition: 'Talos is not ready',
  talosconfig: 'the talosconfig does not work',
  'other-secrets': 'the talosconfig is refused',
  maintenance: 'Talos is in maintenance mode',
  stuck: 'Talos hangs',
  disk: 'a disk is failing',
  'file-system': 'a file system is damaged',
  'disk-full': 'the disk is full',
  clock: 'the clock is not in sync',
  dns: 'DNS fails',
  service: 'a Talos service is not healthy',
  extension: 'an extension is not healthy',
  'etcd-split': 'etcd has split',
  'etcd-data': 'etcd’s data is damaged',
  'etcd-peers': 'etcd cannot reach its peers',
  'etcd-alarm': 'etcd has an alarm',
  'etcd-join': 'etcd has not joined',
  'etcd-member': 'etcd is not healthy',
  'etcd-quorum': 'etcd has no quorum',
  'static-pods': 'a static pod is not ready',
  'network-pod': 'the pod network is down',
  cni: 'the pod network is down',
  kubernetes: 'Kubernetes is not ready',
  'data-unavailable': 'data is unavailable',
  'data-degraded': 'data is degraded',
  reboots: 'Talos keeps rebooting',
  hardware: 'the hardware reports errors',
  'image-damaged': 'an image is damaged',
  'network-card': 'a network card fails',
  link: 'a network link fails',
  'address-overlap': 'network addresses overlap',
  route: 'routing fails',
  kubespan: 'KubeSpan fails',
  mtu: 'the MTU does not fit',
  'virtual-ip': 'the virtual IP does not work',
  'out-of-memory': 'memory has run out',
  memory: 'memory is low',
  kernel: 'the kernel reports errors',
  setting: 'a setting does not work',
  diagnostic: 'Talos warns about its setup',
  stage: 'Talos is not fully running',
  bootstrap: 'etcd is not bootstrapped',
  'etcd-slow': 'etcd is slow',
  'etcd-leftover': 'etcd has a leftover member',
  'kubelet-certificate': 'the kubelet has no valid certificate',
  'node-condition': 'Kubernetes reports a bad node condition',
  'lost-node': 'a node is missing',
  storage: 'the storage is not healthy',
  cordon: 'scheduling is disabled',
};

interface CauseSummary {
  /** For the headline. */
  readonly brief: string;
  /** What the doctor's text adds to that. */
  readonly detail: string | null;
  /** The doctor has only the headline's words for it. */
  readonly isRepeat?: boolean;
}

const silenceLabel = getConditionLabel('does not answer');

export function summarizeCause({ kind, key, nodes, text, error, kindDetails }: StopCause): CauseSummary {
  const names = joinFirst(nodes, 2);
  const where = nodes.length > 0 ? ` on ${names}` : '';
  if (kind === 'not-responding' && nodes.length > 0) {
    const brief = `${names} ${nodes.length > 1 ? 'are' : 'is'} ${silenceLabel}`;
    return { brief, detail: kindDetails ?? text, isRepeat: text === silenceLabel };
  }
  if (key === removedMemberKey && nodes.length === 1)
    return { brief: `${names} is no longer an etcd member`, detail: null };
  const [keyType, service] = key.split(':');
  if (keyType === 'service' && (kind === 'service' || kind === 'extension'))
    return { brief: `${service} is not healthy${where}`, detail: error ? null : text };
  // Older journals do not record the kind.
  const brief = Object.entries(briefsByKind).find(([name]) => name === kind)?.[1] ?? 'a health check fails';
  return { brief: brief + where, detail: kindDetails ?? text, isRepeat: text === brief };
}
