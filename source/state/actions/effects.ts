import type { StepObservation } from '../../domain/actions/observation.ts';
import type {
  ActionCommandOutcome,
  ActionEffect,
  ActionEvent,
  ActionPlan,
  ActionRequest,
  ActionStep,
} from '../../domain/actions/types.ts';
import { verifyMachineIdentity } from '../find-machine.ts';
import { checkActionStep } from './check-step.ts';
import { cordonAndDrainNode, deleteNodeObject, setNodeObjectCordon } from './node-objects.ts';
import { awaitStepOutcome } from './observe-target.ts';
import type { ActionDependencies } from './options.ts';

/** Runs a step's command exactly as it was shown to the user, and waits for it to finish. */
async function runActionStep(
  options: ActionDependencies,
  request: ActionRequest,
  { command, about, word }: ActionStep,
  report: (text: string) => void,
  signal: AbortSignal,
): Promise<ActionCommandOutcome> {
  const { client, cluster, limits } = options;
  if (cluster.getState().readOnly) return { kind: 'refused', text: 'this session is read-only' };
  if (request.kind === 'delete node') return deleteNodeObject(options, request.name, signal);
  const object = { name: word, address: about };
  if (request.kind === 'drain') return cordonAndDrainNode(options, object, report, signal);
  if (request.kind === 'cordon' || request.kind === 'uncordon')
    return setNodeObjectCordon(options, object, request.kind === 'cordon', signal);
  if (command === null) return { kind: 'refused', text: 'no command fits this node' };
  const via = { endpoint: command.endpoint, timeoutMs: limits.command[request.kind], signal };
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
  readonly replan: () => ActionPlan;
  readonly dispatch: (event: ActionEvent) => void;
  readonly signal: AbortSignal;
}

type EffectOfType<Type extends ActionEffect['type']> = Extract<ActionEffect, { readonly type: Type }>;

/**
 * These actions are meant for a dead node or a lost etcd and would harm a working one, so their checks are
 * repeated after the user confirms.
 */
const recheckedActionKinds: readonly ActionRequest['kind'][] = [
  'remove member',
  'delete node',
  'wipe etcd',
  'restore etcd',
];

const getErrorMessage = (error: unknown): string => (error instanceof Error ? error.message : String(error));

export function createActionEffects(input: ActionEffectsOptions): ActionEffects {
  const { options, replan, dispatch, signal: ended } = input;
  let checking: { readonly ticket: number; readonly abort: () => void } | null = null;
  /** The state of the current step's target at the time of the check. */
  let before: StepObservation | null = null;

  const createReporter =
    (ticket: number) =>
    (text: string): void =>
      dispatch({ type: 'told', ticket, text });

  async function check({ ticket, index }: EffectOfType<'check'>, { request, steps }: ActionPlan): Promise<void> {
    const step = steps[index];
    if (!step) return;
    const abort = new AbortController();
    checking = { ticket, abort: () => abort.abort() };
    const signal = AbortSignal.any([abort.signal, ended]);
    try {
      const result = await checkActionStep(options, { request, step, replan, notify: createReporter(ticket), signal });
      if (signal.aborted) return;
      before = result.before;
      dispatch({ type: 'checked', ticket, step: result.step });
    } catch (error) {
      // An internal error must block the step.
      dispatch({ type: 'checked', ticket, step: { ...step, blocked: [getErrorMessage(error)] } });
    }
  }

  /** A node that was down when the user was asked to confirm may be back by now. */
  async function recheckBlockers(
    { ticket, step }: EffectOfType<'start'>,
    { request }: ActionPlan,
  ): Promise<readonly string[]> {
    if (!recheckedActionKinds.includes(request.kind)) return [];
    const again = { request, step, replan, notify: createReporter(ticket), signal: ended };
    return (await checkActionStep(options, again)).step.blocked;
  }

  /** A virtual IP may have moved since the check. */
  async function findMachineMismatch({ command, machine }: ActionStep): Promise<string | null> {
    if (command === null || machine === null) return null;
    const result = await verifyMachineIdentity(options, command, machine, ended);
    return 'problem' in result ? result.problem : null;
  }

  async function run(effect: EffectOfType<'start'>, plan: ActionPlan): Promise<ActionCommandOutcome> {
    // Nothing has run yet, so an internal error here must block the step.
    const blocked = await recheckBlockers(effect, plan).catch((error: unknown) => [getErrorMessage(error)]);
    if (blocked.length > 0) return { kind: 'refused', text: blocked.join('; ') };
    const other = await findMachineMismatch(effect.step).catch(getErrorMessage);
    if (other !== null) return { kind: 'refused', text: other };
    return runActionStep(options, plan.request, effect.step, createReporter(effect.ticket), ended);
  }

  async function start(effect: EffectOfType<'start'>, plan: ActionPlan): Promise<void> {
    const toFailure = (error: unknown) => ({ kind: 'lost' as const, text: getErrorMessage(error) });
    dispatch({ type: 'ended', ticket: effect.ticket, end: await run(effect, plan).catch(toFailure) });
  }

  async function watch(effect: EffectOfType<'watch'>, { request }: ActionPlan): Promise<void> {
    const { ticket } = effect;
    const watching = { request, effect, before, notify: createReporter(ticket), signal: ended };
    const toFailure = (error: unknown) => ({ isGoalReached: false, text: getErrorMessage(error) });
    dispatch({ type: 'watched', ticket, ...(await awaitStepOutcome(options, watching).catch(toFailure)) });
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
