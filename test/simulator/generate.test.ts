import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';
import { describe, expect, it } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { type Recording, readRecordings } from '../helpers/recordings.ts';
import { simulate } from '../helpers/simulate.ts';

const generated = join(import.meta.dirname, '..', 'fixtures', 'generated', 'v1.13.3');

/** What talosctl 1.13.3 wrote, with a word for each secret. */
const recordedFile = (name: string) => readFileSync(join(generated, name), 'utf8');

const masked = (text: string) =>
  text.replaceAll(/FAKE-SECRET-[\w-]+|RkFLRS1TRUNSRVQt[\w+/=]+/g, 'SECRET').replaceAll(`${process.cwd()}/`, '');

/** A folder after `gen secrets`, and what it is run in. */
async function folder(...commands: readonly string[]) {
  const files = new Map<string, string>([
    ['bad.yaml', 'machine:\n    nosuch: 1\n'],
    ['tab.yaml', 'version: v1alpha1\n\tdebug: false\n'],
    ...['ryzen', 'intel', 'm1mac'].flatMap((host): [string, string][] => [
      [`host-${host}.yaml`, `apiVersion: v1alpha1\nkind: HostnameConfig\nauto: "off"\nhostname: ${host}\n`],
      [`disk-${host}.yaml`, 'machine:\n  install:\n    disk: /dev/sda\n'],
    ]),
  ]);
  for (const command of ['gen secrets -o secrets.yaml', ...commands]) {
    const { exitCode, stderr } = await simulate(command, { files });
    expect([command, exitCode, stderr.includes('error')]).toEqual([command, 0, false]);
  }
  return files;
}

const configuration = 'gen config homelab https://127.0.0.21:6443 --with-secrets secrets.yaml';

describe('the simulated talosctl', () => {
  const recordings = [
    ...readRecordings('v1.13.3', 'generate'),
    ...readRecordings('v1.13.3', 'deploy').filter(({ argv }) => argv[0] === 'validate'),
  ];

  it.each(recordings.map((recording): [string, Recording] => [recording.argv.join(' '), recording]))(
    'matches the recorded output of %s',
    async (command, recording) => {
      // The files of a folder in which this was not run yet, but what comes before it.
      const isFirst = recording.argv[0] === 'gen' && !command.includes('--force') && !command.startsWith('gen secrets');
      const files = await folder(...(isFirst ? [] : [configuration]));
      for (const [name, text] of [...files]) files.set(name.replace(`${process.cwd()}/`, ''), text);
      const { exitCode, stdout, stderr } = await simulate(command, { files });
      expect({ exitCode, stdout, stderr: masked(stderr) }).toEqual({
        exitCode: recording.exitCode,
        stdout: recording.stdout,
        stderr: recording.stderr,
      });
    },
  );

  it.each(['controlplane.yaml', 'worker.yaml', 'secrets.yaml', 'talosconfig'])(
    'generates the same %s as the real talosctl',
    async (name) => {
      const files = await folder(`${configuration} --install-disk /dev/nvme0n1 -o full`);
      const text = files.get(`full/${name}`) ?? files.get(name) ?? '';
      const documentsOf = (yaml: string) => [parseAllDocuments(yaml)].flat().map((one): unknown => one.toJS());
      expect(documentsOf(masked(text))).toEqual(documentsOf(recordedFile(name)));
    },
  );

  it('reports an unknown document kind with the real error message', async () => {
    const text = 'machine: {type: worker}\n---\napiVersion: v1alpha1\nkind: HostnameConfigg\n';
    const { stderr } = await simulate('validate -m metal -c a.yaml', { files: new Map([['a.yaml', text]]) });
    const [recorded] = readRecordings('v1.13.3', 'validate').filter((one) => one.stderr.includes('HostnameConfigg'));
    expect(stderr.replace(/line \d+/, '')).toBe(recorded?.stderr.replace(/line \d+/, ''));
  });

  it('merges patch fields by name and documents by kind, and appends lists', async () => {
    const files = await folder();
    files.set(
      'all.yaml',
      [
        'machine:',
        '  certSANs: [10.0.0.9]',
        '  nodeLabels: {node.kubernetes.io/exclude-from-external-load-balancers: {$patch: delete}}',
        '  network: {interfaces: [{interface: eth0, dhcp: true}]}',
        'cluster: {network: {podSubnets: [10.9.0.0/16]}}',
      ].join('\n'),
    );
    files.set(
      'node.yaml',
      [
        'machine: {certSANs: [10.0.0.8], network: {interfaces: [{interface: eth0, mtu: 9000}]}}',
        '---',
        'apiVersion: v1alpha1',
        'kind: HostnameConfig',
        'auto: "off"',
        'hostname: intel',
      ].join('\n'),
    );
    const patches = '--config-patch @all.yaml --config-patch-control-plane @node.yaml';
    const words = 'homelab https://127.0.0.21:6443';
    const options = `--with-secrets secrets.yaml ${patches} -t controlplane -o out.yaml`;
    await simulate(`gen config ${options} -- ${words}`, { files });
    const [main, hostname] = [parseAllDocuments(files.get('out.yaml') ?? '')].flat().map((one) => one.toJS());
    expect(main).toMatchObject({
      machine: {
        certSANs: ['10.0.0.9', '10.0.0.8'],
        nodeLabels: {},
        network: { interfaces: [{ interface: 'eth0', dhcp: true, mtu: 9000 }] },
      },
      cluster: { network: { podSubnets: ['10.9.0.0/16'] } },
    });
    expect(hostname).toMatchObject({ auto: 'off', hostname: 'intel' });
    expect(await simulate('validate -m metal -c out.yaml', { files })).toMatchObject({ exitCode: 0 });
  });
});
