import { componentNames } from '../cluster/nodes/control-plane-components.ts';
import type { IdleComponent, NodeRecord } from '../cluster/nodes/node.ts';
import type { ConfigDocuments } from '../drift/difference.ts';
import { isContainerRunning } from '../tabs/containers.ts';
import { isSwitchedOff, settingByComponent } from '../talos/setting-places.ts';
import { type ApiServerReadings, isKubeletSteady } from './assess-api-server.ts';

/** They exit a few times whenever their API server restarts. */
const maxNormalRestarts = 4;

/**
 * Lists what does not run beside a running API server. Talos calls such a machine ready, because it checks only the
 * static pods that exist.
 * @param settings - the machine config, if it has been read
 */
export function listIdleComponents(
  node: NodeRecord,
  { containers, pods }: Pick<ApiServerReadings, 'containers' | 'pods'>,
  settings: ConfigDocuments | null,
  now: number,
): readonly IdleComponent[] {
  const listRows = (name: string) => (containers ?? []).filter(({ id }) => id.startsWith(`kube-system/${name}-`));
  const isRunning = (name: string): boolean =>
    listRows(name).some((container) => container.isInPod && isContainerRunning(container));
  if (!isRunning('kube-apiserver') || !isKubeletSteady(node, now)) return [];
  return componentNames.flatMap((name): IdleComponent | [] => {
    if (isRunning(name)) return [];
    const pod = pods?.find(({ id }) => id.startsWith(`kube-system/${name}-`));
    if (pod) return pod.waiting || (pod.restarts ?? 0) > maxNormalRestarts ? { name, state: 'stopped' } : [];
    if (listRows(name).length > 0) return [];
    return { name, state: isSwitchedOff(settings ?? [], settingByComponent[name]) ? 'disabled' : 'missing' };
  });
}
