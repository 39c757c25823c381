import { expect, it } from 'vitest';
import { createStore } from 'zustand/vanilla';
import { getLastValue } from '../../../source/domain/base/loaded.ts';
import { formatMarkdownReport } from '../../../source/domain/share/markdown.ts';
import { hiddenSecretText } from '../../../source/domain/tabs/secrets.ts';
import type { TimelineEntry } from '../../../source/domain/timeline/types.ts';
import { parsePodSpec } from '../../../source/kubernetes/apps/pod-spec.ts';
import { initialDoctorState } from '../../../source/state/doctor/doctor.ts';
import type { DoctorState } from '../../../source/state/doctor/select-diagnosis.ts';
import { collectReport } from '../../../source/state/doctor/share-reads.ts';
import { createClusterStore } from '../../../source/state/store.ts';
import { getReadingKey } from '../../../source/talosctl/readings/table.ts';
import { buildSettingsPart, getPublicSchematic } from '../../../source/views/share/node-parts.ts';
import { buildSharedReport } from '../../../source/views/share/report.ts';
import { appPod } from '../../helpers/apps.ts';
import { clusterOf } from '../../helpers/cluster.ts';
import { homelabNode, ok, readAt } from '../../helpers/nodes.ts';
import { withRealBoot } from '../../helpers/real-boot.ts';
import { crashingPod, troubledApp } from '../../helpers/upgrades.ts';

const privateValues = [
  'hunter2hunter2',
  '85.214.7.9',
  '2a01:4f8:c0c:1::7',
  'smithfamily',
  '52:54:00:ab:34:56',
  'PF3ABCDE9',
  'horvat',
];
/** Each source has all of them, after its own name. */
const plant = (source: string): string =>
  `from the ${source}: failed: password=hunter2hunter2 85.214.7.9 2a01:4f8:c0c:1::7 nas.smithfamily.org 52:54:00:ab:34:56 PF3ABCDE9 horvat \u001b[2J\`\`\``;

const podSpec =
  parsePodSpec({
    spec: {
      nodeSelector: { site: plant('selector') },
      containers: [
        {
          image: plant('image'),
          livenessProbe: { httpGet: { path: plant('probe'), port: 80 } },
          volumeMounts: [{ name: 'a', mountPath: '/a' }],
        },
      ],
      volumes: [{ name: 'a', hostPath: { path: plant('mount') } }],
    },
  }) ?? expect.unreachable();

const bootedAt = readAt - 600_000;

async function buildReport(
  addresses: readonly string[] = [],
  entries: readonly Partial<TimelineEntry>[] = [],
  kernel: readonly string[] = [],
  bystander = 'ryzen',
) {
  const kubelet = {
    id: 'kubelet',
    state: 'Failed',
    health: '?',
    message: plant('service'),
    changedAt: bootedAt + 60_000,
  } as const;
  const machineStatus = {
    stage: 'running',
    ready: true,
    unmetConditions: [],
    bootMarker: new Date(bootedAt).toISOString(),
  };
  const intel = homelabNode('intel', { hostname: 'intel.smithfamily.org', services: [kubelet], machineStatus });
  const zigbee = troubledApp(-5, [crashingPod('intel', -5)], { reason: plant('application') });
  const containers = [{ name: 'agent' }] as never;
  const cilium = appPod('', 'intel', {
    id: 'kube-system/cilium-x7k2p',
    workload: 'DaemonSet kube-system/cilium',
    containers,
  });
  const cni = troubledApp(-5, [cilium], { key: 'DaemonSet kube-system/cilium', state: 'up', hasProblem: false });
  const cluster = createClusterStore(
    clusterOf([homelabNode('ryzen', { hostname: bystander }), intel, homelabNode('m1mac')], {
      apps: ok(new Map([zigbee, cni].map((app) => [app.key, app]))),
    }),
  );
  const warning = { namespace: 'apps', object: 'Pod/web', reason: 'Failed', message: plant('event'), at: readAt };
  const sandbox = { ...warning, object: 'Pod/zigbee-1', message: 'plugin type="cilium-cni" failed (add)' };
  const doctor = createStore<DoctorState>()(() => ({ ...initialDoctorState, warnings: ok([warning, sandbox]) }));
  const values: Record<string, unknown> = {
    kernelLog: [...withRealBoot([plant('kernel')], bootedAt, readAt), ...kernel],
    serviceLog: [plant('service log')],
    containerLog: [plant('pod')],
    'kube-system/cilium-x7k2p:agent': [plant('agent')],
    systemInformation: { manufacturer: 'Lenovo', product: 'M920q', version: null, serial: 'PF3ABCDE9' },
    settings: [
      {
        kind: 'v1alpha1',
        name: null,
        value: { machine: { certSANs: [plant('config'), 'horvat.rs'], token: hiddenSecretText } },
      },
    ],
  };
  const collected = await collectReport(
    cluster,
    doctor,
    { addresses },
    async (requests) => {
      const all = Object.values(cluster.getState().nodes.byId);
      const nodes = all.map((node) => {
        const own = requests.filter(
          ({ reading, from: isRead }) =>
            values[reading] && isRead?.(node, { all, getReading: () => ({ status: 'loading' }) }),
        );
        const system = { systemInformation: { serial: '7XK2M93' } };
        const source: typeof values = node.address === homelabNode('ryzen').address ? { ...values, ...system } : values;
        const readings = own.map(({ reading, argument: name }) => [
          getReadingKey({ reading, args: name ? [name] : [] }),
          { loaded: ok(source[name ?? ''] ?? source[reading]), previous: null },
        ]);
        return [
          node.address,
          {
            address: node.address,
            boot: getLastValue(node.facts.machineStatus)?.bootMarker,
            readings: Object.fromEntries(readings),
          },
        ] as const;
      });
      doctor.setState({ nodes: new Map(nodes) as DoctorState['nodes'] });
    },
    async () => podSpec,
  );
  const timeline = [...entries, { at: readAt, kind: 'boot', nodes: [], text: plant('timeline') }] as TimelineEntry[];
  return buildSharedReport({ ...collected, cluster: cluster.getState(), timeline, stop: [plant('run')], now: readAt });
}

async function share(...args: Parameters<typeof buildReport>) {
  const report = await buildReport(...args);
  return formatMarkdownReport(
    report,
    report.extras.map(({ name }) => name),
  );
}

it('has no log of a pod, no spec and no machine config by default, and offers the failing program first', async () => {
  const report = await buildReport();
  const text = formatMarkdownReport(report);
  expect(text).not.toMatch(/from the (?:pod|agent|config|selector|image|probe|mount)/);
  expect(text.split('\n').length).toBeLessThan(65);
  expect(report.extras[0]?.name).toBe('intel/kubelet');
});

it.each([
  [
    'only extensions',
    'customization:\n    systemExtensions:\n        officialExtensions:\n            - siderolabs/i915\n',
    'abc',
  ],
  ['kernel arguments', 'customization:\n    extraKernelArgs:\n        - quiet\n', null],
  ['a section that is not known', 'owner: kim\ncustomization: {}\n', null],
  ['unknown contents', undefined, null],
])('decides whether to show the id of a schematic with %s', (_, contents, shown) => {
  const extensions = { schematic: 'abc', list: [], ...(contents && { contents }) };
  expect(getPublicSchematic(homelabNode('intel', { extensions }))).toBe(shown);
});

it('names the nodes that a setting was compared with', () => {
  const withSysctls = (name: 'intel' | 'm1mac', sysctls: object) =>
    ({
      node: homelabNode(name),
      getReading: () => ok([{ kind: 'v1alpha1', name: null, value: { machine: { sysctls } } }]),
    }) as never;
  const { lines } = buildSettingsPart(
    withSysctls('intel', { own: 1, same: 1 }),
    [withSysctls('m1mac', { same: 1 })],
    '',
  );
  expect(lines).toEqual(['machine.sysctls.own = 1  (unlike m1mac)', 'machine.sysctls.same = 1']);
});

it('with all parts, quotes every source, and none of the private values that were planted in them', async () => {
  const text = await share();
  for (const source of [
    ...['service', 'application', 'event', 'kernel', 'service log', 'pod', 'agent', 'config', 'timeline', 'run'],
    ...['selector', 'image', 'probe', 'mount'],
  ])
    expect(text).toContain(
      `from the ${source}: failed: password=[hidden] 198.18.1.9 2001:db8:1::7 host1.domain1.example 02:00:00:00:00:01 SERIAL1`,
    );
  for (const value of [...privateValues, '\u001b']) expect(text).not.toContain(value);
  expect(text).toContain('\nintel.domain1.example: Lenovo M920q');
});

it.each([
  ['talos-7xk2m93', /^talos-SERIAL\d /m],
  ['talos-node01', /^talos-node01 /m],
])('hides a serial number in the name of a node that the report is not about: %s', async (name, row) => {
  expect(await share([], [], [], name)).toMatch(row);
});

it('is about the node with the problem, or first about the one that was asked for', async () => {
  const listNodes = (text: string) => [...text.matchAll(/^(\w+)\S*: Lenovo/gm)].map(([, name]) => name);
  expect(listNodes(await share())).toEqual(['intel']);
  expect(listNodes(await share([homelabNode('m1mac').address]))).toEqual(['m1mac', 'intel']);
});

it('does not call a node healthy on which only the doctor finds a problem', async () => {
  const { address } = homelabNode('m1mac');
  const error = `kern: err: [${new Date(readAt).toISOString()}]: XFS (sda1): Filesystem has been shut down`;
  expect(await share([address])).toMatch(/^m1mac .* healthy /m);
  expect(await share([address], [], [error])).toMatch(/^m1mac .* unhealthy /m);
});

it('does not hide a hidden setting again', async () => {
  expect(await share()).toContain(`token: ${hiddenSecretText}\n`);
});

it('lists a boot once, whether the timeline has it or only the doctor', async () => {
  const boot = (name: 'intel' | 'ryzen', at: number) =>
    ({ kind: 'boot', at, nodes: [{ name, address: homelabNode(name).address }], text: 'rebooted' }) as const;
  const listBoots = async (...entries: readonly Partial<TimelineEntry>[]) =>
    (await share([], entries)).match(/(?<=: )(?:re)?booted$/gm)?.toSorted();
  expect(await listBoots()).toEqual(['booted']);
  expect(await listBoots(boot('intel', bootedAt - 20_000))).toEqual(['rebooted']);
  expect(await listBoots(boot('ryzen', bootedAt))).toEqual(['booted', 'rebooted']);
  expect(await listBoots(boot('intel', bootedAt - 3_600_000))).toEqual(['booted', 'rebooted']);
});
