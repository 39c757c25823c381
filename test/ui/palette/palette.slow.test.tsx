import { afterEach, expect, it } from 'vitest';
import { allCommands } from '../../../source/commands/all.ts';
import { withSubcommands } from '../../../source/commands/command.ts';
import { createServiceLogSource } from '../../../source/domain/logs/source.ts';
import type { PageSources } from '../../../source/ui/core/data-sources.ts';
import type { Screen } from '../../../source/ui/core/screen.ts';
import { getFocus } from '../../../source/ui/core/view-state.ts';
import { updatePageView } from '../../../source/ui/pages/commands.ts';
import { isPaletteAction, listPaletteEntries, listVisibleEntries } from '../../../source/ui/palette/entries.ts';
import { openPalette } from '../../../source/ui/palette/palette-page.ts';
import { openNodeScreen, showTabLog } from '../../../source/ui/tabs/commands.ts';
import { type AppFrame, renderApp } from '../../helpers/app.tsx';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { homelabNode } from '../../helpers/nodes.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';
import { fakeSources } from '../../helpers/sources.ts';
import { fakeUpgrade, planFor } from '../../helpers/upgrade.ts';

afterEach(unmountAllFrames);

const escapeKey = '\u001b';
const downKey = '\u001b[B';
const focus = ({ screen }: AppFrame) => getFocus(screen.view.getState());
const rows = ({ lastFrame }: AppFrame) =>
  lastFrame()
    .split('\n')
    .slice(2)
    .filter((line) => /^ (▸| ) {1,2}\S/.test(line));

it('finds an action by its words, and runs it', async () => {
  const app = await renderApp(clusterOf(homelabNodes), { columns: 120, rows: 40 });
  await app.press(':');
  await app.press('sort order');
  expect(rows(app)).toEqual([expect.stringMatching(/S +reverse the sort order/)]);
  const before = app.screen.view.getState().sort;
  await app.press('\r');
  expect(focus(app)).toBe('table');
  expect(app.screen.view.getState().sort).not.toEqual(before);
});

it('says why an action is not available, and stays open', async () => {
  const app = await renderApp(clusterOf([]), { columns: 120, rows: 40 });
  await app.press(':');
  await app.press('plan an upgrade');
  expect(app.lastFrame()).toContain('(not now: no nodes found yet)');
  await app.press('\r');
  expect(focus(app)).toBe('palette');
  expect(app.lastFrame()).toMatch(/: plan an upgrade.* no nodes found yet/);
});

it('moves the selection with the arrow keys, and returns to the previous page on Escape', async () => {
  const app = await renderApp(clusterOf(homelabNodes), { columns: 120, rows: 40 });
  await app.press('a');
  await app.press('\u0010');
  const first = rows(app).findIndex((line) => line.includes('▸'));
  await app.press(downKey);
  expect(rows(app).findIndex((line) => line.includes('▸'))).toBe(first + 1);
  await app.press(escapeKey);
  expect(focus(app)).toBe('actions');
});

it.each([
  ['disks', 'node-disks'],
  ['events', 'node-events'],
  ['dmesg', 'sources'],
  ['etcd', 'etcd'],
  ['svc', 'node-services'],
  ['defrag', 'etcd'],
  ['iscsi', 'extensions'],
])('opens the matching page for :%s', async (typed, page) => {
  const app = await renderApp(clusterOf(homelabNodes), { columns: 120, rows: 40 });
  await app.press(':');
  await app.press(typed);
  await app.press('\r');
  expect(focus(app)).toBe(page);
});

it('switches to a node tab that has no shortcut key', async () => {
  const app = await renderApp(clusterOf(homelabNodes), { columns: 120, rows: 40 });
  await app.press('\r');
  await app.press(':');
  await app.press('security');
  expect(rows(app)).toEqual([expect.stringMatching(/⇥ +open the security tab/)]);
  await app.press('\r');
  expect(focus(app)).toBe('node-security');
});

it('keeps the open node, even if the filter hides it from the table', async () => {
  const app = await renderApp(clusterOf(homelabNodes), { columns: 120, rows: 40 });
  await app.press('j');
  await app.press('\r');
  const { address } = app.screen.view.getState().node;
  app.screen.view.setState({ filter: 'ryzen' });
  expect(app.screen.selectedId()).not.toBe(address);
  await app.press(':');
  await app.press('security');
  await app.press('\r');
  expect(app.screen.view.getState().node).toMatchObject({ address, tab: 'security' });
});

it('closes the upgrade wizard to run a node table action', async () => {
  const app = await renderApp(clusterOf(homelabNodes), {
    columns: 120,
    rows: 40,
    upgrade: fakeUpgrade((chosen) => planFor(homelabNodes, chosen)),
  });
  await app.press('u');
  expect(focus(app)).toBe('target');
  await app.press(':');
  await app.press('filter nodes');
  await app.press('\r');
  expect(app.screen.view.getState().pages).not.toContain('target');
  await app.press('intel');
  expect(app.lastFrame()).toContain('intel');
  expect(app.lastFrame()).not.toContain('m1mac');
});

it('changes the theme, and says where the settings are', async () => {
  const app = await renderApp(clusterOf(homelabNodes), { columns: 120, rows: 40 });
  for (const [typed, reported] of [
    ['theme', 'theme: dark; "theme" in config.json keeps it'],
    ['settings', 'settings are in config.json'],
  ] as const) {
    await app.press(':');
    await app.press(typed);
    await app.press('\r');
    expect(app.lastFrame()).toContain(reported);
  }
});

it.each([
  ['cordon', false, { kind: 'cordon', address: '192.168.1.101' }],
  ['uncordon', true, { kind: 'uncordon', addresses: ['192.168.1.101'], includesManualCordons: true }],
  ['drain', false, { kind: 'drain', address: '192.168.1.101' }],
])('starts the %s action for the selected node', async (typed, isCordoned, request) => {
  const begun: unknown[] = [];
  const actions = {
    ...fakeSources().actions,
    begin: (wanted: unknown) => {
      begun.push(wanted);
      return 'asked';
    },
  };
  const kubernetes = { name: 'ryzen', ready: true, cordoned: isCordoned };
  const nodes = [homelabNode('ryzen', { kubernetes }), ...homelabNodes.slice(1)];
  const app = await renderApp(clusterOf(nodes), { columns: 120, rows: 40, sources: { actions } });
  await app.press(':');
  await app.press(typed);
  await app.press('\r');
  expect(begun).toEqual([request]);
});

/** Runs the first entry with these words. */
function lead(screen: Screen, typed: string): void {
  openPalette(screen);
  updatePageView(screen, 'palette', { filter: typed });
  listPaletteEntries(screen)[0]?.run();
}

/** Every page may open; nothing may begin. */
function openPages(): Partial<PageSources> {
  const { power, files, contexts } = fakeSources();
  const { kubeconfig, support } = files;
  return {
    power: { ...power, prepare: () => {} },
    contexts: { ...contexts, start: () => {} },
    files: {
      ...files,
      kubeconfig: { ...kubeconfig, paths: () => ({ merge: '', own: '' }), open: () => {} },
      support: { ...support, folder: () => '', open: () => {} },
    },
  };
}

/** What users of talosctl, kubectl and k9s type, and the page where it is done. */
const typedText = [
  // talosctl
  ['apply-config', 'power'],
  ['containers', 'node-containers'],
  ['dashboard', 'node-overview'],
  ['dmesg', 'sources'],
  ['events', 'node-events'],
  ['forfeit-leadership', 'etcd'],
  ['get', 'node-resources'],
  ['health', 'doctor'],
  ['images', 'node-images'],
  ['kubeconfig', 'kubeconfig'],
  ['leader', 'etcd'],
  ['list', 'node-files'],
  ['logs', 'sources'],
  ['machineconfig', 'node-configuration'],
  ['memory', 'node-processes'],
  ['mounts', 'node-disks'],
  ['netstat', 'node-network'],
  ['patch', 'drift'],
  ['pull', 'preflight'],
  ['reboot', 'power'],
  ['remove-member', 'etcd'],
  ['reset', 'power'],
  ['rollback', 'power'],
  ['shutdown', 'power'],
  ['snapshot', 'etcd'],
  ['support', 'support'],
  ['upgrade', 'target'],
  ['usage', 'node-disks'],
  // kubectl and k9s
  ['ctx', 'contexts'],
  ['pods', 'apps'],
  ['po', 'apps'],
  ['deploy', 'apps'],
  ['deployments', 'apps'],
  ['sts', 'apps'],
  ['ds', 'apps'],
  ['longhorn', 'doctor'],
  ['ceph', 'doctor'],
  ['pvc', 'doctor'],
  ['storage', 'doctor'],
  ['restart', 'services'],
  ['nodes', 'table'],
  // ours
  ['allow', 'drift'],
  ['backup', 'recovery-plan'],
  ['restore', 'recovery-plan'],
  ['certificate', 'certificate'],
  ['convert', 'drift'],
  ['doctor', 'doctor'],
  ['preflight', 'preflight'],
] as const;

it('opens the matching page for talosctl and k9s terms typed from the node table', async () => {
  const { screen } = await renderApp(clusterOf(homelabNodes), { sources: openPages() });
  const nodes = screen.view.getState();
  const led = typedText.map(([typed]) => {
    screen.view.setState(nodes, true);
    lead(screen, typed);
    return [typed, getFocus(screen.view.getState())];
  });
  screen.view.setState(nodes, true);
  expect(led).toEqual(typedText);
});

it('resolves every CLI command name to a page, a row action or a command line', async () => {
  const { screen } = await renderApp(clusterOf(homelabNodes), { sources: openPages() });
  const nodes = screen.view.getState();
  const reached = allCommands.flatMap(withSubcommands).map(({ name }) => {
    screen.view.setState(nodes, true);
    openPalette(screen);
    updatePageView(screen, 'palette', { filter: name });
    const [first] = listVisibleEntries(screen);
    expect(first?.names ?? [], name).toContain(name);
    if (first?.line) return `${name}: ${first.line}`;
    if (first?.binding?.isRowAction) return `${name}: ${first.keys} in ${first.place}`;
    first?.run();
    return `${name}: ${getFocus(screen.view.getState())}`;
  });
  screen.view.setState(nodes, true);
  expect(reached.join('\n')).toMatchInlineSnapshot(`
    "nodes: table
    doctor: doctor
    health: doctor
    timeline: timeline
    services: node-services
    apps: apps
    drift: drift
    apply: A in table
    convert: drift
    etcd: etcd
    etcd snapshot: recovery-plan
    etcd restore: recovery-plan
    logs: sources
    upgrade: target
    upgrade-k8s: target
    extensions: extensions
    kubeconfig: kubeconfig
    support: B in table
    reboot: R in table
    restart: R in services
    cordon: o in table
    drain: O in table
    uncordon: U in table
    fix: table
    replace: P in table
    overview: node-overview
    disks: node-disks
    processes: node-processes
    containers: node-containers
    network: node-network
    links: node-network
    addresses: node-network
    routes: node-network
    resolvers: node-network
    connections: node-network
    config: node-configuration
    images: node-images
    diagnostics: node-diagnostics
    security: node-security
    files: node-files
    usage: node-disks
    get: node-resources
    deploy: apps
    talosconfig: talos-tui talosconfig --from secrets.yaml
    trust: talos-tui trust
    completion: talos-tui completion bash
    docs: talos-tui docs"
  `);
});

it('shows the command line of a command that has no page, and copies it', async () => {
  const app = await renderApp(clusterOf(homelabNodes));
  await app.press(':');
  await app.press('completion');
  expect(app.lastFrame()).toContain('talos-tui completion bash');
  await app.press('\r');
  expect(app.lastFrame()).toContain('copied talos-tui completion bash');
});

it.each([
  ['pods', 'containers'],
  ['deploy', 'deploy'],
])('offers the applications first for :%s, and then %s', async (typed, second) => {
  const { screen } = await renderApp(clusterOf(homelabNodes));
  openPalette(screen);
  updatePageView(screen, 'palette', { filter: typed });
  const names = listVisibleEntries(screen).map(({ names: [name] }) => name);
  expect(names.slice(0, 2)).toEqual(['apps', second]);
});

it('lists the keys of other pages only once something is typed', async () => {
  const { screen } = await renderApp(clusterOf(homelabNodes));
  openPalette(screen);
  const names = listVisibleEntries(screen).map(({ names: [name] }) => name);
  expect(names.slice(0, 3)).toEqual(['open node', 'logs', 'doctor']);
  expect(names).not.toContain('defragment');
});

it('fully closes a log opened from a node tab when navigating away', async () => {
  const { screen, press } = await renderApp(clusterOf(homelabNodes));
  openNodeScreen(screen, '192.168.1.101', 'services');
  showTabLog(screen, createServiceLogSource('192.168.1.101', 'kubelet'));
  expect(getFocus(screen.view.getState())).toBe('logs');
  lead(screen, 'nodes');
  const { node, log } = screen.view.getState();
  expect([node.behindLog, log.picked]).toEqual([null, null]);
  await press('l');
  expect(getFocus(screen.view.getState())).toBe('log');
});

it('points to the actions page when an action’s key was rebound to something else', async () => {
  const { screen } = await renderApp(clusterOf(homelabNodes), { keys: { sort: 'o' } });
  lead(screen, 'etcd');
  lead(screen, 'cordon');
  expect(screen.view.getState().note).toBe('press a to cordon the node, or undo that; asks first');
});

/** These only answer a question, which names its keys. */
const questions = ['quit', 'rehearsal', 'pull'];
/** Where one chooses what these pages are about. */
const chosenAt: Readonly<Record<string, string>> = {
  'share-parts': 'share',
  versions: 'drift',
  line: 'log',
  logs: 'log',
  action: 'actions',
  power: 'actions',
  sheet: 'preflight',
  report: 'run',
  recovery: 'recovery-plan',
};

it('finds every action from every page, but never runs one that belongs to another page', async () => {
  const { screen, asked } = await renderApp(clusterOf(homelabNodes), { sources: openPages() });
  const nodes = screen.view.getState();
  const all = screen.bindings.filter(
    (one) => isPaletteAction(one) && !one.practice && !one.focus.every((place) => questions.includes(place)),
  );
  for (const page of ['nodes', 'disks', 'preflight']) {
    screen.view.setState(nodes, true);
    lead(screen, page);
    const before = screen.view.getState();
    openPalette(screen);
    const entries = listPaletteEntries(screen);
    const missing = all.filter(
      (one) =>
        !entries.some(
          ({ binding, description }) =>
            binding === one ||
            description.startsWith(one.description) ||
            (one.name?.endsWith('-service') && binding?.name === one.name),
        ),
    );
    expect(missing.map(({ description }) => description)).toEqual([]);
    expect(entries.filter(({ names }) => names[0] === 'restart service')).toHaveLength(1);
    for (const { id, binding, isHere, place, run } of entries) {
      if (!binding || isHere || binding.isPage) continue;
      screen.view.setState(before, true);
      openPalette(screen);
      run();
      const at = getFocus(screen.view.getState());
      expect([place, chosenAt[place]], `${id} from ${page}`).toContain(at);
      const hint = binding.focus.includes(at) ? /^press \S+ to / : /^first .*, then press \S+$/;
      expect(screen.view.getState().note, `${id} from ${page}`).toMatch(hint);
    }
  }
  screen.view.setState(nodes, true);
  expect(asked.filter((one) => one !== 'refresh')).toEqual([]);
});
