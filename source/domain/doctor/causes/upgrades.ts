import type { AdviceStep, StepOf } from '../../advice/steps.ts';
import { versionPlaceholder } from '../../advice/steps.ts';
import { describeUpgradeBlame } from '../../apps/summary.ts';
import type { Application } from '../../apps/types.ts';
import type { VersionChange } from '../../cluster/nodes/version-change.ts';
import { describeVersionChange } from '../../cluster/nodes/version-change.ts';
import { getAppName } from '../../kubernetes/workload.ts';
import {
  adviseRevertInGit,
  listRevertSteps,
  namesVersion,
  type UpgradeControllerObject,
} from '../../upgraders/controller.ts';
import type { OutsideUpgrade } from '../../upgraders/outside-upgrade.ts';
import {
  buildCheckIfFound,
  type DoctorCheck,
  type DoctorFinding,
  type FindingEvidenceItem,
  type Remedy,
  withRemedy,
} from '../finding.ts';

export interface UpgradeSources {
  readonly upgraders?: readonly UpgradeControllerObject[] | undefined;
  readonly outsideUpgrade?: OutsideUpgrade | null | undefined;
  readonly now: number;
}

export function checkOutsideUpgrade({ outsideUpgrade }: UpgradeSources): readonly DoctorCheck[] {
  if (!outsideUpgrade?.hold) return [];
  const { kind, address, ...hold } = outsideUpgrade.hold;
  return buildCheckIfFound('upgrade', '', {
    ...hold,
    name: 'upgrade-stuck',
    key: `upgrade-stuck:${kind}`,
    node: address,
  });
}

/** A controller would undo a downgrade, so its object comes first. The text continues a sentence. */
export function adviseGoingBack(
  { from, to }: VersionChange,
  { upgraders = [] }: UpgradeSources,
): { readonly next: string; readonly first?: readonly AdviceStep[]; readonly step: StepOf<'upgrade'> } {
  const keeper = upgraders.find((upgrader) => namesVersion(upgrader, to));
  if (from === null) {
    const next = 'revert it in Git, whose history has the version from before';
    return { next, step: { action: 'upgrade', to: versionPlaceholder, isDryRun: true } };
  }
  return keeper
    ? {
        next: `${adviseRevertInGit(keeper, from)}. First check that the cluster can go back`,
        first: listRevertSteps(keeper),
        step: { action: 'upgrade', to: from, isDryRun: true },
      }
    : { next: `go back to ${from}`, step: { action: 'upgrade', to: from } };
}

/** Returns null unless the application has been failing since an upgrade. A cure for the error itself stays first. */
function blameUpgrade(
  { key, blame }: Application,
  known: Remedy,
  sources: UpgradeSources,
): { readonly evidence: FindingEvidenceItem; readonly remedy: Remedy } | null {
  if (!blame) return null;
  const evidence = {
    label: 'upgrade',
    text: `${getAppName(key)} ${describeUpgradeBlame(blame, sources.now)}`,
    afterBlame: describeVersionChange(blame.node, blame.change, sources.now),
  };
  const { next, first = [], step } = adviseGoingBack(blame.change, sources);
  if (!known.isCauseUnknown)
    return {
      evidence,
      remedy: {
        ...known,
        next: `${known.next} To undo the upgrade instead, ${next}.`,
        steps: [...(known.steps ?? []), { ...step, isDryRun: true }],
      },
    };
  const lead = blame.isProven
    ? 'The upgrade is the likely cause. To undo it'
    : 'If the application worked before the upgrade';
  return { evidence, remedy: { next: `${lead}, ${next}.`, steps: [...first, step], isWayBack: true } };
}

/** Ties a finding to the upgrade since which its applications fail. */
export function withUpgradeBlame(
  finding: DoctorFinding,
  apps: readonly Application[],
  sources: UpgradeSources,
): DoctorFinding {
  const app = apps.find(({ blame }) => blame);
  const blamed = app && blameUpgrade(app, finding, sources);
  if (!blamed) return finding;
  const evidence = [blamed.evidence, ...(finding.evidence ?? [])];
  return { ...withRemedy(finding, blamed.remedy), isSinceUpgrade: true, evidence };
}
