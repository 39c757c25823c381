import { podLogsFolder } from '../../domain/logs/saved-files.ts';
import type { ContainerListings } from '../../domain/logs/selection-matches.ts';
import { type ListedContainer, parseContainerId, stripContainerHash } from '../../domain/logs/source.ts';
import { getPodOfFolder, listFolderContainers, type NodeLister } from './node-listings.ts';

interface NodePods {
  /** The pods in the last listing of containers. */
  listed: ReadonlySet<string>;
  /** The containers that any listing has shown, without their hashes. */
  readonly seen: Set<string>;
  /** The pods' log folders, or null before they are first read. */
  folders: ReadonlyMap<string, PodFolder> | null;
}

interface PodFolder {
  /** The pod had finished before the first listing. */
  readonly isOld: boolean;
  /** The IDs found in the folder since the pod was last listed. */
  containers: readonly string[];
  readAt: number;
}

const maxFoldersPerRound = 10;

/**
 * Talos does not list a finished pod, so a short Job only shows in the kubelet's folders. A container has finished if
 * it had a folder, and a later listing lacks its pod.
 */
export function createFinishedPodFinder(
  lister: NodeLister,
  isWanted: (address: string, pod: string, isOld: boolean) => boolean,
) {
  const nodes = new Map<string, NodePods>();

  function saveFolders(node: NodePods, names: readonly string[]): void {
    const before = node.folders;
    const open = (name: string): PodFolder => ({
      isOld: before === null && !node.listed.has(getPodOfFolder(name)),
      containers: [],
      readAt: 0,
    });
    node.folders = new Map(names.map((name) => [name, before?.get(name) ?? open(name)]));
  }

  function listDueFolders(address: string) {
    const node = nodes.get(address);
    return [...(node?.folders ?? [])].flatMap(([name, folder]) => {
      const pod = getPodOfFolder(name);
      const isDue = folder.containers.length === 0 && !node?.listed.has(pod) && isWanted(address, pod, folder.isOld);
      return isDue ? [{ address, name, folder }] : [];
    });
  }

  function completeNode(address: string, containers: readonly ListedContainer[]): readonly ListedContainer[] {
    const node: NodePods = nodes.getOrInsertComputed(address, () => ({
      listed: new Set(),
      seen: new Set(),
      folders: null,
    }));
    node.listed = new Set(containers.map(({ id }) => parseContainerId(id).pod));
    for (const { id, isPending } of containers) if (!isPending) node.seen.add(stripContainerHash(id));
    const finished: string[] = [];
    for (const [name, folder] of node.folders ?? []) {
      if (node.listed.has(getPodOfFolder(name))) folder.containers = [];
      finished.push(...folder.containers.filter((id) => !node.seen.has(id)));
    }
    return [...containers, ...finished.map((id) => ({ id, isRunning: false }))];
  }

  function forgetDeletedPods({ listed, seen, folders }: NodePods): void {
    const pods = new Set([...listed, ...[...(folders?.keys() ?? [])].map(getPodOfFolder)]);
    for (const id of seen) if (!pods.has(parseContainerId(id).pod)) seen.delete(id);
  }

  return {
    /** Call this between two listings of the containers. */
    async readFolders(addresses: readonly string[], signal: AbortSignal): Promise<void> {
      const folders = await lister.listFolder(addresses, podLogsFolder, signal);
      for (const [address, node] of nodes) {
        const names = folders.get(address);
        if (names) saveFolders(node, names);
        if (names || !node.folders) forgetDeletedPods(node);
      }
    },
    /** Returns the pods that have a folder, as "NAMESPACE/NAME". */
    listPods: (): readonly string[] =>
      [...nodes.values()].flatMap(({ folders }) => [...(folders?.keys() ?? [])].map(getPodOfFolder)),
    /** Looks into the folders of the finished pods that are wanted. */
    async readWantedFolders(addresses: readonly string[], signal: AbortSignal): Promise<void> {
      const due = addresses.flatMap(listDueFolders).toSorted((a, b) => a.folder.readAt - b.folder.readAt);
      for (const { address, name, folder } of due.slice(0, maxFoldersPerRound)) {
        folder.readAt = performance.now();
        folder.containers = await listFolderContainers(lister, address, name, signal);
      }
    },
    /** Adds the finished containers that no listing has shown. */
    complete: (listings: ContainerListings): ContainerListings =>
      new Map([...listings].map(([address, containers]) => [address, completeNode(address, containers)])),
  };
}
