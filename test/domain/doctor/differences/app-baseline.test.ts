import { describe, expect, it } from 'vitest';
import type { RelatedObject, Revision } from '../../../../source/domain/apps/history.ts';
import type { Application, AppPod, FailingContainer } from '../../../../source/domain/apps/types.ts';
import { findAppChanges } from '../../../../source/domain/doctor/differences/app-baseline.ts';
import { withWhatChanged } from '../../../../source/domain/doctor/differences/of-workloads.ts';
import { toAppFacts } from '../../../../source/domain/doctor/pods/app-facts.ts';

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

  it('is the last one that still serves, however late the new pod fails', () => {
    const revisions = toRevisions([-week, 1], [-60, 2], [0, 3]).map((revision) => ({
      ...revision,
      hasReadyPods: revision.number < 3,
    }));
    expect(findNumber(failingApp([crashing(0, week)], { isRollingOut: true }), revisions)).toBe(2);
    expect(findNumber(failingApp([crashing(0, week)]), revisions)).toBeUndefined();
    expect(findNumber(failingApp([crashing(0, week)], { isRollingOut: true }), updated)).toBeUndefined();
  });

  it('is not one that came with the failure, and so never worked', () => {
    expect(
      findNumber(failingApp([crashing(0.5)], { unavailableSince: toMs(0) }), toRevisions([0, 1], [0.5, 2])),
    ).toBeUndefined();
  });

  it('is not one with the same template as now', () => {
    expect(findNumber(failingApp([crashing(0)]), toRevisions([-week, 2], [-2, 1], [0, 2]))).toBe(2);
  });

  it('is found if the new pod is still Pending', () => {
    const { failing: _, ...pod } = crashing(0, 0, 0);
    expect(findNumber(failingApp([{ ...pod, phase: 'Pending', crash: null }]), updated)).toBe(1);
  });

  it('is the last one before the update, if a restart came just before it', () => {
    expect(findNumber(failingApp([crashing(0)]), toRevisions([-week, 1], [-5, 1], [0, 2]))).toBe(2);
  });

  it('is not the one that a rollback has left', () => {
    expect(findNumber(failingApp([crashing(2)]), toRevisions([0, 2], [-week, 1]))).toBeUndefined();
    expect(findNumber(failingApp([crashing(2)]), toRevisions([0, 2], [-3, 1]))).toBeUndefined();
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

describe('an object that has changed just before the failure', () => {
  const policy: RelatedObject = { kind: 'NetworkPolicy', name: 'web', createdAt: toMs(-1), changedAt: toMs(-1) };
  const configMap: RelatedObject = { ...policy, kind: 'ConfigMap' };
  const exit = (reason: string) => ({ code: 137, reason, message: '' });

  function isBlamed(object: RelatedObject, container: Partial<FailingContainer>, revisions = toRevisions([-week, 1])) {
    const pod = crashing(0);
    const app = failingApp([{ ...pod, failing: { ...(pod.failing ?? expect.unreachable()), ...container } }]);
    return findAppChanges(app, { revisions, related: [object], manager: null }).related.length > 0;
  }

  it('is blamed for a program that runs or has run', () => {
    expect(isBlamed(policy, { isRunning: true, exit: null })).toBe(true);
    expect(isBlamed(policy, { waiting: { reason: 'CrashLoopBackOff', message: '' } })).toBe(true);
  });

  it('is not blamed for an image that cannot be pulled, even after an exit', () => {
    expect(isBlamed(configMap, { waiting: { reason: 'ImagePullBackOff', message: '' } })).toBe(false);
  });

  it('is blamed for a memory kill only if it is a ConfigMap', () => {
    expect(isBlamed(configMap, { exit: exit('OOMKilled') })).toBe(true);
    expect(isBlamed(policy, { exit: exit('OOMKilled') })).toBe(false);
  });

  it('is blamed for a container that never started only if it is the ConfigMap that lacks its key', () => {
    const waiting = { reason: 'CreateContainerConfigError', message: "couldn't find key url in ConfigMap apps/web" };
    expect(isBlamed(configMap, { exit: null, waiting })).toBe(true);
    expect(isBlamed({ ...configMap, name: 'other' }, { exit: null, waiting })).toBe(false);
    expect(isBlamed(policy, { exit: null, waiting })).toBe(false);
  });

  it('is not blamed if it is a new ConfigMap that came with an update', () => {
    const updated = toRevisions([-week, 1], [0, 2]);
    expect(isBlamed(configMap, {}, updated)).toBe(false);
    expect(isBlamed(policy, {}, updated)).toBe(true);
  });

  it('is not blamed if it is as old as the workload', () => {
    const revisions = toRevisions([-1, 1]);
    expect(isBlamed(policy, {}, revisions)).toBe(false);
    expect(
      isBlamed(
        policy,
        {},
        revisions.map((revision) => ({ ...revision, number: 7 })),
      ),
    ).toBe(true);
    expect(isBlamed(policy, {}, [])).toBe(true);
  });
});

describe('the image to go back to', () => {
  const worked = { container: 'main', image: 'web:1', digest: 'old', since: toMs(-week), hasWorked: true };

  function findDigest(image: string, revisions: readonly Revision[]) {
    const failed = { container: 'main', image, digest: 'new', since: toMs(0), hasWorked: false };
    const sidecar = { container: 'proxy', image: 'proxy:1', digest: 'same' };
    const app = failingApp([{ ...crashing(0), images: [sidecar, failed] }], { seenImages: [worked, failed] });
    return findAppChanges(app, { revisions, related: [], manager: null }).image?.from.digest;
  }

  it('is left to the revisions, if there are several and the tag has changed', () => {
    expect(findDigest('web:2', toRevisions([-week, 1], [0, 2]))).toBeUndefined();
    expect(findDigest('web:2', toRevisions([0, 2]))).toBe('old');
  });

  it('is the earlier digest of the same tag, which no revision shows', () => {
    expect(findDigest('web:1', toRevisions([-week, 1], [0, 1]))).toBe('old');
  });
});

const editedAt = (kind: RelatedObject['kind'], minutes: number): RelatedObject => ({
  kind,
  name: 'web',
  createdAt: toMs(-week),
  changedAt: toMs(minutes),
});

describe('a ConfigMap that was edited during a day of restarts', () => {
  function explain(minutes: number) {
    // 240 restarts reach back to minute -1415.
    const app = failingApp([crashing(-week, 0, 240)], { key: 'Deployment apps/web' });
    const history = { revisions: toRevisions([-week, 1]), related: [editedAt('ConfigMap', minutes)], manager: null };
    const cause = { brief: null, evidence: [], remedy: { next: 'Read its log.' } };
    return withWhatChanged(cause, app, toAppFacts({ histories: new Map([[app.key, history]]) }));
  }

  it('is shown but not blamed, because that may have been a repair', () => {
    const { brief, evidence, remedy } = explain(-300);
    expect(remedy).toEqual({ next: 'Read its log.' });
    expect(brief).toBeNull();
    expect(evidence[0]?.text).toBe('ConfigMap web edited, perhaps after the failure began');
  });

  it('is blamed if the restarts reach back just to the edit', () => {
    expect(explain(-1415).remedy.next).toBe('Undo the edit of ConfigMap web.');
  });
});

describe('the objects that were written with a bad update', () => {
  function listBlamed(related: readonly RelatedObject[], ...more: Revision['differences']) {
    const revisions = toRevisions([-week, 1], [0, 2]).map((revision) =>
      revision.number === 1 ? { ...revision, differences: [...revision.differences, ...more] } : revision,
    );
    return findAppChanges(failingApp([crashing(0)]), { revisions, related, manager: null }).related.map(
      ({ kind }) => kind,
    );
  }
  const rewritten = [editedAt('ConfigMap', -0.1), editedAt('NetworkPolicy', -0.2)];

  it('are left out, because only their labels may differ', () => {
    expect(listBlamed(rewritten)).toEqual([]);
  });

  it('include a ConfigMap if a checksum has changed', () => {
    expect(listBlamed(rewritten, { kind: 'checksum', text: 'checksum/config changed' })).toEqual(['ConfigMap']);
  });

  it('include a new policy, and an edit of some minutes before', () => {
    const created = { ...editedAt('NetworkPolicy', 0), createdAt: toMs(0) };
    expect(listBlamed([editedAt('ConfigMap', -3), created])).toEqual(['ConfigMap', 'NetworkPolicy']);
  });
});
