import { describe, expect, it } from 'vitest';
import type {
  NeededObject,
  RelatedObject,
  WorkloadHistory,
  WorkloadManager,
} from '../../../../source/domain/apps/history.ts';
import type { TemplateDifference } from '../../../../source/domain/apps/template-differences.ts';
import type { Application, AppPod } from '../../../../source/domain/apps/types.ts';
import { withWhatChanged } from '../../../../source/domain/doctor/differences/of-workloads.ts';
import { type AppCause, toAppFacts } from '../../../../source/domain/doctor/pods/app-facts.ts';
import { commandsOf, printedAs } from '../../../helpers/advice.ts';

const failedAt = Date.UTC(2027, 0, 4);
const lastWeek = failedAt - 7 * 24 * 60 * 60_000;

const pending: Partial<AppPod> = { phase: 'Pending', problem: 'Pending', createdAt: failedAt, changedAt: failedAt };
const exit = { code: 1, reason: 'Error', message: '' };
const crashing: Partial<AppPod> = {
  ...pending,
  phase: 'Running',
  failing: { name: 'main', image: 'web:2', memoryLimitBytes: null, isRunning: false, waiting: null, exit },
};

const unknown: AppCause = { brief: null, evidence: [], remedy: { next: 'Read its log.', isCauseUnknown: true } };
const known: AppCause = { brief: 'it is stuck', evidence: [], remedy: { next: 'Free it.' } };
const pullError: AppCause = { ...known, shared: { name: 'image-pull', key: '', error: '' } };

function explain(history: Partial<WorkloadHistory>, cause = unknown, pod = crashing, more: Partial<Application> = {}) {
  const app = { key: 'Deployment apps/web', state: 'down', since: failedAt, failures: [], pods: [pod], ...more };
  const histories = new Map([[app.key, { revisions: [], related: [], manager: null, ...history }]]);
  return withWhatChanged(cause, app as Application, toAppFacts({ histories }));
}

const update = (...kinds: readonly TemplateDifference['kind'][]) => ({
  revisions: [
    { number: 1, at: lastWeek, hasReadyPods: false, differences: kinds.map((kind) => ({ kind, text: kind })) },
    { number: 2, at: failedAt, hasReadyPods: false, differences: [] },
  ],
});

const undoCommand = 'kubectl rollout undo -n apps deployment/web --to-revision=1';

describe('an update with which the failure began', () => {
  it('is the cause if none is known, and is to be undone', () => {
    expect(explain(update('image'))).toEqual({
      brief: 'it fails since its update',
      evidence: [{ kind: 'change', label: 'changed', text: 'image' }],
      remedy: { next: 'Go back to revision 1 of Deployment web.', steps: printedAs(undoCommand) },
    });
  });

  it('is the second remedy beside a known cause', () => {
    expect(explain(update('spec'), known).remedy.next).toBe('Free it. Or go back to revision 1 of Deployment web.');
  });

  it('is only named if it has changed nothing but a checksum of other configuration', () => {
    expect(explain(update('checksum', 'metadata'))).toEqual({
      ...unknown,
      evidence: [{ kind: 'change', label: 'changed', text: 'checksum, metadata' }],
    });
  });

  it.each([[['image', 'checksum']], [['spec', 'checksum']], [['metadata']]] as const)(
    'is to be undone if it has changed %j',
    (kinds) => {
      expect(commandsOf(explain(update(...kinds)).remedy)).toBe(undoCommand);
    },
  );

  it('is to be undone for a failed pull only if it has changed the image', () => {
    expect(commandsOf(explain(update('image'), pullError).remedy)).toBe(undoCommand);
    expect(explain(update('spec'), pullError).remedy).toEqual({ next: 'Free it.' });
  });

  it('is not to be undone if any new pod would be kept from starting', () => {
    expect(explain(update('image'), known, pending).remedy).toEqual({ next: 'Free it.' });
    expect(commandsOf(explain(update('spec'), known, pending).remedy)).toBe(undoCommand);
    expect(commandsOf(explain(update('image'), unknown, pending).remedy)).toBe(undoCommand);
  });

  it.each<[WorkloadManager['tool'], string]>([
    ['Helm', 'Undo the change in the Helm SOURCE too, or the next upgrade brings it back.'],
    ['operator', 'Undo the change in SOURCE, or its operator brings it back.'],
    ['Flux', 'Revert the change in Git too (SOURCE), or Flux brings it back.'],
  ])('is also to be undone where %s takes it from', (tool, advice) => {
    const { remedy } = explain({ ...update('image'), manager: { tool, source: 'SOURCE' } });
    expect(remedy.next).toBe(`Go back to revision 1 of Deployment web. ${advice}`);
  });
});

describe('another digest under the same tag', () => {
  const from = {
    container: 'main',
    image: 'web:2',
    digest: `sha256:${'a'.repeat(64)}`,
    since: lastWeek,
    hasWorked: true,
  };
  const to = { ...from, digest: `sha256:${'b'.repeat(64)}`, since: failedAt, hasWorked: false };
  const explainOf = (key: string) =>
    explain(
      { manager: { tool: 'Flux', source: 'web' } },
      unknown,
      { ...crashing, images: [to] },
      { key, seenImages: [from, to] },
    );

  it('is undone by pinning the digest that worked', () => {
    const { evidence, remedy } = explainOf('Deployment apps/web');
    expect(evidence).toEqual([
      { kind: 'change', label: 'changed', text: 'digest of web:2 sha256:aaaaaaaaaaaa → sha256:bbbbbbbbbbbb' },
    ]);
    expect(commandsOf(remedy)).toBe(`kubectl set image -n apps deployment/web main=web:2@${from.digest}`);
    expect(remedy.next).toMatch(
      /^Go back to the previous image, by pinning its digest in Deployment web\. Revert the change in Git too/,
    );
  });

  it('has no command if an operator owns the pods', () => {
    expect(explainOf('Cluster apps/web').remedy).not.toHaveProperty('run');
  });
});

describe('an object that has changed beside the workload', () => {
  const manager = { tool: 'Flux', source: 'web' } as const;

  it.each<[RelatedObject['kind'], string, number, string]>([
    ['ConfigMap', 'edited', lastWeek, 'Undo the edit of ConfigMap web.'],
    ['ConfigMap', 'created', failedAt, 'Restore what ConfigMap web held before.'],
    ['NetworkPolicy', 'created', failedAt, 'Allow its traffic in NetworkPolicy web.'],
  ])('is to be edited if it is a %s that was %s', (kind, verb, createdAt, next) => {
    const { evidence, remedy } = explain({ related: [{ kind, name: 'web', createdAt, changedAt: failedAt }], manager });
    expect(evidence).toEqual([{ kind: 'change', label: 'changed', text: `${kind} web ${verb}` }]);
    expect(remedy).toEqual({ next, steps: printedAs(`kubectl edit ${kind.toLowerCase()} -n apps web`) });
  });

  it('is undone together with an update whose checksum shows the edit', () => {
    const related = [{ kind: 'ConfigMap', name: 'web', createdAt: lastWeek, changedAt: failedAt }] as const;
    expect(explain({ ...update('image', 'checksum'), related, manager }).remedy).toEqual({
      next: 'Go back to revision 1 of Deployment web, and undo the edit of ConfigMap web. Revert the change in Git too (web), or Flux brings it back.',
      steps: printedAs(`${undoCommand}\nkubectl edit configmap -n apps web`),
    });
  });
});

describe('an earlier revision', () => {
  const withDoubt = (kind: NeededObject['kind'], isGone: boolean) => {
    const [first, ...later] = update('spec').revisions;
    return {
      revisions: [{ ...(first ?? expect.unreachable()), doubts: [{ kind, name: 'web-5d8f', isGone }] }, ...later],
    };
  };

  it('of a StatefulSet needs its broken pod deleted, too', () => {
    const pod = { ...crashing, id: 'apps/db-0' };
    expect(commandsOf(explain(update('image'), unknown, pod, { key: 'StatefulSet apps/db' }).remedy)).toBe(
      'kubectl rollout undo -n apps statefulset/db --to-revision=1\nkubectl delete pod -n apps db-0',
    );
  });

  it('is not advised if its ConfigMap is gone', () => {
    const { remedy } = explain(withDoubt('ConfigMap', true));
    expect(remedy.next).toContain('Revision 1 cannot run without ConfigMap web-5d8f');
    expect(remedy.steps).toBeUndefined();
  });

  it('is advised after a look at a Secret that only it needs', () => {
    expect(commandsOf(explain(withDoubt('Secret', false)).remedy)).toBe(
      `kubectl get secret -n apps web-5d8f\n${undoCommand}`,
    );
  });
});

describe('a new policy for incoming traffic', () => {
  const related = [
    { kind: 'NetworkPolicy', name: 'web', createdAt: failedAt, changedAt: failedAt, isIngressOnly: true },
  ] as const;

  function explainWith(line: string) {
    const app = {
      key: 'Deployment apps/web',
      state: 'down',
      since: failedAt,
      failures: [],
      pods: [{ ...crashing, id: 'apps/web-1' }],
    };
    const histories = new Map([[app.key, { revisions: [], related, manager: null }]]);
    const crashErrors = new Map([['apps/web-1', { container: 'main', lines: [line] }]]);
    return withWhatChanged(unknown, app as unknown as Application, toAppFacts({ histories, crashErrors }));
  }

  it('is shown, but not blamed for a crash', () => {
    const { evidence, remedy, brief } = explainWith('panic: index out of range');
    expect(evidence).toMatchObject([{ text: 'NetworkPolicy web created, for incoming traffic only' }]);
    expect(remedy).toBe(unknown.remedy);
    expect(brief).toBeNull();
  });

  it('is blamed if the pod cannot reach its database', () => {
    expect(commandsOf(explainWith('dial tcp 10.96.4.2:5432: i/o timeout').remedy)).toBe(
      'kubectl edit networkpolicy -n apps web',
    );
  });
});

it('adds nothing if nothing has changed', () => {
  expect(explain({})).toBe(unknown);
});
