import { describe, expect, it, vi } from 'vitest';
import {
  initialWatchParserState,
  parseResourceTable,
  parseResourceText,
  parseWatchChunk,
  readResourceTypes,
} from '../../../source/talosctl/parse/any-resource.ts';
import { createResourceParser } from '../../../source/talosctl/parsers.ts';
import { readRecordings, recordedValues, recordedVersions } from '../../helpers/recordings.ts';

const ryzen = '192.168.1.101';

function recorded(version: string, command: string): string {
  const found = readRecordings(version, 'healthy').find(({ argv }) => argv.join(' ') === command);
  if (!found) throw new Error(`not recorded: ${command}`);
  return found.stdout;
}

const all = () => true;
const none = () => false;
const types = (stdout: string) =>
  createResourceParser(readResourceTypes, 'required')(stdout, [ryzen], all, 0).values.get(ryzen) ?? [];
const table = (stdout: string, asked: readonly string[] = [ryzen], answered = all) =>
  parseResourceTable(stdout, asked, answered, 0);

describe.each(recordedVersions())('with talosctl %s', (version) => {
  it('parses resource types and the paths of their columns', () => {
    const list = types(recorded(version, `get rd -n ${ryzen} -o json`));
    expect(list).toHaveLength(recordedValues(version).resourceTypes);
    const sensitive = list.filter(({ isSensitive }) => isSensitive).map(({ name }) => name);
    expect(sensitive).toHaveLength(recordedValues(version).sensitiveTypes);
    expect(sensitive).toEqual(
      expect.arrayContaining([
        'machineconfigs.config.talos.dev',
        'metakeys.runtime.talos.dev',
        'uniquemachinetokens.runtime.talos.dev',
      ]),
    );
    expect(list.find(({ name }) => name === 'members.cluster.talos.dev')).toEqual({
      name: 'members.cluster.talos.dev',
      title: 'Member',
      aliases: ['member'],
      namespace: 'cluster',
      isSensitive: false,
      columns: [
        { title: 'HOSTNAME', path: 'hostname' },
        { title: 'MACHINE TYPE', path: 'machineType' },
        { title: 'OS', path: 'operatingSystem' },
        { title: 'ADDRESSES', path: 'addresses' },
      ],
    });
    const paths = new Map(list.map(({ name, columns }) => [name, columns.map(({ path }) => path)]));
    expect(paths.get('machinetypes.config.talos.dev')).toEqual(['']);
    expect(paths.get('staticpodstatuses.kubernetes.talos.dev')).toEqual([null]);
    expect(paths.get('machinestatuses.runtime.talos.dev')).toEqual(['stage', 'status.ready']);
  });

  it('parses the table of resource types', () => {
    const { values, garbage } = table(recorded(version, `get rd -n ${ryzen}`));
    const { columns, rows } = values.get(ryzen) ?? { columns: [], rows: [] };
    expect(columns).toEqual(['NAMESPACE', 'TYPE', 'ID', 'VERSION', 'ALIASES']);
    expect(rows).toHaveLength(recordedValues(version).resourceTypes);
    expect(rows.find(([, , id]) => id === 'addressstatuses.net.talos.dev')).toEqual([
      'meta',
      'ResourceDefinition',
      'addressstatuses.net.talos.dev',
      '1',
      'address addresses addressstatus as',
    ]);
    expect(garbage).toBe(false);
  });

  it('parses tables with spaces in cells, for one node and for three', () => {
    const members = table(recorded(version, `get members -n ${ryzen}`)).values.get(ryzen);
    expect(members?.columns).toEqual([
      'NAMESPACE',
      'TYPE',
      'ID',
      'VERSION',
      'HOSTNAME',
      'MACHINE TYPE',
      'OS',
      'ADDRESSES',
    ]);
    expect(members?.rows.map((cells) => cells[2])).toEqual(['intel', 'm1mac', 'ryzen']);
    const three = [ryzen, '192.168.1.102', '192.168.1.103'];
    const { values } = table(recorded(version, `get machinestatus -n ${three.join(',')}`), three);
    expect([...values].map(([node, { rows }]) => [node, rows[0]?.at(-1)])).toEqual(three.map((one) => [one, 'true']));
  });

  it('parses --watch output for any chunk size', () => {
    const stdout = recorded(version, `get services -n ${ryzen} -o json --watch`);
    const whole = parseWatchChunk(initialWatchParserState, stdout);
    expect([...whole.watch.resources.keys()].map((key) => key.split('/')[1])).toContain('kubelet');
    expect(whole.watch.resources.get('runtime/dashboard')?.fields).toEqual([
      { path: 'healthy', text: 'false' },
      { path: 'running', text: 'true' },
      { path: 'unknown', text: 'true' },
    ]);
    expect(whole.watch.changes[0]?.at).toBeGreaterThan(Date.parse('2026-11-01'));
    for (const size of [1, 7, 100, 333]) {
      let read = initialWatchParserState;
      for (let at = 0; at < stdout.length; at += size) read = parseWatchChunk(read, stdout.slice(at, at + size));
      expect(read.watch.resources).toEqual(whole.watch.resources);
      expect(read.rest).toBe('');
    }
  });

  // Of the other two no machine configuration was recorded.
  it.runIf(version === 'v1.13.3')('parses a machine configuration whose spec is a string', () => {
    const text = parseResourceText(recorded(version, `get machineconfig v1alpha1 -n ${ryzen} -o yaml`));
    expect(text.type).toBe('machineconfigs.config.talos.dev');
    expect(text.specText?.split('\n')[0]).toMatch(/^version: v1alpha1/);
    // talosctl up to 1.11 quotes it a second time.
    const spec = JSON.stringify(`${JSON.stringify(`${text.specText}\n`)}\n`);
    const twice = parseResourceText(`metadata:\n  type: ${text.type}\nspec: ${spec}\n`);
    expect(twice).toMatchObject({ specText: text.specText, hiddenSpecText: text.hiddenSpecText });
  });
});

describe('unusual table output', () => {
  it('gives an empty table if the node has no resources of the type', () => {
    expect(table('').values.get(ryzen)).toEqual({ columns: [], rows: [] });
  });

  it.each([
    ['nothing, of a node that failed', '', none],
    ['other words', 'something else\n', all],
    ['a table that ends within a line', 'NODE   NAMESPACE   TYPE\n192.168.1.101   run', all],
    ['bytes of all kinds', '\u0000\u001b[2J\u009b31m\n\ud800\n', all],
  ])('gives no value for %s', (_, stdout, answered) => {
    expect(table(stdout, [ryzen], answered).values.size).toBe(0);
  });

  it('keeps both cells if two columns have the same name', () => {
    const stdout =
      'NODE            NAMESPACE   TYPE          ID             VERSION   TYPE\n192.168.1.101   config      MachineType   machine-type   1         worker\n';
    expect(table(stdout).values.get(ryzen)?.rows).toEqual([['config', 'MachineType', 'machine-type', '1', 'worker']]);
  });

  it('has control sequences stripped from its cells', () => {
    const stdout = `NODE            NAMESPACE   TYPE   ID\n192.168.1.101   \u001b[31mx\u001b[0m   T      id\n`;
    expect(table(stdout).values.get(ryzen)?.rows[0]?.join('')).not.toMatch(/[\u0000-\u001f]/);
  });
});

describe('hostile resources', () => {
  const envelope = (id: string, spec: unknown) => JSON.stringify({ node: ryzen, metadata: { id, version: 1 }, spec });

  it('a type whose name is not a safe argument is skipped', () => {
    const spec = { displayType: 'X\u001b[2J', aliases: ['a\u0007'], printColumns: null };
    const list = types([envelope('-n', spec), envelope('a b', spec), envelope('x.y', spec)].join('\n'));
    expect(list.map(({ name, title, aliases }) => [name, title, aliases])).toEqual([['x.y', 'X', ['a']]]);
  });

  it('invalid YAML has no type, and is sanitized', () => {
    for (const text of ['a: [', ': : :', '&a [*a', '\t- x', '['.repeat(5000), '']) {
      expect(parseResourceText(text).specText).toBeNull();
    }
    expect(parseResourceText('a: "\u001b[2J"\u0007').text).not.toMatch(/[\u0000-\u0009\u000b-\u001f]/);
    const bomb = [
      'a: &a [x,x,x,x,x,x,x,x,x]',
      ...'bcdefghij'.split('').map((name, at) => `${name}: &${name} [${Array(9).fill(`*${'abcdefghij'[at]}`).join()}]`),
    ];
    expect(parseResourceText(bomb.join('\n')).type).toBeNull();
  });

  it('odd YAML emits no process warning, which could quote secrets', () => {
    const warnings = vi.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
    parseResourceText('metadata:\n  id: x\nspec:\n  ? {token: s3cret}\n  : a\n  b: !odd s3cret\n');
    expect(warnings).not.toHaveBeenCalled();
  });

  it('invalid watch events are skipped, and the buffer is bounded', () => {
    const garbage = ['{}\n', '{\n"event": "created"\n}\n', 'noise\n}\n', '{\n  "event": "exploded"\n}\n'];
    const read = garbage.reduce(parseWatchChunk, initialWatchParserState);
    expect(read.watch).toBe(initialWatchParserState.watch);
    expect(parseWatchChunk(initialWatchParserState, 'x'.repeat(5_000_000)).rest).toBe('');
  });

  it('a very deep or wide spec is truncated', () => {
    let deep: unknown = 'end';
    for (let at = 0; at < 200; at++) deep = { deeper: deep };
    const wide = Object.fromEntries(Array.from({ length: 5000 }, (_, at) => [`k${at}\u001b[2J`, 'x'.repeat(9000)]));
    for (const spec of [deep, wide]) {
      const event = { event: 'created', metadata: { id: 'a', version: 1 }, spec };
      const { watch } = parseWatchChunk(initialWatchParserState, `${JSON.stringify(event, null, 4)}\n`);
      const fields = watch.resources.get('/a')?.fields ?? [];
      expect(fields.length).toBeGreaterThan(0);
      expect(fields.length).toBeLessThanOrEqual(500);
      expect(Math.max(...fields.map(({ text }) => text.length))).toBeLessThanOrEqual(2000);
      expect(JSON.stringify(fields)).not.toContain('u001b');
    }
  });
});
