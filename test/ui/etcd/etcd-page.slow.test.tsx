import { afterEach, describe, expect, it } from 'vitest';
import type { ClusterState } from '../../../source/state/cluster.ts';
import type { FilesSource, FileWriteResult } from '../../../source/ui/core/data-sources.ts';
import { renderApp } from '../../helpers/app.tsx';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { homelabMembers, memberId, ok } from '../../helpers/nodes.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';
import { fakeSources } from '../../helpers/sources.ts';
import { etcdStates, type FakeActions, fakeActions } from './etcd-states.ts';

afterEach(unmountAllFrames);

const ryzen = '192.168.1.101';
const intel = '192.168.1.102';
const m1mac = '192.168.1.103';

/** Files that are written as the test says. */
function fakeFiles(writes: (path: string) => FileWriteResult | Promise<FileWriteResult>) {
  const asked: string[] = [];
  const files: FilesSource = {
    ...fakeSources().files,
    snapshotPath: () => '/backup/etcd-homelab.db',
    async takeSnapshot(address, path) {
      asked.push(`${address} ${path}`);
      return writes(path);
    },
  };
  return { files, asked };
}

interface Options {
  readonly actions?: FakeActions;
  readonly files?: FilesSource;
  readonly rows?: number;
}

async function openPage(state: ClusterState, { actions = fakeActions(), files, rows = 40 }: Options = {}) {
  const app = await renderApp(state, {
    columns: 120,
    rows,
    sources: { actions, ...(files ? { files } : {}) },
  });
  await app.press('e');
  return app;
}

describe('opening the page', () => {
  it('refreshes the data, with the cursor on the selected node', async () => {
    const app = await renderApp(etcdStates.healthy, { sources: { actions: fakeActions() } });
    await app.press('je');
    expect(app.asked).toEqual(['refresh']);
    expect(app.lastFrame()).toMatch(/▸ intel/);
    await app.press('r');
    expect(app.asked).toEqual(['refresh', 'refresh']);
    await app.press('q');
    expect(app.lastFrame()).not.toContain('MEMBER');
  });

  it('shows live updates, keeping the cursor on the same member', async () => {
    const app = await openPage(etcdStates.healthy);
    await app.press('jj');
    app.show(etcdStates.degraded);
    await app.press('');
    expect(app.lastFrame()).toMatch(/▸ m1mac.*✖ not responding, 10 min/);
    expect(app.lastFrame()).toContain('✖ etcd: no quorum: 1 of 3 healthy, 2 needed');
  });
});

it('shows a node’s name only once when the name is also its address', async () => {
  const named = homelabNodes.map((node, index) => ({
    ...node,
    address: homelabMembers[index]?.hostname ?? '',
  }));
  const app = await openPage(clusterOf(named));
  await app.press('d');
  expect(app.lastFrame()).toContain('─ ryzen ─');
});

describe('etcd actions', () => {
  it.each([
    ['f', 'jf', { kind: 'defragment', addresses: [intel] }],
    ['A', 'A', { kind: 'defragment', addresses: [ryzen, intel, m1mac] }],
    ['o', 'o', { kind: 'forfeit leadership', address: ryzen }],
    ['m', 'jjm', { kind: 'disarm', address: m1mac }],
    ['x', 'jx', { kind: 'remove member', memberId: memberId('intel') }],
  ])('%s starts its action and opens the action page', async (_, keys, request) => {
    const actions = fakeActions();
    const app = await openPage(etcdStates.healthy, { actions });
    await app.press(keys);
    expect(actions.begun).toEqual([request]);
    expect(app.screen.view.getState().pages).toEqual(['etcd', 'action']);
  });

  it('an action that cannot start shows why', async () => {
    const app = await openPage(etcdStates.healthy, {
      actions: fakeActions({}, 'an upgrade is at work on ryzen'),
    });
    await app.press('f');
    expect(app.lastFrame()).toContain('an upgrade is at work on ryzen');
    expect(app.screen.view.getState().pages).toEqual(['etcd']);
  });

  it('a blocked action is not requested, and shows why', async () => {
    const actions = fakeActions({ 'remove member': 'intel lives: reset its node instead' });
    const app = await openPage(etcdStates.healthy, { actions });
    await app.press('jx');
    expect(app.lastFrame()).toContain('x: intel lives: reset its node instead');
    expect(actions.begun).toEqual([]);
  });

  it('only the leader can hand over leadership', async () => {
    const actions = fakeActions();
    const app = await openPage(etcdStates.healthy, { actions });
    await app.press('jo');
    expect(app.lastFrame()).toContain('o: intel is not the leader; ryzen is');
    expect(actions.begun).toEqual([]);
  });

  it('a member without a known node can be removed but not defragmented', async () => {
    const actions = fakeActions();
    const app = await openPage(etcdStates['a member that no node runs'], { actions });
    await app.press('Gf');
    expect(app.lastFrame()).toContain('f: the node of m1mac is unknown');
    await app.press('x');
    expect(actions.begun).toEqual([{ kind: 'remove member', memberId: memberId('m1mac') }]);
  });

  it('defragmenting all members skips a dead node whose member was removed', async () => {
    const actions = fakeActions();
    const left = homelabMembers.filter(({ hostname }) => hostname !== 'm1mac');
    const app = await openPage({ ...etcdStates.degraded, etcdMembers: ok(left) }, { actions });
    await app.press('A');
    expect(actions.begun).toEqual([{ kind: 'defragment', addresses: [ryzen, intel] }]);
  });

  it('defragmenting all members skips a learner', async () => {
    const actions = fakeActions();
    const app = await openPage(etcdStates.learner, { actions });
    await app.press('A');
    expect(actions.begun).toEqual([{ kind: 'defragment', addresses: [ryzen, intel] }]);
  });

  it('alarms are disarmed through a healthy member', async () => {
    const actions = fakeActions();
    const app = await openPage(etcdStates.degraded, { actions });
    await app.press('jjm');
    expect(actions.begun).toEqual([{ kind: 'disarm', address: ryzen }]);
  });

  it.each(['f', 'A', 'o', 'm', 'x'])(
    '%s is refused with a reason in a read-only context and for os:reader',
    async (key) => {
      const actions = fakeActions();
      const app = await openPage(etcdStates['read-only'], { actions });
      await app.press(key);
      expect(app.lastFrame()).toContain(`${key}: this context is read-only`);
      app.show(etcdStates.reader);
      await app.press(key);
      expect(app.lastFrame()).toMatch(/: the talosconfig has os:reader, .* needs os:/);
      expect(actions.begun).toEqual([]);
    },
  );
});

describe('a snapshot', () => {
  const sentences = ['The snapshot of etcd is in /backup/it.db.', 'It is whole: 65568 bytes.', 'SHA-256 c0ffee'];

  it('suggests a path, saves to the typed one, and shows the result', async () => {
    const { files, asked } = fakeFiles(() => ({ sentences }));
    const app = await openPage(etcdStates.healthy, { files });
    await app.press('js');
    expect(app.lastFrame()).toContain('save etcd snapshot from intel to: /backup/etcd-homelab.db');
    await app.press('\x15/backup/it.db');
    await app.press('\r');
    expect(asked).toEqual([`${intel} /backup/it.db`]);
    for (const sentence of sentences) expect(app.lastFrame()).toContain(sentence);
  });

  it('is taken from a healthy member', async () => {
    const { files, asked } = fakeFiles(() => ({ sentences }));
    const app = await openPage(etcdStates.degraded, { files });
    await app.press('jjs');
    await app.press('\r');
    expect(asked).toEqual([`${ryzen} /backup/etcd-homelab.db`]);
  });

  it('is shown as in progress, and blocks a second one meanwhile', async () => {
    const { promise, resolve } = Promise.withResolvers<FileWriteResult>();
    const { files, asked } = fakeFiles(() => promise);
    const app = await openPage(etcdStates.healthy, { files });
    await app.press('s');
    await app.press('\r');
    expect(app.lastFrame()).toContain('… saving an etcd snapshot from ryzen to /backup/etcd-homelab.db');
    await app.press('s');
    expect(app.lastFrame()).toContain('s: a snapshot is already in progress');
    expect(asked).toHaveLength(1);
    resolve({ problem: 'the etcd snapshot /backup/etcd-homelab.db is empty' });
    await app.waitFor('✖ snapshot failed: the etcd snapshot /backup/etcd-homelab.db is empty');
  });

  it('asks for another path if the given one is rejected', async () => {
    const { files, asked } = fakeFiles((path) =>
      path === '/backup/new.db' ? { sentences } : { problem: `the file already exists: ${path}`, isRefused: true },
    );
    const app = await openPage(etcdStates.healthy, { files });
    await app.press('s');
    await app.press('\r');
    expect(app.lastFrame()).toMatch(/to: .*etcd-homelab\.db.*✖ the file already exists/);
    await app.press('\x15/backup/new.db');
    await app.press('\r');
    expect(asked).toEqual([`${ryzen} /backup/etcd-homelab.db`, `${ryzen} /backup/new.db`]);
    expect(app.lastFrame()).toContain('The snapshot of etcd is in /backup/it.db.');
  });

  it('does not reopen the path prompt if it fails after the user left the page', async () => {
    const { promise, resolve } = Promise.withResolvers<FileWriteResult>();
    const { files } = fakeFiles(() => promise as Promise<FileWriteResult>);
    const app = await openPage(etcdStates.healthy, { files });
    await app.press('s');
    await app.press('\r');
    await app.press('q');
    resolve({ problem: 'the file already exists', isRefused: true });
    await app.press('');
    await app.press('e');
    expect(app.lastFrame()).toContain('snapshot failed: the file already exists');
    expect(app.lastFrame()).not.toContain('to:');
  });

  it('is allowed in a read-only context, but not for os:reader', async () => {
    const { files } = fakeFiles(() => ({ sentences }));
    const app = await openPage(etcdStates['read-only'], { files });
    await app.press('s');
    expect(app.lastFrame()).toContain('save etcd snapshot from ryzen to:');
    await app.press('\x1b');
    app.show(etcdStates.reader);
    await app.press('s');
    expect(app.lastFrame()).toMatch(/s: the talosconfig has os:reader, an etcd snapshot needs os:etcd:backup/);
  });

  it('is refused when no etcd member responds', async () => {
    const app = await openPage(etcdStates.stale);
    await app.press('s');
    expect(app.lastFrame()).toContain('s: no snapshot, because no etcd member responds');
  });
});

describe('other keys and details', () => {
  it('L shows the log of etcd on that node', async () => {
    const app = await openPage(etcdStates.healthy);
    await app.press('jL');
    expect(app.logs.at(-1)).toBe(`${intel} etcd`);
    expect(app.screen.view.getState()).toMatchObject({ pages: [], pane: 'log', log: { isFull: true } });
  });

  it('y copies the row as text', async () => {
    const app = await openPage(etcdStates.alarm);
    await app.press('jy');
    expect(app.asked.at(-1)).toBe(
      `copy ${memberId('intel')}  intel  ${intel}  member  ▲ alarm NOSPACE  59 MB  21 MB (36 %)  3.6.5`,
    );
  });

  it('an alarm is the verdict, and its remedy shows on every member', async () => {
    const app = await openPage(etcdStates.alarm);
    expect(app.lastFrame()).toContain('✖ etcd: alarm NOSPACE, so Kubernetes cannot write');
    expect(app.lastFrame()).toMatch(/▸ ryzen[\s\S]*Defragment every member/);
  });

  it('raft figures show only after d', async () => {
    const app = await openPage(etcdStates.healthy);
    expect(app.lastFrame()).not.toMatch(/raft|TERM/);
    await app.press('d');
    expect(app.lastFrame()).toMatch(/raft +term 7/);
  });

  it('an alarm says what to do about it', async () => {
    const app = await openPage(etcdStates.alarm);
    await app.press('j');
    expect(app.lastFrame()).toContain('▲ alarm NOSPACE');
    expect(app.lastFrame()).toContain('Defragment every member');
  });

  it('member keys are refused while no members are known', async () => {
    const app = await openPage(etcdStates.empty);
    for (const key of ['f', 'A', 'x', 'y', 'L']) {
      await app.press(key);
      expect(app.lastFrame()).toContain(`${key}: no etcd members found yet`);
    }
  });
});

it('says how far a member lags, and what to do', async () => {
  const app = await openPage(etcdStates.degraded);
  await app.press('j');
  expect(app.lastFrame()).toMatch(/behind by +\d+ entries\n what to do +Wait until the member catches up/);
});
