import { parse } from 'tldts';

/** These name projects and public services, so they say nothing about the user, and much about the fault. */
const publicDomains = new Set([
  ...['k8s.io', 'x-k8s.io', 'kubernetes.io', 'talos.dev', 'siderolabs.com', 'sidero.dev', 'etcd.io', 'containerd.io'],
  ...['ghcr.io', 'docker.io', 'docker.com', 'quay.io', 'gcr.io', 'nvcr.io', 'ecr.aws', 'github.com', 'golang.org'],
  ...['cloudflare.com', 'google.com', 'ntp.org', 'kernel.org', 'uber.org', 'gopkg.in', 'coreos.com', 'helm.sh'],
  ...['cilium.io', 'projectcalico.org', 'cncf.io', 'metallb.io', 'cert-manager.io', 'fluxcd.io', 'argoproj.io'],
  ...['longhorn.io', 'rook.io', 'ceph.com', 'openebs.io', 'cnpg.io', 'kubevirt.io', 'cattle.io', 'coredns.io'],
  ...['nvidia.com', 'intel.com', 'amd.com', 'home-operations.com', 'open-iscsi.org', 'nvmexpress.org'],
  ...['githubusercontent.com', 'letsencrypt.org', 'tailscale.com', 'telegram.org', 'discord.com'],
]);

const localSuffixPattern = /^(?:lan|home|local|localdomain|internal|intranet|corp|private|test|example|invalid)$/;
/** Countries have these suffixes too, but far more often they end a file name, which has one dot. */
const filePattern = /^[^.]+\.(?:so|sh|py|rs|md|cc|pm|ml|zip|java)$/;
/** Such a word starts the path of a setting, whose fields may be named like a top-level domain. */
const settingPattern =
  /^(?:(?:machine|spec|metadata|cluster\.network)(?:\.[a-z_\d]+)*|cluster|status|kernel|net|vm|fs|sys|task|talos)\.(?:network|name|id|host|services|security|storage|global|link|systems?)$/;
/** As in java.net.ConnectException. */
const classPattern = /\.(?:[A-Z][a-z]+){2,}$/;
const clusterSuffixPattern = /(?:\.svc)?\.cluster\.local$|\.svc$/;

/** A host name, split where its registered domain begins. */
export interface PrivateHost {
  readonly labels: string;
  readonly domain: string;
  /** What follows it, such as a search domain or the suffix of a file. */
  readonly rest: string;
}

function findDomain(host: string, isWhole: boolean, isInUrl: boolean): string | null {
  const { domain, publicSuffix, isIcann, isPrivate } = parse(host, {
    allowPrivateDomains: true,
    extractHostname: false,
  });
  // Nobody can register a name with an underscore, but the fields of a log have them.
  if (domain === null || publicSuffix === null || domain.includes('_')) return null;
  const last = publicSuffix.split('.').at(-1) ?? '';
  if (localSuffixPattern.test(last)) return isWhole || host.split('.').length > 2 ? domain : null;
  if (!(isIcann || isPrivate) || (!isInUrl && (filePattern.test(host) || settingPattern.test(host)))) return null;
  // In the middle of a dotted name, only the oldest top-level domains are likelier than a plain word.
  return isWhole || /^(?:[a-z]{2}|com|net|org)$/.test(last) ? domain : null;
}

/** Returns null for a dotted name that is no host, or only that of a Service or of a public project. */
export function findPrivateHost(name: string, isInUrl: boolean): PrivateHost | null {
  const lowered = name.toLowerCase();
  const suffix = clusterSuffixPattern.exec(lowered)?.[0] ?? '';
  const all = lowered.slice(0, lowered.length - suffix.length).split('.');
  if (!isInUrl && classPattern.test(name)) return null;
  if (lowered === 'cluster.local' || lowered.endsWith('.arpa') !== lowered.endsWith('.home.arpa')) return null;
  // SERVICE.NAMESPACE has two labels, and a domain with the cluster's search domain behind it has them too.
  const isService = suffix.startsWith('.svc');
  for (let count = all.length; count >= 2; count -= 1) {
    const host = all.slice(0, count).join('.');
    if (publicDomains.has(all.slice(count - 2, count).join('.'))) return null;
    const domain = findDomain(host, count === all.length && !isService, isInUrl && count === all.length);
    if (domain) return { labels: host.slice(0, -domain.length - 1), domain, rest: name.slice(host.length) };
  }
  return null;
}

/** A domain may be named like this, but replacing the word would spoil the report. */
const commonWordPattern =
  /^(?:home|lab|cluster|kube|kubernetes|talos|local|network|server|cloud|internal|example|-)+s?$/;

/** A domain of the user's is often named after its owner, and so are their nodes and accounts. */
export function listOwnerNames(domain: string): readonly string[] {
  const [name = ''] = domain.split('.');
  return name.length >= 5 && !commonWordPattern.test(name) ? [name] : [];
}
