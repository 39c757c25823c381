import { formatNameList } from '../../base/count-text.ts';
import { getHostname, getNodeRole } from '../../cluster/nodes/node.ts';
import { type BareMachine, findReadFailureText, listInstallDisks, summarizeDisk } from '../../deploy/machine.ts';
import { matchConfigsToNodes } from '../../drift/match-nodes.ts';
import { isVirtualLink } from '../../tabs/network.ts';
import { nameSetting } from '../../talos/setting-advice.ts';
import type { DiagnosedNode } from '../diagnosed-node.ts';
import type { DoctorFinding } from '../finding.ts';
import { hasTopic } from '../finding.ts';
import { findUnreachableGateway, type PlannedMachine } from './planned-machines.ts';

// Explains machines that refuse the talosconfig or do not respond, from what they show without one and from the folder.

type Explanation = Pick<DoctorFinding, 'text' | 'next' | 'short' | 'details'>;

function findPlannedMachine(
  { node, object }: DiagnosedNode,
  planned: readonly PlannedMachine[],
): PlannedMachine | undefined {
  const { address } = node;
  const hostname = getHostname(node) ?? object?.name ?? null;
  return matchConfigsToNodes(planned, [{ address, hostname, role: getNodeRole(node), addresses: [] }]).entries[address];
}

const listPorts = ({ links }: BareMachine) => links.filter((link) => !isVirtualLink(link) && link.kind === '');

function findInstalledSystem({ disks }: BareMachine): Explanation | undefined {
  const disk = disks.find(({ volumes }) => volumes?.some(({ name }) => name === 'STATE'));
  const short = 'is in maintenance mode';
  const details = `Talos is already installed on ${disk?.id}`;
  return (
    disk && {
      short,
      details,
      text: `${short}, although ${details}`,
      next: 'If the machine was reset, apply its configuration. If not, remove any boot medium and reboot. If this recurs, the disk appears too late: apply the configuration with the kernel argument talos.device.settle_time=30s.',
    }
  );
}

function findMissingDisk(machine: BareMachine, planned: PlannedMachine | undefined): Explanation | undefined {
  if (findReadFailureText(machine, 'disks') !== null) return undefined;
  const wanted = planned?.installDisk;
  // A path under /dev/disk is a link, which the list of disks does not show.
  if (wanted && !wanted.startsWith('/dev/disk/') && !machine.disks.some(({ path }) => path === wanted))
    return {
      text: `is in maintenance mode, and has no disk ${wanted}, to which ${planned.file} installs`,
      next: `Set ${nameSetting('installDisk')} to one of the machine’s disks, then apply its configuration. If the disk is missing, check its cable and controller.`,
    };
  if (listInstallDisks(machine).length > 0 || wanted) return undefined;
  return {
    text: 'is in maintenance mode, and has no built-in disk of at least 10 GB',
    next: 'Check the disk’s cable and the controller’s mode in the BIOS. Some controllers need a system extension.',
  };
}

function findMissingLink(machine: BareMachine, planned: PlannedMachine): Explanation | undefined {
  const known = new Set(machine.links.flatMap(({ name, otherNames = [] }) => [name, ...otherNames]));
  const missing = planned.links.find(({ name }) => name !== null && !known.has(name));
  if (!missing || known.size === 0) return undefined;
  return {
    text: `is in maintenance mode, and has no link ${missing.name}, which ${planned.file} sets up`,
    next: `Name one of the machine’s links in ${planned.file}, or select one by its MAC address. Then apply that file.`,
  };
}

/** If it is not known which file is the machine's, none of them may fit. */
function findMisfit(machine: BareMachine, candidates: readonly PlannedMachine[]): Explanation | undefined {
  if (candidates.length === 0) return findMissingDisk(machine, undefined);
  const misfits = candidates.map(
    (plannedMachine) => findMissingDisk(machine, plannedMachine) ?? findMissingLink(machine, plannedMachine),
  );
  return misfits.includes(undefined) ? undefined : misfits[0];
}

function explainMaintenance(
  finding: DoctorFinding,
  machine: BareMachine,
  planned: PlannedMachine | undefined,
  folder: readonly PlannedMachine[],
): DoctorFinding {
  // Its own configuration would not fit whatever is installed. That of another node only might not.
  const found = planned
    ? (findMisfit(machine, [planned]) ?? findInstalledSystem(machine))
    : (findInstalledSystem(machine) ?? findMisfit(machine, folder));
  const disks = machine.disks.filter(({ readOnly }) => !readOnly).map((disk) => summarizeDisk(disk));
  const seen = [
    { label: 'its disks', text: disks.slice(0, 4).join('; ') },
    { label: 'its links', text: formatNameList(listPorts(machine).map(({ name }) => name)) },
    { label: 'folder', text: planned && !found ? `its disk and links fit ${planned.file}` : '' },
  ];
  return { ...finding, ...found, evidence: [...seen.filter(({ text }) => text !== ''), ...(finding.evidence ?? [])] };
}

/** The folder may differ from what the machines run, so this only says what its configuration would do. */
function explainSilence(finding: DoctorFinding, candidates: readonly PlannedMachine[]): DoctorFinding {
  const [found] = candidates.flatMap((planned) => {
    const unreachable = findUnreachableGateway(planned);
    return unreachable ? { ...unreachable, file: planned.file } : [];
  });
  if (!found) return finding;
  const { address, gateway, file } = found;
  const subnet = address.includes('/')
    ? `${address} does not include it`
    : `${address} has no prefix length, so Talos takes /32`;
  return {
    ...finding,
    next: `With ${file}, a machine cannot reach its gateway ${gateway}: ${subnet}. If you have applied that file, correct it, and set a working address on the machine’s console. Otherwise: ${finding.next}`,
  };
}

const consoleHint = {
  label: 'console',
  text: 'a machine’s console shows its addresses and errors, even without a network',
};

export interface SilentMachineSources {
  readonly diagnosedNodes: readonly DiagnosedNode[];
  /** What the machines in maintenance mode have listed, by address. */
  readonly bareMachines?: Readonly<Record<string, BareMachine>>;
  readonly plannedMachines?: readonly PlannedMachine[];
}

export function withSilentMachinesExplained(
  findings: readonly DoctorFinding[],
  { diagnosedNodes, bareMachines = {}, plannedMachines = [] }: SilentMachineSources,
): readonly DoctorFinding[] {
  return findings.map((finding) => {
    if (hasTopic(finding, 'silence')) return explainSilence({ ...finding, evidence: [consoleHint] }, plannedMachines);
    if (finding.name !== 'maintenance' && finding.name !== 'not-responding') return finding;
    const diagnosed = diagnosedNodes.find(({ node }) => node.address === finding.node);
    const planned = diagnosed && findPlannedMachine(diagnosed, plannedMachines);
    const machine = bareMachines[finding.node ?? ''];
    if (finding.name === 'maintenance')
      return machine ? explainMaintenance(finding, machine, planned, plannedMachines) : finding;
    return explainSilence(finding, planned ? [planned] : []);
  });
}
