import { etcdTroubles, etcdUnknown } from '../doctor/etcd.ts';
import { remedyOf } from '../doctor/finding.ts';
import type { Failure } from '../failure.ts';
import { errorOf, lastValue } from '../loaded.ts';
import { nodeName } from '../node.ts';
import type { StoppingServer } from '../preflight/api-servers.ts';
import { type EtcdAgainst, etcdAgainst, etcdUnknownKey } from '../preflight/etcd.ts';
import { heldEvictions } from '../preflight/evictions.ts';
import { finding } from '../preflight/finding.ts';
import type { Finding, PlanInput } from '../preflight/plan.ts';
import type { KubernetesReport } from '../preflight/survey.ts';
import { whyNotAllowed } from '../roles.ts';
import { stuckFindings } from '../upgrade/checks/drain.ts';
import { foundOn, kubernetesName } from '../upgrade/checks/kubernetes.ts';
import { counted, listed } from '../words.ts';
import { staysUp, stopsApiServer } from './apply.ts';
import { drainOf, drainsItself, type Going, type Gone, losesMember } from './going-down.ts';
import { drainsForKubelet } from './outages.ts';
import { type PowerTask, wipesEphemeral, wipesTalos } from './types.ts';

/** Etcd members that are unhealthy or unknown. */
export function etcdFindings(input: PlanInput, { record, loss }: Going, isLast: boolean): readonly Finding[] {
  const { unknown, ill } = etcdAgainst(input.etcd, loss);
  // The run already took all the others down: no member is left to report, and there is no quorum to protect.
  const isAlone = isLast && loss.down.length > 0 && unknown !== null;
  const status = loss.role === 'worker' || isAlone ? 'warning' : 'blocked';
  const remedy = etcdUnknown(input.etcd)?.hint ?? 'get every etcd member healthy first';
  const { address } = record;
  return [
    ...(unknown === null ? [] : [finding(status, unknown, remedy, { address, key: etcdUnknownKey })]),
    ...ill.map(({ id, sentence }) =>
      finding(status, sentence, remedy, { address, key: `etcd-member/${id}` }),
    ),
  ];
}

/** An alarm stops all writes, and so a drain; a learner has no vote. Neither blocks, because a reboot may be the cure. */
export const etcdWarnings = ({ etcd }: PlanInput): readonly Finding[] =>
  etcdTroubles(etcd)
    .filter(({ name }) => name !== 'etcd-member')
    .map((trouble) => finding('warning', trouble.sentence, remedyOf(trouble)));

/** Whether the other members keep quorum. */
export function quorumFindings(
  input: PlanInput,
  task: PowerTask,
  { record, loss, endsCluster }: Going,
  isLast: boolean,
): readonly Finding[] {
  const { address } = record;
  const { unknown, ill, breaks, warnings } = etcdAgainst(input.etcd, loss);
  const isWipedOut = endsCluster && task.kind === 'reset' && wipesEphemeral(task) && warnings.length > 0;
  const ofLoss = isWipedOut ? ['the only etcd member, so all etcd data is permanently lost'] : warnings;
  const told = staysUp(input, task, address) ? [] : ofLoss;
  if (task.kind === 'reset' && task.graceful && isLast && loss.role !== 'worker') {
    const reason = `${loss.name} is the last control plane, so its member cannot leave etcd`;
    return [finding('blocked', reason, 'turn off graceful; the cluster is lost then', { address })];
  }
  return [
    ...keptFindings(task, { breaks, unknown, isLast, address, remedy: quorumRemedy(ill, loss.down) }),
    ...told.map((reason) => finding('warning', reason, null, { address })),
  ];
}

/** How to get quorum without this node. Depends on why the other members do not have it. */
function quorumRemedy(ill: EtcdAgainst['ill'], down: readonly string[]): string {
  const first =
    ill.length > 0
      ? 'bring the other members back'
      : down.length > 0
        ? 'leave more control planes running'
        : 'add a third control plane';
  return `${first} first, or confirm that etcd loses quorum`;
}

/** Whether quorum would be lost. If no other member is up, there is none to keep. */
function keptFindings(
  task: PowerTask,
  against: Pick<EtcdAgainst, 'breaks' | 'unknown'> & {
    readonly isLast: boolean;
    readonly address: string;
    readonly remedy: string;
  },
): readonly Finding[] {
  const { breaks, unknown, isLast, address, remedy } = against;
  if (breaks === null && unknown === null) return [];
  if (isLast && losesMember(task)) {
    return [
      finding('warning', 'no other etcd member is up, so there is no quorum to keep', null, { address }),
    ];
  }
  if (breaks === null) {
    return [finding('warning', 'unknown whether etcd keeps quorum', null, { address })];
  }
  return [finding('blocked', breaks, remedy, { address, key: 'break-quorum' })];
}

/** The API servers that the task stops. Without quorum none of them serves, and the etcd checks already say that. */
export function stoppingServers(
  input: PlanInput,
  task: PowerTask,
  going: readonly Going[],
  gone: readonly Gone[],
): readonly StoppingServer[] {
  return going.flatMap((one, index) => {
    if (!stopsApiServer(input, task, one) || input.etcd.memberCount === 1) return [];
    const { unknown, breaks } = etcdAgainst(input.etcd, one.loss);
    if (unknown !== null || breaks !== null) return [];
    const earlier = losesMember(task) ? going.slice(0, index).map(({ record }) => record) : [];
    const addresses = [...gone, ...earlier].map(({ address }) => address);
    return [{ address: one.record.address, name: one.name, gone: addresses }];
  });
}

/** What blocks the eviction of its pods during a drain. */
function drainFindings(
  report: KubernetesReport,
  task: PowerTask,
  { record: { address }, name }: Going,
  own: string,
): readonly Finding[] {
  const [first] = heldEvictions(report, own);
  const stuck = stuckFindings(report, { name, address, kubernetes: own });
  if (!first) return stuck;
  const end = drainsItself(task)
    ? 'the drain waits, and then the run stops and asks'
    : 'the drain waits and then times out';
  const reason = `disruption budget ${first.budget} blocks the eviction of ${first.pod} from ${name}: ${end}`;
  return [finding('warning', reason, first.remedy, { address }), ...stuck];
}

/** What blocks the drain before a new kubelet. The node stays up. */
export function kubeletDrainFindings(input: PlanInput, task: PowerTask, going: Going): readonly Finding[] {
  const report = lastValue(input.survey.cluster.kubernetes);
  if (!report || !drainsForKubelet(input, task, going)) return [];
  return drainFindings(
    report,
    task,
    going,
    kubernetesName(input, { ...going, address: going.record.address }),
  );
}

/** Only os:admin gets the kubeconfig, so for any other role that is the reason, whatever the error says. */
function deniedKubeconfig(input: PlanInput): Failure | null {
  const message = whyNotAllowed(input, 'kubeconfig');
  return message === null ? null : { kind: 'permission', message, hint: 'use a talosconfig with os:admin' };
}

/** What happens to its pods, and what is unknown about that. */
export function kubernetesFindings(input: PlanInput, task: PowerTask, going: Going): readonly Finding[] {
  const { record, name } = going;
  const about = { address: record.address };
  const drain = drainOf(input, task, going);
  const kubernetes = input.survey.cluster.kubernetes;
  const report = lastValue(kubernetes);
  const own = lastValue(record.facts.kubernetes)?.name ?? nodeName(record);
  const pods = report?.evictable[own] ?? 0;
  const error = errorOf(kubernetes);
  const denied = deniedKubeconfig(input);
  return [
    ...(drain.whyNot === null
      ? []
      : [finding('warning', `${name} is not drained: ${drain.whyNot}`, null, about)]),
    ...(!drain.isDrained && pods > 0
      ? [
          finding(
            'warning',
            `${counted(pods, 'pod')} on ${name} ${pods === 1 ? 'stops' : 'stop'} with it, and disruption budgets are ignored`,
            null,
            about,
          ),
        ]
      : []),
    ...(drain.isDrained && report ? drainFindings(report, task, going, own) : []),
    ...(error && drain.whyNot === null
      ? [unreachedFinding(task, going, denied ?? error, drain.isDrained)]
      : []),
  ];
}

/**
 * The node may still reach the Kubernetes API even if we cannot. If it cannot either, Talos aborts a shutdown but
 * continues a reset (v1alpha1_sequencer.go).
 */
function unreachedFinding(
  task: PowerTask,
  { record: { address }, name }: Going,
  { kind, message, hint }: Failure,
  isDrained: boolean,
): Finding {
  const reason = `could not check the pods on ${name}: ${message}`;
  if (!isDrained || !drainsItself(task) || kind === 'permission') {
    return finding('warning', reason, hint, { address });
  }
  const isShutdown = task.kind === 'shutdown';
  const end = isShutdown ? 'does not shut down' : 'is wiped anyway';
  return finding(
    'warning',
    `${reason}; it drains itself, and ${end} if it cannot reach Kubernetes either`,
    isShutdown ? 'if Kubernetes is down, choose force, which skips the drain' : hint,
    { address },
  );
}

/** Other nodes that are not Ready: fewer places for the evicted pods. */
export function readyFindings(input: PlanInput, going: readonly Going[]): readonly Finding[] {
  const others = input.nodes
    .filter((node) => !going.some(({ record }) => record === node))
    .map((node) => ({ address: node.address, name: nodeName(node) }));
  const unready = foundOn(others, 'kubernetes', input);
  if (unready.length === 0) return [];
  const names = listed(unready.map(({ name }) => name));
  return [finding('warning', `not ready in Kubernetes: ${names}`, 'check them first')];
}

/** Contradictions and risks in the choice of what to wipe. */
export function wipeFindings(task: PowerTask, going: readonly Going[]): readonly Finding[] {
  if (task.kind !== 'reset') return [];
  const leavesMember = going.some(({ loss, endsCluster }) => loss.role !== 'worker' && !endsCluster);
  const member = leavesMember ? ', and its etcd member stays in the list' : '';
  const { wipeMode, userDisks, labels, reboot } = task;
  const bad = userDisks.filter((disk) => !/^\/dev\/[A-Za-z0-9/_.:-]+$/.test(disk));
  return [
    ...(wipeMode === 'user-disks' && userDisks.length === 0
      ? [
          finding(
            'blocked',
            'only user disks will be wiped, but none is set',
            'set their devices, e.g. /dev/sdb',
          ),
        ]
      : []),
    ...(wipeMode === 'system-disk' && userDisks.length > 0
      ? [
          finding(
            'blocked',
            'user disks are set, but only the system disk will be wiped',
            'choose all, or remove the user disks',
          ),
        ]
      : []),
    ...(wipeMode === 'user-disks' && labels.length > 0
      ? [finding('blocked', 'system disk partitions are set, but only user disks will be wiped', null)]
      : []),
    ...bad.map((disk) =>
      finding('blocked', `${JSON.stringify(disk)} is not a device path`, 'use a path like /dev/sdb'),
    ),
    ...(wipesTalos(task) && reboot
      ? [
          finding(
            'warning',
            'Talos itself is wiped from the disk, so the machine boots only from the network, an ISO or an image',
            'to keep Talos on the disk, choose STATE and EPHEMERAL',
          ),
        ]
      : []),
    ...(wipesEphemeral(task) && !task.graceful
      ? [finding('warning', `not graceful: nothing is drained${member}`, null)]
      : []),
  ];
}
