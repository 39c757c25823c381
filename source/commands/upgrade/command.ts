import { splitSelection } from '../../domain/cluster/inventory/selection.ts';
import type { UpgradeOrder } from '../../domain/preflight/plan.ts';
import type { UpgradeArgs } from '../../program/program-options.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { defineCommand, type OptionValues, type SharedValues } from '../command.ts';
import { rejectExtraArguments, requireCursorControl, requireTerminal, usageError } from '../usage.ts';
import { parseRebootModeOption, rebootModeOption } from './reboot-mode.ts';

const upgradeOrders: readonly UpgradeOrder[] = ['controlplanes-first', 'workers-first'];

const upgradeOptions = {
  to: {
    type: 'string',
    value: 'VERSION',
    help: 'the target version, e.g. v1.13.9, or 1.13 for its latest patch; default: upgrade.to in config.json',
  },
  image: { type: 'string', value: 'IMAGE', help: 'use this installer image on every node' },
  'leave-out': {
    type: 'string',
    multiple: true,
    value: 'NODE,…',
    help: 'exclude these nodes, chosen as with --nodes; repeatable',
  },
  canary: { type: 'string', value: 'NODE', help: 'upgrade this node first' },
  order: {
    type: 'string',
    value: 'ORDER',
    choices: upgradeOrders,
    help: 'controlplanes-first (default) or workers-first',
  },
  'reboot-mode': rebootModeOption,
  'dry-run': { type: 'boolean', help: 'only print the plan and its commands' },
  plain: {
    type: 'boolean',
    help: 'use plain text and typed answers, for screen readers and serial consoles',
  },
} as const;

function parseOrderOption(text: string | undefined): UpgradeOrder | null {
  if (text === undefined) return null;
  const known = upgradeOrders.find((order) => order === text);
  if (known) return known;
  throw usageError(`unknown order ${JSON.stringify(sanitizeLine(text))}; use ${upgradeOrders.join(' or ')}`);
}

interface UpgradeRequest extends UpgradeArgs {
  readonly dryRun: boolean;
  readonly plain: boolean;
}

function parseUpgradeRequest(
  values: OptionValues<typeof upgradeOptions> & SharedValues,
  words: readonly string[],
): UpgradeRequest {
  const { 'dry-run': dryRun = false, plain = false } = values;
  rejectExtraArguments('upgrade', words, '; give the version with --to, nodes with --nodes');
  if (plain && dryRun) throw usageError('--plain does not work with --dry-run, which always prints lines');
  if (values.json && !dryRun) throw usageError('--json works only with --dry-run');
  return {
    to: values.to ?? null,
    image: values.image ?? null,
    nodes: splitSelection(values.nodes ?? []),
    leaveOut: splitSelection(values['leave-out'] ?? []),
    canary: values.canary ?? null,
    order: parseOrderOption(values.order),
    rebootMode: parseRebootModeOption(values['reboot-mode']),
    dryRun,
    plain,
  };
}

export const upgradeCliCommand = defineCommand({
  name: 'upgrade',
  group: 'cluster',
  summary: 'check, plan and run a Talos upgrade',
  details:
    'Use --nodes to upgrade only some nodes; the checks still cover the whole cluster.\nSee also: talos-tui docs upgrade',
  options: upgradeOptions,
  refusesOnce: '--dry-run prints the plan',
  checksAllNodes: true,
  read: parseUpgradeRequest,
  draws: ({ dryRun, plain }) => !dryRun && !plain,
  async run(program, request, shutdown) {
    if (request.dryRun) return (await import('./run.ts')).runUpgradeDryRun(program, request, shutdown);
    requireTerminal('upgrade needs a terminal; --dry-run prints the plan without one');
    if (request.plain) return (await import('./plain/run.ts')).runPlainUpgrade(program, request, shutdown);
    requireCursorControl('this terminal cannot move its cursor; use upgrade --plain');
    return (await import('../view/open.ts')).openLiveView(program, { upgrade: request }, shutdown);
  },
});
