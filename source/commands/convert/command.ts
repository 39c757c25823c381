import { findSimilarName } from '../../config/names.ts';
import { defineCommand, type OptionValues, type SharedValues } from '../command.ts';

import { hasTerminal, parseNodeArguments, rejectExtraArguments, splitCommaLists, usageError } from '../usage.ts';

/** A copy of the names in source/domain/convert/rules.ts, which must not load at start-up. A test keeps them equal. */
export const subsystemNames = [
  'hostname',
  'resolver',
  'host-dns',
  'hosts',
  'kubespan',
  'time',
  'interfaces',
  'sysctls',
  'sysfs',
  'kernel-modules',
  'udev',
  'environment',
  'runtime-spec',
  'files',
  'registries',
  'disk-encryption',
  'install',
  'image-cache',
  'node',
  'kubelet',
  'static-pods',
  'kubeprism',
  'discovery-identity',
  'discovery',
  'cluster',
  'cluster-network',
  'kubernetes-ca',
  'service-account',
  'aggregator-ca',
  'api-server',
  'controller-manager',
  'scheduler',
  'kube-proxy',
  'core-dns',
  'secrets-encryption',
  'manifests',
  'talos-api-access',
] as const;

const convertOptions = {
  only: {
    type: 'string',
    multiple: true,
    value: 'NAME,…',
    choices: subsystemNames,
    help: 'convert only these parts, e.g. hostname,kubelet',
  },
  offline: {
    type: 'string',
    value: 'VERSION',
    help: 'do not contact the nodes; assume that they run this Talos version, e.g. 1.14',
  },
  'dry-run': { type: 'boolean', help: 'only print the changes' },
  verify: {
    type: 'boolean',
    help: 'check that the converted configuration behaves the same after a reboot',
  },
} as const;

export interface ConvertRequest {
  /** The subsystems to convert, or null for all of them. */
  readonly only: readonly string[] | null;
  /** The Talos version to assume for all machines. If it is null, the version is read from each machine. */
  readonly talosVersion: string | null;
  readonly dryRun: boolean;
  /** For `--verify`, the nodes to compare with their pre-conversion state (empty for all). Null without `--verify`. */
  readonly verify: readonly string[] | null;
}

function parseConvertRequest(
  values: OptionValues<typeof convertOptions> & SharedValues,
  words: readonly string[],
): ConvertRequest {
  const { offline: talos, 'dry-run': dryRun = false } = values;
  if (values.verify) {
    if (dryRun || values.only || talos !== undefined || values.json)
      throw usageError('--verify takes only names of nodes');
    return { only: null, talosVersion: null, dryRun, verify: parseNodeArguments(words) };
  }
  rejectExtraArguments('convert', words, ': it converts the whole folder');
  if (values.json && !dryRun) throw usageError('--json works only with --dry-run');
  const only = splitCommaLists(values.only) ?? null;
  const unknown = only?.find((name) => !subsystemNames.some((candidate) => candidate === name));
  if (unknown !== undefined) {
    const suggestion = findSimilarName(unknown, subsystemNames);
    throw usageError(
      suggestion === null
        ? `--only takes ${subsystemNames.join(', ')}`
        : `--only: no such part; did you mean ${suggestion}?`,
    );
  }
  const version = /^v?(1\.\d{1,2})(\.\d+\S*)?$/.exec(talos ?? '');
  if (talos !== undefined && !version) throw usageError('--offline takes a version, e.g. 1.14');
  return { only, talosVersion: version && `v${version[1]}${version[2] ?? '.0'}`, dryRun, verify: null };
}

export const convertCommand = defineCommand({
  name: 'convert',
  group: 'cluster',
  text: '[--verify [NODE…]]',
  summary: 'convert your configuration files to the Talos 1.14 format',
  details:
    'Shows which settings move to the new documents, and asks before it writes any file. No node is changed.\nExit codes with --dry-run: 0 nothing to convert; 1 something can be converted; 2 something could not be read.\nSee also: talos-tui docs machine-config',
  options: convertOptions,
  refusesOnce: '--dry-run prints the plan',
  read: parseConvertRequest,
  async run(program, request, shutdown) {
    if (!request.dryRun && request.verify === null && !hasTerminal())
      throw usageError('convert needs a terminal; --dry-run prints the plan without one');
    return (await import('./run.ts')).runConvert(program, request, shutdown);
  },
});
