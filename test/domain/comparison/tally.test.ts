import { expect, it } from 'vitest';
import type { RunContext } from '../../../source/domain/comparison/occurrences.ts';
import type { SignalSeries } from '../../../source/domain/comparison/signals.ts';
import { tallySignals } from '../../../source/domain/comparison/tally.ts';

/** The run began at second 100. The node "new" had its step from 200 to 300. */
const context: RunContext = {
  now: 1_000_000,
  begunAt: 100_000,
  patienceMs: 120_000,
  newNodes: new Map([['new', { name: 'new' }]]),
  steps: [{ ticket: 1, node: 'new', isControlPlane: false, from: 200_000, downAt: 210_000, to: 300_000 }],
  outages: [],
  changed: [],
  failingJobs: [],
};

const crash = (node: string | null, seconds: readonly number[], more: Partial<SignalSeries> = {}): SignalSeries => ({
  signature: 'crash',
  kind: 'crash',
  source: 'pods',
  subject: 'apps/web',
  node,
  text: '',
  times: seconds.flatMap((at) => [at * 1000, 1]),
  ...more,
});

const warning = { signature: 'event FailedMount', kind: 'warning' } as const;
const tally = (...all: readonly SignalSeries[]) => tallySignals(all, context);

it('counts a node as old before its step and as new after it, and leaves out the step and the time before the run', () => {
  const { crashes, warnings } = tally(
    crash('new', [50, 150, 250, 400, 500]),
    crash('old', [50, 250]),
    crash(null, [400]),
  );
  expect(crashes).toEqual({ onNew: 2, onOld: 2, mostly: 'apps/web' });
  expect(warnings).toEqual({ onNew: 0, onOld: 0, mostly: null });
});

it.each([
  ['crash', 'starting', 0, 0],
  ['job', 'failed', 1, 0],
  ['reboot', 'boot', 1, 0],
  ['event Unhealthy', 'starting', 0, 0],
  ['unready', 'unready', 0, 1],
  ['event FailedMount', 'warning', 0, 1],
] as const)('counts "%s" of the kind %s as %i crashes and %i warnings', (signature, kind, ...counts) => {
  const { crashes, warnings } = tally(crash('new', [400], { signature, kind }));
  expect([crashes.onNew, warnings.onNew]).toEqual(counts);
});

it("leaves out what the run's own reboots and outages explain", () => {
  const outages = [{ subject: 'apps/db', isDown: true, from: 500_000, to: 600_000 }];
  expect(tallySignals([crash('new', [330, 331, 550, 630])], { ...context, outages }).crashes.onNew).toBe(1);
});

it('names the node for its own signals', () => {
  expect(tally(crash('new', [400], { ...warning, subject: '' })).warnings.mostly).toBe('new');
});

it('names the subject with the most occurrences on new nodes, and rounds counts that were spread', () => {
  const db = crash('new', [], { subject: 'apps/db', times: [400_000, 1.7, 500_000, 1.7] });
  const { crashes } = tally(crash('new', [400, 500]), crash('old', [400, 500, 600]), db);
  expect(crashes).toEqual({ onNew: 5, onOld: 3, mostly: 'apps/db' });
});
