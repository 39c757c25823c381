import { createLogArchive, type LogArchive } from '../../../source/domain/logs/archive.ts';
import type { LinePosition } from '../../../source/domain/logs/order.ts';
import { loadRegexEngine } from '../../../source/domain/logs/regex.ts';
import { createServiceLogSource, type LogSource } from '../../../source/domain/logs/source.ts';
import {
  initialLogView,
  type LineHeightGetter,
  type LogView,
  type LogWindowSize,
} from '../../../source/ui/core/log-view.ts';
import { createLogReader } from '../../../source/ui/logs/reader.ts';
import { appendLines } from '../../helpers/log-lines.ts';
import { readAt } from '../../helpers/nodes.ts';

export const kubelet = createServiceLogSource('192.168.1.101', 'kubelet');
export const etcd = createServiceLogSource('192.168.1.101', 'etcd');

export const textAt = ({ ring, line }: LinePosition): string => ring.text(line);
export const texts = (places: Iterable<LinePosition>): readonly string[] => [...places].map(textAt);

/** "line FROM" to "line TO", a second apart. */
export function numbered(from: number, to: number): readonly string[] {
  return Array.from({ length: to - from + 1 }, (_, index) => {
    const time = new Date(readAt - 3_600_000 + (from + index) * 1000).toISOString();
    return `${time} line ${from + index}`;
  });
}

export const numberOf = (place: LinePosition): number => Number(textAt(place).split(' ').at(-1));

/** A window of so many rows, where each line takes one. */
export const windowSize = (rows: number, heightOf: LineHeightGetter = () => 1): LogWindowSize => ({
  rows,
  heightOf,
  key: `${rows}`,
});

export interface ReaderLab {
  readonly archive: LogArchive;
  readonly reader: ReturnType<typeof createLogReader>;
  /** How often it was told that more was looked at. */
  scanRevision(): number;
  /** Whether something waits to be gone on with. */
  isWaiting(): boolean;
  /** Lets it go on, one slice. */
  goOn(): void;
  add(lines: readonly string[], source?: LogSource): void;
  view(change?: Partial<LogView>): LogView;
}

/** A reader whose clock goes on by `msPerLook` whenever it is asked. */
export function readerLab(options: { readonly memoryBytes?: number; readonly msPerLook?: number } = {}): ReaderLab {
  const archive = createLogArchive(options.memoryBytes ?? 4_000_000);
  let now = 0;
  let waiting: (() => void) | null = null;
  let looked = 0;
  const reader = createLogReader({
    archive,
    nodeName: (address) => address,
    now: () => {
      now += options.msPerLook ?? 0;
      return now;
    },
    later: (callback) => {
      waiting = callback;
      return () => {
        waiting = null;
      };
    },
    onObserved: () => {
      looked++;
    },
  });
  return {
    archive,
    reader,
    scanRevision: () => looked,
    isWaiting: () => waiting !== null,
    goOn: () => {
      const callback = waiting;
      waiting = null;
      callback?.();
    },
    add: (lines, source = kubelet) => appendLines(archive, source, lines),
    view: (change = {}) => ({ ...initialLogView, ...change }),
  };
}

await loadRegexEngine();
