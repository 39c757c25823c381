import { inferPendingKind } from '../domain/drift/node-drift.ts';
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
import type { Call, CallResult, Runner } from './runner.ts';

/** The value type of each survey fact, without the `Loaded` wrapper. */
export type SurveyValues = {
  readonly [K in SurveyFact]: NodeSurvey[K] extends Loaded<infer T> ? T : never;
};

/** Returns the active configuration, with the documents and Kubernetes images of the one on disk. */
function joined(all: readonly PrintedConfiguration[]): MachineConfiguration | null {
  const [active, disk] = [false, true].map((is) => all.find(({ isOnDisk }) => isOnDisk === is));
  if (!active?.value || !disk) return active?.value ?? null;
  const { documents: _, ...rest } = active.value;
  const documents = disk.value?.documents;
  const [used = null, kept = null] = [active.revision, disk.revision];
  const pending = used?.digest !== kept?.digest && inferPendingKind({ active: used, disk: kept });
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

/** The last document of a truncated response may still be valid YAML, so completeness is checked separately. */
const parseConfigurations: Parser<MachineConfiguration> = (
  stdout,
  requested,
  answered,
): Parsed<MachineConfiguration> => {
  const printed = readConfigurations(stdout);
  const last = printed.at(-1);
  const { byNode, unnamed, garbage } = sortByNode(
    printed.map((one) => ({ node: one.node, value: one })),
    requested,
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

/** The commands are explained in docs/dev/talos.md, "Reading". */
const surveyReaders: { readonly [K in SurveyFact]: Reader<SurveyValues[K]> } = {
  security: resource('securitystate', resources.readSecurityState),
  configuration: {
    // This returns two resources: `persistent` was written last, and `v1alpha1` is in effect.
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

/** This reads one node at a time and needs the admin role. */
export const defaultVersionReader = proxied(['read', defaultEntryPath], wholeText(readDefaultVersion));

/** These values apply if Talos is too old to have the resource. Facts not listed here remain unknown. */
const absentValues: Partial<SurveyValues> = { bootVolumes: [], factory: null, defaultVersion: null };

/** Talos before 1.11 has no `get cmdline`. This reads one node at a time and needs the admin role. */
const kernelFileReader: Reader<readonly string[]> = {
  command: ['read', '/proc/cmdline'],
  fan: 'proxied',
  parse: wholeText(resources.splitKernelArguments),
};

const clusterIdReader = resource('info', readClusterId);

/**
 * Before 1.13, talosctl treats `-` as a file name in the working directory rather than as stdout, so it is given an
 * unlinked file instead.
 */
export type KubeconfigOutput = 'standard output' | 'file';

/** `--force` overwrites nothing here. Without it, a file named `-` left by an older talosctl blocks the call. */
const kubeconfigCommands: Readonly<Record<KubeconfigOutput, Pick<Call, 'command' | 'file'>>> = {
  'standard output': { command: ['kubeconfig', '--merge=false', '--force', '-'] },
  file: { command: ['kubeconfig', '--merge=false', '--force', fileArgument], file: true },
};

const parseKubeconfig = wholeText((text) => text);

/** Rejects any name that talosctl could take for a flag or for two arguments. */
export function isImageName(text: string): boolean {
  return /^[a-zA-Z0-9[][\w.:/@[\]-]*$/.test(text);
}

/** The client methods that an upgrade plan needs. */
export interface SurveyClient {
  /** Reads one fact for an upgrade plan. A resource that a node's Talos is too old for counts as empty. */
  readSurvey<K extends SurveyFact>(fact: K, nodes: readonly string[], via: Via): Promise<Reading<SurveyValues[K]>>;
  readClusterId(node: string, via: Via): Promise<Reading<string>>;
  /** Reads the admin kubeconfig. It contains secrets, so never show, log or save it. */
  readKubeconfig(node: string, output: KubeconfigOutput, via: Via): Promise<Reading<string>>;
  /**
   * Pulls an image on one node. This is the only method here that changes a node.
   * @param namespace - `system` for the images of Talos and the kubelet, `cri` for those of pods
   */
  pullImage(node: string, image: string, via: Via, namespace?: 'system' | 'cri'): Promise<Reading<true>>;
}

interface SurveyClientOptions {
  readonly runner: Runner;
  read<T>(reader: Reader<T>, requested: readonly string[], via: Via): Promise<Reading<T>>;
  /** Reads each node with a separate call, a few at a time. */
  eachAlone<T>(nodes: readonly string[], read: (node: string) => Promise<Reading<T>>): Promise<Reading<T>>;
  /** Builds the response for a call that was refused before it started. */
  refusal(error: unknown): CallResult;
}

/** Only errors from the node itself count, because the others mean that talosctl is too old. */
function lacking<T>({ errors }: Reading<T>): readonly string[] {
  return [...errors].flatMap(([node, { kind, answered }]) => (kind === 'unimplemented' && answered ? [node] : []));
}

export function createSurveyClient({ runner, read, eachAlone, refusal }: SurveyClientOptions): SurveyClient {
  async function readSurvey<K extends SurveyFact>(
    fact: K,
    requested: readonly string[],
    via: Via,
  ): Promise<Reading<SurveyValues[K]>> {
    const reading = await read<SurveyValues[K]>(surveyReaders[fact], requested, via);
    const absent: SurveyValues[K] | undefined = absentValues[fact];
    const without = lacking(reading);
    if (absent === undefined || without.length === 0) return reading;
    return merge(reading, { ...reading, values: new Map(without.map((node) => [node, absent])) });
  }

  async function readKernelArguments(requested: readonly string[], via: Via): Promise<Reading<readonly string[]>> {
    const reading = await readSurvey('kernelArguments', requested, via);
    const without = lacking(reading);
    if (without.length === 0) return reading;
    return merge(reading, await eachAlone(without, (node) => read(kernelFileReader, [node], via)));
  }

  async function readDefaults(requested: readonly string[], via: Via): Promise<Reading<string | null>> {
    const booted = await readSurvey('defaultVersion', requested, via);
    const withEntry = [...booted.values].flatMap(([node, entry]) => (entry === null ? [] : [node]));
    if (withEntry.length === 0) return booted;
    const defaults = await eachAlone(withEntry, (node) => read(defaultVersionReader, [node], via));
    // Only connection errors count, because a disk image sets no default and only an admin may read it.
    const isLost = (node: string): boolean => defaults.errors.get(node)?.connection === true;
    const values = [...booted.values.keys()]
      .filter((node) => !isLost(node))
      .map((node) => [node, defaults.values.get(node) ?? null] as const);
    const errors = [...booted.errors, ...[...defaults.errors].filter(([node]) => isLost(node))];
    return { ...merge(booted, defaults), values: new Map(values), errors: new Map(errors) };
  }

  async function readKubeconfig(node: string, output: KubeconfigOutput, via: Via): Promise<Reading<string>> {
    const response = await runner.run({ ...kubeconfigCommands[output], nodes: [node], ...via }).catch(refusal);
    const text = output === 'file' ? (response.file ?? '') : response.stdout;
    const reader = { fan: 'proxied', parse: parseKubeconfig } as const;
    return attribute({ ...response, stdout: text }, [node], via.endpoint, reader, Date.now()).reading;
  }

  async function pullImage(
    node: string,
    image: string,
    via: Via,
    namespace: 'system' | 'cri' = 'system',
  ): Promise<Reading<true>> {
    const response = await pull(node, image, via, namespace).catch(refusal);
    const isDone = response.exitCode === 0;
    // The output is ignored because it varies between versions and is empty without a terminal.
    const parse: Parser<true> = (_, __, answered) => ({
      values: isDone && answered(node) ? new Map([[node, true]]) : new Map(),
      unreadable: new Map(),
      unnamed: false,
      garbage: false,
    });
    return attribute(response, [node], via.endpoint, { fan: 'proxied', parse }, Date.now()).reading;
  }

  async function pull(node: string, image: string, via: Via, namespace: string): Promise<CallResult> {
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
