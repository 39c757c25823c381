import { getApiServerProblem } from '../api-server.ts';
import { minuteMs } from '../duration.ts';
import { type FindingName, findingKinds, isProblem } from '../finding-kinds.ts';
import type { PastChange } from '../history.ts';
import { lastValue } from '../loaded.ts';
import { isSilent, type NodeRecord, roleOfNode } from '../node.ts';
import { bootedAt, freshBoot } from '../on-the-way.ts';
import { joinsInTime } from './etcd-member.ts';
import { type DoctorFinding, isFailure, toOurClock } from './finding.ts';
import { isAwayToRestart } from './history.ts';
import type { DiagnosedNode } from './patient.ts';

/** A reason why a machine is not ready for a few minutes. Each one needs evidence and has a time limit. */
type Transition = 'away' | 'going down' | 'booting' | 'joining' | 'reconfigured';

/** This allows for a drain followed by the installer. */
const goesDownMs = 15 * minuteMs;
/** The kubelet or a static pod restarts within this time. */
const restartsMs = 2 * minuteMs;
/** Smaller differences between clocks are not corrected (clocks.ts). */
const clockErrorMs = 2 * minuteMs;

/** A time far in the future is rejected, because it would stay recent indefinitely. */
const isWithin = (at: number | null, ms: number, now: number): boolean =>
  at !== null && now - at < ms && at - now < clockErrorMs;

/** A finding that is normal in one transition is also normal in all later ones in this list. */
const transitions = ['reconfigured', 'joining', 'booting', 'going down'] as const;

function isNormal(name: FindingName, transition: Transition): boolean {
  if (transition === 'away') return name === 'not-responding';
  const { normalWhile } = findingKinds[name];
  return normalWhile !== undefined && transitions.indexOf(normalWhile) <= transitions.indexOf(transition);
}

/** These findings appear elsewhere, but are really about the machines in their `concerns`. */
const aboutOthers: readonly FindingName[] = ['kubespan', 'virtual-ip', 'data-degraded', 'unknown', 'api-down'];

function isUpFor({ facts }: NodeRecord, ms: number, now: number): boolean {
  const needed = (lastValue(facts.services) ?? []).filter(({ id }) => id === 'kubelet' || id === 'etcd');
  return needed.every(({ state, changedAt }) => state === 'Running' && !isWithin(changedAt, ms, now));
}

/** A few restarts are normal while the parts of a control plane wait for each other. */
const maxNormalRestarts = 4;

function hasPodFailed(
  { key }: DoctorFinding,
  { node, now, getDetail }: DiagnosedNode,
  transition: Transition,
): boolean {
  const name = key.replace('static-pod:', '');
  const pod = lastValue(getDetail('staticPods'))?.find(({ id }) => id.includes(`/${name}`));
  const { code = 0, ranMs = 0 } = pod?.lastExit ?? {};
  if (code !== 0 && ranMs < restartsMs && (pod?.restarts ?? 0) > maxNormalRestarts) return true;
  const server = name === 'kube-apiserver' ? getApiServerProblem(node) : null;
  if (server?.kind === 'restarting') return true;
  if (server === null || server.kind === 'unread') return false;
  return transition === 'reconfigured'
    ? server.kind === 'stopped' && server.exitCode !== null
    : isUpFor(node, restartsMs, now);
}

function isExpected(finding: DoctorFinding, diagnosed: DiagnosedNode, transition: Transition): boolean {
  const { name, key } = finding;
  if (!isNormal(name, transition) || isFailure(finding)) return false;
  return name !== 'static-pods' || !key.includes(':') || !hasPodFailed(finding, diagnosed, transition);
}

/** An upgrade of Kubernetes restarts the kubelet and the static pods, and nothing else. */
function isReconfigured(diagnosed: DiagnosedNode, own: readonly DoctorFinding[], changes: readonly PastChange[]) {
  const { node, now, getDetail } = diagnosed;
  const ours = changes.findLast(
    ({ node: of, kind, end }) => of === node.address && kind === 'configure' && end !== 'failed',
  );
  const at = Math.max(ours?.at ?? 0, toOurClock(node, lastValue(getDetail('configurationAt'))) ?? 0);
  const restarted = own.filter(({ name }) => isNormal(name, 'reconfigured'));
  const isOfChange = (one: DoctorFinding): boolean =>
    isExpected(one, diagnosed, 'reconfigured') &&
    (one.name !== 'service' || one.key === 'service:kubelet') &&
    (one.since ?? at) > at - minuteMs;
  return isWithin(at, restartsMs, now) && restarted.length > 0 && restarted.every(isOfChange);
}

/** The stage may have been read just before our own command, which is still running, took the machine down. */
const isBeingRestarted = ({ node, now }: DiagnosedNode, changes: readonly PastChange[]): boolean =>
  changes.some(
    ({ node: of, restarts, endedAt, at }) =>
      of === node.address &&
      restarts &&
      endedAt === null &&
      isWithin(at, goesDownMs, now) &&
      at > (bootedAt(node) ?? 0),
  );

function detectTransition(
  diagnosed: DiagnosedNode,
  own: readonly DoctorFinding[],
  changes: readonly PastChange[],
): Transition | null {
  const { node, now, etcd } = diagnosed;
  const { stage, changedAt } = lastValue(node.facts.machineStatus) ?? {};
  if (own.some((one) => one.name === 'reboots' && isFailure(one))) return null;
  if (isSilent(node)) {
    // Without a quorum, every missing control plane is part of the cause.
    const isMissed = etcd.quorum?.held === false && roleOfNode(node) === 'controlplane';
    return !isMissed && stage !== 'shutting down' && isAwayToRestart(diagnosed, changes) ? 'away' : null;
  }
  if (isWithin(bootedAt(node), freshBoot, now)) return 'booting';
  // The stage's timestamp is reset whenever a condition changes, so the services' times are checked too.
  const hangs = ({ name, since }: DoctorFinding): boolean =>
    name === 'stuck' || (name === 'service' && now - (since ?? now) > goesDownMs);
  const isEnding = stage === 'rebooting' || stage === 'upgrading';
  const isInTime = isEnding
    ? isWithin(toOurClock(node, changedAt), goesDownMs, now)
    : isBeingRestarted(diagnosed, changes);
  if (isInTime && !own.some(hangs)) return 'going down';
  if (isEnding) return null;
  const joins = (one: DoctorFinding): boolean =>
    one.name === 'etcd-join' && one.since != null && !isFailure(one) && joinsInTime(one, now);
  if (own.some(joins)) return 'joining';
  return isReconfigured(diagnosed, own, changes) ? 'reconfigured' : null;
}

/**
 * Returns the machines that are known to be starting or restarting, and the findings that this does not explain. A lost
 * quorum is always kept.
 */
export function withoutStarts(
  findings: readonly DoctorFinding[],
  diagnosedNodes: readonly DiagnosedNode[],
  changes: readonly PastChange[],
): { readonly starting: readonly NodeRecord[]; readonly left: readonly DoctorFinding[] } {
  const byNode = Map.groupBy(findings.filter(isProblem), ({ node }) => node);
  const moving = new Map(
    diagnosedNodes.flatMap((diagnosed) => {
      const { address } = diagnosed.node;
      const transition = detectTransition(diagnosed, byNode.get(address) ?? [], changes);
      return transition === null ? [] : [[address, { diagnosedNode: diagnosed, transition }] as const];
    }),
  );
  const isMoving = (address: string): boolean => moving.has(address);
  const silent = diagnosedNodes.filter(({ node }) => isSilent(node)).map(({ node }) => node.address);
  function isExplained(finding: DoctorFinding): boolean {
    const { name, node, gravity, concerns = [] } = finding;
    // The endpoint may be the machine that restarts.
    if (name === 'access') return silent.length > 0 && silent.every(isMoving);
    const own = node === null ? undefined : moving.get(node);
    if (own && isExpected(finding, own.diagnosedNode, own.transition)) return true;
    if (!aboutOthers.includes(name) || concerns.length === 0 || isFailure(finding)) return false;
    // A virtual IP stays on a control plane whose API server restarts.
    return name === 'api-down' && gravity === 'warning' ? concerns.some(isMoving) : concerns.every(isMoving);
  }
  const left = findings.filter((one) => !isExplained(one));
  const failed = new Set(left.filter((one) => one.name === 'task' || isFailure(one)).map(({ node }) => node));
  const starting = [...moving.values()].map(({ diagnosedNode }) => diagnosedNode.node);
  return { starting: starting.filter(({ address }) => !failed.has(address)), left };
}
