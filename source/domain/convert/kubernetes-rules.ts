import { isPlainObject } from '../base/plain-object.ts';
import { convertCniManifests } from './manifest-rules.ts';
import { formatFieldPath, type OldFormReader, type OldFormSection } from './old-form.ts';
import {
  buildDocument,
  type ConversionContext,
  copyAllFields,
  copyFields,
  groupFields,
  isFeatureEnabled,
  isValidDocumentName,
  type NewDocument,
  omitIfUnset,
  readPem,
  refuseSplitSetting,
  type Subsystem,
} from './subsystem.ts';

const controlPlaneRoleKey = 'node-role.kubernetes.io/control-plane';
const allowSchedulingPaths = ['cluster.allowSchedulingOnControlPlanes', 'cluster.allowSchedulingOnMasters'];

/** A key without a value becomes an empty string. */
const readStringMap = (section: OldFormSection): NewDocument['content'] =>
  Object.fromEntries(Object.entries(copyAllFields(section) ?? {}).map(([key, value]) => [key, value ?? '']));

/** Returns the control plane taint that this file must set or delete, given the earlier files. */
function convertControlPlaneTaint(old: OldFormReader, { role, isFirst, earlier }: ConversionContext) {
  const cluster = old.at('cluster');
  const own = allowSchedulingPaths.map((path) => cluster.read(path.replace('cluster.', '')));
  const before = allowSchedulingPaths.map((path) => earlier.values(path).at(-1));
  if (role === null && own.some((value) => value !== undefined)) {
    old.refuse(`${allowSchedulingPaths[0]} is for control planes, but this file is also for workers`);
  }
  if (role !== 'controlplane') return undefined;
  // `allowSchedulingOnControlPlanes` overrides the older setting, whichever file it is in.
  const isSchedulable = (own[0] ?? before[0] ?? own[1] ?? before[1]) === true;
  const wasSchedulable = isFirst || (before[0] ?? before[1]) === true;
  const isWritten = earlier
    .values('machine.nodeTaints')
    .some((labels) => isPlainObject(labels) && controlPlaneRoleKey in labels);
  if (isWritten && isSchedulable !== wasSchedulable) refuseSplitSetting(old, `the taint ${controlPlaneRoleKey}`);
  const isOwn = old.at('machine.nodeTaints').in(controlPlaneRoleKey).isPresent;
  if (isSchedulable) return wasSchedulable || isOwn ? undefined : { $patch: 'delete' };
  return wasSchedulable || isOwn ? 'NoSchedule' : undefined;
}

/** In the old form, Talos gives control planes a label, and also a taint unless they may run workloads. */
const nodeSubsystem: Subsystem = {
  // This rule follows types/k8s/node.go and k8sNodeConfigShim in types/v1alpha1/v1alpha1_k8s_bridge.go.
  name: 'node',
  fieldPaths: [
    'machine.nodeLabels',
    'machine.nodeAnnotations',
    'machine.nodeTaints',
    'machine.kubelet.registerWithFQDN',
    'machine.kubelet.nodeIP',
    'machine.kubelet.skipNodeRegistration',
    ...allowSchedulingPaths,
  ],
  createDocuments(old, context) {
    if (context.role === null && context.isFirst) {
      old.refuse('control planes need a label and a taint in the new form, but this file is also for workers');
    }
    const labels = readStringMap(old.at('machine.nodeLabels'));
    const hasLabel = context.role === 'controlplane' && (context.isFirst || controlPlaneRoleKey in labels);
    const label = hasLabel && { [controlPlaneRoleKey]: '' };
    const effect = convertControlPlaneTaint(old, context);
    const taint = effect && { [controlPlaneRoleKey]: effect };
    // The control plane label and taint are spread twice, so that they come first and also override the same key.
    return buildDocument('KubeNodeConfig', {
      ...copyFields(old.at('machine.kubelet'), 'skipNodeRegistration', 'registerWithFQDN', 'nodeIP'),
      labels: groupFields({ ...label, ...labels, ...label }),
      annotations: old.at('machine.nodeAnnotations').whole(),
      taints: groupFields({ ...taint, ...readStringMap(old.at('machine.nodeTaints')), ...taint }),
    });
  },
};

const kubeletSubsystem: Subsystem = {
  // The new form has no extra mounts, which Longhorn needs, for example (types/k8s/kubelet.go).
  name: 'kubelet',
  fieldPaths: ['machine.kubelet'],
  createDocuments(old, { earlier, others }) {
    const kubelet = old.at('machine.kubelet');
    const isDisabled =
      kubelet.read('disableManifestsDirectory') ??
      (earlier.has('KubeletConfig') || others.values('machine.kubelet.disableManifestsDirectory').includes(true));
    // With extra mounts, the kubelet cannot be converted anyway, so the advice below is left out.
    if (isDisabled !== true && kubelet.in('extraMounts').entries().length === 0) {
      old.refuse(
        'the kubelet would stop running the pods in /etc/kubernetes/manifests: if there are none, set machine.kubelet.disableManifestsDirectory to true first',
      );
    }
    const providers = 'machine.kubelet.credentialProviderConfig';
    if (old.at(providers).isPresent && earlier.values(providers).length > 0) refuseSplitSetting(old, providers);
    return [
      ...buildDocument('KubeletConfig', {
        image: omitIfUnset(kubelet.take('image')),
        config: kubelet.take('extraConfig'),
        ...copyFields(kubelet, 'extraArgs', 'clusterDNS', 'defaultRuntimeSeccompProfileEnabled'),
      }),
      ...buildDocument('KubeCredentialProviderConfig', {
        configuration: kubelet.take('credentialProviderConfig'),
      }),
    ];
  },
};

function convertCni(old: OldFormReader, context: ConversionContext): readonly NewDocument[] {
  const { role, isFirst, earlier } = context;
  const cni = old.at('cluster.network.cni');
  const before = earlier.values('cluster.network.cni.name').findLast(Boolean) ?? 'flannel';
  const name = cni.read('name') || before;
  const flannel = copyFields(cni.in('flannel'), 'extraArgs', 'kubeNetworkPoliciesEnabled');
  const manifests = convertCniManifests(old, context);
  // Workers get no CNI document. They would reject the new document, and its deletion has no effect on them.
  if (role === 'worker' || !(isFirst || cni.isPresent)) return [];
  if (name === 'flannel') {
    if (role === null) old.refuse('cluster.network.cni is for control planes, but this file is also for workers');
    return [
      ...buildDocument('KubeFlannelCNIConfig', { backendType: 'vxlan', backendPort: 4789, ...flannel }),
      ...manifests,
    ];
  }
  const hadFlannel = !isFirst && before === 'flannel';
  return [...(hadFlannel ? buildDocument('KubeFlannelCNIConfig', { $patch: 'delete' }) : []), ...manifests];
}

/** Talos uses these subnets if the old form sets none. */
const defaultSubnets = { podSubnets: ['10.244.0.0/16'], serviceSubnets: ['10.96.0.0/12'] } as const;

const clusterNetworkSubsystem: Subsystem = {
  name: 'cluster-network',
  fieldPaths: ['cluster.network'],
  createDocuments(old, context) {
    const found = old.at('cluster.network');
    if (found.value === null) return [];
    const subnets = Object.entries(defaultSubnets).map(([name, fallback]) => {
      const isSet = found.in(name).value !== null;
      if (found.in(name).entries().length > 0) return [name, found.take(name)];
      return [name, context.isFirst || isSet ? fallback : undefined];
    });
    return [
      ...buildDocument('KubeNetworkConfig', {
        dnsDomain: omitIfUnset(found.take('dnsDomain')),
        ...Object.fromEntries(subnets),
      }),
      ...convertCni(old, context),
    ];
  },
};

/** In the new form, a certificate without a key belongs in `acceptedCAs`. */
function convertKubernetesCa(old: OldFormReader, { earlier }: ConversionContext): NewDocument['content'] {
  const own = old.at('cluster.ca');
  const cert = readPem(old, own, 'crt');
  const key = readPem(old, own, 'key');
  if (own.isPresent && earlier.values('cluster.ca').length > 0) refuseSplitSetting(old, 'cluster.ca');
  if (own.value !== null && cert === undefined) old.refuse('cluster.ca has no certificate');
  const others = old
    .at('cluster.acceptedCAs')
    .entries()
    .map((section) => readPem(old, section, 'crt'));
  const accepted = [key === undefined ? cert : undefined, ...others].filter((certificate) => certificate !== undefined);
  return {
    issuingCA: key === undefined ? undefined : { cert, key },
    acceptedCAs: accepted.length > 0 ? accepted : undefined,
  };
}

const getStaticPodName = (pod: OldFormSection): string => {
  const metadata = pod.in('metadata');
  const [namespace, name] = ['namespace', 'name'].map((key) => metadata.in(key).value ?? 'default');
  return `${namespace}-${name}`;
};

/** These Kubernetes settings apply to all machines (types/k8s and types/cluster in the Talos source). */
export const kubernetesSubsystems: readonly Subsystem[] = [
  nodeSubsystem,
  kubeletSubsystem,
  {
    name: 'static-pods',
    fieldPaths: ['machine.pods'],
    canCoexist: true,
    createDocuments: (old) =>
      old
        .at('machine.pods')
        .entries()
        .flatMap((pod) => {
          if (!isValidDocumentName(getStaticPodName(pod)))
            old.refuse(`${formatFieldPath(pod.path)} needs a valid name and namespace`);
          return buildDocument('KubeStaticPodConfig', { pod: pod.whole() }, getStaticPodName(pod));
        }),
  },
  {
    name: 'kubeprism',
    fieldPaths: ['machine.features.kubePrism'],
    createDocuments(old, context) {
      const port =
        omitIfUnset(old.at('machine.features.kubePrism').take('port')) ?? (context.isFirst ? 7445 : undefined);
      return isFeatureEnabled(old, 'machine.features.kubePrism', context)
        ? buildDocument('KubePrismConfig', { port })
        : [];
    },
  },
  {
    name: 'discovery-identity',
    fieldPaths: ['cluster.id', 'cluster.secret'],
    createDocuments: (old) =>
      buildDocument('DiscoveryIdentityConfig', {
        clusterID: omitIfUnset(old.at('cluster').take('id')),
        clusterSecret: omitIfUnset(old.at('cluster').take('secret')),
      }),
  },
  {
    // This rule follows types/v1alpha1/v1alpha1_discoveryconfig.go in the Talos source.
    name: 'discovery',
    fieldPaths: ['cluster.discovery'],
    createDocuments(old, context) {
      const { isFirst, earlier, others } = context;
      const registries = 'cluster.discovery.registries';
      const [hasKubernetes, hasService] = ['kubernetes', 'service'].map(
        (name) =>
          (old.at(`${registries}.${name}`).read('disabled') ??
            earlier.values(`${registries}.${name}.disabled`).at(-1)) !== true,
      );
      const endpoint =
        omitIfUnset(old.at(`${registries}.service`).take('endpoint')) ??
        (isFirst ? 'https://discovery.talos.dev/' : undefined);
      if (!isFeatureEnabled(old, 'cluster.discovery', context)) return [];
      if (hasKubernetes) old.refuse(`${registries}.kubernetes is not disabled, and has no equivalent in the new form`);
      if (!hasService && others.values('cluster.discovery').length > 0) refuseSplitSetting(old, 'cluster.discovery');
      return hasService && endpoint ? buildDocument('DiscoveryServiceConfig', { endpoint }, 'default') : [];
    },
  },
  {
    name: 'cluster',
    fieldPaths: ['cluster.clusterName', 'cluster.controlPlane.endpoint'],
    createDocuments(old, { role, others, has }) {
      // Every control plane has a service account. If it is not in these files, it may be in the old form elsewhere.
      const isAccountKnown =
        old.at('cluster.serviceAccount').isPresent ||
        others.values('cluster.serviceAccount').length > 0 ||
        [has, others.has].some((found) => found('KubeServiceAccountConfig'));
      if (role !== 'worker' && !isAccountKnown) {
        old.refuse(
          'cluster.serviceAccount must move with it, or Talos 1.14.0 crashes, but it was not found in these files',
        );
      }
      if (
        others
          .values('cluster.controlPlane')
          .some((controlPlane) => isPlainObject(controlPlane) && Object.keys(controlPlane).length === 0)
      ) {
        old.refuse(
          'another file has an empty cluster.controlPlane, which Talos refuses without the endpoint: remove it first',
        );
      }
      return buildDocument('KubeClusterConfig', {
        clusterName: omitIfUnset(old.at('cluster').take('clusterName')),
        endpoint: old.at('cluster.controlPlane').take('endpoint'),
      });
    },
  },
  clusterNetworkSubsystem,
  {
    name: 'kubernetes-ca',
    fieldPaths: ['cluster.ca', 'cluster.acceptedCAs'],
    createDocuments: (old, context) => buildDocument('KubeAPIServerCAConfig', convertKubernetesCa(old, context)),
  },
];
