import { expect, it } from 'vitest';
import { buildPowerPlan } from '../../../source/domain/power/make-power-plan.ts';
import type { ResetTask } from '../../../source/domain/power/types.ts';
import { createTalosClient } from '../../../source/talosctl/client.ts';
import { workerAddress as address, findingsAbout, inputOf } from '../../helpers/changing-talos.ts';
import { answer } from '../../helpers/fake-runner.ts';
import { ok } from '../../helpers/nodes.ts';

type Specs = Readonly<Record<string, object>>;

// The fields are those of Talos' pkg/machinery/resources/block.
const disk = (id: string, members: readonly string[], more = {}): Specs => ({
  [id]: { dev_path: `/dev/${id}`, secondary_disks: members, ...more },
});
const logical = (id: string, ...members: string[]) =>
  disk(id, members, { device_mapper_kind: 'lvm', device_mapper_name: 'vg0-data' });
const mirror = disk('md127', ['sdb', 'sdc'], { symlinks: ['/dev/md/tank'] });
const onSystemDisk = (index: number) => ({
  type: 'partition',
  location: `/dev/sda${index}`,
  parentLocation: '/dev/sda',
  uuid: `sda${index}`,
});

/** Reads the layout as a reset does, and plans the wipe of these user disks. */
async function planWipe(
  userDisks: readonly string[],
  disks: Specs,
  volumes: Specs = {},
  more: Partial<ResetTask> = {},
) {
  const specsByType: Record<string, Specs> = {
    volumestatus: { META: onSystemDisk(2), STATE: onSystemDisk(3), EPHEMERAL: onSystemDisk(4), ...volumes },
    discoveredvolumes: { sda: { dev_path: '/dev/sda', name: 'gpt' }, ...disks },
    disks: { ...disk('sda', []), ...disks },
  };
  const asked: string[] = [];
  const client = createTalosClient({
    async run({ command: [, type = ''] }) {
      asked.push(type);
      const resources = Object.entries(specsByType[type] ?? {}).map(([id, spec]) => ({
        metadata: { id, version: 1 },
        node: address,
        spec,
      }));
      return answer({ stdout: resources.map((resource) => `${JSON.stringify(resource, null, 4)}\n`).join('') });
    },
    follow: async () => answer({}),
    stop: async () => {},
  });
  const { values } = await client.read('diskLayout', [address], { endpoint: address, timeoutMs: 1000 });
  const input = inputOf({
    running: 'v1.15.0',
    survey: { disks: { [address]: ok(values.get(address) ?? expect.unreachable()) } },
  });
  const task: ResetTask = {
    kind: 'reset',
    graceful: true,
    reboot: true,
    wipeMode: 'all',
    labels: [],
    userDisks,
    snapshot: false,
    ...more,
  };
  const plan = buildPowerPlan(input, { task, addresses: [address], overrides: [] });
  return { asked, does: plan.nodes[0]?.does.join(' '), findings: findingsAbout(/^wiping|meant to keep/, plan) };
}

const dataOn = (location: string): Specs => ({ 'u-data': { type: 'disk', location } });

it('names an LVM volume that loses any of its disks, with the Talos volume on it', async () => {
  const { does, findings } = await planWipe(['/dev/sdb'], logical('dm-0', 'sdb', 'sdc'), dataOn('/dev/dm-0'));
  expect(does).toContain('Destroyed with its disk: the LVM volume vg0-data (u-data).');
  expect(findings).toEqual(['warning: wiping /dev/sdb on w-1 destroys the LVM volume vg0-data (u-data)']);
});

it('knows an LVM volume by its links before Talos 1.15, also on the system disk', async () => {
  const symlinks = ['/dev/disk/by-id/dm-uuid-LVM-abc', '/dev/mapper/vg0-db'];
  const { findings } = await planWipe([], disk('dm-0', ['sda'], { symlinks }), dataOn('/dev/mapper/vg0-db'));
  expect(findings).toEqual(['warning: wiping /dev/sda on w-1 destroys the LVM volume vg0-db (u-data)']);
});

it('follows a RAID array upwards once all of its disks are wiped', async () => {
  const disks = { ...mirror, ...disk('dm-0', ['md127'], { device_mapper_kind: 'crypt' }), ...logical('dm-1', 'dm-0') };
  expect((await planWipe(['/dev/sdb', '/dev/sdc'], disks)).does).toContain(
    'Destroyed with its disk: the RAID array tank, the LVM volume vg0-data.',
  );
  const { does } = await planWipe(['/dev/sdb'], disks);
  expect(does).toContain('Loses a disk, and survives only as a mirror: the RAID array tank, the LVM volume vg0-data.');
  expect(does).not.toContain('Destroyed');
});

it('says nothing of a volume on other disks, of an encrypted partition, or if only partitions are wiped', async () => {
  expect((await planWipe(['/dev/sdd'], { ...mirror, ...logical('dm-0', 'md127') })).findings).toEqual([]);
  expect((await planWipe([], disk('dm-0', ['sda'], { device_mapper_kind: 'crypt' }))).findings).toEqual([]);
  expect((await planWipe([], logical('dm-0', 'sda'), {}, { labels: ['EPHEMERAL'] })).findings).toEqual([]);
});

it('blocks the wipe of a user disk below a system volume that is meant to stay', async () => {
  const volumes = { EPHEMERAL: { type: 'partition', location: '/dev/md127p1', parentLocation: '/dev/md127' } };
  const wipe = (...disks: string[]) => planWipe(disks, mirror, volumes, { wipeMode: 'user-disks' });
  expect((await wipe('/dev/sdb', '/dev/sdc')).findings[0]).toBe(
    'blocked: /dev/sdb and /dev/sdc on w-1 holds EPHEMERAL, which this reset is meant to keep',
  );
  expect((await wipe('/dev/sdb')).findings).toEqual([
    expect.stringMatching(/^warning: .* takes a disk from the RAID array tank \(EPHEMERAL\)/),
  ]);
});

it('asks for the disks only if a device is made of others', async () => {
  expect((await planWipe([], {})).asked).toEqual(['volumestatus', 'discoveredvolumes']);
});
