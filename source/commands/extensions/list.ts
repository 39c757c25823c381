import type { NodeRecord } from '../../domain/node.ts';
import { normalizeExtensionName } from '../../domain/schematic-change.ts';
import { getImageFactory } from '../../program/extensions/extensions.ts';
import type { ClusterSetup } from '../../program/find.ts';
import type { ProgramOptions } from '../../program/program-options.ts';
import { emptyExtensionsDraft } from '../../state/extensions/draft.ts';
import { fetchOfficialExtensions, findNewestTalosVersion } from '../../state/extensions/factory.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { AppError, exitCodes } from '../../text/errors.ts';
import { formatPlainTable } from '../../text/width.ts';
import { extensionsView } from '../../views/extensions.ts';
import { jsonText, type Output, warn, withCluster } from '../shared/print.ts';
import { readNodes } from '../shared/read-cluster.ts';
import { reportJson, reportText } from '../views/run.ts';
import type { ExtensionsRequest } from './command.ts';

async function search(
  setup: ClusterSetup,
  nodes: readonly NodeRecord[],
  words: readonly string[],
  isJson: boolean,
): Promise<Output> {
  const version = findNewestTalosVersion(nodes);
  const official = await fetchOfficialExtensions(getImageFactory(setup), version);
  if ('problem' in official) throw new AppError('unavailable', official.problem);
  const extensions = official.filter(({ name, description }) =>
    words.every((word) => `${name} ${description}`.toLowerCase().includes(word.toLowerCase())),
  );
  const rows = extensions.map(({ name, description }) => [normalizeExtensionName(name), description]);
  const lines = rows.length === 0 ? ['no extension matches'] : formatPlainTable([['NAME', 'DESCRIPTION'], ...rows]);
  return {
    text: isJson ? jsonText({ version, extensions }) : `${lines.join('\n')}\n`,
    exitCode: exitCodes.healthy,
  };
}

/** Prints the extensions of the nodes, or searches those of the Image Factory. */
export function listExtensions(program: ProgramOptions, request: ExtensionsRequest, shutdown: Shutdown): Promise<void> {
  return withCluster(program, shutdown, async (setup) => {
    const { engine, nodes } = await readNodes(setup, request.nodes, shutdown);
    if (request.search) return search(setup, nodes, request.search, program.json);
    const addresses = nodes.map(({ address }) => address);
    const input = { cluster: engine.store.getState(), own: emptyExtensionsDraft, nodes: addresses, now: Date.now() };
    for (const warning of extensionsView.warnings?.(input) ?? []) warn(warning);
    return (program.json ? reportJson : reportText)(extensionsView, input);
  });
}
