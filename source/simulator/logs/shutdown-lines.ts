import { isTalosctlAtLeast, type Scenario } from '../cluster/scenario.ts';

/** Builds the lines that talosctl prints while a node goes down, with the wording of the recordings. */

export type SequenceTask = readonly [phase: string, task: string];

export const buildTaskStartLines = ([phase, task]: SequenceTask) => [
  `phase: ${phase} action: START`,
  `task: ${task} action: START`,
];
export const buildTaskStopLines = ([phase, task]: SequenceTask) => [
  `task: ${task} action: STOP`,
  `phase: ${phase} action: STOP`,
];

const stopDbusTask: SequenceTask = ['dbus', 'stopDBus'];

const unmountTasks: readonly SequenceTask[] = [
  ['stopServices', 'stopServicesForUpgrade'],
  ['umount', 'unmountPodMounts'],
  ['unmountBind', 'unmountSystemDiskBindMounts'],
  ['unmountSystem', 'unmountEphemeralPartition'],
  ['volumeFinalize', 'teardownLifecycle'],
];

const stopTasks: readonly SequenceTask[] = [['cleanup', 'stopAllPods'], stopDbusTask, ...unmountTasks];

const drainTask: SequenceTask = ['drain', 'cordonAndDrainNode'];

const kexecTask: SequenceTask = ['kexec', 'kexecPrepare'];

const upgradeTasks: readonly SequenceTask[] = [
  ['upgrade', 'upgrade'],
  ['meta', 'reloadMeta'],
];

interface RebootLineOptions {
  /** If true, the upgrade is installed as part of the shutdown sequence, as in Talos 1.12 and earlier. */
  readonly upgrades: boolean;
  readonly powerCycle?: boolean;
}

/** Returns one group of lines for each task. */
export function buildRebootSequenceLines(
  scenario: Scenario,
  { upgrades, powerCycle = false }: RebootLineOptions,
): readonly (readonly string[])[] {
  const tasks = [
    ...(upgrades ? [drainTask] : []),
    ...stopTasks,
    ...(upgrades ? upgradeTasks : []),
    ...(powerCycle ? [] : [kexecTask]),
  ];
  const [first = [], ...rest] = buildTaskLines(upgrades ? 'upgrade' : 'reboot', tasks);
  // From 1.12 on talosctl subscribes again when a reboot starts, and so misses the start of the first task.
  const resubscribes = !upgrades && isTalosctlAtLeast(12, scenario);
  return [
    resubscribes ? first.toSpliced(1, 2, 'error: reboot sequence completed') : first,
    ...rest,
    [...buildTaskStartLines(['stopEverything', 'stopAllServices']), 'error: stopAllServices task completed'],
  ];
}

export function listShutdownTasks({ drains }: { readonly drains: boolean }): readonly SequenceTask[] {
  return [['storeShutdown', 'storeShutdownEmergency'], ...(drains ? [drainTask] : []), ...stopTasks];
}

export interface ResetSequenceOptions {
  readonly graceful: boolean;
  readonly leaves: boolean;
  /** Selects whether the whole system disk, some of its partitions, or nothing on it is wiped. */
  readonly system: 'disk' | 'partitions' | null;
  readonly userDisks: boolean;
}

export function listResetTasks({ graceful, leaves, system, userDisks }: ResetSequenceOptions): readonly SequenceTask[] {
  const onlyIf = (condition: boolean, ...task: SequenceTask): readonly SequenceTask[] => (condition ? [task] : []);
  return [
    ...(graceful ? [drainTask] : []),
    ['cleanup', graceful ? 'removeAllPods' : 'stopAllPods'],
    stopDbusTask,
    ...onlyIf(leaves, 'leave', 'leaveEtcd'),
    ['preReset', 'sendResetSignal'],
    ...unmountTasks,
    ...onlyIf(system === 'disk', 'reset', 'resetSystemDisk'),
    ...onlyIf(system === 'partitions', 'resetSpec', 'resetSystemDiskSpec'),
    ...onlyIf(userDisks, 'resetUserDisks', 'resetUserDisks'),
  ];
}

/** Returns one group of lines for each task. */
export function buildTaskLines(sequence: string, tasks: readonly SequenceTask[]): readonly (readonly string[])[] {
  return tasks.map((task, at) => [
    ...(at === 0 ? [`sequence: ${sequence} action: START`] : []),
    ...buildTaskStartLines(task),
    ...buildTaskStopLines(task),
  ]);
}

/** The last event that a machine sends, from which talosctl knows that it is going down. */
export const finalPhaseLine = 'phase: stopEverything action: START';

/** When a task fails, the sequence ends. The machine then reboots, or powers off in a shutdown (machined/main.go). */
export function buildSequenceFailureLines(
  sequence: 'reset' | 'shutdown',
  tasks: readonly SequenceTask[],
  failing: string,
  reason: string,
): readonly string[] {
  const phase = tasks.findIndex(([, task]) => task === failing) + 1;
  const message = `error running phase ${phase} in ${sequence} sequence: task 1/1: failed, ${reason}`;
  const failure = `sequence failed: ${message}`;
  return [
    `sequence: ${sequence} action: NOOP error: [code: ${failure} message: FATAL]`,
    `error: sequence error: ${failure}`,
    `sequence error: ${failure}`,
  ];
}
