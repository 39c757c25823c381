import { describe, expect, it } from 'vitest';
import { createPageReader } from '../../../../source/commands/run/page-lines.ts';
import { describeRunChanges } from '../../../../source/commands/run/progress-lines.ts';
import type { PowerTask } from '../../../../source/domain/power/types.ts';
import { makeKeyedWarning } from '../../../../source/domain/preflight/warning-keys.ts';
import { listAvailableChoices } from '../../../../source/domain/run/choices/choices.ts';
import { getAutoConfirmation, isStepUnasked } from '../../../../source/domain/run/machine/confirmation.ts';
import { makeNoLeaseWarning } from '../../../../source/domain/run/machine/unattended.ts';
import { getRunConfirmationText } from '../../../../source/domain/run/overview/run-text.ts';
import { withWarnings } from '../../../../source/domain/run/preflight/question-warnings.ts';
import { buildRunReport, describeNextUpgradeStep } from '../../../../source/domain/run/report/report.ts';
import { formatReportMarkdown } from '../../../../source/domain/run/report/report-markdown.ts';
import { listRemedies } from '../../../../source/domain/run/stop/remedies.ts';
import { listRetryBlockers } from '../../../../source/domain/run/stop/remedy-blockers.ts';
import type { RunTask } from '../../../../source/domain/run/types.ts';
import type { KubernetesPart } from '../../../../source/domain/upgrade-k8s/pods.ts';
import { ours, startedAt } from '../../../commands/upgrade/plain/plain-lab.ts';
import { applyPlan, beforeApply, has, replacement } from '../apply-lab.ts';
import { buildPage } from '../overview-lab.ts';
import { stepsPlan } from '../power-lab.ts';
import { type Recorder, record } from '../recorder.ts';
import { nodesOfLab } from '../run-lab.ts';

const task = (part: KubernetesPart): PowerTask => ({
  kind: 'apply',
  source: 'upgrade',
  trial: 300,
  kubernetes: true,
  upgrade: { to: 'v1.36.3', part },
});

const names = nodesOfLab.filter(({ role }) => role === 'controlplane').map(({ name }) => name);
const onTrial = has('new', 'old');
const missing = ['kube-apiserver does not run v1.36.3 yet'];

/** A run of two steps whose first one waits for its confirmation. */
function asked(part: KubernetesPart): Recorder {
  const run = record(stepsPlan(names.slice(0, 2).map((name) => [name, task(part)])));
  run.prepare(null);
  run.check({ before: beforeApply('trial') });
  return run;
}

function applied(part: KubernetesPart): Recorder {
  const run = asked(part);
  run.confirm();
  run.started();
  run.end({ kind: 'code', code: 0 }, 'not known');
  return run;
}

/** The new image of the first step runs well, and was just kept. */
function kept(part: KubernetesPart): Recorder {
  const run = applied(part);
  run.see({ ...onTrial, lacks: [] });
  run.check({ before: beforeApply('trial') });
  run.confirm();
  run.started();
  run.end({ kind: 'code', code: 0 }, 'not known');
  return run;
}

/** The first step is done, and the second one waits for its confirmation. */
function second(part: KubernetesPart): Recorder {
  const run = kept(part);
  run.see({ ...has('new', 'new'), lacks: [] });
  run.check({ before: beforeApply('trial') });
  return run;
}

describe('a new Kubernetes image on trial', () => {
  it('is kept automatically, but only once it runs healthy', () => {
    const run = applied('kube-apiserver');
    run.see({ ...onTrial, lacks: missing });
    expect(run.state()).toMatchObject({ phase: 'working', action: 'apply' });
    expect(run.state().nodes[0]).toMatchObject({ condition: 'on its way', reasons: missing });
    run.see({ ...onTrial, lacks: [] });
    expect(run.state()).toMatchObject({ phase: 'checking', action: 'keep' });
    run.check({ before: beforeApply('trial') });
    expect(getAutoConfirmation(run.state(), false)).toMatchObject({ type: 'confirmed', typed: names[0] });
  });

  it.each([
    ['was only starting', [], false, 'talos-tui was closed', ['retry']],
    ['had crashed', ['it exited'], false, 'it exited', []],
    ['is still unready afterwards', [], true, 'does not run', []],
  ])('is blamed only for what was seen around a restart of talos-tui: it %s', (_, causes, isSeen, reason, remedies) => {
    const run = applied('kube-apiserver');
    run.see({ ...onTrial, lacks: missing, causes });
    run.send({ type: 'resumed' });
    if (isSeen) run.see({ ...onTrial, lacks: missing });
    const { address = '' } = run.state().plan.nodes[0] ?? {};
    run.send({ type: 'trial over', address, ticket: run.state().step?.ticket ?? -1 });
    run.see({ ...has('old', 'old'), lacks: missing });
    expect(run.state().nodes[0]?.reasons[0]).toContain(reason);
    expect(listRemedies(run.state(), { cause: null }, null)).toEqual(remedies);
  });

  it.each([
    [[], []],
    [['etcd'], [expect.stringContaining('service etcd is not healthy')]],
  ])('may be tried again after it has reverted, unless services are down: %j', (servicesDown, blockers) => {
    const run = applied('kube-apiserver');
    const { address = '' } = run.state().plan.nodes[0] ?? {};
    run.send({ type: 'trial over', address, ticket: run.state().step?.ticket ?? -1 });
    run.see({ ...has('old', 'old'), servicesDown });
    expect(run.state().nodes[0]?.condition).toBe('reverted');
    expect(listRetryBlockers(run.state())).toEqual(blockers);
  });

  it.each([
    ['reboot', ['it exited', ...missing]],
    ['retry', undefined],
  ] as const)('remembers why its trial failed until the next trial: %s', (choice, reasons) => {
    const run = applied('kubelet');
    run.see({ ...onTrial, lacks: missing, causes: ['it exited'] });
    const { address = '' } = run.state().plan.nodes[0] ?? {};
    run.send({ type: 'trial over', address, ticket: run.state().step?.ticket ?? -1 });
    run.see({ ...has('old', 'old'), lacks: missing, servicesDown: ['kubelet'] });
    run.choose(choice);
    run.check({ before: beforeApply('trial') });
    run.confirm();
    expect([run.state().phase, run.state().step?.saveProblem]).toEqual(['working', reasons]);
  });

  it('reverts if it never becomes healthy, and can be retried', () => {
    const run = applied('kube-apiserver');
    run.see({ ...onTrial, lacks: missing, causes: ['it exited'] });
    const { address = '' } = run.state().plan.nodes[0] ?? {};
    run.send({ type: 'trial over', address, ticket: run.state().step?.ticket ?? -1 });
    run.see({ ...has('old', 'old'), lacks: missing });
    expect(run.state().nodes[0]).toMatchObject({ state: 'failed', condition: 'reverted' });
    expect(run.state().nodes[0]?.reasons).toEqual(['during the trial: it exited', `during the trial: ${missing}`]);
    expect(listAvailableChoices(run.state())).toEqual(['retry', 'skip', 'abort']);
  });
});

it('a configuration with unhealthy static pods can be kept only after "stop waiting"', () => {
  const run = record(applyPlan());
  run.prepare(null);
  run.check({
    before: { ...beforeApply('trial'), configuration: { ...replacement('trial'), pods: ['own'] } },
  });
  run.confirm();
  run.started();
  run.end({ kind: 'code', code: 0 }, 'not known');
  run.see({ ...onTrial, lacks: ['not ready: web'] });
  expect(run.state()).toMatchObject({ phase: 'working', action: 'apply' });
  run.choose('stop waiting');
  expect(listAvailableChoices(run.state())).toEqual(['watch', 'keep', 'abort']);
});

it('a step is not done until the cordon of an interrupted drain is removed', () => {
  const drained = task('kubelet');
  const upgrade = { to: 'v1.36.3', part: 'kubelet', drain: true } as const;
  const run = record(stepsPlan([[names[0] ?? '', { ...drained, upgrade } as PowerTask]]));
  run.prepare(null);
  const before = beforeApply('trial');
  run.check({ before });
  run.confirm();
  const { address = '' } = run.state().plan.nodes[0] ?? {};
  const ticket = run.state().step?.ticket ?? -1;
  run.send({ type: 'not started', address, ticket, reason: 'talos-tui exited before talosctl started' });
  run.choose('retry');
  run.check({ before: { ...before, cordoned: true } });
  expect(run.state().pendingConfirmation?.before.cordoned).toBe(false);
  run.confirm();
  run.started();
  run.end({ kind: 'code', code: 0 }, 'not known');
  run.see({ ...has('new', 'new'), cordoned: true, lacks: [] });
  expect(run.state().nodes[0]?.state).not.toBe('done');
});

describe('confirming the upgrade of a Kubernetes component', () => {
  it('also covers the other control planes, as long as the user is present', () => {
    expect(getAutoConfirmation(asked('kube-apiserver').state(), true)).toBeNull();
    const run = second('kube-apiserver');
    expect(getAutoConfirmation(run.state(), true)).toMatchObject({ typed: names[1] });
    expect(getAutoConfirmation(run.state(), false)).toBeNull();
  });

  it('lists the nodes that follow without another prompt', () => {
    expect(getRunConfirmationText(asked('kube-apiserver').state())?.scope).toMatch(
      new RegExp(`^${names[1]} will follow without a question, unless`),
    );
    expect(getRunConfirmationText(asked('kubelet').state())?.scope).toMatch(`You confirm only ${names[0]} now`);
  });

  it('does not cover a node whose check has new warnings', () => {
    const run = second('kube-apiserver');
    const { pendingConfirmation: found } = run.state();
    const warning = makeKeyedWarning('news', null, 'news');
    const state = { ...run.state(), pendingConfirmation: found && withWarnings(found, [warning]) };
    expect(getAutoConfirmation(state, true)).toBeNull();
    // Of the whole upgrade, and confirmed with its first step.
    expect(getAutoConfirmation({ ...state, accepted: warning.keys }, true)).not.toBeNull();
  });

  it('does not cover a control plane without the lease, even if the first had none', () => {
    const state = second('kube-apiserver').state();
    const { keys: accepted } = makeNoLeaseWarning({ ...state, at: 0 }, 'no lease');
    const found = state.pendingConfirmation;
    const pendingConfirmation = found && withWarnings(found, [makeNoLeaseWarning(state, 'no lease')]);
    expect(getAutoConfirmation({ ...state, pendingConfirmation, accepted }, true)).toBeNull();
    const plan = { ...state.plan, nodes: state.plan.nodes.map((node) => ({ ...node, role: 'worker' as const })) };
    expect(makeNoLeaseWarning({ ...state, plan }, '')).toEqual(makeNoLeaseWarning({ ...state, plan, at: 0 }, ''));
  });

  it('counts a later step as unasked, unless it is retried or its missing lease was accepted', () => {
    const first = asked('kube-apiserver');
    const later = second('kube-apiserver');
    first.confirm();
    later.confirm();
    const state = later.state();
    const nodes = state.nodes.map((node) => ({ ...node, confirmations: 2 }));
    const acceptedAt = (at: number) => ({ ...state, accepted: makeNoLeaseWarning({ ...state, at }, '').keys });
    expect([state, acceptedAt(0)].map(isStepUnasked)).toEqual([true, true]);
    expect([first.state(), { ...state, nodes }, acceptedAt(1)].map(isStepUnasked)).toEqual([false, false, false]);
  });

  it('covers the kubelets of other workers if the user opts in', () => {
    const state = second('kubelet').state();
    const inRow = (role: 'worker' | 'controlplane', workersInRow: boolean) =>
      ({
        ...state,
        plan: {
          ...state.plan,
          nodes: state.plan.nodes.map((node) => ({
            ...node,
            role,
            task: {
              ...task('kubelet'),
              upgrade: { to: 'v1.36.3', part: 'kubelet', workersInRow },
              overrides: [],
            },
          })),
        },
      }) as typeof state;
    expect(getAutoConfirmation(inRow('worker', true), true)).not.toBeNull();
    expect(getAutoConfirmation(inRow('worker', true), false)).toBeNull();
    expect(getAutoConfirmation(inRow('worker', false), true)).toBeNull();
    expect(getAutoConfirmation(inRow('controlplane', true), true)).toBeNull();
  });

  it('does not cover other kubelets by default', () => {
    expect(getAutoConfirmation(second('kubelet').state(), true)).toBeNull();
  });
});

it('suggests the next Talos upgrade only after all nodes run the new Kubernetes', () => {
  const way = {
    to: 'v1.37.1',
    next: ['talos-tui upgrade --to v1.14.8', 'talos-tui upgrade-k8s --to v1.37.1'],
  };
  const upgrade = { to: 'v1.36.3', way };
  const state = asked('kube-apiserver').state();
  const plan = { ...state.plan, task: { ...task('kubelet'), upgrade, overrides: [] } as RunTask };
  const nodes = state.nodes.map((node) => ({ ...node, state: 'done' as const }));
  expect(describeNextUpgradeStep({ ...state, plan, nodes, outcome: 'complete' })).toMatch(
    /run: talos-tui upgrade --to v1\.14\.8, then/,
  );
  expect(describeNextUpgradeStep({ ...state, plan })).toMatch(/run: talos-tui upgrade-k8s --to v1\.37\.1$/);
});

it('a finished step reports its component and duration, not the Talos version', () => {
  const run = kept('kube-apiserver');
  const before = ours(run.state());
  run.see({ ...has('new', 'new'), lacks: [] });
  const turns = [{ startedAt, endedAt: startedAt + 57_000 }];
  const [line] = describeRunChanges(
    before,
    ours(run.state(), { turns }),
    startedAt,
    false,
    createPageReader(() => startedAt),
  );
  expect(line).toMatch(/^\S+: API server: configured after 57 s$/);
});

describe('a step that the user has stopped waiting for', () => {
  function stopped(): Recorder {
    const run = applied('kube-apiserver');
    run.see({ ...onTrial, lacks: missing });
    run.choose('stop waiting');
    return run;
  }

  it('is described as unfinished, not as failed', () => {
    expect(buildPage(stopped().state()).answer.text).toBe(
      `Stopped: the configuration change of ${names[0]} is not finished.`,
    );
  });

  it('is reported without versions of Talos, and without advice about the manifests', () => {
    const run = stopped();
    run.choose('abort');
    const state = run.state();
    const plan = {
      ...state.plan,
      task: { ...task('kube-apiserver'), overrides: [] },
      afterwards: [{ address: null, words: 'Update the manifests.' }],
    };
    const times = { startedAt: 0, endedAt: 0, entries: run.entries() };
    const markdown = formatReportMarkdown(
      buildRunReport({ state: { ...state, plan }, journal: 'j', ...times, installImages: {}, alsoLeft: [] }),
      ['Downgrade it.'],
    );
    expect(markdown).toContain('## To undo\n\nDowngrade it.');
    expect(markdown).not.toContain('- Downgrade it.');
    expect(markdown).toMatch(/^### \S+, API server$/m);
    expect(markdown).toContain('| Node | Address | Time | Condition |');
    expect(markdown).not.toMatch(/v1\.13|manifests/);
    expect(markdown.match(/^### /gm)).toHaveLength(1);
  });
});
