import type { AdviceStep } from '../advice/steps.ts';
import type { AppRecord } from '../apps/types.ts';
import { joinFirst } from '../base/count-text.ts';
import { minuteMs } from '../base/duration.ts';
import { parseWorkloadKey } from '../kubernetes/workload.ts';

export type UpgraderProgram = 'tuppr' | 'system-upgrade-controller';

/** Times are by this computer's clock. */
export interface UpgraderProgress {
  /** `waiting` is between two nodes, and `checking` after a failed health check. `idle` includes a closed window. */
  readonly phase: 'idle' | 'waiting' | 'checking' | 'working' | 'failed';
  /** In the controller's own words. */
  readonly message: string;
  /** These two have names in Kubernetes. */
  readonly current: readonly string[];
  readonly completed: readonly string[];
  readonly failed: readonly { readonly node: string; readonly error: string }[];
  /** When this phase began, as far as the object tells. */
  readonly since: number;
  /** When its spec was last edited. */
  readonly editedAt?: number;
  /** When it began to drain the node itself. It uncordons the node between its attempts. */
  readonly drainingSince?: number;
  readonly healthChecks: readonly string[];
  /** It selects only some of the nodes. */
  readonly isPartial: boolean;
}

/** An object that tells a controller in the cluster which version to install. */
export interface UpgradeControllerObject {
  readonly program: UpgraderProgram;
  readonly kind: string;
  readonly name: string;
  readonly product: 'Talos' | 'Kubernetes';
  /** The version that the controller installs, or null if the object names none. */
  readonly version: string | null;
  readonly isSuspended: boolean;
  /** tuppr is in the middle of an upgrade. It refuses a new spec while it works on a node (ValidateUpdateInProgress). */
  readonly isBusy?: true;
}

/** What holds up the work on one node. */
export interface NodeObstacles {
  /** Its name in Kubernetes. */
  readonly node: string;
  /** Null if it is not cordoned, or the time is unknown. */
  readonly cordonedAt: number | null;
  /** The pods that their disruption budgets keep on it. `isPermanent`: waiting does not help. */
  readonly blocked: readonly { readonly pod: string; readonly budget: string; readonly isPermanent: boolean }[];
  /** The latest pod of its upgrade Job that has failed. */
  readonly failedJob?: { readonly pod: string; readonly lines: readonly string[] };
}

/** A controller's object for Talos, as the live view follows it. */
export interface Upgrader extends UpgradeControllerObject {
  readonly progress: UpgraderProgress;
  readonly obstacles: readonly NodeObstacles[];
}

/** A controller that runs in the cluster. Its Jobs are in its own namespace. */
export interface RunningUpgrader {
  readonly program: UpgraderProgram;
  readonly namespace: string;
}

const programs: readonly UpgraderProgram[] = ['tuppr', 'system-upgrade-controller'];

/** Finds the controllers by their names and images, so that a cluster without one is asked nothing. */
export function findRunningUpgraders(apps: AppRecord): readonly RunningUpgrader[] {
  const all = [...apps.values()];
  return programs.flatMap((program) => {
    const app = all.find(({ key, pods }) => key.endsWith(`/${program}`) || pods[0]?.image.includes(`/${program}`));
    return app ? { program, namespace: parseWorkloadKey(app.key).namespace } : [];
  });
}

/** Objects name a version with or without its "v". */
export const namesVersion = ({ version }: Pick<UpgradeControllerObject, 'version'>, other: string | null): boolean =>
  version !== null && version.replace(/^v/, '') === other?.replace(/^v/, '');

/** tuppr ignores an object with this annotation, whatever its value. */
export const tupprSuspendAnnotation = 'tuppr.home-operations.com/suspend';

export const toSuspendStep = ({ kind, name }: UpgradeControllerObject): AdviceStep => ({
  action: 'annotate upgrader',
  kind,
  name,
  annotation: `${tupprSuspendAnnotation}=true`,
});

/** The steps that `adviseRevertInGit` names. */
export const listRevertSteps = (upgrader: UpgradeControllerObject): readonly AdviceStep[] =>
  upgrader.isBusy && !upgrader.isSuspended ? [toSuspendStep(upgrader)] : [];

/** Flux and Argo CD restore the object from Git, and the controller then upgrades again. */
export function adviseRevertInGit(upgrader: UpgradeControllerObject, version: string): string {
  const { program, kind, name, isSuspended, isBusy } = upgrader;
  const resume = isSuspended || isBusy ? `, remove the annotation ${tupprSuspendAnnotation}` : '';
  const revert = `set ${version} in Git (${kind} "${name}")${resume}, and ${program} goes back to it`;
  return isBusy && !isSuspended
    ? `suspend ${program}, which refuses a revert while it works. Let its running Job finish, then ${revert}`
    : revert;
}

/** tuppr writes the new install image into a node's configuration within this time of its boot. */
export const tupprImageUpdateMs = 15 * minuteMs;

/** Work that takes longer is stuck, and a change from here may be its cure. */
const maxAwaitedWorkMs = 10 * minuteMs;

/** A controller takes no Lease, and reboots its node without another check. Only its object shows its work in time. */
export function findControllerBlocker(upgraders: readonly Upgrader[], now: number): string | null {
  const busy = upgraders.find(({ progress }) => progress.current.length > 0 && now - progress.since < maxAwaitedWorkMs);
  if (!busy) return null;
  return `${busy.program} is upgrading ${joinFirst(busy.progress.current, 3)}; continue once it has finished`;
}
