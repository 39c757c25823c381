import type { EtcdSummary } from '../../cluster/etcd/etcd.ts';
import { isEtcdMemberLost, listNodesGoingDown, type NodeTakenDown } from '../../power/going-down.ts';
import type { PowerOverride, PowerTask } from '../../power/types.ts';
import { findLastApiServerBlocker } from '../../preflight/api-servers.ts';
import { describeNonVoters } from '../../preflight/check-etcd.ts';
import { etcdUnknownFindingKey, findEtcdBlockers } from '../../preflight/etcd.ts';
import type { PlanInput } from '../../preflight/plan.ts';
import type { ApiServerStatus } from '../../preflight/survey.ts';
import { infoByAction, isPowerTask } from '../kinds.ts';
import type { ProgressStepName, ReportedProgress } from '../machine/progress.ts';
import { getTaskAt } from '../machine/transitions.ts';
import type { RunPlanNode, RunState, RunTask } from '../types.ts';
import { getActiveOverrides } from './overrides.ts';

/**
 * When talosctl can be stopped without the node going down. `later` means after the installer, during the drain. `no`
 * means that the node continues without talosctl or has already been told to reboot.
 */
type StopOpportunity = 'now' | 'later' | 'no';

/**
 * @param progress - as reported by the running talosctl, or null if it is unknown
 * @param isEmpty - true if the run has already drained the node, so talosctl's drain takes no time
 */
export function getStopOpportunity(progress: ReportedProgress | null, isEmpty = false): StopOpportunity {
  if (progress === null) return 'later';
  const getStepState = (name: ProgressStepName) => progress.steps.find((step) => step.name === name)?.state;
  if (progress.generation !== 'client-driven' || getStepState('reboot') !== 'waiting') return 'no';
  const isDrained = getStepState('drain') !== undefined && !isEmpty;
  // Without a drain the reboot follows immediately, and the installer continues without talosctl.
  return getStepState('install') === 'running' && isDrained ? 'later' : 'now';
}

/** For etcd, an upgrade is the same as a reboot. */
const toPowerTask = (task: RunTask): PowerTask =>
  isPowerTask(task) ? task : { kind: 'reboot', mode: 'default', drain: true };

const getTaskOverrides = (task: RunTask): readonly PowerOverride[] => (isPowerTask(task) ? task.overrides : []);

export const isQuorumLossAccepted = ({ plan, at }: RunState): boolean =>
  plan.nodes.some(
    (_, index) => index <= at && getTaskOverrides(getTaskAt(plan, index)).some(({ check }) => check === 'quorum'),
  );

/** Lists the other nodes that the run powered off or wiped and whose etcd member has not recovered. */
export function listNodesTakenDown({ plan, nodes, at }: RunState, etcd: EtcdSummary): readonly NodeTakenDown[] {
  const gone = plan.nodes.flatMap(({ address }, index): readonly NodeTakenDown[] => {
    const own = nodes[index];
    const hadItsTurn = own?.state === 'done' || own?.state === 'skipped';
    const isDown = isEtcdMemberLost(toPowerTask(getTaskAt(plan, index))) && address !== plan.nodes[at]?.address;
    if (!own || !isDown || !hadItsTurn || own.starts === 0 || own.condition === 'untouched') return [];
    const memberId = own.before?.memberId ?? null;
    const isBack = etcd.members?.some(
      (member) => member.healthy && (member.id === memberId || member.address === address),
    );
    return isBack ? [] : [{ address, memberId }];
  });
  return gone.filter((takenDown, index) => gone.findIndex(({ address }) => address === takenDown.address) === index);
}

/** Matches only the override of an unknown etcd state. After overriding one member, the others are still read. */
const isEtcdUnknownOverride = ({ check, key = etcdUnknownFindingKey }: PowerOverride): boolean =>
  check === 'etcd' && key === etcdUnknownFindingKey;

/**
 * The etcd member list is read right before each node, unless the user overrode the quorum check for this node or one
 * that the run took down. Without quorum, no member can return the list.
 */
export function isMemberListRequired(run: RunState, { address }: RunPlanNode, etcd: EtcdSummary): boolean {
  const gone = listNodesTakenDown(run, etcd).map((takenDown) => takenDown.address);
  return !getTaskOverrides(getTaskAt(run.plan, run.at)).some(
    (override) =>
      (override.address === address && (override.check === 'quorum' || isEtcdUnknownOverride(override))) ||
      (override.check === 'quorum' && override.address !== null && gone.includes(override.address)),
  );
}

/** How many of the other members were asked for their status just now, and how many gave it. */
export interface MemberResponses {
  readonly asked: number;
  readonly received: number;
}

/** Explains why etcd would lose quorum without this node, or returns null. `input` must have fresh members. */
export function findQuorumBlocker(
  run: RunState,
  { address, name }: RunPlanNode,
  input: PlanInput,
  { asked, received }: MemberResponses,
): string | null {
  const record = input.nodes.find((node) => node.address === address);
  if (!record) return `${name} is not a node of this cluster anymore`;
  const task = getTaskAt(run.plan, run.at);
  const [target] = listNodesGoingDown(input, toPowerTask(task), [record], listNodesTakenDown(run, input.etcd));
  if (!target) return null;
  const { unknown, breaks } = findEtcdBlockers(input.etcd, target.loss);
  const silent = (input.etcd.members ?? []).filter((member) => !member.healthy && member.address !== address);
  const causes = [
    ...silent.map((member) => `${member.name} ${member.reason ?? 'is not healthy'}`),
    ...describeNonVoters(input, address),
  ].join(', ');
  if (breaks !== null && causes !== '') return `${causes}, so ${breaks}`;
  if (breaks !== null || target.loss.role === 'worker') return breaks;
  // An unknown state blocks only an upgrade. Other tasks show it as a warning before the confirmation.
  if (unknown !== null && task.kind === 'upgrade') return unknown;
  // The user has confirmed with members that responded, so their silence is news, whatever the task.
  return asked > 0 && received === 0
    ? `no other etcd member responds, so etcd may have no quorum without ${name}`
    : null;
}

/** A Kubernetes upgrade is not covered here because it has its own rule. */
export function isStepStoppingApiServer({ action, nodes, at }: RunState, { role }: RunPlanNode): boolean {
  const isRestarted = action === 'apply' && nodes[at]?.before?.configuration?.pods?.includes('control plane');
  return role !== 'worker' && (infoByAction[action].takesDown || isRestarted === true);
}

/** Explains why the Kubernetes API would stop with this node. Returns null if the user has accepted that. */
export function findApiServerBlocker(
  run: RunState,
  node: RunPlanNode,
  etcd: EtcdSummary,
  servers: readonly ApiServerStatus[],
): string | null {
  const isOverridden = getActiveOverrides(run.plan).some(
    ({ check, address }) => check === 'api-servers' && address === node.address,
  );
  // A user who accepts losing quorum also accepts losing the API.
  if (isOverridden || !isMemberListRequired(run, node, etcd)) return null;
  return findLastApiServerBlocker(servers, {
    ...node,
    gone: listNodesTakenDown(run, etcd).map(({ address }) => address),
  });
}

/**
 * While talosctl runs, a lost member stops it within 45 s: two pauses of 5 s, and 35 s of reading. The `first` round
 * reads all members together, and then the missing ones apart. The `second` confirms what that has found.
 */
export type QuorumRound = 'first' | 'second';

const quorumReadingMs = 35_000;
const secondRoundMs = 15_000;
export const memberTimeoutMs = 8000;

/** Slow members get all the time in the first round. @param patienceMs - how long their reads may take elsewhere */
export function getQuorumTimeouts(round: QuorumRound, patienceMs: number): { together: number | null; apart: number } {
  if (round === 'second') return { together: null, apart: secondRoundMs };
  return patienceMs > memberTimeoutMs
    ? { together: secondRoundMs, apart: quorumReadingMs - secondRoundMs }
    : { together: memberTimeoutMs, apart: memberTimeoutMs };
}

/** Returns null if talosctl must be stopped. */
export function getNextQuorumRound(round: QuorumRound, isAtRisk: boolean, tookMs: number): QuorumRound | null {
  if (!isAtRisk) return 'first';
  return round === 'first' && tookMs + secondRoundMs <= quorumReadingMs ? 'second' : null;
}
