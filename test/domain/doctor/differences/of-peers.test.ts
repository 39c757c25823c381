import { expect, it } from 'vitest';
import type { PastChange } from '../../../../source/domain/cluster/history/history.ts';
import type { DoctorFinding } from '../../../../source/domain/doctor/finding.ts';
import { withTellingNotices } from '../../../../source/domain/doctor/logs/telling-notices.ts';
import { withFittingRemedies } from '../../../../source/domain/doctor/remedies/remedies.ts';
import { settingsReader } from '../../../../source/talosctl/configuration-client.ts';
import { compareProblem, listAll, withDetails } from '../../../helpers/differences.ts';
import { addresses } from '../../../helpers/doctor.ts';
import { about, ago } from '../../../helpers/doctor-findings.ts';
import { pastChange, succeeded } from '../../../helpers/history.ts';
import { homelabNode } from '../../../helpers/nodes.ts';

interface Machine {
  machine?: object;
  extensions?: string[];
  talosVersion?: string;
  error?: string;
}

function diagnose(
  name: keyof typeof addresses,
  { machine, extensions = [], talosVersion = 'v1.13.3', error }: Machine = {},
) {
  const node = homelabNode(name, {
    version: { talosVersion, architecture: null, platform: null },
    extensions: { schematic: null, list: extensions.map((one) => ({ name: one, version: '1' })) },
  });
  const spec = JSON.stringify({ version: 'v1alpha1', machine: { network: { hostname: name }, ...machine } });
  const printed = `node: ${node.address}\nmetadata: {id: v1alpha1}\nspec: ${JSON.stringify(spec)}\n`;
  const details: Record<string, unknown> = {
    settings: settingsReader.parse(printed, [node.address], () => true, 0).values.get(node.address),
    kubelet: error
      ? [3, 2, 1].map((minutes) =>
          JSON.stringify({ ts: ago(minutes) + 0.25, caller: 'kubelet/kubelet.go:1', msg: 'failed', err: error }),
        )
      : [],
  };
  return withDetails(node, details);
}

const finding = {
  name: 'service',
  ...about('service:kubelet'),
  node: addresses.intel,
  text: 'cannot register its taint',
  since: ago(5),
} as DoctorFinding;

function leadsOf(
  own: Machine,
  [first, second = first]: Machine[] = [],
  findings = [finding],
  changes: PastChange[] = [],
) {
  const nodes = [diagnose('ryzen', first), diagnose('intel', own), diagnose('m1mac', second)];
  return listAll(compareProblem(findings[0] ?? finding, [addresses.intel], nodes, { findings, changes })).join('\n');
}

it('names what only the node has, first what its error mentions', () => {
  const own = { talosVersion: 'v1.13.2', machine: { nodeTaints: { gpu: 'NoSchedule' } } };
  expect(leadsOf(own, [{ extensions: ['iscsi-tools'] }])).toBe(
    [
      'only this node has machine.nodeTaints.gpu: NoSchedule',
      'only this node lacks the extension iscsi-tools',
      'Talos is v1.13.2 here, but v1.13.3 elsewhere',
    ].join('\n'),
  );
});

it('leaves out names, disks, microcode, and what differs among the peers too', () => {
  const machine = (disk: string, value: string) => ({ machine: { install: { disk }, sysctls: { a: value } } });
  expect(
    leadsOf({ ...machine('/dev/sda', '1'), extensions: ['intel-ucode'] }, [
      machine('/dev/vda', '2'),
      machine('/dev/vda', '3'),
    ]),
  ).toBe('');
});

it('shows neither secrets nor control characters', () => {
  const registries = { config: { 'registry.example': { auth: { password: 'canary' } } } };
  const leads = leadsOf({
    machine: { registries, env: { https_proxy: 'http://a:canary@b' }, sysctls: { 'a\x1b[2J': '1' } },
  });
  expect(leads).toMatch(/machine.registries.*machine.env.*machine.sysctls/s);
  expect(['canary', '\x1b'].filter((text) => leads.includes(text))).toEqual([]);
});

it('gives no lead if its peers have the same finding, or one logs the same error', () => {
  const own = { talosVersion: 'v1.13.2' };
  expect(
    leadsOf(own, [], [finding, { ...finding, node: addresses.ryzen }, { ...finding, node: addresses.m1mac }]),
  ).toBe('');
  const quoting = { ...finding, evidence: [{ label: 'log', text: 'failed: no route to 10.0.0.1' }] };
  expect(leadsOf(own, [{ error: 'no route to 10.0.0.2' }], [quoting])).toBe('');
});

it('quotes a recurring error only if no peer has its pattern', () => {
  const own = { error: 'no route to 10.0.0.1' };
  expect(leadsOf(own)).toBe('only this node keeps logging: failed: no route to 10.0.0.1');
  expect(leadsOf(own, [{ error: 'no route to 10.0.0.2' }, {}])).toBe('');
});

it('names a change of the day before, unless a peer had one too', () => {
  const changes = [addresses.intel, addresses.ryzen].map((node) =>
    pastChange(ago(600), node, 'apply-config --mode auto', succeeded),
  );
  expect(leadsOf({}, [], [finding], changes.slice(0, 1))).toBe('machine config changed');
  expect(leadsOf({}, [], [finding], changes)).toBe('');
});

it('names an extension for hardware only under a problem of the kernel or its drivers', () => {
  expect(leadsOf({ extensions: ['i915'] })).toBe('');
  expect(leadsOf({ extensions: ['i915'] }, [], [{ ...finding, name: 'kernel' }])).toContain('has the extension i915');
});

it.each([
  [{ kubelet: { extraArgs: { v: '9' } } }, 'warning'],
  [{ sysctls: { 'vm.swappiness': '1' } }, 'notice'],
])('an error of one kubelet beside its own %j is a %s', (machine, severity) => {
  const notice = { ...finding, name: 'log-errors', ...about('log-errors:kubelet'), severity: 'notice' } as const;
  expect(
    withTellingNotices([notice], { diagnosedNodes: [diagnose('ryzen'), diagnose('intel', { machine })] }),
  ).toMatchObject([{ severity }]);
});

it('does not advise a CA that is there, but blames the controller that fails to apply it', () => {
  const pull = { ...finding, advises: 'registry CA', next: 'Add its CA.' } as const;
  const controller = {
    ...finding,
    name: 'controller',
    ...about('controller:files.CRIRegistryConfigController'),
  } as const;
  const advise = (machine: object) =>
    withFittingRemedies([pull, controller], { diagnosedNodes: [diagnose('intel', { machine })] })[0];
  expect(advise({})).toBe(pull);
  expect(advise({ registries: { config: { hub: { tls: { ca: 'YQ==' } } } } })).toMatchObject({
    causeKey: controller.key,
    next: expect.stringContaining('already has'),
  });
});

it('admits that the cause is unknown if the advised setting is there, and its controller works', () => {
  const pull = { ...finding, advises: 'registry CA', next: 'Add its CA.' } as const;
  const controller = {
    ...finding,
    name: 'controller',
    ...about('controller:files.CRIRegistryConfigController'),
  } as const;
  const nodes = [diagnose('intel', { machine: { registries: { config: { hub: { tls: { ca: 'YQ==' } } } } } })];
  expect(withFittingRemedies([pull], { diagnosedNodes: nodes })[0]?.isCauseUnknown).toBe(true);
  expect(withFittingRemedies([pull, controller], { diagnosedNodes: nodes })[0]?.isCauseUnknown).toBeUndefined();
});
