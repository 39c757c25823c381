import { expect, it } from 'vitest';
import { buildPowerPreview, previewLines } from '../../../source/commands/actions/preview.ts';
import { applyPlanLines } from '../../../source/commands/apply/plan.ts';
import { confirmOverrides, resolveOverrideKeys } from '../../../source/commands/shared/overrides.ts';
import { buildPowerPlan } from '../../../source/domain/power/make-power-plan.ts';
import type { PowerOverride } from '../../../source/domain/power/types.ts';
import { noCosts } from '../../../source/views/cost-summary.ts';
import { ok } from '../../helpers/nodes.ts';
import { controlPlanes, makeInput, workers } from '../../helpers/plans.ts';

const task = { kind: 'reboot', mode: 'default', drain: true } as const;
const node = { name: 'w-1', address: '10.0.1.1' };

function planWith(overrides: readonly PowerOverride[]) {
  const input = makeInput({ nodes: [...controlPlanes(3), ...workers(1)] });
  const kubernetes = ok({
    nodes: ['cp-1', 'w-1'].map((name) => ({ name, ready: true, cordoned: false })),
    evictable: {},
    blocked: [],
    storage: ['ceph', 'longhorn'].map((id) => ({ id, title: id, problem: 'forbidden' })),
  });
  const survey = { ...input.survey, cluster: { ...input.survey.cluster, kubernetes } };
  return buildPowerPlan({ ...input, survey }, { task, addresses: [node.address], overrides });
}

const overriding = (...keys: readonly string[]) => planWith(resolveOverrideKeys(planWith([]), keys));

it('overrides only the named blocker, and shows the --override key for the other', () => {
  const plan = overriding('ceph/unknown', 'gone');
  expect(plan.verdict).toBe('blocked');
  const ofReboot = previewLines(
    task,
    node,
    buildPowerPreview(plan, () => 'talosctl'),
  );
  for (const lines of [ofReboot, applyPlanLines(plan, noCosts, () => 'talosctl')]) {
    expect(lines.join('\n')).toMatch(/overridden: the state of ceph is unknown: forbidden$/m);
    expect(lines.join('\n')).toMatch(/blocked: .*longhorn.*; to continue anyway: --override longhorn\/unknown$/m);
  }
  expect(overriding('ceph/unknown', 'longhorn/unknown').verdict).toBe('ready');
});

it('asks for the name of the node for each override, until the user quits', async () => {
  const plan = overriding('ceph/unknown', 'longhorn/unknown');
  const words: (string | undefined)[] = [];
  const isTyped = await confirmOverrides(
    {
      async ask({ typed }) {
        words.push(typed?.word);
        return { kind: 'typed' };
      },
    },
    plan,
  );
  expect([isTyped, words]).toEqual([true, ['w-1', 'w-1']]);
  expect(await confirmOverrides({ ask: async () => ({ kind: 'option', index: 0 }) }, plan)).toBe(false);
});

it('puts a blocker first and wraps it at words on a terminal, but keeps the command whole', () => {
  const command = 'talosctl reboot --wait --timeout 30m --progress plain';
  const preview = buildPowerPreview(overriding('ceph/unknown'), () => command);
  const lines = previewLines(task, node, preview, 40);
  expect(lines[1]).toMatch(/^blocked: /);
  expect(lines.filter(({ length }) => length > 40)).toEqual([`command: ${command}`]);
  expect(lines.join(' ')).toBe(previewLines(task, node, preview).join(' '));
});
