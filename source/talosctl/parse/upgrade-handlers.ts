import type { StepName } from '../../domain/run/progress.ts';
import { isInstallerFailure } from './upgrade-problems.ts';
import { addProblem, beginWith, type Handlers, setRunningStepText, type UpgradeParserState } from './upgrade-steps.ts';

type ClientKind =
  | 'pulled'
  | 'installer'
  | 'installer ended'
  | 'cordon'
  | 'pod'
  | 'drained'
  | 'awaits ready'
  | 'uncordon';

/** While the installer runs, even lines that look like talosctl's count as its output. Returns true if so. */
function isOfInstaller(state: UpgradeParserState, words: string): boolean {
  if (state.steps.running() !== 'install' || state.generation === 'legacy') return false;
  state.steps.say('install', words);
  return true;
}

/** Handles the work that talosctl does itself, from 1.13 on. */
export function clientHandlers(state: UpgradeParserState): Handlers<ClientKind> {
  return {
    pulled({ words }, at) {
      if (state.generation === 'legacy' || state.command.action === 'reboot') return;
      state.steps.say('pull', words);
      state.steps.begin('install', at);
    },
    installer({ words }) {
      isOfInstaller(state, words);
    },
    'installer ended'({ code }, at) {
      if (state.steps.running() !== 'install' || state.generation === 'legacy') return;
      if (code === 0) {
        state.steps.finish('install', at);
        state.steps.begin(state.command.isDrained ? 'drain' : 'reboot', at);
      } else {
        const words = state.steps.wordsOf('install') ?? `the installer exited with code ${code}`;
        state.problems.add('install', words, true);
        state.steps.fail('install', at);
      }
    },
    cordon({ words }, at) {
      if (!isOfInstaller(state, words)) beginWith(state, 'drain', words, at);
    },
    pod({ namespace, name, fate, reason, words }, at) {
      if (isOfInstaller(state, words) || state.steps.hasEnded('drain')) return;
      beginWith(state, 'drain', words, at);
      if (fate === 'gone') state.evictions.remove(namespace, name);
      else if (fate === 'asked') state.evictions.ask(namespace, name, at);
      else state.evictions.refuse(namespace, name, reason ?? '', at);
    },
    drained({ words }, at) {
      if (isOfInstaller(state, words) || state.steps.hasEnded('drain')) return;
      state.steps.say('drain', words);
      state.steps.finish('drain', at);
      state.steps.begin('reboot', at);
      state.evictions.clear();
    },
    'awaits ready'({ words }, at) {
      if (isOfInstaller(state, words)) return;
      if (!state.isPostCheckPassed) {
        state.problems.add('given up', 'talosctl no longer waits for the node to come back', true);
      }
      beginWith(state, 'uncordon', words, at);
    },
    uncordon({ isDone, words }, at) {
      if (isOfInstaller(state, words)) return;
      beginWith(state, 'uncordon', words, at);
      if (isDone) state.steps.finish('uncordon', at);
    },
  };
}

type NodeKind =
  | 'request'
  | 'phase'
  | 'sequence'
  | 'stage'
  | 'detail'
  | 'unavailable'
  | 'going down'
  | 'ready'
  | 'post check';

/** Other phases of a legacy upgrade count as stopping (from machined's "Upgrade" sequence and recordings). */
const phaseSteps: Readonly<Record<string, StepName>> = {
  drain: 'drain',
  upgrade: 'install',
  meta: 'reboot',
  kexec: 'reboot',
  stopEverything: 'reboot',
  reboot: 'reboot',
};

/** Pods are stopped before etcd is left (from machined's shutdown and reset sequences, and recordings). */
const phasesOfEnd: Readonly<Record<string, StepName>> = {
  storeShutdown: 'drain',
  drain: 'drain',
  cleanup: 'drain',
  dbus: 'drain',
  leave: 'leave',
  reset: 'wipe',
};

const isEnd = ({ command }: UpgradeParserState): boolean => command.action === 'shutdown' || command.action === 'reset';

function stepOfEnd(state: UpgradeParserState, phase: string): StepName {
  const step = Object.hasOwn(phasesOfEnd, phase) ? (phasesOfEnd[phase] ?? 'stop') : 'stop';
  if (phase === 'stopEverything' && state.command.action === 'reset') return 'wipe';
  return step === 'drain' && !state.command.isDrained ? 'stop' : step;
}

/** Returns the step that a phase belongs to, before the node has gone down. */
function stepOfPhase(state: UpgradeParserState, phase: string): StepName {
  const { command, generation } = state;
  if (isEnd(state)) return stepOfEnd(state, phase);
  if (generation === 'client-driven' || command.action === 'reboot') return 'reboot';
  return Object.hasOwn(phaseSteps, phase) ? (phaseSteps[phase] ?? 'stop') : 'stop';
}

function phaseBeforeDown(state: UpgradeParserState, phase: string, action: string, at: number): void {
  const step = stepOfPhase(state, phase);
  const isLast = step === 'install' || step === 'leave' || (step === 'drain' && !isEnd(state));
  if (action !== 'STOP') state.steps.begin(step, at);
  else if (isLast) state.steps.finish(step, at);
  // The phase after the installation has a different name in each version.
  if (action === 'STOP' && step === 'install') state.steps.begin('reboot', at);
}

function bootEvent(state: UpgradeParserState, name: string, action: string, at: number): void {
  if (action === 'START') state.steps.begin(name === 'startEverything' ? 'services' : 'boot', at);
}

/**
 * "unavailable" means that the node is going down only if it was told to, and before that it is a network problem.
 * Afterwards talosctl receives all events again, including those of the previous boot.
 */
function goDown(state: UpgradeParserState, words: string, at: number): void {
  const isGoing = state.steps.hasBegun('reboot') || state.isSequenceDone;
  if (state.isAccepted && isGoing) state.steps.begin('down', at);
  setRunningStepText(state, words);
}

/** Handles the node's own events as talosctl follows them, in both legacy and client-driven upgrades. */
export function nodeHandlers(state: UpgradeParserState): Handlers<NodeKind> {
  return {
    request({ isAccepted, words }, at) {
      state.isAccepted ||= isAccepted;
      if (state.generation === 'client-driven') beginWith(state, 'reboot', words, at);
      else if (isAccepted && !isEnd(state)) state.steps.finish('pull', at);
    },
    phase({ name, action, words }, at) {
      if (state.wasLost) bootEvent(state, name, action, at);
      else phaseBeforeDown(state, name, action, at);
      setRunningStepText(state, words);
    },
    sequence({ name, action, error, words }, at) {
      setRunningStepText(state, words);
      if (error === null) {
        if (state.wasLost) bootEvent(state, name, action, at);
        return;
      }
      addProblem(state, error);
      // The node ends the phase before it reports the failure, and then boots its previous system.
      if (state.generation === 'legacy' && isInstallerFailure(error)) {
        state.steps.refute('install', at);
        return;
      }
      const running = state.steps.running();
      if (running) state.steps.fail(running, at);
    },
    stage({ stage, words }, at) {
      if (stage === 'BOOTING' && state.wasLost) state.steps.begin('boot', at);
      setRunningStepText(state, words);
    },
    detail({ words }) {
      setRunningStepText(state, words);
    },
    unavailable({ words }, at) {
      goDown(state, words, at);
      state.wasLost = state.steps.hasBegun('down');
    },
    'going down'({ words }, at) {
      goDown(state, words, at);
    },
    ready({ words }, at) {
      if (isEnd(state)) {
        state.isSequenceDone = true;
        goDown(state, words, at);
        return;
      }
      if (!state.wasLost) return;
      setRunningStepText(state, words);
      state.steps.finish('services', at);
    },
    'post check'() {
      state.isPostCheckPassed = true;
    },
  };
}
