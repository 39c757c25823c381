import { describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { getReadingCommand, getReadingRequestKey } from '../../../source/views/tabs/reading-requests.ts';
import { resourcesTab } from '../../../source/views/tabs/resources-tab.ts';
import { initialTabChoices, type TabChoices } from '../../../source/views/tabs/tab.ts';
import { readRecordings, recordedVersions } from '../../helpers/recordings.ts';
import {
  partValue,
  type Readings,
  recordedReadings,
  reported,
  sheetOf,
  sheetText,
  tabInput,
} from '../../helpers/tabs.tsx';

type Choice = TabChoices['resources'];

const choose = (choice: Partial<Choice>): TabChoices => ({
  ...initialTabChoices,
  resources: { ...initialTabChoices.resources, ...choice },
});

const recorded = (version: string, choice: Partial<Choice>): Readings =>
  recordedReadings(version, 'resources', { choices: choose(choice) });

const textOf = (readings: Readings, choice: Partial<Choice>): string =>
  sheetText(sheetOf('resources', readings, { choices: choose(choice) }));

const yaml = (text: string): unknown => partValue({ reading: 'resource', args: ['x', 'y'] }, text);

describe.each(recordedVersions())('resources with talosctl %s', (version) => {
  it('lists all types', () => {
    expect(textOf(recorded(version, {}), {})).toMatchSnapshot();
  });

  it('shows one type as a table', () => {
    const choice = { type: 'members' };
    expect(textOf(recorded(version, choice), choice)).toMatchSnapshot();
  });

  it('shows a watched type', () => {
    const choice = { type: 'services', isWatched: true };
    expect(textOf(recorded(version, choice), choice)).toMatchSnapshot();
  });
});

it('shows a resource redacted by Talos 1.15 for os:reader with only its secrets hidden', () => {
  const choice = { type: 'linkspecs.net.talos.dev', id: 'wg0' };
  const text = `node: 192.168.1.101
metadata:
    type: LinkSpecs.net.talos.dev
    id: wg0
    annotations:
        talos.dev/redacted: "true"
spec:
    mtu: 1420
    wireguard:
        privateKey: REDACTED
        proxy: https://user:REDACTED@proxy:3128
`;
  const shown = textOf({ [getReadingRequestKey('resource', choice.type, choice.id)]: reported(yaml(text)) }, choice);
  expect(shown).toContain('mtu: 1420');
  expect(shown).toContain('privateKey: ●●● hidden');
  expect(shown).toContain('they need the role os:admin');
  expect(shown).not.toContain('REDACTED');
});

describe('a resource as YAML', () => {
  const text =
    'node: 192.168.1.101\nmetadata:\n    type: Members.cluster.talos.dev\n    id: ryzen\nspec:\n    hostname: ryzen\n    addresses:\n        - 192.168.1.101\n';
  const choice = { type: 'members.cluster.talos.dev', id: 'ryzen' };
  const readings = { [getReadingRequestKey('resource', choice.type, choice.id)]: reported(yaml(text)) };

  it('has one row per line, nested by indentation', () => {
    const [section] = sheetOf('resources', readings, { choices: choose(choice) }).sections;
    expect(section?.rows.map(({ cells, depth }) => [depth, cells[0]])).toEqual(
      text
        .trimEnd()
        .split('\n')
        .map((line) => [line.search(/\S/), line]),
    );
  });

  it('has no note about secrets if it contains none', () => {
    expect(sheetOf('resources', readings, { choices: choose(choice) }).notes).toEqual([]);
  });

  it('hides the values of a sensitive type, even when requested by an alias', () => {
    const secret = 'metadata:\n    type: OSRootSecrets.secrets.talos.dev\nspec:\n    issuingCA: s3cret\n';
    const asked = { type: 'osroot', id: 'os' };
    const own = { [getReadingRequestKey('resource', 'osroot', 'os')]: reported(yaml(secret)) };
    expect(textOf(own, asked)).not.toContain('s3cret');
    expect(textOf(own, asked)).toContain('secrets are hidden');
    expect(textOf(own, { ...asked, showsSecrets: true })).toContain('s3cret');
    expect(JSON.stringify(resourcesTab.json?.(tabInput(own, { choices: choose(asked) })))).not.toContain('s3cret');
  });

  it('hides the secrets of the machine configuration until they are revealed', () => {
    const choice = { type: 'machineconfig', id: 'v1alpha1' };
    const readings = recorded('v1.13.3', choice);
    const stdout =
      readRecordings('v1.13.3', 'healthy').find(({ argv }) => argv.join(' ').includes('machineconfig'))?.stdout ?? '';
    const secrets = [...stdout.matchAll(/(?:token|secret|key|Secret): ([^\s\\]{8,})/g)].map(([, value = '']) => value);
    expect(secrets.length).toBeGreaterThan(5);
    const hidden = textOf(readings, choice);
    expect(secrets.filter((one) => hidden.includes(one))).toEqual([]);
    const shown = textOf(readings, { ...choice, showsSecrets: true });
    expect(secrets.filter((one) => !shown.includes(one))).toEqual([]);
  });

  it('hides files and variables in a machine configuration, with or without comments', () => {
    const spec = [
      'machine:',
      '  type: worker',
      '  files:',
      '    - path: /a',
      '      content: s3cret-1',
      '  env:',
      '    TS_AUTHKEY: s3cret-2',
      '---',
      'kind: ExtensionServiceConfig',
      'environment:',
      '  - SETUP=s3cret-3',
    ];
    const choice = { type: 'machineconfig', id: 'v1alpha1' };
    for (const text of [spec, spec.slice(0, 7), [...spec, '# s3cret-4']]) {
      const printed = `metadata:\n    type: MachineConfigs.config.talos.dev\nspec: ${JSON.stringify(text.join('\n'))}\n`;
      const readings = { [getReadingRequestKey('resource', choice.type, choice.id)]: reported(yaml(printed)) };
      expect(textOf(readings, choice)).not.toContain('s3cret');
      expect(textOf(readings, choice)).toContain('type: worker');
    }
  });

  it.each([
    ['extensionserviceconfigs', 'files:\n        - content: MONITOR s3cret'],
    ['extensionserviceconfigs', 'environment:\n        - TS_AUTHKEY=s3cret'],
    ['environments', 'variables:\n        - SETUP=s3cret'],
    ['metakeys', 'value: s3cret'],
    ['etcfilespecs', 'contents: s3cret'],
    ['kernelcmdlines', 'cmdline: talos.platform=metal siderolink.api=grpc://a.b?jointoken=s3cret'],
    ['staticpods', 'command:\n        - cloudflared\n        - --token\n        - s3cret'],
    ['staticpods', 'env:\n        - name: A\n          value: s3cret'],
  ])('hides possible secrets in %s, although Talos does not mark them sensitive', (type, spec) => {
    const asked = { type, id: 'x' };
    const own = {
      [getReadingRequestKey('resource', type, 'x')]: reported(yaml(`metadata:\n    id: x\nspec:\n    ${spec}\n`)),
    };
    expect(textOf(own, asked)).not.toContain('s3cret');
    expect(textOf(own, { ...asked, showsSecrets: true })).toContain('s3cret');
  });
});

describe('a table with secrets', () => {
  const table = (columns: readonly string[], cells: readonly string[]) =>
    reported({
      columns: ['NAMESPACE', 'TYPE', 'ID', 'VERSION', ...columns],
      rows: [['runtime', 'T', 'x', '1', ...cells]],
    });

  it('hides columns whose names suggest a secret', () => {
    const readings = {
      [getReadingRequestKey('resourceTable', 'things')]: table(['NAME', 'JOIN TOKEN'], ['open', 's3cret']),
    };
    const text = textOf(readings, { type: 'things' });
    expect(text).toContain('open');
    expect(text).not.toContain('s3cret');
    expect(textOf(readings, { type: 'things', showsSecrets: true })).toContain('s3cret');
    const json = resourcesTab.json?.(tabInput(readings, { choices: choose({ type: 'things' }) }));
    expect(JSON.stringify(json)).not.toContain('s3cret');
  });

  it('hides a cell that looks like a secret', () => {
    const cmdline = 'talos.platform=metal siderolink.api=grpc://a.b?jointoken=s3cret';
    const readings = { [getReadingRequestKey('resourceTable', 'cmdline')]: table(['CMDLINE'], [cmdline]) };
    expect(textOf(readings, { type: 'cmdline' })).not.toContain('s3cret');
    expect(textOf(readings, { type: 'cmdline' })).toContain('secrets are hidden');
    expect(textOf(readings, { type: 'cmdline', showsSecrets: true })).toContain('s3cret');
  });

  it('hides META values under every alias of the type', () => {
    for (const type of ['meta', 'mk', 'metakeys.runtime.talos.dev']) {
      const readings = { [getReadingRequestKey('resourceTable', type)]: table(['VALUE'], ['s3cret']) };
      expect(textOf(readings, { type })).not.toContain('s3cret');
    }
  });

  it('hides all columns of a type that Talos calls sensitive', () => {
    const type = {
      name: 'things',
      title: 'Thing',
      aliases: [],
      namespace: 'n',
      isSensitive: true,
      columns: [],
    };
    const readings = {
      [getReadingRequestKey('resourceTypes')]: reported([type]),
      [getReadingRequestKey('resourceTable', 'things')]: table(['NAME'], ['s3cret']),
    };
    expect(textOf(readings, { type: 'things' })).not.toContain('s3cret');
  });
});

describe('a resource watch', () => {
  const piece = (event: string, id: string, spec: unknown) =>
    `${JSON.stringify({ event, metadata: { id, version: 2, updated: '2026-11-23T05:00:00Z' }, spec }, null, 4)}\n`;
  const watched = (stdout: string): Readings => ({
    [getReadingRequestKey('resourceWatch', 'things')]: reported(
      partValue({ reading: 'resourceWatch', args: ['things'] }, stdout),
    ),
  });
  const choice = { type: 'things', isWatched: true };

  it('lists changes, and marks the changed resources', () => {
    const stdout = piece('created', 'a', { on: true }) + piece('updated', 'a', { on: false });
    expect(textOf(watched(stdout), choice)).toMatchInlineSnapshot(`
      "things: 1, watched
      ## Changes, newest first
      TIME | EVENT | ID | CHANGE
      11-23 05:00:00 | ▲ updated | a | on: true → false   [warning]
      ## Current state
      ID | VERSION | CHANGE | SPEC
      a | 2 | ▲ updated | on: false   [warning]"
    `);
  });

  it('hides variables, files and addresses with a token', () => {
    const spec = {
      environment: ['TS_AUTHKEY=s3cret'],
      files: [{ content: 's3cret' }],
      cmdline: 'siderolink.api=grpc://a.b?jointoken=s3cret',
      args: ['--join-token=s3cret'],
      command: ['cloudflared', '--token', 's3cret'],
    };
    const sheet = sheetOf('resources', watched(piece('created', 'a', spec)), { choices: choose(choice) });
    const details = sheet.sections.flatMap(({ rows }) => rows.flatMap((row) => row.details?.() ?? []));
    expect(`${sheetText(sheet)}${JSON.stringify(details)}`).not.toContain('s3cret');
  });

  it('hides secrets in changes and fields', () => {
    const stdout = piece('created', 'a', { token: 's3cret-1' }) + piece('updated', 'a', { token: 's3cret-2' });
    const sheet = sheetOf('resources', watched(stdout), { choices: choose(choice) });
    const details = sheet.sections.flatMap(({ rows }) => rows.flatMap((row) => row.details?.() ?? []));
    expect(`${sheetText(sheet)}${JSON.stringify(details)}`).not.toContain('s3cret');
    expect(textOf(watched(stdout), { ...choice, showsSecrets: true })).toContain('s3cret-1 → s3cret-2');
  });
});

describe('a resource request', () => {
  const commands = (choice: Partial<Choice>) =>
    resourcesTab.readings(choose(choice), null).map((part) => getReadingCommand(part).join(' '));

  it('passes the type and ID to talosctl get, rejecting flag-like or invalid names', () => {
    expect(commands({})).toEqual(['get rd -o json']);
    expect(commands({ type: 'members.cluster.talos.dev' })).toEqual(['get members.cluster.talos.dev']);
    expect(commands({ type: 'a.b', id: 'eth0/10.0.0.1/24' })).toEqual(['get a.b eth0/10.0.0.1/24 -o yaml']);
    expect(commands({ type: 'a.b', isWatched: true })).toEqual(['get a.b -o json --watch', 'get rd -o json']);
    for (const bad of ['-n', '--nodes=x', 'a\nb', '']) {
      expect(commands({ type: bad })).toEqual([]);
      expect(commands({ type: 'a.b', id: bad })).toEqual([]);
      expect(textOf({}, { type: bad })).toContain('this is not a valid name');
    }
  });

  it('has its result discarded if it may contain secrets', () => {
    const forgets = (choice: Partial<Choice>): boolean =>
      typeof resourcesTab.shouldDiscard === 'function' && resourcesTab.shouldDiscard(choose(choice));
    expect(forgets({})).toBe(false);
    expect(forgets({ type: 'members.cluster.talos.dev' })).toBe(false);
    expect(forgets({ type: 'uniquemachinetokens.runtime.talos.dev' })).toBe(true);
    expect(forgets({ type: 'members.cluster.talos.dev', id: 'a' })).toBe(true);
    expect(forgets({ type: 'members.cluster.talos.dev', isWatched: true })).toBe(true);
  });
});

describe('a Secret in a manifest, which Talos does not mark as sensitive', () => {
  const value = 'czNjcmV0';
  describe.each([
    ['manifests', 'Manifests', [{ kind: 'Secret', data: { dsn: value }, stringData: { 'token-secret': value } }]],
    [
      'emc',
      'ExtraManifestsConfigs',
      { extraManifests: [{ inlineManifest: `kind: Secret\ndata:\n  dsn: ${value}\n` }] },
    ],
  ])('in %s', (type, title, spec) => {
    const resource = { metadata: { type: `${title}.kubernetes.talos.dev`, id: 'a', version: 1 }, spec };
    const event = `${JSON.stringify({ event: 'created', ...resource }, null, 4)}\n`;
    const readings = {
      [getReadingRequestKey('resource', type, 'a')]: reported(yaml(stringify(resource))),
      [getReadingRequestKey('resourceWatch', type)]: reported(
        partValue({ reading: 'resourceWatch', args: [type] }, event),
      ),
    };

    it.each([false, true])('is in the YAML, the watch and the JSON only if revealed: %s', (showsSecrets) => {
      const one = { type, id: 'a', showsSecrets };
      const texts = [
        textOf(readings, one),
        textOf(readings, { type, isWatched: true, showsSecrets }),
        JSON.stringify(resourcesTab.json?.(tabInput(readings, { choices: choose(one) }))),
      ];
      expect(texts.map((text) => text.includes(value))).toEqual(texts.map(() => showsSecrets));
    });
  });
});
