import { talosctlLine } from '../command-line.ts';
import { lastValue } from '../loaded.ts';
import { readLine } from '../logs/line.ts';
import { isFrom } from '../minors.ts';
import { freshBoot } from '../on-the-way.ts';
import { cleanError, listTalosMessages } from './complaint-log.ts';
import { type NodeFinding, toOurClock } from './finding.ts';
import { oncePerLog } from './kernel-log.ts';
import type { DiagnosedNode } from './patient.ts';
import { cleanLine } from './witness-line.ts';

type Machine = Pick<DiagnosedNode, 'node' | 'now' | 'getDetail'>;

/** A step of a boot, reboot, upgrade or reset that Talos has started but not finished. */
interface OpenTask {
  readonly name: string;
  /** The time is by the machine's clock. It is null if the log no longer contains the task's start. */
  readonly startedAt: number | null;
  readonly lastMessage: string;
}

/** Returns the unfinished task that logged last. The tasks of one phase run concurrently. */
const openTaskIn = oncePerLog((lines: readonly string[]): { readonly task: OpenTask | null } => {
  const open = new Map<string, OpenTask>();
  for (const line of lines) {
    if (/\[talos\] phase /.test(line)) open.clear();
    const [, name, message] = /\[talos\] task (\w+) \(\d+\/\d+\): (.*)/.exec(line) ?? [];
    if (name === undefined || message === undefined) continue;
    const startedAt = message === 'starting' ? readLine(line, 0).time : (open.get(name)?.startedAt ?? null);
    open.delete(name);
    if (!/^(?:done,|failed:)/.test(message)) open.set(name, { name, startedAt, lastMessage: message });
  }
  return { task: [...open.values()].at(-1) ?? null };
});

/** Returns the machine time of the last phase change in a reboot or shutdown, or null if none is running. */
function lastPhaseAt(log: readonly string[]): number | null {
  const sequence = log.findLast((line) => /\[talos\] \w+ sequence: /.test(line)) ?? '';
  const phase = log.findLast((line) => /\[talos\] phase /.test(line));
  return phase && /(?:reboot|shutdown) sequence: \d/.test(sequence) ? readLine(phase, 0).time : null;
}

function collectEvidence(task: OpenTask | null, { node, getDetail }: Machine): NonNullable<NodeFinding['evidence']> {
  const log = lastValue(getDetail('kernelLog')) ?? [];
  const from = toOurClock(node, task?.startedAt) ?? Number.POSITIVE_INFINITY;
  // The task waits for work that a volume controller does, so that controller's error is relevant.
  const failure = listTalosMessages({ node, getDetail }).findLast(
    ({ at, controller, error }) => at >= from && error !== '' && controller?.startsWith('block.'),
  );
  const blocked = log.findLast((line) => line.includes('blocked for more than'));
  return [
    ...(failure ? [{ label: 'Talos log', text: cleanError(failure.error) }] : []),
    ...(task && task.lastMessage !== 'starting' ? [{ label: task.name, text: cleanLine(task.lastMessage) }] : []),
    ...(blocked === undefined ? [] : [{ label: 'kernel', text: cleanLine(blocked) }]),
  ];
}

const atTask = (task: OpenTask | null): string => (task ? `, at the task ${task.name}` : '');

/** The task names come from Talos' v1alpha1_sequencer_tasks.go. */
const writesDisk = /^(?:upgrade|install|wipe|reset)/;
const hints: readonly (readonly [task: RegExp, hint: string])[] = [
  [/^cordonAndDrain/, 'Check which pods are left on it, and their PodDisruptionBudgets.'],
  [/^leaveEtcd/, 'Check that etcd has a quorum.'],
  [
    /^(?:stop|unmount|teardown)/,
    'A pod or a volume probably cannot be released. Check that its storage (NFS, iSCSI, Ceph) is reachable.',
  ],
  [/^mount/, 'Check its volumes in the disks tab.'],
  [/^startAllServices/, 'Check the services that are not up.'],
];

const hintFor = (task: OpenTask | null): string =>
  hints.find(([name]) => name.test(task?.name ?? ''))?.[1] ??
  'Check its kernel log or its console for what it is waiting for.';

function adviceFor({ node }: Machine, stage: string, task: OpenTask | null): Pick<NodeFinding, 'next' | 'run'> {
  if (writesDisk.test(task?.name ?? '')) {
    return {
      next: 'It is writing to its disk, which can take a long time. Watch its kernel log, and keep it powered on.',
    };
  }
  // If the task is unknown, the machine may be writing to its disk, so no power cycle is suggested.
  if (task === null && (stage === 'upgrading' || stage === 'resetting')) return { next: hintFor(task) };
  // A reboot can interrupt only a reboot or a reset (runtime/sequencer.go), and would leave a reset half done.
  const version = lastValue(node.facts.version)?.talosVersion ?? null;
  return stage === 'rebooting' && isFrom('1.12', version) === true
    ? {
        next: `${hintFor(task)} If that does not help, force the reboot, which skips stopping pods and services.`,
        run: talosctlLine('-n', node.address, 'reboot', '--mode=force'),
      }
    : { next: `${hintFor(task)} As a last resort, power-cycle it.` };
}

/** An orderly shutdown takes a few minutes at most. */
const stuckAfterMs = 10 * 60_000;

/** Reports a shutdown that has stopped making progress, usually because a volume cannot be unmounted. */
export function stuckEnding(machine: Machine): NodeFinding | null {
  const { node, now, getDetail } = machine;
  const { stage = '', changedAt } = lastValue(node.facts.machineStatus) ?? {};
  const log = lastValue(getDetail('kernelLog')) ?? [];
  const open = openTaskIn(log).task;
  // A start task is left over from the boot, which means that the log predates the current stage.
  const task = open?.name.startsWith('start') ? null : open;
  // Service changes alone cannot date the start, because the drain comes first and changes no service.
  const begun = toOurClock(node, task?.startedAt ?? lastPhaseAt(log) ?? changedAt) ?? 0;
  // Health checks and restart loops continue while the machine hangs, so they do not count as progress.
  const stops = (lastValue(node.facts.services) ?? []).filter(
    ({ state }) => begun === 0 || (state !== 'Running' && state !== 'Waiting'),
  );
  const since = Math.max(begun, ...stops.map((one) => one.changedAt ?? 0));
  if (since === 0 || now - since < stuckAfterMs) return null;
  return {
    name: 'stuck',
    key: 'stage',
    gravity: 'bad',
    text: `hangs while ${stage}${atTask(task)}`,
    ...adviceFor(machine, stage, task),
    opens: { tab: 'events' },
    since,
    evidence: collectEvidence(task, machine),
  };
}

/** Reports a boot that is stuck at one task. The cause usually has a finding of its own. */
export function stuckBoot(machine: Machine): NodeFinding | null {
  const { node, now, getDetail } = machine;
  if (lastValue(node.facts.machineStatus)?.stage !== 'booting') return null;
  const log = lastValue(getDetail('kernelLog')) ?? [];
  const { task } = openTaskIn(log);
  const since = toOurClock(node, task?.startedAt);
  if (task === null || (since !== null && now - since < freshBoot)) return null;
  return {
    name: 'stage',
    key: 'stage',
    gravity: 'warning',
    text: `still booting${atTask(task)}`,
    next: hintFor(task),
    opens: { tab: 'events' },
    since,
    evidence: collectEvidence(task, machine),
  };
}
