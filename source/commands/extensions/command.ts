import { splitSelection } from '../../domain/cluster/inventory/selection.ts';
import type { UpgradeRebootMode } from '../../domain/preflight/plan.ts';
import type { SchematicEdit } from '../../domain/talos/schematic-change.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { defineCommand, type OptionValues, type SharedValues } from '../command.ts';
import { parseRebootModeOption, rebootModeOption } from '../upgrade/reboot-mode.ts';
import { requireTerminal, splitCommaLists, usageError } from '../usage.ts';

const extensionsOptions = {
  'kernel-arg': {
    type: 'string',
    multiple: true,
    value: 'ARG',
    help: 'add or remove this kernel argument; repeatable',
  },
  to: {
    type: 'string',
    value: 'VERSION',
    help: 'also upgrade to this Talos version; default: the running one',
  },
  'reboot-mode': rebootModeOption,
  'dry-run': { type: 'boolean', help: 'only print the new schematics and the plan; sends no schematic' },
  plain: { type: 'boolean', help: 'has no effect: extensions always prints lines' },
} as const;

export interface ExtensionsRequest {
  readonly nodes: readonly string[];
  /** The search terms for the Image Factory's list, or null if this is not a search. */
  readonly search: readonly string[] | null;
  /** The changes to make, with names as the user typed them. If there are none, the command only lists or searches. */
  readonly edits: readonly SchematicEdit[];
  readonly to: string | null;
  readonly rebootMode?: UpgradeRebootMode | undefined;
  readonly dryRun: boolean;
}

const extensionsSubcommands = ['add', 'remove', 'search'];

function parseExtensionsRequest(
  values: OptionValues<typeof extensionsOptions> & SharedValues,
  [verb, ...names]: readonly string[],
): ExtensionsRequest {
  const { 'kernel-arg': kernelArguments = [], to = null, 'dry-run': dryRun = false } = values;
  const request = { nodes: splitSelection(values.nodes ?? []), search: null, edits: [], to, dryRun };
  if (verb !== undefined && !extensionsSubcommands.includes(verb)) {
    throw usageError(
      `extensions takes add, remove or search, not ${JSON.stringify(sanitizeLine(verb))}; give nodes with --nodes`,
    );
  }
  if (verb === undefined || verb === 'search') {
    const given = Object.keys(extensionsOptions).find((name) => name !== 'plain' && Object.hasOwn(values, name));
    if (given) throw usageError(`--${given} works only with extensions add and extensions remove`);
    return { ...request, search: verb ? names : null };
  }
  const isAdded = verb === 'add';
  const edits = [
    ...(splitCommaLists(names) ?? []).map((name) => ({ kind: 'extension' as const, name, isAdded })),
    ...kernelArguments.map((name) => ({ kind: 'argument' as const, name, isAdded })),
  ];
  if (edits.length === 0) throw usageError(`extensions ${verb} needs a name or --kernel-arg`);
  if (values.json && !dryRun) throw usageError('--json works only with --dry-run');
  return { ...request, edits, rebootMode: parseRebootModeOption(values['reboot-mode']) };
}

export const extensionsCommand = defineCommand({
  name: 'extensions',
  group: 'cluster',
  text: '[add|remove|search] [NAME…]',
  choices: extensionsSubcommands,
  summary: 'list, add or remove system extensions',
  details:
    'Without add or remove, it lists the extensions and kernel arguments of each node; search lists those of the Image Factory.\nA change is an upgrade to a new image: each node reboots after you confirm it. Use --nodes to change only some nodes.\nSee also: talos-tui docs extensions',
  options: extensionsOptions,
  checksAllNodes: true,
  read: parseExtensionsRequest,
  async run(program, request, shutdown) {
    if (request.edits.length === 0) return (await import('./list.ts')).printExtensions(program, request, shutdown);
    if (!request.dryRun) requireTerminal('changing extensions needs a terminal; --dry-run prints the plan without one');
    return (await import('./change.ts')).changeExtensions(program, request, shutdown);
  },
});
