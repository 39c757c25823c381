import { isPlainObject } from '../base/plain-object.ts';
import { componentNames, controlPlaneComponents } from '../cluster/nodes/control-plane-components.ts';
import type { IdleComponent, NodeRecord } from '../cluster/nodes/node.ts';
import type { ConfigDocuments } from '../drift/difference.ts';
import { isContainerRunning } from '../tabs/containers.ts';
import { type ApiServerReadings, isKubeletSteady } from './assess-api-server.ts';

/** They exit a few times whenever their API server restarts. */
const maxNormalRestarts = 4;

const getField = (value: unknown, name: string): unknown => (isPlainObject(value) ? value[name] : undefined);

function isDisabled(name: IdleComponent['name'], settings: ConfigDocuments): boolean {
  const { field, kind } = controlPlaneComponents[name];
  return settings.some((one) =>
    one.kind === kind
      ? one.value.enabled === false
      : ['machine', 'controlPlane', field, 'disabled'].reduce<unknown>(getField, one.value) === true,
  );
}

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
  const isRunning = (name: string): boolean => listRows(name).some((one) => one.isInPod && isContainerRunning(one));
  if (!isRunning('kube-apiserver') || !isKubeletSteady(node, now)) return [];
  return componentNames.flatMap((name): IdleComponent | [] => {
    if (isRunning(name)) return [];
    const pod = pods?.find(({ id }) => id.startsWith(`kube-system/${name}-`));
    if (pod) return pod.waiting || (pod.restarts ?? 0) > maxNormalRestarts ? { name, state: 'stopped' } : [];
    if (listRows(name).length > 0) return [];
    return { name, state: isDisabled(name, settings ?? []) ? 'disabled' : 'missing' };
  });
}
