import { describe, expect, it } from 'vitest';
import { planDrain } from '../../../source/domain/actions/plan-node-object.ts';
import { buildPowerPlan } from '../../../source/domain/power/make-power-plan.ts';
import type { PowerTask } from '../../../source/domain/power/types.ts';
import { listOperatorHeldPods } from '../../../source/domain/preflight/drain-waits.ts';
import type { Finding } from '../../../source/domain/preflight/survey.ts';
import { buildUpgradePlan } from '../../../source/domain/upgrade/make-plan.ts';
import { resetVar, rollback } from '../../domain/run/power-lab.ts';
import { type Answer, kubeconfigOf, openApiServer } from '../../helpers/api-server.ts';
import { ok } from '../../helpers/nodes.ts';
import { controlPlanes, makeInput } from '../../helpers/plans.ts';
import {
  type ApiObject,
  apiObject,
  kubeBudget,
  kubeNode,
  kubePod,
  longhornInstall,
  serveObjects,
} from '../../helpers/storage-objects.ts';
import { read, status } from '../lab.ts';

const nodes = controlPlanes(3);
const address = nodes[0]?.address ?? '';
const drained: PowerTask = { kind: 'reboot', mode: 'default', drain: true };

interface Checked {
  readonly checks: readonly { readonly id: string; readonly findings: readonly Finding[] }[];
}

/** The plans for a cluster with these objects. @param forbidden - a resource that may not be read */
async function plansWith(objects: readonly ApiObject[], forbidden: string | null = null) {
  const serve = serveObjects([...['cp-1', 'cp-2', 'cp-3'].map((name) => kubeNode(name)), ...objects]);
  const answer: Answer = (request, response) =>
    forbidden !== null && request.url?.includes(forbidden) ? status(response, 403, 'no') : serve(request, response);
  const { port } = await openApiServer(answer, { certificate: null });
  const report = await read(kubeconfigOf({ server: `http://127.0.0.1:${port}`, client: null, token: 'token' }));
  const plain = makeInput({ nodes });
  const input = {
    ...plain,
    survey: { ...plain.survey, cluster: { ...plain.survey.cluster, kubernetes: ok(report) } },
  };
  const power = (task: PowerTask) => buildPowerPlan(input, { task, addresses: [address], overrides: [] });
  return { report, input, power, upgrade: buildUpgradePlan(input) };
}

const linesOf = ({ checks }: Checked, id: string): readonly string[] =>
  (checks.find((check) => check.id === id)?.findings ?? []).map(
    (one) => `${one.status}: ${one.reason} → ${one.remedy}`,
  );

describe('storage drivers', () => {
  const driver = (name: string) => apiObject('storage.k8s.io/v1', 'CSIDriver', name);
  const volume = (name: string) => apiObject('v1', 'PersistentVolume', name, { spec: { csi: { driver: name } } });

  it('for replicated storage get one warning each, which suggests a gate command', async () => {
    const linstor = 'linstor.csi.linbit.com';
    const { upgrade, power } = await plansWith([driver(linstor), volume(linstor), volume('io.openebs.csi-mayastor')]);
    const expected = [/^warning: .* LINSTOR → .*upgrade\.gateCommand/, /Mayastor/].map((line) =>
      expect.stringMatching(line),
    );
    expect([linesOf(upgrade, 'storage'), linesOf(power(drained), 'storage')]).toEqual([expected, expected]);
    expect(upgrade.verdict).toBe('ready');
    expect(linesOf(power(resetVar), 'wipe')[0]).toContain('last replica of a volume: talos-tui does not check LINSTOR');
  });

  it('for local, external or already checked storage get no warning', async () => {
    const names = [
      'nfs.csi.k8s.io',
      'ebs.csi.aws.com',
      'csi.hetzner.cloud',
      'zfs.csi.openebs.io',
      'topolvm.io',
      'rbd.csi.ceph.com',
      'rook-ceph.cephfs.csi.ceph.com',
      'csi.proxmox.sinextra.dev',
      'org.democratic-csi.tank',
      'driver.longhorn.io',
    ];
    const { upgrade } = await plansWith([...longhornInstall(), ...names.map(volume), driver('csi.spiffe.io')]);
    expect(linesOf(upgrade, 'storage')).toEqual([]);
  });

  it('that are unknown or unreadable get a warning that says so', async () => {
    expect(linesOf((await plansWith([volume('csi.example.com')])).upgrade, 'storage')).toEqual([
      expect.stringContaining('does not know the storage driver csi.example.com'),
    ]);
    expect(linesOf((await plansWith([], 'csidrivers')).upgrade, 'storage')).toEqual([
      expect.stringContaining('unknown which storage drivers'),
    ]);
  });
});

describe('an in-cluster upgrade controller', () => {
  const tuppr = (product: string, annotations = {}) =>
    apiObject(
      'tuppr.home-operations.com/v1alpha1',
      `${product}Upgrade`,
      'main',
      { spec: { [product.toLowerCase()]: { version: 'v1.0.0' } } },
      { annotations },
    );
  const plan = (name: string, image: string) =>
    apiObject('upgrade.cattle.io/v1', 'Plan', `system/${name}`, { spec: { upgrade: { image } } });

  it('gets a warning before an upgrade or rollback of what it manages, but not before a reboot', async () => {
    const { upgrade, power } = await plansWith([tuppr('Talos'), tuppr('Kubernetes')]);
    const expected = [
      expect.stringMatching(/^warning: tuppr \(TalosUpgrade main\) keeps Talos at v1.0.0.*gateCommand/),
    ];
    expect([
      linesOf(upgrade, 'other-upgrade'),
      linesOf(power(rollback), 'kubernetes').filter((line) => line.includes('tuppr')),
    ]).toEqual([expected, expected]);
    expect(linesOf(power(drained), 'kubernetes')).toEqual([]);
  });

  it('is reported as suspended when it has the suspend annotation', async () => {
    const { upgrade } = await plansWith([tuppr('Talos', { 'tuppr.home-operations.com/suspend': '' })]);
    expect(linesOf(upgrade, 'other-upgrade')).toEqual([expect.stringContaining('is suspended')]);
  });

  it('counts a plan of system-upgrade-controller only if it is about Talos', async () => {
    const { upgrade } = await plansWith([plan('os', 'ghcr.io/jfroy/tnu:1'), plan('firmware', 'example.com/fwupd:1')]);
    expect(linesOf(upgrade, 'other-upgrade')).toEqual([expect.stringContaining('(Plan system/os)')]);
  });
});

describe('a virtual machine', () => {
  const labels = { 'kubevirt.io/created-by': 'uid' };
  const budget = kubeBudget('vms/kubevirt-disruption-budget', labels);
  const machine = (evictionStrategy: string, canMigrate: boolean) => {
    const conditions = [{ type: 'LiveMigratable', status: canMigrate ? 'True' : 'False' }];
    const rest = { spec: { evictionStrategy }, status: { phase: 'Running', nodeName: 'cp-1', conditions } };
    return [
      apiObject('kubevirt.io/v1', 'VirtualMachineInstance', 'vms/desk', rest, { uid: 'uid' }),
      kubePod('vms/launcher', 'cp-1', labels),
    ];
  };

  it.each(['LiveMigrate', 'LiveMigrateIfPossible', 'External'])(
    'that migrates with %s does not block a drain, despite its disruption budget',
    async (strategy) => {
      const { upgrade, power, report } = await plansWith([...machine(strategy, true), budget]);
      expect([...linesOf(upgrade, 'drain'), ...linesOf(power(drained), 'kubernetes')]).toEqual([]);
      expect(listOperatorHeldPods(report, 'cp-1')).toEqual([{ pod: 'vms/launcher', operator: 'KubeVirt' }]);
    },
  );

  it('that must migrate but cannot is named once, in every plan with a drain', async () => {
    const cluster = apiObject('kubevirt.io/v1', 'KubeVirt', 'kubevirt/kubevirt', {
      spec: { configuration: { evictionStrategy: 'LiveMigrate' } },
    });
    const { upgrade, power, input } = await plansWith([...machine('', false), budget, cluster]);
    expect(linesOf(upgrade, 'drain')).toEqual([expect.stringMatching(/^blocked: .* vms\/desk cannot migrate/)]);
    expect(linesOf(power(drained), 'kubernetes')).toEqual([expect.stringContaining('vms/desk cannot migrate')]);
    expect(planDrain(input, address).warnings).toEqual([expect.stringContaining('vms/desk cannot migrate')]);
  });

  it('needs an uncordoned node to migrate to', async () => {
    const others = ['cp-2', 'cp-3', 'ryzen', 'intel', 'm1mac'].map((name) => kubeNode(name, { cordoned: true }));
    const { upgrade } = await plansWith([...machine('LiveMigrate', true), ...others]);
    expect(linesOf(upgrade, 'drain')[0]).toContain('vms/desk has no node to migrate to');
  });

  it.each([
    ['LiveMigrateIfPossible', false],
    ['None', true],
  ])('that stops with %s is a warning', async (strategy, canMigrate) => {
    const { upgrade } = await plansWith(machine(strategy, canMigrate));
    expect(linesOf(upgrade, 'drain')).toEqual([expect.stringMatching(/^warning: .* shuts down .*vms\/desk/)]);
  });

  it('that cannot be read is unknown', async () => {
    const { upgrade } = await plansWith(machine('None', true), 'virtualmachineinstances');
    expect(linesOf(upgrade, 'drain')).toEqual([expect.stringContaining('unknown whether the virtual machines')]);
  });
});
