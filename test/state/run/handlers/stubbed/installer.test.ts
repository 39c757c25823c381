import { describe, expect, it } from 'vitest';
import type { ActionPlan, ActionStep } from '../../../../../source/domain/actions/types.ts';
import type { RunAction } from '../../../../../source/domain/run/types.ts';
import { checkActionStep } from '../../../../../source/state/actions/check-step.ts';
import type { ActionDependencies } from '../../../../../source/state/actions/options.ts';
import { runStepCheck } from '../../../../../source/state/run/handlers/check.ts';
import { ok } from '../../../../helpers/nodes.ts';
import { failing, finish, type HandlerStubs, m1mac, runOf, signal, stepOf, stubHandlers } from './handler-stubs.ts';

const running = expect.stringMatching(/^an installer is running on m1mac/);
const unknown = expect.stringMatching(/^unknown whether an installer/);

/** The last response repeats. */
function withInstaller(...responses: readonly unknown[]): HandlerStubs {
  const lab = stubHandlers();
  let count = 0;
  lab.responses.isInstalling = () => responses[count++] ?? responses.at(-1);
  return lab;
}

describe('the check of a step', () => {
  const check = ({ options, report }: HandlerStubs, action: RunAction, node = m1mac) =>
    finish(runStepCheck(options, runOf([{}], {}, { nodes: [node] }), node, action, report, signal));

  it.each(['upgrade', 'reboot', 'shutdown', 'reset', 'rollback'] as const)(
    'blocks a %s for an installer, whatever the plan knew',
    async (action) => {
      const node = { ...m1mac, image: null, fromVersion: 'v1.12.6' };
      expect(await check(withInstaller(true), action, node)).toEqual({ blocked: [running], found: null, checks: [] });
    },
  );

  it('only warns before a repair if the installer cannot be read', async () => {
    const { blocked, found } = await check(withInstaller(failing()), 'reboot');
    expect([blocked, found?.warnings]).toEqual([[], expect.arrayContaining([unknown])]);
  });

  it('does not ask a Talos that never installs while it runs', async () => {
    const lab = withInstaller(true);
    const node = lab.cluster.getState().nodes.byId[m1mac.address];
    if (node?.facts.version.status !== 'ok') throw new Error('no version');
    lab.setNode({
      ...node,
      facts: { ...node.facts, version: ok({ ...node.facts.version.value, talosVersion: 'v1.12.6' }) },
    });
    await check(lab, 'reboot');
    expect(lab.readsOf('isInstalling')).toEqual([]);
  });
});

describe('the last moment', () => {
  it.each([
    ['reboot', 'runs', [true], false, running],
    ['reboot', 'does not run', [false], false, null],
    ['reboot', 'cannot be read', [failing()], false, null],
    ['reboot', 'ran when it was last read', [true, failing()], false, running],
    ['apply', 'runs', [true], false, null],
    ['upgrade', 'is its own', [true], true, null],
    ['upgrade', 'lingers', [true, true, true, false], false, null],
    ['upgrade', 'cannot be read', [failing()], false, unknown],
    ['upgrade', 'is read at the second attempt', [failing(), false], false, null],
    ['upgrade', 'is not listed by this Talos', [failing({ kind: 'unimplemented' })], false, null],
  ] as const)('of a %s, if the installer %s', async (action, _, responses, isStarted, blocker) => {
    const run = runOf([{}], { action, step: stepOf({ isStarted }) }, { nodes: [m1mac] });
    expect(await finish(withInstaller(...responses).handlers.findRestartBlocker(run, m1mac, action, signal))).toEqual(
      blocker,
    );
  });
});

it.each([
  [true, [running]],
  [false, []],
  [failing(), []],
])('the wipe of a restore, if the installer reads as %s', async (response, blockers) => {
  // The plan's own blocker ends the check before it observes the machine.
  const step = { key: 'wipe', word: 'm1mac', blocked: ['planned'] } as unknown as ActionStep;
  const checked = checkActionStep(withInstaller(response).options as unknown as ActionDependencies, {
    request: { kind: 'wipe etcd', address: m1mac.address, isApart: false, isCorrupt: false },
    replan: () => ({ steps: [step] }) as unknown as ActionPlan,
    ...{ step, signal, notify() {} },
  });
  expect((await finish(checked)).step.blocked).toEqual(['planned', ...blockers]);
});

it.each([
  [null, null],
  [{ kind: 'code', code: 0 }, running],
] as const)("the installer is the step's own only until its installation ends: %j", async (end, blocker) => {
  const step = stepOf({ isStarted: false, install: { end, installed: 'not known' } });
  const { handlers } = withInstaller(true);
  expect(await finish(handlers.findRestartBlocker(runOf([{}], { step }), m1mac, 'upgrade', signal))).toEqual(blocker);
});
