import { describe, expect, it } from 'vitest';
import { loadingState } from '../../../../source/domain/base/loaded.ts';
import { summarizeEtcd } from '../../../../source/domain/cluster/etcd/etcd.ts';
import type { NodeRecord } from '../../../../source/domain/cluster/nodes/node.ts';
import {
  type ClusterObservation,
  listDisturbances,
  observeCluster,
} from '../../../../source/domain/run/preflight/disturbances.ts';
import { denied, type FactOverrides, failingContact, makeNode, ok, readAt } from '../../../helpers/nodes.ts';
import { controlPlanes, makeInput, workers } from '../../../helpers/plans.ts';

const lookAt = (nodes: readonly NodeRecord[]): ClusterObservation => observeCluster(nodes, makeInput({ nodes }).etcd);

const nodes = [...controlPlanes(3), ...workers(1)];
const baseline = lookAt(nodes);

/** The cluster with other facts of the node at this place. */
const withFacts = (index: number, facts: FactOverrides): readonly NodeRecord[] =>
  nodes.map((node, at) =>
    at === index ? { ...node, facts: { ...node.facts, ...onlyOf(facts, node.address) } } : node,
  );

function onlyOf(facts: FactOverrides, address: string): Partial<NodeRecord['facts']> {
  const made = makeNode(address, facts).facts;
  return Object.fromEntries(Object.keys(facts).map((name) => [name, made[name as keyof typeof made]]));
}

const silent = (...indexes: readonly number[]): readonly NodeRecord[] =>
  nodes.map((node, at) => (indexes.includes(at) ? { ...node, contact: failingContact(2) } : node));

const status = (stage: string, bootMarker = '2026-11-21T01:00:00Z') => ({
  machineStatus: { stage, ready: true, unmetConditions: [], bootMarker },
});
const cordon = (cordoned: boolean) => ({ kubernetes: { name: 'cp-2', ready: true, cordoned } });
const rebooted = 'cp-2 has rebooted: it crashed, or somebody else rebooted it';

const listTexts = (...args: Parameters<typeof listDisturbances>) => listDisturbances(...args).map(({ text }) => text);

describe('listDisturbances', () => {
  it('returns nothing when nothing has changed', () => {
    expect(listTexts(baseline, lookAt(nodes), null)).toEqual([]);
  });

  it.each([
    ['silence', silent(1), ['cp-2 stopped responding']],
    ['an upgrade', withFacts(1, status('upgrading')), ['cp-2 is upgrading: somebody else may be upgrading']],
    ['a reboot', withFacts(1, status('rebooting')), ['cp-2 is rebooting: somebody else may be upgrading']],
    ['another boot', withFacts(1, status('running', '2026-11-23T01:00:00Z')), [rebooted]],
    ['a cordon', withFacts(1, cordon(true)), ['cp-2 was cordoned: somebody else may be about to upgrade it']],
  ])('reports %s on any node except the one being upgraded', (_, now, reasons) => {
    expect(listTexts(baseline, lookAt(now), null)).toEqual(reasons);
    expect(listTexts(baseline, lookAt(now), '10.0.0.3')).toEqual(reasons);
    expect(listTexts(baseline, lookAt(now), '10.0.0.2')).toEqual([]);
    // It is no news any more once it is in the baseline.
    expect(listTexts(lookAt(now), lookAt(now), null)).toEqual([]);
  });

  it.each([
    ['one failed try', nodes.map((node) => ({ ...node, contact: failingContact(1) }))],
    ['what is not read', withFacts(1, { machineStatus: loadingState, kubernetes: loadingState })],
    ['what may not be read', withFacts(1, { machineStatus: denied, kubernetes: denied })],
    ['a node that Kubernetes does not know', withFacts(1, { kubernetes: null })],
    ['a node that is new', [...nodes, makeNode('10.0.9.9', { hostname: 'new', ...status('booting') })]],
    ['a node that is gone', nodes.slice(0, 3)],
  ])('ignores %s', (_, now) => {
    const looked = observeCluster(now, makeInput({ nodes }).etcd);
    expect(listTexts(baseline, looked, null)).toEqual([]);
    expect(listTexts(looked, baseline, null)).toEqual([]);
  });

  it('ignores the removal of an existing cordon', () => {
    const cordoned = lookAt(withFacts(1, cordon(true)));
    expect(listTexts(cordoned, baseline, null)).toEqual([]);
  });
});

describe('an unreachable control plane', () => {
  /** The last reading brought nothing of cp-2's member, too. */
  const etcdStatus = {
    status: 'failed',
    at: 0,
    error: { kind: 'unavailable', message: 'connection reset', hint: null },
  } as const;
  const unread = withFacts(1, { etcdStatus });
  const cutOff = unread.map((node, at) => (at === 2 ? { ...node, contact: failingContact(1) } : node));

  it('does not cause another etcd member to be reported as unhealthy', () => {
    const isAboutMember = (reason: string): boolean => reason.includes('cp-2');
    const blamed = (now: readonly NodeRecord[]) => listTexts(baseline, lookAt(now), null).filter(isAboutMember);
    expect(blamed(unread)).toEqual(['the etcd member of cp-2 is no longer healthy']);
    expect(blamed(cutOff)).toEqual([]);
  });
});

describe('an etcd quorum problem during a run', () => {
  const lost = 'etcd lost its quorum during the run (1 of 3 healthy, 2 needed)';
  const quorumIn = (now: readonly NodeRecord[], at: string | null, before = baseline) =>
    listTexts(before, lookAt(now), at).filter((reason) => reason.includes('quorum'));

  it('is reported when two of three members are down, but not when one is', () => {
    expect(quorumIn(silent(0, 1), '10.0.0.1')).toEqual([lost]);
    expect(quorumIn(silent(0, 1), null)).toEqual([lost]);
    expect(quorumIn(silent(0), '10.0.0.1')).toEqual([]);
    expect(quorumIn(silent(0), null)).toEqual([]);
  });

  it('is not reported as lost quorum if the only reachable member still has a leader', () => {
    const now = nodes.map((node, at) =>
      at === 1 || at === 2 ? { ...node, contact: { ...failingContact(2), since: readAt - 1 } } : node,
    );
    expect(listTexts(baseline, lookAt(now), '10.0.0.2')).toEqual([
      'only 1 of 3 etcd members could be read',
      'cp-3 stopped responding',
    ]);
  });

  it('is reported for one unhealthy member between nodes, as the next step would break quorum', () => {
    const ill = (index: number): readonly NodeRecord[] =>
      nodes.map((node, at) => {
        const { etcdStatus } = node.facts;
        if (at !== index || etcdStatus.status !== 'ok') return node;
        const stopped = ok({ ...etcdStatus.value, errors: ['etcdserver: no leader'] });
        return { ...node, facts: { ...node.facts, etcdStatus: stopped } };
      });
    const reason = 'the etcd member of cp-2 is no longer healthy';
    expect(listTexts(baseline, lookAt(ill(1)), null)).toEqual([reason]);
    expect(listTexts(lookAt(ill(1)), lookAt(ill(1)), null)).toEqual([]);
    expect(listTexts(baseline, lookAt(ill(1)), '10.0.0.1')).toEqual([]);
  });

  it('is not reported if quorum was already lost in the baseline', () => {
    expect(quorumIn(silent(0, 1), null, lookAt(silent(0, 1)))).toEqual([]);
  });

  it('is not reported while the only member is being upgraded', () => {
    const [one] = controlPlanes(1);
    if (!one) throw new Error('one');
    const members = ok([
      { id: 'c1'.padStart(16, '0'), hostname: 'cp-1', hosts: [one.address], clientHosts: [], learner: false },
    ]);
    const { etcdStatus } = one.facts;
    const leaderless = etcdStatus.status === 'ok' ? ok({ ...etcdStatus.value, errors: ['stopped'] }) : etcdStatus;
    const ill = [{ ...one, facts: { ...one.facts, etcdStatus: leaderless } }];
    const look = observeCluster(ill, summarizeEtcd(ill, members));
    const before = observeCluster([one], summarizeEtcd([one], members));
    expect(listTexts(before, look, one.address)).toEqual([]);
    expect(listTexts(before, look, null)).toEqual(['etcd lost its quorum during the run (0 of 1 healthy, 1 needed)']);
  });

  it('is not reported for an election while the leader is being upgraded', () => {
    const electing = silent(0).map((node) => {
      const { etcdStatus } = node.facts;
      if (etcdStatus.status !== 'ok') return node;
      return { ...node, facts: { ...node.facts, etcdStatus: ok({ ...etcdStatus.value, leaderId: null }) } };
    });
    expect(quorumIn(electing, '10.0.0.1')).toEqual([]);
    expect(quorumIn(electing, null)).toEqual(['etcd lost its quorum during the run (0 of 3 healthy, 2 needed)']);
  });

  it('is not reported without the member list', () => {
    const look = observeCluster(silent(0, 1), summarizeEtcd(silent(0, 1), denied));
    expect(look.voters).toBeNull();
    expect(listTexts(baseline, look, null)).toEqual(['cp-1 stopped responding', 'cp-2 stopped responding']);
  });
});
