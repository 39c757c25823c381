import { type ListedContainer, parseContainerId, staticPodNames, stripContainerHash } from './source.ts';

/** What Kubernetes knows of a container, and Talos' list does not. */
export interface ContainerHistory {
  /** "NAMESPACE/POD:CONTAINER". */
  readonly id: string;
  readonly node: string;
  readonly nodeAddress: string;
  /** Talos lists no container of such a pod, but reads its log by name (internal/pkg/containers/cri). */
  readonly isPodFinished: boolean;
  readonly isCompletedInit: boolean;
  /** The runs that have ended. Talos shows the hash after the ID. */
  readonly exits: readonly { readonly hash: string; readonly isFailed: boolean }[];
}

/** A finished pod's containers, as Talos would list them. Without a hash, Talos picks any of several runs. */
export const listFinishedContainers = (histories: readonly ContainerHistory[]): readonly ListedContainer[] =>
  histories
    .filter(({ isPodFinished }) => isPodFinished)
    .flatMap(({ id, exits }) =>
      exits.map(({ hash }) => ({ id: exits.length > 1 ? `${id}:${hash}` : id, isRunning: false })),
    );

/** Talos lists an init container that ended well just like one that crashed, unless that one runs again. */
export const mayBeInitContainer = ({ id, isRunning }: ListedContainer, listed: readonly ListedContainer[]): boolean =>
  !isRunning &&
  !staticPodNames.includes(parseContainerId(id).container ?? '') &&
  !listed.some((container) => container.isRunning && stripContainerHash(container.id) === stripContainerHash(id));

/** @param histories - null if Kubernetes cannot be read */
export function classifyExit(
  container: ListedContainer,
  listed: readonly ListedContainer[],
  histories: readonly ContainerHistory[] | null,
): 'previous' | 'completed init' | 'unknown' {
  if (!mayBeInitContainer(container, listed)) return 'previous';
  const history = histories?.find(({ id }) => id === stripContainerHash(container.id));
  if (!history) return 'unknown';
  const isFailed = history.exits.some(({ hash, isFailed }) => isFailed && container.id === `${history.id}:${hash}`);
  return history.isCompletedInit && !isFailed ? 'completed init' : 'previous';
}
