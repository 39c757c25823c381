import { expect, it, vi } from 'vitest';
import type { LeaseHolder } from '../../../source/domain/cluster/history/lease-holder.ts';
import { getLeaseWait, leaseDurationMs } from '../../../source/domain/run/machine/lease.ts';
import { hasRunSucceeded } from '../../../source/domain/run/machine/transitions.ts';
import { openGate, otherRun } from '../../helpers/gate.ts';
import { passUntil } from '../../helpers/handler-lab.ts';
import { countDownServers, isReported, openWholeLab, runToEnd, stateIn, talosRun } from '../../helpers/whole-lab.ts';

/** Starts an upgrade of m1mac, and stops at its question. */
async function askForUpgrade({ isDown = false, cordoned = [] as string[] } = {}) {
  const lab = await openWholeLab({ pace: 1 });
  const api = { holder: null as LeaseHolder | null, isDown, cordoned };
  for (const node of cordoned) lab.runner.fault({ name: 'cordoned', node });
  const open = () =>
    lab.open(
      { changeGate: openGate(api), readCordons: async (_, names) => names.map((name) => api.cordoned.includes(name)) },
      { observe: 15_000 },
    );
  const program = open();
  const state = () => stateIn(program);
  program.runner.begin(await talosRun(lab, program, 'v1.13.3', ['192.168.1.101', '192.168.1.102']));
  await lab.until(() => state().phase === 'confirming', 'asked');
  async function confirm() {
    program.runner.confirm(state().ticket, 'm1mac');
    await lab.until(() => state().step?.isStarted === true || state().phase !== 'working', 'started');
  }
  return { lab, api, open, program, state, confirm };
}

it('holds the lease from the confirmation until the node is verified, also across a restart', async () => {
  const { lab, api, open, program, state, confirm } = await askForUpgrade();
  expect(api.holder).toBeNull();
  await confirm();
  const { clusterId } = state().plan;
  await passUntil(program.close());
  expect(api.holder).toMatchObject({ identity: 'admin@desktop_1', node: 'm1mac' });
  api.holder = null;
  const again = open();
  again.runner.open(clusterId);
  await lab.until(() => api.holder !== null, 'taken again', 20_000);
  await lab.until(() => isReported(again), 'reported');
  expect([hasRunSucceeded(stateIn(again)), api.holder]).toEqual([true, null]);
});

it('waits for a run that confirmed first, also while the API is down, and then asks again', async () => {
  const { lab, api, program, state, confirm } = await askForUpgrade();
  api.holder = otherRun();
  await confirm();
  await lab.until(
    () =>
      JSON.stringify(program.runner.getState()).includes(
        "waiting: admin@laptop is changing intel, and holds the cluster's lease",
      ),
    'shown',
    20_000,
  );
  api.isDown = true;
  lab.runner.fault({ name: 'cordoned', node: 'intel' });
  await vi.advanceTimersByTimeAsync(90_000);
  expect([state().phase, state().nodes[0]?.starts]).toEqual(['checking', 0]);
  lab.runner.clear('cordoned', 'intel');
  Object.assign(api, { holder: null, isDown: false });
  await lab.until(() => state().phase === 'confirming', 'asked again', 60_000);
});

it('upgrades the node after the user has taken the lease over', async () => {
  const { lab, api, program, confirm } = await askForUpgrade();
  api.holder = otherRun();
  await confirm();
  program.runner.choose('take over');
  expect(hasRunSucceeded(await runToEnd(lab, program))).toBe(true);
});

it('warns and goes on when the lease cannot be read', async () => {
  const { lab, program, state } = await askForUpgrade({ isDown: true });
  expect(state().pendingConfirmation?.warnings.join()).toContain('lease is unavailable');
  expect(hasRunSucceeded(await runToEnd(lab, program))).toBe(true);
});

it.each([
  ['another control plane is cordoned', () => ({ cordoned: ['intel'] })],
  ['its lease is taken over', () => ({ holder: otherRun() })],
])('stops talosctl within seconds when %s', async (_, change) => {
  const { lab, api, state, confirm } = await askForUpgrade();
  const down = countDownServers(lab);
  await confirm();
  Object.assign(api, change());
  await lab.until(() => state().step?.end !== null, 'stopped', 8000);
  await vi.advanceTimersByTimeAsync(300_000);
  expect(down.max).toBe(0);
});

it('ignores a control plane that was cordoned before the confirmation prompt', async () => {
  const { lab, program } = await askForUpgrade({ cordoned: ['intel'] });
  expect(hasRunSucceeded(await runToEnd(lab, program))).toBe(true);
});

it('stops waiting for a lease that has been unreadable for its whole duration', () => {
  const waits = [leaseDurationMs - 1, leaseDurationMs].map((ms) =>
    getLeaseWait({ problem: 'refused' }, otherRun(), ms),
  );
  expect(waits).toMatchObject([{ holder: { node: 'intel' } }, null]);
});

it('says when the holder last renewed the lease', () => {
  const holder = otherRun();
  const describe = (ms: number) =>
    getLeaseWait({ holder, renewedAt: holder.since, now: holder.since + ms }, undefined, 0)?.text;
  expect(describe(59_000)).toContain('(renewed just now)');
  expect(describe(610_000)).toMatch(/last renewed 10 ?m.* ago, expires in 25 ?m/);
});
