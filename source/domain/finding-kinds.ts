import type { Health } from './health.ts';

/** Defines how a kind of finding affects health, plans and runs. `npm run docs` copies it to docs/dev/findings.md. */
export interface FindingKind<Name extends string = string> {
  /**
   * The worst health that this problem can give the cluster. `apart` changes only the doctor's exit code, and `notice`
   * is never a problem.
   */
  readonly health: Exclude<Health, 'healthy'> | 'apart' | 'notice';
  /**
   * With `guard`, a dedicated check decides, e.g. from what remains without the node. `block` blocks an upgrade, but
   * other plans only warn, because a reboot or a reset may be the fix.
   */
  readonly beforeDown: 'guard' | 'block' | 'warn' | 'ignore';
  /** `wait` delays verifying the node while it has the finding. `stop` stops the run if the finding is new. */
  readonly afterStep: 'wait' | 'stop' | 'ignore';
  /** `pause` pauses the run if the finding appears on another node. */
  readonly duringRun: 'pause' | 'ignore';
  /** The possible causes, with the most basic first. `canCause` decides each individual case. */
  readonly causes?: readonly Name[];
  /** The mildest transition in which the finding is normal. Booting includes joining etcd and restarting the kubelet. */
  readonly normalWhile?: 'reconfigured' | 'joining' | 'booting';
  /** Clusters often live with this problem for long, so it is listed last unless it causes others. */
  readonly isLasting?: true;
}

const row = <const Name extends string = never>(
  health: FindingKind['health'],
  beforeDown: FindingKind['beforeDown'],
  afterStep: FindingKind['afterStep'],
  duringRun: FindingKind['duringRun'],
  more: Pick<FindingKind<Name>, 'causes' | 'normalWhile' | 'isLasting'> = {},
): FindingKind<Name> => ({ health, beforeDown, afterStep, duringRun, ...more });

const notice = row('notice', 'ignore', 'ignore', 'ignore');
const lasting = { isLasting: true } as const;

const noAccess = ['talosconfig', 'access'] as const;
const away = [...noAccess, 'maintenance', 'other-secrets', 'stuck', 'not-responding'] as const;
const disks = ['disk', 'file-system'] as const;
const hardware = [...disks, 'hardware', 'network-card'] as const;
const resources = ['address-overlap', 'clock', 'disk-full', 'volume', 'link', 'out-of-memory', 'memory'] as const;
const basics = [...hardware, ...resources, 'kernel', 'dns', 'task', 'controller', 'diagnostic'] as const;
const start = [...basics, 'image-pull'] as const;
const etcdFaults = ['etcd-split', 'etcd-data', 'etcd-peers'] as const;
const etcd = [...etcdFaults, 'bootstrap', 'etcd-quorum', 'etcd-alarm', 'etcd-join', 'etcd-member'] as const;
const controlPlane = [...etcd, 'static-pods', 'api-down'] as const;

/** Causes are listed before their effects. The names are those used by `doctor.muted` in config.json. */
const table = {
  talosconfig: row('unknown', 'guard', 'ignore', 'ignore', lasting),
  access: row('unknown', 'guard', 'wait', 'ignore'),
  'other-secrets': row('unhealthy', 'guard', 'wait', 'pause', { causes: noAccess }),
  maintenance: row('degraded', 'guard', 'wait', 'pause', { causes: noAccess }),
  stuck: row('degraded', 'guard', 'wait', 'pause'),
  'etcd-leftover': row('degraded', 'guard', 'ignore', 'ignore'),
  'not-responding': row('unhealthy', 'guard', 'wait', 'pause', {
    causes: [...noAccess, 'stuck', 'etcd-leftover'],
  }),
  reboots: row('degraded', 'warn', 'ignore', 'pause', lasting),
  hardware: row('degraded', 'warn', 'stop', 'ignore'),
  disk: row('unhealthy', 'warn', 'stop', 'ignore'),
  'file-system': row('unhealthy', 'warn', 'stop', 'ignore', { causes: ['disk'] }),
  'network-card': row('degraded', 'warn', 'stop', 'ignore'),
  'address-overlap': row('degraded', 'warn', 'ignore', 'ignore'),
  clock: row('degraded', 'warn', 'ignore', 'ignore', { causes: ['network-card', 'link', 'dns'] }),
  'disk-full': row('degraded', 'warn', 'ignore', 'ignore', lasting),
  volume: row('degraded', 'warn', 'stop', 'ignore', { causes: ['stuck', ...disks, 'disk-full'] }),
  link: row('degraded', 'warn', 'stop', 'ignore', { causes: ['network-card'], ...lasting }),
  bond: row('degraded', 'warn', 'stop', 'ignore', { causes: ['network-card'], ...lasting }),
  dns: row('degraded', 'warn', 'ignore', 'ignore', {
    causes: ['network-card', 'address-overlap', 'link'],
    normalWhile: 'booting',
    ...lasting,
  }),
  'out-of-memory': row('degraded', 'warn', 'ignore', 'ignore'),
  memory: row('degraded', 'warn', 'ignore', 'ignore', { causes: ['out-of-memory'] }),
  kernel: row('degraded', 'warn', 'stop', 'ignore', { causes: [...hardware, 'out-of-memory'] }),
  task: row('degraded', 'warn', 'ignore', 'ignore', { causes: [...disks, 'disk-full'] }),
  setting: row('degraded', 'warn', 'ignore', 'ignore'),
  'etcd-split': row('unhealthy', 'warn', 'ignore', 'ignore'),
  'etcd-data': row('unhealthy', 'guard', 'ignore', 'ignore', { causes: [...disks, 'disk-full'] }),
  'etcd-peers': row('degraded', 'warn', 'ignore', 'ignore', {
    causes: ['etcd-split', 'etcd-data', 'network-card', 'clock', 'link', 'kubespan'],
  }),
  'image-pull': row('degraded', 'warn', 'ignore', 'ignore', {
    causes: [...hardware, 'clock', 'disk-full', 'link', 'dns'],
  }),
  controller: row('degraded', 'warn', 'ignore', 'ignore', {
    causes: [...disks, 'clock', 'disk-full', 'volume', 'link', 'dns', 'task', 'image-pull'],
    ...lasting,
  }),
  extension: row('degraded', 'warn', 'wait', 'ignore', {
    causes: ['stuck', ...disks, 'volume', 'task', 'controller', 'clock', 'link', 'dns', 'service', 'extension'],
    normalWhile: 'booting',
  }),
  'boot-default': row('degraded', 'guard', 'ignore', 'ignore'),
  'old-version': row('degraded', 'ignore', 'wait', 'ignore'),
  service: row('degraded', 'warn', 'wait', 'ignore', {
    causes: ['stuck', ...start, 'service', 'extension', 'bootstrap', ...etcdFaults, 'etcd-quorum', 'etcd-slow'],
    normalWhile: 'reconfigured',
  }),
  bootstrap: row('unhealthy', 'guard', 'wait', 'ignore'),
  'etcd-slow': row('degraded', 'warn', 'ignore', 'ignore', { causes: [...hardware, 'disk-full', 'memory'] }),
  'etcd-alarm': row('degraded', 'guard', 'ignore', 'ignore'),
  'etcd-join': row('degraded', 'guard', 'wait', 'ignore', {
    causes: [...basics, ...etcdFaults, 'image-pull', 'bootstrap', 'etcd-quorum', 'etcd-join'],
    normalWhile: 'joining',
  }),
  'etcd-member': row('degraded', 'guard', 'wait', 'pause', {
    causes: [...basics, ...etcdFaults, 'image-pull', 'service', 'etcd-quorum', ...away, 'etcd-slow'],
    normalWhile: 'joining',
  }),
  'etcd-quorum': row('unhealthy', 'guard', 'wait', 'pause', {
    causes: [...away, ...start, ...etcdFaults, 'service', 'etcd-alarm', 'etcd-join', 'etcd-member'],
  }),
  'virtual-ip': row('unhealthy', 'warn', 'ignore', 'ignore', {
    causes: ['bootstrap', 'etcd-quorum', 'link'],
  }),
  kubespan: row('degraded', 'warn', 'ignore', 'ignore', {
    causes: [...away, 'network-card', 'clock', 'link'],
    normalWhile: 'booting',
  }),
  mtu: notice,
  // No rule finds these three any more. The names are still valid in config.json.
  dhcp: notice,
  flannel: notice,
  'load-balancer': notice,
  'static-pods': row('degraded', 'warn', 'wait', 'ignore', {
    causes: [...start, ...etcd, 'service', 'etcd-slow'],
    normalWhile: 'reconfigured',
  }),
  'api-down': row('unhealthy', 'guard', 'ignore', 'ignore', {
    causes: [...etcd, 'static-pods', 'virtual-ip', 'service', ...away, 'unknown'],
  }),
  'api-access': row('degraded', 'warn', 'ignore', 'ignore', {
    causes: ['setting', ...start, ...etcd, 'static-pods', 'virtual-ip', 'api-down', 'service', 'kubelet-certificate'],
    normalWhile: 'booting',
  }),
  'kubelet-certificate': row('degraded', 'ignore', 'ignore', 'ignore', {
    causes: ['clock', 'etcd-quorum'],
    normalWhile: 'booting',
    ...lasting,
  }),
  'network-pod': row('degraded', 'warn', 'wait', 'ignore', {
    causes: [...basics, ...controlPlane, 'network-pod', 'mtu'],
    normalWhile: 'booting',
  }),
  cni: row('degraded', 'guard', 'wait', 'ignore', {
    causes: ['address-overlap', 'controller', 'image-pull', ...controlPlane, 'network-pod'],
    normalWhile: 'joining',
  }),
  kubernetes: row('degraded', 'guard', 'wait', 'ignore', {
    causes: [
      ...away,
      ...basics,
      'setting',
      'image-pull',
      'service',
      ...etcd,
      'virtual-ip',
      'static-pods',
      'network-pod',
      'api-down',
      'api-access',
      'kubespan',
    ],
    normalWhile: 'reconfigured',
  }),
  'system-pod': row('degraded', 'warn', 'wait', 'ignore', {
    causes: [...basics, ...controlPlane, 'network-pod', 'cni', 'kubernetes', 'pod-security', 'mtu'],
    normalWhile: 'booting',
  }),
  'node-condition': row('degraded', 'warn', 'ignore', 'ignore', { normalWhile: 'booting' }),
  condition: row('degraded', 'block', 'wait', 'ignore', {
    causes: [
      'stuck',
      ...basics,
      'setting',
      'image-pull',
      'extension',
      'service',
      ...etcd,
      'static-pods',
      'cni',
      'kubernetes',
      'stage',
    ],
    normalWhile: 'reconfigured',
  }),
  stage: row('degraded', 'block', 'wait', 'ignore', {
    causes: [...start, 'extension', 'service', ...etcd, 'static-pods', 'kubernetes', 'cni'],
    normalWhile: 'reconfigured',
  }),
  diagnostic: row('degraded', 'warn', 'ignore', 'ignore', { causes: ['clock', 'dns'] }),
  driver: row('degraded', 'warn', 'stop', 'ignore'),
  'log-errors': notice,
  storage: row('degraded', 'guard', 'ignore', 'ignore'),
  events: row('degraded', 'ignore', 'ignore', 'ignore'),
  pods: row('degraded', 'warn', 'ignore', 'ignore'),
  'two-nodes': row('degraded', 'guard', 'ignore', 'ignore', lasting),
  'lost-node': row('degraded', 'guard', 'ignore', 'ignore'),
  'pod-security': row('degraded', 'ignore', 'ignore', 'ignore', lasting),
  // This kind has no causes, so that neither a muted cause nor a restart hides it.
  'data-unavailable': row('unhealthy', 'guard', 'ignore', 'ignore'),
  'data-degraded': row('degraded', 'guard', 'ignore', 'ignore', { causes: away }),
  unknown: row('unknown', 'guard', 'wait', 'ignore', {
    causes: [...away, ...start, ...etcdFaults, 'service', 'etcd-join', 'etcd-member'],
    normalWhile: 'booting',
  }),
  unexplained: row('degraded', 'guard', 'wait', 'ignore'),
  application: row('apart', 'ignore', 'ignore', 'ignore'),
  cordon: row('notice', 'ignore', 'ignore', 'pause'),
  withdrawn: notice,
  unsupported: notice,
  behind: notice,
};

export type FindingName = keyof typeof table;

/** The type also checks that every cause has a row. */
export const findingKinds: Readonly<Record<FindingName, FindingKind<FindingName>>> = table;

export const findingNames = Object.keys(table) as [FindingName, ...FindingName[]];

interface Classified {
  readonly name: FindingName;
  readonly gravity: 'bad' | 'warning' | 'notice';
}

/** A problem means that something does not work or is about to fail. Every other finding is a notice. */
export const isProblem = ({ name, gravity }: Classified): boolean =>
  gravity !== 'notice' && findingKinds[name].health !== 'notice';

/** Returns true if an application fails while the cluster itself may be fine. */
export const isApart = ({ name }: Pick<Classified, 'name'>): boolean => findingKinds[name].health === 'apart';

/** Returns the best health that a cluster with this finding can have. A warning only degrades it. */
export function healthWith({ name, gravity }: Classified): Health {
  const { health } = findingKinds[name];
  if (gravity === 'notice' || health === 'notice' || health === 'apart') return 'healthy';
  return gravity === 'warning' && name !== 'unknown' ? 'degraded' : health;
}
