import type { ProgressStepName } from '../../domain/run/progress.ts';
import { isInstallerFailure } from './upgrade-problems.ts';
import {
  addUpgradeProblem,
  setRunningStepText,
  startStepWithText,
  type UpgradeLineHandlers,
  type UpgradeParserState,
} from './upgrade-steps.ts';

type TalosctlWorkLineKind =
  | 'pulled'
  | 'installer'
  | 'installer ended'
  | 'cordon'
  | 'pod'
  | 'drained'
  | 'awaits ready'
  | 'uncordon';

/** While the installer runs, every line counts as its output. Returns true if the line was consumed for that reason. */
function consumeInstallerOutput(state: UpgradeParserState, words: string): boolean {
  if (state.steps.running() !== 'install' || state.generation === 'legacy') return false;
  state.steps.say('install', words);
  return true;
}

/** Handles the work that talosctl does itself, from 1.13 on. */
export function createClientLineHandlers(state: UpgradeParserState): UpgradeLineHandlers<TalosctlWorkLineKind> {
  return {
    pulled({ words }, at) {
      if (state.generation === 'legacy' || state.command.action === 'reboot') return;
      state.steps.say('pull', words);
      state.steps.begin('install', at);
    },
    installer({ words }) {
      consumeInstallerOutput(state, words);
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
      if (!consumeInstallerOutput(state, words)) startStepWithText(state, 'drain', words, at);
    },
    pod({ namespace, name, fate, reason, words }, at) {
      if (consumeInstallerOutput(state, words) || state.steps.hasEnded('drain')) return;
      startStepWithText(state, 'drain', words, at);
      if (fate === 'gone') state.evictions.remove(namespace, name);
      else if (fate === 'asked') state.evictions.ask(namespace, name, at);
      else state.evictions.refuse(namespace, name, reason ?? '', at);
    },
    drained({ words }, at) {
      if (consumeInstallerOutput(state, words) || state.steps.hasEnded('drain')) return;
      state.steps.say('drain', words);
      state.steps.finish('drain', at);
      state.steps.begin('reboot', at);
      state.evictions.clear();
    },
    'awaits ready'({ words }, at) {
      if (consumeInstallerOutput(state, words)) return;
      if (!state.isPostCheckPassed) {
        state.problems.add('given up', 'talosctl no longer waits for the node to come back', true);
      }
      startStepWithText(state, 'uncordon', words, at);
    },
    uncordon({ isDone, words }, at) {
      if (consumeInstallerOutput(state, words)) return;
      startStepWithText(state, 'uncordon', words, at);
      if (isDone) state.steps.finish('uncordon', at);
    },
  };
}

type NodeLineKind =
  | 'request'
  | 'phase'
  | 'sequence'
  | 'stage'
  | 'detail'
  | 'unavailable'
  | 'going down'
  | 'ready'
  | 'post check';

/** Phases not listed here belong to the "stop" step. The names are from machined's "Upgrade" sequence and recordings. */
const legacyStepsByPhase: Readonly<Record<string, ProgressStepName>> = {
  drain: 'drain',
  upgrade: 'install',
  meta: 'reboot',
  kexec: 'reboot',
  stopEverything: 'reboot',
  reboot: 'reboot',
};

/** Pods are stopped before the node leaves etcd (see machined's shutdown and reset sequences, and recordings). */
const shutdownStepsByPhase: Readonly<Record<string, ProgressStepName>> = {
  storeShutdown: 'drain',
  drain: 'drain',
  cleanup: 'drain',
  dbus: 'drain',
  leave: 'leave',
  reset: 'wipe',
};

const isShutdownOrReset = ({ command }: UpgradeParserState): boolean =>
  command.action === 'shutdown' || command.action === 'reset';

function getShutdownStep(state: UpgradeParserState, phase: string): ProgressStepName {
  const step = Object.hasOwn(shutdownStepsByPhase, phase) ? (shutdownStepsByPhase[phase] ?? 'stop') : 'stop';
  if (phase === 'stopEverything' && state.command.action === 'reset') return 'wipe';
  return step === 'drain' && !state.command.isDrained ? 'stop' : step;
}

/** Returns the step that a phase belongs to, before the node has gone down. */
function getStepForPhase(state: UpgradeParserState, phase: string): ProgressStepName {
  const { command, generation } = state;
  if (isShutdownOrReset(state)) return getShutdownStep(state, phase);
  if (generation === 'client-driven' || command.action === 'reboot') return 'reboot';
  return Object.hasOwn(legacyStepsByPhase, phase) ? (legacyStepsByPhase[phase] ?? 'stop') : 'stop';
}

function handlePhaseBeforeDown(state: UpgradeParserState, phase: string, action: string, at: number): void {
  const step = getStepForPhase(state, phase);
  const isLast = step === 'install' || step === 'leave' || (step === 'drain' && !isShutdownOrReset(state));
  if (action !== 'STOP') state.steps.begin(step, at);
  else if (isLast) state.steps.finish(step, at);
  // The reboot step starts here, because the name of the phase after the installation differs between versions.
  if (action === 'STOP' && step === 'install') state.steps.begin('reboot', at);
}

function handleBootEvent(state: UpgradeParserState, name: string, action: string, at: number): void {
  if (action === 'START') state.steps.begin(name === 'startEverything' ? 'services' : 'boot', at);
}

/**
 * "unavailable" means that the node is going down only once it has been told to. Earlier, it is a network problem.
 * After reconnecting, talosctl receives all events again, including those of the previous boot.
 */
function handleGoingDown(state: UpgradeParserState, words: string, at: number): void {
  const isGoing = state.steps.hasBegun('reboot') || state.isSequenceDone;
  if (state.isAccepted && isGoing) state.steps.begin('down', at);
  setRunningStepText(state, words);
}

/** Handles the node's own events as talosctl follows them, in both legacy and client-driven upgrades. */
export function createNodeLineHandlers(state: UpgradeParserState): UpgradeLineHandlers<NodeLineKind> {
  return {
    request({ isAccepted, words }, at) {
      state.isAccepted ||= isAccepted;
      if (state.generation === 'client-driven') startStepWithText(state, 'reboot', words, at);
      else if (isAccepted && !isShutdownOrReset(state)) state.steps.finish('pull', at);
    },
    phase({ name, action, words }, at) {
      if (state.wasLost) handleBootEvent(state, name, action, at);
      else handlePhaseBeforeDown(state, name, action, at);
      setRunningStepText(state, words);
    },
    sequence({ name, action, error, words }, at) {
      setRunningStepText(state, words);
      if (error === null) {
        if (state.wasLost) handleBootEvent(state, name, action, at);
        return;
      }
      addUpgradeProblem(state, error);
      // The node ends the phase before it reports the failure, so the finished step must be changed to failed.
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
      handleGoingDown(state, words, at);
      state.wasLost = state.steps.hasBegun('down');
    },
    'going down'({ words }, at) {
      handleGoingDown(state, words, at);
    },
    ready({ words }, at) {
      if (isShutdownOrReset(state)) {
        state.isSequenceDone = true;
        handleGoingDown(state, words, at);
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
