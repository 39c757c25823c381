import { afterEach, describe, expect, it } from 'vitest';
import type { ClusterState } from '../../../source/state/cluster.ts';
import { getReadingRequestKey } from '../../../source/views/tabs/reading-requests.ts';
import { clusterOf } from '../../helpers/cluster.ts';
import { inSource } from '../../helpers/in-source.ts';
import { denied, failingContact, homelabNode } from '../../helpers/nodes.ts';
import { expectAtEverySize } from '../../helpers/pictures.ts';
import { readRecordings } from '../../helpers/recordings.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';
import { states } from '../../helpers/states.ts';
import { notTold, partValue, renderTab, reported } from '../../helpers/tabs.tsx';
import { fakeActions } from '../etcd/etcd-states.ts';

afterEach(unmountAllFrames);

const degraded = states.degraded as ClusterState;

it('services fit at every size', async () => {
  await expectAtEverySize(async (size) => (await renderTab('services', {}, { state: degraded, ...size })).lastFrame());
});

describe('unavailable service data', () => {
  const frame = async (node: Parameters<typeof clusterOf>[0][number]) =>
    (await renderTab('services', {}, { state: clusterOf([node]) })).lastFrame();

  it('is reported with the reason', async () => {
    expect(await frame(homelabNode('ryzen', { services: denied }))).toContain(
      '– not allowed: this talosconfig’s role cannot read services',
    );
    const silent = await frame(homelabNode('ryzen', {}, { contact: failingContact(3) }));
    expect(silent).toMatch(/✖ dial tcp .* since/);
    expect(silent).toContain('kubelet');
  });

  it('is shown as not responding, rather than loading, for an unresponsive node', async () => {
    const nothing = { services: { status: 'loading' } } as const;
    const silent = await frame(homelabNode('ryzen', nothing, { contact: failingContact(3) }));
    expect(silent).toContain('▸ – the node is not responding');
    expect(silent).toMatch(/what to do +Check its power/);
  });
});

describe('events of a service', () => {
  const recording = readRecordings('v1.13.3', 'healthy').find(({ argv }) => argv.join(' ').startsWith('service etcd'));
  const key = getReadingRequestKey('serviceEvents', 'kubelet');
  const events = reported(partValue({ reading: 'serviceEvents', args: ['etcd'] }, recording?.stdout ?? ''));

  it('are loaded on demand with Enter', async () => {
    const app = await renderTab('services', {}, { state: degraded });
    expect(app.lastFrame()).toContain('↵ events');
    await app.press('\r');
    expect(app.tabs.asked.at(-1)).toBe('serviceEvents');
    expect(app.lastFrame()).toContain('… loading');
    app.tabs.notify({ [key]: events });
    await app.press('');
    expect(app.lastFrame()).toMatch(/ \d\d-\d\d \d\d:\d\d:\d\d +Running: Health check successful/);
    expect(app.lastFrame()).not.toMatch(/SERVICE +STATE/);
    await app.press('q');
    expect(app.lastFrame()).toMatch(/SERVICE +STATE/);
  });

  it('show an error if they cannot be read', async () => {
    const app = await renderTab('services', {}, { state: degraded });
    await app.press('\r');
    app.tabs.notify({ [key]: notTold('timeout', 'no response') });
    await app.press('');
    expect(app.lastFrame()).toContain('could not be read: no response');
  });
});

describe('keys', () => {
  it('restart the service under the cursor, of this node only', async () => {
    const actions = fakeActions();
    const app = await renderTab('services', {}, { state: degraded, sources: { actions } });
    app.screen.view.setState({ marked: ['192.168.1.102'], markedServices: ['apid'] });
    await app.press('R');
    expect(actions.begun).toEqual([
      { kind: 'service', verb: 'restart', targets: [{ address: '192.168.1.101', service: 'kubelet' }] },
    ]);
  });

  it('refuse to stop a service that Talos protects, or to act in a read-only context', async () => {
    const app = await renderTab('services', {}, { state: degraded });
    await app.press('x');
    expect(app.lastFrame()).toMatch(/x: .*(cannot be stopped|not|only)/);
    const readOnly = await renderTab('services', {}, { state: { ...degraded, readOnly: true } });
    await readOnly.press('R');
    expect(readOnly.lastFrame()).toContain('R: this context is read-only');
  });

  it('show the log of the service, and come back', async () => {
    const app = await renderTab('services', {}, { state: degraded });
    await app.press('L');
    expect(app.logs.at(-1)).toBe('192.168.1.101 kubelet');
    await app.press('q');
    expect(app.lastFrame()).toContain('▸2 services');
  });

  it('are listed in the help before the shared tab keys, omitting shadowed bindings', async () => {
    const app = await renderTab('services', {}, { state: degraded, rows: 400 });
    await app.press('?a');
    const lines = app.lastFrame().split('\n');
    const headings = lines.filter((line) => /^ [a-z][a-z: ]*$/.test(line)).map((line) => line.trim());
    expect(headings.slice(0, 5)).toEqual(['node: services', 'node', 'pages', 'everywhere', 'nodes']);
    const keysOfTab = lines.filter((line) => /^ {2}Tab\b/.test(line));
    expect(keysOfTab[0]).toContain('go to the next tab');
    expect(keysOfTab.join('\n')).not.toContain(inSource('the next pane'));
  });
});
