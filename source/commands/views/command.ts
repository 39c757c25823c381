import { appSortKeys } from '../../domain/apps/types.ts';
import { hasSecretKey } from '../../domain/recovery/secret-key.ts';
import type { AppListState } from '../../state/apps/app-list.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import type { AnyCommand, OptionValues } from '../command.ts';
import { defineCommand, overrideOption } from '../command.ts';
import type { EtcdSnapshotRequest } from '../recovery/snapshot.ts';
import { parseNodeArguments, splitCommaLists, usageError } from '../usage.ts';

export interface ReportRequest {
  /** Node names or addresses. An empty list means all nodes. */
  readonly nodes?: readonly string[];
  /** The only section to print. If it is missing, all sections are printed. */
  readonly part?: string;
  readonly snapshot?: EtcdSnapshotRequest;
  /** The path of the snapshot for `etcd restore`. */
  readonly restore?: string;
  /** The age key file for the snapshot to restore, if the snapshot is encrypted. */
  readonly ageIdentity?: string;
  /** The keys of the restore's blockers to override. */
  readonly overrides?: readonly string[];
  /** If true, the restore only prints its next step. */
  readonly isDryRun?: boolean;
  /** If true, the doctor also lists what it checked (`doctor --checks`). */
  readonly listsChecks?: boolean;
  /** `doctor --share` */
  readonly isShared?: boolean;
  readonly addedParts?: readonly string[] | undefined;
  readonly apps?: Pick<AppListState, 'sort' | 'names'>;
}

export type ReportName = 'doctor' | 'apps' | 'etcd' | 'drift';

/** Defines a command that prints a `CommandReport`. By default, it takes nodes as arguments. */
function defineReportCommand(
  report: Partial<AnyCommand> & { readonly name: ReportName; readonly summary: string },
): AnyCommand {
  return {
    group: 'cluster',
    text: '[NODE…]',
    options: {},
    read: (_values, words): ReportRequest => ({ nodes: parseNodeArguments(words) }),
    run: async (program, request, shutdown) =>
      (await import('./run.ts')).runReportCommand(report.name, program, request as ReportRequest, shutdown),
    ...report,
  };
}

const doctorOptions = {
  checks: { type: 'boolean', help: 'list what was checked' },
  share: { type: 'boolean', help: 'print a short report to paste into an issue, as Markdown' },
  add: {
    type: 'string',
    multiple: true,
    value: 'PART,…',
    help: 'with --share: add parts that it has left out, or all',
  },
} as const;

export const doctorCommand = defineReportCommand({
  name: 'doctor',
  summary: 'diagnose problems and suggest fixes',
  options: doctorOptions,
  read: (values, words): ReportRequest => ({
    nodes: parseNodeArguments(words),
    ...((values as OptionValues<typeof doctorOptions>).checks && { listsChecks: true }),
    ...((values as OptionValues<typeof doctorOptions>).share && { isShared: true }),
    addedParts: splitCommaLists((values as OptionValues<typeof doctorOptions>).add),
  }),
  details:
    'Lists the root cause first, and the failures it causes under it. Changes nothing.\nExit codes: 0 no problems; 1 problems found; 2 no node responds.\nSee also: talos-tui docs troubleshooting',
});

const appsOptions = {
  sort: {
    type: 'string',
    value: 'ORDER',
    choices: appSortKeys,
    help: 'trouble (default), cpu, memory, restarts or name',
  },
} as const;

export const appsCommand = defineReportCommand({
  name: 'apps',
  text: '[NAME…]',
  summary: 'list applications across nodes, the worst first',
  options: appsOptions,
  read(values, names): ReportRequest {
    const typed = (values as OptionValues<typeof appsOptions>).sort ?? 'trouble';
    const sort = appSortKeys.find((key) => key === typed.toLowerCase());
    if (!sort) throw usageError(`--sort takes one of: ${appSortKeys.join(', ')}`);
    return { apps: { sort, names } };
  },
  details:
    'NAME is any part of NAMESPACE/NAME. Needs os:admin, and changes nothing.\nExit codes: 0 none is in trouble; 1 some are, or a NAME matches none; 2 Kubernetes could not be read.',
});

export const servicesCommand = defineCommand({
  name: 'services',
  group: 'cluster',
  text: '[NODE…]',
  summary: 'list services and their health',
  options: {},
  read: (_values, words) => ({ nodes: parseNodeArguments(words) }),
  run: async (program, { nodes }, shutdown) => (await import('./services.ts')).printServices(program, nodes, shutdown),
});

export const driftCommand = defineReportCommand({
  name: 'drift',
  summary: 'compare nodes with your configuration files',
  details:
    'Changes nothing.\nExit codes: 0 all nodes are in sync; 1 a node differs; 2 something could not be compared.\nSee also: talos-tui docs machine-config',
});

const etcdSectionNames = ['members', 'status', 'alarms'] as const;

const snapshotOptions = {
  keep: {
    type: 'string',
    value: 'N',
    help: 'keep the latest N snapshots in the directory and delete older ones',
  },
  'age-recipient': {
    type: 'string',
    multiple: true,
    value: 'KEY',
    help: 'encrypt the snapshot for this age public key; repeatable',
  },
} as const;

const restoreOptions = {
  'age-identity': {
    type: 'string',
    value: 'FILE',
    help: 'the age key file that decrypts the snapshot',
  },
  'dry-run': { type: 'boolean', help: 'only show the next step' },
  override: overrideOption,
} as const;

const etcdOptions = { ...snapshotOptions, ...restoreOptions } as const;

function parseKeepOption(text: string | undefined): number | null {
  if (text === undefined) return null;
  if (/^[1-9]\d{0,3}$/.test(text)) return Number(text);
  throw usageError(`--keep takes a number from 1 to 9999, not ${JSON.stringify(sanitizeLine(text))}`);
}

/** The error messages do not quote the text, because it may be a secret key. */
function validateAgeRecipient(text: string): void {
  if (/^age-secret-key-/i.test(text)) {
    throw usageError('--age-recipient: this is a secret key; give its public key, which starts with age1');
  }
  if (text.startsWith('ssh-')) {
    throw usageError('--age-recipient does not support SSH keys', 'create an age key: age-keygen -o KEY-FILE');
  }
  if (!/^age1\w+$/.test(text)) throw usageError('--age-recipient takes a public key, which starts with age1');
}

/** This check comes first, because any later error would quote the key as a path or an invalid value. */
function rejectSecretKeyArgument(texts: readonly (string | undefined)[]): void {
  if (!texts.some((text) => hasSecretKey(text ?? ''))) return;
  throw usageError(
    'an argument is a secret key; --age-identity takes the path of the key file',
    'remove the key from your shell history',
  );
}

/** Rejects another subcommand's options. If they were ignored, `etcd snapshot --dry-run` would take a real snapshot. */
function rejectMisplacedOptions(part: string | undefined, values: object): void {
  for (const option of Object.keys(values).filter((name) => Object.hasOwn(etcdOptions, name))) {
    const own = Object.hasOwn(restoreOptions, option) ? 'restore' : 'snapshot';
    if (part !== own) throw usageError(`--${option} works only with etcd ${own}`);
  }
}

/** @throws AppError `configuration` for invalid usage */
export function parseEtcdRequest(
  words: readonly string[],
  values: OptionValues<typeof etcdOptions> = {},
): ReportRequest {
  const [part, path, ...more] = words;
  const { keep, 'age-recipient': recipients = [], 'age-identity': ageIdentity } = values;
  const { 'dry-run': isDryRun = false, override: overrides } = values;
  rejectSecretKeyArgument([...words, keep, ageIdentity]);
  rejectMisplacedOptions(part, values);
  if (part === 'snapshot') {
    if (!path) throw usageError('etcd snapshot needs a path to write to');
    if (more.length > 0) throw usageError('etcd snapshot takes one path');
    recipients.forEach(validateAgeRecipient);
    return { snapshot: { path, keep: parseKeepOption(keep), recipients } };
  }
  if (part === 'restore') {
    if (!path || more.length > 0) throw usageError('etcd restore needs one snapshot');
    return {
      restore: path,
      ...(isDryRun && { isDryRun }),
      ...(ageIdentity && { ageIdentity }),
      ...(overrides && { overrides }),
    };
  }
  if (part === undefined) return {};
  if (path === undefined && etcdSectionNames.some((name) => name === part)) return { part };
  throw usageError(`etcd does not take ${JSON.stringify(sanitizeLine(words.join(' ')))}`);
}

export const etcdCliCommand = defineReportCommand({
  name: 'etcd',
  text: `[${etcdSectionNames.join('|')}]`,
  choices: [...etcdSectionNames, 'snapshot', 'restore'],
  summary: 'show etcd members, status and alarms',
  subcommands: [
    {
      name: 'etcd snapshot',
      text: 'PATH',
      summary: 'back up etcd and verify the snapshot',
      details:
        'PATH is a file or a directory. In a directory, the snapshot is named after the date and the etcd revision.\n' +
        'A snapshot contains your Kubernetes Secrets, so store it safely.\nSee also: talos-tui docs backup',
      options: snapshotOptions,
    },
    {
      name: 'etcd restore',
      text: 'FILE',
      summary: 'restore the cluster from a snapshot',
      details:
        'Use this command only if etcd has lost quorum permanently. Everything written to etcd since the snapshot is lost.\n' +
        'It guides you through the restore and asks before each step. Without a terminal, it only shows the next step.\nSee also: talos-tui docs backup',
      options: restoreOptions,
    },
  ],
  options: etcdOptions,
  read: (values, words) => parseEtcdRequest(words, values as OptionValues<typeof etcdOptions>),
  async run(program, typed, shutdown) {
    const request = typed as ReportRequest;
    if (request.snapshot || request.restore !== undefined)
      return (await import('./run.ts')).runReportCommand('etcd', program, request, shutdown);
    return (await import('./etcd.ts')).printEtcd(program, request.part, shutdown);
  },
});
