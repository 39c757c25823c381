import { kubectlLine } from '../command-line.ts';
import { counted } from '../words.ts';
import type { DoctorFinding } from './finding.ts';
import type { PodWarning } from './kubernetes.ts';
import { isBetweenCrashes } from './pod-failure.ts';
import { componentOf } from './static-pods.ts';
import { isSystemPod, keepsExiting, podStartMs, workloadOf } from './system-pods.ts';
import { cleanMessage } from './witness-line.ts';

type State = 'crashing' | 'stuck starting' | 'stuck in Pending' | 'stuck in Terminating';

interface StuckPod {
  readonly id: string;
  readonly node: string;
  readonly state: State;
  readonly since: number | null;
  /** Of its last event; empty if it has none. */
  readonly reason: string;
  readonly message: string;
  /** It fails for a reason that lies with the machine, or may. */
  readonly isOfMachine: boolean;
}

/** 128 and the number of SIGILL: the CPU lacks an instruction. */
const illegalInstruction = 132;

/** The scheduler finds no huge pages, no storage, or no device of a plugin, such as nvidia.com/gpu. */
const lacksDevice = /Insufficient (?:hugepages|[\w.-]+\/)|did not have enough free storage/;

/** The runtime cannot start a container for many reasons, but only this one lies with its image. */
const lacksProgram = /\bexec: /;

const idOf = ({ namespace, object }: PodWarning): string => object.replace('Pod', namespace);

function stateOf({ pod, held, reason, at }: PodWarning, now: number): State | null {
  // Images and system pods have their own findings.
  if (/Image/.test(reason)) return null;
  if (pod && (isBetweenCrashes(pod, now) || (!pod.isReady && !pod.running && keepsExiting(pod)))) {
    return isSystemPod(pod.id) ? null : 'crashing';
  }
  if (at === null || now - at < podStartMs) return null;
  if (held) return `stuck in ${held.state}`;
  return pod && !pod.lastExit && pod.waiting && reason !== 'PodInitializing' ? 'stuck starting' : null;
}

const needsMachine = ({ pod, isDaemon }: PodWarning, message: string): boolean =>
  pod?.runtimeClass !== undefined ||
  pod?.lastExit?.code === illegalInstruction ||
  (pod?.lastExit?.startError !== undefined && !lacksProgram.test(message)) ||
  lacksDevice.test(message) ||
  // System pods have their own findings.
  (isDaemon === true && !isSystemPod(pod?.id ?? ''));

function stuckPodsIn(warnings: readonly PodWarning[], now: number): readonly StuckPod[] {
  const byPod = Map.groupBy(
    warnings.filter(({ object }) => object.startsWith('Pod/')),
    idOf,
  );
  return [...byPod].flatMap(([id, all]): readonly StuckPod[] => {
    const event = all
      .filter(({ lastAt, reason }) => lastAt !== undefined && reason !== 'BackOff')
      .toSorted((a, b) => (a.lastAt ?? 0) - (b.lastAt ?? 0))
      .at(-1);
    // A pod with init containers says PodInitializing while it waits for its sandbox or its volumes, too.
    const waits = (one: PodWarning): PodWarning =>
      event && isOfPlatform(event) && one.reason === 'PodInitializing' ? { ...one, reason: '' } : one;
    const own = all.find((one) => stateOf(waits(one), now));
    const state = own && stateOf(waits(own), now);
    if (!own || !state) return [];
    const { pod, held, at } = own;
    const exit = pod?.lastExit && (pod.lastExit.startError ?? `exit code ${pod.lastExit.code}`);
    const told = state === 'crashing' ? undefined : event;
    const runtime = pod?.runtimeClass ? ` (runtime class ${pod.runtimeClass})` : '';
    const message = cleanMessage(`${told?.message ?? exit ?? pod?.waiting ?? own.message}${runtime}`);
    return [
      {
        id,
        node: pod?.node ?? held?.node ?? '',
        state,
        since: at,
        reason: told?.reason ?? '',
        message,
        isOfMachine: needsMachine(own, message),
      },
    ];
  });
}

/** No application causes these, except by naming a ConfigMap or a Secret that does not exist. */
const isOfPlatform = ({ reason, message }: Pick<StuckPod, 'reason' | 'message'>): boolean =>
  /^Failed(?:CreatePodSandBox|CreatePodContainer|AttachVolume|Mount|MapVolume|KillPod)$/.test(reason) &&
  !/(?:configmap|secret) "/.test(message);

function isOfCluster(pods: readonly StuckPod[], state: State): boolean {
  const workloads = new Set(pods.map(({ id }) => workloadOf(id).replace(/-\d+$/, ''))).size;
  if (pods.some(({ isOfMachine }) => isOfMachine)) return true;
  if (state === 'stuck in Pending' && pods.some(({ id }) => isSystemPod(id))) return true;
  if (state !== 'crashing') return pods.some(isOfPlatform) || workloads >= 2 || pods.length >= 3;
  return workloads >= 3;
}

const sameFailures = (pods: readonly StuckPod[]) =>
  Map.groupBy(pods, ({ state, reason }) => `${state}:${reason}`);

/** The pods that no finding covers: "media/web-0 is crashing: exit code 1". */
export const failingApplications = (warnings: readonly PodWarning[], now: number): readonly string[] =>
  [...sameFailures(stuckPodsIn(warnings, now)).values()]
    .filter((same) => same[0] && !isOfCluster(same, same[0].state))
    .flatMap((same) => same.filter(({ id }) => !isSystemPod(id) && !componentOf(id)).slice(0, 3))
    .map(({ id, state, message }) => `${id} is ${state}: ${message}`);

function findingOf(pods: readonly StuckPod[], key: string): readonly DoctorFinding[] {
  const [first] = pods;
  if (!first || !isOfCluster(pods, first.state)) return [];
  const { state, reason, node, id } = first;
  const place = node !== '' && pods.every((one) => one.node === node) ? ` on ${node}` : '';
  const times = pods.flatMap(({ since }) => since ?? []);
  const [namespace = '', name = ''] = id.split('/');
  return [
    {
      name: 'pods',
      key: `pods:${key}`,
      node: null,
      gravity: 'warning',
      text: `${counted(pods.length, 'pod')}${place} ${pods.length === 1 ? 'is' : 'are'} ${state}${reason && `: ${reason}`}`,
      next:
        state === 'crashing'
          ? `Check ${pods.length === 1 ? 'its log for what it needs' : 'their logs for what they have in common'}, such as DNS, storage or a device.`
          : 'Fix the error that Kubernetes reports. It then retries automatically.',
      ...(/^[a-z\d][a-z\d./-]+$/.test(id) && { run: kubectlLine('describe', 'pod', '-n', namespace, name) }),
      isAlone: true,
      opens: { tab: 'containers' },
      since: times.length > 0 ? Math.min(...times) : null,
      evidence: pods.slice(0, 3).map((one) => ({ label: 'pod', text: `${one.id}: ${one.message}` })),
    },
  ];
}

/**
 * Pods of any namespace that fail together. One application that fails is not a problem of the cluster.
 *
 * @param away - names of nodes that are not Ready, which explains their pods
 */
export function stuckPodFindings(
  warnings: readonly PodWarning[],
  away: ReadonlySet<string>,
  now: number,
): readonly DoctorFinding[] {
  const pods = stuckPodsIn(warnings, now).filter(({ node }) =>
    node === '' ? away.size === 0 : !away.has(node),
  );
  return [...sameFailures(pods)].flatMap(([key, same]) => findingOf(same, key));
}

/** The kubelet, or a controller that provides storage, addresses or pods, warns about these. */
const platformObjects =
  /^(?:Node|PersistentVolume(?:Claim)?|Service(?:Account)?|DaemonSet|ReplicaSet|StatefulSet|VirtualMachineInstance|CephCluster)\//;
/** These have their own findings, or healthy clusters repeat them. */
const ordinaryEvents =
  /Rebooted|InvalidDiskCapacity|DNSConfigForming|FailedToUpdateEndpoint|PodSecurity|webhook/;

/** Warning events that Kubernetes has repeated for minutes, and still does. */
export function eventFindings(warnings: readonly PodWarning[], now: number): readonly DoctorFinding[] {
  const lasting = warnings.filter(
    ({ object, reason, message, at, lastAt }) =>
      platformObjects.test(object) &&
      !ordinaryEvents.test(`${reason} ${message}`) &&
      now - (lastAt ?? 0) < 2 * podStartMs &&
      (lastAt ?? 0) - (at ?? now) >= podStartMs,
  );
  return [...Map.groupBy(lasting, ({ reason }) => reason)].map(([reason, same]) => ({
    name: 'events',
    key: `events:${reason}`,
    node: null,
    gravity: 'warning',
    text: `Kubernetes keeps warning: ${reason}`,
    next: 'Fix the error that Kubernetes reports. It then retries automatically.',
    isAlone: true,
    opens: { tab: 'overview' },
    since: Math.min(...same.map(({ at }) => at ?? now)),
    evidence: same.slice(0, 3).map(({ object, message }) => ({
      label: 'event',
      text: `${object}: ${cleanMessage(message)}`,
    })),
  }));
}
