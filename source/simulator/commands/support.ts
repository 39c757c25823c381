import { type Call, clientProblem, dialEndpoint, fail, passTime, reach, targets, waitForDials } from '../call.ts';
import { createZipArchive, type ZippedFile } from '../checksums.ts';
import { holds } from '../faults.ts';
import { table } from '../go-format.ts';
import { serviceIds } from '../services.ts';
import type { NodeState } from '../world-state.ts';

/** Collecting from one node takes this long. */
const collectTime = 3000;

/**
 * Simulates `support -O FILE` (cmd/talosctl/cmd/talos/support.go). Progress bars go to standard output and the rest to
 * standard error. Failed nodes are listed in a table, and the archive is still written. If the file exists, talosctl
 * prompts, and fails at once because standard input is closed.
 */
export async function support(call: Call): Promise<number> {
  const { line, files } = call;
  if (line.nodes.length === 0) {
    return fail(call, 'please provide at least a single node to gather the debug information from');
  }
  const path = line.archive ?? 'support.zip';
  if (files.has(path)) {
    call.stdout(`${path} already exists, overwrite? [y/N]: `);
    return fail(call, 'EOF');
  }
  const problem = clientProblem(call) ?? (await dialEndpoint(call));
  await waitForDials(call, targets(call));
  const collected = await collect(call, problem);
  if (collected === null) return fail(call, 'context canceled');
  const { errors, zipped } = collected;
  files.write(path, createZipArchive(zipped));
  if (errors.length > 0) call.stderr(`Processed with errors:\n${table([['', 'SOURCE', 'ERROR'], ...errors])}`);
  call.stderr(`Support bundle is written to ${path}\n`);
  return problem === null ? 0 : 1;
}

interface Bundle {
  /** These are table rows whose first column is empty. */
  readonly errors: readonly (readonly string[])[];
  readonly zipped: readonly ZippedFile[];
}

/** Returns null if talosctl is interrupted. @param problem - an error that applies to all nodes, or null */
async function collect(call: Call, problem: string | null): Promise<Bundle | null> {
  const errors: (readonly string[])[] = [];
  const zipped: ZippedFile[] = [];
  for (const target of targets(call)) {
    const state = problem === null ? reach(call.world, target) : { error: problem };
    if ('error' in state) {
      errors.push(['', target, state.error]);
      continue;
    }
    if (!(await passTime(call, collectTime))) return null;
    const hasLogs = !holds(call.world.faults, 'support-fails', state.node.address);
    if (!hasLogs) errors.push(['', target, logsError]);
    zipped.push(...listBundleFiles(state, target, hasLogs));
    call.stdout(`    ${collectTime / 1000}s [====================] 100% ${target}: done\n`);
  }
  return { errors, zipped };
}

const logsError = 'rpc error: code = DeadlineExceeded desc = context deadline exceeded';

const text = 'Of a practice cluster: there is nothing real to tell.\n';

const ofNode = [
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
function listBundleFiles({ node }: NodeState, target: string, hasLogs: boolean): readonly ZippedFile[] {
  const ofServices = serviceIds(node).flatMap((id) => [
    ...(hasLogs ? [`service-logs/${id}.log`] : []),
    `service-logs/${id}.state`,
  ]);
  return [...ofNode, ...ofServices].map((name) => ({ name: `${target}/${name}`, text }));
}
