import type { Binding, Screen } from '../core/screen.ts';
import type { Key } from '../input/keys.ts';
import { goToPage, openWizard } from '../pages/upgrade-view.ts';
import {
  beginPower,
  changeOption,
  copyPower,
  goToPowerFinding,
  openPower,
  refreshPower,
  showRun,
  targetOfUpgrade,
  whyNoPowerBegin,
  whyNoPowerChange,
  whyNoPowerCommands,
  whyNoPowerFinding,
  whyNoRun,
  whyNotOpen,
} from '../power/commands.ts';
import {
  openPowerOverride,
  takeBackPowerOverride,
  whyNoPowerOverride,
  whyNoPowerTakingBack,
} from '../power/override.ts';
import type { PowerKind } from '../power/tasks.ts';
import { chooseTarget } from '../upgrade/commands.ts';

/** The key only opens the plan page and changes nothing on the nodes. */
function opening(key: Key, kind: PowerKind, description: string): Binding {
  return {
    name: kind,
    keys: [key],
    focus: ['table'],
    footer: null,
    isOfRow: true,
    description,
    unavailable: (screen) => whyNotOpen(screen, kind),
    run: (screen) => openPower(screen, kind),
  };
}

export function whyNoUpgrade(screen: Screen): string | null {
  const reason = whyNoRun(screen);
  return reason === null || targetOfUpgrade(screen) ? null : reason;
}

/** Opens the run in progress or, if there is none, the wizard with the image that the config folder names. */
export function openNeededUpgrade(screen: Screen): void {
  if (whyNoRun(screen) === null) {
    showRun(screen);
    return;
  }
  const target = targetOfUpgrade(screen);
  if (!target) return;
  openWizard(screen);
  chooseTarget(screen, target);
  goToPage(screen, 'target');
}

export const powerBindings: readonly Binding[] = [
  opening('A', 'apply', 'apply your config files; shows the changes first'),
  opening('R', 'reboot', 'reboot; shows the checks first'),
  opening('X', 'shutdown', 'shut down; shows the checks first'),
  opening('Z', 'rollback', 'roll back Talos: boot the other installation; shows the checks first'),
  opening('W', 'reset', 'reset (wipe); shows what is wiped and the checks first'),
  {
    name: 'start-run',
    keys: ['R'],
    focus: ['power'],
    footer: 'start',
    description: 'start the run; asks before each node',
    urgent: (screen) => whyNoPowerBegin(screen) === null,
    unavailable: whyNoPowerBegin,
    run: beginPower,
  },
  {
    keys: [' ', 'enter', 'right'],
    focus: ['power'],
    footer: 'change',
    description: 'change the selected option',
    unavailable: whyNoPowerChange,
    run: (screen) => changeOption(screen, 1),
  },
  {
    keys: ['left'],
    focus: ['power'],
    footer: null,
    description: 'change it to the previous value',
    unavailable: whyNoPowerChange,
    run: (screen) => changeOption(screen, -1),
  },
  {
    name: 'upgrade',
    keys: ['u'],
    focus: ['action'],
    footer: 'open run',
    description: 'open the run in progress, which blocks everything else',
    urgent: (screen) => whyNoRun(screen) === null,
    unavailable: whyNoRun,
    run: showRun,
  },
  {
    name: 'upgrade',
    keys: ['u'],
    focus: ['power'],
    footer: 'upgrade',
    description: 'open the run in progress, or the upgrade to the image that the folder names',
    urgent: (screen) => whyNoUpgrade(screen) === null,
    unavailable: whyNoUpgrade,
    run: openNeededUpgrade,
  },
  {
    name: 'next-finding',
    keys: ['n'],
    focus: ['power'],
    footer: 'next finding',
    description: 'go to the next blocker or warning',
    unavailable: whyNoPowerFinding,
    run: goToPowerFinding,
  },
  {
    name: 'override',
    keys: ['o'],
    focus: ['power'],
    footer: 'override',
    description: 'override the selected check by typing a confirmation',
    unavailable: whyNoPowerOverride,
    run: openPowerOverride,
  },
  {
    name: 'undo-override',
    keys: ['O'],
    focus: ['power'],
    footer: 'undo',
    description: 'undo the override of the selected check',
    unavailable: whyNoPowerTakingBack,
    run: takeBackPowerOverride,
  },
  {
    name: 'copy',
    keys: ['y'],
    focus: ['power'],
    footer: 'copy',
    description: 'copy the commands',
    unavailable: whyNoPowerCommands,
    run: (screen) => void copyPower(screen),
  },
  {
    name: 'refresh',
    keys: ['r'],
    focus: ['power'],
    footer: 'refresh',
    description: 'refresh the checks',
    run: refreshPower,
  },
];
