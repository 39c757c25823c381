import { describeCertificateExpiry, describeExpiry, formatRemainingValidity } from '../domain/base/age.ts';
import { formatNameList, pluralize } from '../domain/base/count-text.ts';
import type { ContextCheck, ContextEntry } from '../domain/contexts/types.ts';
import type { ClusterState } from '../state/cluster.ts';
import { selectContextCheck } from '../state/contexts/context-check.ts';
import type { ContextListState } from '../state/contexts/context-list.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import { unknownText } from './format.ts';
import type { DetailLine, SheetRow } from './sheet.ts';
import type { Tone } from './tone.ts';
import type { ViewDefinition } from './view.ts';

const maxListedNodes = 20;

const styleByHealth = {
  healthy: ['●', 'passed'],
  degraded: ['▲', 'warning'],
  unhealthy: ['✖', 'blocked'],
  unknown: ['○', 'plain'],
} as const;

const getCheckTone = (check: ContextCheck): Tone =>
  check.kind === 'checked' ? styleByHealth[check.health][1] : 'plain';

function healthCell(check: ContextCheck): string {
  if (check.kind === 'checking') return '… checking';
  const health = check.kind === 'checked' ? check.health : 'unknown';
  return `${styleByHealth[health][0]} ${health}`;
}

const versionsCell = (versions: readonly string[]): string =>
  versions.length > 1 ? 'mixed' : (versions[0] ?? unknownText);

function problemCell(check: ContextCheck): string {
  if (check.kind === 'unknown') return sanitizeLine(check.reason);
  return check.kind === 'checked' && (check.isAlarm || check.health !== 'healthy') ? check.summary : '';
}

function certificateCell({ certificateNotAfter }: ContextEntry, now: number): string {
  const expiry = describeExpiry(certificateNotAfter, now);
  return expiry === null ? '' : `cert ${expiry}`;
}

const flagsCell = ({ production, readOnly }: ContextEntry): string =>
  [production ? 'production' : '', readOnly ? 'read-only' : ''].filter(Boolean).join(', ');

function certificateDetail({ certificateNotAfter: notAfter }: ContextEntry, now: number): DetailLine {
  const label = 'certificate';
  if (notAfter === null) return { label, text: 'expiry date unknown' };
  const day = new Date(notAfter).toISOString().slice(0, 10);
  const text = `${notAfter <= now ? 'expired on' : 'valid until'} ${day}`;
  return describeCertificateExpiry(notAfter, now) === null
    ? { label, text, isMinor: true }
    : { label, text, tone: 'warning' };
}

function contextDetails(entry: ContextEntry, check: ContextCheck, now: number): readonly DetailLine[] {
  const { problem, endpoints, nodes } = entry;
  const healthText =
    check.kind === 'checked' ? check.summary : check.kind === 'unknown' ? `unknown: ${check.reason}` : 'checking';
  const hasNoReason = check.kind === 'checking' || (check.kind === 'checked' && check.health === 'healthy');
  const versions = check.kind === 'checked' ? check.versions.join(', ') : '';
  return [
    ...(problem === null ? [] : [{ label: null, text: sanitizeLine(problem), tone: 'blocked' } as const]),
    { label: 'health', text: sanitizeLine(healthText), tone: getCheckTone(check), ...(hasNoReason && { cell: 1 }) },
    { label: 'Talos', text: versions || 'unknown', ...(versions === '' && { cell: 2 }) },
    certificateDetail(entry, now),
    { label: 'endpoints', text: sanitizeLine(endpoints.join(', ')) || 'none' },
    {
      label: 'nodes',
      text: sanitizeLine(nodes.length > maxListedNodes ? formatNameList(nodes) : nodes.join(', ')) || 'as discovered',
    },
  ];
}

function toContextRow(cluster: ClusterState, entry: ContextEntry, hasMarks: boolean): SheetRow {
  const { name, isCurrent, nodes, endpoints, certificateNotAfter } = entry;
  const check = isCurrent ? selectContextCheck(cluster) : entry.check;
  return {
    key: name,
    cells: [
      `${isCurrent ? '*' : ' '} ${sanitizeLine(name)}`,
      healthCell(check),
      versionsCell(check.kind === 'checked' ? check.versions : []),
      versionsCell(check.kind === 'checked' ? check.kubernetesVersions : []),
      ...(hasMarks ? [flagsCell(entry)] : []),
      formatRemainingValidity(certificateNotAfter, cluster.clock),
      problemCell(check) || certificateCell(entry, cluster.clock),
    ],
    titleCell: 0,
    text: [...nodes, ...endpoints].join(' '),
    tone: getCheckTone(check),
    details: () => contextDetails(entry, check, cluster.clock),
  };
}

/** This view lists all clusters of the talosconfig, sorted by name as talosctl lists them. */
export const contextsView: ViewDefinition<ContextEntry, ContextListState> = {
  title: 'Contexts',
  isOfAll: true,
  key: 'C',
  keyName: 'contexts',
  description: 'switch cluster: list the contexts of the talosconfig',
  searchNames: ['contexts', 'ctx', 'context', 'clusters', 'use-context'],
  refresh: 'read the talosconfig and check all clusters again',
  filter: 'filter by name or address',
  rows: ({ viewState: { entries } }) => (entries ?? []).toSorted((a, b) => (a.name < b.name ? -1 : 1)),
  getKey: ({ name }) => name,
  getNodes: () => [],
  getTitle: ({ name }) => sanitizeLine(name),
  isInitial: ({ isCurrent }) => isCurrent,
  none: 'no context selected',
  waiting: () => [],
  verdict: ({ viewState: { entries } }) => ({
    text:
      entries === null ? 'Reading the talosconfig …' : `The talosconfig has ${pluralize(entries.length, 'context')}.`,
    mood: 'plain',
  }),
  remarks: ({ viewState: { failure } }) =>
    failure === null ? [] : [{ label: null, text: `✖ ${sanitizeLine(failure)}`, tone: 'blocked' }],
  table(input) {
    const rows = contextsView.rows(input);
    const hasMarks = rows.some(({ production, readOnly }) => production || readOnly);
    return {
      key: 'contexts',
      columns: [
        { title: '  CONTEXT', max: 26 },
        { title: 'HEALTH', hasTone: true },
        { title: 'TALOS', dropOrder: 1 },
        { title: 'KUBERNETES', dropOrder: 3 },
        ...(hasMarks ? [{ title: 'MARK' }] : []),
        { title: 'CERTIFICATE', dropOrder: 2 },
        { title: 'PROBLEM', grows: true, min: 24 },
      ],
      rows: rows.map((entry) => toContextRow(input.cluster, entry, hasMarks)),
    };
  },
  actions: [],
};
