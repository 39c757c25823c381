import { describe, expect, it } from 'vitest';
import { loadingState, withError } from '../../../../../source/domain/base/loaded.ts';
import { getDefaultBootVersion } from '../../../../../source/domain/preflight/next-boot.ts';
import { getNodeSurvey } from '../../../../../source/domain/preflight/survey.ts';
import type { RunAction, RunTask } from '../../../../../source/domain/run/types.ts';
import type { ComparisonMoment } from '../../../../../source/domain/run/verify/comparison.ts';
import { findStaleEtcdListBlocker } from '../../../../../source/state/preflight/read-live.ts';
import type { StepCheckResult } from '../../../../../source/state/run/effect-handlers.ts';
import { RunImagePuller } from '../../../../../source/state/run/handlers/app-images.ts';
import { pinCommandToMachine, runStepCheck } from '../../../../../source/state/run/handlers/check.ts';
import { createClusterChecker } from '../../../../../source/state/run/handlers/cluster-checker.ts';
import { Comparer } from '../../../../../source/state/run/handlers/comparer.ts';
import { before, foundAt, newVersion, oldVersion } from '../../../../domain/run/run-lab.ts';
import { homelabNodes } from '../../../../helpers/cluster.ts';
import { toComparison } from '../../../../helpers/findings.ts';
import { denied, homelabMembers, ok, readAt, silentMember } from '../../../../helpers/nodes.ts';
import { type InputOptions, quietKubernetes, talosctl } from '../../../../helpers/plans.ts';
import { checksWith } from '../../../../helpers/upgrade.ts';
import { placementWithPending } from '../../../../helpers/workloads.ts';
import {
  applyTask,
  failing,
  finish,
  type HandlerStubs,
  intel,
  kubeconfigRefusal,
  m1mac,
  rebootTask,
  runOf,
  signal,
  stepOf,
  struggling,
  stubHandlers,
  withoutQuorumCheck,
  worker,
} from './handler-stubs.ts';

const never = () => new Promise<never>(() => {});
const check = ({ options, report }: HandlerStubs, action: RunAction = 'upgrade', node = m1mac, until = signal) =>
  finish(
    runStepCheck(
      options,
      runOf([{}], {}, { nodes: [node], ...(action === 'apply' && { task: applyTask() }) }),
      node,
      action,
      report,
      until,
    ),
  );

describe('the check of a step', () => {
  const image = m1mac.image ?? '';
  const pulls = (state: 'pulled' | 'failed', of = image) => ({
    [m1mac.address]: { image: of, pull: { state, message: '' } },
  });

  it.each([
    ['is gone', { pulls: pulls('pulled') }, {}, true],
    ['is gone in a read-only session', {}, { readOnly: true }, false],
    ['is there', { survey: { systemImages: ok([image]) }, pulls: pulls('pulled') }, {}, false],
    ['failed to be pulled', { survey: { systemImages: denied }, pulls: pulls('failed') }, {}, true],
    ['is not the one that failed', { survey: { systemImages: denied }, pulls: pulls('failed', 'other') }, {}, false],
  ])('pulls as needed if the image %s', async (_, input, state, isPulled) => {
    const lab = stubHandlers(input, state);
    await check(lab);
    expect(lab.survey.pull.mock.calls).toMatchObject(isPulled ? [[{ [m1mac.address]: image }, { isAgain: true }]] : []);
  });

  it.each([
    ['reboot', m1mac, ['kubernetes', 'apiServers'], 1],
    ['reboot', worker, ['kubernetes'], 1],
    ['apply', m1mac, ['apiServers'], 0],
  ] as const)('reads only what a %s needs', async (action, node, facts, defaultReads) => {
    const lab = stubHandlers();
    await check(lab, action, node);
    expect([lab.survey.readAgain.mock.calls, lab.survey.readFresh.mock.calls]).toEqual([[[facts]], []]);
    expect([lab.readsOf('defaultVersion').length, Date.now()]).toEqual([defaultReads, readAt]);
  });

  it.each<InputOptions>([
    { survey: { configuration: loadingState } },
    { cluster: { kubernetes: loadingState } },
    { cluster: { clusterId: loadingState } },
    { cluster: { programs: [talosctl('v1.13.3'), { ...talosctl(''), version: loadingState }] } },
  ])('waits 20 s for what a resumed run has not read: %j', async (input) => {
    await check(stubHandlers(input), 'reboot');
    expect(Date.now() - readAt).toBe(20_000);
  });

  it.each([
    ['upgrade', true],
    ['reboot', false],
  ] as const)(
    'keeps the known default boot entry after a failed read, which holds up a %s: %s',
    async (action, isBlocked) => {
      const lab = stubHandlers({ survey: { defaultVersion: ok(oldVersion) } });
      const { blocked } = await check(lab, action);
      expect(lab.readsOf('defaultVersion')).toHaveLength(1);
      lab.responses.defaultVersion = failing();
      const unread = isBlocked ? ['the default boot entry of m1mac cannot be read: timed out'] : [];
      expect((await check(lab, action)).blocked).toEqual([...blocked, ...unread]);
      expect(getDefaultBootVersion(lab.surveyStore.getState(), m1mac.address)).toBe(oldVersion);
    },
  );

  it('stores the default boot entry that it has just read', async () => {
    const lab = stubHandlers();
    lab.responses.defaultVersion = newVersion;
    await check(lab, 'reboot');
    expect(getNodeSurvey(lab.surveyStore.getState(), m1mac.address).defaultVersion).toEqual(ok(newVersion));
  });

  it.each<(lab: HandlerStubs) => HandlerStubs['feed']['readNow']>([
    ({ feed }) => feed.readNow,
    ({ survey }) => survey.readFresh,
  ])('blocks after a read has timed out three times', async (choose) => {
    const lab = stubHandlers();
    const read = choose(lab).mockImplementation(never);
    expect(await check(lab)).toEqual({ blocked: [expect.any(String)], found: null, checks: [] });
    expect(read).toHaveBeenCalledTimes(3);
  });

  it('records the boot id, or warns without it', async () => {
    const lab = stubHandlers();
    const { found } = await check(lab, 'reboot');
    expect(found?.before.bootId).toBe('boot-1');
    lab.responses.bootId = failing();
    expect((await check(lab, 'reboot')).found?.warnings).toEqual([
      ...(found?.warnings ?? []),
      'the boot id of m1mac cannot be read: timed out',
    ]);
  });

  it.each([
    [runOf(), true],
    [withoutQuorumCheck, false],
  ])('takes a stale list of etcd members as a blocker unless that is overridden', async (run, isBlocking) => {
    const lab = stubHandlers({}, { etcdMembers: withError(ok(homelabMembers), kubeconfigRefusal.problem, readAt) });
    const text = findStaleEtcdListBlocker(lab.options) ?? '';
    const { blocked, found } = await finish(runStepCheck(lab.options, run, m1mac, 'reboot', lab.report, signal));
    expect([blocked.includes(text), found?.warnings.includes(text)]).toEqual([isBlocking, !isBlocking]);
  });

  it('aims its command at the planned machine only', async () => {
    const { options, responses, handlers } = stubHandlers();
    const node = { ...m1mac, identity: 'identity-m1mac' };
    const passed = { blocked: [], checks: [], found: foundAt(m1mac.address) };
    const pin = (result: StepCheckResult) => finish(pinCommandToMachine(options, node, result, signal));
    expect(await pin(passed)).toMatchObject({
      blocked: [],
      found: { isAimed: true, command: { node: m1mac.address } },
    });
    expect((await pin({ ...passed, found: foundAt(intel.address) })).found?.isAimed).toBeUndefined();
    responses.identity = 'a stranger';
    expect((await pin(passed)).blocked).toHaveLength(1);
    expect(await finish(handlers.findMachineMismatch(node, node.command, signal))).not.toBeNull();
    for (const result of [
      { ...passed, blocked: ['etcd'] },
      { ...passed, found: null },
    ])
      expect(await pin(result)).toBe(result);
  });
});

describe('the check of the cluster', () => {
  const passed: StepCheckResult = { blocked: [], checks: [], found: foundAt(m1mac.address) };
  function complete(report: object | null, run = runOf(), result = passed) {
    const { options, planes } = stubHandlers({
      cluster: { kubernetes: report ? ok({ ...quietKubernetes(homelabNodes), ...report }) : denied },
    });
    return createClusterChecker(
      options,
      planes,
      new Comparer(options, planes),
      new RunImagePuller(options),
    ).completeCheck(run, { ...m1mac, name: 'mac' }, result, signal);
  }

  it.each([
    [runOf(), { ...passed, blocked: ['etcd'] }],
    [runOf(), { ...passed, found: null }],
    [runOf([{}], { action: 'apply' }), passed],
  ])('records nothing unless the node is about to go down', async (run, result) => {
    expect(await complete(null, run, result)).toEqual(result);
  });

  it('notes the only copies on the node, and drains it first', async () => {
    const state = { copies: [{ node: 'm1mac', elsewhere: 0, subject: 'photos' }], hazards: [], liftedBudgets: [] };
    const { found } = await complete({ storage: [{ state }] });
    expect(found?.before).toMatchObject({ onlyCopies: ['photos'], isDrainedFirst: true, workloads: { broken: [] } });
  });

  it.each([
    [0, ['Deployment shop/web']],
    [1, ['down', 'unknown', 'Deployment shop/web']],
  ])('after %i attempts forecasts %j', async (starts, keys) => {
    const { nodes, pods } = placementWithPending('Deployment shop/web', ['m1mac', 'intel']);
    const placement = { nodes, pods: pods.map((pod) => ({ ...pod, node: 'm1mac', isReady: true })) };
    const earlier = (outcome: 'down' | 'unknown' | 'keeps running', key: string = outcome) => ({
      key,
      outcome,
      reason: null,
      pods: [],
    });
    const forecast = [
      earlier('down'),
      earlier('unknown'),
      earlier('keeps running'),
      earlier('down', 'Deployment shop/web'),
    ];
    const { found } = await complete({ placement }, runOf([{ starts, before: { ...before, forecast } }]));
    expect(found?.before.forecast?.map(({ key }) => key)).toEqual(keys);
  });

  it('ends an override whose blocker is gone, but only if the checks ran', async () => {
    const overrides = (['quorum', 'storage'] as const).map((id) => ({ check: id, address: m1mac.address }));
    const run = runOf([{}], {}, { task: { ...rebootTask, overrides } as RunTask });
    const checked = { ...passed, checks: checksWith() };
    expect((await complete({}, run, checked)).endedOverrides).toEqual(overrides.slice(0, 1));
    expect((await complete({}, run)).endedOverrides).toBeUndefined();
    expect((await complete({}, runOf(), checked)).endedOverrides).toBeUndefined();
  });

  const newImage = (action: RunAction) =>
    runOf([{}], { action }, { task: applyTask({ to: 'v1.35.1', part: 'kubelet', drain: false }) });

  it.each([
    ['an upgrade', runOf(), m1mac, true],
    ["a worker's upgrade", runOf(), worker, false],
    ['a new image', newImage('apply'), m1mac, true],
    ["a worker's new image", newImage('apply'), worker, false],
    ['keeping an image', newImage('keep'), m1mac, false],
  ])('needs another API server only if one stops: %s', async (_, run, node, isBlocked) => {
    const { handlers, requestReadyz } = stubHandlers();
    expect(await handlers.findRestartBlocker(run, node, run.action, signal)).toBeNull();
    requestReadyz.mockImplementation(async (_kubeconfig, { host }) =>
      host === m1mac.address ? { kind: 'serving' } : { kind: 'failing', checks: [] },
    );
    expect((await handlers.findRestartBlocker(run, node, run.action, signal)) !== null).toBe(isBlocked);
    expect(requestReadyz.mock.calls.length > 0).toBe(isBlocked);
  });

  it.each([
    [struggling, true, 60_000],
    [struggling, false, 0],
    [{}, true, 0],
  ])('reuses static pods only during the step of a struggling cluster', async (state, isStarted, maxAgeMs) => {
    const { handlers, reads } = stubHandlers({}, state);
    for (const _ of [1, 2])
      await handlers.findRestartBlocker(runOf([{}], { step: stepOf({ isStarted }) }), m1mac, 'upgrade', signal);
    expect(reads.findLast(({ name }) => name !== 'isInstalling')).toMatchObject({ maxAgeMs });
  });

  it('reads all nodes at the end, and does not pass if it cannot', async () => {
    const { handlers, setNode, feed, survey } = stubHandlers();
    const differencesAt = async (moment: ComparisonMoment) =>
      toComparison(await finish(handlers.compare(runOf(), moment, true, signal))).differences;
    setNode(silentMember('intel', 60_000));
    expect(await differencesAt('check')).toEqual([]);
    expect(await differencesAt('end')).toMatchObject([{ text: expect.stringContaining('intel') }]);
    expect(survey.readAgain).toHaveBeenCalledWith(['apiServers']);
    feed.readNow.mockImplementation(never);
    expect(await differencesAt('end')).toMatchObject([{ key: 'unread', verdict: 'settling' }]);
  });
});
