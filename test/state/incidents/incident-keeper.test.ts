import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { ok, readAt } from '../../helpers/nodes.ts';
import { type LabFault, openViewsLab } from './views-lab.ts';

const kubelet = 'intel service:kubelet';
const silence = 'intel contact';
const [ryzen, intel, m1mac] = homelabNodes;
const hourMs = 3_600_000;

async function begin(fault: LabFault) {
  const lab = openViewsLab();
  const view = lab.openView();
  lab.faults.add(fault);
  expect(await lab.pass(30)).toEqual([`+${fault}`]);
  return { ...lab, view };
}

describe('a fault that was delivered', () => {
  it('is kept in a private file, which is not written while nothing changes', async () => {
    const { file, pass } = await begin(kubelet);
    const { mode, mtimeMs } = statSync(file);
    await pass(600);
    expect(mode & 0o777).toBe(0o600);
    expect(statSync(file).mtimeMs).toBe(mtimeMs);
  });

  it('is no news at the next start, and keeps its date', async () => {
    const { view, openView, pass } = await begin(silence);
    const since = view.find(silence)?.knownSince;
    view.close();
    await pass(86_400);
    const next = openView();
    expect(await pass(120)).toEqual([]);
    expect(next.find(silence)?.knownSince).toBe(since ?? expect.unreachable());
  });

  it('is not over at the next start until everything has been checked', async () => {
    const { view, openView, pass, faults } = await begin(kubelet);
    view.close();
    faults.clear();
    const next = openView();
    await vi.advanceTimersByTimeAsync(300_000);
    expect(next.keeper.record.logs.phone?.delivered).toHaveLength(1);
    expect(await pass(45)).toEqual([`-${kubelet}`]);
  });

  it('is left alone by a view of other nodes', async () => {
    const { view, openView, pass } = await begin(kubelet);
    view.close();
    const partial = openView({ state: { nodes: clusterOf([ryzen, m1mac]).nodes }, hasFixedNodes: true });
    await pass(900);
    partial.close();
    openView();
    expect(await pass(60)).not.toContain(`+${kubelet}`);
  });

  it.each(['', '{"version":1,"incidents":3}', '\0\0\0'])(
    'is told again, although muted, if the file holds %j',
    async (text) => {
      const { view, file, pass } = await begin(kubelet);
      await view.mute(kubelet, true);
      writeFileSync(file, text);
      expect(await pass(30)).toEqual([`+${kubelet}`]);
      expect(JSON.parse(readFileSync(file, 'utf8')).version).toBe(2);
    },
  );

  it('is told once at each start if the file cannot be written', async () => {
    const { view, openView, pass } = await begin(kubelet);
    await view.mute(kubelet);
    view.close();
    const next = openView({ file: { write: () => expect.unreachable('disk full') } });
    expect(await pass(600)).toEqual([`+${kubelet}`]);
    expect(await next.mute(kubelet)).toContain('disk full');
    expect(next.find(kubelet)?.excuse).toBe('muted');
  });

  it('gives way to a later one, unless it has cost an etcd member', async () => {
    const { view, faults, pass } = await begin(silence);
    faults.add('ryzen service:trustd');
    await pass(300);
    faults.add('m1mac service:kubelet');
    await pass(1);
    expect(view.find('ryzen service:trustd')?.isOld).toBe(true);
    expect(view.find('m1mac service:kubelet')).not.toHaveProperty('isOld');
    expect(view.find(silence)).not.toHaveProperty('isOld');
  });
});

it('tells a fault although a stopped process holds the lock', async () => {
  const { openView, faults, pass } = openViewsLab();
  openView({ file: { lock: () => null } });
  faults.add(kubelet);
  expect(await pass(45)).toEqual([`+${kubelet}`]);
});

describe('a mute', () => {
  it.each([
    [kubelet, false, [`+${kubelet}`]],
    [kubelet, true, []],
    [silence, false, [`+${silence}`]],
  ] as const)('of %s with always = %s lets the next occurrence tell %j', async (fault, isAlways, expected) => {
    const { view, faults, pass } = await begin(fault);
    await view.mute(fault, isAlways);
    expect(view.find(fault)?.excuse).toBe('muted');
    await pass(10);
    faults.clear();
    expect(await pass(60)).toEqual([]);
    faults.add(fault);
    expect(await pass(30)).toEqual(expected);
  });

  it('reaches another view, which can take it back without a notification', async () => {
    const { view, openView, pass } = await begin(kubelet);
    const second = openView();
    await view.mute(kubelet);
    await pass(6);
    await second.keeper.unmute(second.find(kubelet)?.mutedBy ?? expect.unreachable());
    expect(await pass(60)).toEqual([]);
    expect(view.find(kubelet)?.excuse).toBeNull();
  });

  it.each([
    ['the same outage', readAt, 0, []],
    ['a later outage', readAt + hourMs, 0, [`+${silence}`]],
    ['no outage, two hours later', null, 2, []],
    ['no outage, after a day', null, 25, [`+${silence}`]],
  ])(
    'of a control plane holds at the next start only for its own outage: Kubernetes dates %s',
    async (_, changedAt, hours, expected) => {
      const { view, openView, pass } = await begin(silence);
      await view.mute(silence);
      await pass(10);
      view.close();
      await pass(7200);
      const machines = homelabNodes.map(({ address }, index) => ({
        name: ['ryzen', 'intel', 'm1mac'][index] ?? '',
        role: 'controlplane' as const,
        addresses: [address],
        ready: address !== intel.address,
        changedAt,
      }));
      openView({ state: { kubernetesNodes: ok(machines), clock: readAt + hours * hourMs } });
      expect((await pass(60)).filter((line) => line.includes('intel'))).toEqual(expected);
    },
  );

  it('of an earlier version lasts for good, but hides no lost member', async () => {
    const { folder, openView, faults, pass } = openViewsLab();
    const findings = [
      JSON.stringify(['service', 'service:kubelet', '', 'bad', ryzen.address]),
      JSON.stringify(['not-responding', 'contact', '', 'bad', intel.address]),
      'app Deployment apps/web',
      7,
    ];
    mkdirSync(`${folder}/muted`);
    writeFileSync(`${folder}/muted/lab.json`, JSON.stringify({ findings }));
    const view = openView();
    faults.add('ryzen service:kubelet').add(silence);
    expect(await pass(30)).toEqual([`+${silence}`]);
    expect(view.keeper.record.mutes.at(-1)).toMatchObject({
      key: 'app Deployment apps/web',
      text: 'apps/web',
      isAlways: true,
    });
  });
});

describe('a file of version 1', () => {
  async function openRecorded() {
    const lab = openViewsLab();
    const text = readFileSync('test/fixtures/incidents-1.json', 'utf8').replaceAll('192.168.77.', '192.168.1.');
    vi.setSystemTime(JSON.parse(text).mutes[0].at + hourMs);
    mkdirSync(dirname(lab.file));
    writeFileSync(lab.file, text);
    lab.faults.add(silence).add('m1mac service:kubelet');
    return { ...lab, view: lab.openView({ receivers: ['phone', 'bell'] }) };
  }

  it('repeats no alarm to any receiver, and keeps its mute', async () => {
    const { pass, heard, view } = await openRecorded();
    expect(await pass(600)).toEqual([]);
    expect(heard.bell).toEqual([]);
    expect(view.find('m1mac service:kubelet')?.excuse).toBe('muted');
  });

  it('lets every receiver hear of the end', async () => {
    const { pass, heard, faults, view } = await openRecorded();
    await pass(60);
    view.cluster.setState({ apps: ok(new Map()) });
    faults.delete(silence);
    expect(await pass(60)).toEqual([`-${silence}`]);
    expect(heard.bell).toEqual([`-${silence}`]);
  });
});
