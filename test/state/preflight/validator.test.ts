import { expect, it, onTestFinished, vi } from 'vitest';
import { createStore } from 'zustand/vanilla';
import type { PlanSurvey } from '../../../source/domain/preflight/survey.ts';
import { createTargetValidator, type TargetValidatorOptions } from '../../../source/state/preflight/validator.ts';
import { createClusterStore } from '../../../source/state/store.ts';
import { runningTalos, summarize } from '../../helpers/changing-talos.ts';
import { clusterOf } from '../../helpers/cluster.ts';
import { ok } from '../../helpers/nodes.ts';
import { makeInput, readSurvey, talosctl, workers } from '../../helpers/plans.ts';

interface Scene extends Partial<Pick<TargetValidatorOptions, 'localProgram'>> {
  readonly count?: number;
  readonly getText?: (name: string) => string;
  readonly staged?: string;
}

/** Workers on their way to Talos 1.15, whose talosctl refuses a text with "bad". */
function open({ count = 1, getText = (name) => `hostname: ${name}\ntoken: secret`, staged, ...rest }: Scene = {}) {
  const nodes = workers(count, { version: runningTalos('v1.14.9') });
  const changes = nodes.map(({ address }, index) => ({
    address,
    name: `w-${index + 1}`,
    from: 'v1.14.9',
    to: 'v1.15.0',
    isInstalled: true,
  }));
  const texts = new Map(changes.map(({ address, name }) => [address, getText(name)]));
  const digests = [...new Set(texts.values())];
  const summary = summarize();
  const surveys = Object.fromEntries(
    [...texts].map(([address, text]) => [
      address,
      readSurvey({ configuration: ok({ ...summary, digest: String(digests.indexOf(text)) }) }),
    ]),
  );
  const surveyStore = createStore<PlanSurvey>()(
    () => makeInput({ nodes, surveys, cluster: { programs: [talosctl('v1.15.0')] } }).survey,
  );
  const printed = (text = '') => ({ updatedAt: null, documents: [], text });
  const readConfigurations = vi.fn<TargetValidatorOptions['client']['readConfigurations']>(async (addresses) => ({
    values: new Map(
      addresses.map((address) => [
        address,
        { active: printed(texts.get(address)), disk: printed(staged ?? texts.get(address)) },
      ]),
    ),
    errors: new Map(),
    endpointFailure: null,
    endpointAnswered: true,
    durationMs: 1,
  }));
  const validate = vi.fn<TargetValidatorOptions['validate']>(async (text) =>
    text.includes('bad') ? [{ reason: 'invalid' }] : [],
  );
  const validator = createTargetValidator({
    cluster: createClusterStore(clusterOf(nodes)),
    surveyStore,
    client: { readConfigurations },
    channel: { readFromNodes: (addresses, read) => read(addresses, { endpoint: '10.0.0.1', timeoutMs: 1000 }) },
    validate,
    signal: new AbortController().signal,
    ...rest,
  });
  return {
    run: () => validator(changes),
    listVerdicts: () => Object.values(surveyStore.getState().validations ?? {}),
    ...{ validate, readConfigurations, surveyStore },
  };
}

it('starts talosctl once for 150 nodes that differ in their names, and once more for one that differs otherwise', async () => {
  const lab = open({
    count: 150,
    getText: (name) => `hostname: ${name}\n${name === 'w-150' ? 'bad' : 'token: secret'}`,
  });
  await Promise.all([lab.run(), lab.run()]);
  await lab.run();
  expect(lab.validate).toHaveBeenCalledTimes(2);
  expect(lab.readConfigurations).toHaveBeenCalledTimes(15);
  expect(lab.listVerdicts()).toHaveLength(150);
  expect(lab.listVerdicts().filter(({ kind }) => kind !== 'accepted')).toEqual([
    { kind: 'refused', reasons: ['invalid'] },
  ]);
  expect(JSON.stringify(lab.surveyStore.getState())).not.toContain('secret');
});

it('reads only one of the nodes that have the same configuration', async () => {
  const lab = open({ count: 20, getText: () => 'the same' });
  await lab.run();
  expect(lab.readConfigurations.mock.calls.map(([addresses]) => addresses.length)).toEqual([1]);
});

it('validates a staged configuration too', async () => {
  const lab = open({ staged: 'bad' });
  await lab.run();
  expect(lab.listVerdicts()).toEqual([{ kind: 'refused', reasons: ['invalid'], isStaged: true }]);
});

it('tries again after a failure, but not whenever the plan is drawn', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const lab = open();
  lab.validate.mockRejectedValueOnce(new Error('ENOSPC'));
  await lab.run();
  await lab.run();
  expect(lab.listVerdicts()).toEqual([{ kind: 'failed', problem: 'no private file could be written' }]);
  vi.advanceTimersByTime(15_000);
  await lab.run();
  expect(lab.listVerdicts()).toEqual([{ kind: 'accepted' }]);
});

it.each([
  ['v1.15.0', 1],
  ['v1.14.9', 0],
])('goes by the talosctl %s on this computer, not by that on the jump host', async (value, calls) => {
  const lab = open({ localProgram: { path: 'talosctl', readVersion: async () => ({ value }) } });
  await lab.run();
  expect(lab.validate).toHaveBeenCalledTimes(calls);
  expect(lab.readConfigurations).toHaveBeenCalledTimes(calls);
});
