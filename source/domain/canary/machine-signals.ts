import type { KernelMessage } from '../doctor/kernel-log.ts';
import { formatLastEvent, isServiceDown } from '../health.ts';
import { levelNames } from '../logs/level.ts';
import type { TalosService } from '../node.ts';
import type { Signal } from './signals.ts';

const describeService = (node: string, service: TalosService) => ({
  subject: '',
  node,
  text: `the service ${service.id} failed: ${formatLastEvent(service)}`,
});

/** The services that have exited since the last reading. */
export const listServiceExits = (
  node: string,
  before: readonly TalosService[],
  now: readonly TalosService[],
): readonly Signal[] =>
  now
    .filter((service) => isServiceDown(service) && service.state !== 'Running')
    .filter((service) => before.some(({ id, state }) => id === service.id && state === 'Running'))
    .map((service) => ({ ...describeService(node, service), signature: `service ${service.id}`, kind: 'crash' }));

/** A service that is down is a warning for as long as that lasts. A health check may also fail because the machine is busy. */
export const listServiceWarnings = (node: string, services: readonly TalosService[]): readonly Signal[] =>
  services
    .filter(isServiceDown)
    .map((service) => ({ ...describeService(node, service), signature: `service ${service.id}`, kind: 'warning' }));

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
