import { getLogSourceKey, type LogSource } from '../../domain/logs/source.ts';
import { createLogLineFormatter, formatLogSourceLabel, type LogLineFormatter, type LogOutputStyle } from './format.ts';

/** Formats logs that come and go. A single log's lines have no prefix, until a second pod or container appears. */
export function createChangingFormatter(style: LogOutputStyle, note: (text: string) => void) {
  let { isOne } = style;
  let firstLabel: string | undefined;
  let keys = '';
  let current = createLogLineFormatter([], style);
  const format: LogLineFormatter = (...args) => current(...args);
  return {
    format,
    setSources(sources: readonly LogSource[]): void {
      const before = keys;
      keys = sources.map(getLogSourceKey).join();
      if (keys === before) return;
      const labels = sources.map((source) => formatLogSourceLabel(source, style.nodeNames));
      firstLabel ??= labels[0];
      if (isOne && labels.some((label) => label !== firstLabel)) {
        isOne = false;
        if (style.kind !== 'json')
          note(`another container matches, so lines now name theirs; those so far are from ${firstLabel}`);
      }
      current = createLogLineFormatter(sources, { ...style, isOne });
    },
  };
}
