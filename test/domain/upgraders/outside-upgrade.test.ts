import { describe, expect, it } from 'vitest';
import type { NodeRecord } from '../../../source/domain/cluster/nodes/node.ts';
import { findRunningUpgraders, type Upgrader } from '../../../source/domain/upgraders/controller.ts';
import {
  isTakenDownByOther,
  type OutsideUpgrade,
  trackOutsideUpgrade,
} from '../../../source/domain/upgraders/outside-upgrade.ts';
import { printedAs } from '../../helpers/advice.ts';
import { appPod } from '../../helpers/apps.ts';
import { minute, troubledApp, tupprAt, upgradeNodes } from '../../helpers/upgrades.ts';

function follow(isOurs = false) {
  let last: OutsideUpgrade | null = null;
  return (now: number, nodes: readonly NodeRecord[], ...upgraders: readonly Upgrader[]) => {
    last = trackOutsideUpgrade(last, { nodes, upgraders, isOurs: () => isOurs, now: minute(now) });
    return last && { ...last, down: nodes.filter((node) => isTakenDownByOther(node, last)).length };
  };
}
const look = (...args: Parameters<ReturnType<typeof follow>>) => follow()(...args);

describe('an upgrade by tuppr', () => {
  it('is followed from node to node, and ends two minutes after the last', () => {
    const at = follow();
    const second = tupprAt({ current: ['m1mac'], completed: ['intel'] });
    const all = upgradeNodes({ upgraded: 0 }, { upgraded: 3 }, { upgraded: 6 });
    expect(at(0, upgradeNodes(), tupprAt({ current: ['intel'] }))).toMatchObject({
      text: 'tuppr is upgrading intel, 1 of 3',
      down: 0,
    });
    expect(at(1, upgradeNodes({ upgraded: 0 }), tupprAt({ phase: 'waiting', completed: ['intel'] }))?.text).toBe(
      'tuppr is upgrading, 1 of 3 done',
    );
    expect(at(2, upgradeNodes({ upgraded: 0 }, { silent: 2 }), second)).toMatchObject({
      text: 'tuppr is upgrading m1mac, 2 of 3',
      down: 1,
      program: 'tuppr',
    });
    expect(at(4, upgradeNodes({ upgraded: 0 }, { upgraded: 3 }), second)?.text).toBe(
      'tuppr is upgrading m1mac, 2 of 3',
    );
    expect(at(7, all, tupprAt({ phase: 'idle' }))).toMatchObject({
      text: null,
      down: 0,
      nodes: [{ endedAt: minute(7), isUpgrade: true }],
    });
    expect(at(8.9, all, tupprAt({ phase: 'idle' }))).not.toBeNull();
    expect(at(9, all, tupprAt({ phase: 'idle' }))).toBeNull();
  });

  it('counts several nodes at once, and gives no total if it selects only some', () => {
    expect(look(0, upgradeNodes(), tupprAt({ current: ['intel', 'm1mac'] }))?.text).toBe(
      'tuppr is upgrading 2 nodes, 2 of 3',
    );
    expect(look(0, upgradeNodes(), tupprAt({ current: ['intel'], isPartial: true }))?.text).toBe(
      'tuppr is upgrading intel',
    );
  });

  it('is none while it rests, or has no node left to upgrade', () => {
    expect(look(0, upgradeNodes(), tupprAt({ phase: 'idle' }))).toBeNull();
    expect(
      look(99, upgradeNodes({ upgraded: 0 }, { upgraded: 0 }, { upgraded: 0 }), tupprAt({ phase: 'failed' })),
    ).toBeNull();
    expect(look(99, upgradeNodes(), tupprAt({ phase: 'waiting', completed: ['intel', 'm1mac', 'ryzen'] }))).toBeNull();
  });

  it('excuses only its own node, and only for as long as a reboot takes', () => {
    const tuppr = tupprAt({ current: ['intel'] });
    expect(look(15, upgradeNodes({ silent: 0 }, { silent: 14 }), tuppr)?.down).toBe(1);
    expect(look(16, upgradeNodes({ silent: 0 }), tuppr)?.down).toBe(0);
  });
});

describe('an upgrade with plain talosctl', () => {
  it('is planned from its stage until the node runs again', () => {
    const at = follow();
    expect(at(0, upgradeNodes({ stage: 'upgrading' }))).toMatchObject({
      text: 'intel is being upgraded',
      program: null,
    });
    expect(at(1, upgradeNodes({ upgraded: 1, stage: 'booting' }))).toMatchObject({
      text: 'intel is being upgraded',
      down: 1,
    });
    expect(at(2, upgradeNodes({ upgraded: 1 }))).toMatchObject({ text: null, down: 0 });
  });

  it('is called a reboot if only a drain and a reboot are seen', () => {
    const rebooting = { stage: 'rebooting', isCordoned: true };
    expect(look(0, upgradeNodes(rebooting))?.text).toBe('intel is being rebooted');
    expect(look(0, upgradeNodes(rebooting, rebooting))?.text).toBe('2 nodes are being rebooted');
  });

  it.each([{ stage: 'rebooting' }, { isCordoned: true }, { isCordoned: true, silent: 0 }])(
    'is not assumed for a node that is only %o',
    (parts) => expect(look(1, upgradeNodes(parts))).toBeNull(),
  );

  it('is recognised by the pods if the cordon was not read, or by the new version if nothing else was', () => {
    const periods = [{ state: 'short', since: minute(0), isDisrupted: true }] as const;
    const rebootWithPodOn = (node: string, now: number) => {
      const apps = new Map([['web', troubledApp(0, [appPod('web-1', node)], { periods })]]);
      return trackOutsideUpgrade(null, {
        nodes: upgradeNodes({ stage: 'rebooting' }),
        upgraders: [],
        apps,
        isOurs: () => false,
        now: minute(now),
      })?.text;
    };
    expect([rebootWithPodOn('ryzen', 1), rebootWithPodOn('intel', 1), rebootWithPodOn('ryzen', 10)]).toEqual([
      'intel is being rebooted',
      undefined,
      undefined,
    ]);
    expect(look(1, upgradeNodes({ upgraded: 0, stage: 'booting' }))?.text).toBe('intel is being upgraded');
  });

  it('is not assumed for our own run', () => {
    expect(follow(true)(0, upgradeNodes({ stage: 'upgrading' }))).toBeNull();
  });
});

describe('a stuck upgrade', () => {
  const draining = upgradeNodes({ isCordoned: true });
  const blocked = (isPermanent: boolean) => [{ pod: 'apps/ledger-0', budget: 'apps/keep-primary', isPermanent }];
  const failedJob = { pod: 'cluster-intel-1', lines: ['pulling', 'manifest unknown'] };

  it.each([
    ['never allows an eviction', true, 1.5, 'waiting does not help'],
    ['may allow one later', false, 4, 'allows no eviction now'],
  ])('names a budget that %s, after its own time', (_, isPermanent, limit, advice) => {
    const tuppr = tupprAt({ current: ['intel'] }, { cordonedAt: minute(0), blocked: blocked(isPermanent) });
    expect(look(limit - 0.1, draining, tuppr)).toMatchObject({ hold: null, down: 1 });
    expect(look(limit, draining, tuppr)).toMatchObject({
      ...{ text: null, down: 0 },
      hold: {
        text: "disruption budget apps/keep-primary blocks tuppr's drain",
        address: draining[0]?.address,
        next: expect.stringContaining(advice),
        steps: printedAs(expect.stringContaining('poddisruptionbudgets -n apps')),
        evidence: [{ label: 'keeps', text: 'apps/ledger-0' }],
      },
    });
  });

  it('names the budget although tuppr uncordons the node between its own attempts', () => {
    const tuppr = (drainingSince?: number) =>
      tupprAt({ current: ['intel'], ...(drainingSince && { drainingSince }) }, { blocked: blocked(true) });
    expect(look(2, upgradeNodes(), tuppr(minute(0)))?.hold?.kind).toBe('budget');
    expect(look(2, upgradeNodes(), tuppr())?.hold).toBeNull();
  });

  it('quotes the last lines of a failed Job, or else what tuppr has noted', () => {
    expect(look(1, upgradeNodes(), tupprAt({ current: ['intel'] }, { failedJob }))?.hold).toMatchObject({
      text: "tuppr's upgrade Job failed: manifest unknown",
      steps: printedAs(expect.stringContaining('describe talosupgrade cluster')),
      evidence: failedJob.lines.map((text) => ({ label: 'Job log', text })),
    });
    const failed = tupprAt({ phase: 'failed', failed: [{ node: 'm1mac', error: 'Job failed permanently' }] });
    expect(look(1, upgradeNodes(), failed)?.hold).toMatchObject({
      text: "tuppr's upgrade Job failed: Job failed permanently",
      address: upgradeNodes()[1]?.address,
      next: expect.stringContaining('has given up'),
    });
  });

  it.each([{ silent: 0 }, { stage: 'rebooting' }, { upgraded: 0 }])(
    'ignores a failed Job while its node is %o',
    (parts) => {
      expect(look(1, upgradeNodes(parts), tupprAt({ current: ['intel'] }, { failedJob }))?.hold).toBeNull();
    },
  );

  it('waits for health checks as planned work, and names them once tuppr reports that they fail', () => {
    const healthChecks = ['Ceph is healthy'];
    expect(look(1, upgradeNodes(), tupprAt({ phase: 'waiting', healthChecks }))?.text).toBe(
      'tuppr is upgrading, 0 of 3 done',
    );
    expect(look(14, upgradeNodes(), tupprAt({ phase: 'waiting', healthChecks }))?.text).toBe(
      'tuppr waits for its health checks, 0 of 3 done',
    );
    const checking = tupprAt({ phase: 'checking', healthChecks, message: 'timeout' });
    expect(look(0, upgradeNodes(), checking)?.text).toContain('waits for its health checks');
    expect(look(1.9, upgradeNodes(), checking)?.hold).toBeNull();
    expect(look(2, upgradeNodes(), checking)?.hold).toMatchObject({
      text: "tuppr's upgrade waits for a health check: Ceph is healthy",
      address: null,
      evidence: [{ label: 'tuppr', text: 'timeout' }],
    });
  });

  it.each([
    ['waiting', 15],
    ['working', 45],
  ] as const)('quotes tuppr if it has been %s for %i minutes since its last node', (phase, limit) => {
    const tuppr = tupprAt({ phase, completed: ['intel'], message: 'Cannot reach ryzen' });
    expect(look(limit + 9, upgradeNodes({ upgraded: 10 }, { upgraded: 20 }), tuppr)?.hold).toBeNull();
    expect(look(limit + 10, upgradeNodes({ upgraded: 10 }, { upgraded: 20 }), tuppr)?.hold?.text).toBe(
      "tuppr's upgrade makes no progress: Cannot reach ryzen",
    );
  });

  it('names the budget rather than the Job that it has made fail, and quotes both', () => {
    const failed = { phase: 'failed', failed: [{ node: 'intel', error: 'Job failed' }] } as const;
    const tuppr = tupprAt(failed, { cordonedAt: minute(0), blocked: blocked(true), failedJob });
    const { kind, evidence } = look(6, draining, tuppr)?.hold ?? {};
    expect([kind, evidence?.map(({ label }) => label)]).toEqual(['budget', ['keeps', 'tuppr', 'Job log', 'Job log']]);
  });

  it('does not blame health checks for another wait', () => {
    const healthChecks = ['Ceph'];
    expect(look(20, upgradeNodes(), tupprAt({ phase: 'waiting', healthChecks }))?.hold?.kind).toBe('no progress');
    expect(look(20, upgradeNodes(), tupprAt({ phase: 'checking' }))?.hold?.kind).toBe('no progress');
    expect(look(5, upgradeNodes(), tupprAt({ phase: 'waiting' }))?.text).toBe('tuppr is upgrading, 0 of 3 done');
    expect(look(5, upgradeNodes(), tupprAt({ healthChecks }))?.text).toBe('tuppr is upgrading, 0 of 3 done');
  });

  it('says at once that tuppr has failed', () => {
    expect(look(0, upgradeNodes(), tupprAt({ phase: 'failed' }))?.hold?.text).toBe("tuppr's upgrade has failed");
  });
});

it('finds a controller by its name or its image, and none in another cluster', () => {
  const find = (key: string, image: string) =>
    findRunningUpgraders(new Map([[key, troubledApp(0, [appPod('a-1', 'intel', { image })], { key })]]));
  expect(find('Deployment ops/tuppr', 'app:1')).toEqual([{ program: 'tuppr', namespace: 'ops' }]);
  expect(find('Deployment ops/upgrades', 'example.test/rancher/system-upgrade-controller:v1')).toEqual([
    { program: 'system-upgrade-controller', namespace: 'ops' },
  ]);
  expect(find('Deployment tuppr/web', 'app:1')).toEqual([]);
});
