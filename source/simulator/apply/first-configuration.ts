import { selectInstallDisk, toSimulatedConfiguration } from '../bare/read-configuration.ts';
import { machineAt } from '../bare/standing.ts';
import { type Call, fail } from '../call.ts';
import { getCertFingerprint } from '../checksums.ts';
import type { FaultName } from '../fault-catalogue.ts';
import { holds } from '../faults.ts';
import { type Fields, parseDocuments, validateTalosDocuments } from '../generate/documents.ts';
import { multiError } from '../go-format.ts';
import { waitingMachine } from '../insecure.ts';
import { isTalosctlFrom, parseMinorVersion, type SimulatedNode } from '../scenario.ts';
import { dryRunSummary } from './text-diff.ts';

/** These are measured from when the configuration is applied, and are scaled by the scenario's `pace`. */
const takes = { away: 9000, booting: 14_000, running: 20_000, failed: 6000 } as const;

/** Simulates `apply-config --insecure`. `text` is the content of the configuration file. */
export function applyTo(call: Call, text: string): number {
  const { line, world } = call;
  const [target = ''] = line.nodes;
  const failed = (message: string): number =>
    fail(
      call,
      isTalosctlFrom(14, world.scenario)
        ? `${target}: error applying configuration: ${message}`
        : `error applying new configuration: ${message}`,
    );
  const waiting = waitingMachine(call);
  if ('error' in waiting) return failed(waiting.error);
  const { node } = waiting.state;
  const strange = fingerprintProblem(line.apply.fingerprints, node);
  if (strange !== null) return failed(strange);
  const documents = parseDocuments(text, parseMinorVersion(node.talosVersion));
  if ('problem' in documents) return failed(invalid(documents.problem));
  const problems = validateTalosDocuments(documents, 'metal');
  if (problems.length > 0) return failed(invalid(multiError(problems)));
  // The diff is against an empty configuration, because the machine has none yet.
  if (line.apply.dryRun) call.stderr(`${dryRunSummary(withoutReboot, [], documents)}\n`);
  else {
    record(call, node, documents, text);
    call.stderr(`${withoutReboot}\n`);
  }
  return 0;
}

const withoutReboot = 'Applied configuration without a reboot';

const invalid = (message: string): string => `rpc error: code = InvalidArgument desc = ${message}`;

function record(call: Call, node: SimulatedNode, documents: readonly Fields[], text: string): void {
  const { world, line } = call;
  const { scenario } = world;
  const { now } = call.look();
  const after = (milliseconds: number) => Math.round(milliseconds * scenario.pace);
  const machine = machineAt(scenario, line.nodes[0] ?? '');
  const meant = node.hardware ? selectInstallDisk(documents, node.hardware) : node.installation.systemDisk;
  const fails = (name: FaultName) => holds(world.faults, name, node.address);
  const isGone = fails('install-disk-gone');
  const disk = isGone || fails('install-fails') ? null : meant;
  // Without a disk, the machine waits for a while and then boots from the ISO again.
  const later = disk === null ? takes.failed : 0;
  call.record({
    at: now,
    node: node.address,
    configured: toSimulatedConfiguration(documents, text),
    disk,
    ...(isGone && meant !== null && { lostDisk: meant }),
    away: machine?.kind === 'halted' ? null : after(takes.away + later),
    booting: after(takes.booting + later),
    running: after(takes.running + later),
  });
}

function fingerprintProblem(wanted: readonly string[], node: SimulatedNode): string | null {
  const broken = wanted.find((one) => !/^[\w+/]+=*$/.test(one) || one.length % 4 !== 0);
  if (broken !== undefined) {
    return `error parsing certificate fingerprint ${JSON.stringify(broken)}: illegal base64 data at input byte 0`;
  }
  if (wanted.length === 0 || wanted.includes(getCertFingerprint(node))) return null;
  const reason = `leaf peer certificate doesn't match the provided fingerprints: [${wanted.join(' ')}]`;
  const failure = `transport: authentication handshake failed: ${reason}`;
  return `rpc error: code = Unavailable desc = connection error: desc = "${failure}"`;
}
