import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { listAvailableChoices } from '../../../../source/domain/run/choices/choices.ts';
import { advanceRun, initRunState } from '../../../../source/domain/run/machine/state-machine.ts';
import { isBackAtVerifiedNode } from '../../../../source/domain/run/machine/transitions.ts';
import type {
  NodeObservation,
  RunEvent,
  RunPlan,
  RunState,
  RunTransition,
  StateBeforeStep,
} from '../../../../source/domain/run/types.ts';
import { planGoBack } from '../../../../source/domain/run/undo/go-back.ts';
import { isMovingBack, listEmptied } from '../../../../source/domain/run/undo/undo-state.ts';
import { cases, randomFor } from '../../../helpers/property-seed.ts';
import { replayRun } from '../../../helpers/replay-run.ts';
import { type Draw, draws, eventOf } from '../random-events.ts';
import { newVersion, nodesOfLab, runPlan } from '../run-lab.ts';

/** expect() is too slow for millions of claims. */
function hold(claim: boolean, rule: string): void {
  if (!claim) throw new Error(rule);
}

/** What an onlooker who knows nothing of the machine has noted down. */
interface Onlooker {
  /** Steps of which nobody has told the end, by ticket, with their address. */
  readonly running: Map<number, string>;
  /** By the place of the step in the plan. */
  readonly started: Map<number, number>;
  readonly confirmed: Map<number, number>;
  /** The last word of the checks; null when something has disturbed since, or none was made. */
  lastCheck: Extract<RunEvent, { readonly type: 'checked' }> | null;
}

interface Move {
  readonly previous: RunState;
  readonly event: RunEvent;
  readonly now: RunTransition;
  readonly observation: Onlooker;
}

const nodeAt = ({ plan, at }: RunState) => plan.nodes[at];
const count = <Key>(counts: Map<Key, number>, key: Key) => counts.get(key) ?? 0;
const starts = ({ effects }: RunTransition) => effects.flatMap((effect) => (effect.type === 'start' ? [effect] : []));

function note({ previous, event, now, observation }: Move): void {
  if (event.type === 'disturbed' || event.type === 'paused') observation.lastCheck = null;
  if (event.type === 'checked' && previous.phase === 'checking' && event.ticket === previous.ticket) {
    if (event.address === nodeAt(previous)?.address) observation.lastCheck = event;
  }
  const isOfStep = 'ticket' in event && 'address' in event && observation.running.get(event.ticket) === event.address;
  const wasToldRunning = previous.step?.isStarted === true;
  if (isOfStep && (event.type === 'step ended' || (event.type === 'not started' && !wasToldRunning))) {
    observation.running.delete(event.ticket);
  }
  now.state.nodes.forEach((node, index) => {
    const address = now.state.plan.nodes[index]?.address;
    if (!node.isTalosctlLeft || previous.nodes[index]?.isTalosctlLeft) return;
    for (const [ticket, where] of observation.running) if (where === address) observation.running.delete(ticket);
  });
}

/** Never a start without its own confirmation and a check that nothing has blocked, and never two at once. */
function holdStarts({ previous, event, now, observation }: Move): void {
  for (const start of starts(now)) {
    const node = nodeAt(previous);
    const word = node?.role === 'worker' ? 'y' : node?.name;
    hold(previous.phase === 'confirming' && event.type === 'confirmed', 'only a confirmation starts');
    if (event.type !== 'confirmed') return;
    hold(event.typed === word && event.ticket === previous.ticket, 'confirmed to the letter, this question');
    hold(start.address === event.address && start.address === node?.address, 'of this node');
    hold(observation.lastCheck?.address === start.address, 'checked before');
    hold(observation.lastCheck?.blocked.length === 0, 'nothing blocked');
    holdCommand(now.state, observation);
    hold(observation.running.size === 0, 'nothing else runs');
    hold(previous.nodes[previous.at]?.state !== 'done' || start.action === 'rollback', 'no node twice');
    observation.running.set(start.ticket, start.address);
    observation.started.set(previous.at, count(observation.started, previous.at) + 1);
    observation.confirmed.set(previous.at, count(observation.confirmed, previous.at) + 1);
    hold(starts(now).length === 1, 'one start at a time');
  }
}

/** What is started is what was shown: the command of the last check. */
function holdCommand({ step }: RunState, { lastCheck }: Onlooker): void {
  const shown = lastCheck?.found?.command;
  hold(shown !== undefined && shown.node === lastCheck?.address, 'a command for this node');
  hold(JSON.stringify(step?.command) === JSON.stringify(shown), 'the command that was shown');
}

/** A snapshot is never lost, and what is asked is what the last check has found. */
function holdFound({ previous, now, observation }: Move): void {
  const { snapshot, phase, pendingConfirmation } = now.state;
  hold(snapshot !== null || previous.snapshot === null, 'the snapshot stays');
  hold((phase === 'confirming') === (pendingConfirmation !== null), 'asked while it waits for the word');
  if (pendingConfirmation === null) return;
  const shown = observation.lastCheck?.found?.command;
  hold(JSON.stringify(pendingConfirmation.command) === JSON.stringify(shown), 'asked with the command of the check');
}

function holdNodes({ previous, event, now, observation }: Move): void {
  const { state } = now;
  const working = state.nodes.flatMap((node, index) => (node.state === 'working' ? [index] : []));
  hold(working.length <= 1 && working.every((index) => index === state.at), 'one node in progress');
  state.nodes.forEach((node, index) => {
    hold(node.starts <= node.confirmations, 'no start without its confirmation');
    hold(node.starts <= count(observation.started, index), 'no start that nobody made');
    hold(node.confirmations === count(observation.confirmed, index), 'no confirmation that nobody gave');
    const old = previous.nodes[index];
    // A verified node stays done until its rollback starts, and is done again if that never does.
    const isTakenBack = event.type === 'confirmed' && previous.action === 'rollback' && index === previous.at;
    const isRestored = event.type === 'not started' && previous.step?.prior.node.state === 'done';
    if (old?.state === 'done' && !isTakenBack)
      hold(node.state === 'done' && node.starts === old.starts, 'done is done');
    if (old?.state !== 'done' && node.state === 'done' && !isRestored) {
      hold(index === previous.at && previous.phase === 'working', 'only at work');
      hold(event.type === 'observed' || event.type === 'time is up', 'only by what was seen');
      hold(node.observation !== null && isAsPlanned(node.observation, state.plan, index), 'only as planned');
      hold(
        node.before !== null && node.observation !== null && hasChanged(node.before, node.observation),
        'rebooted, cordon kept',
      );
    }
  });
}

/** It is another boot, and the cordon is the one of before. */
function hasChanged(was: StateBeforeStep, now: NodeObservation): boolean {
  const isOtherBoot =
    now.bootId === null ? now.bootMarker !== was.bootMarker || now.version !== was.version : now.bootId !== was.bootId;
  return isOtherBoot && (was.cordoned === null || now.cordoned === was.cordoned);
}

function isAsPlanned(now: NodeObservation, { nodes }: RunPlan, index: number): boolean {
  const isWell = now.stage === 'running' && now.ready === true && now.servicesDown?.length === 0;
  const isMember = nodes[index]?.role === 'worker' || now.member === 'healthy';
  const isImage = now.schematic === 'aaaa' && now.extensions?.includes('amd-ucode') === true;
  return now.answers && now.version === newVersion && isWell && isMember && isImage && now.kubernetesReady === true;
}

/** Paused, failed and ended runs go on by the word of the user only. */
function holdStill({ previous, event, now }: Move): void {
  const types = now.effects.map(({ type }) => type);
  if (previous.phase === 'paused' && event.type !== 'continued' && event.type !== 'chosen') {
    hold(now.state.phase === 'paused' && types.length === 0, 'paused stays');
  }
  if (previous.phase === 'failed' && event.type !== 'chosen') {
    hold(now.state.phase === 'failed', 'failed stays');
    hold(
      types.every((type) => type === 'watch' || type === 'attach'),
      'failed only looks',
    );
  }
  if (previous.phase === 'ended') {
    // A drain's temporary changes and its cordon are undone between the end and the report.
    const isSame =
      now.state === previous ||
      (['temporary changes', 'cordon lifted'].includes(event.type) && now.state.phase === 'ended');
    hold(isSame && types.every((type) => type === 'report'), 'ended is over');
  }
}

function holdFailure({ previous, now, observation }: Move): void {
  const { state } = now;
  const own = state.nodes[state.at];
  const choices = listAvailableChoices(state);
  if (state.phase !== 'failed' || !own) return;
  hold(own.state === 'failed' || isBackAtVerifiedNode(state), 'the node has failed, or its rollback cannot start');
  if (previous.phase === 'working') hold(own.condition !== 'upgraded', 'a failure has a name');
  hold(choices.includes('abort') && choices.length > 1, 'there is a choice');
  const isRunning = observation.running.size > 0;
  hold(choices.includes('end talosctl') === isRunning, 'only what runs can be ended');
  for (const choice of ['retry', 'reboot', 'rollback', 'uncordon', 'skip'] as const) {
    if (isRunning) hold(!choices.includes(choice), `no ${choice} while talosctl runs`);
  }
  if (choices.includes('reboot'))
    hold(
      ['installed, not rebooted', 'perhaps installed'].includes(own.condition) && !choices.includes('retry'),
      'reboot',
    );
  if (choices.includes('uncordon')) hold(own.before?.cordoned === false, 'uncordon only ours');
  if (!choices.includes('rollback')) return;
  const { steps = [state.at], reserve = [] } = planGoBack(state) ?? {};
  for (const at of [...steps, ...reserve]) holdRollback({ ...state, at });
}

function holdRollback({ plan, nodes, at }: RunState): void {
  const isOldAround = nodes.some(
    (node, index) =>
      index !== at &&
      plan.nodes[index]?.role === 'controlplane' &&
      (node.starts === 0 || ['untouched', 'rolled back'].includes(node.condition)),
  );
  hold(nodes[at]?.observation?.version === newVersion, 'only from the new system');
  hold(
    plan.nodes[at]?.role === 'worker' || plan.etcdMinor === 'same' || (plan.etcdMinor === 'changes' && isOldAround),
    'the etcd rule',
  );
}

/** From every prefix: what may run is followed and watched, and nothing is started. */
function holdResume({ now, observation }: Move): void {
  const { state } = now;
  const resumed = advanceRun(state, { type: 'resumed' });
  const allowed = ['prepare', 'gate', 'check', 'attach', 'watch', 'report'];
  hold(
    resumed.effects.every(({ type }) => allowed.includes(type)),
    'resuming changes nothing',
  );
  hold(resumed.state.phase !== 'confirming', 'no question without a new check');
  hold(state.phase !== 'paused' || resumed.effects.length === 0, 'paused stays paused');
  if (state.phase === 'ended') return;
  for (const [ticket, address] of observation.running) {
    const types = resumed.effects.flatMap((effect) =>
      'ticket' in effect && effect.ticket === ticket && 'address' in effect && effect.address === address
        ? [effect.type]
        : [],
    );
    hold(types.includes('attach') && types.includes('watch'), 'what may run is followed and watched');
  }
}

function holdAbort({ previous, event, now, observation }: Move): void {
  if (event.type !== 'chosen' || event.choice !== 'abort' || previous.phase === 'ended') return;
  if (now.state.phase !== 'ended') return;
  const name = nodeAt(now.state)?.name ?? '';
  if (observation.running.size > 0)
    hold(
      now.state.reasons.some(({ text }) => text.includes(name)),
      'says what is left',
    );
}

/** Pods move back only by the user's choice, and the run then waits for the user again. */
function holdMoveBack({ previous, event, now, observation }: Move): void {
  const { phase, plan, nodes, reasons } = now.state;
  const emptied = listEmptied(now.state);
  if (now.effects.some(({ type }) => type === 'move back')) {
    hold(event.type === 'chosen' && event.choice === 'move back', 'moved only as chosen');
    hold(observation.running.size === 0, 'no move while talosctl runs');
    hold(emptied.join() === plan.nodes[0]?.address, 'only the blamed node is drained');
    hold(
      nodes.some(({ starts, observation }) => starts === 0 || observation?.version !== newVersion),
      'an old node is left',
    );
  }
  if (phase === 'ended') {
    if (now.state.outcome === 'aborted' && emptied.length > 0)
      hold(
        reasons.some(({ text }) => text.includes('uncordon m1mac')),
        'names the cordon',
      );
  } else if (isMovingBack(now.state)) hold(phase === 'between', 'nothing else happens during a move');
  else if (isMovingBack(previous)) hold(phase === 'paused' || phase === 'failed', 'a move ends at the stop');
}

const etcdMinors: readonly RunPlan['etcdMinor'][] = ['same', 'changes', 'not known'];
/** The first node has two steps, with one of the second between them. */
const inSteps = [nodesOfLab[0], nodesOfLab[1], nodesOfLab[0], nodesOfLab[2]].flatMap((node) => node ?? []);
const plans = fc
  .tuple(fc.constantFrom(...etcdMinors), fc.constantFrom(nodesOfLab, nodesOfLab, inSteps))
  .map(([etcdMinor, nodes]) => runPlan({ etcdMinor, nodes }));

const rules = [holdStarts, holdFound, holdNodes, holdStill, holdFailure, holdResume, holdAbort, holdMoveBack];

type Tally = (what: string) => void;

function tallyMove(now: RunTransition, tally: Tally): void {
  const { state } = now;
  tally(state.phase);
  if (isMovingBack(state)) tally('move back');
  for (const start of starts(now)) tally(`start ${start.action}`);
  if (state.phase === 'failed') tally(state.nodes[state.at]?.condition ?? '');
}

/** One run from its first event to its last. */
function follow(plan: RunPlan, sequence: readonly Draw[], tally: Tally): void {
  const observation: Onlooker = { running: new Map(), started: new Map(), confirmed: new Map(), lastCheck: null };
  const events: RunEvent[] = [];
  let { state } = initRunState(plan);
  for (const draw of sequence) {
    const event = eventOf(draw, state, events);
    const move: Move = { previous: state, event, now: advanceRun(state, event), observation };
    note(move);
    for (const rule of rules) rule(move);
    events.push(event);
    state = move.now.state;
    tallyMove(move.now, tally);
  }
  if (state.nodes.every((node) => node.state === 'done')) tally('all done');
  hold(JSON.stringify(replayRun(plan, events)) === JSON.stringify(state), 'the journal tells the state');
}

describe('any sequence of events', () => {
  it("preserves the run's invariants at every step, including after a resume", async () => {
    const reached = new Map<string, number>();
    const tally: Tally = (what) => reached.set(what, count(reached, what) + 1);
    const runs = fc.property(plans, draws, (plan, sequence) => follow(plan, sequence, tally));
    await fc.assert(runs, { numRuns: cases(6000) });
    // A rollback is rare, so some seeds need more runs to reach enough of them.
    for (let round = 0; round < 20 && count(reached, 'start rollback') <= 10; round++) {
      await fc.assert(runs, { numRuns: 2000, seed: randomFor(round) });
    }
    const phases = ['preparing', 'checking', 'confirming', 'working', 'between', 'paused', 'failed', 'ended'];
    const conditions = ['untouched', 'installed, not rebooted', 'perhaps installed', 'left cordoned', 'on its way'];
    const others = ['does not answer', 'rolled back', 'not as planned', 'not well', 'all done'];
    const actions = ['start upgrade', 'start reboot', 'start rollback', 'move back'];
    for (const what of [...phases, ...conditions, ...others, ...actions]) {
      expect(count(reached, what), what).toBeGreaterThan(10);
    }
  }, 120_000);
});
