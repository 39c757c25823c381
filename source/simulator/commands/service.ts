import {
  createRpcError,
  failCall,
  getClientRole,
  type NodeResponse,
  notAuthorizedError,
  type RpcFailure,
  requestAllNodes,
  type TalosctlCall,
} from '../call.ts';
import type { ServiceAction, ServiceVerb } from '../cluster/actions.ts';
import { isFaultActive } from '../cluster/faults.ts';
import type { NodeState, World } from '../cluster/world-state.ts';
import { isServiceVerb, isServiceVerbAllowed, serviceSettleTimesMs } from '../machine/service-actions.ts';
import { listSimulatedServices, type SimulatedService } from '../machine/services.ts';
import { formatGoDuration, formatGoTable } from '../output/go-format.ts';

const pastTenseByVerb: Readonly<Record<ServiceVerb, string>> = {
  start: 'started',
  stop: 'stopped',
  restart: 'restarted',
};

/** Simulates `service ID start|stop|restart` on all given nodes at once, without waiting for health. */
async function simulateServiceAction(call: TalosctlCall, id: string, verb: string): Promise<number> {
  if (!isServiceVerb(verb)) return failCall(call, `unsupported service action: ${JSON.stringify(verb)}`);
  // The error prefix says "starting" even for a stop or restart, as in Talos.
  const responses = await requestAllNodes(call, 'error starting service', (state) =>
    planServiceAction(call.world, state, id, verb),
  );
  if (!responses) return 1;
  for (const { state, value } of responses) {
    if (value !== 'nothing') recordServiceAction(call, state, id, value);
  }
  const rows = responses.map(({ target }) => [target, `Service ${JSON.stringify(id)} ${pastTenseByVerb[verb]}`]);
  call.stdout(formatGoTable([['NODE', 'RESPONSE'], ...rows]));
  return 0;
}

/** A service that is already in the requested state is left alone, even if it does not support the action. */
function planServiceAction(
  world: World,
  state: NodeState,
  id: string,
  verb: ServiceVerb,
): ServiceVerb | 'nothing' | RpcFailure {
  if (getClientRole(world) === 'os:reader') return notAuthorizedError;
  const service = listSimulatedServices(state, world.now).find((simulatedService) => simulatedService.id === id);
  if (!service) return createRpcError('Unknown', `service ${JSON.stringify(id)} not defined`);
  const isRunning = isServiceUp(service);
  if (verb === 'start' && isRunning) return 'nothing';
  if (verb === 'stop' && !isRunning) return 'nothing';
  const needed = verb === 'restart' && !isRunning ? 'start' : verb;
  if (isServiceVerbAllowed(id, needed)) return needed;
  return createRpcError('Unknown', `service ${JSON.stringify(id)} doesn't support ${needed} operation via API`);
}

const isServiceUp = ({ state }: SimulatedService) => state !== 'Finished' && state !== 'Failed';

function recordServiceAction(
  call: TalosctlCall,
  { node, kubeletFailed }: NodeState,
  service: string,
  verb: ServiceVerb,
): void {
  const { faults, scenario } = call.world;
  const { address } = node;
  const fails = verb !== 'stop' && isFaultActive(faults, 'service-fails', address);
  const durationMs = fails ? serviceSettleTimesMs.failed : serviceSettleTimesMs.healthy;
  const action: ServiceAction = {
    at: call.readActionLog().now,
    node: address,
    service,
    verb,
    ending: verb === 'stop' ? 'stopped' : fails ? 'failed' : 'runs',
    settles: verb === 'stop' ? 0 : Math.round(durationMs * scenario.pace),
  };
  call.record(action);
  // The restarted kubelet reports the node to Kubernetes again.
  if (service === 'kubelet' && kubeletFailed && !fails) {
    call.record({ at: action.at + action.settles, clear: 'not-ready', node: address });
  }
}

export async function simulateService(call: TalosctlCall): Promise<number> {
  const [, id, verb, ...rest] = call.line.args;
  if (rest.length > 0) return failCall(call, `accepts at most 2 arg(s), received ${rest.length + 2}`);
  if (id !== undefined && verb !== undefined) return simulateServiceAction(call, id, verb);
  const responses = await requestAllNodes(call, 'error listing services', (state) =>
    listSimulatedServices(state, call.world.now),
  );
  if (!responses) return 1;
  if (id === undefined) call.stdout(formatServiceTable(responses, call.world.now));
  else {
    const details = responses.flatMap((response) => buildDetailRows(response, id, call.world.now));
    if (details.length === 0) return failCall(call, `service "${id}" is not registered on any nodes`);
    call.stdout(formatGoTable(details));
  }
  return 0;
}

type ServicesResponse = NodeResponse<readonly SimulatedService[]>;

function formatServiceTable(responses: readonly ServicesResponse[], now: number): string {
  const header = ['NODE', 'SERVICE', 'STATE', 'HEALTH', 'LAST CHANGE', 'LAST EVENT'];
  const rows = responses.flatMap(({ target, value }) =>
    value.map(({ id, state, health, events }) => {
      const [last] = events;
      return [target, id, state, health, `${formatGoDuration(now - (last?.at ?? now))} ago`, last?.message ?? '<none>'];
    }),
  );
  return formatGoTable([header, ...rows]);
}

function buildDetailRows({ target, value }: ServicesResponse, id: string, now: number): readonly (readonly string[])[] {
  const match = value.find((candidate) => candidate.id === id);
  if (!match) return [];
  return [
    ['NODE', target],
    ['ID', id],
    ['STATE', match.state],
    ['HEALTH', match.health],
    ...(match.healthError === null ? [] : [['LAST HEALTH MESSAGE', match.healthError]]),
    ...match.events.map(({ state, message, at }, index) => [
      index === 0 ? 'EVENTS' : '',
      `[${state}]: ${message} (${formatGoDuration(now - at)} ago)`,
    ]),
  ];
}
