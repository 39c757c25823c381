import { healthExitCode } from '../../source/commands/health/output.ts';
import { buildNodesJsonOutput, buildNodesTableOutput } from '../../source/commands/nodes/run.ts';
import { isAnyNodeResponding } from '../../source/commands/shared/read-cluster.ts';
import type { ClusterState } from '../../source/state/cluster.ts';
import { selectHealthChecks } from '../../source/state/health/select-checks.ts';

export const allReports = ['--once', '--json', 'health'] as const;

/** Names the reports that exit with 0 for this snapshot. */
export function listPassingReports(state: ClusterState): readonly string[] {
  const outcome = { cluster: '', context: '', notChecked: [], talosctl: null };
  const exitCodes = {
    '--once': buildNodesTableOutput(state, Date.now()).exitCode,
    '--json': buildNodesJsonOutput(state, Date.now()).exitCode,
    health: healthExitCode({ ...outcome, isAnswered: isAnyNodeResponding(state), talos: selectHealthChecks(state) }),
  };
  return allReports.filter((name) => exitCodes[name] === 0);
}
