import { describe, expect, it } from 'vitest';
import {
  describeCertExpiry,
  describeKubeconfigPlan,
  getServerWarning,
  listSideEffects,
} from '../../../source/domain/kubeconfig/messages.ts';
import { planKubeconfig, validateContextName } from '../../../source/domain/kubeconfig/plan-kubeconfig.ts';
import type {
  AdminKubeconfigInfo,
  KubeconfigSummary,
  KubeconfigWriteOptions,
} from '../../../source/domain/kubeconfig/types.ts';
import { homelabNode } from '../../helpers/nodes.ts';
import { createRandom } from '../../helpers/property-seed.ts';

const offered: AdminKubeconfigInfo = {
  cluster: 'homelab',
  user: 'admin@homelab',
  context: 'admin@homelab',
  server: 'https://10.0.0.1:6443',
  certificateNotAfter: null,
};

const wishes: KubeconfigWriteOptions = { mode: 'merge', contextName: null, makesCurrent: false, overwrites: false };

function file(changes: Partial<KubeconfigSummary> & { readonly server?: string } = {}): KubeconfigSummary {
  const { server = offered.server, ...rest } = changes;
  return {
    clusters: [{ name: 'homelab', server, isSame: false }],
    users: [{ name: 'admin@homelab', isSame: false }],
    contexts: [
      { name: 'admin@homelab', cluster: 'homelab', user: 'admin@homelab' },
      { name: 'mine', cluster: 'homelab', user: 'me' },
    ],
    current: 'mine',
    ...rest,
  };
}

const plan = (there: KubeconfigSummary | null, wanted: Partial<KubeconfigWriteOptions> = {}) =>
  planKubeconfig(offered, there, { ...wishes, ...wanted });

const changes = ({ entries }: ReturnType<typeof plan>) =>
  Object.values(entries).map(({ name, change }) => `${name} ${change}`);

describe('a new kubeconfig', () => {
  it('uses the names from Talos and sets the current context', () => {
    const planned = plan(null);
    expect(changes(planned)).toEqual(['homelab added', 'admin@homelab added', 'admin@homelab added']);
    expect(planned).toMatchObject({ currentAfter: 'admin@homelab', replaces: false, blocked: null });
  });
});

describe('a file with the same cluster', () => {
  it('is not overwritten by default, and another context name is suggested', () => {
    const { blocked, freeName } = plan(file());
    expect(freeName).toBe('admin@homelab-1');
    expect(blocked).toBe(
      'the context admin@homelab already exists: renew it, as the server is the same, or use another name, e.g. admin@homelab-1',
    );
    expect(plan(file({ server: 'https://elsewhere' })).blocked).toContain(
      'the context admin@homelab already exists: replace it, or use another name, e.g. admin@homelab-1',
    );
  });

  it('is renewed if overwriting is allowed, and other affected contexts are listed', () => {
    const planned = plan(file(), { overwrites: true });
    expect(changes(planned)).toEqual(['homelab renewed', 'admin@homelab renewed', 'admin@homelab unchanged']);
    expect(planned).toMatchObject({
      blocked: null,
      replaces: true,
      affected: ['mine'],
      currentAfter: 'mine',
    });
    expect(listSideEffects(planned)).toContainEqual({
      text: 'this also changes mine, which use the replaced entries',
      isRisky: true,
    });
  });

  it('has its entry replaced, not renewed, if the server differs', () => {
    expect(changes(plan(file({ server: 'https://elsewhere' }), { overwrites: true }))[0]).toBe('homelab replaced');
  });

  it('gets unused cluster and user names when another context name is chosen', () => {
    const planned = plan(file(), { contextName: 'lab' });
    expect(changes(planned)).toEqual(['homelab-1 added', 'admin@homelab-1 added', 'lab added']);
    expect(planned).toMatchObject({ blocked: null, replaces: false, sameServer: ['admin@homelab', 'mine'] });
  });

  it('gets the next free suffix if a numbered name is taken too', () => {
    const there = file();
    const clusters = [...there.clusters, { name: 'homelab-1', server: 'x', isSame: false }];
    expect(changes(plan({ ...there, clusters }, { contextName: 'lab' }))[0]).toBe('homelab-2 added');
  });

  it('is unchanged if up to date, apart from switching the current context on request', () => {
    const same = file({
      clusters: [{ name: 'homelab', server: offered.server, isSame: true }],
      users: [{ name: 'admin@homelab', isSame: true }],
    });
    expect(plan(same).blocked).toContain('already up to date; nothing to change');
    const current = plan(same, { makesCurrent: true });
    expect(current).toMatchObject({ blocked: null, replaces: false, currentAfter: 'admin@homelab' });
    expect(describeKubeconfigPlan(current).at(-1)).toBe('the current context becomes admin@homelab, instead of mine');
  });
});

describe('other files in KUBECONFIG', () => {
  const listed = (isEarlier: boolean, current: string | null) => [
    { clusters: [], users: [], contexts: [], current, path: '/work.yaml', isEarlier },
  ];
  const beside = (wanted: Partial<KubeconfigWriteOptions>, isEarlier: boolean, current: string | null) =>
    planKubeconfig(offered, null, { ...wishes, ...wanted }, listed(isEarlier, current));

  it('supply the current context, which changes only on request', () => {
    const kept = beside({}, false, 'work');
    expect(kept).toMatchObject({ currentAfter: 'work', writesCurrent: false });
    expect(describeKubeconfigPlan(kept).at(-1)).toBe('the current context stays work');
    const moved = beside({ makesCurrent: true }, false, 'work');
    expect(describeKubeconfigPlan(moved).at(-1)).toBe('the current context becomes admin@homelab, instead of work');
    expect(beside({ mode: 'own' }, false, 'work').writesCurrent).toBe(false);
    expect(beside({}, false, null).writesCurrent).toBe(true);
  });

  it('block changing the current context if they take precedence', () => {
    expect(beside({ makesCurrent: true }, true, 'work').blocked).toBe(
      'kubectl takes the current context from /work.yaml; change it with kubectl config use-context admin@homelab',
    );
  });

  it('leave the current context unset if the user has none', () => {
    expect(plan(file({ current: null }), { contextName: 'new' }).currentAfter).toBeNull();
  });
});

describe('a separate kubeconfig file', () => {
  it('is not overwritten unless that is allowed', () => {
    expect(plan(file(), { mode: 'own' }).blocked).toContain(
      'the file already exists: replace it, or choose another path',
    );
    const planned = plan(file(), { mode: 'own', overwrites: true });
    expect(planned).toMatchObject({ blocked: null, replaces: true, kept: 0, currentAfter: 'admin@homelab' });
  });
});

it('never changes existing entries unless overwriting is allowed, for any options', () => {
  const random = createRandom();
  const names = ['homelab', 'homelab-1', 'admin@homelab', 'admin@homelab-1', 'x'];
  const some = (): readonly string[] => names.filter(() => random(2) === 0);
  for (let round = 0; round < 500; round += 1) {
    const there: KubeconfigSummary = {
      clusters: some().map((name) => ({
        name,
        server: random(2) === 0 ? offered.server : 's',
        isSame: random(4) === 0,
      })),
      users: some().map((name) => ({ name, isSame: random(4) === 0 })),
      contexts: some().map((name) => ({
        name,
        cluster: names[random(5)] ?? '',
        user: names[random(5)] ?? '',
      })),
      current: null,
    };
    const planned = plan(there, { contextName: random(2) === 0 ? null : (names[random(5)] ?? null) });
    if (planned.blocked !== null) continue;
    expect(planned.replaces).toBe(false);
    const { cluster, user, context } = planned.entries;
    const lists = [there.clusters, there.users, there.contexts] as const;
    [cluster, user, context].forEach(({ name, change }, index) => {
      const isThere = lists[index]?.some((one) => one.name === name);
      expect(`${isThere} ${change}`).toBe(isThere ? 'true unchanged' : 'false added');
    });
  }
});

it.each(['', 'a ', 'a\n', '\u202e', 'x'.repeat(300), '\u001b[31m'])('rejects the context name %j', (name) => {
  expect(validateContextName(name)).not.toBeNull();
});

it('accepts non-Latin context names', () => {
  expect(validateContextName('本番@クラスター')).toBeNull();
});

describe('the server warning', () => {
  const nodes = [homelabNode('ryzen')];
  it.each([
    ['https://192.168.1.101:6443', /is ryzen, so kubectl fails while that node is/],
    ['https://127.0.0.1:6443', /is this machine/],
    ['https://[::1]:6443', /is this machine/],
    ['https://api.example:6443', /is a host name/],
    ['nonsense', /is invalid/],
  ])('is given for %s', (server, words) => {
    expect(getServerWarning(server, nodes)).toMatch(words);
  });
  it("is absent for an IP address that is not a node's", () => {
    expect(getServerWarning('https://192.168.1.200:6443', nodes)).toBeNull();
  });
});

it('describes when the credentials expire', () => {
  const now = Date.parse('2026-11-23T00:00:00Z');
  const certificateNotAfter = Date.parse('2026-11-24T12:00:00Z');
  expect(describeCertExpiry({ ...offered, certificateNotAfter }, now)).toContain('2026-11-24 (1 day)');
  expect(describeCertExpiry({ ...offered, certificateNotAfter: now - 1 }, now)).toContain('expired');
  expect(describeCertExpiry(offered, now)).toContain('token');
});

it('accepts the context of a cluster with a space in its name', () => {
  expect(validateContextName('admin@Home Lab')).toBeNull();
});
