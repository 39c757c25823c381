import { joinFirst } from '../../base/count-text.ts';
import type { FindingName } from '../../cluster/status/finding-kinds.ts';
import type { StopCause } from '../types.ts';

type Briefs = Readonly<Partial<Record<FindingName, string>>>;

/** The doctor's text for these may quote another program's error, which has no place in a headline. */
const briefsOfQuotingKinds: Briefs = {
  access: 'the Talos API cannot be reached',
  'not-responding': 'Talos is not responding',
  'api-down': 'the Kubernetes API is down',
  'api-access': 'the Kubernetes API cannot be reached',
  'image-pull': 'an image cannot be pulled',
  volume: 'a volume is not ready',
  controller: 'a Talos controller fails',
  task: 'a boot task has failed',
  condition: 'Talos is not ready',
};

const briefsByKind: Briefs = {
  ...briefsOfQuotingKinds,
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
};

export const mayQuoteError = ({ kind = '' }: StopCause): boolean => Object.hasOwn(briefsOfQuotingKinds, kind);

/** The cause in a few words. Returns null if only the doctor's own text describes it. */
export function shortenCause({ kind, nodes }: StopCause): string | null {
  const brief = Object.entries(briefsByKind).find(([name]) => name === kind)?.[1];
  if (!brief) return null;
  return nodes.length > 0 ? `${brief} on ${joinFirst(nodes, 2)}` : brief;
}
