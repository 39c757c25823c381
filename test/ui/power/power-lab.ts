import { getLastValue } from '../../../source/domain/base/loaded.ts';
import { getNodeRole, type NodeRecord } from '../../../source/domain/cluster/nodes/node.ts';
import type { PowerCheck, PowerNodePlan, PowerPlan, PowerRequest } from '../../../source/domain/power/types.ts';
import { type PowerCheckId, powerCheckIds } from '../../../source/domain/preflight/check-list.ts';
import type { Finding } from '../../../source/domain/preflight/survey.ts';
import type { PowerSource } from '../../../source/ui/core/data-sources.ts';

const titles: Readonly<Record<PowerCheckId, string>> = {
  session: 'may be done from here',
  nodes: 'the nodes answer',
  endpoint: 'an endpoint leads there',
  etcd: 'etcd is whole',
  quorum: 'quorum stays',
  'api-servers': 'API servers',
  kubernetes: 'Kubernetes',
  storage: 'Storage',
  configuration: 'Configuration',
  wipe: 'what is wiped',
};

export function powerCheck(
  id: PowerCheckId,
  findings: readonly Finding[] = [],
  reading: string | null = null,
): PowerCheck {
  const open = findings.filter(({ status, isOverridden }) => status === 'blocked' && !isOverridden);
  const [first] = [...open, ...findings];
  const status = open.length > 0 ? 'blocked' : reading !== null ? 'reading' : first ? 'warning' : 'passed';
  const summary = status === 'reading' ? `reading ${reading}` : (first?.reason ?? 'nothing blocks it');
  return {
    id,
    title: titles[id],
    status,
    summary,
    findings,
    ...(status === 'reading' && reading !== null && { awaits: reading }),
  };
}

function commandOf({ task }: PowerRequest): readonly string[] {
  switch (task.kind) {
    case 'reboot':
      return ['reboot', '--mode', task.mode, ...(task.drain ? ['--drain'] : [])];
    case 'shutdown':
      return ['shutdown', ...(task.force ? ['--force'] : [])];
    case 'rollback':
      return ['rollback'];
    case 'apply':
      return ['apply-config', '--mode', 'try'];
    case 'reset':
      return [
        'reset',
        `--graceful=${task.graceful}`,
        ...(task.reboot ? ['--reboot'] : []),
        '--wipe-mode',
        task.wipeMode,
        ...task.labels.flatMap((label) => ['--system-labels-to-wipe', label]),
        ...task.userDisks.flatMap((disk) => ['--user-disks-to-wipe', disk]),
      ];
  }
}

const does: Readonly<Record<PowerRequest['task']['kind'], readonly string[]>> = {
  reboot: ['Its pods are evicted (cordon and drain).', 'Its services stop, and it boots again.'],
  shutdown: ['Its pods are evicted (cordon and drain).', 'The machine powers off.'],
  apply: ['machine.sysctls: 1 → 2'],
  rollback: ['It boots the Talos that was there before its last upgrade.'],
  reset: [
    'Its etcd member leaves the cluster. 2 members stay; etcd can lose 0 more.',
    'The whole system disk is wiped, including Talos.',
    'This cannot be undone.',
  ],
};

function nodeOf(request: PowerRequest, node: NodeRecord, isLast: boolean): PowerNodePlan {
  const { address, facts } = node;
  const role = getNodeRole(node);
  return {
    address,
    name: getLastValue(facts.hostname) ?? address,
    role,
    version: getLastValue(facts.version)?.talosVersion ?? null,
    command: {
      program: 'talosctl',
      command: commandOf(request),
      endpoint: '192.168.1.101',
      node: address,
    },
    place: isLast ? 'etcd leader, last of the control planes' : null,
    does: does[request.task.kind],
    meanwhile: role === 'worker' ? ['pods run elsewhere'] : ['etcd 2/3, can lose 0', '2 of 3 control planes'],
    confirmation: role === 'worker' ? 'y' : 'name',
  };
}

export interface PlanParts {
  readonly checks?: readonly PowerCheck[];
  readonly verdict?: PowerPlan['verdict'];
  readonly afterwards?: readonly string[];
  readonly confirmation?: PowerNodePlan['confirmation'];
}

/** A plan as one would come of the request: by simple rules of its own. */
export function powerPlan(
  request: PowerRequest,
  nodes: readonly NodeRecord[],
  { checks = [], afterwards = [], confirmation, verdict }: PlanParts = {},
): PowerPlan {
  const wanted = nodes.filter(({ address }) => request.addresses.includes(address));
  const ids = powerCheckIds.filter(
    (id) =>
      id !== 'storage' &&
      (id !== 'wipe' || request.task.kind === 'reset') &&
      (id !== 'configuration' || request.task.kind === 'apply'),
  );
  const all = ids.map((id) => checks.find((one) => one.id === id) ?? powerCheck(id));
  const has = (status: PowerCheck['status']): boolean => all.some((one) => one.status === status);
  const isUnread = all.some(({ id, status }) => id === 'configuration' && status === 'reading');
  const unread = isUnread ? { command: null, does: [] } : {};
  return {
    request,
    nodes: wanted.map((node, index) => {
      const plan = nodeOf(request, node, wanted.length > 1 && index === wanted.length - 1);
      return { ...plan, ...unread, confirmation: confirmation ?? plan.confirmation };
    }),
    checks: all,
    afterwards: afterwards.map((words) => ({ address: null, words })),
    verdict: verdict ?? (has('blocked') ? 'blocked' : has('reading') ? 'reading' : 'ready'),
  };
}

export interface FakePower extends PowerSource {
  readonly begun: readonly PowerRequest[];
  /** The requests of which a plan was wanted. */
  readonly planned: readonly PowerRequest[];
  /** Those for which new configurations were wanted. */
  readonly prepared: readonly PowerRequest[];
}

/** @param problem - why nothing begins */
export function fakePower(
  nodes: readonly NodeRecord[],
  parts: (request: PowerRequest) => PlanParts = () => ({}),
  problem: string | null = null,
): FakePower {
  const begun: PowerRequest[] = [];
  const planned: PowerRequest[] = [];
  const prepared: PowerRequest[] = [];
  return {
    begun,
    planned,
    prepared,
    prepare: (request) => {
      prepared.push(request);
    },
    plan: (request) => {
      planned.push(request);
      return powerPlan(request, nodes, parts(request));
    },
    begin: (request) => {
      begun.push(request);
      return problem;
    },
  };
}
