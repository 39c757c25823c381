import { kubectlLine, talosctlLine } from '../command-line.ts';
import { lastValue } from '../loaded.ts';
import { isSilent, type NodeRecord, roleOfNode } from '../node.ts';
import { isControlPlane, leaderAddressOf, talosVersionOf } from '../node-facts.ts';
import { userKey } from '../own-keys.ts';
import { apiServersPassed, checkApiServers, onlyServingAddress } from '../preflight/api-servers.ts';
import { meanwhile } from '../preflight/availability.ts';
import { checkFrom, finding } from '../preflight/finding.ts';
import type { CheckStatus, Finding, NodePlan, PlanInput } from '../preflight/plan.ts';
import { commandOn, programFor } from '../preflight/planned-commands.ts';
import { problemFindings } from '../preflight/problems.ts';
import { isStorageCheckShown } from '../preflight/storage.ts';
import { surveyOf } from '../preflight/survey.ts';
import { overdueFindings } from '../upgrade/checks/nodes.ts';
import { orderNodes } from '../upgrade/make-plan.ts';
import {
  afterKubernetes,
  applyCommandFor,
  changeOn,
  configurationFindings,
  rebootOfStaged,
  staysUp,
  unreadChange,
} from './apply.ts';
import {
  etcdFindings,
  etcdWarnings,
  kubeletDrainFindings,
  kubernetesFindings,
  quorumFindings,
  readyFindings,
  stoppingServers,
  wipeFindings,
} from './cluster-checks.ts';
import { doesOf, powerCommand } from './effects-on-node.ts';
import { drainOf, type Going, type Gone, goingNodes, isLastControlPlane } from './going-down.ts';
import {
  bootsDefault,
  bootsFromDisk,
  clusterEndpointFindings,
  documentFindings,
  endpointFindings,
  isVersionOpen,
  nameFindings,
  nodeFindings,
  platformFindings,
  sessionFindings,
  virtualIpFindings,
} from './node-checks.ts';
import { addOnFindings, powerStorageFindings, slowDrainFindings, wipedReplicaFindings } from './outages.ts';
import {
  type Afterwards,
  comesBack,
  type PowerCheck,
  type PowerCheckId,
  type PowerNode,
  type PowerPlan,
  type PowerRequest,
  type PowerTask,
  wipesEphemeral,
  wipesState,
} from './types.ts';

/** No node is left that could remove a member or a Node object. */
const again = (): string =>
  `The cluster is gone. To start a new one, run ${talosctlLine('bootstrap', '-n', 'ADDRESS')} on one control plane; to restore an etcd snapshot, add --recover-from=FILE.`;

/** What remains to do after the last node. */
function afterwardsOf(task: PowerTask, going: readonly Going[]): readonly Afterwards[] {
  if (task.kind === 'apply' && task.upgrade) return afterKubernetes;
  if (task.kind === 'shutdown') {
    const words = `Power ${going.length === 1 ? 'it' : 'them'} on by hand or through the BMC; Talos cannot.`;
    return [{ address: null, words }];
  }
  if (task.kind !== 'reset') return [];
  if (going.some(({ endsCluster }) => endsCluster)) return [{ address: null, words: again() }];
  return going.flatMap(({ record, name, loss }) => {
    const isMember = loss.memberId !== null && !task.graceful && wipesEphemeral(task);
    const kubernetes = lastValue(record.facts.kubernetes)?.name ?? null;
    const isGone = !comesBack(task) && wipesState(task);
    const sentences = [
      ...(isMember
        ? [
            `The etcd member of ${name} stays. Remove it from another control plane: ${talosctlLine('etcd', 'remove-member', loss.memberId)} (${userKey('etcd', 'e')}, then ${userKey('remove-member', 'x')}).`,
          ]
        : []),
      ...(isGone && kubernetes !== null
        ? [
            `The Node object ${kubernetes} stays in Kubernetes. Delete it: ${kubectlLine('delete', 'node', kubernetes)}, or ${userKey('delete-node', 'D')} on its row.`,
          ]
        : []),
    ];
    return sentences.map((words) => ({ address: record.address, words }));
  });
}

/**
 * For a shutdown or reset, control planes go last because the workers need them. Otherwise the same order as an
 * upgrade: the etcd leader is the last control plane. A Kubernetes upgrade starts with the API servers that it repairs.
 */
function ordered(input: PlanInput, { task, addresses }: PowerRequest) {
  const isLeft = (address: string): boolean =>
    task.kind === 'apply' && changeOn(input, address).kind === 'left out';
  const nodes = input.nodes.filter(({ address }) => addresses.includes(address) && !isLeft(address));
  const staysDown = task.kind === 'shutdown' || task.kind === 'reset';
  const places = orderNodes({
    nodes,
    leaderAddress: leaderAddressOf(input.nodes, input.etcd),
    lastServerAddress: onlyServingAddress(input),
    choices: { order: staysDown ? 'workers-first' : 'controlplanes-first', sequence: [], canary: null },
  });
  const repairs = (task.kind === 'apply' && task.upgrade && input.survey.repairs) || [];
  const first = repairs.map((address) => ({ address, place: 'first, because its API server is down' }));
  const others = places.filter(({ address }) => !repairs.includes(address));
  return [...first, ...others].flatMap(({ address, place }) => {
    const record = nodes.find((node) => node.address === address);
    return record ? [{ record, place }] : [];
  });
}

function commandFor(input: PlanInput, task: PowerTask, going: Going): PowerNode['command'] {
  const { record } = going;
  if (task.kind === 'apply') {
    const words = applyCommandFor(input, task, record.address);
    return words && commandOn(input, record, words);
  }
  const { version } = programFor(talosVersionOf(record), input.survey.cluster.programs);
  const { isDrained } = drainOf(input, task, going);
  // A node that cannot drain itself refuses to shut down unless told not to drain (Talos' sequencer).
  const fitting = task.kind === 'shutdown' ? { ...task, force: !isDrained } : task;
  const command = powerCommand(fitting, {
    talosctlVersion: lastValue(version),
    drainSeconds: isDrained ? input.choices.drainTimeout : null,
  });
  return commandOn(input, record, command);
}

function nodeOf(input: PlanInput, task: PowerTask, going: Going, place: string | null): PowerNode {
  const { record, name, loss, endsCluster } = going;
  const { address } = record;
  const role = roleOfNode(record);
  const isSimple = role === 'worker' && task.kind !== 'reset' && !input.production;
  const own = isSimple ? 'y' : 'name';
  return {
    address,
    name,
    role,
    version: talosVersionOf(record),
    command: commandFor(input, task, going),
    place,
    does: doesOf(input, task, going),
    meanwhile:
      task.kind === 'apply'
        ? []
        : meanwhile(
            input.etcd,
            { role, memberId: loss.memberId, address },
            input.nodes,
            // Without a drain, no pods move. The description of the task says what happens to them.
            drainOf(input, task, going).isDrained ? lastValue(input.survey.cluster.kubernetes) : null,
          ),
    confirmation: endsCluster ? 'cluster' : own,
  };
}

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

/** What each check says if it finds nothing. */
function passedWords({ etcd }: PlanInput, going: readonly Going[]): Readonly<Record<PowerCheckId, string>> {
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

/** The node in the form that the upgrade rules expect. */
function asPlanned({ address, name, role, version, command, place, meanwhile: up }: PowerNode): NodePlan {
  const shared = { address, name, role, from: version, to: version, image: null, command, place };
  return { ...shared, part: 'upgrade', meanwhile: up, confirmation: 'name' };
}

const restartsApi = (task: PowerTask, going: readonly Going[]): boolean =>
  task.kind === 'apply' && task.upgrade !== undefined && going.some(({ record }) => isControlPlane(record));

const hasReadEtcd = ({ etcd }: PlanInput): boolean => !etcd.isPending && etcd.list !== 'loading';

/** What each check still waits for. */
function stillReading(
  input: PlanInput,
  task: PowerTask,
  going: readonly Going[],
): Partial<Record<PowerCheckId, string | null>> {
  const { survey } = input;
  const isEtcdRead = hasReadEtcd(input);
  const unread = going.find(({ record }) => isVersionOpen(record));
  const loading = going.find(
    ({ record }) => !isSilent(record) && surveyOf(survey, record.address).configuration.status === 'loading',
  );
  const unmade = task.kind === 'apply' ? unreadChange(input, going) : loading;
  const configurationOf = (one: Going | null | undefined) =>
    one ? `the configuration of ${one.name}` : null;
  const unbooted = going.find(
    ({ record }) =>
      !isSilent(record) &&
      (task.kind === 'rollback' || bootsDefault(input, task, record.address)) &&
      surveyOf(survey, record.address).defaultVersion.status === 'loading',
  );
  const ofBoot =
    configurationOf(bootsFromDisk(task) ? loading : null) ??
    (unbooted ? `the boot entries of ${unbooted.name}` : null);
  return {
    nodes: unread ? `the version of ${unread.name}` : ofBoot,
    endpoint: configurationOf(restartsApi(task, going) ? loading : null),
    etcd: isEtcdRead ? null : 'etcd status and members',
    quorum: isEtcdRead ? null : 'etcd status and members',
    kubernetes:
      survey.cluster.kubernetes.status === 'loading' && input.trouble === null ? 'Kubernetes' : null,
    configuration: configurationOf(unmade),
  };
}

function checksOf(
  input: PlanInput,
  { task, addresses, overrides }: PowerRequest,
  going: readonly Going[],
  nodes: readonly PowerNode[],
  gone: readonly Gone[],
): readonly PowerCheck[] {
  const records = going.map(({ record }) => record);
  const isLast = (record: NodeRecord) => isLastControlPlane(input, records, record, gone);
  const unknown = addresses
    .filter((address) => !input.nodes.some((record) => record.address === address))
    .map((address) => finding('blocked', `${address} is no longer a node of this cluster`, null));
  const isEtcdRead = hasReadEtcd(input);
  const down = going.filter(({ record }) => !staysUp(input, task, record.address));
  const downTask = task.kind === 'apply' ? rebootOfStaged : task;
  // If the cluster is gone afterwards, nobody needs its API.
  const kept = nodes.filter(
    ({ address, confirmation }) =>
      confirmation !== 'cluster' && down.some(({ record }) => record.address === address),
  );
  const overdue = new Set(records.filter(({ contact }) => contact.isPending).map(({ address }) => address));
  const all = <T>(find: (one: Going) => readonly T[]): readonly T[] => going.flatMap(find);
  const stopping = stoppingServers(input, task, going, gone);
  const apiServers = checkApiServers(input, stopping);
  // A node that goes down may do so because of its problems.
  const others = input.nodes.filter((node) => !records.includes(node));
  const found: Readonly<Record<PowerCheckId, readonly Finding[]>> = {
    session: sessionFindings(input, task),
    nodes: [
      ...(addresses.length === 0 ? [finding('blocked', 'no node is marked', 'mark nodes with Space')] : []),
      ...unknown,
      ...nameFindings(input, going),
      ...down.flatMap((one) => platformFindings(downTask, one)),
      ...all((one) => (overdue.has(one.record.address) ? [] : nodeFindings(input, task, one))),
      ...overdueFindings(nodes.filter(({ address }) => overdue.has(address)).map(asPlanned)),
      ...(down.length === 0
        ? []
        : problemFindings(input, { nodes: others, canBlock: false, checksApiServers: stopping.length > 0 })),
    ],
    endpoint: [
      ...all((one) => endpointFindings(input, task, one)),
      ...clusterEndpointFindings(input, downTask, kept.map(asPlanned)),
      ...(restartsApi(task, going) ? virtualIpFindings(input) : []),
    ],
    etcd: isEtcdRead
      ? [...all((one) => etcdFindings(input, one, isLast(one.record))), ...etcdWarnings(input)]
      : [],
    quorum: isEtcdRead ? all((one) => quorumFindings(input, task, one, isLast(one.record))) : [],
    'api-servers': apiServers.findings,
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
  const reading = { ...stillReading(input, task, going), 'api-servers': apiServers.reading };
  const ids = (Object.keys(titles) as PowerCheckId[])
    .filter((id) => only[id]?.includes(task.kind) ?? true)
    .filter((id) => id !== 'api-servers' || stopping.length > 0)
    .filter((id) => id !== 'storage' || isStorageCheckShown(input, found.storage));
  const passed = passedWords(input, going);
  return ids.map((id) =>
    checkFrom(
      { id, title: titles[id], passed: passed[id], findings: found[id], reading: reading[id] ?? null },
      overrides,
    ),
  );
}

function verdictOf(
  input: PlanInput,
  { task, addresses }: PowerRequest,
  checks: readonly PowerCheck[],
): PowerPlan['verdict'] {
  const isUpToDate = (address: string): boolean => changeOn(input, address).kind === 'left out';
  if (task.kind === 'apply' && addresses.length > 0 && addresses.every(isUpToDate)) return 'nothing to do';
  const has = (status: CheckStatus) => checks.some((check) => check.status === status);
  return has('blocked') ? 'blocked' : has('reading') ? 'reading' : 'ready';
}

/**
 * The current plan for a request: each node with its exact command, its effects and what blocks it. Each node is judged
 * by what the earlier ones leave of etcd.
 *
 * @param gone - nodes that a run already took down
 */
export function makePowerPlan(
  input: PlanInput,
  request: PowerRequest,
  gone: readonly Gone[] = [],
): PowerPlan {
  const { task } = request;
  const places = ordered(input, request);
  const records = places.map(({ record }) => record);
  const going = goingNodes(input, task, records, gone);
  const nodes = going.map((one, index) => nodeOf(input, task, one, places[index]?.place ?? null));
  const checks = checksOf(input, request, going, nodes, gone);
  return {
    request,
    nodes,
    checks,
    afterwards: afterwardsOf(task, going),
    verdict: verdictOf(input, request, checks),
  };
}
