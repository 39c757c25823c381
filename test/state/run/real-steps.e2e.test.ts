import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { formatUnboundStep } from '../../../source/domain/advice/actions.ts';
import type { StepCommand } from '../../../source/run-step/step-state.ts';
import { openAuditLog } from '../../../source/state/audit.ts';
import { createRunDriver, type RunDriver } from '../../../source/state/run/run-driver.ts';
import { openStepLab, type StepLab } from '../../helpers/step-lab.ts';
import { clusterId, createHandlers, plan, runOf, stateOf } from './runner-lab.ts';
import { createWorld } from './step-world.ts';

const patience = { timeout: 60_000, interval: 20 };
let folder: string;
let steps: StepLab;
const runners: RunDriver[] = [];
beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'talos-tui-run-'));
  steps = openStepLab();
});
afterEach(async () => {
  for (const runner of runners.splice(0)) await runner.close();
  steps.letGo();
  await steps.remove();
  rmSync(folder, { recursive: true, force: true });
});

function opened(stepCommand: StepCommand): RunDriver {
  const world = createWorld(plan.nodes.map(({ address }) => address));
  const runner = createRunDriver({
    advise: formatUnboundStep,
    stateFolder: folder,
    handlers: createHandlers(world, new Set()),
    stepCommandOf: () => stepCommand,
    isReadOnly: false,
    audit: openAuditLog(folder),
    now: Date.now,
  });
  runners.push(runner);
  return runner;
}

const untilPhase = (runner: RunDriver, phase: string) =>
  vi.waitFor(() => {
    const view = runner.getState();
    expect(view.kind === 'ours' && view.run.state.phase).toBe(phase);
  }, patience);

const untilPrinted = (runner: RunDriver) =>
  vi.waitFor(() => expect(runOf(runner).step?.output.join('\n')).toContain('waiting'), patience);

it('a step keeps running under its supervisor after its runner closes, and a new runner attaches', async () => {
  const first = opened(steps.command);
  first.begin(plan);
  await untilPhase(first, 'confirming');
  expect(first.confirm(stateOf(first).ticket, 'm1mac')).toBe(true);
  await untilPrinted(first);
  await first.close();
  const next = opened(steps.command);
  next.open(clusterId);
  await untilPrinted(next);
  expect(stateOf(next).step).toMatchObject({ isStarted: true, end: null });
  await vi.waitFor(
    () =>
      expect(runOf(next).meanwhile).toEqual([
        'talosctl upgrade of m1mac was still running',
        expect.stringContaining('without a baseline'),
      ]),
    patience,
  );
  steps.letGo();
  await vi.waitFor(() => expect(stateOf(next).step?.end?.kind).toBe('code'), patience);
  expect(steps.starts()).toBe(1);
});
