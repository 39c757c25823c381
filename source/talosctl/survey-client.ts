import { identifyDefaultEntry } from '../domain/boot-entries.ts';
import { inferPendingKind } from '../domain/drift/node-drift.ts';
import type { Loaded } from '../domain/loaded.ts';
import type { MachineConfigSummary, NodeSurvey, NodeSurveyKey } from '../domain/preflight/survey.ts';
import { AppError } from '../text/errors.ts';
import { splitResponseByNode } from './attribute-response.ts';
import {
  defaultBootEfiVarPath,
  parseDefaultBootEntry,
  readBootedEntry,
  readIsInstalling,
} from './parse/boot-entries.ts';
import { readPciDevices } from './parse/hardware.ts';
import { type PrintedConfiguration, parseMachineConfigurations } from './parse/machine-configuration.ts';
import { readLinks } from './parse/network.ts';
import * as resources from './parse/upgrade-resources.ts';
import { readClusterId } from './parse/upgrade-resources.ts';
import {
  createTextParser,
  groupByNode,
  type OutputParser,
  type ParsedOutput,
  parseEphemeralSpace,
  parseImageNames,
} from './parsers.ts';
import { privateFileChildPath } from './private-file.ts';
import {
  type ClientOptions,
  mergeReadings,
  type NodeFailure,
  proxiedReader,
  type Reader,
  type Reading,
  type RequestOptions,
  resourceReader,
} from './reading.ts';
import type { CallResult, RunnerCall } from './runner.ts';

export type SurveyValues = {
  readonly [K in NodeSurveyKey]: NodeSurvey[K] extends Loaded<infer T> ? T : never;
};

/** Returns the active configuration, with the documents and Kubernetes images of the one on disk. */
function mergeActiveAndDiskConfig(all: readonly PrintedConfiguration[]): MachineConfigSummary | null {
  const [active, disk] = [false, true].map((is) => all.find(({ isOnDisk }) => isOnDisk === is));
  if (!active?.value || !disk) return active?.value ?? null;
  const { documents: _, ...rest } = active.value;
  const documents = disk.value?.documents;
  const [used = null, saved = null] = [active.revision, disk.revision];
  const pending = used?.digest !== saved?.digest && inferPendingKind({ active: used, disk: saved });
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
const parseConfigSummaries: OutputParser<MachineConfigSummary> = (
  stdout,
  requested,
  answered,
): ParsedOutput<MachineConfigSummary> => {
  const printed = parseMachineConfigurations(stdout);
  const last = printed.at(-1);
  const { byNode, unnamed, garbage } = groupByNode(
    printed.map((one) => ({ node: one.node, value: one })),
    requested,
  );
  const isComplete = (node: string, one: PrintedConfiguration): boolean =>
    one !== last || (stdout.endsWith('\n') && answered(node));
  const values = new Map<string, MachineConfigSummary>();
  const unreadable = new Map<string, string>();
  for (const [node, all] of byNode) {
    const value = all.every((one) => isComplete(node, one)) ? mergeActiveAndDiskConfig(all) : null;
    if (value) values.set(node, value);
    else unreadable.set(node, 'the machine configuration');
  }
  return { values, unreadable, unnamed, garbage };
};

/** The commands are explained in docs/dev/talos.md, "Reading". */
const surveyReaders: { readonly [K in NodeSurveyKey]: Reader<SurveyValues[K]> } = {
  security: resourceReader('securitystate', resources.readBootSecurity),
  configuration: {
    // This returns two resources: `persistent` was written last, and `v1alpha1` is in effect.
    command: ['get', 'machineconfig', '-o', 'yaml'],
    fanOut: 'sequential',
    parse: parseConfigSummaries,
  },
  kernelArguments: resourceReader('cmdline', resources.readKernelArguments),
  systemImages: proxiedReader(['image', 'list', '--namespace', 'system'], parseImageNames),
  bootVolumes: resourceReader('discoveredvolumes', resources.readBootVolumes, 'null-when-none'),
  ephemeral: proxiedReader(['mounts'], parseEphemeralSpace),
  factory: resourceReader('imagefactoryschematics', resources.readFactorySchematic, 'null-when-none'),
  // This only finds the nodes that use systemd-boot. `readDefaults` then reads their default version.
  defaultVersion: resourceReader('bootedentry', readBootedEntry, 'null-when-none'),
  links: resourceReader('links', readLinks),
  cards: resourceReader('pcidevices', readPciDevices, 'null-when-none'),
};

/** This reads one node at a time and needs the admin role. */
export const defaultEntryReader = proxiedReader(
  ['read', defaultBootEfiVarPath],
  createTextParser(parseDefaultBootEntry),
);

/**
 * A node that was installed from a disk image has no default, another system's is not understood, and only
 * admins may read it. Any other error proves nothing.
 */
const meansNoDefault = (error: NodeFailure | undefined): boolean =>
  !error || ['permission', 'parse'].includes(error.kind) || error.message.includes('no such file or directory');

/** These values apply if Talos is too old to have the resource. Facts not listed here remain unknown. */
const fallbacksForOldTalos: Partial<SurveyValues> = { bootVolumes: [], factory: null, defaultVersion: null };

/** Talos before 1.11 has no `get cmdline`. This reads one node at a time and needs the admin role. */
const procCmdlineReader: Reader<readonly string[]> = {
  command: ['read', '/proc/cmdline'],
  fanOut: 'proxied',
  parse: createTextParser(resources.splitKernelArguments),
};

const clusterIdReader = resourceReader('info', readClusterId);
const installerReader = resourceReader('servicepids', readIsInstalling);

/**
 * Before 1.13, talosctl treats `-` as a file name in the working directory rather than as stdout, so it is given an
 * unlinked file instead.
 */
export type KubeconfigOutput = 'standard output' | 'file';

/** `--force` overwrites nothing here. Without it, a file named `-` left by an older talosctl blocks the call. */
const kubeconfigCommands: Readonly<Record<KubeconfigOutput, Pick<RunnerCall, 'command' | 'file'>>> = {
  'standard output': { command: ['kubeconfig', '--merge=false', '--force', '-'] },
  file: { command: ['kubeconfig', '--merge=false', '--force', privateFileChildPath], file: true },
};

const rawTextParser = createTextParser((text) => text);

/** Rejects any name that talosctl could take for a flag or for two arguments. */
export function isSafeImageName(text: string): boolean {
  return /^[a-zA-Z0-9[][\w.:/@[\]-]*$/.test(text);
}

export const defaultApiServerPort = 6443;

export interface SurveyClient {
  /** The port in the node's configuration when anybody last read that, at `at` ms since the epoch. */
  getApiServerPort(node: string): { readonly port: number; readonly at: number } | undefined;
  /** Reads one fact for an upgrade plan. A resource that a node's Talos is too old for counts as empty. */
  readSurvey<K extends NodeSurveyKey>(
    fact: K,
    nodes: readonly string[],
    via: RequestOptions,
  ): Promise<Reading<SurveyValues[K]>>;
  readClusterId(node: string, via: RequestOptions): Promise<Reading<string>>;
  /** Needs Talos 1.13. */
  readIsInstalling(node: string, via: RequestOptions): Promise<Reading<boolean>>;
  /** Reads the admin kubeconfig. It contains secrets, so never show, log or save it. */
  readKubeconfig(node: string, output: KubeconfigOutput, via: RequestOptions): Promise<Reading<string>>;
  /**
   * Pulls an image on one node. This is the only method here that changes a node.
   * @param namespace - `system` for the images of Talos and the kubelet, `cri` for those of pods
   */
  pullImage(node: string, image: string, via: RequestOptions, namespace?: 'system' | 'cri'): Promise<Reading<true>>;
}

interface SurveyClientOptions extends ClientOptions {
  /** Reads each node with a separate call. */
  readIndividually<T>(nodes: readonly string[], read: (node: string) => Promise<Reading<T>>): Promise<Reading<T>>;
}

/** Lists the nodes whose Talos lacks the request. The same error from talosctl itself means that talosctl is too old. */
function listUnsupportedNodes<T>({ errors }: Reading<T>): readonly string[] {
  return [...errors].flatMap(([node, { kind, isFromNode }]) => (kind === 'unimplemented' && isFromNode ? [node] : []));
}

export function createSurveyClient({ runner, read, readIndividually, refusal }: SurveyClientOptions): SurveyClient {
  async function readSurvey<K extends NodeSurveyKey>(
    fact: K,
    requested: readonly string[],
    via: RequestOptions,
  ): Promise<Reading<SurveyValues[K]>> {
    const reading = await read<SurveyValues[K]>(surveyReaders[fact], requested, via);
    const absent: SurveyValues[K] | undefined = fallbacksForOldTalos[fact];
    const unsupported = listUnsupportedNodes(reading);
    if (absent === undefined || unsupported.length === 0) return reading;
    return mergeReadings(reading, { ...reading, values: new Map(unsupported.map((node) => [node, absent])) });
  }

  async function readKernelArguments(
    requested: readonly string[],
    via: RequestOptions,
  ): Promise<Reading<readonly string[]>> {
    const reading = await readSurvey('kernelArguments', requested, via);
    const unsupported = listUnsupportedNodes(reading);
    if (unsupported.length === 0) return reading;
    return mergeReadings(reading, await readIndividually(unsupported, (node) => read(procCmdlineReader, [node], via)));
  }

  async function readDefaults(requested: readonly string[], via: RequestOptions): Promise<Reading<string | null>> {
    const booted = await readSurvey('defaultVersion', requested, via);
    const withEntry = [...booted.values].flatMap(([node, entry]) => (entry === null ? [] : [node]));
    if (withEntry.length === 0) return booted;
    const defaults = await readIndividually(withEntry, (node) => read(defaultEntryReader, [node], via));
    const isLost = (node: string): boolean => !meansNoDefault(defaults.errors.get(node));
    const values = [...booted.values]
      .filter(([node]) => !isLost(node))
      .map(([node, bootedEntry]) => {
        const entry = defaults.values.get(node);
        return [node, entry === undefined ? null : identifyDefaultEntry(entry, bootedEntry)] as const;
      });
    const errors = [...booted.errors, ...[...defaults.errors].filter(([node]) => isLost(node))];
    return { ...mergeReadings(booted, defaults), values: new Map(values), errors: new Map(errors) };
  }

  async function readKubeconfig(node: string, output: KubeconfigOutput, via: RequestOptions): Promise<Reading<string>> {
    const response = await runner.run({ ...kubeconfigCommands[output], nodes: [node], ...via }).catch(refusal);
    const text = output === 'file' ? (response.file ?? '') : response.stdout;
    const reader = { fanOut: 'proxied', parse: rawTextParser } as const;
    return splitResponseByNode({ ...response, stdout: text }, [node], via.endpoint, reader, Date.now()).reading;
  }

  async function pullImage(
    node: string,
    image: string,
    via: RequestOptions,
    namespace: 'system' | 'cri' = 'system',
  ): Promise<Reading<true>> {
    const response = await pull(node, image, via, namespace).catch(refusal);
    const isDone = response.exitCode === 0;
    // The output is ignored because it varies between versions and is empty without a terminal.
    const parse: OutputParser<true> = (_, __, answered) => ({
      values: isDone && answered(node) ? new Map([[node, true]]) : new Map(),
      unreadable: new Map(),
      unnamed: false,
      garbage: false,
    });
    return splitResponseByNode(response, [node], via.endpoint, { fanOut: 'proxied', parse }, Date.now()).reading;
  }

  async function pull(node: string, image: string, via: RequestOptions, namespace: string): Promise<CallResult> {
    if (!isSafeImageName(image)) throw new AppError('configuration', 'refused: not a valid image name');
    return runner.run({ command: ['image', 'pull', '--namespace', namespace, image], nodes: [node], ...via });
  }

  const ports = new Map<string, ReturnType<SurveyClient['getApiServerPort']>>();

  async function readConfiguration(requested: readonly string[], via: RequestOptions) {
    const reading = await readSurvey('configuration', requested, via);
    for (const [node, { apiServerPort }] of reading.values)
      ports.set(node, { port: apiServerPort ?? defaultApiServerPort, at: Date.now() });
    return reading;
  }

  const twoStepReaders: {
    readonly [K in NodeSurveyKey]?: (
      nodes: readonly string[],
      via: RequestOptions,
    ) => Promise<Reading<SurveyValues[K]>>;
  } = { kernelArguments: readKernelArguments, defaultVersion: readDefaults, configuration: readConfiguration };

  return {
    readSurvey: (fact, nodes, via) => twoStepReaders[fact]?.(nodes, via) ?? readSurvey(fact, nodes, via),
    readClusterId: (node, via) => read(clusterIdReader, [node], via),
    readIsInstalling: (node, via) => read(installerReader, [node], via),
    getApiServerPort: (node) => ports.get(node),
    readKubeconfig,
    pullImage,
  };
}
