import { getLastList, getLastValue } from '../base/loaded.ts';
import { getNodeRole, type NodeRecord, type TalosService } from '../cluster/nodes/node.ts';
import { hasServiceFailed } from '../cluster/nodes/service-state.ts';
import type { PlanInput } from '../preflight/plan.ts';
import { explainUnsupportedVerb, type ServiceVerb } from '../talos/service-verbs.ts';
import {
  buildNodeCommand,
  findPermissionBlockers,
  findReachabilityBlockers,
  getStepConfirmationWord,
  planTalosctlStep,
} from './plan-helpers.ts';
import type { ActionStep, ServiceTarget } from './types.ts';

/** Both start and restart bring up a service that is in one of these states. */
const stoppedServiceStates = ['Finished', 'Failed', 'Skipped'];

export const isServiceActive = ({ state }: TalosService): boolean => !stoppedServiceStates.includes(state);

/** Returns the reasons that the verb cannot be applied to the service in its current state. */
function findServiceBlockers(
  name: string,
  { service }: ServiceTarget,
  verb: ServiceVerb,
  node: NodeRecord,
): readonly string[] {
  const refusal = explainUnsupportedVerb(service, verb);
  if (refusal !== null) return [refusal];
  const services = getLastValue(node.facts.services);
  if (services === null) return [`the services of ${name} are not loaded yet; try again in a moment`];
  const current = services.find(({ id }) => id === service);
  if (!current) return [`${name} has no service ${service}`];
  if (verb === 'start' && isServiceActive(current))
    return [`${service} is already running on ${name}; restart it instead`];
  if (verb === 'stop' && !isServiceActive(current)) return [`${service} is not running on ${name}`];
  return [];
}

function describeServiceEffects(name: string, service: string, verb: ServiceVerb, node: NodeRecord): readonly string[] {
  if (service !== 'kubelet') {
    if (verb === 'stop') {
      return [
        `${service} stops on ${name} and stays stopped until you start it or ${name} reboots.`,
        `Everything else on ${name} keeps running, but without ${service}.`,
      ];
    }
    return [
      `${service} ${verb === 'start' ? 'starts' : 'restarts'} on ${name}.`,
      `Everything else on ${name} keeps running${verb === 'start' ? '' : `, without ${service} for a few seconds`}.`,
    ];
  }
  const pods =
    getNodeRole(node) === 'worker'
      ? `The pods on ${name} keep running.`
      : `The pods on ${name} keep running, and so do the API server and etcd.`;
  if (verb === 'start') {
    return [`The kubelet starts on ${name} and manages the node's pods again.`, pods];
  }
  return [
    `The kubelet restarts on ${name}.`,
    pods,
    'For a few seconds, no pod there starts, stops or is probed. Kubernetes may briefly show the node as NotReady.',
  ];
}

function listServiceWarnings(name: string, service: string, node: NodeRecord): readonly string[] {
  const current = getLastList(node.facts.services).find(({ id }) => id === service);
  const isFailing = current !== undefined && (hasServiceFailed(current) || current.health === 'Fail');
  const stage = getLastValue(node.facts.machineStatus)?.stage;
  return [
    ...(isFailing ? [`${service} has a problem on ${name}: ${current.message}`] : []),
    ...(stage === 'booting' ? [`${name} is booting, so the service may still be starting`] : []),
  ];
}

export function planServiceAction(input: PlanInput, target: ServiceTarget, verb: ServiceVerb): ActionStep {
  const { address, service } = target;
  return planTalosctlStep(input, `${verb} ${service}`, `${service} on`, address, (node, name) => {
    const does = describeServiceEffects(name, service, verb, node);
    return {
      command: buildNodeCommand(input, node, ['service', service, verb]),
      does,
      ...(verb !== 'stop' && { goal: does[0] }),
      blocked: [
        ...findPermissionBlockers(input, 'service'),
        ...findReachabilityBlockers(input, node),
        ...findServiceBlockers(name, target, verb, node),
      ],
      warnings: listServiceWarnings(name, service, node),
      word: getStepConfirmationWord(input, node),
    };
  });
}
