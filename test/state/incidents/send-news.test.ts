import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { damageOf, longhornWith } from '../../helpers/damages.ts';
import { failingContact, ok } from '../../helpers/nodes.ts';
import { openViewsLab } from './views-lab.ts';

const kubelet = 'intel service:kubelet';
const silence = 'intel contact';
const [ryzen, intel, m1mac] = homelabNodes;

describe('two views', () => {
  it('send one alarm to a receiver that they share, and ring one bell each', async () => {
    const { openView, faults, pass, heard } = openViewsLab();
    openView({ receivers: ['phone', 'bell'] });
    openView({ receivers: ['phone', 'bell'] });
    faults.add(kubelet);
    expect(await pass(120)).toEqual([`+${kubelet}`]);
    expect(heard.bell).toEqual([`+${kubelet}`, `+${kubelet}`]);
  });

  it('share the pause', async () => {
    const { openView, faults, pass } = openViewsLab({ pauseMs: 120_000 });
    openView();
    openView();
    faults.add(kubelet);
    await pass(30);
    faults.add('ryzen service:trustd');
    expect(await pass(100)).toEqual([]);
    expect(await pass(20)).toEqual(['+ryzen service:trustd']);
  });
});

it('sends the phone an alarm for which only a bell has rung, and does not ring again after a restart', async () => {
  const { openView, faults, pass, heard } = openViewsLab();
  const first = openView({ receivers: ['bell'] });
  faults.add(kubelet);
  await pass(60);
  first.close();
  openView({ receivers: ['phone', 'bell'] });
  expect(await pass(60)).toEqual([`+${kubelet}`]);
  expect(heard.bell).toEqual([`+${kubelet}`]);
});

it.each([
  ['its alarm, if it lasts', false, `+${kubelet}`],
  ['its end, if it is over', true, `-${kubelet}`],
])('after a restart, a receiver that has missed a fault gets %s', async (_, isOver, expected) => {
  const { openView, faults, broken, pass } = openViewsLab();
  const first = openView();
  broken.add('phone');
  faults.add(kubelet);
  await pass(120);
  first.close();
  broken.clear();
  if (isOver) faults.clear();
  openView();
  expect(await pass(60)).toEqual([expected]);
});

describe('a lost link', () => {
  async function loseLink() {
    const lab = openViewsLab();
    const view = lab.openView();
    lab.faults.add(silence);
    await lab.pass(60);
    view.state.accessFailure = { kind: 'endpoint', message: 'no endpoint reachable', hint: null };
    view.state.nodes = clusterOf(homelabNodes.map((node) => ({ ...node, contact: failingContact(2) }))).nodes;
    function restore(): void {
      view.state.accessFailure = null;
      delete view.state.nodes;
    }
    return { ...lab, restore };
  }

  it('is one alarm and one all-clear, and neither ends nor repeats a known fault', async () => {
    const { pass, restore } = await loseLink();
    expect(await pass(600)).toEqual(['+link']);
    restore();
    expect(await pass(600)).toEqual(['-link']);
  });

  it('is no news if it lasts only as long as a computer takes to wake', async () => {
    const { pass, restore } = await loseLink();
    await pass(40);
    restore();
    expect(await pass(600)).toEqual([]);
  });

  it('is not stored, so another view does not end it', async () => {
    const { pass, openView, file } = await loseLink();
    openView();
    expect(await pass(600)).toEqual(['+link']);
    expect(readFileSync(file, 'utf8')).not.toContain('link');
  });
});

it('reports each unavailable volume, which does not recover by being unreadable', async () => {
  const { openView, pass } = openViewsLab();
  const { state } = openView();
  const photos = damageOf('media/photos', 'unavailable');
  const unreadable = { id: 'longhorn', title: 'Longhorn', problem: 'forbidden' };
  for (const system of [longhornWith(photos), longhornWith(photos, damageOf('shop/db', 'unavailable')), unreadable]) {
    state.storage = ok([system]);
    expect(await pass(100)).toEqual([expect.stringContaining('+storage')]);
  }
});

it.each([
  ['is muted in config.json', { mutedKinds: ['not-responding'] }],
  ['has left the cluster', { nodes: clusterOf([ryzen, m1mac]).nodes }],
])('does not call a node recovered that %s', async (_, change) => {
  const { openView, faults, pass } = openViewsLab();
  const { state } = openView();
  faults.add(silence);
  await pass(100);
  Object.assign(state, change);
  expect(await pass(100)).not.toContain(`-${silence}`);
});

it.each([false, true])('repeats no alarm at a new address, and keeps a mute (muted: %s)', async (isMuted) => {
  const { openView, faults, pass } = openViewsLab();
  const first = openView();
  faults.add(kubelet);
  await pass(60);
  if (isMuted) await first.mute(kubelet);
  const failed = first.cluster.getState().nodes.byId[intel.address] ?? expect.unreachable();
  first.close();
  const next = openView({ state: { nodes: clusterOf([ryzen, { ...failed, address: '10.0.0.7' }, m1mac]).nodes } });
  expect(await pass(600)).not.toContain(`+${kubelet}`);
  expect(next.find(kubelet)?.excuse).toBe(isMuted ? 'muted' : null);
});

it('sends nothing once it is stopped', async () => {
  const { openView, faults, pass } = openViewsLab();
  const view = openView();
  faults.add(kubelet);
  await pass(5);
  view.close();
  expect(await pass(100)).toEqual([]);
});
