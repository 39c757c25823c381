import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it, vi } from 'vitest';
import { createFleetScenario } from '../../source/simulator/clusters.ts';
import type { JsonSnapshot } from '../../source/state/json-snapshot.ts';
import { answerPlainly } from '../helpers/answer-plainly.ts';
import type { Terminal } from '../helpers/pty.ts';
import { closeRunPractices, openRunPractice } from '../helpers/run-practice.ts';

afterAll(closeRunPractices);
vi.setConfig({ testTimeout: 900_000 });

/** Starts an upgrade, and confirms each step that asks: its number, the node, and what is typed. */
async function upgrade(
  terminal: Terminal,
  steps: number,
  turns: readonly (readonly [step: number, name: string, word?: string])[],
): Promise<void> {
  await answerPlainly(terminal, /Type "start"/, 'start', new RegExp(`step 1 of ${steps}`));
  for (const [step, name, word = name] of turns) {
    await terminal.waitFor(new RegExp(`step ${step} of ${steps}: ${name}: waiting for conf`), {
      timeoutMs: 300_000,
    });
    const begun = new RegExp(`step ${step} of ${steps}: ${name} is being`);
    // At the end: the question of the step before may still be on the screen.
    await answerPlainly(terminal, new RegExp(`Type ${word} to apply[^\\n]*\\s*$`), word, begun);
  }
  await terminal.waitFor(new RegExp(`complete: ${steps} of ${steps} steps done`), { timeoutMs: 200_000 });
}

it.concurrent('upgrades the only control plane first, then drains the worker for its kubelet upgrade', async () => {
  const fleet = createFleetScenario(4, Date.now());
  const nodes = fleet.nodes.filter(({ hostname }) => ['control-1', 'worker-001'].includes(hostname));
  const endpoints = fleet.endpoints.slice(0, 1);
  const lab = await openRunPractice({ pace: 0.05, scenario: { ...fleet, nodes, endpoints } });
  await upgrade(lab.open(['upgrade-k8s', '--to', '1.35', '--drain']), 5, [
    [1, 'control-1'],
    [2, 'control-1'],
    [3, 'control-1'],
    [4, 'control-1'],
    [5, 'worker-001', 'y'],
  ]);
  const after = JSON.parse((await lab.run('--json')).stdout) as JsonSnapshot;
  expect(after.nodes.map(({ kubernetes }) => kubernetes?.cordoned)).toEqual([false, false]);
  expect((await lab.run('upgrade-k8s', '--to', '1.35', '--dry-run')).stdout).toMatch(
    /configuration already up to date/,
  );
  const changes = readFileSync(join(lab.stateFolder, 'audit.jsonl'), 'utf8');
  expect(changes).toMatch(/"POST","\/api\/v1\/namespaces\/[^"]*\/eviction"/);
  const ofWorker = lab.talosctl
    .calls()
    .filter((call) => call.includes('-n 10.64.0.4') && call.includes('apply-config'));
  expect(ofWorker.map((call) => /--mode (.*) -e/.exec(call)?.[1])).toEqual([
    'try --dry-run',
    'try --timeout 300s',
    'no-reboot',
  ]);
});
