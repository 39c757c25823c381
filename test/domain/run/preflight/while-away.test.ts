import { describe, expect, it } from 'vitest';
import { initRunState } from '../../../../source/domain/run/machine/state-machine.ts';
import { describeChangesWhileAway, getPendingQuestion } from '../../../../source/domain/run/preflight/while-away.ts';
import type { OfferedChoice, RunState, StopDiagnosis } from '../../../../source/domain/run/types.ts';
import { byCheck } from '../../../helpers/reasons.ts';
import { type Recorder, record, upgradeNext } from '../recorder.ts';
import { exit, rolledBack, runPlan, silent, unchanged, upgraded } from '../run-lab.ts';

/** What is said of this, after the journal had told so much. */
function since(
  journal: (run: Recorder) => void,
  meanwhile: (run: Recorder) => void,
  plan = runPlan({ baseline: [] }),
): readonly string[] {
  const run = record(plan);
  journal(run);
  const before: RunState = run.state();
  run.send({ type: 'resumed' });
  meanwhile(run);
  return describeChangesWhileAway(before, run.state());
}

const prepared = (run: Recorder) => run.prepare(null);
function confirmed(run: Recorder): void {
  prepared(run);
  run.check();
  run.confirm();
}
function started(run: Recorder): void {
  confirmed(run);
  run.started();
}
const snapshot = { path: '/s/etcd.db', bytes: 5, sha256: 'aa' };

describe('the summary on resuming before the first node', () => {
  it.each([
    ['the snapshot', () => {}, () => {}, 'taking the snapshot again'],
    [
      'the images',
      (run: Recorder) => {
        run.prepare(snapshot, ['no image']);
        run.send({ type: 'continued' });
      },
      () => {},
      'the snapshot exists; pulling the missing images again',
    ],
    ['a check', prepared, () => {}, 'nothing was started: m1mac is being checked again'],
    [
      'a question',
      (run: Recorder) => {
        prepared(run);
        run.check();
      },
      (run: Recorder) => run.check(),
      'nothing was started: m1mac is waiting for confirmation',
    ],
    [
      'a pause',
      (run: Recorder) => {
        prepared(run);
        run.send({ type: 'paused' });
      },
      () => {},
      'nothing was started: still paused: paused by you',
    ],
  ] as const)('%s', (_name, journal, meanwhile, words) => {
    expect(since(journal, meanwhile)).toEqual([words]);
  });
});

describe("the summary on resuming during a node's upgrade", () => {
  it('reports that talosctl exited and the node rebooted', () => {
    expect(
      since(started, (run) => {
        run.end(exit(0), 'yes');
        run.see({ ...upgraded, ready: false });
      }),
    ).toEqual(['talosctl upgrade of m1mac exited with code 0', 'm1mac has rebooted and runs v1.13.3']);
  });

  it('reports that the node is done and the next one awaits confirmation', () => {
    const said = since(started, (run) => {
      run.end(exit(0), 'yes');
      run.see(upgraded);
      run.check();
    });
    expect(said).toEqual([
      'talosctl upgrade of m1mac has exited',
      'm1mac has rebooted and runs v1.13.3',
      'm1mac is done and verified',
      'nothing was started: intel is waiting for confirmation',
    ]);
  });

  it('reports an unknown talosctl exit, and nothing about an unresponsive node', () => {
    expect(
      since(started, (run) => {
        run.end({ kind: 'unknown' }, 'not known');
        run.see(silent);
      }),
    ).toEqual(['unknown how talosctl upgrade of m1mac exited']);
  });

  it('reports that talosctl is, or may be, still running', () => {
    expect(since(started, (run) => run.see(unchanged))).toEqual(['talosctl upgrade of m1mac was still running']);
    expect(since(confirmed, () => {})).toEqual(['unknown whether talosctl upgrade of m1mac is running']);
  });

  it('reports that talosctl never started', () => {
    const said = since(confirmed, (run) =>
      run.send({
        type: 'not started',
        reason: 'it was withdrawn',
        address: '10.0.0.3',
        ticket: run.state().step?.ticket ?? -1,
      }),
    );
    expect(said).toEqual([
      'talosctl upgrade of m1mac was never started: it was withdrawn',
      'm1mac: Untouched: runs v1.13.1 as before.',
    ]);
  });

  it('reports that the node rolled back to the old version', () => {
    const said = since(started, (run) => {
      run.end(exit(0), 'yes');
      run.see(rolledBack);
    });
    expect(said[1]).toMatch(/^m1mac: Rolled back to v1\.13\.1/);
  });

  it('reports that an earlier failure still needs a decision', () => {
    const failed = (run: Recorder) => {
      started(run);
      run.end(exit(1), 'no');
      run.see(unchanged);
    };
    expect(since(failed, (run) => run.see(unchanged))).toEqual(['nothing was started: choose what to do with m1mac']);
  });

  it('does not repeat what was already known', () => {
    const booted = (run: Recorder) => {
      started(run);
      run.see({ ...upgraded, ready: false });
    };
    const said = since(booted, (run) => run.see({ ...upgraded, servicesDown: ['etcd'] }));
    expect(said).toEqual(['talosctl upgrade of m1mac was still running']);
  });
});

describe('a run that has ended', () => {
  it('has an empty summary on resume', () => {
    const whole = (run: Recorder) => {
      prepared(run);
      for (let turn = 0; turn < 3; turn += 1) upgradeNext(run, upgraded);
      run.send({ type: 'cluster checked', ticket: run.state().ticket, problems: [], isFinal: true });
    };
    expect(since(whole, () => {})).toEqual([]);
  });
});

const { state } = initRunState(runPlan());
const words = (patch: Partial<RunState>) => getPendingQuestion({ ...state, ...patch })?.text ?? null;

it('the waiting message says what the run needs, without error details', () => {
  expect(words({ phase: 'confirming' })).toBe('upgrade of m1mac waits for your confirmation');
  expect(words({ phase: 'confirming', action: 'keep' })).toBe(
    'keep the new configuration of m1mac? Otherwise it reverts',
  );
  expect(words({ phase: 'failed' })).toBe('upgrade of m1mac failed; choose what to do next');
  const reasons = ['the gate command failed once: token=abc'];
  expect(words({ phase: 'paused', reasons: byCheck(...reasons), disturbances: byCheck(...reasons) })).toBe(
    'upgrade is paused before m1mac',
  );
});

it('a stop that can go on is news again, but not one whose remedy is to go back', () => {
  const ask = (remedy: OfferedChoice, status: StopDiagnosis['status'] = 'ready') =>
    getPendingQuestion({
      ...state,
      phase: 'paused',
      disturbances: byCheck('quorum'),
      diagnosis: { cause: null, blockers: [], remedy, status },
    });
  expect(ask('continue')?.text).toBe('upgrade is paused before m1mac; it can go on now');
  expect(ask('continue')?.key).not.toBe(ask('continue', 'passing')?.key);
  expect(ask('rollback')).toEqual(ask('continue', 'passing'));
});

it('there is no waiting message if the run is progressing, has ended or was paused by the user', () => {
  for (const phase of ['preparing', 'checking', 'working', 'between', 'ended'] as const) {
    expect(words({ phase })).toBeNull();
  }
  expect(words({ phase: 'paused', reasons: byCheck('paused by you'), disturbances: [] })).toBeNull();
});

it('warns that a run from an older journal has no baseline to compare nodes with', () => {
  expect(since(started, () => {}, runPlan()).join()).toContain('without a baseline');
});
