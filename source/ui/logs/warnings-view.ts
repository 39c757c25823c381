import { pluralize } from '../../domain/base/count-text.ts';
import { keyLabel } from '../../domain/base/custom-keys.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import type { NodeRecord, TalosService } from '../../domain/cluster/nodes/node.ts';
import { hasServiceFailed } from '../../domain/cluster/nodes/service-state.ts';
import type { ViewState } from '../core/view-state.ts';
import { hasLogFilter } from './scanner.ts';
import { formatLineCount } from './title.ts';

/** A waiting or starting service does not count as broken, or the shown log would switch every second during a boot. */
export const isBrokenService = (service: TalosService): boolean =>
  hasServiceFailed(service) || service.health === 'Fail';

/** The table has the focus, and no log is chosen, searched or filtered. Scrolling with the wheel does not change that. */
export const isLogInBackground = ({ pane, service, log }: ViewState): boolean =>
  pane === 'table' && service === null && !log.picked && log.search === '' && !hasLogFilter(log);

export const isLogUntouched = (view: ViewState): boolean => isLogInBackground(view) && !view.log.pause;

/** The log of a broken service is shown unfiltered, because its last lines, such as a panic, may have no log level. */
export const isServiceBrokenOnNode = (node: NodeRecord | undefined, id: string): boolean =>
  (node && getLastValue(node.facts.services)?.some((service) => service.id === id && isBrokenService(service))) ??
  false;

/** Says which lines a log in the background shows, unless it shows all. */
export function formatBackgroundLabel(isAtError: boolean, isWarningsOnly: boolean, isNewOnly: boolean): string | null {
  if (isAtError) return 'at the error';
  if (!isWarningsOnly) return null;
  return isNewOnly ? 'new warnings' : 'unusual lines';
}

/** The count is rounded down to its first digit, so that an idle screen seldom changes. */
export function describeHiddenLines(count: number): string {
  const hint = `${keyLabel('log-pane', 'l')} shows all`;
  if (count <= 0) return hint;
  const unit = 10 ** Math.floor(Math.log10(count));
  const rounded =
    count < 10 ? pluralize(count, 'routine line') : `${formatLineCount(count - (count % unit))}+ routine lines`;
  return `${rounded} hidden · ${hint}`;
}
