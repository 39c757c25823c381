import { formatBytes, formatMemory } from '../../base/bytes.ts';
import { hourMs, minuteMs } from '../../base/duration.ts';
import type { Loaded } from '../../base/loaded.ts';
import { getLastList } from '../../base/loaded.ts';
import type { DiskUsageTree } from '../../tabs/files.ts';
import type { Process } from '../../tabs/processes.ts';
import { listFileSystems, type Mount } from '../../talos/file-systems.ts';
import type { DoctorRead } from '../declaration.ts';
import type { DiagnosedNode } from '../diagnosed-node.ts';
import type { FindingDraft } from '../finding.ts';
import { onlyFrom } from '../node-filters.ts';

// Names what fills a disk or the memory.

type Explanation = Partial<Pick<FindingDraft, 'next' | 'evidence'>>;
type NamedSize = DiskUsageTree['folders'][number];

const maxNamed = 3;
/** The kubelet names this directory NAMESPACE_POD_UID. */
const podLogsPattern = /^\/var\/log\/pods\/([^_/]+)_([^_/]+)_[^/]+$/;

const formatLargest = (sizes: readonly NamedSize[], format: (bytes: number) => string): string =>
  sizes
    .toSorted((a, b) => b.bytes - a.bytes)
    .slice(0, maxNamed)
    .map(({ name, bytes }) => `${name.replace(podLogsPattern, 'logs of $1/$2')} ${format(bytes)}`)
    .join(', ');

/** The arguments are left out, because they may hold secrets. */
const getProgramName = ({ command }: Process): string => command.replace(/:? .*/, '').replace(/.*\//, '');

/** The processes of one program are not added up, because they may share their memory. */
export function explainFullMemory(processes: readonly Process[]): Explanation {
  const sizes = processes.flatMap((process) =>
    process.residentBytes ? { name: getProgramName(process), bytes: process.residentBytes } : [],
  );
  if (sizes.length === 0) return {};
  return {
    next: 'Move or limit the pods that use the most. If that is the control plane, add memory instead.',
    evidence: [{ label: 'largest', text: formatLargest(sizes, formatMemory) }],
  };
}

/**
 * Returns nothing unless /var is filling up. Talos walks into every mount below a path, even a network volume, so with
 * such mounts only the images and the logs are measured.
 */
export function listFoldersToMeasure(mounts: readonly Mount[]): readonly string[] {
  const full = listFileSystems(mounts).find(({ places, fullness }) => places[0] === '/var' && fullness !== null);
  if (!full) return [];
  const volumes = mounts.filter(({ device }) => device !== full.device && device !== 'tmpfs');
  const hasNoVolume = (path: string): boolean => !volumes.some(({ place }) => `${place}/`.startsWith(`${path}/`));
  return hasNoVolume('/var') ? ['/var'] : ['/var/lib/containerd', '/var/log'].filter(hasNoVolume);
}

/** A subfolder with this share of its parent is named in its place. */
const dominantShare = 0.8;

/** Deeper names may be private, and findings are quoted in the report to share. */
const talosFolders = ['/var', '/var/lib', '/var/lib/kubelet', '/var/log', '/var/log/pods', '/var/mnt'];

/** Replaces a folder with the subfolders that say more. */
function narrowDown(folder: NamedSize, all: readonly NamedSize[]): readonly NamedSize[] {
  if (!talosFolders.includes(folder.name)) return [folder];
  const children = all.filter(({ name }) => name.slice(0, name.lastIndexOf('/')) === folder.name);
  const isMixed = folder.name === '/var' || folder.name === '/var/lib';
  const telling = children.filter(({ bytes }) => isMixed || bytes >= dominantShare * folder.bytes);
  const parts = telling.flatMap((child) => narrowDown(child, all));
  // Files are not listed, so a large one only shows in the size of its folder.
  return sumBytes(telling) >= dominantShare * folder.bytes ? parts : [folder];
}

const sumBytes = (sizes: readonly NamedSize[]): number => sizes.reduce((sum, { bytes }) => sum + bytes, 0);

export function explainFullVar(getReading: DiagnosedNode['getReading']): Explanation {
  const mounts = getLastList(getReading('mounts'));
  const paths = listFoldersToMeasure(mounts);
  const sizes = paths.flatMap((path) => {
    const usage = getReading('briefUsage', path);
    if (usage.status !== 'ok') return [];
    const all = usage.value.folders.map(({ name, bytes }) => ({
      name: name === '.' ? path : `${path}/${name}`,
      bytes,
    }));
    return all.filter(({ name }) => name === path).flatMap((root) => narrowDown(root, all));
  });
  if (sizes.length === 0) return {};
  const { totalBytes, availableBytes } = mounts.find(({ place }) => place === '/var') ?? {};
  const restBytes = (totalBytes ?? 0) - (availableBytes ?? 0) - sumBytes(sizes);
  if (!paths.includes('/var') && restBytes > 0) sizes.push({ name: 'other directories', bytes: restBytes });
  return {
    next: 'Delete the pods that write the most, or data that you no longer need. The kubelet deletes unused images by itself.',
    evidence: [{ label: 'largest', text: formatLargest(sizes, formatBytes) }],
  };
}

/** A read that has failed is not repeated, because it was probably too much for the node. */
const isReadDue = (loaded: Loaded<unknown>, maxAgeMs: number, now: number): boolean =>
  loaded.status === 'loading' || (loaded.status === 'ok' && now - loaded.at >= maxAgeMs);

/** A node looks at every file to measure a folder. Further nodes get their turn in the next pass. */
const maxFoldersPerPass = 4;

/** Returns the reads that explain a full disk. */
export const planFolderReads = (diagnosedNodes: readonly DiagnosedNode[]): readonly DoctorRead[] =>
  diagnosedNodes
    .filter(({ node }) => node.contact.state === 'answering')
    .flatMap(({ node, now, getReading }) =>
      listFoldersToMeasure(getLastList(getReading('mounts')))
        .filter((path) => isReadDue(getReading('briefUsage', path), hourMs, now))
        .map((path): DoctorRead => ({ reading: 'briefUsage', argument: path, from: onlyFrom([node.address]) })),
    )
    .slice(0, maxFoldersPerPass);

export function planProcessReads(diagnosedNodes: readonly DiagnosedNode[]): readonly DoctorRead[] {
  const due = diagnosedNodes.filter(
    ({ node, now, getReading }) =>
      node.contact.state === 'answering' && isReadDue(getReading('processes'), minuteMs, now),
  );
  return due.length > 0 ? [{ reading: 'processes', from: onlyFrom(due.map(({ node }) => node.address)) }] : [];
}
