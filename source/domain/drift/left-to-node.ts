import { isPlainObject, type PlainObject } from '../base/plain-object.ts';
import { listPlaces } from '../talos/setting-places.ts';
import { getDocumentValue } from './configuration-facts.ts';
import type { ConfigDocument } from './difference.ts';

/** Says which values the folder leaves unset. For these, each node keeps its own value. */
export interface ValuesLeftToNode {
  readonly installer: boolean;
  /** The disk that Talos is installed on. */
  readonly disk: boolean;
  /** If true, the cluster secrets in the documents do not come from the folder. */
  readonly secrets?: boolean;
}

export type DocumentPath = readonly [kind: string, ...path: string[]];

const pathsBySetting: Readonly<Record<'installer' | 'disk', readonly DocumentPath[]>> = {
  installer: listPlaces('installImage').map(({ kind, path }) => [kind, ...path]),
  disk: listPlaces('installDisk').map(({ kind, path }) => [kind, ...path]),
};

export const hasInstallSetting = (documents: readonly ConfigDocument[], setting: 'installer' | 'disk'): boolean =>
  pathsBySetting[setting].some(([kind, ...path]) => getDocumentValue(documents, kind, ...path) !== undefined);

/** Returns a copy with the value set at this path, provided that its parent exists. */
function setAtPath(fields: PlainObject, [key, ...rest]: readonly string[], value: unknown): PlainObject {
  if (key === undefined) return fields;
  if (rest.length === 0) return { ...fields, [key]: value };
  const inner = fields[key];
  return isPlainObject(inner) ? { ...fields, [key]: setAtPath(inner, rest, value) } : fields;
}

/** Fills the values that the folder leaves unset with the node's own. */
export function fillFromNode(
  folder: readonly ConfigDocument[],
  node: readonly ConfigDocument[],
  left: ValuesLeftToNode,
): readonly ConfigDocument[] {
  const open = (['installer', 'disk'] as const).flatMap((setting) => (left[setting] ? pathsBySetting[setting] : []));
  return folder.map((document) => {
    const { kind, name } = document;
    const value = open
      .filter(([of]) => of === kind)
      .reduce<PlainObject>(
        (fields, [, ...path]) => setAtPath(fields, path, getDocumentValue(node, kind, ...path)),
        document.value,
      );
    return { kind, name, value };
  });
}
