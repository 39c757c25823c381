import { type AdviceStep, lookWithKubectl } from '../../advice/steps.ts';
import { findProbeKill } from '../../apps/probe-kills.ts';
import { mayExitAgain } from '../../apps/restart-loops.ts';
import type { AppPod, FailingContainer } from '../../apps/types.ts';
import { formatMemory } from '../../base/bytes.ts';
import { cleanMessage } from '../logs/evidence-line.ts';
import { findPodCure, newerCpuCure } from '../remedies/pod-cures.ts';
import { type AppCause, findPodEvent, formatOwner, type PodCase, splitPodId, toCurePlace } from './app-facts.ts';
import { toPodLook } from './start-causes.ts';

// Explains a pod whose container has started, and has then exited or stayed unready.

/** A process that a signal ends exits with 128 plus the signal's number. */
const exitCodes = { notFound: 127, illegalInstruction: 132, killed: 137 } as const;

function toLogLook({ pod }: PodCase, { name: container }: FailingContainer, isPrevious: boolean): AdviceStep {
  const { namespace, name } = splitPodId(pod);
  return lookWithKubectl('logs', ...(isPrevious ? ['--previous'] : []), '-n', namespace, name, '-c', container);
}

export function explainMemoryKill(podCase: PodCase): AppCause | null {
  const { app, pod } = podCase;
  if (pod.failing?.exit?.reason !== 'OOMKilled') return null;
  const { name, memoryLimitBytes } = pod.failing;
  if (memoryLimitBytes === null) {
    return {
      brief: 'its node ran out of memory',
      evidence: [{ kind: 'object', label: 'limit', text: `none for the container ${name} (OOMKilled)` }],
      remedy: {
        next: `Free some memory on ${pod.node}, or give ${formatOwner(app)} a memory request that fits its use.`,
      },
    };
  }
  return {
    brief: 'it hits its memory limit',
    evidence: [
      {
        kind: 'object',
        label: 'limit',
        text: `${formatMemory(memoryLimitBytes)} for the container ${name} (OOMKilled)`,
      },
    ],
    remedy: { next: `Raise resources.limits.memory in ${formatOwner(app)}, where you keep its manifest.` },
  };
}

export function explainProbeKill(podCase: PodCase): AppCause | null {
  const { app, pod } = podCase;
  const { failing } = pod;
  const kill = findProbeKill(pod, app.events ?? [], app.problemSince);
  if (!failing || !kill) return null;
  const isStartup = kill.probe === 'startup';
  const slowStart = isStartup ? 'raise its failureThreshold' : 'raise its timeoutSeconds or failureThreshold';
  return {
    brief: `its ${kill.probe} probe fails`,
    evidence: [{ label: 'probe', text: cleanMessage(kill.message) }],
    remedy: {
      next: `Check the probe’s port and path in ${formatOwner(app)}. If the application is only slow, ${slowStart}.`,
      steps: [toLogLook(podCase, failing, true)],
    },
  };
}

/** A pod is Pending until its init containers have finished. */
export function explainUnfinishedInit(podCase: PodCase): AppCause | null {
  const { failing, phase } = podCase.pod;
  if (phase !== 'Pending' || !failing?.isRunning || failing.exit) return null;
  return {
    brief: `its init container ${failing.name} does not finish`,
    evidence: [],
    remedy: { next: 'Check the pod’s log for what it waits for.', steps: [toLogLook(podCase, failing, false)] },
  };
}

export function explainUnready(podCase: PodCase): AppCause | null {
  const { app, pod } = podCase;
  const { failing } = pod;
  if (!failing?.isRunning || pod.problem === null) return null;
  const event = findPodEvent(podCase, ({ message }) => /^(?:Readiness|Startup) probe/.test(message));
  // A container that has just been restarted is not ready either.
  if (event ? mayExitAgain(failing, event.lastAt ?? 0) : failing.exit) return null;
  const kind = event?.message.startsWith('Startup probe') ? 'startup' : 'readiness';
  return {
    brief: event ? `its ${kind} probe fails` : null,
    evidence: event ? [{ label: 'probe', text: cleanMessage(event.message) }] : [],
    remedy: {
      next: `Check the pod’s log for what it waits for. If the application works, correct the probe’s port, path or timeout in ${formatOwner(app)}.`,
      steps: [toLogLook(podCase, failing, false)],
    },
  };
}

/** Until a pod's own log is read, that of a replica with the same exit stands in. */
function listCrashErrors({ app, pod, facts }: PodCase): readonly string[] {
  const isAlike = ({ image, failing }: AppPod): boolean =>
    image === pod.image && failing?.exit?.code === pod.failing?.exit?.code;
  const read = [pod, ...app.pods.filter(isAlike)].flatMap(({ id }) => facts.crashErrors.get(id) ?? []);
  return read[0]?.lines ?? [];
}

export function explainCrash(podCase: PodCase): AppCause | null {
  const { pod } = podCase;
  const { failing } = pod;
  if (!failing?.exit) return null;
  const { code, message } = failing.exit;
  const evidence = message === '' ? [] : [{ label: 'message', text: cleanMessage(message) }];
  const steps = [toLogLook(podCase, failing, pod.phase !== 'Failed')];
  const cure = findPodCure([message, ...listCrashErrors(podCase)].join('\n'), 'run', toCurePlace(podCase));
  // Such an error may itself come from a new image or an upgrade.
  if (cure) return { brief: cure.brief ?? null, evidence, remedy: { ...cure.remedy, steps, isCauseUnknown: true } };
  const cause = explainExitCode(podCase, code);
  if (cause) return { ...cause, evidence };
  const next = 'The application exits by itself, and the end of its log says why. A restart will not help.';
  return { brief: null, evidence, remedy: { next, steps, isCauseUnknown: true } };
}

function explainExitCode(podCase: PodCase, code: number): Omit<AppCause, 'evidence'> | null {
  const owner = formatOwner(podCase.app);
  const steps = [toPodLook(podCase)];
  if (code === exitCodes.illegalInstruction)
    return { brief: 'the CPU lacks an instruction', remedy: { next: newerCpuCure } };
  if (code === exitCodes.notFound)
    return {
      brief: 'its command is not found',
      remedy: { next: `Correct the command in ${owner}, or use an image that has it.`, steps },
    };
  if (code === exitCodes.killed) {
    const next = `Check the memory limit and the liveness probe in ${owner}: one of them usually kills the container.`;
    return { brief: null, remedy: { next, steps, isCauseUnknown: true } };
  }
  if (code !== 0) return null;
  const next = `The program exits without an error. Give ${owner} a command that keeps running, or check its liveness probe.`;
  return { brief: null, remedy: { next, steps, isCauseUnknown: true } };
}
