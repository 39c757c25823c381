import { joinFirst } from '../base/count-text.ts';
import { isPlainObject } from '../base/plain-object.ts';
import type { ConfigDocuments } from '../drift/difference.ts';
import { listChangedFields, parseTalosMinor } from '../drift/meaning.ts';
import { getOldPlace, matchSettings, readOldSetting, readPlace, readSetting } from '../talos/setting-places.ts';
import type { NodeConfigChange } from './change.ts';

// Whenever Talos writes containerd's registry hosts, it deletes all others, such as Spegel's. See docs/dev/talos.md.

export const registryHostsPath = '/etc/cri/conf.d/hosts';

const registryFieldPattern = matchSettings('registries', 'imageCache');
const customizationFieldPattern = /^CRICustomizationConfig\b/;

/** A staged change comes with a reboot, after which a pod writes its mirrors again. */
export function isRewritingRegistryHosts(
  { method, differences, withMoves }: Pick<NodeConfigChange, 'method' | 'differences' | 'withMoves'>,
  talosVersion: string | null,
): boolean {
  const minor = parseTalosMinor(talosVersion);
  if (method === 'staged') return false;
  // These watch the whole configuration.
  if (minor === null || minor <= 8 || minor >= 15) return true;
  const changesField = (changed: typeof differences, pattern: RegExp): boolean =>
    changed.flatMap(listChangedFields).some((field) => pattern.test(field));
  // A registry that only moves to its own document stays the same for Talos, but a customization gets another name.
  return (
    changesField(differences, registryFieldPattern) || changesField(withMoves ?? differences, customizationFieldPattern)
  );
}

/** For example, "*" becomes "_default", and "example.com:5000" becomes "example.com_5000_". */
const toHostDirectory = (registry: string): string =>
  registry === '*' ? '_default' : registry.replace(/:([^:]*)$/, '_$1_');

function listOwnDirectories(documents: ConfigDocuments): readonly string[] {
  const listKeys = (section: unknown): readonly string[] => (isPlainObject(section) ? Object.keys(section) : []);
  const { kind, path } = getOldPlace('registries');
  const registries = [
    ...listKeys(readOldSetting(documents, 'registryMirrors')),
    ...listKeys(readPlace(documents, { kind, path: [...path, 'config'] })),
    ...documents.flatMap((document) => (registryFieldPattern.test(document.kind) && document.name) || []),
  ];
  // The image cache is a mirror of every registry.
  if (readSetting(documents, 'imageCache')) registries.push('*');
  return registries.map(toHostDirectory);
}

const restartAdvice = 'restart the pod that wrote them, e.g. Spegel, on this node afterwards';

/**
 * Returns a warning if the node has mirrors that its configuration does not explain.
 * @param found - the names in `registryHostsPath`
 */
export function describeForeignMirrors(
  documents: ConfigDocuments,
  found: readonly string[] | { readonly problem: string },
): string | null {
  if ('problem' in found)
    return `Talos deletes any registry mirrors that it did not write, and ${registryHostsPath} could not be checked: ${found.problem}`;
  const own = listOwnDirectories(documents);
  const foreign = found.filter((name) => !own.includes(name));
  if (foreign.length === 0) return null;
  return `Talos deletes the registry mirrors that it did not write (${joinFirst(foreign, 2)}): ${restartAdvice}`;
}
