import { isFaultActive } from '../cluster/faults.ts';
import { findFaultIntervals } from '../cluster/periods.ts';
import { parseMinorVersion } from '../cluster/scenario.ts';
import type { NodeState, World } from '../cluster/world-state.ts';
import { getMembershipSpec } from '../etcd/membership-status.ts';
import { hardwareResourcesByType } from '../machine/hardware.ts';
import { formatProcCmdline } from '../machine/kernel.ts';
import { getFactorySchematicSpec, getNodeConfigurationText } from '../machine/machine-configuration.ts';
import { listSimulatedServices } from '../machine/services.ts';
import { buildStaticPodStatus } from '../machine/static-pods.ts';
import { seededHex, seededRandom } from '../seeded-random.ts';
import { hasRunningInstaller } from '../upgrade/releases.ts';
import { configurationResources } from './configuration-resources.ts';
import { diskResourcesByType } from './disk-resources.ts';
import { networkResourceBuilders } from './network-resources.ts';
import {
  buildCpuStatResource,
  buildExtensionStatuses,
  buildMachineStatus,
  buildMemberResources,
  buildMemoryStatResource,
  buildNodeStatus,
  buildUnchangedResource,
  controlPlanePodNames,
  findActiveConfigChange,
  findLastConfigChange,
  type ResourceBuildersByType,
  type SimulatedResource,
} from './resource-specs.ts';
import { findTypeByName, findTypesByAlias, type ResourceType, resourceDefinitions } from './resource-types.ts';

/** Talos gets the status of static pods from the kubelet, so there is none while the kubelet cannot start. */
const faultsHidingPodStatus = ['static-pods-missing', 'image-missing'] as const;

/** A type that is missing here has no resources on any node, because the app never requests it. */
const resourceBuildersByType: ResourceBuildersByType = {
  resourcedefinitions: (state) => resourceDefinitions.map(({ id, spec }) => buildUnchangedResource(state, id, spec)),
  machinestatuses: (state) => [buildMachineStatus(state)],
  machinetypes: (state) => [buildUnchangedResource(state, 'machine-type', state.node.role)],
  kubeletspecs: (state) => {
    // The port changes at each boot. The app reads this URL only when it converts a configuration.
    const staticPodURL = `http://127.0.0.1:${32_768 + (Math.floor(state.bootedAt / 1000) % 28_000)}`;
    const spec = {
      config: state.hasVaryingLoad && parseMinorVersion(state.node.talosVersion) >= 14 ? { staticPodURL } : {},
      expectedNodename: state.hostname,
      image: `ghcr.io/siderolabs/kubelet:${state.node.kubernetesVersion}`,
    };
    const change = findActiveConfigChange(state, ({ hostname, kubernetesVersion }) => [hostname, kubernetesVersion]);
    return [{ id: 'kubelet', change, spec }];
  },
  etcdmembers: (state) => {
    const memberID = state.node.etcdMemberId;
    return memberID === null || state.booting || state.etcdLost
      ? []
      : [buildUnchangedResource(state, 'local', { memberID })];
  },
  etcdmembershipstatuses: (state, world) => {
    const spec = getMembershipSpec(state, world);
    return spec === null ? [] : [buildUnchangedResource(state, 'etcd', spec)];
  },
  unattendedinstallstatuses: (state) => {
    const spec = state.node.unattendedInstall;
    return spec ? [buildUnchangedResource(state, 'unattended-install', spec)] : [];
  },
  nodestatuses: (state) => (state.nodeDeleted || state.isApiServerLate ? [] : [buildNodeStatus(state)]),
  nodenames: (state) => [
    buildUnchangedResource(state, 'nodename', {
      hostnameVersion: '1',
      nodename: state.hostname,
      skipNodeRegistration: false,
    }),
  ],
  cpustats: (state, world) => [buildCpuStatResource(state, world.now)],
  memorystats: (state, world) => [buildMemoryStatResource(state, world.now)],
  extensionstatuses: buildExtensionStatuses,
  identities: (state) => [buildUnchangedResource(state, 'local', { nodeId: state.node.nodeId })],
  hostnamestatuses: (state) => {
    const change = findActiveConfigChange(state, (node) => node.hostname);
    return [{ id: 'hostname', change, spec: { domainname: '', hostname: state.hostname } }];
  },
  members: buildMemberResources,
  infos: (state, { scenario: { clusterId, clusterName } }) => [
    buildUnchangedResource(state, 'current', { clusterId, clusterName }),
  ],
  kubeprismendpoints: (state, { scenario }) => {
    const { hostname, port } = new URL(scenario.clusterEndpoint);
    return [
      buildUnchangedResource(state, 'k8s-cluster', { endpoints: [{ host: hostname, port: Number(port || 443) }] }),
    ];
  },
  nodeipconfigs: (state) => [
    buildUnchangedResource(state, 'kubelet', { excludeSubnets: ['10.244.0.0/16', '10.96.0.0/12'] }),
  ],
  platformmetadatas: (state, { scenario: { platform } }) => [
    buildUnchangedResource(state, 'platformmetadata', { hostname: state.hostname, platform }),
  ],
  versions: (state) => [buildUnchangedResource(state, 'version', { name: 'Talos', version: state.node.talosVersion })],
  timestatuses: (state) => {
    const synced = !state.booting && !state.clockOff;
    return [buildUnchangedResource(state, 'node', { epoch: 1, syncDisabled: false, synced })];
  },
  services: buildServiceResources,
  nodeips: (state) =>
    state.hasVaryingLoad ? [buildUnchangedResource(state, 'kubelet', { addresses: [state.node.address] })] : [],
  staticpodstatuses: (state, world) =>
    state.node.role !== 'controlplane' || state.booting || faultsHidingPodStatus.some(state.has)
      ? []
      : controlPlanePodNames.map((name) => buildStaticPodStatus(state, name, world)),
  diagnostics: buildDiagnostics,
  oomactions: buildOomActions,
  bootedentries: (state) =>
    state.installed.bootedWithUki
      ? [buildUnchangedResource(state, 'bootedentry', { bootedEntry: `talos-${state.node.talosVersion}.efi` })]
      : [],
  servicepids: (state, { actions, now }) =>
    Object.entries({ machined: 1, ...(hasRunningInstaller(state.node, actions, now) && { installer: 886 }) }).map(
      ([id, pid]) => buildUnchangedResource(state, id, { pid }),
    ),
  securitystates: (state) => [buildSecurityState(state)],
  kernelcmdlines: (state, world) => [
    buildUnchangedResource(state, 'cmdline', { cmdline: formatProcCmdline(world, state) }),
  ],
  machineconfigs: buildMachineConfigs,
  imagefactoryschematics: (state, world) => {
    const spec = getFactorySchematicSpec(world, state);
    return spec === null ? [] : [buildUnchangedResource(state, 'schematic', spec)];
  },
  ...diskResourcesByType,
  ...networkResourceBuilders,
  ...hardwareResourcesByType,
  ...configurationResources,
};

/** Maps a type to the Talos 1.x minor that introduced it. Other types exist in every simulated version. */
const firstMinorByType: Readonly<Record<string, number>> = {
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
  servicepids: 13,
  imagefactoryschematics: 14,
  unattendedinstallstatuses: 14,
  etcdmembershipstatuses: 15,
  containerstatuses: 15,
  virtualmachinestatuses: 15,
};

/** As in the recordings, a service that is not running has no resource. */
function buildServiceResources(state: NodeState, { now }: World): readonly SimulatedResource[] {
  return listSimulatedServices(state, now)
    .filter((service) => service.state === 'Running')
    .map(({ id, health, events }) => {
      const healthy = health === 'OK';
      const later = events.filter(({ at }) => at > state.bootedAt + 60_000);
      const change = { version: 1 + later.length, at: later[0]?.at ?? state.bootedAt };
      return { id, change, spec: { healthy, running: true, unknown: !healthy } };
    });
}

function buildDiagnostics(state: NodeState, { faults }: World): readonly SimulatedResource[] {
  if (!isFaultActive(faults, 'request-pending', state.node.address)) return [];
  // This text is not from a recording, but from machined's diagnostics/kubelet_csr_not_approved.go.
  const message = 'kubelet server certificate rotation is enabled, but CSR is not approved';
  const request = seededRandom(state.node.nodeId, 'request').toString(36).padStart(5, 'x').slice(0, 5);
  const details = ['kubelet API error: remote error: tls: internal error', `pending CSRs: csr-${request}`];
  return [buildUnchangedResource(state, 'kubelet-csr', { details, message })];
}

/** Lists the processes that Talos killed to free memory (controllers/runtime/oom.go). */
function buildOomActions(state: NodeState, { history }: World): readonly SimulatedResource[] {
  return findFaultIntervals(history, 'out-of-memory', state.node.address).map(({ from: at }, index) => ({
    id: index + 1,
    change: { version: 1, at },
    createdAt: at,
    spec: { processes: ['/usr/bin/java -Xmx24g -jar app.jar'], score: 1250.5, triggerContext: '{}' },
  }));
}

/** The factory signs all Secure Boot images with one key. Its 32 bytes are formatted as Talos prints them. */
const factoryKeyFingerprint = [0, 1, 2, 3, 4, 5, 6, 7]
  .map((part) => seededHex('factory', 'pcr', part).toUpperCase())
  .join('')
  .replaceAll(/..(?=.)/g, '$&:');

/** Returns fields that the recordings lack. They are added only to a cluster that simulates activity (`life`). */
function getExtraSecurityFields(state: NodeState): Readonly<Record<string, string>> {
  if (!state.hasVaryingLoad) return {};
  return {
    ...(state.installed.secureBoot ? { pcrSigningKeyFingerprint: factoryKeyFingerprint } : {}),
    ...(parseMinorVersion(state.node.talosVersion) >= 10 ? { selinuxState: 'enabled, permissive' } : {}),
  };
}

function buildSecurityState(state: NodeState): SimulatedResource {
  const { secureBoot, bootedWithUki } = state.installed;
  const spec = {
    ...(bootedWithUki ? { bootedWithUKI: true } : {}),
    moduleSignatureEnforced: true,
    secureBoot,
    ...getExtraSecurityFields(state),
  };
  return buildUnchangedResource(state, 'securitystate', spec);
}

/** On a running machine, only a new configuration can bring these about. */
const configFaults = ['link-renamed', 'volume-failed', 'virtual-ip-missing', 'kubespan-down'] as const;

function withConfigFaults(change: SimulatedResource['change'], { node }: NodeState, { history, scenario, now }: World) {
  const times = configFaults
    .flatMap((fault) => findFaultIntervals(history, fault, node.address))
    .flatMap(({ from, to }) => [from, to]);
  return { ...change, at: Math.max(change.at, ...times.filter((at) => at > scenario.startedAt && at <= now)) };
}

/** Returns the saved configuration (Talos 1.10 and later) and the active one. A request with no ID gets both. */
function buildMachineConfigs(state: NodeState, world: World): readonly SimulatedResource[] {
  const isOld = parseMinorVersion(state.node.talosVersion) < 10;
  const all = { persistent: 'disk', v1alpha1: 'active' } as const;
  return Object.entries(all)
    .filter(([id]) => id === 'v1alpha1' || !isOld)
    .map(([id, which]) => ({
      id,
      change: withConfigFaults(
        findLastConfigChange(state, (configState) => configState[which]),
        state,
        world,
      ),
      spec: getNodeConfigurationText(world, state, which),
    }));
}

export interface ResolvedResourceType extends ResourceType {
  readonly list: (state: NodeState, world: World) => readonly SimulatedResource[];
}

/** Returns null if the name is unknown to this node's Talos version or is an ambiguous alias. */
export function findResourceType(name: string, state: NodeState): ResolvedResourceType | null {
  const lower = name.toLowerCase();
  const [type = findTypeByName(lower), another] = findTypesByAlias(lower);
  if (type === undefined || another !== undefined) return null;
  const [key = ''] = type.type.toLowerCase().split('.');
  if ((firstMinorByType[key] ?? 0) > parseMinorVersion(state.node.talosVersion)) return null;
  return { ...type, list: resourceBuildersByType[key] ?? (() => []) };
}
