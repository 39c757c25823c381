import { formatNameList, pluralize } from '../../base/count-text.ts';
import type { Failure } from '../../base/failure.ts';
import { getLastValue, getLoadError } from '../../base/loaded.ts';
import { nodeName } from '../../cluster/nodes/node.ts';
import type { StoppingControlPlane } from '../../preflight/api-servers.ts';
import { canRunDrain } from '../../preflight/drain-mode.ts';
import { findEtcdBlockers } from '../../preflight/etcd.ts';
import { listRefusedEvictions, talosRefusalText } from '../../preflight/evictions.ts';
import { makeFinding, makeWarning, warnAbout } from '../../preflight/finding.ts';
import { checkUnmovablePods, filterNodesWithFinding, getKubernetesNodeName } from '../../preflight/kubernetes-state.ts';
import type { PlanInput } from '../../preflight/plan.ts';
import { listStoppablePods, makeStopPodBlocker, type StoppablePod } from '../../preflight/stop-pods.ts';
import type { Finding, KubernetesReport } from '../../preflight/survey.ts';
import { findPermissionBlocker } from '../../talos/roles.ts';
import { isMemberLeftBehind } from '../after-reset.ts';
import { isRebootFree, isStoppingApiServer, stagedRebootTask } from '../apply.ts';
import {
  decideDrain,
  findAlarmBlocker,
  isEtcdMemberLost,
  isSelfDraining,
  type NodeGoingDown,
  type NodeTakenDown,
} from '../going-down.ts';
import { isDrainedForKubelet } from '../outages.ts';
import { isEphemeralWiped, isSystemDiskWiped, type PowerRequest, type PowerTask } from '../types.ts';

/** Turns a warning from the quorum rule into a finding that is worded for this task. */
export function buildQuorumWarnings(
  input: PlanInput,
  task: PowerTask,
  { record: { address }, endsCluster, wipesEtcd }: NodeGoingDown,
  warning: string,
): readonly Finding[] {
  if (isRebootFree(input, task, address)) return [];
  const isWipedOut = endsCluster && wipesEtcd;
  const reason = isWipedOut ? 'the only etcd member, so all etcd data is permanently lost' : warning;
  return warnAbout(address, isWipedOut ? 'etcd-lost' : 'no-spare-member', reason, null);
}

/** Cases without a quorum are skipped, because no API server works then and the etcd checks report that. */
export function listStoppingApiServers(
  input: PlanInput,
  task: PowerTask,
  going: readonly NodeGoingDown[],
  gone: readonly NodeTakenDown[],
): readonly StoppingControlPlane[] {
  return going.flatMap((leaving, index) => {
    if (!isStoppingApiServer(input, task, leaving) || input.etcd.memberCount === 1) return [];
    const { unknown, breaks } = findEtcdBlockers(input.etcd, leaving.loss);
    if (unknown !== null || breaks !== null) return [];
    const earlier = isEtcdMemberLost(task) ? going.slice(0, index).map(({ record }) => record) : [];
    const addresses = [...gone, ...earlier].map(({ address }) => address);
    return [{ address: leaving.record.address, name: leaving.name, gone: addresses }];
  });
}

interface DrainTerms {
  /** What follows an eviction that is still refused. */
  readonly end: string;
  readonly stoppable: readonly StoppablePod[];
}

const timeoutTerms: DrainTerms = { end: 'the drain waits and then times out', stoppable: [] };

/** Only talos-tui's own drain can stop a pod instead. A reset would wipe its data, and the plan of an apply has no override. */
function getDrainTerms(report: KubernetesReport, request: PowerRequest, own: string): DrainTerms {
  const { task, addresses, isDrainLeftToTalos } = request;
  if (isSelfDraining(task) && (isDrainLeftToTalos || !canRunDrain(report, own, addresses.length)))
    return { end: talosRefusalText, stoppable: [] };
  const canStop = task.kind === 'shutdown' || (task.kind === 'reboot' && task !== stagedRebootTask);
  return {
    end: isSelfDraining(task) ? 'the drain waits, and then the run stops and asks' : timeoutTerms.end,
    stoppable: canStop ? listStoppablePods(report, own) : [],
  };
}

/** Reports what would block the eviction of the node's pods during a drain. */
function checkDrainBlockers(
  report: KubernetesReport,
  { end, stoppable }: DrainTerms,
  { record: { address }, name }: NodeGoingDown,
  own: string,
): readonly Finding[] {
  const first = listRefusedEvictions(report, own).find(
    ({ pod }) => !stoppable.some((stoppablePod) => stoppablePod.pod === pod),
  );
  const reason = `disruption budget ${first?.budget} blocks the eviction of ${first?.pod} from ${name}: ${end}`;
  return [
    ...stoppable.map((pod) => makeStopPodBlocker(pod, { name, address })),
    ...(first ? warnAbout(address, `budget/${first.budget}`, reason, first.remedy) : []),
    ...checkUnmovablePods(report, { name, address, kubernetes: own }),
  ];
}

/** Reports what would block the drain before a kubelet upgrade, during which the node stays up. */
export function checkKubeletDrain(input: PlanInput, task: PowerTask, going: NodeGoingDown): readonly Finding[] {
  const report = getLastValue(input.survey.cluster.kubernetes);
  if (!report || !isDrainedForKubelet(input, task, going)) return [];
  return checkDrainBlockers(
    report,
    timeoutTerms,
    going,
    getKubernetesNodeName(input, { ...going, address: going.record.address }),
  );
}

/** Only os:admin may fetch the kubeconfig, so for other roles this failure is shown instead of the actual error. */
function getKubeconfigDenial(input: PlanInput): Failure | null {
  const message = findPermissionBlocker(input, 'kubeconfig');
  return message === null ? null : { kind: 'permission', message, hint: 'use a talosconfig with os:admin' };
}

/** A control plane's reboot can raise etcd's quota. A worker's cannot, so it waits until its pods can move. */
function checkSkippedDrain(input: PlanInput, { record, name, loss }: NodeGoingDown, why: string): readonly Finding[] {
  const { address } = record;
  if (loss.role !== 'worker' || why !== findAlarmBlocker(input))
    return warnAbout(address, 'undrained', `${name} is not drained: ${why}`, null);
  const remedy = 'free space in etcd first, or go without the drain';
  return [makeFinding('blocked', `${name} cannot be drained: ${why}`, remedy, { address })];
}

/** Reports what happens to the node's pods, and what could not be checked. */
export function checkPodImpact(input: PlanInput, request: PowerRequest, going: NodeGoingDown): readonly Finding[] {
  const task = request.task.kind === 'apply' ? stagedRebootTask : request.task;
  const { record, name } = going;
  const warn = (topic: string, reason: string) => warnAbout(record.address, topic, reason, null);
  const drain = decideDrain(input, task, going);
  const kubernetes = input.survey.cluster.kubernetes;
  const report = getLastValue(kubernetes);
  const own = getLastValue(record.facts.kubernetes)?.name ?? nodeName(record);
  const pods = report?.evictable[own] ?? 0;
  const error = getLoadError(kubernetes);
  const stopping = `${pluralize(pods, 'pod')} on ${name} ${pods === 1 ? 'stops' : 'stop'}`;
  const denied = getKubeconfigDenial(input);
  const terms = report && getDrainTerms(report, request, own);
  return [
    ...(drain.blocker === null ? [] : checkSkippedDrain(input, going, drain.blocker)),
    ...(!drain.isDrained && pods > 0
      ? warn('undrained-pods', `${stopping} with it, and disruption budgets are ignored`)
      : []),
    ...(drain.isDrained && report && terms ? checkDrainBlockers(report, terms, going, own) : []),
    ...(error && drain.blocker === null
      ? [buildApiUnreachableFinding(task, going, denied ?? error, drain.isDrained)]
      : []),
  ];
}

/**
 * The node may still reach the Kubernetes API even if we cannot. If it cannot either, Talos continues a reset, and
 * powers off at once in a shutdown (`StoreShutdownEmergency`).
 */
function buildApiUnreachableFinding(
  task: PowerTask,
  { record: { address }, name }: NodeGoingDown,
  { kind, message, hint }: Failure,
  isDrained: boolean,
): Finding {
  const reason = `could not check the pods on ${name}: ${message}`;
  if (!isDrained || !isSelfDraining(task) || kind === 'permission') {
    return makeWarning('pods-unknown', reason, hint, { address });
  }
  const isShutdown = task.kind === 'shutdown';
  const end = isShutdown ? 'powers off without stopping its pods cleanly' : 'is wiped anyway';
  return makeWarning(
    'drain-unknown',
    `${reason}; it drains itself, and ${end} if it cannot reach Kubernetes either`,
    isShutdown ? 'if Kubernetes is down, choose force, which skips the drain and stops them cleanly' : hint,
    { address },
  );
}

/** Warns about other nodes that are not Ready, because they cannot take the evicted pods. */
export function checkUnreadyNodes(input: PlanInput, going: readonly NodeGoingDown[]): readonly Finding[] {
  const others = input.nodes
    .filter((node) => !going.some(({ record }) => record === node))
    .map((node) => ({ address: node.address, name: nodeName(node) }));
  const unready = filterNodesWithFinding(others, 'kubernetes', input);
  if (unready.length === 0) return [];
  const names = formatNameList(unready.map(({ name }) => name));
  return [
    makeWarning(
      { id: 'not-ready', nodes: unready.map(({ address }) => address) },
      `not ready in Kubernetes: ${names}`,
      'check them first',
    ),
  ];
}

/** Reports contradictions and risks in the choice of what to wipe. */
export function checkWipeOptions(task: PowerTask, going: readonly NodeGoingDown[]): readonly Finding[] {
  if (task.kind !== 'reset') return [];
  const leavesMember = going.some(
    ({ loss, endsCluster, wipesEtcd }) =>
      loss.role !== 'worker' && !loss.isOutside && !endsCluster && isMemberLeftBehind(task, wipesEtcd),
  );
  const member = leavesMember ? ', and its etcd member stays in the list' : '';
  const { wipeMode, userDisks, labels, reboot } = task;
  const bad = userDisks.filter((disk) => !/^\/dev\/[A-Za-z0-9/_.:-]+$/.test(disk));
  return [
    ...(wipeMode === 'user-disks' && userDisks.length === 0
      ? [makeFinding('blocked', 'only user disks will be wiped, but none is set', 'set their devices, e.g. /dev/sdb')]
      : []),
    ...(wipeMode === 'system-disk' && userDisks.length > 0
      ? [
          makeFinding(
            'blocked',
            'user disks are set, but only the system disk will be wiped',
            'choose all, or remove the user disks',
          ),
        ]
      : []),
    ...(wipeMode === 'user-disks' && labels.length > 0
      ? [makeFinding('blocked', 'system disk partitions are set, but only user disks will be wiped', null)]
      : []),
    ...bad.map((disk) =>
      makeFinding('blocked', `${JSON.stringify(disk)} is not a device path`, 'use a path like /dev/sdb'),
    ),
    ...(isSystemDiskWiped(task) && reboot
      ? [
          makeWarning(
            'system-disk',
            'without Talos on its disk, it boots only from the network or an ISO',
            'to keep Talos on the disk, choose STATE and EPHEMERAL',
          ),
        ]
      : []),
    ...(isEphemeralWiped(task) && !task.graceful
      ? [makeWarning('not-graceful', `not graceful: nothing is drained${member}`, null)]
      : []),
  ];
}
