import { expect, it } from 'vitest';
import { buildPowerPlan } from '../../../source/domain/power/make-power-plan.ts';
import type { PowerTask } from '../../../source/domain/power/types.ts';
import { checkPodLosses } from '../../../source/domain/preflight/pod-losses.ts';
import type { KubernetesReport } from '../../../source/domain/preflight/survey.ts';
import { drainCheck } from '../../../source/domain/upgrade/preflight/drain.ts';
import { buildPlanPage } from '../../../source/views/plan-page.ts';
import { ok } from '../../helpers/nodes.ts';
import { quietKubernetes } from '../../helpers/plans.ts';
import { controlledBy, podObject, readPlacementOf } from '../../helpers/scheduling.ts';
import { inputOf, intel, m1mac, stepOf } from '../actions/lab.ts';
import { reboot, reset, rollback, shutdown } from '../run/power-lab.ts';
import { makeDraft } from '../upgrade/preflight/homelab.ts';

const emptyDir = { name: 'db', emptyDir: {} };
const claim = { name: 'data', persistentVolumeClaim: { claimName: 'data' } };
const podWith = (name: string, volumes: readonly object[], metadata = {}, node = 'm1mac') =>
  podObject(name, node, { volumes }, metadata);

async function reportOf(...pods: Parameters<typeof readPlacementOf>[0]): Promise<KubernetesReport> {
  return { ...quietKubernetes(inputOf().nodes), placement: await readPlacementOf(pods) };
}

const listReasons = (report: KubernetesReport | null) => checkPodLosses(report, ['m1mac']).map(({ reason }) => reason);

it('names every application once, the likeliest to keep real data first, and counts them on the screen', async () => {
  const report = await reportOf(
    podWith('postgres-1', [claim, emptyDir]),
    ...['web-1', 'web-2', 'a-1', 'b-1'].map((name) => podWith(name, [emptyDir])),
    podWith('prometheus-0', [emptyDir], controlledBy('StatefulSet', 'prometheus')),
  );
  const [finding, ...others] = checkPodLosses(report, ['intel', 'm1mac']);
  expect([finding?.reason, finding?.brief, others]).toEqual([
    'emptyDir data is lost: default/prometheus, default/web, default/a, default/b, default/postgres',
    'emptyDir data is lost: default/prometheus, default/web, default/a and 2 more',
    [],
  ]);
  expect(finding?.topics?.[0]).toEqual({ id: 'loss/data/default/prometheus', nodes: [] });
});

it('names ephemeral volumes, and pods without a controller', async () => {
  const report = await reportOf(podWith('ci-1', [{ name: 'work', ephemeral: {} }]), podWith('web-1', [emptyDir]));
  const unmanaged = ['m1mac', 'intel'].map((node) => ({ node, pod: `default/debug-${node}` }));
  expect(listReasons({ ...report, unmanaged })).toEqual([
    'emptyDir and ephemeral data is lost: default/ci, default/web',
    'without a controller, so gone for good: default/debug-m1mac',
  ]);
});

it.each([
  ['of a DaemonSet', podWith('agent-1', [emptyDir], controlledBy('DaemonSet'))],
  ['on another node', podWith('web-1', [emptyDir], {}, 'intel')],
  ['with only a claim', podWith('web-1', [claim])],
  ['that is ending anyway', podWith('web-1', [emptyDir], { deletionTimestamp: '2026-11-23T05:00:00Z' })],
])('says nothing of a pod %s', async (_, pod) => {
  expect(listReasons(await reportOf(pod))).toEqual([]);
});

it('names nothing without the pods', () => {
  expect([listReasons(null), listReasons(quietKubernetes([]))]).toEqual([[], []]);
});

const loss = 'emptyDir data is lost: default/web';

async function inputWithLoss() {
  const input = inputOf();
  const kubernetes = ok(await reportOf(podWith('web-1', [emptyDir])));
  return { ...input, survey: { ...input.survey, cluster: { ...input.survey.cluster, kubernetes } } };
}

it.each<[PowerTask, boolean]>([
  [reboot, true],
  [{ kind: 'reboot', mode: 'default', drain: true }, true],
  [shutdown, true],
  [rollback, true],
  [reset, true],
  [{ kind: 'reboot', mode: 'force', drain: false }, false],
])('the plan of %j has the loss: %s', async (task, hasLoss) => {
  const input = await inputWithLoss();
  const planFor = (address: string) => buildPowerPlan(input, { task, addresses: [address], overrides: [] });
  const hasIt = (address: string) =>
    planFor(address).checks.some(({ findings }) => findings.some(({ reason }) => reason === loss));
  expect([m1mac, intel].map(hasIt)).toEqual([hasLoss, false]);
});

it('is the first risk on the page of a reboot, after those to the quorum', async () => {
  const plan = buildPowerPlan(await inputWithLoss(), { task: reboot, addresses: [m1mac], overrides: [] });
  const [risks] = buildPlanPage({ kind: 'power', plan, changes: {} }).facts;
  expect(risks?.items[risks.keep ?? 0]).toBe(loss);
});

it('is in the plan of an upgrade and of each action that ends pods', async () => {
  const input = await inputWithLoss();
  expect(drainCheck(input, makeDraft(input)).findings.map(({ reason }) => reason)).toContain(loss);
  for (const kind of ['drain', 'out of service', 'delete node'] as const)
    expect(stepOf({ kind, address: m1mac, name: 'm1mac' }, input).warnings).toContain(loss);
  expect(stepOf({ kind: 'cordon', address: m1mac }, input).warnings).toEqual([]);
});
