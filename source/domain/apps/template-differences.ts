import { pluralize } from '../base/count-text.ts';

/** One field in which two pod templates differ. */
export interface TemplateDifference {
  /** A `checksum` stands for configuration outside the template. */
  readonly kind: 'image' | 'spec' | 'checksum' | 'metadata';
  /** It holds no value that may be secret. */
  readonly text: string;
}

type Fields = Readonly<Record<string, unknown>>;

interface ChangedField {
  readonly path: readonly string[];
  readonly before: unknown;
  readonly after: unknown;
}

const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

const toFields = (value: unknown): Fields => (isFields(value) ? value : {});

const containerLists = ['containers', 'initContainers'];

/** The field that identifies an item of each list. Any other list is compared as a whole. */
const itemKeys = new Map([
  ...[...containerLists, 'env', 'volumes'].map((list) => [list, 'name'] as const),
  ['volumeMounts', 'mountPath'],
]);

function indexItems(list: unknown, key: string): Fields {
  const items = Array.isArray(list) ? list.map(toFields) : [];
  return Object.fromEntries(items.map((item) => [String(item[key]), item]));
}

function compareFields(path: readonly string[], before: Fields, after: Fields): readonly ChangedField[] {
  const names = new Set([...Object.keys(before), ...Object.keys(after)]);
  return [...names].flatMap((name) => compare([...path, name], before[name] ?? undefined, after[name] ?? undefined));
}

function compare(path: readonly string[], before: unknown, after: unknown): readonly ChangedField[] {
  if (JSON.stringify(before) === JSON.stringify(after)) return [];
  const [list = '', name = ''] = path.slice(-2);
  const key = itemKeys.get(name);
  if (key && (Array.isArray(before) || Array.isArray(after)))
    return compareFields(path, indexItems(before, key), indexItems(after, key));
  if (!isFields(before) && !isFields(after)) return [{ path, before, after }];
  const inner = compareFields(path, toFields(before), toFields(after));
  const isAddedOrRemoved = before === undefined || after === undefined;
  const isNamedAsWhole = list === 'env' || (isAddedOrRemoved && (itemKeys.has(list) || name.endsWith('Probe')));
  return isNamedAsWhole && inner.length > 0 ? [{ path, before, after }] : inner;
}

/** Returns the tag, if that is all that tells the image from the other. */
export function shortenImage(image: string, other: string): string {
  const [, repository = '', version] = /^([^@]*?):([^/:@]+)(?:@.*)?$/.exec(image) ?? [];
  const isTagEnough = other.startsWith(`${repository}:`) && !`${other}@`.startsWith(`${repository}:${version}@`);
  return version && isTagEnough ? version : image.replace(/(@sha256:\w{12})\w+$/, '$1');
}

export const describeImages = (before: string, after: string): string =>
  `image ${shortenImage(before, after)} → ${shortenImage(after, before)}`;

/** The only texts whose values are shown. */
const harmlessFieldPattern = /^(?:resources\.(?:limits|requests)\..+|\w+Probe\.\w+\.(?:path|port))$/;

function showValue(field: string, value: unknown): string | undefined {
  if (typeof value === 'number' || typeof value === 'boolean') return String(value);
  return typeof value === 'string' && harmlessFieldPattern.test(field) ? value.replace(/\?.*/, '') : undefined;
}

function describeField(path: readonly string[], before: unknown, after: unknown): string {
  const field = path.join('.').replace(/^(env|volumes|volumeMounts|containers|initContainers)\./, '$1 ');
  const from = showValue(field, before);
  const to = showValue(field, after);
  if (before === undefined) return to === undefined ? `${field} added` : `${field} set to ${to}`;
  if (after === undefined) return `${field} removed`;
  return from === undefined || to === undefined || from === to ? `${field} changed` : `${field} ${from} → ${to}`;
}

/** Controllers, `kubectl rollout restart` and Reloader write these only to replace the pods. */
const restartMarkPattern =
  /restarted-?at$|^(?:pod-template-hash|\$patch|creationTimestamp)$|^reloader\.stakater\.com\/|^STAKATER_/i;

function toDifference({ path, before, after }: ChangedField, hasOneContainer: boolean): TemplateDifference {
  const [section, list = '', container, ...inContainer] = path;
  if (section !== 'spec') {
    const kind = list === 'annotations' && /checksum|hash/i.test(container ?? '') ? 'checksum' : 'metadata';
    return { kind, text: describeField([path.slice(1).join(' ')], before, after) };
  }
  if (!containerLists.includes(list) || inContainer.length === 0)
    return { kind: 'spec', text: describeField(path.slice(1), before, after) };
  const place = hasOneContainer ? '' : ` in ${container}`;
  if (inContainer[0] === 'image') return { kind: 'image', text: describeImages(String(before), String(after)) + place };
  return { kind: 'spec', text: describeField(inContainer, before, after) + place };
}

const kindOrder: readonly TemplateDifference['kind'][] = ['image', 'spec', 'checksum', 'metadata'];

/** Compares two pod templates as the API server returns them. What most often breaks a pod comes first. */
export function listTemplateDifferences(before: unknown, after: unknown): readonly TemplateDifference[] {
  const spec = toFields(toFields(after).spec);
  const hasOneContainer = containerLists.flatMap((list) => spec[list] ?? []).length === 1;
  return compareFields([], toFields(before), toFields(after))
    .filter(({ path }) => !restartMarkPattern.test(path.at(-1) ?? ''))
    .map((field) => toDifference(field, hasOneContainer))
    .toSorted((a, b) => kindOrder.indexOf(a.kind) - kindOrder.indexOf(b.kind));
}

const maxNamedDifferences = 4;

export function describeDifferences(differences: readonly TemplateDifference[]): string {
  const named = differences.slice(0, maxNamedDifferences).map(({ text }) => text);
  const rest = differences.length - named.length;
  return [...named, ...(rest > 0 ? [`and ${pluralize(rest, 'more field')}`] : [])].join(', ');
}
