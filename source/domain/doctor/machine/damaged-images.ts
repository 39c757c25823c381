import { getLastList, getLastValue } from '../../base/loaded.ts';
import { getKubernetesName } from '../../cluster/inventory/kubernetes-nodes.ts';
import { isProblemFinding } from '../../cluster/status/finding-kinds.ts';
import { findSubjectName, isAbout } from '../../cluster/status/finding-subject.ts';
import { apiServerIdentity } from '../../cluster/status/health.ts';
import { parseContainerId } from '../../logs/source.ts';
import { type Container, isContainerRunning } from '../../tabs/containers.ts';
import type { DiagnosedNode } from '../diagnosed-node.ts';
import {
  type DoctorFinding,
  type FindingPass,
  findQuote,
  getEarliestTime,
  type Remedy,
  withRemedy,
} from '../finding.ts';
import { getControlPlaneComponent } from '../kubernetes/static-pods.ts';
import { getWorkloadName } from '../pods/system-pods.ts';
import { getWipeRemedy } from '../remedies/wipe-remedy.ts';

/** containerd lists a layer that its disk no longer has. No image and no setting causes that. */
const lostLayerPattern = /failed to stat parent: .*no such file|parent snapshot \S+ does not exist/;
/** The kernel gives this error for an empty file, and for a program of another architecture. */
const badFormatPattern = /(?:^|[\s"])exec \S+ exec format error/;
const missingProgramPattern = /(?:^|[\s"])exec:? \S+ (?:stat \S+ )?(?:no such file|executable file not found)/;

/** These tags exist for every architecture. A digest may name a single one. */
const officialImagePattern =
  /^(?:registry\.k8s\.io\/(?:kube-(?:apiserver|scheduler|controller-manager|proxy)|coredns\/coredns)|ghcr\.io\/siderolabs\/flannel):v?[\d.]+$/;

/** The other services run from the Talos image, which is not on EPHEMERAL. */
const pulledServices = ['kubelet', 'etcd'];

const getArchitecture = ({ node }: DiagnosedNode): string | null =>
  getLastValue(node.facts.version)?.architecture ?? null;

const listContainers = (finding: DoctorFinding, { getReading }: DiagnosedNode): readonly Container[] =>
  getLastList(getReading('pods')).filter(
    ({ id, isInPod }) =>
      isInPod &&
      (isAbout(finding, 'static pod', getControlPlaneComponent(id) ?? null) ||
        isAbout(finding, 'pod', getWorkloadName(parseContainerId(id).pod))),
  );

interface ImageContext {
  readonly nodes: readonly DiagnosedNode[];
  readonly findings: readonly DoctorFinding[];
}

/** Only an image that should run here can be called damaged. */
function shouldImageRun(finding: DoctorFinding, own: DiagnosedNode, { nodes, findings }: ImageContext): boolean {
  const architecture = getArchitecture(own);
  const peers = nodes.filter(
    (diagnosed) => diagnosed !== own && architecture !== null && getArchitecture(diagnosed) === architecture,
  );
  const failing = new Set(findings.filter(({ key }) => key === finding.key).map(({ node }) => node));
  const working = peers.filter(({ node }) => !failing.has(node.address));
  const running = working.flatMap((diagnosed) => listContainers(finding, diagnosed).filter(isContainerRunning));
  const images = listContainers(finding, own).map(({ image }) => image);
  const isBadFormat = findQuote(finding, badFormatPattern) !== undefined;
  // A program is also missing if the command is wrong, but Talos writes the commands of the control plane.
  if (!isBadFormat && isAbout(finding, 'pod')) return false;
  if (images.length > 0 && images.every((image) => running.some((container) => container.image === image))) return true;
  // The same failure on a second machine points to a mirror or a setting.
  if (working.length < peers.length) return false;
  if (pulledServices.some((id) => isAbout(finding, 'service', id))) return true;
  return isBadFormat && images.length > 0 && images.every((image) => officialImagePattern.test(image));
}

const findProgramError = (finding: DoctorFinding) =>
  findQuote(finding, badFormatPattern) ?? findQuote(finding, missingProgramPattern);

function showsDamage(finding: DoctorFinding, own: DiagnosedNode, context: ImageContext): boolean {
  if (!isProblemFinding(finding) || finding.name === 'extension') return false;
  if (findQuote(finding, lostLayerPattern)) return true;
  return findProgramError(finding) !== undefined && shouldImageRun(finding, own, context);
}

function getDamageRemedy(own: DiagnosedNode, findings: readonly DoctorFinding[]): Remedy {
  if (findings.some(({ name, node, isAlone }) => name === 'file-system' && node === own.node.address && !isAlone)) {
    return { next: 'Fix the node’s file system first.' };
  }
  return getLastList(own.getReading('volumes')).some(({ name, path }) => name === 'CRI' && path !== null)
    ? {
        next: 'The node’s images are on the CRI volume, so wiping EPHEMERAL would not help. Check that disk, then wipe only that volume.',
      }
    : getWipeRemedy(own, findings);
}

function buildDamageFinding(
  own: DiagnosedNode,
  proof: readonly DoctorFinding[],
  all: readonly DoctorFinding[],
): DoctorFinding {
  const remedy = getDamageRemedy(own, all);
  const lost = proof.flatMap((finding) => findQuote(finding, lostLayerPattern) ?? []);
  const doubt = lost.length > 0 ? '' : ' A wrong image or mirror gives the same error.';
  return {
    name: 'image-damaged',
    key: 'images',
    node: own.node.address,
    severity: proof.some(({ severity }) => severity === 'bad') ? 'bad' : 'warning',
    text: 'container images on its disk are damaged',
    ...remedy,
    next: remedy.next + doubt,
    isPerNode: true,
    hasFailed: true,
    since: getEarliestTime(proof.map(({ since }) => since)),
    evidence: [...lost, ...proof.flatMap((finding) => findProgramError(finding) ?? [])].slice(0, 2),
  };
}

const getArchitectureRemedy = (own: DiagnosedNode): Remedy => ({
  next: `The image is probably built for another architecture. Use a tag, digest and mirror that provide ${getArchitecture(own) ?? 'that of the node'}. If the same image ran here before, its copy is damaged.`,
});

/** Adds one finding for each node with damaged images, and marks the failures that follow from it. */
export const withDamagedImages: FindingPass = (findings, { diagnosedNodes: nodes }) => {
  const byNode = Map.groupBy(findings, ({ node, podHost }) => node ?? podHost);
  const changed = new Map<DoctorFinding, DoctorFinding>();
  // The cure may be a wipe, and only the volumes show whether that is the right one.
  const examined = nodes.filter(({ getReading }) => getReading('volumes').status !== 'loading');
  const causes = examined.flatMap((own) => {
    const { address } = own.node;
    const local = [address, getKubernetesName(own.node) ?? ''].flatMap((name) => byNode.get(name) ?? []);
    const proof = local.filter((finding) => showsDamage(finding, own, { nodes, findings }));
    const isServerDamaged = proof.some(({ key }) => key === apiServerIdentity.key);
    for (const finding of local) {
      const isBadFormat = findQuote(finding, badFormatPattern) !== undefined;
      const needsServer = isServerDamaged && findSubjectName(finding, 'static pod')?.startsWith('kube-');
      if (proof.includes(finding) || needsServer || (isBadFormat && proof.length > 0)) {
        const effect = withRemedy(finding, { next: 'Fix the damaged images on the node first.' });
        changed.set(finding, { ...effect, damaged: 'image', ...(finding.node === null && { concerns: [address] }) });
      } else if (isBadFormat) changed.set(finding, withRemedy(finding, getArchitectureRemedy(own)));
    }
    return proof.length > 0 ? buildDamageFinding(own, proof, findings) : [];
  });
  return [...causes, ...findings.map((finding) => changed.get(finding) ?? finding)];
};
