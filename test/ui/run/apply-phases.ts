import type { PendingConfirmation, RunPlan } from '../../../source/domain/run/types.ts';
import type { RunView } from '../../../source/state/run/run-view.ts';
import { apply, beforeApply, has } from '../../domain/run/apply-lab.ts';
import { type Drive, exit } from '../../domain/run/run-lab.ts';
import { readAt } from '../../helpers/nodes.ts';
import { homelabPlan, progressOf } from '../../helpers/runs.ts';
import { ranTo, toQuestion } from './phases.ts';

const plan: RunPlan = {
  ...homelabPlan,
  task: { ...apply, overrides: [] },
  step: null,
  nodes: homelabPlan.nodes.map((node) => ({ ...node, toVersion: node.fromVersion, image: null })),
};

const command = (...mode: readonly string[]): PendingConfirmation['command'] => ({
  program: 'talosctl',
  command: ['apply-config', '--file', '/dev/fd/3', '--mode', ...mode],
  endpoint: '192.168.1.101',
  node: plan.nodes[0]?.address ?? '',
});

function toApply(run: Drive): void {
  toQuestion(run, {
    before: beforeApply('trial'),
    command: command('try', '--timeout', '120s'),
    does: [
      '1 change, in try mode for 2 minutes; reverts automatically unless you keep it',
      'machine.sysctls["vm.swappiness"]: 60 → 10',
    ],
    meanwhile: [],
    warnings: [],
  });
}

function onTrial(run: Drive): void {
  toApply(run);
  run.confirm();
  run.end(exit(0), 'not known');
  run.see(has('new', 'old'));
}

function toKeep(run: Drive): void {
  onTrial(run);
  toQuestion(run, {
    command: command('no-reboot'),
    does: ['Effects on the node:', 'vm.swappiness: 60 → 10'],
    meanwhile: [],
    warnings: [],
  });
}

const ours = (steps: (run: Drive) => void, trialEndsAt: number | null = null): RunView => ({
  kind: 'ours',
  run: progressOf(ranTo(steps, plan), { trialEndsAt }),
});

/** A run that applies configurations, where it differs from others. */
export const applyViews: Readonly<Record<string, RunView>> = {
  'asked to apply': ours(toApply),
  'asked to keep': ours(toKeep, readAt + 100_000),
  reverting: ours((run) => {
    toKeep(run);
    run.choose('revert');
    run.see(has('new', 'old'));
  }, readAt + 60_000),
  refused: ours((run) => {
    toApply(run);
    run.confirm();
    run.end(exit(1), 'not known');
    run.see(has('old', 'old'));
  }),
  'on trial, without an end': ours((run) => {
    toKeep(run);
    run.send({
      type: 'trial over',
      address: plan.nodes[0]?.address ?? '',
      ticket: run.state().step?.ticket ?? -1,
    });
    run.see(has('new', 'old'));
  }),
};
