import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { afterEach, describe, expect, it } from 'vitest';
import { getGeneratorCommand } from '../../../source/folder/forms/read-form.ts';
import type { LocalProgram } from '../../../source/talosctl/child-process.ts';
import type { CallResult } from '../../../source/talosctl/runner.ts';
import { answer } from '../../helpers/fake-runner.ts';
import { copyOf, expectedOf, openCompared, recordedRun } from '../../helpers/folders.ts';

let copy: ReturnType<typeof copyOf> | null = null;
const open = (name: string) => {
  copy = copyOf(name);
  return copy;
};
afterEach(() => copy?.remove());

const untrusted = { trust: { isTrusted: async () => false, add: async () => {} } };
const withNodeFile = (node: string): string =>
  readFileSync(`test/fixtures/folders/talm/expected/with-node-file/${node}.yaml`, 'utf8');

/** What the nodes have, and the recorded run of each program; topf's is made from its source, with what talosctl makes of the same. */
const forms = {
  topf: {
    made: (node: string) => expectedOf('plain-patches', node),
    command: 'topf --confirm=true render --output {output}',
    run: recordedRun('plain-patches', 'topf-render'),
    starts: 1,
  },
  talstomize: {
    made: (node: string) => expectedOf('talstomize', node),
    command: 'talstomize build . --output {output}',
    run: (program: LocalProgram): CallResult =>
      program.file === 'talosctl' ? answer({}) : recordedRun('talstomize', 'build-to-another-folder')(program),
    // talosctl checks each result.
    starts: 4,
  },
  talm: {
    made: withNodeFile,
    command: 'talm template --offline --full -f {file}',
    run({ file, arguments: words }: LocalProgram): CallResult {
      const node = /(\w+)\.yaml$/.exec(words.at(-1) ?? '')?.[1] ?? '';
      return file === 'talosctl'
        ? answer({ stdout: withNodeFile(node) })
        : recordedRun('talm', `template-full-${node}`)({ arguments: words } as LocalProgram);
    },
    starts: 6,
  },
  'just-jinja': {
    made: (node: string) => expectedOf('just-jinja', node),
    command: 'just talos render-config {node}',
    run: (program: LocalProgram): CallResult =>
      recordedRun('just-jinja', `render-config-${program.arguments.at(-1)}`)(program),
    starts: 3,
  },
} as const;

describe.each(Object.entries(forms))('a %s folder', (name, { made, command, run, starts }) => {
  it('is partially compared while its generator is untrusted, and reports the command to trust', async () => {
    const { top } = open(name);
    const { compare, started } = openCompared(top, made, untrusted);
    const { folder, states, of } = await compare();
    expect([...of('ryzen'), ...of('intel'), ...of('m1mac')]).toEqual([]);
    expect(states).toEqual({ ryzen: 'in part', intel: 'in part', m1mac: 'in part' });
    expect(folder).toMatchObject({ untrustedCommand: command.split(' '), fileErrors: [], notes: [], unmatched: [] });
    expect(started).toEqual([]);
  });

  it('reports the file and line of each difference', async () => {
    const { top } = open(name);
    const changed = (node: string): string =>
      made(node)
        .replaceAll('v1.36.1', 'v1.36.2')
        .replaceAll('v1.13.3', 'v1.13.4')
        .replace('/dev/nvme0n1', '/dev/sdb')
        .replace('user_instances: "8192"', 'user_instances: "1"')
        .replace(/(HostnameConfig[\s\S]*)hostname: ryzen/, '$1hostname: ryzen2');
    expect((await openCompared(top, changed, untrusted).compare()).of('ryzen')).toMatchSnapshot();
  });

  it('is rendered by its generator only once while the files are unchanged', async () => {
    const { top } = open(name);
    const { compare, started } = openCompared(top, made, { run: async (program) => run(program) });
    const inStep = { ryzen: 'in sync', intel: 'in sync', m1mac: 'in sync' };
    const first = await compare();
    expect(first.folder).toMatchObject({ fileErrors: [], notes: [] });
    expect(first.states).toEqual(inStep);
    expect((await compare()).states).toEqual(inStep);
    expect(started).toHaveLength(starts);
  });
});

it.each(['topf', 'talstomize'] as const)(
  'without running %s, detects an extra entry in a list that the patches define',
  async (name) => {
    const { top } = open(name);
    const own = (node: string): string =>
      forms[name].made(node).replace(/^( +)validSubnets:\n/m, '$&$1    - 10.0.0.0/8\n');
    const { of } = await openCompared(top, own, untrusted).compare();
    expect(of('intel')).toEqual([expect.stringMatching(/^machine\.kubelet\.nodeIP\.validSubnets\[0\]: – /)]);
  },
);

it("runs a generator that may prompt for a fingerprint only on the user's request", async () => {
  const { top, put } = open('just-jinja');
  const { made, run } = forms['just-jinja'];
  const { compare, started, folder } = openCompared(top, made, {
    run: async (one) => run(one),
    isWanted: false,
  });
  expect((await compare()).folder).toMatchObject({ notes: [{ next: 'Press r to run it.' }] });
  expect(started).toEqual([]);
  folder.again();
  expect((await compare()).states.ryzen).toBe('in sync');
  expect((await compare()).states.ryzen).toBe('in sync');
  put('.env', 'TALOS_VERSION=v1.13.3\n');
  expect((await compare()).states.ryzen).toBe('in part');
  expect(started).toHaveLength(3);
});

it.each([
  ['render-%:\n\t@./render.sh $*\n', 'make --silent render-{node}'],
  ['render: check\n\t@./render.sh $(NODE)\n', 'make --silent render NODE={node}'],
])('detects the render command from a Makefile: %j', async (text, command) => {
  const { top, put } = open('just-jinja');
  for (const file of ['mod.just', '.justfile']) rmSync(`${top}/${file}`);
  put('Makefile', text);
  const { compare } = openCompared(top, forms['just-jinja'].made, untrusted);
  expect(await compare()).toMatchObject({
    states: { ryzen: 'in part' },
    folder: { untrustedCommand: command.split(' ') },
  });
});

it('reports the missing settings of a truncated but valid patch as differences', async () => {
  const { top } = open('talstomize');
  const recorded = recordedRun('talstomize', 'build-patch-cut-after-a-full-line');
  const run = async (program: LocalProgram): Promise<CallResult> => {
    if (program.file === 'talosctl') return answer({});
    const made = recorded({ ...program, arguments: ['--output', program.arguments.at(-1) ?? ''] });
    const file = `${program.arguments.at(-1)}/m1mac.yaml`;
    writeFileSync(
      file,
      expectedOf('talstomize', 'm1mac').replace(/---\napiVersion: v1alpha1\nkind: LinkConfig[\s\S]*/, ''),
    );
    return made;
  };
  const { of, states } = await openCompared(top, forms.talstomize.made, { run }).compare();
  expect(states).toMatchObject({ ryzen: 'in sync', intel: 'in sync' });
  expect(of('m1mac')).toContainEqual(expect.stringMatching(/^LinkConfig enp0s1: – \/ /));
});

it('talstomize ignores fields that only newer versions know, and so does the comparison', async () => {
  const { top, put, text } = open('talstomize');
  put('talstomize.yaml', `${text('talstomize.yaml')}talosVersion: v1.14.4\n`);
  const whole = recordedRun('talstomize', 'build-to-another-folder');
  const run = async (program: LocalProgram): Promise<CallResult> =>
    program.file === 'talosctl' ? answer({}) : whole(program);
  expect((await openCompared(top, forms.talstomize.made, untrusted).compare()).of('ryzen')).toEqual([]);
  const { of, state } = await openCompared(top, forms.talstomize.made, { run }).compare();
  expect(of('ryzen')).toEqual([]);
  // The line still names a version that no node runs.
  expect(state.versionLines).toMatchObject([{ file: 'talstomize.yaml', from: '1.14.4', caution: 'newer' }]);
});

it("reads talstomize's talosVersion from the top level (since 1.0) or from `installer`", async () => {
  const schematic = '{customization: {systemExtensions: {officialExtensions: [siderolabs/i915]}}}';
  for (const field of ['talosVersion: v1.13.1', 'installer: {talosVersion: v1.13.1}']) {
    const { top, put, text, remove } = open('talstomize');
    const main = text('talstomize.yaml').replaceAll(/image: factory.+/g, `schematic: ${schematic}`);
    put('talstomize.yaml', `${main}${field}\n`);
    const { of } = await openCompared(top, forms.talstomize.made, untrusted).compare();
    expect(of('ryzen')).toContainEqual(expect.stringContaining('running: Talos: "v1.13.1" / "v1.13.3"'));
    remove();
  }
  copy = null;
});

it('reports a generator that is not installed, and compares its folder partially', async () => {
  const { top } = open('topf');
  const { compare } = openCompared(top, forms.topf.made, { isInstalled: () => false });
  expect(await compare()).toMatchObject({
    states: { ryzen: 'in part' },
    folder: { notes: [{ file: 'topf.yaml', reason: expect.stringContaining('topf is not installed here') }] },
  });
});

describe('a generator that fails or produces bad output', () => {
  const failing = async (name: keyof typeof forms, run: (program: LocalProgram) => CallResult, put = '') => {
    const { top, put: write } = open(name);
    if (put !== '') write(put, 'machine:\n  install:\n  dis\n');
    const { folder, states } = await openCompared(top, forms[name].made, {
      run: async (program) => run(program),
    }).compare();
    const fileErrors = folder.kind === 'read' ? folder.fileErrors : [];
    const texts = fileErrors.map(({ file, line, reason }) => `${file}:${line ?? ''} ${reason}`);
    return { states, fileErrors, texts };
  };

  it('talstomize: uses the output rendered before a failure, and reports the broken patch', async () => {
    const { texts, states } = await failing(
      'talstomize',
      (program) =>
        program.file === 'talosctl' ? answer({}) : recordedRun('talstomize', 'build-broken-patch')(program),
      'patches/m1mac.yaml',
    );
    expect(states).toEqual({ ryzen: 'in part', intel: 'in sync', m1mac: 'in part' });
    expect(texts).toEqual([expect.stringMatching(/^patches\/m1mac.yaml:3 a field has no colon \(.*node "m1mac"/)]);
  });

  it('talstomize: reports an unset variable', async () => {
    const { texts } = await failing('talstomize', recordedRun('talstomize', 'build-without-env'));
    expect(texts).toEqual(['.env: GATEWAY is not set']);
  });

  it('talstomize: reports output that fails talosctl validation', async () => {
    const refused = recordedRun('talstomize', 'validate-hostname-document');
    const { texts, fileErrors } = await failing('talstomize', (program) => {
      if (program.file !== 'talosctl') return recordedRun('talstomize', 'build-hostname-document')(program);
      return program.arguments.at(-1)?.endsWith('ryzen.yaml') ? refused(program) : answer({});
    });
    expect(texts).toEqual([
      'talstomize.yaml:27 Talos refuses the configuration generated for ryzen: static hostname is already set in v1alpha1 config',
    ]);
    expect(fileErrors[0]?.next).toContain('talstomize does not check them');
  });

  it('talm: reports a missing secrets.yaml', async () => {
    const { top } = open('talm');
    rmSync(`${top}/secrets.yaml`);
    const run = recordedRun('talm', 'template-full-without-secrets');
    const { folder } = await openCompared(top, withNodeFile, {
      run: async (program) => run(program),
    }).compare();
    expect(folder).toMatchObject({ fileErrors: [{ file: 'secrets.yaml', next: 'Put it back.' }] });
  });

  it('talm: passes --show-secrets when values are masked', async () => {
    const { top } = open('talm');
    const run = async (program: LocalProgram): Promise<CallResult> => {
      const words = program.arguments.filter((word) => word !== '--show-secrets');
      const made = forms.talm.run({ ...program, arguments: words });
      const isHidden = words.length === program.arguments.length;
      return isHidden ? { ...made, stdout: made.stdout.replace(/( token: ).+/, "$1'***'") } : made;
    };
    const { compare, started } = openCompared(top, withNodeFile, { run });
    await compare();
    expect(started).toContain('talm template --offline --full -f nodes/ryzen.yaml --show-secrets');
  });

  it('just: still compares the other machines when one template is broken', async () => {
    const { states } = await failing('just-jinja', (program) =>
      recordedRun(
        'just-jinja',
        program.arguments.at(-1) === 'intel'
          ? 'render-config-broken-node'
          : `render-config-${program.arguments.at(-1)}`,
      )(program),
    );
    expect(states).toEqual({ ryzen: 'in sync', intel: 'in part', m1mac: 'in sync' });
  });

  it.each([
    ['render-config-broken-node', /^nodes\/ryzen.yaml.j2:6 .*unexpected `:`/],
    ['render-config-broken-node-one-document', /unexpected `:`/],
    ['render-config-not-signed-in', /not signed in/],
  ])('just: %s', async (recording, words) => {
    const { texts, states } = await failing('just-jinja', recordedRun('just-jinja', recording));
    expect(texts).toEqual([expect.stringMatching(words)]);
    expect(states).toEqual({ ryzen: 'in part', intel: 'in part', m1mac: 'in part' });
  });
});

describe("a suggested patch uses the file and syntax of the folder's layout", () => {
  const patch = 'machine:\n  sysctls:\n    $patch: delete\n';

  it.each([
    [
      'talhelper',
      'talconfig.yaml',
      'in the entry of ryzen',
      `patches:\n  - |-\n    machine:\n      sysctls:\n        $$patch: delete\n`,
    ],
    ['topf', 'node/ryzen/90-from-the-cluster.yaml', null, patch],
    [
      'talstomize',
      'talstomize.yaml',
      'in the entry of ryzen',
      `patches:\n  - machine:\n      sysctls:\n        $patch: delete\n`,
    ],
    ['talm', 'nodes/ryzen.yaml', 'merged into what is there', patch],
    ['just-jinja', 'nodes/ryzen.yaml.j2', 'merged into what is there', patch],
    ['whole-configurations', 'ryzen.yaml', 'merged into what is there', patch],
    ['plain-patches', 'patches/nodes/ryzen.yaml', 'merged into what is there', patch],
  ])('%s', async (name, file, where, text) => {
    const { top } = open(name);
    const { compare, folder } = openCompared(top, (node) => expectedOf('plain-patches', node), untrusted);
    await compare();
    const home = folder.written()?.home('127.0.0.21', 'ryzen.yaml');
    expect(home).toMatchObject({ file, where });
    expect(home?.write(patch)).toBe(text);
  });
});

it('adds a note with a next step for outdated settings and leftover files', async () => {
  const { top, put, text, remove } = open('talhelper');
  put('talenv.yaml', text('talenv.yaml').replace('v1.13.3', 'v1.14.2'));
  const made = (node: string): string => expectedOf('plain-patches', node);
  expect((await openCompared(top, made, untrusted).compare()).folder).toMatchObject({
    notes: [{ file: 'talenv.yaml', line: 2, next: expect.stringContaining('topf or talstomize') }],
  });
  remove();
  const aged = open('talstomize');
  for (const name of ['ryzen', 'raspi']) aged.put(`_out/${name}.yaml`, 'machine: {}\n');
  expect((await openCompared(aged.top, made, untrusted).compare()).folder).toMatchObject({
    notes: [{ file: '_out/raspi.yaml', reason: expect.stringContaining('not in talstomize.yaml') }],
  });
  aged.remove();
  const other = open('topf');
  other.put('all/20-sysctls.yaml.bak', 'machine: {}\n');
  rmSync(`${other.top}/secrets.yaml`);
  const { compare, started } = openCompared(other.top, made);
  expect((await compare()).folder).toMatchObject({
    notes: [
      { file: 'secrets.yaml', reason: expect.stringContaining('it is not run') },
      { file: 'all/20-sysctls.yaml.bak', reason: expect.stringContaining('reads this copy as a patch') },
    ],
  });
  expect(started).toEqual([]);
});

it("trust --folder finds the folder's generator command, if there is one", async () => {
  const { top, remove } = open('talm');
  expect(await getGeneratorCommand(top)).toEqual(forms.talm.command.split(' '));
  remove();
  expect(await getGeneratorCommand(open('whole-configurations').top)).toBeNull();
});
