import { formatClockTime } from '../../domain/base/clock-time.ts';
import { getLoadError, isNotAllowed } from '../../domain/base/loaded.ts';
import { isUnresponsive, type NodeRecord, nodeName, type TalosService } from '../../domain/cluster/nodes/node.ts';
import { countServices, formatLastEvent, formatServiceState } from '../../domain/cluster/status/health.ts';
import { memoize } from '../../state/selectors.ts';
import { fitToWidth } from '../../text/width.ts';
import { type Line, span, toLine } from '../text/lines.ts';
import type { Screen } from './screen.ts';

/** `over` means that the service has finished or is not needed on this node. */
type ServiceStatus = 'up' | 'down' | 'over';

export function classifyServiceStatus(service: TalosService): ServiceStatus {
  const { up, total } = countServices([service]);
  if (total === 0) return 'over';
  return up === 1 ? 'up' : 'down';
}

/** Puts the services that are down first, and keeps talosctl's order otherwise. */
export const sortServicesForPane = memoize((services: readonly TalosService[]): readonly TalosService[] => [
  ...services.filter((service) => classifyServiceStatus(service) === 'down'),
  ...services.filter((service) => classifyServiceStatus(service) !== 'down'),
]);

/**
 * Prefers the chosen service, then the first that is down, then the kubelet, then the first. Returns -1 if there are no
 * services.
 */
export function getServiceCursorIndex(ordered: readonly TalosService[], chosen: string | null): number {
  const [first] = ordered;
  if (!first) return -1;
  const at = ordered.findIndex(({ id }) => id === chosen);
  if (at >= 0) return at;
  if (classifyServiceStatus(first) === 'down') return 0;
  return Math.max(
    0,
    ordered.findIndex(({ id }) => id === 'kubelet'),
  );
}

const glyphsByStatus = { up: '●', down: '▲', over: '○' } as const;

const healthSuffixes = { OK: ', healthy', Fail: ', unhealthy', '?': '' } as const;

/** From this many columns on, services that have ended also show their last event. */
const minWidthForEvents = 44;

/** Returns e.g. "● running, healthy" or "▲ failed · exit code 1", in exactly `columns` columns. */
export function serviceStateLine(service: TalosService, columns: number): Line {
  const status = classifyServiceStatus(service);
  const health = service.state === 'Running' ? healthSuffixes[service.health] : '';
  const state = `${glyphsByStatus[status]} ${formatServiceState(service)}${health}`;
  // A healthy service's last event is not shown, because it only says that it started or passed its health check.
  const showsEvent = status === 'down' || (columns >= minWidthForEvents && status === 'over');
  const event = showsEvent ? formatLastEvent(service) : '';
  const text = fitToWidth(event === '' ? state : `${state} · ${event}`, columns);
  if (status === 'down') return toLine(text, 'warning');
  return [
    span(text.slice(0, 1), status === 'up' ? 'passed' : 'dim'),
    span(text.slice(1, state.length)),
    span(text.slice(state.length), 'dim'),
  ];
}

/** The notice appears above the list if the services are loading, not allowed or outdated. */
export function getServicesNotice({ contact, facts }: NodeRecord): string | null {
  const { services } = facts;
  const isKnown = services.status === 'ok' || services.status === 'stale';
  // A slow response is not an outage yet, and the node's row already shows that one is pending.
  if (contact.state === 'waiting' && isKnown) return null;
  if (contact.error && contact.since !== null) {
    const problem = contact.error.kind === 'certificate-expired' ? 'certificate expired, no data' : 'not responding';
    const since = `${problem} since ${formatClockTime(contact.since)}`;
    return isKnown ? `${since}; last known state` : since;
  }
  if (isNotAllowed(services)) return 'not allowed: this talosconfig’s role cannot read services';
  const error = getLoadError(services);
  if (error && services.status === 'stale') {
    return `not refreshed since ${formatClockTime(services.at)}: ${error.message}`;
  }
  if (error) return `could not be read: ${error.message}`;
  return services.status === 'loading' ? 'loading' : null;
}

export function explainNoServices(screen: Screen, address = screen.selectedId()): string {
  const node = screen.cluster().nodes.byId[address ?? ''];
  return node && isUnresponsive(node) ? `${nodeName(node)} is not responding` : 'no services found yet';
}

/** Returns the reason why the services pane is empty, or null if it has rows. */
export const findServicesBlocker = (screen: Screen): string | null =>
  screen.shownServices().length === 0 ? explainNoServices(screen) : null;
