import { certificateText } from '../age.ts';
import type { Failure } from '../failure.ts';
import { isOfTheView } from '../health.ts';
import { isSilent, type NodeRecord, roleOfNode } from '../node.ts';
import { newTalosconfig, talosconfigCommand } from '../talosconfig.ts';
import type { DoctorCheck, DoctorFinding } from './finding.ts';
import type { DiagnosedNode } from './patient.ts';

export interface Access {
  readonly now: number;
  /** The failure that prevents all reads, or null if something can be read. */
  readonly trouble: Failure | null;
  /** The expiry time of the talosconfig's certificate in ms since the epoch, or null if unknown. */
  readonly certificateNotAfter: number | null;
}

/** A certificate that expires later than this is only a notice. */
const urgentMs = 7 * 24 * 3_600_000;

const common = { node: null, opens: { tab: 'overview' } } as const;

/** Finds a responding control plane, because talosctl needs exactly one to issue a talosconfig. */
export const issuerIn = (nodes: readonly NodeRecord[]): string | undefined =>
  nodes.find((node) => node.contact.state === 'answering' && roleOfNode(node) === 'controlplane')?.address;

/** @param controlPlane - the address of a control plane that can issue a new certificate */
export function examineCertificate(
  { certificateNotAfter: notAfter, now }: Pick<Access, 'certificateNotAfter' | 'now'>,
  controlPlane?: string,
): DoctorCheck {
  const expiryText = certificateText(notAfter, now);
  const isOver = notAfter !== null && notAfter <= now;
  const finding: DoctorFinding = {
    ...common,
    name: 'talosconfig',
    key: 'talosconfig',
    gravity: isOver ? 'bad' : (notAfter ?? 0) - now < urgentMs ? 'warning' : 'notice',
    text: `the talosconfig’s ${expiryText}`,
    ...(isOver
      ? {
          next: 'Nothing can be read with it. Create a new one from the cluster’s secrets.',
          run: talosconfigCommand(),
        }
      : {
          next: 'Renew it before it expires.',
          run: newTalosconfig('os:admin', controlPlane),
          fix: { does: 'renew' },
        }),
    since: isOver ? notAfter : null,
  };
  return {
    name: 'talosconfig',
    command: 'config info',
    state: notAfter === null ? 'not read' : 'read',
    fine: notAfter === null ? null : `valid until ${new Date(notAfter).toISOString().slice(0, 10)}`,
    error: null,
    findings: expiryText === null ? [] : [finding],
  };
}

/** Several machines rarely fail at once, so the cause is probably the connection to them. */
function explainTotalOutage(diagnosedNodes: readonly DiagnosedNode[]): Failure | null {
  const isUnheard = ({ node, withoutCredentials = 'silent' }: DiagnosedNode): boolean =>
    isSilent(node) &&
    node.contact.error?.kind !== 'certificate' &&
    (withoutCredentials === 'silent' ||
      withoutCredentials === 'configured' ||
      (withoutCredentials === 'refused' && node.contact.error?.kind === 'timeout'));
  if (diagnosedNodes.length < 2 || !diagnosedNodes.every(isUnheard)) return null;
  const hint = 'Check the endpoint and the network from here, e.g. a VPN, and whether this computer is too busy.';
  return { kind: 'unavailable', message: 'no machine responds', hint };
}

/** If every machine has its own reason for refusing us, those reasons are more useful than the endpoint's error. */
const isExplained = ({ kind }: Failure, diagnosedNodes: readonly DiagnosedNode[]): boolean =>
  kind === 'certificate' &&
  diagnosedNodes.length > 0 &&
  diagnosedNodes.every(
    ({ node, withoutCredentials }) =>
      withoutCredentials === 'answers' ||
      (withoutCredentials === 'configured' && node.contact.error?.kind === 'certificate'),
  );

/** Reports a failure that prevents all reads. */
export function examineAccess(
  { certificateNotAfter, now, ...access }: Access,
  diagnosedNodes: readonly DiagnosedNode[],
): DoctorCheck {
  const trouble = access.trouble ?? explainTotalOutage(diagnosedNodes);
  // The certificate check already reports an expired certificate.
  const isAlreadyReported = trouble?.kind === 'certificate-expired' && (certificateNotAfter ?? now + 1) <= now;
  const finding = (failure: Failure): DoctorFinding => ({
    ...common,
    name: failure.kind === 'certificate-expired' ? 'talosconfig' : 'access',
    key: 'access',
    gravity: 'bad',
    text: failure.message,
    next:
      failure.hint ??
      (isOfTheView(failure) ? 'Nothing can be read until this works.' : 'Check the network to the cluster.'),
  });
  return {
    name: 'connection to the cluster',
    command: 'version',
    state: 'read',
    fine: 'open',
    error: null,
    findings: trouble === null || isAlreadyReported || isExplained(trouble, diagnosedNodes) ? [] : [finding(trouble)],
  };
}
