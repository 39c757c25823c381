import { expandPath, getHostEnv } from '../../config/paths.ts';
import { type Advise, openPlan } from '../../domain/advice/steps.ts';
import {
  describeCertExpiry,
  describeKubeconfigPlan,
  describeWrittenFile,
  getServerWarning,
  listSideEffects,
} from '../../domain/kubeconfig/messages.ts';
import { isKubeconfigUpToDate, validateContextName } from '../../domain/kubeconfig/plan-kubeconfig.ts';
import type { AdminKubeconfigInfo, KubeconfigPlan } from '../../domain/kubeconfig/types.ts';
import { findPermissionBlocker } from '../../domain/talos/roles.ts';
import type { ClusterSetup } from '../../program/cluster-setup.ts';
import { findUserKubeconfig, openKubeconfigExporter } from '../../program/kubeconfig/kubeconfig.ts';
import type { ProgramOptions } from '../../program/program-options.ts';
import type { ClusterState } from '../../state/cluster.ts';
import type { KubeconfigExporter, KubeconfigRequest } from '../../state/kubeconfig/kubeconfig.ts';
import { type Needs, needControlPlanes } from '../../state/needs.ts';
import { selectMemberLists, selectNodes } from '../../state/selectors.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { exitCodes } from '../../text/errors.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { type CommandOutput, formatJson, printWarning, runWithCluster } from '../shared/print.ts';
import { openReading } from '../shared/read-nodes.ts';
import { usageError } from '../usage.ts';
import type { KubeconfigFlags } from './command.ts';

const emptyOutput = (exitCode: number): CommandOutput => ({ text: '', exitCode });

/** @throws AppError `configuration` if no path is given for a practice cluster */
function toKubeconfigRequest(flags: KubeconfigFlags, { faults }: ClusterSetup): KubeconfigRequest {
  const { path, merge, force, contextName } = flags;
  const places = getHostEnv();
  if (path === null && faults !== null) {
    throw usageError('a practice cluster is not merged into your kubeconfig by default; give a path');
  }
  const { workingDirectory, homeDirectory } = places;
  return {
    path: path === null ? findUserKubeconfig(places) : expandPath(path, workingDirectory, homeDirectory),
    mode: path === null || merge ? 'merge' : 'own',
    contextName,
    makesCurrent: false,
    overwrites: force,
  };
}

/** Prints why the file cannot be written, and which options would get past the blocker. */
function reportBlocker(plan: KubeconfigPlan, reason: string, advise: Advise): CommandOutput {
  printWarning(reason);
  if (isKubeconfigUpToDate(plan)) return emptyOutput(exitCodes.healthy);
  if (validateContextName(plan.entries.context.name) !== null) {
    printWarning('→ --context-name NAME uses another name');
    return emptyOutput(exitCodes.notHealthy);
  }
  if (plan.takenIn !== null) {
    printWarning(`→ ${advise(openPlan('kubeconfig', plan.takenIn, '--merge', '--force'))} replaces it`);
    printWarning('→ --context-name NAME uses another name');
    return emptyOutput(exitCodes.notHealthy);
  }
  const name = plan.freeName === null ? '' : '; --context-name NAME uses another name';
  printWarning(`→ --force replaces it and saves a backup${name}`);
  return emptyOutput(exitCodes.notHealthy);
}

function formatWriteResult(
  result: { readonly path: string; readonly backup: string | null; readonly plan: KubeconfigPlan },
  offered: AdminKubeconfigInfo,
  isJson: boolean,
): string {
  const { path, backup, plan } = result;
  if (isJson) {
    const { entries, currentAfter } = plan;
    const { server, certificateNotAfter } = offered;
    const kubeconfig = { path, backup, entries, currentContext: currentAfter, server, certificateNotAfter };
    return formatJson({ kubeconfig });
  }
  const certificate = `certificate: ${describeCertExpiry(offered, Date.now())}`;
  const effects = listSideEffects({ ...plan, replaces: false }).map(({ text }) => text);
  const lines = [...describeKubeconfigPlan(plan), ...effects, certificate];
  return [...describeWrittenFile(result, offered), ...lines].map((line) => `${sanitizeLine(line)}\n`).join('');
}

async function writeKubeconfigFile(
  files: KubeconfigExporter,
  request: KubeconfigRequest,
  offered: AdminKubeconfigInfo,
  isJson: boolean,
  advise: Advise,
): Promise<CommandOutput> {
  await files.loadPreview(request);
  const { preview } = files.getState();
  if (!preview?.plan) {
    printWarning(`${preview?.problem ?? 'the file could not be checked'} (${request.path})`);
    return emptyOutput(exitCodes.notHealthy);
  }
  if (preview.plan.blocked !== null) return reportBlocker(preview.plan, preview.plan.blocked, advise);
  const result = await files.write();
  if ('problem' in result) {
    printWarning(result.problem);
    return emptyOutput(exitCodes.outputLost);
  }
  return { text: formatWriteResult(result, offered, isJson), exitCode: exitCodes.healthy };
}

function warnAboutServer(cluster: ClusterState, { server }: AdminKubeconfigInfo): void {
  const warning = getServerWarning(server, selectNodes(cluster.nodes), selectMemberLists(cluster));
  if (warning !== null) printWarning(warning);
}

/** etcd's members tell a virtual IP from a node's own address. */
const needs: Needs = { ...needControlPlanes, lists: ['etcdMembers'] };

async function exportKubeconfig(
  program: ProgramOptions,
  flags: KubeconfigFlags,
  setup: ClusterSetup,
  shutdown: Shutdown,
): Promise<CommandOutput> {
  const request = flags.print ? null : toKubeconfigRequest(flags, setup);
  const reason = findPermissionBlocker({ readOnly: false, roles: setup.settings.roles }, 'kubeconfig');
  if (reason !== null) {
    printWarning(reason);
    return emptyOutput(exitCodes.nothingRead);
  }
  const { store, kubernetes } = await openReading({ ...setup, needs }, shutdown);
  const files = openKubeconfigExporter(kubernetes, setup.stateFolder);
  shutdown.onCleanUp('work', files.close);
  await files.open();
  const { offered, failure } = files.getState();
  if (offered === null) {
    printWarning(`no kubeconfig: ${failure?.message ?? 'Talos did not return it'}`);
    if (failure?.hint) printWarning(`→ ${failure.hint}`);
    return emptyOutput(exitCodes.nothingRead);
  }
  warnAboutServer(store.getState(), offered);
  if (request !== null)
    return writeKubeconfigFile(files, request, offered, program.json, setup.commandLines.formatStep);
  return { text: files.print(flags.contextName) ?? '', exitCode: exitCodes.healthy };
}

/**
 * Runs `talos-tui kubeconfig`, which merges, writes or prints a kubeconfig. Messages go to standard error.
 * @throws AppError `configuration` for invalid usage, or if there is no talosconfig
 */
export async function runKubeconfig(
  program: ProgramOptions,
  flags: KubeconfigFlags,
  shutdown: Shutdown,
): Promise<void> {
  if (flags.print && program.json) throw usageError('--json does not work with --print, because a kubeconfig is YAML');
  await runWithCluster(program, shutdown, (setup) => exportKubeconfig(program, flags, setup, shutdown));
}
