import { getLastValue } from '../../domain/base/loaded.ts';
import { getNodeRole } from '../../domain/cluster/nodes/node.ts';
import { getBootstrapImages, listOutdatedImages } from '../../domain/upgrade-k8s/manifests.ts';
import { selectNodes } from '../selectors.ts';
import type { ClusterStore } from '../store.ts';
import { type ReadTabsOptions, readTabs } from '../tabs/read-tabs.ts';
import { getStoredReading } from '../tabs/tab-store.ts';

const manifestsRequest = { reading: 'derived', args: ['bootstrapmanifestsconfigs'] } as const;

/** Reads which images of Talos's manifests are running. Talos creates missing objects but never updates them. */
export async function readDeployedImages(cluster: ClusterStore, options: ReadTabsOptions) {
  const nodes = selectNodes(cluster.getState().nodes);
  const planes = nodes.filter((node) => getNodeRole(node) === 'controlplane');
  const [pods, named] = await Promise.all([
    readTabs(nodes, [{ reading: 'pods', args: [] }], options),
    readTabs(planes, [manifestsRequest], options),
  ]);
  const running = [...pods].flatMap(([address, read]) =>
    (getLastValue(getStoredReading(read, 'pods').loaded) ?? [])
      .filter(({ isInPod, pid, id }) => isInPod && pid !== null && id.startsWith('kube-system/'))
      .map(({ id, image }) => ({ address, id, image })),
  );
  const specs = [...named.values()].flatMap((read) => {
    const { loaded } = getStoredReading(read, manifestsRequest.reading, manifestsRequest.args);
    return loaded.status === 'ok' ? [loaded.value?.[0]?.spec] : [];
  });
  return {
    /** This holds the kube-proxy image that runs on each node, by address. */
    proxies: new Map(
      running.filter(({ id }) => /:kube-proxy\b/.test(id)).map(({ address, image }) => [address, image]),
    ),
    /** These components run an older version than Talos ships, as in "CoreDNS v1.12.4 → v1.14.6". */
    older: listOutdatedImages(
      specs.map(getBootstrapImages),
      running.map(({ image }) => image),
    ),
  };
}
