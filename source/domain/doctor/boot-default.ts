import { talosctlLine } from '../command-line.ts';
import type { PastChange } from '../history.ts';
import { inferInstallations, predictNextBoot } from '../installations.ts';
import { getLastValue } from '../loaded.ts';
import { getTalosVersion } from '../node-facts.ts';
import { getBootTime } from '../transitions.ts';
import type { DiagnosedNode } from './diagnosed-node.ts';
import { createCheck, type DoctorCheck, type DoctorFinding } from './finding.ts';

/**
 * Reports a boot loader whose default is not the running version. Returns null if the default is unknown, which is
 * normal with GRUB, an old Talos, or a role that cannot read files.
 */
export function checkBootDefault(
  { node, getDetail }: DiagnosedNode,
  nodeChanges: readonly PastChange[],
): DoctorCheck | null {
  const [loaded, running, at] = [getDetail('defaultVersion'), getTalosVersion(node), getBootTime(node)];
  if (loaded.status !== 'ok' || running === null || at === null || loaded.at < at) return null;
  const next = predictNextBoot(running, loaded.value, inferInstallations(nodeChanges, [], { at, version: running }));
  if (next === null || next.state === 'installed') return null;
  const isCertain = next.state === 'did not boot';
  // A busy node may be in the middle of someone else's upgrade, during which the boot default also differs.
  const isBusy =
    getLastValue(node.facts.kubernetes)?.cordoned === true ||
    getLastValue(node.facts.machineStatus)?.stage !== 'running';
  if (!isCertain && isBusy) return null;
  const { version } = next;
  const finding: DoctorFinding = {
    name: 'boot-default',
    key: 'boot-default',
    node: node.address,
    severity: isCertain ? 'bad' : 'warning',
    text: isCertain
      ? `${version} did not boot, but its next boot starts it again`
      : `runs ${running}, but its next boot starts ${version}`,
    next: isCertain
      ? `Roll back before anything else reboots it. That reboots it into ${running} and makes that the default.`
      : `If ${version} was just installed, reboot. If it has failed to boot, roll back, which makes ${running} the default.`,
    run: talosctlLine('-n', node.address, 'rollback'),
    opens: { tab: 'overview' },
    evidence: [
      { label: 'booted entry', text: getLastValue(getDetail('bootedEntry')) ?? 'unknown' },
      { label: 'default version', text: version },
    ],
  };
  return createCheck('boot loader', 'get bootedentry', finding);
}
