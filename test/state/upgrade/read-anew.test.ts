import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { getLastValue, getLoadError } from '../../../source/domain/base/loaded.ts';
import { updateStore } from '../../../source/state/store.ts';
import type { CallResult } from '../../../source/talosctl/runner.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { answer } from '../../helpers/fake-runner.ts';
import { failingContact } from '../../helpers/nodes.ts';
import { type SurveyLab, type SurveyLabOptions, startSurveyLab } from '../../helpers/survey-lab.ts';

const intel = '192.168.1.102';
const image = 'ghcr.io/siderolabs/installer:v1.13.9';

beforeEach(() => vi.useFakeTimers());
const labs: SurveyLab[] = [];
afterEach(() => {
  for (const { reader } of labs.splice(0)) reader.stop();
  vi.useRealTimers();
});

function open(options: SurveyLabOptions = {}): SurveyLab {
  const lab = startSurveyLab(options);
  labs.push(lab);
  return lab;
}

const callsOf = (lab: SurveyLab, text: string): number => lab.calls.filter((call) => call.includes(text)).length;
const second = (): Promise<unknown> => vi.advanceTimersByTimeAsync(1000);

describe('readFresh', () => {
  it('starts the survey if needed, and reads everything once', async () => {
    const lab = open();
    const work = lab.reader.readFresh();
    await second();
    await work;
    expect(lab.reader.isComplete()).toBe(true);
    expect(callsOf(lab, 'securitystate')).toBe(1);
    expect(callsOf(lab, 'health')).toBe(1);
  });

  it('can keep the result of talosctl health', async () => {
    const lab = open();
    for (const isHealthKept of [false, true]) await Promise.all([lab.reader.readFresh(isHealthKept), second()]);
    expect([callsOf(lab, 'health'), callsOf(lab, 'image list')]).toEqual([1, 2]);
  });

  it('resolves only after reads that started after the call have finished', async () => {
    const answers: (() => void)[] = [];
    const lab = open({
      run: ({ command }) =>
        command[1] === 'securitystate'
          ? new Promise<CallResult>((resolve) => {
              answers.push(() => resolve(answer({ exitCode: 1, stderr: 'error: no\n' })));
            })
          : undefined,
    });
    lab.reader.start();
    await second();
    let isOver = false;
    void lab.reader.readFresh().then(() => {
      isOver = true;
    });
    answers.shift()?.();
    await second();
    expect(answers).toHaveLength(1);
    expect(isOver).toBe(false);
    answers.shift()?.();
    await second();
    expect(isOver).toBe(true);
  });

  it('waits for reads that are deferred until it is known whether a control plane responds', async () => {
    const lab = open();
    lab.reader.start();
    await second();
    expect(lab.reader.isComplete()).toBe(true);
    const away = homelabNodes.map((node) => ({ ...node, contact: failingContact(1) }));
    updateStore(lab.cluster, (state) => ({ ...state, nodes: clusterOf(away).nodes }));
    const health = callsOf(lab, 'health');
    let isOver = false;
    void lab.reader.readFresh().then(() => {
      isOver = true;
    });
    await second();
    expect(isOver).toBe(false);
    updateStore(lab.cluster, (state) => ({ ...state, nodes: clusterOf(homelabNodes).nodes }));
    await second();
    expect(isOver).toBe(true);
    expect(callsOf(lab, 'health')).toBe(health + 1);
  });

  it('resolves and stores an error if no control plane responds', async () => {
    const lab = open();
    lab.reader.start();
    await second();
    const away = homelabNodes.map((node) => ({ ...node, contact: failingContact(4) }));
    updateStore(lab.cluster, (state) => ({ ...state, nodes: clusterOf(away).nodes }));
    const work = lab.reader.readFresh();
    await second();
    await work;
    expect(getLoadError(lab.survey.getState().cluster.kubernetes)).not.toBeNull();
  });
});

describe('the kubeconfig', () => {
  it('comes from the first given control plane that returns it, even after the survey has stopped', async () => {
    const lab = open();
    const never = new AbortController().signal;
    expect(await lab.reader.readKubeconfig([intel], never)).toMatchObject({
      problem: { message: 'talosctl version unknown' },
    });
    lab.reader.start();
    await second();
    lab.reader.stop();
    expect(await lab.reader.readKubeconfig([intel], never, true)).toEqual({ value: 'kubeconfig' });
    expect(lab.calls.at(-1)).toBe(`kubeconfig --merge=false --force - -n ${intel} -e 127.0.0.1`);
    expect(await lab.reader.readKubeconfig([], never, true)).toMatchObject({
      problem: { message: 'no control plane is responding' },
    });
    expect(JSON.stringify(getLastValue(lab.survey.getState().cluster.kubernetes))).not.toContain('kubeconfig');
  });
});

describe('an image pull', () => {
  const pulls =
    (isDone: () => boolean): NonNullable<SurveyLabOptions['run']> =>
    (call) => {
      if (call.command[1] !== 'pull') return undefined;
      return isDone() ? Promise.resolve(answer({})) : new Promise<CallResult>(() => {});
    };

  it('is repeated only with isAgain', async () => {
    const lab = open({ run: pulls(() => true) });
    lab.reader.start();
    for (const how of [undefined, undefined, { isAgain: true }]) {
      lab.reader.pull({ [intel]: image }, how);
      await second();
    }
    expect(callsOf(lab, 'image pull')).toBe(2);
  });

  it('is marked as failed when aborted, and can be retried', async () => {
    let isDone = false;
    const lab = open({ run: pulls(() => isDone) });
    lab.reader.start();
    const abort = new AbortController();
    lab.reader.pull({ [intel]: image }, { signal: abort.signal });
    lab.reader.pull({ [intel]: image }, { isAgain: true });
    await second();
    expect(callsOf(lab, 'image pull')).toBe(1);
    abort.abort();
    await second();
    expect(lab.survey.getState().pulls[intel]?.pull.state).toBe('failed');
    isDone = true;
    lab.reader.pull({ [intel]: image });
    await second();
    expect(lab.survey.getState().pulls[intel]?.pull.state).toBe('pulled');
  });
});
