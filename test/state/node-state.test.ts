import { describe, expect, it } from 'vitest';
import { getLastValue, withError } from '../../source/domain/base/loaded.ts';
import { getFreshEtcdStatus } from '../../source/domain/cluster/etcd/etcd.ts';
import type { TalosService } from '../../source/domain/cluster/nodes/node.ts';
import { selectClusterAnswer } from '../../source/state/cluster-answer.ts';
import { selectNodeVerdict, selectProblems } from '../../source/state/problems.ts';
import { applyReading } from '../../source/state/updates.ts';
import { clusterOf, homelabNodes } from '../helpers/cluster.ts';
import { addresses } from '../helpers/doctor.ts';
import { failingContact, homelabNode, ok, readAt } from '../helpers/nodes.ts';

const { intel } = addresses;

describe('a kubelet with a bad flag', () => {
  const crashed = (pid: number): TalosService => ({
    id: 'kubelet',
    state: 'Waiting',
    health: 'Fail',
    changedAt: readAt - 30_000 + pid,
    message: String.raw`Error running Containerd(kubelet), going to restart forever: task "kubelet" failed: exit code 1 (last log "E0102 20:10:11.599768 ${pid} run.go:72] \"command failed\" err=\"failed to parse kubelet flag: unknown flag: --max-podz\"")`,
  });
  const started = {
    ...crashed(888),
    state: 'Running',
    message: 'Started task kubelet (PID 888) for container kubelet',
  };
  const etcd: TalosService = { id: 'etcd', state: 'Running', health: 'OK', message: '', changedAt: 0 };
  const readInTurn = (...samples: TalosService[]) =>
    samples.reduce(
      (state, sample) => applyReading(state, 'services', new Map([[intel, [etcd, sample]]]), new Map(), readAt),
      clusterOf(homelabNodes),
    );

  it.each([1, 2, 3])('has the same cause, start and cure after %i readings of its loop', (count) => {
    const state = readInTurn(...[crashed(523), started, crashed(888)].slice(0, count));
    expect(selectNodeVerdict(state, intel).reasons).toEqual([
      'kubelet failed: exit code 1 (last log "failed to parse kubelet flag: unknown flag: --max-podz")',
    ]);
    expect(selectProblems(state)).toMatchObject([
      { since: crashed(523).changedAt, remedy: { next: expect.stringContaining('Remove "max-podz"') } },
    ]);
  });

  it('still fails while its check has no result yet, if it has crashed twice', () => {
    const state = readInTurn(crashed(523), { ...started, health: '?' }, crashed(15_000), { ...started, health: '?' });
    expect(selectNodeVerdict(state, intel).reasons).toEqual([expect.stringMatching(/^kubelet failed: exit code 1/)]);
  });

  it('counts as up while its check has no result yet, if it has crashed only once', () => {
    expect(selectProblems(readInTurn(crashed(523), { ...started, health: '?' }))).toEqual([]);
  });

  it('is healthy as soon as its check passes', () => {
    expect(selectProblems(readInTurn(crashed(523), { ...started, health: 'OK' }))).toEqual([]);
  });

  it.each<[string, TalosService[]]>([
    ['has recovered in between', [{ ...started, health: 'OK' }, started]],
    ['has run for a minute', [{ ...started, changedAt: readAt - 60_000 }]],
  ])('is no longer blamed on the flag if it %s', (_, later) => {
    expect(selectNodeVerdict(readInTurn(crashed(523), ...later), intel).reasons[0]).toMatch(/^kubelet not healthy/);
  });
});

it.each([
  ['rebooting', 1, 'Running', false],
  ['rebooting', 0, 'Finished', false],
  ['rebooting', 0, 'Running', true],
  ['running', 1, 'Running', true],
])('counts the member of a %s node after %i failed requests, with etcd %s: %s', (stage, failures, state, isCounted) => {
  const status = getLastValue(homelabNode('intel').facts.machineStatus) ?? expect.unreachable();
  const node = homelabNode('intel', {
    machineStatus: { ...status, stage },
    services: [{ id: 'etcd', state, health: '?', message: '', changedAt: readAt }],
  });
  const contact = failures > 0 ? failingContact(failures) : node.contact;
  expect(getFreshEtcdStatus({ ...node, contact }) !== null).toBe(isCounted);
});

it('says that Kubernetes cannot be reached only if the applications are unseen too', () => {
  const kubernetesNodes = withError(ok([]), { kind: 'other', message: 'no kubeconfig', hint: null }, readAt);
  const state = { ...clusterOf(homelabNodes), kubernetesNodes };
  expect(selectClusterAnswer(state).text).toContain('Kubernetes cannot be reached');
  expect(selectClusterAnswer({ ...state, apps: ok(new Map()) }).text).toContain('their Node objects cannot be read');
});
