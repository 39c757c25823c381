import type { StepName } from '../../domain/run/progress.ts';
import { isInstallerFailure } from './upgrade-problems.ts';
import { addProblem, beginWith, type Handlers, say, type ToldOutput } from './upgrade-steps.ts';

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
function isOfInstaller(told: ToldOutput, words: string): boolean {
  if (told.steps.running() !== 'install' || told.generation === 'legacy') return false;
  told.steps.say('install', words);
  return true;
}

/** Handles the work that talosctl does itself, from 1.13 on. */
export function clientHandlers(told: ToldOutput): Handlers<ClientKind> {
  return {
    pulled({ words }, at) {
      if (told.generation === 'legacy' || told.command.action === 'reboot') return;
      told.steps.say('pull', words);
      told.steps.begin('install', at);
    },
    installer({ words }) {
      isOfInstaller(told, words);
    },
    'installer ended'({ code }, at) {
      if (told.steps.running() !== 'install' || told.generation === 'legacy') return;
      if (code === 0) {
        told.steps.finish('install', at);
        told.steps.begin(told.command.isDrained ? 'drain' : 'reboot', at);
      } else {
        const words = told.steps.wordsOf('install') ?? `the installer exited with code ${code}`;
        told.problems.add('install', words, true);
        told.steps.fail('install', at);
      }
    },
    cordon({ words }, at) {
      if (!isOfInstaller(told, words)) beginWith(told, 'drain', words, at);
    },
    pod({ namespace, name, fate, reason, words }, at) {
      if (isOfInstaller(told, words) || told.steps.hasEnded('drain')) return;
      beginWith(told, 'drain', words, at);
      if (fate === 'gone') told.evictions.remove(namespace, name);
      else if (fate === 'asked') told.evictions.ask(namespace, name, at);
      else told.evictions.refuse(namespace, name, reason ?? '', at);
    },
    drained({ words }, at) {
      if (isOfInstaller(told, words) || told.steps.hasEnded('drain')) return;
      told.steps.say('drain', words);
      told.steps.finish('drain', at);
      told.steps.begin('reboot', at);
      told.evictions.clear();
    },
    'awaits ready'({ words }, at) {
      if (isOfInstaller(told, words)) return;
      if (!told.isPostCheckPassed) {
        told.problems.add('given up', 'talosctl no longer waits for the node to come back', true);
      }
      beginWith(told, 'uncordon', words, at);
    },
    uncordon({ isDone, words }, at) {
      if (isOfInstaller(told, words)) return;
      beginWith(told, 'uncordon', words, at);
      if (isDone) told.steps.finish('uncordon', at);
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

const isEnd = ({ command }: ToldOutput): boolean => command.action === 'shutdown' || command.action === 'reset';

function stepOfEnd(told: ToldOutput, phase: string): StepName {
  const step = Object.hasOwn(phasesOfEnd, phase) ? (phasesOfEnd[phase] ?? 'stop') : 'stop';
  if (phase === 'stopEverything' && told.command.action === 'reset') return 'wipe';
  return step === 'drain' && !told.command.isDrained ? 'stop' : step;
}

/** Returns the step that a phase belongs to, before the node has gone down. */
function stepOfPhase(told: ToldOutput, phase: string): StepName {
  const { command, generation } = told;
  if (isEnd(told)) return stepOfEnd(told, phase);
  if (generation === 'client-driven' || command.action === 'reboot') return 'reboot';
  return Object.hasOwn(phaseSteps, phase) ? (phaseSteps[phase] ?? 'stop') : 'stop';
}

function phaseBeforeDown(told: ToldOutput, phase: string, action: string, at: number): void {
  const step = stepOfPhase(told, phase);
  const isLast = step === 'install' || step === 'leave' || (step === 'drain' && !isEnd(told));
  if (action !== 'STOP') told.steps.begin(step, at);
  else if (isLast) told.steps.finish(step, at);
  // The phase after the installation has a different name in each version.
  if (action === 'STOP' && step === 'install') told.steps.begin('reboot', at);
}

function bootEvent(told: ToldOutput, name: string, action: string, at: number): void {
  if (action === 'START') told.steps.begin(name === 'startEverything' ? 'services' : 'boot', at);
}

/**
 * "unavailable" means that the node is going down only if it was told to, and before that it is a network problem.
 * Afterwards talosctl receives all events again, including those of the previous boot.
 */
function goDown(told: ToldOutput, words: string, at: number): void {
  const isGoing = told.steps.hasBegun('reboot') || told.isSequenceDone;
  if (told.isAccepted && isGoing) told.steps.begin('down', at);
  say(told, words);
}

/** Handles the node's own events as talosctl follows them, in both legacy and client-driven upgrades. */
export function nodeHandlers(told: ToldOutput): Handlers<NodeKind> {
  return {
    request({ isAccepted, words }, at) {
      told.isAccepted ||= isAccepted;
      if (told.generation === 'client-driven') beginWith(told, 'reboot', words, at);
      else if (isAccepted && !isEnd(told)) told.steps.finish('pull', at);
    },
    phase({ name, action, words }, at) {
      if (told.wasLost) bootEvent(told, name, action, at);
      else phaseBeforeDown(told, name, action, at);
      say(told, words);
    },
    sequence({ name, action, error, words }, at) {
      say(told, words);
      if (error === null) {
        if (told.wasLost) bootEvent(told, name, action, at);
        return;
      }
      addProblem(told, error);
      // The node ends the phase before it reports the failure, and then boots its previous system.
      if (told.generation === 'legacy' && isInstallerFailure(error)) {
        told.steps.refute('install', at);
        return;
      }
      const running = told.steps.running();
      if (running) told.steps.fail(running, at);
    },
    stage({ stage, words }, at) {
      if (stage === 'BOOTING' && told.wasLost) told.steps.begin('boot', at);
      say(told, words);
    },
    detail({ words }) {
      say(told, words);
    },
    unavailable({ words }, at) {
      goDown(told, words, at);
      told.wasLost = told.steps.hasBegun('down');
    },
    'going down'({ words }, at) {
      goDown(told, words, at);
    },
    ready({ words }, at) {
      if (isEnd(told)) {
        told.isSequenceDone = true;
        goDown(told, words, at);
        return;
      }
      if (!told.wasLost) return;
      say(told, words);
      told.steps.finish('services', at);
    },
    'post check'() {
      told.isPostCheckPassed = true;
    },
  };
}
