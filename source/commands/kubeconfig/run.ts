import { expandPath, getHostEnvironment } from '../../config/paths.ts';
import { talosTuiLine } from '../../domain/command-line.ts';
import { isKubeconfigUpToDate } from '../../domain/kubeconfig/plan-kubeconfig.ts';
import type { AdminKubeconfigInfo, KubeconfigPlan } from '../../domain/kubeconfig/types.ts';
import {
  describeCertExpiry,
  describeKubeconfigPlan,
  describeWrittenFile,
  getServerWarning,
  listSideEffects,
} from '../../domain/kubeconfig/words.ts';
import { findPermissionBlocker } from '../../domain/roles.ts';
import { type Engine, startEngine } from '../../program/engine.ts';
import type { ClusterSetup } from '../../program/find.ts';
import { kubeconfigFiles, userKubeconfig } from '../../program/kubeconfig/kubeconfig.ts';
import type { ProgramOptions } from '../../program/program-options.ts';
import type { KubeconfigExporter, KubeconfigRequest } from '../../state/kubeconfig/kubeconfig.ts';
import { selectNodes } from '../../state/selectors.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { exitCodes } from '../../text/errors.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { jsonText, type Output, warn, withCluster } from '../shared/print.ts';
import { usage } from '../usage.ts';
import type { KubeconfigFlags } from './command.ts';

const nothing = (exitCode: number): Output => ({ text: '', exitCode });

/** @throws AppError `configuration` if no path is given for a practice cluster */
function toKubeconfigRequest(wanted: KubeconfigFlags, { faults }: ClusterSetup): KubeconfigRequest {
  const { path, merge, force, contextName } = wanted;
  const places = getHostEnvironment();
  if (path === null && faults !== null) {
    throw usage('a practice cluster is not merged into your kubeconfig by default; give a path');
  }
  const { workingDirectory, homeDirectory } = places;
  return {
    path: path === null ? userKubeconfig(places) : expandPath(path, workingDirectory, homeDirectory),
    way: path === null || merge ? 'merge' : 'own',
    contextName,
    makesCurrent: false,
    overwrites: force,
  };
}

/** Prints why the file cannot be written, and which options override that. */
function blockedOutput(plan: KubeconfigPlan, reason: string): Output {
  warn(reason);
  if (isKubeconfigUpToDate(plan)) return nothing(exitCodes.healthy);
  if (plan.takenIn !== null) {
    warn(`→ ${talosTuiLine('kubeconfig', plan.takenIn, '--merge', '--force')} replaces it`);
    warn('→ --context-name NAME uses another name');
    return nothing(exitCodes.notHealthy);
  }
  const name = plan.freeName === null ? '' : '; --context-name NAME uses another name';
  warn(`→ --force replaces it and saves a backup beside it${name}`);
  return nothing(exitCodes.notHealthy);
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
    return jsonText({ kubeconfig });
  }
  const certificate = `certificate: ${describeCertExpiry(offered, Date.now())}`;
  const effects = listSideEffects({ ...plan, replaces: false }).map(({ text }) => text);
  const lines = [...describeKubeconfigPlan(plan), ...effects, certificate];
  return [...describeWrittenFile(result, offered), ...lines].map((line) => `${sanitizeLine(line)}\n`).join('');
}

async function write(
  files: KubeconfigExporter,
  request: KubeconfigRequest,
  offered: AdminKubeconfigInfo,
  isJson: boolean,
): Promise<Output> {
  await files.look(request);
  const { look } = files.getState();
  if (!look?.plan) {
    warn(`${look?.problem ?? 'the file could not be checked'} (${request.path})`);
    return nothing(exitCodes.notHealthy);
  }
  if (look.plan.blocked !== null) return blockedOutput(look.plan, look.plan.blocked);
  const result = await files.write();
  if ('problem' in result) {
    warn(result.problem);
    return nothing(exitCodes.outputLost);
  }
  return { text: formatWriteResult(result, offered, isJson), exitCode: exitCodes.healthy };
}

function warnAboutServer(engine: Engine, { server }: AdminKubeconfigInfo): void {
  const warning = getServerWarning(server, selectNodes(engine.store.getState().nodes));
  if (warning !== null) warn(warning);
}

async function run(
  program: ProgramOptions,
  wanted: KubeconfigFlags,
  setup: ClusterSetup,
  shutdown: Shutdown,
): Promise<Output> {
  const request = wanted.print ? null : toKubeconfigRequest(wanted, setup);
  const reason = findPermissionBlocker({ readOnly: false, roles: setup.settings.roles }, 'kubeconfig');
  if (reason !== null) {
    warn(reason);
    return nothing(exitCodes.nothingRead);
  }
  const engine = startEngine({ ...setup, keepUpdated: false });
  shutdown.onCleanUp('processes', engine.stop);
  const files = kubeconfigFiles(engine);
  await files.open();
  const { offered, failure } = files.getState();
  if (offered === null) {
    warn(`no kubeconfig: ${failure?.message ?? 'Talos did not return it'}`);
    if (failure?.hint) warn(`→ ${failure.hint}`);
    return nothing(exitCodes.nothingRead);
  }
  warnAboutServer(engine, offered);
  if (request !== null) return write(files, request, offered, program.json);
  return { text: files.print(wanted.contextName) ?? '', exitCode: exitCodes.healthy };
}

/**
 * Runs `talos-tui kubeconfig`, which merges, writes or prints a kubeconfig. Messages go to standard error.
 * @throws AppError `configuration` for invalid usage, or if there is no talosconfig
 */
export async function runKubeconfig(
  program: ProgramOptions,
  wanted: KubeconfigFlags,
  shutdown: Shutdown,
): Promise<void> {
  if (wanted.print && program.json) throw usage('--json does not work with --print, because a kubeconfig is YAML');
  await withCluster(program, shutdown, (setup) => run(program, wanted, setup, shutdown));
}
