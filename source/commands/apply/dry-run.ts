import type { ConfigChangeStatus } from '../../domain/apply/change.ts';
import { formatConfigLocation } from '../../domain/drift/difference.ts';
import { listRemovals, listRetainedFields } from '../../domain/power/apply.ts';
import type { PowerPlan } from '../../domain/power/types.ts';
import type { PlannedCommand } from '../../domain/preflight/plan.ts';
import { type KubernetesVersionOverview, kubernetesOverviewLines } from '../../domain/upgrade-k8s/outlook.ts';
import { folderOpener } from '../../program/drift/drift.ts';
import { startEngine } from '../../program/engine.ts';
import type { ProgramOptions } from '../../program/program-options.ts';
import { openUpgrade } from '../../program/upgrade/upgrade.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { exitCodes } from '../../text/errors.ts';
import { sanitizeText } from '../../text/sanitize.ts';
import { jsonText, withCluster } from '../shared/print.ts';
import { withAllNodes } from '../shared/read-cluster.ts';
import type { ApplyRequest } from './command.ts';
import { planLines, readPlan } from './plan.ts';

/** Explains which unread data blocks the change. Returns null if everything was read. */
const getUnreadReason = (changeStatus: ConfigChangeStatus | undefined): string | null =>
  changeStatus?.kind === 'blocked' && changeStatus.isUnread ? changeStatus.reason : null;

const removedFrom = (changeStatus: ConfigChangeStatus | undefined): readonly string[] =>
  changeStatus?.kind === 'ready' ? listRemovals(changeStatus.change).map(formatConfigLocation) : [];

/** The fields are listed in docs/dev/json.md. */
function planJson(
  { nodes, checks, verdict, request: { task } }: PowerPlan,
  changes: Readonly<Record<string, ConfigChangeStatus>>,
  outlook: KubernetesVersionOverview | null,
  shown: (command: PlannedCommand) => string,
): string {
  return jsonText({
    verdict,
    next: (task.kind === 'apply' && task.upgrade?.way?.next) || [],
    ...(outlook && { kubernetes: outlook }),
    nodes: nodes.map(({ name, address, role, does, command }) => ({
      name,
      address,
      role,
      how: does[0] ?? null,
      changes: does.slice(1),
      removes: removedFrom(changes[address]),
      missing: getUnreadReason(changes[address]),
      command: command && shown(command),
    })),
    stays: Object.entries(changes).flatMap(([node, changeStatus]) => {
      const places = listRetainedFields(changeStatus);
      return places.length > 0 ? [{ node, places }] : [];
    }),
    checks: checks.map(({ id, status, summary, findings }) => ({
      id,
      status,
      summary,
      findings: findings.map(({ status: own, reason, remedy, address, key, isOverridden }) => ({
        status: isOverridden ? 'warning' : own,
        reason,
        remedy,
        node: address,
        ...(key !== undefined && { key }),
      })),
    })),
  });
}

/**
 * Runs `talos-tui apply --dry-run`, which only prints what would change on each node.
 * @throws AppError `configuration` if there is no talosconfig
 */
export async function planApply(program: ProgramOptions, wanted: ApplyRequest, shutdown: Shutdown): Promise<void> {
  await withCluster(program, shutdown, async (given) => {
    const setup = wanted.upgrade ? withAllNodes(given) : given;
    const engine = startEngine({ ...setup, keepUpdated: false });
    shutdown.onCleanUp('processes', engine.stop);
    const opened = openUpgrade(engine, setup, null, folderOpener(setup, true));
    const { plan, changes, outlook } = await readPlan(engine, opened, wanted);
    const { shown } = opened.upgrade;
    const lines = [...(outlook ? kubernetesOverviewLines(outlook) : []), ...planLines(plan, shown)];
    const text = program.json ? planJson(plan, changes, outlook, shown) : `${lines.map(sanitizeText).join('\n')}\n`;
    const isUnread = Object.values(changes).some((one) => one.kind === 'blocked' && one.isUnread);
    if (plan.verdict === 'reading' || isUnread) return { text, exitCode: exitCodes.nothingRead };
    const isReady = plan.verdict === 'ready' || plan.nodes.length === 0;
    return { text, exitCode: isReady ? exitCodes.healthy : exitCodes.notHealthy };
  });
}
