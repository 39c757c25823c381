import type { AdviceStep } from '../../advice/steps.ts';
import type { VolumeClaim } from '../../apps/types.ts';
import { nameSetting } from '../../talos/setting-advice.ts';
import type { Remedy } from '../finding.ts';
import { findJobCause, registryCauses } from '../jobs/job-causes.ts';

// The cures for the errors of pods, whether an event, a status or a log has them.

/** What the pod was doing: `start` is everything before its program runs, except for pulling the image. */
export type PodStage = 'pull' | 'start' | 'run';

/** What a remedy names. */
export interface CurePlace {
  /** E.g. "Deployment web". */
  readonly owner: string;
  readonly namespace: string;
  readonly node: string;
  /** The names of the pod's claims. */
  readonly claimNames: readonly string[];
  /** Set if it has only one, and that was read. */
  readonly claim?: VolumeClaim | undefined;
}

interface PodCureRule {
  readonly error: RegExp;
  /** Set if these words mean something else at another stage. A pull has only its own rules. */
  readonly stage?: PodStage;
  /** Completes a headline. Without it, the stage's own words say enough. */
  readonly brief?: string;
  /** Advice that names the owner keeps an application apart from others with the same error. */
  readonly next: string | ((place: CurePlace) => string);
  readonly step?: (place: CurePlace) => AdviceStep | undefined;
}

export const outOfMemoryCure =
  'Raise the pod’s memory limit, or make it use less. If it has no limit, free some memory on its node.';

export const newerCpuCure = 'Use an image for older CPUs. In a virtual machine, set the CPU type to that of the host.';

export function adviseLargerClaim(claim: VolumeClaim | undefined): string {
  if (claim?.canExpand === false)
    return 'Delete data that is not needed, or move to a larger claim: the StorageClass does not allow expansion.';
  const allowed = claim?.canExpand ? ' Its StorageClass allows that.' : '';
  return `Enlarge the claim, where you keep its manifest.${allowed}`;
}

function adviseSpace({ claimNames, claim, node }: CurePlace): string {
  if (claimNames.length === 0) return `Free some space on ${node}, or raise the sizeLimit of its emptyDir.`;
  return `The pod uses ${claimNames.join(' and ')}. ${adviseLargerClaim(claim)}`;
}

/** Only a valid name may appear in a command that the user copies. */
const toPrivilegeStep = ({ namespace }: CurePlace): AdviceStep | undefined =>
  /^[a-z\d-]+$/.test(namespace) ? { action: 'allow pods', namespace } : undefined;

export const podSecurityPattern = /violates PodSecurity/;
const failedWebhookPattern = /failed calling webhook \\?"([^"\\]+)/;

/** Returns the name of the webhook that an error is about. */
export const findFailedWebhook = (error: string): string | undefined => failedWebhookPattern.exec(error)?.[1];

/** The first match wins. */
const rules: readonly PodCureRule[] = [
  {
    error: /no match for platform/,
    stage: 'pull',
    brief: 'its image is for another architecture',
    next: ({ owner }) =>
      `Use an image for this node’s architecture in ${owner}, or add a nodeSelector for kubernetes.io/arch.`,
  },
  {
    error: /toomanyrequests|Too Many Requests/,
    stage: 'pull',
    brief: 'the registry limits its pulls',
    next: 'Log in to the registry with imagePullSecrets, use a mirror, or wait until the limit resets.',
  },
  // Docker Hub also denies access to a repository that does not exist.
  {
    error: /pull access denied|Unauthorized|Forbidden/,
    stage: 'pull',
    brief: 'the registry refuses its image',
    next: ({ owner }) =>
      `Check the image’s name in ${owner}. If the image is private, add or renew its imagePullSecrets.`,
  },
  {
    error: /: not found|manifest unknown|InvalidImageName/,
    stage: 'pull',
    brief: 'its image does not exist',
    next: ({ owner }) => `Correct the image’s name or tag in ${owner}, or push that image.`,
  },
  {
    error: /ErrImageNeverPull/,
    stage: 'pull',
    brief: 'its image is not on its node',
    next: ({ owner }) => `Remove imagePullPolicy: Never from ${owner}.`,
  },
  {
    error: /\blookup [\w.-]+(?: on \S+)?: /,
    stage: 'pull',
    next: 'The registry’s name does not resolve. Check that name in the image, and the name servers of the node.',
  },
  {
    error: /\bdial tcp|i\/o timeout/,
    stage: 'pull',
    next: 'Check that the registry in the image’s name is running, and that the node can reach it or its mirror.',
  },
  { error: /no space left on device/, stage: 'pull', next: ({ node }) => `Free some space on ${node}.` },
  // Talos enforces "baseline" by default, so somebody has chosen "restricted". Most pods only lack the settings for it.
  {
    error: /violates PodSecurity \\?"restricted/,
    stage: 'start',
    brief: 'Pod Security refuses its pods',
    next: 'Give the pods the securityContext that the error asks for. If they cannot run with it, move them to a namespace that allows more.',
  },
  {
    error: podSecurityPattern,
    stage: 'start',
    brief: 'Pod Security refuses its pods',
    next: 'Remove the rights that the error names from the pods. Only if they need them, allow them for every pod in the namespace.',
    step: toPrivilegeStep,
  },
  {
    error: failedWebhookPattern,
    brief: 'an admission webhook fails',
    next: 'Check the pods behind the webhook, and that the API servers can reach them.',
  },
  { error: /\bOOMKilled\b/, stage: 'start', next: outOfMemoryCure },
  {
    error: /hostPath type check failed: (?:\/var|\/usr)?\/(?:run|lib|etc)\/(?:systemd|docker|dockershim|crio)\b/,
    brief: 'its hostPath is wrong',
    next: ({ owner }) =>
      `Remove the hostPath volume from ${owner}, or use another program: Talos has no systemd, Docker or CRI-O.`,
  },
  {
    error: /hostPath type check failed: \/(?:usr|bin|sbin|lib|lib64|home|root|srv)\b/,
    brief: 'its hostPath is wrong',
    next: ({ owner }) =>
      `Correct or remove the hostPath in ${owner}. That part of Talos is read-only, so only an extension can add to it.`,
  },
  {
    error: /hostPath type check failed/,
    brief: 'its hostPath is wrong',
    next: ({ owner, node }) =>
      `Correct the path or type of the hostPath in ${owner}, or provide that path on ${node}. If only some nodes have it, add a nodeSelector.`,
  },
  // Below /var and /run, this error has other causes: a damaged file system, or a read-only mount in the container.
  {
    error: /mkdir \/(?!var\/|run\/)\S+: read-only file system/,
    stage: 'start',
    next: ({ owner }) =>
      `Remove the hostPath volume from ${owner}, or use a path under /var: Talos cannot create other paths.`,
  },
  // The volume with its token is in memory, and no larger than the pod's limit.
  {
    error: /kube-api-access.*no space left on device/,
    stage: 'start',
    brief: 'its memory limit is too small',
    next: ({ owner }) =>
      `Correct the unit of resources.limits.memory in ${owner}: Mi is mebibytes, but m is millibytes.`,
  },
  {
    error: /serviceaccount "[^"]+" not found/,
    brief: 'its ServiceAccount is missing',
    next: ({ owner }) => `Create the ServiceAccount in the pod’s namespace, or correct serviceAccountName in ${owner}.`,
  },
  {
    error: /(?:configmap|secret) "[^"]+" not found|couldn't find key/,
    next: ({ owner }) =>
      `Create what the error says is missing in the pod’s namespace, or correct its name in ${owner}.`,
  },
  {
    error: /storageclass\S* "[^"]+" not found|no storage class is set/,
    next: 'Create the StorageClass, or recreate the claim with one that exists.',
  },
  {
    error: /didn't find available persistent volumes/,
    next: 'No free volume fits the claim. Create a PersistentVolume for it, or use a StorageClass that has a provisioner.',
  },
  {
    error: /Waiting for a volume to be created|PreBind plugin "VolumeBinding"/i,
    next: 'Check that the provisioner of the claim’s StorageClass is running, and read its log.',
  },
  {
    error: /unbound immediate PersistentVolumeClaims|persistentvolumeclaim "[^"]+" not found/,
    next: 'Check that the pod’s claim and its StorageClass exist, and that the provisioner runs.',
  },
  {
    error: /exceeded quota/,
    stage: 'start',
    next: "Raise the namespace's ResourceQuota, or lower the requests of its pods.",
  },
  {
    error: /Insufficient hugepages/,
    stage: 'start',
    next: `Reserve huge pages with vm.nr_hugepages in ${nameSetting('sysctls')}, then restart the kubelet.`,
  },
  {
    error: /Insufficient [\w.-]+\//,
    stage: 'start',
    next: 'Check that a node has the requested device and runs its device plugin, and which pods hold the device.',
  },
  {
    error: /Insufficient (?:cpu|memory|ephemeral)|Too many pods/,
    stage: 'start',
    next: 'Make room on the nodes that the pod may use: lower requests, remove pods, or add a node.',
  },
  {
    error: /did not have enough free storage/,
    next: 'Free some space in the storage pool, add a disk, or ask for a smaller volume.',
  },
  {
    error: /PersistentVolume's node affinity|volume node affinity conflict/,
    next: 'The pod’s volume is tied to a node that the pod cannot use. Make that node available, or move the data.',
  },
  {
    error: /didn't have free ports/,
    next: 'Change the pod’s host port, which is taken on each node, or run fewer replicas. If the old pod holds the port, use the strategy Recreate.',
  },
  {
    error: /didn't match (?:Pod's node affinity|pod |existing pods)/,
    next: ({ owner }) => `Label a node, or relax the selector, affinity or spread rules in ${owner}.`,
  },
  {
    error: /untolerated taint \{node\.kubernetes\.io\//,
    next: 'Bring back the node that is not Ready, under pressure or cordoned. Kubernetes then removes its taint.',
  },
  {
    error: /untolerated taint/,
    next: 'If a node is not Ready or is cordoned, bring it back. Otherwise give the pod a toleration, or remove the taint.',
  },
  {
    error: /Multi-Attach error/,
    next: ({ owner }) =>
      `Stop the pod that still uses the volume on another node. If that is the application’s old pod, give ${owner} the strategy Recreate.`,
  },
  {
    error: /not found in the list of registered CSI drivers/,
    next: "The storage driver is not running on this node. Check its DaemonSet's selector and tolerations, and that Pod Security admits it.",
  },
  {
    error: /iscsiadm.*(?:No such file|not found)/i,
    brief: 'its node lacks iscsi-tools',
    next: 'Upgrade the node to an image with the extension iscsi-tools.',
  },
  {
    error: /nsenter: (?:cannot open|reassociate)/,
    stage: 'start',
    next: "The storage driver fails on the node itself, before it reaches the volume: it cannot enter the host's namespaces. Check that its pod is privileged. If it is, install another version of the driver.",
  },
  {
    error: /'fsck' found errors|structure needs cleaning/i,
    brief: 'its volume is damaged',
    next: 'Stop the workload and take a snapshot of its volume. Then repair the file system from a privileged pod, or restore a backup.',
  },
  { error: /access denied by server/, next: "Allow the node's address in the export on the NFS server." },
  {
    error: /no IP addresses available/,
    next: 'The node has no free pod address. If it runs few pods, addresses have leaked: delete their files in /var/lib/cni/networks from a privileged pod. Otherwise run fewer pods there.',
  },
  {
    error: /no runtime for "[^"]+" is configured/,
    next: 'Upgrade the node to an image with the extension for this runtime, or keep the pod on nodes that have it.',
  },
  {
    error: /executable file not found|exec: .*no such file/,
    stage: 'start',
    next: ({ owner }) => `Correct the command in ${owner}, or use an image that has the program.`,
  },
  {
    error: /runAsNonRoot/,
    stage: 'start',
    next: ({ owner }) => `Set a numeric runAsUser other than 0 in the securityContext of ${owner}.`,
  },
  {
    error: /(?:shared memory|\/dev\/shm).*no space left on device/i,
    stage: 'run',
    brief: 'its shared memory is full',
    next: ({ owner }) => `/dev/shm has only 64 MiB. Mount an emptyDir with medium: Memory there in ${owner}.`,
  },
  // These errors of the operating system read the same in any language.
  { error: /no space left on device/i, stage: 'run', brief: 'it has no disk space left', next: adviseSpace },
  {
    error: /exec format error/i,
    brief: 'its program does not run on this node',
    next: ({ owner }) =>
      `Use an image for the node’s architecture in ${owner}, or add a nodeSelector for kubernetes.io/arch. If the architecture is right, the node’s copy of the image is damaged.`,
  },
  { error: /CPU does not support|illegal instruction/i, brief: 'the CPU lacks an instruction', next: newerCpuCure },
  {
    error: /too many open files/i,
    brief: 'it has too many open files',
    next: `If the application watches files, raise fs.inotify.max_user_instances in ${nameSetting('sysctls')}.`,
  },
  {
    error: /read-only file system/i,
    stage: 'run',
    brief: 'it writes to a read-only file system',
    next: ({ owner }) =>
      `Mount a writable volume at the path from the error in ${owner}. If a volume has turned read-only, check its storage, and then delete the pod.`,
  },
  {
    error: /permission denied/i,
    stage: 'run',
    brief: 'it gets “permission denied”',
    next: ({ owner }) =>
      `Check the securityContext of ${owner}: runAsUser and fsGroup for files, or else its capabilities.`,
  },
  {
    error: /operation not permitted/i,
    stage: 'run',
    brief: 'it gets “operation not permitted”',
    next: ({ owner }) => `Check the securityContext of ${owner}: the program needs a capability, or another runAsUser.`,
  },
  {
    error: /address already in use/i,
    stage: 'run',
    brief: 'its port is in use',
    next: 'Move the application to another port, or stop what holds the port: another container of the pod, or a program on the host network.',
  },
  {
    error: /connection refused|no such host|no route to host|name or service not known|ECONNREFUSED|ENOTFOUND/i,
    stage: 'run',
    brief: 'it cannot reach a server',
    next: 'Check that the server named in the pod’s log is running, and that the name and port are right.',
  },
];

const unknownPlace: CurePlace = { owner: 'the workload', namespace: '', node: 'its node', claimNames: [] };

export interface PodCure {
  readonly brief: string | undefined;
  readonly remedy: Remedy;
}

/** What is wrong between a node and a registry has the same cure for a pod as for Talos' own images. */
function findRegistryCure(error: string): PodCure | null {
  const cause = findJobCause(registryCauses, error);
  return cause ? { brief: undefined, remedy: { next: cause.next } } : null;
}

/** @param stage - without it, only the rules for every stage apply */
export function findPodCure(error: string, stage?: PodStage, known?: Partial<CurePlace>): PodCure | null {
  const rule = rules.find((row) => (row.stage ? row.stage === stage : stage !== 'pull') && row.error.test(error));
  if (!rule) return stage === 'pull' ? findRegistryCure(error) : null;
  const place = { ...unknownPlace, ...known };
  const next = typeof rule.next === 'string' ? rule.next : rule.next(place);
  const step = rule.step?.(place);
  return { brief: rule.brief, remedy: { next, ...(step && { steps: [step] }) } };
}
