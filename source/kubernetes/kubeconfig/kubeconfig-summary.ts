import { isDeepStrictEqual } from 'node:util';
import type { Document } from 'yaml';
import * as z from 'zod';
import type { PlainObject } from '../../domain/base/plain-object.ts';
import type { AdminKubeconfigInfo, KubeconfigSummary } from '../../domain/kubeconfig/types.ts';
import { describeYamlError } from '../../text/decode.ts';
import { AppError } from '../../text/errors.ts';
import { parseYamlDocument } from '../../text/yaml.ts';
import { parseApiConnection } from './kubeconfig.ts';

/** Only `offered` may be shown to the user. The other fields contain secrets. */
export interface ClusterKubeconfig {
  readonly offered: AdminKubeconfigInfo;
  readonly cluster: PlainObject;
  readonly user: PlainObject;
  readonly context: PlainObject;
}

const fieldsSchema = z.record(z.string(), z.unknown());
const namedEntrySchema = z.looseObject({ name: z.string() });
const clusterKubeconfigSchema = z.object({
  'current-context': z.string(),
  contexts: z.array(z.object({ name: z.string(), context: fieldsSchema })),
  clusters: z.array(z.object({ name: z.string(), cluster: fieldsSchema })),
  users: z.array(z.object({ name: z.string(), user: fieldsSchema })),
});
const createEntryListSchema = (key: string) =>
  z
    .array(namedEntrySchema.and(z.looseObject({ [key]: fieldsSchema.nullish() })))
    .nullish()
    .transform((value) => value ?? []);
const kubeconfigFileSchema = z
  .looseObject({
    kind: z.literal('Config').nullish(),
    'current-context': z.string().nullish(),
    clusters: createEntryListSchema('cluster'),
    users: createEntryListSchema('user'),
    contexts: createEntryListSchema('context'),
  })
  .nullable();

/** The limit is in characters, and is enough for hundreds of clusters. */
const maxKubeconfigLength = 4 * 1024 * 1024;

export function unusableKubeconfigError(problem: string): AppError {
  return new AppError(
    'configuration',
    `the existing file ${problem}`,
    'the file was not changed: fix it (`kubectl config view` shows whether it is readable), or choose another one',
  );
}

/** Reads the kubeconfig that the cluster issued. Throws an AppError `configuration` that never quotes its content. */
export function readClusterKubeconfig(text: string): ClusterKubeconfig {
  const { certificateNotAfter } = parseApiConnection(text);
  const file = clusterKubeconfigSchema.parse(parseYamlDocument(text).toJS());
  const current = file.contexts.find(({ name }) => name === file['current-context']);
  const cluster = file.clusters.find(({ name }) => name === current?.context.cluster);
  const user = file.users.find(({ name }) => name === current?.context.user);
  if (!current || !cluster || !user) throw new AppError('configuration', 'the kubeconfig has no current context');
  return {
    cluster: cluster.cluster,
    user: user.user,
    context: current.context,
    offered: {
      cluster: cluster.name,
      user: user.name,
      context: current.name,
      server: String(cluster.cluster.server),
      certificateNotAfter,
    },
  };
}

/**
 * Parses the text, keeping comments and formatting. The library's errors quote the text, so only their line number is
 * reported.
 * @throws AppError `configuration`
 */
export function parseKubeconfigYaml(text: string): Document {
  if (text.length > maxKubeconfigLength) throw unusableKubeconfigError('is larger than 4 MiB');
  // At log level `silent`, the library would ignore every document but the first.
  const document = parseYamlDocument(text, { logLevel: 'error' });
  const [error] = document.errors;
  if (!error) return document;
  if (error.code === 'MULTIPLE_DOCS') throw unusableKubeconfigError('has several YAML documents');
  throw unusableKubeconfigError(describeYamlError(text, error));
}

/** Returns the document's data. Throws an AppError `configuration` if it is not a kubeconfig. */
export function readKubeconfigContent(document: Document): z.output<typeof kubeconfigFileSchema> {
  let value: unknown;
  try {
    value = document.toJS();
  } catch {
    // The document has excessively nested aliases, or an alias without an anchor.
    throw unusableKubeconfigError('has aliases that cannot be resolved');
  }
  const result = kubeconfigFileSchema.safeParse(value ?? null);
  if (!result.success) {
    const fieldPath = result.error.issues[0]?.path.join('.') || 'the whole file';
    throw unusableKubeconfigError(`is not a kubeconfig (${fieldPath} has the wrong form)`);
  }
  const { data } = result;
  for (const key of ['clusters', 'users', 'contexts'] as const) {
    const names = (data?.[key] ?? []).map(({ name }) => name);
    if (new Set(names).size < names.length) throw unusableKubeconfigError(`has two ${key} of the same name`);
  }
  return data;
}

const stringOrEmpty = (value: unknown): string => (typeof value === 'string' ? value : '');

/** Summarises an existing kubeconfig. Throws an AppError `configuration` if it is unreadable. */
export function summarizeKubeconfig(text: string, { cluster, user }: ClusterKubeconfig): KubeconfigSummary {
  const file = readKubeconfigContent(parseKubeconfigYaml(text));
  const server = (value: unknown): string | null => {
    const { server: address } = (value ?? {}) as { server?: unknown };
    return typeof address === 'string' ? address : null;
  };
  return {
    clusters: (file?.clusters ?? []).map((namedCluster) => ({
      name: namedCluster.name,
      server: server(namedCluster.cluster),
      isSame: isDeepStrictEqual(namedCluster.cluster, cluster),
    })),
    users: (file?.users ?? []).map((namedUser) => ({
      name: namedUser.name,
      isSame: isDeepStrictEqual(namedUser.user, user),
    })),
    contexts: (file?.contexts ?? []).map(({ name, context }) => {
      const { cluster: clusterName, user: userName } = (context ?? {}) as { cluster?: unknown; user?: unknown };
      return { name, cluster: stringOrEmpty(clusterName), user: stringOrEmpty(userName) };
    }),
    current: file?.['current-context'] || null,
  };
}
