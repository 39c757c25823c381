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
