import { pluralize } from '../../base/count-text.ts';
import { minuteMs } from '../../base/duration.ts';
import { withDetails } from '../../base/sentence.ts';
import type { HostedContainer, HostedMachine } from '../../cluster/nodes/hosted.ts';
import type { NodeCheckDeclaration } from '../declaration.ts';
import { asOfReading, type DiagnosedNode } from '../diagnosed-node.ts';
import { type Findings, toLocalClock } from '../finding.ts';
import { declareFeatureCheck } from '../optional-features.ts';

/** A container may wait this long for its image, its mounts or another container. */
const maxContainerWaitMs = 10 * minuteMs;
/** A stage of a virtual machine that lasts longer than this is no start or stop in progress. */
const maxMachineWaitMs = 3 * minuteMs;

/** A restart passes through these states, and Talos keeps the last error meanwhile (containers/status.go). */
const restartStates = ['pulling', 'starting'];

function describeContainerFault({ state, health, error, waitingFor }: HostedContainer, ageMs: number): string | null {
  if (state === 'failed') return 'has failed';
  if (state === 'running') return health === 'degraded' ? 'fails its health check' : null;
  if (error !== null && (health === 'degraded' || restartStates.includes(state))) return 'keeps failing';
  const isStuck = state === 'pending' && waitingFor.length > 0 && ageMs > maxContainerWaitMs;
  return isStuck ? `waits for ${waitingFor.join(', ')}` : null;
}

function findContainerProblem(container: HostedContainer, { node, now }: DiagnosedNode): Findings {
  const { name, state, error } = container;
  const changedAt = toLocalClock(node, container.changedAt);
  const fault = describeContainerFault(container, now - (changedAt ?? now));
  if (fault === null) return null;
  const restart =
    state === 'failed'
      ? ' Talos starts a failed container again only after a change to its document, or a reboot.'
      : '';
  return {
    name: 'talos-container',
    key: `talos-container:${name}`,
    // Its last lines may hold secrets, so only the containers tab shows them.
    text: withDetails(`the Talos container ${name} ${fault}`, error),
    next: `Check the container’s last lines in the containers tab, and the ContainerConfig ${name}.${restart}`,
    since: changedAt,
    mayBeOlder: state !== 'failed',
    ...(state === 'failed' && { hasFailed: true }),
  };
}

/** A machine that is stopped on purpose has the stage "ready" (hypervisor/virtual_machine_status.go). */
function findMachineProblem(
  { name, power, stage, error, changedAt }: HostedMachine,
  diagnosed: DiagnosedNode,
): Findings {
  const since = toLocalClock(diagnosed.node, changedAt);
  const isStuck = stage !== 'ready' && diagnosed.now - (since ?? diagnosed.now) > maxMachineWaitMs;
  if (power === 'running' || (stage !== 'error' && !isStuck)) return null;
  return {
    name: 'virtual-machine',
    key: `virtual-machine:${name}`,
    text: withDetails(`the virtual machine ${name} does not run`, error),
    next: `Check the VirtualMachineConfig ${name}, and that its disks and links exist on the node.`,
    since,
  };
}

/** The containers and virtual machines that Talos runs itself, outside Kubernetes. */
export const hostedChecks: readonly NodeCheckDeclaration[] = [
  declareFeatureCheck({
    name: 'Talos containers',
    command: 'get containerstatuses',
    reading: 'hostedContainers',
    documents: ['ContainerConfig'],
    findings(containers, diagnosed) {
      const then = asOfReading(diagnosed, diagnosed.getReading('hostedContainers'));
      return containers.map((container) => findContainerProblem(container, then));
    },
    summary: (containers) => `${pluralize(containers.length, 'container')} without a failure`,
  }),
  declareFeatureCheck({
    name: 'virtual machines',
    command: 'get virtualmachinestatuses',
    reading: 'hostedMachines',
    documents: ['VirtualMachineConfig'],
    findings(machines, diagnosed) {
      const then = asOfReading(diagnosed, diagnosed.getReading('hostedMachines'));
      return machines.map((machine) => findMachineProblem(machine, then));
    },
    summary: (machines) =>
      `${machines.filter(({ power }) => power === 'running').length} of ${machines.length} running`,
  }),
];
