import { minuteMs } from '../base/duration.ts';
import { getLastList } from '../base/loaded.ts';
import type { HostedContainer, HostedMachine } from '../cluster/nodes/hosted.ts';
import type { DiagnosedNode } from '../doctor/diagnosed-node.ts';
import { toLocalClock } from '../doctor/finding.ts';
import type { NodeItem } from './types.ts';

/** A container in a crash loop runs now and then, which proves nothing. */
const minRestartsOfLoop = 2;
const minStableMs = minuteMs;

function findContainerProblem(container: HostedContainer, { node, now }: DiagnosedNode): string | null {
  const { state, error, waitingFor, restarts, changedAt } = container;
  if (state === 'succeeded') return null;
  if (state !== 'running') return error ?? (waitingFor.length > 0 ? `waiting for ${waitingFor.join(', ')}` : state);
  const runningMs = now - (toLocalClock(node, changedAt) ?? 0);
  return restarts >= minRestartsOfLoop && runningMs < minStableMs ? 'keeps crashing' : null;
}

function toContainerItem(container: HostedContainer, diagnosed: DiagnosedNode): NodeItem {
  const { name, state, health } = container;
  const problem = findContainerProblem(container, diagnosed);
  return {
    kind: 'container',
    id: name,
    stage: health,
    isFinal: state === 'failed',
    ...(state === 'pulling' && { isPulling: true }),
    ...(problem !== null && { problem }),
  };
}

/** The stage says that the machine is as its configuration or a user wants it. */
const isOffOnPurpose = ({ power, stage }: HostedMachine): boolean => power === 'stopped' && stage === 'ready';

function toMachineItem({ name, power, stage, error }: HostedMachine, isIdle: boolean): NodeItem {
  const item = { kind: 'virtual machine', id: name, stage } as const;
  if (isIdle) return { ...item, isTransient: true };
  return power === 'running' ? item : { ...item, problem: error ?? `its power state is ${power}` };
}

/**
 * The containers and virtual machines that Talos runs itself.
 * @param idleMachines - those that no boot starts, although somebody may have started them by hand
 */
export const listHostedItems = (diagnosed: DiagnosedNode, idleMachines: readonly string[]): readonly NodeItem[] => [
  ...getLastList(diagnosed.getReading('hostedContainers')).map((container) => toContainerItem(container, diagnosed)),
  ...getLastList(diagnosed.getReading('hostedMachines'))
    .filter((machine) => !isOffOnPurpose(machine))
    .map((machine) => toMachineItem(machine, idleMachines.includes(machine.name))),
];
