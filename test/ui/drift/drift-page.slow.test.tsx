import { afterEach, describe, expect, it } from 'vitest';
import type { DriftState, FolderView } from '../../../source/domain/drift/drift-state.ts';
import type { VersionLine } from '../../../source/domain/drift/version-lines/judge.ts';
import { renderApp } from '../../helpers/app.tsx';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { compared, fakeDrift, folderRead } from '../../helpers/drift.ts';
import { expectAtEverySize, type Size } from '../../helpers/pictures.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';
import { fleet } from '../../helpers/states.ts';

afterEach(unmountAllFrames);

const ryzen = '192.168.1.101';
const intel = '192.168.1.102';
const m1mac = '192.168.1.103';

const folder = `machine:
  type: controlplane
  install: {image: "factory.talos.dev/metal-installer/ce4c980550dd2ab1b17bbf2b08801c7eb59418eafe8f279833297925d67c7515:v1.13.3"}
  sysctls: {vm.max_map_count: "262144"}
  token: abc.defghijklmnop
`;
const onNode = folder.replace('262144', '65536');

/** The three nodes of the lab: two share a difference, one of them has a secret of its own. */
const differing: Partial<DriftState> = {
  nodes: {
    [ryzen]: compared(folder, onNode),
    [intel]: compared(folder, onNode.replace('abc.', 'xyz.')),
    [m1mac]: compared(folder, folder, 'trial'),
  },
};

const troubled: Partial<DriftState> = {
  folder: {
    ...folderRead,
    given: ['cluster name homelab', 'Kubernetes v1.36.1'],
    lacksValues: true,
    fileErrors: [{ file: 'nodes/attic.yaml', line: 12, reason: 'a tab is used where YAML needs spaces' }],
    unmatched: ['nodes/cellar.yaml'],
  },
  nodes: {
    [ryzen]: { kind: 'no file' },
    [intel]: { kind: 'ambiguous', files: ['intel.yaml', 'old/intel.yaml'] },
    [m1mac]: { kind: 'unread', reason: 'no route to host' },
  },
};

const inStep: Partial<DriftState> = {
  nodes: Object.fromEntries([ryzen, intel, m1mac].map((address) => [address, compared(folder, folder)])),
};

async function openDrift(state: Partial<DriftState>, size: Partial<Size> = {}, cluster = clusterOf(homelabNodes)) {
  const drift = fakeDrift(state);
  const app = await renderApp(cluster, { columns: 80, rows: 24, ...size, sources: { drift: drift.source } });
  await app.press('c');
  return { ...app, drift };
}

const path = '/home/anna/homelab/talos';

/** A folder of talhelper, which nobody has allowed to be run; the cluster was upgraded since. */
const ofTool: Partial<DriftState> = {
  folder: {
    ...folderRead,
    untrustedCommand: ['talhelper', 'genconfig', '--offline-mode', '--no-gitignore', '--out-dir', '{output}'],
    notes: [
      {
        file: 'clusterconfig/homelab-optiplex.yaml',
        line: null,
        reason: 'old output for a machine that is not in talconfig.yaml',
        next: 'Delete it.',
      },
    ],
    unmatched: ['talconfig.yaml:47 (raspi)'],
    unmatchedPlaces: { 'talconfig.yaml:47 (raspi)': { file: 'talconfig.yaml', line: 47 } },
  },
  nodes: Object.fromEntries(
    [ryzen, intel, m1mac].map((address) => {
      const one = compared(folder.replaceAll('v1.13.3', 'v1.13.1'), folder, null, 'talconfig.yaml:9');
      const places = [{ file: 'talconfig.yaml', line: 4 }];
      return [address, { ...one, isPart: true, places }];
    }),
  ),
  versionLines: [{ ...oldLine('talconfig.yaml', 4, 'talosVersion: v1.13.1'), column: 15, from: '1.13.1' }],
};

function oldLine(file: string, line: number, content: string, doubt: VersionLine['doubt'] = null): VersionLine {
  const column = content.indexOf('1.12.4');
  const addresses = [ryzen, intel, m1mac];
  return {
    file,
    line,
    column,
    content,
    subject: 'talos',
    from: '1.12.4',
    to: '1.13.3',
    addresses,
    doubt,
    caution: null,
  };
}

const sureLines = [
  oldLine('../../Makefile', 1, 'TALOS_VERSION := v1.12.4'),
  oldLine('../../kubernetes/apps/system-upgrade/tuppr/upgrades/talos.yaml', 9, '    version: v1.12.4'),
];

const withOldLines: Partial<DriftState> = {
  nodes: Object.fromEntries(
    [ryzen, intel, m1mac].map((address) => [address, { ...compared(folder, folder), versionLines: sureLines }]),
  ),
  versionLines: [...sureLines, oldLine('../../.mise.toml', 4, 'talosctl = "1.12.4"', 'client')],
};

describe('the drift page', () => {
  it.each(Object.entries({ differing, troubled, 'in step': inStep, 'of a tool': ofTool }))('%s', async (_, state) => {
    await expectAtEverySize(async (size) => (await openDrift(state, size)).lastFrame());
  });

  it.each<[string, FolderView, string]>([
    ['while it looks', { kind: 'reading' }, 'Looking for a folder'],
    ['without a folder', { kind: 'none' }, 'talos-tui --folder PATH'],
    [
      'that cannot be read',
      {
        kind: 'failed',
        path,
        error: { kind: 'other', message: 'permission denied', hint: 'check its rights' },
      },
      'check its rights',
    ],
    [
      'of a program that is not allowed yet',
      { kind: 'untrusted', path, command: ['just', 'talos', 'render-config', 'NODE\u202e'] },
      "just talos render-config 'NODE\\u{202e}'",
    ],
  ])('%s', async (_, folder, text) => {
    const app = await openDrift({ folder });
    expect(app.lastFrame()).toContain(text);
    expect(app.lastFrame()).toMatchSnapshot();
  });

  it('shows one message and no DRIFT column if the folder belongs to another cluster', async () => {
    const other = {
      kind: 'compared',
      file: 'a.yaml',
      drift: { differences: [], pending: null, isThisCluster: false },
    } as const;
    const app = await openDrift({ nodes: { [ryzen]: other, [intel]: { kind: 'no file' } } }, { columns: 200 });
    expect(app.lastFrame()).toContain('has the configuration of another cluster');
    await app.press('q');
    expect(app.lastFrame()).not.toContain('DRIFT');
  });

  it('shows one row for a difference shared by 200 nodes', async () => {
    const nodes = fleet(200);
    const state = {
      nodes: Object.fromEntries(nodes.map(({ address }) => [address, compared(folder, onNode)])),
    };
    const app = await openDrift(state, {}, clusterOf(nodes));
    const rows = app
      .lastFrame()
      .split('\n')
      .filter((line) => line.includes('200 nodes  '));
    expect(rows).toHaveLength(1);
    expect(rows[0]).toMatch(/▸ machine\.sysctls.*262144 +65536/);
  });

  it('opens at the selected node, and is limited to the marked nodes if there are any', async () => {
    const drift = fakeDrift(differing);
    const app = await renderApp(clusterOf(homelabNodes), { sources: { drift: drift.source } });
    await app.press('G');
    await app.press('c');
    expect(app.lastFrame()).toMatch(/▸ ▲ in try mode.*m1mac/);
    await app.press('q');
    await app.press('g');
    await app.press(' ');
    await app.press('c');
    expect(app.lastFrame()).toContain('1 node: 1 differs');
    expect(app.lastFrame()).not.toContain('on trial');
  });
});

describe('drift page keys', () => {
  it('d shows both values in full, with scrolling', async () => {
    const list = Array.from({ length: 60 }, (_, at) => `      - host-${at}.example`).join('\n');
    const text = `machine:\n  type: worker\n  certSANs:\n${list}\n`;
    const app = await openDrift({ nodes: { [ryzen]: compared(text, 'machine: {type: worker}') } });
    expect(app.lastFrame()).toContain('60 lines: d');
    await app.press('d');
    expect(app.lastFrame()).toContain('- host-0.example');
    await app.press('G');
    expect(app.lastFrame()).toContain('- host-59.example');
    await app.press('q');
    expect(app.lastFrame()).toContain('60 lines: d');
  });

  it('y copies the patch without a command, but refuses for a secret', async () => {
    const app = await openDrift(differing);
    await app.press('y');
    expect(app.asked.at(-1)).toBe('copy machine:\n  sysctls:\n    vm.max_map_count: "262144"\n');
    await app.press('j');
    await app.press('y');
    expect(app.lastFrame()).toContain('y: this is a secret');
    expect(app.lastFrame()).not.toMatch(/abc\.|xyz\./);
  });

  it('o opens the file at its line, and compares again afterwards', async () => {
    const app = await openDrift(differing);
    await app.press('o');
    expect(app.asked.at(-1)).toBe(`edit ${folderRead.path}/controlplane.yaml:12`);
    expect(app.drift.asked).toEqual([`place ${ryzen}`, 'refresh']);
    const mistaken = await openDrift(troubled);
    await mistaken.press('g');
    await mistaken.press('o');
    expect(mistaken.asked.at(-1)).toBe(`edit ${folderRead.path}/nodes/attic.yaml:12`);
  });

  it('y gives no patch while a trial runs: it would become permanent', async () => {
    const app = await openDrift({ nodes: { [ryzen]: compared(folder, onNode, 'trial') } });
    await app.press('j');
    await app.press('y');
    expect(app.lastFrame()).toContain('y: in try mode: a patch would make all of it permanent');
    expect(app.asked).not.toContainEqual(expect.stringContaining('copy'));
  });

  it('y gives no patch for a row with a node on trial, or with the setting in its old form', async () => {
    const nodes = { [ryzen]: compared(folder, onNode), [intel]: compared(folder, onNode, 'trial') };
    const app = await openDrift({ nodes });
    await app.press('j');
    await app.press('y');
    expect(app.lastFrame()).toContain('y: in try mode: a patch would make all of it permanent');
    const old = { ...compared(folder, onNode), oldForm: ['v1alpha1'] };
    const other = await openDrift({ nodes: { [ryzen]: old } });
    await other.press('j');
    await other.press('y');
    expect(other.lastFrame()).toContain('in the old form: apply the folder (A)');
  });

  it('y copies no patch for a partly read folder, and the page shows what is missing', async () => {
    const missing = { reason: 'the folder has no value for machine.token', next: 'Set the key.' };
    const one = { ...compared(folder, onNode), isPart: true, missing };
    const app = await openDrift({ nodes: { [ryzen]: one } });
    expect(app.lastFrame()).toMatch(/▲ compared in part[\s\S]*the folder has no value for machine.token/);
    expect(app.lastFrame()).toContain('Set the key.');
    await app.press('\u001b[B');
    await app.press('y');
    expect(app.lastFrame()).toContain('y: only part of the folder was read');
  });

  it('Enter shows the configuration of the node, and comes back', async () => {
    const app = await openDrift(differing);
    await app.press('\r');
    expect(app.screen.view.getState()).toMatchObject({
      pages: ['drift', 'node-configuration'],
      node: { address: ryzen },
    });
    await app.press('c');
    expect(app.lastFrame()).toContain('/ ryzen');
  });

  it('/ filters the rows by node', async () => {
    const otherRow = 'in try mode:';
    const app = await openDrift(differing);
    await app.press('/');
    await app.press('intel');
    await app.press('\r');
    expect(app.lastFrame()).toContain('machine.token');
    expect(app.lastFrame()).not.toContain(otherRow);
    await app.press('\x1b');
    expect(app.lastFrame()).toContain(otherRow);
  });

  it('shows a line with another version as a difference', async () => {
    const app = await openDrift(withOldLines);
    expect(app.lastFrame()).toMatchSnapshot();
    expect(app.lastFrame()).not.toContain('in sync');
  });

  it('does not advise v for a version that the search has not found', async () => {
    expect((await openDrift({ ...ofTool, versionLines: [] })).lastFrame()).toContain('in your files by hand');
  });

  it('v lists the lines with other versions', async () => {
    await expectAtEverySize(async (size) => {
      const app = await openDrift(withOldLines, size);
      await app.press('v');
      return app.lastFrame();
    });
  });

  it('v writes only the lines that are chosen and confirmed', async () => {
    const app = await openDrift(withOldLines);
    for (const key of ['v', 'j', ' ', 'j', ' ', '\r']) await app.press(key);
    expect(app.lastFrame()).toMatchSnapshot();
    await app.press('no');
    await app.press('\r');
    expect(app.lastFrame()).toContain('does not match');
    expect(app.drift.asked).toEqual([]);
    await app.press('yes');
    await app.press('\r');
    expect(app.drift.asked).toEqual(['write ../../Makefile:1,../../.mise.toml:4']);
    const current = await openDrift(inStep);
    await current.press('v');
    expect(current.lastFrame()).toContain('v: no line was found with other versions than the nodes run');
  });

  it('Y copies the node’s value as a patch for the folder, naming the target file', async () => {
    const app = await openDrift(differing);
    await app.press('Y');
    expect(app.asked.at(-1)).toBe('copy # patches/all.yaml, merged into what is there\nmachine: {}\n');
    expect(app.lastFrame()).toContain('it belongs in patches/all.yaml');
  });

  it('t shows a partly compared folder’s render command before trusting it', async () => {
    const app = await openDrift(ofTool);
    await app.press('t');
    expect(app.lastFrame()).toContain('This runs code from that folder');
    await app.press('allow');
    await app.press('\r');
    expect(app.drift.asked).toEqual(['trust']);
  });

  it('w writes missing cluster values to the folder, or reports that none are missing', async () => {
    const lacking = await openDrift({ folder: { ...folderRead, lacksValues: true } });
    await lacking.press('w');
    expect(lacking.drift.asked).toEqual(['write down']);
    const whole = await openDrift({ folder: { ...folderRead, given: ['installer image of each node'] } });
    await whole.press('w');
    expect(whole.drift.asked).toEqual([]);
    expect(whole.lastFrame()).toContain('w: the folder lacks no values');
  });

  it('P asks which nodes get which patch, takes a correction, and saves it after a yes', async () => {
    const patches = [{ file: 'gpu.yaml', nodes: 'all', by: { kind: 'nothing' } }] as const;
    const app = await openDrift({
      ...inStep,
      folder: { ...folderRead, assignments: { patches, isConfirmed: false } },
    });
    await app.press('P');
    expect(app.lastFrame()).toContain('all nodes (a guess)');
    await app.press('gpu.yaml intel');
    await app.press('\r');
    expect(app.lastFrame()).toContain('intel (your answer)');
    expect(app.drift.asked).toEqual([]);
    await app.press('yes');
    await app.press('\r');
    await expect.poll(() => app.drift.asked).toEqual(['assign {"gpu.yaml":["intel"]}']);
  });

  it('t trusts a command only after “allow” is typed, and only if it has not changed', async () => {
    const untrusted = { kind: 'untrusted', path, command: ['just', 'render'] } as const;
    const app = await openDrift({ folder: untrusted });
    expect(app.lastFrame()).toContain('Press t');
    await app.press('t');
    expect(app.lastFrame()).not.toContain('Press t');
    await app.press('yes');
    await app.press('\r');
    expect(app.lastFrame()).toContain('does not match');
    await app.paste('allow');
    expect(app.drift.asked).toEqual([]);
    await app.press('allow');
    app.drift.notify({ folder: { ...untrusted, command: ['just', 'destroy'] } });
    await app.press('\r');
    expect(app.lastFrame()).toContain('the command has changed');
    expect(app.drift.asked).toEqual([]);
    await app.press('t');
    await app.press('allow');
    await app.press('\r');
    expect(app.drift.asked).toEqual(['trust']);
  });
});

describe('the node table', () => {
  const table = async (columns: number) => {
    const app = await renderApp(clusterOf(homelabNodes), {
      columns,
      rows: 24,
      sources: { drift: fakeDrift(differing).source },
    });
    return app.lastFrame();
  };

  it('shows a DRIFT column if there is room, and a summary without it', async () => {
    const wide = await table(200);
    expect(wide).toMatch(/DRIFT/);
    expect(wide).toMatch(/ryzen .* 1 difference\b/);
    expect(wide).toMatch(/m1mac .* in try mode\b/);
    const narrow = await table(80);
    expect(narrow).not.toContain('DRIFT');
    expect(narrow).toMatch(/c · 2 nodes have config drift, 1 in\n.* try mode/);
  });

  it.each<[string, Partial<DriftState>]>([
    ['without a folder', { folder: { kind: 'none' } }],
    ['for a role that may not read configurations', { nodes: { [ryzen]: { kind: 'unread', reason: 'os:admin' } } }],
  ])('is unchanged %s', async (_, state) => {
    const drift = fakeDrift(state);
    for (const columns of [80, 200]) {
      const size = { columns, rows: 24 };
      const before = await renderApp(clusterOf(homelabNodes), size);
      const app = await renderApp(clusterOf(homelabNodes), { ...size, sources: { drift: drift.source } });
      expect(app.lastFrame()).toBe(before.lastFrame());
    }
  });
});
