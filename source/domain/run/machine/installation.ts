import { canInstallWithoutReboot } from '../../cluster/history/installations.ts';
import { getBootEntryVersion } from '../../talos/boot-entries.ts';
import type { CurrentStep } from '../kinds/kind.ts';
import type { InstallStatus, NodeObservation, RunPlanNode, StateBeforeStep, StepAttempt } from '../types.ts';
import { getOtherBootVersion, hasRebooted, isSuccessfulExit } from '../verify/health.ts';
import type { ProgressStep, ReportedProgress } from './progress.ts';

/*
 * Talos finishes an installation without talosctl. A second one before the reboot replaces the running image, which is
 * the only one known to boot (docs/dev/talos.md, "Boot entries").
 */

/** For a node that has not rebooted. Its boot loader decides what talosctl's report leaves open or gets wrong. */
export function resolveInstallStatus(
  reported: InstallStatus,
  toVersion: string,
  before: StateBeforeStep,
  now: NodeObservation,
): InstallStatus {
  if (reported === 'yes') return 'yes';
  const entry = getOtherBootVersion(now);
  if (entry === null) return now.defaultVersion !== undefined && now.isInstalling === false ? 'no' : reported;
  // A default from before the step may be left over from flashing the disk.
  if (entry === before.defaultVersion) return reported;
  return getBootEntryVersion(entry) === toVersion ? 'yes' : 'not known';
}

/** Whether an image may be waiting for its first boot. A reboot is safe either way, but another installation is not. */
export const mayAwaitFirstBoot = ({ node, nodeState: { condition } }: CurrentStep): boolean =>
  condition === 'installed, not rebooted' ||
  (condition === 'perhaps installed' && canInstallWithoutReboot(node.fromVersion));

export const isDrainPlanned = ({ node: { command } }: Pick<CurrentStep, 'node'>): boolean =>
  command.drainByRun !== undefined || command.command.includes('--drain-timeout');

/**
 * The reboot that finishes an upgrade drains as the upgrade would have. A node that talosctl has left cordoned has
 * had its drain, and if that is stuck, this reboot is the way past it.
 */
export const shouldDrainForRepair = (turn: CurrentStep): boolean =>
  isDrainPlanned(turn) &&
  (turn.nodeState.observation?.cordoned === false || turn.node.command.drainByRun !== undefined);

type VersionChange = Pick<RunPlanNode, 'fromVersion' | 'toVersion'>;

/** An upgrade may change only the image. */
export const formatOldSystem = ({ fromVersion, toVersion }: VersionChange): string =>
  fromVersion === toVersion ? 'the old image' : fromVersion;

export const formatNewSystem = ({ fromVersion, toVersion }: VersionChange): string =>
  fromVersion === toVersion ? 'the new image' : toVersion;

/** Whether the step has begun to install, and nothing has been started that would reboot the node. */
export const isBeforeReboot = (step: StepAttempt | null): boolean => step?.install !== undefined && !step.isStarted;

/** The exit code is unknown if the supervisor was killed, but the installer's own result is in the output. */
export const hasInstalled = ({ end, installed }: Pick<StepAttempt, 'end' | 'installed'>): boolean =>
  installed === 'yes' && (end?.kind === 'unknown' || isSuccessfulExit(end));

/** Somebody else may have rebooted the node since its check. It must not go down a second time. */
export function findRebootBlocker({ node, nodeState: { before } }: CurrentStep, now: NodeObservation): string | null {
  if (before && hasRebooted(before, now)) return `${node.name} has been rebooted by somebody else`;
  return now.stage === null || now.stage === 'running' || now.stage === 'booting'
    ? null
    : `${node.name} is ${now.stage}`;
}

/** Joins the reports of a command's two parts. `install` is missing if an earlier talos-tui has followed it. */
export function joinProgress(install: ReportedProgress | undefined, reboot: ReportedProgress): ReportedProgress {
  const done = (['pull', 'install'] as const).map(
    (name): ProgressStep =>
      install?.steps.find((step) => step.name === name) ?? {
        name,
        state: 'done',
        text: null,
        startedAt: null,
        endedAt: null,
      },
  );
  return { ...reboot, steps: [...done, ...reboot.steps] };
}

/** After "upgrade completed" the parser expects the next step, which a call with `--no-reboot` never takes. */
export const withRebootAhead = (install: ReportedProgress): ReportedProgress => ({
  ...install,
  steps: install.steps.map((step) =>
    step.name === 'pull' || step.name === 'install'
      ? step
      : { name: step.name, state: 'waiting', text: null, startedAt: null, endedAt: null },
  ),
});
