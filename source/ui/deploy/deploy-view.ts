import type { Fact } from '../../domain/base/frame.ts';
import type { DeployState } from '../../state/deploy/deploy-state.ts';
import type { DeployPageName } from '../core/page-names.ts';
import type { DeploySession, Screen } from '../core/screen.ts';
import { defineTaskPage, type TaskPage } from '../pages/task-page.ts';
import { factLines, sectionLine } from '../text/frame-lines.ts';

/** Only the deployment's pages may call this. */
export function getDeploySession({ deploy }: Screen): DeploySession {
  if (deploy === null) throw new Error('there is no deployment on this screen');
  return deploy;
}

/** The running operation, or the failure of the last one, takes the place of the page's answer. */
export function withDeployStatus({ busy, lastFailure }: DeployState, page: TaskPage, columns: number): TaskPage {
  if (busy !== null) return { ...page, answer: { mood: 'planned', text: `Now ${busy}.` }, choices: [] };
  if (lastFailure === null) return page;
  const { message, hint } = lastFailure;
  const facts: readonly Fact[] = [
    { label: 'error', mood: 'failure', items: [message] },
    { label: 'what to do', mood: 'plain', items: hint === null ? [] : [hint] },
  ];
  return {
    ...page,
    answer: { mood: 'failure', text: 'The last step failed.' },
    title: 'what happened',
    details: [...factLines(facts, columns), sectionLine(page.title), ...page.details],
  };
}

export const defineDeployPage = (name: DeployPageName, build: (screen: Screen, columns: number) => TaskPage) =>
  defineTaskPage(name, (screen, columns) =>
    withDeployStatus(getDeploySession(screen).source.store.getState(), build(screen, columns), columns),
  );

/** Talos skips the installation if it is already on a disk, and its ISO then halts (`talos.halt_if_installed`). */
export const alreadyInstalledText =
  'Talos is already on its disk, perhaps as a node of another cluster, so a new installation may never start. To keep it, remove the stick and restart the machine. To erase it, choose the reset entry in the boot menu of the stick.';
