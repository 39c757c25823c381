import { actionKeyLabel } from '../../domain/own-keys.ts';
import type { PowerCheck, PowerOverride } from '../../domain/power/types.ts';
import { pickNextBlockerPerNode } from '../../domain/preflight/finding.ts';
import type { Finding } from '../../domain/preflight/survey.ts';
import type { PageField } from '../core/page-states.ts';
import { nameOfCluster, type Screen } from '../core/screen.ts';
import { openPageField, pageView } from '../pages/commands.ts';
import type { ConfirmQuestion } from '../pages/confirm-field.ts';
import { powerNow } from './plan.ts';

/** The user must type this text to override a loss of etcd quorum. */
const breakQuorum = 'break quorum';

const overridableFindings = ({ findings }: PowerCheck): readonly Finding[] => pickNextBlockerPerNode(findings);

/** Returns the node's name, or its address if another node in the plan has the same name. */
function ownName(screen: Screen, address: string): string {
  const nodes = powerNow(screen)?.plan.nodes ?? [];
  const name = screen.nodeName(address);
  const others = nodes.filter((node) => node.address !== address);
  return others.some((node) => screen.nodeName(node.address) === name) ? address : name;
}

/** Returns the exact text that the user must type to override this finding. */
function getPowerOverrideWord(screen: Screen, check: PowerCheck, { address }: Finding): string {
  if (check.id === 'quorum') return breakQuorum;
  if (address !== null) return ownName(screen, address);
  return nameOfCluster(screen);
}

/** Returns null if the finding cannot be overridden or has been already. */
export function overrideHint(screen: Screen, check: PowerCheck, finding: Finding): string | null {
  if (!overridableFindings(check).includes(finding)) return null;
  return `to override it, press ${actionKeyLabel('override', 'o')} and type ${getPowerOverrideWord(screen, check, finding)}`;
}

export function listPowerOverrideWords(screen: Screen, check: PowerCheck): readonly string[] {
  return [...new Set(overridableFindings(check).map((one) => getPowerOverrideWord(screen, check, one)))];
}

function checkAtCursor(screen: Screen): PowerCheck | undefined {
  const { cursor } = pageView(screen, 'power');
  return powerNow(screen)?.plan.checks.find(({ id }) => `check ${id}` === cursor);
}

function setOverrides(screen: Screen, overrides: readonly PowerOverride[]): void {
  screen.view.setState(({ power }) => ({
    power: power && { ...power, request: { ...power.request, overrides } },
  }));
}

const chosen = (screen: Screen): readonly PowerOverride[] => screen.view.getState().power?.request.overrides ?? [];

export function findPowerOverrideBlocker(screen: Screen): string | null {
  const check = checkAtCursor(screen);
  if (!check) return `no check selected; press ${actionKeyLabel('next-finding', 'n')} for the next blocker or warning`;
  return overridableFindings(check).length > 0 ? null : 'this check cannot be overridden';
}

export function openPowerOverride(screen: Screen): void {
  openPageField(screen, 'power', 'override');
}

/** Asks for the words that override the next blockers of the selected check. */
export function getPowerOverridePrompt(screen: Screen): ConfirmQuestion | null {
  const check = checkAtCursor(screen);
  const word = check ? listPowerOverrideWords(screen, check) : [];
  return word.length === 0 ? null : { word, purpose: 'override it' };
}

/** Overrides the selected check's blockers whose confirmation word matches the typed text. */
export function overrideTyped(screen: Screen, { state }: PageField, check = checkAtCursor(screen)): void {
  if (!check) return;
  const matches = overridableFindings(check).filter((one) => getPowerOverrideWord(screen, check, one) === state.text);
  setOverrides(screen, [...chosen(screen), ...matches.map(({ address, key }) => ({ check: check.id, address, key }))]);
}

const listCheckOverrides = (screen: Screen, here: PowerCheck | undefined): readonly PowerOverride[] =>
  chosen(screen).filter(({ check }) => check === here?.id);

export function findPowerUndoBlocker(screen: Screen): string | null {
  return listCheckOverrides(screen, checkAtCursor(screen)).length > 0 ? null : 'no override to undo in this row';
}

export function takeBackPowerOverride(screen: Screen, check = checkAtCursor(screen)): void {
  const here = listCheckOverrides(screen, check);
  setOverrides(
    screen,
    chosen(screen).filter((one) => !here.includes(one)),
  );
}
