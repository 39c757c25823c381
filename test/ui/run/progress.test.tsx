import { afterEach, describe, expect, it } from 'vitest';
import { buildRunPage } from '../../../source/domain/run/page/page.ts';
import type { RunState } from '../../../source/domain/run/types.ts';
import { getRunProgress } from '../../../source/ui/pages/run-view.ts';
import { runProgressLines } from '../../../source/ui/run/step-lines.ts';
import { lineToText } from '../../../source/ui/text/lines.ts';
import { type Drive, exit, upgraded } from '../../domain/run/run-lab.ts';
import { homelabForecast } from '../../helpers/interruptions.ts';
import { listPanes } from '../../helpers/panes.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';
import { askedFor, homelabPlan } from '../../helpers/runs.ts';
import { ranTo, runViews, toQuestion } from './phases.ts';
import { openRunPage } from './run-page-lab.tsx';

afterEach(unmountAllFrames);

function upgradeNode(run: Drive): void {
  toQuestion(run);
  run.confirm();
  run.end(exit(0), 'yes');
  run.see(upgraded);
}

function skipNode(run: Drive): void {
  toQuestion(run);
  run.choose('skip');
}

describe('the way and the bar of a run that has ended', () => {
  const plan = { ...homelabPlan, choices: { ...homelabPlan.choices, target: { version: 'v1.14.2', image: null } } };
  const drawAfter = (turns: readonly ((run: Drive) => void)[]) => {
    const state = ranTo((run) => {
      for (const turn of turns) turn(run);
    }, plan);
    const page = buildRunPage({ state, turns: [], reported: null }, 0);
    return runProgressLines(state, page, 11).map(lineToText);
  };

  it('are complete if every node is upgraded', () => {
    expect(drawAfter([upgradeNode, upgradeNode, upgradeNode])).toEqual([
      ' v1.13.1 ━━ ✔ v1.13.3 ── v1.14.2',
      ' ■■■■■■■■■',
    ]);
  });

  it('are not complete if a node was skipped', () => {
    expect(drawAfter([upgradeNode, skipNode, upgradeNode])).toEqual([' v1.13.1 ━━ ◆ v1.13.3 ── v1.14.2', ' ■■■■■■···']);
  });
});

it('shows the steps of every node, at 80 columns too', async () => {
  const { state, ...progress } = getRunProgress(runViews.working) ?? expect.unreachable();
  const { app } = await openRunPage(state, {}, progress);
  expect(app.lastFrame()).toMatch(/NODE .* DRAIN +INSTALL +REBOOT +VERIFY/);
  expect(app.lastFrame()).toMatch(/m1mac .* v1\.13\.3 +✔ +✔ +✔ +✔/);
  expect(app.lastFrame()).toMatch(/intel .* → v1\.13\.3 +✔ +✔ +◆ +·/);
  expect(app.lastFrame()).toMatch(/ryzen .* v1\.13\.1 +· +· +· +·/);
});

describe('the question', () => {
  const askWith = (warnings: readonly string[]): RunState =>
    ranTo((run) => {
      upgradeNode(run);
      toQuestion(run, { warnings, before: { ...askedFor('192.168.1.102').before, forecast: homelabForecast } });
    });

  /** Its sentence, and its pane without the command. */
  function countQuestionWords(picture: string): number {
    const [nodes, question] = listPanes(picture);
    const [sentence = ''] = /Upgrade .*reboot\./.exec(nodes?.rows[0] ?? '') ?? [];
    const rows = (question?.rows ?? []).filter((row) => !row.includes('$ talosctl'));
    return [sentence, ...rows]
      .join(' ')
      .split(/\s+/)
      .filter((word) => /\w/.test(word)).length;
  }

  it.each([
    [80, 24],
    [120, 40],
    [200, 50],
  ])('has at most 50 words at %i×%i, and the rest stands below it', async (columns, rows) => {
    const { app } = await openRunPage(askWith(['the certificate expires in 27 days']), { columns, rows });
    expect(countQuestionWords(app.picture())).toBeGreaterThan(30);
    expect(countQuestionWords(app.picture())).toBeLessThanOrEqual(50);
    expect(app.lastFrame()).toMatch(/Type intel to upgrade it.*checks +✔ 23 passed/s);
  });

  it('keeps its checks while it is short', async () => {
    const { app } = await openRunPage(getRunProgress(runViews.confirming)?.state ?? expect.unreachable());
    expect(app.lastFrame()).toMatch(/checks +✔ 23 passed.*Type intel to upgrade it/s);
  });

  it('keeps every risk, however many words that takes', async () => {
    const risks = ['first', 'second', 'third'].map((name) => `the ${name} volume has its only copy on this node`);
    const { app } = await openRunPage(askWith(risks), { columns: 120, rows: 40 });
    expect(app.lastFrame()).toMatch(/first volume.*second volume.*third volume.*Type intel to upgrade it/s);
  });
});
