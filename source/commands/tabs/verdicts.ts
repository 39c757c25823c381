import type { ProgramOptions } from '../../program/program-options.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { tabsByName } from '../../views/tabs/tabs.ts';
import { openEngine } from '../shared/read-cluster.ts';
import type { TabRequest } from './request.ts';
import { runTabCommand, type TabSourceOpener } from './run.ts';

/** Prints a tab that judges the node or gives advice, and so needs the engine. */
export function printVerdictTab(program: ProgramOptions, request: TabRequest, shutdown: Shutdown): Promise<void> {
  const open: TabSourceOpener = async (setup) => {
    const engine = openEngine(setup, shutdown);
    const readOthers = async () => request.tab === 'diagnostics' && engine.apiServers.read();
    return { ...engine, readFromNodes: engine.feed.readFromNodes, readOthers };
  };
  return runTabCommand(program, { ...request, definition: tabsByName[request.tab] }, shutdown, open);
}
