import type { RecordedAction } from '../cluster/actions.ts';
import type { BareMachine, Scenario, SimulatedNode } from '../cluster/scenario.ts';
import { createInstallation } from '../upgrade/installation.ts';
import { parseInstallerVersion } from '../upgrade/releases.ts';
import type { BootstrapAction, ConfigureAction } from './life-cycle-actions.ts';
import { getBareMachineStatus } from './machine-status.ts';
import { getSchematicExtensions } from './machines.ts';

interface ConfiguredMachine {
  readonly machine: BareMachine;
  readonly action: ConfigureAction;
  readonly bootedAt: number;
  readonly isInstalling?: true;
}

const isBootstrapAction = (action: RecordedAction): action is BootstrapAction => 'bootstrapped' in action;

/**
 * Adds the cluster that the bare machines have formed by `now`. Its members are those with the scenario's CA or, if it
 * has none, the newest cluster's CA. A scenario without bare machines is returned unchanged.
 */
export function withFormedCluster(scenario: Scenario, actions: readonly RecordedAction[], now: number): Scenario {
  const { bare } = scenario;
  if (bare === undefined) return scenario;
  const configured = bare.flatMap((machine): readonly ConfiguredMachine[] => {
    const status = getBareMachineStatus(machine, actions, now);
    if (status.stage === 'installing' && status.action.unattended) {
      return [{ machine, action: status.action, bootedAt: machine.node.bootedAt, isInstalling: true }];
    }
    return status.stage === 'configured' ? [{ machine, ...status }] : [];
  });
  const bootstraps = actions.filter(isBootstrapAction).filter(({ at }) => at <= now);
  const authority = scenario.authority ?? findNewestAuthority(configured, bootstraps);
  const members = configured.filter(({ action }) => action.configured.authority === authority);
  const first = members.find(({ action }) => action.configured.role === 'controlplane') ?? members[0];
  const bootstrap = bootstraps.find(({ node }) => members.some(({ action }) => action.node === node));
  return {
    ...scenario,
    nodes: members.map(toSimulatedNode),
    bootstrappedAt: bootstrap?.at ?? null,
    ...(first && {
      clusterName: first.action.configured.clusterName,
      clusterId: first.action.configured.clusterId,
      clusterEndpoint: first.action.configured.endpoint,
    }),
  };
}

/** Returns the CA of the cluster that was bootstrapped last, or else of the machine configured last. */
function findNewestAuthority(
  members: readonly ConfiguredMachine[],
  bootstraps: readonly BootstrapAction[],
): string | null {
  const bootstrap = bootstraps.findLast(({ node }) => members.some(({ action }) => action.node === node));
  const last = members.toSorted((a, b) => a.action.at - b.action.at).at(-1);
  const chosen = members.find(({ action }) => action.node === bootstrap?.node) ?? last;
  return chosen?.action.configured.authority ?? null;
}

function toSimulatedNode({ machine, action, bootedAt, isInstalling }: ConfiguredMachine): SimulatedNode {
  const { node } = machine;
  const { configured, disk } = action;
  const { installImage, virtualAddress, role } = configured;
  const schematic = /\/([0-9a-f]{64})[:@]/.exec(installImage ?? '')?.[1] ?? null;
  const systemDisk = disk ?? '';
  const bytes = node.hardware?.disks.find(({ id }) => id === systemDisk)?.bytes ?? 0;
  const totalBytes = Math.max(0, bytes - systemPartitionBytes);
  return {
    ...node,
    hostname: configured.hostname ?? node.hostname,
    role,
    talosVersion: (installImage === null ? null : parseInstallerVersion(installImage)) ?? node.talosVersion,
    kubernetesVersion: configured.kubernetesVersion,
    schematic,
    extensions: getSchematicExtensions(schematic, machine),
    installation: createInstallation(installImage, {
      systemDisk,
      virtualAddress,
      ephemeral: { totalBytes, availableBytes: Math.floor(totalBytes * 0.97) },
    }),
    bootedAt,
    ...(action.unattended && { unattendedInstall: isInstalling ? action.unattended : { phase: 'installed' } }),
    etcdMemberId: role === 'controlplane' ? node.etcdMemberId : null,
    sysctls: configured.sysctls,
    nodeLabels: configured.nodeLabels,
    components: configured.components,
    configuration: configured.text,
  };
}

/** The total size of all partitions except EPHEMERAL. */
const systemPartitionBytes = 2_400_000_000;
