import type { ProgramOptions } from '../../program/program-options.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { configurationTab } from '../../views/tabs/configuration-tab.ts';
import { containersTab } from '../../views/tabs/containers-tab.ts';
import { disksTab } from '../../views/tabs/disks-tab.ts';
import { filesTab } from '../../views/tabs/files-tab.ts';
import { imagesTab } from '../../views/tabs/images-tab.ts';
import { networkTab } from '../../views/tabs/network-tab.ts';
import { processesTab } from '../../views/tabs/processes-tab.ts';
import { resourcesTab } from '../../views/tabs/resources-tab.ts';
import { openReading } from '../shared/read-nodes.ts';
import type { TableTabName, TabRequest } from './request.ts';
import { runTabCommand, type TabSourceOpener } from './run.ts';

const tablesByName = {
  configuration: configurationTab,
  containers: containersTab,
  disks: disksTab,
  files: filesTab,
  images: imagesTab,
  network: networkTab,
  processes: processesTab,
  resources: resourcesTab,
} satisfies Record<TableTabName, unknown>;

/** The table of containers also has what Kubernetes says about their pods. */
const openWithPods: TabSourceOpener = async (setup, shutdown) => {
  const reading = await openReading(setup, shutdown);
  const { readPodsOnce } = await import('../../program/tabs/pod-reports.ts');
  return {
    ...reading,
    readOthers: ([first, second]) => readPodsOnce(reading, first && !second ? first.address : null),
  };
};

export function printTableTab(
  program: ProgramOptions,
  request: TabRequest & { readonly tab: TableTabName },
  shutdown: Shutdown,
): Promise<void> {
  const open = request.tab === 'containers' && !program.json ? openWithPods : openReading;
  return runTabCommand(program, { ...request, definition: tablesByName[request.tab] }, shutdown, open);
}
