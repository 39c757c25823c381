import { keyLabel } from '../../domain/base/custom-keys.ts';
import { parseTypedAddresses } from '../../domain/deploy/addresses.ts';
import { buildDefaultChoices, buildPreparedChoices, type DeployChoices } from '../../domain/deploy/choices.ts';
import type { BareMachine } from '../../domain/deploy/machine.ts';
import type { DeployedMachine } from '../../domain/deploy/next-step.ts';
import { isChangedDeployFile } from '../../domain/deploy/patches.ts';
import { type DeployState, listDeployedMachines } from '../../state/deploy/deploy-state.ts';
import type { PageField } from '../core/page-states.ts';
import type { Screen } from '../core/screen.ts';
import { getFocus } from '../core/view-state.ts';
import {
  closeAllPages,
  closePage,
  closePageField,
  getPageViewState,
  getTopPage,
  openPage,
  openPageField,
  showFieldError,
  toggleFullDetails,
  updatePageView,
} from '../pages/commands.ts';
import type { PromptPageAdapter } from '../pages/key-hold.ts';
import { deployChoiceRows, getChoicesContext } from './choices-page.ts';
import { getDeploySession } from './deploy-view.ts';

const getDeployState = (screen: Screen): DeployState => getDeploySession(screen).source.store.getState();

/** Returns whether only the details of the selected row are shown. */
export const isDeployDetailsExpanded = (screen: Screen): boolean => {
  const page = getTopPage(screen);
  return page !== null && getPageViewState(screen, page).isWhole;
};

/** No key can act while an operation is running or the page's rows are hidden. */
export function findDeployKeyBlocker(screen: Screen): string | null {
  const { busy } = getDeployState(screen);
  if (busy !== null) return `${busy} …`;
  return isDeployDetailsExpanded(screen) ? `press ${keyLabel('details', 'd')} first to go back to the list` : null;
}

export function getSelectedDeployAddress(screen: Screen): string | undefined {
  const { addresses } = getDeployState(screen);
  const { cursor } = getPageViewState(screen, 'deploy-machines');
  return addresses.find((address) => address === cursor) ?? addresses[0];
}

export function submitAddresses(screen: Screen, field: PageField): void {
  const parsed = parseTypedAddresses(field.state.text.trim());
  if ('problem' in parsed) {
    showFieldError(screen, 'deploy-machines', field, parsed.problem);
    return;
  }
  closePageField(screen, 'deploy-machines');
  getDeploySession(screen).source.add(parsed.addresses);
}

/** The cursor moves to the next machine, or to the previous one if the last was removed. */
export function removeSelectedMachine(screen: Screen): void {
  const { addresses } = getDeployState(screen);
  const address = getSelectedDeployAddress(screen);
  if (address === undefined) return;
  const at = addresses.indexOf(address);
  updatePageView(screen, 'deploy-machines', { cursor: addresses[at + 1] ?? addresses[at - 1] ?? null });
  getDeploySession(screen).source.remove(address);
}

const listWaitingMachines = ({ addresses, observations, machines }: DeployState): readonly BareMachine[] =>
  addresses.flatMap((address) => (observations[address]?.situation === 'waiting' ? (machines[address] ?? []) : []));

/** All machines must have been read first, or the unread ones would be left out. */
export function findChoicesPageBlocker(screen: Screen): string | null {
  const state = getDeployState(screen);
  const { addresses, observations, machines } = state;
  const isRead = addresses.every(
    (address) => observations[address] && (observations[address].situation !== 'waiting' || machines[address]),
  );
  if (addresses.length === 0) return 'add the addresses of your machines first';
  if (!isRead) return 'still reading the machines';
  if (getDeploySession(screen).source.running === undefined) return 'still looking for a cluster to join';
  return listWaitingMachines(state).length === 0 ? 'no machine is ready for a configuration' : null;
}

export function openChoicesPage(screen: Screen): void {
  const { prepared, running, releases, patches } = getDeploySession(screen).source;
  const machines = listWaitingMachines(getDeployState(screen));
  const { choices: before } = screen.view.getState().deploy;
  const isSame =
    before?.machines.length === machines.length &&
    machines.every(({ address }) => before.machines.some((machine) => machine.address === address));
  const proposed = (): DeployChoices =>
    prepared.length === 0
      ? buildDefaultChoices(machines, releases, running, patches)
      : buildPreparedChoices(machines, prepared, running !== null);
  const choices = isSame ? before : proposed();
  screen.view.setState(({ deploy }) => ({ deploy: { ...deploy, choices } }));
  openPage(screen, 'deploy-choices');
}

/** Returns the key of the next row that needs a change, or null if there is none. */
function findNextInvalidChoice(screen: Screen): string | null {
  const rows = deployChoiceRows(screen);
  const { cursor } = getPageViewState(screen, 'deploy-choices');
  const at = rows.findIndex(({ key }) => key === cursor);
  const isWrong = ({ problem = null }: (typeof rows)[number]): boolean => problem !== null;
  return (rows.slice(at + 1).find(isWrong) ?? rows.find(isWrong))?.key ?? null;
}

export const hasInvalidChoice = (screen: Screen): boolean => getChoicesContext(screen)?.problems.length !== 0;

/** If a choice still needs a change, this moves the cursor to it instead. */
export function continueToFilesPage(screen: Screen): void {
  const { choices } = screen.view.getState().deploy;
  if (hasInvalidChoice(screen)) updatePageView(screen, 'deploy-choices', { cursor: findNextInvalidChoice(screen) });
  else if (choices !== null) {
    void getDeploySession(screen)
      .source.planFiles(choices)
      .then((isPlanned) => {
        if (isPlanned) openPage(screen, 'deploy-files');
      });
  }
}

export function writeDeployFiles(screen: Screen): void {
  const { choices } = screen.view.getState().deploy;
  if (choices === null) return;
  void getDeploySession(screen)
    .source.prepare(choices)
    .then((isWritten) => {
      if (!isWritten) return;
      // There is no way back once the files are written.
      closeAllPages(screen);
      openPage(screen, 'deploy-run');
    });
}

/** Asks for confirmation only if files of the user would be replaced. */
export function confirmAndWriteFiles(screen: Screen): void {
  if (getDeployState(screen).files?.some(isChangedDeployFile)) openPageField(screen, 'deploy-files', 'replace');
  else writeDeployFiles(screen);
}

/** The question asked before a machine is changed. The user types the machine's name to confirm. */
interface DeployQuestion {
  /** This is unique per machine and command, so that a name typed for one question never confirms another. */
  readonly ticket: number;
  readonly address: string;
  readonly hostname: string;
  readonly kind: 'configure' | 'bootstrap';
}

export function getDeployQuestion(screen: Screen): DeployQuestion | null {
  const { busy, record } = getDeployState(screen);
  const step = getDeploySession(screen).source.step();
  if (busy !== null || (step.kind !== 'configure' && step.kind !== 'bootstrap')) return null;
  const at = record?.machines.findIndex(({ address }) => address === step.address) ?? -1;
  const machine = record?.machines[at];
  if (!machine) return null;
  const { address, hostname } = machine;
  return { ticket: 2 * at + (step.kind === 'configure' ? 1 : 2), address, hostname, kind: step.kind };
}

/** Opens the field for the machine's name, if a question is pending. */
export function openDeployConfirm(screen: Screen): void {
  const question = getDeployQuestion(screen);
  if (question) openPageField(screen, 'deploy-run', 'confirm', '', question.ticket);
}

/** Protects the questions from keys that were typed before they appeared. */
export function createDeployPromptAdapter(screen: Screen): PromptPageAdapter {
  const getField = (): PageField | null => getPageViewState(screen, 'deploy-run').field;
  const isHere = (): boolean => getFocus(screen.view.getState()) === 'deploy-run';
  return {
    question: () => (isHere() && getField()?.kind !== 'give up' ? (getDeployQuestion(screen)?.ticket ?? null) : null),
    promptHold: () => screen.view.getState().deploy.promptHold,
    isFieldObsolete(question) {
      const field = getField();
      return field?.kind === 'confirm' && field.ticket !== question;
    },
    isHere,
    change: (promptHold) => screen.view.setState(({ deploy }) => ({ deploy: { ...deploy, promptHold } })),
    dropField: () => closePageField(screen, 'deploy-run'),
    openField: () => openDeployConfirm(screen),
  };
}

export const isDeploymentFinished = (screen: Screen): boolean =>
  getDeploySession(screen).source.step().kind === 'finished';

export function findDeployConfirmBlocker(screen: Screen): string | null {
  return isDeploymentFinished(screen) || getDeployQuestion(screen) ? null : 'nothing to confirm yet';
}

export function confirmOrOpenLiveView(screen: Screen): void {
  if (isDeploymentFinished(screen)) getDeploySession(screen).end('view');
  else openDeployConfirm(screen);
}

/** Until the user selects a machine, this is the one that the current step is about. */
export function getSelectedDeployMachine(screen: Screen): DeployedMachine | undefined {
  const machines = listDeployedMachines(getDeployState(screen));
  const { cursor } = getPageViewState(screen, 'deploy-run');
  const step = getDeploySession(screen).source.step();
  const selected = cursor ?? ('address' in step ? step.address : null);
  return machines.find(({ address }) => address === selected) ?? machines[0];
}

export function findExcludeMachineBlocker(screen: Screen): string | null {
  const machine = getSelectedDeployMachine(screen);
  if (!machine || machine.isLeftOut) return 'this machine is already excluded';
  return machine.isReady ? 'this machine is already running' : null;
}

export function findRetryMachineBlocker(screen: Screen): string | null {
  const machine = getSelectedDeployMachine(screen);
  return machine?.isLeftOut || machine?.situation === 'returned'
    ? null
    : 'only for a machine that was excluded, or came back without a configuration';
}

/** Closes the full details if they are shown, and otherwise goes back to the previous page. */
export function goBackInDeploy(screen: Screen): void {
  if (isDeployDetailsExpanded(screen)) toggleFullDetails(screen);
  else closePage(screen);
}

/** Closes the full details if they are shown, and otherwise quits the program. */
export function collapseDetailsOrQuit(screen: Screen): void {
  if (isDeployDetailsExpanded(screen)) toggleFullDetails(screen);
  else screen.quit();
}

export function findDeployBackBlocker(screen: Screen): string | null {
  return isDeployDetailsExpanded(screen) || screen.view.getState().pages.length > 1
    ? null
    : `this is the first page; press ${keyLabel('quit', 'q')} to quit`;
}
