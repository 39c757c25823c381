import { isTalosctlFrom, type Scenario } from './scenario.ts';

/** What talosctl writes of a node's sequences while it waits for a reboot, in the words of the recordings. */

export type Task = readonly [phase: string, task: string];

export const begins = ([phase, task]: Task) => [`phase: ${phase} action: START`, `task: ${task} action: START`];
export const ends = ([phase, task]: Task) => [`task: ${task} action: STOP`, `phase: ${phase} action: STOP`];

const dbus: Task = ['dbus', 'stopDBus'];

const unmounting: readonly Task[] = [
  ['stopServices', 'stopServicesForUpgrade'],
  ['umount', 'unmountPodMounts'],
  ['unmountBind', 'unmountSystemDiskBindMounts'],
  ['unmountSystem', 'unmountEphemeralPartition'],
  ['volumeFinalize', 'teardownLifecycle'],
];

const stopping: readonly Task[] = [['cleanup', 'stopAllPods'], dbus, ...unmounting];

const drain: Task = ['drain', 'cordonAndDrainNode'];

const kexec: Task = ['kexec', 'kexecPrepare'];

const ofUpgrade: readonly Task[] = [
  ['upgrade', 'upgrade'],
  ['meta', 'reloadMeta'],
];

interface DownOptions {
  /** The node installs before it goes down, as up to Talos 1.12. */
  readonly upgrades: boolean;
  readonly powerCycle?: boolean;
}

/** The lines of a machine that reboots, in a group for each task. */
export function downLines(
  scenario: Scenario,
  { upgrades, powerCycle = false }: DownOptions,
): readonly (readonly string[])[] {
  const tasks = [
    ...(upgrades ? [drain] : []),
    ...stopping,
    ...(upgrades ? ofUpgrade : []),
    ...(powerCycle ? [] : [kexec]),
  ];
  const [first = [], ...rest] = taskLines(upgrades ? 'upgrade' : 'reboot', tasks);
  // From 1.12 on talosctl subscribes again when a reboot starts, and so misses the start of the first task.
  const resubscribes = !upgrades && isTalosctlFrom(12, scenario);
  return [
    resubscribes ? first.toSpliced(1, 2, 'error: reboot sequence completed') : first,
    ...rest,
    [...begins(['stopEverything', 'stopAllServices']), 'error: stopAllServices task completed'],
  ];
}

/** What the lines of a shutdown depend on. */
export function shutdownTasks({ drains }: { readonly drains: boolean }): readonly Task[] {
  return [['storeShutdown', 'storeShutdownEmergency'], ...(drains ? [drain] : []), ...stopping];
}

/** What a reset was asked for. */
export interface ResetCourse {
  readonly graceful: boolean;
  /** Whether the machine leaves etcd. */
  readonly leaves: boolean;
  /** The system disk as a whole, some of its partitions, or nothing of it. */
  readonly system: 'disk' | 'partitions' | null;
  readonly userDisks: boolean;
}

export function resetTasks({ graceful, leaves, system, userDisks }: ResetCourse): readonly Task[] {
  const onlyWhere = (condition: boolean, ...task: Task): readonly Task[] => (condition ? [task] : []);
  return [
    ...(graceful ? [drain] : []),
    ['cleanup', graceful ? 'removeAllPods' : 'stopAllPods'],
    dbus,
    ...onlyWhere(leaves, 'leave', 'leaveEtcd'),
    ['preReset', 'sendResetSignal'],
    ...unmounting,
    ...onlyWhere(system === 'disk', 'reset', 'resetSystemDisk'),
    ...onlyWhere(system === 'partitions', 'resetSpec', 'resetSystemDiskSpec'),
    ...onlyWhere(userDisks, 'resetUserDisks', 'resetUserDisks'),
  ];
}

/** A group of lines for each task. */
export function taskLines(sequence: string, tasks: readonly Task[]): readonly (readonly string[])[] {
  return tasks.map((task, at) => [
    ...(at === 0 ? [`sequence: ${sequence} action: START`] : []),
    ...begins(task),
    ...ends(task),
  ]);
}

/** The last words before talosctl knows that the machine goes: the machine says no more than that. */
export const lastPhase = 'phase: stopEverything action: START';

/** What is said when a task fails: the sequence ends, and the machine stays as it is (v1alpha1_controller.go, Run). */
export function failureLines(
  sequence: 'reset' | 'shutdown',
  tasks: readonly Task[],
  failing: string,
  reason: string,
): readonly string[] {
  const phase = tasks.findIndex(([, task]) => task === failing) + 1;
  const words = `error running phase ${phase} in ${sequence} sequence: task 1/1: failed, ${reason}`;
  const failure = `sequence failed: ${words}`;
  return [
    `sequence: ${sequence} action: NOOP error: [code: ${failure} message: FATAL]`,
    `error: sequence error: ${failure}`,
    `sequence error: ${failure}`,
  ];
}
