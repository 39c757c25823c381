import { hourMs } from '../duration.ts';
import { hasTrait } from '../finding-kinds.ts';
import { type DoctorFinding, isPermanentFailure } from './finding.ts';
import { beganBefore } from './onset.ts';

const joinEvidenceText = ({ evidence = [] }: DoctorFinding): string => evidence.map(({ text }) => text).join('\n');

const getServiceId = ({ key }: DoctorFinding): string | null => /^(?:service|image):(.*)/.exec(key)?.[1] ?? null;

/** Go's resolver starts each of its errors with "lookup NAME". */
const failedLookupPattern = /\blookup [\w.-]+(?: on \S+)?: /;
/** These errors prove that the registry's name was resolved. */
const registryResponsePattern = /\b40[134]\b|NotFound|unauthorized|denied|x509/i;

/** A DNS failure only explains problems that involve a name lookup. */
function dependsOnDns(effect: DoctorFinding): boolean {
  const quotes = joinEvidenceText(effect);
  if (effect.name === 'image-pull' && !registryResponsePattern.test(quotes)) return true;
  return effect.key === 'clock:sync' || failedLookupPattern.test(quotes);
}

const servicesUnrelatedToEtcd = ['kubelet', 'dashboard', 'syslogd', 'auditd'];

const isEtcdFinding = ({ name, key }: DoctorFinding): boolean =>
  name.startsWith('etcd-') || key === 'service:etcd' || key === 'etcd:unknown';

/** etcd needs these before it even waits for a bootstrap. */
export const isEtcdStartBlocker = ({ key }: DoctorFinding): boolean => key === 'image:etcd' || key === 'clock:sync';

function dependsOnEtcd(effect: DoctorFinding, { name }: DoctorFinding): boolean {
  if (![null, 'etcd', 'trustd'].includes(getServiceId(effect))) return false;
  // Without a quorum, etcd waits. It does not crash.
  return name !== 'etcd-quorum' || !isEtcdFinding(effect) || !isPermanentFailure(effect);
}

/** A failing controller makes other components wait, but does not crash them. */
function dependsOnController(effect: DoctorFinding, { key }: DoctorFinding): boolean {
  if (isPermanentFailure(effect)) return false;
  if (key.includes('Manifest')) return ['cni', 'kubernetes', 'condition', 'stage'].includes(effect.name);
  return !isEtcdFinding(effect) || !key.startsWith('controller:k8s.');
}

const canResultFromShutdown = (effect: DoctorFinding): boolean =>
  getServiceId(effect) === null || !isPermanentFailure(effect);

/** The error of a failing job says what is wrong, so only the network and the clock can lie deeper. */
const jobCauses = ['network-card', 'link', 'route', 'address-overlap', 'virtual-ip', 'setting', 'dns', 'clock'];

function isPlausibleByKind(cause: DoctorFinding, effect: DoctorFinding): boolean {
  const isService = getServiceId(effect) !== null;
  if (cause.name === 'dns') return dependsOnDns(effect);
  if (cause.name === 'controller') return dependsOnController(effect, cause);
  // A node that goes down stops its services. It does not crash them.
  if (cause.name === 'stuck') return canResultFromShutdown(effect);
  // At warning level these explain nothing: the disk still has space, and the API may be down only for this computer.
  if (cause.name === 'disk-full' || cause.name === 'api-down') return cause.severity === 'bad';
  // A cluster-wide pull failure concerns pod images, not the images of Talos services.
  if (cause.name === 'image-pull' && cause.node === null)
    return !isService && !isEtcdFinding(effect) && !effect.name.endsWith('-pod');
  if (isService && (cause.name === 'service' || cause.name === 'extension')) {
    return joinEvidenceText(effect).includes(`"${getServiceId(cause)}"`);
  }
  if (cause.name.startsWith('etcd-') || cause.name === 'bootstrap') return dependsOnEtcd(effect, cause);
  return !isEtcdFinding(effect) || !servicesUnrelatedToEtcd.includes(getServiceId(cause) ?? '');
}

export function isPlausibleByTime(cause: DoctorFinding, effect: DoctorFinding): boolean {
  // A volume's time is unreliable: if it cannot be closed, it keeps the time of its last phase change.
  if (cause.since == null || effect.since == null || effect.name === 'volume') return true;
  const lead = effect.since - cause.since;
  // A process that is killed repeatedly started failing long before the latest kill.
  if (cause.name === 'out-of-memory' && effect.evidenceLogs?.some(({ wasKilled }) => wasKilled)) return lead < hourMs;
  if (beganBefore(effect, cause) && !cause.mayBeOlder) return false;
  return cause.severity === 'bad' || !hasTrait(cause.name, 'incident') || Math.abs(lead) < hourMs;
}

const isKubeProxyFinding = ({ key }: DoctorFinding): boolean => key.endsWith(':kube-proxy');

/** Most CNIs reach the API server at its service address, which kube-proxy provides. */
const isPlausibleNetworkOrder = (cause: DoctorFinding, effect: DoctorFinding): boolean =>
  cause.name !== 'network-pod' ||
  effect.name !== 'network-pod' ||
  (isKubeProxyFinding(cause) && !isKubeProxyFinding(effect));

/** A failing extension or a node under pressure still runs the rest. Pods fail for many reasons of their own. */
function isPlausibleOnLadder(cause: DoctorFinding, effect: DoctorFinding): boolean {
  if (effect.causedBy) return effect.causedBy.includes(cause.name) && cause.node !== null;
  if (cause.name === 'extension')
    return ['extension', 'service', 'condition', 'stage'].includes(effect.name) && isPlausibleByKind(cause, effect);
  const isGrave =
    cause.name === 'image-damaged' ||
    (cause.node !== null &&
      (cause.severity === 'bad' || ['kubernetes', 'cni', 'network-pod'].includes(cause.name)) &&
      cause.severity !== 'notice' &&
      !isEtcdFinding(cause) &&
      cause.name !== 'static-pods');
  if (effect.name === 'pods' || effect.name === 'application')
    return isGrave && effect.node === null && isPlausibleByKind(cause, effect);
  return cause.name !== 'node-condition' && isPlausibleByKind(cause, effect);
}

/** Checks whether one finding can have caused another, given their kinds, times and namespaces. */
export const canCause = (cause: DoctorFinding, effect: DoctorFinding): boolean =>
  isPlausibleOnLadder(cause, effect) &&
  (!effect.key.startsWith('job:') || jobCauses.includes(cause.name)) &&
  isPlausibleByTime(cause, effect) &&
  isPlausibleNetworkOrder(cause, effect) &&
  (effect.name !== 'bootstrap' || isEtcdStartBlocker(cause)) &&
  (cause.name !== 'image-damaged' || effect.damaged === 'image') &&
  (cause.name !== 'pod-security' || cause.namespace === effect.namespace);
