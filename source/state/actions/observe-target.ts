import { describeStepTimeout, evaluateActionStep, findServiceTarget } from '../../domain/actions/evaluate-step.ts';
import { createEmptyObservation, type StepObservation } from '../../domain/actions/observation.ts';
import { isOutOfService } from '../../domain/actions/plan-out-of-service.ts';
import type { ActionEffect, ActionRequest, ActionStep } from '../../domain/actions/types.ts';
import { describeEtcdActivity, isEtcdKnownNotToRun } from '../../domain/cluster/etcd/activity.ts';
import { summarizeEtcd } from '../../domain/cluster/etcd/etcd.ts';
import { getNodeRole } from '../../domain/cluster/nodes/node.ts';
import { getTalosVersion } from '../../domain/cluster/nodes/node-facts.ts';
import { abortableDelay, detectSleep } from '../pause.ts';
import { completeEtcdReadings } from '../read-membership.ts';
import { selectNodes } from '../selectors.ts';
import { withOnlyEtcdStatuses } from '../updates.ts';
import { isNodeObjectAction, readNodeObjects } from './node-objects.ts';
import type { ActionDependencies } from './options.ts';

async function observeService(
  options: ActionDependencies,
  address: string,
  service: string,
  signal: AbortSignal,
): Promise<StepObservation> {
  const { cluster, feed, client, limits, now } = options;
  const read = <K extends 'services' | 'etcdMembership'>(name: K) =>
    feed.readFromNodes([address], (nodes, via) => client.read(name, nodes, via), { signal, timeoutMs: limits.call });
  const { values } = await read('services');
  feed.note('services', values);
  const services = values.get(address) ?? null;
  const node = cluster.getState().nodes.byId[address];
  const known = { services, talosVersion: node ? getTalosVersion(node) : null };
  const etcdReadings = service === 'etcd' && (await completeEtcdReadings(known, () => read('etcdMembership')));
  return {
    ...createEmptyObservation(now()),
    answers: services !== null,
    service: services?.find(({ id }) => id === service) ?? null,
    ...(etcdReadings && { etcdReadings }),
  };
}

/** Reads the current state of etcd from its members. A hanging member does not delay the others. */
async function observeEtcd(
  options: ActionDependencies,
  address: string,
  signal: AbortSignal,
): Promise<StepObservation> {
  const { cluster, feed, client, limits, now } = options;
  const others = selectNodes(cluster.getState().nodes)
    .filter((node) => node.address !== address && getNodeRole(node) === 'controlplane')
    .filter((node) => node.contact.state === 'answering' && !isEtcdKnownNotToRun(node))
    .map((node) => node.address);
  const groups = [[address], others].filter((group) => group.length > 0);
  const until = { signal, timeoutMs: limits.call };
  const [listed, ...statuses] = await Promise.all([
    feed.readFromNodes([address], (_, via) => client.read('etcdMembers', [address], via), until),
    ...groups.map((group) => feed.readFromNodes(group, (nodes, via) => client.read('etcdStatus', nodes, via), until)),
  ]);
  const values = new Map(statuses.flatMap((reading) => [...reading.values]));
  const nodes = selectNodes(withOnlyEtcdStatuses(cluster.getState(), values).nodes);
  feed.note('etcdStatus', values);
  const list = listed.values.get(address) ?? null;
  const base = { ...createEmptyObservation(now()), answers: values.has(address), status: values.get(address) ?? null };
  if (list === null) return base;
  const { members, leaderId, alarms } = summarizeEtcd(nodes, { status: 'ok', value: list, at: 0 });
  return { ...base, members, leaderId, alarms, listed: list.map(({ id }) => id) };
}

async function observeNodeObjects(options: ActionDependencies, signal: AbortSignal): Promise<StepObservation> {
  const result = await readNodeObjects(options, signal);
  const base = createEmptyObservation(options.now());
  if (!('nodes' in result)) return base;
  return {
    ...base,
    nodeNames: result.nodes.map(({ name }) => name),
    outOfService: result.nodes.filter(isOutOfService).map(({ name }) => name),
    cordoned: result.nodes.filter(({ cordoned }) => cordoned).map(({ name }) => name),
  };
}

/** Observes a step's target once, and passes the new data on to the live view. */
export async function observeActionTarget(
  options: ActionDependencies,
  request: ActionRequest,
  step: ActionStep,
  signal: AbortSignal,
): Promise<StepObservation> {
  if (isNodeObjectAction(request)) return observeNodeObjects(options, signal);
  // The command's address is preferred, because the listed one may be a virtual IP, which can move.
  const address = step.command?.node ?? step.address;
  if (address === null) return createEmptyObservation(options.now());
  const target = findServiceTarget(request, step);
  return target ? observeService(options, address, target.service, signal) : observeEtcd(options, address, signal);
}

interface StepWatchInput {
  readonly request: ActionRequest;
  readonly effect: Extract<ActionEffect, { readonly type: 'watch' }>;
  readonly before: StepObservation | null;
  readonly notify: (text: string) => void;
  readonly signal: AbortSignal;
}

/** The returned function gives the time in ms for which the service has been observed unchanged. */
function createUnchangedTimer(): (observation: StepObservation) => number {
  let last: { readonly text: string; readonly since: number } | null = null;
  return ({ service, etcdReadings, at }) => {
    const etcd = etcdReadings && describeEtcdActivity(etcdReadings).kind;
    const text = [service?.state, service?.health, service?.message, etcd].join('\n');
    if (last?.text !== text) last = { text, since: at };
    return at - last.since;
  };
}

interface StepOutcome {
  readonly isGoalReached: boolean;
  readonly text: string;
}

/** Polls until the request succeeds, can no longer succeed, or times out. */
async function pollStepOutcome(
  options: ActionDependencies,
  { request, effect, before, notify, signal }: StepWatchInput,
): Promise<StepOutcome> {
  const { limits, now } = options;
  const { step, lost, startedAt } = effect;
  const limit = limits.watch[request.kind];
  const watchStartedAt = now();
  const getUnchangedMs = createUnchangedTimer();
  const target = findServiceTarget(request, step);
  const logHint = target ? options.logHint?.(target.service, step.machine?.name ?? target.address) : undefined;
  for (;;) {
    const observation = await observeActionTarget(options, request, step, signal);
    const evidence = {
      now: observation,
      before,
      startedAt,
      isLost: lost !== null,
      heldMs: getUnchangedMs(observation),
      logHint,
    };
    const assessment = evaluateActionStep(request, step, evidence);
    const { is, text } = assessment;
    if (is !== 'not yet') return { isGoalReached: is === 'so', text };
    if (now() - watchStartedAt >= limit || signal.aborted) {
      const timeoutText = describeStepTimeout(request, assessment, limit, logHint);
      return {
        isGoalReached: false,
        text: lost === null ? timeoutText : `the response was lost (${lost}); ${timeoutText}`,
      };
    }
    notify(text);
    await abortableDelay(limits.observe, signal);
  }
}

/** A sleep of this computer uses up the time limit and makes readings old, so a failure after one is checked again. */
export async function awaitStepOutcome(options: ActionDependencies, input: StepWatchInput): Promise<StepOutcome> {
  for (;;) {
    const { result, hasSlept } = await detectSleep(() => pollStepOutcome(options, input));
    if (result.isGoalReached || !hasSlept || input.signal.aborted) return result;
  }
}
