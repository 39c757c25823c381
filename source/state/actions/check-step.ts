import {
  deathUnconfirmedMessage,
  findMachineNodeObjects,
  getMachineIdentifiers,
  stillReadyMessage,
} from '../../domain/actions/dead-machine.ts';
import {
  findCordonBlockers,
  findNodeDeletionBlockers,
  findUncordonBlockers,
} from '../../domain/actions/plan-node-object.ts';
import type { StepObservation } from '../../domain/actions/sight.ts';
import type { ActionPlan, ActionRequest, ActionStep } from '../../domain/actions/types.ts';
import { toCanonicalHost } from '../../domain/address.ts';
import { getLastValue } from '../../domain/loaded.ts';
import type { KubernetesReport } from '../../domain/preflight/survey.ts';
import type { RequestOptions } from '../../talosctl/reading.ts';
import { aimCommand } from '../find-machine.ts';
import { findStaleEtcdListBlocker, readLive } from '../preflight/read-live.ts';
import { updateSurvey, withClusterFact } from '../preflight/survey-store.ts';
import { selectMembers, selectNodes } from '../selectors.ts';
import { observeActionTarget } from './look.ts';
import { changesNodeObject, nodeObjects } from './node-objects.ts';
import type { ActionOptions } from './options.ts';

/** A freshly planned step, with the state of its target before the step runs. */
export interface CheckedStep {
  readonly step: ActionStep;
  /** This is null if the step is blocked, because there is then nothing to compare. */
  readonly before: StepObservation | null;
}

export interface StepCheck {
  readonly request: ActionRequest;
  /** The step as it was planned earlier. */
  readonly step: ActionStep;
  /** Plans the request again from the current data. */
  readonly replan: () => ActionPlan;
  readonly notify: (text: string) => void;
  readonly signal: AbortSignal;
}

function judgeNodes(request: ActionRequest, { word }: ActionStep, nodes: KubernetesReport['nodes']): readonly string[] {
  switch (request.kind) {
    case 'cordon':
      return findCordonBlockers(word, nodes);
    case 'drain':
      return nodes.some(({ name }) => name === word) ? [] : [`Kubernetes has no node ${word}`];
    case 'uncordon':
      return findUncordonBlockers(word, nodes);
    default:
      return findNodeDeletionBlockers(word, nodes);
  }
}

/** The returned function lists the Node objects, and also saves pods, budgets and storage for the plan. */
function readForPlan({ readKubernetes, surveyStore, now }: ActionOptions): ActionOptions['listNodes'] {
  return async (kubeconfig, limits) => {
    const value = await readKubernetes(kubeconfig, limits);
    updateSurvey(surveyStore, (survey) => withClusterFact(survey, 'kubernetes', { value }, now()));
    return value.nodes;
  };
}

/** The saved error makes the plan report that the replicas are unknown. */
function noteUnread({ surveyStore, now }: ActionOptions, message: string): void {
  const error = { kind: 'other', message, hint: null } as const;
  updateSurvey(surveyStore, (survey) => withClusterFact(survey, 'kubernetes', { problem: error }, now()));
}

/** Lets the plan list the replicas on a removed machine. A failure does not block, as the machine is gone anyway. */
async function readReplicas(options: ActionOptions, signal: AbortSignal): Promise<void> {
  const result = await nodeObjects(options, signal, readForPlan(options));
  if ('problem' in result && !signal.aborted) noteUnread(options, result.problem);
}

/** Reads the Node objects and returns the reasons why Kubernetes would refuse the change. */
async function checkNodeObjectChange(
  options: ActionOptions,
  request: ActionRequest,
  step: ActionStep,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const read = request.kind === 'drain' ? readForPlan(options) : options.listNodes;
  const result = await nodeObjects(options, signal, read);
  const { instead } = step;
  if (!('problem' in result)) {
    if (request.kind === 'delete node') await readReplicas(options, signal);
    return judgeNodes(request, step, result.nodes);
  }
  const elsewhere = `if kubectl reaches the cluster: ${instead}`;
  return [`its Node object cannot be read: ${result.problem}; ${elsewhere}`];
}

/** The machine may have a new address that the live view lacks, so the addresses listed by etcd are probed. */
async function findLiveMemberBlockers(
  { cluster, feed, client, limits }: ActionOptions,
  memberId: string,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const member = (getLastValue(cluster.getState().etcdMembers) ?? []).find(({ id }) => id === memberId);
  if (!member) return [];
  const hosts = [...new Set([...member.hosts, ...member.clientHosts].map(toCanonicalHost))];
  const until = { signal, timeoutMs: limits.call };
  const answers = await Promise.all(
    hosts.map(async (host) => {
      const read = (nodes: readonly string[], via: RequestOptions) => client.readFact('etcdStatus', nodes, via);
      const { values } = await feed.readFromNodes([host], read, until);
      return values.get(host)?.memberId === memberId ? [host] : [];
    }),
  );
  const name = member.hostname || memberId;
  return answers.flat().map((host) => `${name} responds at ${host}, so it is alive; reset its node instead`);
}

type Findings = Pick<ActionStep, 'blocked' | 'warnings'>;

const blocking = (blocked: readonly string[]): Findings => ({ blocked, warnings: [] });

/** Checks whether Kubernetes still sees the member's machine as ready, unless the machine responds itself. */
async function findingsOfKubernetes(options: ActionOptions, memberId: string, signal: AbortSignal): Promise<Findings> {
  const state = options.cluster.getState();
  const member = selectMembers(state).find(({ id }) => id === memberId);
  const node = member?.address ? state.nodes.byId[member.address] : undefined;
  if (!member || node?.contact.state === 'answering') return blocking([]);
  const result = await nodeObjects(options, signal);
  if ('problem' in result) {
    noteUnread(options, result.problem);
    return { blocked: [], warnings: [deathUnconfirmedMessage(member.name, result.problem)] };
  }
  await readReplicas(options, signal);
  const own = findMachineNodeObjects(
    getMachineIdentifiers(node ?? null, member),
    result.nodes,
    selectNodes(state.nodes),
  );
  return blocking(own.some(({ ready }) => ready) ? [stillReadyMessage(member.name)] : []);
}

async function runLiveChecks(options: ActionOptions, { request, step, signal, notify }: StepCheck): Promise<Findings> {
  notify('reading all nodes again');
  const unread = await readLive(options, signal);
  if (unread !== null) return blocking([unread]);
  // Without quorum, no member lists the others.
  if (['service', 'wipe etcd', 'restore etcd'].includes(request.kind)) return blocking([]);
  // The etcd checks are skipped for actions that only change a Node object.
  if (!changesNodeObject(request)) {
    const unlisted = [findStaleEtcdListBlocker(options)].filter((reason) => reason !== null);
    if (request.kind !== 'remove member') return blocking(unlisted);
    notify('checking the member and its Node object');
    const [alive, { blocked, warnings }] = await Promise.all([
      findLiveMemberBlockers(options, request.memberId, signal),
      findingsOfKubernetes(options, request.memberId, signal),
    ]);
    return { blocked: [...unlisted, ...alive, ...blocked], warnings };
  }
  notify('reading the Node objects');
  return blocking(await checkNodeObjectChange(options, request, step, signal));
}

/** Plans the step again, using only values that were read after this call started. */
export async function checkStep(options: ActionOptions, check: StepCheck): Promise<CheckedStep> {
  const { request, step, replan: planAnew, signal } = check;
  const result = await runLiveChecks(options, check);
  const planned = planAnew().steps.find(({ key }) => key === step.key);
  if (!planned) {
    const blocked = ['no longer needed, because its target is gone'];
    return { step: { ...step, blocked }, before: null };
  }
  const blocked = [...new Set([...planned.blocked, ...result.blocked])];
  if (blocked.length > 0) return { step: { ...planned, blocked }, before: null };
  const warnings = [...result.warnings, ...planned.warnings];
  const checked = await withMachine(options, { ...planned, warnings }, step, signal);
  if (checked.blocked.length > 0) return { step: checked, before: null };
  return { step: checked, before: await observeActionTarget(options, request, checked, signal) };
}

/** Adds the ID of the responding machine to the step, or blocks the step if it is not the chosen machine. */
async function withMachine(
  options: ActionOptions,
  planned: ActionStep,
  before: ActionStep,
  signal: AbortSignal,
): Promise<ActionStep> {
  const { command, machine } = planned;
  if (command === null || machine === null) return planned;
  // The earlier identity is preferred, because the live view may now show another machine at this address.
  const isItsOwn = before.address === command.node && planned.address === command.node;
  const isSameNode = isItsOwn || before.command?.node === command.node;
  const meant = isSameNode && before.machine?.identity ? before.machine : machine;
  const aim = await aimCommand(options, command, meant, signal);
  if ('problem' in aim) return { ...planned, machine: meant, blocked: [aim.problem] };
  return { ...planned, command: aim.command, machine: { ...machine, identity: aim.identity } };
}
