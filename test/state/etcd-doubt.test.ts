import { expect, it } from 'vitest';
import { getLastList } from '../../source/domain/base/loaded.ts';
import { describeEtcd } from '../../source/domain/cluster/etcd/etcd-text.ts';
import type { ClusterState } from '../../source/state/cluster.ts';
import { selectHealthChecks } from '../../source/state/health/select-checks.ts';
import { selectEtcd, selectEtcdDoubt } from '../../source/state/selectors.ts';
import { applyReading } from '../../source/state/updates.ts';
import { headerTexts, selectHeader } from '../../source/ui/format/header.ts';
import { clusterOf, homelabNodes } from '../helpers/cluster.ts';
import { timedOutService } from '../helpers/flaps.ts';
import { etcdStatusOf, homelabNode, readAt } from '../helpers/nodes.ts';

const intel = '192.168.1.102';
const current = 'etcd 3/3, can lose 1';
const readStatus = (state: ClusterState, at: number) =>
  applyReading(state, 'etcdStatus', new Map([[intel, etcdStatusOf('intel')]]), new Map(), at);
const fresh = readStatus(clusterOf(homelabNodes), readAt);
const after = (seconds: number): ClusterState => ({ ...fresh, answeredAt: { [intel]: readAt + seconds * 1000 } });

it('shows the age of an overdue status, until it is read again', () => {
  const state = after(130);
  expect(headerTexts(state)).toContain('etcd ?/3, read 2 min ago');
  expect(describeEtcd(selectEtcd(state), selectEtcdDoubt(state))).toEqual({
    text: '3 of 3 members healthy, as of 2 min ago',
    mood: 'warning',
  });
  expect(selectHealthChecks(state).map(({ summary }) => summary)).toContain('3 healthy, 2 needed, as of 2 min ago');
  expect(headerTexts(readStatus(state, readAt + 130_000))).toContain(current);
});

it('trusts a status that is only slow, or is polled rarely', () => {
  expect(headerTexts(after(110))).toContain(current);
  expect(headerTexts({ ...after(400), etcdPollMs: 300_000 })).toContain(current);
});

it('keeps the header object after an unchanged status', () => {
  expect(selectHeader(readStatus(fresh, readAt + 1))).toBe(selectHeader(readStatus(fresh, readAt + 30_000)));
});

const refused = (at: number) => ({
  ...timedOutService('etcd', at),
  message: 'Health check failed: connection refused',
});

it.each([
  ['that times out', timedOutService('etcd', readAt - 5000), 'etcd ?/3, check fails'],
  ['that failed after the status', refused(readAt + 5000), 'etcd ?/3, check fails'],
  ['that failed before the status', refused(readAt - 5000), current],
  ['of another service', timedOutService('cri'), current],
])('considers a health check %s', (_, service, text) => {
  const others = getLastList(homelabNode('intel').facts.services).filter(({ id }) => id !== service.id);
  expect(
    headerTexts(applyReading(fresh, 'services', new Map([[intel, [...others, service]]]), new Map(), readAt)),
  ).toContain(text);
});
