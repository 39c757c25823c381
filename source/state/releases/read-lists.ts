import type { KubernetesReleaseList } from '../../domain/kubernetes-releases.ts';
import { getMinorVersion } from '../../domain/minors.ts';
import {
  extractStableVersions,
  listLatestPatches,
  listMinorsToFetch,
  parseWithdrawnVersions,
} from '../../domain/releases/listed.ts';

interface Problem {
  readonly problem: string;
}

/**
 * Makes one HTTP request, following at most `redirects` redirects, and never throws. With a `body`, the request is a
 * POST and follows no redirect.
 */
export type Download = (url: string, redirects: number, body?: string) => Promise<{ readonly text: string } | Problem>;

const at = (base: string, path: string): string => `${base.replace(/\/+$/, '')}/${path}`;

export interface ImageFactory {
  /** This is the base URL, such as "https://factory.talos.dev". */
  readonly url: string;
  readonly download: Download;
}

/** Redirects are not followed, because only the configured factory may be contacted. */
export const fetchFactoryText = ({ url, download }: ImageFactory, path: string, body?: string): ReturnType<Download> =>
  download(at(url, path), 0, body);

export async function fetchFactoryJson(
  factory: ImageFactory,
  path: string,
  body?: string,
): Promise<{ readonly value: unknown } | Problem> {
  const response = await fetchFactoryText(factory, path, body);
  if ('problem' in response) return response;
  try {
    return { value: JSON.parse(response.text) };
  } catch {
    return { problem: 'the response is not valid JSON' };
  }
}

interface TalosList {
  /** This holds the latest patch of each minor version, and is never empty. */
  readonly latest: readonly string[];
  /** This is null if the factory did not report its withdrawn versions. */
  readonly withdrawn: readonly string[] | null;
}

/** `url` is the address of an Image Factory. */
export async function readTalosList(download: Download, url: string): Promise<TalosList | Problem> {
  const [good, broken] = await Promise.all([
    fetchFactoryJson({ url, download }, 'versions'),
    fetchFactoryJson({ url, download }, 'versions?broken=true'),
  ]);
  if ('problem' in good) return good;
  const offered = extractStableVersions(good.value);
  if (offered.length === 0) return { problem: 'the response is not a list of Talos versions' };
  const withdrawn = 'problem' in broken ? null : parseWithdrawnVersions(broken.value, offered);
  return { latest: listLatestPatches(offered), withdrawn };
}

const notAVersion = { problem: 'the response is not the expected Kubernetes version' };

/**
 * Returns the latest patch of each supported minor version. It fails as a whole, because a partial list would look
 * complete. `address` is the base URL of the release files, such as "https://dl.k8s.io/release".
 */
export async function readKubernetesList(
  download: Download,
  address: string,
  known: KubernetesReleaseList,
): Promise<{ readonly latest: readonly string[] } | Problem> {
  async function versionIn(file: string): Promise<string | Problem> {
    const response = await download(at(address, file), 3);
    return 'problem' in response ? response : (extractStableVersions([response.text.trim()])[0] ?? notAVersion);
  }
  const newest = await versionIn('stable.txt');
  if (typeof newest !== 'string') return newest;
  const minors = listMinorsToFetch(known, newest);
  if (minors === null) return notAVersion;
  const answers = await Promise.all(minors.map((minor) => versionIn(`stable-${minor}.txt`)));
  const latest: string[] = [];
  for (const [index, response] of answers.entries()) {
    if (typeof response !== 'string') return response;
    if (getMinorVersion(response) !== minors[index]) return notAVersion;
    latest.push(response);
  }
  return { latest };
}
