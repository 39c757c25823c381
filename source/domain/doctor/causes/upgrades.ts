import { describeUpgradeBlame } from '../../apps/summary.ts';
import type { Application } from '../../apps/types.ts';
import { talosTuiLine } from '../../base/command-line.ts';
import type { VersionChange } from '../../cluster/nodes/version-change.ts';
import { getAppName } from '../../kubernetes/workload.ts';
import { adviseRevertInGit, namesVersion, type UpgradeControllerObject } from '../../upgraders/controller.ts';
import type { OutsideUpgrade } from '../../upgraders/outside-upgrade.ts';
import { buildCheckIfFound, type DoctorCheck, type DoctorFinding, type Remedy, withRemedy } from '../finding.ts';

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
): Required<Pick<Remedy, 'next' | 'run'>> {
  const keeper = upgraders.find((one) => namesVersion(one, to));
  if (from === null) {
    const next = 'revert it in Git, whose history has the version from before';
    return { next, run: talosTuiLine('upgrade', '--dry-run', '--to', 'VERSION') };
  }
  return keeper
    ? {
        next: `${adviseRevertInGit(keeper, from)}. First check that the cluster can go back`,
        run: talosTuiLine('upgrade', '--dry-run', '--to', from),
      }
    : { next: `go back to ${from}`, run: talosTuiLine('upgrade', '--to', from) };
}

/** Ties a finding to the upgrade since which its applications fail. A cure for the error itself stays first. */
export function withUpgradeBlame(
  finding: DoctorFinding,
  apps: readonly Application[],
  sources: UpgradeSources,
): DoctorFinding {
  const app = apps.find(({ blame }) => blame);
  if (!app?.blame) return finding;
  const { isProven, change } = app.blame;
  const text = `${getAppName(app.key)} ${describeUpgradeBlame(app.blame, sources.now)}`;
  const linked = {
    ...finding,
    isSinceUpgrade: true as const,
    evidence: [{ label: 'upgrade', text }, ...(finding.evidence ?? [])],
  };
  const { next, run } = adviseGoingBack(change, sources);
  if (!finding.isCauseUnknown)
    return { ...linked, next: `${finding.next} To undo the upgrade instead, ${next}: ${run}` };
  const lead = isProven ? 'The upgrade is the likely cause. To undo it' : 'If it worked before the upgrade';
  return withRemedy(linked, { next: `${lead}, ${next}.`, run });
}
