import { describe, expect, it } from 'vitest';
import { getLastValue, type Loaded, loadingState, withError } from '../../../../source/domain/base/loaded.ts';
import type { EtcdSummary } from '../../../../source/domain/cluster/etcd/etcd.ts';
import { summarizeEtcd } from '../../../../source/domain/cluster/etcd/etcd.ts';
import { initialContact, type NodeRecord } from '../../../../source/domain/cluster/nodes/node.ts';
import { withClockSkew } from '../../../../source/domain/cluster/status/clocks.ts';
import {
  assessNode,
  countNodeServices,
  countServices,
  formatLastEvent,
  getWorstHealth,
} from '../../../../source/domain/cluster/status/health.ts';
import { assessEtcdInDetail } from '../../../../source/domain/doctor/etcd/etcd-health.ts';
import { selectClusterVerdict } from '../../../../source/state/problems.ts';
import { clusterOf } from '../../../helpers/cluster.ts';
import {
  denied,
  etcdStatusOf,
  failingContact,
  homelabMembers,
  homelabNode,
  makeNode,
  member,
  memberId,
  ok,
  readAt,
} from '../../../helpers/nodes.ts';

function assessEtcd(etcd: EtcdSummary) {
  const { health, reasons } = assessEtcdInDetail(etcd);
  return { health, reasons: reasons.map(({ sentence }) => sentence) };
}

const healthy = { health: 'healthy', reasons: [] };

/** One test for each row of docs/dev/health.md, by the row's number. */
describe('row 6a: clock skew', () => {
  const sample = { version: 1, busySeconds: 1, totalSeconds: 2 };
  const seen = (...minutesAhead: readonly number[]) => {
    const nodes = minutesAhead.map((minutes, index) =>
      makeNode(`10.0.0.${index + 1}`, { cpu: { ...sample, writtenAt: readAt + minutes * 60_000 } }),
    );
    const { byId, ids } = withClockSkew({
      ids: nodes.map(({ address }) => address),
      byId: Object.fromEntries(nodes.map((node) => [node.address, node])),
    });
    return ids.map((id) => assessNode(byId[id] as NodeRecord).reasons.join());
  };

  it('degrades its node, and says by how much', () => {
    expect(seen(-0.5, -120, 0)).toEqual(['', 'clock 2 h behind', '']);
    expect(seen(3)).toEqual(['clock 3 min ahead']);
  });

  it('is attributed to this computer when most nodes agree with each other', () => {
    expect(seen(-120, -120.4, -120, 0)).toEqual(['', '', '', 'clock 2 h ahead']);
  });
});

describe('the health of a node', () => {
  it('1: unreachable for two tries is unhealthy, with the error as reason', () => {
    expect(assessNode(makeNode('a', {}, { contact: failingContact(2) }))).toEqual({
      health: 'unhealthy',
      reasons: ['dial tcp 192.168.1.103:50000: connect: no route to host'],
    });
  });

  it('1: one failed try changes nothing', () => {
    expect(assessNode(makeNode('a', {}, { contact: failingContact(1) }))).toEqual(healthy);
  });

  it('1: is unknown when the failure is on the client side', () => {
    for (const kind of ['talosctl-missing', 'certificate-expired', 'configuration'] as const) {
      const contact = { ...failingContact(5), error: { kind, message: 'here', hint: null } };
      expect(assessNode(makeNode('a', {}, { contact }))).toEqual({ health: 'unknown', reasons: ['here'] });
    }
  });

  it('2: is unknown until its services are read, too', () => {
    const node = makeNode('a', { services: loadingState });
    expect(assessNode(node)).toEqual({ health: 'unknown', reasons: ['still loading'] });
  });

  it('2: is unknown before the first response', () => {
    const node = makeNode('a', { machineStatus: loadingState }, { contact: initialContact });
    expect(assessNode(node)).toEqual({ health: 'unknown', reasons: ['no response yet'] });
  });

  it('2: a machine status that cannot be read is unknown, with the reason', () => {
    const error = { kind: 'parse', message: 'the response cannot be read', hint: null } as const;
    const node = makeNode('a', { machineStatus: { status: 'failed', at: readAt, error } });
    expect(assessNode(node)).toEqual({ health: 'unknown', reasons: ['the response cannot be read'] });
  });

  it('2: is unknown if the node responds but its status or services can no longer be read', () => {
    const error = { kind: 'parse', message: 'the response cannot be read', hint: null } as const;
    for (const fact of ['machineStatus', 'services'] as const) {
      const loaded = makeNode('a').facts[fact];
      if (loaded.status !== 'ok') throw new Error('not read');
      const node = makeNode('a', { [fact]: { status: 'stale', value: loaded.value, at: readAt, error } });
      expect(assessNode(node).health).toBe('unknown');
      expect(assessNode(node).reasons[0]).toMatch(/cannot be read: the response cannot be read$/);
    }
  });

  it('3: is degraded in any stage other than running', () => {
    const machineStatus = { stage: 'booting', ready: true, unmetConditions: [], bootMarker: null };
    expect(assessNode(makeNode('a', { machineStatus }))).toEqual({
      health: 'degraded',
      reasons: ['stage booting'],
    });
  });

  it('4: not ready is degraded, with the unmet conditions as reasons', () => {
    const unmetConditions = [
      { name: 'time', reason: 'time is not synced' },
      { name: 'staticPods', reason: 'kube-system/kube-apiserver-ryzen not ready' },
    ];
    const machineStatus = { stage: 'running', ready: false, unmetConditions, bootMarker: null };
    expect(assessNode(makeNode('a', { machineStatus })).reasons).toEqual([
      'time is not synced',
      'staticPods: kube-system/kube-apiserver-ryzen not ready',
    ]);
  });

  it('4: gives the reason "not ready" when no unmet condition is listed', () => {
    const machineStatus = { stage: 'running', ready: false, unmetConditions: [], bootMarker: null };
    expect(assessNode(makeNode('a', { machineStatus })).reasons).toEqual(['not ready']);
  });

  it('5: is degraded by a service that is down, which is reported only once', () => {
    const machineStatus = {
      stage: 'running',
      ready: false,
      unmetConditions: [{ name: 'services', reason: 'kubelet not running' }],
      bootMarker: null,
    };
    const services = [
      { id: 'apid', state: 'Running', health: 'OK', message: 'Health check successful', changedAt: null },
      { id: 'kubelet', state: 'Failed', health: '?', message: 'exit code 1', changedAt: null },
      { id: 'udevd', state: 'Running', health: 'Fail', message: 'health check failed', changedAt: null },
    ] as const;
    expect(assessNode(makeNode('a', { machineStatus, services }))).toEqual({
      health: 'degraded',
      reasons: ['kubelet failed: exit code 1', 'udevd not healthy: health check failed'],
    });
  });

  it('6: not ready in Kubernetes is degraded', () => {
    const kubernetes = { name: 'ryzen', ready: false, cordoned: false };
    expect(assessNode(makeNode('a', { kubernetes })).reasons).toEqual(['not ready in Kubernetes']);
  });

  it('7: a cordon alone is healthy', () => {
    const kubernetes = { name: 'ryzen', ready: true, cordoned: true };
    expect(assessNode(makeNode('a', { kubernetes }))).toEqual(healthy);
  });

  it('8: ignores data that the role may not read, unless that is everything', () => {
    for (const facts of [{ services: denied, kubernetes: denied }, { machineStatus: denied }])
      expect(assessNode(makeNode('a', facts))).toEqual(healthy);
    expect(assessNode(makeNode('a', { services: denied, machineStatus: denied })).health).toBe('unknown');
  });

  it('8: does not rely on values from before a refusal, nor on services that were never read', () => {
    const { facts } = makeNode('a');
    const refuse = <T>(loaded: Loaded<T>) =>
      withError(loaded, { kind: 'permission', message: 'no', hint: null }, readAt);
    const refused = { machineStatus: refuse(facts.machineStatus), services: refuse(facts.services) };
    expect(assessNode(makeNode('a', refused)).health).toBe('unknown');
    const unread = makeNode('a', { machineStatus: denied, services: loadingState }, { contact: failingContact(1) });
    expect(assessNode(unread).health).toBe('unknown');
  });

  it('9: is healthy even if the node is not in Kubernetes or etcd', () => {
    expect(assessNode(makeNode('a', { kubernetes: null, etcdMemberId: null, etcdStatus: loadingState }))).toEqual(
      healthy,
    );
  });
});

describe('counting the services that are up', () => {
  it.each([
    ['Running', 'OK', 1, 1],
    ['Running', '?', 1, 1],
    ['Running', 'Fail', 0, 1],
    ['Failed', '?', 0, 1],
    ['Stopping', '?', 0, 1],
    ['Waiting', '?', 0, 1],
    ['Preparing', '?', 0, 1],
    ['Finished', '?', 0, 0],
    ['Skipped', '?', 0, 0],
  ] as const)('%s with health %s counts as %i of %i', (state, health, up, total) => {
    expect(countServices([{ id: 'x', state, health, message: '', changedAt: null }])).toEqual({ up, total });
  });

  it.each([
    ['controlplane', ['kubelet'], { up: 1, total: 2 }],
    ['controlplane', ['kubelet', 'etcd'], { up: 2, total: 2 }],
    ['worker', ['kubelet'], { up: 1, total: 1 }],
  ] as const)('on Talos 1.15, a %s that lists %j counts as %j', (role, ids, count) => {
    const node = homelabNode('intel');
    const facts = {
      ...node.facts,
      machineType: ok(role),
      version: ok({ ...getLastValue(node.facts.version), talosVersion: 'v1.15.0' }),
      services: ok(ids.map((id) => ({ id, state: 'Running', health: 'OK', message: '', changedAt: null }))),
    } as NodeRecord['facts'];
    expect(countNodeServices({ ...node, facts })).toEqual(count);
  });
});

const three = [homelabNode('ryzen'), homelabNode('intel'), homelabNode('m1mac')];
const etcdOf = (nodes: typeof three) => summarizeEtcd(nodes, ok(homelabMembers));

describe('the health of the cluster', () => {
  it('10: is healthy when all nodes and etcd are healthy', () => {
    expect(selectClusterVerdict(clusterOf(three))).toEqual(healthy);
  });

  it('11: is that of its worst node', () => {
    const worker = makeNode('w1', { hostname: 'w1', machineType: 'worker' }, { contact: failingContact(3) });
    expect(selectClusterVerdict(clusterOf([...three, worker]))).toEqual({
      health: 'unhealthy',
      reasons: [`w1: ${worker.contact.error?.message}`],
    });
  });

  it('12: an etcd alarm degrades it, though every node is healthy', () => {
    const alarms = [{ memberId: memberId('intel'), alarm: 'NOSPACE' }];
    const etcdStatus = { ...etcdStatusOf('intel'), alarms };
    const verdict = assessEtcd(etcdOf([three[0], homelabNode('intel', { etcdStatus }), three[2]] as typeof three));
    expect(verdict).toEqual({ health: 'degraded', reasons: ['etcd alarm NOSPACE on intel'] });
  });

  it('13: a learner degrades it', () => {
    const members = homelabMembers.map((member) => ({ ...member, learner: member.hostname === 'm1mac' }));
    const etcdStatus = { ...etcdStatusOf('m1mac'), learner: true };
    const learning = [...three.slice(0, 2), homelabNode('m1mac', { etcdStatus })];
    const etcd = summarizeEtcd(learning, ok(members));
    expect(etcd).toMatchObject({ learners: 1, healthyVoters: 2, quorum: { needed: 2, tolerates: 0 } });
    expect(assessEtcd(etcd)).toEqual({ health: 'degraded', reasons: ['etcd member m1mac is a learner'] });
  });

  it('14: a lost member degrades it', () => {
    const etcd = etcdOf([three[0], three[1], homelabNode('m1mac', {}, { contact: failingContact(2) })] as typeof three);
    expect(assessEtcd(etcd)).toEqual({
      health: 'degraded',
      reasons: ['etcd member m1mac is not responding'],
    });
    expect(etcd.quorum).toEqual({ needed: 2, held: true, tolerates: 0 });
  });

  it('15: no quorum makes it unhealthy', () => {
    const lost = { contact: failingContact(2) };
    const others = [homelabNode('intel', {}, lost), homelabNode('m1mac', {}, lost)];
    const leaderless = member('ryzen', { leaderId: null, errors: ['etcdserver: no leader'] });
    const etcd = etcdOf([leaderless, ...others] as typeof three);
    expect(assessEtcd(etcd)).toMatchObject({ health: 'unhealthy' });
    expect(assessEtcd(etcd).reasons[0]).toBe('etcd has no quorum');
    // Then it does not list its members either.
    const unlisted = summarizeEtcd([leaderless, ...others], denied);
    expect(unlisted).toMatchObject({ memberCount: 3, quorum: { needed: 2, held: false } });
    expect(assessEtcd(unlisted)).toEqual({
      health: 'unhealthy',
      reasons: [
        'etcd has no quorum',
        'etcd member ryzen sees no leader',
        'etcd member intel is not responding',
        'etcd member m1mac is not responding',
      ],
    });
  });

  it('15a: assumes quorum if a member sees a leader, even if the others are unreachable', () => {
    const lost = { contact: failingContact(2) };
    const unheard = { machineStatus: loadingState };
    const others = [homelabNode('intel', unheard, lost), homelabNode('m1mac', unheard, lost)];
    const etcd = etcdOf([three[0], ...others] as typeof three);
    expect(etcd).toMatchObject({ healthyVoters: 1, quorum: { needed: 2, held: true, tolerates: 0 } });
    expect(assessEtcd(etcd)).toMatchObject({ health: 'degraded' });
    expect(assessEtcd(etcd).reasons[0]).toBe('only 1 of 3 etcd members could be read');
    // What it said before they fell silent proves nothing.
    const known = [homelabNode('intel', {}, lost), homelabNode('m1mac', {}, lost)];
    expect(etcdOf([three[0], ...known] as typeof three).quorum?.held).toBe(false);
  });

  it('16: ignores etcd if the role may not read it', () => {
    const etcd = summarizeEtcd(
      three.map((node) => makeNode(node.address, { etcdStatus: denied })),
      denied,
    );
    expect(etcd).toMatchObject({ notAllowed: true, quorum: null });
    expect(assessEtcd(etcd)).toEqual(healthy);
  });

  it('18: is unknown when no etcd member responds, since quorum may still hold', () => {
    const names = ['ryzen', 'intel', 'm1mac'] as const;
    const lost = names.map((name) => homelabNode(name, {}, { contact: failingContact(2) }));
    const verdict = assessEtcd(summarizeEtcd(lost, ok(homelabMembers)));
    expect(verdict.health).toBe('unknown');
    expect(verdict.reasons).toEqual([expect.stringMatching(/^etcd cannot be read: .*no route to host$/)]);
  });

  it("17: is unknown while a control plane's etcd status is loading", () => {
    const early = [homelabNode('ryzen'), homelabNode('intel', { etcdStatus: loadingState })];
    expect(selectClusterVerdict(clusterOf(early, { etcdMembers: loadingState })).health).toBe('unknown');
  });

  it('18a: is unknown if no control plane is known, unless the user chose only workers', () => {
    const facts = { machineType: 'worker', etcdMemberId: null, etcdStatus: loadingState } as const;
    const assess = (source: 'talosconfig' | 'configuration') =>
      assessEtcd(summarizeEtcd([makeNode('w', facts, { sources: [source] })], loadingState));
    expect(assess('talosconfig')).toEqual({
      health: 'unknown',
      reasons: ['etcd cannot be read: no control plane is known'],
    });
    expect(assess('configuration')).toEqual(healthy);
  });

  it('18a: is unknown if one member reports, but the list and another status or role cannot be read', () => {
    const failed = {
      status: 'failed',
      at: readAt,
      error: { kind: 'timeout', message: 'timed out', hint: null },
    } as const;
    const assess = (facts: Parameters<typeof homelabNode>[1]) =>
      assessEtcd(summarizeEtcd([homelabNode('ryzen'), homelabNode('intel', facts)], failed)).health;
    expect(assess({ etcdStatus: failed })).toBe('unknown');
    expect(assess({ machineType: failed, etcdStatus: loadingState })).toBe('unknown');
    expect(assess({})).toBe('healthy');
  });

  it('17: is unknown until a node responds', () => {
    const node = makeNode('a', { machineStatus: loadingState, services: loadingState }, { contact: initialContact });
    expect(selectClusterVerdict(clusterOf([node], { etcdMembers: loadingState })).health).toBe('unknown');
  });
});

describe('the worst health', () => {
  it.each([
    [[], 'unknown'],
    [['healthy'], 'healthy'],
    [['healthy', 'unknown'], 'unknown'],
    [['unknown', 'degraded'], 'degraded'],
    [['degraded', 'unhealthy', 'healthy'], 'unhealthy'],
  ] as const)('of %j is %s', (healths, expected) => {
    expect(getWorstHealth(healths)).toBe(expected);
  });
});

it('an exit event keeps a short last log line, but drops usage text', () => {
  const exit = (log: string) => formatLastEvent({ message: `task "etcd" failed: exit code 2 (last log "${log}")` });
  expect(exit('exec format error')).toBe('exit code 2 (last log "exec format error")');
  expect(exit('Usage:\\n\\n etcd [flags]')).toBe('exit code 2');
});
