import type { ProgressStepName } from '../../domain/run/machine/progress.ts';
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
  | 'configuration refused'
  | 'installer ended'
  | 'cordon'
  | 'pod'
  | 'drained'
  | 'awaits ready'
  | 'uncordon';

/** While the installer runs, every line counts as its output. Returns true if the line was consumed for that reason. */
function consumeInstallerOutput(state: UpgradeParserState, text: string): boolean {
  if (state.steps.running() !== 'install' || state.generation === 'legacy') return false;
  state.steps.report('install', text);
  return true;
}

/** Handles the work that talosctl does itself, from 1.13 on. */
export function createClientLineHandlers(state: UpgradeParserState): UpgradeLineHandlers<TalosctlWorkLineKind> {
  return {
    pulled({ text }, at) {
      if (state.generation === 'legacy' || state.command.action === 'reboot') return;
      state.steps.report('pull', text);
      state.steps.begin('install', at);
    },
    installer({ text }) {
      consumeInstallerOutput(state, text);
    },
    'configuration refused'({ text }, at) {
      if (state.steps.running() !== 'install' || state.generation === 'legacy') return;
      state.problems.add('configuration', text, true);
      state.steps.report('install', 'the installer refuses the configuration');
      state.steps.fail('install', at);
    },
    'installer ended'({ code }, at) {
      if (state.steps.running() !== 'install' || state.generation === 'legacy') return;
      if (code === 0) {
        state.steps.finish('install', at);
        state.steps.begin(state.command.isDrained ? 'drain' : 'reboot', at);
      } else {
        const text = state.steps.getText('install') ?? `the installer exited with code ${code}`;
        state.problems.add('install', text, true);
        state.steps.fail('install', at);
      }
    },
    cordon({ text }, at) {
      if (!consumeInstallerOutput(state, text)) startStepWithText(state, 'drain', text, at);
    },
    pod({ namespace, name, outcome, reason, text }, at) {
      if (consumeInstallerOutput(state, text) || state.steps.hasEnded('drain')) return;
      startStepWithText(state, 'drain', text, at);
      if (outcome === 'gone') state.evictions.remove(namespace, name);
      else if (outcome === 'asked') state.evictions.recordRequest(namespace, name, at);
      else state.evictions.refuse(namespace, name, reason ?? '', at);
    },
    drained({ text }, at) {
      if (consumeInstallerOutput(state, text) || state.steps.hasEnded('drain')) return;
      state.steps.report('drain', text);
      state.steps.finish('drain', at);
      state.steps.begin('reboot', at);
      state.evictions.clear();
    },
    'awaits ready'({ text }, at) {
      if (consumeInstallerOutput(state, text)) return;
      if (!state.isPostCheckPassed) {
        state.problems.add('given up', 'talosctl no longer waits for the node to come back', true);
      }
      startStepWithText(state, 'uncordon', text, at);
    },
    uncordon({ isDone, text }, at) {
      if (consumeInstallerOutput(state, text)) return;
      startStepWithText(state, 'uncordon', text, at);
      if (isDone) state.steps.finish('uncordon', at);
    },
  };
}

type NodeLineKind =
  'request' | 'phase' | 'sequence' | 'stage' | 'detail' | 'unavailable' | 'going down' | 'ready' | 'post check';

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
function handleGoingDown(state: UpgradeParserState, text: string, at: number): void {
  const isGoing = state.steps.hasBegun('reboot') || state.isSequenceDone;
  if (state.isAccepted && isGoing) state.steps.begin('down', at);
  setRunningStepText(state, text);
}

/** Handles the node's own events as talosctl follows them, in both legacy and client-driven upgrades. */
export function createNodeLineHandlers(state: UpgradeParserState): UpgradeLineHandlers<NodeLineKind> {
  return {
    request({ isAccepted, text }, at) {
      state.isAccepted ||= isAccepted;
      if (state.generation === 'client-driven') startStepWithText(state, 'reboot', text, at);
      else if (isAccepted && !isShutdownOrReset(state)) state.steps.finish('pull', at);
    },
    phase({ name, action, text }, at) {
      if (state.wasLost) handleBootEvent(state, name, action, at);
      else handlePhaseBeforeDown(state, name, action, at);
      setRunningStepText(state, text);
    },
    sequence({ name, action, error, text }, at) {
      setRunningStepText(state, text);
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
    stage({ stage, text }, at) {
      if (stage === 'BOOTING' && state.wasLost) state.steps.begin('boot', at);
      setRunningStepText(state, text);
    },
    detail({ text }) {
      setRunningStepText(state, text);
    },
    unavailable({ text }, at) {
      handleGoingDown(state, text, at);
      state.wasLost = state.steps.hasBegun('down');
    },
    'going down'({ text }, at) {
      handleGoingDown(state, text, at);
    },
    ready({ text }, at) {
      if (isShutdownOrReset(state)) {
        state.isSequenceDone = true;
        handleGoingDown(state, text, at);
        return;
      }
      if (!state.wasLost) return;
      setRunningStepText(state, text);
      state.steps.finish('services', at);
    },
    'post check'() {
      state.isPostCheckPassed = true;
    },
  };
}
