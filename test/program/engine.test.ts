import { chmodSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { Settings } from '../../source/config/settings.ts';
import { getLastValue } from '../../source/domain/base/loaded.ts';
import { startEngine, waitForAllNodesRead } from '../../source/program/engine.ts';
import type { Transport } from '../../source/program/transport.ts';
import { createFleetScenario } from '../../source/simulator/cluster/clusters.ts';
import type { Scenario } from '../../source/simulator/cluster/scenario.ts';
import { selectNodes } from '../../source/state/selectors.ts';
import { getSearchedPathsIfMissing } from '../../source/talosctl/find-program.ts';
import { commandLinesFor } from '../helpers/advice.ts';
import { standardPoll } from '../helpers/feed-lab.ts';
import { simulatedRunner } from '../helpers/simulated-runner.ts';

it('returns the searched paths when talosctl is missing, and null when it is found', () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'talos-tui-test-'));
  const file = path.join(folder, 'talosctl');
  const searchPath = ['/nowhere', folder].join(path.delimiter);
  expect(getSearchedPathsIfMissing('talosctl', searchPath)).toEqual(['/nowhere/talosctl', file]);
  writeFileSync(file, '');
  expect(getSearchedPathsIfMissing('talosctl', searchPath)).toEqual(['/nowhere/talosctl', file]);
  chmodSync(file, 0o755);
  expect(getSearchedPathsIfMissing('talosctl', searchPath)).toBeNull();
  expect(getSearchedPathsIfMissing(file, undefined)).toBeNull();
  expect(getSearchedPathsIfMissing('/nowhere/talosctl', searchPath)).toEqual(['/nowhere/talosctl']);
});

const now = Date.parse('2026-11-23T05:00:00Z');

async function readOnce(scenario: Scenario, showsHealth = false) {
  vi.useFakeTimers({ now });
  onTestFinished(() => void vi.useRealTimers());
  const nodes = scenario.nodes.map(({ address }) => address);
  const runner = simulatedRunner(scenario);
  const settings = {
    talosconfig: { path: '/nowhere/talosconfig' },
    context: 'homelab',
    upgrade: {},
    endpoints: nodes.slice(0, 3),
    nodes,
    nodesFrom: 'talosconfig',
    talosctlPath: 'talosctl',
    talosctlPerMinor: {},
    poll: standardPoll,
    doctor: { muted: [] },
    logs: { memoryMegabytes: 1, tailLines: 1 },
    // Kubernetes is not asked.
    roles: ['os:reader'],
    certificateNotAfter: null,
  } as unknown as Settings;
  const engine = startEngine({
    settings,
    transport: { open: () => runner, dial: null, link: null, identity: {} } as unknown as Transport,
    stateFolder: mkdtempSync(path.join(tmpdir(), 'talos-tui-test-')),
    commandLines: commandLinesFor({ talosconfig: 'talosconfig', context: 'homelab' }),
    settleAgain: async () => settings,
    beforeKubernetes: async () => {},
    keepUpdated: false,
    showsHealth,
  });
  let tookMs = 0;
  void waitForAllNodesRead(engine, 60_000).then(() => {
    tookMs = Date.now() - now;
  });
  while (tookMs === 0) await vi.advanceTimersByTimeAsync(100);
  const read = selectNodes(engine.store.getState().nodes);
  await engine.stop();
  return { tookMs, read, calls: runner.calls };
}

it('--once finishes soon after poll.probeTimeout when two of four machines are unreachable', async () => {
  const scenario = createFleetScenario(4, now);
  const faults = [1, 3].map((at) => ({ name: 'node-blackholed', node: scenario.nodes[at]?.address ?? '' }) as const);
  const { tookMs, read } = await readOnce({ ...scenario, faults });
  expect(tookMs).toBeLessThanOrEqual(7500);
  const silent = read.filter(({ contact }) => contact.failures >= 2);
  expect(silent.map(({ address }) => address)).toEqual(faults.map(({ node }) => node));
});

it('a snapshot of a large cluster gets the same facts with fewer requests to workers', async () => {
  const brief = await readOnce(createFleetScenario(110, now), true);
  const whole = await readOnce(createFleetScenario(110, now));
  const known = ({ read }: typeof brief) =>
    read.map(({ facts }) =>
      [facts.machineType, facts.identity, facts.etcdMemberId, facts.hostname].map((one) => getLastValue<unknown>(one)),
    );
  const asked = ({ calls }: typeof brief, type: string) =>
    calls.filter(({ text }) => text.includes(type)).flatMap(({ text }) => text.split(',')).length;
  expect(known(brief)).toEqual(known(whole));
  expect([asked(brief, 'identity'), asked(whole, 'identity')]).toEqual([3, 110]);
  // Discovery and Kubernetes agree on every name.
  expect([asked(brief, 'hostname'), asked(whole, 'hostname')]).toEqual([0, 0]);
});
