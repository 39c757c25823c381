import { hasEtcdFailedForGood } from '../../cluster/etcd/activity.ts';
import { getNodeRole, isUnresponsive } from '../../cluster/nodes/node.ts';
import { isControlPlane } from '../../cluster/nodes/node-facts.ts';
import { apiServersPassedText, checkApiServers } from '../../preflight/api-servers.ts';
import { checkChangingNodes } from '../../preflight/changing-nodes.ts';
import { checkEndpoints } from '../../preflight/check-endpoints.ts';
import { checkEtcdMembers, checkQuorum } from '../../preflight/check-etcd.ts';
import type { PowerCheckId } from '../../preflight/check-list.ts';
import { checkNodes } from '../../preflight/check-nodes.ts';
import { makeFinding } from '../../preflight/finding.ts';
import type { PlanInput } from '../../preflight/plan.ts';
import { type RuleResult, repairPolicy } from '../../preflight/policy.ts';
import { checkKnownProblems } from '../../preflight/problems.ts';
import { runChecks } from '../../preflight/run-checks.ts';
import { formatStoragePassed } from '../../preflight/storage.ts';
import { type Finding, getNodeSurvey } from '../../preflight/survey.ts';
import { isValidating } from '../../preflight/validation.ts';
import { checkConfigChanges, findPendingChangeNode, isRebootFree, stagedRebootTask } from '../apply.ts';
import {
  isEtcdMemberLost,
  isLastControlPlane,
  isWaitingForTalosctl,
  type NodeGoingDown,
  type NodeTakenDown,
} from '../going-down.ts';
import { getDiskLayout } from '../node-wipe.ts';
import {
  checkAddOnConflicts,
  checkDrainDuration,
  checkOutageLosses,
  checkSingleNodePods,
  checkStorageOutages,
  checkWipedReplicas,
  listNodeOutages,
} from '../outages.ts';
import { findRollbackChange } from '../rollback.ts';
import type { PowerCheck, PowerNodePlan, PowerRequest, PowerTask } from '../types.ts';
import {
  buildQuorumWarnings,
  checkKubeletDrain,
  checkPodImpact,
  checkUnreadyNodes,
  checkWipeOptions,
  listStoppingApiServers,
} from './cluster-checks.ts';
import { checkStopAndBoot, isReadingStopOrBoot } from './next-boot-checks.ts';
import {
  checkContainerSupport,
  checkKubeEndpointOutage,
  checkNodeForTask,
  checkRollbackConfig,
  checkSessionAccess,
  checkVirtualIpOutage,
  isBootingDefaultEntry,
  isBootingStoredConfig,
  isEtcdStoppedByHang,
} from './node-checks.ts';
import { checkTalosIsTested, checkWipedDisks } from './wipe-checks.ts';

/** Returns the text that each check shows if it has no findings. */
function getPassedMessages(
  input: PlanInput,
  task: PowerTask,
  going: readonly NodeGoingDown[],
): Readonly<Record<PowerCheckId, string>> {
  const { etcd } = input;
  const name = going.length === 1 ? going[0]?.name : undefined;
  const hasMember = going.some(({ loss }) => loss.role !== 'worker');
  const ofMembers = (others: string, all: string): string =>
    !hasMember ? all : etcd.memberCount === 1 ? 'there is no other member' : others;
  return {
    session: 'nothing blocks it',
    nodes: name ? `${name} responds` : 'all respond',
    endpoint: 'a working endpoint is available',
    etcd: ofMembers('every other member is healthy', 'every member is healthy'),
    quorum: ofMembers('the other members keep quorum', 'no etcd member is affected'),
    'api-servers': apiServersPassedText,
    kubernetes: 'nothing blocks the pods',
    storage: listNodeOutages(input, task, going).length > 0 ? formatStoragePassed(input) : 'not affected',
    configuration: 'nothing blocks it',
    wipe: 'the settings are consistent',
  };
}

const isRestartingApi = (task: PowerTask, going: readonly NodeGoingDown[]): boolean =>
  task.kind === 'apply' && task.upgrade !== undefined && going.some(({ record }) => isControlPlane(record));

/** What each check still waits for, beyond the rules that all plans share. */
function describePendingReads(
  input: PlanInput,
  task: PowerTask,
  going: readonly NodeGoingDown[],
  needsClusterEndpoint: boolean,
): Partial<Record<PowerCheckId, string | null>> {
  const { survey } = input;
  const loading = going.find(
    ({ record }) => !isUnresponsive(record) && getNodeSurvey(survey, record.address).configuration.status === 'loading',
  );
  const unmade = task.kind === 'apply' ? findPendingChangeNode(input, going) : loading;
  const configurationOf = (leaving: NodeGoingDown | null | undefined) =>
    leaving ? `the configuration of ${leaving.name}` : null;
  const unbooted = going.find(
    ({ record }) =>
      !isUnresponsive(record) &&
      (task.kind === 'rollback' || isBootingDefaultEntry(input, task, record.address)) &&
      getNodeSurvey(survey, record.address).defaultVersion.status === 'loading',
  );
  const ofBoot =
    configurationOf(isBootingStoredConfig(task) ? loading : null) ??
    (unbooted ? `the boot entries of ${unbooted.name}` : null);
  const withUnreadDisks = going.find(
    ({ record }) => !isUnresponsive(record) && getDiskLayout(survey, record.address).status === 'loading',
  );
  const withUnreadStates = going.find(({ record }) => isReadingStopOrBoot(input, task, record));
  const unvalidated = going.find(({ record }) => {
    const change = task.kind === 'rollback' && findRollbackChange(input, record);
    return change && isValidating(input, change);
  });
  return {
    nodes: ofBoot ?? (withUnreadStates ? `the workloads and volumes of ${withUnreadStates.name}` : null),
    wipe: withUnreadDisks ? `the volumes of ${withUnreadDisks.name}` : null,
    endpoint: configurationOf(needsClusterEndpoint || isRestartingApi(task, going) ? loading : null),
    kubernetes: survey.cluster.kubernetes.status === 'loading' && input.accessFailure === null ? 'Kubernetes' : null,
    configuration: configurationOf(unmade ?? unvalidated),
  };
}

/** Runs the rules that power plans share with upgrade plans. */
function runSharedRules(
  input: PlanInput,
  task: PowerTask,
  going: readonly NodeGoingDown[],
  gone: readonly NodeTakenDown[],
) {
  const records = going.map(({ record }) => record);
  const nodes = going.map((leaving) => ({
    ...leaving,
    address: leaving.record.address,
    role: leaving.loss.role,
    isLast: isLastControlPlane(input, records, leaving.record, gone),
    losesMember: isEtcdMemberLost(task),
    rebootsFailedEtcd: task.kind === 'reboot' && hasEtcdFailedForGood(leaving.record),
    staysUp: isRebootFree(input, task, leaving.record.address),
  }));
  // Nothing else can report on the etcd of the only control plane, so it stays unknown for as long as that hangs.
  const isAlone = input.nodes.filter((node) => getNodeRole(node) !== 'worker').length === 1;
  const withEtcd = nodes.filter(({ record }) => !(isAlone && isEtcdStoppedByHang(task, record, input.now)));
  return {
    nodes: checkNodes(input, nodes, repairPolicy),
    endpoint: checkEndpoints(input, nodes, repairPolicy),
    etcd: checkEtcdMembers(input, withEtcd, repairPolicy),
    quorum: checkQuorum(input, withEtcd, repairPolicy, (node, text) => buildQuorumWarnings(input, task, node, text)),
  };
}

export function listPowerChecks(
  input: PlanInput,
  request: PowerRequest,
  going: readonly NodeGoingDown[],
  nodes: readonly PowerNodePlan[],
  gone: readonly NodeTakenDown[],
): readonly PowerCheck[] {
  const { task, addresses, overrides } = request;
  const records = going.map(({ record }) => record);
  const unknown = addresses
    .filter((address) => !input.nodes.some((record) => record.address === address))
    .map((address) => makeFinding('blocked', `${address} is no longer a node of this cluster`, null));
  const down = going.filter(({ record }) => !isRebootFree(input, task, record.address));
  const downTask = task.kind === 'apply' ? stagedRebootTask : task;
  const isTalosctlPending = down.some(({ record }) => isWaitingForTalosctl(input, downTask, record));
  // If the cluster is gone afterwards, nobody needs its API.
  const kept = nodes.filter(
    ({ address, confirmation }) => confirmation !== 'cluster' && down.some(({ record }) => record.address === address),
  );
  const all = <T>(find: (leaving: NodeGoingDown) => readonly T[]): readonly T[] => going.flatMap(find);
  const stopping = listStoppingApiServers(input, task, going, gone);
  const shared = {
    ...runSharedRules(input, task, going, gone),
    'api-servers': checkApiServers(input, stopping),
  };
  // Only the other nodes' problems count, because a node may be going down precisely to fix its own.
  const others = input.nodes.filter((node) => !records.includes(node));
  const found: Readonly<Record<PowerCheckId, readonly Finding[]>> = {
    session: checkSessionAccess(input, task),
    nodes: [
      ...(addresses.length === 0 ? [makeFinding('blocked', 'no node is marked', 'mark nodes with Space')] : []),
      ...unknown,
      ...shared.nodes.findings,
      ...down.flatMap((leaving) => checkContainerSupport(downTask, leaving)),
      ...all((leaving) => checkNodeForTask(input, task, leaving)),
      ...records.flatMap((record) => checkStopAndBoot(input, task, record)),
      ...(down.length === 0
        ? []
        : checkKnownProblems(input, { nodes: others, canBlock: false, checksApiServers: stopping.length > 0 })),
    ],
    endpoint: [
      ...shared.endpoint.findings,
      ...checkKubeEndpointOutage(input, downTask, kept),
      ...(isRestartingApi(task, going) ? checkVirtualIpOutage(input) : []),
    ],
    etcd: shared.etcd.findings,
    quorum: shared.quorum.findings,
    'api-servers': shared['api-servers'].findings,
    kubernetes: [
      ...(isTalosctlPending ? [] : down.flatMap((leaving) => checkPodImpact(input, request, leaving))),
      ...all((leaving) => checkKubeletDrain(input, task, leaving)),
      ...checkOutageLosses(input, task, going),
      ...checkDrainDuration(input, task, going),
      ...checkSingleNodePods(input, task, going),
      ...checkAddOnConflicts(input, task, going),
      ...checkUnreadyNodes(input, going),
      ...(down.length > 0 ? checkChangingNodes(input, [...addresses, ...gone.map(({ address }) => address)]) : []),
    ],
    storage: checkStorageOutages(input, task, going),
    configuration:
      task.kind === 'apply'
        ? checkConfigChanges(input, addresses, going)
        : all((leaving) => (task.kind === 'rollback' ? checkRollbackConfig(input, leaving) : [])),
    wipe: [
      ...(task.kind === 'reset' ? all(checkTalosIsTested) : []),
      ...(task.kind === 'reset' ? all((leaving) => checkWipedDisks(input, task, leaving)) : []),
      ...checkWipedReplicas(input, task, going),
      ...checkWipeOptions(task, going),
    ],
  };
  const own = {
    ...describePendingReads(input, task, going, kept.length > 0),
    ...(isTalosctlPending && { kubernetes: 'the version of talosctl' }),
  };
  const results: Partial<Record<PowerCheckId, RuleResult>> = shared;
  const passed = getPassedMessages(input, task, going);
  return runChecks(task.kind, input, overrides, (id) => ({
    passed: passed[id],
    findings: found[id],
    reading: results[id]?.reading ?? own[id] ?? null,
    isNeeded: id !== 'api-servers' || stopping.length > 0,
  }));
}
