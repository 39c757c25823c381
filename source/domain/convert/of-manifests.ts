import { isFields } from '../fields.ts';
import { formatFieldPath, type OldForm } from './old-form.ts';
import {
  type Context,
  contentText,
  document,
  given,
  isDocumentName,
  type NewDocument,
  refuseSplit,
  type Subsystem,
} from './subsystem.ts';

const [extra, headers, inline] = [
  'cluster.extraManifests',
  'cluster.extraManifestHeaders',
  'cluster.inlineManifests',
] as const;
const cni = 'cluster.network.cni.urls';

/** Returns the URL's file name without the characters that are invalid in a document name. */
const nameFor = (url: unknown): string =>
  (String(url).split(/[?#]/, 1)[0] ?? '')
    .replace(/\/+$/, '')
    .replace(/^.*\//, '')
    .replace(/\.(?:ya?ml|json)$/i, '')
    .toLowerCase()
    .replace(/[^a-z\d.-]+/g, '-')
    .replace(/^[.-]+|[.-]+$/g, '')
    .replace(/^custom-cni/, 'extra-$&') || 'manifest';

/** Talos keeps one manifest for each name, whether it is inline or downloaded (controllers/k8s/extra_manifest.go). */
function externalFor(
  old: OldForm,
  context: Context,
  place: string,
  wanted: (url: unknown) => string,
): readonly NewDocument[] {
  const { earlier, others, has } = context;
  const inlined = [old.at(inline).value, ...others.values(inline)].flat().filter(isFields);
  const used = new Set(inlined.map(({ name }) => name));
  const isTaken = (name: string): boolean =>
    used.has(name) ||
    ['KubeExternalManifestConfig', 'KubeInlineManifestConfig'].some(
      (kind) => has(kind, name) || others.has(kind, name),
    );
  function freeName(url: unknown): string {
    let name = wanted(url);
    for (let count = 2; isTaken(name); count += 1) name = `${wanted(url)}-${count}`;
    used.add(name);
    return name;
  }
  for (const url of earlier.values(place).flat()) freeName(url);
  const urls = old
    .at(place)
    .entries()
    .map((entry) => entry.whole());
  // The old form sends its headers with every download, whichever file sets them.
  if (urls.length > 0 && others.values(headers).some((one) => isFields(one) && Object.keys(one).length > 0)) {
    refuseSplit(old, `${place} with ${headers}`);
  }
  const own = given(old.at(headers).whole());
  return urls.flatMap((url) => document('KubeExternalManifestConfig', { url, headers: own }, freeName(url?.value)));
}

export const cniManifests = (old: OldForm, context: Context): readonly NewDocument[] =>
  externalFor(old, context, cni, () => 'custom-cni');

export const ofManifests: Subsystem = {
  name: 'manifests',
  takes: [extra, headers, inline],
  canCoexist: true,
  // The network plugin may stay in the old form, and then still needs the headers.
  keeps: (old, { others }) => ([old.at(cni).value ?? [], ...others.values(cni)].flat().length > 0 ? [headers] : []),
  makes(old, context) {
    if (given(old.at(headers).whole()) && context.others.values(extra).flat().length > 0) {
      refuseSplit(old, `${extra} with ${headers}`);
    }
    const inlined = old
      .at(inline)
      .entries()
      .flatMap((one) => {
        const name = contentText(one.take('name')) ?? '';
        if (!isDocumentName(name))
          old.refuse(`${formatFieldPath(one.path)} needs a name of lower-case letters, digits, dots and hyphens`);
        return document('KubeInlineManifestConfig', { manifest: one.take('contents') }, name);
      });
    return [...externalFor(old, context, extra, nameFor), ...inlined];
  },
};
