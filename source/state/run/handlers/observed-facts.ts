import { isDeepStrictEqual } from 'node:util';
import type { FactName, FactValues, MachineStatus } from '../../../domain/cluster/nodes/node.ts';
import type { RunState } from '../../../domain/run/types.ts';
import { buildObservation, hasRebooted, type ObservedFacts } from '../../../domain/run/verify/health.ts';
import type { RequestOptions } from '../../../talosctl/reading.ts';
import { stretchInterval } from '../../fully-read.ts';
import { selectEtcd } from '../../selectors.ts';
import type { HandlerOptions } from '../effect-handlers.ts';
import { observeEtcdMember } from './etcd-members.ts';

// Every observation reads the machine status. How much more it reads depends on what it can decide.

const etcdTimeoutMs = 10_000;
/** While no verdict is possible, only the machine status is read more often than this. */
const maxInterimAgeMs = 20_000;
/** The same for a healthy node in its steady time. */
const maxSteadyAgeMs = 30_000;
/** The same while the moved pods are watched. The check before the start follows that. */
const maxPodWatchAgeMs = 60_000;

/** It holds only while the attempt, the boot and the stage stay the same, and the node responds. */
export interface FactsReading {
  readonly key: string;
  readonly at: number;
  readonly facts: ObservedFacts;
}

interface FactsRequest {
  readonly run: RunState;
  readonly address: string;
  readonly isMember: boolean;
  /** It has just been read. */
  readonly machineStatus: MachineStatus | undefined;
  readonly last: FactsReading | undefined;
  readonly isWaiting: boolean;
}

type AbortableRequest = RequestOptions & { readonly signal: AbortSignal };

/** Whether talosctl is still working towards a reboot, or the node is still on its way. */
function isVerdictFarOff({ step, nodes, at }: RunState, facts: ObservedFacts): boolean {
  const before = nodes[at]?.before;
  if (step?.end !== null || !before || before.configuration) return false;
  return facts.machineStatus?.stage !== 'running' || hasRebooted(before, buildObservation(facts)) === false;
}

/** Whether the new status, and all that events and polls have brought since, agree with these facts. */
function isUnchanged(
  { cluster }: HandlerOptions,
  { address, machineStatus }: FactsRequest,
  facts: ObservedFacts,
): boolean {
  const { services, kubernetes } = cluster.getState().nodes.byId[address]?.facts ?? {};
  if (services?.status !== 'ok' || kubernetes?.status !== 'ok') return false;
  const member = selectEtcd(cluster.getState()).members?.find((candidate) => candidate.address === address);
  const live = { ...facts, machineStatus, services: services.value, kubernetes: kubernetes.value };
  return member?.healthy !== false && isDeepStrictEqual(buildObservation(live), buildObservation(facts));
}

/** A node that stays in a stage of its reboot is read in full, to show what it waits for. */
function mayReadBriefly({ cluster }: HandlerOptions, { run, machineStatus, last }: FactsRequest): boolean {
  if (!cluster.getState().allowance.early) return true;
  const stage = machineStatus?.stage;
  const isStuck = stage !== 'running' && stage === last?.facts.machineStatus?.stage;
  return run.phase === 'working' && stage !== undefined && !isStuck;
}

/** The returned function stores each value as if the live view had read it. */
function createReader({ client, feed }: HandlerOptions, address: string, via: RequestOptions) {
  return async <K extends FactName>(fact: K): Promise<FactValues[K] | undefined> => {
    const { values } = await client.read(fact, [address], via);
    feed.note(fact, values);
    return values.get(address);
  };
}

const getFactsOfBoot = ({ last }: FactsRequest, bootId: string | undefined): ObservedFacts | undefined =>
  bootId !== undefined && bootId === last?.facts.bootId ? last.facts : undefined;

/** Only its boot id proves that a node has not rebooted. */
const needsBootId = ({ cluster }: HandlerOptions, { machineStatus }: FactsRequest): boolean =>
  machineStatus?.stage === 'running' || (cluster.getState().allowance.early && machineStatus?.stage === 'booting');

/** @param known - what was read a moment ago in this stage */
async function readFacts(
  options: HandlerOptions,
  request: FactsRequest,
  known: ObservedFacts | undefined,
  via: AbortableRequest,
): Promise<ObservedFacts> {
  const { client, cluster } = options;
  const { run, address, isMember, machineStatus } = request;
  const read = createReader(options, address, via);
  const { early } = cluster.getState().allowance;
  const isRunning = machineStatus?.stage === 'running';
  const isEnough = (facts: ObservedFacts): boolean => mayReadBriefly(options, request) && isVerdictFarOff(run, facts);
  const unread: ObservedFacts = { machineStatus, member: isMember ? 'not known' : null };
  if (!needsBootId(options, request) && isEnough(unread)) return unread;

  const bootId = known?.bootId ?? (await client.read('bootId', [address], via)).values.get(address);
  const ofBoot = known ?? getFactsOfBoot(request, bootId);
  const boot = { ...unread, bootId, version: ofBoot?.version ?? (await read('version')) };
  if (bootId !== undefined && isEnough(boot))
    // The cordon decides whether the reboot drains.
    return early && isRunning ? { ...boot, kubernetes: await read('kubernetes') } : boot;

  // What a booting node reports may be incomplete.
  const settled = ofBoot?.machineStatus?.stage === 'running' ? ofBoot : known;
  return { ...boot, ...(await readHealth(options, request, settled, via)) };
}

async function readHealth(
  options: HandlerOptions,
  { run, address, isMember }: FactsRequest,
  settled: ObservedFacts | undefined,
  via: AbortableRequest,
): Promise<ObservedFacts> {
  const { cluster, configurations } = options;
  const read = createReader(options, address, via);
  const applied = run.nodes[run.at]?.before?.configuration;
  const record = cluster.getState().nodes.byId[address] ?? null;
  const [extensions, services, kubernetes, member, configuration] = await Promise.all([
    settled?.extensions ?? read('extensions'),
    read('services'),
    read('kubernetes'),
    // etcd's calls hang until it runs.
    isMember
      ? observeEtcdMember(options, record, settled?.member === 'healthy', { ...via, timeoutMs: etcdTimeoutMs })
      : null,
    applied && configurations.digests(address, applied, via.signal),
  ]);
  return { extensions, services, kubernetes, member, configuration };
}

/** Completes a machine status to the facts of an observation. */
export async function readObservedFacts(
  options: HandlerOptions,
  request: FactsRequest,
  via: AbortableRequest,
): Promise<FactsReading> {
  const { run, machineStatus, last, isWaiting } = request;
  const { step } = run;
  const now = options.now();
  const key = JSON.stringify([step?.command, step?.ticket, step?.end, machineStatus?.bootMarker, machineStatus?.stage]);
  const getRecent = (maxAgeMs: number) =>
    step && last?.key === key && now - last.at < stretchInterval(options.cluster, maxAgeMs) ? last : undefined;
  const steady = isWaiting && getRecent(maxSteadyAgeMs);
  if (steady && isUnchanged(options, request, steady.facts)) return steady;
  // A machine without a hardware clock may have the same marker in every boot, but no reboot is that quick.
  const known = getRecent(run.podWatch === 'running' && run.phase === 'working' ? maxPodWatchAgeMs : maxInterimAgeMs);
  const isStillStarting =
    !options.cluster.getState().allowance.early &&
    machineStatus?.ready === false &&
    run.nodes[run.at]?.observation?.workloads?.state === 'starting';
  if (known && (isStillStarting || isVerdictFarOff(run, known.facts)))
    return { ...known, facts: { ...known.facts, machineStatus } };
  return { key, at: now, facts: await readFacts(options, request, known?.facts, via) };
}
