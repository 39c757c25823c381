import type {
  KubernetesNode,
  MachineStatus,
  NodeExtensions,
  TalosService,
  VersionInfo,
} from '../../cluster/nodes/node.ts';
import { isServiceDown } from '../../cluster/status/health.ts';
import type { ItemKind } from '../../comparison/types.ts';
import type { NodeObservation, StateBeforeStep, StepVerdict, TalosctlExit } from '../types.ts';

/** These values are read from a node in one pass. A value that it did not report is undefined. */
export interface ObservedFacts {
  readonly machineStatus?: MachineStatus | undefined;
  readonly version?: VersionInfo | undefined;
  readonly bootId?: string | undefined;
  readonly extensions?: NodeExtensions | undefined;
  readonly services?: readonly TalosService[] | undefined;
  /** Null if the node is not registered in Kubernetes. */
  readonly kubernetes?: KubernetesNode | null | undefined;
  /** The other members' view, so it does not prove that the node is alive. It is null for workers. */
  readonly member: NodeObservation['member'];
  readonly configuration?: NodeObservation['configuration'];
}

/** A node that reported nothing itself counts as not responding. */
export function buildObservation(facts: ObservedFacts): NodeObservation {
  const { machineStatus, version, bootId, extensions, services, kubernetes, member, configuration } = facts;
  const reported = [machineStatus, version, bootId, extensions, services, kubernetes];
  const unmet = machineStatus?.unmetConditions.map(({ name }) => name) ?? [];
  return {
    answers: reported.some((fact) => fact !== undefined),
    version: version?.talosVersion ?? null,
    bootId: bootId ?? null,
    bootMarker: machineStatus?.bootMarker ?? null,
    schematic: extensions?.schematic ?? null,
    extensions: extensions?.list.map(({ name }) => name) ?? null,
    stage: machineStatus?.stage ?? null,
    ready: machineStatus?.ready ?? null,
    ...(unmet.length > 0 && { unmet }),
    servicesDown: services?.filter(isServiceDown).map(({ id }) => id) ?? null,
    kubernetesReady: kubernetes?.ready ?? null,
    cordoned: kubernetes?.cordoned ?? null,
    member,
    ...(configuration && { configuration }),
  };
}

/** Returns null if neither the boot id, the boot marker nor the version shows whether the node has rebooted. */
export function hasRebooted(before: StateBeforeStep, now: NodeObservation): boolean | null {
  if (before.bootId !== null && now.bootId !== null) return before.bootId !== now.bootId;
  if (before.bootMarker !== null && now.bootMarker !== null) return before.bootMarker !== now.bootMarker;
  return now.version !== null && now.version !== before.version ? true : null;
}

/** A machine whose boot waits for a service stays `booting`, although nothing is in progress. */
export const isStayingUp = (before: StateBeforeStep | null, { stage, bootId }: NodeObservation): boolean =>
  stage === 'running' || (stage === 'booting' && bootId !== null && bootId === before?.bootId);

/** Returns the version that the next boot starts, if it is known to differ from the running one. */
export function getOtherBootVersion(seen: NodeObservation | null): string | null {
  return seen?.defaultVersion !== undefined && seen.defaultVersion !== seen.version ? seen.defaultVersion : null;
}

export const isSuccessfulExit = (end: TalosctlExit | null): boolean => end?.kind === 'code' && end.code === 0;

/** Whether the node is cordoned now but was not before. */
export function isLeftCordoned(before: StateBeforeStep | null, now: NodeObservation | null): boolean {
  return before?.cordoned === false && now?.cordoned === true;
}

/** Maps each kind of workload to the Talos readiness condition that stays unmet if it breaks (machine_status.go). */
const talosConditionByWorkload: Partial<Record<ItemKind, string>> = {
  service: 'services',
  'static pod': 'staticPods',
};

const listExcused = (before: Pick<StateBeforeStep, 'workloads'>, now: NodeObservation) => [
  ...(before.workloads?.broken ?? []),
  ...(now.workloads?.excused ?? []),
];

export const listServicesDown = (
  before: Pick<StateBeforeStep, 'workloads'>,
  now: NodeObservation,
): readonly string[] | undefined =>
  now.servicesDown?.filter((name) => !listExcused(before, now).some(({ id }) => id === name));

const describeServiceDown = (name: string): string => `service ${name} is not healthy`;

/** Returns undefined if the services are unknown. */
export const listServiceProblems = (...args: Parameters<typeof listServicesDown>): readonly string[] | undefined =>
  listServicesDown(...args)?.map(describeServiceDown);

export interface HealthFault {
  readonly key: string;
  readonly text: string;
}

/** Ignores the cordon and anything that was already broken. An unknown state counts as unhealthy. */
export function listHealthFaults(
  before: Pick<StateBeforeStep, 'cordoned' | 'workloads'>,
  expected: { readonly isMember: boolean },
  now: NodeObservation,
): readonly HealthFault[] {
  const broken = listExcused(before, now);
  const isExcused = now.unmet?.every((name) => broken.some(({ kind }) => talosConditionByWorkload[kind] === name));
  const withKey = (key: string, texts: readonly string[]) => texts.map((text) => ({ key, text }));
  const unready =
    now.ready === true || isExcused ? [] : [now.ready === false ? 'not ready' : 'unknown whether it is ready'];
  const services = listServicesDown(before, now)?.map((name) => ({
    key: `service ${name}`,
    text: describeServiceDown(name),
  }));
  return [
    ...withKey(`stage ${now.stage}`, listStageProblems(now)),
    ...withKey(`ready ${now.ready}`, unready),
    ...(services ?? withKey('services', ['its services are unknown'])),
    ...withKey(`member ${now.member}`, listEtcdMemberProblems(expected, now)),
    ...withKey(`kubernetes ${now.kubernetesReady}`, listKubernetesProblems(before, now)),
  ];
}

export const listHealthProblems = (...args: Parameters<typeof listHealthFaults>): readonly string[] =>
  listHealthFaults(...args).map(({ text }) => text);

export function listStageProblems({ stage }: NodeObservation): readonly string[] {
  if (stage === 'running') return [];
  return [stage === null ? 'its stage is unknown' : `stage ${stage}`];
}

function listEtcdMemberProblems(
  { isMember }: { readonly isMember: boolean },
  { member }: NodeObservation,
): readonly string[] {
  if (!isMember || member === 'healthy') return [];
  if (member === 'behind') return ['its etcd member lags behind the others or is not healthy'];
  return [member === 'not known' ? 'its etcd member cannot be read' : 'its etcd member is gone'];
}

function listKubernetesProblems(
  before: Pick<StateBeforeStep, 'cordoned'>,
  { kubernetesReady }: NodeObservation,
): readonly string[] {
  if (kubernetesReady === true) return [];
  if (kubernetesReady === false) return ['not ready in Kubernetes'];
  return before.cordoned === null ? [] : ['unknown whether it is ready in Kubernetes'];
}

export function listCordonProblems(before: StateBeforeStep, { cordoned }: NodeObservation): readonly string[] {
  if (cordoned === before.cordoned) return [];
  if (cordoned === null) return ['unknown whether it is cordoned'];
  if (!cordoned) return before.cordoned === true ? ['its earlier cordon is gone'] : [];
  return [before.cordoned === false ? 'still cordoned' : 'cordoned; unknown whether it was before'];
}

/** Nothing was read from the node, but that does not mean that it is down. */
export const mayBeUp = (observation: NodeObservation | null | undefined): boolean =>
  Boolean(observation?.isCertificateExpired || observation?.isUnreadable);

/** The endpoint is named because the route through it may be all that is failing. */
export function createNoResponseVerdict({ through, isCertificateExpired, isUnreadable }: NodeObservation): StepVerdict {
  if (isUnreadable) return createPendingVerdict('does not answer', ['it responds, but its status cannot be read']);
  if (isCertificateExpired)
    return createPendingVerdict('does not answer', ['it cannot be read, because a certificate has expired']);
  return createPendingVerdict('does not answer', [
    through === undefined ? 'not responding' : `not responding through the endpoint ${through}`,
  ]);
}

export const createPendingVerdict = (condition: StepVerdict['condition'], reasons: readonly string[]): StepVerdict => ({
  condition,
  reasons,
  isFinal: false,
});
