import { minuteMs } from '../../base/duration.ts';
import { getLastList, getLastValue } from '../../base/loaded.ts';
import { maxStepDurationMs, type PastChange } from '../../cluster/history/history.ts';
import { getApiServerProblem } from '../../cluster/nodes/api-server.ts';
import { getNodeRole, isUnresponsive, type NodeRecord } from '../../cluster/nodes/node.ts';
import {
  type FindingName,
  findingRulesByName,
  hasTrait,
  isProblemFinding,
} from '../../cluster/status/finding-kinds.ts';
import { findSubjectName, isAbout } from '../../cluster/status/finding-subject.ts';
import { hasHealthCheckTimedOut, isConditionFlapping, listConditionSubjects } from '../../cluster/status/flaps.ts';
import {
  findAbsentSoleControlPlane,
  isOnlyMissingControlPlane,
  notReadyFindingKeys,
} from '../../cluster/status/planned-outage.ts';
import { getBootTime, hasFinishedStarting, maxBootDurationMs } from '../../cluster/status/transitions.ts';
import { asOfReading, type DiagnosedNode, hasJustBooted } from '../diagnosed-node.ts';
import { isWithinJoinTimeout } from '../etcd/etcd-member.ts';
import { type DoctorFinding, forEachNodeFinding, isPermanentFailure, toLocalClock } from '../finding.ts';
import { getTalosLogTime } from '../logs/talos-log.ts';
import { isGoingDown } from '../machine/machine.ts';
import { findHealthFlapping } from '../machine/service-loop.ts';
import { isLastingFlapping } from '../machine/services.ts';
import { isDownForRestart } from './history.ts';

/** A reason why a machine is not ready for a few minutes. Each one needs evidence and has a time limit. */
type NodeTransition = 'away' | 'going down' | 'booting' | 'joining' | 'reconfigured';

/** This is long enough for a drain followed by a run of the installer. */
const maxGoingDownMs = 15 * minuteMs;
/** The kubelet or a static pod restarts within this time. */
const maxComponentRestartMs = 2 * minuteMs;
/** Clock differences below this are not corrected (see clocks.ts), so times may be off by this much. */
const clockToleranceMs = 2 * minuteMs;

/** A time far in the future is rejected, because it would stay recent indefinitely. */
const isRecent = (at: number | null, ms: number, now: number): boolean =>
  at !== null && now - at < ms && at - now < clockToleranceMs;

/** A finding that is normal in one transition is also normal in all later ones in this list. */
const transitionOrder = ['reconfigured', 'joining', 'booting', 'going down'] as const;

function isNormalDuring(name: FindingName, transition: NodeTransition): boolean {
  if (transition === 'away') return name === 'not-responding';
  const { normalWhile } = findingRulesByName[name];
  return normalWhile !== undefined && transitionOrder.indexOf(normalWhile) <= transitionOrder.indexOf(transition);
}

function haveServicesRunFor({ facts }: NodeRecord, ms: number, now: number): boolean {
  const needed = getLastList(facts.services).filter(({ id }) => id === 'kubelet' || id === 'etcd');
  return needed.every(({ state, changedAt }) => state === 'Running' && !isRecent(changedAt, ms, now));
}

/** A few restarts are normal while the parts of a control plane wait for each other. */
const maxNormalRestarts = 4;

function hasPodFailed(name: string, { node, now, getReading }: DiagnosedNode, transition: NodeTransition): boolean {
  const pod = getLastValue(getReading('staticPods'))?.find(({ id }) => id.includes(`/${name}`));
  const { code = 0, ranMs = 0 } = pod?.lastExit ?? {};
  if (code !== 0 && ranMs < maxComponentRestartMs && (pod?.restarts ?? 0) > maxNormalRestarts) return true;
  const server = name === 'kube-apiserver' ? getApiServerProblem(node) : null;
  if (server?.kind === 'restarting') return true;
  if (server === null || server.kind === 'unread') return false;
  return transition === 'reconfigured'
    ? server.kind === 'stopped' && server.exitCode !== null
    : haveServicesRunFor(node, maxComponentRestartMs, now);
}

function isExpectedFinding(finding: DoctorFinding, diagnosed: DiagnosedNode, transition: NodeTransition): boolean {
  const { name } = finding;
  if (!isNormalDuring(name, transition) || isPermanentFailure(finding)) return false;
  const pod = name === 'static-pods' ? findSubjectName(finding, 'static pod') : null;
  return pod === null || !hasPodFailed(pod, diagnosed, transition);
}

/** An upgrade of Kubernetes restarts the kubelet and the static pods, and nothing else. */
function isJustReconfigured(diagnosed: DiagnosedNode, own: readonly DoctorFinding[], changes: readonly PastChange[]) {
  const { node, now, getReading } = diagnosed;
  const ours = changes.findLast(
    ({ node: of, kind, end }) => of === node.address && kind === 'configure' && end !== 'failed',
  );
  const at = Math.max(ours?.at ?? 0, toLocalClock(node, getLastValue(getReading('configurationAt'))) ?? 0);
  const restarted = own.filter(({ name }) => isNormalDuring(name, 'reconfigured'));
  const isCausedByChange = (finding: DoctorFinding): boolean =>
    isExpectedFinding(finding, diagnosed, 'reconfigured') &&
    (finding.name !== 'service' || isAbout(finding, 'service', 'kubelet')) &&
    (finding.since ?? at) > at - minuteMs;
  return isRecent(at, maxComponentRestartMs, now) && restarted.length > 0 && restarted.every(isCausedByChange);
}

/** Detects a planned restart that is still running, which the last stage read may not show yet. */
const isBeingRestarted = ({ node, now, isTakenDownByOther }: DiagnosedNode, changes: readonly PastChange[]): boolean =>
  isTakenDownByOther === true ||
  changes.some(
    ({ node: of, restarts, endedAt, at }) =>
      of === node.address &&
      restarts &&
      endedAt === null &&
      isRecent(at, maxGoingDownMs, now) &&
      at > (getBootTime(node) ?? 0),
  );

function isAwayForRestart(diagnosed: DiagnosedNode, changes: readonly PastChange[]): boolean {
  const { node, etcd } = diagnosed;
  // Without a quorum, every missing control plane is part of the cause.
  const isMissed = etcd.quorum?.held === false && getNodeRole(node) === 'controlplane';
  const isShutDown = getLastValue(node.facts.machineStatus)?.stage === 'shutting down';
  return !isMissed && !isShutDown && isDownForRestart(diagnosed, changes);
}

function detectTransition(
  diagnosed: DiagnosedNode,
  own: readonly DoctorFinding[],
  changes: readonly PastChange[],
): NodeTransition | null {
  const { node, now } = diagnosed;
  const { stage, changedAt } = getLastValue(node.facts.machineStatus) ?? {};
  if (own.some((finding) => finding.name === 'reboots' && isPermanentFailure(finding))) return null;
  if (isUnresponsive(node)) return isAwayForRestart(diagnosed, changes) ? 'away' : null;
  const isEnding = stage === 'rebooting' || stage === 'upgrading';
  // Neither a recent boot nor a new configuration explains a shutdown or a reset.
  const isLeaving = isGoingDown(node) && !isEnding;
  if (!isLeaving && isRecent(getBootTime(node), maxBootDurationMs, now)) return 'booting';
  // The stage's timestamp is reset whenever a condition changes, so the services' times are checked too.
  const hangs = ({ name, since }: DoctorFinding): boolean =>
    name === 'stuck' || (name === 'service' && now - (since ?? now) > maxGoingDownMs);
  const isInTime = isEnding
    ? isRecent(toLocalClock(node, changedAt), maxGoingDownMs, now)
    : isBeingRestarted(diagnosed, changes);
  if (isInTime && !own.some(hangs)) return 'going down';
  if (isGoingDown(node)) return null;
  const joins = (finding: DoctorFinding): boolean =>
    finding.name === 'etcd-join' &&
    finding.since != null &&
    !isPermanentFailure(finding) &&
    isWithinJoinTimeout(finding, now);
  if (own.some(joins)) return 'joining';
  return isJustReconfigured(diagnosed, own, changes) ? 'reconfigured' : null;
}

/** A healthy machine has its time and its volumes this soon after the boot. */
const earlyBootMs = 2 * minuteMs;

const isEarlyWait = ({ name, key, severity }: DoctorFinding): boolean =>
  key === 'clock:sync' || (name === 'volume' && severity === 'warning');

/** What was normal when it was read does not become a problem as the reading ages. */
function wasNormalWhenRead(
  finding: DoctorFinding,
  nodes: ReadonlyMap<string | null, DiagnosedNode>,
  changes: readonly PastChange[],
): boolean {
  const { source } = finding;
  const diagnosed = nodes.get(finding.node);
  if (!source?.isUndated || !diagnosed || diagnosed.isGivenUp) return false;
  const then = asOfReading(diagnosed, diagnosed.getReading(source.reading));
  if (isEarlyWait(finding)) return isRecent(getBootTime(then.node), earlyBootMs, then.now);
  if (then.now === diagnosed.now) return false;
  const peers = (finding.concerns ?? []).flatMap((address) => nodes.get(address) ?? []);
  if (peers.length > 0 && peers.every(({ node }) => hasJustBooted({ node, now: then.now }))) return true;
  const transition = detectTransition(then, [finding], changes);
  // While a transition lasts, all findings of the node decide together.
  const hasEnded = transition !== detectTransition(diagnosed, [finding], changes);
  return transition !== null && hasEnded && isExpectedFinding(finding, then, transition);
}

/** Every node logs failed requests while the control plane behind the endpoint restarts. */
function isEchoOfRestart(
  { key, node, since }: DoctorFinding,
  nodes: ReadonlyMap<string | null, DiagnosedNode>,
  isTransitioning: (address: string) => boolean,
): boolean {
  const diagnosed = nodes.get(node);
  if (key !== 'api-access' || !diagnosed) return false;
  const readAt = getTalosLogTime(diagnosed);
  if (!isRecent(since ?? null, maxGoingDownMs, readAt)) return false;
  return [...nodes.values()]
    .filter((peer) => getNodeRole(peer.node) === 'controlplane' && !peer.isGivenUp)
    .some((peer) => isTransitioning(peer.node.address) || hasJustBooted({ node: peer.node, now: readAt }));
}

const isEffectOfAbsentControlPlane = ({ name, key }: DoctorFinding): boolean =>
  name === 'not-responding' || (name !== 'cni' && notReadyFindingKeys.includes(key));

/** Returns the addresses of the workers that lack nothing but the only control plane, while that is restarted on purpose. */
function listWaitingForSoleControlPlane(
  diagnosedNodes: readonly DiagnosedNode[],
  changes: readonly PastChange[],
  isTransitioning: (address: string) => boolean,
): ReadonlySet<string | null> {
  const nodes = diagnosedNodes.map(({ node }) => node);
  const sole = findAbsentSoleControlPlane(nodes);
  const now = diagnosedNodes[0]?.now ?? 0;
  const isOurs = ({ node, restarts, end, at, endedAt }: PastChange): boolean =>
    node === sole?.address &&
    restarts &&
    end !== 'failed' &&
    (endedAt === null ? isRecent(at, maxStepDurationMs, now) : isRecent(endedAt, maxBootDurationMs, now));
  const isPlanned =
    changes.some(isOurs) || diagnosedNodes.some((diagnosed) => diagnosed.node === sole && diagnosed.isTakenDownByOther);
  if (!sole || !isTransitioning(sole.address) || !isPlanned) return new Set();
  const waiting = nodes.filter((node) => node !== sole && isOnlyMissingControlPlane(node, nodes));
  return new Set(waiting.map(({ address }) => address));
}

interface TransientFindings {
  /** The machines that are known to be starting or restarting. */
  readonly starting: readonly NodeRecord[];
  /** Those of them that are not ready yet, or have a problem that only their start excuses. */
  readonly unsettled: readonly NodeRecord[];
  /** The findings that those starts do not explain. */
  readonly findings: readonly DoctorFinding[];
}

/** A finding about a lost quorum is always kept. */
export function withoutTransientFindings(
  findings: readonly DoctorFinding[],
  {
    diagnosedNodes,
    changes,
  }: { readonly diagnosedNodes: readonly DiagnosedNode[]; readonly changes: readonly PastChange[] },
): TransientFindings {
  const byNode = Map.groupBy(findings.filter(isProblemFinding), ({ node }) => node);
  const transitioning = new Map(
    diagnosedNodes.flatMap((diagnosed) => {
      const { address } = diagnosed.node;
      const transition = diagnosed.isGivenUp ? null : detectTransition(diagnosed, byNode.get(address) ?? [], changes);
      return transition === null ? [] : [[address, { diagnosedNode: diagnosed, transition }] as const];
    }),
  );
  const isTransitioning = (address: string): boolean => transitioning.has(address);
  const silent = diagnosedNodes.filter(({ node }) => isUnresponsive(node)).map(({ node }) => node.address);
  const waiting = listWaitingForSoleControlPlane(diagnosedNodes, changes, isTransitioning);
  const byAddress = new Map(diagnosedNodes.map((diagnosed) => [diagnosed.node.address, diagnosed]));
  function isExplained(finding: DoctorFinding): boolean {
    const { name, node, severity, concerns = [] } = finding;
    // The endpoint may be the machine that restarts.
    if (name === 'access')
      return (
        silent.length > 0 && silent.every((nodeAddress) => isTransitioning(nodeAddress) || waiting.has(nodeAddress))
      );
    const own = node === null ? undefined : transitioning.get(node);
    if (own && isExpectedFinding(finding, own.diagnosedNode, own.transition)) return true;
    if (!hasTrait(name, 'indirect') || concerns.length === 0 || isPermanentFailure(finding)) return false;
    // One restarting machine explains the warning, as a virtual IP stays with it while its API server restarts.
    return name === 'api-down' && severity === 'warning'
      ? concerns.some(isTransitioning)
      : concerns.every(isTransitioning);
  }
  const left = findings.filter(
    (finding) =>
      !isExplained(finding) &&
      !isEchoOfRestart(finding, byAddress, isTransitioning) &&
      !wasNormalWhenRead(finding, byAddress, changes) &&
      !(waiting.has(finding.node) && isEffectOfAbsentControlPlane(finding)),
  );
  const endsGrace = (finding: DoctorFinding): boolean =>
    finding.name === 'task' ||
    (finding.name === 'controller' && isProblemFinding(finding)) ||
    isPermanentFailure(finding);
  const failed = new Set(left.filter(endsGrace).map(({ node }) => node));
  const starting = [...transitioning.values()]
    .map(({ diagnosedNode }) => diagnosedNode.node)
    .filter(({ address }) => !failed.has(address));
  const isExcused = ({ address }: NodeRecord): boolean =>
    (byNode.get(address) ?? []).some((finding) => !left.includes(finding));
  return {
    starting,
    unsettled: starting.filter((node) => !hasFinishedStarting(node) || isExcused(node)),
    findings: left,
  };
}

/** On overloaded machines, checks passed again within 20 s. */
const maxFlapMs = 30_000;

/** Whether the service's check has only just timed out, or has only just passed again. */
function isFreshFlap(id: string, diagnosed: DiagnosedNode, mayBeOver: boolean): boolean {
  const { node, now, etcd } = diagnosed;
  const service = getLastList(node.facts.services).find((talosService) => talosService.id === id);
  if (!service || (id === 'etcd' && !etcd.members?.every(({ healthy }) => healthy))) return false;
  const earlier = findHealthFlapping(service, diagnosed);
  if (now - (service.changedAt ?? 0) >= maxFlapMs || (earlier && isLastingFlapping(earlier))) return false;
  return hasHealthCheckTimedOut(service) || (mayBeOver && service.health === 'OK');
}

function isFreshTimeout({ subject, severity }: DoctorFinding, diagnosed: DiagnosedNode): boolean {
  const { node } = diagnosed;
  if (severity !== 'warning') return false;
  if (subject?.kind === 'service') return isFreshFlap(subject.name, diagnosed, false);
  const unmet = getLastValue(node.facts.machineStatus)?.unmetConditions.find(({ name }) => name === 'services');
  if (!isAbout({ subject }, 'condition', 'services') || !unmet || !isConditionFlapping(unmet, node)) return false;
  return listConditionSubjects(unmet).every((id) => isFreshFlap(id, diagnosed, true));
}

/** The doctor's own reads can make the health checks of a weak machine time out. */
export const withFreshTimeoutsAsNotices = forEachNodeFinding((finding, diagnosed) => {
  if (!isFreshTimeout(finding, diagnosed)) return finding;
  const { steps: _steps, ...rest } = finding;
  const next = 'The problem began seconds ago, and the machine may only be busy. Check again in a minute.';
  return { ...rest, severity: 'notice', next };
});
