import { formatTimeSince } from '../../domain/base/age.ts';
import { formatClockTime } from '../../domain/base/clock-time.ts';
import { pluralize } from '../../domain/base/count-text.ts';
import type { Failure } from '../../domain/base/failure.ts';
import { getLastList, getLastValue, getLoadError, isNotAllowed } from '../../domain/base/loaded.ts';
import { isUnresponsive, type NodeRecord, nodeName, type TalosService } from '../../domain/cluster/nodes/node.ts';
import { countNodeServices, isServiceDown } from '../../domain/cluster/status/health.ts';
import { exitCodes } from '../../text/errors.ts';
import { contactProblemText, explainMissingValue, formatLocalTimestamp, getUnresponsiveAdvice } from '../format.ts';
import type { DetailLine, SheetColumn, SheetRow } from '../sheet.ts';
import type { Tone } from '../tone.ts';
import type { CommandReport, ViewInput } from '../view.ts';
import { readingRequest } from './reading-requests.ts';
import type { TabDefinition, TabInput } from './tab.ts';

const serviceColumns: readonly SheetColumn[] = [
  { title: 'SERVICE' },
  { title: 'STATE', hasTone: true },
  { title: 'HEALTH' },
  { title: 'SINCE', dropOrder: 1 },
  { title: 'LAST EVENT', grows: true, dropOrder: 2 },
];

const healthLabels = { OK: 'healthy', Fail: 'unhealthy', '?': 'not checked' } as const;

/** A service is skipped if this node does not need it. */
const isFinishedOrSkipped = ({ state }: TalosService): boolean => state === 'Finished' || state === 'Skipped';

/** A service is green only if its data is current and its node responds. */
function getServiceTone(service: TalosService, { facts, contact }: NodeRecord): Tone {
  if (isFinishedOrSkipped(service)) return 'dim';
  if (isServiceDown(service)) return 'warning';
  return facts.services.status === 'ok' && contact.state === 'answering' ? 'passed' : 'dim';
}

function serviceStateText(service: TalosService): string {
  const glyph = isFinishedOrSkipped(service) ? '○' : isServiceDown(service) ? '▲' : '●';
  return `${glyph} ${service.state}`;
}

/** Only the opened service shows all its events. The others show just their last one. */
function serviceEventDetails({ read, choices, now }: TabInput, { id, message }: TalosService): readonly DetailLine[] {
  const last = { label: 'last event', text: message || '–' };
  if (choices.services.opened !== id) return [last];
  const { loaded } = read('serviceEvents', [id]);
  const error = getLoadError(loaded);
  const events = getLastValue(loaded);
  return [
    ...(events?.[0]?.message === message ? [] : [last]),
    ...(error ? [{ label: 'events', text: `could not be read: ${error.message}`, tone: 'warning' as const }] : []),
    ...(events === null && !error ? [{ label: 'events', text: '… loading' }] : []),
    ...(events ?? []).map(({ state, message, at }) => ({
      label: at === null ? '' : formatLocalTimestamp(at, now),
      text: `${state}: ${message}`,
    })),
  ];
}

function serviceRow(service: TalosService, input: TabInput): SheetRow {
  const { id, state, health, message, changedAt } = service;
  const since = formatTimeSince(changedAt, input.now);
  const tone = getServiceTone(service, input.node);
  return {
    key: id,
    cells: [id, serviceStateText(service), state === 'Running' ? healthLabels[health] : '–', since, message],
    tone,
    ...(tone === 'dim' && { isOld: true }),
    details: () => serviceEventDetails(input, service),
  };
}

function servicesFailureNotes(node: NodeRecord): readonly DetailLine[] {
  const { services } = node.facts;
  const contact = contactProblemText(node);
  const error = getLoadError(services);
  if (contact !== null) {
    const next = getUnresponsiveAdvice(node);
    return [
      isUnresponsive(node)
        ? { label: null, text: `✖ ${contact}`, tone: 'blocked' }
        : { label: null, text: `▲ ${contact}`, tone: 'warning' },
      ...(next === null ? [] : [{ label: 'what to do', text: next }]),
    ];
  }
  if (isNotAllowed(services)) {
    return [{ label: null, text: '– not allowed: this talosconfig’s role cannot read services', tone: 'dim' }];
  }
  if (!error) return [];
  const since = services.status === 'stale' ? `stale since ${formatClockTime(services.at)}` : 'could not be read';
  return [{ label: null, text: `▲ ${since}: ${error.message}`, tone: 'warning' }];
}

function getServicesFailure({ contact, facts }: NodeRecord): Failure | null {
  if (facts.services.status === 'ok') return null;
  const timeoutFailure: Failure = { kind: 'timeout', message: 'timed out', hint: null };
  return getLoadError(facts.services) ?? contact.error ?? timeoutFailure;
}

const listRequestedNodes = ({ cluster, nodes }: ViewInput): readonly NodeRecord[] =>
  nodes.flatMap((address) => cluster.nodes.byId[address] ?? []);

/** `talos-tui services` prints one line per service, using talosctl's terms. */
export const servicesReport: CommandReport = {
  head: () => [],
  sections: (input) => [
    {
      key: 'services',
      columns: [{ title: 'NODE' }, ...serviceColumns],
      rows: listRequestedNodes(input).flatMap((node) =>
        getLastList(node.facts.services).map(({ id, state, health, changedAt, message }) => ({
          key: `${node.address} ${id}`,
          cells: [nodeName(node), id, state, health, formatTimeSince(changedAt, input.now), message],
        })),
      ),
    },
  ],
  foot: (input) =>
    listRequestedNodes(input).flatMap((node) => {
      const failure = getServicesFailure(node);
      return failure ? [`${nodeName(node)}: could not be read: ${failure.message}`] : [];
    }),
  json: (input) => ({
    nodes: listRequestedNodes(input).map((node) => ({
      address: node.address,
      hostname: getLastValue(node.facts.hostname) ?? node.announced.hostname,
      services:
        getLastValue(node.facts.services)?.map(({ id, state, health, message, changedAt }) => ({
          id,
          state,
          health,
          message,
          changedAt: changedAt === null ? null : new Date(changedAt).toISOString(),
        })) ?? null,
      error: getServicesFailure(node),
    })),
  }),
  exitCode(input) {
    const failures = listRequestedNodes(input).map(getServicesFailure);
    if (!failures.includes(null)) return exitCodes.nothingRead;
    return failures.every((failure) => failure === null) ? exitCodes.healthy : exitCodes.notHealthy;
  },
};

/** This tab lists the node's services, problems first. It shares its actions with the services pane. */
export const servicesTab: TabDefinition = {
  everyMs: 10_000,
  readings: ({ services: { opened } }) => (opened === null ? [] : [readingRequest('serviceEvents', opened)]),
  live: () => [['service']],
  sheet(input) {
    const { node } = input;
    const services = getLastList(node.facts.services);
    const ordered = [...services.filter(isServiceDown), ...services.filter((service) => !isServiceDown(service))];
    const { up, total } = countNodeServices(node);
    return {
      summary: services.length === 0 ? 'services' : `${up} of ${pluralize(total, 'service')} up`,
      sections: [
        {
          key: 'services',
          columns: serviceColumns,
          rows: ordered.map((service) => serviceRow(service, input)),
          none:
            node.facts.services.status === 'ok'
              ? 'no services found yet'
              : explainMissingValue(node.facts.services, node).text,
        },
      ],
      notes: servicesFailureNotes(node),
    };
  },
};
