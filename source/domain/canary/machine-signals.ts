import type { KernelMessage } from '../doctor/kernel-log.ts';
import { formatLastEvent, isServiceDown } from '../health.ts';
import { levelNames } from '../logs/level.ts';
import type { TalosService } from '../node.ts';
import type { Signal } from './signals.ts';

/** A service that has exited counts as a crash. A failed health check may only mean that the machine is busy. */
export function listServiceSignals(
  node: string,
  before: readonly TalosService[],
  now: readonly TalosService[],
): readonly Signal[] {
  return now.filter(isServiceDown).flatMap((service): Signal | [] => {
    const last = before.find(({ id }) => id === service.id);
    if (!last || isServiceDown(last)) return [];
    const about = { subject: '', node, text: `the service ${service.id} failed: ${formatLastEvent(service)}` };
    return service.state === 'Running'
      ? { ...about, signature: `unhealthy ${service.id}`, kind: 'warning' }
      : { ...about, signature: `service ${service.id}`, kind: 'crash' };
  });
}

/**
 * Returns the errors that the kernel did not log before the node's reboot, with their times by the machine's clock.
 * @param getDigest - as in the node's baseline
 */
export function listKernelSignals(
  node: string,
  messages: readonly KernelMessage[],
  before: readonly string[],
  getDigest: (text: string) => string,
): readonly (readonly [Signal, number])[] {
  return messages
    .filter(({ level }) => level >= levelNames.indexOf('error'))
    .map((message) => ({ ...message, digest: getDigest(message.text) }))
    .filter(({ digest }) => !before.includes(digest))
    .map(({ at, text, digest }) => [
      { signature: `kernel ${digest}`, kind: 'warning', subject: '', node, text: `the kernel logged: ${text}` },
      at,
    ]);
}
