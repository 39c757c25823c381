import { isDeepStrictEqual } from 'node:util';
import { type Document, isAlias, isMap, isSeq, Pair, type ToStringOptions, type YAMLMap, type YAMLSeq } from 'yaml';
import type { PlainObject } from '../../domain/base/plain-object.ts';
import type { AdminKubeconfig, EntryPlan, KubeconfigPlan } from '../../domain/kubeconfig/types.ts';
import {
  type ClusterKubeconfig,
  parseKubeconfigYaml,
  readClusterKubeconfig,
  readKubeconfigContent,
  summarizeKubeconfig,
  unusableKubeconfigError,
} from './kubeconfig-summary.ts';

const listKeyByKind = { cluster: 'clusters', user: 'users', context: 'contexts' } as const;

/** If left in an entry, these fields would conflict with the cluster's new values or take precedence over them. */
const conflictingFieldsByKind: Readonly<Record<EntryPlan['kind'], readonly string[]>> = {
  cluster: ['certificate-authority', 'certificate-authority-data', 'insecure-skip-tls-verify', 'server'],
  user: [
    'client-certificate',
    'client-certificate-data',
    'client-key',
    'client-key-data',
    'token',
    'tokenFile',
    'username',
    'password',
    'exec',
    'auth-provider',
  ],
  context: ['cluster', 'user'],
};

const emptyKubeconfigYaml = 'apiVersion: v1\nkind: Config\nclusters: []\nusers: []\ncontexts: []\n';

/** Detects the file's style so that it can be kept. Lists may be indented or not, and both styles are common. */
function detectYamlStyle(text: string): ToStringOptions {
  if (text.trimStart().startsWith('{')) {
    // A JSON file stays JSON.
    return { defaultKeyType: 'QUOTE_DOUBLE', defaultStringType: 'QUOTE_DOUBLE' };
  }
  const inList = /^(?:clusters|users|contexts):[ \t]*\n(?:[ \t]*(?:#.*)?\n)*( *)-/m.exec(text);
  const indent = inList?.[1]?.length ?? 0;
  return { indent: Math.min(8, Math.max(2, indent)), indentSeq: indent > 0 };
}

function getOrCreateRoot(document: Document): YAMLMap {
  if (document.contents === null) document.contents = document.createNode({ apiVersion: 'v1', kind: 'Config' });
  if (!isMap(document.contents)) throw unusableKubeconfigError('is not a kubeconfig');
  return document.contents;
}

function getOrCreateList(document: Document, kind: EntryPlan['kind']): YAMLSeq {
  const root = getOrCreateRoot(document);
  const existing = root.get(listKeyByKind[kind], true);
  if (isAlias(existing)) throw unusableKubeconfigError('has YAML aliases where entries must be written');
  if (isSeq(existing)) {
    // In flow style (`[]`), the added entries would end up on one long line.
    if (existing.items.length === 0) existing.flow = false;
    return existing;
  }
  const created = document.createNode([]) as YAMLSeq;
  root.set(listKeyByKind[kind], created);
  return created;
}

/** The name comes first, as in the entries that Talos writes. */
function createEntry(document: Document, { kind, name }: EntryPlan, values: PlainObject): YAMLMap {
  const entry = document.createNode({}) as YAMLMap;
  entry.items.push(new Pair(document.createNode('name'), document.createNode(name)));
  entry.items.push(new Pair(document.createNode(kind), document.createNode(values)));
  return entry;
}

/** The user's own fields, such as a proxy or a namespace, are kept. */
function renewEntry(content: YAMLMap, kind: EntryPlan['kind'], values: PlainObject): void {
  for (const field of conflictingFieldsByKind[kind]) if (!Object.hasOwn(values, field)) content.delete(field);
  for (const [field, value] of Object.entries(values)) {
    if (conflictingFieldsByKind[kind].includes(field) || !content.has(field)) content.set(field, value);
  }
}

function writeEntry(document: Document, entry: EntryPlan, values: PlainObject): void {
  const { kind, name, change } = entry;
  if (change === 'unchanged') return;
  const list = getOrCreateList(document, kind);
  const existingEntry = list.items.find((item): item is YAMLMap => isMap(item) && item.get('name') === name);
  if (existingEntry === undefined) {
    list.add(createEntry(document, entry, values));
    return;
  }
  const content = existingEntry.get(kind, true);
  // An entry that is not renewed is replaced entirely, as it may hold another cluster's settings.
  if (change === 'renewed' && isMap(content)) renewEntry(content, kind, values);
  else existingEntry.set(kind, document.createNode(values));
}

/** Returns everything that the merge must not change. */
function getUntouchedContent(content: ReturnType<typeof readKubeconfigContent>, { entries }: KubeconfigPlan): unknown {
  const without = (list: readonly { readonly name: string }[], entry: EntryPlan) =>
    list.filter(({ name }) => name !== entry.name || entry.change === 'unchanged');
  return {
    ...content,
    // These fields are left out of the comparison, because the merge adds them to an empty file.
    apiVersion: undefined,
    kind: undefined,
    'current-context': undefined,
    clusters: without(content?.clusters ?? [], entries.cluster),
    users: without(content?.users ?? [], entries.user),
    contexts: without(content?.contexts ?? [], entries.context),
  };
}

/**
 * Returns the kubeconfig with the planned entries written into it. Comments, unknown fields and all other entries are
 * preserved. The result is verified against the old file, and rejected if anything else differs.
 * @param before - the file's current text; null for a new file
 * @throws AppError `configuration`, without secrets, if the merge cannot be done safely
 */
function mergeKubeconfig(before: string | null, offer: ClusterKubeconfig, plan: KubeconfigPlan): string {
  const hasCrlf = before?.includes('\r\n') ?? false;
  const text = (before ?? emptyKubeconfigYaml).replaceAll('\r\n', '\n');
  const document = parseKubeconfigYaml(text);
  const contentBefore = readKubeconfigContent(document);
  const { cluster, user, context } = plan.entries;
  writeEntry(document, cluster, offer.cluster);
  writeEntry(document, user, offer.user);
  writeEntry(document, context, { ...offer.context, cluster: cluster.name, user: user.name });
  const current = plan.writesCurrent ? context.name : contentBefore?.['current-context'] || '';
  if (plan.writesCurrent || before === null) getOrCreateRoot(document).set('current-context', current);
  const result = stringifyDocument(document, text);
  const contentAfter = readKubeconfigContent(parseKubeconfigYaml(result));
  const isKept = isDeepStrictEqual(getUntouchedContent(contentBefore, plan), getUntouchedContent(contentAfter, plan));
  if (!isKept || (contentAfter?.['current-context'] || '') !== current) {
    throw unusableKubeconfigError('cannot be changed alone, because other entries share its content');
  }
  return hasCrlf ? result.replaceAll('\n', '\r\n') : result;
}

function stringifyDocument(document: Document, text: string): string {
  try {
    return document.toString({ lineWidth: 0, ...detectYamlStyle(text) });
  } catch {
    // An alias refers to an anchor in the entry that was replaced.
    throw unusableKubeconfigError('has aliases to the entry that would be replaced');
  }
}

/**
 * Parses a cluster's kubeconfig. The result holds its secrets but never prints them.
 * @throws AppError `configuration`, whose message never includes the kubeconfig's content
 */
export function parseClusterKubeconfig(text: string): AdminKubeconfig {
  const offer = readClusterKubeconfig(text);
  return {
    offered: offer.offered,
    summarise: (file) => summarizeKubeconfig(file, offer),
    merged: (before, plan) => mergeKubeconfig(before, offer, plan),
  };
}
