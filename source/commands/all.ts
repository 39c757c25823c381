import { nodeChangeCommands } from './actions/command.ts';
import { applyCliCommand, upgradeKubernetesCommand } from './apply/command.ts';
import { type ParsedArguments, parseArguments } from './arguments.ts';
import type { AnyCommand } from './command.ts';
import { completionCommand } from './completion/command.ts';
import { convertCommand } from './convert/command.ts';
import { deployCliCommand } from './deploy/command.ts';
import { docsCommand } from './docs/command.ts';
import { extensionsCommand } from './extensions/command.ts';
import { healthCliCommand } from './health/command.ts';
import { kubeconfigCliCommand } from './kubeconfig/command.ts';
import { logsCommand } from './logs/command.ts';
import { nodesCommand } from './nodes/command.ts';
import { replaceCommand } from './recovery/command.ts';
import { supportCliCommand } from './support/command.ts';
import { tabCommandList } from './tabs/command.ts';
import { talosconfigCliCommand } from './talosconfig/command.ts';
import { timelineCommand } from './timeline/command.ts';
import { trustCliCommand } from './trust/command.ts';
import { upgradeCliCommand } from './upgrade/command.ts';
import { appsCommand, doctorCommand, driftCommand, etcdCliCommand, servicesCommand } from './views/command.ts';

/** The commands appear in the help in this order. */
export const allCommands: readonly AnyCommand[] = [
  nodesCommand,
  doctorCommand,
  healthCliCommand,
  timelineCommand,
  servicesCommand,
  appsCommand,
  driftCommand,
  applyCliCommand,
  convertCommand,
  etcdCliCommand,
  logsCommand,
  upgradeCliCommand,
  upgradeKubernetesCommand,
  extensionsCommand,
  kubeconfigCliCommand,
  supportCliCommand,
  ...nodeChangeCommands,
  replaceCommand,
  ...tabCommandList,
  deployCliCommand,
  talosconfigCliCommand,
  trustCliCommand,
  completionCommand,
  docsCommand,
];

/** @throws AppError `configuration` for invalid usage (exit code 64) */
export const readArguments = (typed: readonly string[]): ParsedArguments => parseArguments(typed, allCommands);
