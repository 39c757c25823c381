import { getLoadError } from '../../base/loaded.ts';
import { isUnresponsive } from '../../cluster/nodes/node.ts';
import { getTalosVersion } from '../../cluster/nodes/node-facts.ts';
import { makeFinding, makeOverridableBlocker, makeWarning } from '../../preflight/finding.ts';
import type { PlanInput } from '../../preflight/plan.ts';
import type { Finding } from '../../preflight/survey.ts';
import { describeUntestedTalos, untestedTalosKey } from '../../talos/tested-minor.ts';
import type { NodeGoingDown } from '../going-down.ts';
import { getDiskLayout, getNodeWipe, getPartName, isSystemVolume, type NodeWipe } from '../node-wipe.ts';
import { isRejoiningAfterReset, isSystemDiskWiped, type ResetTask } from '../types.ts';
import { nameStackLoss } from '../wipe-text.ts';

export function checkTalosIsTested({ record, name }: NodeGoingDown): readonly Finding[] {
  const reason = describeUntestedTalos(name, getTalosVersion(record));
  if (reason === null) return [];
  const risk = `${reason}, so a reset may wipe more than this plan says`;
  return [makeOverridableBlocker(untestedTalosKey, risk, 'update talos-tui', { address: record.address, name })];
}

function checkUnnamedDisks(task: ResetTask, { record, name }: NodeGoingDown, wipe: NodeWipe): readonly Finding[] {
  return wipe.extraDisks
    .filter((disk) => !task.userDisks.includes(disk))
    .map((disk) => {
      const names = wipe.wiped
        .filter((part) => part.disk === disk)
        .map(getPartName)
        .join(', ');
      const naming = task.wipeMode === 'all' ? `add ${disk}` : `set "wipes" to all, and add ${disk}`;
      return makeFinding(
        'blocked',
        `Talos would also wipe all of ${disk} on ${name}, with ${names}`,
        `to wipe it, ${naming} to the user disks; to keep its other volumes, choose STATE and EPHEMERAL`,
        { address: record.address },
      );
    });
}

/** Talos takes any disk but the system disk for a user disk, whatever it holds. */
function checkUserDisks(task: ResetTask, { record, name }: NodeGoingDown, wipe: NodeWipe): readonly Finding[] {
  if (isSystemDiskWiped(task)) return [];
  const stacked = wipe.stacks
    .filter(({ isDestroyed }) => isDestroyed)
    .flatMap(({ volumes, disks }) => volumes.map((part) => ({ ...part, disk: disks.join(' and ') })));
  return [...wipe.wiped, ...stacked]
    .filter((part) => isSystemVolume(part) && part.disk !== wipe.systemDisk && !task.labels.includes(getPartName(part)))
    .map((part) =>
      makeFinding(
        'blocked',
        `${part.disk} on ${name} holds ${getPartName(part)}, which this reset is meant to keep`,
        `remove ${part.disk} from the user disks, or wipe everything on the system disk too`,
        { address: record.address },
      ),
    );
}

/** The user has named a disk, and may not know what is built on it. */
function warnOfStackLosses({ record: { address }, name }: NodeGoingDown, { stacks }: NodeWipe): readonly Finding[] {
  return stacks.flatMap((loss) => {
    const subject = nameStackLoss(loss);
    if (subject === null) return [];
    const effect = loss.isDestroyed
      ? `destroys ${subject}`
      : `takes a disk from ${subject}, which survives only as a mirror`;
    const reason = `wiping ${loss.disks.join(' and ')} on ${name} ${effect}`;
    return makeWarning({ id: `stack/${loss.device.name}`, extent: Number(loss.isDestroyed) }, reason, null, {
      address,
    });
  });
}

/** Checks the choice of what to wipe against what is on the node's disks. */
export function checkWipedDisks({ survey }: PlanInput, task: ResetTask, going: NodeGoingDown): readonly Finding[] {
  const { record, name } = going;
  const { address } = record;
  const layout = getDiskLayout(survey, address);
  if (isUnresponsive(record) || layout.status === 'loading') return [];
  const error = getLoadError(layout);
  if (error) {
    const reason = `unknown what ${name} would lose, because its volumes could not be read: ${error.message}`;
    return [makeFinding('blocked', reason, error.hint, { address, key: 'volumes-unknown' })];
  }
  const wipe = getNodeWipe(survey, task, record);
  const findings = [
    ...checkUnnamedDisks(task, going, wipe),
    ...checkUserDisks(task, going, wipe),
    ...warnOfStackLosses(going, wipe),
  ];
  if (isRejoiningAfterReset(task) && wipe.marks.length === 0) {
    const reason = `a failed wipe of ${name} would go unnoticed, because Talos reports no UUID for what is wiped`;
    findings.push(makeWarning('wipe-unverified', reason, 'check its disks afterwards', { address }));
  }
  return findings;
}
