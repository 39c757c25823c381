import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { formatUnboundStep } from '../../../../source/domain/advice/actions.ts';
import type { ReadingValues } from '../../../../source/domain/base/freshness.ts';
import type { EtcdStatus, TalosService } from '../../../../source/domain/cluster/nodes/node.ts';
import { selectDiagnosis } from '../../../../source/state/doctor/select-diagnosis.ts';
import { parseLogLines } from '../../../../source/talosctl/readings/doctor.ts';
import { commandsOf, printedAs } from '../../../helpers/advice.ts';
import { clusterOf, homelabNodes } from '../../../helpers/cluster.ts';
import { addresses, type Case, doctorInput } from '../../../helpers/doctor.ts';
import {
  etcdStatusOf,
  failingContact,
  homelabMembers,
  homelabNode,
  makeNode,
  memberId,
  ok,
  readAt,
} from '../../../helpers/nodes.ts';

type Name = keyof typeof addresses;
const names = ['ryzen', 'intel', 'm1mac'] as const;
const [ryzen, intel, m1mac] = homelabNodes;

function causesOf(wanted: Case) {
  const { cluster, viewState } = doctorInput(wanted);
  return selectDiagnosis(cluster, viewState).groups.map(({ cause }) => cause);
}
const keysOf = (wanted: Case) => causesOf(wanted).map(({ key }) => key);
const each = (read: (name: Name) => Partial<ReadingValues>) =>
  Object.fromEntries(names.map((name) => [name, read(name)]));

const line = (secondsAgo: number, msg: string, fields: object = {}): string =>
  JSON.stringify({ level: 'warn', ts: new Date(readAt - secondsAgo * 1000), msg, ...fields });
const probes = (id: string, host: string): readonly string[] =>
  [15, 10, 5].map((ago) =>
    line(ago, 'prober detected unhealthy status', {
      'remote-peer-id': id,
      error: `dial tcp ${host}:2380: i/o timeout`,
    }),
  );

/** A log of a real machine, as if it had just been written. */
function recordedLog(file: string): readonly string[] {
  const { stdout } = JSON.parse(
    readFileSync(join(import.meta.dirname, '../../../fixtures/talosctl/v1.13.3', file), 'utf8'),
  );
  const [node = ''] = stdout.split(':');
  const lines = parseLogLines(stdout, [node], () => true, 0).values.get(node) ?? [];
  const times = /(?<="ts":")[^"]+/;
  const last = Math.max(...lines.map((one) => Date.parse(times.exec(one)?.[0] ?? '') || 0));
  return lines.map((one) => one.replace(times, (at) => new Date(Date.parse(at) - last + readAt).toISOString()));
}

const failedRead = { status: 'failed', at: readAt, error: { kind: 'other', message: 'x', hint: null } } as const;
const etcd = (state: string, message = ''): readonly TalosService[] => [
  { id: 'etcd', state, health: 'Fail', message, changedAt: readAt - 3_600_000 },
];
const withStatus = (name: Name, status: Partial<EtcdStatus>) =>
  homelabNode(name, { services: etcd('Running'), etcdStatus: { ...etcdStatusOf(name), ...status } });
const leaderless = (name: Name, status: Partial<EtcdStatus> = {}) =>
  withStatus(name, { leaderId: null, errors: ['etcdserver: no leader'], ...status });
const crashing = (name: Name) =>
  homelabNode(name, {
    etcdStatus: failedRead,
    services: etcd(
      'Waiting',
      'Error running Containerd(etcd), going to restart forever: task "etcd" failed: exit code 2',
    ),
  });
const off = (name: Name) => homelabNode(name, {}, { contact: failingContact(3) });

describe('when etcd members cannot reach each other, the doctor', () => {
  const firewall = recordedLog('real-firewall-two-members/etcd-log.json').map((one) =>
    one.replace('10.77.0.11', addresses.ryzen),
  );

  it('names both sides of a firewall, although etcd is healthy', () => {
    expect(causesOf({ read: { intel: { etcdLog: firewall } } })).toMatchObject([
      { text: 'etcd traffic does not get through between intel and ryzen', severity: 'warning' },
    ]);
  });

  it('reports nothing once they reconnect, or only the outage if one is off', () => {
    const etcdLog = [...firewall, line(0, 'peer became active', { 'peer-id': '252902638f78db76' })];
    expect(keysOf({ read: { intel: { etcdLog } } })).toEqual([]);
    const cluster = clusterOf([off('ryzen'), intel, m1mac]);
    expect(keysOf({ cluster, read: { intel: { etcdLog: firewall } } })).toEqual(['contact']);
  });

  it('still reports the firewall if a machine behind it responds only to direct requests', () => {
    const cluster = clusterOf([off('ryzen'), intel, m1mac]);
    const insecureResponses = { [addresses.ryzen]: 'configured' } as const;
    expect(keysOf({ cluster, insecureResponses, read: { intel: { etcdLog: firewall } } })).toContain(
      'etcd:peers:blocked',
    );
  });

  it('advises going back to the old addresses, not a restore, if all addresses changed', () => {
    const cluster = clusterOf(
      names.map((name) => leaderless(name)),
      { etcdMembers: failedRead },
    );
    const read = each((own) => ({
      etcdLog: names.flatMap((name, at) => (name === own ? [] : probes(`b${at}`, `192.0.2.${at}`))),
    }));
    const causes = causesOf({ cluster, read });
    expect(causes[0]?.key).toBe('etcd:peers:moved');
    expect(JSON.stringify(causes)).not.toContain('restore');
  });

  it('does not mistake lost machines for ones with new addresses', () => {
    const cluster = clusterOf([leaderless('ryzen'), leaderless('intel')], { etcdMembers: failedRead });
    const read = each(() => ({ etcdLog: [...probes('b1', '192.0.2.1'), ...probes('b2', '192.0.2.2')] }));
    expect(keysOf({ cluster, read })[0]).toBe('etcd:quorum');
  });

  it("quotes the peers' error on the member whose certificate they reject", () => {
    const cluster = clusterOf([ryzen, intel, leaderless('m1mac')]);
    const error = 'tls: failed to verify certificate: x509: certificate signed by unknown authority';
    const etcdLog = [
      line(3, 'rejected connection on peer endpoint', { 'remote-addr': `${addresses.m1mac}:4312`, error }),
    ];
    expect(causesOf({ cluster, read: { ryzen: { etcdLog } } })).toMatchObject([
      {
        key: 'etcd:peers:certificate',
        node: addresses.m1mac,
        evidence: [{ text: expect.stringContaining(error) }],
      },
    ]);
  });
});

describe('a lost quorum', () => {
  it('needs a restore if the others were wiped, but not if they are off', () => {
    const wiped = (name: Name) => homelabNode(name, { services: etcd('Preparing'), etcdStatus: failedRead });
    const runWith = (other: typeof off) =>
      causesOf({ cluster: clusterOf([leaderless('ryzen'), other('intel'), other('m1mac')]) }).flatMap(
        (finding) => commandsOf(finding) ?? [],
      );
    expect(runWith(wiped).join()).toContain('etcd restore');
    expect(runWith(off)).toEqual([]);
  });

  it("is counted from the vote requests in a member's log, and not blamed on a slow disk", () => {
    const log = recordedLog('real-no-quorum/logs-etcd-tail-10-n-10.77.0.11.json');
    const id = '252902638f78db76';
    const alone = homelabNode('ryzen', {
      etcdMemberId: id,
      etcdStatus: {
        ...etcdStatusOf('ryzen'),
        memberId: id,
        leaderId: null,
        errors: ['etcdserver: no leader'],
      },
    });
    const cluster = clusterOf([alone], { etcdMembers: failedRead });
    const causes = causesOf({ cluster, read: { ryzen: { etcdLog: Array(6).fill(log).flat() } } });
    expect(causes.map((cause) => [cause.text, commandsOf(cause)])).toEqual([
      ['etcd has no quorum: 1 of 3 running, 2 needed', undefined],
    ]);
  });
});

describe('etcd data', () => {
  const etcdLog = ['panic: freepages: failed to get all reachable pages (page 2051: multiple references)'];
  const runFor = (...nodes: Parameters<typeof clusterOf>[0]) =>
    causesOf({ cluster: clusterOf(nodes), read: each(() => ({ etcdLog })) })
      .find(({ key }) => key === 'etcd:damaged')
      ?.steps?.map(formatUnboundStep)
      .join('\n');

  it('needs a restore only if most members are damaged', () => {
    expect(runFor(...names.map(crashing))).toContain('etcd restore');
    expect(runFor(ryzen, intel, crashing('m1mac'))).toBe('talos-tui fix wipe-ephemeral m1mac');
    expect(runFor(leaderless('ryzen'), off('intel'), crashing('m1mac'))).toBeUndefined();
  });

  it('needs a wipe on a member that has lost its log, and so cannot start as the member that it was', () => {
    const etcdLog = ['{"level":"fatal","msg":"discovery failed","error":"member f573 has already been bootstrapped"}'];
    const causes = causesOf({ cluster: clusterOf([ryzen, intel, crashing('m1mac')]), read: { m1mac: { etcdLog } } });
    expect(causes).toMatchObject([{ key: 'etcd:damaged', steps: printedAs('talos-tui fix wipe-ephemeral m1mac') }]);
  });

  it('needs only a reboot on a member that has left, which deletes its data', () => {
    const finished = { id: 'etcd', state: 'Finished', health: '?', message: '', changedAt: null } as const;
    const m1mac = crashing('m1mac');
    const left = { ...m1mac, facts: { ...m1mac.facts, services: ok([finished]) } };
    const cluster = clusterOf([ryzen, intel, left], { etcdMembers: ok(homelabMembers.slice(0, 2)) });
    expect(causesOf({ cluster })).toMatchObject([{ key: 'etcd:removed', steps: printedAs('talos-tui reboot m1mac') }]);
  });

  it('needs a wipe on a removed member', () => {
    const cluster = clusterOf([ryzen, intel, crashing('m1mac')], {
      etcdMembers: ok(homelabMembers.slice(0, 2)),
    });
    const removed = line(2, 'server error', {
      error: 'the member has been permanently removed from the cluster',
    });
    expect(causesOf({ cluster, read: { m1mac: { etcdLog: [removed] } } })).toMatchObject([
      { key: 'etcd:removed', steps: printedAs(expect.stringContaining('wipe-ephemeral')) },
    ]);
  });

  it('is one problem if every member has the alarm CORRUPT', () => {
    const alarms = names.map((name) => ({ memberId: memberId(name), alarm: 'CORRUPT' }));
    const [first, ...others] = causesOf({
      cluster: clusterOf(names.map((name) => withStatus(name, { alarms }))),
    });
    expect(first).toMatchObject({ key: 'etcd:corrupt', steps: printedAs(expect.stringContaining('etcd restore')) });
    expect(others.filter(({ name }) => name !== 'etcd-quorum')).toEqual([]);
  });
});

describe('the member list', () => {
  it('reveals a second bootstrap', () => {
    const own = homelabNode('m1mac', {
      etcdStatus: { ...etcdStatusOf('m1mac'), leaderId: memberId('m1mac') },
    });
    const cluster = clusterOf([ryzen, intel, own], { etcdMembers: ok(homelabMembers.slice(0, 2)) });
    expect(keysOf({ cluster })).toEqual(['etcd:split']);
    // During an election, listed members name different leaders for a moment.
    expect(keysOf({ cluster: clusterOf([ryzen, intel, own]) })).toEqual([]);
  });

  it('shows the member that a reinstalled machine left behind', () => {
    const old = {
      id: '00000000000000ff',
      hostname: 'm1mac',
      hosts: ['192.168.1.9'],
      clientHosts: [],
      learner: false,
    };
    const cluster = clusterOf(homelabNodes, { etcdMembers: ok([...homelabMembers, old]) });
    expect(causesOf({ cluster })[0]).toMatchObject({
      name: 'etcd-leftover',
      steps: printedAs(expect.stringContaining(`remove-member ${old.id}`)),
    });
  });

  it('explains why a wiped machine does not join, without pointing to a log that it does not have', () => {
    const wiped = homelabNode('m1mac', {
      services: etcd('Preparing'),
      etcdMemberId: null,
      etcdStatus: failedRead,
    });
    expect(causesOf({ cluster: clusterOf([ryzen, intel, wiped]) })[0]).toMatchObject({
      name: 'etcd-join',
      opens: { tab: 'services' },
      next: expect.stringContaining('Keep the member'),
      steps: printedAs(`talosctl dmesg -n ${addresses.m1mac}`),
    });
  });
});

describe('a setting in which one node differs', () => {
  const endpoints = each((name) => ({
    clusterEndpoint: name === 'intel' ? '192.168.1.99:6443' : '192.168.1.100:6443',
  }));

  it('is no problem alone', () => {
    expect(keysOf({ read: endpoints })).toEqual([]);
  });

  it('is a problem if the other endpoint fails', () => {
    const at = new Date(readAt - 5000).toISOString();
    const kernelLog = [
      `user: warning: [${at}]: [talos] kubernetes endpoint watch error {"error": "Get \\"https://192.168.1.99:6443/apis\\": no route to host"}`,
    ];
    expect(keysOf({ read: { ...endpoints, intel: { ...endpoints.intel, kernelLog } } })).toEqual(['setting:endpoint']);
  });

  it("is a problem if it duplicates another machine's hostname", () => {
    const twin = makeNode('192.168.1.104', {
      machineType: 'worker',
      identity: 'twin',
      etcdMemberId: null,
      etcdStatus: failedRead,
    });
    expect(keysOf({ cluster: clusterOf([...homelabNodes, twin]) })).toContain('setting:name');
  });
});
