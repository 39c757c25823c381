export type KubernetesComponent =
  'kube-apiserver' | 'kube-controller-manager' | 'kube-scheduler' | 'kube-proxy' | 'kubelet';

interface RemovedFeatures {
  /** A component does not start if it is given one of its removed flags. */
  readonly flags?: Partial<Readonly<Record<KubernetesComponent, string>>>;
  /** No component starts if it is given one of these feature gates. */
  readonly gates?: string;
  /** These are admission plugins. */
  readonly plugins?: string;
  /** These kinds no longer exist in the given API version, e.g. "policy/v1beta1 PodDisruptionBudget". */
  readonly apis?: readonly string[];
  /** These resources have no newer version, so their objects are lost, e.g. "scheduling.k8s.io/v1alpha2/workloads". */
  readonly lost?: readonly string[];
}

/** All components used to accept these flags. */
const klogFlags = `add-dir-header alsologtostderr log-backtrace-at log-dir log-file log-file-max-size logtostderr
  one-output skip-headers skip-log-headers stderrthreshold`;

/**
 * A test checks the entries for 1.30 to 1.34 against the real programs. For other minors, the gates come from
 * Kubernetes' "Feature Gates (removed)" and its source, and the flags from its release notes, as does all of 1.37. 1.38
 * is what siderolabs/go-kubernetes lists from the notes of v1.38.0-beta.0. The APIs come from Kubernetes' "Deprecated
 * API Migration Guide".
 */
export const removedFeaturesByMinor: Readonly<Record<string, RemovedFeatures>> = {
  '1.25': {
    flags: {
      'kube-apiserver': 'service-account-api-audiences',
      'kube-controller-manager':
        'deleting-pods-burst deleting-pods-qps experimental-cluster-signing-duration register-retry-count',
    },
    gates: `AllowInsecureBackendProxy CSIServiceAccountToken CSIVolumeFSGroupPolicy
      ConfigurableFSGroupPolicy EndpointSlice EndpointSliceNodeName EndpointSliceProxying
      GenericEphemeralVolume HugePageStorageMediumSize IPv6DualStack ImmutableEphemeralVolumes
      IngressClassNamespacedParams PodDisruptionBudget RuntimeClass SelectorIndex SetHostnameAsFQDN
      StorageObjectInUseProtection StreamingProxyRedirects TTLAfterFinished ValidateProxyRedirects
      VolumeSubpath WarningHeaders WindowsEndpointSliceProxying`,
    plugins: 'PodSecurityPolicy',
    apis: [
      'batch/v1beta1 CronJob',
      'discovery.k8s.io/v1beta1 EndpointSlice',
      'events.k8s.io/v1beta1 Event',
      'autoscaling/v2beta1 HorizontalPodAutoscaler',
      'policy/v1beta1 PodDisruptionBudget',
      'policy/v1beta1 PodSecurityPolicy',
      'node.k8s.io/v1beta1 RuntimeClass',
    ],
    lost: ['policy/v1beta1/podsecuritypolicies'],
  },
  '1.26': {
    flags: {
      'kube-apiserver': `${klogFlags} identity-lease-duration-seconds identity-lease-renew-interval-seconds`,
      'kube-controller-manager': `${klogFlags}`,
      'kube-scheduler': `${klogFlags}`,
      'kube-proxy': `${klogFlags} udp-timeout`,
      kubelet: `${klogFlags}`,
    },
    gates: `CSIMigrationOpenStack CSRDuration DefaultPodTopologySpread DynamicKubeletConfig IndexedJob
      NonPreemptingPriority PodAffinityNamespaceSelector PodOverhead PreferNominatedNode
      ServiceLBNodePortControl ServiceLoadBalancerClass SuspendJob`,
    apis: [
      'autoscaling/v2beta2 HorizontalPodAutoscaler',
      'flowcontrol.apiserver.k8s.io/v1beta1 FlowSchema',
      'flowcontrol.apiserver.k8s.io/v1beta1 PriorityLevelConfiguration',
    ],
  },
  '1.27': {
    flags: {
      'kube-apiserver': 'master-service-namespace',
      'kube-controller-manager': 'enable-taint-manager pod-eviction-timeout',
      kubelet: 'container-runtime master-service-namespace',
    },
    gates: `CSIInlineVolume CSIMigration CSIMigrationAWS CSIMigrationAzureDisk
      ControllerManagerLeaderMigration DaemonSetUpdateSurge EphemeralContainers ExpandCSIVolumes
      ExpandInUsePersistentVolumes ExpandPersistentVolumes IdentifyPodOS LocalStorageCapacityIsolation
      NetworkPolicyEndPort StatefulSetMinReadySeconds`,
    apis: ['storage.k8s.io/v1beta1 CSIStorageCapacity'],
  },
  '1.28': {
    flags: {
      'kube-scheduler': 'lock-object-name lock-object-namespace',
    },
    gates: `AdvancedAuditing CSIMigrationGCE CSIStorageCapacity DelegateFSGroupToCSIDriver DevicePlugins
      DisableAcceleratorUsageMetrics DryRun EndpointSliceTerminatingCondition
      KubeletCredentialProviders MixedProtocolLBService NetworkPolicyStatus PodHasNetworkCondition
      PodSecurity ServiceIPStaticSubrange ServiceInternalTrafficPolicy
      UserNamespacesStatelessPodsSupport WindowsHostProcessContainers`,
  },
  '1.29': {
    gates: `CSIMigrationvSphere CronJobTimeZone DownwardAPIHugePages GRPCContainerProbe
      JobMutableNodeSchedulingDirectives JobTrackingWithFinalizers
      LegacyServiceAccountTokenNoAutoGeneration MultiCIDRRangeAllocator OpenAPIV3
      ProbeTerminationGracePeriod RetroactiveDefaultStorageClass SeccompDefault TopologyManager`,
    apis: [
      'networking.k8s.io/v1alpha1 ClusterCIDR',
      'flowcontrol.apiserver.k8s.io/v1beta2 FlowSchema',
      'flowcontrol.apiserver.k8s.io/v1beta2 PriorityLevelConfiguration',
    ],
    lost: ['networking.k8s.io/v1alpha1/clustercidrs'],
  },
  '1.30': {
    flags: {
      kubelet: 'azure-container-registry-config',
    },
    gates: `APISelfSubjectReview CSIMigrationAzureFile ExpandedDNSConfig
      ExperimentalHostUserNamespaceDefaulting IPTablesOwnershipCleanup KubeletPodResources
      KubeletPodResourcesGetAllocatable LegacyServiceAccountTokenTracking MinimizeIPTablesRestore
      ProxyTerminatingEndpoints RemoveSelfLink SecurityContextDeny`,
    plugins: 'SecurityContextDeny',
  },
  '1.31': {
    flags: {
      'kube-apiserver': 'cloud-provider-gce-l7lb-src-cidrs cloud-provider-gce-lb-src-cidrs',
      'kube-controller-manager': `cloud-provider-gce-lb-src-cidrs horizontal-pod-autoscaler-downscale-delay
        horizontal-pod-autoscaler-upscale-delay volume-host-allow-local-loopback
        volume-host-cidr-denylist`,
      'kube-proxy': 'proxy-port-range',
      kubelet: 'iptables-drop-bit iptables-masquerade-bit keep-terminated-pod-volumes',
    },
    gates: `APIPriorityAndFairness CSIMigrationRBD CSINodeExpandSecret ConsistentHTTPGetHandlers
      CustomResourceValidationExpressions DefaultHostNetworkHostPortsInPodTemplates
      InTreePluginAWSUnregister InTreePluginAzureDiskUnregister InTreePluginAzureFileUnregister
      InTreePluginGCEUnregister InTreePluginOpenStackUnregister InTreePluginRBDUnregister
      InTreePluginvSphereUnregister JobReadyPods ReadWriteOncePod ServiceNodePortStaticSubrange
      SkipReadOnlyValidationGCE`,
  },
  '1.32': {
    gates: `CloudDualStackNodeIPs DRAControlPlaneController HPAContainerMetrics KMSv2 KMSv2KDF
      LegacyServiceAccountTokenCleanUp MinDomainsInPodTopologySpread NewVolumeManagerReconstruction
      NodeOutOfServiceVolumeDetach PodHostIPs ServerSideApply ServerSideFieldValidation
      StableLoadBalancerNodeSet ValidatingAdmissionPolicy ZeroLimitedNominalConcurrencyShares`,
    apis: [
      'resource.k8s.io/v1alpha3 PodSchedulingContext',
      'flowcontrol.apiserver.k8s.io/v1beta3 FlowSchema',
      'flowcontrol.apiserver.k8s.io/v1beta3 PriorityLevelConfiguration',
    ],
    lost: ['resource.k8s.io/v1alpha3/podschedulingcontexts'],
  },
  '1.33': {
    flags: {
      'kube-apiserver': 'cloud-config cloud-provider',
    },
    gates: `APIListChunking AdmissionWebhookMatchConditions AggregatedDiscoveryEndpoint AppArmor
      AppArmorFields CPUManager DisableCloudProviders DisableKubeletCloudCredentialProviders
      EfficientWatchResumption JobPodFailurePolicy KubeProxyDrainingTerminatingNodes
      PDBUnhealthyPodEvictionPolicy PersistentVolumeLastPhaseTransitionTime RemainingItemCount
      VolumeCapacityPriority WatchBookmark`,
  },
  '1.34': {
    flags: {
      kubelet: 'cloud-config register-schedulable',
    },
    gates: `DevicePluginCDIDevices ElasticIndexedJob LegacySidecarContainers PodDisruptionConditions
      StatefulSetStartOrdinal`,
  },
  '1.35': {
    flags: {
      kubelet: 'pod-infra-container-image',
    },
    gates: `AllowServiceLBStatusOnNonLB ComponentSLIs CronJobsScheduledAnnotation LoadBalancerIPMode
      PodIndexLabel ProbeHostPodSecurityStandards SizeMemoryBackedVolumes StatefulSetAutoDeletePVC
      StrictCostEnforcementForVAP StrictCostEnforcementForWebhooks UserNamespacesPodSecurityStandards`,
  },
  '1.36': {
    gates: `CSIMigrationPortworx HonorPVReclaimPolicy InPlacePodVerticalScalingAllocatedStatus
      InTreePluginPortworxUnregister MemoryManager ServiceTrafficDistribution
      StructuredAuthorizationConfiguration TopologyAwareHints WatchFromStorageWithoutResourceVersion`,
  },
  '1.37': {
    flags: {
      'kube-controller-manager': 'concurrent-service-syncs',
      kubelet: `application-metrics-count-limit boot-id-file container-hints containerd containerd-namespace
        enable-load-reader event-storage-age-limit event-storage-event-limit
        global-housekeeping-interval log-cadvisor-usage machine-id-file storage-driver-user
        storage-driver-password storage-driver-host storage-driver-db storage-driver-table
        storage-driver-secure storage-driver-buffer-duration`,
    },
    // DeclarativeValidationTakeover still exists, but can no longer be set.
    gates: `APIServerTracing AnyVolumeDataSource BtreeWatchCache ConsistentListFromCache
      DeclarativeValidationTakeover GangScheduling OrderedNamespaceDeletion
      PreventStaticPodAPIReferences RelaxedDNSSearchValidation ResilientWatchCacheInitialization
      RetryGenerateName SidecarContainers StreamingCollectionEncodingToJSON
      StreamingCollectionEncodingToProtobuf WorkloadAwarePreemption`,
    apis: ['scheduling.k8s.io/v1alpha2 Workload', 'scheduling.k8s.io/v1alpha2 PodGroup'],
    lost: ['scheduling.k8s.io/v1alpha2/workloads', 'scheduling.k8s.io/v1alpha2/podgroups'],
  },
  '1.38': {
    gates: `AggregatedDiscoveryRemoveBetaType AllowOverwriteTerminationGracePeriodSeconds
      CRDValidationRatcheting CustomResourceFieldSelectors DynamicResourceAllocation ExecProbeTimeout
      KubeletTracing MatchLabelKeysInPodAffinity NodeSwap PodGroupPreemptionPolicy PodSchedulingReadiness
      RecoverVolumeExpansionFailure SeparateTaintEvictionController ServiceAccountTokenPodNodeInfo
      SupplementalGroupsPolicy SystemdWatchdog WinDSR WinOverlay WindowsHostNetwork`,
  },
};
