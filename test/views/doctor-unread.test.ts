import { describe, expect, it } from 'vitest';
import type { FailureKind } from '../../source/domain/base/failure.ts';
import { loadingState } from '../../source/domain/base/loaded.ts';
import { doctorReport, doctorView } from '../../source/views/doctor.ts';
import { clusterOf, homelabNodes } from '../helpers/cluster.ts';
import { type Case, doctorInput } from '../helpers/doctor.ts';
import { noticesOf } from '../helpers/doctor-findings.ts';
import { makeNode, readAt } from '../helpers/nodes.ts';

function judge(wanted: Case) {
  const input = { ...doctorInput(wanted), nodes: [], now: readAt };
  return [doctorView.verdict(input).text, doctorReport.exitCode(input)];
}

const failure = (kind: FailureKind) =>
  ({ status: 'failed', at: readAt, error: { kind, message: 'no', hint: null } }) as const;

const worker = makeNode('192.168.1.104', {
  ...{ machineType: 'worker', hostname: 'w1', identity: 'w1' },
  ...{ etcdMemberId: null, etcdStatus: loadingState },
});

describe('without a problem, the doctor', () => {
  it.each([
    ['timeout', 'Cannot read volumes; no other problem found.', 1],
    ['permission', 'No problem found in what could be read.', 0],
    ['unimplemented', 'Nothing is wrong.', 0],
  ] as const)('weighs a read that fails with %s', (kind, text, code) => {
    expect(judge({ unread: { volumes: failure(kind) } })).toEqual([text, code]);
  });

  it('does not say that nothing is wrong if Kubernetes is out of reach', () => {
    expect(judge({ warnings: failure('timeout') })).toEqual(['No problem found in what could be read.', 1]);
  });

  it('fails if it has seen only workers', () => {
    const cluster = clusterOf([worker], { etcdMembers: loadingState });
    expect(judge({ cluster })).toEqual(['Cannot read etcd; no other problem found.', 1]);
  });
});

describe('a worker among the endpoints', () => {
  const textsOf = (...input: Parameters<typeof clusterOf>) =>
    noticesOf({ cluster: clusterOf(...input) }).map(({ text }) => text);

  it('is a notice that names it', () => {
    expect(textsOf([...homelabNodes, worker], { endpoints: ['192.168.1.101', '192.168.1.104:50000'] })).toEqual([
      expect.stringMatching(/remove w1 from the endpoints/),
    ]);
    expect(textsOf([...homelabNodes, worker])).toEqual([]);
  });

  it('is fine if it is the only node', () => {
    expect(textsOf([worker], { endpoints: [worker.address], etcdMembers: loadingState })).toEqual([]);
  });
});
