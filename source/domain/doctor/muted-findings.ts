import { toAppFault } from '../apps/summary.ts';
import { includesFault, isFaultMuted, listMutesOf, type Mute } from '../base/mutes.ts';
import { isApplicationFinding, isProblemFinding } from '../cluster/status/finding-kinds.ts';
import { type CauseWithEffects, groupByRootCause, includesProblem } from './causes/causes.ts';
import type { DiagnosedCluster } from './checks.ts';
import { canBeMuted, type DoctorFinding, isFindingMuted, toFindingFault } from './finding.ts';
import { isFindingAbout } from './pods/system-pods.ts';

/** A finding about applications is muted with the last of them. */
function areItsAppsMuted(
  finding: DoctorFinding,
  { problemApps = [] }: DiagnosedCluster,
  mutes: readonly Mute[],
): boolean {
  const apps = isApplicationFinding(finding) ? problemApps.filter((app) => isFindingAbout(finding, app)) : [];
  return apps.length > 0 && apps.every((app) => isFaultMuted(toAppFault(app), mutes));
}

export interface MutedSplit {
  /** The problems and notices that no mute hides, the most urgent first. */
  readonly open: readonly CauseWithEffects[];
  /** The muted findings. */
  readonly hidden: readonly DoctorFinding[];
  /** The muted causes, with the effects that they hide. */
  readonly hiddenChains: readonly CauseWithEffects[];
}

/** A kind that config.json mutes hides all its effects. A mute on the screen hides no bad one that has come since. */
export function splitMutedFindings(
  findings: readonly DoctorFinding[],
  cluster: DiagnosedCluster,
  names: readonly string[],
  mutes: readonly Mute[] = [],
): MutedSplit {
  const isMuted = (finding: DoctorFinding): boolean =>
    isFindingMuted(finding, names, mutes) || areItsAppsMuted(finding, cluster, mutes);
  const isHidden = (finding: DoctorFinding): boolean => !isProblemFinding(finding) && isMuted(finding);
  function isKept(effect: DoctorFinding, cause: DoctorFinding): boolean {
    if (!canBeMuted(effect)) return true;
    if (names.includes(cause.name) || effect.severity !== 'bad' || isMuted(effect)) return false;
    return !listMutesOf(toFindingFault(cause), mutes).some(({ faults }) =>
      includesFault(faults, toFindingFault(effect)),
    );
  }
  const problemChains = groupByRootCause(findings.filter((finding) => !isHidden(finding)));
  const accepted = problemChains.filter(({ cause }) => isMuted(cause));
  const hidden = [...findings.filter(isHidden), ...accepted.map(({ cause }) => cause)];
  if (cluster.isReport) {
    const open = problemChains.filter((chain) => includesProblem(chain) || !accepted.includes(chain));
    return { open, hidden, hiddenChains: [] };
  }
  const kept = accepted.flatMap(({ cause, follows }) => follows.filter((effect) => isKept(effect, cause)));
  return {
    open: [...groupByRootCause(kept), ...problemChains.filter((chain) => !accepted.includes(chain))],
    hidden,
    hiddenChains: accepted.map(({ cause, follows }) => ({
      cause,
      follows: follows.filter((finding) => !kept.includes(finding)),
    })),
  };
}
