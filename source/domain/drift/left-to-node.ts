import { type Fields, isFields } from '../fields.ts';
import type { ConfigurationDocument } from './difference.ts';
import { valueAt } from './facts-of.ts';

/** Flags the values that the folder does not set, so that each node keeps its own. */
export interface LeftToNode {
  readonly installer: boolean;
  /** The disk that Talos is installed on. */
  readonly disk: boolean;
  /** If true, the cluster secrets in the documents do not come from the folder. */
  readonly secrets?: boolean;
}

type Path = readonly [kind: string, ...path: string[]];

const places: Readonly<Record<'installer' | 'disk', readonly Path[]>> = {
  installer: [
    ['v1alpha1', 'machine', 'install', 'image'],
    ['UnattendedInstallConfig', 'installer', 'image'],
  ],
  disk: [
    ['v1alpha1', 'machine', 'install', 'disk'],
    ['v1alpha1', 'machine', 'install', 'diskSelector'],
    ['UnattendedInstallConfig', 'provisioning', 'diskSelector'],
  ],
};

export const says = (documents: readonly ConfigurationDocument[], what: 'installer' | 'disk'): boolean =>
  places[what].some(([kind, ...path]) => valueAt(documents, kind, ...path) !== undefined);

/** Returns a copy with the value set at this path, provided that its parent exists. */
function put(fields: Fields, [key, ...rest]: readonly string[], value: unknown): Fields {
  if (key === undefined) return fields;
  if (rest.length === 0) return { ...fields, [key]: value };
  const inner = fields[key];
  return isFields(inner) ? { ...fields, [key]: put(inner, rest, value) } : fields;
}

/** Fills the values that the folder leaves unset with the node's own. */
export function filledIn(
  folder: readonly ConfigurationDocument[],
  node: readonly ConfigurationDocument[],
  left: LeftToNode,
): readonly ConfigurationDocument[] {
  const open = (['installer', 'disk'] as const).flatMap((what) => (left[what] ? places[what] : []));
  return folder.map((document) => {
    const { kind, name } = document;
    const value = open
      .filter(([of]) => of === kind)
      .reduce<Fields>((fields, [, ...path]) => put(fields, path, valueAt(node, kind, ...path)), document.value);
    return { kind, name, value };
  });
}
