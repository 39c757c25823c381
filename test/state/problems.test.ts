import { describe, expect, it } from 'vitest';
import { buildNodesTableOutput } from '../../source/commands/nodes/run.ts';
import type { Application } from '../../source/domain/apps/types.ts';
import { loadingState } from '../../source/domain/base/loaded.ts';
import type { NodeRecord } from '../../source/domain/cluster/nodes/node.ts';
import { completeFinding, type FindingDraft } from '../../source/domain/doctor/finding.ts';
import { listProblems, type ProblemSources } from '../../source/domain/problems/list-problems.ts';
import {
  selectClusterVerdict,
  selectNodeVerdict,
  selectProblems,
  toProblemSources,
} from '../../source/state/problems.ts';
import { clusterOf, homelabNodes } from '../helpers/cluster.ts';
import { addresses } from '../helpers/doctor.ts';
import { ago } from '../helpers/doctor-findings.ts';
import { etcdStatusOf, failingContact, homelabMembers, homelabNode, ok, readAt } from '../helpers/nodes.ts';

const { intel, ryzen } = addresses;
const withIntel = (node: NodeRecord) => clusterOf(homelabNodes.map((one) => (one.address === intel ? node : one)));
const noStatus = { status: 'failed', at: readAt, error: { kind: 'refused', message: 'refused', hint: null } } as const;
const failed = (id: string) =>
  ({ id, state: 'Failed', health: '?', message: 'exit code 1', changedAt: ago(60) }) as const;

const healthy = clusterOf(homelabNodes);
const silent = withIntel({ ...homelabNode('intel', { etcdStatus: noStatus }), contact: failingContact(3) });
const crashed = withIntel(homelabNode('intel', { services: [failed('kubelet')] }));
const full = withIntel(homelabNode('intel', { memory: { usedBytes: 99e8, totalBytes: 1e10 } }));
const learning = withIntel(homelabNode('intel', { etcdStatus: { ...etcdStatusOf('intel'), learner: true } }));

const crashChains = toProblemSources(crashed).chains;

const list = (state = healthy, more: Partial<ProblemSources> = {}) =>
  listProblems({ ...toProblemSources({ ...state }), ...more });
const finding = (name: FindingDraft['name'], more: Partial<FindingDraft> = {}) =>
  completeFinding({ name, text: name, next: '', ...more });
const chainOf = (...args: Parameters<typeof finding>) => ({ cause: finding(...args), follows: [] });
const app = (name: string, node: string, more: Partial<Application> = {}) =>
  ({
    key: `Deployment apps/${name}`,
    node,
    state: 'down',
    since: 5,
    reason: 'no pod',
    hasProblem: true,
    pods: [],
    failures: [],
    services: [],
    ...more,
  }) as Application;

describe('one fault is one problem', () => {
  it('finds none in a healthy cluster, and knows nothing of an unlisted node', () => {
    expect(selectProblems(healthy)).toEqual([]);
    expect([intel, 'other'].map((one) => selectNodeVerdict(healthy, one).health)).toEqual(['healthy', 'unknown']);
  });

  it('puts the etcd member and the applications under their silent node', () => {
    const apps = [app('db', 'intel', { hasProblem: false }), app('web', 'intel', { state: 'short' })];
    expect(list(silent, { apps })).toMatchObject([
      {
        subject: { kind: 'node', address: intel, name: 'intel' },
        severity: 'unhealthy',
        excuse: null,
        remedy: { next: expect.any(String) },
        effects: [{ severity: 'unhealthy', text: 'down: no pod' }, { severity: 'degraded' }],
        reasons: [{ origin: 'etcd' }, { origin: 'node' }],
        takesDown: { apps: ['apps/db'], data: [] },
      },
    ]);
  });

  it('lists other applications apart, once they are in trouble', () => {
    const apps = [app('db', 'ryzen'), app('new', 'ryzen', { hasProblem: false })];
    expect(list(silent, { apps }).slice(1)).toMatchObject([
      { since: 5, takesDown: { apps: ['apps/db'] }, excuse: null },
    ]);
    expect(list(full, { apps: [app('db', 'intel')] })).toHaveLength(2);
  });

  describe('on a node that runs out of memory', () => {
    const killedAt = 3_600_000;
    const chains = [chainOf('out-of-memory', { node: intel, since: killedAt })];
    const killed = (more = {}) => ({
      id: 'apps/db-0',
      node: 'intel',
      problem: 'CrashLoopBackOff',
      warnings: [],
      crash: { at: killedAt - 300_000, exitCode: 137, container: 'db' },
      ...more,
    });
    const exitedWith = (reason: string, memoryLimitBytes: number | null) => ({
      failing: { name: 'db', exit: { code: 137, reason }, memoryLimitBytes },
    });
    const countProblems = (pods: readonly object[], more = {}, sources = {}) =>
      list(healthy, { chains, apps: [app('db', 'intel', { pods: pods as never, ...more })], ...sources }).length;

    it('takes a killed application for an effect', () => {
      expect(countProblems([killed()])).toBe(1);
      expect(countProblems([killed(exitedWith('OOMKilled', null))])).toBe(1);
      expect(countProblems([killed(exitedWith('Error', 1e9))])).toBe(1);
    });

    it('goes by the recorded exit code between two kills', () => {
      const pods = [
        killed({ id: 'apps/db-1', node: 'ryzen', problem: null, crash: null }),
        killed({ problem: null, crash: null }),
      ];
      const killedWith = (exitCode: number) => ({
        ...{ state: 'up', trouble: 'between crashes' },
        failures: [{ at: killedAt, pod: 'apps/db-0', node: 'intel', crash: 'exit', exitCode }],
      });
      expect(countProblems(pods, killedWith(137))).toBe(1);
      expect(countProblems(pods, killedWith(1))).toBe(2);
    });

    it.each([
      ['exits by itself', [killed({ crash: { at: killedAt, exitCode: 1, container: 'db' } })]],
      ['was killed long before', [killed({ crash: { at: killedAt - 600_000, exitCode: 137, container: 'db' } })]],
      ['hits its own limit', [killed(exitedWith('OOMKilled', 1e9))]],
      ['is also killed on another node', [killed(), killed({ node: 'ryzen' })]],
      ['has never run', [killed({ crash: null })]],
      ['has no pod', []],
    ])('lists an application apart if it %s', (_name, pods) => {
      expect(countProblems(pods)).toBe(2);
    });

    it.each([
      ['another node', chainOf('out-of-memory', { node: ryzen, since: killedAt })],
      ['another fault', chainOf('kernel', { node: intel, since: killedAt })],
      ['an unknown time', chainOf('out-of-memory', { node: intel })],
    ])('does not blame a kill on %s', (_name, chain) => {
      expect(countProblems([killed()], {}, { chains: [chain] })).toBe(2);
    });
  });

  it('keeps two failed services apart', () => {
    const state = withIntel(homelabNode('intel', { services: [failed('ext-a'), failed('ext-b')] }));
    expect(list(state).map(({ reasons }) => reasons.map(({ short }) => short))).toEqual([
      ['ext-a failed'],
      ['ext-b failed'],
    ]);
  });

  it('gives each volume its own data, with the link first and then the worst', () => {
    const faulted = (key: string) => {
      const text = `${key} is faulted`;
      const reason = { origin: 'data', address: null, severity: 'unhealthy', key, short: text, text } as const;
      return chainOf('data-unavailable', { key, reasons: [reason] });
    };
    const chains = [chainOf('storage'), faulted('a'), faulted('b'), chainOf('cordon')];
    expect(
      list(healthy, { chains, unread: [{ short: '?', text: '?' }], linkLoss: 'link lost' }).map((one) => [
        one.key,
        one.excuse,
        ...one.takesDown.data,
      ]),
    ).toEqual([
      ['link', null],
      ['a', null, 'a is faulted'],
      ['b', null, 'b is faulted'],
      ['storage', null],
      ['unread status', null],
    ]);
  });

  it('keeps its identity while only the load changes', () => {
    const nodes = {
      ...crashed.nodes,
      byId: { ...crashed.nodes.byId, [ryzen]: { ...homelabNode('ryzen'), cpuPercent: 77 } },
    };
    expect(selectProblems({ ...crashed })).toBe(selectProblems({ ...crashed, nodes }));
  });
});

describe('excuses', () => {
  const planned = new Set([intel]);
  const hidden = { chains: [], mutedChains: crashChains };
  const otherHidden = { chains: [], mutedChains: [chainOf('service', { node: intel, key: 'service:trustd' })] };
  const loading = clusterOf([
    homelabNode('ryzen', { services: loadingState }),
    homelabNode('intel', { services: [failed('kubelet')] }),
    homelabNode('m1mac'),
  ]);
  it.each([
    ['a planned absence', silent, { planned }, 'planned'],
    ['work on another node', silent, { planned: new Set([ryzen]) }, null],
    ['a crash during planned work', crashed, { planned }, null],
    ['full memory during planned work', full, { planned }, null],
    [
      'an application on a planned node',
      healthy,
      { planned: new Set([null, intel]), apps: [app('db', 'intel')] },
      'planned',
    ],
    ['an outside upgrade', silent, { chains: [], planned }, 'planned'],
    ['a status that is no problem', crashed, { chains: [] }, 'unconfirmed'],
    ['a mute', crashed, hidden, 'muted'],
    ['a start beside the mute of another service', crashed, { ...otherHidden, starting: planned }, 'starting'],
    [
      'a mute on another node',
      crashed,
      { chains: [], mutedChains: [chainOf('service', { node: ryzen })] },
      'unconfirmed',
    ],
  ])('%s', (_, state, more, excuse) => {
    expect(list(state, more)[0]?.excuse).toBe(excuse);
  });

  it('does not take a node that is still loading for muted', () => {
    expect(list(loading, hidden).map(({ excuse }) => excuse)).toEqual(['muted', 'unconfirmed']);
  });

  it('leaves a muted problem in its row only', () => {
    const state = { ...crashed, mutedKinds: ['service'] };
    expect([selectNodeVerdict(state, intel).health, selectClusterVerdict(state).health]).toEqual([
      'degraded',
      'healthy',
    ]);
  });
});

describe('an etcd member', () => {
  it('degrades its node, and is named once for the cluster', () => {
    expect(selectNodeVerdict(learning, intel)).toMatchObject({ health: 'degraded', reasons: ['etcd is a learner'] });
    expect(selectClusterVerdict(learning).reasons).toEqual(['etcd member intel is a learner']);
    expect(selectProblems(learning)).toHaveLength(1);
  });

  it('marks its row if its database is nearly full', () => {
    const [problem] = list(healthy, { chains: [chainOf('etcd-space', { concerns: [intel] })] });
    expect(problem?.reasons).toMatchObject([{ origin: 'rule' }, { address: intel, short: 'etcd nearly full' }]);
  });

  it('is not shown as one after its removal', () => {
    const etcdMembers = ok(homelabMembers.filter(({ hostname }) => hostname !== 'intel'));
    const { text } = buildNodesTableOutput({ ...healthy, etcdMembers }, readAt);
    expect([/^intel .* member /m.test(text), /^m1mac .* member /m.test(text)]).toEqual([false, true]);
  });
});

describe('what a status belongs to', () => {
  const on = (name: FindingDraft['name']) => chainOf(name, { node: intel });
  const noApi = clusterOf(homelabNodes.map((one) => ({ ...one, apiServer: { kind: 'stopped', exitCode: 1 } })));
  it.each([
    ['api', 'static-pods', noApi, {}],
    ['etcd', 'etcd-quorum', learning, { chains: [chainOf('storage'), chainOf('etcd-quorum')] }],
    ['etcd', 'etcd-data', learning, { chains: [on('clock'), on('etcd-data')] }],
    ['etcd', undefined, learning, { chains: [chainOf('etcd-space')] }],
    ['node', 'service', crashed, { chains: [on('clock'), ...crashChains] }],
    ['node', 'unknown', crashed, { chains: [on('memory'), on('unknown')] }],
    [
      'node',
      'stage',
      crashed,
      { chains: [on('stage')], mutedChains: [chainOf('service', { node: ryzen, key: 'service:kubelet' })] },
    ],
    ['node', undefined, crashed, { chains: [on('stage')], mutedChains: crashChains }],
    ['node', undefined, crashed, { chains: [chainOf('etcd-slow')] }],
    ['unread', undefined, healthy, { chains: [chainOf('etcd-slow')], unread: [{ short: '?', text: '?' }] }],
  ])('%s: %s', (origin, name, state, more) => {
    const owners = list(state, more).filter(({ reasons }) => reasons.some((one) => one.origin === origin));
    expect(owners.map((one) => one.finding?.name)).toEqual([name]);
  });

  it('lets the node speak before etcd', () => {
    expect(list(silent, { chains: [] })).toMatchObject([{ short: 'not responding' }]);
  });

  it('drops only an unknown finding for having none', () => {
    const chains = [chainOf('unknown'), chainOf('data-unavailable', { severity: 'bad' })];
    expect(list(healthy, { chains })).toMatchObject([{ key: 'data-unavailable', severity: 'unhealthy' }]);
  });

  it('calls a node unknown if the failure is on this side', () => {
    const contact = { ...failingContact(3), error: { kind: 'endpoint', message: 'no endpoint', hint: null } } as const;
    const state = clusterOf(homelabNodes.map((one) => ({ ...one, contact })));
    const chains = [on('memory'), on('not-responding')];
    expect(
      list(state, { chains })
        .map(({ severity }) => severity)
        .slice(0, 2),
    ).toEqual(['degraded', 'unknown']);
  });
});

it('passes on the whole remedy', () => {
  const remedy = {
    next: 'Reboot it.',
    steps: [{ action: 'reboot', node: { address: '10.0.0.1', name: 'oak' } }],
  } as const;
  expect(list(healthy, { chains: [chainOf('kernel', remedy)] })[0]?.remedy).toEqual(remedy);
});

describe('a problem passes on', () => {
  it('that its cause is unknown, and what its application suffers from', () => {
    const chains = [chainOf('pods', { isCauseUnknown: true }), chainOf('dns', { appCause: 'no name' })];
    const [unknown, known] = list(healthy, { chains });
    expect([unknown?.remedy, known?.remedy]).toEqual([{ next: '', isCauseUnknown: true }, { next: '' }]);
    expect([unknown?.appCause, known?.appCause]).toEqual([undefined, 'no name']);
  });

  it('no effect that is only a notice', () => {
    const chain = { cause: finding('dns'), follows: [finding('kernel', { severity: 'notice' })] };
    expect(list(healthy, { chains: [chain] })).toMatchObject([{ effects: [] }]);
  });
});

it('lists a lost link first, then an unfinished run, then checks that keep failing', () => {
  const [other = expect.unreachable()] = list(crashed);
  const run = { ...other, subject: { kind: 'run', leftovers: [] } } as const;
  const check = { name: 'kernel log', command: 'dmesg', error: noStatus.error, rounds: 3, since: 0, lastAt: 600_000 };
  const problems = list(healthy, { run, linkLoss: 'lost', failedChecks: [{ ...check, node: intel }] });
  expect(problems.map(({ subject }) => subject.kind)).toEqual(['link', 'run', 'cluster']);
});
