import { createStore, type StoreApi } from 'zustand/vanilla';
import { getLastValue } from '../../source/domain/base/loaded.ts';
import { getNodeRole, type NodeRecord } from '../../source/domain/cluster/nodes/node.ts';
import { type CheckId, checkIds } from '../../source/domain/preflight/check-list.ts';
import type {
  Check,
  NodePlan,
  PlannedCommand,
  PlannedStep,
  UpgradeChoices,
  UpgradePlan,
} from '../../source/domain/preflight/plan.ts';
import { createEmptySurvey, type Finding, type PlanSurvey } from '../../source/domain/preflight/survey.ts';
import {
  describeRunDuration,
  estimateRunDuration,
  estimateWayDuration,
} from '../../source/domain/run/overview/estimate.ts';
import type { UpgradeGoal } from '../../source/domain/upgrade/goal.ts';
import type { RunSource, UpgradeSource } from '../../source/ui/core/screen.ts';
import { image, keptImage, makeChoices } from './plans.ts';
import { releases } from './releases.ts';

export const choices: UpgradeChoices = makeChoices();

export function finding(status: Finding['status'], reason: string, rest: Partial<Finding> = {}): Finding {
  const concerns = rest.address ? [rest.address] : [];
  return {
    status,
    reason,
    remedy: null,
    address: null,
    concerns,
    canOverride: false,
    isOverridden: false,
    ...rest,
  };
}

const titles: Partial<Record<CheckId, string>> = {
  nodes: 'all nodes answer',
  'kubernetes-range': 'Kubernetes fits',
  'image-pulled': 'image on the nodes',
  quorum: 'quorum stays',
};

/** A check with these findings: with none it has passed. */
export function check(id: CheckId, findings: readonly Finding[] = [], reading: string | null = null): Check {
  const open = findings.filter(({ status, isOverridden }) => status === 'blocked' && !isOverridden);
  const [first] = [...open, ...findings];
  const status = open.length > 0 ? 'blocked' : reading !== null ? 'reading' : first ? 'warning' : 'passed';
  const summary = status === 'reading' ? `reading ${reading}` : (first?.reason ?? 'nothing blocks it');
  return {
    id,
    title: titles[id] ?? id.replaceAll('-', ' '),
    status,
    summary,
    findings,
    ...(status === 'reading' && reading !== null && { awaits: reading }),
  };
}

/** All checks passed, but for these. */
export function checksWith(...others: readonly Check[]): readonly Check[] {
  return checkIds.filter((id) => id !== 'storage').map((id) => others.find((one) => one.id === id) ?? check(id));
}

function commandOf(node: string, command: readonly string[]): PlannedCommand {
  return { program: 'talosctl', command, endpoint: '192.168.1.101', node };
}

function upgraded(node: NodeRecord, index: number): NodePlan {
  const { address, facts } = node;
  return {
    address,
    name: getLastValue(facts.hostname) ?? address,
    role: getNodeRole(node),
    part: 'upgrade',
    from: getLastValue(facts.version)?.talosVersion ?? null,
    to: 'v1.13.9',
    image: keptImage,
    command: commandOf(address, ['upgrade', '--image', image, '--progress', 'plain', '--drain-timeout', '300s']),
    place: index === 2 ? 'etcd leader, last of the control planes' : null,
    meanwhile: ['etcd 2/3, can lose 0', '2 of 3 control planes'],
    confirmation: getNodeRole(node) === 'worker' ? 'y' : 'name',
  };
}

function stepsOf(nodes: readonly NodePlan[]): readonly PlannedStep[] {
  const going = nodes.filter(({ part }) => part === 'upgrade');
  const pull = ['image', 'pull', '--namespace', 'system', image];
  const snapshot = commandOf('192.168.1.101', ['etcd', 'snapshot', 'etcd-homelab-v1.13.1.db']);
  return [
    {
      title: 'Before the first node',
      commands: [snapshot, ...going.map(({ address }) => commandOf(address, pull))],
    },
    ...going.map(({ name, command }, index) => ({
      title: `${index + 1} of ${going.length}: ${name}`,
      commands: command ? [command] : [],
    })),
  ];
}

/** A plan as one would come of these choices, made by simple rules of its own: the pages draw whatever a plan says. */
export function planFor(
  nodes: readonly NodeRecord[],
  chosen: UpgradeChoices,
  checks: readonly Check[] = checksWith(),
): UpgradePlan {
  const place = (address: string): number => {
    const by = [chosen.canary === address ? -1 : 0, chosen.sequence.indexOf(address)] as const;
    return by[0] < 0 ? -1 : by[1] < 0 ? 1000 : by[1];
  };
  const parts = nodes.map((node, index): NodePlan => {
    const plan = upgraded(node, index);
    const isOut = chosen.leftOut.includes(node.address);
    const isThere = plan.from === 'v1.13.9';
    if (!isOut && !isThere) return { ...plan, place: chosen.canary === node.address ? 'canary' : plan.place };
    const part = isOut ? 'left out' : 'at target';
    const none = { image: null, command: null, place: null, meanwhile: [] } as const;
    return { ...plan, ...none, part, to: plan.from };
  });
  const going = parts.filter(({ part }) => part === 'upgrade').toSorted((a, b) => place(a.address) - place(b.address));
  const all = [...going, ...parts.filter(({ part }) => part !== 'upgrade')];
  const step = { kind: 'talos', from: 'v1.13.1', to: 'v1.13.9', why: 'target', etcd: null } as const;
  const has = (status: Check['status']): boolean => checks.some((one) => one.status === status);
  return {
    target: chosen.target,
    path: { steps: [step], problems: [] },
    step,
    nodes: all,
    checks,
    steps: stepsOf(all),
    verdict: has('blocked') ? 'blocked' : has('reading') ? 'reading' : 'ready',
  };
}

export interface FakeUpgrade extends UpgradeSource {
  readonly survey: StoreApi<PlanSurvey>;
  /** What was asked of it: start, stop, refresh, pulls. */
  readonly asked: readonly string[];
}

const none = { kind: 'none' } as const;
const nothing = (): void => {};

/** No run, and none begins. */
const noRun: RunSource = {
  getState: () => none,
  subscribe: () => nothing,
  unfinished: () => null,
  open: nothing,
  begin: () => 'not in this test',
  confirm: () => false,
  choose: nothing,
  pause: nothing,
  resume: nothing,
  collectSupport: async () => 'not in this test',
  dismiss: nothing,
  leftRunning: () => [],
};

/** Gives the wizard plans, and notes what it asks for. */
export function fakeUpgrade(
  plan: (chosen: UpgradeChoices, survey: PlanSurvey) => UpgradePlan,
  defaults: UpgradeChoices = choices,
  commandLine: UpgradeSource['commandLine'] = null,
  run: RunSource = noRun,
): FakeUpgrade {
  const asked: string[] = [];
  let goal: UpgradeGoal | null = null;
  const survey = createStore<PlanSurvey>()(() => createEmptySurvey([{ path: 'talosctl', minor: null }]));
  return {
    survey,
    releases,
    releaseList: null,
    goal: {
      read: () => goal,
      save(saved) {
        goal = saved;
      },
    },
    estimateWay: (size) => estimateWayDuration(size, survey.getState(), { steadyTime: 10, podWatchTime: 30, soak: 0 }),
    defaults,
    commandLine,
    asked,
    run,
    start: () => asked.push('start'),
    stop: () => asked.push('stop'),
    refresh: () => asked.push('refresh'),
    pull: (images) => {
      asked.push(`pull ${Object.keys(images).join(' ')}`);
      survey.setState(({ pulls }) => ({
        pulls: {
          ...pulls,
          ...Object.fromEntries(
            Object.entries(images).map(([address, one]) => [
              address,
              { image: one, pull: { state: 'pulling' as const } },
            ]),
          ),
        },
      }));
    },
    plan: (chosen) => plan(chosen, survey.getState()),
    estimateDuration: (one) =>
      estimateRunDuration(one, survey.getState(), { steadyTime: 30, podWatchTime: 120, soak: 0 }),
    describeDuration: (one) =>
      describeRunDuration(one, survey.getState(), { steadyTime: 30, podWatchTime: 120, soak: 0 }),
    shown: ({ program, command, endpoint, node }) => [program, '-e', endpoint, '-n', node, ...command].join(' '),
  };
}
