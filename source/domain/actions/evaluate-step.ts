import { formatBytes } from '../base/bytes.ts';
import { keyLabel } from '../base/custom-keys.ts';
import { formatDuration, minuteMs } from '../base/duration.ts';
import { loadingState } from '../base/loaded.ts';
import { describeEtcdActivity, type EtcdActivity, isWaitingToJoin } from '../cluster/etcd/activity.ts';
import type { TalosService } from '../cluster/nodes/node.ts';
import { formatServiceEvent, hasServiceFailed } from '../cluster/nodes/service-state.ts';
import { formatLastEvent } from '../cluster/status/health.ts';
import type { ServiceVerb } from '../talos/service-verbs.ts';
import type { StepObservation } from './observation.ts';
import { type EvaluationContext, goalFailed, goalPending, goalReached, type StepEvaluation } from './observation.ts';
import type { ActionRequest, ActionStep, ServiceTarget } from './types.ts';

const lostResponsePrefix = 'the response was lost; checked again: ';

const withLostResponsePrefix = (text: string, { isLost }: EvaluationContext): string =>
  isLost ? `${lostResponsePrefix}${text}` : text;

/**
 * Passes once the member is healthy. If the response was lost, only a smaller database proves that the defragmentation
 * ran.
 */
function evaluateDefragment(observation: EvaluationContext): StepEvaluation {
  const { now, before, isLost } = observation;
  const { status, members } = now;
  if (status === null) return goalPending('its etcd member is not responding');
  const own = members?.find(({ id }) => id === status.memberId);
  if (!own) return goalPending('the state of its etcd member is unknown');
  if (!own.healthy) return goalPending(`its etcd member ${own.reason ?? 'is not healthy'}`);
  const previousSize = before?.status?.dbBytes ?? null;
  const size = status.dbBytes;
  const isSmaller = previousSize !== null && size !== null && size < previousSize;
  if (isSmaller) {
    return goalReached(
      withLostResponsePrefix(
        `from ${formatBytes(previousSize)} to ${formatBytes(size)}; the member is healthy`,
        observation,
      ),
    );
  }
  if (isLost) return goalPending('the response was lost, and its database is not smaller than before');
  if (previousSize !== null && size !== null && size > previousSize) {
    return goalReached(`done; the database grew to ${formatBytes(size)} through new writes; the member is healthy`);
  }
  const stays = size === null ? '' : `; its database is still ${formatBytes(size)}`;
  return goalReached(`done${stays}; the member is healthy`);
}

/** Passes once another member leads. The old leader is the member on the node that received the command. */
function evaluateLeaderChange(observation: EvaluationContext): StepEvaluation {
  const { leaderId, members, status } = observation.now;
  const old = observation.before?.leaderId ?? status?.memberId ?? null;
  if (leaderId === null) return goalPending('etcd has no leader yet');
  if (old === null) return goalPending('its etcd member is not responding');
  const name = members?.find(({ id }) => id === leaderId)?.name ?? leaderId;
  return leaderId === old
    ? goalPending(`${name} is still the leader`)
    : goalReached(withLostResponsePrefix(`${name} is the etcd leader now`, observation));
}

function evaluateAlarmDisarm(observation: EvaluationContext): StepEvaluation {
  const { alarms } = observation.now;
  if (alarms === null) return goalPending('etcd alarms unknown');
  const names = [...new Set(alarms.map(({ alarm }) => alarm))];
  return names.length > 0
    ? goalPending(`still active: ${names.join(', ')}`)
    : goalReached(withLostResponsePrefix('etcd has no more alarms', observation));
}

function evaluateMemberRemoval(memberId: string, observation: EvaluationContext): StepEvaluation {
  const { listed } = observation.now;
  if (listed === null) return goalPending('the etcd member list cannot be read');
  return listed.includes(memberId)
    ? goalPending('etcd still lists it')
    : goalReached(
        withLostResponsePrefix(`etcd has ${listed.length} member${listed.length === 1 ? '' : 's'} now`, observation),
      );
}

/** Tells the user how to open the log of a failed service in the live view. */
export const serviceLogKeyHint = (): string => `press ${keyLabel('service-log', 'l')} for its log`;

/** A service without a health check counts as healthy after it has run for this long. */
const minUncheckedUptimeMs = 5000;

/** For these services, an unknown health means that the first check has no result yet. */
const servicesWithHealthCheck: readonly string[] = ['etcd', 'kubelet'];

/** The tolerance is needed because Talos reports ages in whole seconds. */
const timestampToleranceMs = 1500;

/**
 * Returns true if the service changed state after the observation made before the command. Without that observation,
 * or after a lost response, it must have changed after the command started, which relies on the node's clock.
 */
function hasChangedSinceCommand(
  { changedAt }: TalosService,
  { before, startedAt, isLost }: EvaluationContext,
): boolean {
  if (changedAt === null) return false;
  const old = before?.service?.changedAt ?? null;
  if (old !== null && changedAt <= old + timestampToleranceMs) return false;
  return (old !== null && !isLost) || changedAt >= startedAt - timestampToleranceMs;
}

/** Returns false if the time of the last change is unknown. */
const hasChangedBeforeCommand = (service: TalosService, observation: EvaluationContext): boolean =>
  service.changedAt !== null && !hasChangedSinceCommand(service, observation);

function evaluateServiceStop(service: TalosService): StepEvaluation {
  const { state, id } = service;
  if (state === 'Finished' || state === 'Skipped') return goalReached(`${id} is stopped`);
  return state === 'Failed'
    ? goalReached(`${id} is stopped, but failed: ${service.message}`)
    : goalPending(formatServiceEvent(service));
}

/** Returns text such as "kubelet is running and healthy". */
function describeServiceSuccess(service: TalosService, verb: ServiceVerb, observation: EvaluationContext): string {
  const { id, health, changedAt } = service;
  const how = health === 'OK' ? 'is running and healthy' : 'is running (no health check)';
  if (!observation.isLost) return `${id} ${how}`;
  const sinceRequestMs = changedAt === null ? null : Math.max(0, changedAt - observation.startedAt);
  const after = sinceRequestMs === null ? '' : ` ${formatDuration(sinceRequestMs)} after the request`;
  const done = verb === 'restart' ? 'restarted' : 'started';
  return `the response was lost; checked again: ${id} was ${done}${after} and ${how}`;
}

function evaluateStart(service: TalosService, verb: ServiceVerb, observation: EvaluationContext): StepEvaluation {
  const { id, state, health } = service;
  const { logHint = serviceLogKeyHint() } = observation;
  const isOld = hasChangedBeforeCommand(service, observation);
  if (hasServiceFailed(service) && !isOld) return goalFailed(`${id} failed: ${formatLastEvent(service)}; ${logHint}`);
  if (isOld && (verb === 'restart' || state !== 'Running')) {
    return goalPending(`${id} has not changed yet: ${formatServiceEvent(service)}`);
  }
  if (state !== 'Running') return goalPending(formatServiceEvent(service));
  // The restart cannot be confirmed, because the response was lost and the service reports no time of change.
  if (observation.isLost && verb === 'restart' && service.changedAt === null) {
    return goalPending(`${id} is running; unknown whether it was restarted`);
  }
  if (health === 'OK') return goalReached(describeServiceSuccess(service, verb, observation));
  if (health === '?' && !servicesWithHealthCheck.includes(id) && observation.heldMs >= minUncheckedUptimeMs)
    return goalReached(describeServiceSuccess(service, verb, observation));
  return goalPending(
    health === '?' ? `${formatServiceEvent(service)}; its health is still unknown` : formatServiceEvent(service),
  );
}

function evaluateServiceAction(name: string, verb: ServiceVerb, observation: EvaluationContext): StepEvaluation {
  const { service, answers } = observation.now;
  if (!answers) return goalPending('its node is not responding');
  if (service === null) return goalPending(`${name} is not listed`);
  if (verb !== 'stop') return evaluateStart(service, verb, observation);
  const result = evaluateServiceStop(service);
  return result.is === 'so' ? goalReached(withLostResponsePrefix(result.text, observation)) : result;
}

function evaluateNodeDeletion(name: string, { now, isLost }: EvaluationContext): StepEvaluation {
  if (now.nodeNames === null) return goalPending('the Kubernetes API does not list its nodes');
  if (now.nodeNames.includes(name)) return goalPending('the Node object still exists');
  return goalReached(
    isLost ? 'the response was lost; checked again: the Node object is deleted' : 'the Node object is deleted',
  );
}

function evaluateCordon(name: string, shouldBeCordoned: boolean, { now, isLost }: EvaluationContext): StepEvaluation {
  if (now.cordoned === null) return goalPending('the Kubernetes API does not list its nodes');
  if (now.cordoned.includes(name) !== shouldBeCordoned)
    return goalPending(`the node is ${shouldBeCordoned ? 'not cordoned yet' : 'still cordoned'}`);
  const text = `the node is ${shouldBeCordoned ? 'cordoned' : 'uncordoned'}`;
  return goalReached(isLost ? `the response was lost; checked again: ${text}` : text);
}

function evaluateServiceTaint(name: string, isWanted: boolean, observation: EvaluationContext): StepEvaluation {
  const { outOfService } = observation.now;
  if (!outOfService) return goalPending('the Kubernetes API does not list its nodes');
  if (outOfService.includes(name) !== isWanted) return goalPending('its taints have not changed yet');
  const text = isWanted
    ? 'the node is out of service; Kubernetes now deletes its pods, unless they tolerate the taint'
    : 'the node is in service';
  return goalReached(withLostResponsePrefix(text, observation));
}

/** The pods were already gone when the command ended, so only the cordon is checked. */
function evaluateDrain(name: string, { now }: EvaluationContext): StepEvaluation {
  if (now.cordoned === null) return goalPending('the Kubernetes API does not list its nodes');
  return now.cordoned.includes(name)
    ? goalReached('the node is drained, and stays cordoned')
    : goalFailed('the node was drained, but somebody has uncordoned it');
}

/** After this long, an etcd that is still Preparing has no data, and an etcd that cannot run has exited. */
const etcdSettleTimeMs = 10_000;
/** A reset counts as hung if the machine responds and its etcd has neither run nor waited to join for this long. */
const resetHangTimeoutMs = 5 * minuteMs;

function evaluateRestartWait(stoppedMs: number): StepEvaluation {
  if (stoppedMs < resetHangTimeoutMs) return goalPending('etcd has stopped; waiting for the restart');
  return goalFailed(`not wiped: etcd has stopped, but it has not restarted for ${formatDuration(stoppedMs)}`);
}

const getObservedEtcd = ({ service, etcdReadings }: StepObservation): EtcdActivity =>
  describeEtcdActivity(
    etcdReadings ?? { services: service ? [service] : [], membership: loadingState, talosVersion: null },
  );

/** Passes if the node has restarted and etcd has no data. Both are checked, as a failed wipe also restarts the node. */
function evaluateEtcdWipe(observation: EvaluationContext): StepEvaluation {
  const { now, heldMs } = observation;
  const { answers, service } = now;
  if (!answers) return goalPending('the node is restarting');
  const etcd = getObservedEtcd(now);
  const wiped = goalReached('the etcd data is wiped, and etcd is waiting');
  if (etcd.kind === 'empty') return wiped;
  if (service === null) {
    if (heldMs < resetHangTimeoutMs) return goalPending(`the node is starting; etcd: ${etcd.text}`);
    return goalFailed(`it is back, but nothing shows that etcd is wiped: ${etcd.text}`);
  }
  const isSettled = heldMs >= etcdSettleTimeMs;
  if (isWaitingToJoin(etcd) && isSettled && !hasChangedBeforeCommand(service, observation)) return wiped;
  const hasNewState = isSettled && hasChangedSinceCommand(service, observation);
  if (etcd.kind === 'running' && hasNewState) {
    return goalFailed('it has restarted, and etcd has data: it was not wiped, or has rejoined');
  }
  if (service.state === 'Failed' && hasNewState) return goalFailed(`etcd: ${etcd.text}`);
  if (etcd.kind === 'stopped') return evaluateRestartWait(heldMs);
  return goalPending(
    etcd.kind === 'pulling or empty' && !isSettled ? 'checking that etcd has no data' : `etcd: ${etcd.text}`,
  );
}

/** `talosctl bootstrap` returns before Talos opens the snapshot. The error of an earlier try stays until one succeeds. */
function evaluateEtcdStart(observation: EvaluationContext): StepEvaluation {
  const { now, before } = observation;
  if (!now.answers || now.service !== null) return evaluateServiceAction('etcd', 'start', observation);
  const { restoreError, text } = getObservedEtcd(now);
  const isNewError = restoreError !== undefined && restoreError !== (before && getObservedEtcd(before).restoreError);
  return isNewError ? goalFailed(text) : goalPending(`etcd has not started yet: ${text}`);
}

function evaluateEtcdStopped({ now: { answers, service } }: EvaluationContext): StepEvaluation {
  return answers && service?.state === 'Running'
    ? goalPending('etcd is still running')
    : goalReached('etcd has stopped');
}

export function findServiceTarget(request: ActionRequest, step: ActionStep): ServiceTarget | null {
  if (request.kind === 'wipe etcd' || request.kind === 'restore etcd' || request.kind === 'bootstrap') {
    return { address: request.address, service: 'etcd' };
  }
  if (request.kind !== 'service') return null;
  return (
    request.targets.find(
      ({ service, address }) => address === step.address && step.key === `${request.verb} ${service} ${address}`,
    ) ?? null
  );
}

export function evaluateActionStep(
  request: ActionRequest,
  step: ActionStep,
  observation: EvaluationContext,
): StepEvaluation {
  switch (request.kind) {
    case 'service': {
      const service = findServiceTarget(request, step)?.service ?? '';
      return evaluateServiceAction(service, request.verb, observation);
    }
    case 'defragment':
      return evaluateDefragment(observation);
    case 'forfeit leadership':
      return evaluateLeaderChange(observation);
    case 'disarm':
      return evaluateAlarmDisarm(observation);
    case 'remove member':
      return evaluateMemberRemoval(request.memberId, observation);
    case 'delete node':
      return evaluateNodeDeletion(request.name, observation);
    case 'clean up':
      return goalReached('its Deployments manage all their pods again');
    case 'out of service':
    case 'in service':
      return evaluateServiceTaint(step.word, request.kind === 'out of service', observation);
    case 'cordon':
      return evaluateCordon(step.word, true, observation);
    case 'drain':
      return evaluateDrain(step.word, observation);
    case 'uncordon':
      return evaluateCordon(step.word, false, observation);
    case 'wipe etcd':
      return request.isCorrupt ? evaluateEtcdStopped(observation) : evaluateEtcdWipe(observation);
    case 'restore etcd':
    case 'bootstrap':
      return evaluateEtcdStart(observation);
  }
}

/** `logHint` tells the user how to open the service's log. */
export function describeStepTimeout(
  request: ActionRequest,
  last: StepEvaluation,
  timeoutMs: number,
  forLog = serviceLogKeyHint(),
): string {
  const text = `not done after ${formatDuration(timeoutMs)}: ${last.text}`;
  return request.kind === 'service' ? `${text}; ${forLog}` : text;
}
