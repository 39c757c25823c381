import { pluralize } from '../../domain/base/count-text.ts';
import { getLastList, getLoadError } from '../../domain/base/loaded.ts';
import type { HostedContainer, HostedMachine } from '../../domain/cluster/nodes/hosted.ts';
import { unknownText } from '../format.ts';
import type { SheetColumn, SheetRow, SheetSection } from '../sheet.ts';
import { getReadingRequestKey } from './reading-requests.ts';
import type { TabInput } from './tab.ts';

// The containers and virtual machines that Talos runs itself, from ContainerConfig and VirtualMachineConfig.

const reasonColumn: SheetColumn = { title: 'REASON', grows: true, min: 20 };

const containerColumns: readonly SheetColumn[] = [
  { title: 'CONTAINER', isName: true },
  { title: 'STATUS' },
  { title: 'RESTARTS', align: 'right' },
  reasonColumn,
  { title: 'PID', align: 'right', dropOrder: 1 },
  { title: 'IMAGE', max: 40, dropOrder: 2 },
];

const machineColumns: readonly SheetColumn[] = [{ title: 'MACHINE', isName: true }, { title: 'STATUS' }, reasonColumn];

/** Talos keeps the error of the last run while a container runs again. */
function isContainerFine({ state, health }: HostedContainer): boolean {
  return state === 'succeeded' || (state === 'running' && health !== 'degraded');
}

const isMachineFine = ({ stage }: HostedMachine): boolean => stage === 'ready';

function describeReason(container: HostedContainer): string {
  const { error, waitingFor, exitCode } = container;
  if (isContainerFine(container)) return '';
  if (error !== null) return error;
  if (waitingFor.length > 0) return `waiting for ${waitingFor.join(', ')}`;
  return exitCode ? `exit code ${exitCode}` : '';
}

function containerRow(container: HostedContainer): SheetRow {
  const { name, state, health, restarts, pid, image, error, lastLog } = container;
  const isFine = isContainerFine(container);
  const status = state === 'running' && health === 'degraded' ? 'unhealthy' : state;
  const lastLine = lastLog.at(-1);
  return {
    key: `hosted:${name}`,
    cells: [
      name,
      isFine ? status : `▲ ${status}`,
      String(restarts),
      describeReason(container),
      String(pid ?? unknownText),
      image ?? '',
    ],
    ...(!isFine && { tone: 'warning' }),
    details: () => [
      ...(error === null ? [] : [{ label: isFine ? 'last error' : 'error', text: error }]),
      ...(lastLine === undefined ? [] : [{ label: 'last line', text: lastLine }]),
      ...(image === null ? [] : [{ label: 'image', text: image, isMinor: true }]),
    ],
  };
}

function machineRow(machine: HostedMachine): SheetRow {
  const { name, power, stage, error } = machine;
  const isFine = isMachineFine(machine);
  return {
    key: `vm:${name}`,
    cells: [name, isFine ? power : `▲ ${stage}, ${power}`, error ?? ''],
    ...(!isFine && { tone: 'warning' }),
    details: () => (error === null ? [] : [{ label: 'error', text: error }]),
  };
}

/** Most nodes have neither, so a section appears only with rows, or to say why it could not be read. */
export function listHostedSections({ read }: Pick<TabInput, 'read'>): readonly SheetSection[] {
  const containers = read('hostedContainers').loaded;
  const machines = read('hostedMachines').loaded;
  const sections: SheetSection[] = [];
  if (getLastList(containers).length > 0 || getLoadError(containers)) {
    sections.push({
      key: 'hosted',
      title: 'Configured containers',
      columns: containerColumns,
      rows: getLastList(containers).map(containerRow),
      from: [getReadingRequestKey('hostedContainers')],
    });
  }
  if (getLastList(machines).length > 0 || getLoadError(machines)) {
    sections.push({
      key: 'vms',
      title: 'Virtual machines',
      columns: machineColumns,
      rows: getLastList(machines).map(machineRow),
      from: [getReadingRequestKey('hostedMachines')],
    });
  }
  return sections;
}

/** Returns e.g. ["3 configured containers (2 not working)", "1 virtual machine"]. */
export function summarizeHosted({ read }: Pick<TabInput, 'read'>): readonly string[] {
  const count = (noun: string, areFine: readonly boolean[]): readonly string[] => {
    const broken = areFine.filter((isFine) => !isFine).length;
    if (areFine.length === 0) return [];
    return [`${pluralize(areFine.length, noun)}${broken === 0 ? '' : ` (${broken} not working)`}`];
  };
  return [
    ...count('configured container', getLastList(read('hostedContainers').loaded).map(isContainerFine)),
    ...count('virtual machine', getLastList(read('hostedMachines').loaded).map(isMachineFine)),
  ];
}
