import { describe, expect, it } from 'vitest';
import { parseServices } from '../../../source/talosctl/parsers.ts';
import { tabReadings } from '../../../source/talosctl/readings/tabs.ts';
import { readRecordings, recordedValues, recordedVersions } from '../../helpers/recordings.ts';

/** As users have reported it (siderolabs/talos, issue 4665): Go's tabwriter sets its columns again after the message. */
const broken = `NODE      SERVICE      STATE     HEALTH   LAST CHANGE   LAST EVENT
talos03   apid         Running   OK       2m29s ago     Health check successful
talos03   kubelet      Failed    ?        2m35s ago     Condition failed: 1 error occurred:
          * resource HostnameStatuses.net.talos.dev(network/hostname@undefined) doesn't exist


talos03   machined   Running   ?    2m49s ago   Service started as goroutine
talos03   udevd      Running   OK   2m41s ago   Health check successful
talos04   apid       Running   OK   2m41s ago   Health check successful
`;

it('joins a multi-line message without losing the services and nodes after it', () => {
  const { values, garbage } = parseServices(broken, ['talos03', 'talos04'], () => true, 1_000_000);
  const reported = values.get('talos03')?.map(({ id, state, health, message }) => [id, state, health, message]);
  expect(reported).toEqual([
    ['apid', 'Running', 'OK', 'Health check successful'],
    [
      'kubelet',
      'Failed',
      '?',
      "Condition failed: 1 error occurred: * resource HostnameStatuses.net.talos.dev(network/hostname@undefined) doesn't exist",
    ],
    ['machined', 'Running', '?', 'Service started as goroutine'],
    ['udevd', 'Running', 'OK', 'Health check successful'],
  ]);
  expect(values.get('talos04')).toMatchObject([{ id: 'apid', changedAt: 1_000_000 - 161_000 }]);
  expect(garbage).toBe(false);
});

it('drops only the node whose line is truncated', () => {
  const cut = broken.slice(0, broken.indexOf('talos04') + 12);
  const { values } = parseServices(cut, ['talos03', 'talos04'], () => true, 1_000_000);
  expect([...values.keys()]).toEqual(['talos03']);
});

it('ignores the "Fail" that Talos 1.8.3 reports for a service without a health check', () => {
  const listed = `NODE        SERVICE      STATE     HEALTH   LAST CHANGE   LAST EVENT
worker-01   ext-iscsid   Running   Fail     20h0m0s ago   Started task ext-iscsid (PID 1834) for container ext-iscsid
worker-01   kubelet      Running   Fail     20h0m0s ago   Started task kubelet (PID 1901) for container kubelet
`;
  const reported = parseServices(listed, ['worker-01'], () => true, 1_000_000).values.get('worker-01');
  expect(reported?.map(({ id, health }) => [id, health])).toEqual([
    ['ext-iscsid', '?'],
    // Its check has failed since the start: there is no event of it.
    ['kubelet', 'Fail'],
  ]);
});

const node = '192.168.1.101';
const now = Date.parse('2026-11-23T05:00:00Z');
const { parse, command } = tabReadings.serviceEvents.reader(['etcd']);

describe.each(recordedVersions())('events of a service by talosctl %s', (version) => {
  it('are read as recorded, the newest first', () => {
    expect(command).toEqual(['service', 'etcd']);
    const recording = readRecordings(version, 'healthy').find(({ argv }) => argv.join(' ').startsWith('service etcd'));
    const events = parse(recording?.stdout ?? '', [node], () => true, now).values.get(node) ?? [];
    expect(events).toHaveLength(6);
    expect(events[0]).toEqual({
      state: 'Running',
      message: 'Health check successful',
      at: now - recordedValues(version).etcdAgeSeconds * 1000,
    });
    expect(events[4]?.message).toBe('Waiting for service "cri" to be "up", time sync, network, etcd spec');
  });
});

describe('the output of talosctl service', () => {
  it('gives no value if it is empty, garbage or truncated', () => {
    expect(parse('', [node], () => true, now).values.size).toBe(0);
    expect(parse('garbage\n', [node], () => true, now)).toMatchObject({ garbage: true });
    expect(parse('EVENTS   ', [node], () => false, now).values.size).toBe(0);
  });

  it('is sanitized, and lines that are not events are skipped', () => {
    const stdout =
      'NODE  n\nEVENTS   [Failed]: bad \x1b[31mred (with) brackets (3s ago)\nmore of it\n         [Waiting]: no age\n';
    expect(parse(stdout, [node], () => true, now).values.get(node)).toEqual([
      { state: 'Failed', message: 'bad red (with) brackets', at: now - 3000 },
      { state: 'Waiting', message: 'no age', at: null },
    ]);
  });
});
