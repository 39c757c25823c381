import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { getLastValue, loadingState } from '../../../../source/domain/base/loaded.ts';
import type { RunState } from '../../../../source/domain/run/types.ts';
import { updateStore } from '../../../../source/state/store.ts';
import { beforeTry } from '../../../domain/run/preflight/recheck-lab.ts';
import { createAddresses } from '../../../helpers/addresses.ts';
import { answer } from '../../../helpers/fake-runner.ts';
import { type HandlerLab, nodeNamed, passUntil, startHandlerLab } from '../../../helpers/handler-lab.ts';
import { makeNode } from '../../../helpers/nodes.ts';

beforeEach(() => vi.useFakeTimers({ now: Date.parse('2026-11-23T05:00:00Z') }));
afterEach(() => vi.useRealTimers());

const never = new AbortController().signal;
const ryzen = '192.168.1.101';
const intel = '192.168.1.102';
const m1mac = '192.168.1.103';

const observe = (lab: HandlerLab, state: RunState, name = 'intel') =>
  passUntil(lab.handlers.observe(state, nodeNamed(state, name), never));

const silent = {
  through: '192.168.1.101',
  answers: false,
  version: null,
  bootId: null,
  bootMarker: null,
  schematic: null,
  extensions: null,
  stage: null,
  ready: null,
  servicesDown: null,
  kubernetesReady: null,
  cordoned: null,
  member: 'not known',
};

describe('observing a node', () => {
  it('returns the full state of a healthy node, never using it as the endpoint', async () => {
    const lab = await startHandlerLab();
    const state = lab.begin();
    for (const name of ['ryzen', 'intel', 'm1mac']) {
      lab.calls.splice(0);
      const seen = await observe(lab, state, name);
      expect(seen, name).toMatchObject({
        answers: true,
        version: 'v1.13.1',
        stage: 'running',
        ready: true,
        servicesDown: [],
        kubernetesReady: true,
        cordoned: false,
        member: 'healthy',
      });
      expect(seen.bootId).toMatch(/^[0-9a-f-]{36}$/);
      expect(seen.schematic).toMatch(/^[0-9a-f]{64}$/);
      expect(seen.bootMarker).not.toBeNull();
      const { address } = nodeNamed(state, name);
      expect(lab.calls.filter(({ text }) => text.endsWith(`-e ${address}`))).toEqual([]);
      expect(lab.calls[0]?.timeoutMs).toBe(5000);
      expect(lab.calls.find(({ text }) => text.startsWith('etcd members'))?.text).not.toContain(`-n ${address} `);
    }
  });

  it('makes only one call if the node does not respond', async () => {
    const lab = await startHandlerLab();
    const state = lab.begin();
    lab.runner.fault({ name: 'node-down', node: intel });
    expect(await observe(lab, state)).toEqual(silent);
    expect(lab.calls).toHaveLength(1);
  });

  it('uses another endpoint if the first one is down', async () => {
    const lab = await startHandlerLab();
    const state = lab.begin();
    await observe(lab, state, 'm1mac');
    const used = lab.calls[0]?.text.split('-e ')[1] ?? '';
    lab.calls.splice(0);
    lab.runner.fault({ name: 'node-down', node: used });
    const seen = await observe(lab, state, 'm1mac');
    expect(seen).toMatchObject({ answers: true, version: 'v1.13.1' });
    expect(lab.calls.some(({ text }) => text.endsWith(`-e ${m1mac}`))).toBe(false);
  });

  it('updates the cluster store', async () => {
    const lab = await startHandlerLab();
    const state = lab.begin();
    lab.intercept = ({ command }) =>
      command[1] === 'nodestatus'
        ? Promise.resolve(
            answer({
              stdout: JSON.stringify({
                node: intel,
                metadata: { id: 'intel', created: '2026-11-23T05:00:00Z', version: '2' },
                spec: { nodename: 'intel', nodeReady: false, unschedulable: true },
              }),
            }),
          )
        : undefined;
    const seen = await observe(lab, state);
    expect(seen).toMatchObject({ cordoned: true, kubernetesReady: false });
    expect(getLastValue(lab.node(intel).facts.kubernetes)).toMatchObject({ cordoned: true, ready: false });
  });
});

it('a service that Talos 1.8.3 lists as "Fail" without ever checking it does not keep a reboot from being verified', async () => {
  const lab = await startHandlerLab();
  const state = lab.begin();
  const row = (id: string): string => `${id}   Running   Fail   3m0s ago   Started task ${id} (PID 1834)`;
  const listed = (...ids: readonly string[]): string =>
    ['NODE   SERVICE   STATE   HEALTH   LAST CHANGE   LAST EVENT', ...ids.map((id) => `${intel}   ${row(id)}`)]
      .map((line) => line.replace(/ {3}/g, '     '))
      .join('\n')
      .concat('\n');
  let stdout = listed('dashboard', 'ext-iscsid');
  lab.intercept = ({ command }) => (command[0] === 'service' ? Promise.resolve(answer({ stdout })) : undefined);
  expect((await observe(lab, state)).servicesDown).toEqual([]);
  stdout = listed('kubelet');
  expect((await observe(lab, state)).servicesDown).toEqual(['kubelet']);
});

describe('a machine that comes back with another address', () => {
  it('is found at the new address even after a long outage, with its etcd member in sync', async () => {
    const odd = createAddresses();
    const lab = await startHandlerLab({}, odd);
    const state = lab.begin();
    odd.holders.set(intel, null);
    expect(await observe(lab, state)).toEqual(silent);
    await vi.advanceTimersByTimeAsync(400_000);
    const moved = '192.168.1.150';
    odd.holders.set(moved, intel);
    odd.listed.set(intel, [moved]);
    odd.peers.set(intel, moved);
    for (let look = 0; look < 20 && !lab.state().nodes.byId[moved]; look += 1) {
      await observe(lab, state);
      await vi.advanceTimersByTimeAsync(2500);
    }
    expect(await observe(lab, state)).toMatchObject({
      answers: true,
      stage: 'running',
      kubernetesReady: true,
      member: 'healthy',
    });
    const checked = await passUntil(lab.handlers.check(state, nodeNamed(state, 'intel'), 'reboot', lab.notify, never));
    expect(checked).toMatchObject({ blocked: [], found: { command: { node: moved } } });
  });
});

describe("the node's etcd member", () => {
  async function memberWith(status: string, members?: string) {
    const lab = await startHandlerLab();
    const state = lab.begin();
    lab.intercept = ({ command, nodes }) => {
      if (command[0] !== 'etcd') return undefined;
      if (command[1] === 'members')
        return members === undefined ? undefined : Promise.resolve(answer({ stdout: members }));
      return nodes.includes(intel) ? Promise.resolve(answer({ exitCode: 1, stderr: status })) : undefined;
    };
    return (await observe(lab, state)).member;
  }

  it('is "behind" if it returns no status', async () => {
    expect(await memberWith('rpc error: code = Unknown desc = error getting status\n')).toBe('behind');
  });

  it('is "gone" if it is not in the member list', async () => {
    const members = [
      'NODE            ID                 HOSTNAME   PEER URLS                    CLIENT URLS                  LEARNER',
      `${ryzen}   00000000000000f1   ryzen      https://${ryzen}:2380   https://${ryzen}:2379   false`,
      `${ryzen}   00000000000000f3   m1mac      https://${m1mac}:2380   https://${m1mac}:2379   false`,
      '',
    ].join('\n');
    expect(await memberWith('error\n', members)).toBe('gone');
  });

  it('is "not known" if the member list cannot be read', async () => {
    expect(await memberWith('error\n', 'nothing of use')).toBe('not known');
  });
});

describe('the etcd member of a wiped machine', () => {
  const reset = {
    kind: 'reset',
    graceful: true,
    reboot: false,
    wipeMode: 'all',
    labels: [],
    userDisks: [],
    snapshot: false,
    overrides: [],
  } as const;

  /** As a program that has never heard of the node takes the run up. */
  async function memberOf(memberId: string | null, listed: readonly string[]) {
    const lab = await startHandlerLab();
    const begun = lab.begin();
    const state: RunState = {
      ...begun,
      plan: { ...begun.plan, task: reset, step: null },
      nodes: begun.nodes.map((own, index) =>
        begun.plan.nodes[index]?.address === intel ? { ...own, before: { ...beforeTry, memberId } } : own,
      ),
    };
    const unheard = makeNode(intel, { etcdMemberId: loadingState, etcdStatus: loadingState, hostname: loadingState });
    updateStore(lab.store, (now) => ({
      ...now,
      nodes: { ...now.nodes, byId: { ...now.nodes.byId, [intel]: unheard } },
    }));
    lab.runner.fault({ name: 'node-down', node: intel });
    lab.intercept = ({ command }) => {
      if (command[1] !== 'members') return undefined;
      const rows = listed.map(
        (id) =>
          `${id}   host-${id.slice(-1)}   https://10.9.9.${id.slice(-1)}:2380   https://10.9.9.${id.slice(-1)}:2379   false`,
      );
      const stdout = [
        'ID                 HOSTNAME   PEER URLS               CLIENT URLS             LEARNER',
        ...rows,
        '',
      ];
      return Promise.resolve(answer({ stdout: stdout.join('\n') }));
    };
    return (await observe(lab, state)).member;
  }

  it('is "gone" only once its previous ID is no longer listed', async () => {
    const own = 'aaaaaaaaaaaaaaa1';
    const other = 'aaaaaaaaaaaaaaa2';
    expect(await memberOf(own, [own, other])).not.toBe('gone');
    expect(await memberOf(own, [other])).toBe('gone');
    expect(await memberOf(null, [other])).toBe('not known');
  });
});
