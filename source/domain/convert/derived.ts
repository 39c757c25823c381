import { type PrintedResource, valuesWithout } from '../apply/derived-values.ts';

/**
 * What Talos makes of its configuration, by type of resource (pkg/machinery/resources). The names are part of the keys
 * that are stored before a conversion, so they must not change.
 */
export const comparedTypes: Readonly<Record<string, string>> = {
  staticpods: 'static pods',
  kubeletspecs: 'kubelet',
  'nodelabelspecs.k8s.talos.dev': 'labels',
  'nodetaintspecs.k8s.talos.dev': 'taints',
  'hostnamespecs.net.talos.dev': 'host name',
  'addressspecs.net.talos.dev': 'addresses',
  'routespecs.net.talos.dev': 'routes',
  'linkspecs.net.talos.dev': 'interfaces',
  'resolverspecs.net.talos.dev': 'name servers',
  'timeserverspecs.net.talos.dev': 'time servers',
  'kernelparamspecs.runtime.talos.dev': 'kernel parameters',
  'kernelmodulespecs.runtime.talos.dev': 'kernel modules',
};

export type DerivedResource = PrintedResource;

/** Each value by its place, e.g. "static pods kube-apiserver: … --profiling". Secrets are only a digest. */
export type DerivedValues = Readonly<Record<string, string>>;

/**
 * The values of resources of one type.
 *
 * @param digest - stands for a secret, so that a change is seen
 */
export const derivedFrom = (
  type: string,
  resources: readonly DerivedResource[],
  digest: (secret: string) => string,
): DerivedValues =>
  Object.fromEntries(
    resources.flatMap((resource) =>
      valuesWithout(type, resource, (secret) => `hidden, ${digest(secret)}`).map(([place, value]) => [
        `${comparedTypes[type] ?? type} ${resource.id}: ${place}`,
        value,
      ]),
    ),
  );

export interface DerivedChange {
  readonly place: string;
  /** null: it was not there. */
  readonly before: string | null;
  readonly after: string | null;
}

/** The new form says in a file what the old one says by this argument (control_plane_final.go). */
const sameEffect = /^static pods kube-apiserver: .*--(?:anonymous-auth|authentication-config)$/;

/** What a route is. Its id is another one from Talos 1.15 on, so an upgrade would change all. */
const routeFields = ['dst', 'gateway', 'outLinkName', 'table', 'priority', 'family'];

/** The same with each route under what it is. */
function withNamedRoutes(derived: DerivedValues): DerivedValues {
  return Object.fromEntries(
    Object.entries(derived).map(([place, value]) => {
      const [, route, field] = /^(routes .+): (\S+)$/.exec(place) ?? [];
      if (route === undefined) return [place, value];
      const own = routeFields.flatMap((name) => derived[`${route}: ${name}`] ?? []);
      return [`routes ${own.join(' ')}: ${field}`, value];
    }),
  );
}

/** What is no longer as it was. */
export function changesOf(first: DerivedValues, last: DerivedValues): readonly DerivedChange[] {
  const [before, after] = [withNamedRoutes(first), withNamedRoutes(last)];
  const places = [...new Set([...Object.keys(before), ...Object.keys(after)])].toSorted();
  const changes = places
    .filter((place) => before[place] !== after[place])
    .map((place) => ({ place, before: before[place] ?? null, after: after[place] ?? null }));
  const moved = changes.filter(({ place }) => sameEffect.test(place));
  return moved.length === 2 ? changes.filter((one) => !moved.includes(one)) : changes;
}
