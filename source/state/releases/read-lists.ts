import {
  listLatestPatches,
  listMinorsToFetch,
  listStableVersions,
  parseWithdrawnVersions,
} from '../../domain/releases/fetched.ts';
import type { KubernetesReleaseList } from '../../domain/talos/kubernetes-releases.ts';
import { getMinorVersion } from '../../domain/talos/minor-versions.ts';

interface RequestFailure {
  readonly problem: string;
}

/**
 * Makes one HTTP request, following at most `redirects` redirects, and never throws. With a `body`, the request is a
 * POST and follows no redirect.
 */
export type Downloader = (
  url: string,
  redirects: number,
  body?: string,
) => Promise<{ readonly text: string } | RequestFailure>;

const joinUrl = (base: string, path: string): string => `${base.replace(/\/+$/, '')}/${path}`;

export interface ImageFactoryClient {
  /** The base URL, such as "https://factory.talos.dev". */
  readonly url: string;
  readonly download: Downloader;
}

/** Redirects are not followed, because only the configured factory may be contacted. */
export const fetchFactoryText = (
  { url, download }: ImageFactoryClient,
  path: string,
  body?: string,
): ReturnType<Downloader> => download(joinUrl(url, path), 0, body);

export async function fetchFactoryJson(
  factory: ImageFactoryClient,
  path: string,
  body?: string,
): Promise<{ readonly value: unknown } | RequestFailure> {
  const response = await fetchFactoryText(factory, path, body);
  if ('problem' in response) return response;
  try {
    return { value: JSON.parse(response.text) };
  } catch {
    return { problem: 'the response is not valid JSON' };
  }
}

interface TalosReleaseList {
  /** This holds the latest patch of each minor version, and is never empty. */
  readonly latest: readonly string[];
  /** Null if the factory did not report its withdrawn versions. */
  readonly withdrawn: readonly string[] | null;
}

/** `url` is the address of an Image Factory. */
export async function fetchTalosReleases(
  download: Downloader,
  url: string,
): Promise<TalosReleaseList | RequestFailure> {
  const [good, broken] = await Promise.all([
    fetchFactoryJson({ url, download }, 'versions'),
    fetchFactoryJson({ url, download }, 'versions?broken=true'),
  ]);
  if ('problem' in good) return good;
  const offered = listStableVersions(good.value);
  if (offered.length === 0) return { problem: 'the response is not a list of Talos versions' };
  const withdrawn = 'problem' in broken ? null : parseWithdrawnVersions(broken.value, offered);
  return { latest: listLatestPatches(offered), withdrawn };
}

const unexpectedVersionFailure = { problem: 'the response is not the expected Kubernetes version' };

/**
 * Returns the latest patch of each supported minor version. Any failed request fails the whole call, as a partial
 * list would look complete. `address` is the base URL of the release files, such as "https://dl.k8s.io/release".
 */
export async function fetchKubernetesReleases(
  download: Downloader,
  address: string,
  known: KubernetesReleaseList,
): Promise<{ readonly latest: readonly string[] } | RequestFailure> {
  async function fetchVersion(file: string): Promise<string | RequestFailure> {
    const response = await download(joinUrl(address, file), 3);
    return 'problem' in response
      ? response
      : (listStableVersions([response.text.trim()])[0] ?? unexpectedVersionFailure);
  }
  const newest = await fetchVersion('stable.txt');
  if (typeof newest !== 'string') return newest;
  const minors = listMinorsToFetch(known, newest);
  if (minors === null) return unexpectedVersionFailure;
  const responses = await Promise.all(minors.map((minor) => fetchVersion(`stable-${minor}.txt`)));
  const latest: string[] = [];
  for (const [index, response] of responses.entries()) {
    if (typeof response !== 'string') return response;
    if (getMinorVersion(response) !== minors[index]) return unexpectedVersionFailure;
    latest.push(response);
  }
  return { latest };
}
