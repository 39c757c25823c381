import { describe, expect, it } from 'vitest';
import type { Application } from '../../../../source/domain/apps/types.ts';
import type { FactChange } from '../../../../source/domain/cluster/nodes/machine-facts.ts';
import type { DoctorFinding } from '../../../../source/domain/doctor/finding.ts';
import { checkConflicts } from '../../../../source/domain/doctor/machine/conflicts.ts';
import { commandsOf } from '../../../helpers/advice.ts';
import { appPod } from '../../../helpers/apps.ts';
import { cardOf, compareProblem, listAll, listShown, quoting, withDetails } from '../../../helpers/differences.ts';
import { addresses } from '../../../helpers/doctor.ts';
import { crashingPod, minute, troubledApp, upgradeNode, withExtensions } from '../../../helpers/upgrades.ts';

const { ryzen, intel, m1mac } = addresses;
const unknown = { isCauseUnknown: true, since: minute(-5) } as const;
const timeout = quoting('Get "https://127.0.0.1:7445/api": context deadline exceeded');

const change = (kind: string, from: FactChange['from'], to: FactChange['to'], minutes = -6): FactChange => ({
  ...{ kind, id: (from ?? to)?.name ?? '', from, to },
  ...{ after: minute(minutes - 1), at: minute(minutes) },
});

const eth1 = { name: 'eth1', role: 'eth1' };
const linkDown = change(
  'link',
  { ...eth1, state: 'up', addresses: '10.0.1.3' },
  { ...eth1, state: 'down', addresses: '' },
);
const newAddress = change(
  'address',
  { name: 'its address', value: '192.0.2.7' },
  { name: 'its address', value: intel },
);
const newKubelet = change(
  'kubelet',
  { name: 'the kubelet', value: 'v1.34.1' },
  { name: 'the kubelet', value: 'v1.35.0' },
);
const innocent = [change('label', null, { name: 'team', value: 'web' }), change('extension', null, { name: 'zfs' })];

type ByName = Partial<Record<keyof typeof addresses, readonly FactChange[]>>;

const nodesWith = (changes: ByName) =>
  (['ryzen', 'intel', 'm1mac'] as const).map((name) =>
    withDetails({ ...upgradeNode(name), factChanges: changes[name] }),
  );

const compare = (problem: Partial<DoctorFinding>, changes: ByName, hosts: readonly string[] = [intel]) =>
  compareProblem({ ...unknown, ...problem }, hosts, nodesWith(changes));

describe('beside innocent changes of the same second', () => {
  it.each([
    [linkDown, timeout, /^eth1 is down without an address, but was up with 10.0.1.3 at/, /^Check the cable .* eth1/],
    [
      change('name server', { name: '10.0.0.53' }, null),
      quoting('lookup ghcr.io: no such host'),
      /name server 10.0.0.53 was there/,
      /^Add the name server/,
    ],
    [
      change('taint', null, { name: 'gpu' }),
      quoting('1 node(s) had untolerated taint {gpu: true}'),
      /^the taint gpu is new/,
      /^Remove the taint gpu/,
    ],
    [
      newAddress,
      quoting('certificate is valid for 192.0.2.7'),
      /^its address is .*, but was 192.0.2.7/,
      /^Give the node 192.0.2.7 again/,
    ],
    [
      change('link', { ...eth1, mtu: '1500' }, { ...eth1, mtu: '9000' }),
      timeout,
      /at MTU 9000, but was at MTU 1500/,
      /set the MTU of eth1 to 1500/,
    ],
  ])('the one that the error points to is shown alone: %#', (guilty, error, shown, next) => {
    for (const changes of [
      [guilty, ...innocent],
      [...innocent, guilty],
    ]) {
      const group = compare(error, { intel: changes });
      expect([listShown(group), group.cause.next]).toEqual([
        [expect.stringMatching(shown)],
        expect.stringMatching(next),
      ]);
      expect(listAll(group)).toHaveLength(3);
    }
  });

  it('at most two are shown if nothing points to one, and the advice is conditional', () => {
    const group = compare({}, { intel: [...innocent, newKubelet] });
    expect([listShown(group).length, group.cause.next]).toEqual([2, expect.stringMatching(/^If that is the cause, /)]);
  });

  it('the one that the healthy nodes lack comes first', () => {
    const group = compare({}, { intel: [...innocent, newKubelet], ryzen: innocent });
    expect([listShown(group)[0], commandsOf(group.cause)]).toEqual([
      expect.stringMatching(/^the kubelet is v1.35.0, but was v1.34.1/),
      'talos-tui upgrade-k8s --dry-run --to v1.34.1',
    ]);
  });

  it('the one that all failing nodes share comes first', () => {
    const group = compare({}, { intel: [...innocent, newKubelet], m1mac: [newKubelet] }, [intel, m1mac]);
    expect(listShown(group)[0]).toMatch(/^the kubelet is .*, on 2 nodes$/);
  });

  it('the closer one comes first', () => {
    const earlier = innocent.map((one) => ({ ...one, after: minute(-15), at: minute(-14) }));
    expect(listShown(compare({}, { intel: [...earlier, newKubelet] }))[0]).toMatch(/^the kubelet/);
  });
});

it.each<[string, Partial<DoctorFinding>, FactChange]>([
  ['the node then worked for a while', {}, { ...newKubelet, after: minute(-31), at: minute(-30) }],
  ['it came after the problem', {}, { ...newKubelet, after: minute(-2), at: minute(-1) }],
  ['it may be days old', {}, { ...newKubelet, after: minute(-5000) }],
  ['it cannot fill a disk', { name: 'disk-full' }, newKubelet],
  ['a setting cannot use up memory', { name: 'out-of-memory' }, newKubelet],
])('shows no change if %s', (_, problem, one) => {
  const group = compare(problem, { intel: [one] });
  expect([listShown(group), group.cause.next]).toEqual([[], 'Look.']);
});

it('shows a link that went down while nobody watched, if the error fits', () => {
  expect(listShown(compare(timeout, { intel: [{ ...linkDown, after: minute(-5000), at: minute(0) }] }))).toHaveLength(
    1,
  );
});

it('keeps the cure of a known cause, and shows only a change that reaches far', () => {
  const group = compareProblem({ since: minute(-5) }, [intel], nodesWith({ intel: [linkDown, newKubelet] }));
  expect([listShown(group), group.cause.next]).toEqual([[expect.stringMatching(/^the kubelet/)], 'Look.']);
});

it('says what differs, and stops, if no way back is known', () => {
  const less = change('memory', { name: 'its memory', value: '32 GiB' }, { name: 'its memory', value: '16 GiB' });
  const group = compare({ name: 'out-of-memory' }, { intel: [less] });
  expect([listShown(group), group.cause.next]).toEqual([
    [expect.stringMatching(/^its memory is 16 GiB, but was 32/)],
    'Look.',
  ]);
});

describe('a view that has never seen the node work', () => {
  const withSpare = (name: keyof typeof addresses, operationalState: string) =>
    withDetails(upgradeNode(name), { links: [cardOf('eth0'), cardOf('eth1', { operationalState })] });
  const compareLinks = (problem: object, theirs: string) =>
    listShown(
      compareProblem(
        { ...unknown, ...problem },
        [intel],
        [withSpare('ryzen', 'up'), withSpare('intel', 'down'), withSpare('m1mac', theirs)],
      ),
    );

  it('finds the link that is up on its peers', () => {
    expect(compareLinks(timeout, 'up')).toEqual(['eth1 is down here, but up elsewhere']);
  });

  it('shows no other driver for a timeout, and another extension only right after a change', () => {
    const odd = (factChanges: readonly FactChange[]) =>
      withDetails(
        { ...withExtensions(upgradeNode('intel'), 'zfs'), factChanges },
        { links: [cardOf('eth0', { driver: 'tg3' })] },
      );
    const peer = withDetails(withExtensions(upgradeNode('ryzen')), { links: [cardOf('eth0')] });
    const compareOdd = (...changes: FactChange[]) =>
      compareProblem({ ...unknown, ...timeout }, [intel], [odd(changes), peer]);
    expect([listShown(compareOdd()), listAll(compareOdd())]).toEqual([[], ['only this node has the extension zfs']]);
    expect(compareOdd(newKubelet).differences.map(({ isSuspect }) => isSuspect)).toEqual([true, true]);
  });

  it('ignores it if a healthy peer has it down too, or the error is about something else', () => {
    expect([compareLinks(timeout, 'down'), compareLinks(quoting('unknown flag: --x'), 'up')]).toEqual([[], []]);
  });
});

describe('a DaemonSet that has just rolled out', () => {
  const rolledOut = (key: string, created = -6): Application =>
    troubledApp(0, [appPod('agent', 'intel', { createdAt: minute(created) })], {
      key,
      state: 'up',
      changedAt: minute(-6),
    });
  const cilium = rolledOut('DaemonSet kube-system/cilium');
  const revisions = [
    { number: 3, at: minute(-900), hasReadyPods: false, differences: [{ kind: 'image', text: 'image 1.18 → 1.19' }] },
    { number: 4, at: minute(-6), hasReadyPods: false, differences: [] },
  ] as const;
  const histories = new Map([[cilium.key, { revisions, related: [], manager: null }]]);
  const web = { name: 'application', pods: ['apps/web'], concerns: [intel], ...unknown } as const;
  const compareWith = (apps: readonly Application[], problem: Partial<DoctorFinding> = web) =>
    compareProblem(problem, [null], nodesWith({}), { apps: new Map(apps.map((app) => [app.key, app])), histories });

  it('is shown for an application on its node, with its revision to go back to', () => {
    const group = compareWith([rolledOut('DaemonSet monitoring/node-exporter'), cilium]);
    expect([listShown(group), commandsOf(group.cause)]).toEqual([
      [expect.stringMatching(/^DaemonSet cilium was rolled out: image 1.18 → 1.19 \(/)],
      'kubectl rollout undo -n kube-system daemonset/cilium --to-revision=3',
    ]);
  });

  it('is not shown before its pod is replaced, for another node, or beside a known cause', () => {
    expect(listShown(compareWith([rolledOut(cilium.key, -900)]))).toEqual([]);
    expect(listShown(compareWith([cilium], { ...web, concerns: [ryzen] }))).toEqual([]);
    const { isCauseUnknown: _, ...known } = web;
    expect(listShown(compareWith([cilium], known))).toEqual([]);
  });
});

it('gives a crashing system pod the policy that has just selected it', () => {
  const pod = crashingPod('intel', -900, { changedAt: minute(-5), restarts: 1 });
  const failing = { name: 'app', image: 'a:1', memoryLimitBytes: null, isRunning: true, waiting: null, exit: null };
  const app = troubledApp(-5, [{ ...pod, failing }]);
  const related = [{ kind: 'NetworkPolicy', name: 'deny', createdAt: minute(-6), changedAt: minute(-6) }] as const;
  const histories = new Map([[app.key, { revisions: [], related, manager: null }]]);
  const problem = { ...unknown, name: 'system-pod', apps: [app.key] } as const;
  const group = compareProblem(problem, [intel], nodesWith({ intel: innocent }), { problemApps: [app], histories });
  expect([listShown(group)[0], group.cause.next]).toEqual([
    expect.stringMatching(/^NetworkPolicy deny created/),
    'Allow its traffic in NetworkPolicy deny.',
  ]);
});

describe('a node with a new address', () => {
  const check = (endpoints: readonly string[], one = newAddress) =>
    checkConflicts(nodesWith({ intel: [one] }), { endpoints }).flatMap(({ findings }) => findings);

  it('is a problem while the talosconfig has its old one', () => {
    const [finding] = check([ryzen, '192.0.2.7']);
    expect([finding?.node, finding?.short, commandsOf(finding)]).toEqual([
      intel,
      `has a new address, ${intel}`,
      `talosctl config endpoint ${ryzen} ${intel}`,
    ]);
  });

  it('is one too if the old one is only among its nodes', () => {
    const [found] = checkConflicts(nodesWith({ intel: [newAddress] }), {
      endpoints: [ryzen],
      talosconfigNodes: ['192.0.2.7'],
    });
    expect(found?.findings).toMatchObject([{ details: 'the talosconfig still has 192.0.2.7', steps: [] }]);
  });

  it('is none once the talosconfig is mended, or if another node has the old one', () => {
    expect(check([ryzen, intel])).toEqual([]);
    expect(check([ryzen, intel], { ...newAddress, from: { name: 'its address', value: ryzen } })).toEqual([]);
  });
});
