import { readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { toCanonicalHost } from '../domain/base/address.ts';
import { parseYamlDocument } from '../text/yaml.ts';
import { expandPath, getEnvVariable, type HostEnv } from './paths.ts';

/** Returns the absolute paths that kubectl reads, which are those in $KUBECONFIG or else ~/.kube/config. */
export function listKubeconfigPaths(places: HostEnv): readonly string[] {
  const named = (getEnvVariable(places, 'KUBECONFIG') ?? '').split(path.delimiter).filter(Boolean);
  const { workingDirectory, homeDirectory } = places;
  const all = named.length > 0 ? named : ['~/.kube/config'];
  return [...new Set(all.map((file) => expandPath(file, workingDirectory, homeDirectory)))];
}

interface KubeconfigEntries {
  readonly clusters: readonly { readonly name: string; readonly cluster: { readonly server: string } }[];
  readonly contexts: readonly { readonly name: unknown; readonly context: { readonly cluster: string } }[];
}

interface KubeContext {
  readonly name: string;
  /** The host of the context's API server, or null if its cluster is not defined in the same file. */
  readonly host: string | null;
}

/** Returns an empty list if the file is missing or is not a kubeconfig. */
function readKubeContexts(file: string): readonly KubeContext[] {
  try {
    // Reading a named pipe would block until something writes to it.
    if (!statSync(file).isFile()) return [];
    const { clusters, contexts }: KubeconfigEntries = parseYamlDocument(readFileSync(file, 'utf8')).toJS();
    return contexts.map(({ name, context }) => {
      const server = clusters.find((one) => one.name === context.cluster)?.cluster.server ?? '';
      return { name: String(name), host: URL.parse(server)?.hostname.replace(/^\[|\]$/g, '') ?? null };
    });
  } catch {
    return [];
  }
}

/** Loopback hosts cannot identify a cluster, because local clusters share them and differ only in port. */
const loopbackHostPattern = /^(?:localhost$|127\.|::1$)/;

/**
 * Picks a kubectl context whose server belongs to this cluster, or else the default name `admin@NAME`. That is safe
 * even if no such context exists, because kubectl then fails instead of using its current context.
 * @param name - the name of the context in the talosconfig
 * @param addresses - the cluster's endpoints and nodes, as this machine reaches them
 */
export function chooseKubectlContext(name: string, addresses: readonly string[], places: HostEnv): string {
  const defaultName = `admin@${name}`;
  const hosts = addresses.map(toCanonicalHost).filter((host) => !loopbackHostPattern.test(host));
  const all = hosts.length === 0 ? [] : listKubeconfigPaths(places).flatMap(readKubeContexts);
  // If several contexts share a name, kubectl uses the first.
  const matching = all
    .filter((one) => all.find((first) => first.name === one.name) === one)
    .filter((one) => one.host !== null && hosts.includes(one.host) && !/\p{C}/u.test(one.name))
    .map((one) => one.name);
  return matching.includes(defaultName) ? defaultName : (matching[0] ?? defaultName);
}
