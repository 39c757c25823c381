import { expect, it } from 'vitest';
import { planUpgradeTo, summarize, type TalosScene } from '../../../helpers/changing-talos.ts';
import { ok } from '../../../helpers/nodes.ts';

function listWarnings(running: string, target: string, read: NonNullable<TalosScene['read']>): readonly string[] {
  const { checks, step } = planUpgradeTo(target, { running, read });
  expect(step?.to).toBe(target);
  return (
    checks.find(({ id }) => id === 'configuration')?.findings.map(({ status, reason }) => `${status}: ${reason}`) ?? []
  );
}

const configured = (...args: Parameters<typeof summarize>) => ({ configuration: ok(summarize(...args)) });
const volume = (mount?: object, kind = 'UserVolumeConfig') => ({ kind, name: 'data', mount });
const link = (name: string, ...routes: readonly object[]) => ({ kind: 'LinkConfig', name, routes });
const gateways = (second: object) =>
  configured([link('eth0', { gateway: '10.0.0.1' }), link('eth1', { gateway: '10.1.0.1', ...second })]);
const files = (bytes: number) =>
  configured([{ kind: 'ExtensionServiceConfig', name: 'nut', configFiles: [{ content: 'x'.repeat(bytes) }] }]);
const bgp = (more = {}) => configured([{ kind: 'BGPInstanceConfig', name: 'fabric', ...more }]);
const security = { secureBoot: false, bootedWithUki: true };

it('warns of noexec on the way to 1.14, unless the volume opts out', () => {
  expect(listWarnings('v1.13.14', 'v1.14.9', configured([volume()]))).toEqual([
    'warning: with Talos v1.14.9, w-1 mounts these volumes with noexec, so programs on them may not start: data',
  ]);
  expect(listWarnings('v1.13.14', 'v1.14.9', configured([volume({ secure: false })]))).toEqual([]);
  expect(listWarnings('v1.14.9', 'v1.15.0', configured([volume()]))).toEqual([]);
});

it.each([
  [
    'a read-only volume',
    configured([volume({ readOnly: true }, 'ExistingVolumeConfig')]),
    configured([volume({ readOnly: false }, 'ExistingVolumeConfig')]),
    /read-only volumes: data$/,
  ],
  ['two default routes', gateways({}), gateways({ metric: 2048 }), /the IPv4 default route twice/],
  [
    'two default routes, one in full',
    gateways({ destination: '0.0.0.0/0', metric: 1024 }),
    gateways({ gateway: 'fe80::1' }),
    /the IPv4 default route twice/,
  ],
  [
    'two routes in the old form',
    configured([], {
      network: {
        interfaces: ['10.0.0.1', '10.1.0.1'].map((gateway) => ({ routes: [{ network: '10.9.0.0/16', gateway }] })),
      },
    }),
    gateways({ table: 100 }),
    /the route to 10.9.0.0\/16 twice/,
  ],
  ['routes from BGP', bgp(), bgp({ installRoutes: false }), /BGP \(fabric\) get the metric 20/],
  ['large files of extensions', files(1024 * 1024 + 1), files(1024 * 1024), /limit of 1 MiB/],
  [
    'SELinux that enforces',
    { security: ok({ ...security, isSelinuxEnforcing: true as const }) },
    { security: ok(security) },
    /from reading \/etc\/kubernetes$/,
  ],
])('warns of %s on the way to 1.15, and only then', (_, affected, harmless, pattern) => {
  expect(listWarnings('v1.14.9', 'v1.15.0', affected)).toEqual([expect.stringMatching(pattern)]);
  expect(listWarnings('v1.14.9', 'v1.15.0', harmless)).toEqual([]);
  expect(listWarnings('v1.14.8', 'v1.14.9', affected)).toEqual([]);
});
