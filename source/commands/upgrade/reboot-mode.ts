import type { UpgradeRebootMode } from '../../domain/preflight/plan.ts';
import { parseOptionChoice } from '../usage.ts';

const upgradeRebootModes: readonly UpgradeRebootMode[] = ['default', 'powercycle'];

export const rebootModeOption = {
  type: 'string',
  value: 'MODE',
  choices: upgradeRebootModes,
  help: 'default (kexec) or powercycle (through the firmware)',
} as const;

export const parseRebootModeOption = (text: string | undefined): UpgradeRebootMode | undefined =>
  parseOptionChoice('reboot-mode', text, upgradeRebootModes) ?? undefined;
