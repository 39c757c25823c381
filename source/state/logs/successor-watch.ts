import { findSuccessorContainer, type ListedContainer } from '../../domain/logs/successor.ts';
import { abortableDelay } from '../pause.ts';
import type { ProbeRateLimiter } from './stall-watch.ts';
import type { LogTrack } from './track.ts';

/** Lists a node's Kubernetes containers, or returns null if they cannot be read. */
export type ContainerLister = (address: string) => Promise<readonly ListedContainer[] | null>;

interface SuccessorWatchOptions {
  /** The logs of one follower. A container is always followed alone, and other logs are not watched. */
  readonly tracks: readonly LogTrack[];
  readonly listContainers: ContainerLister;
  readonly gate: ProbeRateLimiter;
  readonly signal: AbortSignal;
  /** Called when the track switches to another container, so that the follower restarts. */
  readonly onReplaced: () => void;
}

/** The pause between two checks doubles while the log is silent. */
const checkIntervalRangeMs = { min: 3000, max: 30_000 };

/**
 * Talos keeps a stopped container's stream open and silent, so only the container list shows a replacement. The list is
 * read at the start and whenever the log is silent, until the signal aborts.
 */
export async function watchContainerReplacement(options: SuccessorWatchOptions): Promise<void> {
  const { tracks, listContainers, gate, signal, onReplaced } = options;
  const [track] = tracks;
  if (track?.source.kind !== 'container') return;

  const list = async (): Promise<readonly ListedContainer[] | null> => {
    await gate(signal);
    return signal.aborted ? null : listContainers(track.source.address);
  };
  let known = await list();
  let interval = checkIntervalRangeMs.min;

  const compare = (listed: readonly ListedContainer[]): void => {
    const { name } = track.current;
    known ??= listed;
    if (listed.some(({ id, isRunning }) => id === name && isRunning)) return;
    const successor = findSuccessorContainer(name, listed, new Set(known.map(({ id }) => id)));
    if (successor === null) {
      track.stopped();
      return;
    }
    known = listed;
    interval = checkIntervalRangeMs.min;
    track.replace(successor);
    onReplaced();
  };

  while (!signal.aborted) {
    const { receivedLines } = track;
    await abortableDelay(interval, signal);
    const isSilent = track.receivedLines === receivedLines;
    interval = isSilent ? Math.min(checkIntervalRangeMs.max, 2 * interval) : checkIntervalRangeMs.min;
    const listed = isSilent ? await list() : null;
    if (listed !== null && !signal.aborted) compare(listed);
  }
}
