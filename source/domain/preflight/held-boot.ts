import { lookWithTalosTui } from '../advice/steps.ts';
import { formatNameList } from '../base/count-text.ts';
import { getLastList, getLastValue, getLoadError } from '../base/loaded.ts';
import { type NodeRecord, nodeName } from '../cluster/nodes/node.ts';
import { getTalosVersion } from '../cluster/nodes/node-facts.ts';
import { firstReleaseAwaitingTpm, waitsForTpmVolumes } from '../talos/talos-features.ts';
import { compareVersions } from '../talos/versions.ts';
import { isBeingRead } from './answers.ts';
import type { AwaitedVolume } from './config-effects.ts';
import { isFactConfigured } from './configured-facts.ts';
import { makeOverridableBlocker, makeWarning } from './finding.ts';
import { findNextBootChange } from './next-boot.ts';
import type { PlanInput } from './plan.ts';
import { type Finding, getNodeSurvey } from './survey.ts';

// A running node does not mind a volume that is not ready. Its next boot may wait for that volume, without end.

export interface ComingBoot {
  /** Null for a rollback to an unknown, older version. */
  readonly version: string | null;
  /** False if the node stays off, or the task itself may mend the volume. */
  readonly mayBlock: boolean;
  /** The documents that the node will no longer have. */
  readonly removed?: readonly { readonly kind: string; readonly name: string | null }[];
}

/** A volume that is `missing` or `closed` is not waited for (IsPending in Talos' volume_status.go). */
const settledTpmPhases = ['ready', 'missing', 'closed'];

export const getRebootVersion = (input: PlanInput, record: NodeRecord): string | null =>
  findNextBootChange(input, record)?.version ?? getTalosVersion(record);

function listAwaitedVolumes({ survey }: PlanInput, record: NodeRecord, boot: ComingBoot): readonly AwaitedVolume[] {
  if (!isFactConfigured('volumes', survey, record)) return [];
  const { awaitedVolumes = [] } = getLastValue(getNodeSurvey(survey, record.address).configuration) ?? {};
  const waitsForTpm =
    boot.version === null
      ? compareVersions(getTalosVersion(record) ?? '', firstReleaseAwaitingTpm) > 0
      : waitsForTpmVolumes(boot.version);
  const isRemoved = ({ document }: AwaitedVolume): boolean =>
    (boot.removed ?? []).some(({ kind, name }) => kind === document?.kind && name === document.name);
  return awaitedVolumes.filter((volume) => (waitsForTpm || !volume.isOnlyForTpm) && !isRemoved(volume));
}

export const isReadingVolumes = (input: PlanInput, record: NodeRecord, boot: ComingBoot): boolean =>
  listAwaitedVolumes(input, record, boot).length > 0 &&
  isBeingRead(record, getNodeSurvey(input.survey, record.address).volumes);

/** Reports the volumes that were not ready when last read, and that this boot waits for. */
export function checkUnreadyVolumes(input: PlanInput, record: NodeRecord, boot: ComingBoot): readonly Finding[] {
  const node = { name: nodeName(record), address: record.address };
  const statuses = getLastList(getNodeSurvey(input.survey, node.address).volumes);
  const talos = boot.version === null ? 'the previous Talos may wait' : `Talos ${boot.version} waits`;
  return listAwaitedVolumes(input, record, boot).flatMap(({ id, isOnlyForTpm }) => {
    const status = statuses.find(({ name }) => name === id);
    if (!status || (isOnlyForTpm ? settledTpmPhases : ['ready']).includes(status.phase)) return [];
    const brief = `${node.name} would boot without its kubelet${isOnlyForTpm ? ' and CRI' : ''}: the volume ${id} is not ready, and ${talos} for it`;
    const reason = `${brief}${isOnlyForTpm ? ', because it has a TPM key' : ''} (${status.error ?? status.phase})`;
    const fix = `first mend the volume, or remove it from the configuration; see ${input.advise(lookWithTalosTui('disks', node.name))}`;
    const key = `volume/${id}`;
    return {
      ...(boot.mayBlock ? makeOverridableBlocker(key, reason, fix, node) : makeWarning(key, reason, fix, node)),
      brief,
    };
  });
}

function checkUnknownVolumes(input: PlanInput, record: NodeRecord, boot: ComingBoot): readonly Finding[] {
  const node = { name: nodeName(record), address: record.address };
  const { volumes } = getNodeSurvey(input.survey, node.address);
  const error = getLoadError(volumes);
  // A staged volume has no state yet.
  const unknown = listAwaitedVolumes(input, record, boot)
    .map(({ id }) => id)
    .filter((id) => error !== null || !getLastList(volumes).some(({ name }) => name === id));
  if (unknown.length === 0 || volumes.status === 'loading') return [];
  const doubt = `the boot of ${node.name} waits for ${formatNameList(unknown)}; unknown whether that will be ready`;
  if (error === null) return [makeWarning('volumes-unknown', doubt, 'check its disks first', node)];
  const reason = `${doubt}: ${error.message}`;
  return boot.mayBlock
    ? [makeOverridableBlocker('volumes-unknown', reason, 'check again', node)]
    : [makeWarning('volumes-unknown', reason, null, node)];
}

/** Checks that no configured volume will hold up the node's next boot. */
export const checkAwaitedVolumes = (input: PlanInput, record: NodeRecord, boot: ComingBoot): readonly Finding[] => [
  ...checkUnreadyVolumes(input, record, boot),
  ...checkUnknownVolumes(input, record, boot),
];
