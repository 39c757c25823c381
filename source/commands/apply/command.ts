import { imageTrialSeconds } from '../../domain/apply/change.ts';
import { type AnyCommand, defineCommand, type OptionValues, overrideOption, type SharedValues } from '../command.ts';
import { parseNodeArguments, requireTerminal, usageError } from '../usage.ts';

const applyOptions = {
  trial: {
    type: 'string',
    value: 'DURATION',
    help: 'how long you have to confirm a change before Talos reverts it, e.g. 90s; default: 2m, and at least 5m if a static pod changes',
  },
  kubernetes: { type: 'boolean', help: 'also apply Kubernetes versions, within the current minor version' },
  remove: { type: 'boolean', help: 'remove settings that are not in your files, except Kubernetes images' },
  override: overrideOption,
  'dry-run': { type: 'boolean', help: 'only print the changes and commands' },
  plain: { type: 'boolean', help: 'has no effect: apply always prints lines' },
} as const;

/** The limits and default of `--trial`: how long the user has to confirm a change before Talos reverts it. */
const trialLimitsSeconds = { shortest: 30, longest: 600, usual: 120 } as const;

function parseTrialSeconds(text: string | undefined): number {
  if (text === undefined) return trialLimitsSeconds.usual;
  const [, count, unit] = /^(\d{1,4})(s|m)$/.exec(text) ?? [];
  const seconds = Number(count) * (unit === 'm' ? 60 : 1);
  if (seconds >= trialLimitsSeconds.shortest && seconds <= trialLimitsSeconds.longest) return seconds;
  throw usageError('--trial takes 30s to 10m');
}

export interface ApplyRequest {
  /** An empty list means all nodes. */
  readonly nodes: readonly string[];
  readonly trial: number;
  readonly kubernetes: boolean;
  readonly removes: boolean;
  readonly dryRun: boolean;
  readonly overrides?: readonly string[] | undefined;
  /** If set, Kubernetes is upgraded instead of applying the folder. `to` is null for the latest patch. */
  readonly upgrade?: { readonly to: string | null; readonly drain: boolean; readonly workersInRow: boolean };
}

function parseApplyRequest(
  values: OptionValues<typeof applyOptions> & SharedValues,
  words: readonly string[],
): ApplyRequest {
  const { 'dry-run': dryRun = false, kubernetes = false, remove = false, trial } = values;
  if (values.json && !dryRun) throw usageError('--json works only with --dry-run');
  return {
    nodes: parseNodeArguments([...words, ...(values.nodes ?? [])]),
    trial: parseTrialSeconds(trial),
    kubernetes,
    removes: remove,
    dryRun,
    overrides: values.override,
  };
}

async function runApplyCommand(...[program, request, shutdown]: Parameters<AnyCommand['run']>): Promise<void> {
  const applyRequest = request as ApplyRequest;
  if (applyRequest.dryRun) return (await import('./dry-run.ts')).runApplyDryRun(program, applyRequest, shutdown);
  requireTerminal(
    `${applyRequest.upgrade ? 'upgrade-k8s' : 'apply'} needs a terminal; --dry-run prints the plan without one`,
  );
  return (await import('./run.ts')).runApply(program, applyRequest, shutdown);
}

export const applyCliCommand = defineCommand({
  name: 'apply',
  group: 'cluster',
  text: '[NODE…]',
  summary: 'apply your configuration files, one node at a time',
  details:
    'Changes that take effect immediately are tried first: Talos reverts them unless you confirm.\nExit codes with --dry-run: 0 ready or nothing to apply; 1 blocked; 2 something could not be read.\nSee also: talos-tui docs machine-config',
  options: applyOptions,
  refusesOnce: '--dry-run prints the plan',
  checksAllNodes: true,
  read: parseApplyRequest,
  run: runApplyCommand,
});

const kubernetesUpgradeOptions = {
  to: {
    type: 'string',
    value: 'VERSION',
    help: 'the target version, e.g. v1.36.3, or 1.37 for its latest patch; default: the latest patch of the current minor version',
  },
  drain: { type: 'boolean', help: 'drain each node before its kubelet moves to a new minor version' },
  'workers-in-a-row': { type: 'boolean', help: 'confirm once for all workers; stop if one fails' },
  override: overrideOption,
  'dry-run': applyOptions['dry-run'],
  plain: { type: 'boolean', help: 'has no effect: upgrade-k8s always prints lines' },
} as const;

export const upgradeKubernetesCommand = defineCommand({
  name: 'upgrade-k8s',
  group: 'cluster',
  summary: 'upgrade Kubernetes, one component at a time',
  details:
    'Each component must be healthy before the next one is upgraded. If a new image is unhealthy, Talos rolls it back automatically.\nExit codes with --dry-run: 0 ready or nothing to upgrade; 1 blocked; 2 something could not be read.\nSee also: talos-tui docs kubernetes',
  options: kubernetesUpgradeOptions,
  refusesOnce: '--dry-run prints the plan',
  checksAllNodes: true,
  read(values, words): ApplyRequest {
    const { 'dry-run': dryRun = false, to = null, drain = false, 'workers-in-a-row': workersInRow = false } = values;
    if (words.length > 0 || values.nodes) {
      throw usageError('upgrade-k8s takes no nodes: Kubernetes is upgraded as a whole', 'give the version with --to');
    }
    if (to !== null && !/^v?\d+\.\d+(\.\d+(-[\w.]+)?)?$/.test(to))
      throw usageError('--to takes a version, e.g. v1.36.3');
    if (values.json && !dryRun) throw usageError('--json works only with --dry-run');
    return {
      nodes: [],
      trial: imageTrialSeconds,
      kubernetes: true,
      removes: false,
      dryRun,
      overrides: values.override,
      upgrade: { to, drain, workersInRow },
    };
  },
  run: runApplyCommand,
});
