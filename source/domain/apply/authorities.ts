import { isPlainObject } from '../base/plain-object.ts';
import type { ConfigDocuments } from '../drift/difference.ts';
import { decodeBase64Pem, isSameTalosValue, type PublicKeyGetter } from '../drift/placeholder-values.ts';
import { listPlaces, readPlace } from '../talos/setting-places.ts';
import type { ChangeBlocker } from './change.ts';

// `talosctl rotate-ca` changes the nodes but not the user's files, and Talos accepts any CA. A safe rotation has three
// steps: the new CA is accepted, then it issues certificates, and then the old one is removed.

export interface CertificateReader {
  readonly publicKeyOf: PublicKeyGetter;
  /** The start of a certificate's validity in ms, or null if `pem` is no certificate. */
  readonly validFromOf: (pem: string) => number | null;
}

interface Authority {
  /** Null on a worker that only lists the CAs that it accepts. */
  readonly issuing: string | null;
  /** The issuing CA and the accepted ones. */
  readonly trusted: readonly string[];
}

const authorities = [
  ['talosCa', 'Talos'],
  ['kubernetesCa', 'Kubernetes'],
  ['etcdCa', 'etcd'],
] as const;

/** The old form has `crt` in base64, and a document has `cert` or the certificate itself. */
function listCertificates(value: unknown): readonly string[] {
  return [value].flat().flatMap((entry) => {
    const text = isPlainObject(entry) ? (entry.crt ?? entry.cert) : entry;
    return typeof text === 'string' && text !== '' ? [decodeBase64Pem(text)] : [];
  });
}

function readAuthority(documents: ConfigDocuments, setting: (typeof authorities)[number][0]): Authority {
  const issuing: string[] = [];
  const accepted: string[] = [];
  for (const place of listPlaces(setting)) {
    const value = readPlace(documents, place);
    if (place.path.length === 0 && isPlainObject(value)) {
      issuing.push(...listCertificates(value.issuingCA));
      accepted.push(...listCertificates(value.acceptedCAs));
    } else {
      (place.path.at(-1) === 'ca' ? issuing : accepted).push(...listCertificates(value));
    }
  }
  return { issuing: issuing.at(-1) ?? null, trusted: [...issuing, ...accepted] };
}

/** Returns what is wrong with the change, in words that follow the node's name, or null. */
function findUnsafeChange(name: string, before: Authority, after: Authority, reader: CertificateReader): string | null {
  if (before.trusted.length === 0 || after.trusted.length === 0) return null;
  const isSame = (first: string, second: string): boolean => isSameTalosValue(first, second, reader.publicKeyOf);
  const isTrustedBy = ({ trusted }: Authority, ca: string): boolean => trusted.some((other) => isSame(ca, other));
  const isOlder = (first: string, second: string): boolean =>
    !isSame(first, second) && (reader.validFromOf(first) ?? Infinity) < (reader.validFromOf(second) ?? -Infinity);
  const added = after.trusted.filter((ca) => !isTrustedBy(before, ca));
  const removed = before.trusted.filter((ca) => !isTrustedBy(after, ca));

  const isIssuerOlder = after.issuing !== null && before.issuing !== null && isOlder(after.issuing, before.issuing);
  const isOldOneAdded = before.issuing === null && added.some((ca) => before.trusted.every((own) => isOlder(ca, own)));
  if (isIssuerOlder || isOldOneAdded) return `would get an older ${name} CA back`;
  if (added.length === after.trusted.length || (after.issuing !== null && added.includes(after.issuing)))
    return `would switch to another ${name} CA, which it does not trust yet`;
  if (before.issuing !== null && removed.includes(before.issuing))
    return `would stop trusting the ${name} CA that it uses now`;
  const isNewestRemoved = removed.some((ca) => after.trusted.every((kept) => isOlder(kept, ca)));
  return isNewestRemoved ? `would lose the new ${name} CA of an unfinished rotation` : null;
}

export function listAuthorityBlockers(
  before: ConfigDocuments,
  after: ConfigDocuments,
  reader: CertificateReader,
): readonly ChangeBlocker[] {
  return authorities.flatMap(([setting, name]) => {
    const change = findUnsafeChange(name, readAuthority(before, setting), readAuthority(after, setting), reader);
    if (change === null) return [];
    return {
      key: 'ca-change',
      reason: `${change}, which can cut it off from the cluster`,
      remedy: 'let talosctl rotate-ca finish, then copy the CA from a control plane into your secrets',
    };
  });
}
