import { connectToSingleNode, failCall, getClientRole, type TalosctlCall } from '../call.ts';
import type { FaultName } from '../cluster/fault-catalogue.ts';
import type { YamlMapping } from '../generate/documents.ts';
import { buildStaticPodResources } from '../machine/static-pods.ts';

/** These are talosctl's errors when it cannot update the manifests, as reported by users. */
const manifestErrorsByFault: Partial<Record<FaultName, string>> = {
  'manifests-immutable': `1 error(s) occurred:
	DaemonSet.apps "kube-proxy" is invalid: spec.selector: Invalid value: {"matchLabels":{"k8s-app":"kube-proxy","tier":"node"}}: field is immutable`,
  'manifests-conflict': `error applying manifests: apply of "apps/v1.DaemonSet/kube-system/kube-proxy" has failed: Apply failed with 1 conflict: conflict with "kubectl-edit" using apps/v1: .spec.template.spec.containers[name="kube-proxy"].command
Please review the fields above--they currently have other managers.`,
  'manifests-dns-address': `1 error(s) occurred:
	Service "kube-dns" is invalid: spec.clusterIPs[0]: Invalid value: []string{"10.96.0.10", "fd00::a"}: may not change once set`,
  'manifests-unexpected': `error applying manifests: resourceManager returned "unchanged" for unexpected object ClusterRole/argocd-server
resourceManager returned "unchanged" for unexpected object ClusterRoleBinding/argocd-server`,
};

/** A change to an immutable field is detected before anything is applied, so a dry run fails too. */
const faultsThatFailDryRun: readonly FaultName[] = ['manifests-immutable', 'manifests-dns-address'];

/**
 * Simulates `upgrade-k8s` only for the version already running, which sets the kube-proxy image and applies the
 * manifests. As in Talos, even a dry run sends each control plane its active configuration again.
 */
export async function simulateUpgradeK8s(call: TalosctlCall): Promise<number> {
  const { line, world } = call;
  const state = await connectToSingleNode(call, 'upgrade-k8s');
  if (!state) return 1;
  if ('problem' in state) return failCall(call, state.problem);
  if (getClientRole(world) !== 'os:admin') {
    return failCall(call, 'rpc error: code = PermissionDenied desc = not authorized');
  }
  const { to, dryRun, proxyImage } = line.kubernetesUpgrade;
  const planes = world.nodes.filter(({ node }) => node.role === 'controlplane');
  if (planes.flatMap(buildStaticPodResources).some(({ spec }) => !JSON.stringify(spec).includes(`:v${to}"`))) {
    return failCall(call, 'the practice cluster only updates manifests, to the version of its control planes');
  }
  if (hasFault(call, 'manifests-old-talosctl')) {
    const minor = to.replace(/\.\d+$/, '');
    return failCall(call, `unsupported upgrade path ${minor}->${minor} (from "${to}" to "${to}")`);
  }
  const { patchNodeConfiguration, listActiveDocumentKinds } = await import('../apply/node-configuration.ts');
  const printForEachNode = (message: string): void => {
    for (const { node } of planes) call.stdout(` > ${JSON.stringify(node.address)}: ${message}\n`);
  };
  for (const part of ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler']) {
    call.stdout(`updating ${JSON.stringify(part)} to version ${JSON.stringify(to)}\n`);
    printForEachNode('starting update');
  }
  call.stdout(`updating kube-proxy to version ${JSON.stringify(to)}\n`);
  const image = `${proxyImage ?? 'registry.k8s.io/kube-proxy'}:v${to}`;
  for (const plane of planes) {
    const isNew = listActiveDocumentKinds(call, plane).includes('KubeProxyConfig');
    const patch: YamlMapping = isNew
      ? { apiVersion: 'v1alpha1', kind: 'KubeProxyConfig', image }
      : { cluster: { proxy: { image } } };
    patchNodeConfiguration(call, plane, dryRun ? null : patch);
  }
  printForEachNode(dryRun ? 'starting update\n > skipped in dry-run' : 'starting update');
  return simulateManifestUpdate(call);
}

const hasFault = ({ world }: TalosctlCall, fault: FaultName): boolean =>
  world.faults.some(({ name }) => name === fault);

async function simulateManifestUpdate(call: TalosctlCall): Promise<number> {
  const { dryRun, prunes } = call.line.kubernetesUpgrade;
  if (hasFault(call, 'manifests-hang') && !dryRun) await call.wait(Number.POSITIVE_INFINITY);
  const failed = call.world.faults.find(
    ({ name }) => name in manifestErrorsByFault && (!dryRun || faultsThatFailDryRun.includes(name)),
  );
  if (failed) {
    call.stdout('updating manifests\n');
    return failCall(call, manifestErrorsByFault[failed.name] ?? '');
  }
  call.stdout(dryRun ? formatDryRunOutput(prunes) : formatUpdateOutput(prunes));
  return 0;
}

function formatObjectDiff(action: string, version: string, subject: string, lines: readonly string[]): string {
  const [before, after] = ['-', '+'].map((mark) => lines.filter((line) => line.startsWith(mark)).length);
  const hunk = `@@ -1,${before} +${after === 0 ? 0 : 1},${after} @@`;
  const path = `${version}.${subject}`;
  return [` < ${action} ${subject}`, `--- a/${path}`, `+++ b/${path}`, hunk, ...lines, '', ''].join('\n');
}

const formatConfiguredObject = (subject: string): string =>
  formatObjectDiff('configured', 'apps/v1', subject, ['-        image: old', '+        image: new']);

const formatDeletedObject = (action: string): string =>
  formatObjectDiff(action, 'v1', 'ConfigMap/kube-system/kubeconfig-in-cluster', [
    '-apiVersion: v1',
    '-kind: ConfigMap',
  ]);

/** The output omits kube-proxy, because its manifest comes from the configuration, which a dry run leaves unchanged. */
const formatDryRunOutput = (prunes: boolean): string =>
  [
    'updating manifests (dry run)\n',
    prunes ? formatDeletedObject('Pruned') : '',
    formatConfiguredObject('Deployment/kube-system/coredns'),
    ' < unchanged Service/kube-system/kube-dns\n',
  ].join('');

const formatUpdateOutput = (prunes: boolean): string =>
  [
    'updating manifests\n',
    formatConfiguredObject('DaemonSet/kube-system/kube-proxy'),
    formatConfiguredObject('Deployment/kube-system/coredns'),
    ' > skipped Service/kube-system/kube-dns: no changes\n',
    prunes ? formatDeletedObject('deleted') : '',
    'waiting for kubernetes objects to be fully reconciled\ndone\n',
  ].join('');
