import { keyLabel } from '../../domain/base/custom-keys.ts';
import type { PowerTask } from '../../domain/power/types.ts';
import type { UpgradeTarget } from '../../domain/talos/image-reference.ts';
import { findPermissionBlocker } from '../../domain/talos/roles.ts';
import { stillLookingText } from '../../state/run/run-view.ts';
import { getTargetAddresses } from '../actions/marks.ts';
import type { Screen } from '../core/screen.ts';
import { cycleOrEditChoice, findChoiceBlocker } from '../pages/choice-rows.ts';
import { getPageViewState, openPage, updatePageView } from '../pages/commands.ts';
import { findVerdictBlocker } from '../pages/plan-lines.ts';
import { findManifestsRunBlocker, getRunProgress, isOwnRunInProgress } from '../pages/run-view.ts';
import { goToWizardPage, isWizardOpen, openWizard } from '../pages/upgrade-view.ts';
import { listUnfoldedChecks } from '../text/check-lines.ts';
import { listPowerOptions, type PowerOption } from './options.ts';
import { getPowerPageData } from './plan.ts';
import { getPowerRows, getSelectedPowerRow, isOnPlan, type PowerRow } from './rows.ts';
import type { PowerKind } from './tasks.ts';

function describeExistingRun(screen: Screen): string | null {
  const view = screen.upgrade.run.getState();
  if (view.kind === 'broken') return view.text;
  if (view.kind === 'theirs' && getRunProgress(view)?.state.phase !== 'ended') return view.text;
  return isOwnRunInProgress(view)
    ? `a run is in progress; press ${keyLabel('upgrade', 'u')} in the live view to see it`
    : null;
}

export function findPowerPageBlocker(screen: Screen, kind: PowerKind): string | null {
  const reason = findPermissionBlocker(screen.cluster(), kind) ?? describeExistingRun(screen);
  if (reason !== null) return reason;
  return getTargetAddresses(screen).length === 0 ? 'no nodes to show' : null;
}

/** Opens the page, starts reading the plan's data and looks for an unfinished run. */
export function openPowerPageFor(screen: Screen, task: PowerTask, addresses: readonly string[]): void {
  const request = { task, addresses, overrides: [] };
  screen.sources.power.prepare(request);
  screen.view.setState({ power: { request, isDrainChosen: false } });
  // When a configuration is to be applied, the cursor starts on the first node, as the node's changes matter most.
  openPage(screen, 'power', task.kind === 'apply' ? { cursor: `node ${addresses[0]}` } : {});
  screen.upgrade.start();
  screen.upgrade.run.open();
  screen.refresh();
}

/** Stops reading the plan's data, unless the wizard is open or a run still needs it. */
export function handlePowerPageClose(screen: Screen): void {
  const isNeeded = isWizardOpen(screen.view.getState()) || isOwnRunInProgress(screen.upgrade.run.getState());
  if (!isNeeded) screen.upgrade.stop();
}

function getSelectedRow(screen: Screen): PowerRow | undefined {
  const current = getPowerPageData(screen);
  return current ? getSelectedPowerRow(screen, getPowerRows(current, screen.layout().pageColumns)) : undefined;
}

export function getSelectedOption(screen: Screen): PowerOption | undefined {
  const row = getSelectedRow(screen);
  return row?.kind === 'option' ? row.option : undefined;
}

export function refreshPowerPlan(screen: Screen): void {
  const { power } = screen.view.getState();
  if (power) screen.sources.power.prepare(power.request);
  screen.upgrade.refresh();
  screen.refresh();
}

export function findPowerOptionBlocker(screen: Screen): string | null {
  if (getPageViewState(screen, 'power').isWhole)
    return `press ${keyLabel('details', 'd')} first to go back to the list`;
  return findChoiceBlocker(getSelectedOption(screen));
}

/** Generating the configurations is slow, so it is skipped if only the length of the trial changed. */
const needsNewConfigs = (before: PowerTask, newTask: PowerTask): boolean =>
  before.kind === 'apply' &&
  newTask.kind === 'apply' &&
  (before.kubernetes !== newTask.kubernetes || (before.removes ?? false) !== (newTask.removes ?? false));

/** Clears the overrides, because they may not apply to the changed task. */
export function setPowerTask(screen: Screen, newTask: PowerTask, isDrainChosen = false): void {
  const { power } = screen.view.getState();
  if (!power) return;
  if (power.request.overrides.length > 0) screen.showNote('the override is undone; the check blocks again');
  const request = { ...power.request, task: newTask, overrides: [] };
  if (needsNewConfigs(power.request.task, newTask)) screen.sources.power.prepare(request);
  screen.view.setState({ power: { request, isDrainChosen: power.isDrainChosen || isDrainChosen } });
}

/** Switches the selected option to its next or previous value, or opens its text field if it has one. */
export function changePowerOption(screen: Screen, direction: 1 | -1): void {
  const option = getSelectedOption(screen);
  const set = (newTask: PowerTask): void => setPowerTask(screen, newTask, option?.key === 'drain');
  if (option) cycleOrEditChoice(screen, 'power', option, set, direction);
}

export function listCurrentPowerOptions(screen: Screen): readonly PowerOption[] {
  const current = getPowerPageData(screen);
  return current ? listPowerOptions(current.request.task, current.capabilities) : [];
}

export function findPowerStartBlocker(screen: Screen): string | null {
  const current = getPowerPageData(screen);
  if (!current) return 'nothing to start';
  const reason =
    findPermissionBlocker(screen.cluster(), current.request.task.kind) ??
    describeExistingRun(screen) ??
    findManifestsRunBlocker(screen);
  if (reason !== null) return reason;
  if (screen.upgrade.run.getState().kind === 'looking') {
    return stillLookingText;
  }
  return findVerdictBlocker(current.plan.verdict);
}

/** Starts the run and shows it. Each node still needs its own confirmation. */
export function startPowerRun(screen: Screen): void {
  const current = getPowerPageData(screen);
  if (!current) return;
  const problem = screen.sources.power.begin(current.request);
  if (problem !== null) {
    screen.showNote(`${keyLabel('start-run', 'R')}: ${problem}`);
    return;
  }
  showRunPage(screen);
}

export function findOpenRunBlocker(screen: Screen): string | null {
  return isOwnRunInProgress(screen.upgrade.run.getState()) ? null : 'no run in progress';
}

export function showRunPage(screen: Screen): void {
  openWizard(screen);
  goToWizardPage(screen, 'run');
}

function listCommandLines(screen: Screen): readonly string[] {
  const nodes = getPowerPageData(screen)?.plan.nodes ?? [];
  return nodes.flatMap(({ command }) => (command ? [screen.upgrade.shown(command)] : []));
}

export function findPowerCopyBlocker(screen: Screen): string | null {
  return listCommandLines(screen).length === 0 ? 'no commands yet' : null;
}

export async function copyPowerCommands(screen: Screen): Promise<void> {
  const lines = listCommandLines(screen).map((text) => `${text}\n`);
  screen.showNote(await screen.exporter.copy(lines.join('')));
}

/**
 * Returns the row key of the next check that blocks or warns, wrapping around, or null. If the cursor is not on a
 * check, blockers come first.
 */
function findNextFindingKey(screen: Screen): string | null {
  const plan = getPowerPageData(screen)?.plan;
  if (!plan || plan.verdict === 'nothing to do') return null;
  // After an override, the next blocker comes first.
  const overridden =
    plan.verdict === 'blocked' ? screen.view.getState().power?.request.overrides.map(({ check }) => check) : [];
  const checks = listUnfoldedChecks(plan.checks).filter(
    ({ id, status }) => status === 'blocked' || !overridden?.includes(id),
  );
  const { cursor } = getPageViewState(screen, 'power');
  const at = checks.findIndex(({ id }) => `check ${id}` === cursor);
  const others = [...checks.slice(at + 1), ...checks.slice(0, Math.max(0, at))];
  const blocking = at === -1 ? checks.find(({ status }) => status === 'blocked') : undefined;
  const found = blocking ?? others.find(({ status }) => status === 'blocked' || status === 'warning');
  return found ? `check ${found.id}` : null;
}

export function findPowerNextFindingBlocker(screen: Screen): string | null {
  return findNextFindingKey(screen) === null ? 'no other blockers or warnings' : null;
}

export function goToNextPowerFinding(screen: Screen): void {
  updatePageView(screen, 'power', { cursor: findNextFindingKey(screen), top: 0 });
}

/** A command is among the details of its node. */
export function showPowerPart(screen: Screen, part: 'plan' | 'checks' | 'command'): void {
  const data = getPowerPageData(screen);
  const rows = data ? getPowerRows(data, screen.layout().pageColumns) : [];
  const isWanted = (row: PowerRow): boolean => (part === 'checks' ? !isOnPlan(row) : row.kind === 'node');
  const blocker = rows.find((row) => row.kind === 'check' && row.check.status === 'blocked');
  const target = [getSelectedRow(screen), blocker, ...rows].find((row) => row && isWanted(row));
  if (target) updatePageView(screen, 'power', { cursor: target.key, isWhole: part === 'command', top: 0 });
}

/** Returns the upgrade that the config folder requires for the first node that needs one, or null. */
export function findFolderUpgradeTarget(screen: Screen): UpgradeTarget | null {
  const { power } = screen.view.getState();
  if (power?.request.task.kind !== 'apply') return null;
  const { changes = {} } = screen.upgrade.survey.getState();
  const found = power.request.addresses.map((address) => {
    const status = changes[address];
    return status?.kind === 'ready' ? status.change.upgrade : status?.kind === 'left out' ? status.upgrade : undefined;
  });
  return found.find((target) => target !== undefined) ?? null;
}
