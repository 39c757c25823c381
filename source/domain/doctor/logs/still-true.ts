import type { NodeRecord, TalosService } from '../../cluster/nodes/node.ts';
import { hasServiceFailed } from '../../cluster/nodes/service-state.ts';
import { isServiceDown } from '../../cluster/status/health.ts';
import type { TalosMessage } from './talos-log.ts';

// A controller does not log that it has recovered. So an error that it logged once counts only while the present confirms it.

/** Whether the service that this controller prepares is held up, and by nothing that comes earlier in the boot. */
function isHoldingUpService(controller: string, services: readonly TalosService[]): boolean {
  const find = (name: string) => services.find(({ id }) => id === name);
  if (/^etcd\.|^secrets\.Etcd/.test(controller)) {
    const etcd = find('etcd');
    return etcd?.state === 'Waiting' && !hasServiceFailed(etcd) && etcd.message.includes('etcd spec');
  }
  // Talos adds the kubelet to its services as soon as the runtime is up and the kubelet's settings are complete.
  const runtime = find('cri');
  return runtime !== undefined && !isServiceDown(runtime) && find('kubelet') === undefined;
}

/** Controllers start before the network does. They run again when an address arrives, and repeat what still fails. */
const predatesAddress = ({ at }: TalosMessage, messages: readonly TalosMessage[]): boolean =>
  messages.some((message) => message.at > at && message.text === 'assigned address');

/** @param messages - all that Talos has logged on this node */
export const isStillTrue = (error: TalosMessage, messages: readonly TalosMessage[], { facts }: NodeRecord): boolean =>
  facts.services.status === 'ok' &&
  isHoldingUpService(error.controller ?? '', facts.services.value) &&
  !predatesAddress(error, messages);
