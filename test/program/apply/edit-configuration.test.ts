import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import {
  createConfigurationEditor,
  readEditedConfiguration,
} from '../../../source/program/apply/edit-configuration.ts';
import { deleteEditFile } from '../../../source/program/apply/edit-session.ts';
import type { LocalProgram } from '../../../source/talosctl/child-process.ts';
import { parseConfigDocuments } from '../../../source/talosctl/parse/configuration-documents.ts';
import { answer } from '../../helpers/fake-runner.ts';

const address = '192.168.1.101';
const whole = `machine:
  type: worker
  token: SECRET.token
  install:
    disk: /dev/sda
`;

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'talos-tui-test-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

interface Given {
  readonly disk?: string;
  readonly active?: string;
  readonly roles?: readonly string[];
  readonly readOnly?: boolean;
  readonly isSilent?: boolean;
  /** What talosctl says against a configuration; empty if it is valid. */
  readonly validate?: (text: string) => string;
}

const configurationOf = (text: string, updatedAt: number) => {
  const read = parseConfigDocuments(text);
  return { text, updatedAt, documents: 'documents' in read ? read.documents : null };
};

function editor({ disk = whole, active = disk, isSilent = false, validate = () => '', ...given }: Given = {}) {
  const state = {
    context: 'homelab',
    clusterName: { kind: 'loading' },
    roles: ['os:admin'],
    readOnly: false,
    nodes: { byId: {} },
    ...given,
  };
  const values = new Map([[address, { disk: configurationOf(disk, 2), active: configurationOf(active, 1) }]]);
  const reading = isSilent
    ? { values: new Map(), errors: new Map([[address, { message: 'not responding' }]]) }
    : { values, errors: new Map() };
  const options = {
    engine: {
      store: { getState: () => state },
      feed: { readFromNodes: async () => reading },
      client: {},
      beforeStop: () => {},
    },
    setup: { stateFolder: folder, program: { file: 'talosctl', leadingArguments: [], environment: {} } },
    run: async (program: LocalProgram) => {
      const stderr = validate(readFileSync(program.arguments.at(-1) ?? '', 'utf8'));
      return answer({ stderr, exitCode: stderr === '' ? 0 : 1 });
    },
    now: () => Date.UTC(2026, 11, 20, 15),
  };
  return createConfigurationEditor(options as unknown as Parameters<typeof createConfigurationEditor>[0]);
}

/** Saves these texts in turn, and keeps what was shown. */
function typist(...edits: readonly ((text: string) => string)[]) {
  const shown: { readonly text: string; readonly line: string | undefined }[] = [];
  return {
    shown,
    open: async (file: string, line: number) => {
      const text = readFileSync(file, 'utf8');
      const edit = edits[shown.length];
      if (!edit) throw new Error(`opened again:\n${text}`);
      shown.push({ text, line: text.split('\n')[line - 1] });
      writeFileSync(file, edit(text));
      return null;
    },
  };
}

const same = (text: string): string => text;
const otherDisk = (text: string): string => text.replace('/dev/sda', '/dev/sdb');

describe('editing the configuration of a node', () => {
  it('opens a private file without secrets, and rebuilds the full config from it', async () => {
    const { open, shown } = typist((text) => `# mine\n${otherDisk(text)}`);
    const result = await editor().edit(address, 'ryzen', open);
    const file = join(folder, 'edits', 'homelab', 'ryzen.yaml');
    expect(result).toEqual({ kind: 'changed', file });
    expect(shown[0]?.line).toBe('machine:');
    expect(shown[0]?.text).toContain('token: <secret machine.token>');
    expect(readFileSync(file, 'utf8')).not.toContain('SECRET.');
    expect(statSync(file).mode & 0o777).toBe(0o600);
    expect(await readEditedConfiguration(file, whole)).toEqual({ text: `# mine\n${otherDisk(whole)}` });
    expect(await readEditedConfiguration(file, whole.replace('SECRET.token', 'SECRET.new'))).toEqual({
      text: `# mine\n${otherDisk(whole).replace('SECRET.token', 'SECRET.new')}`,
    });
    expect(await readEditedConfiguration(file, `${whole}    wipe: true\n`)).toEqual({
      problem: expect.stringContaining('has changed since this edit began'),
    });
    await deleteEditFile(file);
    expect(await readEditedConfiguration(file, whole)).toEqual({
      problem: expect.stringContaining('does not exist'),
    });
  });

  it('reopens the editor at each error until it is fixed', async () => {
    const validate = (text: string): string =>
      text.includes('sdb') ? '1 error occurred:\n\t* bad disk SECRET.token (.machine.install.disk)\n\n' : '';
    const { open, shown } = typist(
      (text) => text.replace('type:', '\ttype:'),
      (text) => otherDisk(text.replace('\ttype:', 'type:')).replace('machine.token', 'machine.tokn'),
      (text) => text.replaceAll('machine.tokn', 'machine.token'),
      (text) => text.replace('sdb', 'sdc'),
    );
    const result = await editor({ validate }).edit(address, 'ryzen', open);
    expect(result.kind).toBe('changed');
    expect(shown.map(({ line }) => line?.trim())).toEqual([
      'machine:',
      'type: worker',
      'token: <secret machine.tokn>',
      'disk: /dev/sdb',
    ]);
    const { text = '' } = shown[3] ?? {};
    expect(text).toMatch(/^#: {3}line \d+: bad disk … \(\.machine\.install\.disk\)$/m);
    const line = Number(/line (\d+): bad disk/.exec(text)?.[1]);
    expect(text.split('\n')[line - 1]).toContain('/dev/sdb');
  });

  it('ignores validation errors that the current configuration already has', async () => {
    const validate = () =>
      'error decoding document v1alpha1/NewConfig/ (line 7): "NewConfig" "v1alpha1": not registered\n';
    expect(await editor({ validate }).edit(address, 'ryzen', typist(otherDisk).open)).toMatchObject({
      kind: 'changed',
    });
  });

  it.each([
    ['no change', same, 'no changes to the configuration of ryzen'],
    ['an empty file', () => '', 'canceled: the file was empty'],
    [
      'only other line ends',
      (text: string) => `\uFEFF${text.replaceAll('\n', '\r\n')}`,
      'no changes to the configuration of ryzen',
    ],
  ])('ends with %s, and leaves no file', async (_, edit, sentence) => {
    expect(await editor().edit(address, 'ryzen', typist(edit).open)).toEqual({ kind: 'ended', sentence });
    expect(readdirSync(join(folder, 'edits', 'homelab'))).toEqual([]);
  });

  it('saves an abandoned invalid edit, and resumes it next time', async () => {
    const broken = (text: string): string => `${text}oops\n`;
    const given = await editor().edit(address, 'ryzen', typist(broken, same).open);
    expect(given).toEqual({
      kind: 'ended',
      sentence: expect.stringMatching(/^canceled: line \d+: /),
      savedPath: expect.stringMatching(/ryzen\.yaml$/),
    });
    const { open, shown } = typist((text) => otherDisk(text.replace('oops\n', '')));
    expect(await editor().edit(address, 'ryzen', open)).toMatchObject({ kind: 'changed' });
    expect(shown[0]?.text).toMatch(/unfinished edit[\s\S]*oops/);
  });

  it('names the line that is wrong when the user gives up', async () => {
    const message =
      'error decoding document v1alpha1/ (line 2): yaml: construct errors:\n  line 2: cannot construct !!str `x` into bool\n';
    const validate = (text: string) => (text.includes('/dev/sdb') ? message : '');
    const { open, shown } = typist(otherDisk, same);
    const given = await editor({ validate }).edit(address, 'ryzen', open);
    const line = /line (\d+): needs true or false/.exec(shown[1]?.text ?? '')?.[1];
    expect(given).toMatchObject({
      sentence: `canceled: line ${line}: needs true or false`,
    });
  });

  it("moves an earlier edit aside if the node's configuration has since changed", async () => {
    await editor().edit(address, 'ryzen', typist(otherDisk).open);
    const { open, shown } = typist(same);
    await editor({ disk: `${whole}    wipe: true\n` }).edit(address, 'ryzen', open);
    const aside = /^#: {3}(\/.*)$/m.exec(shown[0]?.text ?? '')?.[1] ?? '';
    expect(readFileSync(aside, 'utf8')).toContain('/dev/sdb');
    expect(shown[0]?.text).toContain('/dev/sda');
  });

  it('reopens a file saved as invalid UTF-8 instead of discarding it', async () => {
    const { open, shown } = typist(same, otherDisk);
    const first = async (file: string, line: number) => {
      const result = await open(file, line);
      if (shown.length === 1) writeFileSync(file, Buffer.from('# M\xfcnchen\n', 'latin1'));
      return result;
    };
    expect(await editor().edit(address, 'ryzen', first)).toMatchObject({ kind: 'changed' });
    expect(shown[1]?.text).toContain('line 1 is not valid UTF-8');
  });

  it.each<[string, Given]>([
    ['only os:admin may read', { roles: ['os:reader'] }],
    ['read-only', { readOnly: true }],
    ['not responding', { isSilent: true }],
    ['staged for the next reboot', { active: otherDisk(whole) }],
  ])('is refused: %s', async (reason, given) => {
    expect(await editor(given).edit(address, 'ryzen', typist().open)).toEqual({
      kind: 'ended',
      sentence: expect.stringContaining(reason),
    });
    expect(existsSync(join(folder, 'edits'))).toBe(false);
  });
});
