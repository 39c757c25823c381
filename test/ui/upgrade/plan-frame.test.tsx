import { render } from 'ink-testing-library';
import { expect, it } from 'vitest';
import { PlanFrame } from '../../../source/ui/pages/plan-frame.tsx';
import { layoutPlanPage } from '../../../source/ui/pages/plan-layout.ts';
import { buildPlanPage } from '../../../source/views/plan-page.ts';
import { homelabNodes } from '../../helpers/cluster.ts';
import { makeChoices } from '../../helpers/plans.ts';
import { check, checksWith, finding, planFor } from '../../helpers/upgrade.ts';

/** Draws the plan as on a screen of 80×24. */
function draw(count: number, listDown: (place: number) => readonly string[] | null, checks = checksWith()): string {
  const page = buildPlanPage({ kind: 'talos', plan: planFor(homelabNodes, makeChoices(), checks), duration: null });
  const nodes = Array.from({ length: count }, (_, at) => ({
    name: `node-${at + 1}`,
    down: listDown(at + 1)?.map((name) => ({ name, kind: 'down', reason: 'local volume' }) as const) ?? null,
    restarts: ['valkey', 'vaultwarden', 'prometheus'],
  }));
  const layout = layoutPlanPage({ ...page, nodes }, 80, 22);
  const { lastFrame, unmount } = render(<PlanFrame layout={layout} columns={80} />);
  const frame = lastFrame() ?? '';
  unmount();
  expect(layout.height).toBeLessThanOrEqual(14);
  return frame;
}

it('keeps the nodes with an outage in sight, and folds the others', () => {
  const frame = draw(50, (place) => (place % 10 === 0 ? [`db-${place}`] : []));
  for (const place of [10, 20, 30, 40, 50]) expect(frame).toMatch(new RegExp(`node-${place} .*db-${place} \\(local`));
  expect(frame).toContain('+45 nodes, with nothing down');
});

it('does not call unknown pods harmless', () => {
  expect(draw(50, () => null)).toContain('nodes, outages unknown');
});

it.each([
  [1, 25],
  [3, 8],
  [30, 1],
])('names every outage of %i nodes with %i each', (count, each) => {
  const frame = draw(count, (place) => Array.from({ length: each }, (_, at) => `db-${place}-${at}`));
  expect(new Set(frame.match(/db-\d+-\d+/g)).size).toBe(count * each);
});

it('counts the outages that no screen could hold, and keeps the risk to quorum', () => {
  const checks = checksWith(
    check('certificate', [finding('warning', 'the certificate expires')]),
    check('quorum', [finding('warning', 'etcd stops')]),
  );
  const frame = draw(200, (place) => [`db-${place}`], checks);
  expect((frame.match(/db-\d+/g) ?? []).length + Number(/db-\d+,\s+\+(\d+)/.exec(frame)?.[1])).toBe(200);
  expect(frame).toMatch(/risk .*etcd stops/);
});
