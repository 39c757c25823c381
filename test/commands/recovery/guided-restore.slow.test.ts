import { mkdirSync, readdirSync, renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it, vi } from 'vitest';
import { buildPreChangeFileName } from '../../../source/domain/cluster/etcd/snapshot-names.ts';
import { buildSnapshotFile } from '../../../source/simulator/etcd/etcd-data.ts';
import type { Fault } from '../../../source/simulator/practice/practice.ts';
import { createHomelabScenario } from '../../../source/simulator/practice/practice.ts';
import { heldByOther, type LeaseApi, otherRun } from '../../helpers/gate.ts';
import { readRecordings } from '../../helpers/recordings.ts';
import { openRestoreLab, type RestoreLab, type Session } from './restore-lab.ts';

const ryzen = '192.168.1.101';
const intel = '192.168.1.102';
const m1mac = '192.168.1.103';
const nas = '192.168.1.104';

/** The homelab with a worker. */
function nodes() {
  const { nodes: planes } = createHomelabScenario(Date.UTC(2026, 11, 21, 3));
  const own = { role: 'worker', address: nas, hostname: 'nas', nodeId: 'nas', etcdMemberId: null } as const;
  return [...planes, ...planes.slice(2).map((one) => ({ ...one, ...own }))];
}

const on = (name: Fault['name'], node: string | null = null): Fault => ({ name, node });

/** A snapshot of the time when intel was cordoned. What came later is only on ryzen, without quorum. */
async function lost(...faults: readonly Fault[]) {
  const lab = await openRestoreLab({ nodes: nodes() });
  lab.runner.fault(on('cordoned', intel));
  const file = await lab.save();
  lab.runner.clear('cordoned', intel);
  for (const fault of [on('quorum-lost'), ...faults]) lab.runner.fault(fault);
  return { lab, file };
}

const cordoned = ({ runner }: RestoreLab): readonly string[] =>
  runner.world().nodes.flatMap((one) => (one.cordoned ? [one.hostname] : []));

const wiped = `reset ${ryzen}`;
const ordered = `bootstrap ${ryzen}`;
const restarted = `service kubelet restart ${nas}`;

it('runs each step once, even when killed and resumed after every output line', async () => {
  const { lab, file } = await lost();
  let killedAfter = 1;
  let session = await lab.restore(file, { killedAfter, wants: 'mine' });
  while (session.isKilled) {
    killedAfter += 1;
    session = await lab.restore(file, { killedAfter, wants: 'mine' });
  }
  expect(session.exitCode).toBe(0);
  expect(killedAfter).toBeGreaterThan(5);
  expect(lab.changes()).toEqual([wiped, ordered, restarted]);
  expect(cordoned(lab)).toEqual(['intel']);
}, 60_000);

/** Each ends at the first try, or is continued by the same command. */
const troubles = [
  {
    name: 'etcd fails on the node',
    faults: [on('restore-fails')],
    wording: /could not be restored: .*no space left.*\n.*must be wiped before the next try/,
    changes: [wiped, ordered, wiped, ordered, restarted],
  },
  {
    name: 'the order is forgotten in a restart',
    faults: [on('restore-forgotten')],
    wording: /still has no data\. A reboot interrupts the restore/,
    changes: [wiped, ordered, restarted],
  },
  {
    name: 'the clock is wrong',
    faults: [on('clock-off', ryzen)],
    wording: /waiting for time sync on ryzen/,
    changes: [wiped, ordered, restarted],
  },
  {
    name: 'the disk cannot be wiped',
    faults: [on('reset-hangs', ryzen)],
    wording: /it could not wipe its disk: switch it off and on/,
    changes: [wiped, ordered, restarted],
  },
  {
    name: 'another one does not join',
    faults: [on('etcd-not-joining', m1mac)],
    wording: /To see why m1mac does not join/,
    changes: [wiped, ordered, restarted],
  },
  {
    name: 'a kubelet does not start again',
    faults: [on('service-fails', nas)],
    wording: /kubelet failed: .*talos-tui logs nas -s kubelet/,
    changes: [wiped, ordered, restarted],
  },
] as const;

it.each(troubles)(
  '$name',
  async ({ faults, wording, changes }) => {
    const { lab, file } = await lost(...faults);
    const said: string[] = [];
    const mend = (words: string): void => {
      said.push(words);
      // Whoever reads it mends it.
      if (!wording.test(words)) return;
      for (const { name, node } of faults) lab.runner.clear(name, node);
      if (words.includes('switch it off and on')) {
        lab.runner.clear('resetting', ryzen);
        lab.runner.fault(on('rebooting', ryzen));
      }
    };
    const how = { wants: 'mine', meanwhile: mend };
    let tries = 1;
    while ((await lab.restore(file, how)).exitCode !== 0 && tries < 3) {
      tries += 1;
      // A machine that was switched off and on is back by then.
      await vi.advanceTimersByTimeAsync(60_000);
    }
    expect(said.join('\n')).toMatch(wording);
    expect(said.join('\n')).toContain('etcd is restored, and all control planes that respond are members');
    expect(lab.changes()).toEqual(changes);
    expect(cordoned(lab)).toEqual(['intel']);
  },
  60_000,
);

it('restores the newest data unless the user prefers their older snapshot', async () => {
  const { lab, file } = await lost();
  const { said, exitCode } = await lab.restore(file);
  expect([exitCode, said.join('\n')]).toEqual([0, expect.stringContaining('revision 1201. Your snapshot has')]);
  expect(cordoned(lab)).toEqual([]);
});

it('a control plane that was off comes back with its old data, and joins once it is wiped', async () => {
  const lab = await openRestoreLab();
  const file = await lab.save();
  for (const node of [intel, m1mac]) lab.runner.fault(on('node-down', node));
  const { said, exitCode } = await lab.restore(file, {
    meanwhile(words) {
      if (words === 'etcd is running and healthy') lab.runner.clear('node-down', intel);
      const wipe = ['reset', '--graceful=false', '--reboot', '--system-labels-to-wipe=EPHEMERAL', '--wait=false'];
      if (/^etcd on intel has data from before the restore.*fix wipe-ephemeral intel/s.test(words))
        void lab.runner.supervise([...wipe, '-n', intel], null, () => {});
    },
  });
  expect(said.join('\n')).toMatch(
    /Type intel to continue without it\n(?:.*\n)*Type m1mac to continue without it\n(?:.*\n)*Type ryzen to wipe/,
  );
  expect(said.join('\n')).toContain('etcd on intel has data from before the restore');
  expect(exitCode).toBe(0);
  expect(lab.runner.world().nodes.map(({ etcdLost }) => etcdLost)).toEqual([false, false, true]);
}, 60_000);

it('does not judge the other members while the restored etcd has no leader', async () => {
  const { lab, file } = await lost(on('etcd-not-joining', m1mac));
  const first = await lab.restore(file, {
    meanwhile(words) {
      if (words.includes('waiting for m1mac to join')) lab.runner.fault(on('node-down', intel));
    },
  });
  expect(first).toMatchObject({
    exitCode: 1,
    said: expect.arrayContaining([expect.stringContaining('has no leader now')]),
  });
  lab.runner.clear();
  expect(await lab.restore(file)).toMatchObject({ exitCode: 0 });
  expect(lab.changes()).toEqual([wiped, ordered, restarted]);
}, 60_000);

it('asks to confirm a snapshot from another cluster before wiping anything', async () => {
  const { lab } = await lost();
  const file = path.join(lab.folder, 'other.db');
  writeFileSync(file, buildSnapshotFile({ at: 0, revision: 5, cordoned: [], deleted: [], hostnames: ['work-1'] }));
  const { said } = await lab.restore(file, { killedAt: /^Type / });
  // Simulated time passes while the real disk is read, so a sign of life may come first.
  expect(said.filter((line) => !line.startsWith('still reading'))).toEqual([
    expect.stringContaining('Nothing is changed before you type a name'),
    expect.stringContaining('has no node of this cluster, but work-1: it is probably from another cluster'),
    'Type other to continue with this snapshot',
  ]);
  expect(lab.changes()).toEqual([]);
});

it('wipes nothing if the current etcd data cannot be saved locally', async () => {
  const { lab, file } = await lost();
  // A file in the place of the folder: a full disk ends in the same way.
  writeFileSync(path.join(lab.folder, 'snapshots'), '');
  const { said, exitCode } = await lab.restore(file);
  expect(said.join('\n')).toContain('saving what etcd has on ryzen\nryzen was not wiped: what etcd has there');
  expect([exitCode, lab.changes()]).toEqual([1, []]);
});

it('a machine that came back with its old data is wiped again', async () => {
  const { lab, file } = await lost(on('reset-hangs', ryzen));
  let hasFailed = false;
  const { said, exitCode } = await lab.restore(file, {
    meanwhile(words) {
      if (!words.startsWith('etcd has stopped') || hasFailed) return;
      hasFailed = true;
      lab.runner.clear('reset-hangs', ryzen);
      lab.runner.clear('resetting', ryzen);
      lab.runner.fault(on('rebooting', ryzen));
    },
  });
  expect(said.join('\n')).toContain('ryzen started again with old data, so it must be wiped again');
  expect(exitCode).toBe(0);
}, 60_000);

it('a resumed restore does not ask again about lost machines, and reports progress regularly', async () => {
  const lab = await openRestoreLab();
  const file = await lab.save();
  for (const node of [intel, m1mac]) lab.runner.fault(on('node-down', node));
  const first = await lab.restore(file, { killedAt: /etcd data is wiped/ });
  const second = await lab.restore(file);
  const questions = ({ said }: Session) => said.filter((words) => words.startsWith('Type'));
  expect(questions(first)).toEqual([
    'Type intel to continue without it',
    'Type m1mac to continue without it',
    'Type ryzen to wipe EPHEMERAL: etcd, local volumes and images',
  ]);
  expect([questions(second), second.exitCode]).toEqual([['Type ryzen to restore etcd'], 0]);
  expect(Math.max(first.longestSilenceMs, second.longestSilenceMs)).toBeLessThan(20_000);
}, 60_000);

it('repeats its questions on resume if nothing has been changed yet', async () => {
  const lab = await openRestoreLab();
  const file = await lab.save();
  for (const node of [intel, m1mac]) lab.runner.fault(on('node-down', node));
  await lab.restore(file, { killedAt: /^Type ryzen/ });
  expect((await lab.restore(file, { killedAt: /^Type/ })).said.at(-1)).toBe('Type intel to continue without it');
});

it('reports the wipe if the old etcd comes back afterwards', async () => {
  const lab = await openRestoreLab();
  const file = await lab.save();
  for (const node of [intel, m1mac]) lab.runner.fault(on('node-down', node));
  const { said } = await lab.restore(file, {
    meanwhile(words) {
      if (words === 'the node is restarting') lab.runner.clear('node-down', null);
    },
  });
  expect(said.at(-1)).toMatch(/the snapshot was not restored\.\nryzen was wiped/);
  expect(lab.changes()).toEqual([wiped]);
}, 60_000);

it('restores an etcd whose members are all corrupt', async () => {
  const lab = await openRestoreLab({}, async (_, answer) => {
    const given = await answer();
    return { ...given, stdout: given.stdout.replaceAll('NOSPACE', 'CORRUPT') };
  });
  const file = await lab.save();
  for (const node of [ryzen, intel, m1mac]) lab.runner.fault(on('etcd-alarm', node));
  const { said, exitCode } = await lab.restore(file, {
    meanwhile(words) {
      if (words === 'Type ryzen to restore etcd') lab.runner.clear('etcd-alarm', null);
    },
  });
  expect(said).toContain('Type corrupt to replace the data of all members');
  expect([exitCode, lab.changes()]).toEqual([0, [wiped, `reset ${intel}`, `reset ${m1mac}`, ordered]]);
}, 60_000);

it('deletes what an earlier restore has saved, but only once this one has finished', async () => {
  const { lab, file } = await lost();
  const owner = { name: 'homelab', key: '3fa91c07aabbccdd', aliases: [], addresses: [] };
  lab.store.setState({ clusterKey: owner.key });
  const folder = path.join(lab.folder, 'snapshots');
  const old = buildPreChangeFileName(owner, { at: Date.UTC(2026, 5, 1), revision: 5 }, 'wipe');
  mkdirSync(folder);
  writeFileSync(path.join(folder, old), '');
  const saves = () => readdirSync(folder).filter((name) => name.endsWith('.db'));
  await lab.restore(file, { killedAt: /^Type ryzen to restore/ });
  expect(saves()).toContain(old);
  expect(await lab.restore(file)).toMatchObject({ exitCode: 0 });
  expect(saves()).toEqual([expect.stringMatching(/-r1201-3fa91c07-before-wipe\.db$/)]);
}, 60_000);

it('the dry run says why it chose a snapshot, unless the user named it', async () => {
  const { lab, file } = await lost();
  expect(await lab.preview(file)).toMatchObject({ step: 'wipe', snapshot: { path: file, why: null } });
  const name = 'etcd-homelab-2026-12-20T02-30-00Z-r1199.db';
  renameSync(file, path.join(lab.folder, name));
  expect(await lab.preview(lab.folder)).toMatchObject({
    snapshot: {
      path: path.join(lab.folder, name),
      why: expect.stringContaining(`${name} is the only snapshot`),
    },
  });
});

it('warns of a staged configuration before the wipe', async () => {
  const recorded = readRecordings('v1.13.3', 'deploy').find(({ argv }) => argv.includes('machineconfig'));
  // The first of the two resources is the one on the disk.
  const stdout = (recorded?.stdout ?? '')
    .replaceAll('127.0.0.21', ryzen)
    .replace(/updated: \d{4}/, 'updated: 2099')
    .replace('debug: false', 'debug: true');
  const lab = await openRestoreLab({}, async ({ command }, answer) => ({
    ...(await answer()),
    ...(command.includes('machineconfig') && { stdout }),
  }));
  const file = await lab.save();
  lab.runner.fault(on('quorum-lost'));
  const warning = expect.stringContaining('ryzen has a staged configuration');
  expect(await lab.preview(file)).toHaveProperty('warnings', expect.arrayContaining([warning]));
  expect((await lab.restore(file, { killedAt: /^Type ryzen/ })).said).toContainEqual(warning);
});

it('takes the kernel log as proof of an empty etcd if its image is not listed', async () => {
  let logged = '';
  const lab = await openRestoreLab({}, async ({ command, nodes: asked }, answer) => {
    const given = await answer();
    if (command[0] === 'image') return { ...given, stdout: given.stdout.replaceAll('etcd', 'other') };
    const line = `${asked[0]}: user: warning: [2026-12-21T03:00:00Z]: [talos] ${logged}\n`;
    return command[0] === 'dmesg' ? { ...given, stdout: line } : given;
  });
  const file = await lab.save();
  lab.runner.fault(on('quorum-lost'));
  await vi.advanceTimersByTimeAsync(30_000);
  expect(await lab.preview(file)).toMatchObject({
    step: 'unknown',
    warnings: expect.arrayContaining([expect.stringContaining('to pull the etcd image')]),
  });
  logged = 'etcd is waiting to join the cluster, if this node is the first node in the cluster';
  expect(await lab.preview(file)).toMatchObject({ step: 'wipe' });
});

it('neither wipes nor restores while Kubernetes says that another computer has the lease', async () => {
  const lease: LeaseApi = { holder: otherRun() };
  const lab = await openRestoreLab({}, undefined, lease);
  const file = await lab.save();
  lab.runner.fault(on('quorum-lost'));
  expect((await lab.restore(file, { wants: 'mine' })).said.join()).toContain(heldByOther);
  expect(lab.changes()).toEqual([]);
  lease.holder = null;
  const meanwhile = () => {
    if (lab.changes().length > 0) lease.holder = otherRun();
  };
  expect((await lab.restore(file, { wants: 'mine', meanwhile })).said.join()).toContain(heldByOther);
  expect(lab.changes()).toEqual([wiped]);
});
