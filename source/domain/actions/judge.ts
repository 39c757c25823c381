import { bytesText } from '../bytes.ts';
import { durationText } from '../duration.ts';
import { formatLastEvent, hasServiceFailed } from '../health.ts';
import type { Service } from '../node.ts';
import { userKey } from '../own-keys.ts';
import type { ServiceVerb } from '../service-verbs.ts';
import { type Judgement, never, notYet, type StepEvaluationContext, so } from './sight.ts';
import type { ActionRequest, ActionStep, ServiceTarget } from './types.ts';

const again = 'the response was lost; checked again: ';

const withLostResponsePrefix = (words: string, { isLost }: StepEvaluationContext): string =>
  isLost ? `${again}${words}` : words;

/**
 * Passes once the member is healthy. If the response was lost, only a smaller database proves that the defragmentation
 * ran.
 */
function judgeDefragmented(observation: StepEvaluationContext): Judgement {
  const { now, before, isLost } = observation;
  const { status, members } = now;
  if (status === null) return notYet('its etcd member is not responding');
  const own = members?.find(({ id }) => id === status.memberId);
  if (!own) return notYet('the state of its etcd member is unknown');
  if (!own.healthy) return notYet(`its etcd member ${own.reason ?? 'is not healthy'}`);
  const [then, size] = [before?.status?.dbBytes ?? null, status.dbBytes];
  const isSmaller = then !== null && size !== null && size < then;
  if (isSmaller) {
    return so(
      withLostResponsePrefix(`from ${bytesText(then)} to ${bytesText(size)}; the member is healthy`, observation),
    );
  }
  if (isLost) return notYet('the response was lost, and its database is not smaller than before');
  if (then !== null && size !== null && size > then) {
    return so(`done; the database grew to ${bytesText(size)} through new writes; the member is healthy`);
  }
  const stays = size === null ? '' : `; its database is still ${bytesText(size)}`;
  return so(`done${stays}; the member is healthy`);
}

/** Passes if another member now leads. The previous leader runs on the node that got the command. */
function judgeLeadership(observation: StepEvaluationContext): Judgement {
  const { leaderId, members, status } = observation.now;
  const old = observation.before?.leaderId ?? status?.memberId ?? null;
  if (leaderId === null) return notYet('etcd has no leader yet');
  if (old === null) return notYet('its etcd member is not responding');
  const name = members?.find(({ id }) => id === leaderId)?.name ?? leaderId;
  return leaderId === old
    ? notYet(`${name} is still the leader`)
    : so(withLostResponsePrefix(`${name} is the etcd leader now`, observation));
}

function judgeDisarmed(observation: StepEvaluationContext): Judgement {
  const { alarms } = observation.now;
  if (alarms === null) return notYet('etcd alarms unknown');
  const names = [...new Set(alarms.map(({ alarm }) => alarm))];
  return names.length > 0
    ? notYet(`still active: ${names.join(', ')}`)
    : so(withLostResponsePrefix('etcd has no more alarms', observation));
}

function judgeRemoved(memberId: string, observation: StepEvaluationContext): Judgement {
  const { listed } = observation.now;
  if (listed === null) return notYet('the etcd member list cannot be read');
  return listed.includes(memberId)
    ? notYet('etcd still lists it')
    : so(withLostResponsePrefix(`etcd has ${listed.length} member${listed.length === 1 ? '' : 's'} now`, observation));
}

/** Tells the user how to open the log of a failed service in the live view. */
export const logHint = (): string => `press ${userKey('service-log', 'l')} for its log`;

/** A service without a health check counts as healthy after it has run for this long. */
const quietMs = 5000;

/** For these services, an unknown health means that the first check has no result yet. */
const alwaysChecked: readonly string[] = ['etcd', 'kubelet'];

/** The tolerance is needed because Talos reports ages in whole seconds. */
const toleranceMs = 1500;

/** Returns text such as "Preparing: Running pre state". */
function eventText({ state, message }: Service): string {
  if (message === '') return state;
  return message.startsWith(`${state}: `) ? message : `${state}: ${message}`;
}

/**
 * Returns true if the state changed later than the observation before the command. The command's start time is compared
 * only if there is no such observation or the response was lost, as it depends on the node's clock.
 */
function isNewer({ changedAt }: Service, { before, startedAt, isLost }: StepEvaluationContext): boolean {
  if (changedAt === null) return false;
  const old = before?.service?.changedAt ?? null;
  if (old !== null && changedAt <= old + toleranceMs) return false;
  return (old !== null && !isLost) || changedAt >= startedAt - toleranceMs;
}

/** Returns false if the time of the last change is unknown. */
const isOlder = (service: Service, observation: StepEvaluationContext): boolean =>
  service.changedAt !== null && !isNewer(service, observation);

function stopped(service: Service): Judgement {
  const { state, id } = service;
  if (state === 'Finished' || state === 'Skipped') return so(`${id} is stopped`);
  return state === 'Failed' ? so(`${id} is stopped, but failed: ${service.message}`) : notYet(eventText(service));
}

/** Returns text such as "kubelet is running and healthy". */
function describeServiceSuccess(service: Service, verb: ServiceVerb, observation: StepEvaluationContext): string {
  const { id, health, changedAt } = service;
  const how = health === 'OK' ? 'is running and healthy' : 'is running (no health check)';
  if (!observation.isLost) return `${id} ${how}`;
  const sinceRequestMs = changedAt === null ? null : Math.max(0, changedAt - observation.startedAt);
  const after = sinceRequestMs === null ? '' : ` ${durationText(sinceRequestMs)} after the request`;
  const done = verb === 'restart' ? 'restarted' : 'started';
  return `the response was lost; checked again: ${id} was ${done}${after} and ${how}`;
}

function running(service: Service, verb: ServiceVerb, observation: StepEvaluationContext): Judgement {
  const { id, state, health } = service;
  const { logHint: forLog = logHint() } = observation;
  const isOld = isOlder(service, observation);
  if (hasServiceFailed(service) && !isOld) return never(`${id} failed: ${formatLastEvent(service)}; ${forLog}`);
  if (isOld && (verb === 'restart' || state !== 'Running')) {
    return notYet(`${id} has not changed yet: ${eventText(service)}`);
  }
  if (state !== 'Running') return notYet(eventText(service));
  // It is unknown both whether the command arrived and when the service last changed.
  if (observation.isLost && verb === 'restart' && service.changedAt === null) {
    return notYet(`${id} is running; unknown whether it was restarted`);
  }
  if (health === 'OK') return so(describeServiceSuccess(service, verb, observation));
  if (health === '?' && !alwaysChecked.includes(id) && observation.heldMs >= quietMs)
    return so(describeServiceSuccess(service, verb, observation));
  return notYet(health === '?' ? `${eventText(service)}; its health is still unknown` : eventText(service));
}

/** Checks whether the service has reached the requested state. */
function judgeService(name: string, verb: ServiceVerb, observation: StepEvaluationContext): Judgement {
  const { service, answers } = observation.now;
  if (!answers) return notYet('its node is not responding');
  if (service === null) return notYet(`${name} is not listed`);
  if (verb !== 'stop') return running(service, verb, observation);
  const judgement = stopped(service);
  return judgement.is === 'so' && observation.isLost
    ? so(`the response was lost; checked again: ${judgement.words}`)
    : judgement;
}

function judgeDeleted(name: string, { now, isLost }: StepEvaluationContext): Judgement {
  if (now.nodeNames === null) return notYet('the Kubernetes API does not list its nodes');
  if (now.nodeNames.includes(name)) return notYet('the Node object still exists');
  return so(isLost ? 'the response was lost; checked again: the Node object is deleted' : 'the Node object is deleted');
}

function judgeCordon(name: string, isWanted: boolean, { now, isLost }: StepEvaluationContext): Judgement {
  if (now.cordoned === null) return notYet('the Kubernetes API does not list its nodes');
  if (now.cordoned.includes(name) !== isWanted)
    return notYet(`the node is ${isWanted ? 'not cordoned yet' : 'still cordoned'}`);
  const words = `the node is ${isWanted ? 'cordoned' : 'uncordoned'}`;
  return so(isLost ? `the response was lost; checked again: ${words}` : words);
}

/** The pods were already gone when the command ended, so only the cordon is checked. */
function judgeDrained(name: string, { now }: StepEvaluationContext): Judgement {
  if (now.cordoned === null) return notYet('the Kubernetes API does not list its nodes');
  return now.cordoned.includes(name)
    ? so('the node is drained, and stays cordoned')
    : never('the node was drained, but somebody has uncordoned it');
}

/** An etcd with data does not stay in Preparing for this long, and one that cannot run has exited by then. */
const settledMs = 10_000;
/** No part of a reset takes this long while the machine still responds. */
const hangsMs = 5 * 60_000;

/** Passes if the node has restarted and etcd has no data. A restart is no proof, as a failed wipe also restarts. */
function judgeWiped(observation: StepEvaluationContext): Judgement {
  const { now, heldMs } = observation;
  const { answers, service } = now;
  if (!answers) return notYet('the node is restarting');
  if (service === null) return notYet('the node is starting');
  const { state } = service;
  const isSettled = heldMs >= settledMs;
  if (state === 'Preparing' && isSettled && !isOlder(service, observation)) {
    return so('the etcd data is wiped, and etcd is waiting');
  }
  if (state === 'Running' && isSettled && isNewer(service, observation)) {
    return never('not wiped: it has restarted, and etcd runs with its old data');
  }
  if (state === 'Finished' && heldMs >= hangsMs) {
    return never(`not wiped: etcd has stopped, but it has not restarted for ${durationText(heldMs)}`);
  }
  if (state === 'Finished') return notYet('etcd has stopped; waiting for the restart');
  return notYet(state === 'Preparing' && !isSettled ? 'checking that etcd has no data' : `etcd: ${eventText(service)}`);
}

function judgeGone({ now: { answers, service } }: StepEvaluationContext): Judgement {
  return answers && service?.state === 'Running' ? notYet('etcd is still running') : so('etcd has stopped');
}

export function findServiceTarget(request: ActionRequest, step: ActionStep): ServiceTarget | null {
  if (request.kind === 'wipe etcd' || request.kind === 'restore etcd') {
    return { address: request.address, service: 'etcd' };
  }
  if (request.kind !== 'service') return null;
  return (
    request.targets.find(
      ({ service, address }) => address === step.address && step.key === `${request.verb} ${service} ${address}`,
    ) ?? null
  );
}

/** Checks whether the step has reached its goal. */
export function judge(request: ActionRequest, step: ActionStep, observation: StepEvaluationContext): Judgement {
  switch (request.kind) {
    case 'service': {
      const service = findServiceTarget(request, step)?.service ?? '';
      return judgeService(service, request.verb, observation);
    }
    case 'defragment':
      return judgeDefragmented(observation);
    case 'forfeit leadership':
      return judgeLeadership(observation);
    case 'disarm':
      return judgeDisarmed(observation);
    case 'remove member':
      return judgeRemoved(request.memberId, observation);
    case 'delete node':
      return judgeDeleted(request.name, observation);
    case 'cordon':
      return judgeCordon(step.word, true, observation);
    case 'drain':
      return judgeDrained(step.word, observation);
    case 'uncordon':
      return judgeCordon(step.word, false, observation);
    case 'wipe etcd':
      return request.isCorrupt ? judgeGone(observation) : judgeWiped(observation);
    case 'restore etcd':
      return judgeService('etcd', 'start', observation);
  }
}

/** `logHint` tells the user how to open the service's log. */
export function describeStepTimeout(
  request: ActionRequest,
  last: Judgement,
  limitMs: number,
  forLog = logHint(),
): string {
  const words = `not done after ${durationText(limitMs)}: ${last.words}`;
  return request.kind === 'service' ? `${words}; ${forLog}` : words;
}
