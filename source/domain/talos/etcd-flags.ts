import { formatNameList } from '../base/count-text.ts';
import { etcdFlagsByMinor } from './etcd-flag-table.ts';
import { compareMinors } from './minor-versions.ts';
import { hasFeature } from './talos-features.ts';

/*
 * Talos refuses to start etcd if extraArgs has a flag that it sets itself, and its validation does not notice.
 * From `denyListArgs` in Talos' services/etcd.go, 1.6 to 1.14.
 */
const alwaysReserved = [
  'name',
  'data-dir',
  'listen-peer-urls',
  'listen-client-urls',
  'auto-tls',
  'client-cert-auth',
  'cert-file',
  'key-file',
  'trusted-ca-file',
  'peer-auto-tls',
  'peer-client-cert-auth',
  'peer-cert-file',
  'peer-key-file',
  'peer-trusted-ca-file',
  // Talos 1.14 sets the successors of these three, and etcd refuses a flag beside its successor.
  'experimental-initial-corrupt-check',
  'experimental-compact-hash-check-enabled',
  'experimental-watch-progress-notify-interval',
];

const laterReserved = ['feature-gates', 'listen-client-http-urls', 'tls-min-version', 'watch-progress-notify-interval'];

function isReserved(flag: string, talos: string | null): boolean {
  const isLater = hasFeature('etcdFeatureGates', talos) === true;
  return alwaysReserved.includes(flag) || (isLater && laterReserved.includes(flag));
}

/** etcd exits on a flag that it does not know. A minor beyond the table may have new flags, but gets no old one back. */
function classifyFlag(flag: string, etcd: string | null): 'accepted' | 'removed' | 'unknown' {
  if (etcd === null) return 'accepted';
  const upToOwn = [...etcdFlagsByMinor].filter(([minor]) => compareMinors(minor, etcd) <= 0).map(([, flags]) => flags);
  if (upToOwn.at(-1)?.includes(flag)) return 'accepted';
  if (upToOwn.some((flags) => flags.includes(flag))) return 'removed';
  return etcdFlagsByMinor.has(etcd) ? 'unknown' : 'accepted';
}

const formatFlags = (flags: readonly string[]): string => formatNameList(flags.map((flag) => `--${flag}`));

/** Says why etcd would not start with these extraArgs, or returns null. `etcd` is its minor, or null if that is unknown. */
export function explainRefusedEtcdFlags(
  flags: readonly string[],
  talos: string | null,
  etcd: string | null,
): string | null {
  const reserved = flags.filter((flag) => isReserved(flag, talos));
  const others = flags.filter((flag) => !reserved.includes(flag));
  const { removed, unknown } = Object.groupBy(others, (flag) => classifyFlag(flag, etcd));
  const reasons: string[] = [];
  if (reserved.length > 0)
    reasons.push(`${talos ? `Talos ${talos}` : 'Talos'} does not allow ${formatFlags(reserved)}`);
  if (removed) reasons.push(`etcd ${etcd} has removed ${formatFlags(removed)}`);
  if (unknown) reasons.push(`etcd ${etcd} does not know ${formatFlags(unknown)}`);
  return reasons.length === 0 ? null : reasons.join('; ');
}
