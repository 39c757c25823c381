import { isPlainObject } from '../base/plain-object.ts';
import { formatFieldPath, type OldFormReader } from './old-form.ts';
import {
  buildDocument,
  type ConversionContext,
  getContentString,
  isValidDocumentName,
  type NewDocument,
  omitIfUnset,
  refuseSplitSetting,
  type Subsystem,
} from './subsystem.ts';

const extra = 'cluster.extraManifests';
const headers = 'cluster.extraManifestHeaders';
const inline = 'cluster.inlineManifests';
const cniUrlsPath = 'cluster.network.cni.urls';

/** Returns the URL's file name without the characters that are invalid in a document name. */
const urlToManifestName = (url: unknown): string =>
  (String(url).split(/[?#]/, 1)[0] ?? '')
    .replace(/\/+$/, '')
    .replace(/^.*\//, '')
    .replace(/\.(?:ya?ml|json)$/i, '')
    .toLowerCase()
    .replace(/[^a-z\d.-]+/g, '-')
    .replace(/^[.-]+|[.-]+$/g, '')
    .replace(/^custom-cni/, 'extra-$&') || 'manifest';

/** Gives each URL a unique name, as Talos keeps only one manifest per name (controllers/k8s/extra_manifest.go). */
function convertManifestUrls(
  old: OldFormReader,
  context: ConversionContext,
  path: string,
  getBaseName: (url: unknown) => string,
): readonly NewDocument[] {
  const { earlier, others, has } = context;
  const inlined = [old.at(inline).value, ...others.values(inline)].flat().filter(isPlainObject);
  const used = new Set(inlined.map(({ name }) => name));
  const isTaken = (name: string): boolean =>
    used.has(name) ||
    ['KubeExternalManifestConfig', 'KubeInlineManifestConfig'].some(
      (kind) => has(kind, name) || others.has(kind, name),
    );
  function freeName(url: unknown): string {
    let name = getBaseName(url);
    for (let count = 2; isTaken(name); count += 1) name = `${getBaseName(url)}-${count}`;
    used.add(name);
    return name;
  }
  for (const url of earlier.values(path).flat()) freeName(url);
  const urls = old
    .at(path)
    .entries()
    .map((entry) => entry.whole());
  // The old form sends its headers with every download, whichever file sets them.
  if (
    urls.length > 0 &&
    others.values(headers).some((headerSet) => isPlainObject(headerSet) && Object.keys(headerSet).length > 0)
  ) {
    refuseSplitSetting(old, `${path} with ${headers}`);
  }
  const own = omitIfUnset(old.at(headers).whole());
  return urls.flatMap((url) =>
    buildDocument('KubeExternalManifestConfig', { url, headers: own }, freeName(url?.value)),
  );
}

export const convertCniManifests = (old: OldFormReader, context: ConversionContext): readonly NewDocument[] =>
  convertManifestUrls(old, context, cniUrlsPath, () => 'custom-cni');

export const manifestsSubsystem: Subsystem = {
  name: 'manifests',
  fieldPaths: [extra, headers, inline],
  canCoexist: true,
  // The network plugin may stay in the old form, and then still needs the headers.
  keeps: (old, { others }) =>
    [old.at(cniUrlsPath).value ?? [], ...others.values(cniUrlsPath)].flat().length > 0 ? [headers] : [],
  createDocuments(old, context) {
    if (omitIfUnset(old.at(headers).whole()) && context.others.values(extra).flat().length > 0) {
      refuseSplitSetting(old, `${extra} with ${headers}`);
    }
    const inlined = old
      .at(inline)
      .entries()
      .flatMap((section) => {
        const name = getContentString(section.take('name')) ?? '';
        if (!isValidDocumentName(name))
          old.refuse(`${formatFieldPath(section.path)} needs a name of lower-case letters, digits, dots and hyphens`);
        return buildDocument('KubeInlineManifestConfig', { manifest: section.take('contents') }, name);
      });
    return [...convertManifestUrls(old, context, extra, urlToManifestName), ...inlined];
  },
};
