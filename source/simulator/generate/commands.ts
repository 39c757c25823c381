import path from 'node:path';
import process from 'node:process';
import { parse, stringify } from 'yaml';
import type { Files } from '../call.ts';
import { multiError } from '../go-format.ts';
import type { TalosctlVersion } from '../scenario.ts';
import {
  type Fields,
  getDocumentKind,
  isFields,
  type Problem,
  parseDocuments,
  patched,
  validateTalosDocuments,
  writeDocuments,
} from './documents.ts';
import {
  generateFakeTalosconfig,
  machineDocuments,
  missingSecret,
  newSecrets,
  type Role,
  secretsIn,
  type Wanted,
} from './machine.ts';
import { type Options, readOptions } from './options.ts';

/** These commands work only on files and contact no node. */
export interface Desk {
  readonly files: Files;
  readonly stdout: (text: string) => void;
  readonly stderr: (text: string) => void;
  readonly talosctlVersion: TalosctlVersion;
}

/** Runs `gen secrets`, `gen config`, `machineconfig patch` or `validate`, and returns the exit code. */
export function generate(argv: readonly string[], desk: Desk): number {
  const [name = '', ...rest] = argv;
  const isLong = name !== 'validate';
  const command = isLong ? `${name} ${rest[0]}` : name;
  const run = Object.hasOwn(commands, command) ? commands[command] : undefined;
  const problem = run
    ? run(isLong ? rest.slice(1) : rest, desk)
    : `unknown command ${JSON.stringify(rest[0] ?? '')} for "talosctl ${name}"`;
  if (problem !== null) desk.stderr(`${problem}\n`);
  return problem === null ? 0 : 1;
}

/** Returns an error message, or null on success. */
type Command = (argv: readonly string[], desk: Desk) => string | null;

const commands: Readonly<Record<string, Command>> = {
  'gen secrets': genSecrets,
  'gen config': genConfig,
  'machineconfig patch': patch,
  'mc patch': patch,
  validate,
};

const force = { '--force': '-f' } as const;

/** Returns an error if the file exists and `--force` was not given. */
function written({ files }: Desk, file: string, text: string, mode: number, options: Options): string | null {
  if (files.has(file) && !options.has('--force')) {
    return `file ${JSON.stringify(file)} already exists, use --force to overwrite`;
  }
  files.makeFolder(path.dirname(file));
  files.write(file, text, mode);
  return null;
}

const asYaml = (value: Fields): string => stringify(value, { indent: 4, lineWidth: 0 });

function genSecrets(argv: readonly string[], desk: Desk): string | null {
  const valued = { '--output-file': '-o', '--talos-version': null, '--from-controlplane-config': null };
  const options = readOptions(argv, valued, force);
  if ('problem' in options) return options.problem;
  const given = options.last('--from-controlplane-config');
  const documents = given === null ? [] : readFile(given, desk);
  if ('problem' in documents) return documents.problem;
  const main = documents.find((one) => getDocumentKind(one) === '');
  const file = options.last('--output-file') ?? 'secrets.yaml';
  const text = asYaml(main ? secretsIn(main) : newSecrets());
  if (file !== '-') return written(desk, file, text, 0o600, options);
  desk.stdout(text);
  return null;
}

const ofConfig = {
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

const switchesOfConfig = {
  ...force,
  '--with-docs': null,
  '--with-examples': null,
  '--with-cluster-discovery': null,
} as const;

const outputTypes = ['controlplane', 'worker', 'talosconfig'] as const;

function genConfig(argv: readonly string[], desk: Desk): string | null {
  const options = readOptions(argv, ofConfig, switchesOfConfig);
  if ('problem' in options) return options.problem;
  const [clusterName, endpoint, ...more] = options.words;
  if (clusterName === undefined || endpoint === undefined || more.length > 0) {
    return `accepts 2 arg(s), received ${options.words.length}`;
  }
  const wrong = endpointProblem(endpoint);
  if (wrong !== null) return wrong;
  const types = options.all('--output-types').flatMap((list) => list.split(','));
  const strange = types.filter((type) => !(outputTypes as readonly string[]).includes(type));
  if (strange.length > 0) {
    return multiError(strange.map((type) => `invalid output type: ${JSON.stringify(type)}`));
  }
  const secrets = secretsFor(options, desk);
  if ('problem' in secrets) return String(secrets.problem);
  desk.stderr('generating PKI and tokens\n');
  const wanted = toGenConfigOptions({ clusterName, endpoint, secrets }, options, desk);
  return writeOutputs(types.length > 0 ? types : outputTypes, wanted, options, desk);
}

function endpointProblem(endpoint: string): string | null {
  if (endpoint.startsWith('https://')) return null;
  const rest = endpoint.replace(/^[a-z]+:\/\//, '');
  const hasPort = /:\d+$/.test(rest);
  const attempt = `\ntry: "https://${rest}${hasPort ? '' : ':6443'}"`;
  if (rest !== endpoint) return `the control plane endpoint URL should have scheme https://${attempt}`;
  const missing = hasPort ? 'scheme' : 'scheme and port';
  return `no ${missing} specified for the cluster endpoint URL${attempt}`;
}

function secretsFor(options: Options, { files }: Desk): Fields | Problem {
  const file = options.last('--with-secrets');
  if (file === null) return newSecrets();
  const text = files.read(file);
  if (text === null) {
    return { problem: `failed to load secrets bundle: open ${file}: no such file or directory` };
  }
  const bundle: unknown = parse(text);
  const missing = isFields(bundle) ? missingSecret(bundle) : 'cluster';
  if (!isFields(bundle) || missing !== null) {
    return { problem: `failed to validate secrets bundle: ${missing} is required` };
  }
  return bundle;
}

function toGenConfigOptions(
  named: Pick<Wanted, 'clusterName' | 'endpoint' | 'secrets'>,
  options: Options,
  { talosctlVersion }: Desk,
): Wanted {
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

function writeOutputs(types: readonly string[], wanted: Wanted, options: Options, desk: Desk): string | null {
  const output = options.last('--output');
  if (output === '-' && types.length > 1) return "can't use multiple output types with stdout";
  const texts = new Map<string, string>();
  for (const type of outputTypes.filter((one) => types.includes(one))) {
    const text =
      type === 'talosconfig' ? asYaml(generateFakeTalosconfig(wanted)) : configText(wanted, type, options, desk);
    if (typeof text !== 'string') return text.problem;
    const name = type === 'talosconfig' ? type : `${type}.yaml`;
    const isFile = output !== null && types.length === 1;
    texts.set(isFile ? output : path.join(output ?? process.cwd(), name), text);
  }
  return firstProblem([...texts], ([file, text]) => writeOutput(file, text, options, desk));
}

function firstProblem<T>(all: readonly T[], work: (one: T) => string | null): string | null {
  for (const one of all) {
    const problem = work(one);
    if (problem !== null) return problem;
  }
  return null;
}

/** As with the real talosctl, the file is world-readable even though it contains keys. */
function writeOutput(file: string, text: string, options: Options, desk: Desk): string | null {
  if (file === '-') {
    desk.stdout(text);
    return null;
  }
  const problem = written(desk, file, text, 0o644, options);
  if (problem === null) desk.stderr(`Created ${file}\n`);
  return problem;
}

function configText(wanted: Wanted, role: Role, options: Options, desk: Desk): string | Problem {
  const ofRole = role === 'worker' ? '--config-patch-worker' : '--config-patch-control-plane';
  const patches = [...options.all('--config-patch'), ...options.all(ofRole)];
  const documents = withPatches(machineDocuments(wanted, role), patches, desk);
  if (!('problem' in documents)) return writeDocuments(documents);
  return { problem: `error parsing config JSON patch: ${documents.problem}` };
}

/** @param patches - each is `@FILE`, a file name, or the patch text itself */
function withPatches(
  documents: readonly Fields[],
  patches: readonly string[],
  { files }: Desk,
): readonly Fields[] | Problem {
  let result = documents;
  for (const given of patches) {
    const isText = !given.startsWith('@') && /[\n ]|^[[{]/.test(given);
    const file = given.replace(/^@/, '');
    const text = isText ? given : files.read(file);
    if (text === null) return { problem: `open ${file}: no such file or directory` };
    const read = parseDocuments(text);
    if ('problem' in read) return read;
    result = patched(result, read);
  }
  return result;
}

function patch(argv: readonly string[], desk: Desk): string | null {
  const options = readOptions(argv, { '--patch': '-p', '--output': '-o' }, {});
  if ('problem' in options) return options.problem;
  const [file, ...more] = options.words;
  if (file === undefined || more.length > 0) return `accepts 1 arg(s), received ${options.words.length}`;
  const documents = readFile(file, desk);
  if ('problem' in documents) return documents.problem;
  const result = withPatches(documents, options.all('--patch'), desk);
  if ('problem' in result) return result.problem;
  const output = options.last('--output');
  if (output === null) desk.stdout(`${writeDocuments(result)}\n`);
  else {
    desk.files.makeFolder(path.dirname(output));
    desk.files.write(output, writeDocuments(result), 0o644);
  }
  return null;
}

function readFile(file: string, { files }: Desk): readonly Fields[] | Problem {
  const text = files.read(file);
  return text === null ? { problem: `open ${file}: no such file or directory` } : parseDocuments(text);
}

function validate(argv: readonly string[], desk: Desk): string | null {
  const options = readOptions(argv, { '--config': '-c', '--mode': '-m' }, { '--strict': null });
  if ('problem' in options) return options.problem;
  const mode = options.last('--mode');
  if (mode === null) return 'required flag(s) "mode" not set';
  const file = options.last('--config') ?? '';
  const documents = readFile(file, desk);
  if ('problem' in documents) return documents.problem;
  if (!['metal', 'cloud', 'container'].includes(mode)) return `unknown runtime mode: ${JSON.stringify(mode)}`;
  const problems = validateTalosDocuments(documents, mode);
  if (problems.length > 0) return multiError(problems);
  desk.stdout(`${file} is valid for ${mode} mode\n`);
  return null;
}
