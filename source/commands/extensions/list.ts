import { isNodeSelector } from '../../domain/cluster/inventory/selection.ts';
import type { NodeRecord } from '../../domain/cluster/nodes/node.ts';
import { normalizeExtension } from '../../domain/talos/schematic-change.ts';
import type { ClusterSetup } from '../../program/cluster-setup.ts';
import { getImageFactory } from '../../program/extensions/extensions.ts';
import type { ProgramOptions } from '../../program/program-options.ts';
import { narrowSetup } from '../../program/resolve-selection.ts';
import { emptyExtensionsDraft } from '../../state/extensions/draft.ts';
import { fetchOfficialExtensions, findNewestTalosVersion } from '../../state/extensions/factory.ts';
import { needFacts } from '../../state/needs.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { AppError, exitCodes } from '../../text/errors.ts';
import { formatPlainTable } from '../../text/width.ts';
import { extensionsView } from '../../views/extensions.ts';
import { type CommandOutput, formatJson, printWarning, runWithCluster } from '../shared/print.ts';
import { readTableNodes } from '../shared/read-nodes.ts';
import { readTableReport } from '../views/table.ts';
import type { ExtensionsRequest } from './command.ts';

async function searchFactoryExtensions(
  setup: ClusterSetup,
  nodes: readonly NodeRecord[],
  words: readonly string[],
  isJson: boolean,
): Promise<CommandOutput> {
  const version = findNewestTalosVersion(nodes);
  const official = await fetchOfficialExtensions(getImageFactory(setup), version);
  if ('problem' in official) throw new AppError('unavailable', official.problem);
  const extensions = official.filter(({ name, description }) =>
    words.every((word) => `${name} ${description}`.toLowerCase().includes(word.toLowerCase())),
  );
  const rows = extensions.map(({ name, description }) => [normalizeExtension(name), description]);
  const lines = rows.length === 0 ? ['no extension matches'] : formatPlainTable([['NAME', 'DESCRIPTION'], ...rows]);
  return { text: isJson ? formatJson({ version, extensions }) : `${lines.join('\n')}\n`, exitCode: exitCodes.healthy };
}

/** Prints the nodes' extensions, or the Image Factory's extensions that match a search. */
export function printExtensions(
  program: ProgramOptions,
  request: ExtensionsRequest,
  shutdown: Shutdown,
): Promise<void> {
  return runWithCluster(program, shutdown, async (whole) => {
    const hasSelector = request.nodes.some(isNodeSelector);
    const setup = hasSelector ? await narrowSetup(whole, request.nodes) : whole;
    for (const warning of setup.settings.warnings.slice(whole.settings.warnings.length)) printWarning(warning);
    const named = hasSelector ? [] : request.nodes;
    const needs = needFacts('version', 'extensions');
    if (request.search) {
      const { nodes } = await readTableNodes({ ...setup, needs }, named, shutdown);
      return searchFactoryExtensions(setup, nodes, request.search, program.json);
    }
    const table = { report: extensionsView, viewState: emptyExtensionsDraft, names: named, isJson: program.json };
    return readTableReport({ ...setup, needs }, table, shutdown);
  });
}
