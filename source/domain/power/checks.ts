import { isSilent } from '../node.ts';
import { isControlPlane } from '../node-facts.ts';
import { apiServersPassed, checkApiServers } from '../preflight/api-servers.ts';
import { checkEndpoints } from '../preflight/check-endpoints.ts';
import { checkEtcdMembers, checkQuorum } from '../preflight/check-etcd.ts';
import { checkNodes } from '../preflight/check-nodes.ts';
import { checkFrom, finding } from '../preflight/finding.ts';
import type { PlanInput } from '../preflight/plan.ts';
import { type RuleResult, repairPolicy } from '../preflight/policy.ts';
import { problemFindings } from '../preflight/problems.ts';
import { isStorageCheckShown } from '../preflight/storage.ts';
import { type Finding, getNodeSurvey } from '../preflight/survey.ts';
import { configurationFindings, rebootOfStaged, staysUp, unreadChange } from './apply.ts';
import {
  describeQuorumWarning,
  kubeletDrainFindings,
  kubernetesFindings,
  readyFindings,
  stoppingServers,
  wipeFindings,
} from './cluster-checks.ts';
import { type Going, type Gone, isLastControlPlane, losesMember } from './going-down.ts';
import {
  bootsDefault,
  bootsFromDisk,
  clusterEndpointFindings,
  documentFindings,
  nodeFindings,
  platformFindings,
  sessionFindings,
  virtualIpFindings,
} from './node-checks.ts';
import { addOnFindings, powerStorageFindings, slowDrainFindings, wipedReplicaFindings } from './outages.ts';
import type { PowerCheck, PowerCheckId, PowerNode, PowerRequest, PowerTask } from './types.ts';

const titles: Readonly<Record<PowerCheckId, string>> = {
  session: 'Permission',
  nodes: 'Nodes',
  endpoint: 'Endpoints',
  etcd: 'etcd',
  quorum: 'Quorum',
  'api-servers': 'API servers',
  kubernetes: 'Kubernetes',
  storage: 'Storage',
  configuration: 'Configuration',
  wipe: 'Data to wipe',
};

/** Returns the text that each check shows if it has no findings. */
function getPassedMessages({ etcd }: PlanInput, going: readonly Going[]): Readonly<Record<PowerCheckId, string>> {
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
    'api-servers': apiServersPassed,
    kubernetes: 'nothing blocks the pods',
    storage: 'nothing puts the data at risk',
    configuration: 'nothing blocks it',
    wipe: 'the settings are consistent',
  };
}

/** Checks that other tasks do not need. */
const only: Partial<Record<PowerCheckId, readonly PowerTask['kind'][]>> = {
  wipe: ['reset'],
  configuration: ['apply', 'rollback'],
};

const restartsApi = (task: PowerTask, going: readonly Going[]): boolean =>
  task.kind === 'apply' && task.upgrade !== undefined && going.some(({ record }) => isControlPlane(record));

/** What each check still waits for, beyond the rules that all plans share. */
function stillReading(
  input: PlanInput,
  task: PowerTask,
  going: readonly Going[],
): Partial<Record<PowerCheckId, string | null>> {
  const { survey } = input;
  const loading = going.find(
    ({ record }) => !isSilent(record) && getNodeSurvey(survey, record.address).configuration.status === 'loading',
  );
  const unmade = task.kind === 'apply' ? unreadChange(input, going) : loading;
  const configurationOf = (one: Going | null | undefined) => (one ? `the configuration of ${one.name}` : null);
  const unbooted = going.find(
    ({ record }) =>
      !isSilent(record) &&
      (task.kind === 'rollback' || bootsDefault(input, task, record.address)) &&
      getNodeSurvey(survey, record.address).defaultVersion.status === 'loading',
  );
  const ofBoot =
    configurationOf(bootsFromDisk(task) ? loading : null) ?? (unbooted ? `the boot entries of ${unbooted.name}` : null);
  return {
    nodes: ofBoot,
    endpoint: configurationOf(restartsApi(task, going) ? loading : null),
    kubernetes: survey.cluster.kubernetes.status === 'loading' && input.trouble === null ? 'Kubernetes' : null,
    configuration: configurationOf(unmade),
  };
}

/** Runs the rules that an upgrade has, too. */
function runSharedRules(input: PlanInput, task: PowerTask, going: readonly Going[], gone: readonly Gone[]) {
  const records = going.map(({ record }) => record);
  const nodes = going.map((one) => ({
    ...one,
    address: one.record.address,
    role: one.loss.role,
    isLast: isLastControlPlane(input, records, one.record, gone),
    losesMember: losesMember(task),
    staysUp: staysUp(input, task, one.record.address),
  }));
  return {
    nodes: checkNodes(input, nodes, repairPolicy),
    endpoint: checkEndpoints(input, nodes, repairPolicy),
    etcd: checkEtcdMembers(input.etcd, nodes, repairPolicy),
    quorum: checkQuorum(input.etcd, nodes, repairPolicy, (node, text) =>
      describeQuorumWarning(input, task, node, text),
    ),
  };
}

export function listPowerChecks(
  input: PlanInput,
  { task, addresses, overrides }: PowerRequest,
  going: readonly Going[],
  nodes: readonly PowerNode[],
  gone: readonly Gone[],
): readonly PowerCheck[] {
  const records = going.map(({ record }) => record);
  const unknown = addresses
    .filter((address) => !input.nodes.some((record) => record.address === address))
    .map((address) => finding('blocked', `${address} is no longer a node of this cluster`, null));
  const down = going.filter(({ record }) => !staysUp(input, task, record.address));
  const downTask = task.kind === 'apply' ? rebootOfStaged : task;
  // If the cluster is gone afterwards, nobody needs its API.
  const kept = nodes.filter(
    ({ address, confirmation }) => confirmation !== 'cluster' && down.some(({ record }) => record.address === address),
  );
  const all = <T>(find: (one: Going) => readonly T[]): readonly T[] => going.flatMap(find);
  const stopping = stoppingServers(input, task, going, gone);
  const shared = {
    ...runSharedRules(input, task, going, gone),
    'api-servers': checkApiServers(input, stopping),
  };
  // Only the other nodes' problems count, because a node may be going down precisely to fix its own.
  const others = input.nodes.filter((node) => !records.includes(node));
  const found: Readonly<Record<PowerCheckId, readonly Finding[]>> = {
    session: sessionFindings(input, task),
    nodes: [
      ...(addresses.length === 0 ? [finding('blocked', 'no node is marked', 'mark nodes with Space')] : []),
      ...unknown,
      ...shared.nodes.findings,
      ...down.flatMap((one) => platformFindings(downTask, one)),
      ...all((one) => nodeFindings(input, task, one)),
      ...(down.length === 0
        ? []
        : problemFindings(input, { nodes: others, canBlock: false, checksApiServers: stopping.length > 0 })),
    ],
    endpoint: [
      ...shared.endpoint.findings,
      ...clusterEndpointFindings(input, downTask, kept),
      ...(restartsApi(task, going) ? virtualIpFindings(input) : []),
    ],
    etcd: shared.etcd.findings,
    quorum: shared.quorum.findings,
    'api-servers': shared['api-servers'].findings,
    kubernetes: [
      ...down.flatMap((one) => kubernetesFindings(input, downTask, one)),
      ...all((one) => kubeletDrainFindings(input, task, one)),
      ...slowDrainFindings(input, task, going),
      ...addOnFindings(input, task, going),
      ...readyFindings(input, going),
    ],
    storage: powerStorageFindings(input, task, going),
    configuration:
      task.kind === 'apply'
        ? configurationFindings(input, addresses, going)
        : all((one) => documentFindings(input, one)),
    wipe: [...wipedReplicaFindings(input, task, going), ...wipeFindings(task, going)],
  };
  const own = stillReading(input, task, going);
  const results: Partial<Record<PowerCheckId, RuleResult>> = shared;
  const ids = (Object.keys(titles) as PowerCheckId[])
    .filter((id) => only[id]?.includes(task.kind) ?? true)
    .filter((id) => id !== 'api-servers' || stopping.length > 0)
    .filter((id) => id !== 'storage' || isStorageCheckShown(input, found.storage));
  const passed = getPassedMessages(input, going);
  return ids.map((id) =>
    checkFrom(
      {
        id,
        title: titles[id],
        passed: passed[id],
        findings: found[id],
        reading: results[id]?.reading ?? own[id] ?? null,
      },
      overrides,
    ),
  );
}
