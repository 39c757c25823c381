import { afterEach, describe, expect, it } from 'vitest';
import { renderApp } from '../../helpers/app.tsx';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { addresses, type Case, doctorInput } from '../../helpers/doctor.ts';
import { etcdStatusOf, homelabNode, readAt } from '../../helpers/nodes.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';
import { fakeSources } from '../../helpers/sources.ts';
import { fakeActions } from '../etcd/etcd-states.ts';

afterEach(unmountAllFrames);

/** Presses `f` on the only trouble of the doctor's page. */
async function fix(wanted: Case) {
  const { cluster, viewState } = doctorInput(wanted);
  const actions = fakeActions();
  const doctor = { ...fakeSources().doctor, getState: () => viewState };
  const power = { ...fakeSources().power, prepare() {} };
  const app = await renderApp(cluster, { columns: 120, rows: 40, sources: { actions, doctor, power } });
  await app.press('h');
  await app.press('f');
  return { app, begun: actions.begun };
}

const waiting = {
  id: 'ext-iscsid',
  state: 'Waiting',
  health: '?',
  message: 'Waiting for file "/dev/iscsi" to exist',
  changedAt: readAt - 3_600_000,
} as const;

it('Enter on a restarting API server opens the containers at its pod', async () => {
  const ryzen = homelabNode('ryzen', {}, { apiServer: { kind: 'restarting', exitCode: 1 } });
  const { cluster, viewState } = doctorInput({ cluster: clusterOf([ryzen, ...homelabNodes.slice(1)]) });
  const app = await renderApp(cluster, { sources: { doctor: { ...fakeSources().doctor, getState: () => viewState } } });
  await app.press('h');
  await app.press('\r');
  expect(app.screen.view.getState().pageViews['node-containers']?.cursor).toMatch(/^pod:kube-system\/kube-apiserver-/);
});

describe('pressing f on a problem', () => {
  it('starts the matching action for the affected nodes', async () => {
    const status = etcdStatusOf('m1mac');
    const etcdStatus = { ...status, alarms: [{ memberId: status.memberId, alarm: 'NOSPACE' }] };
    const { begun } = await fix({
      cluster: clusterOf([...homelabNodes.slice(0, 2), homelabNode('m1mac', { etcdStatus })]),
    });
    expect(begun).toEqual([{ kind: 'defragment', addresses: [addresses.intel, addresses.m1mac, addresses.ryzen] }]);
    const services = [{ ...waiting, id: 'kubelet', state: 'Failed', message: 'Failed' }];
    const { begun: restart } = await fix({
      cluster: clusterOf([homelabNode('ryzen', { services }), ...homelabNodes.slice(1)]),
    });
    expect(restart).toEqual([
      { kind: 'service', verb: 'restart', targets: [{ address: addresses.ryzen, service: 'kubelet' }] },
    ]);
  });

  it('opens the upgrade wizard for just the node whose image lacks an extension', async () => {
    const cluster = clusterOf([homelabNode('ryzen', { services: [waiting] }), ...homelabNodes.slice(1)]);
    const { app, begun } = await fix({ cluster });
    expect(begun).toEqual([]);
    const { pages, upgrade } = app.screen.view.getState();
    expect([pages, upgrade.choices.leftOut]).toEqual([['target'], [addresses.intel, addresses.m1mac]]);
  });

  it('opens the reset plan for only the EPHEMERAL partition of a node with damaged images', async () => {
    const message = 'failed to create container: parent snapshot sha256:4feb does not exist: not found';
    const services = [{ ...waiting, id: 'kubelet', state: 'Failed', message }];
    const cluster = clusterOf([homelabNode('ryzen', { services }), ...homelabNodes.slice(1)]);
    const { app, begun } = await fix({ cluster, read: { ryzen: { kernelLog: [] } } });
    expect(begun).toEqual([]);
    expect(app.screen.view.getState().power?.request).toMatchObject({
      task: { kind: 'reset', labels: ['EPHEMERAL'], userDisks: [], reboot: true, snapshot: true },
      addresses: [addresses.ryzen],
      overrides: [],
    });
  });

  it('reports when the problem can only be fixed manually', async () => {
    const servers = [{ address: '192.168.1.1:53', isHealthy: false }];
    const { app, begun } = await fix({ read: { ryzen: { nameServers: servers } } });
    expect(begun).toEqual([]);
    expect(app.lastFrame()).toContain('only you can do this');
  });
});

it('m mutes a finding on one of its nodes, and says why if that cannot be saved', async () => {
  const exam = { timeStatus: { synced: false, syncDisabled: false } };
  const { cluster, viewState } = doctorInput({ read: { ryzen: exam, intel: exam } });
  const saved: string[] = [];
  const mute = async ({ key }: { key: string }) => (saved.push(key) > 1 ? 'no space left on device' : null);
  const doctor = { ...fakeSources().doctor, getState: () => viewState };
  const app = await renderApp(cluster, {
    columns: 120,
    rows: 40,
    sources: { doctor, mutes: { ...fakeSources().mutes, mute } },
  });
  await app.press('h');
  await app.press('m');
  expect(saved).toEqual([expect.stringMatching(/^192\.168\.1\.10[12] clock:sync$/)]);
  await app.press('m');
  await expect.poll(app.lastFrame).toContain('not saved: no space left on device');
});
