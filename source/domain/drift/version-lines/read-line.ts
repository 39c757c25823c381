import { type Doubt, joinWords, type Mention, splitWords, type VersionSubject } from './mention.ts';

type Meaning = Pick<Mention, 'subject' | 'doubt' | 'variable'>;

/** A version with three parts, but no part of an address; or a schematic ID, but no digest. */
const valuePattern =
  /(?<=(?<![\da-z.])v?)1\.\d\d?\.\d+(?:-(?:alpha|beta|rc)\.\d+)?(?!\.?\d)|(?<!\w|sha256[:-])[\da-f]{64}(?!\w)/gi;

/** Longer lines are generated. */
const maxLineLength = 500;
/** A key's parent is at most this many lines above it. */
const maxParentDistance = 100;

/** These match the text before a value. The first match counts. */
const meaningsByPrefix: readonly (readonly [RegExp, VersionSubject, Doubt | null])[] = [
  [/installer(?:-secureboot)?\/$/, 'schematic', null],
  [/(?:factory\.talos\.dev|\/image|\/pxe)\/$|schematic=$/, 'schematic', 'boot image'],
  [/(?:siderolabs\/installer|installer(?:-secureboot)?\/(?:[^\s:{]|\{[^}]*\})+\}?|\/[\da-f]{64}):$/, 'talos', null],
  [/talosctl:$/, 'talos', 'client'],
  [/factory\.talos\.dev\/\S*[/=]$|siderolabs\/(?:imager:|talos:|talos\/releases\/download\/)$/, 'talos', 'boot image'],
  [/(?:\/kubelet|\/kube-(?:apiserver|controller-manager|scheduler|proxy)):$/, 'kubernetes', null],
  [/upgrade-k8s\b.*--to[ =]["']?$/, 'kubernetes', null],
  [/kubectl:$|k8s\.io\/release\/$/, 'kubernetes', 'client'],
];

const subjectsByWord: ReadonlyMap<string, VersionSubject> = new Map([
  ['talos', 'talos'],
  ['talosctl', 'talos'],
  ['kubernetes', 'kubernetes'],
  ['k8s', 'kubernetes'],
  ['kube', 'kubernetes'],
  ['kubelet', 'kubernetes'],
  ['kubectl', 'kubernetes'],
]);

/** These add nothing to what a name is about. */
const neutralWordPattern =
  /^(?:version|ver|tag|release|default|value|id|image|installer|install|factory|linux|os|cluster|nodes?|target|desired|current|upgrade|update|tf|var|variable|env|spec)$/;
const clientPattern = /talosctl|kubectl/i;

/** The name before `: `, ` := `, `:-`, ` = "`, `| default "` or `@`. A range such as `>=` has none. */
const keyPattern = /([\w./-]+)["']?(?:\s*(?::\s*str(?:ing)?\s*=|[:?]*=|:-?|@|\|\s*default\(?)\s*(?:&\S+\s+)?["']?)$/;
/** Only a flag, or the first name of a line, needs nothing but a space before its value. */
const spacedKeyPattern = /(?:^\s*(?:ENV\s+)?|\s--)([\w-]+)\s+["']?$/;
const messagePattern = /^\s*(?:@?echo|desc(?:ription)?)\b|\b(?:echo|printf)\s+"[^"]*$/;
const commentPattern = /(?:^|\s)(?:#|\/\/)/;
/** With this comment, the user says that a line differs on purpose. */
const ignorePattern = /talos-tui:\s*ignore/;
const renovatePattern = /renovate:.*\b(?:depName|packageName)=["']?([^\s"']+)/;
const subjectsByDependency: readonly (readonly [RegExp, VersionSubject])[] = [
  [/siderolabs\/(?:installer|talos|talosctl|imager)$|factory\.talos\.dev|^talos$/, 'talos'],
  [/(?:kubelet|kube-apiserver|kubectl|kubernetes\/kubernetes)$|^kubernetes$/, 'kubernetes'],
];

/** The dash of a list's entry counts as indentation. */
const getIndent = (content: string): number => content.search(/[^\s-]/);
const isNeutral = (word: string): boolean => neutralWordPattern.test(word);

/** Returns the lines above that a line is nested in, with the nearest first. In TOML, that is a section's heading. */
function* listParentLines(lines: readonly string[], index: number): Generator<string> {
  let indent = getIndent(lines[index] ?? '');
  const isTopLevel = indent === 0;
  for (const content of lines.slice(Math.max(0, index - maxParentDistance), index).reverse()) {
    if (isTopLevel ? content.startsWith('[') : /^[\s-]*[^\s#-]/.test(content) && getIndent(content) < indent) {
      indent = getIndent(content);
      yield content;
    }
  }
}

export const findParentLine = (lines: readonly string[], index: number): string =>
  listParentLines(lines, index).next().value ?? '';

/** The name in the metadata of the Kubernetes resource that has this line. */
function findResourceName(lines: readonly string[], index: number): string {
  const above = lines.slice(Math.max(0, index - maxParentDistance), index);
  const own = above.slice(above.findLastIndex((content) => content.startsWith('---')) + 1).join('\n');
  return /^metadata:\n(?: .*\n)*? +name: *(?:&\S+ )?["']?([\w-]+)/m.exec(own)?.[1] ?? '';
}

/** A key such as `version` or `default` is named by the line above (`name: TALOS_VERSION`), or by its parent. */
function findOwnerName(lines: readonly string[], index: number, before: string): string {
  const inline = /([\w-]+)["']?\s*[:=]?\s*\{[^{}]*$/.exec(before);
  const sibling = /^[\s-]*name:\s*["']?([\w-]+)["']?\s*$/.exec(lines[index - 1] ?? '');
  const parent = /([\w-]+)["'\]]?\s*[:=]?\s*\{?\s*$/.exec(findParentLine(lines, index));
  const name = (inline ?? sibling ?? parent)?.[1] ?? '';
  return name === 'spec' ? findResourceName(lines, index) : name;
}

function readName(name: string, isId: boolean): Meaning | null {
  const words = splitWords(name);
  const subjects = words.flatMap((word) => subjectsByWord.get(word) ?? []);
  const subject = isId ? words.some((word) => word.startsWith('schematic')) && 'schematic' : subjects.at(-1);
  if (!subject) return null;
  const isPlain = words.every((word) => isNeutral(word) || subjectsByWord.has(word) || word === 'schematic');
  // Helm's `kubeVersion` is what charts are rendered for.
  const doubt = clientPattern.test(name) || name === 'kubeVersion' ? 'client' : isPlain ? null : 'name';
  return { subject, doubt, variable: joinWords(name) };
}

function readAssignment(lines: readonly string[], index: number, before: string, isId: boolean): Meaning | null {
  const key = (keyPattern.exec(before) ?? spacedKeyPattern.exec(before))?.[1];
  if (key === undefined) return null;
  const name = splitWords(key).every(isNeutral) ? findOwnerName(lines, index, before) : key;
  const named = readName(name, isId);
  const above = lines[index - 1] ?? '';
  const comments = [lines[index] ?? '', /^\s*(?:#|\/\/)/.test(above) ? above : ''];
  const dependency = comments.map((content) => renovatePattern.exec(content)?.[1]).find(Boolean);
  if (isId || dependency === undefined) return named;
  const subject = subjectsByDependency.find(([pattern]) => pattern.test(dependency))?.[1];
  if (!subject) return null;
  // Renovate follows Talos' releases for talosctl too.
  const doubt = clientPattern.test(`${name} ${dependency}`) ? 'client' : (named?.doubt ?? null);
  return { subject, doubt, variable: joinWords(name) };
}

/** In a sentence or a badge, the nearest name before a version says what it is. */
function readSentence(before: string): Meaning | null {
  const subject = splitWords(before)
    .slice(-3)
    .flatMap((word) => subjectsByWord.get(word) ?? [])
    .at(-1);
  return subject ? { subject, doubt: 'prose' } : null;
}

/** Helm's values have an image's name and its tag on two lines. */
function withRepository(before: string, above: string): string {
  const repository = /^\s*(?:repository|image):\s*["']?([^\s"']+)/.exec(above)?.[1];
  return repository !== undefined && /^\s*tag:/.test(before) ? `/${repository}:` : before;
}

function readPrefix(lines: readonly string[], index: number, before: string, isId: boolean): Meaning | null {
  const [, subject, doubt = null] =
    meaningsByPrefix.find(([pattern, kind]) => (kind === 'schematic') === isId && pattern.test(before)) ?? [];
  if (subject) return { subject, doubt };
  const isOtherImage = /\/[\w.-]+:$/.test(before);
  if (isOtherImage) return null;
  return readAssignment(lines, index, before, isId) ?? (isId ? null : readSentence(before));
}

function readValue(lines: readonly string[], index: number, column: number, value: string): Meaning | null {
  const content = lines[index] ?? '';
  const before = content.slice(0, column).replace(/v$/i, '');
  const after = content.slice(column + value.length);
  const isId = !value.includes('.');
  // This is a range, or the version of another distribution, such as 1.31.2+k3s1.
  if (/[<>~^]=?\s*$|[=!]=\s*["']?$/.test(before) || /^(?:\+|-(?:eks|gke|k3s|rke))/.test(after)) return null;
  const meaning = readPrefix(lines, index, withRepository(before, lines[index - 1] ?? ''), isId);
  if (!meaning) return null;
  if (commentPattern.test(before) || messagePattern.test(before)) return { ...meaning, doubt: 'prose' };
  if (/^\S*talosctl/.test(after)) return { ...meaning, doubt: 'client' };
  const isInContainer = listParentLines(lines, index).some((parent) => /containers:/i.test(parent));
  return isInContainer ? { ...meaning, doubt: meaning.doubt ?? 'application' } : meaning;
}

/** Finds the versions and schematics in a line, if it or a neighbour says what they are. */
export function readLine(lines: readonly string[], index: number): readonly Mention[] {
  const content = lines[index] ?? '';
  if (content.length > maxLineLength || ignorePattern.test(content)) return [];
  return [...content.matchAll(valuePattern)].flatMap(({ 0: value, index: column }) => {
    const meaning = readValue(lines, index, column, value);
    return meaning ? { ...meaning, value, line: index + 1, column, content } : [];
  });
}
