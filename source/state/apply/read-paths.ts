import type { PathContent } from '../../domain/apply/boot-failures.ts';
import type { TalosClient } from '../../talosctl/client.ts';
import type { FailoverChannel } from '../feed/feed.ts';

export interface PathReadOptions {
  readonly client: Pick<TalosClient, 'read'>;
  readonly channel: Pick<FailoverChannel, 'readFromNodes'>;
}

async function listPath({ client, channel }: PathReadOptions, address: string, path: string, signal: AbortSignal) {
  // With a leading slash, talosctl cannot take the path for a flag.
  const request = { reading: 'list', args: [path.replace(/^\/*/, '/')] } as const;
  const reading = await channel.readFromNodes([address], (nodes, via) => client.read(request, nodes, via), { signal });
  const listing = reading.values.get(address);
  if (listing) return listing;
  const problem = (reading.errors.get(address) ?? reading.endpointFailure)?.message ?? 'no response';
  return problem.includes('no such file or directory') ? null : { problem };
}

async function readPath(
  options: PathReadOptions,
  address: string,
  path: string,
  signal: AbortSignal,
): Promise<PathContent> {
  const listing = await listPath(options, address, path, signal);
  if (listing === null) return 'nothing';
  if ('problem' in listing) return listing.problem.includes('not a directory') ? 'other' : listing;
  const kind = listing.isFolder ? 'folder' : listing.entries[0]?.kind;
  return kind === 'file' || kind === 'link' ? 'file' : 'other';
}

/** Returns the names in a node's directory. A directory that does not exist has none. */
export async function readDirectoryNames(
  options: PathReadOptions,
  address: string,
  path: string,
  signal: AbortSignal,
): Promise<readonly string[] | { readonly problem: string }> {
  const listing = await listPath(options, address, path, signal);
  if (listing === null) return [];
  return 'problem' in listing ? listing : listing.entries.map(({ name }) => name);
}

/** Reads what a node has at each of these paths. */
export async function readPaths(
  options: PathReadOptions,
  address: string,
  paths: readonly string[],
  signal: AbortSignal,
): Promise<ReadonlyMap<string, PathContent>> {
  const contents = new Map<string, PathContent>();
  for (const path of paths) contents.set(path, await readPath(options, address, path, signal));
  return contents;
}
