import type { StepObservation } from '../../domain/actions/sight.ts';
import type {
  ActionCommandOutcome,
  ActionEffect,
  ActionEvent,
  ActionPlan,
  ActionRequest,
  ActionStep,
} from '../../domain/actions/types.ts';
import { findMachine } from '../find-machine.ts';
import { checkStep } from './check-step.ts';
import { watchStep } from './look.ts';
import { cordonObject, deleteObject, drainNode } from './node-objects.ts';
import type { ActionOptions } from './options.ts';

/** Runs a step's command exactly as it was shown to the user, and waits for it to finish. */
async function runStep(
  options: ActionOptions,
  request: ActionRequest,
  { command, about, word }: ActionStep,
  tell: (text: string) => void,
  signal: AbortSignal,
): Promise<ActionCommandOutcome> {
  const { client, cluster, limits } = options;
  if (cluster.getState().readOnly) return { kind: 'refused', words: 'this session is read-only' };
  if (request.kind === 'delete node') return deleteObject(options, request.name, signal);
  const object = { name: word, address: about };
  if (request.kind === 'drain') return drainNode(options, object, tell, signal);
  if (request.kind === 'cordon' || request.kind === 'uncordon')
    return cordonObject(options, object, request.kind === 'cordon', signal);
  if (command === null) return { kind: 'refused', words: 'no command fits this node' };
  const via = { endpoint: command.endpoint, timeoutMs: limits.command[request.kind], signal };
  const end = await client.act(command.node, command.command, via);
  if (end.kind === 'taken') return end;
  const { kind, message, hint } = end.failure;
  const hinted = hint === null ? message : `${message}; ${hint}`;
  const text = kind === 'permission' ? `Talos does not allow it: ${message}` : hinted;
  return end.kind === 'lost' ? { kind: 'lost', words: text } : { kind: 'refused', words: text, refusal: kind };
}

/** Runs the effects of one request. */
export interface ActionEffects {
  readonly begin: (effect: ActionEffect, plan: ActionPlan) => void;
  /** Aborts a check whose result is no longer needed. `ticket` identifies the check that is still needed. */
  readonly abortStale: (ticket: number) => void;
}

export interface ActionEffectsOptions {
  readonly options: ActionOptions;
  /** Plans the request again from the current data. */
  readonly replan: () => ActionPlan;
  /** Receives the result of an effect. */
  readonly answer: (event: ActionEvent) => void;
  /** This signal aborts all effects. */
  readonly signal: AbortSignal;
}

type EffectOfType<Type extends ActionEffect['type']> = Extract<ActionEffect, { readonly type: Type }>;

/**
 * These actions are for a dead node or a lost etcd and would harm a live one, so they are checked again after the
 * confirmation.
 */
const ofTheDead: readonly ActionRequest['kind'][] = ['remove member', 'delete node', 'wipe etcd', 'restore etcd'];

const getErrorMessage = (error: unknown): string => (error instanceof Error ? error.message : String(error));

export function createActionEffects(given: ActionEffectsOptions): ActionEffects {
  const { options, replan: planAnew, answer, signal: ended } = given;
  let checking: { readonly ticket: number; readonly abort: () => void } | null = null;
  /** The state of the current step's target at the time of the check. */
  let before: StepObservation | null = null;

  const createReporter =
    (ticket: number) =>
    (text: string): void =>
      answer({ type: 'told', ticket, words: text });

  async function check({ ticket, index }: EffectOfType<'check'>, { request, steps }: ActionPlan): Promise<void> {
    const step = steps[index];
    if (!step) return;
    const abort = new AbortController();
    checking = { ticket, abort: () => abort.abort() };
    const signal = AbortSignal.any([abort.signal, ended]);
    try {
      const result = await checkStep(options, {
        request,
        step,
        replan: planAnew,
        notify: createReporter(ticket),
        signal,
      });
      if (signal.aborted) return;
      before = result.before;
      answer({ type: 'checked', ticket, step: result.step });
    } catch (error) {
      // An internal error must block the step.
      answer({ type: 'checked', ticket, step: { ...step, blocked: [getErrorMessage(error)] } });
    }
  }

  /** A node that was down when the user was asked to confirm may be back by now. */
  async function recheckBlockers(
    { ticket, step }: EffectOfType<'start'>,
    { request }: ActionPlan,
  ): Promise<readonly string[]> {
    if (!ofTheDead.includes(request.kind)) return [];
    const again = { request, step, replan: planAnew, notify: createReporter(ticket), signal: ended };
    return (await checkStep(options, again)).step.blocked;
  }

  /** A virtual IP may have moved since the check. */
  async function findMachineMismatch({ command, machine }: ActionStep): Promise<string | null> {
    if (command === null || machine === null) return null;
    const result = await findMachine(options, command, machine, ended);
    return 'problem' in result ? result.problem : null;
  }

  async function run(effect: EffectOfType<'start'>, plan: ActionPlan): Promise<ActionCommandOutcome> {
    // Nothing has run yet, so an internal error here must block the step.
    const blocked = await recheckBlockers(effect, plan).catch((error: unknown) => [getErrorMessage(error)]);
    if (blocked.length > 0) return { kind: 'refused', words: blocked.join('; ') };
    const other = await findMachineMismatch(effect.step).catch(getErrorMessage);
    if (other !== null) return { kind: 'refused', words: other };
    return runStep(options, plan.request, effect.step, createReporter(effect.ticket), ended);
  }

  async function start(effect: EffectOfType<'start'>, plan: ActionPlan): Promise<void> {
    const fault = (error: unknown) => ({ kind: 'lost' as const, words: getErrorMessage(error) });
    answer({ type: 'ended', ticket: effect.ticket, end: await run(effect, plan).catch(fault) });
  }

  async function watch(effect: EffectOfType<'watch'>, { request }: ActionPlan): Promise<void> {
    const { ticket } = effect;
    const watching = { request, effect, before, notify: createReporter(ticket), signal: ended };
    const fault = (error: unknown) => ({ isGoalReached: false, words: getErrorMessage(error) });
    answer({ type: 'watched', ticket, ...(await watchStep(options, watching).catch(fault)) });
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
