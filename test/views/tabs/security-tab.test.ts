import { describe, expect, it } from 'vitest';
import { buildTabTextOutput } from '../../../source/commands/tabs/output.ts';
import type { ClusterState } from '../../../source/state/cluster.ts';
import {
  getReadingCommand,
  getReadingRequestKey,
  type ReadingRequest,
  readingRequest,
} from '../../../source/views/tabs/reading-requests.ts';
import { securityTab } from '../../../source/views/tabs/security-tab.ts';
import { initialTabChoices } from '../../../source/views/tabs/tab.ts';
import { clusterOf } from '../../helpers/cluster.ts';
import { homelabNode, readAt } from '../../helpers/nodes.ts';
import { recordedVersions } from '../../helpers/recordings.ts';
import {
  notTold,
  partValue,
  type Readings,
  recordedReadings,
  reported,
  ryzen,
  sheetOf,
  sheetText,
  tabInput,
} from '../../helpers/tabs.tsx';

const onTalos = (talosVersion: string, changes: Partial<ClusterState> = {}): ClusterState =>
  clusterOf([homelabNode('ryzen', { version: { talosVersion, architecture: 'amd64', platform: 'metal' } })], changes);

type Listed = readonly [id: string, spec: object];

/** What `get` prints of such resources. */
const resources = (...list: readonly Listed[]): string =>
  list
    .map(([id, spec]) => `${JSON.stringify({ metadata: { id, version: 1 }, node: ryzen, spec }, null, 4)}\n`)
    .join('');

const read = (part: ReadingRequest, stdout: string): Readings => ({
  [getReadingRequestKey(part.reading)]: reported(partValue(part, stdout)),
});
const stateOf = (spec: object): Readings =>
  read(readingRequest('securityState'), resources(['securitystate', { secureBoot: false, ...spec }]));

/** The line of this name, as "glyph and words [tone]". */
function lineOf(what: string, readings: Readings, state: ClusterState = onTalos('v1.13.1')): string {
  const rows = sheetOf('security', readings, { state }).sections.flatMap((section) => section.rows);
  const row = rows.find(({ cells }) => cells[0] === what);
  return row === undefined ? 'none' : `${row.cells[1]}${row.tone ? ` [${row.tone}]` : ''}`;
}

function detailsOf(what: string, readings: Readings, state: ClusterState = onTalos('v1.13.1')): string {
  const rows = sheetOf('security', readings, { state }).sections.flatMap((section) => section.rows);
  const details = rows.find(({ cells }) => cells[0] === what)?.details?.() ?? [];
  return details.map(({ label, text }) => `${label ?? ''}: ${text}`).join('\n');
}

describe.each(recordedVersions())('the security tab with talosctl %s', (version) => {
  it('shows each line with its data source', () => {
    const state = onTalos(version);
    const readings = recordedReadings(version, 'security', { state });
    expect(sheetText(sheetOf('security', readings, { state }))).toMatchSnapshot();
  });
});

describe('the boot security state', () => {
  it('treats an omitted field as false, or as not reported if Talos is too old to have it', () => {
    expect(lineOf('kernel modules', stateOf({}), onTalos('v1.12.0'))).toBe(
      '▲ unsigned ones can be loaded too [warning]',
    );
    expect(lineOf('kernel modules', stateOf({}), onTalos('v1.11.6'))).toBe(
      '– not reported by Talos v1.11.6; new in 1.12 [dim]',
    );
    expect(lineOf('booted from', stateOf({}), onTalos('v1.10.0'))).toBe('a separate kernel, through GRUB');
    expect(lineOf('booted from', stateOf({}), onTalos('v1.9.5'))).toContain('new in 1.10');
    expect(lineOf('SELinux', stateOf({}), onTalos('v1.10.0'))).toBe('disabled');
    expect(lineOf('FIPS 140-3', stateOf({}), onTalos('v1.10.0'))).toContain('new in 1.11');
    expect(lineOf('FIPS 140-3', stateOf({}), onTalos('main'))).toBe('– unknown [dim]');
  });

  it('shows every reported field regardless of the Talos version', () => {
    const all = {
      secureBoot: true,
      bootedWithUKI: true,
      moduleSignatureEnforced: true,
      selinuxState: 'enabled, enforcing',
      fipsState: 'enabled, strict',
      pcrSigningKeyFingerprint: 'AB:CD',
      ukiSigningKeyFingerprint: 'EF:01\u001b[31m',
    };
    const old = onTalos('v1.6.4');
    expect(lineOf('secure boot', stateOf(all), old)).toBe('✔ on [passed]');
    expect(lineOf('booted from', stateOf(all), old)).toBe('a UKI, through systemd-boot');
    expect(lineOf('kernel modules', stateOf(all), old)).toBe('✔ only signed ones are loaded [passed]');
    expect(lineOf('SELinux', stateOf(all), old)).toBe('✔ enabled, enforcing [passed]');
    expect(lineOf('SELinux', stateOf({ selinuxState: 'enabled, permissive' }))).toBe('enabled, permissive');
    expect(lineOf('FIPS 140-3', stateOf(all), old)).toBe('✔ enabled, strict [passed]');
    expect(lineOf('PCR signing key', stateOf(all), old)).toBe('AB:CD');
    expect(lineOf('UKI signing key', stateOf(all), old)).toMatch(/^EF:01[^\u001b]*$/);
    expect(lineOf('UKI signing key', stateOf({}))).toBe('none');
  });

  it('shows “not allowed” and no values when access is denied', () => {
    const denied = { [getReadingRequestKey('securityState')]: notTold('permission', 'not authorized') };
    expect(lineOf('security state', denied)).toBe('– not allowed: not authorized [dim]');
    expect(lineOf('secure boot', denied)).toBe('none');
    expect(sheetOf('security', denied).summary).toBe('as os:admin');
  });
});

describe('kernel arguments', () => {
  const cmdline = (text: string): Readings =>
    read(readingRequest('kernelProtection'), resources(['cmdline', { cmdline: text }]));

  it('are flagged if they weaken security, with the last duplicate taking effect', () => {
    const weak = cmdline('pti=on mitigations=off nokaslr module.sig_enforce=0 module.sig_enforce=1');
    expect(lineOf('kernel arguments', weak)).toBe('▲ mitigations=off nokaslr [warning]');
    expect(detailsOf('kernel arguments', weak)).toContain(
      'mitigations=off: the kernel does not mitigate processor flaws',
    );
    expect(sheetOf('security', weak).notes.map(({ text }) => text)).toEqual([
      '▲ kernel arguments: mitigations=off nokaslr',
    ]);
    expect(lineOf('kernel arguments', cmdline('lockdown=confidentiality pti=on'))).toBe(
      '✔ none that weaken security, lockdown=confidentiality [passed]',
    );
  });

  it('are not stored verbatim, as they may contain a token', () => {
    const readings = cmdline('siderolink.api=grpc://a.b?jointoken=s3cret lockdown=s3cret toString constructor');
    expect(JSON.stringify(readings)).not.toContain('s3cret');
    expect(lineOf('kernel arguments', readings)).toContain('none that weaken security');
  });

  it('are read from /proc/cmdline before Talos 1.11, which requires os:admin', () => {
    const state = onTalos('v1.10.9');
    const commands = (node: ClusterState) =>
      securityTab
        .readings(initialTabChoices, node.nodes.byId[ryzen] ?? null)
        .map((part) => getReadingCommand(part).join(' '));
    expect(commands(state)).toContain('read /proc/cmdline');
    expect(commands(onTalos('v1.11.0'))).toContain('get cmdline -o json');
    expect(lineOf('kernel arguments', read(readingRequest('kernelProtectionFile'), 'nopti\n'), state)).toContain(
      '▲ nopti',
    );
    const denied = { [getReadingRequestKey('kernelProtectionFile')]: notTold('permission', 'not authorized') };
    expect(lineOf('kernel arguments', denied, state)).toBe('– not allowed: not authorized [dim]');
  });
});

describe('disk encryption', () => {
  const volume = (spec: object) => ({ type: 'partition', phase: 'ready', ...spec });
  const volumes = (...list: readonly Listed[]): Readings => read(readingRequest('encryption'), resources(...list));

  it('is shown per volume, STATE first, omitting volumes that are never encrypted', () => {
    const readings = volumes(
      ['EFI', volume({})],
      ['/var/log', { type: 'directory', phase: 'ready' }],
      ['u-data', volume({ phase: 'waiting' })],
      ['EPHEMERAL', volume({})],
      ['STATE', volume({ encryptionProvider: 'luks2', configuredEncryptionKeys: ['tpm', 'nodeID'] })],
      ['META', volume({})],
    );
    const section = sheetOf('security', readings).sections.find(({ key }) => key === 'encryption');
    expect(section?.rows.map(({ cells }) => cells.slice(0, 2))).toEqual([
      ['STATE', '✔ encrypted: luks2, tpm, nodeID'],
      ['EPHEMERAL', 'not encrypted'],
      ['u-data', '– unknown, because the volume is not ready'],
    ]);
    expect(detailsOf('STATE', readings)).toContain('nodeID: derived from the machine’s UUID');
    expect(detailsOf('EPHEMERAL', readings)).toContain('encrypts only empty volumes');
    expect(sheetOf('security', readings).summary).toContain('1 of 3 volumes encrypted');
    expect(sheetOf('security', readings).notes).toEqual([]);
  });

  it('warns of a key that could not be added', () => {
    const failed = { encryptionProvider: 'luks2', encryptionFailedSyncs: ['error updating slot 1'] };
    const readings = volumes(['STATE', volume(failed)]);
    expect(lineOf('STATE', readings)).toMatch(/^▲ encrypted: luks2; a key could not be added/);
    expect(detailsOf('STATE', readings)).toContain('key: error updating slot 1');
  });

  it('is read from the mounts before Talos 1.8', () => {
    const mount = { source: '/dev/dm-1', target: '/var', filesystemType: 'xfs', options: [] };
    const readings = read(
      readingRequest('mountEncryption'),
      resources(
        ['EPHEMERAL', { ...mount, encrypted: true, encryptionProviders: ['luks2'] }],
        ['STATE', { ...mount, encrypted: false }],
      ),
    );
    expect(lineOf('EPHEMERAL', readings, onTalos('v1.6.4'))).toBe('✔ encrypted: luks2 [passed]');
    expect(lineOf('STATE', readings, onTalos('v1.6.4'))).toBe('not encrypted');
  });
});

describe('access', () => {
  const day = 86_400_000;
  const certificate = (notAfter: number | null): string =>
    lineOf('client certificate', {}, onTalos('v1.13.1', { certificateNotAfter: notAfter }));

  it('shows when the client certificate expires, and how to renew it', () => {
    expect(certificate(readAt + 300 * day)).toMatch(/^✔ valid until 20\d\d-\d\d-\d\d \d\d:\d\d UTC \[passed\]$/);
    expect(certificate(readAt + 12.5 * day)).toMatch(/^▲ expires in 12 days: valid until .* \[warning\]$/);
    expect(certificate(readAt - day)).toMatch(/^✖ expired on .* \[blocked\]$/);
    expect(certificate(null)).toBe('– expiry unknown [dim]');
    expect(detailsOf('client certificate', {})).toContain(
      `as os:admin: talosctl config new --roles os:admin --crt-ttl 8760h NEW-TALOSCONFIG -n ${ryzen}`,
    );
    const expired = onTalos('v1.13.1', { certificateNotAfter: readAt - day });
    expect(detailsOf('client certificate', {}, expired)).toContain('talos-tui talosconfig');
  });

  it('reports a missing client certificate, and shows the role as unknown', () => {
    const without = onTalos('v1.13.1', { roles: null, certificateNotAfter: null });
    expect(lineOf('connection', {}, without)).toBe('– no readable client certificate in the talosconfig [dim]');
    expect(lineOf('role', {}, without)).toBe('– unknown [dim]');
    expect(lineOf('a reboot', {}, without)).toBe('?');
    expect(lineOf('role', {}, onTalos('v1.13.1', { roles: [] }))).toContain('▲ none');
  });

  it('explains why node certificates are not read, and how to check their expiry', () => {
    expect(lineOf('node’s certificates', {})).toBe('– not read, because the private keys are stored with them [dim]');
    expect(detailsOf('node’s certificates', {})).toContain(
      `openssl s_client -connect ${ryzen}:50000 </dev/null | openssl x509 -noout -enddate`,
    );
  });
});

describe('the role permissions table', () => {
  it('marks the current role, and excludes actions that a read-only context forbids', () => {
    const reader = onTalos('v1.13.1', { roles: ['os:reader'] });
    const section = sheetOf('security', {}, { state: reader }).sections.at(-1);
    expect(section?.columns.map(({ title }) => title)).toContain('OS:READER (YOU)');
    expect(lineOf('a reboot', {}, reader)).toBe('– [dim]');
    expect(detailsOf('a reboot', {}, reader)).toContain('needs: os:operator or os:admin');
    expect(lineOf('a support bundle', {}, reader)).toBe('✔');
    const readOnly = onTalos('v1.13.1', { readOnly: true });
    expect(lineOf('a reboot', {}, readOnly)).toBe('– [dim]');
    expect(detailsOf('a reboot', {}, readOnly)).toContain('this context is read-only');
    expect(lineOf('the kubeconfig', {}, readOnly)).toBe('✔');
  });
});

describe('non-interactive output', () => {
  it('has the reported values in JSON, and null for unknown ones', () => {
    const input = tabInput({ ...stateOf({}) }, { state: onTalos('v1.10.0') });
    expect(securityTab.json?.(input)).toMatchObject({
      talosconfig: { roles: ['os:admin'], may: { reboot: true } },
      securityState: { secureBoot: false, bootedWithUki: false, fips: null },
      kernelArguments: null,
      volumes: null,
    });
  });

  it('prints rows common to all nodes only once', () => {
    const nodes = [homelabNode('ryzen'), homelabNode('intel')];
    const cluster = clusterOf(nodes);
    const { text } = buildTabTextOutput(
      nodes.map((node) => ({ node, state: { address: node.address, readings: stateOf({}) } })),
      { tab: 'security', definition: securityTab, section: null, choices: initialTabChoices, nodes: [] },
      cluster,
      readAt,
    );
    expect(text.match(/^role +os:admin/gm)).toHaveLength(1);
    expect(text.match(/^a reboot/gm)).toHaveLength(1);
    expect(text.match(/^(ryzen|intel) +secure boot +off/gm)).toHaveLength(2);
  });
});
