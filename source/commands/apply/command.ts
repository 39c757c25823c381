import { imageTrial } from '../../domain/apply/change.ts';
import {
  type AnyCommand,
  defineCommand,
  overrideOption,
  type SharedValues,
  type Values,
} from '../command.ts';
import { needsTerminal, nodesOf, usage } from '../usage.ts';

const options = {
  trial: {
    type: 'string',
    value: 'DURATION',
    help: 'how long a new configuration is on trial, e.g. 90s or 5m; default: 2m; at least 5m if a static pod changes',
  },
  kubernetes: { type: 'boolean', help: 'apply Kubernetes versions, too, within the cluster’s minor' },
  remove: { type: 'boolean', help: 'remove what only the node has, except Kubernetes images' },
  override: overrideOption,
  'dry-run': { type: 'boolean', help: 'print what would change, and every command; change nothing' },
  plain: { type: 'boolean', help: 'has no effect: apply always prints lines' },
} as const;

/** What the server takes, in seconds. */
const trials = { shortest: 30, longest: 600, usual: 120 } as const;

function trialOf(text: string | undefined): number {
  if (text === undefined) return trials.usual;
  const [, count, unit] = /^(\d{1,4})(s|m)$/.exec(text) ?? [];
  const seconds = Number(count) * (unit === 'm' ? 60 : 1);
  if (seconds >= trials.shortest && seconds <= trials.longest) return seconds;
  throw usage('--trial takes 30s to 10m');
}

/** What was asked for. */
export interface ApplyRequest {
  /** Empty: all nodes. */
  readonly nodes: readonly string[];
  readonly trial: number;
  readonly kubernetes: boolean;
  readonly removes: boolean;
  readonly dryRun: boolean;
  /** The keys of the blockers to override. */
  readonly overrides?: readonly string[] | undefined;
  /** An upgrade of Kubernetes instead of what the folder says; `to` is null for the newest patch. */
  readonly upgrade?: { readonly to: string | null; readonly drain: boolean; readonly workersInRow: boolean };
}

function read(values: Values<typeof options> & SharedValues, words: readonly string[]): ApplyRequest {
  const { 'dry-run': dryRun = false, kubernetes = false, remove = false, trial } = values;
  if (values.json && !dryRun) throw usage('--json works only with --dry-run');
  return {
    nodes: nodesOf(words),
    trial: trialOf(trial),
    kubernetes,
    removes: remove,
    dryRun,
    overrides: values.override,
  };
}

async function run(...[program, request, shutdown]: Parameters<AnyCommand['run']>): Promise<void> {
  const wanted = request as ApplyRequest;
  if (wanted.dryRun) return (await import('./dry-run.ts')).planApply(program, wanted, shutdown);
  needsTerminal(
    `${wanted.upgrade ? 'upgrade-k8s' : 'apply'} needs a terminal; --dry-run prints the plan without one`,
  );
  return (await import('./run.ts')).runApply(program, wanted, shutdown);
}

export const apply = defineCommand({
  name: 'apply',
  group: 'cluster',
  words: '[NODE…]',
  summary: 'apply what your folder of machine configurations says, one node at a time',
  details:
    'Values that take effect at once are on trial first: they revert unless you keep them. Exit code of --dry-run: 0 ready, or nothing to apply; 1 blocked; 2 not all could be read (talos-tui docs machine-config).',
  options,
  refusesOnce: '--dry-run prints the plan',
  read,
  run,
});

const ofUpgrade = {
  to: {
    type: 'string',
    value: 'VERSION',
    help: 'e.g. v1.36.3, or 1.37 for its newest patch; default: the newest patch of the running minor',
  },
  drain: { type: 'boolean', help: 'evict the pods of each node before a new minor of its kubelet' },
  'workers-in-a-row': { type: 'boolean', help: 'confirm the first worker for all; stops if one fails' },
  override: overrideOption,
  'dry-run': options['dry-run'],
  plain: { type: 'boolean', help: 'has no effect: upgrade-k8s always prints lines' },
} as const;

export const upgradeKubernetes = defineCommand({
  name: 'upgrade-k8s',
  group: 'cluster',
  summary: 'upgrade Kubernetes, one image on one node at a time',
  details:
    'Each image must run well before the next one; otherwise its node returns to the old one by itself. Exit code of --dry-run: 0 ready, or nothing to upgrade; 1 blocked; 2 not all could be read (talos-tui docs upgrade).',
  options: ofUpgrade,
  refusesOnce: '--dry-run prints the plan',
  checksAllNodes: true,
  read(values, words): ApplyRequest {
    const {
      'dry-run': dryRun = false,
      to = null,
      drain = false,
      'workers-in-a-row': workersInRow = false,
    } = values;
    if (words.length > 0 || values.nodes) {
      throw usage(
        'upgrade-k8s takes no nodes: Kubernetes is upgraded as a whole',
        'give the version with --to',
      );
    }
    if (to !== null && !/^v?\d+\.\d+(\.\d+(-[\w.]+)?)?$/.test(to))
      throw usage('--to takes a version, e.g. v1.36.3');
    if (values.json && !dryRun) throw usage('--json works only with --dry-run');
    return {
      nodes: [],
      trial: imageTrial,
      kubernetes: true,
      removes: false,
      dryRun,
      overrides: values.override,
      upgrade: { to, drain, workersInRow },
    };
  },
  run,
});
