import type { ConfigureAction } from '../bare/life-cycle-actions.ts';
import { findBareMachine } from '../bare/machine-status.ts';
import { selectInstallDisk, toSimulatedConfiguration } from '../bare/read-configuration.ts';
import { failCall, type TalosctlCall } from '../call.ts';
import type { FaultName } from '../cluster/fault-catalogue.ts';
import { isFaultActive } from '../cluster/faults.ts';
import { isTalosctlAtLeast, parseMinorVersion, type SimulatedNode } from '../cluster/scenario.ts';
import { parseTalosDocuments, validateTalosDocuments, type YamlMapping } from '../generate/documents.ts';
import { findMaintenanceMachine } from '../machine/maintenance-mode.ts';
import { getCertFingerprint } from '../output/checksums.ts';
import { formatMultiError } from '../output/go-format.ts';
import { formatDryRun } from './text-diff.ts';

/** These are measured from when the configuration is applied, and are scaled by the scenario's `pace`. */
const installDelaysMs = { away: 9000, booting: 14_000, running: 20_000, failed: 6000 } as const;

/** Simulates `apply-config --insecure`. `text` is the content of the configuration file. */
export function applyFirstConfiguration(call: TalosctlCall, text: string): number {
  const { line, world } = call;
  const [target = ''] = line.nodes;
  const failed = (message: string): number =>
    failCall(
      call,
      isTalosctlAtLeast(14, world.scenario)
        ? `${target}: error applying configuration: ${message}`
        : `error applying new configuration: ${message}`,
    );
  const waiting = findMaintenanceMachine(call);
  if ('problem' in waiting) return failed(waiting.problem);
  const { node } = waiting.state;
  const fingerprintError = checkCertFingerprints(line.apply.fingerprints, node);
  if (fingerprintError !== null) return failed(fingerprintError);
  const documents = parseTalosDocuments(text, parseMinorVersion(node.talosVersion));
  if ('problem' in documents) return failed(formatInvalidArgument(documents.problem));
  const problems = validateTalosDocuments(documents, 'metal');
  if (problems.length > 0) return failed(formatInvalidArgument(formatMultiError(problems)));
  // The diff is against an empty configuration, because the machine has none yet.
  if (line.apply.dryRun) call.stderr(`${formatDryRun(appliedWithoutRebootText, [], documents)}\n`);
  else {
    recordInstall(call, node, documents, text);
    call.stderr(`${appliedWithoutRebootText}\n`);
  }
  return 0;
}

const appliedWithoutRebootText = 'Applied configuration without a reboot';

const formatInvalidArgument = (message: string): string => `rpc error: code = InvalidArgument desc = ${message}`;

/** The errors are those of Talos' UnattendedInstallController. */
function getUnattendedStatus(disk: string | null, isDiskMissing: boolean): NonNullable<ConfigureAction['unattended']> {
  if (disk !== null) return { phase: 'installing' };
  if (isDiskMissing) return { phase: 'pending', error: 'no disk matched the selector' };
  return { phase: 'failed', error: 'failed to run installer: task "upgrade" failed: exit code 1' };
}

function recordInstall(call: TalosctlCall, node: SimulatedNode, documents: readonly YamlMapping[], text: string): void {
  const { world, line } = call;
  const { scenario } = world;
  const { now } = call.readActionLog();
  const after = (milliseconds: number) => Math.round(milliseconds * scenario.pace);
  const machine = findBareMachine(scenario, line.nodes[0] ?? '');
  const selectedDisk = node.hardware ? selectInstallDisk(documents, node.hardware) : node.installation.systemDisk;
  const hasFault = (name: FaultName) => isFaultActive(world.faults, name, node.address);
  const isGone = hasFault('install-disk-gone');
  const disk = isGone || hasFault('install-fails') ? null : selectedDisk;
  // Without a disk, the machine waits for a while and then boots from the ISO again.
  const extraDelayMs = disk === null ? installDelaysMs.failed : 0;
  const unattended =
    documents.some(({ kind }) => kind === 'UnattendedInstallConfig') &&
    getUnattendedStatus(disk, isGone || selectedDisk === null);
  const staysUp = machine?.kind === 'halted' || (unattended && disk === null);
  call.record({
    ...(unattended && { unattended }),
    at: now,
    node: node.address,
    configured: toSimulatedConfiguration(documents, text),
    disk,
    ...(isGone && selectedDisk !== null && { lostDisk: selectedDisk }),
    away: staysUp ? null : after(installDelaysMs.away + extraDelayMs),
    booting: after(installDelaysMs.booting + extraDelayMs),
    running: after(installDelaysMs.running + extraDelayMs),
  });
}

function checkCertFingerprints(expected: readonly string[], node: SimulatedNode): string | null {
  const broken = expected.find((expectedValue) => !/^[\w+/]+=*$/.test(expectedValue) || expectedValue.length % 4 !== 0);
  if (broken !== undefined) {
    return `error parsing certificate fingerprint ${JSON.stringify(broken)}: illegal base64 data at input byte 0`;
  }
  if (expected.length === 0 || expected.includes(getCertFingerprint(node))) return null;
  const reason = `leaf peer certificate doesn't match the provided fingerprints: [${expected.join(' ')}]`;
  const failure = `transport: authentication handshake failed: ${reason}`;
  return `rpc error: code = Unavailable desc = connection error: desc = "${failure}"`;
}
