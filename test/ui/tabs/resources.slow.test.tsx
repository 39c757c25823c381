import { afterEach, describe, expect, it } from 'vitest';
import { getReadingRequestKey } from '../../../source/views/tabs/reading-requests.ts';
import { initialTabChoices } from '../../../source/views/tabs/tab.ts';
import { expectAtEverySize } from '../../helpers/pictures.ts';
import { readRecordings } from '../../helpers/recordings.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';
import {
  notTold,
  partValue,
  type Readings,
  recordedReadings,
  renderTab,
  reported,
  stale,
} from '../../helpers/tabs.tsx';

const types = recordedReadings('v1.13.3', 'resources');
const members = 'members.cluster.talos.dev';
const memberTable = recordedReadings('v1.13.3', 'resources', {
  choices: { ...initialTabChoices, resources: { ...initialTabChoices.resources, type: 'members' } },
})[getReadingRequestKey('resourceTable', 'members')];
const ryzenText =
  'node: 192.168.1.101\nmetadata:\n    namespace: cluster\n    type: Members.cluster.talos.dev\n    id: intel\nspec:\n    hostname: intel\n    addresses:\n        - 192.168.1.102\n    joinToken: s3cret\n';
const yaml = (text: string) => reported(partValue({ reading: 'resource', args: [members, 'intel'] }, text));

const whole: Readings = {
  ...types,
  ...(memberTable ? { [getReadingRequestKey('resourceTable', members)]: memberTable } : {}),
  [getReadingRequestKey('resource', members, 'intel')]: yaml(ryzenText),
};

const watchOf = (stdout: string): Readings => ({
  [getReadingRequestKey('resourceWatch', members)]: reported(
    partValue({ reading: 'resourceWatch', args: [members] }, stdout),
  ),
});

const event = (kind: string, id: string, version: number, spec: unknown) =>
  `${JSON.stringify({ event: kind, metadata: { id, namespace: 'cluster', version, updated: '2026-11-23T05:00:00Z' }, spec }, null, 4)}\n`;

/** To the table of the members. */
const toMembers = ['/', 'm', 'e', 'm', 'b', 'e', 'r', 's', '.', '\r', '\r'];

async function press(app: { press(keys: string): Promise<void> }, keys: readonly string[]): Promise<void> {
  for (const key of keys) await app.press(key);
}

afterEach(unmountAllFrames);

describe('resource types', () => {
  it('fit at every size', async () => {
    await expectAtEverySize(async (size) => (await renderTab('resources', types, size)).lastFrame());
  });

  it('are found by their aliases', async () => {
    const app = await renderTab('resources', types, { columns: 100, rows: 20 });
    await press(app, ['/', 'l', 'k', 'm', 's']);
    expect(app.lastFrame()).toContain('loadedkernelmodules.runtime.talos.dev');
    expect(app.lastFrame()).not.toContain('members.cluster.talos.dev');
  });

  it('show loading, failed and denied states', async () => {
    const app = await renderTab('resources', {}, { columns: 80, rows: 16 });
    expect(app.lastFrame()).toContain('loading');
    app.tabs.notify({ [getReadingRequestKey('resourceTypes')]: notTold('no-route', 'no route to 192.168.1.101') });
    await app.waitFor('could not be read');
    expect(app.lastFrame()).toMatchSnapshot('could not be read');
    app.tabs.notify({ [getReadingRequestKey('resourceTypes')]: notTold('permission', 'os:reader may not') });
    await app.waitFor('not allowed');
    expect(app.lastFrame()).toContain('not allowed: os:reader may not');
  });
});

describe('a resource table', () => {
  it('fits at every size', async () => {
    await expectAtEverySize(async (size) => {
      const app = await renderTab('resources', whole, size);
      await press(app, toMembers);
      return app.lastFrame();
    });
  });

  it('reports denied access, and keeps its rows when stale', async () => {
    const app = await renderTab('resources', types, { columns: 100, rows: 20 });
    await press(app, toMembers);
    app.tabs.notify({ [getReadingRequestKey('resourceTable', members)]: notTold('permission', 'not authorized') });
    await app.waitFor('not allowed');
    expect(app.lastFrame()).toMatchSnapshot('not allowed');
    if (memberTable) {
      app.tabs.notify({ [getReadingRequestKey('resourceTable', members)]: stale(memberTable, 'timed out') });
    }
    await app.waitFor('stale');
    expect(app.lastFrame()).toMatchSnapshot('stale');
  });

  it('shows the talosctl error if the type no longer exists', async () => {
    const { stderr } = readRecordings('v1.13.3', 'healthy').find(({ argv }) => argv[1] === 'nosuch') ?? {
      stderr: '',
    };
    expect(stderr).toContain('resource "nosuch" is not registered');
    const app = await renderTab('resources', types, { columns: 100, rows: 20 });
    await press(app, toMembers);
    app.tabs.notify({
      [getReadingRequestKey('resourceTable', members)]: notTold('other', 'resource "nosuch" is not registered'),
    });
    await app.waitFor('not registered');
    expect(app.lastFrame()).toContain('could not be read: resource "nosuch" is not registered');
  });

  it('keeps columns aligned with wide characters', async () => {
    const columns = ['NAMESPACE', 'TYPE', 'ID', 'VERSION', 'HOSTNAME', 'ADDRESSES'];
    const rows = [
      ['cluster', 'Member', '機械', '1', '東京のノード', '[]'],
      ['cluster', 'Member', 'intel', '1', 'intel', '[]'],
    ];
    const app = await renderTab(
      'resources',
      { ...types, [getReadingRequestKey('resourceTable', members)]: reported({ columns, rows }) },
      { columns: 80, rows: 16 },
    );
    await press(app, toMembers);
    expect(app.lastFrame()).toMatchSnapshot();
  });
});

describe('a single resource', () => {
  it('opens on Enter with secrets hidden, and v reveals them temporarily', async () => {
    const app = await renderTab('resources', whole, { columns: 100, rows: 24 });
    await press(app, [...toMembers, '\r']);
    expect(app.lastFrame()).toMatchSnapshot();
    expect(app.lastFrame()).not.toContain('s3cret');
    await app.press('v');
    expect(app.lastFrame()).toContain('s3cret');
    expect(app.lastFrame()).toContain('▲ secrets are visible');
    await press(app, ['-', '\r']);
    expect(app.lastFrame()).not.toContain('s3cret');
    await press(app, ['v', '\t', '\u001b[Z']);
    expect(app.lastFrame()).toContain('joinToken: ●●● hidden');
    expect(app.lastFrame()).not.toContain('s3cret');
  });

  it('hides its secrets again once the page was left', async () => {
    const app = await renderTab('resources', whole, { columns: 100, rows: 24 });
    await press(app, [...toMembers, '\r', 'v', 'q']);
    expect(app.screen.view.getState().node.choices.resources.showsSecrets).toBe(false);
  });

  it('goes back to its table row, then to its type in the list', async () => {
    const app = await renderTab('resources', whole, { columns: 100, rows: 24 });
    await press(app, [...toMembers, '\r', '\u007f']);
    expect(app.lastFrame()).toContain('▸ intel');
    await app.press('-');
    expect(app.lastFrame()).toContain('▸ members.cluster.talos.dev');
    await app.press('-');
    expect(app.lastFrame()).toContain('already showing all types');
  });
});

describe('watching a resource type', () => {
  it('shows changes until w is pressed again', async () => {
    const app = await renderTab('resources', whole, { columns: 100, rows: 24 });
    await press(app, [...toMembers, 'w']);
    expect(app.lastFrame()).toContain('loading');
    const stdout =
      event('created', 'intel', 1, { hostname: 'intel', joinToken: 's3cret-1' }) +
      event('updated', 'intel', 2, { hostname: 'intel2', joinToken: 's3cret-2' }) +
      event('created', 'm1mac', 1, { hostname: 'm1mac' }) +
      event('destroyed', 'm1mac', 1, { hostname: 'm1mac' });
    app.tabs.notify(watchOf(stdout));
    await app.waitFor('updated');
    expect(app.lastFrame()).toMatchSnapshot();
    expect(app.lastFrame()).not.toContain('s3cret');
    await app.press('w');
    expect(app.lastFrame()).toContain('get members.cluster.talos.dev ·');
    expect(app.tabs.asked).toContain('resourceWatch resourceTypes');
    expect(app.tabs.asked.at(-1)).toBe('resourceTable');
  });

  it('keeps the received data, marked as stale, when the stream ends', async () => {
    const app = await renderTab('resources', whole, { columns: 100, rows: 20 });
    await press(app, [...toMembers, 'w']);
    const [reading] = Object.values(watchOf(event('created', 'intel', 1, { hostname: 'intel' })));
    if (reading)
      app.tabs.notify({ [getReadingRequestKey('resourceWatch', members)]: stale(reading, 'the node went away') });
    await app.waitFor('stale');
    expect(app.lastFrame()).toMatchSnapshot();
  });
});
