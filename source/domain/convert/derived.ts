import { flattenWithMaskedSecrets, type TalosResourceEntry } from '../apply/derived-values.ts';

const operatorsLabel = 'DHCP and virtual IPs';

/**
 * Talos derives these resource types from its configuration (pkg/machinery/resources). The labels are part of the keys
 * that are stored before a conversion, so they must not change.
 */
export const comparedResourceLabels: Readonly<Record<string, string>> = {
  staticpods: 'static pods',
  kubeletspecs: 'kubelet',
  'nodelabelspecs.k8s.talos.dev': 'labels',
  'nodetaintspecs.k8s.talos.dev': 'taints',
  'hostnamespecs.net.talos.dev': 'host name',
  'addressspecs.net.talos.dev': 'addresses',
  'routespecs.net.talos.dev': 'routes',
  'linkspecs.net.talos.dev': 'interfaces',
  'operatorspecs.net.talos.dev': operatorsLabel,
  'resolverspecs.net.talos.dev': 'name servers',
  'timeserverspecs.net.talos.dev': 'time servers',
  'kernelparamspecs.runtime.talos.dev': 'kernel parameters',
  'kernelmodulespecs.runtime.talos.dev': 'kernel modules',
};

export type DerivedResource = TalosResourceEntry;

/** Values by path, e.g. "static pods kube-apiserver: … --profiling". Secrets are stored only as digests. */
export type DerivedValues = Readonly<Record<string, string>>;

/** Flattens resources of one type. Each secret is replaced by its `digest`, so changes are still detected. */
export const extractDerivedValues = (
  type: string,
  resources: readonly DerivedResource[],
  digest: (secret: string) => string,
): DerivedValues =>
  Object.fromEntries(
    resources.flatMap((resource) =>
      flattenWithMaskedSecrets(type, resource, (secret) => `hidden, ${digest(secret)}`).map(([place, value]) => [
        `${comparedResourceLabels[type] ?? type} ${resource.id}: ${place}`,
        value,
      ]),
    ),
  );

export interface DerivedChange {
  readonly place: string;
  /** Null if the value did not exist before. */
  readonly before: string | null;
  readonly after: string | null;
}

/** The new form replaces the --anonymous-auth argument with an equivalent file (control_plane_final.go). */
const authArgumentPattern = /^static pods kube-apiserver: .*--(?:anonymous-auth|authentication-config)$/;

/** The new form always mounts the machine's trusted certificates into the API server (config/types/k8s/apiserver.go). */
const caRootsMountValues: DerivedValues = Object.fromEntries(
  Object.entries({
    'volumes[ca-roots].name': 'ca-roots',
    'volumes[ca-roots].hostPath.path': '/etc/ssl/certs',
    'containers[kube-apiserver].volumeMounts[ca-roots].name': 'ca-roots',
    'containers[kube-apiserver].volumeMounts[ca-roots].mountPath': '/etc/ssl/certs',
    'containers[kube-apiserver].volumeMounts[ca-roots].readOnly': 'true',
  }).map(([field, value]) => [`static pods kube-apiserver: spec.${field}`, value]),
);

/** Talos chooses these values again at each boot. They may change, but must not disappear. */
const valuesChosenAtBoot: readonly (readonly [place: string, value: RegExp])[] = [
  // The static pod server listens on any free port (k8s/static_pod_server.go).
  ['kubelet kubelet: config.staticPodURL', /^http:\/\/127\.0\.0\.1:\d+$/],
  // The key is only kept in memory (siderolink/manager.go).
  ['interfaces siderolink: wireguard.privateKey', /./],
];

/** KubeSpan peers come from discovery, and Talos tries their endpoints in turn (kubespan/manager.go). */
const kubeSpanPeersPrefix = 'interfaces kubespan: wireguard.peers[';

function isHarmlessChange({ place, before, after }: DerivedChange): boolean {
  if (place.startsWith(kubeSpanPeersPrefix)) return true;
  if (before === null) return after === caRootsMountValues[place];
  return valuesChosenAtBoot.some(([at, value]) => at === place && value.test(before) && value.test(after ?? ''));
}

/** Ignores virtual IP addresses, because a reboot moves them to another node. Their operator spec is still compared. */
function withoutVirtualAddresses(changes: readonly DerivedChange[], now: DerivedValues): readonly DerivedChange[] {
  const addresses = Object.entries(now)
    .filter(([place]) => place.startsWith(operatorsLabel) && place.endsWith(': vip.ip'))
    .map(([, ip]) => `/${ip}/${ip.includes(':') ? 128 : 32}: `);
  return changes.filter(
    ({ place }) => !(place.startsWith('addresses ') && addresses.some((address) => place.includes(address))),
  );
}

/** Routes are matched by these fields, because their IDs change in Talos 1.15. */
const routeIdentityFields = ['dst', 'gateway', 'outLinkName', 'table', 'priority', 'family'];

function withStableRouteKeys(derived: DerivedValues): DerivedValues {
  return Object.fromEntries(
    Object.entries(derived).map(([place, value]) => {
      const [, route, field] = /^(routes .+): (\S+)$/.exec(place) ?? [];
      if (route === undefined) return [place, value];
      const own = routeIdentityFields.flatMap((name) => derived[`${route}: ${name}`] ?? []);
      return [`routes ${own.join(' ')}: ${field}`, value];
    }),
  );
}

/** Lists the values that differ, except those that every reboot or every conversion changes. */
export function diffDerivedValues(first: DerivedValues, last: DerivedValues): readonly DerivedChange[] {
  const before = withStableRouteKeys(first);
  const after = withStableRouteKeys(last);
  const places = [...new Set([...Object.keys(before), ...Object.keys(after)])].toSorted();
  // Values saved by earlier talos-tui versions lack the DHCP and virtual IP operators, so those are then skipped.
  const hasOperators = Object.keys(before).some((place) => place.startsWith(operatorsLabel));
  const all = places
    .filter((place) => before[place] !== after[place] && (hasOperators || !place.startsWith(operatorsLabel)))
    .map((place) => ({ place, before: before[place] ?? null, after: after[place] ?? null }));
  const changes = withoutVirtualAddresses(all, after).filter((change) => !isHarmlessChange(change));
  const moved = changes.filter(({ place }) => authArgumentPattern.test(place));
  return moved.length === 2 ? changes.filter((change) => !moved.includes(change)) : changes;
}
