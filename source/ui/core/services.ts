import { countServices, lastEventOf, serviceStateWord } from '../../domain/health.ts';
import { errorOf, isNotAllowed } from '../../domain/loaded.ts';
import { isSilent, type NodeRecord, nodeName, type Service } from '../../domain/node.ts';
import { memoize } from '../../state/selectors.ts';
import { toWidth } from '../../text/width.ts';
import { clockTime } from '../../views/words.ts';
import { type Line, lineOf, piece } from '../text/lines.ts';
import type { Screen } from './screen.ts';

/** `over`: finished, or not needed on this node. */
type Standing = 'up' | 'down' | 'over';

export function serviceStanding(service: Service): Standing {
  const { up, total } = countServices([service]);
  if (total === 0) return 'over';
  return up === 1 ? 'up' : 'down';
}

/** Services in the order of their pane: those that are not up first, the rest as listed by talosctl. */
export const orderServices = memoize((services: readonly Service[]): readonly Service[] => [
  ...services.filter((service) => serviceStanding(service) === 'down'),
  ...services.filter((service) => serviceStanding(service) !== 'down'),
]);

/**
 * The cursor's index: the chosen service if this node has it, otherwise the first that is not up, otherwise the
 * kubelet, otherwise the first. -1 without services.
 */
export function serviceIndex(ordered: readonly Service[], chosen: string | null): number {
  const [first] = ordered;
  if (!first) return -1;
  const at = ordered.findIndex(({ id }) => id === chosen);
  if (at >= 0) return at;
  if (serviceStanding(first) === 'down') return 0;
  return Math.max(
    0,
    ordered.findIndex(({ id }) => id === 'kubelet'),
  );
}

const glyphs = { up: '●', down: '▲', over: '○' } as const;

const healthWords = { OK: ', healthy', Fail: ', unhealthy', '?': '' } as const;

/** From this width on, services that have ended also show their last event. In columns. */
const roomForEvents = 44;

/** "● running, healthy", "▲ failed · exit code 1": glyph, state and last event, in exactly this many columns. */
export function stateLine(service: Service, columns: number): Line {
  const standing = serviceStanding(service);
  const health = service.state === 'Running' ? healthWords[service.health] : '';
  const state = `${glyphs[standing]} ${serviceStateWord(service)}${health}`;
  // The event of a running service only says that it has started, or has passed its health check.
  const isNews = standing === 'down' || (columns >= roomForEvents && standing === 'over');
  const event = isNews ? lastEventOf(service) : '';
  const text = toWidth(event === '' ? state : `${state} · ${event}`, columns);
  if (standing === 'down') return lineOf(text, 'warning');
  return [
    piece(text.slice(0, 1), standing === 'up' ? 'passed' : 'dim'),
    piece(text.slice(1, state.length)),
    piece(text.slice(state.length), 'dim'),
  ];
}

/** The note above the list: not loaded yet, not allowed, or outdated and since when. */
export function servicesNotice({ contact, facts }: NodeRecord): string | null {
  const { services } = facts;
  const isKnown = services.status === 'ok' || services.status === 'stale';
  // A slow answer is no silence yet; the node’s row says that one is awaited.
  if (contact.state === 'waiting' && isKnown) return null;
  if (contact.error && contact.since !== null) {
    const what = contact.error.kind === 'certificate-expired' ? 'certificate expired, no data' : 'not responding';
    const since = `${what} since ${clockTime(contact.since)}`;
    return isKnown ? `${since}; last known state` : since;
  }
  if (isNotAllowed(services)) return 'not allowed: this talosconfig’s role cannot read services';
  const error = errorOf(services);
  if (error && services.status === 'stale') {
    return `not refreshed since ${clockTime(services.at)}: ${error.message}`;
  }
  if (error) return `could not be read: ${error.message}`;
  return services.status === 'loading' ? 'loading' : null;
}

/** Why there is no service to act on; by default, on the selected node. */
export function noServicesText(screen: Screen, address = screen.selectedId()): string {
  const node = screen.cluster().nodes.byId[address ?? ''];
  return node && isSilent(node) ? `${nodeName(node)} is not responding` : 'no services found yet';
}

/** Why the services pane has no row; null if it has one. */
export const whyNoServices = (screen: Screen): string | null =>
  screen.shownServices().length === 0 ? noServicesText(screen) : null;
