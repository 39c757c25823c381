import { ofControlPlane } from './of-control-plane.ts';
import { ofKubernetes } from './of-kubernetes.ts';
import { ofMachine } from './of-machine.ts';
import { ofNetwork } from './of-network.ts';
import type { Subsystem } from './subsystem.ts';

/**
 * Every part of the old form that has a new place. What is in none of them stays by design, e.g. the machine's type, its token and
 * etcd. Checked against Talos 1.14.0-rc.1: paths in the comments are below pkg/machinery/config, internal/app/machined/pkg and cmd.
 */
export const subsystems: readonly Subsystem[] = [...ofNetwork, ...ofMachine, ...ofKubernetes, ...ofControlPlane];

const apiServer = ['cluster.apiServer', 'cluster.controlPlane.localAPIServerPort'];

/**
 * Places of the old form that exclude a document: Talos refuses both together (V1Alpha1ConflictValidate of each type), or then
 * ignores the old one (container/container.go).
 */
export const excludedBy: Readonly<Record<string, readonly string[]>> = {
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
  KubeNodeConfig: subsystems.find(({ name }) => name === 'node')?.takes ?? [],
  KubePrismConfig: ['machine.features.kubePrism'],
  KubeTalosAPIAccessConfig: ['machine.features.kubernetesTalosAPIAccess'],
  // The old discovery settings only accept the old identity.
  DiscoveryIdentityConfig: ['cluster.id', 'cluster.secret', 'cluster.discovery'],
  DiscoveryServiceConfig: ['cluster.discovery'],
  // Talos 1.14.0 crashes in a loop beside the old service account, and refuses an old port without the old endpoint.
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
  KubeAPIServerConfig: apiServer,
  KubeAdmissionControlConfig: apiServer,
  KubeAuditPolicyConfig: apiServer,
  KubeAuthenticationConfig: apiServer,
  KubeAuthorizerConfig: apiServer,
  KubeControllerManagerConfig: ['cluster.controllerManager', 'machine.controlPlane.controllerManager'],
  KubeSchedulerConfig: ['cluster.scheduler', 'machine.controlPlane.scheduler'],
  KubeProxyConfig: ['cluster.proxy'],
  KubeCoreDNSConfig: ['cluster.coreDNS'],
  KubeEtcdEncryptionConfig: ['cluster.secretboxEncryptionSecret', 'cluster.aescbcEncryptionSecret'],
};

/** Fields without which Talos refuses a document. In the old form, it often has a value of its own for them. */
export const neededBy: Readonly<Record<string, readonly string[]>> = {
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

/** Documents without which another one does harm that Talos does not notice: the API server would not start, or forbid everything. */
export const companionsOf: Readonly<Record<string, readonly string[]>> = {
  KubeAPIServerConfig: ['KubeAuthenticationConfig', 'KubeAuthorizerConfig'],
};
