import type { ServiceAction, ServiceVerb } from '../actions.ts';
import { type Call, fail, getClientRole, type NodeResponse, notAuthorized, requestAllNodes } from '../call.ts';
import { holds } from '../faults.ts';
import { duration, table } from '../go-format.ts';
import { allows, isServiceVerb, serviceTakes } from '../service-actions.ts';
import { listSimulatedServices, type SimulatedService } from '../services.ts';
import type { NodeState, World } from '../world-state.ts';

const done: Readonly<Record<ServiceVerb, string>> = {
  start: 'started',
  stop: 'stopped',
  restart: 'restarted',
};

/** Simulates `service ID start|stop|restart` on all given nodes at once, without waiting for health. */
async function serviceAction(call: Call, id: string, verb: string): Promise<number> {
  if (!isServiceVerb(verb)) return fail(call, `unsupported service action: ${JSON.stringify(verb)}`);
  // Talos uses this prefix whichever action was requested.
  const answers = await requestAllNodes(call, 'error starting service', (state) =>
    planFor(call.world, state, id, verb),
  );
  if (!answers) return 1;
  for (const { state, value } of answers) {
    if (value !== 'nothing') act(call, state, id, value);
  }
  const rows = answers.map(({ target }) => [target, `Service ${JSON.stringify(id)} ${done[verb]}`]);
  call.stdout(table([['NODE', 'RESPONSE'], ...rows]));
  return 0;
}

/** A service that is already in the requested state is left alone, even if it does not support the action. */
function planFor(
  world: World,
  state: NodeState,
  id: string,
  verb: ServiceVerb,
): ServiceVerb | 'nothing' | { readonly error: string } {
  if (getClientRole(world) === 'os:reader') return notAuthorized;
  const service = listSimulatedServices(state, world.now).find((one) => one.id === id);
  if (!service) return refused(`service ${JSON.stringify(id)} not defined`);
  const runs = isUp(service);
  if (verb === 'start' && runs) return 'nothing';
  if (verb === 'stop' && !runs) return 'nothing';
  const needed = verb === 'restart' && !runs ? 'start' : verb;
  if (allows(id, needed)) return needed;
  return refused(`service ${JSON.stringify(id)} doesn't support ${needed} operation via API`);
}

const isUp = ({ state }: SimulatedService) => state !== 'Finished' && state !== 'Failed';

function refused(reason: string): { readonly error: string } {
  return { error: `rpc error: code = Unknown desc = ${reason}` };
}

function act(call: Call, { node, kubeletFailed }: NodeState, service: string, verb: ServiceVerb): void {
  const { faults, scenario } = call.world;
  const { address } = node;
  const fails = verb !== 'stop' && holds(faults, 'service-fails', address);
  const takes = fails ? serviceTakes.failed : serviceTakes.healthy;
  const action: ServiceAction = {
    at: call.look().now,
    node: address,
    service,
    verb,
    ending: verb === 'stop' ? 'stopped' : fails ? 'failed' : 'runs',
    settles: verb === 'stop' ? 0 : Math.round(takes * scenario.pace),
  };
  call.record(action);
  // The restarted kubelet reports the node to Kubernetes again.
  if (service === 'kubelet' && kubeletFailed && !fails) {
    call.record({ at: action.at + action.settles, clear: 'not-ready', node: address });
  }
}

/** Simulates `service` (or `services`): it lists all services, shows one with its events, or acts on one. */
export async function service(call: Call): Promise<number> {
  const [, id, verb, ...rest] = call.line.words;
  if (rest.length > 0) return fail(call, `accepts at most 2 arg(s), received ${rest.length + 2}`);
  if (id !== undefined && verb !== undefined) return serviceAction(call, id, verb);
  const answers = await requestAllNodes(call, 'error listing services', (state) =>
    listSimulatedServices(state, call.world.now),
  );
  if (!answers) return 1;
  if (id === undefined) call.stdout(list(answers, call.world.now));
  else {
    const details = answers.flatMap((response) => describe(response, id, call.world.now));
    if (details.length === 0) return fail(call, `service "${id}" is not registered on any nodes`);
    call.stdout(table(details));
  }
  return 0;
}

type Services = NodeResponse<readonly SimulatedService[]>;

function list(answers: readonly Services[], now: number): string {
  const header = ['NODE', 'SERVICE', 'STATE', 'HEALTH', 'LAST CHANGE', 'LAST EVENT'];
  const rows = answers.flatMap(({ target, value }) =>
    value.map(({ id, state, health, events }) => {
      const [last] = events;
      return [target, id, state, health, `${duration(now - (last?.at ?? now))} ago`, last?.message ?? '<none>'];
    }),
  );
  return table([header, ...rows]);
}

function describe({ target, value }: Services, id: string, now: number): readonly (readonly string[])[] {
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
      `[${state}]: ${message} (${duration(now - at)} ago)`,
    ]),
  ];
}
