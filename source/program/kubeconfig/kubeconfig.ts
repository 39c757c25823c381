import { existsSync } from 'node:fs';
import path from 'node:path';
import { listKubeconfigPaths } from '../../config/kubectl-context.ts';
import { expandPath, getHostEnv, type HostEnv } from '../../config/paths.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import { createKubeconfigExporter, type KubeconfigExporter } from '../../state/kubeconfig/kubeconfig.ts';
import type { KubernetesAccess } from '../../state/preflight/call-kubernetes.ts';
import { describeFileError, formatDisplayPath, toFileNamePart } from '../../text/file-text.ts';
import type { KubeconfigFormValues, KubeconfigSource } from '../../ui/core/data-sources.ts';
import type { ClusterSetup } from '../cluster-setup.ts';
import type { Engine } from '../engine.ts';
import { createFileWriters } from '../file-writers.ts';

export function openKubeconfigExporter({ cluster, survey }: KubernetesAccess, stateFolder: string): KubeconfigExporter {
  return createKubeconfigExporter({
    cluster,
    survey,
    // This is imported lazily, because TLS is not needed earlier.
    openOffer: async (text) =>
      (await import('../../kubernetes/kubeconfig/kubeconfig-merge.ts')).parseClusterKubeconfig(text),
    writers: createFileWriters(stateFolder),
    listed: listKubeconfigPaths(getHostEnv()),
    describeFileError,
  });
}

/** Like kubectl, picks the first listed kubeconfig that exists, or the last if none does (`GetDefaultFilename`). */
export function findUserKubeconfig(places: HostEnv): string {
  const all = listKubeconfigPaths(places);
  return all.find((file) => existsSync(file)) ?? all.at(-1) ?? '';
}

export function openKubeconfigSource(engine: Engine, { faults, stateFolder }: ClusterSetup): KubeconfigSource {
  const files = openKubeconfigExporter(engine.kubernetes, stateFolder);
  engine.beforeStop(async () => files.close());
  const places = getHostEnv();
  const { workingDirectory, homeDirectory } = places;
  const toRequest = ({ typed, ...options }: KubeconfigFormValues) => ({
    ...options,
    path: expandPath(typed.trim(), workingDirectory, homeDirectory),
  });
  return {
    getState: files.getState,
    subscribe: files.subscribe,
    paths() {
      const { clusterName, context } = engine.store.getState();
      const name = toFileNamePart(getLastValue(clusterName) ?? context);
      // A practice cluster's kubeconfig is useless once the cluster has ended.
      const isPractice = faults !== null;
      const merge = isPractice ? path.join(stateFolder, 'kube', 'config') : findUserKubeconfig(places);
      const folder = isPractice ? stateFolder : workingDirectory;
      const own = path.join(folder, `kubeconfig-${name}`);
      return { merge: formatDisplayPath(merge, homeDirectory), own: formatDisplayPath(own, homeDirectory) };
    },
    open: (request) => void files.open().then(() => files.loadPreview(toRequest(request))),
    loadPreview: (request) => void files.loadPreview(toRequest(request)),
    write: files.write,
    close: files.close,
  };
}
