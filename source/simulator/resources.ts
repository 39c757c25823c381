import { configurationResources } from './configuration-resources.ts';
import { diskResources } from './disk-resources.ts';
import { holds } from './faults.ts';
import { hardwareResources } from './hardware.ts';
import { kernelCommandLine } from './kernel.ts';
import { factorySchematic, machineConfiguration } from './machine-configuration.ts';
import { networkResources } from './network-resources.ts';
import { stretches } from './periods.ts';
import {
  changeInUse,
  controlPlanePods,
  extensionStatuses,
  findLastConfigChange,
  machineStatus,
  members,
  memoryStatistics,
  nodeStatus,
  processorStatistics,
  type Resource,
  type ResourcesByType,
  sinceBoot,
} from './resource-specs.ts';
import { findTypeByName, type ResourceType, resourceDefinitions, typesNamed } from './resource-types.ts';
import { parseMinorVersion } from './scenario.ts';
import { seeded } from './seeded.ts';
import { listSimulatedServices } from './services.ts';
import { staticPodStatus } from './static-pods.ts';
import type { NodeState, World } from './world-state.ts';

/** Talos gets the status of static pods from the kubelet, so there is none while the kubelet cannot start. */
const withoutPodStatus = ['static-pods-missing', 'image-missing'] as const;

/** A type that is missing here has no resources on any node, because the app never requests it. */
const resources: ResourcesByType = {
  resourcedefinitions: (state) => resourceDefinitions.map(({ id, spec }) => sinceBoot(state, id, spec)),
  machinestatuses: (state) => [machineStatus(state)],
  machinetypes: (state) => [sinceBoot(state, 'machine-type', state.node.role)],
  kubeletspecs: (state) => {
    // The port changes at each boot. Only the configuration conversion reads it.
    const staticPodURL = `http://127.0.0.1:${32_768 + (Math.floor(state.bootedAt / 1000) % 28_000)}`;
    const spec = {
      config: state.life && parseMinorVersion(state.node.talosVersion) >= 14 ? { staticPodURL } : {},
      expectedNodename: state.hostname,
      image: `ghcr.io/siderolabs/kubelet:${state.node.kubernetesVersion}`,
    };
    const change = changeInUse(state, ({ hostname, kubernetesVersion }) => [hostname, kubernetesVersion]);
    return [{ id: 'kubelet', change, spec }];
  },
  etcdmembers: (state) => {
    const memberID = state.node.etcdMemberId;
    return memberID === null || state.booting || state.etcdLost ? [] : [sinceBoot(state, 'local', { memberID })];
  },
  nodestatuses: (state) => (state.nodeDeleted ? [] : [nodeStatus(state)]),
  nodenames: (state) => [
    sinceBoot(state, 'nodename', {
      hostnameVersion: '1',
      nodename: state.hostname,
      skipNodeRegistration: false,
    }),
  ],
  cpustats: (state, world) => [processorStatistics(state, world.now)],
  memorystats: (state, world) => [memoryStatistics(state, world.now)],
  extensionstatuses: extensionStatuses,
  identities: (state) => [sinceBoot(state, 'local', { nodeId: state.node.nodeId })],
  hostnamestatuses: (state) => {
    const change = changeInUse(state, (node) => node.hostname);
    return [{ id: 'hostname', change, spec: { domainname: '', hostname: state.hostname } }];
  },
  members,
  infos: (state, { scenario: { clusterId, clusterName } }) => [sinceBoot(state, 'current', { clusterId, clusterName })],
  kubeprismendpoints: (state, { scenario }) => {
    const { hostname, port } = new URL(scenario.clusterEndpoint);
    return [sinceBoot(state, 'k8s-cluster', { endpoints: [{ host: hostname, port: Number(port || 443) }] })];
  },
  nodeipconfigs: (state) => [sinceBoot(state, 'kubelet', { excludeSubnets: ['10.244.0.0/16', '10.96.0.0/12'] })],
  platformmetadatas: (state, { scenario: { platform } }) => [
    sinceBoot(state, 'platformmetadata', { hostname: state.hostname, platform }),
  ],
  versions: (state) => [sinceBoot(state, 'version', { name: 'Talos', version: state.node.talosVersion })],
  timestatuses: (state) => {
    const synced = !state.booting && !state.clockOff;
    return [sinceBoot(state, 'node', { epoch: 1, syncDisabled: false, synced })];
  },
  services: runningServices,
  nodeips: (state) => (state.life ? [sinceBoot(state, 'kubelet', { addresses: [state.node.address] })] : []),
  staticpodstatuses: (state, world) =>
    state.node.role !== 'controlplane' || state.booting || withoutPodStatus.some(state.has)
      ? []
      : controlPlanePods.map((name) => staticPodStatus(state, name, world)),
  diagnostics,
  oomactions: memoryActions,
  bootedentries: (state) =>
    state.installed.bootedWithUki
      ? [sinceBoot(state, 'bootedentry', { bootedEntry: `talos-${state.node.talosVersion}.efi` })]
      : [],
  securitystates: (state) => [securityState(state)],
  kernelcmdlines: (state, world) => [sinceBoot(state, 'cmdline', { cmdline: kernelCommandLine(world, state) })],
  machineconfigs: machineConfigurations,
  imagefactoryschematics: (state, world) => {
    const spec = factorySchematic(world, state);
    return spec === null ? [] : [sinceBoot(state, 'schematic', spec)];
  },
  ...diskResources,
  ...networkResources,
  ...hardwareResources,
  ...configurationResources,
};

/** Maps a type to the Talos 1.x minor that introduced it. Other types exist in every simulated version. */
const since: Readonly<Record<string, number>> = {
  dnsupstreams: 7,
  diagnostics: 8,
  discoveredvolumes: 8,
  disks: 8,
  systemdisks: 8,
  volumestatuses: 8,
  versions: 10,
  bootedentries: 11,
  kernelcmdlines: 11,
  oomactions: 12,
  imagefactoryschematics: 14,
};

/** As in the recordings, a service that is not running has no resource. */
function runningServices(state: NodeState, { now }: World): readonly Resource[] {
  return listSimulatedServices(state, now)
    .filter((service) => service.state === 'Running')
    .map(({ id, health, events }) => {
      const healthy = health === 'OK';
      const later = events.filter(({ at }) => at > state.bootedAt + 60_000);
      const change = { version: 1 + later.length, at: later[0]?.at ?? state.bootedAt };
      return { id, change, spec: { healthy, running: true, unknown: !healthy } };
    });
}

function diagnostics(state: NodeState, { faults }: World): readonly Resource[] {
  if (!holds(faults, 'request-pending', state.node.address)) return [];
  // This text is not from a recording, but from machined's diagnostics/kubelet_csr_not_approved.go.
  const message = 'kubelet server certificate rotation is enabled, but CSR is not approved';
  const request = seeded(state.node.nodeId, 'request').toString(36).padStart(5, 'x').slice(0, 5);
  const details = ['kubelet API error: remote error: tls: internal error', `pending CSRs: csr-${request}`];
  return [sinceBoot(state, 'kubelet-csr', { details, message })];
}

/** Lists the processes that Talos killed to free memory (controllers/runtime/oom.go). */
function memoryActions(state: NodeState, { history }: World): readonly Resource[] {
  return stretches(history, 'out-of-memory', state.node.address).map(({ from: at }, index) => ({
    id: index + 1,
    change: { version: 1, at },
    createdAt: at,
    spec: { processes: ['/usr/bin/java -Xmx24g -jar app.jar'], score: 1250.5, triggerContext: '{}' },
  }));
}

/** The factory signs all Secure Boot images with one key. Its 32 bytes are formatted as Talos prints them. */
const factoryKey = [0, 1, 2, 3, 4, 5, 6, 7]
  .map((part) => seeded('factory', 'pcr', part).toString(16).padStart(8, '0').toUpperCase())
  .join('')
  .replaceAll(/..(?=.)/g, '$&:');

/** Returns fields that the recordings lack. They are added only if the scenario has `life` set. */
function laterSecurity(state: NodeState): Readonly<Record<string, string>> {
  if (!state.life) return {};
  return {
    ...(state.installed.secureBoot ? { pcrSigningKeyFingerprint: factoryKey } : {}),
    ...(parseMinorVersion(state.node.talosVersion) >= 10 ? { selinuxState: 'enabled, permissive' } : {}),
  };
}

function securityState(state: NodeState): Resource {
  const { secureBoot, bootedWithUki } = state.installed;
  const spec = {
    ...(bootedWithUki === null ? {} : { bootedWithUKI: bootedWithUki }),
    moduleSignatureEnforced: true,
    secureBoot,
    ...laterSecurity(state),
  };
  return sinceBoot(state, 'securitystate', spec);
}

/** Returns the saved configuration (Talos 1.10 and later) and the active one. A request with no ID gets both. */
function machineConfigurations(state: NodeState, world: World): readonly Resource[] {
  const isOld = parseMinorVersion(state.node.talosVersion) < 10;
  const all = { persistent: 'disk', v1alpha1: 'active' } as const;
  return Object.entries(all)
    .filter(([id]) => id === 'v1alpha1' || !isOld)
    .map(([id, which]) => ({
      id,
      change: findLastConfigChange(state, (configState) => configState[which]),
      spec: machineConfiguration(world, state, which),
    }));
}

export interface ResolvedResourceType extends ResourceType {
  readonly of: (state: NodeState, world: World) => readonly Resource[];
}

/** Returns null if the name is unknown to this node's Talos version or is an ambiguous alias. */
export function findResourceType(name: string, state: NodeState): ResolvedResourceType | null {
  const lower = name.toLowerCase();
  const [type = findTypeByName(lower), another] = typesNamed(lower);
  if (type === undefined || another !== undefined) return null;
  const [key = ''] = type.type.toLowerCase().split('.');
  if ((since[key] ?? 0) > parseMinorVersion(state.node.talosVersion)) return null;
  return { ...type, of: resources[key] ?? (() => []) };
}
