import { existsSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { ResetTask } from '../../source/domain/power/types.ts';
import { hasRunSucceeded } from '../../source/domain/run/machine/transitions.ts';
import { describeRunPhase } from '../../source/domain/run/overview/run-text.ts';
import { createAgedScenario } from '../../source/simulator/cluster/clusters.ts';
import { createHomelabScenario, type Scenario } from '../../source/simulator/cluster/scenario.ts';
import { attendRun } from '../helpers/attended-run.ts';
import { simulatedStart } from '../helpers/whole-lab.ts';

const reboot = { kind: 'reboot', mode: 'default', drain: false } as const;
const reset = (more: Partial<ResetTask> = {}): ResetTask => ({
  ...{ kind: 'reset', graceful: true, reboot: false, wipeMode: 'all', labels: [], userDisks: [], snapshot: false },
  ...more,
});

it('resets two nodes once each after a snapshot, although talos-tui and a supervisor are killed', async () => {
  const run = await attendRun(reset({ snapshot: true }), ['intel', 'm1mac']);
  await run.until(() => run.started().length === 1);
  expect(existsSync(run.state().snapshot?.path ?? '')).toBe(true);
  await run.restart();
  await run.until(() => run.started().length === 2);
  run.lab.kill('supervisor');
  await run.restart();
  expect([await run.stop(), run.started()]).toEqual([
    ['ended', 'reset', 'reset'],
    ['reset', 'reset'],
  ]);
  expect(run.state().nodes.map(({ observation }) => observation?.member)).toEqual(['gone', 'gone']);
});

it('a node rejoins etcd after a reset that wipes only EPHEMERAL', async () => {
  const run = await attendRun(reset({ labels: ['EPHEMERAL'], reboot: true }), ['intel']);
  await run.until(hasRunSucceeded);
  expect(run.state().nodes[0]?.observation).toMatchObject({ member: 'healthy', kubernetesReady: true });
  expect(run.lab.steps.started[0]?.command.arguments.join(' ')).toContain('--system-labels-to-wipe EPHEMERAL');
});

describe.each([
  ['that powers off', reset({ graceful: false })],
  ['into maintenance mode', reset({ graceful: false, reboot: true, labels: ['STATE', 'EPHEMERAL'] })],
  ['of EPHEMERAL', reset({ graceful: false, reboot: true, labels: ['EPHEMERAL'] })],
])('a reset %s', (_, task) => {
  const nodes = createHomelabScenario(simulatedStart).nodes.map((node) => ({
    ...node,
    installation: { ...node.installation, hasUuids: true as const },
  }));

  it('fails if the node comes back with its data, and succeeds on retry', async () => {
    const run = await attendRun(task, ['intel'], { scenario: { nodes }, faults: ['reset-fails:intel'] });
    expect(await run.stop()).toEqual(['failed', 'not as planned']);
    run.lab.runner.clear();
    await run.choose('retry');
    expect(await run.stop()).toEqual(['ended', 'reset']);
    expect(run.started()).toEqual(['reset', 'reset']);
  });
});

it.each([
  [false, '1 node reset (1 not verified)'],
  [true, '1 node reset'],
])('a wipe is called verified only if Talos gave a UUID to look for: %s', async (hasUuids, count) => {
  const nodes = createHomelabScenario(simulatedStart).nodes.map((node) => ({
    ...node,
    installation: { ...node.installation, ...(hasUuids && { hasUuids }) },
  }));
  const run = await attendRun(reset({ labels: ['EPHEMERAL'], reboot: true }), ['intel'], { scenario: { nodes } });
  await run.until(hasRunSucceeded);
  expect(describeRunPhase(run.state())).toBe(`complete: ${count}`);
});

it('a graceful reset fails if its etcd member remains', async () => {
  const run = await attendRun(reset(), ['intel'], { faults: ['etcd-stays:intel'] });
  await run.awaitReason('its etcd member is still listed');
  await run.choose('stop waiting');
  expect(await run.stop()).toEqual(['failed', 'not well']);
});

it('a node is untouched if Talos rejects its reset as unauthorized', async () => {
  const run = await attendRun(reset(), ['intel'], { faults: ['role-operator'] });
  expect(await run.stop()).toEqual(['failed', 'untouched']);
  expect(run.progress()?.step?.reported.problems).toMatchObject([{ kind: 'permission' }]);
});

describe.each<[string, Partial<Scenario>, string]>([
  ['1.6.4', createAgedScenario(simulatedStart), 'elm'],
  ['1.9.5', { talosctlVersion: '1.9.5', nodes: createHomelabScenario(simulatedStart, 'v1.9.5').nodes }, 'intel'],
])('with talosctl %s', (_, scenario, name) => {
  it.each([reboot, reset()])('a $kind completes', async (task) => {
    const run = await attendRun(task, [name], { scenario });
    await run.stop();
    expect([hasRunSucceeded(run.state()), run.started()]).toEqual([true, [task.kind]]);
  });
});
