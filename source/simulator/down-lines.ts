import { isTalosctlFrom, type Scenario } from './scenario.ts';

/** Builds the lines that talosctl prints while a node goes down, with the wording of the recordings. */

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
  /** If true, the node installs before it goes down, as it does up to Talos 1.12. */
  readonly upgrades: boolean;
  readonly powerCycle?: boolean;
}

/** Returns one group of lines for each task. */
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

export function shutdownTasks({ drains }: { readonly drains: boolean }): readonly Task[] {
  return [['storeShutdown', 'storeShutdownEmergency'], ...(drains ? [drain] : []), ...stopping];
}

export interface ResetSequenceOptions {
  readonly graceful: boolean;
  /** If true, the machine leaves etcd. */
  readonly leaves: boolean;
  /** Selects whether the whole system disk, some of its partitions, or nothing on it is wiped. */
  readonly system: 'disk' | 'partitions' | null;
  readonly userDisks: boolean;
}

export function resetTasks({ graceful, leaves, system, userDisks }: ResetSequenceOptions): readonly Task[] {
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

/** Returns one group of lines for each task. */
export function taskLines(sequence: string, tasks: readonly Task[]): readonly (readonly string[])[] {
  return tasks.map((task, at) => [
    ...(at === 0 ? [`sequence: ${sequence} action: START`] : []),
    ...begins(task),
    ...ends(task),
  ]);
}

/** This is the last event that a machine sends, from which talosctl knows that it is going down. */
export const lastPhase = 'phase: stopEverything action: START';

/** When a task fails, the sequence ends and the machine stays as it is (v1alpha1_controller.go, Run). */
export function failureLines(
  sequence: 'reset' | 'shutdown',
  tasks: readonly Task[],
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
