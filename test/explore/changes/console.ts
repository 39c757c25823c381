import type { RunPractice } from '../../helpers/run-practice.ts';
import {
  type Command,
  type Console,
  getTerminalSize,
  openConsole,
  openPlain,
  openScreen,
  pressKeys,
} from '../consoles.ts';
import { listNodeNames } from '../story-cluster.ts';
import { type ChangeStory, countControlPlaneTargets, listTargets, type ResetChoices, userDisk } from './story.ts';

const pageKeysByTask = { apply: 'A', reset: 'W', shutdown: 'X' } as const;
const leftKey = '\x1b[D';
/** A plan may be blocked for a moment while the cluster is read. */
const maxBlockedLooks = 10;

const changeOption = (times: number | boolean): readonly string[] => ['j', ...Array(Number(times)).fill(' ')];

function listResetKeys(story: ChangeStory, choices: ResetChoices): readonly string[] {
  const { isGraceful, reboots, system, wipesUserDisk, savesSnapshot } = choices;
  const keys = [
    ...changeOption(!isGraceful),
    ...changeOption(!reboots),
    ...changeOption(system === 'nothing' ? 2 : 0),
    ...changeOption(['STATE and EPHEMERAL', 'EPHEMERAL'].indexOf(system) + 1),
  ];
  keys.push('j');
  if (wipesUserDisk) keys.push('\r', userDisk, '\r');
  if (countControlPlaneTargets(story) > 0) keys.push(...changeOption(!savesSnapshot));
  return keys;
}

/** They begin in the first row of the plan. */
function listOptionKeys(story: ChangeStory): readonly string[] {
  const { reset, isForced, trialS } = story.change;
  if (reset) return listResetKeys(story, reset);
  if (isForced) return [' '];
  return trialS === 60 ? [leftKey] : [];
}

/** Returns nothing until the live view shows every node. */
function listMarkKeys(story: ChangeStory, lines: readonly string[]): readonly string[] {
  const rows = lines.flatMap((line) => /^ [▸ ] (ryzen|intel|m1mac|worker-\d+) /.exec(line)?.[1] ?? []);
  const isRead = lines.some((line) => /etcd \d\/\d/.test(line));
  const { flaw } = story.change;
  // A node that has never responded is known only by its address.
  const nameless = flaw?.name === 'node-down' ? [flaw.node] : [];
  const names = listNodeNames(story);
  if (!isRead || !names.every((name) => rows.includes(name) || nameless.includes(name))) return [];
  const order = rows.length === names.length ? rows : names;
  return ['g', ...order.map((name) => (story.leftOut.includes(name) ? 'j' : ' '))];
}

function openPlanScreen(lab: RunPractice, story: ChangeStory): Console {
  const screen = openScreen(lab.open([], getTerminalSize(story)), story, story.task);
  const press = (...keys: readonly string[]): Promise<void> => pressKeys(screen.terminal, keys);
  let stage: 'live view' | 'options' | 'plan' = 'live view';
  let blockedLooks = 0;

  async function openPlan(lines: readonly string[]): Promise<boolean> {
    const marks = listMarkKeys(story, lines);
    if (marks.length === 0) return false;
    await press(...marks, pageKeysByTask[story.task]);
    stage = 'options';
    return true;
  }

  async function passBlocker(): Promise<void> {
    blockedLooks++;
    if (blockedLooks > maxBlockedLooks) await screen.quit();
    else if (story.change.overrides) await press('n', 'o');
  }

  return {
    ...screen,
    async goToRun({ lines }) {
      if (stage === 'live view') return openPlan(lines);
      const verdict = /^ (✔ Ready to|✖ Blocked)/m.exec(lines.join('\n'))?.[1];
      if (verdict === undefined) return false;
      if (stage === 'options') await press('g', ...listOptionKeys(story));
      else if (verdict === '✔ Ready to') await press('R');
      else await passBlocker();
      stage = 'plan';
      return true;
    },
  };
}

export function openChangeConsole(lab: RunPractice, story: ChangeStory, command: Command): Console {
  if (command === 'resume') return openConsole(lab, story, command);
  if (story.output === 'screen') return openPlanScreen(lab, story);
  return openPlain(lab.open(['apply', ...listTargets(story), '--trial', `${story.change.trialS}s`]), story);
}
