import { certificateText } from '../age.ts';
import type { Failure } from '../failure.ts';
import { isOfTheView } from '../health.ts';
import { isSilent, type NodeRecord, roleOfNode } from '../node.ts';
import { newTalosconfig, talosconfigCommand } from '../talosconfig.ts';
import type { DoctorCheck, DoctorFinding } from './finding.ts';
import type { Patient } from './patient.ts';

export interface Access {
  readonly now: number;
  /** Why nothing can be read; null if something can. */
  readonly trouble: Failure | null;
  /** When the certificate of the talosconfig ends, in ms since the epoch; null if unknown. */
  readonly certificateNotAfter: number | null;
}

/** A certificate that expires later than this is only a notice. */
const urgentMs = 7 * 24 * 3_600_000;

const common = { node: null, opens: { tab: 'overview' } } as const;

/** The address of a control plane that responds: talosctl makes a talosconfig with exactly one. */
export const issuerIn = (nodes: readonly NodeRecord[]): string | undefined =>
  nodes.find((node) => node.contact.state === 'answering' && roleOfNode(node) === 'controlplane')?.address;

/**
 * Whether the talosconfig still opens the cluster, and for how long.
 *
 * @param controlPlane - the address of one, which can issue a new certificate
 */
export function examineCertificate(
  { certificateNotAfter: notAfter, now }: Pick<Access, 'certificateNotAfter' | 'now'>,
  controlPlane?: string,
): DoctorCheck {
  const words = certificateText(notAfter, now);
  const isOver = notAfter !== null && notAfter <= now;
  const finding: DoctorFinding = {
    ...common,
    name: 'talosconfig',
    key: 'talosconfig',
    gravity: isOver ? 'bad' : (notAfter ?? 0) - now < urgentMs ? 'warning' : 'notice',
    text: `the talosconfig’s ${words}`,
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
    findings: words === null ? [] : [finding],
  };
}

/** Several machines rarely fail at once: then the cause is between here and them. */
function whyAllSilent(patients: readonly Patient[]): Failure | null {
  const isUnheard = ({ node, withoutCredentials = 'silent' }: Patient): boolean =>
    isSilent(node) &&
    node.contact.error?.kind !== 'certificate' &&
    (withoutCredentials === 'silent' ||
      withoutCredentials === 'configured' ||
      (withoutCredentials === 'refused' && node.contact.error?.kind === 'timeout'));
  if (patients.length < 2 || !patients.every(isUnheard)) return null;
  const hint = 'Check the endpoint and the network from here, e.g. a VPN, and whether this computer is too busy.';
  return { kind: 'unavailable', message: 'no machine responds', hint };
}

/** Each machine says itself why it refuses: that explains more than the error of the endpoint. */
const isExplained = ({ kind }: Failure, patients: readonly Patient[]): boolean =>
  kind === 'certificate' &&
  patients.length > 0 &&
  patients.every(
    ({ node, withoutCredentials }) =>
      withoutCredentials === 'answers' ||
      (withoutCredentials === 'configured' && node.contact.error?.kind === 'certificate'),
  );

/** What prevents every reading. */
export function examineAccess(
  { certificateNotAfter, now, ...access }: Access,
  patients: readonly Patient[],
): DoctorCheck {
  const trouble = access.trouble ?? whyAllSilent(patients);
  // The look at the certificate says it, too.
  const isTold = trouble?.kind === 'certificate-expired' && (certificateNotAfter ?? now + 1) <= now;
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
    findings: trouble === null || isTold || isExplained(trouble, patients) ? [] : [finding(trouble)],
  };
}
