import { afterEach, describe, expect, it } from 'vitest';
import { clusterOf } from '../../helpers/cluster.ts';
import { homelabNode } from '../../helpers/nodes.ts';
import { expectAtEverySize } from '../../helpers/pictures.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';
import { renderTab } from '../../helpers/tabs.tsx';
import { etcdStates, fakeActions } from '../etcd/etcd-states.ts';

afterEach(unmountAllFrames);

it('etcd fits at every size', async () => {
  await expectAtEverySize(async (size) =>
    (await renderTab('etcd', {}, { state: etcdStates.degraded, ...size })).lastFrame(),
  );
});

describe('the members', () => {
  it('are listed with the open node’s own member first', async () => {
    const app = await renderTab('etcd', {}, { state: etcdStates.healthy, sources: { actions: fakeActions() } });
    expect(app.lastFrame()).toMatch(/▸ ryzen \(this node\)/);
    await app.press(']');
    expect(app.lastFrame()).toMatch(/▸ intel \(this node\)/);
  });

  it('are replaced by an explanation on a worker', async () => {
    const app = await renderTab('etcd', {}, { state: clusterOf([homelabNode('ryzen', { machineType: 'worker' })]) });
    expect(app.lastFrame()).toContain('workers do not run etcd');
  });
});

describe('keys', () => {
  it('defragment the member under the cursor', async () => {
    const actions = fakeActions();
    const app = await renderTab('etcd', {}, { state: etcdStates.healthy, sources: { actions } });
    await app.press('j');
    const row = /▸ (\w+)/.exec(app.lastFrame() ?? '')?.[1];
    await app.press('f');
    const address = { ryzen: '192.168.1.101', intel: '192.168.1.102', m1mac: '192.168.1.103' }[row ?? ''];
    expect(actions.begun).toEqual([{ kind: 'defragment', addresses: [address] }]);
  });

  it('open the member’s etcd log, and return to the tab', async () => {
    const app = await renderTab('etcd', {}, { state: etcdStates.healthy, sources: { actions: fakeActions() } });
    await app.press('L');
    expect(app.logs.at(-1)).toBe('192.168.1.101 etcd');
    await app.press('q');
    expect(app.lastFrame()).toContain('▸6 etcd');
  });
});
