import type { OldForm, OldSection } from './old-form.ts';
import { document, fieldsIn, group, type NewDocument, pemIn, type Subsystem, same } from './subsystem.ts';

const ofControlPlane = 'node-role.kubernetes.io/control-plane';
const schedules = ['cluster.allowSchedulingOnControlPlanes', 'cluster.allowSchedulingOnMasters'];

/** On control planes, Talos adds a label to the old form, and a taint unless workloads are allowed there. */
const ofNode: Subsystem = {
  // types/k8s/node.go and k8sNodeConfigShim in types/v1alpha1/v1alpha1_k8s_bridge.go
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
  makes(old, { role, isFirst }) {
    const [kubelet, cluster] = [old.at('machine.kubelet'), old.at('cluster')];
    const isOpen = ['allowSchedulingOnControlPlanes', 'allowSchedulingOnMasters']
      .map((name) => cluster.read(name))
      .find((value) => value !== undefined);
    const isControlPlane = role === 'controlplane';
    if (role === null && isOpen !== undefined) {
      old.refuse(`${schedules[0]} is for control planes, but this file is also for workers`);
    }
    // The taint is in the file of the machine itself.
    const own = isFirst ? isOpen !== true && 'NoSchedule' : isOpen === true && { $patch: 'delete' };
    return document('KubeNodeConfig', {
      ...same(kubelet, 'skipNodeRegistration', 'registerWithFQDN', 'nodeIP'),
      labels: group({
        ...(isControlPlane && isFirst && { [ofControlPlane]: '' }),
        ...fieldsIn(old.at('machine.nodeLabels')),
      }),
      annotations: old.at('machine.nodeAnnotations').whole(),
      taints: group({
        ...(isControlPlane && own && { [ofControlPlane]: own }),
        ...fieldsIn(old.at('machine.nodeTaints')),
      }),
    });
  },
};

const ofKubelet: Subsystem = {
  // types/k8s/kubelet.go: there are no extra mounts, e.g. for Longhorn.
  name: 'kubelet',
  takes: ['machine.kubelet'],
  makes(old) {
    const kubelet = old.at('machine.kubelet');
    if (kubelet.read('disableManifestsDirectory') === false) {
      old.refuse(
        'machine.kubelet.disableManifestsDirectory is false: the new kubelet reads no manifests directory',
      );
    }
    return [
      ...document('KubeletConfig', {
        image: kubelet.take('image'),
        config: kubelet.take('extraConfig'),
        ...same(kubelet, 'extraArgs', 'clusterDNS', 'defaultRuntimeSeccompProfileEnabled'),
      }),
      ...document('KubeCredentialProviderConfig', {
        configuration: kubelet.take('credentialProviderConfig'),
      }),
    ];
  },
};

function cniOf(old: OldForm, role: string | null, isFirst: boolean): readonly NewDocument[] {
  const cni = old.at('cluster.network.cni');
  const name = cni.read('name') ?? (isFirst ? 'flannel' : undefined);
  const urls = cni.in('urls').entries();
  const flannel = same(cni.in('flannel'), 'extraArgs', 'kubeNetworkPoliciesEnabled');
  const addresses = urls.map((url) => url.whole());
  // Workers have no use for it, and refuse the new document. They ignore that it is deleted.
  if (role === 'worker') return [];
  if (role === null && name === 'flannel' && cni.isThere) {
    old.refuse('cluster.network.cni is for control planes, but this file is also for workers');
  }
  if (name === 'flannel') {
    const usual = { backendType: 'vxlan', backendPort: 4789 };
    return document('KubeFlannelCNIConfig', { ...usual, ...flannel });
  }
  return [
    ...(isFirst || name === undefined ? [] : document('KubeFlannelCNIConfig', { $patch: 'delete' })),
    ...addresses.flatMap((url, index) =>
      document('KubeExternalManifestConfig', { url }, index === 0 ? 'custom-cni' : `custom-cni-${index + 1}`),
    ),
  ];
}

/** What Talos uses if the old form has nothing. */
const usualSubnets = { podSubnets: ['10.244.0.0/16'], serviceSubnets: ['10.96.0.0/12'] } as const;

const ofClusterNetwork: Subsystem = {
  name: 'cluster-network',
  takes: ['cluster.network'],
  makes(old, { role, isFirst }) {
    const found = old.at('cluster.network');
    const subnets = Object.entries(usualSubnets).map(([name, usual]) => [
      name,
      found.take(name) ?? (isFirst ? usual : undefined),
    ]);
    return [
      ...document('KubeNetworkConfig', {
        dnsDomain: found.take('dnsDomain'),
        ...Object.fromEntries(subnets),
      }),
      ...cniOf(old, role, isFirst),
    ];
  },
};

/** The new form has a certificate without its key among those that are accepted. */
function authorityFor(old: OldForm): NewDocument['content'] {
  const own = old.at('cluster.ca');
  const [cert, key] = [pemIn(old, own, 'crt'), pemIn(old, own, 'key')];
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

/** The part of Kubernetes that all machines have: types/k8s and types/cluster. */
export const ofKubernetes: readonly Subsystem[] = [
  ofNode,
  ofKubelet,
  {
    name: 'static-pods',
    takes: ['machine.pods'],
    isTogether: true,
    makes: (old) =>
      old
        .at('machine.pods')
        .entries()
        .flatMap((pod) => document('KubeStaticPodConfig', { pod: pod.whole() }, podName(pod))),
  },
  {
    name: 'kubeprism',
    takes: ['machine.features.kubePrism'],
    makes(old, { isFirst }) {
      const prism = old.at('machine.features.kubePrism');
      const [isEnabled, port] = [prism.read('enabled'), prism.take('port')];
      if (isEnabled !== true && !isFirst)
        old.refuse('machine.features.kubePrism does not say that it is enabled');
      return isEnabled === true ? document('KubePrismConfig', { port: port ?? 7445 }) : [];
    },
  },
  {
    name: 'discovery-identity',
    takes: ['cluster.id', 'cluster.secret'],
    makes: (old) =>
      document('DiscoveryIdentityConfig', {
        clusterID: old.at('cluster').take('id'),
        clusterSecret: old.at('cluster').take('secret'),
      }),
  },
  {
    // types/v1alpha1/v1alpha1_discoveryconfig.go
    name: 'discovery',
    takes: ['cluster.discovery'],
    makes(old, { isFirst }) {
      const discovery = old.at('cluster.discovery');
      const [kubernetes, service] = ['kubernetes', 'service'].map((name) =>
        discovery.in('registries').in(name),
      );
      const isEnabled = discovery.read('enabled') === true;
      const hasKubernetes = kubernetes?.read('disabled') !== true;
      const hasService = service?.read('disabled') !== true;
      const endpoint = service?.take('endpoint') ?? 'https://discovery.talos.dev/';
      if (!isEnabled && !isFirst) old.refuse('cluster.discovery does not say that it is enabled');
      if (isEnabled && hasKubernetes) {
        old.refuse('cluster.discovery.registries.kubernetes is not disabled, and has no new place');
      }
      return isEnabled && hasService ? document('DiscoveryServiceConfig', { endpoint }, 'default') : [];
    },
  },
  {
    name: 'cluster',
    takes: ['cluster.clusterName', 'cluster.controlPlane.endpoint'],
    makes: (old) =>
      document('KubeClusterConfig', {
        clusterName: old.at('cluster').take('clusterName'),
        endpoint: old.at('cluster.controlPlane').take('endpoint'),
      }),
  },
  ofClusterNetwork,
  {
    name: 'kubernetes-ca',
    takes: ['cluster.ca', 'cluster.acceptedCAs'],
    makes: (old) => document('KubeAPIServerCAConfig', authorityFor(old)),
  },
];
