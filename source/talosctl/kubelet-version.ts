import type { Container, ImageName } from '../domain/tabs/containers.ts';
import { readKubernetesVersion, versionOfImage } from './parse/resources.ts';
import { parseContainerRows, parseImages } from './parsers.ts';
import { merge, proxied, type Reader, type Reading, resource, type Via } from './reading.ts';

type Read = <T>(reader: Reader<T>, nodes: readonly string[], via: Via) => Promise<Reading<T>>;

const specReader = resource('kubeletspec', readKubernetesVersion);

/** This resource exists only in Talos 1.14 and newer, and every role may read it. */
const statusReader = resource('kubeletstatus', readKubernetesVersion);

const containersReader = proxied(['containers'], parseContainerRows);
const imagesReader = proxied(['image', 'list', '--namespace', 'system'], parseImages);

/**
 * The image is often listed by digest, because Talos gives it several names. The result is empty if the kubelet is not
 * listed: on real machines it runs beside the Kubernetes containers, and neither it nor etcd appears.
 */
const kubeletImage = (containers: readonly Container[]): string =>
  containers.find(({ id }) => id === 'kubelet')?.image ?? '';

const extractDigest = (image: string): string => /sha256:\w+$/.exec(image)?.[0] ?? '';

/** If the running `image` is unknown, all kubelet images must have one version. Talos removes unused ones. */
function versionIn(images: readonly ImageName[], image: string): string | null {
  const own = images.filter((one) =>
    image === '' ? /\/kubelet:/.test(one.name) : one.digest === extractDigest(image),
  );
  const versions = new Set(own.flatMap(({ name }) => versionOfImage(name) ?? []));
  return versions.size === 1 ? ([...versions][0] ?? null) : null;
}

function mapReading<T, U>(reading: Reading<T>, change: (value: T, node: string) => U): Reading<U> {
  return {
    ...reading,
    values: new Map([...reading.values].map(([node, value]) => [node, change(value, node)])),
  };
}

/** These nodes denied the role access, or their Talos does not know the resource. */
const refusedBy = <T>({ errors }: Reading<T>): readonly string[] =>
  [...errors].flatMap(([node, { kind }]) => (kind === 'permission' || kind === 'unimplemented' ? [node] : []));

async function readRunningVersion(read: Read, nodes: readonly string[], via: Via): Promise<Reading<string | null>> {
  const running = mapReading(await read(containersReader, nodes, via), kubeletImage);
  const versions = mapReading(running, versionOfImage);
  const unnamed = [...versions.values].flatMap(([node, version]) => (version === null ? [node] : []));
  const getImage = (node: string): string => running.values.get(node) ?? '';
  const wanted = unnamed.filter((node) => getImage(node) === '' || extractDigest(getImage(node)) !== '');
  if (wanted.length === 0) return versions;
  const images = await read(imagesReader, wanted, via);
  return merge(
    versions,
    mapReading(images, (names, node) => versionIn(names, getImage(node))),
  );
}

/**
 * Reads each node's Kubernetes version from its kubelet. From Talos 1.12.9 and 1.13.4 on, only os:admin may read the
 * kubelet's spec, so other roles get the running version instead.
 */
export async function readKubeletVersion(
  read: Read,
  nodes: readonly string[],
  via: Via,
): Promise<Reading<string | null>> {
  const ofSpec = await read(specReader, nodes, via);
  const refused = refusedBy(ofSpec);
  if (refused.length === 0) return ofSpec;
  const ofStatus = merge(ofSpec, await read(statusReader, refused, via));
  const others = refusedBy(ofStatus);
  return others.length === 0 ? ofStatus : merge(ofStatus, await readRunningVersion(read, others, via));
}
