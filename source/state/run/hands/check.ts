import { getLastValue } from '../../../domain/loaded.ts';
import type { PlannedCommand } from '../../../domain/preflight/plan.ts';
import { getNodeSurvey, type PlanSurvey } from '../../../domain/preflight/survey.ts';
import { isMemberListRequired } from '../../../domain/run/etcd.ts';
import { infoByAction } from '../../../domain/run/kinds.ts';
import { withCurrentAddress, withCurrentAddresses } from '../../../domain/run/plan-run.ts';
import { recheckStep } from '../../../domain/run/recheck.ts';
import type { RunAction, RunPlanNode, RunState } from '../../../domain/run/types.ts';
import { aimCommand, findMachine } from '../../find-machine.ts';
import { within } from '../../pause.ts';
import { findStaleEtcdListBlocker, readLive } from '../../preflight/read-live.ts';
import { updateSurvey, withFact } from '../../preflight/survey-store.ts';
import { selectNodes } from '../../selectors.ts';
import type { CheckResult, HandlerOptions, StatusReporter } from '../hands.ts';
import { pullImages } from './prepare.ts';
import { awaitKubernetes, hasClusterFacts, inputNow, readSurvey, refreshSurvey } from './read.ts';

const bootIdMs = 30_000;

export const blockedBy = (reason: string): CheckResult => ({ blocked: [reason], found: null, checks: [] });

/** The image is missing if its pull did not succeed, or if Talos has since removed it as unused. */
function isImageWanted({ surveyStore }: HandlerOptions, { address, image }: RunPlanNode): boolean {
  const survey = surveyStore.getState();
  const entry = survey.pulls[address];
  if (entry?.image === image && entry.pull.state !== 'pulled') return true;
  const images = getLastValue(getNodeSurvey(survey, address).systemImages);
  return images !== null && image !== null && !images.includes(image);
}

async function readBootId(
  { feed, client }: HandlerOptions,
  { address }: RunPlanNode,
  signal: AbortSignal,
): Promise<{ readonly id: string } | { readonly problem: string }> {
  const result = await within(bootIdMs, signal, () => feed.ask(address, client.readBootId));
  const id = result?.values.get(address);
  if (id !== undefined) return { id };
  return { problem: result?.errors.get(address)?.message ?? 'no response' };
}

/** An upgrade changes the default boot entry without a reboot, which the survey would not notice. */
async function readDefaultVersion(
  { feed, client, surveyStore, now }: HandlerOptions,
  { address }: RunPlanNode,
  signal: AbortSignal,
): Promise<void> {
  const result = await within(bootIdMs, signal, () =>
    feed.ask(address, (node, via) => client.readSurvey('defaultVersion', [node], via)),
  );
  if (signal.aborted) return;
  const results = new Map([[address, { value: result?.values.get(address) ?? null }]]);
  updateSurvey(surveyStore, (survey) => withFact(survey, 'defaultVersion', results, now()));
}

/** Reads have no side effects, so a timeout pauses the run only if it repeats. */
const maxReadAttempts = 3;

/** Reads the data needed to check a step. Returns an error message, or null on success. */
async function readFor(
  options: HandlerOptions,
  node: RunPlanNode,
  action: RunAction,
  report: StatusReporter,
  signal: AbortSignal,
): Promise<string | null> {
  report('reading all nodes again');
  let unread = await readLive(options, signal);
  for (let attempt = 1; unread !== null && attempt < maxReadAttempts && !signal.aborted; attempt++) {
    report(`${unread}; trying again`);
    unread = await readLive(options, signal);
  }
  if (unread !== null) return unread;
  if (action !== 'upgrade') {
    // Pods are listed only if the node goes down, because listing them is slow in a large cluster.
    const ofPods = infoByAction[action].takesDown ? (['kubernetes'] as const) : [];
    await refreshSurvey(options, [...ofPods, ...(node.role === 'worker' ? [] : (['apiServers'] as const))], signal);
  }
  if (action === 'rollback') {
    // The configuration is needed to check that the previous Talos version supports all of it.
    const isRead = (survey: PlanSurvey): boolean =>
      getNodeSurvey(survey, node.address).configuration.status !== 'loading';
    return awaitKubernetes(options, signal, (survey) => hasClusterFacts(survey) && isRead(survey));
  }
  // Repairing an unhealthy node should not wait for the upgrade preflight, which may take a minute.
  if (action !== 'upgrade') return awaitKubernetes(options, signal);
  report('refreshing the data for the plan');
  const unsurveyed = await readSurvey(options, signal);
  if (unsurveyed !== null) return unsurveyed;
  if (isImageWanted(options, node) && !options.cluster.getState().readOnly) {
    report(`pulling the image on ${node.name}`);
    // Pull errors are ignored here, because the image check reports them.
    await pullImages(options, [node], { isAgain: true, notify: () => {}, signal });
  }
  return null;
}

export async function check(
  options: HandlerOptions,
  given: RunState,
  planned: RunPlanNode,
  action: RunAction,
  report: StatusReporter,
  signal: AbortSignal,
): Promise<CheckResult> {
  const unread = await readFor(options, planned, action, report, signal);
  if (unread !== null) return blockedBy(unread);
  // The fresh data may show that the node's address was a virtual IP, or that it has a new address.
  const known = selectNodes(options.cluster.getState().nodes);
  const [state, node] = [withCurrentAddresses(given, known), withCurrentAddress(planned, known)];
  const [boot] = await Promise.all([
    readBootId(options, node, signal),
    infoByAction[action].takesDown ? readDefaultVersion(options, node, signal) : null,
  ]);
  const input = inputNow(options, state.plan.choices);
  const unlisted = findStaleEtcdListBlocker(options);
  const rechecked = recheckStep(state, action, input, 'id' in boot ? boot.id : null);
  const isBlocking = unlisted !== null && isMemberListRequired(state, node, input.etcd);
  const blocked = isBlocking ? [...rechecked.blocked, unlisted] : rechecked.blocked;
  const warnings = [
    ...(unlisted !== null && !isBlocking ? [unlisted] : []),
    ...('id' in boot ? [] : [`the boot id of ${node.name} cannot be read: ${boot.problem}`]),
  ];
  const { found } = rechecked;
  const result = found && { ...found, warnings: [...found.warnings, ...warnings] };
  return { ...rechecked, blocked, found: result };
}

/** Returns the result with a command that can reach only this machine. */
export async function aimed(
  options: HandlerOptions,
  node: RunPlanNode,
  result: CheckResult,
  signal: AbortSignal,
): Promise<CheckResult> {
  const { found, blocked } = result;
  if (found === null || blocked.length > 0) return result;
  const aim = await aimCommand(options, found.command, node, signal);
  if ('problem' in aim) return { ...result, blocked: [aim.problem] };
  // The plan may name the node by an address that the node does not keep.
  const isAimed = found.command.node === node.address;
  return { ...result, found: { ...found, command: aim.command, ...(isAimed && { isAimed }) } };
}

export async function findMachineMismatch(
  options: HandlerOptions,
  node: RunPlanNode,
  command: PlannedCommand,
  signal: AbortSignal,
): Promise<string | null> {
  const found = await findMachine(options, command, node, signal);
  return 'problem' in found ? found.problem : null;
}
