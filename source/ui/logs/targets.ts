import { pluralize } from '../../domain/base/count-text.ts';
import {
  type ContainerSelection,
  formatSelection,
  getSelectionKey,
  type LogTarget,
} from '../../domain/logs/container-selection.ts';
import { getLogSourceKey, type LogSource } from '../../domain/logs/source.ts';
import { describeSources } from './source-names.ts';

export const getPickedKey = (target: LogTarget): string =>
  target.kind === 'selection' ? getSelectionKey(target) : getLogSourceKey(target);

export const listSelections = (targets: readonly LogTarget[] | null): readonly ContainerSelection[] =>
  targets?.filter((target) => target.kind === 'selection') ?? [];

/** A selection keeps its name while its pods change, as in "shop/deploy/cart · 3 logs". */
export function describePickedLogs(
  picked: readonly LogTarget[] | null,
  sources: readonly LogSource[],
  nodeNames: (address: string) => string,
): string {
  const selections = listSelections(picked);
  if (selections.length !== picked?.length) return describeSources(sources, nodeNames);
  const matches = sources.length === 1 ? describeSources(sources, nodeNames) : pluralize(sources.length, 'log');
  return `${selections.map(formatSelection).join(', ')} · ${matches}`;
}
