import { isClientSideFailure } from '../../base/failure.ts';
import { getLastList, getLastValue, getLoadError, isNotAllowed } from '../../base/loaded.ts';
import { type Sentence, withDetails } from '../../base/sentence.ts';
import { staticPodNames } from '../../logs/source.ts';
import { hasFeature } from '../../talos/talos-features.ts';
import { getEtcdService, isEtcdNotRunning } from '../etcd/activity.ts';
import { describeApiServerProblem, getApiServerProblem } from '../nodes/api-server.ts';
import { isUnresponsive, type NodeRecord, type TalosService } from '../nodes/node.ts';
import { getTalosVersion } from '../nodes/node-facts.ts';
import { hasServiceFailed, restartMessagePattern } from '../nodes/service-state.ts';
import { describeClockSkew } from './clocks.ts';
import type { FindingIdentity } from './finding-subject.ts';
import { identify } from './finding-subject.ts';

/** docs/dev/health.md explains the health rules to users, and every row there has a test. */
export type Health = 'healthy' | 'degraded' | 'unhealthy' | 'unknown';

export interface HealthVerdict {
  readonly health: Health;
  /** The most severe reason comes first. The list is empty if healthy. */
  readonly reasons: readonly string[];
}

/** A reason why something is not healthy. */
export interface HealthReason extends Sentence {
  /** The key, e.g. "service kubelet Failed", stays the same while only the details change. */
  readonly key: string;
  /** The finding that it becomes. What could not be read has none. */
  readonly becomes?: FindingIdentity;
  readonly symptom?: NodeSymptom['kind'];
  /** The text's first clause, if Talos continues `short` without a break, e.g. "etcd waiting for time sync". */
  readonly clause?: string;
  /** Says all that the text says, in less room. */
  readonly compact?: string;
}

/** A verdict whose reasons can be compared over time. */
export interface HealthAssessment<R extends HealthReason = HealthReason> {
  readonly health: Health;
  readonly reasons: readonly R[];
}

export const createHealthReason = (key: string, short: string, details: string | null = null): HealthReason => ({
  key,
  ...withDetails(short, details),
});

/** Talos joins the links of an error with colons. */
const getFirstClause = (error: string): string => error.split(': ', 1).join('');

const healthSeverityOrder: readonly Health[] = ['healthy', 'unknown', 'degraded', 'unhealthy'];

/** A higher number is worse. */
export function getHealthSeverity(health: Health): number {
  return healthSeverityOrder.indexOf(health);
}

/** Returns `unknown` for an empty list. */
export function getWorstHealth(healths: readonly Health[]): Health {
  if (healths.length === 0) return 'unknown';
  return healths.reduce((a, b) => (getHealthSeverity(b) > getHealthSeverity(a) ? b : a));
}

/** Finished or skipped services count neither as up nor as missing. */
function isServiceFinished(service: TalosService): boolean {
  return service.state === 'Finished' || service.state === 'Skipped';
}

export function isServiceDown(service: TalosService): boolean {
  return !isServiceFinished(service) && !isServiceUp(service);
}

/** A health of `?` means that there is no health check, or no result yet. That counts as up, except in a restart loop. */
function isServiceUp({ state, health, crash }: TalosService): boolean {
  return state === 'Running' && health !== 'Fail' && !crash?.isLoop;
}

interface ServiceCount {
  readonly up: number;
  readonly total: number;
}

export function countServices(services: readonly TalosService[]): ServiceCount {
  const counted = services.filter((service) => !isServiceFinished(service));
  return { up: counted.filter(isServiceUp).length, total: counted.length };
}

/** From 1.15 on, Talos lists etcd only once it is about to start. A control plane lacks it all the same. */
export function countNodeServices(node: NodeRecord): ServiceCount {
  const { up, total } = countServices(getLastList(node.facts.services));
  const isListedLate = hasFeature('etcdMembership', getTalosVersion(node)) === true;
  const lacksEtcd = isListedLate && getEtcdService(node) === undefined && isEtcdNotRunning(node);
  return { up, total: total + Number(lacksEtcd) };
}

/** Returns the state in lower case, or "failed" for a service that has crashed. */
export const formatServiceState = (service: TalosService): string =>
  hasServiceFailed(service) ? 'failed' : service.state.toLowerCase();

/** Talos appends the end of the log to an exit event. A multi-line one is usage text or a stack trace. */
const multilineLogPattern = / \(last log ".*\\n.*\\n.*/;

/** A Kubernetes component's last line. Its time and process id differ at each crash, and push the error out of sight. */
const commandErrorPattern = /(?<=\(last log ")[EF]\d{4} [^\]]*\] \\"command failed\\" err=\\"(.*)\\"(?="\)$)/;

/** Returns the service's last event without the text that Talos wraps around a process error. */
export const formatLastEvent = ({ message }: Pick<TalosService, 'message'>): string =>
  message
    .replace(restartMessagePattern, '')
    .replace(/^.*?task "[^"]*" failed: /, '')
    .replace(multilineLogPattern, '')
    .replace(commandErrorPattern, '$1');

/** Returns a service that has not recovered from a crash as it was at that crash, and any other as it is. */
export function getServiceAtCrash(service: TalosService): TalosService {
  const { crash } = service;
  return crash ? { ...service, state: 'Waiting', message: crash.message, changedAt: crash.since } : service;
}

export function toServiceReason(listed: TalosService): HealthReason & Sentence {
  const service = getServiceAtCrash(listed);
  const { id, state } = service;
  const key = `service ${id} ${state}`;
  const short = `${id} ${state === 'Running' ? 'not healthy' : formatServiceState(service)}`;
  // Talos repeats the state in the message: "Waiting for file …", "Failed to run pre stage: …".
  const lastEvent = formatLastEvent(service);
  if (!lastEvent.startsWith(`${state} `)) return { key, ...withDetails(short, lastEvent) };
  const rest = lastEvent.slice(state.length);
  return { key, short, clause: short + getFirstClause(rest), text: short + rest };
}

/** Returns e.g. "kubelet failed: exit code 1" for a service that is not up. */
export const describeServiceProblem = (service: TalosService): string => toServiceReason(service).text;

/** Something that is wrong with a machine. The node list only names it, and the doctor gives the remedy. */
export type NodeSymptom =
  | { readonly kind: 'stage'; readonly stage: string }
  | { readonly kind: 'service'; readonly service: TalosService }
  | { readonly kind: 'condition'; readonly name: string; readonly reason: string }
  | { readonly kind: 'not ready' | 'kubernetes' }
  | { readonly kind: 'clock'; readonly offset: string };

/** If the service list already gives the same reason, it is not repeated. */
const isCoveredByServices = (reason: string, down: readonly TalosService[]): boolean =>
  reason.split(', ').every((part) => down.some(({ id }) => part.startsWith(`${id} `)));

/** Lists everything that the live view shows to be wrong with a responding machine. All assessments use it. */
export function listSymptoms(node: NodeRecord): readonly NodeSymptom[] {
  const status = getLastValue(node.facts.machineStatus);
  const down = getLastList(node.facts.services).filter(isServiceDown);
  const unmet = status && !status.ready ? status.unmetConditions : [];
  const conditions = unmet.filter(({ name, reason }) => name !== 'services' || !isCoveredByServices(reason, down));
  const clock = describeClockSkew(node);
  const isOtherStage = status !== null && status.stage !== 'running';
  const isUnexplained = !isOtherStage && status?.ready === false && conditions.length + down.length === 0;
  return [
    ...(isOtherStage ? [{ kind: 'stage', stage: status.stage } as const] : []),
    ...down.map((service) => ({ kind: 'service', service }) as const),
    ...conditions.map((condition) => ({ kind: 'condition', ...condition }) as const),
    ...(isUnexplained ? [{ kind: 'not ready' } as const] : []),
    ...(getLastValue(node.facts.kubernetes)?.ready === false ? [{ kind: 'kubernetes' } as const] : []),
    ...(clock === null ? [] : [{ kind: 'clock', offset: clock } as const]),
  ];
}

/** Talos adds the namespace and node to each unready static pod, which would fill three lines. */
function compactStaticPods(reason: string): Pick<HealthReason, 'compact'> {
  const pods = reason.split(', ').map((part) => staticPodNames.find((name) => part.includes(`/${name}-`)));
  return pods.includes(undefined) ? {} : { compact: `not ready: ${pods.join(', ')}` };
}

export const apiServerIdentity = identify('static pod', 'kube-apiserver');

function identifySymptom(symptom: NodeSymptom): FindingIdentity {
  switch (symptom.kind) {
    case 'service':
      return identify('service', symptom.service.id);
    case 'condition':
      return identify('condition', symptom.name);
    case 'clock':
      return { key: 'clock:off' };
    case 'not ready':
      return { key: 'stage' };
    default:
      return { key: symptom.kind };
  }
}

/** Talos' names for what it waits for would not say that anything is wrong. */
const conditionLabels: Readonly<Record<string, string>> = { services: 'unready services' };

/** The text is kept short for the node list. */
function toSymptomReason(symptom: NodeSymptom): HealthReason {
  switch (symptom.kind) {
    case 'stage': {
      const { stage } = symptom;
      const own = createHealthReason(`stage ${stage}`, `stage ${stage}`);
      return stage === 'unknown' ? own : { ...own, compact: stage };
    }
    case 'service':
      return toServiceReason(symptom.service);
    case 'condition': {
      const { name, reason } = symptom;
      const own = createHealthReason(`condition ${name}`, conditionLabels[name] ?? name, reason);
      if (name === 'staticPods') return { ...own, ...compactStaticPods(reason) };
      return reason.startsWith(`${name} `) ? { ...own, clause: getFirstClause(reason), text: reason } : own;
    }
    case 'clock':
      return createHealthReason(symptom.kind, `clock ${symptom.offset}`);
    case 'kubernetes':
      return createHealthReason(symptom.kind, 'not ready in Kubernetes');
    case 'not ready':
      return createHealthReason(symptom.kind, 'not ready');
  }
}

/** Reports data that a responding node no longer returns. The old value is kept, but is not reliable. */
function listReadErrorReasons({ contact, facts }: NodeRecord): HealthReason[] {
  if (contact.failures > 0) return [];
  if (facts.services.status === 'loading') return [createHealthReason('loading', 'still loading')];
  const readings = { 'machine status': facts.machineStatus, services: facts.services };
  return Object.entries(readings).flatMap(([name, loaded]) => {
    const error = getLoadError(loaded);
    return error && error.kind !== 'permission'
      ? [createHealthReason(`unread ${name}`, `${name} cannot be read`, error.message)]
      : [];
  });
}

/** Names the state of an unresponsive node. A failure on our side, e.g. an expired certificate, says nothing about it. */
export function describeLostContact({ contact: { error, isCutOff }, isInMaintenance }: NodeRecord): string {
  if (isInMaintenance) return 'maintenance mode';
  return error && (isCutOff || isClientSideFailure(error)) ? 'cannot be read' : 'not responding';
}

function assessUnresponsiveNode(node: NodeRecord): HealthAssessment {
  const { error, isCutOff } = node.contact;
  if (isCutOff && error)
    return { health: 'unknown', reasons: [{ key: 'contact', short: 'cannot be read', text: error.message }] };
  const text = node.isInMaintenance
    ? 'is in maintenance mode, and waits for a configuration'
    : (error?.message ?? 'is not responding');
  return {
    health: error !== null && isClientSideFailure(error) ? 'unknown' : 'unhealthy',
    reasons: [{ key: 'contact', becomes: { key: 'contact' }, short: describeLostContact(node), text }],
  };
}

/** The age of the data is ignored, because stale data already shows up as a read error. */
export function assessNodeInDetail(node: NodeRecord): HealthAssessment {
  const { contact, facts } = node;
  if (isUnresponsive(node)) return assessUnresponsiveNode(node);
  // The services alone can show that a machine is well. A value from before a refusal shows nothing.
  const evidence = isNotAllowed(facts.machineStatus) ? facts.services : facts.machineStatus;
  if (getLastValue<unknown>(evidence) === null || isNotAllowed(evidence)) {
    const error = contact.error ?? getLoadError(evidence);
    return {
      health: 'unknown',
      reasons: [{ key: 'contact', short: 'cannot be read', text: error?.message ?? 'no response yet' }],
    };
  }
  const problem = getApiServerProblem(node);
  // All problems share one key, because a server in a crash loop alternates between them.
  const apiReasons = problem ? [createHealthReason('api server', ...describeApiServerProblem(problem))] : [];
  const isUnread = problem?.kind === 'unread';
  const own = listSymptoms(node).map((symptom) => ({
    ...toSymptomReason(symptom),
    symptom: symptom.kind,
    becomes: identifySymptom(symptom),
  }));
  const ofServer = isUnread ? [] : apiReasons.map((reason) => ({ ...reason, becomes: apiServerIdentity }));
  const degraded = [...own, ...ofServer];
  const unread = [...listReadErrorReasons(node), ...(isUnread ? apiReasons : [])];
  const health = degraded.length > 0 ? 'degraded' : unread.length > 0 ? 'unknown' : 'healthy';
  return { health, reasons: [...degraded, ...unread] };
}

export function assessNode(node: NodeRecord): HealthVerdict {
  const { health, reasons } = assessNodeInDetail(node);
  return { health, reasons: reasons.map(({ text }) => text) };
}
