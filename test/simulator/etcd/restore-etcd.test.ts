import { describe, expect, it } from 'vitest';
import type { RecordedAction } from '../../../source/simulator/cluster/actions.ts';
import { createHomelabScenario } from '../../../source/simulator/cluster/scenario.ts';
import { getWorldAt } from '../../../source/simulator/cluster/world.ts';
import { off, on } from '../../helpers/fault-actions.ts';
import { simulate, start } from '../../helpers/simulate.ts';

const scenario = createHomelabScenario(start);
const ryzen = '192.168.1.101';
const intel = '192.168.1.102';
const m1mac = '192.168.1.103';
const minute = 60_000;

/** The practice cluster, in which a minute passes with each command. */
function cluster(...initial: readonly RecordedAction[]) {
  const files = new Map<string, string>();
  const actions = [...initial];
  let now = start;
  return {
    files,
    add: (...more: readonly RecordedAction[]) => void actions.push(...more),
    now: () => now,
    world: () => getWorldAt(scenario, [...actions], now),
    async run(command: string) {
      now += minute;
      const recorded: RecordedAction[] = [];
      const run = await simulate(command, { scenario, actions: [...actions], now, files, recorded });
      actions.push(...recorded);
      now += minute;
      return run;
    },
  };
}

const wipe = (node: string) =>
  `reset -n ${node} --graceful=false --reboot --system-labels-to-wipe=EPHEMERAL --wait=false`;
const restore = (node: string, file = 'backup.db') => `bootstrap --recover-from=${file} -n ${node}`;

/** With a snapshot of the time when intel was cordoned, and without quorum since. */
async function lost() {
  const lab = cluster(on('cordoned', intel));
  await lab.run(`etcd snapshot backup.db -n ${ryzen}`);
  lab.add(off('cordoned', lab.now(), intel), on('cordoned', m1mac, lab.now()));
  lab.add({ at: lab.now(), node: m1mac, nodeDeleted: true }, on('quorum-lost', null, lab.now()));
  return lab;
}

it("restores the snapshot's data on one control plane, which the others then join", async () => {
  const lab = await lost();
  expect(lab.world().etcd.leader).toBeNull();
  expect(lab.world().nodes.map(({ etcdWaits }) => etcdWaits)).toEqual([false, true, true]);
  const newer = await lab.run(`etcd snapshot newer.db -n ${ryzen}`);
  expect(newer.stdout).toContain('revision 1202,');

  await lab.run(wipe(ryzen));
  expect(lab.world().nodes.every(({ etcdWaits }) => etcdWaits)).toBe(true);
  expect((await lab.run(`service etcd -n ${ryzen}`)).stdout).toMatch(/STATE +Preparing/);

  const restored = await lab.run(restore(ryzen));
  expect([restored.exitCode, restored.stderr]).toEqual([0, '']);
  expect(restored.stdout).toMatch(/^recovering from snapshot "backup.db": hash [0-9a-f]{8}, revision 1199,/);
  expect((await lab.run(restore(ryzen))).stderr).toContain('etcd data directory is not empty');
  const { etcd, nodes } = lab.world();
  expect(etcd.leader).not.toBeNull();
  const kept = nodes.map(({ etcdLost, drained, cordoned, nodeDeleted }) => [
    etcdLost || drained,
    cordoned,
    nodeDeleted,
  ]);
  expect(kept).toEqual([
    [false, false, false],
    [false, true, false],
    [false, false, false],
  ]);
  expect((await lab.run(`etcd snapshot again.db -n ${ryzen}`)).stdout).toContain('revision 1199,');
});

it('a bootstrap without a snapshot makes an empty cluster', async () => {
  const lab = await lost();
  await lab.run(wipe(ryzen));
  await lab.run(`bootstrap -n ${ryzen}`);
  expect(lab.world().etcd.leader).not.toBeNull();
  expect(lab.world().nodes[0]?.drained).toBe(true);
  expect((await lab.run(`etcd snapshot empty.db -n ${ryzen}`)).stdout).toContain('revision 1,');
});

describe('talosctl refuses', () => {
  it.each([
    ['gone.db', 'stat gone.db: no such file or directory\n'],
    ['small.age', 'file size too small 5036\n'],
    ['large.age', 'invalid database\n'],
  ])('%s, as recorded', async (name, words) => {
    const lab = await lost();
    await lab.run(wipe(ryzen));
    lab.files.set('small.age', 'x'.repeat(5036));
    lab.files.set('large.age', 'x'.repeat(65_568));
    expect(await lab.run(restore(ryzen, name))).toMatchObject({ exitCode: 1, stdout: '', stderr: words });
    expect(lab.world().etcd.leader).toBeNull();
  });

  it('to send a snapshot while the machine is still starting', async () => {
    const lab = await lost();
    lab.add(on('booting', ryzen, lab.now() + minute - 1000));
    expect((await lab.run(restore(ryzen))).stderr).toBe(
      'error uploading snapshot: rpc error: code = FailedPrecondition desc = etcd service is not ready for recovery yet\n',
    );
  });
});

it('a damaged snapshot fails on the node, which must be wiped before the next one', async () => {
  const lab = await lost();
  await lab.run(wipe(ryzen));
  const sound = lab.files.get('backup.db') ?? '';
  lab.files.set('damaged.db', sound.replace('....', ',,,,'));
  expect(await lab.run(restore(ryzen, 'damaged.db'))).toMatchObject({ exitCode: 0, stderr: '' });
  const service = await lab.run(`service etcd -n ${ryzen}`);
  expect(service.stdout).toMatch(/STATE +Failed/);
  expect(service.stdout).toContain('error recovering from the snapshot');
  expect((await lab.run(restore(ryzen))).stderr).toContain('etcd data directory is not empty');
  await lab.run(wipe(ryzen));
  expect((await lab.run(restore(ryzen))).exitCode).toBe(0);
  expect(lab.world().etcd.leader).not.toBeNull();
});

it('restore-forgotten: the first restore request is lost, and a second one succeeds', async () => {
  const lab = await lost();
  lab.add(on('restore-forgotten', null, lab.now()));
  await lab.run(wipe(ryzen));
  expect((await lab.run(restore(ryzen))).exitCode).toBe(0);
  expect(lab.world().etcd.leader).toBeNull();
  expect((await lab.run(`service etcd -n ${ryzen}`)).stdout).toMatch(/STATE +Preparing/);
  await lab.run(restore(ryzen));
  expect(lab.world().etcd.leader).not.toBeNull();
});

it('a control plane that was off comes back with its old data, and finds no leader', async () => {
  const lab = cluster();
  await lab.run(`etcd snapshot backup.db -n ${ryzen}`);
  lab.add(...[intel, m1mac].map((node) => on('node-down', node, lab.now())));
  await lab.run(wipe(ryzen));
  await lab.run(restore(ryzen));
  lab.add(off('node-down', lab.now(), intel));
  const status = await lab.run(`etcd status -n ${ryzen},${intel}`);
  const leaders = status.stdout.split('\n').map((line) => line.split(/ {2,}/)[4]);
  expect(leaders[2]).toMatch(/^0{16}/);
  expect(leaders[1]).not.toMatch(/^0{16}/);
  expect((await lab.run(`service etcd -n ${intel}`)).stdout).toMatch(/HEALTH +Fail/);
  await lab.run(wipe(intel));
  expect(lab.world().nodes[1]).toMatchObject({ etcdLost: false, etcdStranded: false });
});

it('clearing the quorum-lost fault brings back the old etcd data', () => {
  const actions = [on('quorum-lost'), off('all', start + 1000)];
  const { nodes } = getWorldAt(scenario, actions, start + minute);
  expect(nodes.some(({ etcdWaits }) => etcdWaits)).toBe(false);
});
