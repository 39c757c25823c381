import path from 'node:path';
import process from 'node:process';
import { parse, stringify } from 'yaml';
import type { CallerFileSystem } from '../call.ts';
import type { TalosctlVersion } from '../cluster/scenario.ts';
import { formatMultiError } from '../output/go-format.ts';
import {
  applyStrategicMerge,
  type DocumentError,
  getDocumentKind,
  isYamlMapping,
  parseTalosDocuments,
  stringifyTalosDocuments,
  validateTalosDocuments,
  type YamlMapping,
} from './documents.ts';
import {
  extractSecretsBundle,
  findMissingSecret,
  type GenConfigOptions,
  type GeneratedRole,
  generateFakeSecrets,
  generateFakeTalosconfig,
  generateMachineDocuments,
} from './machine.ts';
import { type OfflineCommandOptions, parseOfflineOptions } from './options.ts';

/** These commands work only on files and contact no node. */
export interface OfflineCommandContext {
  readonly files: CallerFileSystem;
  readonly stdout: (text: string) => void;
  readonly stderr: (text: string) => void;
  readonly talosctlVersion: TalosctlVersion;
}

/** Runs `gen secrets`, `gen config`, `machineconfig patch` or `validate`, and returns the exit code. */
export function runOfflineCommand(argv: readonly string[], context: OfflineCommandContext): number {
  const [name = '', ...rest] = argv;
  const hasSubcommand = name !== 'validate';
  const command = hasSubcommand ? `${name} ${rest[0]}` : name;
  const run = Object.hasOwn(offlineCommandHandlers, command) ? offlineCommandHandlers[command] : undefined;
  const problem = run
    ? run(hasSubcommand ? rest.slice(1) : rest, context)
    : `unknown command ${JSON.stringify(rest[0] ?? '')} for "talosctl ${name}"`;
  if (problem !== null) context.stderr(`${problem}\n`);
  return problem === null ? 0 : 1;
}

/** Returns an error message, or null on success. */
type OfflineCommandHandler = (argv: readonly string[], context: OfflineCommandContext) => string | null;

const offlineCommandHandlers: Readonly<Record<string, OfflineCommandHandler>> = {
  'gen secrets': simulateGenSecrets,
  'gen config': simulateGenConfig,
  'machineconfig patch': simulateConfigPatch,
  'mc patch': simulateConfigPatch,
  validate: simulateValidate,
};

const forceSwitch = { '--force': '-f' } as const;

/** Returns an error if the file exists and `--force` was not given. */
function writeNewFile(
  { files }: OfflineCommandContext,
  file: string,
  text: string,
  mode: number,
  options: OfflineCommandOptions,
): string | null {
  if (files.has(file) && !options.has('--force')) {
    return `file ${JSON.stringify(file)} already exists, use --force to overwrite`;
  }
  files.makeFolder(path.dirname(file));
  files.write(file, text, mode);
  return null;
}

const toYaml = (value: YamlMapping): string => stringify(value, { indent: 4, lineWidth: 0 });

function simulateGenSecrets(argv: readonly string[], context: OfflineCommandContext): string | null {
  const valueFlags = { '--output-file': '-o', '--talos-version': null, '--from-controlplane-config': null };
  const options = parseOfflineOptions(argv, valueFlags, forceSwitch);
  if ('problem' in options) return options.problem;
  const given = options.last('--from-controlplane-config');
  const documents = given === null ? [] : readConfigDocuments(given, context);
  if ('problem' in documents) return documents.problem;
  const main = documents.find((document) => getDocumentKind(document) === '');
  const file = options.last('--output-file') ?? 'secrets.yaml';
  const text = toYaml(main ? extractSecretsBundle(main) : generateFakeSecrets());
  if (file !== '-') return writeNewFile(context, file, text, 0o600, options);
  context.stdout(text);
  return null;
}

const genConfigValueFlags = {
  '--with-secrets': null,
  '--install-disk': null,
  '--install-image': null,
  '--additional-sans': null,
  '--dns-domain': null,
  '--talos-version': null,
  '--kubernetes-version': null,
  '--config-patch': null,
  '--config-patch-control-plane': null,
  '--config-patch-worker': null,
  '--output-types': '-t',
  '--output': '-o',
} as const;

const genConfigSwitches = {
  ...forceSwitch,
  '--with-docs': null,
  '--with-examples': null,
  '--with-cluster-discovery': null,
} as const;

const outputTypes = ['controlplane', 'worker', 'talosconfig'] as const;

function simulateGenConfig(argv: readonly string[], context: OfflineCommandContext): string | null {
  const options = parseOfflineOptions(argv, genConfigValueFlags, genConfigSwitches);
  if ('problem' in options) return options.problem;
  const [clusterName, endpoint, ...more] = options.args;
  if (clusterName === undefined || endpoint === undefined || more.length > 0) {
    return `accepts 2 arg(s), received ${options.args.length}`;
  }
  const endpointError = findEndpointError(endpoint);
  if (endpointError !== null) return endpointError;
  const types = options.all('--output-types').flatMap((list) => list.split(','));
  const invalidTypes = types.filter((type) => !(outputTypes as readonly string[]).includes(type));
  if (invalidTypes.length > 0) {
    return formatMultiError(invalidTypes.map((type) => `invalid output type: ${JSON.stringify(type)}`));
  }
  const secrets = loadOrCreateSecrets(options, context);
  if ('problem' in secrets) return String(secrets.problem);
  context.stderr('generating PKI and tokens\n');
  const request = toGenConfigOptions({ clusterName, endpoint, secrets }, options, context);
  return writeGeneratedFiles(types.length > 0 ? types : outputTypes, request, options, context);
}

function findEndpointError(endpoint: string): string | null {
  if (endpoint.startsWith('https://')) return null;
  const rest = endpoint.replace(/^[a-z]+:\/\//, '');
  const hasPort = /:\d+$/.test(rest);
  const attempt = `\ntry: "https://${rest}${hasPort ? '' : ':6443'}"`;
  if (rest !== endpoint) return `the control plane endpoint URL should have scheme https://${attempt}`;
  const missing = hasPort ? 'scheme' : 'scheme and port';
  return `no ${missing} specified for the cluster endpoint URL${attempt}`;
}

function loadOrCreateSecrets(
  options: OfflineCommandOptions,
  { files }: OfflineCommandContext,
): YamlMapping | DocumentError {
  const file = options.last('--with-secrets');
  if (file === null) return generateFakeSecrets();
  const text = files.read(file);
  if (text === null) {
    return { problem: `failed to load secrets bundle: open ${file}: no such file or directory` };
  }
  const bundle: unknown = parse(text);
  const missing = isYamlMapping(bundle) ? findMissingSecret(bundle) : 'cluster';
  if (!isYamlMapping(bundle) || missing !== null) {
    return { problem: `failed to validate secrets bundle: ${missing} is required` };
  }
  return bundle;
}

function toGenConfigOptions(
  named: Pick<GenConfigOptions, 'clusterName' | 'endpoint' | 'secrets'>,
  options: OfflineCommandOptions,
  { talosctlVersion }: OfflineCommandContext,
): GenConfigOptions {
  return {
    ...named,
    installDisk: options.last('--install-disk') ?? '/dev/sda',
    installImage: options.last('--install-image') ?? `ghcr.io/siderolabs/installer:v${talosctlVersion}`,
    kubernetesVersion: (options.last('--kubernetes-version') ?? '1.36.1').replace(/^v/, ''),
    dnsDomain: options.last('--dns-domain') ?? 'cluster.local',
    additionalNames: options.all('--additional-sans').flatMap((list) => list.split(',')),
    discovery: options.last('--with-cluster-discovery') !== 'false',
    contract: Number(/^v?1\.(\d+)/.exec(options.last('--talos-version') ?? '')?.[1] ?? 13),
  };
}

function writeGeneratedFiles(
  types: readonly string[],
  request: GenConfigOptions,
  options: OfflineCommandOptions,
  context: OfflineCommandContext,
): string | null {
  const output = options.last('--output');
  if (output === '-' && types.length > 1) return "can't use multiple output types with stdout";
  const texts = new Map<string, string>();
  for (const type of outputTypes.filter((candidate) => types.includes(candidate))) {
    const text =
      type === 'talosconfig'
        ? toYaml(generateFakeTalosconfig(request))
        : renderMachineConfig(request, type, options, context);
    if (typeof text !== 'string') return text.problem;
    const name = type === 'talosconfig' ? type : `${type}.yaml`;
    const isFile = output !== null && types.length === 1;
    texts.set(isFile ? output : path.join(output ?? process.cwd(), name), text);
  }
  return runUntilFirstError([...texts], ([file, text]) => writeGeneratedFile(file, text, options, context));
}

function runUntilFirstError<T>(all: readonly T[], work: (item: T) => string | null): string | null {
  for (const item of all) {
    const problem = work(item);
    if (problem !== null) return problem;
  }
  return null;
}

/** As with the real talosctl, the file is world-readable even though it contains keys. */
function writeGeneratedFile(
  file: string,
  text: string,
  options: OfflineCommandOptions,
  context: OfflineCommandContext,
): string | null {
  if (file === '-') {
    context.stdout(text);
    return null;
  }
  const problem = writeNewFile(context, file, text, 0o644, options);
  if (problem === null) context.stderr(`Created ${file}\n`);
  return problem;
}

function renderMachineConfig(
  request: GenConfigOptions,
  role: GeneratedRole,
  options: OfflineCommandOptions,
  context: OfflineCommandContext,
): string | DocumentError {
  const roleFlag = role === 'worker' ? '--config-patch-worker' : '--config-patch-control-plane';
  const patches = [...options.all('--config-patch'), ...options.all(roleFlag)];
  const documents = applyPatchArguments(generateMachineDocuments(request, role), patches, context);
  if (!('problem' in documents)) return stringifyTalosDocuments(documents);
  return { problem: `error parsing config JSON patch: ${documents.problem}` };
}

/** @param patches - each is `@FILE`, a file name, or the patch text itself */
function applyPatchArguments(
  documents: readonly YamlMapping[],
  patches: readonly string[],
  { files }: OfflineCommandContext,
): readonly YamlMapping[] | DocumentError {
  let result = documents;
  for (const given of patches) {
    const isText = !given.startsWith('@') && /[\n ]|^[[{]/.test(given);
    const file = given.replace(/^@/, '');
    const text = isText ? given : files.read(file);
    if (text === null) return { problem: `open ${file}: no such file or directory` };
    const read = parseTalosDocuments(text);
    if ('problem' in read) return read;
    result = applyStrategicMerge(result, read);
  }
  return result;
}

function simulateConfigPatch(argv: readonly string[], context: OfflineCommandContext): string | null {
  const options = parseOfflineOptions(argv, { '--patch': '-p', '--output': '-o' }, {});
  if ('problem' in options) return options.problem;
  const [file, ...more] = options.args;
  if (file === undefined || more.length > 0) return `accepts 1 arg(s), received ${options.args.length}`;
  const documents = readConfigDocuments(file, context);
  if ('problem' in documents) return documents.problem;
  const result = applyPatchArguments(documents, options.all('--patch'), context);
  if ('problem' in result) return result.problem;
  const output = options.last('--output');
  if (output === null) context.stdout(`${stringifyTalosDocuments(result)}\n`);
  else {
    context.files.makeFolder(path.dirname(output));
    context.files.write(output, stringifyTalosDocuments(result), 0o644);
  }
  return null;
}

function readConfigDocuments(file: string, { files }: OfflineCommandContext): readonly YamlMapping[] | DocumentError {
  const text = files.read(file);
  return text === null ? { problem: `open ${file}: no such file or directory` } : parseTalosDocuments(text);
}

function simulateValidate(argv: readonly string[], context: OfflineCommandContext): string | null {
  const options = parseOfflineOptions(argv, { '--config': '-c', '--mode': '-m' }, { '--strict': null });
  if ('problem' in options) return options.problem;
  const mode = options.last('--mode');
  if (mode === null) return 'required flag(s) "mode" not set';
  const file = options.last('--config') ?? '';
  const documents = readConfigDocuments(file, context);
  if ('problem' in documents) return documents.problem;
  if (!['metal', 'cloud', 'container'].includes(mode)) return `unknown runtime mode: ${JSON.stringify(mode)}`;
  const problems = validateTalosDocuments(documents, mode);
  if (problems.length > 0) return formatMultiError(problems);
  context.stdout(`${file} is valid for ${mode} mode\n`);
  return null;
}
