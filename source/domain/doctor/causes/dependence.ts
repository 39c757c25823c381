import { hourMs, minuteMs } from '../../base/duration.ts';
import { isInSubnet } from '../../base/subnet.ts';
import type { ErrorClass } from '../../cluster/status/finding-kind-rules.ts';
import { findingRulesByName, hasTrait } from '../../cluster/status/finding-kinds.ts';
import { findSubjectName, isAbout, isAboutJob } from '../../cluster/status/finding-subject.ts';
import { type DoctorFinding, getTopic, hasTopic, isPermanentFailure, joinQuotes } from '../finding.ts';

// Whether one finding depends on another that lies lower on the ladder. What only waits may wait for anything that it
// needs. What fails by itself has a cause of its own, unless its error shows the lower one, or both began together.

/** A cause may show only after some timeouts and retries. */
export const maxReportDelayMs = 5 * minuteMs;

/** A volume that cannot be closed keeps the time of its last phase change. */
export const beganBefore = (effect: DoctorFinding, { since }: DoctorFinding): boolean =>
  effect.name !== 'volume' && effect.since != null && since != null && since - effect.since > maxReportDelayMs;

/** The errors that a program gets from each kind of fault: Go's texts for the system's errors, and those of net and x509. */
const errorPatterns: Readonly<Record<ErrorClass, RegExp>> = {
  lookup: /\blookup [\w.-]+(?: on \S+)?: /,
  network:
    /\blookup [\w.-]+(?: on \S+)?: |\bdial (?:tcp|udp)|no route to host|network is (?:unreachable|down)|cannot assign requested address|timeout|timed out|deadline exceeded|connection (?:refused|reset)/i,
  clock: /has expired or is not yet valid|time sync/i,
  disk: /input\/output error|I\/O error|read-only file system|structure needs cleaning|no such device|bad message|fsync|fdatasync/i,
  'no space': /no space left|disk-?pressure|ephemeral-storage|quota exceeded/i,
  memory: /\bkilled\b|\b137\b|OOM|cannot allocate memory/i,
};

/** These errors prove that the registry has responded. */
const registryResponsePattern = /\b40[134]\b|NotFound|unauthorized|denied|x509/i;

/** A service waits for a device or its own configuration, which no other fault takes away. */
const missingPartPattern = /\bfile "\/(?:dev|sys|proc)\/|extension service config/;

const getServiceId = (finding: DoctorFinding): string | null => findSubjectName(finding, 'service', 'image');

const isAboutPods = ({ name }: DoctorFinding): boolean => name === 'pods' || name === 'application';

export const hasRegistryResponded = (pull: DoctorFinding): boolean => registryResponsePattern.test(joinQuotes(pull));

/** Whether it quotes the error with which it fails. */
function hasOwnError(effect: DoctorFinding): boolean {
  if (effect.name === 'controller' || missingPartPattern.test(joinQuotes(effect))) return true;
  if (effect.name !== 'image-pull') return effect.quotesError === true;
  return (
    hasRegistryResponded(effect) || Object.values(errorPatterns).some((pattern) => pattern.test(joinQuotes(effect)))
  );
}

const beganTogether = ({ since }: DoctorFinding, cause: DoctorFinding): boolean =>
  since != null && cause.since != null && since - cause.since > -maxReportDelayMs && since - cause.since < hourMs;

/** Whether the effect's own evidence fits the cause. */
function fitsEvidence(effect: DoctorFinding, cause: DoctorFinding): boolean {
  const { errors } = findingRulesByName[cause.name];
  const pattern = errors && errorPatterns[errors];
  if (pattern?.test(joinQuotes(effect))) return true;
  if (isAboutJob(effect)) return hasTrait(cause.name, 'network setting');
  // What is wrong with Talos or Kubernetes themselves shows in too many ways to tell by the error.
  if (!pattern) return !hasTrait(cause.name, 'one-off') || !hasOwnError(effect);
  if (hasOwnError(effect)) return false;
  if (cause.name === 'dns') return effect.name === 'image-pull' || effect.key === 'clock:sync';
  const mayHaveOwnCause =
    isAboutPods(effect) || (isPermanentFailure(effect) && !hasTrait(cause.name, 'crashes programs'));
  return !mayHaveOwnCause || beganTogether(effect, cause);
}

const isEtcdFinding = (finding: DoctorFinding): boolean =>
  hasTrait(finding.name, 'etcd') || isAbout(finding, 'service', 'etcd') || finding.key === 'etcd:unknown';

/** etcd needs these before it even waits for a bootstrap. */
export const isEtcdStartBlocker = (finding: DoctorFinding): boolean =>
  isAbout(finding, 'image', 'etcd') || finding.key === 'clock:sync';

const servicesUnrelatedToEtcd = ['kubelet', 'dashboard', 'syslogd', 'auditd'];

/** A failing controller makes others wait, but crashes nothing. */
function needsController(effect: DoctorFinding, cause: DoctorFinding): boolean {
  const controller = findSubjectName(cause, 'controller') ?? '';
  if (isPermanentFailure(effect)) return false;
  if (controller.includes('Manifest')) return ['cni', 'kubernetes', 'condition', 'stage'].includes(effect.name);
  return !isEtcdFinding(effect) || !controller.startsWith('k8s.');
}

function needsEtcd(effect: DoctorFinding, { name }: DoctorFinding): boolean {
  // Without a quorum, etcd waits. It does not crash.
  const hasCrashed = name === 'etcd-quorum' && isEtcdFinding(effect) && isPermanentFailure(effect);
  return [null, 'etcd', 'trustd'].includes(getServiceId(effect)) && !hasCrashed;
}

/** What Talos' own services and etcd need. */
function isNeededOnNode(effect: DoctorFinding, cause: DoctorFinding): boolean {
  const service = getServiceId(effect);
  if (cause.name === 'controller') return needsController(effect, cause);
  // A node that goes down stops its services. It does not crash them.
  if (cause.name === 'stuck' || hasTopic(cause, 'shutdown')) return service === null || !isPermanentFailure(effect);
  // A cluster-wide pull failure concerns the images of applications.
  if (cause.name === 'image-pull' && cause.node === null)
    return service === null && !isEtcdFinding(effect) && !effect.name.endsWith('-pod');
  // A service says which other one it waits for.
  if (service !== null && (cause.name === 'service' || cause.name === 'extension'))
    return (effect.evidence ?? []).some(({ text }) => text.includes(`"${getServiceId(cause)}"`));
  if (hasTrait(cause.name, 'etcd') || cause.name === 'bootstrap') return needsEtcd(effect, cause);
  return !isEtcdFinding(effect) || !servicesUnrelatedToEtcd.includes(getServiceId(cause) ?? '');
}

/** Running pods need neither etcd nor the control plane, and survive a node's mild problems. */
const isNeededByPods = (cause: DoctorFinding): boolean =>
  cause.name === 'image-damaged' ||
  (cause.node !== null &&
    cause.severity !== 'notice' &&
    (cause.severity === 'bad' || ['kubernetes', 'cni', 'network-pod'].includes(cause.name)) &&
    !isEtcdFinding(cause) &&
    cause.name !== 'static-pods');

const isKubeProxyFinding = ({ subject }: DoctorFinding): boolean => subject?.name === 'kube-proxy';

const ipAddressPattern = /\b\d{1,3}(?:\.\d{1,3}){3}\b|(?:[\da-f]{0,4}:){2,7}[\da-f]{1,4}\b/gi;

/** A spare link matters only to what is set up on it, and to what fails to reach an address behind it. */
function needsLink(effect: DoctorFinding, cause: DoctorFinding): boolean {
  const link = getTopic(cause, 'link');
  if (!link || getTopic(effect, 'link')?.name === link.name) return true;
  const { spareSubnets } = link;
  if (effect.name === 'link' || effect.name === 'bond') return false;
  if (!spareSubnets) return true;
  const quoted = joinQuotes(effect).match(ipAddressPattern) ?? [];
  return quoted.some((address) => spareSubnets.some((subnet) => isInSubnet(address, subnet)));
}

/** Nothing else is stored on etcd's own partition. */
const needsPartition = (effect: DoctorFinding, cause: DoctorFinding): boolean =>
  !isAbout(cause, 'mount', '/var/lib/etcd') || isEtcdFinding(effect);

/** Which part of the cluster needs which, where the ladder of kinds is too coarse. */
function isNeeded(effect: DoctorFinding, cause: DoctorFinding): boolean {
  if (effect.name === 'bootstrap') return isEtcdStartBlocker(cause);
  switch (cause.name) {
    case 'node-condition':
      return false;
    case 'image-damaged':
      return effect.damaged === 'image';
    case 'pod-security':
      return cause.namespace === effect.namespace;
    // At warning level the disk still has space, and the API may be down only for this computer.
    case 'disk-full':
    case 'api-down':
      if (cause.severity !== 'bad') return false;
      break;
    case 'extension':
      if (!['extension', 'service', 'condition', 'stage'].includes(effect.name)) return false;
      break;
    // Most CNIs reach the API server at its service address, which kube-proxy provides.
    case 'network-pod':
      if (effect.name === 'network-pod') return isKubeProxyFinding(cause) && !isKubeProxyFinding(effect);
  }
  if (isAboutPods(effect) && (effect.node !== null || !isNeededByPods(cause))) return false;
  return isNeededOnNode(effect, cause);
}

/** A cause begins before its effect. A machine usually survives a one-off fault, so that explains only what began soon after. */
export function fitsInTime(effect: DoctorFinding, cause: DoctorFinding): boolean {
  if (cause.since == null || effect.since == null || effect.name === 'volume') return true;
  const lead = effect.since - cause.since;
  // A process that is killed repeatedly started failing long before the latest kill.
  if (cause.name === 'out-of-memory' && effect.evidenceLogs?.some(({ wasKilled }) => wasKilled)) return lead < hourMs;
  if (beganBefore(effect, cause) && !cause.mayBeOlder) return false;
  return cause.severity === 'bad' || !hasTrait(cause.name, 'one-off') || Math.abs(lead) < hourMs;
}

/** @param cause - of a kind that lies below the effect's */
export function dependsOn(effect: DoctorFinding, cause: DoctorFinding): boolean {
  if (!fitsInTime(effect, cause) || !needsLink(effect, cause) || !needsPartition(effect, cause)) return false;
  if (effect.causedBy) return effect.causedBy.includes(cause.name) && cause.node !== null;
  return isNeeded(effect, cause) && fitsEvidence(effect, cause);
}
