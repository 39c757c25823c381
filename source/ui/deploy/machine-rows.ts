import {
  type ClusterToJoin,
  type DeployChoices,
  describeFaultTolerance,
  listChosenControlPlanes,
  type MachineChoices,
  type PreparedMachine,
  withOtherRole,
} from '../../domain/deploy/choices.ts';
import {
  canAddExtensions,
  canUseQemuGuestAgent,
  listOtherCustomizations,
  proposeExtensions,
} from '../../domain/deploy/extensions.ts';
import {
  type BareMachine,
  describeDiskContents,
  findContactAddress,
  findReadFailureText,
  listInstallDisks,
  type MachinePatchFile,
  summarizeDisk,
} from '../../domain/deploy/machine.ts';
import type { ChoiceProblem } from '../../domain/deploy/problems.ts';
import type { ReleaseTable } from '../../domain/talos/releases.ts';
import { normalizeExtension } from '../../domain/talos/schematic-change.ts';
import { listBootRequirements } from '../../domain/upgrade/extension-needs.ts';
import { nextInCycle } from '../format/cycle.ts';
import type { ChoiceRow } from '../pages/choice-rows.ts';

export type DeployChoiceRow = ChoiceRow<DeployChoices>;

export interface ChoicesContext {
  readonly choices: DeployChoices;
  readonly machines: readonly BareMachine[];
  /** The addresses at which no machine is ready. */
  readonly skipped: readonly string[];
  readonly releases: ReleaseTable;
  readonly problems: readonly ChoiceProblem[];
  readonly running: ClusterToJoin | null;
  /** The patches of the machines that are already in the folder. */
  readonly patches: readonly MachinePatchFile[];
  readonly prepared: readonly PreparedMachine[];
}

type MachineRowFields = Omit<DeployChoiceRow, 'key' | 'problem'>;
type ChoicesUpdater = (changed: Partial<MachineChoices>) => DeployChoices;

const describeDataLoss = (data: string | null): string =>
  data === null ? 'The disk is empty.' : `Everything on this disk is erased: ${data}.`;

function diskRow(choice: MachineChoices, machine: BareMachine, change: ChoicesUpdater): MachineRowFields {
  const disks = listInstallDisks(machine);
  const disk = disks.find(({ id }) => id === choice.disk);
  const data = disk ? describeDiskContents(disk) : null;
  const unread = findReadFailureText(machine, 'disks');
  const ids = disks.map(({ id }) => id);
  return {
    label: 'disk for Talos',
    value: disk ? summarizeDisk(disk, data) : unread ? 'unknown' : 'none',
    isRisky: data !== null,
    help: disk
      ? describeDataLoss(data)
      : unread
        ? 'Its disks are unknown.'
        : 'Add a disk to the machine, then restart it.',
    ...(ids.length > 1 ? { next: () => change({ disk: nextInCycle(ids, choice.disk ?? '') }) } : {}),
  };
}

const shortenExtensionName = (extension: string): string => extension.replace('siderolabs/', '');

interface ImageDescription {
  readonly help: string;
  /** A short warning about the image, shown in the list, or null if there is none. */
  readonly risk: string | null;
}

/** Describes what happens to the image that the machine was booted from. */
function describeImage(machine: BareMachine, extensions: readonly string[]): ImageDescription {
  const { image, architecture } = machine;
  const isSame = [...extensions].sort().join() === [...image.extensions].sort().join();
  const proposed = proposeExtensions(machine);
  const missing = proposed.filter(({ extension }) => !extensions.includes(extension));
  const reasons = proposed.map(({ extension, reason }) => `${shortenExtensionName(extension)} (${reason})`);
  const others = listOtherCustomizations(image.contents ?? '');
  const needs = reasons.length === 0 ? 'Its hardware needs none.' : `For its hardware: ${reasons.join(', ')}.`;
  if (!canAddExtensions(image) && isSame) {
    return {
      help: `${needs} Its image stays as it is, because its other contents are unknown. To add extensions, boot the machine from an image that has them.`,
      risk:
        missing.length === 0
          ? null
          : `lacks ${missing.map(({ extension }) => shortenExtensionName(extension)).join(', ')}`,
    };
  }
  if (!canAddExtensions(image) || (image.schematic === null && image.extensions.length > 0)) {
    return {
      help: `${needs} Only these extensions will be in its image. Anything else in the image that it was booted from is lost, e.g. an overlay or kernel arguments.`,
      risk: 'the rest of its image is lost',
    };
  }
  return {
    help: [
      architecture === null ? 'Its architecture is unknown, so none is proposed.' : needs,
      ...(others.length === 0 ? [] : [`Its image also keeps: ${others.join(', ')}.`]),
      'Separate names with commas.',
    ].join(' '),
    risk: null,
  };
}

/** Adds what the chosen extensions need to boot, or else the guest agent as an option. */
function withBootRequirements(
  { help, risk }: ImageDescription,
  machine: BareMachine,
  extensions: readonly string[],
): ImageDescription {
  const waits = extensions.map(normalizeExtension).flatMap((name) => {
    const needs = listBootRequirements(name, machine.talos);
    return needs.length === 0 ? [] : `To finish booting, ${name} needs ${needs.join(' and ')}.`;
  });
  if (waits.length > 0) return { help: [...waits, help].join(' '), risk: risk ?? 'may hold up the boot' };
  const isOffered = canUseQemuGuestAgent(machine) && canAddExtensions(machine.image);
  return { help: isOffered ? `${help} Add qemu-guest-agent only if the VM's guest agent option is on.` : help, risk };
}

function extensionsRow({ extensions }: MachineChoices, machine: BareMachine, change: ChoicesUpdater): MachineRowFields {
  const { help, risk } = withBootRequirements(describeImage(machine, extensions), machine, extensions);
  const { isSigned } = machine.image;
  const none = findReadFailureText(machine, 'extensions') ? 'unknown' : 'none';
  const boot = isSigned === null ? ' It is unknown whether it uses Secure Boot: the image will not be signed.' : '';
  return {
    label: 'extensions',
    value: [extensions.map(shortenExtensionName).join(', ') || none, risk, isSigned && 'signed for Secure Boot']
      .filter(Boolean)
      .join('; '),
    isRisky: risk !== null || isSigned === null,
    help: `${help}${boot}`,
    typed: {
      text: extensions.join(', '),
      take: (text) =>
        change({
          extensions: text
            .split(/[\s,]+/)
            .filter(Boolean)
            .map((name) => (name.includes('/') ? name : `siderolabs/${name}`)),
        }),
    },
  };
}

export function machineChoiceRows(choice: MachineChoices, input: ChoicesContext): readonly DeployChoiceRow[] {
  const { choices, machines, problems, running, patches } = input;
  const { address, hostname, role, network } = choice;
  const machine = machines.find((bareMachine) => bareMachine.address === address);
  if (!machine) return [];
  const change: ChoicesUpdater = (changed) => ({
    ...choices,
    machines: choices.machines.map((machineChoices) =>
      machineChoices === choice ? { ...machineChoices, ...changed } : machineChoices,
    ),
  });
  const row = (field: string, rest: MachineRowFields): DeployChoiceRow => ({
    key: `${address} ${field}`,
    problem: problems.find((problem) => problem.about === address && problem.what === field)?.text ?? null,
    ...rest,
    label: rest.isHeading ? rest.label : `  ${rest.label}`,
  });
  const { cluster } = choices;
  const others = cluster.joins ? (running?.controlPlanes ?? 0) : 0;
  return [
    row('hostname', {
      label: address,
      isHeading: true,
      value: hostname,
      help: 'The host name of this machine.',
      typed: { text: hostname, take: (text) => change({ hostname: text }) },
    }),
    row('role', {
      label: 'role',
      value: role === 'controlplane' ? 'control plane' : 'worker',
      help: `Control planes run etcd and the Kubernetes API. You have ${describeFaultTolerance(others + listChosenControlPlanes(choices).length)}.`,
      next: () => withOtherRole(choices, choice, { nodes: (cluster.joins && running?.nodes) || [], patches }),
    }),
    row('disk', diskRow(choice, machine, change)),
    row('network', {
      label: 'network',
      value: network === 'dhcp' ? 'DHCP' : `${findContactAddress(machine)?.address ?? address}, fixed`,
      help: 'With DHCP, have your router give this machine the same address each time. Control planes need a fixed address.',
      next: () => change({ network: network === 'dhcp' ? 'static' : 'dhcp' }),
    }),
    row('extensions', extensionsRow(choice, machine, change)),
  ];
}
