const storageFaultsByName = {
  'last-replica': { where: 'node', symptom: 'The node has the only good replica of a Longhorn volume.' },
  'volume-faulted': { where: 'cluster', symptom: 'A Longhorn volume has no good replica.' },
  'rebuild-hangs': { where: 'either', symptom: 'Longhorn never finishes rebuilding a replica on the node.' },
  'single-database': { where: 'node', symptom: 'The node runs a database that has only one instance.' },
  'ceph-unavailable': { where: 'cluster', symptom: 'Some of the data in Ceph cannot be read.' },
  'storage-forbidden': {
    where: 'cluster',
    symptom: 'Kubernetes refuses to list the objects of the storage systems.',
  },
  'volume-never-detaches': {
    where: 'cluster',
    symptom: 'A Ceph volume stays attached after its pod is evicted.',
  },
} as const;

/**
 * `where` is the scope: one `node` (by default the scenario's last), the whole `cluster`, or `either` (by default the
 * cluster). `symptom` is one sentence that describes what the user will see.
 */
export const faultsByName = {
  'node-down': { where: 'node', symptom: 'The node cannot be reached: no route to host.' },
  'node-refused': { where: 'node', symptom: 'The node refuses connections.' },
  'node-blackholed': { where: 'node', symptom: 'The node swallows packets: every call to it times out.' },
  'service-failed': { where: 'node', symptom: 'The kubelet has failed, and the node is not ready.' },
  'etcd-alarm': { where: 'node', symptom: 'etcd raises the alarm NOSPACE.' },
  'etcd-learner': { where: 'node', symptom: 'The etcd member is a learner without a vote.' },
  cordoned: { where: 'node', symptom: 'The node is unschedulable in Kubernetes.' },
  'not-ready': { where: 'node', symptom: 'The node is NotReady in Kubernetes.' },
  booting: { where: 'node', symptom: 'The node has just rebooted and is still booting.' },
  rebooting: { where: 'node', symptom: 'The node reboots: it goes, boots and is back after 32 seconds.' },
  budget: { where: 'node', symptom: 'A disruption budget blocks the eviction of a pod.' },
  'backup-runs': { where: 'node', symptom: 'A backup Job runs on the node, and a run waits for it.' },
  'certificate-expired': { where: 'cluster', symptom: 'The client certificate has expired: no node responds.' },
  'certificate-ends-soon': { where: 'cluster', symptom: 'The client certificate expires in 12 days.' },
  'role-operator': { where: 'cluster', symptom: 'The talosconfig has the role os:operator only.' },
  'role-reader': { where: 'cluster', symptom: 'The talosconfig has the role os:reader only.' },
  'lease-held': { where: 'cluster', symptom: "Another computer holds the cluster's lease." },
  'api-down': { where: 'cluster', symptom: 'The Kubernetes API cannot be reached from here.' },
  'endpoint-dead': { where: 'either', symptom: 'The endpoint refuses talosctl.' },
  garbage: { where: 'either', symptom: 'Answers and logs carry control bytes, broken JSON and hostile names.' },
  overloaded: { where: 'either', symptom: 'Calls are slow and make health checks time out. A boot takes minutes.' },
  hang: { where: 'either', symptom: 'talosctl never responds and ignores SIGTERM.' },
  half: { where: 'either', symptom: 'talosctl prints half of its output, then fails.' },
  'log-flood': { where: 'node', symptom: 'The kubelet writes thousands of log lines a second.' },
  'log-cut': { where: 'either', symptom: 'Every log that is followed breaks off after 1 to 10 seconds.' },
  'app-rollout': { where: 'cluster', symptom: 'The Deployment traefik replaces its pods.' },
  'app-traces': { where: 'either', symptom: 'paperless, immich, home-assistant and traefik log stack traces.' },
  'app-logs-rotate': { where: 'either', symptom: 'The kubelet rotates the log files of the applications once.' },
  'log-stall': { where: 'node', symptom: 'A log line of 64 KiB stalls the kubelet log.' },
  'etcd-behind': { where: 'node', symptom: 'The etcd member is far behind the others.' },
  'disk-full': { where: 'node', symptom: 'The disk for /var is nearly full.' },
  'own-build': { where: 'node', symptom: 'The node has extensions, but no schematic of the factory.' },
  'secure-boot': { where: 'node', symptom: 'The node has booted with secure boot.' },
  grub: { where: 'node', symptom: 'GRUB boots the node, with kernel arguments of its own.' },
  'pull-fails': { where: 'node', symptom: 'No installer image can be pulled on the node.' },
  'etcd-lost': { where: 'node', symptom: 'The etcd member of the node is no longer in the cluster.' },
  'upgrade-pull-fails': { where: 'node', symptom: 'An upgrade cannot pull its image.' },
  'upgrade-install-fails': { where: 'node', symptom: 'An upgrade finds no space left to install.' },
  'upgrade-drain-blocked': { where: 'either', symptom: 'A drain waits for a pod that cannot be evicted.' },
  'upgrade-never-comes-back': { where: 'node', symptom: 'The node does not come back from a reboot.' },
  'upgrade-rolls-back': { where: 'node', symptom: 'After an upgrade the old version boots.' },
  'upgrade-panics': {
    where: 'node',
    symptom: 'The old version is booted by hand; the broken one stays the default.',
  },
  'upgrade-not-ready-after': { where: 'node', symptom: 'After a reboot the kubelet fails.' },
  'upgrade-breaks-network': {
    where: 'node',
    symptom: 'On a new version of Talos, the pod of the CNI keeps crashing.',
  },
  'upgrade-crashes-apps': { where: 'either', symptom: 'Applications crash on the new version of Talos.' },
  'upgrade-crashes-tied-app': {
    where: 'either',
    symptom: 'An application tied to the node crashes on the new version of Talos.',
  },
  'upgrade-etcd-lost': { where: 'node', symptom: 'The etcd member is lost in a reboot.' },
  'upgrade-hangs': { where: 'node', symptom: 'talosctl hangs in the reboot, though the node is fine.' },
  'upgrade-other-dies': { where: 'node', symptom: 'The node dies while another one is upgraded.' },
  'upgrade-output-cut': { where: 'node', symptom: 'The output of talosctl breaks off in the reboot.' },
  'tuppr-upgrades': { where: 'cluster', symptom: 'tuppr upgrades Talos, one node after another.' },
  'tuppr-check-fails': { where: 'cluster', symptom: 'After the first node, a health check of tuppr never passes.' },
  'talosctl-upgrades': { where: 'cluster', symptom: 'Somebody else upgrades the nodes with talosctl.' },
  'morning-after': { where: 'cluster', symptom: 'tuppr upgraded Talos last night; an application has failed since.' },
  'tied-app-crashes': { where: 'either', symptom: 'An application tied to the node keeps crashing.' },
  'tied-app-updated': { where: 'either', symptom: 'An application tied to the node gets a new image, which crashes.' },
  'app-volume-full': { where: 'cluster', symptom: 'The volume of an application is full, so it keeps crashing.' },
  'app-out-of-memory': { where: 'cluster', symptom: 'An application is killed at its memory limit again and again.' },
  'app-image-missing': { where: 'cluster', symptom: 'An application is updated to an image that does not exist.' },
  'app-secret-missing': { where: 'cluster', symptom: 'An application is updated, and needs a Secret that is missing.' },
  'app-probe-fails': { where: 'cluster', symptom: 'An application is given a readiness probe with a wrong path.' },
  'cron-job-fails': { where: 'cluster', symptom: 'The last run of a backup CronJob has failed.' },
  'service-fails': { where: 'node', symptom: 'A service that is started or restarted fails at once.' },
  'defrag-fails': { where: 'node', symptom: 'etcd cannot be defragmented.' },
  'snapshot-fails': { where: 'node', symptom: 'An etcd snapshot breaks off.' },
  'support-fails': { where: 'node', symptom: 'A support bundle lacks the logs of the node’s services.' },
  'powered-off': { where: 'node', symptom: 'The node is switched off; when this ends, it boots.' },
  maintenance: { where: 'node', symptom: 'The node awaits a configuration; when this ends, it boots.' },
  'shutting-down': { where: 'node', symptom: 'The node is on its way down for a shutdown.' },
  resetting: { where: 'node', symptom: 'The node is being reset.' },
  'shutdown-hangs': { where: 'node', symptom: 'A shutdown never finishes: the node stays up.' },
  'reboot-fails': { where: 'node', symptom: 'A reboot never finishes: the node stays up.' },
  'reset-hangs': { where: 'node', symptom: 'A reset never finishes: the node stays up without services.' },
  'reset-fails': { where: 'node', symptom: 'A reset cannot wipe the disk: the node reboots with its data.' },
  'request-pending': {
    where: 'node',
    symptom: 'Talos warns: nobody approves the certificate that the kubelet asks for.',
  },
  'other-cluster': { where: 'node', symptom: 'The node has the secrets of another cluster.' },
  'clock-off': {
    where: 'node',
    symptom: 'The clock of the node is 3 hours late, and it cannot be bootstrapped.',
  },
  'install-fails': {
    where: 'node',
    symptom: 'A first installation fails: the node awaits a configuration again.',
  },
  'install-disk-gone': { where: 'node', symptom: 'The disk is gone when Talos is to be installed on it.' },
  'bootstrapped-before': {
    where: 'node',
    symptom: 'Somebody else bootstraps the cluster, on this node, just before you do.',
  },
  'apply-refused': { where: 'node', symptom: 'The node refuses every configuration.' },
  'apply-forbidden': {
    where: 'node',
    symptom: 'The platform owns the configuration, so the node refuses another.',
  },
  'kubernetes-too-old': {
    where: 'node',
    symptom: 'Kubernetes is too old for this Talos: the node refuses new images.',
  },
  'kubernetes-unpublished': { where: 'node', symptom: 'The node finds no newer image of Kubernetes.' },
  'kubelet-hangs': { where: 'node', symptom: 'The next new kubelet hangs until the node reboots.' },
  'api-server-never-serves': {
    where: 'either',
    symptom: 'A changed API server is “ready”, never serves, and keeps exiting.',
  },
  'api-server-late': { where: 'node', symptom: 'After a boot, the API server of the node takes 80 seconds more.' },
  'api-server-crashes': { where: 'node', symptom: 'The API server of the node keeps crashing.' },
  'manifests-conflict': {
    where: 'cluster',
    symptom: 'kube-proxy was edited by hand, so its manifest cannot be updated.',
  },
  'manifests-immutable': {
    where: 'cluster',
    symptom: 'A new manifest changes a field that Kubernetes does not let change.',
  },
  'manifests-dns-address': {
    where: 'cluster',
    symptom: 'The DNS service has a different address from its new manifest.',
  },
  'manifests-hang': {
    where: 'cluster',
    symptom: 'An update of the manifests loses Kubernetes, and waits for ever.',
  },
  'manifests-old-talosctl': {
    where: 'cluster',
    symptom: 'talosctl is too old for this version of Kubernetes.',
  },
  'manifests-unexpected': {
    where: 'cluster',
    symptom: 'This talosctl fails with “unexpected object” after updating manifests.',
  },
  'trial-elsewhere': {
    where: 'node',
    symptom: 'Somebody else starts a trial right after the next apply-config.',
  },
  'trial-breaks-service': {
    where: 'node',
    symptom: 'The kubelet is unhealthy while a new configuration is in use.',
  },
  'extension-waits': {
    where: 'node',
    symptom: 'The service of an extension waits for a driver that the image lacks.',
  },
  'image-missing': { where: 'node', symptom: 'The image of the kubelet cannot be pulled.' },
  'etcd-not-joining': { where: 'node', symptom: 'The etcd of the node does not join the cluster.' },
  'etcd-slow': { where: 'node', symptom: 'The disk is too slow for etcd.' },
  'etcd-nearly-full': { where: 'node', symptom: 'The database of etcd is close to its quota.' },
  'reboot-hangs': {
    where: 'node',
    symptom: 'The node hangs in a reboot, because a volume cannot be unmounted.',
  },
  'volume-failed': { where: 'node', symptom: 'No disk has room for a user volume of the node.' },
  'link-renamed': { where: 'node', symptom: 'The kernel has renamed a link that the configuration sets up.' },
  'name-servers-down': { where: 'node', symptom: 'The name servers of the node do not respond.' },
  'out-of-memory': { where: 'node', symptom: 'Talos has ended processes of the node, because memory ran out.' },
  'kubespan-down': { where: 'node', symptom: 'KubeSpan has lost the connection to another node.' },
  'static-pods-missing': { where: 'node', symptom: 'The control plane node runs no part of Kubernetes.' },
  'cni-missing': { where: 'node', symptom: 'The node has no network for pods, and is NotReady.' },
  'two-nodes': { where: 'node', symptom: 'Kubernetes still has the node under an earlier name, too.' },
  'virtual-ip-missing': { where: 'cluster', symptom: 'No control plane has the virtual IP.' },
  'pod-security': { where: 'cluster', symptom: 'Pod Security refuses the pods of two workloads.' },
  'quorum-lost': {
    where: 'cluster',
    symptom: 'Only one control plane still has its etcd data: no quorum.',
  },
  'restore-fails': {
    where: 'either',
    symptom: 'The first time, etcd cannot be restored: its service fails.',
  },
  'restore-forgotten': {
    where: 'either',
    symptom: 'It restarts after the first order to restore etcd, and forgets it.',
  },
  'etcd-stays': { where: 'node', symptom: 'A graceful reset leaves the etcd member behind.' },
  ...storageFaultsByName,
} as const satisfies Record<string, { where: 'node' | 'cluster' | 'either'; symptom: string }>;

export type FaultName = keyof typeof faultsByName;

export const faultNames = Object.keys(faultsByName) as readonly FaultName[];

/** Each description is one short sentence about what the user will see. */
export const faultDescriptions = Object.fromEntries(
  faultNames.map((name) => [name, faultsByName[name].symptom]),
) as Readonly<Record<FaultName, string>>;

/** A cluster-wide fault never names a node. */
export function isClusterWideFault(name: FaultName): boolean {
  return faultsByName[name].where === 'cluster';
}

export const isStorageFault = (name: FaultName): boolean => Object.hasOwn(storageFaultsByName, name);

export interface Fault {
  readonly name: FaultName;
  /** An address or host name. If it is null, the fault's scope selects the last node or the cluster. */
  readonly node: string | null;
}

/** In an active fault, `node` is an address, or null for the whole cluster. */
export type ActiveFault = Fault;
