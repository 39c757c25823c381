import { getLastValue } from '../base/loaded.ts';
import { mapChangesToNodes } from '../cluster/history/history.ts';
import {
  awaitsFirstBoot,
  type DiskInstallations,
  inferInstallations,
  type NextBootVersion,
  predictNextBoot,
} from '../cluster/history/installations.ts';
import type { NodeRecord } from '../cluster/nodes/node.ts';
import { getTalosVersion } from '../cluster/nodes/node-facts.ts';
import { getBootTime } from '../cluster/status/transitions.ts';
import { describeRunningEntry, isChosenEntryKept, isLikelyFlashed } from '../talos/boot-entries.ts';
import { isBeingRead } from './answers.ts';
import { makeFinding } from './finding.ts';
import type { PlanInput } from './plan.ts';
import { type Finding, getNodeSurvey, type PlanSurvey } from './survey.ts';

/** Returns null if the version is unknown. The last known one counts, so that a failed read lifts no block. */
export function getDefaultBootVersion(survey: PlanSurvey, address: string): string | null {
  return getLastValue(getNodeSurvey(survey, address).defaultVersion);
}

function getRecordedInstallations({ survey: { past }, nodes }: PlanInput, record: NodeRecord): DiskInstallations {
  const at = getBootTime(record);
  const version = getTalosVersion(record);
  if (!past || at === null) return { other: null, upgrade: null };
  const changes = mapChangesToNodes(past.changes, nodes).filter(({ node }) => node === record.address);
  const schematic = getLastValue(record.facts.extensions)?.schematic;
  return inferInstallations(changes, past.boots[record.address] ?? [], { at, version, schematic });
}

/** Returns null unless there is evidence that the next boot starts another version. */
export function findNextBootChange(input: PlanInput, record: NodeRecord): NextBootVersion | null {
  const running = getTalosVersion(record);
  const defaultVersion = getDefaultBootVersion(input.survey, record.address);
  if (running === null || running === defaultVersion) return null;
  return predictNextBoot(running, defaultVersion, getRecordedInstallations(input, record));
}

/** Returns the version that a rollback boots, if known. `isRead` means that the machine itself confirms it. */
export function findRollbackTarget(
  input: PlanInput,
  record: NodeRecord,
): { readonly version: string; readonly isRead: boolean } | null {
  const running = getTalosVersion(record);
  const defaultVersion = getDefaultBootVersion(input.survey, record.address);
  if (running === null) return null;
  if (defaultVersion !== null && defaultVersion !== running) return { version: running, isRead: true };
  const { other, upgrade } = getRecordedInstallations(input, record);
  if (defaultVersion === null && upgrade && awaitsFirstBoot(upgrade)) return { version: running, isRead: false };
  // After any other upgrade that has not booted, it is unknown which installation is the default.
  return other === null || (upgrade !== null && defaultVersion === null) ? null : { version: other, isRead: false };
}

function describeEffect(running: string, next: string, upgradeTo: string | null): string {
  if (upgradeTo === null) return `its next boot starts ${next}, not ${running}`;
  return isChosenEntryKept(upgradeTo)
    ? `an upgrade may delete ${running}, which runs, and keep ${next}`
    : `an upgrade deletes ${running}, which runs, and keeps ${next}`;
}

/**
 * Reports a node whose next boot would start another version. That matters for an upgrade, which keeps the default
 * installation and so would delete the running one.
 * @param upgradeTo - the version to install, if the plan is an upgrade
 */
export function checkNextBoot(
  input: PlanInput,
  record: NodeRecord,
  name: string,
  upgradeTo: string | null = null,
): readonly Finding[] {
  const next = findNextBootChange(input, record);
  if (next === null || isBeingRead(record, getNodeSurvey(input.survey, record.address).defaultVersion)) return [];
  const { address } = record;
  const { version } = next;
  const running = describeRunningEntry(getTalosVersion(record) ?? '', version);
  const isUpgrade = upgradeTo !== null;
  const isKept = isUpgrade && isChosenEntryKept(upgradeTo);
  const rollback = input.advise({ action: 'rollback', node: { address, name } });
  const effect = describeEffect(running, version, upgradeTo);
  const rebootFirst = isUpgrade
    ? `reboot it first: ${input.advise({ action: 'reboot', node: { address, name } })}`
    : null;
  const blockIf = (isBlocked: boolean, reason: string, remedy: string | null) => [
    makeFinding(isBlocked ? 'blocked' : 'warning', reason, remedy, {
      address,
      key: 'boot-default',
      topics: `boot-default/${next.state}/${version}`,
    }),
  ];
  const warning = (reason: string, remedy: string | null) => blockIf(false, reason, remedy);
  switch (next.state) {
    case 'did not boot': {
      if (isKept)
        return warning(`${version} did not boot on ${name}: this upgrade replaces it, and keeps ${running}`, null);
      const reason = `${version} did not boot on ${name}, but is still the default: ${effect}`;
      const remedy = `roll back first, which makes ${running} the default: ${rollback}`;
      return blockIf(true, reason, remedy);
    }
    case 'installed':
      return blockIf(isUpgrade, `${name} has ${version} installed: ${effect}`, rebootFirst);
    case 'perhaps installed':
      return blockIf(
        isUpgrade,
        `the last upgrade of ${name} did not finish: if it installed ${version}, ${effect}`,
        rebootFirst,
      );
    case 'either':
      return blockIf(
        isUpgrade && !isLikelyFlashed(version, getTalosVersion(record) ?? ''),
        `${version} is the default on ${name}: if it is still on the disk, ${effect}`,
        `${isUpgrade ? 'if it was just installed, reboot first; ' : ''}ignore this if the disk was flashed since; if ${version} has failed to boot, roll back first: ${rollback}`,
      );
    case 'default unknown':
      return warning(
        `${name} came back without ${version} after its upgrade; unknown whether that is still the default`,
        `keep its console open; if ${running} was chosen in the boot menu, roll back first: ${rollback}`,
      );
  }
}
