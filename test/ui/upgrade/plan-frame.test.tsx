import { render } from 'ink-testing-library';
import { expect, it } from 'vitest';
import { PlanFrame } from '../../../source/ui/pages/plan-frame.tsx';
import { toLine } from '../../../source/ui/text/lines.ts';
import { buildPlanPage } from '../../../source/views/plan-page.ts';
import { homelabNodes } from '../../helpers/cluster.ts';
import { makeChoices } from '../../helpers/plans.ts';
import { check, checksWith, finding, planFor } from '../../helpers/upgrade.ts';

/** Draws the plan as on a screen of 80×24. */
function draw(
  count: number,
  listDown: (place: number) => readonly string[] | null,
  checks = checksWith(),
  cursor = 0,
  warnings: readonly string[] = [],
): string {
  const page = buildPlanPage({ kind: 'talos', plan: planFor(homelabNodes, makeChoices(), checks), duration: null });
  const nodes = Array.from({ length: count }, (_, at) => ({
    name: `node-${at + 1}`,
    down: listDown(at + 1)?.map((name) => ({ name, kind: 'down', reason: 'local volume' }) as const) ?? null,
    restarts: ['valkey', 'vaultwarden', 'prometheus'],
  }));
  const choices = ['R', '3', '4'].map((key) => ({ key, goal: `choice ${key}`, cost: '', isRecommended: false }));
  const content = { head: [], rows: [], cursor, title: '', details: [], facts: [], choices };
  const { lastFrame, unmount } = render(
    <PlanFrame
      page={{ ...page, nodes, warnings }}
      answer={[toLine('Ready.')]}
      content={content}
      columns={78}
      rows={21}
    />,
  );
  const frame = lastFrame() ?? '';
  unmount();
  expect(frame).toContain('choice 4');
  return frame;
}

it('names the outages of the nodes that are out of sight', () => {
  const frame = draw(50, (place) => (place % 20 === 0 ? [`db-${place}`] : []));
  expect(frame).toMatch(/\+\d+ nodes, 2 with an outage/);
  expect(frame).toMatch(/down .*db-20, db-40/);
});

it('scrolls the table to the cursor', () => {
  expect(draw(50, () => [], checksWith(), 39)).toMatch(/▸ .*40 node-40/);
});

it('shows each blocker with its remedy, below 50 nodes', () => {
  const checks = checksWith(
    check('nodes', [{ ...finding('blocked', 'w1 has not responded'), remedy: 'bring it back' }]),
    check('space', [{ ...finding('blocked', 'w2 is full'), remedy: 'free some space' }]),
  );
  expect(draw(50, () => [], checks)).toMatch(
    /w1 has not responded.*\n.*bring it back.*\n.*w2 is full.*\n.*free some space/,
  );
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

it('shows the warnings in the rows that would stay empty, and says which key has the rest', () => {
  const drawWarnings = (nodes: number, count: number) => {
    const warnings = Array.from({ length: count }, (_, index) => `warning ${index + 1}`);
    return draw(nodes, () => [], checksWith(), 0, warnings);
  };
  expect(drawWarnings(3, 2)).toMatch(/─ warnings ─+┤\n.*▲ warning 1.*\n.*▲ warning 2/);
  expect(drawWarnings(3, 30)).toMatch(/─ warnings ─+ \S+ shows all 30/);
  expect(drawWarnings(3, 0)).not.toContain('warnings ─');
  expect(drawWarnings(50, 2)).not.toContain('warning 1');
});
