import type { AppPod } from '../../domain/apps/types.ts';
import { getSteadyName, listSteadyPods, type PodNetworkTest } from '../../domain/doctor/jobs/pod-network.ts';
import {
  chooseFirstCalls,
  chooseSurveyCrossChecks,
  chooseSurveyNodes,
  hasLoss,
  judgeSurvey,
  listCrossings,
  type SurveyScope,
} from '../../domain/pod-network/survey.ts';
import { PodCaller, type PodCallerOptions, patientWait } from '../pod-network/pod-caller.ts';
import type { KubernetesReader } from '../preflight/call-kubernetes.ts';
import { type DoctorState, selectDiagnosedNodes, selectDiagnosis } from './select-diagnosis.ts';

export interface PodNetworkTestOptions extends PodCallerOptions {
  readonly listPods: () => readonly AppPod[];
  readonly readKubernetes: KubernetesReader;
}

/** An API server that takes longer for its own version is too slow to blame a pod, or to be blamed. */
const timeoutMs = 1500;
/** Pods that a policy hides must not hold up the doctor. Only a suspected loss is worth the full wait. */
const quickWait = { silenceMs: 3000, afterReachedMs: 500, timeoutMs };

async function survey(caller: PodCaller, scope: SurveyScope, signal: AbortSignal): Promise<PodNetworkTest> {
  const first = await caller.call(chooseFirstCalls(scope), quickWait, signal);
  if (first.length === 0) return { kind: 'untested', reason: 'no probes' };
  if (first.every(({ outcome }) => outcome === 'unknown')) return { kind: 'untested', reason: 'not called' };
  if (listCrossings(scope, first).length === 0) return { kind: 'untested', reason: 'no response' };
  const quick = [...first, ...(await caller.call(chooseSurveyCrossChecks(scope, first), quickWait, signal))];
  const nodes = judgeSurvey(scope, quick);
  if (![...nodes.values()].some(hasLoss)) return { kind: 'tested', nodes };
  const last = await caller.call(chooseSurveyCrossChecks(scope, quick), { ...patientWait, timeoutMs }, signal);
  const reached = quick.filter(({ outcome }) => outcome === 'reached');
  return { kind: 'tested', nodes: judgeSurvey(scope, [...reached, ...last]) };
}

/** Tests the pod network once, with the pods that are listed already. */
export async function testPodNetwork(
  options: PodNetworkTestOptions,
  read: DoctorState,
  signal: AbortSignal,
): Promise<PodNetworkTest> {
  const cluster = options.cluster.getState();
  const all = selectDiagnosedNodes(cluster, read);
  if (!options.reachPods) return { kind: 'untested', reason: 'off' };
  if (all.length < 2) return { kind: 'untested', reason: 'one node' };
  if (cluster.apps?.status !== 'ok') return { kind: 'untested', reason: 'no pod list' };
  const namesByAddress = new Map(all.map((diagnosed) => [diagnosed.node.address, getSteadyName(diagnosed)]));
  const steady = new Set([...namesByAddress.values()].filter((name) => name !== null));
  if (steady.size < 2) return { kind: 'untested', reason: 'no steady nodes' };
  const pods = listSteadyPods(options.listPods(), steady, options.now());
  if (pods.length === 0) return { kind: 'untested', reason: 'no probes' };

  const caller = new PodCaller(options, options.readKubernetes);
  const controlPlanes = caller.listControlPlanes().map(({ name }) => name);
  const servers = await caller.findServers(signal);
  // The cluster endpoint may lead to any control plane.
  const isEndpointNeeded = servers.length === 0 && controlPlanes.every((name) => steady.has(name));
  const callers = isEndpointNeeded ? [null] : servers.filter((name) => steady.has(name));
  if (callers.length === 0) return { kind: 'untested', reason: 'no steady nodes' };
  const troubled = selectDiagnosis(cluster, read).problems.flatMap(
    ({ node, podHost }) => podHost ?? namesByAddress.get(node ?? '') ?? [],
  );
  return survey(caller, { pods, nodes: chooseSurveyNodes(pods, troubled), controlPlanes, callers }, signal);
}
