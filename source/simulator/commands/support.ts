import {
  connectToNode,
  dialEndpoint,
  failCall,
  findClientError,
  getTargetNodes,
  pauseScaled,
  type TalosctlCall,
  waitForDials,
} from '../call.ts';
import { isFaultActive } from '../cluster/faults.ts';
import type { NodeState } from '../cluster/world-state.ts';
import { listServiceIds } from '../machine/services.ts';
import { formatGoTable } from '../output/go-format.ts';
import type { ZipInputFile } from '../output/zip.ts';

const collectDurationMs = 3000;

/**
 * Simulates `support -O FILE` (cmd/talosctl/cmd/talos/support.go). Progress bars go to standard output and the rest to
 * standard error. Failed nodes are listed in a table, and the archive is still written. If the file exists, talosctl
 * prompts, and fails at once because standard input is closed.
 */
export async function simulateSupport(call: TalosctlCall): Promise<number> {
  const { line, files } = call;
  if (line.nodes.length === 0) {
    return failCall(call, 'please provide at least a single node to gather the debug information from');
  }
  const path = line.archive ?? 'support.zip';
  if (files.has(path)) {
    call.stdout(`${path} already exists, overwrite? [y/N]: `);
    return failCall(call, 'EOF');
  }
  const problem = findClientError(call) ?? (await dialEndpoint(call));
  await waitForDials(call, getTargetNodes(call));
  const collected = await collectBundle(call, problem);
  if (collected === null) return failCall(call, 'context canceled');
  const { errors, zipped } = collected;
  const { createZipArchive } = await import('../output/zip.ts');
  files.write(path, await createZipArchive(zipped));
  if (errors.length > 0) call.stderr(`Processed with errors:\n${formatGoTable([['', 'SOURCE', 'ERROR'], ...errors])}`);
  call.stderr(`Support bundle is written to ${path}\n`);
  return problem === null ? 0 : 1;
}

interface CollectedBundle {
  /** These are table rows whose first column is empty. */
  readonly errors: readonly (readonly string[])[];
  readonly zipped: readonly ZipInputFile[];
}

/** Returns null if talosctl is interrupted. @param problem - an error that applies to all nodes, or null */
async function collectBundle(call: TalosctlCall, problem: string | null): Promise<CollectedBundle | null> {
  const errors: (readonly string[])[] = [];
  const zipped: ZipInputFile[] = [];
  for (const target of getTargetNodes(call)) {
    const state = problem === null ? connectToNode(call.world, target) : { problem };
    if ('problem' in state) {
      errors.push(['', target, state.problem]);
      continue;
    }
    if (!(await pauseScaled(call, collectDurationMs))) return null;
    const hasLogs = !isFaultActive(call.world.faults, 'support-fails', state.node.address);
    if (!hasLogs) errors.push(['', target, logsTimeoutMessage]);
    zipped.push(...listBundleFiles(state, target, hasLogs));
    call.stdout(`    ${collectDurationMs / 1000}s [====================] 100% ${target}: done\n`);
  }
  return { errors, zipped };
}

const logsTimeoutMessage = 'rpc error: code = DeadlineExceeded desc = context deadline exceeded';

const placeholderFileText = 'Of a practice cluster: there is nothing real to tell.\n';

const nodeFileNames = [
  'dmesg.log',
  'controller-runtime.log',
  'dependencies.dot',
  'mounts',
  'devices',
  'io',
  'processes',
  'summary',
  'resources/members.cluster.talos.dev.yaml',
  'resources/machinestatuses.runtime.talos.dev.yaml',
];

/** The names are those in a real bundle (siderolabs/go-talos-support, support/collectors/collectors.go). */
function listBundleFiles({ node }: NodeState, target: string, hasLogs: boolean): readonly ZipInputFile[] {
  const serviceFiles = listServiceIds(node).flatMap((id) => [
    ...(hasLogs ? [`service-logs/${id}.log`] : []),
    `service-logs/${id}.state`,
  ]);
  return [...nodeFileNames, ...serviceFiles].map((name) => ({ name: `${target}/${name}`, text: placeholderFileText }));
}
