import { isPlainObject } from '../base/plain-object.ts';
import { type ConfigDifference, type ConfigDocuments, formatConfigLocation } from '../drift/difference.ts';
import { compareMinors } from '../talos/minor-versions.ts';
import {
  getOldPlace,
  listNewPlaces,
  listPlaces,
  readOldSetting,
  readPlace,
  settingByComponent,
} from '../talos/setting-places.ts';
import { type KubernetesComponent as Component, removedFeaturesByMinor } from './removed-by-minor.ts';

export const lastMinorWithRemovalData = Object.keys(removedFeaturesByMinor).sort(compareMinors).at(-1) ?? '';

const splitWords = (text = ''): readonly string[] => text.split(/\s+/).filter((word) => word !== '');

/** Describes something in a configuration that a newer Kubernetes minor no longer supports. */
export interface RemovedUse {
  /** Null for a manifest, which Talos will then be unable to apply. */
  readonly component: Component | null;
  /** This describes the removed feature, e.g. "this flag". */
  readonly what: string;
  readonly place: Pick<ConfigDifference, 'kind' | 'name' | 'path'>;
  /** This minor removes the feature. */
  readonly minor: string;
}

/** A list flag may be written as one comma-separated text, or given several times. */
const splitFlagValues = (value: unknown): readonly string[] =>
  [value].flat().flatMap((item) => (typeof item === 'string' ? item.split(',') : []));

/** `kind` and `path` give the location of `settings` in the configuration. */
function findRemovedSettings(
  component: Component,
  settings: unknown,
  { kind, path }: { readonly kind: string; readonly path: readonly string[] },
  minor: string,
): readonly RemovedUse[] {
  if (!isPlainObject(settings)) return [];
  const { flags, gates, plugins } = removedFeaturesByMinor[minor] ?? {};
  const extraArgs = isPlainObject(settings.extraArgs) ? settings.extraArgs : {};
  const use = (what: string, ...below: readonly string[]): RemovedUse => ({
    component,
    what,
    place: { kind, name: null, path: [...path, ...below] },
    minor,
  });
  const removedGates = splitWords(gates);
  const gatesGiven = splitFlagValues(extraArgs['feature-gates']).map((value) => value.split('=', 1)[0]?.trim() ?? '');
  const configured = ['extraConfig', 'config'].flatMap((field) => {
    const config = settings[field];
    const own = isPlainObject(config) && isPlainObject(config.featureGates) ? config.featureGates : {};
    return removedGates
      .filter((gate) => gate in own)
      .map((gate) => use('this feature gate', field, 'featureGates', gate));
  });
  const admission = ['enable-admission-plugins', 'disable-admission-plugins'].flatMap((flag) =>
    splitWords(plugins)
      .filter((plugin) => splitFlagValues(extraArgs[flag]).includes(plugin))
      .map((plugin) => use(`the admission plugin ${plugin}`, 'extraArgs', flag)),
  );
  return [
    ...splitWords(flags?.[component])
      .filter((flag) => flag in extraArgs)
      .map((flag) => use('this flag', 'extraArgs', flag)),
    ...removedGates
      .filter((gate) => gatesGiven.includes(gate))
      .map((gate) => use(`the feature gate ${gate}`, 'extraArgs', 'feature-gates')),
    ...configured,
    ...admission,
  ];
}

/** Returns entries such as "policy/v1beta1 PodDisruptionBudget". */
function listManifestKinds(manifest: unknown): readonly string[] {
  if (typeof manifest !== 'string') return [];
  return manifest.split(/^---.*$/m).flatMap((text) => {
    const [version, kind] = ['apiVersion', 'kind'].map(
      (field) => new RegExp(`^${field}:\\s*["']?([\\w./-]+)`, 'm').exec(text)?.[1],
    );
    return version && kind ? [`${version} ${kind}`] : [];
  });
}

function listInlineManifests(
  documents: ConfigDocuments,
): readonly { readonly place: RemovedUse['place']; readonly text: unknown }[] {
  const inline = readOldSetting(documents, 'inlineManifests');
  const old = (Array.isArray(inline) ? inline : []).filter(isPlainObject);
  return [
    ...old.map(({ name, contents }, index) => {
      const path = [...getOldPlace('inlineManifests').path, { label: String(name), index }];
      return { place: { kind: 'v1alpha1', name: null, path }, text: contents };
    }),
    ...documents
      .filter(({ kind }) => listNewPlaces('inlineManifests').some((place) => place.kind === kind))
      .map(({ kind, name, value }) => ({ place: { kind, name, path: [] }, text: value.manifest })),
  ];
}

/** `from` is exclusive and `to` is inclusive. */
const listMinorsBetween = (from: string, to: string): readonly string[] =>
  Object.keys(removedFeaturesByMinor).filter(
    (minor) => compareMinors(minor, from) > 0 && compareMinors(minor, to) <= 0,
  );

/** Lists the resources that disappear with all their objects, e.g. "scheduling.k8s.io/v1alpha2/workloads". */
export const listRemovedApis = (from: string, to: string): readonly string[] =>
  listMinorsBetween(from, to).flatMap((minor) => removedFeaturesByMinor[minor]?.lost ?? []);

/** Finds what the configuration still uses but Kubernetes removes between the running minor `from` and `to`. */
export function listRemovedUses(documents: ConfigDocuments, from: string, to: string): readonly RemovedUse[] {
  const manifests = listInlineManifests(documents).flatMap(({ place, text }) =>
    listManifestKinds(text).map((kind) => ({ place, kind })),
  );
  return listMinorsBetween(from, to).flatMap((minor) => [
    ...Object.entries(settingByComponent).flatMap(([component, setting]) =>
      listPlaces(setting).flatMap((place) =>
        findRemovedSettings(component as Component, readPlace(documents, place), place, minor),
      ),
    ),
    ...manifests
      .filter(({ kind }) => removedFeaturesByMinor[minor]?.apis?.includes(kind))
      .map(({ place, kind }) => ({ component: null, what: kind, place, minor })),
  ]);
}

/** An example is "kube-apiserver 1.33 does not know this flag: cluster.apiServer.extraArgs.cloud-config". */
export const describeRemovedUse = ({ component, what, place, minor }: RemovedUse): string =>
  `${component ?? 'Kubernetes'} ${minor} does not know ${what}: ${formatConfigLocation(place)}`;
