import { forecastForQuestion } from '../../domain/actions/stop-offer.ts';
import type { ActionRequest, ActionStep } from '../../domain/actions/types.ts';
import { type Advise, asPlanned, lookWithTalosTui } from '../../domain/advice/steps.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import { describeInterruptions } from '../../domain/forecast/text.ts';
import { openActions } from '../../program/actions/actions.ts';
import { getActionPhase, waitForActionPhase } from '../../program/actions/wait-for-phase.ts';
import { findClusterId } from '../../program/run/unfinished-run.ts';
import { answerStopOffer, getOpenStopOffer } from '../../state/actions/stop-offer.ts';
import { describeUnfinishedRun } from '../../state/run/find-run.ts';
import { saveOwnCordons } from '../../state/run/own-cordons.ts';
import { exitCodes } from '../../text/errors.ts';
import type { ActionsSource } from '../../ui/core/data-sources.ts';
import { blockedPreview, buildActionPreview, type NodeChangeContext, nothingToDoPreview } from './preview.ts';

/** Explains that the node is already in the requested state (not an error, as in kubectl), or returns null. */
function describeAlreadyDone({ kind }: ActionRequest, { target, engine }: NodeChangeContext): string | null {
  const record = engine.store.getState().nodes.byId[target.address];
  const isCordoned = record && getLastValue(record.facts.kubernetes)?.cordoned;
  if (kind === 'cordon' && isCordoned === true) return `${target.name} is already cordoned`;
  return kind === 'uncordon' && isCordoned === false ? `${target.name} is not cordoned` : null;
}

/** Describes what is still in progress if the program exits now, and how to check on it. */
function exitNoticeLines(
  request: ActionRequest,
  { target, setup }: NodeChangeContext,
  phase: string | null,
): readonly string[] {
  if (phase !== 'working' && phase !== 'watching') return ['left: nothing was changed'];
  const { name } = target;
  const { formatStep } = setup.commandLines;
  switch (request.kind) {
    case 'service':
      return [
        `left: ${request.targets[0]?.service} may still restart; to see it, run: ${formatStep(lookWithTalosTui('services', name))}`,
      ];
    case 'drain':
      return [
        `left: ${name} is cordoned, and no more pods are evicted`,
        `to continue, run: ${formatStep({ action: 'drain', node: target })}; to undo it: ${formatStep(asPlanned('talos-tui', 'uncordon', name))}`,
      ];
    case 'cordon':
    case 'uncordon':
      return [
        `left: unknown whether the ${request.kind} was done; to see it, run: ${formatStep(lookWithTalosTui('nodes'))}`,
      ];
    default:
      return [`left: unknown whether it was done; to see it, run: ${formatStep(lookWithTalosTui('doctor'))}`];
  }
}

export const formatLogCommandHint = (service: string, node: string, advise: Advise): string =>
  `for its log, run: ${advise(lookWithTalosTui('logs', node, '-s', service))}`;

/** Records that the node's cordon now belongs to the user, not to an interrupted run. */
function forgetOwnCordon({ setup, target }: NodeChangeContext, clusterId: string | null): void {
  if (clusterId === null) return;
  try {
    saveOwnCordons(setup.stateFolder, clusterId, { [target.address]: false });
  } catch {
    // A failed save is ignored, because the next run reads the cordon state from the cluster.
  }
}

/** Warns of an unfinished run. That run may explain the node's state, or still be active in another talos-tui. */
function unfinishedRunWarnings({ engine, setup }: NodeChangeContext, clusterId: string | null): readonly string[] {
  const { clusterName, context } = engine.store.getState();
  const text = describeUnfinishedRun(setup.stateFolder, getLastValue(clusterName) ?? context, clusterId);
  return text === null ? [] : [text];
}

/** The last progress line is repeated if nothing has been printed for this long. */
const repeatProgressIntervalMs = 60_000;

/** Prints the step's progress and its result. Returns a function that stops the reporting. */
function reportProgress(actions: ActionsSource, { target: { name }, prompter }: NodeChangeContext): () => void {
  const progressLines = (): readonly string[] => {
    const text = actions.getState()?.progress[0]?.text ?? null;
    return text === null ? [] : [`${name}: ${text}`];
  };
  let lastPrinted = '';
  const printIfChanged = (): void => {
    const lines = progressLines();
    if (lines.join() === lastPrinted) return;
    lastPrinted = lines.join();
    void prompter.print(lines);
  };
  prompter.setStatusLines(progressLines);
  const timer = setInterval(() => {
    if (Date.now() - prompter.printedAt() >= repeatProgressIntervalMs) void prompter.print(progressLines());
  }, repeatProgressIntervalMs / 10);
  const unsubscribe = actions.subscribe(printIfChanged);
  return () => {
    clearInterval(timer);
    unsubscribe();
  };
}

/** Asks about each pod that a drain can stop instead of evicting it. Returns the reason if the drain is then refused. */
async function askStopOffers({ prompter, offer }: NodeChangeContext, actions: ActionsSource): Promise<string | null> {
  for (;;) {
    const state = await waitForActionPhase(actions, 'confirming', 'failed');
    const [step] = state.plan.steps;
    const open = getOpenStopOffer(state);
    if (!step || !open || !offer) return null;
    await prompter.print([open.text, ...describeInterruptions(forecastForQuestion(step), step.name)]);
    const refusal = answerStopOffer(actions, await offer(open.word, open.purpose));
    if (refusal !== null) return refusal;
  }
}

const describeUnaskedOffer = ({ stopOffer }: ActionStep): readonly string[] =>
  stopOffer ? [`to ${stopOffer.purpose}, run this in a terminal, without --yes`] : [];

/** Previews the checked step. Returns null once it is confirmed, or the exit code if it will not run. */
async function previewAndConfirm(
  job: NodeChangeContext,
  actions: ActionsSource,
  warnings: readonly string[],
): Promise<number | null> {
  const { setup, confirmPreview } = job;
  for (;;) {
    const refusal = await askStopOffers(job, actions);
    if (refusal !== null) return confirmPreview(blockedPreview(refusal));
    const actionState = await waitForActionPhase(actions, 'confirming', 'failed');
    const [step] = actionState.plan.steps;
    if (!step) throw new Error('a request has a step');
    const isRefused = getActionPhase(actionState) === 'failed' && step.blocked.length === 0;
    const preview = isRefused
      ? blockedPreview(actionState.progress[0]?.text ?? 'it cannot be done')
      : buildActionPreview(actionState.plan.request, step, setup.commandLines.formatPlanned, [
          ...describeUnaskedOffer(step),
          ...warnings,
        ]);
    const exitCode = await confirmPreview(preview);
    // `confirm` fails if the step's check expired while the user was answering, and the loop then checks again.
    if (exitCode !== null || actions.confirm(actionState.ticket, step.word)) return exitCode;
  }
}

/** Runs an action of the live view that has one step. Returns the exit code. */
export async function runNodeAction(job: NodeChangeContext, request: ActionRequest): Promise<number> {
  const { target, engine, setup, setExitNotice, confirmPreview } = job;
  const alreadyDoneText = describeAlreadyDone(request, job);
  if (alreadyDoneText !== null) return (await confirmPreview(nothingToDoPreview(alreadyDoneText))) ?? exitCodes.healthy;
  const actions = openActions(
    engine,
    setup,
    () => null,
    (service) => formatLogCommandHint(service, target.name, job.setup.commandLines.formatStep),
  );
  const refusal = actions.begin(request, job.isJustRead);
  if (refusal !== null) return (await confirmPreview(blockedPreview(refusal))) ?? exitCodes.notHealthy;
  setExitNotice(() => exitNoticeLines(request, job, getActionPhase(actions.getState())));
  const clusterId = await findClusterId(engine);
  const exitCode = await previewAndConfirm(job, actions, unfinishedRunWarnings(job, clusterId));
  if (exitCode !== null) return exitCode;
  const stopReporting = reportProgress(actions, job);
  const ended = await waitForActionPhase(actions, 'done', 'failed');
  stopReporting();
  if (getActionPhase(ended) !== 'done') return exitCodes.notHealthy;
  if (['cordon', 'drain', 'uncordon'].includes(request.kind)) forgetOwnCordon(job, clusterId);
  return exitCodes.healthy;
}
