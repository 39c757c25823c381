/**
 * What Talos 1.15 adds, as of its development (siderolabs/talos 987903dc): every kind in the schema, and the fields in the
 * release notes and some reference pages. The release may differ, so these lines do not make its minor a covered one.
 * Remove them once published-fields.ts has it.
 */
export const announcedFields = `
: CPUPartitionConfig@v1.15.0
: CPUScalingConfig@v1.15.0
: ContentLibraryConfig@v1.15.0
: DiskSMARTConfig@v1.15.0
: EtcdCAConfig@v1.15.0
: EtcdMemberConfig@v1.15.0
: KubeAuthenticationWebhookConfig@v1.15.0
: MacVLANConfig@v1.15.0
: NetworkLinkIngressConfig@v1.15.0
: SeccompProfileConfig@v1.15.0
: StaticEndpointsConfig@v1.15.0
: StoragePoolConfig@v1.15.0
: VXLANConfig@v1.15.0
: VirtualMachineConfig@v1.15.0
: VirtualMachineProfileConfig@v1.15.0
: WorkloadResourceConfig@v1.15.0
BGPInstanceConfig.neighbors: authPassword@v1.15.0
CPUScalingConfig: apiVersion energyPerformancePreference governor kind maxFrequencyKhz minFrequencyKhz name selector
ContainerConfig: devices@v1.15.0 lifecycle@v1.15.0
ContainerConfig.dependsOn: network@v1.15.0
ContainerConfig.mounts: volume@v1.15.0
ContainerConfig.resources.limits: swap@v1.15.0
ContainerConfig.security: seccompProfile@v1.15.0
DiskSMARTConfig: apiVersion interval kind
EtcdCAConfig: acceptedCAs apiVersion issuingCA kind
EtcdCAConfig.issuingCA: cert key
EtcdMemberConfig: advertisedSubnets apiVersion extraArgs image kind listenSubnets
EtcdMemberConfig.extraArgs: *
EtcdMemberConfig.extraArgs.*: []
EthernetConfig: flowControl@v1.15.0
ExistingVolumeConfig.trim: chunkDelay@v1.15.0 chunkSize@v1.15.0 minLength@v1.15.0
ExternalVolumeConfig.mount: nfs@v1.15.0
FilesystemTrimConfig: chunkDelay@v1.15.0 chunkSize@v1.15.0 minLength@v1.15.0
KmsgLogConfig: extraTags@v1.15.0
KubeAuthenticationWebhookConfig: apiVersion cacheTTL kind kubeconfig version
KubeAuthorizerConfig: kubeconfig@v1.15.0
KubeCredentialProviderConfig: configFiles@v1.15.0
KubeFlannelCNIConfig: kubeNetworkPoliciesArgs@v1.15.0
KubePrismConfig: readinessCheck@v1.15.0
KubeSpanConfig.filters: peerEndpoints@v1.15.0
MacVLANConfig: addresses apiVersion hardwareAddr kind mode mtu multicast name parent routes up
NetworkLinkIngressConfig: apiVersion destinationAddresses kind name
SeccompProfileConfig: apiVersion kind name profile
SecurityProfileConfig: ignoreCtrlAltDelete@v1.15.0 selinuxCategories@v1.15.0
StaticEndpointsConfig: addresses apiVersion hostnames kind
UserVolumeConfig.trim: chunkDelay@v1.15.0 chunkSize@v1.15.0 minLength@v1.15.0
VXLANConfig: addresses apiVersion group hardwareAddr id kind learning local mtu multicast name parent port routes up
VirtualMachineProfileConfig: apiVersion cpu kind machine name
VolumeConfig.trim: chunkDelay@v1.15.0 chunkSize@v1.15.0 minLength@v1.15.0
WorkloadResourceConfig: apiVersion kind kubepods taloscontainers virtualMachines
v1alpha1.machine.features: trustdCheckExtKeyUsage@v1.15.0
`;
