import { talosctlLine } from '../command-line.ts';
import type { PastChange } from '../history.ts';
import { inferInstallations, predictNextBoot } from '../installations.ts';
import { lastValue } from '../loaded.ts';
import { getTalosVersion } from '../node-facts.ts';
import { bootedAt } from '../on-the-way.ts';
import { buildCheckIfFound, type DoctorCheck, type DoctorFinding } from './finding.ts';
import type { DiagnosedNode } from './patient.ts';

/**
 * Reports a boot loader whose default is not the running version. Returns null if the default is unknown, which is
 * normal with GRUB, an old Talos, or a role that cannot read files.
 */
export function bootDefaultCheck({ node, getDetail }: DiagnosedNode, own: readonly PastChange[]): DoctorCheck | null {
  const [loaded, running, at] = [getDetail('defaultVersion'), getTalosVersion(node), bootedAt(node)];
  if (loaded.status !== 'ok' || running === null || at === null || loaded.at < at) return null;
  const next = predictNextBoot(running, loaded.value, inferInstallations(own, [], { at, version: running }));
  if (next === null || next.state === 'installed') return null;
  const isCertain = next.state === 'did not boot';
  // An upgrade started by someone else looks the same while it drains the node.
  const isBusy =
    lastValue(node.facts.kubernetes)?.cordoned === true || lastValue(node.facts.machineStatus)?.stage !== 'running';
  if (!isCertain && isBusy) return null;
  const { version } = next;
  const finding: DoctorFinding = {
    name: 'boot-default',
    key: 'boot-default',
    node: node.address,
    gravity: isCertain ? 'bad' : 'warning',
    text: isCertain
      ? `${version} did not boot, but its next boot starts it again`
      : `runs ${running}, but its next boot starts ${version}`,
    next: isCertain
      ? `Roll back before anything else reboots it. That reboots it into ${running} and makes that the default.`
      : `If ${version} was just installed, reboot. If it has failed to boot, roll back, which makes ${running} the default.`,
    run: talosctlLine('-n', node.address, 'rollback'),
    opens: { tab: 'overview' },
    evidence: [
      { label: 'booted entry', text: lastValue(getDetail('bootedEntry')) ?? 'unknown' },
      { label: 'default version', text: version },
    ],
  };
  return buildCheckIfFound('boot loader', 'get bootedentry', [finding])[0] ?? null;
}
