import type { StepObservation } from '../../domain/actions/observation.ts';
import type {
  ActionCommandOutcome,
  ActionEffect,
  ActionEvent,
  ActionPlan,
  ActionRequest,
  ActionStep,
} from '../../domain/actions/types.ts';
import type { ChangePermit } from '../../domain/cluster/history/change-permit.ts';
import type { GateTurn } from '../change-gate.ts';
import { verifyMachineIdentity } from '../find-machine.ts';
import type { StepCheckInput } from './check-step.ts';
import { checkActionStep, checkStepAndLease, findRunInTheWay, isCordonChange, toGatedAction } from './check-step.ts';
import {
  cleanUpNode,
  cordonAndDrainNode,
  deleteNodeObject,
  setNodeObjectCordon,
  setServiceTaint,
} from './node-objects.ts';
import { awaitStepOutcome } from './observe-target.ts';
import type { ActionDependencies } from './options.ts';

/** Runs a step's command exactly as it was shown to the user, and waits for it to finish. */
async function runActionStep(
  options: ActionDependencies,
  request: ActionRequest,
  { command, about, word }: ActionStep,
  { permit, report }: { permit: ChangePermit; report: (text: string) => void },
  signal: AbortSignal,
): Promise<ActionCommandOutcome> {
  const { client, limits } = options;
  if (request.kind === 'delete node') return deleteNodeObject(options, { name: request.name, permit }, signal);
  if (request.kind === 'out of service' || request.kind === 'in service')
    return setServiceTaint(options, { name: word, permit }, request.kind === 'out of service', signal);
  if (request.kind === 'drain')
    return cordonAndDrainNode(options, { ...request, name: word, address: about, permit }, report, signal);
  if (request.kind === 'clean up') return cleanUpNode(options, { name: request.name, address: about, permit }, signal);
  if (command === null) return { kind: 'refused', text: 'no command fits this node' };
  const via = { endpoint: command.endpoint, timeoutMs: limits.command[request.kind], signal, permit };
  const end = await client.act(command.node, command.command, via);
  if (end.kind === 'taken') return end;
  const { kind, message, hint } = end.failure;
  const hinted = hint === null ? message : `${message}; ${hint}`;
  const text = kind === 'permission' ? `Talos does not allow it: ${message}` : hinted;
  return end.kind === 'lost' ? { kind: 'lost', text } : { kind: 'refused', text, refusal: kind };
}

export interface ActionEffects {
  readonly begin: (effect: ActionEffect, plan: ActionPlan) => void;
  /** Aborts a check whose result is no longer needed. `ticket` identifies the check that is still needed. */
  readonly abortStale: (ticket: number) => void;
}

export interface ActionEffectsOptions {
  readonly options: ActionDependencies;
  /** The cluster was read for this request. Only the first check may rely on that. */
  readonly isJustRead: boolean;
  readonly replan: () => ActionPlan;
  readonly dispatch: (event: ActionEvent) => void;
  readonly signal: AbortSignal;
}

type EffectOfType<Type extends ActionEffect['type']> = Extract<ActionEffect, { readonly type: Type }>;

/** The cluster may have changed while the user was reading, and a virtual IP may have moved. */
async function recheckStep(options: ActionDependencies, check: StepCheckInput): Promise<string | null> {
  const { blocked } = (await checkActionStep(options, check)).step;
  if (blocked.length > 0) return blocked.join('; ');
  const { command, machine } = check.step;
  const found = command && machine && (await verifyMachineIdentity(options, command, machine, check.signal));
  return found && 'problem' in found ? found.problem : null;
}

const getErrorMessage = (error: unknown): string => (error instanceof Error ? error.message : String(error));

export function createActionEffects(input: ActionEffectsOptions): ActionEffects {
  const { options, replan, dispatch, signal: ended } = input;
  let checking: { readonly ticket: number; readonly abort: () => void } | null = null;
  /** The state of the current step's target at the time of the check. */
  let before: StepObservation | null = null;
  /** Lasts from the confirmation until the result has been seen. */
  let turn: GateTurn | null = null;

  const createReporter =
    (ticket: number) =>
    (text: string): void =>
      dispatch({ type: 'told', ticket, text });

  async function check({ ticket, index }: EffectOfType<'check'>, { request, steps }: ActionPlan): Promise<void> {
    const step = steps[index];
    if (!step) return;
    const isJustRead = input.isJustRead && checking === null;
    const abort = new AbortController();
    checking = { ticket, abort: () => abort.abort() };
    const signal = AbortSignal.any([abort.signal, ended]);
    try {
      const result = await checkStepAndLease(options, {
        request,
        step,
        isJustRead,
        replan,
        notify: createReporter(ticket),
        signal,
      });
      if (signal.aborted) return;
      before = result.before;
      dispatch({ type: 'checked', ticket, step: result.step });
    } catch (error) {
      // An internal error must block the step.
      dispatch({ type: 'checked', ticket, step: { ...step, blocked: [getErrorMessage(error)] } });
    }
  }

  async function run({ ticket, step }: EffectOfType<'start'>, { request }: ActionPlan): Promise<ActionCommandOutcome> {
    if (options.cluster.getState().readOnly) return { kind: 'refused', text: 'this session is read-only' };
    const working = findRunInTheWay(options, request);
    if (working !== null) return { kind: 'refused', text: working };
    if (isCordonChange(request))
      return setNodeObjectCordon(options, { name: step.word, address: step.about }, request.kind === 'cordon', ended);
    const entered = await options.changeGate.enter(toGatedAction(request, step), ended);
    if ('problem' in entered) return { kind: 'refused', text: entered.problem };
    turn = entered;
    const clearance = await turn.clear(() =>
      recheckStep(options, { request, step, replan, notify() {}, signal: ended }),
    );
    if ('problem' in clearance) return { kind: 'refused', text: clearance.problem };
    return runActionStep(options, request, step, { ...clearance, report: createReporter(ticket) }, ended);
  }

  async function start(effect: EffectOfType<'start'>, plan: ActionPlan): Promise<void> {
    const toFailure = (error: unknown) => ({ kind: 'lost' as const, text: getErrorMessage(error) });
    const end = await run(effect, plan).catch(toFailure);
    if (end.kind === 'refused') await turn?.leave();
    dispatch({ type: 'ended', ticket: effect.ticket, end });
  }

  async function watch(effect: EffectOfType<'watch'>, { request }: ActionPlan): Promise<void> {
    const { ticket } = effect;
    const watching = { request, effect, before, notify: createReporter(ticket), signal: ended };
    const toFailure = (error: unknown) => ({ isGoalReached: false, text: getErrorMessage(error) });
    const outcome = await awaitStepOutcome(options, watching).catch(toFailure);
    await turn?.leave();
    dispatch({ type: 'watched', ticket, ...outcome });
  }

  return {
    begin(effect, plan) {
      switch (effect.type) {
        case 'check':
          return void check(effect, plan);
        case 'start':
          return void start(effect, plan);
        case 'watch':
          return void watch(effect, plan);
      }
    },
    abortStale(ticket) {
      if (checking !== null && checking.ticket !== ticket) checking.abort();
    },
  };
}
