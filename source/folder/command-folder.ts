import { createHash } from 'node:crypto';
import { quoteForShell } from '../domain/base/shell-quote.ts';
import { getConfigFacts } from '../domain/drift/configuration-facts.ts';
import type { FolderConfig } from '../domain/drift/drift-state.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import { createEmptyEntry, type FolderEntries } from './complete-configs.ts';
import { listFiles } from './list-files.ts';
import { readChangeStamp } from './read-files.ts';
import { getPipelineError, type Renderer } from './renderer.ts';
import type { RunningCluster, RunningNode } from './running-cluster.ts';

/** The timeout is long because the command may call a password manager or use the network. */
const commandTimeoutMs = 60_000;

/** The node's host name replaces this text in the command. */
const nodePlaceholder = '{node}';

/** The hash changes whenever any file in the folder changes. */
async function hashFolderState(folder: string, signal: AbortSignal): Promise<string> {
  const list = await listFiles(folder, /./, signal);
  // There are too many files to check each time, so only a manual refresh runs the command again.
  if ('problem' in list) return '';
  const hash = createHash('sha256');
  for (const { path } of list.files) hash.update(`${path} ${await readChangeStamp(path)}\n`);
  return hash.digest('hex');
}

export interface CommandFolder {
  read(folder: string, cluster: RunningCluster, signal: AbortSignal): Promise<FolderEntries>;
}

/** Reads machine configurations by running the user's command once for each node. */
export function createCommandFolder(command: readonly string[], renderer: Renderer): CommandFolder {
  let state: string | null = null;
  let revision = 0;

  async function renderNode(
    folder: string,
    { hostname, address }: RunningNode,
    signal: AbortSignal,
  ): Promise<FolderConfig> {
    const name = hostname?.split('.', 1)[0] ?? '';
    const [file = '', ...args] = command.map((word) => word.replaceAll(nodePlaceholder, name));
    const origin = { file: sanitizeLine(quoteForShell([file, ...args])), addresses: [address] };
    const fail = (problem: string): FolderConfig => createEmptyEntry({ ...origin, problem });
    if (name === '' || name.startsWith('-')) return fail('the command needs the host name of the node');
    const program = { file, arguments: args, folder, timeoutMs: commandTimeoutMs };
    const rendered = await renderer.render(
      { program, state: String(revision), getFailureReason: getPipelineError },
      signal,
    );
    if (!('documents' in rendered)) return fail(rendered.reason);
    const { documents } = rendered;
    const facts = getConfigFacts(documents);
    if (facts.role === null) return fail('the command does not print a machine configuration');
    return { ...facts, hostname: null, ...origin, documents };
  }

  /** If the command fails in the same way for the first two nodes, it is not run for the others. */
  async function renderNodes(
    folder: string,
    nodes: readonly RunningNode[],
    signal: AbortSignal,
  ): Promise<readonly FolderConfig[]> {
    const first = await Promise.all(nodes.slice(0, 2).map((node) => renderNode(folder, node, signal)));
    const others = nodes.slice(2);
    const [config, other] = first;
    const problem = config?.problem;
    if (config && problem !== undefined && problem === other?.problem) {
      const { file } = config;
      return [...first, ...others.map(({ address }) => createEmptyEntry({ file, addresses: [address], problem }))];
    }
    return [...first, ...(await Promise.all(others.map((node) => renderNode(folder, node, signal))))];
  }

  return {
    async read(folder, { nodes }, signal) {
      const before = await hashFolderState(folder, signal);
      if (before !== state) revision += 1;
      const isNamed = ({ hostname }: RunningNode): boolean => hostname !== null;
      const [named, nameless] = [true, false].map((is) => nodes.filter((node) => isNamed(node) === is));
      const entries = [
        ...(await renderNodes(folder, named ?? [], signal)),
        ...(await Promise.all((nameless ?? []).map((node) => renderNode(folder, node, signal)))),
      ];
      // Files that the command itself writes to the folder do not count as a change.
      state = await hashFolderState(folder, signal);
      const problems = [...new Set(entries.flatMap(({ problem }) => problem ?? []))];
      const fileErrors = problems.map((reason) => {
        const { file = '' } = entries.find(({ problem }) => problem === reason) ?? {};
        return { file, line: null, reason };
      });
      return { entries, fileErrors, given: [] };
    },
  };
}
