import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { doctorReadings, parseConfigDates, parseLogLines } from '../../source/talosctl/readings/doctor.ts';
import { readRecordings } from '../helpers/recordings.ts';

const node = '192.168.1.101';

/** What talosctl 1.13.3 printed of simulated machines that were given these resources. */
function readFrom(reading: keyof typeof doctorReadings): unknown {
  const { command, parse } = doctorReadings[reading].reader([]);
  const file = join(import.meta.dirname, '../fixtures/doctor', `get-${command[1]}-n-${node}-o-json.json`);
  const { stdout } = JSON.parse(readFileSync(file, 'utf8')) as { readonly stdout: string };
  return parse(stdout, [node], () => true, 0).values.get(node);
}

describe('the doctor reads', () => {
  it('the peers of KubeSpan', () => {
    expect(readFrom('kubeSpanPeers')).toEqual([
      { name: 'intel', state: 'up', handshakeAt: Date.parse('2026-12-21T07:57:41Z') },
      { name: 'm1mac', state: 'down', handshakeAt: Date.parse('2026-12-21T06:57:41Z') },
    ]);
  });

  it('the processes that Talos killed to free memory', () => {
    expect(readFrom('memoryActions')).toEqual([
      { at: Date.parse('2026-12-21T08:17:36Z'), processes: ['/usr/bin/java -jar app.jar'] },
    ]);
  });

  it('the configured links and virtual IPs', () => {
    expect(readFrom('wantedLinks')).toEqual([{ name: 'eth0', isPhysical: true, layer: 'configuration' }]);
    expect(readFrom('sharedAddresses')).toEqual([{ address: '192.168.1.100', link: 'enp1s0' }]);
  });

  it('whether each feature of a card is on', () => {
    expect(readFrom('linkFeatures')).toEqual([
      { link: 'enp5s0', features: { 'tx-checksum-ipv4': false, 'tx-checksum-ip-generic': false, highdma: true } },
    ]);
  });

  it('the default of the firewall, and its rules that name ports', () => {
    expect(readFrom('firewallRules')).toEqual([
      'drop by default',
      'accept tcp 50000 from 192.168.1.0/24',
      'accept udp 4789 from 192.168.1.0/24',
    ]);
  });

  it('the cluster endpoint, without the machine config', () => {
    expect(readFrom('clusterEndpoint')).toBe('192.168.1.100:6443');
  });

  it('only the update times of the machine configurations', () => {
    const { command } = doctorReadings.configurationAt.reader([]);
    expect(command.at(-1)).toBe('jsonpath={.node}{.metadata.updated}');
    const stdout = '192.168.1.101\n"2026-12-21T12:16:03Z"\n192.168.1.102\n"2026-12-21T12:16:04Z"\n';
    const { values, garbage } = parseConfigDates(stdout, [node, '192.168.1.102'], () => true, 0);
    expect(garbage).toBe(false);
    expect([...values.values()]).toEqual([1797855363000, 1797855364000]);
  });

  it('the last lines of a log, by node', () => {
    const log = readRecordings('v1.13.3', 'real-healthy').find(
      ({ argv }) => argv[0] === 'logs' && argv[1] === 'kubelet',
    );
    const nodes = ['10.77.0.11', '10.77.0.12', '10.77.0.13', '10.77.0.14'];
    const { values, garbage } = parseLogLines(log?.stdout ?? '', nodes, () => true, 0);
    expect(garbage).toBe(false);
    expect(nodes.map((one) => values.get(one)?.length)).toEqual([10, 10, 10, 10]);
  });
});
