import { afterEach, describe, expect, it } from 'vitest';
import { listCustomKeyErrors } from '../../../source/config/custom-keys.ts';
import { dayMs } from '../../../source/domain/base/duration.ts';
import { getLastList } from '../../../source/domain/base/loaded.ts';
import {
  emptyIncidentRecord,
  type IncidentRecord,
  trackIncidents,
} from '../../../source/domain/incidents/incidents.ts';
import { type MuteRequest, withMute, withoutMutes } from '../../../source/domain/incidents/muting.ts';
import type { ClusterState } from '../../../source/state/cluster.ts';
import { observeProblems } from '../../../source/state/incidents/observe-problems.ts';
import { type AppFrameOptions, renderApp } from '../../helpers/app.tsx';
import { appPod, crashLoop, openRecorder } from '../../helpers/apps.ts';
import { clusterOf } from '../../helpers/cluster.ts';
import { addresses, doctorInput } from '../../helpers/doctor.ts';
import { mutingApp } from '../../helpers/mutes.ts';
import { failingContact, homelabNode, readAt } from '../../helpers/nodes.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';
import { fakeSources } from '../../helpers/sources.ts';

afterEach(unmountAllFrames);

function withFailedKubelets(...names: readonly string[]): ClusterState {
  const nodes = (['ryzen', 'intel', 'm1mac'] as const).map((name) => {
    const services = getLastList(homelabNode(name).facts.services).map((service) =>
      service.id === 'kubelet' && names.includes(name) ? { ...service, state: 'Failed', since: null } : service,
    );
    return homelabNode(name, { services });
  });
  return clusterOf(nodes);
}

function withCrashingApp(state: ClusterState, node = 'm1mac'): ClusterState {
  const apps = openRecorder(appPod('api-1', 'ryzen'), appPod('web-1', node, crashLoop)).at(0);
  const value = new Map([...apps].map(([key, app]) => [key, { ...app, since: readAt }]));
  return { ...state, apps: { status: 'ok', value, at: readAt } };
}

function recorded(state: ClusterState, at = readAt, before = emptyIncidentRecord): ClusterState {
  const seen = observeProblems(state, at, { listedAt: new Map(), hasFixedNodes: false });
  return { ...state, incidents: trackIncidents(before, seen) };
}

const healthy = withFailedKubelets();
const oldFault = recorded(withFailedKubelets('intel'), readAt - 21.5 * dayMs);
const newFault = recorded(withFailedKubelets('intel', 'm1mac'), readAt, oldFault.incidents);
const silent = clusterOf([
  homelabNode('ryzen'),
  homelabNode('intel', {}, { contact: failingContact(2) }),
  homelabNode('m1mac'),
]);

async function open(state: ClusterState, options: AppFrameOptions = {}) {
  const getRecord = (): IncidentRecord => app.screen.cluster().incidents ?? emptyIncidentRecord;
  async function save(incidents: IncidentRecord): Promise<null> {
    app.show({ ...app.screen.cluster(), incidents });
    return null;
  }
  const mutes = {
    mute: (request: MuteRequest) => save(withMute(getRecord(), { ...request, at: readAt })),
    unmute: (keys: readonly string[]) => save(withoutMutes(getRecord(), keys)),
  };
  const { viewState } = doctorInput({});
  const doctor = { ...fakeSources().doctor, getState: () => viewState };
  const app = await renderApp(state, { columns: 80, rows: 24, sources: { mutes, doctor }, ...options });
  app.show({ ...state });
  await app.press('');
  async function type(...keys: readonly string[]): Promise<void> {
    for (const key of keys) await app.press(key);
  }
  return { ...app, type, mutes: () => getRecord().mutes, answer: () => app.lastFrame().split('\n')[1] };
}

describe('muting', () => {
  it.each([
    ['the live view', ['m']],
    ['the doctor', ['h', 'm']],
    ['Apps', ['p', 'm']],
    ['a node', ['\r', 'm']],
    ['the log', ['l', 'f', ':', 'mute', '\r']],
    ['etcd', ['e', ':', 'mute', '\r']],
  ])('mutes a crashing application from %s', async (_, keys) => {
    const app = await open(withCrashingApp(healthy));
    await app.type(...keys);
    await app.waitFor('mutes it always');
    expect(app.mutes()).toMatchObject([{ key: 'app Deployment apps/web', isAlways: false }]);
    expect(app.answer()).not.toMatch(/[✖▲]/);
  });

  it('shows the muted incident with its age, and then mutes it always', async () => {
    const app = await open(oldFault);
    expect(app.lastFrame()).toMatch(/m mute +until it ends or gets worse/);
    await app.type('m');
    await expect.poll(app.lastFrame).toMatch(/M · muted: intel: kubelet failed \(21[│\s]+d\)/);
    await app.type('M', 'a');
    expect(app.mutes()).toMatchObject([{ isAlways: true }]);
  });

  it('neither offers nor accepts "always" for a lost etcd member', async () => {
    const app = await open(silent);
    await app.type('m');
    await app.waitFor('” until it ends or gets worse');
    await app.type('M', 'a');
    expect(app.lastFrame()).toContain('muted only until it ends');
    expect(app.mutes()).toMatchObject([{ isAlways: false }]);
  });

  it('mutes a healthy application always, and unmutes only that one', async () => {
    const app = await open(withCrashingApp(healthy));
    await app.type('m', 'p', 'G', 'm');
    await app.waitFor('muted “apps/api” always');
    await app.type('M', 'u');
    expect(app.mutes()).toMatchObject([{ key: 'app Deployment apps/web' }]);
  });

  it('does not count a muted application as the loss of a node', async () => {
    const state = withCrashingApp(silent, 'intel');
    expect((await open(state)).answer()).toContain('web is down');
    const app = await open({ ...state, incidents: mutingApp('Deployment apps/web') });
    expect(app.answer()).toContain('intel is not responding.');
    expect(app.lastFrame()).not.toContain('web');
  });

  it('yields to the user’s own keys', async () => {
    const keys = { timeline: 'm', reverse: 'M', mute: 's' };
    expect(listCustomKeyErrors(keys)).toEqual([]);
    const app = await open(oldFault, { keys });
    expect(app.lastFrame()).not.toContain('m mute');
    await app.type('m');
    expect(app.screen.view.getState().pages).toEqual(['timeline']);
  });
});

describe('a new incident', () => {
  it('of an application gets the selection, the advice and the log', async () => {
    const app = await open(oldFault);
    app.show(recorded(withCrashingApp(oldFault), readAt, oldFault.incidents));
    await app.waitFor('look at web');
    expect(app.screen.selectedId()).toBe(addresses.m1mac);
    expect(app.logs.at(-1)).toBe(`${addresses.m1mac} apps/web-1:main:7`);
  });

  it('takes the user’s selection only once they have stopped typing', async () => {
    const app = await open(oldFault);
    await app.type('g');
    app.show(newFault);
    await app.elapse(10_000);
    await app.type('r');
    await app.elapse(10_000);
    expect(app.screen.selectedId()).toBe(addresses.ryzen);
    await app.elapse(5000);
    expect(app.screen.selectedId()).toBe(addresses.m1mac);
    expect(app.logs.at(-1)).toBe(`${addresses.m1mac} kubelet`);
  });

  it('lets the user go back to the old one and stay there', async () => {
    const app = await open(newFault);
    await app.type('k');
    await app.elapse(60_000);
    app.show({ ...newFault });
    expect(app.screen.explanation()?.problem.subject).toMatchObject({ name: 'intel' });
  });

  it('shows above the full-screen log', async () => {
    const app = await open(healthy);
    await app.type('l', 'f');
    app.show(oldFault);
    await expect.poll(app.answer).toContain('intel: kubelet');
  });
});
