import { describe, expect, it } from 'vitest';
import { listAvailableChoices } from '../../../../source/domain/run/choices/choices.ts';
import { describeRunLeftovers } from '../../../../source/domain/run/preflight/leftovers.ts';
import type { NodeCondition, RunPlan, RunUserChoice } from '../../../../source/domain/run/types.ts';
import { getGoBackVersion } from '../../../../source/domain/run/undo/go-back-text.ts';
import { saying } from '../../../helpers/reasons.ts';
import {
  type Drive,
  drive,
  exit,
  nodesOfLab,
  rolledBack,
  runNode,
  runPlan,
  silent,
  step,
  unchanged,
  upgraded,
  working,
} from '../run-lab.ts';

interface Row {
  readonly title: string;
  readonly steps: (run: Drive) => void;
  readonly plan?: Partial<RunPlan>;
  readonly condition: NodeCondition;
  readonly choices: readonly RunUserChoice[];
}

const sickAfter = (run: Drive) => {
  run.end(exit(0), 'yes');
  run.see({ ...upgraded, ready: false });
  run.timeIsUp();
};
const worker = [runNode('pi', '10.0.0.4', 'worker')];

const failures: readonly Row[] = [
  {
    title: 'refused',
    steps: (run) => {
      run.end(exit(1), 'no');
      run.see(unchanged);
    },
    condition: 'untouched',
    choices: ['retry', 'skip', 'abort'],
  },
  {
    title: 'drain blocked after the installation',
    steps: (run) => {
      run.end(exit(1), 'yes');
      run.see({ ...unchanged, cordoned: true });
    },
    condition: 'installed, not rebooted',
    choices: ['watch', 'reboot', 'uncordon', 'skip', 'abort'],
  },
  {
    title: 'drain blocked on an older node',
    steps: (run) => {
      run.end(exit(1), 'no');
      run.see({ ...unchanged, cordoned: true });
      run.timeIsUp();
    },
    condition: 'untouched',
    choices: ['retry', 'watch', 'uncordon', 'skip', 'abort'],
  },
  {
    title: 'upgraded, but never uncordoned',
    steps: (run) => {
      run.end(exit(1), 'yes');
      run.see({ ...upgraded, cordoned: true });
      run.timeIsUp();
    },
    condition: 'left cordoned',
    choices: ['watch', 'uncordon', 'skip', 'abort'],
  },
  {
    title: 'killed',
    steps: (run) => {
      run.end({ kind: 'unknown' }, 'not known');
      run.see(unchanged);
      run.timeIsUp();
    },
    condition: 'perhaps installed',
    choices: ['watch', 'reboot', 'skip', 'abort'],
  },
  {
    title: 'never came back',
    steps: (run) => {
      run.end(exit(1), 'yes');
      run.see(silent);
      run.timeIsUp();
    },
    condition: 'does not answer',
    choices: ['watch', 'skip', 'abort'],
  },
  {
    title: 'never seen at all',
    steps: (run) => {
      run.end(exit(1), 'yes');
      run.timeIsUp();
    },
    condition: 'does not answer',
    choices: ['watch', 'skip', 'abort'],
  },
  {
    title: 'the node goes on by itself for long',
    steps: (run) => {
      run.end({ kind: 'unknown' }, 'not known');
      run.see({ ...unchanged, stage: 'upgrading' });
      run.timeIsUp();
    },
    condition: 'on its way',
    choices: ['watch', 'abort'],
  },
  {
    title: 'rolled back',
    steps: (run) => {
      run.end(exit(0), 'yes');
      run.see(rolledBack);
    },
    condition: 'rolled back',
    choices: ['retry', 'skip', 'abort'],
  },
  {
    title: 'talosctl still runs when time is up',
    steps: (run) => {
      run.see(silent);
      run.timeIsUp();
    },
    condition: 'does not answer',
    choices: ['watch', 'end talosctl', 'abort'],
  },
  {
    title: 'not well, the same etcd',
    steps: sickAfter,
    condition: 'not well',
    choices: ['watch', 'rollback', 'skip', 'abort'],
  },
  {
    title: 'not well, another etcd, the others run the old one',
    steps: sickAfter,
    plan: { etcdMinor: 'changes' },
    condition: 'not well',
    choices: ['watch', 'rollback', 'skip', 'abort'],
  },
  {
    title: 'not well, another etcd, the only member',
    steps: sickAfter,
    plan: { etcdMinor: 'changes', nodes: nodesOfLab.slice(1) },
    condition: 'not well',
    choices: ['watch', 'skip', 'abort'],
  },
  {
    title: 'not well, another etcd, a member that stays',
    steps: sickAfter,
    plan: { etcdMinor: 'changes', nodes: nodesOfLab.slice(1), controlPlanesStaying: 1 },
    condition: 'not well',
    choices: ['watch', 'rollback', 'skip', 'abort'],
  },
  {
    title: 'not well, another etcd, the others had the new one before',
    steps: sickAfter,
    plan: { etcdMinor: 'changes', step: { ...step, from: 'v1.12.11' } },
    condition: 'not well',
    choices: ['watch', 'skip', 'abort'],
  },
  {
    title: 'not well, nobody knows which etcd',
    steps: sickAfter,
    plan: { etcdMinor: 'not known' },
    condition: 'not well',
    choices: ['watch', 'skip', 'abort'],
  },
  {
    title: 'a worker that is not well, whatever etcd does',
    steps: sickAfter,
    plan: { etcdMinor: 'changes', nodes: worker },
    condition: 'not well',
    choices: ['watch', 'rollback', 'skip', 'abort'],
  },
  {
    title: 'not well, of the same version',
    steps: sickAfter,
    plan: { nodes: nodesOfLab.map((node) => ({ ...node, fromVersion: node.toVersion })) },
    condition: 'not well',
    choices: ['retry', 'watch', 'skip', 'abort'],
  },
];

describe('listAvailableChoices after a failure', () => {
  it.each(failures)('$title: $condition', ({ steps, plan, condition, choices }) => {
    const run = working(steps, runPlan(plan));
    expect(run.state().phase).toBe('failed');
    expect(run.state().nodes[0]?.condition).toBe(condition);
    const canGoBack = condition === 'not well' && getGoBackVersion(run.state()) !== null;
    expect(listAvailableChoices(run.state())).toEqual([...choices, ...(canGoBack ? ['go back'] : [])]);
  });

  it('offers a rollback after a failed schematic change, and verifies it by schematic', () => {
    const nodes = nodesOfLab.map((node) => ({ ...node, toVersion: node.fromVersion, schematic: 'bbbb' }));
    const broken = { ...rolledBack, schematic: 'bbbb', stage: 'booting', ready: false } as const;
    const run = working((late) => {
      late.end(exit(1), 'yes');
      late.see(broken);
      late.timeIsUp();
    }, runPlan({ nodes }));
    expect(listAvailableChoices(run.state())).toEqual(['watch', 'rollback', 'skip', 'abort']);
    run.choose('rollback');
    run.toQuestion({ schematic: 'bbbb', bootId: 'boot-2', bootMarker: 'marker-2' });
    run.confirm();
    run.end(exit(0), 'not known');
    run.see({ ...unchanged, schematic: 'bbbb', bootId: 'boot-3', bootMarker: 'marker-3' });
    expect(run.state().nodes[0]?.condition).toBe('not as planned');
  });

  it('offers watching instead of a retry if the upgrade succeeds after the timeout', () => {
    const run = working((late) => {
      late.end(exit(1), 'yes');
      late.see(silent);
      late.timeIsUp();
      late.see(upgraded);
    });
    expect(run.state().phase).toBe('failed');
    expect(listAvailableChoices(run.state())).toEqual(['watch', 'abort', 'go back']);
  });
});

describe('listAvailableChoices without a failure', () => {
  it('offers skip for an untouched node, and abort until the run ends', () => {
    const run = drive();
    expect(listAvailableChoices(run.state())).toEqual(['abort']);
    run.toQuestion();
    expect(listAvailableChoices(run.state())).toEqual(['skip', 'abort']);
    run.confirm();
    expect(listAvailableChoices(run.state())).toEqual(['end talosctl', 'abort']);
    run.end(exit(0), 'yes');
    expect(listAvailableChoices(run.state())).toEqual(['stop waiting', 'abort']);
    run.choose('abort');
    expect(listAvailableChoices(run.state())).toEqual([]);
  });
});

describe('choosing "stop waiting" after talosctl exits', () => {
  it('assesses the node from its last observation', () => {
    const run = working();
    run.choose('stop waiting');
    expect(run.state().phase).toBe('working');
    run.end({ kind: 'unknown' }, 'not known');
    run.see(unchanged);
    expect(run.state()).toMatchObject({ phase: 'working' });
    run.choose('stop waiting');
    expect(run.state()).toMatchObject({
      phase: 'failed',
      nodes: [{ condition: 'perhaps installed' }, {}, {}],
    });
    expect(listAvailableChoices(run.state())).toContain('reboot');
  });

  it('reports the node as not responding if it has not been seen since', () => {
    const run = working();
    run.end(exit(0), 'yes');
    run.choose('stop waiting');
    expect(run.state()).toMatchObject({ phase: 'failed', nodes: [{ condition: 'does not answer' }, {}, {}] });
  });
});

describe('describeRunLeftovers', () => {
  it.each([
    { title: 'nothing before the first start', run: drive(), left: [] },
    {
      title: 'a start that is not written down',
      run: working(),
      left: ['talosctl upgrade of m1mac may be running and continues on its own'],
    },
    {
      title: 'talosctl',
      run: working((run) => run.send({ type: 'started', address: '10.0.0.3', ticket: run.state().step?.ticket ?? -1 })),
      left: ['talosctl upgrade of m1mac is running and continues on its own'],
    },
    {
      title: 'a node on its way',
      run: working((run) => run.end(exit(0), 'yes')),
      left: ['m1mac is still in progress, but no longer watched'],
    },
    {
      title: 'a system that waits for a boot, and a cordon',
      run: working((run) => {
        run.end(exit(1), 'yes');
        run.see({ ...unchanged, cordoned: true });
      }),
      left: ['m1mac boots the new system at its next boot', 'm1mac stays cordoned: kubectl uncordon m1mac'],
    },
    {
      // Perhaps after the run began: its node had no turn yet.
      title: 'a cordon by somebody else, and not since when',
      run: (() => {
        const run = drive();
        run.toQuestion({ cordoned: true });
        run.confirm();
        run.end(exit(1), 'no');
        run.see({ ...unchanged, cordoned: true });
        return run;
      })(),
      left: ['m1mac stays cordoned, not by this run: kubectl uncordon m1mac'],
    },
    {
      title: 'a talosctl that hangs',
      run: working((run) => {
        run.see(upgraded);
        run.timeIsUp();
      }),
      left: ['talosctl of m1mac was left running and may still run'],
    },
  ])('reports $title, including after an abort', ({ run, left }) => {
    expect(describeRunLeftovers(run.state())).toEqual(left);
    run.choose('abort');
    expect(run.state()).toMatchObject({ phase: 'ended', outcome: 'aborted', reasons: saying(...left) });
  });
});
