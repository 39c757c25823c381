import { readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { decodeUnchecked } from '../text/decode.ts';
import { parseYamlDocument } from '../text/yaml.ts';
import { expandPath, getEnvVariable, type HostEnv } from './paths.ts';

/** Returns the absolute paths that kubectl reads, which are those in $KUBECONFIG or else ~/.kube/config. */
export function listKubeconfigPaths(places: HostEnv): readonly string[] {
  const named = (getEnvVariable(places, 'KUBECONFIG') ?? '').split(path.delimiter).filter(Boolean);
  const { workingDirectory, homeDirectory } = places;
  const all = named.length > 0 ? named : ['~/.kube/config'];
  return [...new Set(all.map((file) => expandPath(file, workingDirectory, homeDirectory)))];
}

interface ClusterEntry {
  readonly 'certificate-authority'?: string;
  readonly 'certificate-authority-data'?: string;
  readonly 'insecure-skip-tls-verify'?: boolean;
}

interface KubeconfigEntries {
  readonly clusters: readonly { readonly name: string; readonly cluster: ClusterEntry }[];
  readonly contexts: readonly { readonly name: unknown; readonly context: { readonly cluster: string } }[];
}

export interface KubectlContext {
  readonly file: string;
  readonly name: string;
}

/** Returns the PEM text without its white space, which differs between tools. It is empty if the entry checks no CA. */
function readAuthority(cluster: ClusterEntry | undefined, folder: string): string {
  if (!cluster || cluster['insecure-skip-tls-verify']) return '';
  const { 'certificate-authority': file, 'certificate-authority-data': data = '' } = cluster;
  const pem = file ? readRegularFile(path.resolve(folder, file)) : Buffer.from(data, 'base64').toString();
  return pem.replaceAll(/\s/g, '');
}

/** Reading a named pipe would block until something writes to it. */
const readRegularFile = (file: string): string =>
  statSync(file, { throwIfNoEntry: false })?.isFile() ? decodeUnchecked(readFileSync(file)) : '';

/** Lists each context with the CA that it trusts. The list is empty if the text cannot be read, or is no kubeconfig. */
function listContexts(readText: () => string, folder: string): readonly { name: string; authority: string }[] {
  try {
    const { clusters, contexts }: KubeconfigEntries = parseYamlDocument(readText()).toJS();
    return contexts.map(({ name, context }) => ({
      name: String(name),
      authority: readAuthority(clusters.find((entry) => entry.name === context.cluster)?.cluster, folder),
    }));
  } catch {
    return [];
  }
}

/**
 * Finds a context of the user's that trusts this cluster's CA. Names and addresses prove nothing: two clusters can share both.
 * @param kubeconfig - as the cluster issues it
 */
export function findKubectlContext(kubeconfig: string, places: HostEnv): KubectlContext | null {
  const [own] = listContexts(() => kubeconfig, places.workingDirectory);
  if (!own?.authority) return null;
  const matching = listKubeconfigPaths(places).flatMap((file) =>
    listContexts(() => readRegularFile(file), path.dirname(file))
      .filter(({ name, authority }) => authority === own.authority && !/\p{C}/u.test(name))
      .map(({ name }) => ({ file, name })),
  );
  return matching.find(({ name }) => name === own.name) ?? matching[0] ?? null;
}
