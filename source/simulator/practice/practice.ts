import { existsSync, mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { AppError } from '../../text/errors.ts';
import { getCertificateExpiry, getClientRole } from '../call.ts';
import { type ActiveFault, type Fault, faultNames } from '../cluster/fault-catalogue.ts';
import { parseFaultSpec, resolveFault } from '../cluster/faults.ts';
import { buildFaultHistory } from '../cluster/periods.ts';
import { createHomelabScenario, type Scenario } from '../cluster/scenario.ts';
import { getWorldAt } from '../cluster/world.ts';
import { buildConfigurationFiles, getFakeTalosCa } from '../machine/machine-configuration.ts';
import { createUpgraderDriver, playNight } from '../other-upgrader/driver.ts';
import { upgradersByFault } from '../other-upgrader/state.ts';
import { getCertFingerprint } from '../output/checksums.ts';
import {
  appendAction,
  createActionReader,
  getPracticePaths,
  practiceFolderEnvName,
  practiceFolderPrefix,
  removeStalePracticeFolders,
} from './practice-folder.ts';

export { createBareScenario } from '../bare/machines.ts';
export { createAgedScenario, createFleetWithFaults, createUpgradedScenario } from '../cluster/clusters.ts';
export type { Fault } from '../cluster/fault-catalogue.ts';
export { faultDescriptions, faultNames, isClusterWideFault } from '../cluster/fault-catalogue.ts';
export {
  createExtraScenarios,
  createMirroredScenario,
  extraContextSettings,
  type MirroredCluster,
  type MirroredNode,
} from '../cluster/mirrored-cluster.ts';
export type { Scenario } from '../cluster/scenario.ts';
export { createHomelabScenario } from '../cluster/scenario.ts';

/** A practice cluster is a private folder that the simulated talosctl reads on every call. */
export interface PracticeCluster {
  readonly directory: string;
  /** The file does not exist until a machine belongs to a cluster. */
  readonly talosconfigPath: string;
  readonly environment: Readonly<Record<string, string>>;
  /** Activates the fault. Throws AppError if the cluster has no such node. */
  readonly applyFault: (fault: Fault) => void;
  /** Clears the given fault, on every node if the fault names no node. Without an argument, clears all faults. */
  readonly clearFaults: (fault?: Fault) => void;
  /** Returns all active faults, whoever set them. `node` is an address, or null for the whole cluster. */
  readonly activeFaults: () => readonly Fault[];
  /** Returns the simulated client certificate's role and expiry (epoch ms). The talosconfig has only a placeholder. */
  readonly certificate: () => { readonly role: string; readonly notAfter: number };
  /** Returns the fingerprint that a machine in maintenance mode shows on its console, or null if it is unknown. */
  readonly fingerprint: (address: string) => string | null;
  /** Clears the fault if it is active, and otherwise sets it. Throws AppError if the cluster has no such node. */
  readonly toggle: (fault: Fault) => void;
  /** Deletes the folder synchronously. A second call does nothing. */
  readonly remove: () => void;
}

/**
 * Parses a fault from the command line, such as `half`, `node-down:m1mac` or `node-down:192.168.1.103`. Throws AppError
 * 'configuration' for an unknown name. The node is checked when the fault is applied.
 */
export function parseFault(text: string): Fault {
  const fault = parseFaultSpec(text);
  if ('problem' in fault) throw new AppError('configuration', fault.problem, `known faults: ${faultNames.join(', ')}`);
  return fault;
}

/**
 * Creates the folder with mode 0700 and its files with mode 0600. `scenario` overrides parts of the three-node homelab,
 * and `neighbours` become additional contexts in the talosconfig.
 */
export function createPracticeCluster(options: {
  faults?: readonly Fault[];
  scenario?: Partial<Scenario>;
  neighbours?: readonly Scenario[];
}): PracticeCluster {
  const faults = options.faults ?? options.scenario?.faults ?? [];
  const given: Scenario = { ...createHomelabScenario(Date.now()), ...options.scenario, faults };
  for (const fault of faults) resolveFaultOrThrow(given, fault);
  const { scenario, actions } = playNight(given);
  removeStalePracticeFolders();
  const directory = mkdtempSync(join(tmpdir(), practiceFolderPrefix));
  const files = getPracticePaths(directory);
  const write = (path: string, text: string) => writeFileSync(path, text, { mode: 0o600, flag: 'wx' });
  write(files.scenario, JSON.stringify(scenario));
  write(files.actions, '');
  for (const action of actions) appendAction(directory, action);
  if (!scenario.bare) write(files.talosconfig, buildTalosconfigYaml(scenario, options.neighbours ?? []));
  mkdirSync(files.configuration, { mode: 0o700 });
  for (const [name, text] of buildConfigurationFiles(scenario)) write(join(files.configuration, name), text);
  const readActions = createActionReader(directory);
  const activeFaults = () => buildFaultHistory(scenario, readActions(), Date.now()).at(-1)?.faults ?? [];
  const upgrader = createUpgraderDriver(directory, scenario);
  if (faults.some(({ name }) => name in upgradersByFault)) upgrader.wake();
  const applyFault = (fault: Fault) => {
    resolveFaultOrThrow(scenario, fault);
    appendAction(directory, { at: Date.now(), fault: fault.name, node: fault.node });
    if (fault.name in upgradersByFault) upgrader.wake();
  };
  const clearFaults = (fault?: Fault) =>
    appendAction(directory, { at: Date.now(), clear: fault?.name ?? 'all', node: fault?.node ?? null });
  return {
    directory,
    talosconfigPath: files.talosconfig,
    environment: { [practiceFolderEnvName]: directory },
    applyFault,
    clearFaults,
    activeFaults,
    certificate: () => {
      const world = getWorldAt(scenario, readActions(), Date.now());
      return { role: getClientRole(world), notAfter: getCertificateExpiry(world) };
    },
    fingerprint: (address) => {
      const machine = scenario.bare?.find(({ node }) => node.address === address);
      return machine ? getCertFingerprint(machine.node) : null;
    },
    toggle: (fault) => {
      const requested = resolveFaultOrThrow(scenario, fault);
      const isActive = activeFaults().some(({ name, node }) => name === requested.name && node === requested.node);
      (isActive ? clearFaults : applyFault)(requested);
      // A cluster-wide fault may change the certificate's role, so the talosconfig is touched to look replaced.
      if (requested.node === null && existsSync(files.talosconfig))
        utimesSync(files.talosconfig, new Date(), new Date());
    },
    remove: () => {
      upgrader.stop();
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

function resolveFaultOrThrow(scenario: Scenario, fault: Fault): ActiveFault {
  const resolved = resolveFault(scenario, fault);
  if ('problem' in resolved) throw new AppError('configuration', resolved.problem);
  return resolved;
}

/** The client certificate and key are placeholders, because no connection is ever made. */
function buildTalosconfigYaml(scenario: Scenario, neighbours: readonly Scenario[]): string {
  const placeholder = Buffer.from('practice cluster: nothing secret here\n').toString('base64');
  const contexts = [scenario, ...neighbours].map((clusterScenario) => [
    clusterScenario.clusterName,
    {
      endpoints: clusterScenario.endpoints,
      nodes: clusterScenario.nodes.map((node) => node.address),
      ca: getFakeTalosCa(clusterScenario),
      crt: placeholder,
      key: placeholder,
    },
  ]);
  return stringify({ context: scenario.clusterName, contexts: Object.fromEntries(contexts) });
}
