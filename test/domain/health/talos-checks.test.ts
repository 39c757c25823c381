import { describe, expect, it } from 'vitest';
import { formatUnboundStep } from '../../../source/domain/advice/actions.ts';
import { loadingState } from '../../../source/domain/base/loaded.ts';
import { checkTalosHealth } from '../../../source/domain/health/talos-checks.ts';
import type { HealthCheck } from '../../../source/domain/health/types.ts';
import type { ClusterState } from '../../../source/state/cluster.ts';
import { selectEtcd, selectNodes } from '../../../source/state/selectors.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { denied, etcdStatusOf, failingContact, homelabNode, member, readAt } from '../../helpers/nodes.ts';
import { states } from '../../helpers/states.ts';

const day = 86_400_000;

function talosChecksOf(state: ClusterState): readonly HealthCheck[] {
  return checkTalosHealth({
    advise: formatUnboundStep,
    now: state.clock,
    nodes: selectNodes(state.nodes),
    etcd: selectEtcd(state),
    accessFailure: state.accessFailure,
    certificateNotAfter: state.certificateNotAfter,
  });
}

const stateOf = (name: string): ClusterState => {
  const state = states[name];
  if (!state) throw new Error(name);
  return state;
};
const shown = (state: ClusterState): readonly string[] =>
  talosChecksOf(state).map((check) => `${check.state}: ${check.title}${check.summary && `: ${check.summary}`}`);
const checkOf = (state: ClusterState, id: string): HealthCheck => {
  const check = talosChecksOf(state).find((one) => one.id === id);
  if (!check) throw new Error(id);
  return check;
};

describe('the Talos-only health checks', () => {
  it('pass for a healthy cluster', () => {
    expect(shown(clusterOf(homelabNodes))).toEqual([
      'passed: talosconfig certificate: until 2027-11-23',
      'passed: nodes respond: 3 of 3',
      'passed: machines are ready: 3 of 3',
      'passed: services are up: on 3 nodes',
      'passed: etcd members are healthy: 3 members',
      'passed: etcd quorum: 3 healthy, 2 needed: can lose 1',
      'passed: etcd leader: ryzen',
      'passed: etcd alarms: none',
      'passed: Talos version: v1.13.1',
    ]);
  });

  it('fail for a node that is not Ready, but not for a cordoned one', () => {
    const withRyzen = (ready: boolean) =>
      shown(
        clusterOf([
          homelabNode('ryzen', { kubernetes: { name: 'ryzen', ready, cordoned: true } }),
          ...homelabNodes.slice(1),
        ]),
      );
    expect(withRyzen(true)).toEqual(shown(clusterOf(homelabNodes)));
    expect(withRyzen(false)).toContain('failed: machines are ready: ryzen: not ready in Kubernetes');
  });

  it('name a failed service and link to its log', () => {
    const services = checkOf(stateOf('degraded'), 'services');
    expect(services).toMatchObject({
      state: 'failed',
      summary: 'ryzen: kubelet failed: exit code 1',
      findings: [{ lookAt: { kind: 'log', address: '192.168.1.101', service: 'kubelet' } }],
    });
    expect(checkOf(stateOf('degraded'), 'stage')).toMatchObject({
      state: 'failed',
      summary: 'ryzen: not ready (services: kubelet not running)',
      findings: [{ lookAt: { kind: 'node', address: '192.168.1.101' } }],
    });
  });

  it('link to the service instead of its log if it has not started', () => {
    const etcd = {
      id: 'etcd',
      state: 'Preparing',
      health: '?',
      message: 'Running pre state',
      changedAt: null,
    } as const;
    const state = clusterOf([homelabNode('ryzen', { services: [etcd] })]);
    expect(checkOf(state, 'services').findings).toMatchObject([
      { lookAt: { kind: 'service', address: '192.168.1.101', service: 'etcd' } },
    ]);
  });

  it('report the state of an unresponsive node as unknown', () => {
    expect(shown(stateOf('a dead node'))).toEqual([
      'passed: talosconfig certificate: until 2027-11-23',
      'failed: nodes respond: m1mac: not responding: dial tcp 192.168.1.103:50000: connect: no route to host',
      'warning: machines are ready: m1mac: unknown, because it is not responding',
      'warning: services are up: m1mac: unknown, because it is not responding',
      'failed: etcd members are healthy: m1mac: is not responding',
      'passed: etcd quorum: 2 healthy, 2 needed: can lose 0',
      'passed: etcd leader: ryzen',
      'passed: etcd alarms: none',
      'passed: Talos version: v1.13.1',
    ]);
    expect(checkOf(stateOf('a dead node'), 'etcd-members').findings).toMatchObject([
      { lookAt: { kind: 'node', address: '192.168.1.103' } },
    ]);
  });

  it('fail when the quorum is lost', () => {
    const dead = { contact: failingContact(2) };
    const others = [homelabNode('intel', {}, dead), homelabNode('m1mac', {}, dead)];
    const unheard = others.map((node) => ({ ...node, facts: { ...node.facts, machineStatus: loadingState } }));
    expect(checkOf(clusterOf([homelabNode('ryzen'), ...unheard]), 'etcd-quorum')).toMatchObject({
      state: 'warning',
      summary: 'only 1 of 3 etcd members could be read',
    });
    const state = clusterOf([member('ryzen', { leaderId: null }), ...others]);
    expect(checkOf(state, 'etcd-quorum')).toMatchObject({
      state: 'failed',
      summary: 'etcd has no quorum: 1 of 3 running, 2 needed',
      findings: [{ lookAt: { kind: 'etcd' } }],
    });
    expect(checkOf(state, 'etcd-members').summary).toBe('ryzen: sees no leader, and 2 more');
  });

  it('report etcd alarms with a remedy, and warn about learners', () => {
    const alarms = [{ memberId: '00000000000000a2', alarm: 'NOSPACE' }];
    const state = clusterOf([member('ryzen', { alarms }), homelabNode('intel'), member('m1mac', { learner: true })]);
    expect(checkOf(state, 'etcd-alarms')).toMatchObject({
      state: 'failed',
      summary: 'intel: alarm NOSPACE',
      findings: [{ remedy: expect.stringMatching(/disarm the alarm.*: talos-tui doctor$/) }],
    });
    expect(checkOf(state, 'etcd-members')).toMatchObject({ state: 'warning' });
    expect(checkOf(state, 'etcd-quorum').summary).toBe('etcd has two members and stops if either is down');
  });

  it('fail without a leader', () => {
    const leaderless = homelabNodes.map((node, index) =>
      homelabNode((['ryzen', 'intel', 'm1mac'] as const)[index] ?? 'ryzen', {
        etcdStatus: { ...etcdStatusOf('ryzen'), memberId: `00000000000000a${index + 1}`, leaderId: null },
        hostname: node.address,
      }),
    );
    expect(checkOf(clusterOf(leaderless), 'etcd-leader')).toMatchObject({
      state: 'failed',
      summary: 'etcd has no leader',
    });
  });

  it('show "reading" while their data is loading', () => {
    expect(shown(stateOf('unread'))).toEqual([
      'passed: talosconfig certificate: until 2027-11-23',
      'reading: nodes respond: reading 2 nodes',
      'reading: machines are ready: reading 2 nodes',
      'reading: services are up: reading 2 nodes',
      'reading: etcd members are healthy: reading etcd',
      'reading: etcd quorum: reading etcd',
      'reading: etcd leader: reading etcd',
      'reading: etcd alarms: reading etcd',
      'reading: Talos version: reading versions',
    ]);
    const services = clusterOf([homelabNode('ryzen', { services: loadingState }), ...homelabNodes.slice(1)]);
    expect(checkOf(services, 'services')).toMatchObject({ state: 'reading', summary: 'reading ryzen' });
  });

  it('show "not allowed" instead of failing when the role lacks permission', () => {
    const checks = talosChecksOf(stateOf('role reader'));
    expect(checks.map(({ id, state }) => [id, state])).toEqual([
      ['certificate', 'passed'],
      ['answers', 'passed'],
      ['stage', 'passed'],
      ['services', 'not allowed'],
      ['etcd-members', 'not allowed'],
      ['etcd-quorum', 'not allowed'],
      ['etcd-leader', 'not allowed'],
      ['etcd-alarms', 'not allowed'],
      ['versions', 'passed'],
    ]);
    expect(denied.status).toBe('failed');
  });

  it('report an expired certificate as the cause, and none passes', () => {
    const checks = talosChecksOf(stateOf('the view lost'));
    expect(checks.slice(0, 2)).toMatchObject([
      { state: 'failed', summary: 'the talosconfig’s certificate has expired' },
      {
        state: 'failed',
        summary: 'remote error: tls: expired certificate',
        findings: [{ remedy: 'renew it' }],
      },
    ]);
    expect(checks.filter(({ state }) => state === 'passed')).toEqual([]);
  });

  it.each([
    [null, 'warning', 'expiry date unknown'],
    [readAt + 12 * day, 'warning', 'the talosconfig’s certificate expires in 12 days'],
    [readAt - 1, 'failed', 'the talosconfig’s certificate has expired'],
    [readAt + 90 * day, 'passed', 'until 2027-02-21'],
  ])('rate a certificate that expires at %s as %s', (certificateNotAfter, state, summary) => {
    const check = checkOf(clusterOf(homelabNodes, { certificateNotAfter }), 'certificate');
    expect(check).toMatchObject({ state, summary });
  });

  it('warn about mixed Talos versions', () => {
    expect(checkOf(stateOf('mixed versions'), 'versions')).toMatchObject({
      state: 'warning',
      summary: 'v1.12.11 (intel), v1.13.1 (m1mac), v1.13.3 (ryzen)',
    });
  });

  it('do not pass without nodes, except for the certificate check', () => {
    const checks = talosChecksOf(stateOf('empty'));
    expect(checks.filter(({ id, state }) => id !== 'certificate' && state === 'passed')).toEqual([]);
  });

  it('fail when their data cannot be read', () => {
    expect(checkOf(stateOf('no etcd answer'), 'etcd-quorum')).toMatchObject({
      state: 'failed',
      summary: 'the etcd status is unknown: failed to create etcd client',
    });
  });
});
