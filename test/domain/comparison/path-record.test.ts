import { expect, it } from 'vitest';
import {
  countTestedNodes,
  listDuePaths,
  listProbedPods,
  type PathRecord,
  toNetworkFindings,
  updatePathRecord,
} from '../../../source/domain/comparison/path-record.ts';
import { getPathKey } from '../../../source/domain/pod-network/judge-paths.ts';
import type { PathVerdict, PodNetwork } from '../../../source/domain/pod-network/types.ts';
import { toDifferences } from '../../helpers/findings.ts';
import { podOn, workloadReading } from '../../helpers/workloads.ts';
import { into, networkOf, outOf, probe, reached } from '../pod-network/network-lab.ts';

const network = networkOf('web@w1 dns@w2');
const record = (kind: PathVerdict['kind'], at = 1, last?: PathRecord, path = into('w1'), now = network) =>
  updatePathRecord(now, last, { ...path, at, verdict: kind === 'lost' ? { kind, pods: ['web@w1'] } : { kind } });
const due = (now: PodNetwork, nodes: string, ...records: readonly PathRecord[]) =>
  listDuePaths(now, nodes.split(' '), new Map(records.map((one) => [getPathKey(one), one]))).map(getPathKey);
const verdicts = (...records: readonly PathRecord[]) =>
  toDifferences(toNetworkFindings('w1', records)).map(({ verdict }) => verdict);

it('lists only ready pods with a probe, on Ready nodes', () => {
  const node = { kernel: null, labels: {}, devices: {}, readySince: undefined as number | undefined };
  const pods = [
    podOn('w1', null, { probe }),
    podOn('w1'),
    podOn('w1', 'starting', { probe }),
    podOn('w2', null, { probe }),
    podOn('gone', null, { probe }),
  ];
  const nodes = new Map([
    ['w1', { ...node, readySince: 1 }],
    ['w2', node],
  ]);
  expect(listProbedPods(workloadReading({ web: { pods } }, { nodes }))).toEqual([
    { name: 'shop/pod-1', workload: 'web', node: 'w1', probe },
  ]);
});

it('tests a node until it has a verdict, and while it is lost', () => {
  const kinds = ['unknown', 'lost', 'reached', 'untested'] as const;
  expect(kinds.map((kind) => due(network, 'w1', record(kind)).length)).toEqual([1, 1, 0, 0]);
  expect(due(network, 'c1 w1 w9')).toEqual(['in w1', 'out c1']);
  expect(due(networkOf('web@c1'), 'c1', record('reached', 1, undefined, outOf('c1')))).toEqual(['in c1']);
});

it('tests a node again when a pod arrives that was reached elsewhere, and for no other', () => {
  expect(due(networkOf('web@w1 dns@w1'), 'w1', record('reached'))).toEqual(['in w1']);
  expect(due(networkOf('web@w1 mail@w1'), 'w1', record('untested'))).toEqual([]);
  expect(due(networkOf('mail@w1 db@w2', { baseline: { web: reached, db: { isReached: false } } }), 'w1 w2')).toEqual([
    'in w1',
  ]);
});

it('tests 6 of 500 nodes at once: the lost one, and then the latest that have not had a turn', () => {
  const nodes = Array.from({ length: 500 }, (_, index) => `w${index}`);
  const large = networkOf(nodes.map((node) => `web@${node}`).join(' '));
  expect(due(large, nodes.join(' '), record('lost'), record('unknown', 1, undefined, into('w499')))).toEqual(
    [1, 498, 497, 496, 495, 494].map((index) => `in w${index}`),
  );
});

it('a loss settles, and is worse when it is confirmed two minutes later', () => {
  const first = record('lost', 500_000, record('reached'));
  expect([500_000, 619_999, 620_000].flatMap((at) => verdicts(record('lost', at, first)))).toEqual([
    'settling',
    'settling',
    'worse',
  ]);
  expect(verdicts(record('reached', 620_000, first))).toEqual([]);
  expect(verdicts(first, record('lost', 620_000, first, outOf('w1')))).toEqual(['worse']);
});

it('a loss stays as it is while the API server fails, and ends when the pods have left', () => {
  expect(verdicts(record('unknown', 900_000, record('lost')))).toEqual(['settling']);
  expect(verdicts(record('unknown', 900_000, record('lost'), into('w1'), networkOf('web@w2')))).toEqual([]);
  expect(record('unknown', 2, record('reached')).verdict.kind).toBe('unknown');
});

it('a difference names the node, the direction and the pods', () => {
  expect(toNetworkFindings('intel', [record('lost')])).toEqual([
    {
      key: 'pod network',
      node: 'intel',
      subject: { kind: 'pod network' },
      verdict: 'stop',
      waitUntil: 'patience',
      brief: 'the pod network is broken',
      extent: 1,
      failsOn: ['intel'],
      text: 'pod network: other nodes cannot reach its pods (tried web@w1)',
    },
  ]);
  expect(toNetworkFindings('intel', [record('lost', 1, undefined, outOf('c1'))])[0]?.text).toContain('it cannot reach');
  expect([verdicts(record('untested')), verdicts(record('untested'), record('reached'))]).toEqual([['fine'], []]);
});

it('counts a node as reachable if none of its paths is lost', () => {
  const at = (kind: PathVerdict['kind'], path = into('c1')) => record(kind, 1, undefined, path);
  const records = [at('reached'), at('lost', outOf('c1')), at('reached', into('w1')), at('untested', into('w2'))];
  const old = new Map([
    ['w3', true],
    ['w4', true],
    ['w5', false],
  ]);
  expect(countTestedNodes(records, old)).toEqual({
    new: { reachable: 1, tested: 2 },
    old: { reachable: 2, tested: 3 },
  });
});
