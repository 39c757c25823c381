// Where each setting lives. A row lists its paths in the main document (the old form), then its places in other
// documents, as "Kind" or "Kind field". The rows are grouped by the minor that has added those places.

const since12 = {
  hostname: ['machine.network.hostname', 'HostnameConfig hostname'],
  naming: ['machine.network.hostname', 'machine.features.stableHostname', 'HostnameConfig'],
  nameservers: ['machine.network.nameservers', 'ResolverConfig nameservers'],
  resolver: [
    'machine.network.nameservers',
    'machine.network.searchDomains',
    'machine.network.disableSearchDomain',
    'ResolverConfig',
  ],
  hosts: ['machine.network.extraHostEntries', 'StaticHostConfig'],
  interfaces: [
    'machine.network.interfaces',
    ...['LinkConfig', 'LinkAliasConfig', 'DummyLinkConfig', 'BondConfig', 'BridgeConfig', 'VLANConfig'],
    ...['DHCPv4Config', 'DHCPv6Config', 'Layer2VIPConfig', 'HCloudVIPConfig', 'WireguardConfig'],
  ],
  time: ['machine.time', 'TimeSyncConfig'],
  registries: ['machine.registries', 'RegistryMirrorConfig', 'RegistryAuthConfig', 'RegistryTLSConfig'],
  registryMirrors: ['machine.registries.mirrors', 'RegistryMirrorConfig'],
  registryTls: ['machine.registries.config.*.tls', 'RegistryTLSConfig'],
  registryLogin: ['machine.registries.config.*.auth', 'RegistryAuthConfig'],
  diskEncryption: ['machine.systemDiskEncryption', 'VolumeConfig encryption'],
} as const;

const since13 = {
  environment: ['machine.env', 'EnvironmentConfig'],
  kubeSpan: ['machine.network.kubespan', 'KubeSpanConfig'],
} as const;

const since14 = {
  hostDns: ['machine.features.hostDNS', 'ResolverConfig hostDNS'],
  dnsForwarding: ['machine.features.hostDNS.forwardKubeDNSToHost', 'ResolverConfig hostDNS.forwardKubeDNSToHost'],
  sysctls: ['machine.sysctls', 'SysctlConfig params'],
  sysfs: ['machine.sysfs', 'SysfsConfig params'],
  kernel: ['machine.kernel', 'KernelModuleConfig'],
  kernelModules: ['machine.kernel.modules', 'KernelModuleConfig'],
  moduleParameters: ['machine.kernel.modules.parameters', 'KernelModuleConfig parameters'],
  udevRules: ['machine.udev.rules', 'UdevRulesConfig rules'],
  runtimeSpec: ['machine.baseRuntimeSpecOverrides', 'CRIBaseRuntimeSpecConfig'],
  files: ['machine.files', 'EtcFileConfig', 'CRICustomizationConfig'],
  imageCache: ['machine.features.imageCache', 'ImageCacheConfig'],
  install: ['machine.install', 'UnattendedInstallConfig'],
  installImage: ['machine.install.image', 'UnattendedInstallConfig installer.image'],
  diskSelector: ['machine.install.diskSelector', 'UnattendedInstallConfig provisioning.diskSelector'],
  installDisk: [
    'machine.install.disk',
    'machine.install.diskSelector',
    'UnattendedInstallConfig provisioning.diskSelector',
  ],

  nodeLabels: ['machine.nodeLabels', 'KubeNodeConfig labels'],
  nodeAnnotations: ['machine.nodeAnnotations', 'KubeNodeConfig annotations'],
  nodeTaints: ['machine.nodeTaints', 'KubeNodeConfig taints'],
  scheduling: ['cluster.allowSchedulingOnControlPlanes', 'cluster.allowSchedulingOnMasters', 'KubeNodeConfig taints'],
  nodeIp: ['machine.kubelet.nodeIP', 'KubeNodeConfig nodeIP'],
  registerWithFqdn: ['machine.kubelet.registerWithFQDN', 'KubeNodeConfig registerWithFQDN'],
  skipRegistration: ['machine.kubelet.skipNodeRegistration', 'KubeNodeConfig skipNodeRegistration'],
  kubelet: ['machine.kubelet', 'KubeletConfig'],
  kubeletImage: ['machine.kubelet.image', 'KubeletConfig image'],
  kubeletFlags: ['machine.kubelet.extraArgs', 'KubeletConfig extraArgs'],
  kubeletConfig: ['machine.kubelet.extraConfig', 'KubeletConfig config'],
  kubeletMounts: ['machine.kubelet.extraMounts'],
  credentialProviders: ['machine.kubelet.credentialProviderConfig', 'KubeCredentialProviderConfig'],
  staticPods: ['machine.pods', 'KubeStaticPodConfig'],
  kubePrism: ['machine.features.kubePrism', 'KubePrismConfig'],
  talosApiAccess: ['machine.features.kubernetesTalosAPIAccess', 'KubeTalosAPIAccessConfig'],

  clusterId: ['cluster.id', 'DiscoveryIdentityConfig clusterID'],
  clusterSecret: ['cluster.secret', 'DiscoveryIdentityConfig clusterSecret'],
  discovery: ['cluster.discovery', 'DiscoveryServiceConfig'],
  clusterName: ['cluster.clusterName', 'KubeClusterConfig clusterName'],
  endpoint: ['cluster.controlPlane.endpoint', 'KubeClusterConfig endpoint'],
  clusterNetwork: ['cluster.network', 'KubeNetworkConfig'],
  cni: ['cluster.network.cni', 'KubeFlannelCNIConfig'],
  podSubnets: ['cluster.network.podSubnets', 'KubeNetworkConfig podSubnets'],
  serviceSubnets: ['cluster.network.serviceSubnets', 'KubeNetworkConfig serviceSubnets'],
  dnsDomain: ['cluster.network.dnsDomain', 'KubeNetworkConfig dnsDomain'],
  kubernetesCa: ['cluster.ca', 'cluster.acceptedCAs', 'KubeAPIServerCAConfig'],
  aggregatorCa: ['cluster.aggregatorCA', 'KubeAggregatorCAConfig'],
  serviceAccount: ['cluster.serviceAccount', 'KubeServiceAccountConfig'],
  serviceAccountKey: ['cluster.serviceAccount.key', 'KubeServiceAccountConfig issuer.privateKey'],
  tokenIssuer: ['cluster.controlPlane.endpoint', 'KubeServiceAccountConfig issuer.issuerURL'],
  aescbcSecret: ['cluster.aescbcEncryptionSecret', 'KubeEtcdEncryptionConfig'],
  secretsEncryption: [
    'cluster.secretboxEncryptionSecret',
    'cluster.aescbcEncryptionSecret',
    'KubeEtcdEncryptionConfig',
  ],

  apiServer: ['cluster.apiServer', 'KubeAPIServerConfig'],
  apiServerFlags: ['cluster.apiServer.extraArgs', 'KubeAPIServerConfig extraArgs'],
  apiServerNames: ['cluster.apiServer.certSANs', 'KubeAPIServerConfig certExtraSANs'],
  apiServerPort: ['cluster.controlPlane.localAPIServerPort', 'KubeAPIServerConfig apiPort'],
  apiServerVolumes: ['cluster.apiServer.extraVolumes'],
  authentication: ['cluster.apiServer', 'KubeAuthenticationConfig'],
  authorization: ['cluster.apiServer.authorizationConfig', 'KubeAuthorizerConfig'],
  admission: ['cluster.apiServer.admissionControl', 'KubeAdmissionControlConfig'],
  auditPolicy: ['cluster.apiServer.auditPolicy', 'KubeAuditPolicyConfig'],
  controllerManager: [
    'cluster.controllerManager',
    'machine.controlPlane.controllerManager',
    'KubeControllerManagerConfig',
  ],
  controllerManagerFlags: ['cluster.controllerManager.extraArgs', 'KubeControllerManagerConfig extraArgs'],
  controllerManagerVolumes: ['cluster.controllerManager.extraVolumes'],
  scheduler: ['cluster.scheduler', 'machine.controlPlane.scheduler', 'KubeSchedulerConfig'],
  schedulerFlags: ['cluster.scheduler.extraArgs', 'KubeSchedulerConfig extraArgs'],
  schedulerConfig: ['cluster.scheduler.config', 'KubeSchedulerConfig config'],
  schedulerVolumes: ['cluster.scheduler.extraVolumes'],
  proxy: ['cluster.proxy', 'KubeProxyConfig'],
  proxyFlags: ['cluster.proxy.extraArgs', 'KubeProxyConfig extraArgs'],
  proxyImage: ['cluster.proxy.image', 'KubeProxyConfig image'],
  proxyMode: ['cluster.proxy.mode', 'KubeProxyConfig mode'],
  coreDns: ['cluster.coreDNS', 'KubeCoreDNSConfig'],
  inlineManifests: ['cluster.inlineManifests', 'KubeInlineManifestConfig'],
  externalManifests: ['cluster.extraManifests', 'cluster.extraManifestHeaders', 'KubeExternalManifestConfig'],
} as const;

/** From types/etcd in the source of the beta. */
const since15 = {
  etcd: ['cluster.etcd', 'EtcdMemberConfig', 'EtcdCAConfig'],
  etcdImage: ['cluster.etcd.image', 'EtcdMemberConfig image'],
  etcdFlags: ['cluster.etcd.extraArgs', 'EtcdMemberConfig extraArgs'],
  etcdSubnets: ['cluster.etcd.advertisedSubnets', 'EtcdMemberConfig advertisedSubnets'],
  etcdCa: ['cluster.etcd.ca', 'EtcdCAConfig'],
} as const;

const unmoved = {
  talosCa: ['machine.ca', 'machine.acceptedCAs'],
  talosApiNames: ['machine.certSANs'],
  joinToken: ['cluster.token'],
  cloudProvider: ['cluster.externalCloudProvider'],
  kubeconfigLifetime: ['cluster.adminKubeconfig.certLifetime'],
} as const;

export const settingsByMinor = { '1.12': since12, '1.13': since13, '1.14': since14, '1.15': since15 };
export const placesBySetting = { ...unmoved, ...since12, ...since13, ...since14, ...since15 };

export type MachineSetting = keyof typeof placesBySetting;

const removeFileFlag = 'Remove the flag that names this file, because its document cannot add volumes.';

/** What to do if a document rules out a setting that has no successor (siderolabs/talos#14365). */
export const substituteBySetting: Readonly<Partial<Record<MachineSetting, string>>> = {
  kubeletMounts:
    'Move the data to a user volume (UserVolumeConfig), and use its path in /var/mnt. KubeletConfig cannot add mounts.',
  apiServerVolumes: `${removeFileFlag} Authentication, authorization, admission and the audit policy have their own documents.`,
  controllerManagerVolumes: removeFileFlag,
  schedulerVolumes: removeFileFlag,
};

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
  KubeNodeConfig: [
    'machine.nodeLabels',
    'machine.nodeAnnotations',
    'machine.nodeTaints',
    'machine.kubelet.registerWithFQDN',
    'machine.kubelet.nodeIP',
    'machine.kubelet.skipNodeRegistration',
    'cluster.allowSchedulingOnControlPlanes',
    'cluster.allowSchedulingOnMasters',
  ],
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
  EtcdMemberConfig: ['cluster.etcd'],
  EtcdCAConfig: ['cluster.etcd'],
};
