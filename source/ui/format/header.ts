import { describeExpiry } from '../../domain/base/age.ts';
import { joinFirst } from '../../domain/base/count-text.ts';
import { keyLabel } from '../../domain/base/custom-keys.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import { listReleaseBadgeVariants, type ReleaseNotice, shouldShowNotice } from '../../domain/releases/notices.ts';
import { compareVersions } from '../../domain/talos/versions.ts';
import type { ClusterState, JumpHostConnection } from '../../state/cluster.ts';
import { selectLinkLoss } from '../../state/link-loss.ts';
import { countReadyApps, countReadyNodes, countReadyVoters, type ReadyCount } from '../../state/ready-counts.ts';
import { selectReleaseNotices } from '../../state/release-notices.ts';
import {
  memoizeStable,
  selectClusterDataAge,
  selectIsVirtualEndpoint,
  selectKubernetesVersions,
  selectNodes,
  selectTalosVersions,
} from '../../state/selectors.ts';
import { displayWidth, truncate } from '../../text/width.ts';
import { listHealthTexts } from './health-texts.ts';

/** This marks a context that config.json declares to be production. */
export const productionBadgeText = 'PRODUCTION';

type HeaderSide = 'left' | 'right';

/** Parts get space in this order. At 80 columns, the three counts always fit. */
const partKindsByPriority = [
  'name',
  'practice',
  'production',
  'nodes',
  'etcd',
  'apps',
  'other clusters',
  'upgrade',
  'action',
  'marked',
  'lateness',
  'jump host',
  'read-only',
  'certificate',
  'link lost',
  'role',
  'talos',
  'kubernetes',
  'context',
  'endpoint',
] as const;

interface HeaderPart {
  readonly kind: (typeof partKindsByPriority)[number];
  readonly side: HeaderSide;
  readonly text: string;
  /** Used if the full text does not fit. */
  readonly short?: string;
  /** These optional suffixes are listed longest first. They get space after all other parts except the endpoint. */
  readonly marks?: readonly string[];
  /** A warning has a colour, and its shortest suffix gets space together with its text. */
  readonly isWarning?: boolean;
  /** Follows the text if there is room. It always takes the same space, so that its changes move nothing else. */
  readonly latency?: string;
}

export interface HeaderContent {
  /** True if no node has responded or failed yet, and nothing prevents reaching them. */
  readonly isConnecting: boolean;
  readonly parts: readonly HeaderPart[];
}

export function optionalPart(
  kind: HeaderPart['kind'],
  side: HeaderSide,
  text: string | null,
  short?: string,
): HeaderPart[] {
  if (text === null) return [];
  return [short === undefined ? { kind, side, text } : { kind, side, text, short }];
}

export const practiceHeaderPart = (mark: string): HeaderPart => ({ kind: 'practice', side: 'left', text: mark });

function versionParts(
  kind: 'talos' | 'kubernetes',
  name: ReleaseNotice['product'],
  versions: readonly string[],
  state: ClusterState,
): HeaderPart[] {
  const [oldest, ...others] = versions;
  const newest = others.at(-1);
  if (oldest === undefined) return [];
  const due = selectReleaseNotices(state).find((notice) => notice.product === name && shouldShowNotice(notice));
  const part = { kind, side: 'left' } as const;
  if (newest !== undefined) return [{ ...part, text: `${name} mixed: ${oldest}–${newest}`, short: `${name} mixed` }];
  const wanted = state.wantedVersions?.[name];
  if (wanted && compareVersions(wanted, oldest) > 0)
    return [
      { ...part, text: `${name} ${oldest}`, marks: [`↑ ${wanted} in the folder`, `↑ ${wanted}`], isWarning: true },
    ];
  const marks = due ? listReleaseBadgeVariants(due) : [];
  return [{ ...part, text: `${name} ${oldest}`, marks, isWarning: due?.notices[0] === 'withdrawn' }];
}

/** Shows e.g. "through kim@host, 23 ms". An unreachable jump host gets a part with a higher priority. */
function jumpHostParts({ destination, state }: JumpHostConnection): HeaderPart[] {
  if (state.kind !== 'up') return optionalPart('link lost', 'right', '… jump host');
  const latency = state.roundTripMs === null ? '' : `, ${state.roundTripMs} ms`;
  return [{ kind: 'jump host', side: 'left', text: `through ${destination}`, latency }];
}

/** A count is padded to its widest form, so that no change moves its neighbours. */
function countPart(kind: 'nodes' | 'apps' | 'etcd', { ready, total }: ReadyCount, minDigits: number): HeaderPart {
  const short = `${kind} ${total === null ? '?' : `${ready ?? '?'}/${total}`}`;
  const digits = Math.max(minDigits, String(total ?? 0).length);
  const text = short.padEnd(kind.length + 2 + 2 * digits);
  return { kind, side: 'right', text, short, isWarning: ready !== null && ready !== total };
}

function limitedRolesText(roles: readonly string[] | null): string | null {
  if (roles === null || roles.includes('os:admin')) return null;
  return roles.length > 0 ? roles.join(', ') : 'no role';
}

/** @param endpointLabel - the word before the endpoint's address */
function listPlaceParts(state: ClusterState, endpointLabel = 'via'): readonly HeaderPart[] {
  const count = state.nodes.ids.length;
  const name = getLastValue(state.clusterName) ?? state.context;
  const loss = selectLinkLoss(state);
  // After a loss, the notice gives the age on every page.
  const late = loss ? null : selectClusterDataAge(state);
  const expiry = describeExpiry(state.certificateNotAfter, state.clock);
  const endpoint =
    state.endpoint && `${endpointLabel} ${state.endpoint}${selectIsVirtualEndpoint(state) ? ' (virtual)' : ''}`;
  const { jump } = state;

  return [
    ...optionalPart('production', 'left', state.production ? productionBadgeText : null),
    ...optionalPart('name', 'left', name),
    ...optionalPart('context', 'left', name === state.context ? null : `context ${state.context}`),
    ...optionalPart('nodes', 'left', `${count} node${count === 1 ? '' : 's'}`),
    ...versionParts('talos', 'Talos', selectTalosVersions(state.nodes), state),
    ...versionParts('kubernetes', 'Kubernetes', selectKubernetesVersions(state.nodes), state),
    ...optionalPart('endpoint', 'left', endpoint),
    ...optionalPart('link lost', 'right', loss && `✖ ${loss.title}`),
    ...(jump === null || loss ? [] : jumpHostParts(jump)),
    ...optionalPart('read-only', 'right', state.readOnly ? 'read-only' : null),
    ...optionalPart('role', 'right', limitedRolesText(state.roles)),
    ...optionalPart('certificate', 'right', expiry && `cert ${expiry}`),
    ...optionalPart('lateness', 'right', late && `data ${late} old`),
  ];
}

/** Returns the first line of plain output: "homelab", "3 nodes", …, "● healthy". */
export function headerTexts(state: ClusterState): readonly string[] {
  return [...listPlaceParts(state).map(({ text, latency = '' }) => text + latency), ...listHealthTexts(state)];
}

function otherClusterParts({ contextsWithProblems: names = [] }: ClusterState): readonly HeaderPart[] {
  if (names.length === 0) return [];
  const key = keyLabel('contexts', 'C');
  const text = `✖ ${joinFirst(names, 2)} (${key})`;
  return [{ kind: 'other clusters', side: 'right', text, short: `✖ ${names.length} (${key})`, isWarning: true }];
}

/** The jump host follows the cluster's name, also while it is lost. Row 2 reports that, and a note the certificate. */
function buildHeaderParts(state: ClusterState): readonly HeaderPart[] {
  const host = state.jump?.destination;
  const place = listPlaceParts(state, host ? 'endpoint' : 'via');
  const shown = place.flatMap((part): readonly HeaderPart[] => {
    const { kind } = part;
    if (kind === 'nodes' || kind === 'jump host' || (kind === 'link lost' && state.linkOutage)) return [];
    if (kind === 'certificate') return [];
    if (!host || kind !== 'name') return [part];
    const short = `via ${truncate(host.slice(host.indexOf('@') + 1), minNameWidth)}`;
    const latency = place.find((headerPart) => headerPart.kind === 'jump host')?.latency ?? '';
    return [part, { kind: 'jump host', side: 'left', text: `via ${host}`, short, latency }];
  });
  return [
    ...shown,
    ...otherClusterParts(state),
    countPart('nodes', countReadyNodes(state), 2),
    countPart('apps', countReadyApps(state), 2),
    countPart('etcd', countReadyVoters(state), 1),
  ];
}

export const selectHeader: (state: ClusterState) => HeaderContent = memoizeStable((state) => {
  const nodes = selectNodes(state.nodes);
  const { jump, answeredAt } = state;
  const isConnecting =
    nodes.length > 0 &&
    nodes.every(({ contact }) => ['unasked', 'waiting'].includes(contact.state)) &&
    Object.keys(answeredAt).length === 0 &&
    (jump === null || jump.state.kind === 'up');
  return { isConnecting, parts: buildHeaderParts(state) };
});

export const separatorByHeaderSide: Readonly<Record<HeaderSide, string>> = { left: ' · ', right: '  ' };

/** The header has one blank at each edge, and at least two between its sides. */
const totalMarginWidth = 4;
/** This many columns are reserved for the cluster name first. A longer name gets more if space is left over. */
const minNameWidth = 16;
const latencyWidth = ', 9999 ms'.length;

export type FittedHeaderPart = Pick<HeaderPart, 'kind' | 'side' | 'text' | 'isWarning'>;

/** Adds the marks that fit to `texts`, and returns the width left. Every part gets its shortest mark first. */
function addFittingSuffixes(
  parts: readonly HeaderPart[],
  texts: Map<HeaderPart['kind'], string>,
  freeWidth: number,
): number {
  const shortest = parts.map((part) => ({ ...part, marks: part.marks?.slice(-1) ?? [] }));
  return [...shortest, ...parts].reduce((left, { kind, text, marks = [] }) => {
    const shown = texts.get(kind);
    if (!shown?.startsWith(text)) return left;
    const free = left + displayWidth(shown);
    const marked = marks.map((mark) => `${text} ${mark}`).find((marked) => displayWidth(marked) <= free) ?? shown;
    texts.set(kind, marked);
    return free - displayWidth(marked);
  }, freeWidth);
}

/** Adds the jump host's latency to `texts` if it fits, and returns the width left. */
function addLatency(parts: readonly HeaderPart[], texts: Map<HeaderPart['kind'], string>, freeWidth: number): number {
  const part = parts.find(({ latency }) => latency !== undefined);
  if (!part || !texts.has(part.kind) || freeWidth < latencyWidth) return freeWidth;
  texts.set(part.kind, texts.get(part.kind) + truncate(part.latency ?? '', latencyWidth));
  return freeWidth - latencyWidth;
}

/** Returns the parts that fit into `columns`, chosen by priority and listed in display order. */
export function fitHeaderParts(parts: readonly HeaderPart[], columns: number): readonly FittedHeaderPart[] {
  let freeWidth = Math.max(1, columns - totalMarginWidth);
  const texts = new Map<HeaderPart['kind'], string>();
  const started = new Set<HeaderSide>();
  const tryAdd = ({ kind, side }: HeaderPart, text: string): boolean => {
    const width = displayWidth(text) + (started.has(side) ? displayWidth(separatorByHeaderSide[side]) : 0);
    if (width > freeWidth) return false;
    freeWidth -= width;
    texts.set(kind, text);
    started.add(side);
    return true;
  };
  const addPart = (part: HeaderPart): void => {
    const text = part.kind === 'name' ? truncate(part.text, minNameWidth) : part.text;
    if (part.isWarning && part.marks && tryAdd(part, `${text} ${part.marks?.at(-1)}`)) return;
    if (tryAdd(part, text) || tryAdd(part, part.short ?? text)) return;
    if (part.kind === 'name') tryAdd(part, truncate(text, freeWidth));
  };
  for (const kind of partKindsByPriority) {
    if (kind === 'endpoint') freeWidth = addFittingSuffixes(parts, texts, addLatency(parts, texts, freeWidth));
    const headerPart = parts.find((candidate) => candidate.kind === kind);
    // Without its jump host, an endpoint such as 127.0.0.1 would mislead.
    const isAlone = kind === 'endpoint' && !texts.has('jump host') && parts.some((part) => part.kind === 'jump host');
    if (headerPart && !isAlone) addPart(headerPart);
  }
  const name = parts.find(({ kind }) => kind === 'name')?.text ?? '';
  const shownName = texts.get('name') ?? '';
  if (shownName !== name) texts.set('name', truncate(name, displayWidth(shownName) + freeWidth));
  return parts.flatMap((part) => {
    const text = texts.get(part.kind);
    return text === undefined || text === '' ? [] : [{ ...part, text }];
  });
}
