import { isPlainObject, type PlainObject } from '../base/plain-object.ts';
import type { ConfigDocument } from '../drift/difference.ts';
import { nameSetting } from '../talos/setting-advice.ts';
import {
  findUsedPlace,
  isOldPlace,
  listNewPlaces,
  listPlaces,
  readOldSetting,
  readPlace,
} from '../talos/setting-places.ts';
import type { MachineSetting } from '../talos/setting-table.ts';
import type { PatchDocument, SharedSettings } from './choices.ts';
import { buildPatchDocument, supportsAllDocumentKinds } from './patches.ts';

/** The settings that differ from the `gen config` defaults, independent of the configuration form. */
interface ClusterSettings {
  readonly network: PlainObject;
  /** The name of the CNI, e.g. "flannel" or "none". */
  readonly plugin: string;
  /** The manifest URLs of a CNI other than Flannel. */
  readonly pluginUrls: readonly unknown[];
  readonly flannel: PlainObject;
  readonly proxy: PlainObject;
  readonly dns: PlainObject;
  /** True if kube-proxy has old-form arguments. The new form uses a file and ignores most of them. */
  readonly hasOldArguments: boolean;
  /** If true, control planes also run workloads. */
  readonly schedules: boolean;
}

/** These defaults are the same in every version. */
const genConfigDefaults: PlainObject = {
  dnsDomain: 'cluster.local',
  podSubnets: ['10.244.0.0/16'],
  serviceSubnets: ['10.96.0.0/12'],
  backendType: 'vxlan',
  backendPort: 4789,
  enabled: true,
  config: {},
};

/** Picks the non-default fields and turns `disabled` into `enabled`. The version-dependent `image` is dropped. */
const pickNonDefaults = (value: unknown): PlainObject =>
  Object.fromEntries(
    Object.entries(isPlainObject(value) ? value : {})
      .map(([name, fieldValue]): [string, unknown] =>
        name === 'disabled' ? ['enabled', fieldValue !== true] : [name, fieldValue],
      )
      .filter(
        ([name, fieldValue]) =>
          !['apiVersion', 'kind', 'image'].includes(name) &&
          JSON.stringify(fieldValue) !== JSON.stringify(genConfigDefaults[name]),
      ),
  );

const isEmpty = (fields: PlainObject): boolean => Object.keys(fields).length === 0;

const controlPlaneTaintKey = 'node-role.kubernetes.io/control-plane';

/** The old form has two names for this, and the first one that is set counts. */
function allowsWorkloads(documents: readonly ConfigDocument[]): boolean {
  const used = findUsedPlace(documents, 'scheduling');
  if (isOldPlace(used)) {
    const values = listPlaces('scheduling').map((place) => readPlace(documents, place));
    return values.find((value) => value != null) === true;
  }
  const taints = readPlace(documents, used);
  return !(isPlainObject(taints) && controlPlaneTaintKey in taints);
}

/** Reads the settings from both forms. They cannot conflict, because Talos rejects a setting that is in both. */
function readClusterSettings(documents: readonly ConfigDocument[]): ClusterSettings {
  const findDocument = (setting: MachineSetting): unknown =>
    listNewPlaces(setting).map(({ kind }) => readPlace(documents, { kind, path: [] }))[0];
  const readOld = (setting: MachineSetting): PlainObject => pickNonDefaults(readOldSetting(documents, setting));
  const readBoth = (setting: MachineSetting): PlainObject => ({
    ...readOld(setting),
    ...pickNonDefaults(findDocument(setting)),
  });
  const { cni: _, ...network } = readBoth('clusterNetwork');
  const cni = readOld('cni');
  const usesFlannel = findDocument('clusterNetwork') === undefined || findDocument('cni') !== undefined;
  return {
    network,
    plugin: typeof cni.name === 'string' ? cni.name : usesFlannel ? 'flannel' : 'none',
    pluginUrls: Array.isArray(cni.urls) ? cni.urls : [],
    flannel: { ...pickNonDefaults(cni.flannel), ...pickNonDefaults(findDocument('cni')) },
    proxy: readBoth('proxy'),
    hasOldArguments: !isEmpty(readOld('proxyFlags')),
    dns: readBoth('coreDns'),
    schedules: allowsWorkloads(documents),
  };
}

const wrapUnlessEmpty = (name: string, fields: PlainObject): PlainObject => (isEmpty(fields) ? {} : { [name]: fields });

/** These fields also exist in the old form. */
const oldFormFieldNames = [
  ...['dnsDomain', 'podSubnets', 'serviceSubnets', 'enabled', 'mode', 'extraArgs'],
  'kubeNetworkPoliciesEnabled',
];

type SharedPatches = Omit<SharedSettings, 'virtualAddress'>;

/** Up to Talos 1.13, all of these settings are in the main document. */
function buildOldFormPatches({
  network,
  plugin,
  pluginUrls,
  flannel,
  proxy,
  dns,
  schedules,
}: ClusterSettings): SharedPatches {
  const lost: string[] = [];
  const written = (kind: string, fields: PlainObject): PlainObject =>
    Object.fromEntries(
      Object.entries(fields).flatMap(([name, value]) => {
        if (oldFormFieldNames.includes(name)) return [name === 'enabled' ? ['disabled', true] : [name, value]];
        lost.push(`${kind} ${name}`);
        return [];
      }),
    );
  const cluster = (fields: PlainObject): readonly PatchDocument[] => (isEmpty(fields) ? [] : [{ cluster: fields }]);
  const cni = {
    ...wrapUnlessEmpty('flannel', written('KubeFlannelCNIConfig', flannel)),
    ...(pluginUrls.length === 0 ? {} : { urls: pluginUrls }),
  };
  const isDefault = plugin === 'flannel' && isEmpty(cni);
  return {
    all: cluster(
      wrapUnlessEmpty('network', {
        ...written('KubeNetworkConfig', network),
        ...(isDefault ? {} : { cni: { name: plugin, ...cni } }),
      }),
    ),
    controlPlanes: cluster({
      ...wrapUnlessEmpty('proxy', written('KubeProxyConfig', proxy)),
      ...wrapUnlessEmpty('coreDNS', written('KubeCoreDNSConfig', dns)),
      ...(schedules ? { allowSchedulingOnControlPlanes: true } : {}),
    }),
    lost,
  };
}

/** Since Talos 1.14, each group of settings has its own document. */
function buildNewFormPatches(settings: ClusterSettings): SharedPatches {
  const { network, plugin, pluginUrls, flannel, proxy, dns, schedules, hasOldArguments } = settings;
  const written = (kind: string, fields: PlainObject): readonly PatchDocument[] =>
    isEmpty(fields) ? [] : [buildPatchDocument(kind, fields)];
  return {
    all: written('KubeNetworkConfig', network),
    controlPlanes: [
      ...written('KubeProxyConfig', proxy),
      ...written('KubeCoreDNSConfig', dns),
      ...(schedules ? [buildPatchDocument('KubeNodeConfig', { taints: { $patch: 'delete' } })] : []),
      ...(plugin === 'flannel'
        ? written('KubeFlannelCNIConfig', flannel)
        : [buildPatchDocument('KubeFlannelCNIConfig', { $patch: 'delete' })]),
      ...pluginUrls.map((url, index) =>
        buildPatchDocument('KubeExternalManifestConfig', {
          name: index === 0 ? 'custom-cni' : `custom-cni-${index + 1}`,
          url,
        }),
      ),
    ],
    lost: hasOldArguments ? [nameSetting('proxyFlags')] : [],
  };
}

function findVirtualAddress(documents: readonly ConfigDocument[]): string | null {
  const named = documents.find(({ kind }) => kind === 'Layer2VIPConfig')?.name;
  if (named) return named;
  const links = readOldSetting(documents, 'interfaces');
  const found = (Array.isArray(links) ? links : []).flatMap((link) =>
    isPlainObject(link) && isPlainObject(link.vip) && typeof link.vip.ip === 'string' ? link.vip.ip : [],
  );
  return found[0] ?? null;
}

/**
 * @param documents - the configuration of a running control plane, in either form
 * @param contract - the Talos version that the new configurations are generated for
 */
export function extractSharedSettings(documents: readonly ConfigDocument[], contract: string): SharedSettings {
  const settings = readClusterSettings(documents);
  const written = supportsAllDocumentKinds(contract) ? buildNewFormPatches(settings) : buildOldFormPatches(settings);
  return { ...written, virtualAddress: findVirtualAddress(documents) };
}
