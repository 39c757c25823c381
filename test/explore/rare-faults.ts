import type { FaultName } from '../../source/simulator/cluster/fault-catalogue.ts';
import { anywhere, type FaultKind, installing, ofVersion, rebooting, silence, tasks } from './fault-kind.ts';

const onControlPlane = { tasks, on: 'a control plane' } as const;
const onMember = { ...onControlPlane, needs: { controlPlanes: 3 } } as const;
const onCluster = { tasks, on: 'the cluster' } as const;
const inStep = { tasks: rebooting, on: 'a node', isHidden: true } as const;
const inStorage = {
  tasks: rebooting,
  on: 'the cluster',
  needs: { hasStorage: true, controlPlanes: 3, workers: 0 },
} as const;
const inKubernetes = { ...inStep, tasks: ['Kubernetes upgrade'] } as const;
const inManifests = { ...inKubernetes, on: 'the cluster' } as const;

/** The other practice faults that can touch a run. */
export const rareFaultKinds = {
  'refuses connections': { ...anywhere, sets: ['node-refused'], subject: /refus|respond/i },
  'is switched off': { ...anywhere, sets: ['powered-off'], subject: silence },
  'is shut down by somebody': { ...anywhere, sets: ['shutting-down'], subject: /shut/i },
  'is reset by somebody': { ...anywhere, sets: ['resetting'], subject: /reset/i },
  'falls into maintenance mode': { ...anywhere, sets: ['maintenance'], subject: /maintenance/i },
  'gets the secrets of another cluster': {
    ...anywhere,
    sets: ['other-cluster'],
    subject: /secrets|certificate|cluster/i,
  },
  'is overloaded': { ...anywhere, sets: ['overloaded'], subject: /slow|timed out|load|health/i },
  'lets every call hang': { ...anywhere, sets: ['hang'], subject: /respon|timed out/i },
  'cuts its responses short': { ...anywhere, sets: ['half'], subject: /respon|read|unknown/i },
  'fills its disk': { ...anywhere, sets: ['disk-full'], subject: /disk|space|full/i },
  'has a wrong clock': { ...anywhere, sets: ['clock-off'], subject: /clock|time/i },
  'waits for a certificate': { ...anywhere, sets: ['request-pending'], subject: /certificate|CSR/i },
  'gets an extension that never starts': { ...anywhere, sets: ['extension-waits'], subject: /ext-|extension/i },
  'loses the image of its kubelet': { ...anywhere, sets: ['image-missing'], subject: /kubelet/i },
  'hangs in a reboot of its own': { ...anywhere, sets: ['reboot-hangs'], subject: /boot/i },
  'loses a volume': { ...anywhere, sets: ['volume-failed'], subject: /volume/i },
  'gets a link renamed': { ...anywhere, sets: ['link-renamed'], subject: /link/i },
  'loses its name servers': { ...anywhere, sets: ['name-servers-down'], subject: /name server|DNS/i },
  'runs out of memory': { ...anywhere, sets: ['out-of-memory'], subject: /memory/i },
  'loses a KubeSpan peer': { ...anywhere, sets: ['kubespan-down'], subject: /KubeSpan/i },
  'loses its pod network': { ...anywhere, sets: ['cni-missing'], subject: /CNI|network|Ready/i },
  'is in Kubernetes twice': { ...anywhere, sets: ['two-nodes'], subject: /Kubernetes/i },
  'crashes its own application': { ...anywhere, sets: ['tied-app-crashes'], subject: /crash|not ready/i },
  'gets an application image that crashes': { ...anywhere, sets: ['tied-app-updated'], subject: /crash|not ready/i },
  'cuts its logs off': { ...anywhere, isHarmless: true, sets: ['log-cut'], subject: /log/i },
  'raises an etcd alarm': { ...onControlPlane, sets: ['etcd-alarm'], subject: /etcd/i },
  'becomes an etcd learner': { ...onMember, sets: ['etcd-learner'], subject: /etcd/i },
  'lags behind in etcd': { ...onMember, sets: ['etcd-behind'], subject: /etcd/i },
  'does not join etcd': { ...onMember, sets: ['etcd-not-joining'], subject: /etcd/i },
  'has a disk that is too slow for etcd': { ...onControlPlane, sets: ['etcd-slow'], subject: /etcd/i },
  'loses its static pods': { ...onControlPlane, sets: ['static-pods-missing'], subject: /static pod|API|Kubernetes/i },
  'crashes its API server': { ...onControlPlane, sets: ['api-server-crashes'], subject: /API|apiserver/i },
  'loses its quorum': { ...onCluster, needs: { controlPlanes: 3 }, sets: ['quorum-lost'], subject: /etcd|quorum/i },
  'rejects an expired certificate': { ...onCluster, sets: ['certificate-expired'], subject: /certificate/i },
  'allows only an operator': { ...onCluster, sets: ['role-operator'], subject: /role|permi|authorized|os:/i },
  'allows only a reader': { ...onCluster, sets: ['role-reader'], subject: /role|permi|authorized|os:/i },
  'loses its virtual IP': { ...onCluster, sets: ['virtual-ip-missing'], subject: /virtual IP|API/i },
  'refuses pods for their security': { ...onCluster, sets: ['pod-security'], subject: /pod/i },
  'cannot pull any installer': { ...inStep, tasks: installing, sets: ['pull-fails'], subject: /pull|not found/i },
  // Its budget holds the application's pods on every node.
  'has a pod that talosctl cannot evict': {
    ...onCluster,
    tasks: rebooting,
    sets: ['upgrade-drain-blocked'],
    subject: /drain|evict/i,
  },
  'never goes down': { ...inStep, tasks: ['reboot'], sets: ['reboot-fails'], subject: /reboot/i },
  'crashes its own application with the new version': {
    ...ofVersion,
    sets: ['upgrade-crashes-tied-app'],
    subject: /crash|not ready/i,
  },
  'has the last good replica': { ...inStorage, on: 'a node', sets: ['last-replica'], subject: /Longhorn|replica/i },
  'gets a database with one instance': {
    ...inStorage,
    on: 'a node',
    sets: ['single-database'],
    subject: /database|instance|budget/i,
  },
  'loses every replica of a volume': { ...inStorage, sets: ['volume-faulted'], subject: /Longhorn|volume/i },
  'cannot read some data in Ceph': { ...inStorage, sets: ['ceph-unavailable'], subject: /Ceph/i },
  'forbids reading its storage': { ...inStorage, sets: ['storage-forbidden'], subject: /storage|Longhorn|Ceph/i },
  'never detaches a volume': {
    ...inStorage,
    isHidden: true,
    sets: ['volume-never-detaches'],
    subject: /volume|attach/i,
  },
  'refuses a configuration': { ...inKubernetes, failsDryRun: true, sets: ['apply-refused'], subject: /refus|config/i },
  'has a configuration that its platform owns': {
    ...inKubernetes,
    failsDryRun: true,
    sets: ['apply-forbidden'],
    subject: /refus|config/i,
  },
  'finds its Kubernetes too old': {
    ...inKubernetes,
    failsDryRun: true,
    sets: ['kubernetes-too-old'],
    subject: /too old|refus/i,
  },
  'finds no image of Kubernetes': {
    ...inKubernetes,
    failsDryRun: true,
    sets: ['kubernetes-unpublished'],
    subject: /image|pull/i,
  },
  'gets a kubelet that hangs': { ...inKubernetes, sets: ['kubelet-hangs'], subject: /kubelet/i },
  'gets a trial from somebody else': { ...inKubernetes, sets: ['trial-elsewhere'], subject: /trial|config/i },
  'loses its kubelet with a new configuration': {
    ...inKubernetes,
    sets: ['trial-breaks-service'],
    subject: /kubelet/i,
  },
  'has a manifest that was edited': { ...inManifests, sets: ['manifests-conflict'], subject: /manifest/i },
  'has a manifest that cannot change': { ...inManifests, sets: ['manifests-immutable'], subject: /manifest/i },
  'has another DNS address': { ...inManifests, sets: ['manifests-dns-address'], subject: /manifest|DNS/i },
  'hangs in the update of its manifests': { ...inManifests, sets: ['manifests-hang'], subject: /manifest/i },
  'has manifests that are too new for talosctl': {
    ...inManifests,
    sets: ['manifests-old-talosctl'],
    subject: /manifest|talosctl/i,
  },
  'has a manifest that talosctl does not expect': {
    ...inManifests,
    sets: ['manifests-unexpected'],
    subject: /manifest/i,
  },
} as const satisfies Record<string, FaultKind>;

export const unusedFaultsByReason: Readonly<Record<string, readonly FaultName[]>> = {
  'no run does what they break': [
    'service-fails',
    'defrag-fails',
    'support-fails',
    'shutdown-hangs',
    'reset-fails',
    'reset-hangs',
    'install-fails',
    'install-disk-gone',
    'bootstrapped-before',
    'restore-fails',
    'restore-forgotten',
    'etcd-stays',
    'app-logs-rotate',
    'app-rollout',
    'app-traces',
    'log-flood',
    'log-stall',
  ],
  'a run sees them as it sees tied-app-crashes': ['app-volume-full', 'app-out-of-memory'],
  'they are updates of an application, which a run does not cause': [
    'app-image-missing',
    'app-probe-fails',
    'app-secret-missing',
  ],
  'they only warn in the live view, and a run ignores them': ['cron-job-fails', 'etcd-nearly-full'],
  'they are there before the plan, and cannot begin in a run': [
    'certificate-ends-soon',
    'own-build',
    'secure-boot',
    'grub',
    'morning-after',
  ],
  'other parts of a story set them': ['api-server-late', 'tuppr-upgrades', 'tuppr-check-fails', 'talosctl-upgrades'],
  'it renames the nodes, which the rules know by name': ['garbage'],
};
