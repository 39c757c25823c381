import { isFields } from '../fields.ts';
import { cniManifests } from './of-manifests.ts';
import { formatFieldPath, type OldForm, type OldSection } from './old-form.ts';
import {
  type Context,
  document,
  fieldsIn,
  given,
  group,
  isDocumentName,
  isSwitchedOn,
  type NewDocument,
  pemIn,
  refuseSplit,
  type Subsystem,
  same,
} from './subsystem.ts';

const ofControlPlane = 'node-role.kubernetes.io/control-plane';
const schedules = ['cluster.allowSchedulingOnControlPlanes', 'cluster.allowSchedulingOnMasters'];

/** A key without a value becomes an empty string. */
const textsIn = (section: OldSection): NewDocument['content'] =>
  Object.fromEntries(Object.entries(fieldsIn(section) ?? {}).map(([key, value]) => [key, value ?? '']));

/** Returns the control plane taint that this file must set or delete, given the earlier files. */
function taintFor(old: OldForm, { role, isFirst, earlier }: Context) {
  const cluster = old.at('cluster');
  const own = schedules.map((place) => cluster.read(place.replace('cluster.', '')));
  const before = schedules.map((place) => earlier.values(place).at(-1));
  if (role === null && own.some((value) => value !== undefined)) {
    old.refuse(`${schedules[0]} is for control planes, but this file is also for workers`);
  }
  if (role !== 'controlplane') return undefined;
  // `allowSchedulingOnControlPlanes` overrides the older setting, whichever file it is in.
  const isOpen = (own[0] ?? before[0] ?? own[1] ?? before[1]) === true;
  const wasOpen = isFirst || (before[0] ?? before[1]) === true;
  const isWritten = earlier.values('machine.nodeTaints').some((one) => isFields(one) && ofControlPlane in one);
  if (isWritten && isOpen !== wasOpen) refuseSplit(old, `the taint ${ofControlPlane}`);
  const isOwn = old.at('machine.nodeTaints').in(ofControlPlane).isPresent;
  if (isOpen) return wasOpen || isOwn ? undefined : { $patch: 'delete' };
  return wasOpen || isOwn ? 'NoSchedule' : undefined;
}

/** In the old form, Talos gives control planes a label, and also a taint unless they may run workloads. */
const ofNode: Subsystem = {
  // This rule follows types/k8s/node.go and k8sNodeConfigShim in types/v1alpha1/v1alpha1_k8s_bridge.go.
  name: 'node',
  takes: [
    'machine.nodeLabels',
    'machine.nodeAnnotations',
    'machine.nodeTaints',
    'machine.kubelet.registerWithFQDN',
    'machine.kubelet.nodeIP',
    'machine.kubelet.skipNodeRegistration',
    ...schedules,
  ],
  makes(old, context) {
    if (context.role === null && context.isFirst) {
      old.refuse('control planes need a label and a taint in the new form, but this file is also for workers');
    }
    const labels = textsIn(old.at('machine.nodeLabels'));
    const hasLabel = context.role === 'controlplane' && (context.isFirst || ofControlPlane in labels);
    const label = hasLabel && { [ofControlPlane]: '' };
    const effect = taintFor(old, context);
    const taint = effect && { [ofControlPlane]: effect };
    // The label and taint that Talos adds come first, and override any with the same key.
    return document('KubeNodeConfig', {
      ...same(old.at('machine.kubelet'), 'skipNodeRegistration', 'registerWithFQDN', 'nodeIP'),
      labels: group({ ...label, ...labels, ...label }),
      annotations: old.at('machine.nodeAnnotations').whole(),
      taints: group({ ...taint, ...textsIn(old.at('machine.nodeTaints')), ...taint }),
    });
  },
};

const ofKubelet: Subsystem = {
  // The new form has no extra mounts, which Longhorn needs, for example (types/k8s/kubelet.go).
  name: 'kubelet',
  takes: ['machine.kubelet'],
  makes(old, { earlier, others }) {
    const kubelet = old.at('machine.kubelet');
    const isDisabled =
      kubelet.read('disableManifestsDirectory') ??
      (earlier.has('KubeletConfig') || others.values('machine.kubelet.disableManifestsDirectory').includes(true));
    // This advice would not help while extra mounts keep the kubelet in the old form anyway.
    if (isDisabled !== true && kubelet.in('extraMounts').entries().length === 0) {
      old.refuse(
        'the kubelet would stop running the pods in /etc/kubernetes/manifests: if there are none, set machine.kubelet.disableManifestsDirectory to true first',
      );
    }
    const providers = 'machine.kubelet.credentialProviderConfig';
    if (old.at(providers).isPresent && earlier.values(providers).length > 0) refuseSplit(old, providers);
    return [
      ...document('KubeletConfig', {
        image: given(kubelet.take('image')),
        config: kubelet.take('extraConfig'),
        ...same(kubelet, 'extraArgs', 'clusterDNS', 'defaultRuntimeSeccompProfileEnabled'),
      }),
      ...document('KubeCredentialProviderConfig', {
        configuration: kubelet.take('credentialProviderConfig'),
      }),
    ];
  },
};

function convertCni(old: OldForm, context: Context): readonly NewDocument[] {
  const { role, isFirst, earlier } = context;
  const cni = old.at('cluster.network.cni');
  const before = earlier.values('cluster.network.cni.name').findLast(Boolean) ?? 'flannel';
  const name = cni.read('name') || before;
  const flannel = same(cni.in('flannel'), 'extraArgs', 'kubeNetworkPoliciesEnabled');
  const manifests = cniManifests(old, context);
  // Workers do not use the CNI settings. They reject the new document, but ignore its deletion.
  if (role === 'worker' || !(isFirst || cni.isPresent)) return [];
  if (name === 'flannel') {
    if (role === null) old.refuse('cluster.network.cni is for control planes, but this file is also for workers');
    return [...document('KubeFlannelCNIConfig', { backendType: 'vxlan', backendPort: 4789, ...flannel }), ...manifests];
  }
  const hadFlannel = !isFirst && before === 'flannel';
  return [...(hadFlannel ? document('KubeFlannelCNIConfig', { $patch: 'delete' }) : []), ...manifests];
}

/** Talos uses these subnets if the old form sets none. */
const usualSubnets = { podSubnets: ['10.244.0.0/16'], serviceSubnets: ['10.96.0.0/12'] } as const;

const ofClusterNetwork: Subsystem = {
  name: 'cluster-network',
  takes: ['cluster.network'],
  makes(old, context) {
    const found = old.at('cluster.network');
    if (found.value === null) return [];
    const subnets = Object.entries(usualSubnets).map(([name, usual]) => {
      const isSet = found.in(name).value !== null;
      if (found.in(name).entries().length > 0) return [name, found.take(name)];
      return [name, context.isFirst || isSet ? usual : undefined];
    });
    return [
      ...document('KubeNetworkConfig', {
        dnsDomain: given(found.take('dnsDomain')),
        ...Object.fromEntries(subnets),
      }),
      ...convertCni(old, context),
    ];
  },
};

/** In the new form, a certificate without a key belongs in `acceptedCAs`. */
function authorityFor(old: OldForm, { earlier }: Context): NewDocument['content'] {
  const own = old.at('cluster.ca');
  const [cert, key] = [pemIn(old, own, 'crt'), pemIn(old, own, 'key')];
  if (own.isPresent && earlier.values('cluster.ca').length > 0) refuseSplit(old, 'cluster.ca');
  if (own.value !== null && cert === undefined) old.refuse('cluster.ca has no certificate');
  const others = old
    .at('cluster.acceptedCAs')
    .entries()
    .map((one) => pemIn(old, one, 'crt'));
  const accepted = [key === undefined ? cert : undefined, ...others].filter((one) => one !== undefined);
  return {
    issuingCA: key === undefined ? undefined : { cert, key },
    acceptedCAs: accepted.length > 0 ? accepted : undefined,
  };
}

const podName = (pod: OldSection): string => {
  const metadata = pod.in('metadata');
  const [namespace, name] = ['namespace', 'name'].map((key) => metadata.in(key).value ?? 'default');
  return `${namespace}-${name}`;
};

/** These Kubernetes settings apply to all machines (types/k8s and types/cluster in the Talos source). */
export const ofKubernetes: readonly Subsystem[] = [
  ofNode,
  ofKubelet,
  {
    name: 'static-pods',
    takes: ['machine.pods'],
    canCoexist: true,
    makes: (old) =>
      old
        .at('machine.pods')
        .entries()
        .flatMap((pod) => {
          if (!isDocumentName(podName(pod)))
            old.refuse(`${formatFieldPath(pod.path)} needs a valid name and namespace`);
          return document('KubeStaticPodConfig', { pod: pod.whole() }, podName(pod));
        }),
  },
  {
    name: 'kubeprism',
    takes: ['machine.features.kubePrism'],
    makes(old, context) {
      const port = given(old.at('machine.features.kubePrism').take('port')) ?? (context.isFirst ? 7445 : undefined);
      return isSwitchedOn(old, 'machine.features.kubePrism', context) ? document('KubePrismConfig', { port }) : [];
    },
  },
  {
    name: 'discovery-identity',
    takes: ['cluster.id', 'cluster.secret'],
    makes: (old) =>
      document('DiscoveryIdentityConfig', {
        clusterID: given(old.at('cluster').take('id')),
        clusterSecret: given(old.at('cluster').take('secret')),
      }),
  },
  {
    // This rule follows types/v1alpha1/v1alpha1_discoveryconfig.go in the Talos source.
    name: 'discovery',
    takes: ['cluster.discovery'],
    makes(old, context) {
      const { isFirst, earlier, others } = context;
      const registries = 'cluster.discovery.registries';
      const [hasKubernetes, hasService] = ['kubernetes', 'service'].map(
        (name) =>
          (old.at(`${registries}.${name}`).read('disabled') ??
            earlier.values(`${registries}.${name}.disabled`).at(-1)) !== true,
      );
      const endpoint =
        given(old.at(`${registries}.service`).take('endpoint')) ??
        (isFirst ? 'https://discovery.talos.dev/' : undefined);
      if (!isSwitchedOn(old, 'cluster.discovery', context)) return [];
      if (hasKubernetes) old.refuse(`${registries}.kubernetes is not disabled, and has no equivalent in the new form`);
      if (!hasService && others.values('cluster.discovery').length > 0) refuseSplit(old, 'cluster.discovery');
      return hasService && endpoint ? document('DiscoveryServiceConfig', { endpoint }, 'default') : [];
    },
  },
  {
    name: 'cluster',
    takes: ['cluster.clusterName', 'cluster.controlPlane.endpoint'],
    makes(old, { role, others, has }) {
      // Every control plane has a service account. If these files lack it, it may still be in the old form.
      const isAccountKnown =
        old.at('cluster.serviceAccount').isPresent ||
        others.values('cluster.serviceAccount').length > 0 ||
        [has, others.has].some((found) => found('KubeServiceAccountConfig'));
      if (role !== 'worker' && !isAccountKnown) {
        old.refuse(
          'cluster.serviceAccount must move with it, or Talos 1.14.0 crashes, but it was not found in these files',
        );
      }
      if (others.values('cluster.controlPlane').some((one) => isFields(one) && Object.keys(one).length === 0)) {
        old.refuse(
          'another file has an empty cluster.controlPlane, which Talos refuses without the endpoint: remove it first',
        );
      }
      return document('KubeClusterConfig', {
        clusterName: given(old.at('cluster').take('clusterName')),
        endpoint: old.at('cluster.controlPlane').take('endpoint'),
      });
    },
  },
  ofClusterNetwork,
  {
    name: 'kubernetes-ca',
    takes: ['cluster.ca', 'cluster.acceptedCAs'],
    makes: (old, context) => document('KubeAPIServerCAConfig', authorityFor(old, context)),
  },
];
