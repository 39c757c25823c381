const storageFaultsByName = {
  'last-replica': { where: 'node', seen: 'The node has the only good replica of a Longhorn volume.' },
  'volume-faulted': { where: 'cluster', seen: 'A Longhorn volume has no good replica.' },
  'rebuild-hangs': { where: 'either', seen: 'Longhorn never finishes rebuilding a replica on the node.' },
  'single-database': { where: 'node', seen: 'The node runs a database that has only one instance.' },
  'ceph-unavailable': { where: 'cluster', seen: 'Some of the data in Ceph cannot be read.' },
  'storage-forbidden': {
    where: 'cluster',
    seen: 'Kubernetes refuses to list the objects of the storage systems.',
  },
  'volume-never-detaches': {
    where: 'cluster',
    seen: 'A Ceph volume stays attached after its pod is evicted.',
  },
} as const;

/**
 * `where` is the scope: one `node` (by default the scenario's last), the whole `cluster`, or `either` (by default the
 * cluster). `seen` is one sentence that describes what the user will see.
 */
export const faultsByName = {
  'node-down': { where: 'node', seen: 'The node cannot be reached: no route to host.' },
  'node-refused': { where: 'node', seen: 'The node refuses connections.' },
  'node-blackholed': { where: 'node', seen: 'The node swallows packets: every call to it times out.' },
  'service-failed': { where: 'node', seen: 'The kubelet has failed, and the node is not ready.' },
  'etcd-alarm': { where: 'node', seen: 'etcd raises the alarm NOSPACE.' },
  'etcd-learner': { where: 'node', seen: 'The etcd member is a learner without a vote.' },
  cordoned: { where: 'node', seen: 'The node is unschedulable in Kubernetes.' },
  'not-ready': { where: 'node', seen: 'The node is NotReady in Kubernetes.' },
  booting: { where: 'node', seen: 'The node has just rebooted and is still booting.' },
  rebooting: { where: 'node', seen: 'The node reboots: it goes, boots and is back after 32 seconds.' },
  budget: { where: 'node', seen: 'A disruption budget blocks the eviction of a pod.' },
  'certificate-expired': { where: 'cluster', seen: 'The client certificate has expired: no node responds.' },
  'certificate-ends-soon': { where: 'cluster', seen: 'The client certificate expires in 12 days.' },
  'role-operator': { where: 'cluster', seen: 'The talosconfig has the role os:operator only.' },
  'role-reader': { where: 'cluster', seen: 'The talosconfig has the role os:reader only.' },
  'api-down': { where: 'cluster', seen: 'The Kubernetes API cannot be reached from here.' },
  'endpoint-dead': { where: 'either', seen: 'The endpoint refuses talosctl.' },
  garbage: { where: 'either', seen: 'Answers and logs carry control bytes, broken JSON and hostile names.' },
  hang: { where: 'either', seen: 'talosctl never responds and ignores SIGTERM.' },
  half: { where: 'either', seen: 'talosctl prints half of its output, then fails.' },
  'log-flood': { where: 'node', seen: 'The kubelet writes thousands of log lines a second.' },
  'log-cut': { where: 'either', seen: 'Every log that is followed breaks off after 1 to 10 seconds.' },
  'log-stall': { where: 'node', seen: 'A log line of 64 KiB stalls the kubelet log.' },
  'etcd-behind': { where: 'node', seen: 'The etcd member is far behind the others.' },
  'disk-full': { where: 'node', seen: 'The disk for /var is nearly full.' },
  'own-build': { where: 'node', seen: 'The node has extensions, but no schematic of the factory.' },
  'secure-boot': { where: 'node', seen: 'The node has booted with secure boot.' },
  grub: { where: 'node', seen: 'GRUB boots the node, with kernel arguments of its own.' },
  'pull-fails': { where: 'node', seen: 'No installer image can be pulled on the node.' },
  'etcd-lost': { where: 'node', seen: 'The etcd member of the node is no longer in the cluster.' },
  'upgrade-pull-fails': { where: 'node', seen: 'An upgrade cannot pull its image.' },
  'upgrade-install-fails': { where: 'node', seen: 'An upgrade finds no space left to install.' },
  'upgrade-drain-blocked': { where: 'node', seen: 'A drain waits for a pod that cannot be evicted.' },
  'upgrade-never-comes-back': { where: 'node', seen: 'The node does not come back from a reboot.' },
  'upgrade-rolls-back': { where: 'node', seen: 'After an upgrade the old version boots.' },
  'upgrade-panics': {
    where: 'node',
    seen: 'The old version is booted by hand; the broken one stays the default.',
  },
  'upgrade-not-ready-after': { where: 'node', seen: 'After a reboot the kubelet fails.' },
  'upgrade-breaks-network': {
    where: 'node',
    seen: 'On a new version of Talos, the pod of the CNI keeps crashing.',
  },
  'upgrade-etcd-lost': { where: 'node', seen: 'The etcd member is lost in a reboot.' },
  'upgrade-hangs': { where: 'node', seen: 'talosctl hangs in the reboot, though the node is fine.' },
  'upgrade-other-dies': { where: 'node', seen: 'The node dies while another one is upgraded.' },
  'upgrade-output-cut': { where: 'node', seen: 'The output of talosctl breaks off in the reboot.' },
  'service-fails': { where: 'node', seen: 'A service that is started or restarted fails at once.' },
  'defrag-fails': { where: 'node', seen: 'etcd cannot be defragmented.' },
  'snapshot-fails': { where: 'node', seen: 'An etcd snapshot breaks off.' },
  'support-fails': { where: 'node', seen: 'A support bundle lacks the logs of the node’s services.' },
  'powered-off': { where: 'node', seen: 'The node is switched off; when this ends, it boots.' },
  maintenance: { where: 'node', seen: 'The node awaits a configuration; when this ends, it boots.' },
  'shutting-down': { where: 'node', seen: 'The node is on its way down for a shutdown.' },
  resetting: { where: 'node', seen: 'The node is being reset.' },
  'shutdown-hangs': { where: 'node', seen: 'A shutdown never comes to its end: the node stays up.' },
  'reboot-fails': { where: 'node', seen: 'A reboot never comes to its end: the node stays up.' },
  'reset-fails': { where: 'node', seen: 'A reset cannot wipe the disk: the node stays up without services.' },
  'request-pending': {
    where: 'node',
    seen: 'Talos warns: nobody approves the certificate that the kubelet asks for.',
  },
  'other-cluster': { where: 'node', seen: 'The node has the secrets of another cluster.' },
  'clock-off': {
    where: 'node',
    seen: 'The clock of the node is 3 hours late, and it cannot be bootstrapped.',
  },
  'install-fails': {
    where: 'node',
    seen: 'A first installation fails: the node awaits a configuration again.',
  },
  'install-disk-gone': { where: 'node', seen: 'The disk is gone when Talos is to be installed on it.' },
  'bootstrapped-before': {
    where: 'node',
    seen: 'Somebody else bootstraps the cluster, on this node, just before you do.',
  },
  'apply-refused': { where: 'node', seen: 'The node refuses every configuration.' },
  'apply-forbidden': {
    where: 'node',
    seen: 'The platform owns the configuration, so the node refuses another.',
  },
  'kubernetes-too-old': {
    where: 'node',
    seen: 'Kubernetes is too old for this Talos: the node refuses new images.',
  },
  'kubernetes-unpublished': { where: 'node', seen: 'The node finds no newer image of Kubernetes.' },
  'kubelet-hangs': { where: 'node', seen: 'The next new kubelet hangs until the node reboots.' },
  'api-server-never-serves': {
    where: 'either',
    seen: 'A changed API server is “ready”, never serves, and keeps exiting.',
  },
  'api-server-crashes': { where: 'node', seen: 'The API server of the node keeps crashing.' },
  'manifests-conflict': {
    where: 'cluster',
    seen: 'kube-proxy was edited by hand, so its manifest cannot be updated.',
  },
  'manifests-immutable': {
    where: 'cluster',
    seen: 'A new manifest changes a field that Kubernetes does not let change.',
  },
  'manifests-dns-address': {
    where: 'cluster',
    seen: 'The DNS service has another address than its new manifest.',
  },
  'manifests-hang': {
    where: 'cluster',
    seen: 'An update of the manifests loses Kubernetes, and waits for ever.',
  },
  'manifests-old-talosctl': {
    where: 'cluster',
    seen: 'talosctl is too old for this version of Kubernetes.',
  },
  'manifests-unexpected': {
    where: 'cluster',
    seen: 'This talosctl fails with “unexpected object” after updating manifests.',
  },
  'trial-elsewhere': {
    where: 'node',
    seen: 'Somebody else starts a trial right after the next apply-config.',
  },
  'trial-breaks-service': {
    where: 'node',
    seen: 'The kubelet is unhealthy while a new configuration is in use.',
  },
  'extension-waits': {
    where: 'node',
    seen: 'The service of an extension waits for a driver that the image lacks.',
  },
  'image-missing': { where: 'node', seen: 'The image of the kubelet cannot be pulled.' },
  'etcd-not-joining': { where: 'node', seen: 'The etcd of the node does not join the cluster.' },
  'etcd-slow': { where: 'node', seen: 'The disk is too slow for etcd.' },
  'reboot-hangs': {
    where: 'node',
    seen: 'The node hangs in a reboot, because a volume cannot be unmounted.',
  },
  'volume-failed': { where: 'node', seen: 'No disk has room for a user volume of the node.' },
  'link-renamed': { where: 'node', seen: 'The kernel has renamed a link that the configuration sets up.' },
  'name-servers-down': { where: 'node', seen: 'The name servers of the node do not respond.' },
  'out-of-memory': { where: 'node', seen: 'Talos has ended processes of the node, because memory ran out.' },
  'kubespan-down': { where: 'node', seen: 'KubeSpan has lost the connection to another node.' },
  'static-pods-missing': { where: 'node', seen: 'The control plane node runs no part of Kubernetes.' },
  'cni-missing': { where: 'node', seen: 'The node has no network for pods, and is NotReady.' },
  'two-nodes': { where: 'node', seen: 'Kubernetes still has the node under an earlier name, too.' },
  'virtual-ip-missing': { where: 'cluster', seen: 'No control plane has the virtual IP.' },
  'pod-security': { where: 'cluster', seen: 'Pod Security refuses the pods of a workload.' },
  'quorum-lost': {
    where: 'cluster',
    seen: 'Only one control plane still has its etcd data: no quorum.',
  },
  'restore-fails': {
    where: 'either',
    seen: 'The first time, etcd cannot be restored: its service fails.',
  },
  'restore-forgotten': {
    where: 'either',
    seen: 'It restarts after the first order to restore etcd, and forgets it.',
  },
  'etcd-stays': { where: 'node', seen: 'A graceful reset leaves the etcd member behind.' },
  ...storageFaultsByName,
} as const satisfies Record<string, { where: 'node' | 'cluster' | 'either'; seen: string }>;

export type FaultName = keyof typeof faultsByName;

export const faultNames = Object.keys(faultsByName) as readonly FaultName[];

/** Each description is one short sentence about what the user will see. */
export const faultDescriptions = Object.fromEntries(
  faultNames.map((name) => [name, faultsByName[name].seen]),
) as Readonly<Record<FaultName, string>>;

/** A cluster-wide fault never names a node. */
export function isClusterWideFault(name: FaultName): boolean {
  return faultsByName[name].where === 'cluster';
}

export const isStorageFault = (name: FaultName): boolean => Object.hasOwn(storageFaultsByName, name);

export interface Fault {
  readonly name: FaultName;
  /** This is an address or host name. If it is null, the fault's scope selects the last node or the cluster. */
  readonly node: string | null;
}

/** In an active fault, `node` is an address, or null for the whole cluster. */
export type ActiveFault = Fault;
