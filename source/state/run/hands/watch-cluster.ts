import { type ClusterLook, disturbancesOf, lookOf } from '../../../domain/run/disturbances.ts';
import { mayBreakQuorum } from '../../../domain/run/etcd.ts';
import { staysAway } from '../../../domain/run/kinds.ts';
import { taskAt } from '../../../domain/run/turn.ts';
import type { RunState } from '../../../domain/run/types.ts';
import type { ClusterState } from '../../cluster.ts';
import { selectEtcd, selectNodes } from '../../selectors.ts';
import type { HandsOptions } from '../hands.ts';

type NodeLook = ClusterLook['nodes'][string];

const nothing: ClusterLook = { nodes: {}, voters: null };

/** What a look has not told is as it was told last. */
function filled(before: NodeLook | undefined, now: NodeLook): NodeLook {
  return {
    ...now,
    stage: now.stage ?? before?.stage ?? null,
    bootMarker: now.bootMarker ?? before?.bootMarker ?? null,
    cordoned: now.cordoned ?? before?.cordoned ?? null,
  };
}

/**
 * The baseline for the next look: what disturbs the run stays measured against what it was before, so that its reason
 * stands until it goes away; all else is measured against how it is now.
 *
 * @param atAddress - the node at work; null for none.
 */
function nextBaseline(baseline: ClusterLook, now: ClusterLook, atAddress: string | null): ClusterLook {
  const disturbs = (before: ClusterLook, after: ClusterLook): boolean =>
    disturbancesOf({ ...nothing, ...before }, { ...nothing, ...after }, atAddress).length > 0;
  const nodes = Object.entries(now.nodes).map(([address, node]) => {
    const before = baseline.nodes[address];
    const isDisturbed =
      before !== undefined &&
      disturbs({ ...nothing, nodes: { [address]: before } }, { ...nothing, nodes: { [address]: node } });
    return [address, isDisturbed ? before : filled(before, node)] as const;
  });
  const isQuorumDisturbed = disturbs({ ...nothing, voters: baseline.voters }, { ...nothing, voters: now.voters });
  return {
    nodes: Object.fromEntries(nodes),
    voters: isQuorumDisturbed ? baseline.voters : (now.voters ?? baseline.voters),
  };
}

/** The baseline with the current state of this node, because the run has finished with it. */
function withNode(baseline: ClusterLook, now: ClusterLook, address: string): ClusterLook {
  const node = now.nodes[address];
  return node ? { ...baseline, nodes: { ...baseline.nodes, [address]: node } } : baseline;
}

/** Changes that come one after another are looked at together. In ms. */
const gatherMs = 250;

/** After nobody could be asked, so long is waited until each has been asked again. In ms. */
const blindMs = 30_000;

/** True while nobody can be asked, as where the one endpoint is the node at work: that says nothing of the others. */
function isBlind({ nodes, trouble }: ClusterState): boolean {
  return trouble !== null || selectNodes(nodes).every(({ contact }) => contact.state !== 'answering');
}

/** The node that may do anything, because the run works on it; null for none. */
function addressAtWork({ phase, at, plan, action }: RunState): string | null {
  // A configuration on trial may cut the node off at any time.
  const isAtWork = phase === 'working' || phase === 'failed' || action === 'keep';
  return isAtWork ? (plan.nodes[at]?.address ?? null) : null;
}

/** Nodes that the run has shut down or wiped; their state does not matter. */
function awayByRun({ plan, nodes }: RunState): readonly string[] {
  const touched = plan.nodes.flatMap(({ address }, index) =>
    (nodes[index]?.starts ?? 0) > 0 ? [[address, staysAway(taskAt(plan, index))] as const] : [],
  );
  // Of several steps of a node, the last one counts.
  return [...new Map(touched)].flatMap(([address, isAway]) => (isAway ? [address] : []));
}

/** The boots before and after the steps of a node. */
function bootsByRun({ plan, nodes }: RunState, address: string): readonly (string | null)[] {
  const own = nodes.filter((_, index) => plan.nodes[index]?.address === address);
  return own.flatMap(({ before, seen }) => [before?.bootMarker ?? null, seen?.bootMarker ?? null]);
}

/**
 * Without what the run does on purpose: then as now, those that it took away are silent, and its own reboots are none, also where they
 * are heard of late.
 */
function asMeant(look: ClusterLook, run: RunState): ClusterLook {
  const away = awayByRun(run);
  const voters = mayBreakQuorum(run) ? null : look.voters;
  const nodes = Object.entries(look.nodes).map(([address, { bootMarker, ...node }]) => {
    const isOwnBoot = bootMarker !== null && bootsByRun(run, address).includes(bootMarker);
    const meant = { ...node, bootMarker: isOwnBoot ? 'of the run' : bootMarker };
    return [address, away.includes(address) ? { ...meant, isSilent: true, stage: null } : meant] as const;
  });
  return { ...look, nodes: Object.fromEntries(nodes), voters };
}

/**
 * Calls back with what disturbs the run, each reason once until it has gone away. What happens to the node at work is
 * none of it, nor that nobody can be asked meanwhile; after a pause that was continued, the user has taken the cluster as it is.
 *
 * @returns ends the watch.
 */
export function watchCluster(
  { cluster }: Pick<HandsOptions, 'cluster'>,
  current: () => RunState,
  onDisturbed: (reasons: readonly string[]) => void,
): () => void {
  const look = (): ClusterLook => {
    const state = cluster.getState();
    return asMeant(lookOf(selectNodes(state.nodes), selectEtcd(state)), current());
  };
  let baseline = look();
  let told: ReadonlySet<string> = new Set();
  let isPaused = current().phase === 'paused';
  let lastAtWork = addressAtWork(current());
  let timer: NodeJS.Timeout | null = null;
  let blindAt = Number.NEGATIVE_INFINITY;

  /** Time to wait, in ms, until what is seen of the others is to be believed. */
  function blindFor(): number {
    if (addressAtWork(current()) === null) return 0;
    if (isBlind(cluster.getState())) blindAt = Date.now();
    return Math.max(0, blindAt + blindMs - Date.now());
  }

  function judge(): void {
    const wait = blindFor();
    timer = wait > 0 ? setTimeout(judge, wait) : null;
    if (wait > 0) return;
    const now = look();
    const state = current();
    const atWork = addressAtWork(state);
    const isContinued = isPaused && state.phase !== 'paused';
    if (isContinued) baseline = now;
    else if (lastAtWork !== null && lastAtWork !== atWork) baseline = withNode(baseline, now, lastAtWork);
    isPaused = state.phase === 'paused';
    lastAtWork = atWork;
    baseline = asMeant(baseline, state);
    const reasons = disturbancesOf(baseline, now, atWork);
    baseline = nextBaseline(baseline, now, atWork);
    const fresh = reasons.filter((reason) => !told.has(reason));
    told = new Set(reasons);
    if (fresh.length > 0) onDisturbed(fresh);
  }

  const unsubscribe = cluster.subscribe((_, before) => {
    if (isBlind(before)) blindAt = Date.now();
    timer ??= setTimeout(judge, gatherMs);
  });
  return () => {
    unsubscribe();
    clearTimeout(timer ?? undefined);
  };
}
