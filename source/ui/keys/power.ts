import type { PaletteEntryNames } from '../../views/view.ts';
import { getTargetAddresses } from '../actions/marks.ts';
import { bindKeys, type KeyBinding, type Screen } from '../core/screen.ts';
import type { KeyName } from '../input/keys.ts';
import { goToWizardPage, openWizard } from '../pages/upgrade-view.ts';
import {
  changePowerOption,
  copyPowerCommands,
  findFolderUpgradeTarget,
  findOpenRunBlocker,
  findPowerCopyBlocker,
  findPowerNextFindingBlocker,
  findPowerOptionBlocker,
  findPowerPageBlocker,
  findPowerStartBlocker,
  getSelectedOption,
  goToNextPowerFinding,
  openPowerPageFor,
  refreshPowerPlan,
  showPowerPart,
  showRunPage,
  startPowerRun,
} from '../power/commands.ts';
import { isPowerPlanShown, powerOverrides } from '../power/power-page.ts';
import { defaultTasksByKind, type PowerKind } from '../power/tasks.ts';
import { chooseTarget } from '../upgrade/commands.ts';

/** The key only opens the plan page and changes nothing on the nodes. */
function createOpenPageBinding(
  key: KeyName,
  kind: PowerKind,
  description: string,
  searchNames: PaletteEntryNames,
): KeyBinding {
  return {
    name: kind,
    keys: [key],
    focus: ['table'],
    footer: null,
    isRowAction: true,
    description,
    searchNames,
    unavailable: (screen) => findPowerPageBlocker(screen, kind),
    run: (screen) => openPowerPageFor(screen, defaultTasksByKind[kind], getTargetAddresses(screen)),
  };
}

export function findRunOrUpgradeBlocker(screen: Screen): string | null {
  const reason = findOpenRunBlocker(screen);
  return reason === null || findFolderUpgradeTarget(screen) ? null : reason;
}

/** Opens the run in progress or, if there is none, the wizard with the image that the config folder names. */
export function openRunOrFolderUpgrade(screen: Screen): void {
  if (findOpenRunBlocker(screen) === null) {
    showRunPage(screen);
    return;
  }
  const target = findFolderUpgradeTarget(screen);
  if (!target) return;
  openWizard(screen);
  chooseTarget(screen, target);
  goToWizardPage(screen, 'target');
}

const isOnPlanNode = (screen: Screen): boolean => isPowerPlanShown(screen) && !getSelectedOption(screen);

export const powerBindings = bindKeys('power', [
  createOpenPageBinding('A', 'apply', 'apply your config files; shows the changes first', ['apply', 'apply-config']),
  createOpenPageBinding('R', 'reboot', 'reboot; shows the checks first', ['reboot', 'powercycle', 'restart node']),
  createOpenPageBinding('X', 'shutdown', 'shut down; shows the checks first', ['shutdown', 'poweroff', 'halt']),
  createOpenPageBinding('Z', 'rollback', 'roll back Talos: boot the other installation; shows the checks first', [
    'rollback',
    'downgrade',
  ]),
  createOpenPageBinding('W', 'reset', 'reset (wipe); shows what is wiped and the checks first', ['reset', 'wipe']),
  {
    name: 'start-run',
    keys: ['R'],
    footer: 'start',
    footerNow: (screen) => (isPowerPlanShown(screen) ? null : 'start'),
    description: 'start the run; asks before each node',
    urgent: (screen) => findPowerStartBlocker(screen) === null,
    unavailable: findPowerStartBlocker,
    run: startPowerRun,
  },
  {
    keys: [' ', 'right'],
    footer: 'change',
    description: 'change the selected option',
    unavailable: findPowerOptionBlocker,
    run: (screen) => changePowerOption(screen, 1),
  },
  {
    keys: ['enter'],
    description: 'show the checks; on an option, change it',
    unavailable: (screen) => (isOnPlanNode(screen) ? null : findPowerOptionBlocker(screen)),
    run: (screen) => (isOnPlanNode(screen) ? showPowerPart(screen, 'checks') : changePowerOption(screen, 1)),
  },
  {
    keys: ['left'],
    description: 'change it to the previous value',
    unavailable: findPowerOptionBlocker,
    run: (screen) => changePowerOption(screen, -1),
  },
  {
    name: 'upgrade',
    keys: ['u'],
    focus: ['action'],
    footer: 'open run',
    description: 'open the run in progress, which blocks everything else',
    urgent: (screen) => findOpenRunBlocker(screen) === null,
    unavailable: findOpenRunBlocker,
    run: showRunPage,
  },
  {
    name: 'upgrade',
    keys: ['u'],
    footer: 'upgrade',
    description: 'open the run in progress, or the upgrade to the image that the folder names',
    urgent: (screen) => findRunOrUpgradeBlocker(screen) === null,
    unavailable: findRunOrUpgradeBlocker,
    run: openRunOrFolderUpgrade,
  },
  ...(['plan', 'checks', 'command'] as const).map(
    (part, index): KeyBinding => ({
      keys: [String(index + 2)],
      focus: ['power'],
      footer: null,
      description: `show the ${part}`,
      run: (screen) => showPowerPart(screen, part),
    }),
  ),
  {
    name: 'next-finding',
    keys: ['n'],
    footer: 'next finding',
    footerNow: (screen) => (isPowerPlanShown(screen) ? null : 'next finding'),
    description: 'go to the next blocker or warning',
    unavailable: findPowerNextFindingBlocker,
    run: goToNextPowerFinding,
  },
  {
    name: 'override',
    keys: ['o'],
    footer: 'override',
    description: 'override the selected check by typing a confirmation',
    ...powerOverrides.open,
  },
  {
    name: 'undo-override',
    keys: ['O'],
    footer: 'undo',
    description: 'undo the override of the selected check',
    ...powerOverrides.undo,
  },
  {
    name: 'copy',
    keys: ['y'],
    footer: 'copy',
    description: 'copy the commands',
    unavailable: findPowerCopyBlocker,
    run: (screen) => void copyPowerCommands(screen),
  },
  {
    name: 'refresh',
    keys: ['r'],
    footer: 'refresh',
    description: 'refresh the checks',
    run: refreshPowerPlan,
  },
]);
