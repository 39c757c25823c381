import { describe, expect, it } from 'vitest';
import { listAvailableChoices } from '../../../../source/domain/run/choices/choices.ts';
import { describeStepQuestion } from '../../../../source/domain/run/machine/dialogue.ts';
import { countTried, findTriable, withUntried } from '../../../../source/domain/run/verify/tried.ts';
import { toComparison } from '../../../helpers/findings.ts';
import {
  apartFrom,
  appTerm,
  type CoreObject,
  controlledBy,
  nodeObject,
  nodeTerm,
  podObject,
  readPlacementOf,
  requesting,
  spreadBy,
} from '../../../helpers/scheduling.ts';
import { podOn, workloadReading } from '../../../helpers/workloads.ts';
import { tainted } from '../../forecast/fate-lab.ts';
import { type Drive, drive, exit, upgraded, working } from '../run-lab.ts';

// m1mac is upgraded, intel is drained, and ryzen is old.

const fine = { workloads: null, findings: [] };

function afterFirstNode() {
  const run = drive();
  const baseline = {
    kubernetesName: 'm1mac',
    kernel: null,
    extensions: null,
    items: [],
    sources: [],
    kernelPatterns: null,
  };
  run.toQuestion({ workloads: { broken: [], baseline } });
  run.confirm();
  run.end(exit(0), 'yes');
  run.see({ ...upgraded, workloads: { state: 'steady', problems: [] } });
  return run;
}

async function read(objects: readonly CoreObject[]) {
  const missing = ['m1mac', 'intel', 'ryzen'].filter((name) => !objects.some(({ metadata }) => metadata.name === name));
  const placement = await readPlacementOf([...missing.map((name) => nodeObject(name)), ...objects]);
  const workloads = [...Map.groupBy(placement.pods, ({ workload }) => workload.key)].map(
    ([key, pods]) => [key, { pods: pods.map(({ node }) => podOn(node)) }] as const,
  );
  return workloadReading(Object.fromEntries(workloads), { placement });
}

/** Drains web-1 from intel to `to`, and compares. */
async function drain(to: string, spec: object = {}, others: readonly CoreObject[] = [], metadata: object = {}) {
  const run = afterFirstNode();
  const before = await read([podObject('web-1', 'intel', spec, metadata), ...others]);
  run.toQuestion({ isDrainedFirst: true, cordoned: false, triable: findTriable(run.state(), before, 'intel') });
  run.confirm();
  const reading = await read([podObject('web-1', to, spec, metadata), ...others]);
  return { run, reading, comparison: toComparison(withUntried(fine, run.state(), 'drained', reading)) };
}

const preferring = (kind: string, term: object) => ({
  affinity: { [kind]: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 1, ...term }] } },
});

describe('a drain that sends every application to old nodes', () => {
  it.each<[string, RegExp, object, ...CoreObject[]]>([
    [
      'the new node had room',
      /^no application has run on v1.13.3: .*web moved to old nodes, although m1mac had room$/,
      {},
    ],
    ['the new node is unready', /m1mac was not Ready/, {}, nodeObject('m1mac', { isReady: false })],
    ['only a DaemonSet runs there', /had room/, {}, podObject('agent-1', 'm1mac', {}, controlledBy('DaemonSet'))],
    [
      'the pod only prefers a host of its own',
      /had room/,
      preferring('podAntiAffinity', { podAffinityTerm: appTerm('web') }),
    ],
  ])('stops the run if %s', async (_, text, spec, ...others) => {
    const { comparison } = await drain('ryzen', spec, others);
    expect(comparison.differences).toMatchObject([{ verdict: 'worse', text: expect.stringMatching(text) }]);
  });

  it.each<[string, object, ...CoreObject[]]>([
    ['another application runs on the new node', {}, podObject('db-1', 'm1mac')],
    [
      'the new node is full',
      requesting({ cpu: '2' }),
      podObject('agent-1', 'm1mac', requesting({ cpu: '3' }), controlledBy('DaemonSet')),
    ],
    ['the new node is cordoned', {}, nodeObject('m1mac', { spec: { unschedulable: true } })],
    ['the new node has a taint', {}, tainted('m1mac')],
    ['the new node is a last resort', {}, tainted('m1mac', 'PreferNoSchedule')],
    [
      'the new node is a tainted control plane, even if the pod tolerates that',
      { tolerations: [{ key: 'node-role.kubernetes.io/control-plane', operator: 'Exists' }] },
      tainted('m1mac', 'NoSchedule', 'node-role.kubernetes.io/control-plane'),
    ],
    [
      'the pod is tied to other nodes',
      { nodeSelector: { disk: 'ssd' } },
      nodeObject('ryzen', { labels: { disk: 'ssd' } }),
    ],
    [
      'the pod must avoid one on the new node',
      apartFrom(appTerm('agent')),
      podObject('agent-1', 'm1mac', {}, controlledBy('DaemonSet')),
    ],
    ['the pod prefers a node', preferring('nodeAffinity', { preference: nodeTerm('disk', 'In', 'ssd') })],
    ['the pod prefers another pod', preferring('podAffinity', { podAffinityTerm: appTerm('db') })],
    ['the pod prefers another zone', spreadBy({ ...appTerm('web', 'zone'), whenUnsatisfiable: 'ScheduleAnyway' })],
  ])('needs no key if %s', async (_, spec, ...others) => {
    expect((await drain('ryzen', spec, others)).comparison.differences).toEqual([]);
  });

  it('needs no key if it only ends a Job', async () => {
    expect((await drain('ryzen', {}, [], controlledBy('Job'))).comparison.differences).toEqual([]);
  });

  it('does not stop the run before all pods have left, or while one is missing', async () => {
    const { run, reading } = await drain('ryzen');
    const difference = {
      key: 'db',
      subject: { kind: 'workload' },
      node: null,
      verdict: 'stop',
      text: 'a pod is missing',
      extent: 1,
    } as const;
    const settling = { ...fine, findings: [difference] };
    expect(withUntried(fine, run.state(), 'draining', reading)).toEqual(fine);
    expect(withUntried(settling, run.state(), 'drained', reading)).toEqual(settling);
  });
});

it.each(['m1mac', 'intel'])('a drain after which the pod is on %s needs no key', async (node) => {
  expect((await drain(node)).comparison.differences).toEqual([]);
});

describe('after the stop for an untried version', () => {
  async function stop() {
    const { run, comparison } = await drain('ryzen');
    run.send({ type: 'compared', comparison });
    run.send({ type: 'not started', reason: 'untried', address: '10.0.0.2', ticket: run.state().ticket });
    return run;
  }

  async function startAgain(run: Drive, podNode: string) {
    run.send({ type: 'compared', comparison: toComparison(fine) });
    run.toQuestion();
    run.confirm();
    return toComparison(withUntried(fine, run.state(), 'start', await read([podObject('web-1', podNode)]))).differences;
  }

  it.each([
    ['ryzen', 1],
    ['m1mac', 0],
  ])('a retry with the pod on %s finds %i reasons to stop', async (node, count) => {
    const run = await stop();
    run.choose('retry');
    expect(await startAgain(run, node)).toHaveLength(count);
  });

  it('the run does not ask again once that is accepted', async () => {
    const run = await stop();
    expect(listAvailableChoices(run.state())).toContain('accept');
    run.choose('accept');
    expect(await startAgain(run, 'ryzen')).toEqual([]);
  });
});

describe('the question before a node', () => {
  const now = 3_600_000;
  const readyFor = (minutes: number, node = 'm1mac') => ({
    pods: [podOn(node, null, { readySince: now - minutes * 60_000 })],
  });

  it.each([
    [
      'Tested so far: 2 applications have run on v1.13.3 for 6 min.',
      { 'Deployment a/a': readyFor(6), 'StatefulSet a/b': readyFor(6.5) },
    ],
    [
      'Tested so far: 2 applications have run on v1.13.3 for up to 9 min.',
      { 'Deployment a/a': readyFor(1), 'Deployment a/b': readyFor(9) },
    ],
    [
      'No application runs on v1.13.3 yet.',
      {
        'DaemonSet a/a': readyFor(6),
        'Deployment a/b': readyFor(6, 'ryzen'),
        'Deployment a/c': { pods: [podOn('m1mac', 'crashes')] },
      },
    ],
  ])('says "%s"', (text, workloads) => {
    const run = afterFirstNode();
    const tried = countTried(run.state(), workloadReading(workloads), now);
    run.toQuestion();
    const { pendingConfirmation } = run.state();
    const state = { ...run.state(), pendingConfirmation: pendingConfirmation && { ...pendingConfirmation, tried } };
    expect(describeStepQuestion(state)).toContainEqual({ label: 'effect', text });
  });

  it('counts nothing before any node is new', () => {
    expect(countTried(working().state(), workloadReading(), now)).toBeUndefined();
  });
});
