import { describe, expect, it } from 'vitest';
import type { RelatedObject, Revision } from '../../../../source/domain/apps/history.ts';
import type { Application, AppPod } from '../../../../source/domain/apps/types.ts';
import { findAppChanges } from '../../../../source/domain/doctor/pods/app-changes.ts';

// Times are in minutes.
const week = 7 * 24 * 60;
const toMs = (minutes: number): number => Date.UTC(2027, 0, 4) + minutes * 60_000;

function crashing(createdAt: number, unreadyAt = createdAt, restarts = 3): AppPod {
  const exit = { code: 1, reason: 'Error', message: '' };
  const pod: Partial<AppPod> = {
    phase: 'Running',
    problem: 'CrashLoopBackOff',
    createdAt: toMs(createdAt),
    changedAt: toMs(unreadyAt),
    restarts,
    crash: { at: toMs(unreadyAt), reason: 'exit code 1', container: 'main' },
    failing: { name: 'main', image: 'web:2', memoryLimitBytes: null, isRunning: false, waiting: null, exit },
  };
  return pod as AppPod;
}

function failingApp(pods: readonly AppPod[], more: Partial<Application> = {}): Application {
  const since = Math.max(...pods.map(({ changedAt }) => changedAt ?? 0));
  const app: Partial<Application> = { state: 'down', since, failures: [], pods, ...more };
  return app as Application;
}

/** Each is given by its time and its image's tag. */
const toRevisions = (...all: readonly (readonly [number, number])[]): readonly Revision[] =>
  all.map(([at, tag], index) => ({
    number: index + 1,
    at: toMs(at),
    hasReadyPods: false,
    differences: tag === all.at(-1)?.[1] ? [] : [{ kind: 'image', text: `image ${tag}` }],
  }));

const findNumber = (app: Application, revisions: readonly Revision[]) =>
  findAppChanges(app, { revisions, related: [], manager: null }).revision?.number;

describe('the revision to go back to', () => {
  const updated = toRevisions([-week, 1], [0, 2]);

  it('is the one before an update with which the failure began', () => {
    expect(findNumber(failingApp([crashing(0)]), updated)).toBe(1);
  });

  it('is none if the update was last week, even after a restart today', () => {
    expect(findNumber(failingApp([crashing(0, week)]), updated)).toBeUndefined();
    expect(findNumber(failingApp([crashing(week)]), toRevisions([-week, 1], [0, 2], [week, 2]))).toBeUndefined();
  });

  it('is found hours later, if the restarts reach back to the update', () => {
    expect(findNumber(failingApp([crashing(0, 120, 27)]), updated)).toBe(1);
    expect(findNumber(failingApp([crashing(0, 120, 5)]), updated)).toBeUndefined();
  });

  it('lies before a restart or another update that did not help', () => {
    const app = failingApp([crashing(60)], { unavailableSince: toMs(0) });
    expect(findNumber(app, toRevisions([-week, 1], [0, 2], [60, 2]))).toBe(1);
    expect(findNumber(app, toRevisions([-week, 1], [0, 2], [60, 3]))).toBe(1);
  });

  it('is none if the failure is older than the update', () => {
    expect(findNumber(failingApp([crashing(0)], { unavailableSince: toMs(-30) }), updated)).toBeUndefined();
  });

  it('is none if an old pod fails too', () => {
    expect(findNumber(failingApp([crashing(-week, 1), crashing(0)]), updated)).toBeUndefined();
  });

  it('is none if the new pod has only lost its node', () => {
    const { failing: _, ...pod } = crashing(0, 5, 0);
    expect(findNumber(failingApp([{ ...pod, crash: null }]), updated)).toBeUndefined();
  });

  it('is not the one that a rollback has left', () => {
    expect(findNumber(failingApp([crashing(2)]), toRevisions([0, 2], [-week, 1]))).toBeUndefined();
  });
});

describe('a ConfigMap that the pods use', () => {
  function isBlamed(editedAt: number, pod = crashing(-week, 0)): boolean {
    const edited: RelatedObject = { kind: 'ConfigMap', name: 'web', createdAt: toMs(-week), changedAt: toMs(editedAt) };
    const history = { revisions: toRevisions([-week, 1]), related: [edited], manager: null };
    return findAppChanges(failingApp([pod]), history).related.length > 0;
  }

  it('is blamed if it was edited just before the failure', () => {
    expect(isBlamed(-2)).toBe(true);
  });

  it('is not blamed if it was edited the day before, or during the failure', () => {
    expect(isBlamed(-24 * 60)).toBe(false);
    expect(isBlamed(1)).toBe(false);
  });

  it('is not blamed for a pod that has not started', () => {
    const { failing: _, ...pod } = crashing(0);
    expect(isBlamed(-2, { ...pod, phase: 'Pending' })).toBe(false);
  });
});
