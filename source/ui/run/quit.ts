import { isUnderWay as isActionUnderWay } from '../../domain/actions/machine.ts';
import { talosTuiLine } from '../../domain/command-line.ts';
import { userKey } from '../../domain/own-keys.ts';
import { wrapWords } from '../../text/width.ts';
import { closePageField } from '../pages/commands.ts';
import { isWizardPage } from '../pages/page.ts';
import type { Screen } from '../screen.ts';
import { isRunUnderWay } from './page-view.ts';

/** A short action is in progress: its talosctl ends together with this program. */
export function actionUnderWay({ everyday }: Screen): string | null {
  const state = everyday.actions.getState();
  return state !== null && isActionUnderWay(state) ? state.plan.title : null;
}

/** Quits. If a run or an action is in progress, explains the consequences first. */
export function askQuit(screen: Screen): void {
  if (!isRunUnderWay(screen.upgrade.run.getState()) && actionUnderWay(screen) === null) {
    screen.quit();
    return;
  }
  for (const page of screen.view.getState().pages.filter(isWizardPage)) closePageField(screen, page);
  screen.view.setState(({ log }) => ({
    dialog: 'quit',
    dialogTop: 0,
    filterField: null,
    log: { ...log, field: null },
  }));
}

/** A practice cluster and the files of its run disappear when the program quits. */
const practiceEnds = '· the practice cluster ends with the program, and the run with it';

const takenUp = (): string =>
  `· ${talosTuiLine('upgrade')} resumes it: it checks the cluster and asks before every node`;

/** What continues without this screen. */
export function whatStays({ upgrade }: Screen): readonly string[] {
  const left = upgrade.run.leftRunning();
  return left.length === 0 ? ['nothing is in progress; no node goes down on its own'] : left;
}

function ofRun(screen: Screen): readonly string[] {
  if (!isRunUnderWay(screen.upgrade.run.getState())) return [];
  return [
    'A run is in progress. If you quit now:',
    ...(screen.faults === null
      ? [...whatStays(screen).map((text) => `· ${text}`), takenUp()]
      : [practiceEnds]),
  ];
}

/** What quitting leaves behind, as lines that fit. */
export function quitLines(screen: Screen, columns: number): readonly string[] {
  const action = actionUnderWay(screen);
  const texts = [
    ...ofRun(screen),
    ...(action === null
      ? []
      : [
          `"${action}" is in progress. If you quit now, its talosctl is stopped and the result is not checked.`,
        ]),
    '',
    `${userKey('quit', 'q')} or Ctrl+C quits. Escape stays.`,
  ];
  return texts.flatMap((text) => wrapWords(text, columns - 2).map((line) => (line === '' ? '' : ` ${line}`)));
}
