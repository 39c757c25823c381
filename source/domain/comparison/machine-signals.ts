import { isComputerBusy } from '../base/failure.ts';
import { getLastList, getLastValue } from '../base/loaded.ts';
import { isContainerNode, isUnresponsive, type NodeRecord, type TalosService } from '../cluster/nodes/node.ts';
import { hasHealthCheckTimedOut } from '../cluster/status/flaps.ts';
import { formatLastEvent, isServiceDown } from '../cluster/status/health.ts';
import type { DiagnosedNode } from '../doctor/diagnosed-node.ts';
import { parseKernelMessages } from '../doctor/kernel/kernel-log.ts';
import { isHarmlessMessage } from '../doctor/logs/harmless-messages.ts';
import {
  formatTalosMessage,
  listTalosMessages,
  parseServiceEvent,
  type TalosMessage,
} from '../doctor/logs/talos-log.ts';
import { isUnexpectedExit } from '../doctor/machine/service-loop.ts';
import { levelNames } from '../logs/level.ts';
import { getKernelDigest } from './inventory.ts';
import type { Signal } from './signals.ts';

export type NodeSignal = Omit<Signal, 'node' | 'subject'>;

const describeService = (service: TalosService, kind: Signal['kind']): NodeSignal => ({
  source: 'talos',
  kind,
  signature: `service ${service.id}`,
  text: `the service ${service.id} failed: ${formatLastEvent(service)}`,
  brief: `the service ${service.id} keeps failing`,
});

/** What has happened between two states of a node: a service has exited, or the node responds again after a gap. */
export function listNodeSignals(before: NodeRecord, now: NodeRecord): readonly NodeSignal[] {
  const ran = getLastList(before.facts.services).flatMap(({ id, state }) => (state === 'Running' ? id : []));
  const exits = getLastList(now.facts.services)
    .filter((service) => isServiceDown(service) && service.state !== 'Running' && ran.includes(service.id))
    .map((service) => describeService(service, 'crash'));
  const { state, error } = before.contact;
  // One timeout is a slow node. An endpoint's failure, or this computer's, says nothing about the node.
  const wasAway = isUnresponsive(before) || error?.kind !== 'timeout';
  const isBack = state === 'failing' && now.contact.state === 'answering';
  if (!isBack || !wasAway || error?.kind === 'endpoint' || isComputerBusy(error)) return exits;
  const texts = { text: `it stopped responding: ${error?.message}`, brief: 'Talos stops responding now and then' };
  return [...exits, { ...texts, source: 'talos', signature: 'unresponsive', kind: 'unready' }];
}

const isRebootAsked = ({ facts }: NodeRecord): boolean =>
  ['rebooting', 'upgrading'].includes(getLastValue(facts.machineStatus)?.stage ?? '');

export const hasBegunAskedReboot = (before: NodeRecord, now: NodeRecord): boolean =>
  isRebootAsked(now) && !isRebootAsked(before);

/** A service that is down is a warning for as long as that lasts. A health check that times out means a busy machine. */
export const listServiceWarnings = (services: readonly TalosService[]): readonly NodeSignal[] =>
  services
    .filter(isServiceDown)
    .map((service) => describeService(service, hasHealthCheckTimedOut(service) ? 'notice' : 'warning'));

const describeKernelError = (text: string): NodeSignal => ({
  source: 'log',
  kind: isHarmlessMessage('kernel', text) ? 'notice' : 'warning',
  signature: `kernel ${getKernelDigest(text)}`,
  text: `the kernel logged: ${text}`,
  brief: 'the kernel keeps logging errors',
});

function describeTalosError(message: TalosMessage): Pick<Signal, 'signature' | 'text' | 'brief'> | null {
  const { id: service, message: event = '' } = parseServiceEvent(message) ?? {};
  const isError = service ? isUnexpectedExit({ message: event }) : message.controller && message.error;
  const name = service ? `the service ${service}` : `Talos' ${message.controller}`;
  const text = `${name} failed: ${formatTalosMessage({ ...message, ...(service && { text: event }) })}`;
  return isError ? { signature: `talos ${service ?? message.controller}`, text, brief: `${name} keeps failing` } : null;
}

/** Returns the errors of the kernel and of Talos in a node's kernel log, with their times by our clock. */
export function listLogSignals(diagnosed: Pick<DiagnosedNode, 'node' | 'getReading'>): readonly [NodeSignal, number][] {
  const { node, getReading } = diagnosed;
  // A container shows the kernel log of its host.
  const kernel = parseKernelMessages(isContainerNode(node) ? [] : getLastList(getReading('kernelLog')))
    .filter(({ level }) => level >= levelNames.indexOf('error'))
    .map(({ at, text }): [NodeSignal, number] => [describeKernelError(text), at - node.clockDifferenceMs]);
  const talos = listTalosMessages(diagnosed).flatMap((message): [NodeSignal, number][] => {
    const error = describeTalosError(message);
    return error ? [[{ ...error, source: 'log', kind: 'warning' }, message.at]] : [];
  });
  return [...kernel, ...talos];
}
