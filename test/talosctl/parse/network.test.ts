import { describe, expect, it } from 'vitest';
import { parseDeviceCounters, readLinks, readRoutes, readTimeServers } from '../../../source/talosctl/parse/network.ts';
import { createResourceParser, parseConnections } from '../../../source/talosctl/parsers.ts';
import { readRecordings, recordedVersions } from '../../helpers/recordings.ts';

const node = '192.168.1.101';

const connectionsOf = (stdout: string) => parseConnections(stdout, [node], () => true, 0);

describe.each(recordedVersions())('netstat of talosctl %s', (version) => {
  it('is read as recorded', () => {
    const recording = readRecordings(version, 'healthy').find(({ argv }) => argv[0] === 'netstat');
    const { values, garbage } = connectionsOf(recording?.stdout ?? '');
    expect(garbage).toBe(false);
    expect(values.get(node)).toEqual([
      {
        protocol: 'tcp',
        receiveQueue: 0,
        sendQueue: 0,
        local: { address: node, port: 50_000 },
        remote: { address: '0.0.0.0', port: null },
        state: 'LISTEN',
        program: null,
      },
      expect.objectContaining({ remote: { address: node, port: 41_022 }, state: 'ESTABLISHED' }),
    ]);
  });
});

describe('netstat', () => {
  const header = 'NODE   Proto   Recv-Q   Send-Q   Local Address   Foreign Address   State    PID/Program name\n';

  it('parses programs, IPv6 addresses and sockets without a state', () => {
    const { values } = connectionsOf(
      `${header}x      tcp6    0        0        :::6443         :::*              LISTEN   3018/kube api\nx      udp     0        12       0.0.0.0:68      0.0.0.0:*                  -\n`,
    );
    expect(values.get(node)).toMatchObject([
      { local: { address: '::', port: 6443 }, program: { pid: 3018, name: 'kube api' } },
      { sendQueue: 12, state: null, program: null },
    ]);
  });

  it('returns an empty list for a bare header, and no value for garbage', () => {
    expect(connectionsOf(header).values.get(node)).toEqual([]);
    const { values, garbage } = connectionsOf(`${header}x      \u001b[2Jtcp   no     0        a   b\n`);
    expect(garbage).toBe(true);
    expect(values.get(node)).toBeUndefined();
  });
});

const resource = (spec: unknown) => JSON.stringify({ node, metadata: { id: 'an\u001b[31m id', version: 1 }, spec });

describe('parsing network resources', () => {
  it('returns null for missing link fields, and sanitizes the name', () => {
    const read = createResourceParser(readLinks, 'null-when-none');
    const [link] =
      read(resource({ speedMbit: 4_294_967_295, hardwareAddr: '' }), [node], () => true, 0).values.get(node) ?? [];
    expect(link).toMatchObject({
      speedMegabits: null,
      duplex: null,
      mac: null,
      masterIndex: null,
      hasCarrier: null,
    });
    expect(link?.name).not.toContain('\u001b');
  });

  it('recognizes IPv4 and IPv6 default routes', () => {
    const read = createResourceParser(readRoutes, 'null-when-none');
    for (const dst of ['', '0.0.0.0/0', '::/0', null]) {
      const [route] = read(resource({ dst, table: 7 }), [node], () => true, 0).values.get(node) ?? [];
      expect(route).toMatchObject({ destination: null, table: '7' });
    }
  });

  it('collects time servers from all resources', () => {
    const read = createResourceParser(readTimeServers, 'null-when-none');
    const text = resource({ timeServers: ['a.example', '\u0007b.example'] }) + resource({ timeServers: null });
    expect(read(text, [node], () => true, 0).values.get(node)).toEqual(['a.example', 'b.example']);
  });
});

describe('/proc/net/dev', () => {
  it('is parsed per device, with or without a space after the colon', () => {
    const text =
      'Inter-|   Receive  |  Transmit\n face |bytes packets errs\n    lo: 1 2 3 4 0 0 0 0 5 6 7 8 0 0 0 0\neth0.7:10 2 0 0 0 0 0 0 5 6 0 0 0 0 0 0\n';
    expect(parseDeviceCounters(text)).toEqual([
      {
        device: 'lo',
        received: { bytes: 1, packets: 2, errors: 3, drops: 4 },
        sent: { bytes: 5, packets: 6, errors: 7, drops: 8 },
      },
      expect.objectContaining({ device: 'eth0.7' }),
    ]);
  });

  it('is rejected if it lists no device', () => {
    expect(() => parseDeviceCounters('no such file')).toThrow('no device');
  });
});
