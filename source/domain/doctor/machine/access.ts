import { toCanonicalHost } from '../../base/address.ts';
import { describeCertificateExpiry } from '../../base/age.ts';
import { capitalize, formatNameList } from '../../base/count-text.ts';
import { dayMs } from '../../base/duration.ts';
import { busyComputerFailure, type Failure, isClientSideFailure, isComputerBusy } from '../../base/failure.ts';
import { getNodeRole, isUnresponsive, type NodeRecord, nodeName } from '../../cluster/nodes/node.ts';
import type { DiagnosedNode } from '../diagnosed-node.ts';
import { createCheck, type DoctorCheck, type FindingDraft, type Findings } from '../finding.ts';

export interface ClusterAccessState {
  readonly now: number;
  /** The failure that prevents all reads, or null if something can be read. */
  readonly accessFailure: Failure | null;
  /** The configured endpoints. */
  readonly endpoints?: readonly string[];
  readonly talosconfigNodes?: readonly string[] | undefined;
  /** The expiry time of the talosconfig's certificate in ms since the epoch, or null if unknown. */
  readonly certificateNotAfter: number | null;
}

export const expiredCertificateRemedy = 'Create a new talosconfig from the cluster’s secrets.';

/** An expiry within this time is a warning. A later one is only a notice. */
const expiryWarningMs = 7 * dayMs;

/** Finds a responding control plane, because talosctl needs exactly one to issue a talosconfig. */
export const findIssuerAddress = (nodes: readonly NodeRecord[]): string | undefined =>
  nodes.find((node) => node.contact.state === 'answering' && getNodeRole(node) === 'controlplane')?.address;

/** @param controlPlane - the address of a control plane that can issue a new certificate */
export function checkClientCertificate(
  { certificateNotAfter: notAfter, now }: Pick<ClusterAccessState, 'certificateNotAfter' | 'now'>,
  controlPlane?: string,
): DoctorCheck {
  const expiryText = describeCertificateExpiry(notAfter, now);
  const isExpired = notAfter !== null && notAfter <= now;
  const finding: FindingDraft = {
    name: 'talosconfig',
    severity: isExpired ? 'bad' : (notAfter ?? 0) - now < expiryWarningMs ? 'warning' : 'notice',
    text: `the talosconfig’s ${expiryText}`,
    ...(isExpired
      ? {
          next: expiredCertificateRemedy,
          steps: [{ action: 'create talosconfig' }],
        }
      : {
          next: 'Renew the certificate before it expires.',
          steps: [{ action: 'renew certificate', role: 'os:admin', address: controlPlane }],
        }),
    since: isExpired ? notAfter : null,
  };
  if (notAfter === null) return createCheck('talosconfig', 'config info', null, { state: 'not read' });
  const summary = `valid until ${new Date(notAfter).toISOString().slice(0, 10)}`;
  return createCheck('talosconfig', 'config info', expiryText !== null && finding, { summary });
}

const totalSilence: Failure = {
  kind: 'unavailable',
  message: 'no machine responds',
  hint: 'Check the endpoint and the network from here, e.g. a VPN, and then whether the machines run.',
};

const summariesByKind: Readonly<Partial<Record<Failure['kind'], string>>> = {
  'talosctl-missing': 'talosctl cannot be started',
  'jump-host': 'the jump host cannot be used',
  'certificate-expired': 'the TLS certificate has expired',
  certificate: 'the TLS handshake fails',
};

/** A failure's message may be talosctl's own error, which is no headline. */
function summarizeFailure(failure: Failure): string {
  if (failure === totalSilence) return failure.message;
  if (isComputerBusy(failure)) return 'this computer is too busy';
  return summariesByKind[failure.kind] ?? 'the cluster cannot be read';
}

/** The next step for a failed connection that has no hint of its own. */
export const getNetworkAdvice = (kind?: Failure['kind']): string =>
  kind === 'jump-host'
    ? 'Check the network to the jump host, and that its SSH server is running.'
    : 'Check the network to the cluster.';

function getGeneralAdvice(failure: Failure): string {
  const isLocal = isClientSideFailure(failure) && failure.kind !== 'jump-host';
  return isLocal ? 'Nothing can be read until this computer can connect.' : getNetworkAdvice(failure.kind);
}

/** Several machines rarely fail at once, so the cause is probably the connection to them. */
function explainTotalOutage(diagnosedNodes: readonly DiagnosedNode[]): Failure | null {
  const isUnreachable = ({ node, withoutCredentials = 'silent' }: DiagnosedNode): boolean =>
    isUnresponsive(node) &&
    node.contact.error?.kind !== 'certificate' &&
    (withoutCredentials === 'silent' ||
      withoutCredentials === 'configured' ||
      (withoutCredentials === 'refused' && node.contact.error?.kind === 'timeout'));
  if (diagnosedNodes.length < 2 || !diagnosedNodes.every(isUnreachable)) return null;
  if (diagnosedNodes.some(({ node }) => isComputerBusy(node.contact.error))) return busyComputerFailure;
  return totalSilence;
}

/** Returns true if each machine's own state explains the certificate error, so the general error is not needed. */
const isExplainedByNodes = ({ kind }: Failure, diagnosedNodes: readonly DiagnosedNode[]): boolean =>
  kind === 'certificate' &&
  diagnosedNodes.length > 0 &&
  diagnosedNodes.every(
    ({ node, withoutCredentials }) =>
      withoutCredentials === 'answers' ||
      (withoutCredentials === 'configured' && node.contact.error?.kind === 'certificate'),
  );

const silenceKinds: readonly Failure['kind'][] = ['timeout', 'no-route', 'unavailable'];

/** talos-tui moves on to another endpoint, but talosctl picks any, and so fails now and then. */
function findWorkerEndpoints(endpoints: readonly string[], diagnosedNodes: readonly DiagnosedNode[]): Findings {
  const hosts = endpoints.map(toCanonicalHost);
  const nodes = diagnosedNodes.map(({ node }) => node);
  const workers = nodes.filter(
    (node) => getNodeRole(node) === 'worker' && hosts.includes(toCanonicalHost(node.address)),
  );
  // A worker does serve requests about itself.
  if (workers.length === 0 || nodes.length === 1) return [];
  const workerHosts = workers.map(({ address }) => toCanonicalHost(address));
  const kept = endpoints.filter((endpoint) => !workerHosts.includes(toCanonicalHost(endpoint)));
  const controlPlanes = nodes.filter((node) => getNodeRole(node) === 'controlplane').map(({ address }) => address);
  const working = kept.length > 0 ? kept : controlPlanes;
  return {
    name: 'access',
    key: 'access:workers',
    severity: 'notice',
    isAlone: true,
    text: `workers forward no requests, so remove ${formatNameList(workers.map(nodeName))} from the endpoints`,
    next: 'Set only control planes as endpoints. Until then, talosctl fails whenever it picks a worker.',
    steps: working.length > 0 ? [{ action: 'set endpoints', endpoints: working }] : [],
  };
}

/** Reports a failure that prevents all reads, or else endpoints that cannot work. */
export function checkClusterAccess(
  { certificateNotAfter, now, ...access }: ClusterAccessState,
  diagnosedNodes: readonly DiagnosedNode[],
): DoctorCheck {
  const trouble = access.accessFailure ?? explainTotalOutage(diagnosedNodes);
  // The certificate check already reports an expired certificate.
  const isAlreadyReported = trouble?.kind === 'certificate-expired' && (certificateNotAfter ?? now + 1) <= now;
  const finding = (failure: Failure): FindingDraft => ({
    name: failure.kind === 'certificate-expired' ? 'talosconfig' : 'access',
    key: 'access',
    severity: 'bad',
    text: { short: summarizeFailure(failure), text: failure.message, details: failure.message },
    ...(silenceKinds.includes(failure.kind) && !isComputerBusy(failure) && { topic: { kind: 'silence' } }),
    next: capitalize(failure.hint ?? getGeneralAdvice(failure)),
  });
  const isFound = trouble !== null && !isAlreadyReported && !isExplainedByNodes(trouble, diagnosedNodes);
  const found = trouble ? isFound && finding(trouble) : findWorkerEndpoints(access.endpoints ?? [], diagnosedNodes);
  return createCheck('connection to the cluster', 'version', found, { summary: 'open' });
}
