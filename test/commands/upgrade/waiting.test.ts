import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { createStore } from 'zustand/vanilla';
import { reportSlowSurvey } from '../../../source/commands/upgrade/run.ts';
import { createEmptySurvey, type PlanSurvey } from '../../../source/domain/preflight/survey.ts';

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

function waiting(survey: PlanSurvey, name: string): PlanSurvey {
  const steps = [{ name, state: 'waiting', message: null } as const];
  const health = { status: 'ok', at: 0, value: { steps, isOver: false, problem: null } } as const;
  return { ...survey, cluster: { ...survey.cluster, health } };
}

function open() {
  const survey = createStore<PlanSurvey>()(() => createEmptySurvey([{ path: 'talosctl', minor: null }]));
  const said: string[] = [];
  const stop = reportSlowSurvey(survey, (text) => said.push(text));
  return { survey, said, stop };
}

describe('the waiting message of a dry run', () => {
  it('appears after three seconds, and again whenever it changes', () => {
    const { survey, said, stop } = open();
    vi.advanceTimersByTime(2999);
    expect(said).toEqual([]);
    vi.advanceTimersByTime(1);
    expect(said).toEqual(['reading the cluster']);
    survey.setState((state) => waiting(state, 'etcd to be healthy'));
    survey.setState((state) => waiting(state, 'etcd to be healthy'));
    vi.advanceTimersByTime(60_000);
    survey.setState((state) => waiting(state, 'apid to be ready'));
    vi.advanceTimersByTime(3000);
    expect(said.slice(1)).toEqual([
      'talosctl health is waiting for etcd to be healthy, up to a minute',
      'talosctl health is waiting for apid to be ready, up to a minute',
    ]);
    stop();
  });

  it('does not appear during a quick run or after the end', () => {
    const { survey, said, stop } = open();
    survey.setState((state) => waiting(state, 'etcd to be healthy'));
    vi.advanceTimersByTime(1000);
    stop();
    survey.setState((state) => waiting(state, 'apid to be ready'));
    vi.advanceTimersByTime(60_000);
    expect(said).toEqual([]);
    expect(vi.getTimerCount()).toBe(0);
  });
});
