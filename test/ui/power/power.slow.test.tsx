import { afterEach, describe, expect, it } from 'vitest';
import type { NodeRecord } from '../../../source/domain/cluster/nodes/node.ts';
import type { PowerRequest } from '../../../source/domain/power/types.ts';
import { initRunState } from '../../../source/domain/run/machine/state-machine.ts';
import type { ClusterState } from '../../../source/state/cluster.ts';
import type { RunView } from '../../../source/state/run/run-view.ts';
import { getFocus } from '../../../source/ui/core/view-state.ts';
import { type AppFrame, renderApp } from '../../helpers/app.tsx';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { noteOrFooter } from '../../helpers/footer.ts';
import { inSource } from '../../helpers/in-source.ts';
import { homelabMembers, homelabNode, ok } from '../../helpers/nodes.ts';
import { talosctl, workers } from '../../helpers/plans.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';
import { fakeRun, homelabPlan, progressOf } from '../../helpers/runs.ts';
import { choices, type FakeUpgrade, fakeUpgrade, finding, planFor } from '../../helpers/upgrade.ts';
import { type FakePower, fakePower, type PlanParts, powerCheck } from './power-lab.ts';

afterEach(unmountAllFrames);

const underWay = initRunState({ ...homelabPlan, task: { kind: 'upgrade' } }).state;

const ryzen = '192.168.1.101';
const intel = '192.168.1.102';
const escapeKey = '\u001b';
const left = '\u001b[D';
const right = '\u001b[C';
const paste = (text: string): string => `\u001b[200~${text}\u001b[201~`;

interface Options {
  readonly nodes?: readonly NodeRecord[];
  readonly changes?: Partial<ClusterState>;
  readonly parts?: (request: PowerRequest) => PlanParts;
  readonly run?: RunView;
  readonly problem?: string;
  readonly marked?: readonly string[];
}

interface Opened {
  readonly app: AppFrame;
  readonly power: FakePower;
  readonly upgrade: FakeUpgrade;
  readonly run: ReturnType<typeof fakeRun>;
}

/** The nodes, after these keys. */
async function open(keys: string, options: Options = {}): Promise<Opened> {
  const { nodes = homelabNodes, changes, parts, run: view, problem = null, marked = [] } = options;
  const power = fakePower(nodes, parts, problem);
  const run = fakeRun(view);
  const upgrade = fakeUpgrade((chosen) => planFor(nodes, chosen), choices, null, run);
  const app = await renderApp(clusterOf(nodes, changes), {
    columns: 100,
    rows: 40,
    upgrade,
    sources: { power },
  });
  app.screen.view.setState({ marked });
  for (const key of keys) await app.press(key);
  return { app, power, upgrade, run };
}

const footer = ({ lastFrame }: AppFrame): string => noteOrFooter(lastFrame());
const lineWith = ({ lastFrame }: AppFrame, text: string): string =>
  lastFrame()
    .split('\n')
    .find((line) => line.includes(text)) ?? '';
const cursorLine = (app: AppFrame): string => lineWith(app, '▸');
const taskOf = ({ power }: Opened) => power.planned.at(-1)?.task;

/** Opened by this key, with the cursor on the option or node of this number. A reset's summary has 0. */
async function at(key: string, rows: number, options: Options = {}): Promise<Opened> {
  return open(key === 'W' ? key + 'j'.repeat(rows) : `${key}g${'j'.repeat(rows - 1)}`, options);
}

describe('the power page', () => {
  it.each([
    ['R', 'Reboot', { kind: 'reboot', mode: 'default', drain: true }],
    ['X', 'Shut down', { kind: 'shutdown', force: false }],
    ['Z', 'Roll back', { kind: 'rollback' }],
    [
      'W',
      'Reset',
      {
        kind: 'reset',
        graceful: true,
        reboot: true,
        wipeMode: 'all',
        labels: [],
        userDisks: [],
        snapshot: true,
      },
    ],
  ])('opens with %s for %s', async (key, title, task) => {
    const opened = await open(key);
    expect(opened.app.lastFrame()).toContain(`✔ Ready to ${title.toLowerCase()} ryzen.`);
    expect(opened.power.planned).toEqual([{ task, addresses: [ryzen], overrides: [] }]);
    expect(opened.upgrade.asked).toEqual(['start']);
    expect(opened.run.asked).toEqual(['open']);
    expect(opened.app.asked).toEqual(['refresh']);
    await opened.app.press(escapeKey);
    expect(opened.app.lastFrame()).toContain('SERVICES');
    expect(opened.upgrade.asked).toEqual(['start', 'stop']);
    expect(opened.power.begun).toEqual([]);
  });

  it('targets the marked nodes that still exist', async () => {
    const { power, app } = await open('R', { marked: [intel, '10.9.9.9', ryzen] });
    expect(power.planned.at(-1)?.addresses).toEqual([intel, ryzen]);
    expect(app.lastFrame()).toContain('Ready to reboot 2 nodes');
  });

  it.each([
    ['\raR', 'the list of actions'],
    ['\r:reboot\r', 'the list of all actions'],
  ])('targets only the open node when opened from its screen, ignoring marks: %j', async (keys) => {
    const { power, app } = await open(keys, { marked: [intel, '192.168.1.103'] });
    expect(power.planned.map(({ addresses }) => addresses)).toEqual([[ryzen]]);
    await app.press(escapeKey);
    expect(getFocus(app.screen.view.getState())).toBe('node-overview');
  });

  it('is not opened by :reboot on the etcd page, which shows a key hint instead', async () => {
    const { power, app } = await open('e:reboot\r');
    expect(power.planned).toEqual([]);
    expect(footer(app)).toContain('press R to reboot');
  });

  it('replans only when something has changed', async () => {
    const { power, app } = await open('RjjkkG');
    expect(power.planned).toHaveLength(1);
    app.show(clusterOf(homelabNodes, { readOnly: false }));
    await app.press('k');
    expect(power.planned).toHaveLength(2);
  });

  it('does not open in a read-only context', async () => {
    const { app, power } = await open('W', { changes: { readOnly: true } });
    expect(footer(app)).toBe(' W: this context is read-only');
    expect(power.planned).toEqual([]);
  });

  it.each([
    ['R', 'a reboot needs os:operator or os:admin'],
    ['X', 'a shutdown needs os:operator or os:admin'],
    ['Z', 'a rollback needs os:admin'],
    ['W', 'a reset needs os:admin'],
  ])('does not open with %s for os:reader', async (key, words) => {
    const { app } = await open(key, { changes: { roles: ['os:reader'] } });
    expect(footer(app)).toContain(`${key}: the talosconfig has os:reader, ${words}`);
  });

  it('does not open when there are no nodes', async () => {
    const { app } = await open('R', { nodes: [] });
    expect(footer(app)).toContain('R: no nodes to show');
  });

  it('does not open while a run is in progress, here or in another session', async () => {
    const run = progressOf(underWay);
    const ours = await open('R', { run: { kind: 'ours', run } });
    expect(footer(ours.app)).toBe(' R: a run is in progress; press u in the live view to see it');
    const text = 'ada@box has the cluster since 05:00';
    const theirs = await open('R', { run: { kind: 'theirs', text, run: null } });
    expect(footer(theirs.app)).toBe(` R: ${text}`);
    const broken = await open('R', { run: { kind: 'broken', text: 'the journal cannot be read' } });
    expect(footer(broken.app)).toBe(' R: the journal cannot be read');
  });

  it('opens during the check for an unfinished run, but starts only once none is found', async () => {
    const { app, run, power } = await open('RR', { run: { kind: 'looking' } });
    expect(footer(app)).toBe(' R: still looking for an unfinished run of this cluster');
    run.store.setState({ kind: 'none' }, true);
    await app.press('R');
    expect(power.begun).toHaveLength(1);
  });
});

describe('draining before a reboot', () => {
  it('is disabled for the only node', async () => {
    const changes = { etcdMembers: ok(homelabMembers.slice(0, 1)) };
    const opened = await at('R', 2, { nodes: [homelabNode('ryzen')], changes });
    expect(taskOf(opened)).toEqual({ kind: 'reboot', mode: 'default', drain: false });
    expect(opened.app.lastFrame()).toContain('not now: no other node could take its pods');
  });

  const unknown = homelabNodes.map(({ address }, index) =>
    homelabNode((['ryzen', 'intel', 'm1mac'] as const)[index] ?? 'ryzen', {
      hostname: address,
      kubernetes: ok(null),
    }),
  );

  it('is disabled when none of the nodes is in Kubernetes', async () => {
    const opened = await open('Rk', { nodes: unknown });
    expect(taskOf(opened)).toEqual({ kind: 'reboot', mode: 'default', drain: false });
    expect(opened.app.lastFrame()).toContain('not now: none of the nodes is in Kubernetes');
    await opened.app.press(' ');
    expect(footer(opened.app)).toBe(' Space: none of the nodes is in Kubernetes');
  });

  it('stays on with an old talosctl, which only lacks the mode force', async () => {
    const opened = await open('R');
    expect(taskOf(opened)).toMatchObject({ drain: true });
    const old = { ...opened.upgrade.survey.getState().cluster, programs: [talosctl('v1.11.6')] };
    opened.upgrade.survey.setState({ cluster: old });
    await opened.app.press('g');
    expect(taskOf(opened)).toMatchObject({ drain: true, mode: 'default' });
    // powercycle, then round: force is left out.
    await opened.app.press(' ');
    expect(taskOf(opened)).toMatchObject({ mode: 'powercycle' });
    expect(opened.app.lastFrame()).toContain('not now: talosctl v1.11.6 does not support it, 1.12 does');
    await opened.app.press(' ');
    expect(taskOf(opened)).toMatchObject({ mode: 'default' });
  });

  it('stays off once the user turns it off, even when new data arrives', async () => {
    const opened = await at('R', 2);
    await opened.app.press(' ');
    expect(taskOf(opened)).toMatchObject({ drain: false });
    opened.upgrade.survey.setState(({ cluster }) => ({
      cluster: { ...cluster, programs: [talosctl('v1.13.3')] },
    }));
    await opened.app.press('k');
    expect(taskOf(opened)).toMatchObject({ drain: false });
  });
});

it('Enter on a plan opens its checks', async () => {
  const { app } = await open('R');
  expect(app.lastFrame()).toContain('↵ see the checks');
  await app.press('\r');
  expect(app.lastFrame()).toContain('─ checks: ');
});

describe('options', () => {
  it('go to the next value with Space, Enter and right, and back with left', async () => {
    const opened = await at('R', 1);
    const mode = () => (taskOf(opened) as { readonly mode: string }).mode;
    const seen = [];
    for (const key of [' ', '\r', right, left, left]) {
      await opened.app.press(key);
      seen.push(mode());
    }
    expect(seen).toEqual(['powercycle', 'force', 'default', 'force', 'powercycle']);
    expect(cursorLine(opened.app)).toContain('mode         powercycle · clean stop, through the firmware');
  });

  it('of an apply regenerate the configurations only if they affect them', async () => {
    const opened = await open('Akkk');
    await opened.app.press(' ');
    expect(taskOf(opened)).toMatchObject({ trial: 300, kubernetes: false });
    expect(opened.power.prepared).toHaveLength(1);
    await opened.app.press('j');
    await opened.app.press(' ');
    expect(taskOf(opened)).toMatchObject({ trial: 300, removes: true, kubernetes: false });
    expect(opened.power.prepared).toHaveLength(2);
    await opened.app.press('j');
    await opened.app.press(' ');
    expect(taskOf(opened)).toMatchObject({ removes: true, kubernetes: true });
    expect(opened.power.prepared).toHaveLength(3);
  });

  it('of a shutdown consist of a force toggle', async () => {
    const opened = await at('X', 1);
    await opened.app.press(' ');
    expect(taskOf(opened)).toEqual({ kind: 'shutdown', force: true });
  });

  it('of a reset update its description', async () => {
    const opened = await open('W');
    const { app } = opened;
    expect(app.lastFrame()).toContain('wipes the whole system disk; cannot be undone');
    expect(app.lastFrame()).toContain('Then it reboots from whatever else it finds');
    await app.press('jjjj');
    await app.press(' ');
    expect(taskOf(opened)).toMatchObject({ labels: ['STATE', 'EPHEMERAL'] });
    await app.press('g');
    expect(app.lastFrame()).toContain('wipes STATE and EPHEMERAL;');
    expect(app.lastFrame()).toContain('Then it reboots into maintenance mode and waits for a configuration.');
    await app.press('jjjj');
    await app.press(' ');
    await app.press('g');
    expect(app.lastFrame()).toContain('Then it reboots and rejoins the cluster.');
    await app.press('jj ');
    await app.press('k ');
    expect(taskOf(opened)).toMatchObject({ graceful: false, reboot: false });
    await app.press('g');
    expect(app.lastFrame()).toContain('Then it powers off. It cannot be started from here.');
    expect(app.lastFrame()).toContain('stays in the list, dead');
  });

  it('that exclude each other are not offered together', async () => {
    const opened = await at('W', 4);
    await opened.app.press(' ');
    await opened.app.press('k');
    expect(opened.app.lastFrame()).toContain('not now: system disk partitions are chosen');
    await opened.app.press(' ');
    await opened.app.press(' ');
    expect(taskOf(opened)).toMatchObject({ wipeMode: 'all' });
    await opened.app.press(' ');
    await opened.app.press('jj ');
    expect(footer(opened.app)).toBe(' Space: only the system disk is wiped, so user disks cannot be chosen');
  });

  it('of a worker reset mention neither etcd nor a snapshot', async () => {
    const { app } = await open('W', { nodes: workers(2) });
    expect(app.lastFrame()).not.toMatch(/etcd leader|leaves etcd ·|snapshot/);
    expect(app.lastFrame()).not.toContain(inSource('two are left'));
  });

  it('cannot be changed from a node or check row, or from the details view', async () => {
    const { app } = await at('X', 2);
    await app.press(' ');
    expect(footer(app)).toBe(' Space: nothing to change in this row');
    await app.press('kd');
    await app.press(' ');
    expect(footer(app)).toBe(' Space: press d first to go back to the list');
  });
});

describe('user disks', () => {
  it('can be typed or pasted, and are deduplicated', async () => {
    const opened = await at('W', 5);
    await opened.app.press('\r');
    expect(footer(opened.app)).toContain('user disks to wipe:');
    await opened.app.press(paste('/dev/sdb, /dev/nvme1n1 /dev/sdb'));
    await opened.app.press('\r');
    expect(taskOf(opened)).toMatchObject({ userDisks: ['/dev/sdb', '/dev/nvme1n1'] });
    expect(cursorLine(opened.app)).toContain('/dev/sdb, /dev/nvme1n1');
    await opened.app.press('kk');
    expect(opened.app.lastFrame()).toContain('not now: user disks are listed');
    await opened.app.press('jj\r');
    await opened.app.press('\u0015');
    await opened.app.press('\r');
    expect(taskOf(opened)).toMatchObject({ userDisks: [] });
  });

  it.each(['sdb', '/dev/', '/dev/../etc', '/dev/sdb;reboot', '--reboot', '/dev/sd b'])(
    'reject %s as a device path',
    async (text) => {
      const opened = await at('W', 5);
      await opened.app.press('\r');
      for (const key of text) await opened.app.press(key);
      await opened.app.press('\r');
      expect(footer(opened.app)).toContain('is not a device path, e.g. /dev/sdb');
      expect(taskOf(opened)).toMatchObject({ userDisks: [] });
    },
  );
});

const outOfQuorum = finding('blocked', 'etcd 2/3: without intel it has no quorum', {
  remedy: 'bring m1mac back first',
  address: intel,
  canOverride: true,
});
const pinned = finding('blocked', 'intel has a pod that no disruption budget lets go', {
  address: intel,
  canOverride: true,
});
const isOver = (request: PowerRequest, check: string, address: string | null): boolean =>
  request.overrides.some((one) => one.check === check && one.address === address);

const refused = (request: PowerRequest): PlanParts => ({
  checks: [
    powerCheck('quorum', [{ ...outOfQuorum, isOverridden: isOver(request, 'quorum', intel) }]),
    powerCheck('kubernetes', [{ ...pinned, isOverridden: isOver(request, 'kubernetes', intel) }]),
  ],
});

describe('overriding', () => {
  it('requires exactly “break quorum” for the quorum check, and the node name for others', async () => {
    const { app, power } = await open('Rno', { parts: refused, marked: [intel] });
    expect(app.lastFrame()).toContain('✖ Blocked: fix 2 problems');
    expect(footer(app)).toContain('Type break quorum to override it:');
    for (const key of 'intel\r') await app.press(key);
    expect(footer(app)).toContain('"intel" does not match');
    expect(power.planned.at(-1)?.overrides).toEqual([]);
    for (const key of 'break quorum\r') await app.press(key);
    expect(power.planned.at(-1)?.overrides).toEqual([{ check: 'quorum', address: intel }]);
    expect(app.lastFrame()).toContain('overridden: etcd 2/3');
    for (const key of 'no') await app.press(key);
    expect(footer(app)).toContain('Type intel to override it:');
    for (const key of 'intel\r') await app.press(key);
    expect(app.lastFrame()).toMatch(/✔ Ready .* 2 overridden/);
    await app.press('O');
    expect(power.planned.at(-1)?.overrides).toEqual([{ check: 'quorum', address: intel }]);
    expect(app.lastFrame()).toContain('1 blocked, 1 overridden');
    await app.press('O');
    expect(footer(app)).toBe(' O: no override to undo for this check');
  });

  it('is not confirmed by a paste, or by an Enter that arrives with other keys', async () => {
    const { app, power } = await open('Rno', { parts: refused, marked: [intel] });
    await app.press(paste('break quorum'));
    expect(footer(app)).toContain('pasting does not work; type it');
    await app.press('break quorum\r');
    expect(power.planned.at(-1)?.overrides).toEqual([]);
    expect(footer(app)).toContain('press Enter again to confirm');
  });

  it('is undone when an option changes', async () => {
    const { app, power } = await open('Rno', { parts: refused, marked: [intel] });
    for (const key of 'break quorum\r') await app.press(key);
    for (const key of 'g ') await app.press(key);
    expect(power.planned.at(-1)).toMatchObject({ task: { mode: 'powercycle' }, overrides: [] });
    expect(footer(app)).toContain('the override is undone; the check blocks again');
  });

  it('n jumps to an overridable blocker before the warnings', async () => {
    const parts = (): PlanParts => ({
      checks: [
        powerCheck('endpoint', [finding('warning', 'the endpoint may go down', { address: ryzen })]),
        powerCheck('quorum', [finding('blocked', 'no quorum', { address: ryzen, canOverride: true })]),
      ],
    });
    const { app } = await open('Rn', { parts });
    expect(cursorLine(app)).toContain('quorum stays');
    await app.press('n');
    expect(cursorLine(app)).toContain('an endpoint leads there');
  });

  it('is refused unless an overridable check is selected', async () => {
    const fixed = finding('blocked', 'ryzen does not answer', { address: ryzen });
    const { app } = await open('Ro', { parts: () => ({ checks: [powerCheck('nodes', [fixed])] }) });
    expect(footer(app)).toBe(' o: no check selected; press n for the next blocker or warning');
    await app.press('n');
    await app.press('o');
    expect(footer(app)).toBe(' o: this check cannot be overridden');
  });

  it('asks for the address if node names clash, and the cluster name if no node is involved', async () => {
    const twins = [homelabNode('ryzen'), homelabNode('intel', { hostname: 'ryzen' })];
    const parts = (): PlanParts => ({
      checks: [
        powerCheck('kubernetes', [{ ...pinned, reason: 'pinned' }]),
        powerCheck('etcd', [finding('blocked', 'etcd cannot be asked', { canOverride: true })]),
      ],
    });
    const { app, power } = await open('Rno', { nodes: twins, parts, marked: [ryzen, intel] });
    expect(footer(app)).toContain('Type homelab to override it:');
    for (const key of 'homelab\r') await app.press(key);
    expect(power.planned.at(-1)?.overrides).toEqual([{ check: 'etcd', address: null }]);
    for (const key of 'no') await app.press(key);
    expect(footer(app)).toContain(`Type ${intel} to override it:`);
  });
});

describe('starting the run', () => {
  it('replaces the page with the run page, and keeps polling the plan data', async () => {
    const { app, power, upgrade } = await open('R', { marked: [intel, ryzen] });
    await app.press('R');
    expect(power.begun).toEqual([
      { task: { kind: 'reboot', mode: 'default', drain: true }, addresses: [intel, ryzen], overrides: [] },
    ]);
    const view = app.screen.view.getState();
    expect(view.pages).toEqual(['run']);
    expect(upgrade.asked).toEqual(['start', 'start']);
  });

  it('is refused while the plan is not ready', async () => {
    const blocked = await open('RR', { parts: refused, marked: [intel] });
    expect(footer(blocked.app)).toBe(' R: a check blocks it');
    const reading = await open('RR', {
      parts: () => ({ checks: [powerCheck('kubernetes', [], 'the Kubernetes API')] }),
    });
    expect(footer(reading.app)).toBe(' R: still reading the cluster');
    expect([...blocked.power.begun, ...reading.power.begun]).toEqual([]);
  });

  it('u opens a run that has started in the meantime', async () => {
    const { app, run } = await open('R');
    await app.press('u');
    expect(footer(app)).toBe(' u: no run in progress');
    run.store.setState({ kind: 'ours', run: progressOf(underWay) }, true);
    await app.press('u');
    expect(app.screen.view.getState()).toMatchObject({ pages: ['run'] });
  });

  it('is refused if another run has started or the context has become read-only', async () => {
    const { app, run, power } = await open('R');
    run.store.setState({ kind: 'ours', run: progressOf(underWay) }, true);
    await app.press('R');
    expect(footer(app)).toBe(' R: a run is in progress; press u in the live view to see it');
    run.store.setState({ kind: 'none' }, true);
    app.show(clusterOf(homelabNodes, { readOnly: true }));
    await app.press('R');
    expect(footer(app)).toBe(' R: this context is read-only');
    expect(power.begun).toEqual([]);
  });

  it('stays on the page and shows the reason if it fails', async () => {
    const { app } = await open('RR', { problem: 'the disk is full: nothing can be written down' });
    expect(footer(app)).toBe(' R: the disk is full: nothing can be written down');
    expect(app.screen.view.getState().pages).toEqual(['power']);
  });

  it('polling continues when the page is closed or asleep during a run', async () => {
    const { app, run, upgrade } = await open('R');
    run.store.setState({ kind: 'ours', run: progressOf(underWay) }, true);
    await app.press('q');
    expect(upgrade.asked).toEqual(['start']);
  });
});

it('copies the commands, refreshes, and cycles through the findings', async () => {
  const { app, upgrade } = await open('R', { parts: refused, marked: [ryzen, intel] });
  await app.press('y');
  expect(app.asked.at(-1)).toBe(
    [ryzen, intel]
      .map((node) => `talosctl -e 192.168.1.101 -n ${node} reboot --mode default --drain\n`)
      .join('')
      .replace(/^/, 'copy '),
  );
  await app.press('r');
  expect(upgrade.asked).toEqual(['start', 'refresh']);
  expect(app.asked.filter((one) => one === 'refresh')).toHaveLength(2);
  const seen = [];
  for (let count = 0; count < 3; count++) {
    await app.press('n');
    seen.push(cursorLine(app).includes('quorum stays') ? 'quorum' : 'kubernetes');
  }
  expect(seen).toEqual(['quorum', 'kubernetes', 'quorum']);
});

it('u opens the wizard with the folder’s image when a change requires an upgrade', async () => {
  const { app, upgrade } = await open('A');
  expect(footer(app)).not.toContain('u upgrade');
  const image = 'ghcr.io/siderolabs/installer:v1.13.3';
  const [address = ''] = clusterOf(homelabNodes).nodes.ids;
  const target = { version: 'v1.13.3', image };
  const change = { kind: 'left out', reason: 'needs an upgrade', upgrade: target } as const;
  upgrade.survey.setState({ changes: { [address]: change } });
  await app.press('r');
  expect(footer(app)).toContain('u upgrade');
  await app.press('u');
  expect(app.screen.view.getState().upgrade).toMatchObject({ choices: { target } });
  expect(app.lastFrame()).toContain('▸1 target');
});

it('shows the command as unknown while the configuration is still loading', async () => {
  const checks = [powerCheck('configuration', [], 'the configuration of ryzen')];
  const { app } = await open('A', { parts: () => ({ checks }) });
  await app.press('d');
  expect(app.lastFrame()).toMatch(/command +unknown until the new configuration is ready/);
});

it('says once that there is nothing to apply, and why, without checks or a warning', async () => {
  const checks = [powerCheck('configuration', [finding('warning', 'ryzen: no file in the folder')])];
  const { app } = await open('A', { parts: () => ({ checks, verdict: 'nothing to do' }) });
  expect(app.lastFrame()).toMatch(/There is nothing to apply\.\n ryzen: no file in the folder\n/);
  expect(app.lastFrame()).not.toMatch(/▲|passed|next finding/);
});

it('opens the checks and the command over the plan, and returns to it', async () => {
  const { app } = await open('R3');
  expect(cursorLine(app)).toContain('checks passed');
  await app.press('4');
  expect(app.lastFrame()).toMatch(/command +talosctl .* reboot/);
  await app.press('2');
  expect(cursorLine(app)).toContain('1 ryzen');
});
