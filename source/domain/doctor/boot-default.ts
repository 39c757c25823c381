import { describeRunningEntry, identifyDefaultEntry, isLikelyFlashed } from '../boot-entries.ts';
import { talosctlLine } from '../command-line.ts';
import type { PastChange } from '../history.ts';
import { inferInstallations, type NextBootVersion, predictNextBoot } from '../installations.ts';
import { getLastValue } from '../loaded.ts';
import { getTalosVersion } from '../node-facts.ts';
import { getBootTime } from '../transitions.ts';
import type { DiagnosedNode } from './diagnosed-node.ts';
import { createCheck, type DoctorCheck, type DoctorFinding } from './finding.ts';

function describeBootDefault(
  { version, state }: NextBootVersion,
  running: string,
): Pick<DoctorFinding, 'severity' | 'text' | 'next'> {
  const current = describeRunningEntry(running, version);
  if (state === 'did not boot') {
    return {
      severity: 'bad',
      text: `${version} did not boot, but its next boot starts it again`,
      next: `Roll back before anything else reboots it. That reboots it into ${current} and makes that the default.`,
    };
  }
  return {
    severity: isLikelyFlashed(version, running) ? 'notice' : 'warning',
    text: `runs ${running}, but its default boot entry is ${version}`,
    next: `If the disk was flashed since, that entry is gone: do nothing. If ${version} was just installed, reboot. If it has failed to boot, roll back, which makes ${current} the default.`,
  };
}

/**
 * Reports a boot loader whose default is not the running image. Returns null if the default is unknown, which is
 * normal with GRUB, an old Talos, or a role that cannot read files.
 */
export function checkBootDefault(
  { node, getDetail }: DiagnosedNode,
  nodeChanges: readonly PastChange[],
): DoctorCheck | null {
  const [loaded, running, at] = [getDetail('defaultEntry'), getTalosVersion(node), getBootTime(node)];
  if (loaded.status !== 'ok' || running === null || at === null || loaded.at < at) return null;
  const booted = getLastValue(getDetail('bootedEntry'));
  const schematic = getLastValue(node.facts.extensions)?.schematic;
  const installations = inferInstallations(nodeChanges, [], { at, version: running, schematic });
  const next = predictNextBoot(running, identifyDefaultEntry(loaded.value, booted), installations);
  if (next === null || next.state === 'installed') return null;
  const isCertain = next.state === 'did not boot';
  // A busy node may be in the middle of someone else's upgrade, during which the boot default also differs.
  const isBusy =
    getLastValue(node.facts.kubernetes)?.cordoned === true ||
    getLastValue(node.facts.machineStatus)?.stage !== 'running';
  if (!isCertain && isBusy) return null;
  const finding: DoctorFinding = {
    name: 'boot-default',
    key: 'boot-default',
    node: node.address,
    ...describeBootDefault(next, running),
    run: talosctlLine('-n', node.address, 'rollback'),
    evidence: [
      { label: 'booted entry', text: booted ?? 'unknown' },
      { label: 'default entry', text: loaded.value },
    ],
  };
  return createCheck('boot loader', 'get bootedentry', finding);
}
