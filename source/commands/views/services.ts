import type { ProgramOptions } from '../../program/program-options.ts';
import { needFacts } from '../../state/needs.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { servicesReport } from '../../views/tabs/services-tab.ts';
import { runWithCluster } from '../shared/print.ts';
import { readTableReport } from './table.ts';

export function printServices(program: ProgramOptions, names: readonly string[], shutdown: Shutdown): Promise<void> {
  const request = { report: servicesReport, viewState: null, names, isJson: program.json };
  const needs = needFacts('services');
  return runWithCluster(program, shutdown, (setup) => readTableReport({ ...setup, needs }, request, shutdown));
}
