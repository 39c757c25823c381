import { keyLabel } from '../../domain/custom-keys.ts';
import type { PowerCheck, PowerOverride } from '../../domain/power/types.ts';
import { pickNextBlockerPerNode } from '../../domain/preflight/finding.ts';
import type { Finding } from '../../domain/preflight/survey.ts';
import type { PageField } from '../core/page-states.ts';
import { getClusterDisplayName, type Screen } from '../core/screen.ts';
import { getPageViewState, openPageField } from '../pages/commands.ts';
import type { ConfirmPrompt } from '../pages/confirm-field.ts';
import { getPowerPageData } from './plan.ts';

/** The user must type this text to override a loss of etcd quorum. */
const quorumOverrideText = 'break quorum';

const listOverridableFindings = ({ findings }: PowerCheck): readonly Finding[] => pickNextBlockerPerNode(findings);

/** Returns the node's name, or its address if another node in the plan has the same name. */
function getUniqueNodeName(screen: Screen, address: string): string {
  const nodes = getPowerPageData(screen)?.plan.nodes ?? [];
  const name = screen.nodeName(address);
  const others = nodes.filter((node) => node.address !== address);
  return others.some((node) => screen.nodeName(node.address) === name) ? address : name;
}

/** Returns the exact text that the user must type to override this finding. */
function getPowerOverrideWord(screen: Screen, check: PowerCheck, { address }: Finding): string {
  if (check.id === 'quorum') return quorumOverrideText;
  if (address !== null) return getUniqueNodeName(screen, address);
  return getClusterDisplayName(screen);
}

/** Returns null if the finding cannot be overridden or is already overridden. */
export function formatOverrideHint(screen: Screen, check: PowerCheck, finding: Finding): string | null {
  if (!listOverridableFindings(check).includes(finding)) return null;
  return `to override it, press ${keyLabel('override', 'o')} and type ${getPowerOverrideWord(screen, check, finding)}`;
}

export function listOverrideWords(screen: Screen, check: PowerCheck): readonly string[] {
  return [...new Set(listOverridableFindings(check).map((one) => getPowerOverrideWord(screen, check, one)))];
}

function getSelectedCheck(screen: Screen): PowerCheck | undefined {
  const { cursor } = getPageViewState(screen, 'power');
  return getPowerPageData(screen)?.plan.checks.find(({ id }) => `check ${id}` === cursor);
}

function setOverrides(screen: Screen, overrides: readonly PowerOverride[]): void {
  screen.view.setState(({ power }) => ({
    power: power && { ...power, request: { ...power.request, overrides } },
  }));
}

const getOverrides = (screen: Screen): readonly PowerOverride[] =>
  screen.view.getState().power?.request.overrides ?? [];

export function findPowerOverrideBlocker(screen: Screen): string | null {
  const check = getSelectedCheck(screen);
  if (!check) return `no check selected; press ${keyLabel('next-finding', 'n')} for the next blocker or warning`;
  return listOverridableFindings(check).length > 0 ? null : 'this check cannot be overridden';
}

export function openPowerOverrideField(screen: Screen): void {
  openPageField(screen, 'power', 'override');
}

/** Returns the prompt for the words that override the selected check's next blockers, or null if there are none. */
export function getOverridePrompt(screen: Screen): ConfirmPrompt | null {
  const check = getSelectedCheck(screen);
  const word = check ? listOverrideWords(screen, check) : [];
  return word.length === 0 ? null : { word, purpose: 'override it' };
}

/** Overrides the selected check's blockers whose confirmation word matches the typed text. */
export function applyTypedOverride(screen: Screen, { state }: PageField, check = getSelectedCheck(screen)): void {
  if (!check) return;
  const matches = listOverridableFindings(check).filter(
    (one) => getPowerOverrideWord(screen, check, one) === state.text,
  );
  setOverrides(screen, [
    ...getOverrides(screen),
    ...matches.map(({ address, key }) => ({ check: check.id, address, key })),
  ]);
}

const listCheckOverrides = (screen: Screen, here: PowerCheck | undefined): readonly PowerOverride[] =>
  getOverrides(screen).filter(({ check }) => check === here?.id);

export function findPowerUndoBlocker(screen: Screen): string | null {
  return listCheckOverrides(screen, getSelectedCheck(screen)).length > 0 ? null : 'no override to undo in this row';
}

export function undoPowerOverride(screen: Screen, check = getSelectedCheck(screen)): void {
  const here = listCheckOverrides(screen, check);
  setOverrides(
    screen,
    getOverrides(screen).filter((one) => !here.includes(one)),
  );
}
