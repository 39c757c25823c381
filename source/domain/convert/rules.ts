import { controlPlaneSubsystems } from './control-plane-rules.ts';
import { kubernetesSubsystems } from './kubernetes-rules.ts';
import { machineSubsystems } from './machine-rules.ts';
import { networkSubsystems } from './network-rules.ts';
import type { Subsystem } from './subsystem.ts';

/**
 * Settings outside these subsystems, e.g. the machine type, its token and etcd, stay in the old form by design. The
 * rules were checked against Talos 1.14.0-rc.1. Source paths in their comments are relative to pkg/machinery/config,
 * internal/app/machined/pkg or cmd.
 */
export const convertibleSubsystems: readonly Subsystem[] = [
  ...networkSubsystems,
  ...machineSubsystems,
  ...kubernetesSubsystems,
  ...controlPlaneSubsystems,
];

const apiServerPaths = ['cluster.apiServer', 'cluster.controlPlane.localAPIServerPort'];

/**
 * If a document and one of these old-form paths are both present, Talos either rejects the configuration
 * (V1Alpha1ConflictValidate of each type) or ignores the old setting (container/container.go).
 */
export const conflictingPathsByKind: Readonly<Record<string, readonly string[]>> = {
  HostnameConfig: ['machine.network.hostname', 'machine.features.stableHostname'],
  ResolverConfig: ['nameservers', 'searchDomains', 'disableSearchDomain'].map((name) => `machine.network.${name}`),
  KubeSpanConfig: ['machine.network.kubespan'],
  TimeSyncConfig: ['machine.time'],
  UdevRulesConfig: ['machine.udev'],
  CRIBaseRuntimeSpecConfig: ['machine.baseRuntimeSpecOverrides'],
  UnattendedInstallConfig: ['machine.install'],
  ImageCacheConfig: ['machine.features.imageCache'],
  KubeletConfig: ['machine.kubelet'],
  KubeCredentialProviderConfig: ['machine.kubelet'],
  KubeNodeConfig: convertibleSubsystems.find(({ name }) => name === 'node')?.fieldPaths ?? [],
  KubePrismConfig: ['machine.features.kubePrism'],
  KubeTalosAPIAccessConfig: ['machine.features.kubernetesTalosAPIAccess'],
  // The old `cluster.discovery` conflicts too, because it works only with the old `cluster.id` and `cluster.secret`.
  DiscoveryIdentityConfig: ['cluster.id', 'cluster.secret', 'cluster.discovery'],
  DiscoveryServiceConfig: ['cluster.discovery'],
  // Next to this document, an old-form service account crashes Talos 1.14.0, and an old-form port is rejected.
  KubeClusterConfig: [
    'cluster.clusterName',
    'cluster.controlPlane.endpoint',
    'cluster.controlPlane.localAPIServerPort',
    'cluster.serviceAccount',
  ],
  KubeNetworkConfig: ['cluster.network'],
  KubeFlannelCNIConfig: ['cluster.network'],
  KubeAPIServerCAConfig: ['cluster.ca', 'cluster.acceptedCAs'],
  KubeAggregatorCAConfig: ['cluster.aggregatorCA'],
  KubeServiceAccountConfig: ['cluster.serviceAccount'],
  KubeAPIServerConfig: apiServerPaths,
  KubeAdmissionControlConfig: apiServerPaths,
  KubeAuditPolicyConfig: apiServerPaths,
  KubeAuthenticationConfig: apiServerPaths,
  KubeAuthorizerConfig: apiServerPaths,
  KubeControllerManagerConfig: ['cluster.controllerManager', 'machine.controlPlane.controllerManager'],
  KubeSchedulerConfig: ['cluster.scheduler', 'machine.controlPlane.scheduler'],
  KubeProxyConfig: ['cluster.proxy'],
  KubeCoreDNSConfig: ['cluster.coreDNS'],
  KubeEtcdEncryptionConfig: ['cluster.secretboxEncryptionSecret', 'cluster.aescbcEncryptionSecret'],
};

/** Talos rejects a document without these fields, although the old form often has defaults for them. */
export const requiredFieldsByKind: Readonly<Record<string, readonly string[]>> = {
  UnattendedInstallConfig: ['provisioning.diskSelector.match'],
  KubeletConfig: ['image'],
  DiscoveryIdentityConfig: ['clusterID', 'clusterSecret'],
  KubeClusterConfig: ['clusterName', 'endpoint'],
  KubeNetworkConfig: ['podSubnets', 'serviceSubnets'],
  KubeAggregatorCAConfig: ['issuingCA.cert', 'issuingCA.key'],
  KubeAPIServerConfig: ['image'],
  KubeControllerManagerConfig: ['image'],
  KubeSchedulerConfig: ['image'],
  KubeProxyConfig: ['image'],
};

/** Talos does not check for these documents, but without them the API server fails to start or denies everything. */
export const requiredKindsByKind: Readonly<Record<string, readonly string[]>> = {
  KubeAPIServerConfig: ['KubeAuthenticationConfig', 'KubeAuthorizerConfig'],
};
