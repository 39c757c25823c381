import { expect, it } from 'vitest';
import { summarizeEtcd } from '../../../source/domain/cluster/etcd/etcd.ts';
import { buildUpgradePlan } from '../../../source/domain/upgrade/make-plan.ts';
import { readBootSecurity } from '../../../source/talosctl/parse/upgrade-resources.ts';
import {
  inputOf,
  planUpgradeTo,
  runningTalos,
  summarize,
  type TalosScene,
  withTarget,
  workerAddress,
} from '../../helpers/changing-talos.ts';
import { ok, readAt } from '../../helpers/nodes.ts';
import { controlPlanes, membersOf } from '../../helpers/plans.ts';

const securityOf = (selinuxState: string, bootedWithUKI = true) => ({
  security: ok(
    readBootSecurity([
      { metadata: { id: 'securitystate', version: 1 }, spec: { secureBoot: false, bootedWithUKI, selinuxState } },
    ]),
  ),
});
const enforcing = securityOf('enabled, enforcing');

/** The worker's pull and upgrade, without the image. */
function listCalls(target: string, scene: TalosScene): readonly string[] {
  return planUpgradeTo(target, scene)
    .steps.flatMap(({ commands }) => commands)
    .filter(({ node, command }) => node === workerAddress && command[0] !== 'reboot')
    .map(({ command }) => command.filter((word) => !word.includes('installer')).join(' '));
}

it('pulls and installs in memory if SELinux is enforcing', () => {
  expect(listCalls('v1.15.0', { running: 'v1.14.9', read: enforcing })).toEqual([
    'image pull --namespace inmem',
    'upgrade --image --namespace inmem --no-reboot --progress plain',
  ]);
});

it('does so too with a talosctl that upgrades in one call', () => {
  expect(listCalls('v1.13.9', { running: 'v1.13.3', read: enforcing })[1]).toMatch(
    /^upgrade --image --namespace inmem .*--drain-timeout/,
  );
});

it.each<[string, string, TalosScene]>([
  ['SELinux is permissive', 'v1.15.0', { running: 'v1.14.9', read: securityOf('enabled, permissive') }],
  ['Talos has no such namespace', 'v1.12.9', { running: 'v1.12.6', talosctl: 'v1.13.3', read: enforcing }],
  ['talosctl has none', 'v1.13.9', { running: 'v1.13.3', talosctl: 'v1.12.6', read: enforcing }],
])('keeps the default if %s', (_, target, scene) => {
  const [pull, upgrade] = listCalls(target, scene);
  expect(pull).toBe('image pull --namespace system');
  expect(upgrade).not.toContain('--namespace');
});

it('gives the old upgrade API no namespace', () => {
  const configuration = ok(summarize([], { install: { extraKernelArgs: ['enforcing=1'] } }));
  const [, upgrade] = listCalls('v1.13.9', {
    running: 'v1.13.3',
    read: { ...securityOf('enabled, enforcing', false), configuration },
  });
  expect(upgrade).toMatch(/^upgrade --image --legacy/);
  expect(upgrade).not.toContain('--namespace');
});

const waiting = (id: string) =>
  ({
    id,
    state: 'Waiting',
    health: '?',
    message: 'Waiting for PCR 11 to be locked',
    changedAt: readAt - 3_600_000,
  }) as const;
const heldUp: TalosScene = {
  running: 'v1.14.9',
  facts: {
    services: [waiting('cri'), waiting('kubelet')],
    kubernetes: { name: 'w-1', ready: false, cordoned: false },
    machineStatus: {
      stage: 'booting',
      ready: false,
      unmetConditions: [{ name: 'services', reason: 'cri not running, kubelet not running' }],
      bootMarker: new Date(readAt - 3_600_000).toISOString(),
    },
  },
};

it('downgrades a node whose CRI is down in memory, and without a drain', () => {
  const plan = planUpgradeTo('v1.14.8', heldUp);
  expect(plan.verdict).toBe('ready');
  expect(plan.nodes.find(({ address }) => address === workerAddress)?.command).not.toHaveProperty('drainByRun');
  expect(listCalls('v1.14.8', heldUp)).toEqual([
    'image pull --namespace inmem',
    'upgrade --image --namespace inmem --no-reboot --progress plain',
  ]);
});

it('upgrades such a node in the same way', () => {
  expect(planUpgradeTo('v1.15.0', heldUp).verdict).toBe('ready');
  expect(listCalls('v1.15.0', heldUp)[1]).toContain('--namespace inmem');
});

it.each([
  ['alone', 'cri', ['10.0.0.1', '10.0.0.3'], 'ready'],
  ['together with the others', 'cri', [], 'blocked'],
  ['whose CRI works', 'kubelet', ['10.0.0.1', '10.0.0.3'], 'blocked'],
])('judges the downgrade of a control plane without etcd, %s', (_, service, leftOut, verdict) => {
  const input = withTarget(inputOf({ running: 'v1.14.9' }), 'v1.14.8');
  const [, stuck] = controlPlanes(3, {
    ...heldUp.facts,
    version: runningTalos('v1.14.9'),
    services: [service, 'etcd'].map(waiting),
    kubernetes: { name: 'cp-2', ready: false, cordoned: false },
    etcdMemberId: null,
    etcdStatus: { status: 'failed', at: readAt, error: { kind: 'timeout', message: 'timed out', hint: null } },
  });
  const nodes = input.nodes.with(1, stuck ?? expect.unreachable());
  const etcd = summarizeEtcd(nodes, ok(membersOf(input.nodes)));
  expect(buildUpgradePlan({ ...input, nodes, etcd, choices: { ...input.choices, leftOut } }).verdict).toBe(verdict);
});
