import { newerOf } from '../domain/drift/node-drift.ts';
import type { Loaded } from '../domain/loaded.ts';
import type { MachineConfiguration, NodeSurvey, SurveyFact } from '../domain/preflight/survey.ts';
import { AppError } from '../text/errors.ts';
import { attribute } from './attribute.ts';
import { defaultEntryPath, readBootedEntry, readDefaultVersion } from './parse/boot-entries.ts';
import { type PrintedConfiguration, readConfigurations } from './parse/machine-configuration.ts';
import * as resources from './parse/upgrade-resources.ts';
import { readClusterId } from './parse/upgrade-resources.ts';
import { type Parsed, type Parser, parseEphemeral, parseImageNames, sortByNode, wholeText } from './parsers.ts';
import { fileArgument } from './private-file.ts';
import { merge, proxied, type Reader, type Reading, resource, type Via } from './reading.ts';
import type { Answer, Call, Runner } from './runner.ts';

/** What is read of a node for a plan, without whether it has been read. */
export type SurveyValues = {
  readonly [K in SurveyFact]: NodeSurvey[K] extends Loaded<infer T> ? T : never;
};

/** What is in use, with the documents that are on the disk. */
function joined(all: readonly PrintedConfiguration[]): MachineConfiguration | null {
  const [active, disk] = [false, true].map((is) => all.find(({ isOnDisk }) => isOnDisk === is));
  if (!active?.value || !disk) return active?.value ?? null;
  const { documents: _, ...rest } = active.value;
  const documents = disk.value?.documents;
  const [used = null, kept = null] = [active.revision, disk.revision];
  const pending = used?.digest !== kept?.digest && newerOf({ active: used, disk: kept });
  const kubernetesImages = disk.value?.kubernetesImages;
  return (
    disk.value && {
      ...rest,
      ...(documents && { documents }),
      ...(kubernetesImages && { kubernetesImages }),
      ...(pending && { pending }),
    }
  );
}

/** Where an answer broke off, what there is of its last document may be YAML all the same. */
const parseConfigurations: Parser<MachineConfiguration> = (stdout, asked, answered): Parsed<MachineConfiguration> => {
  const printed = readConfigurations(stdout);
  const last = printed.at(-1);
  const { byNode, unnamed, garbage } = sortByNode(
    printed.map((one) => ({ node: one.node, value: one })),
    asked,
  );
  const isWhole = (node: string, one: PrintedConfiguration): boolean =>
    one !== last || (stdout.endsWith('\n') && answered(node));
  const values = new Map<string, MachineConfiguration>();
  const unreadable = new Map<string, string>();
  for (const [node, all] of byNode) {
    const value = all.every((one) => isWhole(node, one)) ? joined(all) : null;
    if (value) values.set(node, value);
    else unreadable.set(node, 'the machine configuration');
  }
  return { values, unreadable, unnamed, garbage };
};

/** Which command gives which value (docs/dev/talos.md, "Reading"). */
const surveyReaders: { readonly [K in SurveyFact]: Reader<SurveyValues[K]> } = {
  security: resource('securitystate', resources.readSecurityState),
  configuration: {
    // There are two such objects: `persistent` is what was written last, `v1alpha1` what holds.
    command: ['get', 'machineconfig', '-o', 'yaml'],
    fan: 'sequential',
    parse: parseConfigurations,
  },
  kernelArguments: resource('cmdline', resources.readKernelArguments),
  systemImages: proxied(['image', 'list', '--namespace', 'system'], parseImageNames),
  bootVolumes: resource('discoveredvolumes', resources.readBootVolumes, 'null-when-none'),
  ephemeral: proxied(['mounts'], parseEphemeral),
  factory: resource('imagefactoryschematics', resources.readFactory, 'null-when-none'),
  // This only finds the nodes with systemd-boot: see `readDefaults`.
  defaultVersion: resource('bootedentry', readBootedEntry, 'null-when-none'),
};

/** Of one node only, and for admins only. */
export const defaultVersionReader = proxied(['read', defaultEntryPath], wholeText(readDefaultVersion));

/** What a Talos that is too old to have it stands for; a fact that is not in it is then not known. */
const absentValues: Partial<SurveyValues> = { bootVolumes: [], factory: null, defaultVersion: null };

/** Of one node only, and for admins only: for a Talos without `get cmdline` (older than 1.11). */
const kernelFileReader: Reader<readonly string[]> = {
  command: ['read', '/proc/cmdline'],
  fan: 'proxied',
  parse: wholeText(resources.kernelWords),
};

const clusterIdReader = resource('info', readClusterId);

/**
 * How talosctl gives the kubeconfig away. Below 1.13 it does not know `-` for standard output and would write it
 * into a file of that name in the working directory: it then gets a file that has no name any more.
 */
export type KubeconfigWay = 'standard output' | 'file';

/** `--force` writes over nothing here: without it a file that an older talosctl has left under the name `-` stands in the way. */
const kubeconfigCommands: Readonly<Record<KubeconfigWay, Pick<Call, 'command' | 'file'>>> = {
  'standard output': { command: ['kubeconfig', '--merge=false', '--force', '-'] },
  file: { command: ['kubeconfig', '--merge=false', '--force', fileArgument], file: true },
};

const parseKubeconfig = wholeText((text) => text);

/** The images that talosctl may get: nothing that could be read as a flag or as two arguments. */
export function isImageName(text: string): boolean {
  return /^[a-zA-Z0-9[][\w.:/@[\]-]*$/.test(text);
}

/** What a plan of an upgrade needs of talosctl; part of the client. */
export interface SurveyClient {
  /** What is read of nodes for a plan of an upgrade. A resource that their Talos is too old for is none. */
  readSurvey<K extends SurveyFact>(fact: K, nodes: readonly string[], via: Via): Promise<Reading<SurveyValues[K]>>;
  readClusterId(node: string, via: Via): Promise<Reading<string>>;
  /** The admin kubeconfig. It contains secrets: never show, log or write it. */
  readKubeconfig(node: string, way: KubeconfigWay, via: Via): Promise<Reading<string>>;
  /**
   * Pulls an image on one node: the only thing here that changes one.
   *
   * @param namespace - `system` for Talos' own images and the kubelet, `cri` for those of pods
   */
  pullImage(node: string, image: string, via: Via, namespace?: 'system' | 'cri'): Promise<Reading<true>>;
}

/** How the client reads. */
interface SurveyClientOptions {
  readonly runner: Runner;
  read<T>(reader: Reader<T>, asked: readonly string[], via: Via): Promise<Reading<T>>;
  /** Each of them with a call of its own, few at once. */
  eachAlone<T>(nodes: readonly string[], read: (node: string) => Promise<Reading<T>>): Promise<Reading<T>>;
  /** The answer to a call that was refused before it started. */
  refusal(error: unknown): Answer;
}

/** A resource that the node's Talos does not know is told by the node itself: a talosctl that is too old is not. */
function lacking<T>({ errors }: Reading<T>): readonly string[] {
  return [...errors].flatMap(([node, { kind, answered }]) => (kind === 'unimplemented' && answered ? [node] : []));
}

export function createSurveyClient({ runner, read, eachAlone, refusal }: SurveyClientOptions): SurveyClient {
  async function readSurvey<K extends SurveyFact>(
    fact: K,
    asked: readonly string[],
    via: Via,
  ): Promise<Reading<SurveyValues[K]>> {
    const reading = await read<SurveyValues[K]>(surveyReaders[fact], asked, via);
    const absent: SurveyValues[K] | undefined = absentValues[fact];
    const without = lacking(reading);
    if (absent === undefined || without.length === 0) return reading;
    return merge(reading, { ...reading, values: new Map(without.map((node) => [node, absent])) });
  }

  async function readKernelArguments(asked: readonly string[], via: Via): Promise<Reading<readonly string[]>> {
    const reading = await readSurvey('kernelArguments', asked, via);
    const without = lacking(reading);
    if (without.length === 0) return reading;
    return merge(reading, await eachAlone(without, (node) => read(kernelFileReader, [node], via)));
  }

  async function readDefaults(asked: readonly string[], via: Via): Promise<Reading<string | null>> {
    const booted = await readSurvey('defaultVersion', asked, via);
    const withEntry = [...booted.values].flatMap(([node, entry]) => (entry === null ? [] : [node]));
    if (withEntry.length === 0) return booted;
    const defaults = await eachAlone(withEntry, (node) => read(defaultVersionReader, [node], via));
    // A disk image sets no default, and only an admin may read it.
    const isLost = (node: string): boolean => defaults.errors.get(node)?.connection === true;
    const values = [...booted.values.keys()]
      .filter((node) => !isLost(node))
      .map((node) => [node, defaults.values.get(node) ?? null] as const);
    const errors = [...booted.errors, ...[...defaults.errors].filter(([node]) => isLost(node))];
    return { ...merge(booted, defaults), values: new Map(values), errors: new Map(errors) };
  }

  async function readKubeconfig(node: string, way: KubeconfigWay, via: Via): Promise<Reading<string>> {
    const answer = await runner.run({ ...kubeconfigCommands[way], nodes: [node], ...via }).catch(refusal);
    const text = way === 'file' ? (answer.file ?? '') : answer.stdout;
    const reader = { fan: 'proxied', parse: parseKubeconfig } as const;
    return attribute({ ...answer, stdout: text }, [node], via.endpoint, reader, Date.now()).reading;
  }

  async function pullImage(
    node: string,
    image: string,
    via: Via,
    namespace: 'system' | 'cri' = 'system',
  ): Promise<Reading<true>> {
    const answer = await pull(node, image, via, namespace).catch(refusal);
    const isDone = answer.exitCode === 0;
    // What it prints differs from version to version, and is nothing at all without a terminal.
    const parse: Parser<true> = (_, __, answered) => ({
      values: isDone && answered(node) ? new Map([[node, true]]) : new Map(),
      unreadable: new Map(),
      unnamed: false,
      garbage: false,
    });
    return attribute(answer, [node], via.endpoint, { fan: 'proxied', parse }, Date.now()).reading;
  }

  async function pull(node: string, image: string, via: Via, namespace: string): Promise<Answer> {
    if (!isImageName(image)) throw new AppError('configuration', 'refused: not a valid image name');
    return runner.run({ command: ['image', 'pull', '--namespace', namespace, image], nodes: [node], ...via });
  }

  const inTwoSteps: {
    readonly [K in SurveyFact]?: (nodes: readonly string[], via: Via) => Promise<Reading<SurveyValues[K]>>;
  } = { kernelArguments: readKernelArguments, defaultVersion: readDefaults };

  return {
    readSurvey: (fact, nodes, via) => inTwoSteps[fact]?.(nodes, via) ?? readSurvey(fact, nodes, via),
    readClusterId: (node, via) => read(clusterIdReader, [node], via),
    readKubeconfig,
    pullImage,
  };
}
