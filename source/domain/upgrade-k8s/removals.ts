import { type ConfigurationDocument, type Difference, placeText } from '../drift/difference.ts';
import { valueAt } from '../drift/facts-of.ts';
import { isFields } from '../fields.ts';
import { compareMinors } from '../minors.ts';

type Component = 'kube-apiserver' | 'kube-controller-manager' | 'kube-scheduler' | 'kube-proxy' | 'kubelet';

interface Removals {
  /** Flags, by component: with one of them it does not start. */
  readonly flags?: Partial<Readonly<Record<Component, string>>>;
  /** Feature gates: no component that is told of one starts. */
  readonly gates?: string;
  /** Admission plugins. */
  readonly plugins?: string;
  /** Kinds that no longer exist in this version of their API, as "policy/v1beta1 PodDisruptionBudget". */
  readonly apis?: readonly string[];
  /** Those without a newer version: their objects are lost. By path, as "scheduling.k8s.io/v1alpha2/workloads". */
  readonly lost?: readonly string[];
}

/**
 * What each minor of Kubernetes no longer knows. From siderolabs/go-kubernetes, kubernetes/upgrade/checks.go (15 July 2026: the lists of
 * 1.36 and 1.37 may not be complete), and Kubernetes' "Deprecated API Migration Guide".
 */
const removals: Readonly<Record<string, Removals>> = {
  '1.25': {
    flags: {
      'kube-apiserver': 'service-account-api-audiences',
      'kube-controller-manager': 'deleting-pods-qps deleting-pods-burst register-retry-count',
    },
    gates: 'CSIVolumeFSGroupPolicy ConfigurableFSGroupPolicy PodDisruptionBudget SelectorIndex',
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
    flags: { 'kube-apiserver': 'master-service-namespace' },
    gates: 'DynamicKubeletConfig',
    apis: [
      'autoscaling/v2beta2 HorizontalPodAutoscaler',
      'flowcontrol.apiserver.k8s.io/v1beta1 FlowSchema',
      'flowcontrol.apiserver.k8s.io/v1beta1 PriorityLevelConfiguration',
    ],
  },
  '1.27': {
    flags: {
      'kube-controller-manager': 'enable-taint-manager pod-eviction-timeout',
      kubelet: 'container-runtime master-service-namespace',
    },
    gates: `ExpandCSIVolumes ExpandInUsePersistentVolumes ExpandPersistentVolumes ControllerManagerLeaderMigration
      CSIMigration CSIInlineVolume EphemeralContainers LocalStorageCapacityIsolation NetworkPolicyEndPort
      StatefulSetMinReadySeconds IdentifyPodOS DaemonSetUpdateSurge`,
    apis: ['storage.k8s.io/v1beta1 CSIStorageCapacity'],
  },
  '1.28': {
    gates: `AdvancedAuditing DelegateFSGroupToCSIDriver DevicePlugins DisableAcceleratorUsageMetrics
      EndpointSliceTerminatingCondition CSIStorageCapacity CSIMigrationGCE KubeletCredentialProviders
      MixedProtocolLBService ServiceInternalTrafficPolicy ServiceIPStaticSubrange WindowsHostProcessContainers`,
  },
  '1.29': {
    apis: [
      'networking.k8s.io/v1alpha1 ClusterCIDR',
      'flowcontrol.apiserver.k8s.io/v1beta2 FlowSchema',
      'flowcontrol.apiserver.k8s.io/v1beta2 PriorityLevelConfiguration',
    ],
    lost: ['networking.k8s.io/v1alpha1/clustercidrs'],
  },
  '1.30': {
    gates: `ExpandedDNSConfig ExperimentalHostUserNamespaceDefaultingGate IPTablesOwnershipCleanup KubeletPodResources
      KubeletPodResourcesGetAllocatable MinimizeIPTablesRestore ProxyTerminatingEndpoints RemoveSelfLink`,
    plugins: 'SecurityContextDeny',
  },
  '1.31': {
    flags: {
      'kube-controller-manager': `volume-host-cidr-denylist volume-host-allow-local-loopback
        horizontal-pod-autoscaler-upscale-delay horizontal-pod-autoscaler-downscale-delay`,
      kubelet: 'keep-terminated-pod-volumes iptables-masquerade-bit iptables-drop-bit',
    },
    gates: `APIPriorityAndFairness CSINodeExpandSecret ConsistentHTTPGetHandlers
      DefaultHostNetworkHostPortsInPodTemplates ServiceNodePortStaticSubrange SkipReadOnlyValidationGCE`,
  },
  '1.32': {
    gates: `AllowServiceLBStatusOnNonLB CloudDualStackNodeIPs DRAControlPlaneController HPAContainerMetrics KMSv2
      KMSv2KDF LegacyServiceAccountTokenCleanUp MinDomainsInPodTopologySpread NewVolumeManagerReconstruction
      NodeOutOfServiceVolumeDetach ServerSideApply ServerSideFieldValidation StableLoadBalancerNodeSet
      ValidatingAdmissionPolicy ZeroLimitedNominalConcurrencyShares`,
    apis: [
      'resource.k8s.io/v1alpha3 PodSchedulingContext',
      'flowcontrol.apiserver.k8s.io/v1beta3 FlowSchema',
      'flowcontrol.apiserver.k8s.io/v1beta3 PriorityLevelConfiguration',
    ],
    lost: ['resource.k8s.io/v1alpha3/podschedulingcontexts'],
  },
  '1.33': {
    flags: { 'kube-apiserver': 'cloud-config' },
    gates: `AppArmor AppArmorFields CPUManager DisableCloudProviders DisableKubeletCloudCredentialProviders
      JobPodFailurePolicy KubeProxyDrainingTerminatingNodes PDBUnhealthyPodEvictionPolicy
      PersistentVolumeLastPhaseTransitionTime VolumeCapacityPriority`,
  },
  '1.34': {
    flags: { kubelet: 'cloud-config' },
    gates: 'DevicePluginCDIDevices LegacySidecarContainers PodDisruptionConditions',
  },
  '1.35': {
    flags: { kubelet: 'pod-infra-container-image' },
    gates: 'SizeMemoryBackedVolumes UserNamespacesHostNetworkSupport',
  },
  '1.36': {
    gates: `CSIMigrationPortworx HonorPVReclaimPolicy InTreePluginPortworxUnregister
      WatchFromStorageWithoutResourceVersion`,
  },
  '1.37': {
    flags: {
      kubelet: `application-metrics-count-limit boot-id-file container-hints containerd containerd-namespace
        enable-load-reader event-storage-age-limit event-storage-event-limit global-housekeeping-interval
        log-cadvisor-usage machine-id-file storage-driver-user storage-driver-password storage-driver-host
        storage-driver-db storage-driver-table storage-driver-secure storage-driver-buffer-duration`,
    },
    gates: `AnyVolumeDataSource DeclarativeValidationTakeover GangScheduling PreventStaticPodAPIReferences
      WorkloadAwarePreemption`,
    apis: ['scheduling.k8s.io/v1alpha2 Workload', 'scheduling.k8s.io/v1alpha2 PodGroup'],
    lost: ['scheduling.k8s.io/v1alpha2/workloads', 'scheduling.k8s.io/v1alpha2/podgroups'],
  },
};

/** The newest minor whose removals are known. */
export const lastKnownRemovals = Object.keys(removals).sort(compareMinors).at(-1) ?? '';

const wordsIn = (text = ''): readonly string[] => text.split(/\s+/).filter((word) => word !== '');

/** Where the settings of a component stand: in the main document, and in its own since Talos 1.14. */
const holders: Readonly<Record<Component, { readonly path: readonly string[]; readonly kind: string }>> = {
  'kube-apiserver': { path: ['cluster', 'apiServer'], kind: 'KubeAPIServerConfig' },
  'kube-controller-manager': { path: ['cluster', 'controllerManager'], kind: 'KubeControllerManagerConfig' },
  'kube-scheduler': { path: ['cluster', 'scheduler'], kind: 'KubeSchedulerConfig' },
  'kube-proxy': { path: ['cluster', 'proxy'], kind: 'KubeProxyConfig' },
  kubelet: { path: ['machine', 'kubelet'], kind: 'KubeletConfig' },
};

/** Something in a configuration that a new minor of Kubernetes no longer knows. */
export interface RemovedUse {
  /** null: a manifest, which Talos can then not apply. */
  readonly component: Component | null;
  /** E.g. "this flag". */
  readonly what: string;
  readonly place: Pick<Difference, 'kind' | 'name' | 'path'>;
  /** The minor that removes it. */
  readonly minor: string;
}

type Documents = readonly ConfigurationDocument[];

/** The items of a flag that holds a list: written as one text, or several times. */
const itemsOf = (value: unknown): readonly string[] =>
  [value].flat().flatMap((one) => (typeof one === 'string' ? one.split(',') : []));

/** The settings of a component, which stand at this place. */
function usesIn(
  component: Component,
  settings: unknown,
  { kind, path }: { readonly kind: string; readonly path: readonly string[] },
  minor: string,
): readonly RemovedUse[] {
  if (!isFields(settings)) return [];
  const { flags, gates, plugins } = removals[minor] ?? {};
  const given = isFields(settings.extraArgs) ? settings.extraArgs : {};
  const use = (what: string, ...below: readonly string[]): RemovedUse => ({
    component,
    what,
    place: { kind, name: null, path: [...path, ...below] },
    minor,
  });
  const gone = wordsIn(gates);
  const gatesGiven = itemsOf(given['feature-gates']).map((one) => one.split('=', 1)[0]?.trim() ?? '');
  const configured = ['extraConfig', 'config'].flatMap((field) => {
    const config = settings[field];
    const own = isFields(config) && isFields(config.featureGates) ? config.featureGates : {};
    return gone
      .filter((gate) => gate in own)
      .map((gate) => use('this feature gate', field, 'featureGates', gate));
  });
  const admission = ['enable-admission-plugins', 'disable-admission-plugins'].flatMap((flag) =>
    wordsIn(plugins)
      .filter((plugin) => itemsOf(given[flag]).includes(plugin))
      .map((plugin) => use(`the admission plugin ${plugin}`, 'extraArgs', flag)),
  );
  return [
    ...wordsIn(flags?.[component])
      .filter((flag) => flag in given)
      .map((flag) => use('this flag', 'extraArgs', flag)),
    ...gone
      .filter((gate) => gatesGiven.includes(gate))
      .map((gate) => use(`the feature gate ${gate}`, 'extraArgs', 'feature-gates')),
    ...configured,
    ...admission,
  ];
}

/** The kinds of the objects in a manifest, as "policy/v1beta1 PodDisruptionBudget". */
function kindsIn(manifest: unknown): readonly string[] {
  if (typeof manifest !== 'string') return [];
  return manifest.split(/^---.*$/m).flatMap((text) => {
    const [version, kind] = ['apiVersion', 'kind'].map(
      (field) => new RegExp(`^${field}:\\s*["']?([\\w./-]+)`, 'm').exec(text)?.[1],
    );
    return version && kind ? [`${version} ${kind}`] : [];
  });
}

function manifestsIn(
  documents: Documents,
): readonly { readonly place: RemovedUse['place']; readonly text: unknown }[] {
  const inline = valueAt(documents, 'v1alpha1', 'cluster', 'inlineManifests');
  const old = (Array.isArray(inline) ? inline : []).filter(isFields);
  return [
    ...old.map(({ name, contents }, index) => {
      const path = ['cluster', 'inlineManifests', { label: String(name), index }];
      return { place: { kind: 'v1alpha1', name: null, path }, text: contents };
    }),
    ...documents
      .filter(({ kind }) => kind === 'KubeInlineManifestConfig')
      .map(({ kind, name, value }) => ({ place: { kind, name, path: [] }, text: value.manifest })),
  ];
}

/** The minors after one, up to another. */
const minorsBetween = (from: string, to: string): readonly string[] =>
  Object.keys(removals).filter((minor) => compareMinors(minor, from) > 0 && compareMinors(minor, to) <= 0);

/** The resources that disappear with all their objects, as "scheduling.k8s.io/v1alpha2/workloads". */
export const lostResources = (from: string, to: string): readonly string[] =>
  minorsBetween(from, to).flatMap((minor) => removals[minor]?.lost ?? []);

/**
 * What a configuration still uses, and what Kubernetes loses on its way.
 *
 * @param from - the minor that runs
 * @param to - the new one
 */
export function removedUses(documents: Documents, from: string, to: string): readonly RemovedUse[] {
  const manifests = manifestsIn(documents).flatMap(({ place, text }) =>
    kindsIn(text).map((kind) => ({ place, kind })),
  );
  return minorsBetween(from, to).flatMap((minor) => [
    ...Object.entries(holders).flatMap(([component, { path, kind }]) => [
      ...usesIn(
        component as Component,
        valueAt(documents, 'v1alpha1', ...path),
        { kind: 'v1alpha1', path },
        minor,
      ),
      ...usesIn(component as Component, valueAt(documents, kind), { kind, path: [] }, minor),
    ]),
    ...manifests
      .filter(({ kind }) => removals[minor]?.apis?.includes(kind))
      .map(({ place, kind }) => ({ component: null, what: kind, place, minor })),
  ]);
}

/** The same in words, e.g. "kube-apiserver 1.33 does not know this flag: cluster.apiServer.extraArgs.cloud-config". */
export const removedText = ({ component, what, place, minor }: RemovedUse): string =>
  `${component ?? 'Kubernetes'} ${minor} does not know ${what}: ${placeText(place)}`;
