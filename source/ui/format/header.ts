import { listTroubledApps, summarizeApps } from '../../domain/apps/summary.ts';
import { describeExpiry } from '../../domain/base/age.ts';
import { pluralize } from '../../domain/base/count-text.ts';
import { getLastValue, getLoadError } from '../../domain/base/loaded.ts';
import { describeTooFewRead, type EtcdSummary } from '../../domain/cluster/etcd/etcd.ts';
import type { EtcdDoubt } from '../../domain/cluster/etcd/etcd-doubt.ts';
import type { Quorum } from '../../domain/cluster/etcd/quorum.ts';
import type { Health } from '../../domain/cluster/status/health.ts';
import { listReleaseBadgeVariants, type ReleaseNotice, shouldShowNotice } from '../../domain/releases/notices.ts';
import { compareVersions } from '../../domain/talos/versions.ts';
import type { ClusterState, JumpHostConnection } from '../../state/cluster.ts';
import { selectLinkLoss } from '../../state/link-loss.ts';
import { selectClusterVerdict, selectExcuse, selectNodeVerdict, selectSymptoms } from '../../state/problems.ts';
import { selectReleaseNotices } from '../../state/release-notices.ts';
import {
  memoizeStable,
  selectClusterDataAge,
  selectEtcd,
  selectEtcdDoubt,
  selectIsVirtualEndpoint,
  selectKubernetesVersions,
  selectNodes,
  selectTalosVersions,
} from '../../state/selectors.ts';
import { displayWidth, truncate } from '../../text/width.ts';
import { healthGlyphs } from './cells.ts';

/** This marks a context that config.json declares to be production. */
export const productionBadgeText = 'PRODUCTION';

type HeaderSide = 'left' | 'right';

/** Parts get space in this order. The first two are always shown. */
const partKindsByPriority = [
  'health',
  'name',
  'practice',
  'production',
  'link lost',
  'app trouble',
  'upgrade',
  'action',
  'marked',
  'lateness',
  'certificate',
  'read-only',
  'etcd',
  'other health',
  'apps',
  'nodes',
  'role',
  'talos',
  'unreached',
  'jump host',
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
  readonly health: Health;
  readonly parts: readonly HeaderPart[];
}

function optionalPart(kind: HeaderPart['kind'], side: HeaderSide, text: string | null, short?: string): HeaderPart[] {
  if (text === null) return [];
  return [short === undefined ? { kind, side, text } : { kind, side, text, short }];
}

export function upgradeHeaderPart(progressText: string): HeaderPart {
  return { kind: 'upgrade', side: 'right', text: progressText, short: progressText.split(':')[0] ?? progressText };
}

/** Replaces the health with this text, for when the user has taken a node down and nothing else is wrong. */
export function withPlannedOutageText(parts: readonly HeaderPart[], text: string): readonly HeaderPart[] {
  return parts.flatMap((one) => (one.kind === 'other health' ? [] : one.kind === 'health' ? { ...one, text } : one));
}

/** Shows an action that is running, or finished but still open. */
export function actionHeaderPart({ text, short }: { readonly text: string; readonly short: string }): HeaderPart {
  return { kind: 'action', side: 'right', text, short };
}

export const practiceHeaderPart = (mark: string): HeaderPart => ({ kind: 'practice', side: 'left', text: mark });

export function markedCountParts(count: number): readonly HeaderPart[] {
  return optionalPart('marked', 'right', count === 0 ? null : `${count} marked`);
}

function versionParts(
  kind: 'talos' | 'kubernetes',
  name: ReleaseNotice['product'],
  versions: readonly string[],
  state: ClusterState,
): HeaderPart[] {
  const [oldest, ...others] = versions;
  const newest = others.at(-1);
  if (oldest === undefined) return [];
  const due = selectReleaseNotices(state).find((one) => one.product === name && shouldShowNotice(one));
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

/** "etcd 3/3, can lose 1" gives the healthy voters, all voters, and how many more may fail. */
function etcdParts(state: ClusterState): HeaderPart[] {
  const etcd = selectEtcd(state);
  if (etcd.notAllowed) return optionalPart('etcd', 'right', 'etcd: not allowed');
  if (etcd.isPending) return optionalPart('etcd', 'right', etcd.memberCount === null ? null : 'etcd: loading');
  if (!etcd.quorum || !etcd.members) return optionalPart('etcd', 'right', etcd.error && 'etcd: not responding');
  // Without the member list, the counts are a guess.
  if (!etcd.quorum.held && etcd.list !== 'read') return optionalPart('etcd', 'right', 'etcd: no quorum');
  const voters = etcd.members.filter((member) => !member.learner).length;
  if (etcd.quorum.held && selectLinkLoss(state)) return optionalPart('etcd', 'right', `etcd ?/${voters}`);
  return etcdCountParts(etcd, etcd.quorum, voters, selectEtcdDoubt(state));
}

function etcdCountParts(
  etcd: EtcdSummary,
  { held, tolerates }: Quorum,
  voters: number,
  doubt: EtcdDoubt | null,
): HeaderPart[] {
  const learners = etcd.learners ? ` + ${pluralize(etcd.learners, 'learner')}` : '';
  const alarms = etcd.alarms?.length ? `, alarm ${etcd.alarms[0]?.alarm}` : '';
  if (doubt && held) {
    const text = `etcd ?/${voters}${learners}, ${doubt.age ? `read ${doubt.age} ago` : 'check fails'}${alarms}`;
    return optionalPart('etcd', 'right', text, `etcd ?/${voters}`);
  }
  const toleranceText = describeTooFewRead(etcd) === null ? `can lose ${tolerates}` : 'others not readable';
  const quorum = held ? toleranceText : 'no quorum';
  const short = `etcd ${etcd.healthyVoters}/${voters}${held ? '' : ', no quorum'}`;
  return optionalPart('etcd', 'right', `etcd ${etcd.healthyVoters}/${voters}${learners}, ${quorum}${alarms}`, short);
}

/** Says why the cluster's health is unknown although that of every node is known. */
function describeUnknownPart(state: ClusterState): string | null {
  const etcd = selectEtcd(state);
  if (etcd.isPending) return 'waiting for etcd';
  if (state.isCheckingApi || state.isKubernetesSlow) return 'waiting for Kubernetes';
  if (selectSymptoms(state, 'etcd', 'api', 'node').length === 0) return 'storage unknown';
  return etcd.quorum || etcd.error || state.nodes.ids.length === 0 ? null : 'etcd unknown';
}

/** Shows the cluster's health with the number of affected nodes, followed by the other problem states. */
function healthParts(state: ClusterState, health: Health): HeaderPart[] {
  if (selectLinkLoss(state)) return optionalPart('health', 'right', `${healthGlyphs.unknown} unknown`);
  const excuse = selectExcuse(state);
  if (excuse) {
    const text = `${excuse.kind === 'muted' ? `${health}, ` : ''}${excuse.count} ${excuse.kind}`;
    return optionalPart('health', 'right', `${healthGlyphs[health]} ${text}`);
  }
  const apiError = getLoadError(state.kubernetesNodes);
  // This may only be a firewall in front of this computer, so the health stays, but it covers only the nodes.
  if (health === 'healthy' && apiError && apiError.kind !== 'permission') {
    return [
      ...optionalPart('health', 'right', `${healthGlyphs.healthy} healthy nodes`),
      ...optionalPart('unreached', 'right', 'Kubernetes not reached'),
    ];
  }
  if (health === 'healthy' && listTroubledApps(state).length > 0)
    return optionalPart('health', 'right', `${healthGlyphs.healthy} nodes healthy`);
  const counts = new Map<Health, number>();
  for (const node of selectNodes(state.nodes)) {
    const nodeHealth = selectNodeVerdict(state, node.address).health;
    counts.set(nodeHealth, (counts.get(nodeHealth) ?? 0) + 1);
  }
  const count = (kind: Health): string =>
    kind !== 'healthy' && counts.has(kind) ? `${healthGlyphs[kind]} ${counts.get(kind)}` : healthGlyphs[kind];
  const describe = (kind: Health): string => `${count(kind)} ${kind}`;
  const others = (['unhealthy', 'degraded', 'unknown'] as const).filter((kind) => kind !== health && counts.has(kind));
  const awaited = health === 'unknown' && !counts.has(health) ? describeUnknownPart(state) : null;
  return [
    ...(awaited
      ? optionalPart('health', 'right', `${count(health)} ${awaited}`, describe(health))
      : optionalPart('health', 'right', describe(health))),
    ...optionalPart('other health', 'right', others.map(describe).join('  ') || null, others.map(count).join('  ')),
  ];
}

/** Shows e.g. "through kim@host, 23 ms". An unreachable jump host gets a part with a higher priority. */
function jumpHostParts({ destination, state }: JumpHostConnection): HeaderPart[] {
  if (state.kind !== 'up') return optionalPart('link lost', 'right', '… jump host');
  const latency = state.roundTripMs === null ? '' : `, ${state.roundTripMs} ms`;
  return [{ kind: 'jump host', side: 'left', text: `through ${destination}`, latency }];
}

function appParts(state: ClusterState): readonly HeaderPart[] {
  const summary = summarizeApps(state);
  return summary ? optionalPart(summary.isTrouble ? 'app trouble' : 'apps', 'right', summary.text, summary.short) : [];
}

function limitedRolesText(roles: readonly string[] | null): string | null {
  if (roles === null || roles.includes('os:admin')) return null;
  return roles.length > 0 ? roles.join(', ') : 'no role';
}

function buildHeaderParts(state: ClusterState, isConnecting: boolean, health: Health): readonly HeaderPart[] {
  const count = state.nodes.ids.length;
  const name = getLastValue(state.clusterName) ?? state.context;
  const loss = selectLinkLoss(state);
  // After a loss, the notice gives the age on every page.
  const late = loss ? null : selectClusterDataAge(state);
  const expiry = describeExpiry(state.certificateNotAfter, state.clock);
  const endpoint = state.endpoint && `via ${state.endpoint}${selectIsVirtualEndpoint(state) ? ' (virtual)' : ''}`;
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
    ...(isConnecting
      ? optionalPart('health', 'right', 'connecting')
      : [...appParts(state), ...etcdParts(state), ...healthParts(state, health)]),
  ];
}

/** Returns the texts of the untruncated header: "homelab", "3 nodes", …, "● healthy". */
export function headerTexts(state: ClusterState): readonly string[] {
  return buildHeaderParts(state, false, selectClusterVerdict(state).health).map(
    ({ text, latency = '' }) => text + latency,
  );
}

export const selectHeader: (state: ClusterState) => HeaderContent = memoizeStable((state) => {
  const nodes = selectNodes(state.nodes);
  const { jump, answeredAt } = state;
  const isConnecting =
    nodes.length > 0 &&
    nodes.every(({ contact }) => ['unasked', 'waiting'].includes(contact.state)) &&
    Object.keys(answeredAt).length === 0 &&
    (jump === null || jump.state.kind === 'up');
  const health = selectLinkLoss(state) ? 'unknown' : selectClusterVerdict(state).health;
  return { isConnecting, health, parts: buildHeaderParts(state, isConnecting, health) };
});

export const separatorByHeaderSide: Readonly<Record<HeaderSide, string>> = { left: ' · ', right: '   ' };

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
  const shortest = parts.map((one) => ({ ...one, marks: one.marks?.slice(-1) ?? [] }));
  return [...shortest, ...parts].reduce((left, { kind, text, marks = [] }) => {
    const shown = texts.get(kind);
    if (!shown?.startsWith(text)) return left;
    const free = left + displayWidth(shown);
    const marked = marks.map((one) => `${text} ${one}`).find((one) => displayWidth(one) <= free) ?? shown;
    texts.set(kind, marked);
    return free - displayWidth(marked);
  }, freeWidth);
}

/** Adds the jump host's latency to `texts` if it fits, and returns the width left. */
function addLatency(parts: readonly HeaderPart[], texts: Map<HeaderPart['kind'], string>, freeWidth: number): number {
  const part = parts.find(({ latency }) => latency !== undefined);
  if (!part || !texts.has(part.kind) || freeWidth < latencyWidth) return freeWidth;
  texts.set(part.kind, part.text + truncate(part.latency ?? '', latencyWidth));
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
  const addPart = (one: HeaderPart): void => {
    const text = one.kind === 'name' ? truncate(one.text, minNameWidth) : one.text;
    if (one.isWarning && tryAdd(one, `${text} ${one.marks?.at(-1)}`)) return;
    if (tryAdd(one, text) || tryAdd(one, one.short ?? text)) return;
    if (one.kind === 'name' || one.kind === 'health') tryAdd(one, truncate(text, freeWidth));
  };
  for (const kind of partKindsByPriority) {
    if (kind === 'endpoint') freeWidth = addFittingSuffixes(parts, texts, addLatency(parts, texts, freeWidth));
    const one = parts.find((candidate) => candidate.kind === kind);
    // Without its jump host, an endpoint such as 127.0.0.1 would mislead.
    const isAlone = kind === 'endpoint' && !texts.has('jump host') && parts.some((part) => part.kind === 'jump host');
    if (one && !isAlone) addPart(one);
  }
  const name = parts.find(({ kind }) => kind === 'name')?.text ?? '';
  const shownName = texts.get('name') ?? '';
  if (shownName !== name) texts.set('name', truncate(name, displayWidth(shownName) + freeWidth));
  return parts.flatMap((one) => {
    const text = texts.get(one.kind);
    return text === undefined || text === '' ? [] : [{ ...one, text }];
  });
}
