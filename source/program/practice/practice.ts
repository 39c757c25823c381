import { getCompileCacheDir } from 'node:module';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { findSimilarName } from '../../config/names.ts';
import { joinFirst } from '../../domain/base/count-text.ts';
import { homelabApplications } from '../../simulator/applications/homelab.ts';
import { createNewestScenario, createPoolsScenario, withOvernightFaults } from '../../simulator/cluster/clusters.ts';
import type { SimulatedKubernetesApi } from '../../simulator/kubernetes/kubernetes-api.ts';
import {
  createAgedScenario,
  createBareScenario,
  createExtraScenarios,
  createFleetWithFaults,
  createHomelabScenario,
  createMirroredScenario,
  createPracticeCluster,
  createUpgradedScenario,
  type Fault,
  faultDescriptions,
  faultNames,
  isClusterWideFault,
  type PracticeCluster,
  parseFault,
  type Scenario,
} from '../../simulator/practice/practice.ts';
import { withHashedSchematics } from '../../simulator/upgrade/schematics.ts';
import { removeOnExit } from '../../talosctl/cleanup-guard.ts';
import type { TalosctlExecutable } from '../../talosctl/commands.ts';
import { openProgramServer } from '../../talosctl/program-server.ts';
import { AppError } from '../../text/errors.ts';
import type { PracticeFaults } from '../../ui/core/screen.ts';
import type { DemoChoice } from '../program-options.ts';
import { readSnapshotCluster } from './practice-snapshot.ts';

/** The simulated talosctl is next to this bundle, or in the source tree of an unbuilt checkout. */
function getSimulatorPath(): string {
  const name = import.meta.url.endsWith('.ts') ? '../../simulator/main.ts' : './simulated-talosctl.js';
  return fileURLToPath(new URL(name, import.meta.url));
}

/** The simulator starts several times a second, so it shares this program's Node.js compile cache. */
function getCompileCacheEnv(): Readonly<Record<string, string>> {
  const folder = getCompileCacheDir();
  return folder === undefined ? {} : { NODE_COMPILE_CACHE: path.dirname(folder) };
}

/** The recorded v1.13.1 was withdrawn. Anything newer than this would turn `--demo --to v1.13.3` into an error or a no-op. */
const homelabTalosVersion = 'v1.13.2';

const createFullHomelab = (now: number): Scenario => ({
  ...createHomelabScenario(now, homelabTalosVersion),
  applications: homelabApplications,
});

const scenarioBuilders = {
  homelab: (now: number): Scenario => withOvernightFaults(createFullHomelab(now)),
  storage: (now: number): Scenario => ({ ...createFullHomelab(now), storage: true }),
  pools: createPoolsScenario,
  fleet: createFleetWithFaults,
  aged: createAgedScenario,
  bare: createBareScenario,
  '1.14': createUpgradedScenario,
  '1.15': (now: number): Scenario => ({ ...createNewestScenario(now), applications: homelabApplications }),
} as const;

interface RunningPracticeCluster {
  readonly practice: PracticeCluster;
  /** This is separate from the state of real clusters, and is deleted with the practice cluster. */
  readonly stateFolder: string;
  /** This folder holds the machine configurations of the nodes. */
  readonly configuration: string;
  readonly program: TalosctlExecutable;
  /** Starts the simulated Kubernetes API. Later calls wait for the same start. */
  readonly openApi: () => Promise<void>;
}

async function buildScenario(demo: DemoChoice): Promise<Scenario> {
  if (typeof demo === 'string') return withHashedSchematics(scenarioBuilders[demo](Date.now()));
  return createMirroredScenario(await readSnapshotCluster(demo.snapshot), Date.now());
}

function startPracticeCluster(
  scenario: Scenario,
  faults: readonly Fault[],
  others: readonly Scenario[],
): RunningPracticeCluster {
  const practice = createPracticeCluster({
    scenario: { ...scenario, hasVaryingLoad: true },
    faults: [...scenario.faults, ...faults],
    neighbours: others,
  });
  removeOnExit(practice.directory);
  let api: Promise<SimulatedKubernetesApi | null> | null = null;
  let isRemoved = false;
  const program: TalosctlExecutable = {
    file: process.execPath,
    leadingArguments: [getSimulatorPath()],
    environment: { ...practice.environment, ...getCompileCacheEnv() },
  };
  const { start, stop } = openProgramServer(program);
  const remove = (): void => {
    isRemoved = true;
    void api?.then((started) => started?.stop());
    stop();
    practice.remove();
  };
  return {
    practice: { ...practice, remove },
    stateFolder: path.join(practice.directory, 'state'),
    configuration: path.join(practice.directory, 'configuration'),
    program: { ...program, start },
    async openApi() {
      if (!isRemoved) api ??= startPracticeApi(practice);
      await api;
    },
  };
}

export interface PracticeClusterSet {
  readonly first: string;
  has(context: string): boolean;
  /** Returns the cluster of a context, creating it on first use. @throws AppError for an unknown context */
  get(context: string): RunningPracticeCluster;
  /** Removes everything; a second call does nothing. */
  remove(): void;
}

/** @throws AppError for an unknown fault, with a suggestion or a pointer to the full list */
function parseFaultArgument(text: string): Fault {
  const [name = ''] = text.split(':');
  if (faultNames.some((candidate) => candidate === name)) return parseFault(text);
  const suggestion = findSimilarName(name, faultNames);
  const some = `${joinFirst(faultNames, 3)}; run: talos-tui docs practice`;
  const hint = suggestion === null ? `known faults: ${some}` : `did you mean ${suggestion}?`;
  throw new AppError('configuration', `unknown fault ${JSON.stringify(name)}`, hint);
}

/** Machines without a cluster have no talosconfig yet. */
const listNeighbours = (own: Scenario): readonly Scenario[] =>
  own.bare ? [] : createExtraScenarios(Date.now()).filter(({ clusterName }) => clusterName !== own.clusterName);

export async function listPracticeContexts(demo: DemoChoice): Promise<readonly string[]> {
  const own = await buildScenario(demo);
  return [own, ...listNeighbours(own)].map(({ clusterName }) => clusterName);
}

/**
 * Opens the practice cluster with the requested faults, and its neighbouring clusters.
 * @throws AppError `configuration` for an unknown fault or an unusable snapshot
 */
export async function openPracticeClusters(demo: DemoChoice, faults: readonly string[]): Promise<PracticeClusterSet> {
  const own = await buildScenario(demo);
  const { clusterName: first } = own;
  const others = listNeighbours(own);
  const all = [own, ...others];
  const opened = new Map([[first, startPracticeCluster(own, faults.map(parseFaultArgument), others)]]);
  let isRemoved = false;
  return {
    first,
    has: (context) => all.some(({ clusterName }) => clusterName === context),
    get(context) {
      return opened.getOrInsertComputed(context, () => {
        const scenario = all.find(({ clusterName }) => clusterName === context);
        if (!scenario || isRemoved) throw new AppError('configuration', 'There is no such practice cluster.');
        const neighbours = all.filter((otherScenario) => otherScenario !== scenario);
        return startPracticeCluster(scenario, [], neighbours);
      });
    },
    remove() {
      isRemoved = true;
      for (const { practice } of opened.values()) practice.remove();
    },
  };
}

/** Returns null if the server cannot listen. The practice cluster then reports its API as unreachable. */
async function startPracticeApi({ directory }: PracticeCluster): Promise<SimulatedKubernetesApi | null> {
  // This is imported lazily, because only a plan needs Node's HTTP server.
  const { startKubernetesApi } = await import('../../simulator/kubernetes/kubernetes-api.ts');
  return startKubernetesApi(directory).catch(() => null);
}

/** Lets the screen list and toggle faults. A fault that affects one node applies to the selected node. */
export function createFaultControls(practice: PracticeCluster): PracticeFaults {
  const toFault = (name: Fault['name'], address: string): Fault => ({
    name,
    node: isClusterWideFault(name) ? null : address,
  });
  return {
    wereGiven: practice.activeFaults().length > 0,
    list(address) {
      const active = practice.activeFaults();
      return faultNames.map((name) => {
        const { node } = toFault(name, address);
        const isActive = active.some((fault) => fault.name === name && (fault.node === null || fault.node === node));
        return { name, description: faultDescriptions[name], active: isActive };
      });
    },
    toggle(text, address) {
      const { name } = parseFault(text);
      practice.toggle(toFault(name, address));
    },
  };
}
