import type { Container, ImageListRow } from '../../domain/tabs/containers.ts';
import { parseImageVersion, readKubernetesVersion } from '../parse/resources.ts';
import { parseContainerRows, parseImages } from '../parsers.ts';
import { mergeReadings, proxiedReader, type Reading, type RequestOptions, resourceReader } from '../reading.ts';
import type { ReadFunction } from './definition.ts';

export const kubeletSpecReader = resourceReader('kubeletspec', readKubernetesVersion);

/** This resource exists only in Talos 1.14 and newer, and every role may read it. */
const kubeletStatusReader = resourceReader('kubeletstatus', readKubernetesVersion);

const containersReader = proxiedReader(['containers'], parseContainerRows);
const imagesReader = proxiedReader(['image', 'list', '--namespace', 'system'], parseImages);

/**
 * The image is often listed by digest, because Talos gives it several names. The result is empty if the kubelet is not
 * listed: on real machines it runs beside the Kubernetes containers, and neither it nor etcd appears.
 */
const findKubeletImage = (containers: readonly Container[]): string =>
  containers.find(({ id }) => id === 'kubelet')?.image ?? '';

const extractDigest = (image: string): string => /sha256:\w+$/.exec(image)?.[0] ?? '';

/** If the running `image` is unknown, a version is found only if all kubelet images agree. Talos removes unused ones. */
function findVersionInImages(images: readonly ImageListRow[], image: string): string | null {
  const own = images.filter((row) =>
    image === '' ? /\/kubelet:/.test(row.name) : row.digest === extractDigest(image),
  );
  const versions = new Set(own.flatMap(({ name }) => parseImageVersion(name) ?? []));
  return versions.size === 1 ? ([...versions][0] ?? null) : null;
}

function mapReading<T, U>(reading: Reading<T>, change: (value: T, node: string) => U): Reading<U> {
  return {
    ...reading,
    values: new Map([...reading.values].map(([node, value]) => [node, change(value, node)])),
  };
}

/** These nodes denied the role access, or their Talos does not know the resource. */
const listRefusingNodes = <T>({ errors }: Reading<T>): readonly string[] =>
  [...errors].flatMap(([node, { kind }]) => (kind === 'permission' || kind === 'unimplemented' ? [node] : []));

async function readRunningVersion(
  read: ReadFunction,
  nodes: readonly string[],
  via: RequestOptions,
): Promise<Reading<string | null>> {
  const running = mapReading(await read(containersReader, nodes, via), findKubeletImage);
  const versions = mapReading(running, parseImageVersion);
  const unnamed = [...versions.values].flatMap(([node, version]) => (version === null ? [node] : []));
  const getImage = (node: string): string => running.values.get(node) ?? '';
  const unresolved = unnamed.filter((node) => getImage(node) === '' || extractDigest(getImage(node)) !== '');
  if (unresolved.length === 0) return versions;
  const images = await read(imagesReader, unresolved, via);
  return mergeReadings(
    versions,
    mapReading(images, (names, node) => findVersionInImages(names, getImage(node))),
  );
}

/**
 * Reads each node's Kubernetes version from its kubelet. From Talos 1.12.9 and 1.13.4 on, only os:admin may read the
 * kubelet's spec, so other roles get the running version instead.
 */
export async function readKubeletVersion(
  read: ReadFunction,
  nodes: readonly string[],
  via: RequestOptions,
): Promise<Reading<string | null>> {
  const fromSpec = await read(kubeletSpecReader, nodes, via);
  const refused = listRefusingNodes(fromSpec);
  if (refused.length === 0) return fromSpec;
  const fromStatus = mergeReadings(fromSpec, await read(kubeletStatusReader, refused, via));
  const others = listRefusingNodes(fromStatus);
  return others.length === 0 ? fromStatus : mergeReadings(fromStatus, await readRunningVersion(read, others, via));
}
