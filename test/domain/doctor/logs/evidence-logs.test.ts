import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { Container, StaticPod } from '../../../../source/domain/tabs/containers.ts';
import type { PodWarning } from '../../../../source/domain/tabs/pods.ts';
import { selectDiagnosis, selectLogsToRead } from '../../../../source/state/doctor/select-diagnosis.ts';
import { emptyTabsState, withReadResult } from '../../../../source/state/tabs/tab-store.ts';
import { parseContainerRows } from '../../../../source/talosctl/parsers.ts';
import { getReadingKey } from '../../../../source/talosctl/readings/table.ts';
import { actionsOf } from '../../../helpers/advice.ts';
import { clusterOf, homelabNodes } from '../../../helpers/cluster.ts';
import { addresses, type Case, doctorInput } from '../../../helpers/doctor.ts';
import { homelabNode, ok, readAt } from '../../../helpers/nodes.ts';

const minute = 60_000;
const others = homelabNodes.slice(1);

/** @param logs - of the first node, by service or container */
function examine(wanted: Case, logs: Readonly<Record<string, readonly string[]>> = {}) {
  const { cluster, viewState } = doctorInput(wanted);
  let read = viewState.nodes.get(addresses.ryzen) ?? emptyTabsState;
  for (const [name, value] of Object.entries(logs)) {
    const key = getReadingKey({ reading: name.includes('/') ? 'containerLog' : 'serviceLog', args: [name] });
    read = withReadResult(read, addresses.ryzen, key, { value }, readAt);
  }
  const state = { ...viewState, nodes: new Map([...viewState.nodes, [addresses.ryzen, read]]) };
  const { groups } = selectDiagnosis(cluster, state);
  const asked = (round: number) => selectLogsToRead(cluster, state, round).map(({ name }) => name);
  return { groups, first: groups[0]?.cause, asked };
}

function recordedContainers(name: string): readonly Container[] {
  const { stdout } = JSON.parse(readFileSync(`test/fixtures/talosctl/v1.13.3/${name}/containers.json`, 'utf8'));
  const asked = ['10.77.0.11', '10.77.0.12', '10.77.0.13'];
  return parseContainerRows(stdout, asked, () => true, readAt).values.get('10.77.0.11') ?? [];
}

describe('a service', () => {
  const withKubelet = (state: string, message: string): Case => {
    const services = [{ id: 'kubelet', state, health: '?', message, changedAt: readAt - minute } as const];
    return { cluster: clusterOf([homelabNode('ryzen', { services }), ...others]) };
  };

  it('that has exited has its own log quoted first', () => {
    const failed = withKubelet('Failed', 'task "kubelet" failed: exit code 1');
    expect(examine(failed).asked(0)).toContain('kubelet');
    const { first } = examine(failed, { kubelet: ['Error: unknown flag: --x'] });
    expect(first?.evidence?.[0]).toEqual({ label: 'kubelet log', text: 'unknown flag: --x' });
  });

  it('whose log ends with a --help hint has the preceding line quoted', () => {
    const failed = withKubelet('Failed', 'task "kubelet" failed: exit code 1');
    const { first } = examine(failed, { kubelet: ['The token is not valid.', "See 'kubelet run --help'."] });
    expect(first?.evidence?.[0]?.text).toBe('The token is not valid.');
  });

  it.each([
    [1, 'Compiled a template', false],
    [137, 'Compiled a template', false],
    [137, 'cannot allocate memory', true],
    [1, 'OK [/cosi.resource.State/Get] 1.2ms stream Success', false],
  ])('that exited with %i after "%s" is quoted: %s', (code, line, isQuoted) => {
    const message = `Error running Containerd(kubelet), going to restart forever: task "kubelet" failed: exit code ${code} (last log "${line}")`;
    const { first } = examine(withKubelet('Waiting', message), { kubelet: [line] });
    expect(first?.evidence?.some(({ text }) => text.includes(line))).toBe(isQuoted);
  });

  it('whose event holds several log lines has the fatal one quoted as plain text', () => {
    const lines = [
      { ts: 1, msg: 'Updated state', v: 0 },
      { ts: 2, msg: 'Failed to start', err: 'no rootfs' },
    ];
    const last = JSON.stringify(lines.map((one) => JSON.stringify(one)).join('\n'));
    const message = `Error running Containerd(kubelet), going to restart forever: task "kubelet" failed: exit code 1 (last log ${last})`;
    const { first } = examine(withKubelet('Waiting', message), {});
    expect(first?.evidence?.[0]).toEqual({ label: 'last line', text: 'Failed to start: no rootfs' });
  });

  it('that never started is explained from the machined log', () => {
    const machined = ['error: kubelet has no volume', 'error: something else'];
    const { first } = examine(withKubelet('Preparing', 'Running pre state'), { machined });
    expect(first?.evidence?.[0]).toEqual({ label: 'machined log', text: 'kubelet has no volume' });
  });
});

describe('a static pod', () => {
  const id = 'kube-system/kube-scheduler-ryzen';
  const log = `${id}:kube-scheduler:0123456789ab`;
  const lastExit = { container: 'containerd://0123456789abcdef', code: 1, ranMs: 2000 };
  const pod: StaticPod = {
    id,
    phase: 'Running',
    isReady: false,
    unmet: [],
    restarts: 9,
    images: [],
    lastExit,
  };
  const withPod = (changes: Partial<StaticPod> = {}): Case => ({
    read: { ryzen: { staticPods: [{ ...pod, ...changes }] } },
  });

  it('that crashes shows its last line, exit code and restarts, and no restart is offered', () => {
    const { first } = examine(withPod(), { [log]: ['Error: bad profile'] });
    expect(first?.text).toBe('kube-scheduler keeps crashing');
    expect(first?.evidence?.map(({ text }) => text)).toEqual(['bad profile', 'exit code 1, 9 restarts']);
    expect(actionsOf(first)).toEqual([]);
  });

  it('that exits with 0 keeps restarting, and its liveness probe is suspected', () => {
    const { first } = examine(withPod({ lastExit: { ...lastExit, code: 0 } }));
    expect(first).toMatchObject({
      text: 'kube-scheduler keeps restarting',
      next: expect.stringContaining('liveness probe'),
    });
  });

  it('has a fallback log read only if the first is empty', () => {
    expect(examine(withPod()).asked(0)).toEqual([log]);
    expect(examine(withPod(), { [log]: [] }).asked(1)).toEqual([`${id}:kube-scheduler`]);
    expect(examine(withPod(), { [log]: ['Error: bad profile'] }).asked(1)).toEqual([]);
  });

  it('is reported while briefly up between crashes, but not once it is stable', () => {
    const since = (ms: number) => withPod({ isReady: true, running: { container: '', since: readAt - ms } });
    expect(examine(since(1000)).first?.key).toBe('static-pod:kube-scheduler');
    expect(examine(since(5 * minute)).groups).toEqual([]);
  });

  it('is found in the list of containers when the kubelet reports nothing', () => {
    const pods = recordedContainers('real-all-api-servers-crash');
    const { first, asked } = examine({ read: { ryzen: { staticPods: [], pods } } });
    expect(first?.text).toBe('kube-apiserver keeps crashing');
    expect(asked(0)[0]).toBe('kube-system/kube-apiserver-cp1:kube-apiserver:422ac805d5dd');
  });
});

describe('a pod of kube-system', () => {
  const crashing = (id: string, changes: Partial<NonNullable<PodWarning['pod']>> = {}): PodWarning => ({
    namespace: id.split('/')[0] ?? '',
    object: '',
    reason: 'CrashLoopBackOff',
    message: '',
    at: readAt - minute,
    pod: { id, node: 'ryzen', isReady: false, restarts: 7, lastExit: { container: '', code: 1 }, ...changes },
  });
  const coredns = 'kube-system/coredns-97b497d9-c5twl';

  it('is quoted from its exited container', () => {
    const read = { ryzen: { pods: recordedContainers('real-coredns-crashes') } };
    const logs = { [`${coredns}:coredns:69b2e330c950`]: ['[FATAL] plugin/loop: Loop detected'] };
    const { first } = examine({ read, warnings: ok([crashing(coredns)]) }, logs);
    expect([first?.text, first?.evidence?.[0]?.text]).toEqual(['coredns keeps crashing', 'plugin/loop: Loop detected']);
  });

  it('that crashes is listed as an effect of a crashing CNI', () => {
    const { groups } = examine({
      warnings: ok([crashing(coredns), crashing('kube-system/kube-flannel-x7k2p')]),
    });
    expect(groups.map(({ cause, follows }) => [cause.key, follows.length])).toEqual([['pod:kube-flannel', 1]]);
  });

  it('is no problem after one exit, and the pods of users are not examined', () => {
    const once = crashing(coredns, { lastExit: { container: '', code: 1, ranMs: 600 * minute } });
    expect(examine({ warnings: ok([once, crashing('media/web-x7k2p')]) }).groups).toEqual([]);
  });
});

it.each([
  ['context deadline exceeded', true, true],
  ['context deadline exceeded', false, false],
  ['x509: certificate has expired', true, false],
])('a kubelet cannot renew its lease (%s); the API serves: %s; a restart helps: %s', (error, serves, helps) => {
  const lines = [JSON.stringify({ ts: readAt + 0.5, caller: 'a.go:1', msg: 'Failed to update lease', err: error })];
  const node = homelabNode('ryzen', { kubernetes: { name: 'ryzen', ready: false, cordoned: false } });
  const object = {
    name: 'ryzen',
    role: 'controlplane',
    ready: false,
    addresses: [addresses.ryzen],
  } as const;
  const cluster = clusterOf([node, ...others], serves ? { kubernetesNodes: ok([object]) } : {});
  const { first } = examine({ cluster, read: { ryzen: { kubeletLog: lines } } }, { kubelet: lines });
  expect(first?.evidence?.[0]?.text).toBe(`Failed to update lease: ${error}`);
  expect(actionsOf(first).includes('restart')).toBe(helps);
});
