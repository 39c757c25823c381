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
import { reportMissingNodes } from '../shared/missing-nodes.ts';
import { type CommandOutput, formatJson, printWarning, runWithCluster } from '../shared/print.ts';
import { readNamedNodes } from '../shared/read-cluster.ts';
import { finishReport } from '../views/run.ts';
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
    const { engine, nodes } = await readNamedNodes({ ...setup, needs }, named, shutdown);
    if (request.search) return searchFactoryExtensions(setup, nodes, request.search, program.json);
    const addresses = nodes.map(({ address }) => address);
    const input = {
      cluster: engine.store.getState(),
      viewState: emptyExtensionsDraft,
      nodes: addresses,
      now: Date.now(),
    };
    const missing = await reportMissingNodes(setup, input.cluster, named);
    return finishReport(extensionsView, input, { isJson: program.json, missing });
  });
}
