import { formatNameList } from '../base/count-text.ts';
import { getLastValue, getLoadError, type Loaded } from '../base/loaded.ts';
import { getMinorVersion, isAtLeastMinor } from '../talos/minor-versions.ts';
import { hasFeature } from '../talos/talos-features.ts';
import type { MachineConfigSummary } from './survey.ts';

/**
 * Each kind is listed under the first Talos minor that registers it in pkg/machinery/config/types. The main document
 * has no kind.
 */
const documentKindsByMinor: Readonly<Record<string, string>> = {
  '1.6': `
    EventSinkConfig KmsgLogConfig NetworkDefaultActionConfig NetworkRuleConfig SideroLinkConfig`,
  '1.7': `
    ExtensionServiceConfig WatchdogTimerConfig`,
  '1.8': `
    KubeSpanEndpointsConfig TrustedRootsConfig VolumeConfig`,
  '1.10': `
    EthernetConfig PCIDriverRebindConfig UserVolumeConfig`,
  '1.11': `
    ExistingVolumeConfig RawVolumeConfig SwapVolumeConfig ZswapConfig`,
  '1.12': `
    BondConfig BridgeConfig DHCPv4Config DHCPv6Config DummyLinkConfig HCloudVIPConfig HostnameConfig
    Layer2VIPConfig LinkAliasConfig LinkConfig OOMConfig RegistryAuthConfig RegistryMirrorConfig
    RegistryTLSConfig ResolverConfig StaticHostConfig TimeSyncConfig VLANConfig WireguardConfig`,
  '1.13': `
    BlackholeRouteConfig EnvironmentConfig ExternalVolumeConfig ImageVerificationConfig KubeSpanConfig
    RoutingRuleConfig TCPProbeConfig VRFConfig`,
  '1.14': `
    BGPInstanceConfig CRIBaseRuntimeSpecConfig CRICustomizationConfig ContainerConfig
    DiscoveryIdentityConfig DiscoveryServiceConfig EtcFileConfig FilesystemScrubConfig
    FilesystemTrimConfig HTTPProbeConfig ImageCacheConfig KernelModuleConfig KubeAPIServerCAConfig
    KubeAPIServerConfig KubeAdmissionControlConfig KubeAggregatorCAConfig KubeAuditPolicyConfig
    KubeAuthenticationConfig KubeAuthorizerConfig KubeClusterConfig KubeControllerManagerConfig
    KubeCoreDNSConfig KubeCredentialProviderConfig KubeEtcdEncryptionConfig KubeExternalManifestConfig
    KubeFlannelCNIConfig KubeInlineManifestConfig KubeNetworkConfig KubeNodeConfig KubePrismConfig
    KubeProxyConfig KubeSchedulerConfig KubeServiceAccountConfig KubeStaticPodConfig
    KubeTalosAPIAccessConfig KubeletConfig LVMLogicalVolumeConfig LVMVolumeGroupConfig RAIDArrayConfig
    SecurityProfileConfig SysctlConfig SysfsConfig UdevRulesConfig UnattendedInstallConfig VethConfig`,
};

/** A kind that is missing from the table is assumed to be newer than the table. */
const unlistedKindMinor = '1.15';

const firstMinorByKind = new Map(
  Object.entries(documentKindsByMinor).flatMap(([minor, kinds]) =>
    kinds
      .trim()
      .split(/\s+/)
      .map((kind) => [kind, minor] as const),
  ),
);

/**
 * Returns the document kinds that this Talos version does not know, or none if the version is unknown. With such a
 * document on disk, Talos never opens its API, not even in maintenance mode (seen with 1.13.3).
 */
export function findUnsupportedKinds(kinds: readonly string[], version: string | null): readonly string[] {
  return kinds.filter((kind) => isAtLeastMinor(firstMinorByKind.get(kind) ?? unlistedKindMinor, version) === false);
}

/** Explains why a node with these document kinds cannot run the Talos version, or returns null if it can. */
export function findDocumentBlocker(name: string, kinds: readonly string[], version: string): string | null {
  const unknown = findUnsupportedKinds(kinds, version);
  if (unknown.length === 0) return null;
  const talos = `Talos ${getMinorVersion(version) ?? version}`;
  return `${talos} would never respond again on ${name}: it does not know ${formatNameList(unknown)}`;
}

/**
 * Explains why a node's configuration prevents going back from `running` to `previous`, or returns null. An unreadable
 * configuration also blocks, because it may contain any document.
 */
export function findDowngradeConfigBlocker(
  name: string,
  configuration: Loaded<MachineConfigSummary>,
  running: string | null,
  previous: string,
): string | null {
  const blocker = findDocumentBlocker(name, getLastValue(configuration)?.documents ?? [], previous);
  const mayHaveOthers =
    hasFeature('networkDocuments', running) === true && getMinorVersion(previous) !== getMinorVersion(running ?? '');
  if (blocker !== null || !mayHaveOthers) return blocker;
  const reason = configuration.status === 'loading' ? 'it is not read yet' : getLoadError(configuration)?.message;
  return reason === undefined
    ? null
    : `unknown whether Talos ${getMinorVersion(previous) ?? previous} can read the configuration of ${name}: ${reason}`;
}
