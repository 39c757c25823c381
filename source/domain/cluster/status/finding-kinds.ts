import type { FindingKindRules, FindingTrait } from './finding-kind-rules.ts';
import type { Health } from './health.ts';

const defineKind = <const Name extends string = never>(
  health: FindingKindRules['health'],
  beforeDown: FindingKindRules['beforeDown'],
  afterStep: FindingKindRules['afterStep'],
  duringRun: FindingKindRules['duringRun'],
  more: Omit<FindingKindRules<Name>, 'health' | 'beforeDown' | 'afterStep' | 'duringRun'> = {},
): FindingKindRules<Name> => ({ health, beforeDown, afterStep, duringRun, ...more });

const noticeKind = defineKind('notice', 'ignore', 'ignore', 'ignore');

const accessCauses = ['talosconfig', 'access'] as const;
const nodeDownCauses = [...accessCauses, 'maintenance', 'other-secrets', 'stuck', 'not-responding'] as const;
const diskCauses = ['disk', 'file-system'] as const;
const hardwareCauses = [...diskCauses, 'hardware', 'network-card'] as const;
const etcdFaultCauses = ['etcd-split', 'etcd-data', 'etcd-peers'] as const;

/** What a node needs, from the bottom up. The lowest broken rung is the problem, and what fails above it its effect. */
const ladder = {
  link: ['network-card', 'link'],
  address: ['address-overlap'],
  route: ['route'],
  names: ['dns'],
  time: ['clock'],
  disks: ['image-damaged', ...diskCauses, 'hardware', 'disk-full', 'volume', 'out-of-memory', 'memory', 'kernel'],
  runtime: ['task', 'controller', 'diagnostic', 'image-pull'],
  kubelet: ['extension', 'service'],
  etcd: [...etcdFaultCauses, 'bootstrap', 'etcd-quorum', 'etcd-alarm', 'etcd-join', 'etcd-member'],
  'control plane': ['static-pods', 'api-down'],
  conditions: ['network-pod', 'cni', 'kubernetes', 'node-condition'],
  pods: [],
} as const;

const below = (rung: keyof typeof ladder) => Object.values(ladder).slice(0, Object.keys(ladder).indexOf(rung)).flat();

/** Causes are listed before their effects. The names are those used by `doctor.muted` in config.json. */
const rulesByName = {
  talosconfig: defineKind('unknown', 'guard', 'ignore', 'ignore', {
    brief: 'the talosconfig does not work',
    traits: [
      'self-reported',
      'lasting',
      'names no setting',
      'not from changes',
      'outlasts rollback',
      'not in timeline',
    ],
    detailsLabel: 'error',
  }),
  access: defineKind('unknown', 'guard', 'wait', 'ignore', {
    brief: 'the Talos API cannot be reached',
    traits: ['self-reported', 'outlasts rollback', 'not in timeline'],
    detailsLabel: 'error',
  }),
  'other-secrets': defineKind('unhealthy', 'guard', 'wait', 'pause', {
    label: 'foreign secrets',
    brief: 'the talosconfig is refused',
    causes: accessCauses,
    traits: ['self-reported', 'refusal', 'outlasts rollback'],
  }),
  maintenance: defineKind('degraded', 'guard', 'wait', 'pause', {
    brief: 'Talos is in maintenance mode',
    causes: accessCauses,
    traits: ['self-reported', 'stops pods', 'refusal', 'outlasts rollback'],
  }),
  stuck: defineKind('degraded', 'guard', 'wait', 'pause', {
    brief: 'Talos hangs',
    traits: ['self-reported', 'dated'],
    tab: 'events',
    log: 'kernel',
  }),
  'etcd-leftover': defineKind('degraded', 'guard', 'ignore', 'ignore', {
    brief: 'etcd has a leftover member',
    traits: ['self-reported', 'etcd', 'outlasts rollback'],
    tab: 'etcd',
    log: 'etcd',
  }),
  'not-responding': defineKind('unhealthy', 'guard', 'wait', 'pause', {
    brief: 'Talos is not responding',
    traits: ['self-reported', 'dated', 'stops pods', 'outlasts rollback', 'not in timeline'],
    causes: [...accessCauses, 'stuck', 'etcd-leftover'],
    detailsLabel: 'error',
  }),
  reboots: defineKind('degraded', 'warn', 'ignore', 'pause', {
    label: 'keeps rebooting',
    brief: 'Talos keeps rebooting',
    traits: ['lasting', 'names no setting', 'from drivers'],
    log: 'kernel',
  }),
  hardware: defineKind('degraded', 'warn', 'stop', 'ignore', {
    label: 'hardware errors',
    brief: 'the hardware reports errors',
    traits: ['one-off', 'logged once', 'machine fault', 'names no setting', 'needs no comparison', 'not from settings'],
  }),
  disk: defineKind('unhealthy', 'warn', 'stop', 'ignore', {
    label: 'disk errors',
    brief: 'a disk is failing',
    tab: 'disks',
    traits: ['machine fault', 'crashes programs', 'names no setting', 'needs no comparison', 'not from changes'],
    readings: ['diskHealth'],
    errors: 'disk',
    nodeCondition: 'DiskPressure',
  }),
  'file-system': defineKind('unhealthy', 'warn', 'stop', 'ignore', {
    label: 'filesystem error',
    brief: 'a file system is damaged',
    causes: ['disk'],
    traits: ['machine fault', 'crashes programs', 'names no setting', 'needs no comparison', 'not from settings'],
    errors: 'disk',
    nodeCondition: 'DiskPressure',
  }),
  'image-damaged': defineKind('degraded', 'warn', 'ignore', 'ignore', {
    label: 'damaged image',
    brief: 'an image is damaged',
    causes: diskCauses,
    tab: 'containers',
    traits: ['not from changes'],
  }),
  'network-card': defineKind('degraded', 'warn', 'stop', 'ignore', {
    label: 'NIC errors',
    brief: 'a network card fails',
    traits: ['one-off', 'machine fault', 'not from settings', 'from drivers'],
    tab: 'network',
    errors: 'network',
  }),
  'address-overlap': defineKind('degraded', 'warn', 'ignore', 'ignore', {
    label: 'address overlap',
    brief: 'network addresses overlap',
    traits: ['network setting'],
  }),
  route: defineKind('degraded', 'warn', 'ignore', 'ignore', {
    label: 'routing problem',
    brief: 'routing fails',
    causes: ladder.link,
    normalWhile: 'booting',
    tab: 'network',
    log: 'controller-runtime',
    readings: ['routes'],
    errors: 'network',
    nodeCondition: 'NetworkUnavailable',
  }),
  clock: defineKind('degraded', 'warn', 'ignore', 'ignore', {
    label: 'clock problem',
    brief: 'the clock is not in sync',
    causes: below('time'),
    traits: ['self-reported', 'outlasts rollback'],
    tab: 'network',
    log: 'controller-runtime',
    readings: ['timeStatus', 'timeCheck'],
    errors: 'clock',
  }),
  'disk-full': defineKind('degraded', 'warn', 'ignore', 'ignore', {
    label: 'low disk space',
    brief: 'the disk is full',
    traits: [
      'lasting',
      'machine fault',
      'crashes programs',
      'names no setting',
      'needs no comparison',
      'not from changes',
      'outlasts rollback',
    ],
    tab: 'disks',
    readings: ['mounts'],
    detailsLabel: 'size',
    errors: 'no space',
    nodeCondition: 'DiskPressure',
  }),
  volume: defineKind('degraded', 'warn', 'stop', 'ignore', {
    label: 'volume problem',
    brief: 'a volume is not ready',
    causes: ['stuck', ...diskCauses, 'disk-full'],
    tab: 'disks',
    traits: ['machine fault'],
    log: 'controller-runtime',
    readings: ['volumes'],
  }),
  link: defineKind('degraded', 'warn', 'stop', 'ignore', {
    label: 'link problem',
    brief: 'a network link fails',
    causes: ['network-card'],
    traits: ['lasting', 'machine fault', 'from drivers'],
    tab: 'network',
    log: 'controller-runtime',
    readings: ['links', 'wantedLinks'],
    errors: 'network',
    nodeCondition: 'NetworkUnavailable',
  }),
  bond: defineKind('degraded', 'warn', 'stop', 'ignore', {
    label: 'bond problem',
    causes: ['network-card'],
    traits: ['lasting', 'machine fault'],
    tab: 'network',
    log: 'controller-runtime',
    readings: ['links'],
  }),
  dns: defineKind('degraded', 'warn', 'ignore', 'ignore', {
    label: 'DNS problem',
    brief: 'DNS fails',
    causes: below('names'),
    normalWhile: 'booting',
    traits: ['lasting', 'machine fault'],
    tab: 'network',
    log: 'controller-runtime',
    readings: ['nameServers'],
    errors: 'lookup',
  }),
  'out-of-memory': defineKind('degraded', 'warn', 'ignore', 'ignore', {
    label: 'out of memory',
    brief: 'memory has run out',
    traits: ['one-off', 'machine fault', 'crashes programs', 'names no setting', 'not from settings'],
    tab: 'processes',
    log: 'kernel',
    readings: ['memoryActions'],
    errors: 'memory',
    nodeCondition: 'MemoryPressure',
  }),
  memory: defineKind('degraded', 'warn', 'ignore', 'ignore', {
    label: 'low memory',
    brief: 'memory is low',
    causes: ['out-of-memory'],
    tab: 'processes',
    traits: ['crashes programs', 'names no setting', 'needs no comparison', 'not from settings'],
    log: 'kernel',
    detailsLabel: 'size',
    errors: 'memory',
    nodeCondition: 'MemoryPressure',
  }),
  kernel: defineKind('degraded', 'warn', 'stop', 'ignore', {
    label: 'kernel errors',
    brief: 'the kernel reports errors',
    traits: ['one-off', 'logged once', 'machine fault', 'from drivers'],
    causes: [...hardwareCauses, 'out-of-memory'],
  }),
  task: defineKind('degraded', 'warn', 'ignore', 'ignore', {
    brief: 'a boot task has failed',
    causes: [...diskCauses, 'disk-full'],
    log: 'kernel',
  }),
  setting: defineKind('degraded', 'warn', 'ignore', 'ignore', {
    brief: 'a setting does not work',
    traits: ['network setting', 'needs no comparison'],
    log: 'controller-runtime',
  }),
  'etcd-split': defineKind('unhealthy', 'warn', 'ignore', 'ignore', {
    brief: 'etcd has split',
    tab: 'etcd',
    traits: ['etcd', 'outlasts rollback'],
    log: 'etcd',
  }),
  'etcd-data': defineKind('unhealthy', 'guard', 'ignore', 'ignore', {
    brief: 'etcd cannot use its data',
    causes: [...diskCauses, 'disk-full'],
    tab: 'etcd',
    traits: ['etcd', 'needs no comparison', 'outlasts rollback'],
    log: 'etcd',
  }),
  'etcd-peers': defineKind('degraded', 'warn', 'ignore', 'ignore', {
    brief: 'etcd cannot reach its peers',
    causes: ['etcd-split', 'etcd-data', ...below('disks'), 'kubespan'],
    tab: 'etcd',
    traits: ['etcd'],
    log: 'etcd',
  }),
  'image-pull': defineKind('degraded', 'warn', 'ignore', 'ignore', {
    label: 'image pull fails',
    brief: 'an image cannot be pulled',
    causes: [...below('disks'), 'image-damaged', ...hardwareCauses, 'disk-full'],
  }),
  controller: defineKind('degraded', 'warn', 'ignore', 'ignore', {
    brief: 'a Talos controller fails',
    causes: [...below('disks'), ...diskCauses, 'disk-full', 'volume', 'task', 'image-pull'],
    traits: ['lasting'],
    log: 'controller-runtime',
  }),
  extension: defineKind('degraded', 'warn', 'wait', 'ignore', {
    brief: 'an extension is not healthy',
    causes: ['stuck', ...below('etcd')],
    normalWhile: 'booting',
    traits: ['self-reported'],
    log: 'kernel',
  }),
  'boot-default': defineKind('degraded', 'guard', 'ignore', 'ignore', {
    traits: ['needs no comparison', 'vague'],
    readings: ['defaultEntry'],
  }),
  'old-version': defineKind('degraded', 'ignore', 'wait', 'ignore', {
    tab: 'events',
    traits: ['needs no comparison', 'vague'],
  }),
  service: defineKind('degraded', 'warn', 'wait', 'ignore', {
    brief: 'a Talos service is not healthy',
    causes: ['stuck', ...below('etcd'), 'bootstrap', ...etcdFaultCauses, 'etcd-quorum', 'etcd-slow'],
    normalWhile: 'reconfigured',
    traits: ['self-reported'],
  }),
  bootstrap: defineKind('unhealthy', 'guard', 'wait', 'ignore', {
    brief: 'etcd is not bootstrapped',
    causes: ['clock', 'image-pull'],
    traits: ['self-reported'],
    tab: 'etcd',
  }),
  'etcd-slow': defineKind('degraded', 'warn', 'ignore', 'ignore', {
    label: 'etcd is slow',
    brief: 'etcd is slow',
    causes: [...hardwareCauses, 'disk-full', 'memory'],
    traits: ['etcd', 'needs no comparison'],
    log: 'etcd',
    readings: ['etcdLog'],
  }),
  'etcd-space': defineKind('degraded', 'ignore', 'ignore', 'ignore', {
    label: 'etcd nearly full',
    traits: ['alone', 'lasting', 'marks rows', 'etcd', 'machine fault'],
    tab: 'etcd',
    log: 'etcd',
    readings: ['processes'],
    detailsLabel: 'size',
  }),
  'etcd-alarm': defineKind('degraded', 'guard', 'ignore', 'ignore', {
    label: 'etcd alarm',
    brief: 'etcd has an alarm',
    tab: 'etcd',
    traits: ['etcd', 'needs no comparison', 'outlasts rollback'],
    log: 'etcd',
  }),
  'etcd-join': defineKind('degraded', 'guard', 'wait', 'ignore', {
    brief: 'etcd has not joined',
    causes: [...below('kubelet'), ...etcdFaultCauses, 'bootstrap', 'etcd-quorum', 'etcd-join'],
    normalWhile: 'joining',
    traits: ['self-reported', 'etcd'],
    log: 'etcd',
  }),
  'etcd-member': defineKind('degraded', 'guard', 'wait', 'pause', {
    brief: 'etcd is not healthy',
    causes: [...below('kubelet'), ...etcdFaultCauses, 'service', 'etcd-quorum', ...nodeDownCauses, 'etcd-slow'],
    normalWhile: 'joining',
    traits: ['self-reported', 'etcd'],
    log: 'etcd',
  }),
  'etcd-quorum': defineKind('unhealthy', 'guard', 'wait', 'pause', {
    brief: 'etcd has no quorum',
    causes: [...nodeDownCauses, ...below('control plane')],
    traits: ['self-reported', 'etcd', 'not in timeline'],
    tab: 'etcd',
    log: 'etcd',
  }),
  'virtual-ip': defineKind('unhealthy', 'warn', 'ignore', 'ignore', {
    brief: 'the virtual IP does not work',
    traits: ['indirect', 'network setting'],
    causes: ['bootstrap', 'etcd-quorum', 'link'],
    tab: 'network',
    log: 'controller-runtime',
    readings: ['addresses'],
  }),
  kubespan: defineKind('degraded', 'warn', 'ignore', 'ignore', {
    label: 'KubeSpan problem',
    brief: 'KubeSpan fails',
    traits: ['indirect'],
    causes: [...nodeDownCauses, ...below('disks')],
    normalWhile: 'booting',
    tab: 'network',
    log: 'controller-runtime',
  }),
  mtu: defineKind('notice', 'ignore', 'ignore', 'ignore', {
    brief: 'the MTU does not fit',
    traits: ['alone'],
    tab: 'network',
  }),
  // No check produces these two any more. They stay because config.json may still name them.
  dhcp: noticeKind,
  flannel: noticeKind,
  'static-pods': defineKind('degraded', 'warn', 'wait', 'ignore', {
    label: 'static pod down',
    brief: 'a static pod is not ready',
    causes: ['stuck', ...below('control plane'), 'etcd-slow'],
    normalWhile: 'reconfigured',
    traits: ['self-reported'],
    tab: 'containers',
    readings: ['staticPods', 'pods'],
  }),
  'api-down': defineKind('unhealthy', 'guard', 'ignore', 'ignore', {
    brief: 'the Kubernetes API is down',
    traits: ['self-reported', 'indirect', 'echo'],
    causes: [...ladder.etcd, 'static-pods', 'virtual-ip', 'service', ...nodeDownCauses, 'unknown'],
    tab: 'containers',
  }),
  'no-component': defineKind('unhealthy', 'warn', 'ignore', 'ignore', {
    traits: ['indirect'],
    tab: 'containers',
    readings: ['staticPods'],
  }),
  'api-access': defineKind('degraded', 'warn', 'ignore', 'ignore', {
    label: 'no API access',
    brief: 'the Kubernetes API cannot be reached',
    traits: ['echo'],
    causes: ['setting', ...below('control plane'), 'virtual-ip', ...ladder['control plane'], 'kubelet-certificate'],
    normalWhile: 'booting',
  }),
  'kubelet-certificate': defineKind('degraded', 'ignore', 'ignore', 'ignore', {
    label: 'no kubelet cert',
    brief: 'the kubelet has no valid certificate',
    causes: ['clock', 'etcd-quorum'],
    normalWhile: 'booting',
    traits: ['lasting'],
    readings: ['diagnostics'],
  }),
  'network-pod': defineKind('degraded', 'warn', 'wait', 'ignore', {
    label: 'network pod down',
    brief: 'the pod network is down',
    traits: ['pod network', 'stops pods'],
    causes: [...below('conditions'), 'network-pod', 'mtu'],
    normalWhile: 'booting',
    readings: ['pods'],
    nodeCondition: 'NetworkUnavailable',
  }),
  cni: defineKind('degraded', 'guard', 'wait', 'ignore', {
    label: 'no pod network',
    brief: 'the pod network is down',
    traits: ['self-reported', 'pod network', 'stops pods'],
    causes: [...below('conditions'), 'network-pod'],
    normalWhile: 'joining',
    nodeCondition: 'NetworkUnavailable',
  }),
  kubernetes: defineKind('degraded', 'guard', 'wait', 'ignore', {
    label: 'NotReady',
    brief: 'Kubernetes is not ready',
    causes: [
      ...nodeDownCauses,
      'setting',
      ...below('conditions'),
      'virtual-ip',
      'network-pod',
      'api-access',
      'kubespan',
    ],
    normalWhile: 'reconfigured',
    traits: ['self-reported', 'stops pods'],
  }),
  'pods-unreachable': defineKind('degraded', 'warn', 'ignore', 'ignore', {
    label: 'pods unreachable',
    causes: [...below('names'), 'kubespan', 'network-pod', 'cni'],
  }),
  'system-pod': defineKind('degraded', 'warn', 'wait', 'ignore', {
    label: 'system pod fails',
    traits: ['pod network'],
    causes: [...below('pods'), 'pod-security', 'mtu'],
    normalWhile: 'booting',
    readings: ['pods'],
  }),
  'node-condition': defineKind('degraded', 'warn', 'ignore', 'ignore', {
    brief: 'Kubernetes reports a bad node condition',
    causes: below('pods'),
    normalWhile: 'booting',
  }),
  condition: defineKind('degraded', 'block', 'wait', 'ignore', {
    brief: 'Talos is not ready',
    traits: ['self-reported', 'echo', 'pod network'],
    causes: ['stuck', 'setting', ...below('pods'), 'stage'],
    normalWhile: 'reconfigured',
  }),
  stage: defineKind('degraded', 'block', 'wait', 'ignore', {
    brief: 'Talos is not fully running',
    causes: below('pods'),
    normalWhile: 'reconfigured',
    traits: ['self-reported'],
    tab: 'events',
    log: 'kernel',
  }),
  diagnostic: defineKind('degraded', 'warn', 'ignore', 'ignore', {
    label: 'Talos warning',
    brief: 'Talos warns about its setup',
    causes: ['clock', 'dns'],
  }),
  raid: defineKind('degraded', 'warn', 'ignore', 'ignore', {
    label: 'RAID degraded',
    causes: ['disk'],
    normalWhile: 'booting',
    traits: ['alone', 'lasting', 'machine fault', 'names no setting', 'needs no comparison', 'not from changes'],
    tab: 'disks',
    log: 'kernel',
  }),
  bgp: defineKind('degraded', 'warn', 'ignore', 'ignore', {
    label: 'BGP session down',
    causes: [...below('names'), 'setting'],
    normalWhile: 'booting',
    traits: ['alone'],
    tab: 'network',
    log: 'controller-runtime',
  }),
  'talos-container': defineKind('degraded', 'ignore', 'ignore', 'ignore', {
    label: 'container fails',
    causes: below('runtime'),
    normalWhile: 'booting',
    traits: ['alone'],
    tab: 'containers',
  }),
  'virtual-machine': defineKind('degraded', 'ignore', 'ignore', 'ignore', {
    label: 'VM is down',
    causes: [...below('runtime'), 'extension'],
    normalWhile: 'booting',
    traits: ['alone'],
    tab: 'containers',
    log: 'controller-runtime',
  }),
  driver: defineKind('degraded', 'warn', 'stop', 'ignore', {
    label: 'driver failed',
    traits: ['logged once', 'machine fault', 'from drivers'],
  }),
  'log-errors': defineKind('degraded', 'ignore', 'ignore', 'ignore', { traits: ['alone', 'lasting'] }),
  cpu: defineKind('degraded', 'ignore', 'ignore', 'ignore', { traits: ['alone', 'lasting'], readings: ['processes'] }),
  storage: defineKind('degraded', 'guard', 'ignore', 'ignore', { brief: 'the storage is not healthy' }),
  'load-balancer': defineKind('degraded', 'ignore', 'ignore', 'ignore', {
    traits: ['alone', 'not from changes'],
    tab: 'network',
  }),
  events: defineKind('degraded', 'ignore', 'ignore', 'ignore', { traits: ['alone', 'not from changes'] }),
  pods: defineKind('degraded', 'warn', 'ignore', 'ignore', {
    causes: [...nodeDownCauses, ...below('pods')],
    tab: 'containers',
  }),
  'two-nodes': defineKind('degraded', 'guard', 'ignore', 'ignore', { label: 'duplicate Node', traits: ['lasting'] }),
  taint: defineKind('degraded', 'ignore', 'ignore', 'ignore', { causes: ['two-nodes', 'network-pod', 'cni'] }),
  device: defineKind('degraded', 'ignore', 'ignore', 'ignore', { causes: ['driver'] }),
  'lost-node': defineKind('degraded', 'guard', 'ignore', 'ignore', {
    brief: 'a node is missing',
    traits: ['self-reported', 'not from changes'],
  }),
  'pod-security': defineKind('degraded', 'ignore', 'ignore', 'ignore', { traits: ['lasting', 'not from changes'] }),
  // This kind has no causes, so that neither a muted cause nor a restart hides it.
  'data-unavailable': defineKind('unhealthy', 'guard', 'ignore', 'ignore', { brief: 'data is unavailable' }),
  'data-degraded': defineKind('degraded', 'guard', 'ignore', 'ignore', {
    brief: 'data is degraded',
    traits: ['indirect', 'needs no comparison'],
    causes: nodeDownCauses,
  }),
  unknown: defineKind('unknown', 'guard', 'wait', 'ignore', {
    traits: ['indirect', 'needs no comparison', 'vague', 'not in timeline'],
    causes: [...nodeDownCauses, ...below('control plane')],
    normalWhile: 'booting',
  }),
  unexplained: defineKind('degraded', 'guard', 'wait', 'ignore', {
    traits: ['self-reported', 'vague', 'not in timeline'],
  }),
  application: defineKind('apart', 'ignore', 'ignore', 'ignore', {
    causes: [...nodeDownCauses, ...below('pods'), 'pods-unreachable'],
    traits: ['alone', 'not from settings'],
    tab: 'containers',
  }),
  'upgrade-stuck': defineKind('degraded', 'warn', 'ignore', 'ignore', { traits: ['alone', 'not from changes'] }),
  'released-pod': defineKind('degraded', 'warn', 'ignore', 'ignore', { traits: ['alone'] }),
  cordon: defineKind('notice', 'ignore', 'ignore', 'pause', {
    brief: 'scheduling is disabled',
    traits: ['needs no comparison'],
  }),
  'drain-leftover': defineKind('notice', 'ignore', 'ignore', 'ignore', { traits: ['alone'] }),
  withdrawn: noticeKind,
  unsupported: noticeKind,
  behind: noticeKind,
};

export type FindingName = keyof typeof rulesByName;

/** The type also checks that every cause has a row. */
export const findingRulesByName: Readonly<Record<FindingName, FindingKindRules<FindingName>>> = rulesByName;

export const hasTrait = (name: FindingName, trait: FindingTrait): boolean =>
  findingRulesByName[name].traits?.includes(trait) === true;

export const findingNames = Object.keys(rulesByName) as [FindingName, ...FindingName[]];

const statusKinds = findingNames.filter((name) => name === 'unknown' || hasTrait(name, 'self-reported'));
/** What can explain a status that no finding carries, the best first. The etcd of a silent node is silent too. */
export const statusCauses: Readonly<Record<'node' | 'etcd', readonly FindingName[]>> = {
  node: statusKinds,
  etcd: [...ladder.etcd, 'etcd-leftover', 'etcd-slow', ...statusKinds],
};

interface ClassifiedFinding {
  readonly name: FindingName;
  readonly severity: 'bad' | 'warning' | 'notice';
}

/** A problem means that something does not work or is about to fail. Every other finding is a notice. */
export const isProblemFinding = ({ name, severity }: ClassifiedFinding): boolean =>
  severity !== 'notice' && findingRulesByName[name].health !== 'notice';

/** Returns true if an application fails while the cluster itself may be fine. */
export const isApplicationFinding = ({ name }: Pick<ClassifiedFinding, 'name'>): boolean =>
  findingRulesByName[name].health === 'apart';

/** Returns the best health that a cluster with this finding can have. A warning only degrades it. */
export function getImpliedHealth({ name, severity }: ClassifiedFinding): Health {
  const { health } = findingRulesByName[name];
  if (severity === 'notice' || health === 'notice' || health === 'apart') return 'healthy';
  return severity === 'warning' && name !== 'unknown' ? 'degraded' : health;
}
