import { expect, it } from 'vitest';
import { getLastValue, type Loaded } from '../../../source/domain/base/loaded.ts';
import { getNodeRole, type NodeRecord } from '../../../source/domain/cluster/nodes/node.ts';
import { parseWorkloadKey } from '../../../source/domain/kubernetes/workload.ts';
import { buildPowerPlan } from '../../../source/domain/power/make-power-plan.ts';
import { checkRollbackBoot, findRollbackChange } from '../../../source/domain/power/rollback.ts';
import { getDrainMode } from '../../../source/domain/preflight/drain-mode.ts';
import { findStorageMinor } from '../../../source/domain/preflight/etcd-storage.ts';
import { makeFinding } from '../../../source/domain/preflight/finding.ts';
import { orderNodes } from '../../../source/domain/preflight/order.ts';
import type { PlanInput, UpgradePlan } from '../../../source/domain/preflight/plan.ts';
import { buildUpgradeArgs } from '../../../source/domain/preflight/planned-commands.ts';
import { getPreparation } from '../../../source/domain/preflight/preparation.ts';
import type {
  KubernetesReport,
  MachineConfigSummary,
  PastNodeUpgrade,
} from '../../../source/domain/preflight/survey.ts';
import { isRollbackDrained, withDrainFirst } from '../../../source/domain/run/drain/drain-first.ts';
import { initRunState } from '../../../source/domain/run/machine/state-machine.ts';
import { getCurrentStep } from '../../../source/domain/run/machine/transitions.ts';
import { buildPowerRunPlan, buildUpgradeRunPlan } from '../../../source/domain/run/plan-run.ts';
import { narrowInputToNode } from '../../../source/domain/run/preflight/recheck-input.ts';
import type { RunState } from '../../../source/domain/run/types.ts';
import {
  findPreviousVersion,
  listBrokenNodes,
  listFailingSinceUpgrade,
} from '../../../source/domain/upgrade/going-back.ts';
import { buildUpgradePlan } from '../../../source/domain/upgrade/make-plan.ts';
import {
  checkEtcdDowngrade,
  checkGoingBack,
  tolerateDamage,
} from '../../../source/domain/upgrade/preflight/going-back.ts';
import { quorumCheck } from '../../../source/domain/upgrade/preflight/quorum.ts';
import { parseEndpointSlice } from '../../../source/kubernetes/apps/endpoint-slices.ts';
import { fieldsOfKinds } from '../../helpers/config-fields.ts';
import { denied, ok } from '../../helpers/nodes.ts';
import { checkOf, controlPlanes, makeInput, quietKubernetes, readSurvey, workers } from '../../helpers/plans.ts';
import { foundAt } from '../run/run-lab.ts';

interface Options {
  /** One for each node of the homelab. */
  readonly versions?: readonly string[];
  readonly configuration?: Partial<MachineConfigSummary>;
  readonly record?: Partial<PastNodeUpgrade> | null;
  readonly storage?: string | null;
  readonly isUki?: boolean;
}

/** The homelab, which a run has upgraded from `to`. */
function inputFor(
  to: string,
  { versions = [], configuration, record, storage = null, isUki = false }: Options = {},
): PlanInput {
  const base = makeInput({ choices: { target: { version: to, image: null } } });
  const getVersion = (at: number): string => versions[at] ?? versions[0] ?? 'v1.13.9';
  const nodes = base.nodes.map((node, at): NodeRecord => {
    const status = getLastValue(node.facts.etcdStatus);
    const version = ok({ talosVersion: getVersion(at), architecture: 'amd64', platform: 'metal' });
    const etcdStatus = status ? ok({ ...status, storageVersion: storage }) : node.facts.etcdStatus;
    return { ...node, facts: { ...node.facts, version, etcdStatus } };
  });
  const summary = getLastValue(readSurvey().configuration) ?? expect.unreachable();
  const read = readSurvey({
    configuration: ok({ ...summary, digest: 'same', ...configuration }),
    security: ok({ secureBoot: false, bootedWithUki: isUki }),
  });
  const upgraded = nodes.map(({ address, facts }, at) => {
    const schematic = getLastValue(facts.extensions)?.schematic ?? null;
    const before = { schematic, configDigest: 'same' };
    return { address, name: address, from: to, to: getVersion(at), schematic, before, ...record };
  });
  const clusterId = getLastValue(base.survey.cluster.clusterId) ?? '';
  const past = {
    changes: [],
    boots: Object.fromEntries(nodes.map(({ address }) => [address, [{ at: 0, version: to }]])),
    versionChanges:
      record === null ? [] : [{ clusterId, day: '2026-12-24', nodes: upgraded, working: ['Deployment shop/web'] }],
  };
  const surveys = Object.fromEntries(nodes.map(({ address }) => [address, read]));
  return { ...base, nodes, survey: { ...base.survey, nodes: surveys, past } };
}

const planFor = (...args: Parameters<typeof inputFor>): UpgradePlan => buildUpgradePlan(inputFor(...args));
const listVerbs = ({ nodes }: UpgradePlan) => nodes.flatMap(({ command }) => command?.command[0] ?? []);
const listBlockers = (plan: UpgradePlan, id: Parameters<typeof checkOf>[1]): string =>
  checkOf(plan, id)
    .findings.flatMap(({ status, reason, remedy }) => (status === 'blocked' ? `${reason}; ${remedy}` : []))
    .join('\n');

it('boots the other installation if the records prove it, and needs no image then', () => {
  const plan = planFor('v1.13.3');
  expect([plan.verdict, listVerbs(plan), checkOf(plan, 'image-pulled').summary]).toEqual([
    'ready',
    ['rollback', 'rollback', 'rollback'],
    'nothing is installed',
  ]);
});

it.each<[string, Options]>([
  ['there is no record', { record: null }],
  ['the record is from an earlier version of talos-tui', { record: { before: undefined } }],
  ['the node ran another version before', { record: { from: 'v1.13.2' } }],
  ['the node has got another image since', { record: { schematic: 'other' } }],
  ['the configuration has changed', { configuration: { digest: 'other' } }],
  ['a configuration is staged', { configuration: { pending: 'staged' } }],
])('installs if %s', (_, options) => {
  expect(listVerbs(planFor('v1.13.3', options))).toEqual(['upgrade', 'upgrade', 'upgrade']);
});

it('installs if the boots on record do not show the other installation, or kexec must be avoided', () => {
  const input = inputFor('v1.13.3');
  const past = input.survey.past && { ...input.survey.past, boots: {} };
  const others = [
    { ...input, survey: { ...input.survey, ...(past && { past }) } },
    { ...input, choices: { ...input.choices, powercycle: 'all' as const } },
  ];
  expect(others.map((one) => listVerbs(buildUpgradePlan(one))[0])).toEqual(['upgrade', 'upgrade']);
});

it('installs the schematic from before the upgrade', () => {
  const schematic = 'c'.repeat(64);
  const [node] = planFor('v1.13.3', { record: { before: { schematic } } }).nodes;
  expect(node?.image?.image).toContain(`/${schematic}:v1.13.3`);
});

it('takes only the newer nodes back in a cluster that is half upgraded', () => {
  const input = inputFor('v1.13.3', { versions: ['v1.13.9', 'v1.13.3', 'v1.13.3'] });
  expect(buildUpgradePlan(input).nodes.map(({ part }) => part)).toEqual(['upgrade', 'at target', 'at target']);
  expect(findPreviousVersion(input.survey, input.nodes)).toEqual({ version: 'v1.13.3', day: '2026-12-24' });
});

it('names what has failed since the upgrade, and takes its node back first', () => {
  const input = inputFor('v1.13.3');
  const report = getLastValue(input.survey.cluster.kubernetes) ?? expect.unreachable();
  const pods = [
    { workload: parseWorkloadKey('Deployment shop/web'), node: 'ryzen', isReady: false, isTerminating: false },
    { workload: parseWorkloadKey('Deployment shop/web'), node: 'intel', isReady: true, isTerminating: false },
    { workload: parseWorkloadKey('Deployment shop/web'), node: 'intel', isReady: false, isTerminating: true },
    { workload: parseWorkloadKey('Deployment shop/never'), node: 'm1mac', isReady: false, isTerminating: false },
  ];
  const kubernetes = ok({ ...report, placement: { pods } as never });
  const broken = { ...input, survey: { ...input.survey, cluster: { ...input.survey.cluster, kubernetes } } };
  const order = orderNodes({ ...input, leaderAddress: null, broken: listBrokenNodes(broken) });
  expect([listFailingSinceUpgrade(broken), order[0]]).toEqual([
    ['Deployment shop/web'],
    { address: '192.168.1.101', place: 'pods fail here' },
  ]);
  expect(listBrokenNodes(broken)).toHaveLength(1);
  const plan = buildUpgradePlan(input);
  const upgrade = { ...plan, step: plan.step && { ...plan.step, to: 'v1.13.14' } };
  const leaderFirst = { ...plan, nodes: plan.nodes.toReversed() };
  expect(quorumCheck(broken, leaderFirst).findings).toEqual([]);
  expect(quorumCheck(input, leaderFirst).findings).toMatchObject([{ topics: [{ id: 'leader-not-last' }] }]);
  expect([checkGoingBack(broken, plan), checkGoingBack(input, plan), checkGoingBack(broken, upgrade)]).toMatchObject([
    [{ status: 'warning', reason: expect.stringContaining('shop/web') }],
    [],
    [],
  ]);
});

it('lets workers go back although etcd could not', () => {
  const input = inputFor('v1.13.9', { versions: ['v1.14.0'], storage: '3.7.0' });
  const plan = buildUpgradePlan(input);
  const nodes = plan.nodes.map((node) => ({ ...node, role: 'worker' as const }));
  expect([plan, { ...plan, nodes }].map((draft) => checkEtcdDowngrade(input, draft).length)).toEqual([1, 0]);
});

it('offers no previous version after going back', () => {
  const { survey, nodes } = inputFor('v1.13.3', { versions: ['v1.13.3'], record: { from: 'v1.13.9' } });
  expect(findPreviousVersion(survey, nodes)).toBeNull();
});

it('goes back one minor, but not two', () => {
  expect(listVerbs(planFor('v1.12.6', { record: null }))).toHaveLength(3);
  expect(listBlockers(planFor('v1.11.5'), 'path')).toContain('downgrade to Talos 1.12 first');
});

it('advises no series of downgrades to a version that is far back', () => {
  expect(listBlockers(planFor('v1.6.4'), 'path')).toContain('choose a version or an image of Talos 1.13 or newer');
});

it.each([
  [['VRFConfig'], 'has the document VRFConfig, which Talos v1.12.6 does not accept: the installer'],
  [['HostnameConfig'], /^$/],
])('checks that the older minor knows the documents %j', (documents, text) => {
  expect(
    listBlockers(planFor('v1.12.6', { record: null, configuration: fieldsOfKinds(...documents) }), 'path'),
  ).toMatch(text);
});

it.each([true, false])('blocks the way to 1.9 only for a node that boots a UKI: %s', (isUki) => {
  expect(listBlockers(planFor('v1.9.6', { versions: ['v1.10.7'], isUki }), 'path').includes('Secure Boot')).toBe(isUki);
});

const pinned = (tag: string) => ({ configuration: { etcdImage: `registry.k8s.io/etcd:${tag}` } });

it.each<[string, Options, string | RegExp]>([
  ['has moved on', { storage: '3.7.0' }, 'etcd downgrade enable 3.6'],
  ['is unknown, and every member is new', {}, 'etcd downgrade enable 3.6'],
  ['has been downgraded', { storage: '3.6.0' }, /^$/],
  ['is unknown, and a member is old', { versions: ['v1.14.0', 'v1.13.9', 'v1.14.0'] }, /^$/],
  ['belongs to a pinned older etcd', pinned('v3.6.5'), /^$/],
  ['belongs to a pinned newer etcd', pinned('v3.7.0'), 'remove the pin'],
])("checks the control planes if etcd's storage %s", (_, options, text) => {
  expect(listBlockers(planFor('v1.13.9', { versions: ['v1.14.0'], ...options }), 'etcd-version')).toMatch(text);
});

it('does not mind a UKI on the way to 1.12', () => {
  expect(listBlockers(planFor('v1.12.6', { isUki: true }), 'path')).toBe('');
});

it.each([
  ['v1.7.7', true],
  ['v1.8.1', false],
])('passes --preserve from 1.8 to %s: %s', (imageVersion, isPassed) => {
  const input = { nodeVersion: 'v1.8.4', talosctlVersion: 'v1.8.4', image: 'x', drain: null, isLegacyForced: false };
  expect(buildUpgradeArgs({ ...input, imageVersion })?.includes('--preserve')).toBe(isPassed);
});

it.each([
  ['v1.13.3', 'warning'],
  ['v1.13.14', 'blocked'],
])('for the target %s, gives a node that is not Ready the status "%s"', (to, status) => {
  const input = inputFor(to);
  const nodes = input.nodes.map((node) => {
    const own = getLastValue(node.facts.kubernetes);
    return { ...node, facts: { ...node.facts, kubernetes: ok(own && { ...own, ready: false }) } };
  });
  expect(checkOf(buildUpgradePlan({ ...input, nodes }), 'kubernetes').status).toBe(status);
});

const runOptions = { soak: 0, gateCommand: null, gateRetries: 0 };
const startRun = (input: PlanInput): RunState =>
  initRunState(buildUpgradeRunPlan(buildUpgradePlan(input), input, runOptions) ?? expect.unreachable()).state;

/** Only this node of the homelab goes back. */
function onlyNode(input: PlanInput, role: 'controlplane' | 'worker'): PlanInput {
  const chosen = input.nodes.findLast((node) => getNodeRole(node) === role);
  const leftOut = input.nodes.filter((node) => node !== chosen).map(({ address }) => address);
  return { ...input, choices: { ...input.choices, leftOut } };
}

/** The homelab's last node as a worker. */
function withWorker(input: PlanInput): PlanInput {
  const [{ facts } = expect.unreachable()] = workers(1);
  const nodes = input.nodes.map((node, at) =>
    at === 2 ? { ...node, facts: { ...facts, version: node.facts.version, extensions: node.facts.extensions } } : node,
  );
  return { ...input, nodes, etcd: makeInput({ nodes }).etcd };
}

it.each([
  ['controlplane', {}, 'snapshot'],
  ['controlplane', { record: null }, 'snapshot and images'],
  ['worker', { record: null }, 'snapshot and images'],
  ['worker', {}, null],
] as const)('plans and runs the same preparation if a %s goes back (%j): %s', (role, options, preparation) => {
  const whole = inputFor('v1.13.3', options);
  const input = onlyNode(role === 'worker' ? withWorker(whole) : whole, role);
  const { nodes, steps } = buildUpgradePlan(input);
  expect(getPreparation(nodes)).toBe(preparation);
  expect(steps[0]?.commands[0]?.command[1] === 'snapshot').toBe(preparation !== null);
  expect(startRun(input).phase).toBe(preparation ? 'preparing' : 'checking');
});

it.each([
  ['controlplane', 'preparing'],
  ['worker', 'checking'],
] as const)('starts the plain rollback of a %s with the phase "%s"', (role, phase) => {
  const input = withWorker(inputFor('v1.13.3'));
  const addresses = input.nodes.filter((node) => getNodeRole(node) === role).map(({ address }) => address);
  const plan = buildPowerPlan(input, { task: { kind: 'rollback' }, addresses, overrides: [] });
  const run = buildPowerRunPlan({ ...plan, verdict: 'ready' }, input, runOptions) ?? expect.unreachable();
  expect(initRunState(run).state.phase).toBe(phase);
});

const withKubernetes = (input: PlanInput, kubernetes: Loaded<KubernetesReport>): PlanInput => ({
  ...input,
  survey: { ...input.survey, cluster: { ...input.survey.cluster, kubernetes } },
});

it.each([
  ['is ready', {}, true],
  ['is cordoned', { cordoned: true }, true],
  ['is not ready', { ready: false }, false],
  ['is not ready, but has volumes', { ready: false, hasVolumes: true as const }, true],
])('drains before a rollback as planned, if the node %s', (_, state, isDrained) => {
  const base = inputFor('v1.13.3');
  const quiet = quietKubernetes(base.nodes);
  const evictable = Object.fromEntries(quiet.nodes.map(({ name }) => [name, 1]));
  const healthy = { ...quiet, evictable };
  const report = { ...healthy, nodes: quiet.nodes.map((node) => ({ ...node, ...state })) };
  const input = withKubernetes(base, ok(report));
  const plan = { ...buildUpgradePlan(input), verdict: 'ready' } as const;
  const [node = expect.unreachable()] = plan.nodes;
  expect(getDrainMode(node)).toBe(isDrained ? 'run' : 'nobody');
  // The plan holds even if the node is well by its turn.
  const run = initRunState(buildUpgradeRunPlan(plan, input, runOptions) ?? expect.unreachable()).state;
  const question = { ...foundAt(node.address), command: node.command ?? expect.unreachable() };
  expect(withDrainFirst(run, 'rollback', question, healthy, node.name).before.isDrainedFirst ?? false).toBe(isDrained);
  const turn = getCurrentStep(run) ?? expect.unreachable();
  const [again] = buildUpgradePlan(narrowInputToNode(run, turn, withKubernetes(base, ok(healthy)))).nodes;
  expect(again?.isDrainedByRun).toBe(isDrained);
});

it('prepares for whichever node needs it', () => {
  const { nodes } = buildUpgradePlan(withWorker(inputFor('v1.13.3')));
  const installed = nodes.map((node) => ({ ...node, isRollback: node.role !== 'worker' }));
  expect([nodes, installed].map(getPreparation)).toEqual(['snapshot', 'snapshot and images']);
});

it('decides on the drain for each node', () => {
  const base = inputFor('v1.13.3');
  const quiet = quietKubernetes(base.nodes);
  const nodes = quiet.nodes.map((node) => ({ ...node, ready: node.name !== 'intel' }));
  const plan = buildUpgradePlan(withKubernetes(base, ok({ ...quiet, nodes })));
  expect(plan.nodes.filter((node) => getDrainMode(node) === 'nobody')).toMatchObject([{ name: 'intel' }]);
});

it.each([
  [undefined, true],
  [[], true],
  [['Deployment shop/web'], false],
])('drains before the rollback of an older journal unless pods have failed (%j)', (failing, isDrained) => {
  const { plan } = startRun(inputFor('v1.13.3'));
  expect(isRollbackDrained({ ...plan, failing }, { kind: 'rollback', overrides: [] })).toBe(isDrained);
});

it('plans no drain before a rollback without Kubernetes, and warns of that', () => {
  const plan = buildUpgradePlan(withKubernetes(inputFor('v1.13.3'), denied));
  expect(plan.nodes.map(getDrainMode)).toEqual(['nobody', 'nobody', 'nobody']);
  expect(checkOf(plan, 'drain').summary).toContain('will not be drained');
});

it('promises nothing about the drain of the only etcd member until its command is known', () => {
  const input = makeInput({ nodes: controlPlanes(1) });
  const plan = buildUpgradePlan(input);
  const { findings } = quorumCheck(input, { ...plan, nodes: plan.nodes.map((node) => ({ ...node, command: null })) });
  expect(findings[0]?.remedy).toBe('an etcd snapshot is taken first, and you confirm by typing its name');
});

it('tells of the snapshot and the drain before the only etcd member is rolled back', () => {
  const base = inputFor('v1.13.3');
  const nodes = [...base.nodes.slice(0, 1), ...withWorker(base).nodes.slice(2)];
  const plan = buildUpgradePlan({ ...base, nodes, etcd: makeInput({ nodes }).etcd });
  expect(checkOf(plan, 'quorum').findings[0]?.remedy).toBe(
    'an etcd snapshot is taken first, the node is drained, and you confirm by typing its name',
  );
});

it('drains before a rollback while nothing has failed', () => {
  expect(
    planFor('v1.13.3').nodes.map(
      ({ forecastRequest, isDrainedByRun }) => isDrainedByRun && forecastRequest?.evicted !== 'none',
    ),
  ).toEqual([true, true, true]);
});

it.each([
  ['v1.12.6', { record: null, configuration: fieldsOfKinds('VRFConfig') }, 3],
  ['v1.9.6', { versions: ['v1.10.7'], isUki: true }, 3],
  ['v1.13.3', { record: null, configuration: fieldsOfKinds('UnknownConfig') }, 3],
  ['v1.13.3', { configuration: fieldsOfKinds('UnknownConfig') }, 0],
  ['v1.13.3', { record: { from: 'v1.13.2' }, configuration: fieldsOfKinds('UnknownConfig') }, 3],
  ['v1.13.3', { configuration: { pending: 'staged' as const } }, 3],
  ['v1.9.3', { versions: ['v1.9.6'], isUki: true }, 0],
  ['v1.12.6', {}, 0],
])('blocks each node that cannot boot the older version (%s, %#)', (to, options, count) => {
  const input = inputFor(to, options);
  const plan = buildUpgradePlan(input);
  expect(checkGoingBack(input, plan).map(({ address }) => address)).toEqual(
    plan.nodes.slice(0, count).map(({ address }) => address),
  );
});

it("takes a node's proof only from its own record", () => {
  const input = inputFor('v1.12.6', { record: { name: 'ryzen' }, configuration: fieldsOfKinds('VRFConfig') });
  const names = checkGoingBack(input, buildUpgradePlan(input)).map((one) => one.reason.split(' ')[0]);
  expect(names.toSorted()).toEqual(['intel', 'm1mac']);
});

it('takes no storage version from a worker', () => {
  const input = inputFor('v1.13.9', { versions: ['v1.13.9', 'v1.14.0', 'v1.14.0'] });
  const nodes = input.nodes.map((node, at) =>
    at === 0 ? { ...node, facts: { ...node.facts, machineType: ok('worker' as const) } } : node,
  );
  expect([input, { ...input, nodes }].map(findStorageMinor)).toEqual(['3.6', '3.7']);
});

it('waits for a configuration that is still being read', () => {
  const input = inputFor('v1.12.6');
  const read = readSurvey({ configuration: { status: 'loading' } });
  const nodes = Object.fromEntries(input.nodes.map(({ address }) => [address, read]));
  expect(checkGoingBack({ ...input, survey: { ...input.survey, nodes } }, buildUpgradePlan(input))).toEqual([]);
  const statusFor = (version: string) => {
    const choices = { ...input.choices, target: { version, image: null } };
    return checkOf(buildUpgradePlan({ ...input, choices, survey: { ...input.survey, nodes } }), 'path').status;
  };
  expect(['v1.12.6', 'v1.13.14'].map(statusFor)).toEqual(['reading', 'warning']);
});

it.each([
  ['v1.10.9', 'v3.5.21', '3.6.0', 'pins etcd 3.5, which cannot read the storage of etcd 3.6; change the pin'],
  ['v1.11.5', 'v3.5.21', '3.6.0', 'etcd downgrade enable 3.5'],
  ['v1.10.9', 'v3.5.21', '3.5.0', /^$/],
  ['v1.10.9', 'v3.6.5', '3.6.0', /^$/],
  ['v1.11.5', 'v3.7.0', '3.6.0', /^$/],
])('on the way from 1.11 to %s, compares the pinned etcd %s with the storage %s', (to, tag, storage, text) => {
  expect(listBlockers(planFor(to, { versions: ['v1.11.6'], storage, ...pinned(tag) }), 'etcd-version')).toMatch(text);
});

it.each<[string, string, Options, readonly boolean[]]>([
  ['a newer document', 'v1.12.6', { record: null, configuration: fieldsOfKinds('VRFConfig') }, [false]],
  ['a document of the same minor', 'v1.13.3', { record: null, configuration: fieldsOfKinds('VRFConfig') }, []],
  ['the configuration that it had then', 'v1.12.6', { configuration: fieldsOfKinds('VRFConfig') }, []],
  ['a staged configuration', 'v1.13.3', { configuration: { pending: 'staged' } }, [false]],
  ['a staged configuration', 'v1.13.14', { configuration: { pending: 'staged' } }, []],
  ['a pinned etcd that is too old', 'v1.13.3', { storage: '3.6.0', ...pinned('v3.5.21') }, [false]],
  ['a pinned etcd that fits', 'v1.13.3', { storage: '3.6.0', ...pinned('v3.6.5') }, []],
])('checks the rollback of a node with %s against its recorded installation %s', (_, to, options, canOverride) => {
  const input = inputFor(to, options);
  const record = input.nodes[0] ?? expect.unreachable();
  const found = checkRollbackBoot(input, record, findRollbackChange(input, record) ?? expect.unreachable());
  expect(found.map((one) => one.canOverride)).toEqual(canOverride);
});

it("blocks the first control plane if one member's storage has moved on, and ignores the versions of workers", () => {
  const moved = inputFor('v1.13.9', { versions: ['v1.14.0'], storage: '3.7.0' });
  const kept = inputFor('v1.13.9', { versions: ['v1.14.0'], storage: '3.6.0' });
  const plan = buildUpgradePlan(moved);
  const mixed = { ...moved, nodes: [...moved.nodes.slice(0, 1), ...kept.nodes.slice(1)] };
  expect(checkEtcdDowngrade(mixed, plan)).toMatchObject([{ address: plan.nodes[0]?.address }]);
  expect(checkEtcdDowngrade(kept, plan)).toEqual([]);
});

it('turns a blocker that could be overridden into a plain warning', () => {
  const input = inputFor('v1.13.3');
  const finding = { ...makeFinding('blocked', 'why', 'mend it, or override'), canOverride: true, fix: 'mend it' };
  const rule = tolerateDamage(() => ({ passed: '', findings: [finding] }));
  expect(rule(input, buildUpgradePlan(input)).findings).toEqual([
    { ...finding, status: 'warning', canOverride: false, remedy: 'mend it' },
  ]);
});

it.each<[string, Partial<PastNodeUpgrade>, boolean]>([
  ['its name, at another address', { name: 'ryzen', address: '10.9.9.9' }, true],
  ['another name, at its address', { name: 'other' }, false],
  ['another address, without a name', { name: '10.9.9.9', address: '10.9.9.9' }, false],
  ['a version that it no longer runs', { to: 'v1.13.8' }, false],
])('decides whether a record with %s is about a node', (_, record, isIt) => {
  const { survey, nodes } = inputFor('v1.13.3', { record });
  expect(findPreviousVersion(survey, nodes) !== null).toBe(isIt);
});

it('offers the version before the latest upgrade of this cluster, and the newer of two', () => {
  const { survey, nodes } = inputFor('v1.13.3');
  const run = survey.past?.versionChanges?.[0] ?? expect.unreachable();
  const only = (at: number, day: string, from: string) => ({
    ...run,
    day,
    nodes: run.nodes.slice(at, at + 1).map((one) => ({ ...one, from })),
  });
  const foreign = { ...run, day: '2026-12-31', clusterId: 'other' };
  const versionChanges = [
    foreign,
    only(2, '2026-12-20', 'v1.13.4'),
    only(1, '2026-12-20', 'v1.13.2'),
    only(0, '2026-12-01', 'v1.13.5'),
  ];
  const past = { changes: [], boots: {}, versionChanges };
  expect([nodes, nodes.toReversed()].map((all) => findPreviousVersion({ ...survey, past }, all)?.version)).toEqual([
    'v1.13.4',
    'v1.13.4',
  ]);
});

it.each([{ image: 'ghcr.io/siderolabs/installer:v1.13.3' }, { schematics: [] }])(
  'installs if the user has chosen %j',
  (chosen) => {
    const input = inputFor('v1.13.3');
    const choices = { ...input.choices, target: { ...input.choices.target, ...chosen } };
    expect(buildUpgradePlan({ ...input, choices }).nodes.some(({ isRollback }) => isRollback)).toBe(false);
  },
);

it.each([
  ['v1.14.0', { etcdFlags: ['experimental-warning-apply-duration'] }, 'etcd 3.7 has removed --experimental-warning'],
  ['v1.13.14', { etcdFlags: ['experimental-warning-apply-duration'] }, /^$/],
  ['v1.14.0', { etcdFlags: ['warning-apply-duration', 'discovery-token'] }, /^$/],
  ['v1.14.0', { etcdFlags: ['experimental-memory-mlock'], ...pinned('v3.6.5').configuration }, /^$/],
  [
    'v1.14.0',
    { etcdFlags: ['experimental-initial-corrupt-check'], ...pinned('v3.6.5').configuration },
    'does not allow',
  ],
  ['v1.13.14', { etcdFlags: ['experimental-initial-corrupt-check'] }, 'does not allow'],
  ['v1.14.0', { etcdFlags: ['feature-gates', 'tls-min-version'] }, 'does not allow --feature-gates, --tls-min-version'],
  ['v1.14.0', { etcdFlags: ['watch-progress-notify-interval'] }, 'does not allow'],
  ['v1.14.0', { etcdFlags: ['listen-client-http-urls'], ...pinned('latest').configuration }, 'does not allow'],
  ['v1.13.14', { etcdFlags: ['feature-gates', 'tls-min-version', 'listen-client-http-urls'] }, /^$/],
  ['v1.14.0', { etcdFlags: ['initial-cluster', 'advertise-client-urls', 'quota-backend-bytes'] }, /^$/],
  ['v1.14.0', { etcdFlags: ['quota-backend-byte'] }, 'etcd 3.7 does not know --quota-backend-byte'],
  ['v1.13.14', { etcdFlags: ['experimental-memory-lock'] }, 'etcd 3.6 does not know --experimental-memory-lock'],
  ['v1.13.14', { etcdFlags: ['log-format'], ...pinned('v3.5.21').configuration }, 'etcd 3.5 does not know'],
  ['v1.14.0', { etcdFlags: ['log-format', 'listen-metrics-urls', 'election-timeout', 'metrics', 'v'] }, /^$/],
  ['v1.14.0', { etcdFlags: ['a-later-flag'], ...pinned('v3.8.0').configuration }, /^$/],
  ['v1.14.0', { etcdFlags: ['enable-v2'], ...pinned('v3.8.0').configuration }, 'etcd 3.8 has removed --enable-v2'],
  ['v1.14.0', { etcdFlags: ['quota-backend-byte'], ...pinned('latest').configuration }, /^$/],
  ['v1.14.0', pinned('v3.5.21').configuration, 'it pins etcd 3.5, and Talos v1.14.0 needs etcd 3.6'],
  ['v1.13.14', pinned('v3.5.21').configuration, /^$/],
])('checks that etcd would start on %s with %j', (to, configuration, text) => {
  expect(listBlockers(planFor(to, { versions: ['v1.13.9'], configuration }), 'etcd-version')).toMatch(text);
});

it.each([
  ['v1.14.0', '192.168.1.101', 2379, [], true],
  ['v1.14.0', '192.168.1.101', 2379, ['listen-metrics-urls'], false],
  ['v1.14.0', '192.168.1.101', 2381, [], false],
  ['v1.14.0', '10.244.0.7', 2379, [], false],
  ['v1.13.14', '192.168.1.101', 2379, [], false],
])(
  "warns of etcd's metrics on %s with a Service to %s:%i and the flags %j: %s",
  (to, address, port, etcdFlags, isWarned) => {
    const input = inputFor(to, { configuration: { etcdFlags } });
    const metadata = { namespace: 'kube-system', name: 'kube-etcd' };
    const slice =
      parseEndpointSlice({ metadata, ports: [{ port }], endpoints: [{ addresses: [address] }] }) ??
      expect.unreachable();
    const report = getLastValue(input.survey.cluster.kubernetes) ?? expect.unreachable();
    const kubernetes = ok({ ...report, placement: { nodes: [], pods: [], slices: [slice] } });
    const plan = buildUpgradePlan({
      ...input,
      survey: { ...input.survey, cluster: { ...input.survey.cluster, kubernetes } },
    });
    expect(checkOf(plan, 'etcd-version').findings.some(({ reason }) => reason.includes('2383'))).toBe(isWarned);
  },
);
