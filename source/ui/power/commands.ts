import type { UpgradeTarget } from '../../domain/image-reference.ts';
import { actionKeyLabel } from '../../domain/own-keys.ts';
import type { PowerTask } from '../../domain/power/types.ts';
import { findPermissionBlocker } from '../../domain/roles.ts';
import { targetNodes } from '../actions/marks.ts';
import type { PageField } from '../core/page-states.ts';
import type { Screen } from '../core/screen.ts';
import { changeChoice, findChoiceBlocker, submitChoice } from '../pages/choice-rows.ts';
import { changePage, openPage, pageView } from '../pages/commands.ts';
import { findVerdictBlocker } from '../pages/plan-lines.ts';
import { findManifestsRunBlocker, getRunProgress, isOwnRunInProgress } from '../pages/run-view.ts';
import { goToPage, isWizardOpen, openWizard } from '../pages/upgrade-view.ts';
import { listUnfolded } from '../text/check-lines.ts';
import { listPowerOptions, type PowerOption } from './options.ts';
import { powerNow } from './plan.ts';
import { type PowerRow, powerRowAtCursor, powerRows } from './rows.ts';
import { defaultTasks, type PowerKind } from './tasks.ts';

function otherRun(screen: Screen): string | null {
  const view = screen.upgrade.run.getState();
  if (view.kind === 'broken') return view.words;
  if (view.kind === 'theirs' && getRunProgress(view)?.state.phase !== 'ended') return view.words;
  return isOwnRunInProgress(view) ? `a run is in progress; press ${actionKeyLabel('upgrade', 'u')} to see it` : null;
}

export function findPowerPageBlocker(screen: Screen, kind: PowerKind): string | null {
  const reason = findPermissionBlocker(screen.cluster(), kind) ?? otherRun(screen);
  if (reason !== null) return reason;
  return targetNodes(screen).length === 0 ? 'no nodes to show' : null;
}

/** Opens the page for the target nodes, starts reading the plan's data and looks for an unfinished run. */
export function openPower(screen: Screen, kind: PowerKind): void {
  openPowerFor(screen, defaultTasks[kind], targetNodes(screen));
}

export function openPowerFor(screen: Screen, task: PowerTask, addresses: readonly string[]): void {
  const request = { task, addresses, overrides: [] };
  screen.sources.power.prepare(request);
  screen.view.setState({ power: { request, isDrainChosen: false } });
  // For an apply, the cursor starts on the first node because its changes matter most.
  openPage(screen, 'power', task.kind === 'apply' ? { cursor: `node ${addresses[0]}` } : {});
  screen.upgrade.start();
  screen.upgrade.run.open();
  screen.refresh();
}

/** Stops reading the plan's data, unless the wizard is open or a run still needs it. */
export function closePower(screen: Screen): void {
  const isNeeded = isWizardOpen(screen.view.getState()) || isOwnRunInProgress(screen.upgrade.run.getState());
  if (!isNeeded) screen.upgrade.stop();
}

function currentRow(screen: Screen): PowerRow | undefined {
  const now = powerNow(screen);
  return now ? powerRowAtCursor(screen, powerRows(now, screen.layout().needs.columns)) : undefined;
}

function currentOption(screen: Screen): PowerOption | undefined {
  const row = currentRow(screen);
  return row?.kind === 'option' ? row.option : undefined;
}

export function refreshPower(screen: Screen): void {
  const { power } = screen.view.getState();
  if (power) screen.sources.power.prepare(power.request);
  screen.upgrade.refresh();
  screen.refresh();
}

export function findPowerOptionBlocker(screen: Screen): string | null {
  if (pageView(screen, 'power').isWhole) return `press ${actionKeyLabel('details', 'd')} first to go back to the list`;
  return findChoiceBlocker(currentOption(screen));
}

/** Generating the configurations is slow, so it is skipped if only the length of the trial changed. */
const needsOthers = (before: PowerTask, wanted: PowerTask): boolean =>
  before.kind === 'apply' &&
  wanted.kind === 'apply' &&
  (before.kubernetes !== wanted.kubernetes || (before.removes ?? false) !== (wanted.removes ?? false));

/** Clears the overrides, because they may not apply to the changed task. */
export function wantTask(screen: Screen, wanted: PowerTask, isDrainChosen = false): void {
  const { power } = screen.view.getState();
  if (!power) return;
  if (power.request.overrides.length > 0) screen.showNote('the override is undone; the check blocks again');
  const request = { ...power.request, task: wanted, overrides: [] };
  if (needsOthers(power.request.task, wanted)) screen.sources.power.prepare(request);
  screen.view.setState({ power: { request, isDrainChosen: power.isDrainChosen || isDrainChosen } });
}

/** Switches the selected option to its next or previous value, or opens its text field if it has one. */
export function changeOption(screen: Screen, direction: 1 | -1): void {
  const option = currentOption(screen);
  const set = (wanted: PowerTask): void => wantTask(screen, wanted, option?.key === 'drain');
  if (option) changeChoice(screen, 'power', option, set, direction);
}

/** Applies the list of user disks that was typed. */
export function submitOption(screen: Screen, field: PageField): void {
  const now = powerNow(screen);
  const options = now ? listPowerOptions(now.request.task, now.capabilities) : [];
  submitChoice(screen, 'power', options, field, (wanted) => wantTask(screen, wanted));
}

export function findPowerStartBlocker(screen: Screen): string | null {
  const now = powerNow(screen);
  if (!now) return 'nothing to start';
  const reason =
    findPermissionBlocker(screen.cluster(), now.request.task.kind) ??
    otherRun(screen) ??
    findManifestsRunBlocker(screen);
  if (reason !== null) return reason;
  if (screen.upgrade.run.getState().kind === 'looking') {
    return 'still looking for an unfinished run of this cluster';
  }
  return findVerdictBlocker(now.plan.verdict);
}

/** Starts the run and shows it. Each node still needs its own confirmation. */
export function beginPower(screen: Screen): void {
  const now = powerNow(screen);
  if (!now) return;
  const problem = screen.sources.power.begin(now.request);
  if (problem !== null) {
    screen.showNote(`${actionKeyLabel('start-run', 'R')}: ${problem}`);
    return;
  }
  showRun(screen);
}

export function findOpenRunBlocker(screen: Screen): string | null {
  return isOwnRunInProgress(screen.upgrade.run.getState()) ? null : 'no run in progress';
}

export function showRun(screen: Screen): void {
  openWizard(screen);
  goToPage(screen, 'run');
}

function commandTexts(screen: Screen): readonly string[] {
  const nodes = powerNow(screen)?.plan.nodes ?? [];
  return nodes.flatMap(({ command }) => (command ? [screen.upgrade.shown(command)] : []));
}

export function findPowerCopyBlocker(screen: Screen): string | null {
  return commandTexts(screen).length === 0 ? 'no commands yet' : null;
}

export async function copyPower(screen: Screen): Promise<void> {
  const lines = commandTexts(screen).map((text) => `${text}\n`);
  screen.showNote(await screen.exporter.copy(lines.join('')));
}

/**
 * Returns the row key of the next check that blocks or warns, wrapping around, or null. If the cursor is not on a
 * check, blockers come first.
 */
function nextFinding(screen: Screen): string | null {
  const plan = powerNow(screen)?.plan;
  if (!plan || plan.verdict === 'nothing to do') return null;
  const checks = listUnfolded(plan.checks);
  const { cursor } = pageView(screen, 'power');
  const at = checks.findIndex(({ id }) => `check ${id}` === cursor);
  const others = [...checks.slice(at + 1), ...checks.slice(0, Math.max(0, at))];
  const blocking = at === -1 ? checks.find(({ status }) => status === 'blocked') : undefined;
  const found = blocking ?? others.find(({ status }) => status === 'blocked' || status === 'warning');
  return found ? `check ${found.id}` : null;
}

export function findPowerFindingBlocker(screen: Screen): string | null {
  return nextFinding(screen) === null ? 'no other blockers or warnings' : null;
}

export function goToPowerFinding(screen: Screen): void {
  changePage(screen, 'power', { cursor: nextFinding(screen), top: 0 });
}

/** Returns the upgrade that the config folder requires for the first node that needs one, or null. */
export function targetOfUpgrade(screen: Screen): UpgradeTarget | null {
  const { power } = screen.view.getState();
  if (power?.request.task.kind !== 'apply') return null;
  const { changes = {} } = screen.upgrade.survey.getState();
  const found = power.request.addresses.map((address) => {
    const status = changes[address];
    return status?.kind === 'ready' ? status.change.upgrade : status?.kind === 'left out' ? status.upgrade : undefined;
  });
  return found.find((target) => target !== undefined) ?? null;
}
