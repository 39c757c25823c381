/** The types from a recording of `get rd`, used for all versions. Format: type|display|namespace|aliases|columns. */
const listedTypeRecords: readonly string[] = [
  'AddressStatuses.net.talos.dev|AddressStatus|network|address addresses addressstatus as|Address={.address};Link={.linkName}',
  'Affiliates.cluster.talos.dev|Affiliate|cluster|affiliate|Hostname={.hostname};Machine Type={.machineType};Addresses={.addresses}',
  'CPUStats.perf.talos.dev|CPUStat|perf|cpustat cpus|User={.cpuTotal.user};System={.cpuTotal.system}',
  'Diagnostics.runtime.talos.dev|Diagnostic|runtime|diagnostic|Message={.message}',
  'DiscoveredVolumes.block.talos.dev|DiscoveredVolume|runtime|discoveredvolume dv dvs|Type={.type};Size={.pretty_size};Discovered={.name};Label={.label};PartitionLabel={.partition_label}',
  'Disks.block.talos.dev|Disk|runtime|disk|Size={.pretty_size};Read Only={.readonly};Transport={.transport};Rotational={.rotational};WWID={.wwid};Model={.model};Serial={.serial}',
  'Endpoints.kubernetes.talos.dev|Endpoint|controlplane|endpoint|Addresses={.addresses};Hosts={.hosts}',
  'EtcdMembers.etcd.talos.dev|EtcdMember|etcd|etcdmember em ems|Member ID={.memberID}',
  'EtcdSpecs.etcd.talos.dev|EtcdSpec|etcd|etcdspec es|Name={.name};AdvertisedAddresses={.advertisedAddresses};ListenPeerAddresses={.listenPeerAddresses};ListenClientAddresses={.listenClientAddresses}',
  'ExtensionStatuses.runtime.talos.dev|ExtensionStatus|runtime|extensions extensionstatus es|Name={.metadata.name};Version={.metadata.version}',
  'HostnameStatuses.net.talos.dev|HostnameStatus|network|hostname hostnamestatus hs|Hostname={.hostname};Domainname={.domainname}',
  'Identities.cluster.talos.dev|Identity|cluster|identity|ID={.nodeId}',
  'Infos.cluster.talos.dev|Info|cluster|info|Cluster ID={.clusterId};Cluster Name={.clusterName}',
  'KernelCmdlines.runtime.talos.dev|KernelCmdline|runtime|cmdline kernelcmdline kc kcs|Cmdline={.cmdline}',
  'KubeletSpecs.kubernetes.talos.dev|KubeletSpec|k8s|kubeletspec ks|',
  'LinkStatuses.net.talos.dev|LinkStatus|network|link links linkstatus ls|Alias={.alias};Type={.type};Kind={.kind};Hw Addr={.hardwareAddr};Oper State={.operationalState};Link State={.linkState}',
  'LoadedKernelModules.runtime.talos.dev|LoadedKernelModule|runtime|module modules loadedkernelmodule lkm lkms|State={.state}',
  'MachineConfigs.config.talos.dev|MachineConfig|config|machineconfig mc mcs|',
  'MachineResetSignals.runtime.talos.dev|MachineResetSignal|runtime|machineresetsignal mrs|',
  'MachineStatuses.runtime.talos.dev|MachineStatus|runtime|machinestatus ms|Stage={.stage};Ready={.status.ready}',
  'MachineTypes.config.talos.dev|MachineType|config|machinetype mt mts|Type={@}',
  'Members.cluster.talos.dev|Member|cluster|member|Hostname={.hostname};Machine Type={.machineType};OS={.operatingSystem};Addresses={.addresses}',
  'MemoryModules.hardware.talos.dev|MemoryModule|hardware|memorymodules ram memorymodule mm mms|Manufacturer={.manufacturer};Model={.productName};SizeMiB={.sizeMiB}',
  'MemoryStats.perf.talos.dev|MemoryStat|perf|memorystat ms|Used={.used};Total={.total}',
  'MetaKeys.runtime.talos.dev|MetaKey|runtime|meta metakey mk mks|Value={.value}',
  'MountStatuses.runtime.talos.dev|MountStatus|runtime|mounts|Source={.source};Target={.target};Filesystem Type={.filesystemType}',
  'Namespaces.meta.cosi.dev|Namespace|meta|ns namespace|',
  'NetworkStatuses.net.talos.dev|NetworkStatus|network|netstatus netstatuses networkstatus ns|Address={.addressReady};Connectivity={.connectivityReady};Hostname={.hostnameReady};Etc={.etcFilesReady}',
  'NodeAddresses.net.talos.dev|NodeAddress|network|nodeaddress na nas|Addresses={.addresses};SortAlgorithm={.sortAlgorithm}',
  'NodeIPs.kubernetes.talos.dev|NodeIP|k8s|nodeip nip nips|',
  'Nodenames.kubernetes.talos.dev|Nodename|k8s|nodename|Nodename={.nodename}',
  'NodeStatuses.kubernetes.talos.dev|NodeStatus|k8s|nodestatus ns|Ready={.nodeReady};Unschedulable={.unschedulable}',
  'PlatformMetadatas.talos.dev|PlatformMetadata|runtime|platformmetadata pm pms|Platform={.platform};Type={.instanceType};Region={.region};Zone={.zone}',
  'ProbeStatuses.net.talos.dev|ProbeStatus|network|probe probes probestatus ps|Success={.success}',
  'Processors.hardware.talos.dev|Processor|hardware|cpus cpu processor|Manufacturer={.manufacturer};Model={.productName};Cores={.coreCount};Threads={.threadCount}',
  'ResolverStatuses.net.talos.dev|ResolverStatus|network|resolvers resolverstatus rs|Resolvers={.dnsServers};Search Domains={.searchDomains}',
  'ResourceDefinitions.meta.cosi.dev|ResourceDefinition|meta|api-resources resourcedefinition rd rds|Aliases={.aliases[:]}',
  'RouteStatuses.net.talos.dev|RouteStatus|network|route routes routestatus rs|Destination={.dst};Gateway={.gateway};Link={.outLinkName};Metric={.priority}',
  'SecurityStates.talos.dev|SecurityState|runtime|securitystate ss|SecureBoot={.secureBoot};UKISigningKeyFingerprint={.ukiSigningKeyFingerprint};PCRSigningKeyFingerprint={.pcrSigningKeyFingerprint};SELinuxState={.selinuxState};ModuleSignatureEnforced={.moduleSignatureEnforced}',
  'Services.v1alpha1.talos.dev|Service|runtime|svc service|Running={.running};Healthy={.healthy};Health Unknown={.unknown}',
  'StaticPodStatuses.kubernetes.talos.dev|StaticPodStatus|k8s|podstatus staticpodstatus sps|Ready={.conditions[?(@.type=="Ready")].status}',
  'SystemDisks.block.talos.dev|SystemDisk|runtime|systemdisk sd sds|Disk={.diskID}',
  'SystemInformations.hardware.talos.dev|SystemInformation|hardware|systeminformation systeminformation si sis|Manufacturer={.manufacturer};ProductName={.productName};Version={.version};SerialNumber={.serialnumber};UUID={.uuid};WakeUpType={.wakeUpType};SKUNumber={.skuNumber}',
  'TimeServerStatuses.net.talos.dev|TimeServerStatus|network|timeserver timeservers timeserverstatus tss|Timeservers={.timeServers}',
  'TimeStatuses.v1alpha1.talos.dev|TimeStatus|runtime|timestatus ts|Synced={.synced}',
  'UniqueMachineTokens.runtime.talos.dev|UniqueMachineToken|runtime|uniquemachinetoken umt umts|Token={.token}',
  'Versions.runtime.talos.dev|Version|runtime|version|Name={.name};Version={.version}',
  'VolumeStatuses.block.talos.dev|VolumeStatus|runtime|volumestatus vs|Type={.type};Phase={.phase};Location={.location};Size={.prettySize}',
];

/** These types were not recorded, so the simulated `get rd` does not list them. */
const unlistedTypeRecords: readonly string[] = [
  'BootedEntries.talos.dev|BootedEntry|runtime|bootedentry be bes|Booted Entry={.bootedEntry}',
  'ServicePIDs.runtime.talos.dev|ServicePID|runtime|servicepid spid spids|PID={.pid}',
  'ContainerStatuses.containers.talos.dev|ContainerStatus|containers||State={.state};Health={.health}',
  'VirtualMachineStatuses.hypervisor.talos.dev|VirtualMachineStatus|hypervisor||Power={.powerState};Stage={.stage}',
  'DNSUpstreams.net.talos.dev|DNSUpstream|network||Healthy={.healthy};Address={.addr}',
  'EtcdMembershipStatuses.etcd.talos.dev|EtcdMembershipStatus|etcd|etcdmembershipstatus|Phase={.phase};Member ID={.memberID};Error={.error}',
  'EtcFileStatuses.files.talos.dev|EtcFileStatus|files||',
  'ImageFactorySchematics.runtime.talos.dev|ImageFactorySchematic|runtime||',
  'KernelParamSpecs.runtime.talos.dev|KernelParamSpec|runtime||',
  'KernelParamStatuses.runtime.talos.dev|KernelParamStatus|runtime||Current={.current};Default={.default};Unsupported={.unsupported}',
  'KubePrismEndpoints.kubernetes.talos.dev|KubePrismEndpoint|k8s||Hosts={.endpoints[*].host};Ports={.endpoints[*].port}',
  'KubeSpanPeerStatuses.kubespan.talos.dev|KubeSpanPeerStatus|kubespan||Label={.label};Endpoint={.endpoint};State={.state};Rx={.receiveBytes};Tx={.transmitBytes}',
  'LinkSpecs.net.talos.dev|LinkSpec|network||',
  'NodeIPConfigs.kubernetes.talos.dev|NodeIPConfig|k8s||',
  'NodeLabelSpecs.k8s.talos.dev|NodeLabelSpec|k8s||Value={.value}',
  'OOMActions.talos.dev|OOMAction|runtime||Time={.time};Score={.score}',
  'OperatorSpecs.net.talos.dev|OperatorSpec|network||',
  'PCIDevices.hardware.talos.dev|PCIDevice|hardware||Class={.class};Subclass={.subclass};Vendor={.vendor};Product={.product}',
  'StaticPods.kubernetes.talos.dev|StaticPod|k8s||',
  'UnattendedInstallStatuses.runtime.talos.dev|UnattendedInstallStatus|runtime|unattendedinstallstatus|Phase={.phase}',
];

interface PrintColumn {
  readonly name: string;
  readonly jsonPath: string;
}

export interface ResourceType {
  /** The full type, such as MachineStatuses.runtime.talos.dev. */
  readonly type: string;
  /** The name in the table's TYPE column, such as MachineStatus. */
  readonly display: string;
  readonly namespace: string;
  readonly aliases: readonly string[];
  readonly columns: readonly PrintColumn[];
}

function parseTypeRecord(line: string): ResourceType {
  const [type = '', display = '', namespace = '', aliases = '', columns = ''] = line.split('|');
  return {
    type,
    display,
    namespace,
    aliases: aliases.split(' ').filter(Boolean),
    columns: columns
      .split(';')
      .filter(Boolean)
      .map((column) => {
        const [name = '', ...path] = column.split('=');
        return { name, jsonPath: path.join('=') };
      }),
  };
}

const listedResourceTypes = listedTypeRecords.map(parseTypeRecord);
const allResourceTypes = [...listedResourceTypes, ...unlistedTypeRecords.map(parseTypeRecord)];

const sensitiveTypeNames = ['MachineConfigs.config.talos.dev', 'NodeLabelSpecs.k8s.talos.dev', 'OOMActions.talos.dev'];

/** Only os:admin may read a sensitive type. */
export const isSensitiveType = ({ type }: ResourceType): boolean => sensitiveTypeNames.includes(type);

const typeWithoutAutoAliases = 'MountStatuses.runtime.talos.dev';

/** Returns the prefixes of a type name, such as "members", "members.cluster" and "members.cluster.talos". */
function listAutomaticAliases(type: string): readonly string[] {
  const parts = type.toLowerCase().split('.');
  return parts.slice(0, -1).map((_, at) => parts.slice(0, at + 1).join('.'));
}

function buildDefinitionSpec(resourceType: ResourceType): unknown {
  const { type, display, namespace, aliases, columns } = resourceType;
  const hasAutoAliases = type !== typeWithoutAutoAliases;
  return {
    aliases,
    allAliases: [...(hasAutoAliases ? listAutomaticAliases(type) : []), ...aliases],
    defaultNamespace: namespace,
    displayType: display,
    printColumns: columns,
    ...(isSensitiveType(resourceType) ? { sensitivity: 'sensitive' } : {}),
    ...(hasAutoAliases ? {} : { skipAutomaticAliases: true }),
    type,
  };
}

export const resourceDefinitions = listedResourceTypes.map((type) => ({
  id: type.type.toLowerCase(),
  spec: buildDefinitionSpec(type),
}));

/** An ambiguous alias matches more than one type. */
export const findTypesByAlias = (name: string): readonly ResourceType[] =>
  listedResourceTypes.filter(({ aliases }) => aliases.includes(name));

/** Matches the full type, a prefix of it that ends before a dot, or the name in the TYPE column. */
export function findTypeByName(name: string): ResourceType | undefined {
  return allResourceTypes.find(
    ({ type, display }) =>
      [type, display].some((candidate) => candidate.toLowerCase() === name) ||
      type.toLowerCase().startsWith(`${name}.`),
  );
}

/** Evaluates the column's JSONPath. Only the subset that these columns use is supported. */
export function formatColumnValue(spec: unknown, { jsonPath }: PrintColumn): string {
  const conditionType = /@\.type=="(\w+)"/.exec(jsonPath)?.[1];
  const keys = [...jsonPath.replace(/\[.*\]/, '').matchAll(/\w+/g)];
  const value = keys.reduce<unknown>((inner, [key]) => {
    const fields = Array.isArray(inner) ? inner.find(({ type }) => type === conditionType) : inner;
    return fields?.[key as keyof typeof fields];
  }, spec);
  if (jsonPath.includes('[:]') && Array.isArray(value)) return value.join(' ');
  return typeof value === 'string' ? value : (JSON.stringify(value) ?? '');
}
