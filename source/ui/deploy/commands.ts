import { readTypedAddresses } from '../../domain/deploy/addresses.ts';
import { type DeployChoices, defaultChoices, preparedChoices } from '../../domain/deploy/choices.ts';
import type { BareMachine } from '../../domain/deploy/machine.ts';
import type { DeployedMachine } from '../../domain/deploy/next-step.ts';
import { isChanged } from '../../domain/deploy/patches.ts';
import { userKey } from '../../domain/own-keys.ts';
import { type DeployState, deployedMachines } from '../../state/deploy/deploy-state.ts';
import type { PageField } from '../core/page-states.ts';
import type { Screen } from '../core/screen.ts';
import { focusOf } from '../core/view-state.ts';
import {
  changePage,
  closeAllPages,
  closePage,
  closePageField,
  keepField,
  openPage,
  openPageField,
  pageView,
  toggleWhole,
  topPage,
} from '../pages/commands.ts';
import type { AskingPage } from '../pages/silence.ts';
import { choiceRows, choicesInput } from './choices-page.ts';
import { deployOf } from './deploy-view.ts';

const stateOf = (screen: Screen): DeployState => deployOf(screen).source.store.getState();

/** Whether only the details of the selected row are shown. */
export const isDeploymentWhole = (screen: Screen): boolean => {
  const page = topPage(screen);
  return page !== null && pageView(screen, page).isWhole;
};

/** Why no key can act on the page: something is being done, or its rows are not visible. */
export function whyNotNow(screen: Screen): string | null {
  const { busy } = stateOf(screen);
  if (busy !== null) return `${busy} …`;
  return isDeploymentWhole(screen) ? `press ${userKey('details', 'd')} first to go back to the list` : null;
}

/** The selected address; undefined without any. */
export function addressAt(screen: Screen): string | undefined {
  const { addresses } = stateOf(screen);
  const { cursor } = pageView(screen, 'deploy-machines');
  return addresses.find((one) => one === cursor) ?? addresses[0];
}

export function submitAddresses(screen: Screen, field: PageField): void {
  const read = readTypedAddresses(field.state.text.trim());
  if ('problem' in read) {
    keepField(screen, 'deploy-machines', field, read.problem);
    return;
  }
  closePageField(screen, 'deploy-machines');
  deployOf(screen).source.add(read.addresses);
}

/** Removes the selected machine from the list. The cursor goes to the next one, or else to the last. */
export function removeMachine(screen: Screen): void {
  const { addresses } = stateOf(screen);
  const address = addressAt(screen);
  if (address === undefined) return;
  const at = addresses.indexOf(address);
  changePage(screen, 'deploy-machines', { cursor: addresses[at + 1] ?? addresses[at - 1] ?? null });
  deployOf(screen).source.remove(address);
}

/** The machines that can get a configuration, in their order. */
const waitingMachines = ({ addresses, seen, machines }: DeployState): readonly BareMachine[] =>
  addresses.flatMap((address) => (seen[address]?.situation === 'waiting' ? (machines[address] ?? []) : []));

/** Why nothing can be chosen yet: a machine that is still being read would be left out. */
export function whyNoChoices(screen: Screen): string | null {
  const state = stateOf(screen);
  const { addresses, seen, machines } = state;
  const isRead = addresses.every((one) => seen[one] && (seen[one].situation !== 'waiting' || machines[one]));
  if (addresses.length === 0) return 'add the addresses of your machines first';
  if (!isRead) return 'still reading the machines';
  if (deployOf(screen).source.running === undefined) return 'still looking for a cluster to join';
  return waitingMachines(state).length === 0 ? 'no machine is ready for a configuration' : null;
}

export function toChoices(screen: Screen): void {
  const { prepared, running, releases, patches } = deployOf(screen).source;
  const machines = waitingMachines(stateOf(screen));
  const { choices: before } = screen.view.getState().deploy;
  const isSame =
    before?.machines.length === machines.length &&
    machines.every(({ address }) => before.machines.some((one) => one.address === address));
  const proposed = (): DeployChoices =>
    prepared.length === 0
      ? defaultChoices(machines, releases, running, patches)
      : preparedChoices(machines, prepared, running !== null);
  const choices = isSame ? before : proposed();
  screen.view.setState(({ deploy }) => ({ deploy: { ...deploy, choices } }));
  openPage(screen, 'deploy-choices');
}

/** The next choice that has to be changed; null if none has. */
function nextProblem(screen: Screen): string | null {
  const rows = choiceRows(screen);
  const { cursor } = pageView(screen, 'deploy-choices');
  const at = rows.findIndex(({ key }) => key === cursor);
  const isWrong = ({ problem = null }: (typeof rows)[number]): boolean => problem !== null;
  return (rows.slice(at + 1).find(isWrong) ?? rows.find(isWrong))?.key ?? null;
}

export const hasProblem = (screen: Screen): boolean => choicesInput(screen)?.problems.length !== 0;

/** Shows the files, or else the next choice that has to be changed. */
export function toFiles(screen: Screen): void {
  const { choices } = screen.view.getState().deploy;
  if (hasProblem(screen)) changePage(screen, 'deploy-choices', { cursor: nextProblem(screen) });
  else if (choices !== null) {
    void deployOf(screen)
      .source.planFiles(choices)
      .then((isPlanned) => {
        if (isPlanned) openPage(screen, 'deploy-files');
      });
  }
}

export function writeDeployFiles(screen: Screen): void {
  const { choices } = screen.view.getState().deploy;
  if (choices === null) return;
  void deployOf(screen)
    .source.prepare(choices)
    .then((isWritten) => {
      if (!isWritten) return;
      // From here, nothing leads back.
      closeAllPages(screen);
      openPage(screen, 'deploy-run');
    });
}

/** Writes the folder. Files of the user are replaced only after a confirmation. */
export function writeDeployment(screen: Screen): void {
  if (stateOf(screen).files?.some(isChanged)) openPageField(screen, 'deploy-files', 'replace');
  else writeDeployFiles(screen);
}

/** The question before a machine is changed: the user types its name to confirm. */
interface DeployQuestion {
  /** Its own for each machine and command, so that a name typed for one question never confirms another. */
  readonly ticket: number;
  readonly address: string;
  readonly hostname: string;
  readonly kind: 'configure' | 'bootstrap';
}

export function deployQuestion(screen: Screen): DeployQuestion | null {
  const { busy, record } = stateOf(screen);
  const step = deployOf(screen).source.step();
  if (busy !== null || (step.kind !== 'configure' && step.kind !== 'bootstrap')) return null;
  const at = record?.machines.findIndex(({ address }) => address === step.address) ?? -1;
  const machine = record?.machines[at];
  if (!machine) return null;
  const { address, hostname } = machine;
  return { ticket: 2 * at + (step.kind === 'configure' ? 1 : 2), address, hostname, kind: step.kind };
}

/** Opens the line for the name of the machine, if one is asked for. */
export function openQuestion(screen: Screen): void {
  const question = deployQuestion(screen);
  if (question) openPageField(screen, 'deploy-run', 'confirm', '', question.ticket);
}

/** Protects the questions from keys that were typed before they appeared. */
export function deployQuestions(screen: Screen): AskingPage {
  const fieldOf = (): PageField | null => pageView(screen, 'deploy-run').field;
  const isHere = (): boolean => focusOf(screen.view.getState()) === 'deploy-run';
  return {
    question: () => (isHere() && fieldOf()?.kind !== 'give up' ? (deployQuestion(screen)?.ticket ?? null) : null),
    asked: () => screen.view.getState().deploy.asked,
    isTypedForNothing(question) {
      const field = fieldOf();
      return field?.kind === 'confirm' && field.ticket !== question;
    },
    isHere,
    change: (asked) => screen.view.setState(({ deploy }) => ({ deploy: { ...deploy, asked } })),
    dropField: () => closePageField(screen, 'deploy-run'),
    openField: () => openQuestion(screen),
  };
}

export const isFinished = (screen: Screen): boolean => deployOf(screen).source.step().kind === 'finished';

export function whyNoAnswer(screen: Screen): string | null {
  return isFinished(screen) || deployQuestion(screen) ? null : 'nothing to confirm yet';
}

/** Answers the open question; once the cluster runs, opens the live view. */
export function answer(screen: Screen): void {
  if (isFinished(screen)) deployOf(screen).end('view');
  else openQuestion(screen);
}

/** The selected machine of the run: until the user selects one, the one that the page is about. */
export function machineAt(screen: Screen): DeployedMachine | undefined {
  const machines = deployedMachines(stateOf(screen));
  const { cursor } = pageView(screen, 'deploy-run');
  const step = deployOf(screen).source.step();
  const selected = cursor ?? ('address' in step ? step.address : null);
  return machines.find(({ address }) => address === selected) ?? machines[0];
}

export function whyNoExclusion(screen: Screen): string | null {
  const machine = machineAt(screen);
  if (!machine || machine.isLeftOut) return 'this machine is already excluded';
  return machine.isReady ? 'this machine is already running' : null;
}

export function whyNoRetry(screen: Screen): string | null {
  const machine = machineAt(screen);
  return machine?.isLeftOut || machine?.situation === 'returned'
    ? null
    : 'only for a machine that was excluded, or came back without a configuration';
}

/** From details to the list, otherwise to the page before. */
export function back(screen: Screen): void {
  if (isDeploymentWhole(screen)) toggleWhole(screen);
  else closePage(screen);
}

/** From details to the list, otherwise out of the program. */
export function quit(screen: Screen): void {
  if (isDeploymentWhole(screen)) toggleWhole(screen);
  else screen.quit();
}

export function whyNoWayBack(screen: Screen): string | null {
  return isDeploymentWhole(screen) || screen.view.getState().pages.length > 1
    ? null
    : `this is the first page; press ${userKey('quit', 'q')} to quit`;
}
