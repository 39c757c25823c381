import { minuteMs } from '../../base/duration.ts';
import { getLastList, getLastValue } from '../../base/loaded.ts';
import { toStepNode } from '../../cluster/nodes/node.ts';
import { maxBootDurationMs, unmountTimeoutMs } from '../../cluster/status/transitions.ts';
import { parseLogLine } from '../../logs/line.ts';
import { hasFeature } from '../../talos/talos-features.ts';
import { asOfReading, getReadTime, type NodeContext } from '../diagnosed-node.ts';
import { type FindingDraft, toLocalClock } from '../finding.ts';
import { memoizeByLog } from '../kernel/kernel-log.ts';
import { cleanLogLine } from '../logs/evidence-line.ts';
import { cleanTalosError, listTalosMessages } from '../logs/talos-log.ts';

/** A step of a boot, reboot, upgrade or reset that Talos has started but not finished. */
interface OpenTask {
  readonly name: string;
  /** The time is by the machine's clock. It is null if the log no longer contains the task's start. */
  readonly startedAt: number | null;
  readonly lastMessage: string;
}

/** Returns the unfinished task that logged last. The tasks of one phase run concurrently. */
const findOpenTask = memoizeByLog((lines: readonly string[]): { readonly task: OpenTask | null } => {
  const open = new Map<string, OpenTask>();
  for (const line of lines) {
    if (/\[talos\] phase /.test(line)) open.clear();
    const [, name, message] = /\[talos\] task (\w+) \(\d+\/\d+\): (.*)/.exec(line) ?? [];
    if (name === undefined || message === undefined) continue;
    const startedAt = message === 'starting' ? parseLogLine(line, 0).time : (open.get(name)?.startedAt ?? null);
    open.delete(name);
    if (!/^(?:done,|failed:)/.test(message)) open.set(name, { name, startedAt, lastMessage: message });
  }
  return { task: [...open.values()].at(-1) ?? null };
});

/** Returns the machine time of the last phase change in a reboot or shutdown, or null if none is running. */
function getLastPhaseTime(log: readonly string[]): number | null {
  const sequence = log.findLast((line) => /\[talos\] \w+ sequence: /.test(line)) ?? '';
  const phase = log.findLast((line) => /\[talos\] phase /.test(line));
  return phase && /(?:reboot|shutdown) sequence: \d/.test(sequence) ? parseLogLine(phase, 0).time : null;
}

function collectEvidence(
  task: OpenTask | null,
  { node, getReading }: NodeContext,
): NonNullable<FindingDraft['evidence']> {
  const log = getLastList(getReading('kernelLog'));
  const from = toLocalClock(node, task?.startedAt) ?? Number.POSITIVE_INFINITY;
  // The task waits for work that a volume controller does, so that controller's error is relevant.
  const failure = listTalosMessages({ node, getReading }).findLast(
    ({ at, controller, error }) => at >= from && error !== '' && controller?.startsWith('block.'),
  );
  const blocked = log.findLast((line) => line.includes('blocked for more than'));
  return [
    ...(failure ? [{ label: 'Talos log', text: cleanTalosError(failure.error) }] : []),
    ...(task && task.lastMessage !== 'starting' ? [{ label: task.name, text: cleanLogLine(task.lastMessage) }] : []),
    ...(blocked === undefined ? [] : [{ label: 'kernel', text: cleanLogLine(blocked) }]),
  ];
}

const formatTaskSuffix = (task: OpenTask | null): string => (task ? `, at the task ${task.name}` : '');

/** The task names come from Talos' v1alpha1_sequencer_tasks.go. */
const diskWritingTaskPattern = /^(?:upgrade|install|wipe|reset)/;
const taskHints: readonly (readonly [task: RegExp, hint: string])[] = [
  [/^cordonAndDrain/, 'Check which pods are left on the node, and their PodDisruptionBudgets.'],
  [/^leaveEtcd/, 'Check that etcd has a quorum.'],
  [
    /^(?:stop|unmount|teardown)/,
    'A pod or a volume probably cannot be released. Check that its storage (NFS, iSCSI, Ceph) is reachable.',
  ],
  [/^mount/, 'Check the node’s volumes in the disks tab.'],
  [/^startAllServices/, 'Check the services that are not up.'],
];

const getTaskHint = (task: OpenTask | null): string =>
  taskHints.find(([name]) => name.test(task?.name ?? ''))?.[1] ??
  'Check the node’s console for what it is waiting for.';

function getRemedy({ node }: NodeContext, stage: string, task: OpenTask | null): Pick<FindingDraft, 'next' | 'steps'> {
  if (diskWritingTaskPattern.test(task?.name ?? '')) {
    return {
      next: 'The node is writing to its disk, which can take a long time. Watch its kernel log, and keep it powered on.',
    };
  }
  // If the task is unknown, the machine may be writing to its disk, so no power cycle is suggested.
  if (task === null && (stage === 'upgrading' || stage === 'resetting')) return { next: getTaskHint(task) };
  // Talos lets a reboot interrupt only a reboot or a reset (runtime/sequencer.go). A reset must not be cut short.
  const version = getLastValue(node.facts.version)?.talosVersion ?? null;
  return stage === 'rebooting' && hasFeature('forcedReboot', version) === true
    ? {
        next: `${getTaskHint(task)} If that does not help, force the reboot, which skips stopping pods and services.`,
        steps: [{ action: 'force reboot', node: toStepNode(node) }],
      }
    : { next: `${getTaskHint(task)} As a last resort, power-cycle the machine.` };
}

/** An orderly shutdown takes a few minutes at most. */
const shutdownTimeoutMs = 10 * minuteMs;
const unmountTaskPattern = /^(?:unmount|teardown)/;

/** Reports a shutdown that has stopped making progress, usually because a volume cannot be unmounted. */
export function findStuckShutdown(machine: NodeContext): FindingDraft | null {
  const { node, now, getReading } = machine;
  const { stage = '', changedAt } = getLastValue(node.facts.machineStatus) ?? {};
  const log = getLastList(getReading('kernelLog'));
  const open = findOpenTask(log).task;
  // An open "start…" task is left over from the boot, and means that the log predates the current stage.
  const task = open?.name.startsWith('start') ? null : open;
  // Service changes do not show when the shutdown began, because the drain comes first and changes no service.
  const startedAt = toLocalClock(node, task?.startedAt ?? getLastPhaseTime(log) ?? changedAt) ?? 0;
  // Health checks and restart loops continue while the machine hangs, so they do not count as progress.
  const stops = getLastList(node.facts.services).filter(
    ({ state }) => startedAt === 0 || (state !== 'Running' && state !== 'Waiting'),
  );
  const since = Math.max(startedAt, ...stops.map((service) => service.changedAt ?? 0));
  const knownUntil = task ? getReadTime(getReading('kernelLog'), now) : now;
  const timeoutMs = unmountTaskPattern.test(task?.name ?? '') ? unmountTimeoutMs : shutdownTimeoutMs;
  if (since === 0 || knownUntil - since < timeoutMs) return null;
  return {
    name: 'stuck',
    key: 'stage',
    severity: 'bad',
    text: `hangs while ${stage}${formatTaskSuffix(task)}`,
    beginsWithVerb: true,
    ...getRemedy(machine, stage, task),
    since,
    // The shutdown, with its effects, began before it stopped making progress.
    mayBeOlder: true,
    evidence: collectEvidence(task, machine),
  };
}

/** Reports a boot that is stuck at one task. The cause usually has a finding of its own. */
export function findStuckBoot(machine: NodeContext): FindingDraft | null {
  const { node, now, getReading } = asOfReading(machine, machine.getReading('kernelLog'));
  if (getLastValue(node.facts.machineStatus)?.stage !== 'booting') return null;
  const log = getLastList(getReading('kernelLog'));
  const { task } = findOpenTask(log);
  const since = toLocalClock(node, task?.startedAt);
  if (task === null || (since !== null && now - since < maxBootDurationMs)) return null;
  return {
    name: 'stage',
    text: `still booting${formatTaskSuffix(task)}`,
    next: getTaskHint(task),
    since,
    evidence: collectEvidence(task, machine),
  };
}
