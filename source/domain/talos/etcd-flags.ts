import { formatNameList } from '../base/count-text.ts';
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

/** etcd exits on a flag that it does not know. From the flags in the source of 3.5.33, 3.6.14 and 3.7.1. */
const removedFlags = [
  { since: '3.6', pattern: /^(enable-v2|experimental-enable-v2v3|proxy(-.+)?)$/ },
  { since: '3.7', pattern: /^(experimental-.+|discovery(-proxy)?)$/ },
];

function isReserved(flag: string, talos: string | null): boolean {
  const isLater = hasFeature('etcdFeatureGates', talos) === true;
  return alwaysReserved.includes(flag) || (isLater && laterReserved.includes(flag));
}

const isRemoved = (flag: string, etcd: string | null): boolean =>
  etcd !== null && removedFlags.some(({ since, pattern }) => compareMinors(etcd, since) >= 0 && pattern.test(flag));

const formatFlags = (flags: readonly string[]): string => formatNameList(flags.map((flag) => `--${flag}`));

/** Says why etcd would not start with these extraArgs, or returns null. `etcd` is its minor, or null if that is unknown. */
export function explainRefusedEtcdFlags(
  flags: readonly string[],
  talos: string | null,
  etcd: string | null,
): string | null {
  const reserved = flags.filter((flag) => isReserved(flag, talos));
  const removed = flags.filter((flag) => !reserved.includes(flag) && isRemoved(flag, etcd));
  const reasons: string[] = [];
  if (reserved.length > 0)
    reasons.push(`${talos ? `Talos ${talos}` : 'Talos'} does not allow ${formatFlags(reserved)}`);
  if (removed.length > 0) reasons.push(`etcd ${etcd} has removed ${formatFlags(removed)}`);
  return reasons.length === 0 ? null : reasons.join('; ');
}
