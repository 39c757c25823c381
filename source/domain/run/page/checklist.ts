import { joinFirst } from '../../base/count-text.ts';
import { type Difference, formatDifference } from '../../comparison/findings.ts';
import { isNetworkWorkload } from '../../doctor/pods/system-pods.ts';
import { createAppNamer } from '../../kubernetes/workload.ts';
import { holdsOwnCordon } from '../drain/own-cordon.ts';
import type { CurrentStep } from '../kinds/kind.ts';
import type { NodeObservation, StateBeforeStep } from '../types.ts';
import { hasRebooted, listHealthProblems, listServicesDown } from '../verify/health.ts';
import { isCurrentNodeSilent } from './contact.ts';
import type { ChecklistRow, RunPageInput } from './types.ts';

// What the run verifies after a reboot, from the bottom up. This is for display: the verdict is the state machine's.

type RowName = ChecklistRow['name'];
type Status = Omit<ChecklistRow, 'name'>;

interface RebootedNode extends CurrentStep {
  readonly input: RunPageInput;
  readonly before: StateBeforeStep;
  readonly seen: NodeObservation;
}

const storageAppPattern = /longhorn|rook-ceph|\bcsi\b/;
const notChecked: Status = { state: 'waiting', text: 'not checked yet' };

function getRowName({ subject: { kind, app }, node }: Difference): RowName {
  if (kind === 'API server' || (kind === 'static pod' && app?.startsWith('kube-system/'))) return 'control plane';
  if (kind === 'pod network' || (app && isNetworkWorkload(app))) return 'pod network';
  if (kind === 'disk' || kind === 'volume' || (app && storageAppPattern.test(app))) return 'storage';
  if (kind === 'container' || kind === 'virtual machine') return 'apps';
  return app || node === null ? 'apps' : 'Talos';
}

function checkTalos({ input, task, node, before, seen }: RebootedNode): Status {
  const { version } = seen;
  if (version === null) return notChecked;
  if (task.kind === 'upgrade' && input.state.action !== 'rollback' && version !== node.toVersion) {
    const text = `${version}, not ${node.toVersion}`;
    return { state: 'failed', text, alarm: `${node.name} has booted ${text}.` };
  }
  const services = listServicesDown(before, seen) ?? [];
  if (services.length > 0) return { state: 'running', text: `${version}, waiting for ${joinFirst(services, 3)}` };
  const [problem] = listHealthProblems(before, { isMember: false }, seen);
  return { state: problem ? 'running' : 'done', text: `${version}, ${problem ?? 'services healthy'}` };
}

function checkEtcd({ node, task, seen: { member, stage } }: RebootedNode): Status {
  if (member === 'healthy') return { state: 'done', text: 'in sync' };
  if (member === 'behind') return { state: 'running', text: 'not in sync yet' };
  if (member !== 'gone') return notChecked;
  // A reset leaves etcd on purpose. So does an upgrade of an older Talos, which joins again while it boots.
  if (task.kind === 'reset' || stage === 'booting') return { state: 'running', text: 'not a member yet' };
  return { state: 'failed', text: 'not a member', alarm: `${node.name} is back, but is not an etcd member.` };
}

function findCrash(differences: readonly Difference[], { input: { live, state }, node }: RebootedNode): Status | null {
  const crash = live?.crashes?.find(({ app }) => differences.some(({ subject }) => subject.app === app));
  if (!crash) return null;
  const app = createAppNamer(live?.apps?.all)(crash.app);
  const since = state.action === 'upgrade' && node.fromVersion !== node.toVersion ? ` with ${node.toVersion}` : '';
  return { state: 'failed', text: `${app}: ${crash.reason}`, alarm: `${app} is crashing on ${node.name}${since}.` };
}

function describeDifferences(differences: readonly Difference[], { input, node }: RebootedNode): string {
  const nameApp = createAppNamer(input.live?.apps?.all);
  const names = differences.flatMap(({ subject, node: host, failsOn = host ? [host] : [] }) => {
    const app = subject.kind === 'API server' ? 'kube-apiserver' : subject.app && nameApp(subject.app);
    if (!app) return [];
    const others = failsOn.filter((name) => name !== node.name);
    return others.length > 0 ? `${app} on ${joinFirst(others, 1)}` : app;
  });
  if (names.length > 0) return `waiting for ${joinFirst([...new Set(names)], 2)}`;
  return joinFirst(
    differences.map((difference) => formatDifference(difference, node.name)),
    1,
  );
}

function checkRow(name: RowName, differences: readonly Difference[], rebooted: RebootedNode): Status {
  if (name === 'etcd') return checkEtcd(rebooted);
  if (name === 'Talos') {
    const status = checkTalos(rebooted);
    if (status.state !== 'done' || differences.length === 0) return status;
  }
  // The scheduler and the controller manager crash until their API server is up.
  const crash = name !== 'control plane' && findCrash(differences, rebooted);
  if (crash) return crash;
  if (differences.length > 0) return { state: 'running', text: describeDifferences(differences, rebooted) };
  const { comparison } = rebooted.input.state;
  const isUnread = comparison?.differences.some(
    ({ subject, verdict }) => subject.kind === 'unread' && verdict !== 'fine',
  );
  if (!rebooted.seen.workloads || !comparison?.workloads || isUnread) return notChecked;
  if (name === 'apps' && holdsOwnCordon(rebooted.input.state))
    return { state: 'waiting', text: `${rebooted.node.name} is cordoned until it is fit for pods` };
  return { state: 'done', text: name === 'storage' ? 'disks and daemons as before' : 'as before' };
}

/** Empty unless the node has rebooted and responds. */
export function buildChecklist(input: RunPageInput, turn: CurrentStep): readonly ChecklistRow[] {
  const { before, observation: seen } = turn.nodeState;
  if (!before || !seen || !hasRebooted(before, seen) || isCurrentNodeSilent(input)) return [];
  const open = input.state.comparison?.differences.filter(({ verdict }) => verdict !== 'fine') ?? [];
  const differencesByRow = Map.groupBy(open, getRowName);
  const names: RowName[] = ['Talos'];
  if (before.memberId !== null) names.push('etcd');
  if (turn.node.role !== 'worker' || differencesByRow.has('control plane')) names.push('control plane');
  names.push('pod network', 'storage', 'apps');
  const rebooted = { ...turn, input, before, seen };
  return names.map((name) => ({ name, ...checkRow(name, differencesByRow.get(name) ?? [], rebooted) }));
}
