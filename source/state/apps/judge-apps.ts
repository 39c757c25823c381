import { isDeepStrictEqual } from 'node:util';
import type { Application, AppRecord } from '../../domain/apps/types.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import { getKubernetesName } from '../../domain/cluster/inventory/kubernetes-nodes.ts';
import type { NodeRecord } from '../../domain/cluster/nodes/node.ts';
import { blameUpgrades } from '../../domain/comparison/blame-upgrade.ts';
import { isRecovering, listExcusedApps, type WorkedNames } from '../../domain/upgraders/excused-apps.ts';
import { isTakenDownByOther } from '../../domain/upgraders/outside-upgrade.ts';
import type { ClusterState } from '../cluster.ts';
import { selectNodes } from '../selectors.ts';

function listWorkedNames({ nodes, outsideUpgrade }: ClusterState): WorkedNames {
  const worked = (outsideUpgrade?.nodes ?? []).flatMap(({ address }) => nodes.byId[address] ?? []);
  // talosctl uncordons a node, and its pods start, before the controller says that the work has ended.
  const away = worked.filter(
    (node) => isTakenDownByOther(node, outsideUpgrade) || !getLastValue(node.facts.kubernetes)?.ready,
  );
  const toNames = (some: readonly NodeRecord[]) => some.map((node) => getKubernetesName(node) ?? '');
  return {
    away: toNames(away),
    starting: toNames(worked.filter((node) => !away.includes(node))),
    lastBootAt: Math.max(
      0,
      ...selectNodes(nodes).map((node) => (away.includes(node) ? 0 : (node.versionChange?.at ?? 0))),
    ),
  };
}

/** Adds to the record what upgrades mean for the applications in trouble. It returns the same object while nothing changes. */
export function createAppJudge(): (record: AppRecord, state: ClusterState, now: number) => AppRecord {
  let last: { record: AppRecord; changed: readonly Application[]; result: AppRecord } | undefined;

  /** When each application was last excused, for as long as it is not up. */
  const excusedAt = new Map<string, number>();

  /** Those that the record called troubled at the last look, and that were excused. */
  let excusedKeys: ReadonlySet<string> = new Set();

  function noteExcuses(record: AppRecord, state: ClusterState, now: number): void {
    for (const key of excusedAt.keys()) if ((record.get(key)?.state ?? 'up') === 'up') excusedAt.delete(key);
    if (!state.outsideUpgrade?.nodes.length) return;
    const apps = [...record.values()].filter(({ key }) => !last?.result.get(key)?.hasProblem);
    for (const key of listExcusedApps(apps, listWorkedNames(state), now)) excusedAt.set(key, now);
  }

  function listChanged(record: AppRecord, state: ClusterState, now: number): readonly Application[] {
    noteExcuses(record, state, now);
    // Nothing says on which node a CronJob's run has failed, so no upgrade is blamed for it.
    const troubled = [...record.values()].filter(
      ({ hasProblem, trouble }) => hasProblem && trouble !== 'failed run' && trouble !== 'blocked run',
    );
    if (troubled.length === 0) return [];
    const blames = blameUpgrades(troubled, { nodes: selectNodes(state.nodes), checks: state.appChecks ?? [], now });
    return troubled.flatMap((app) => {
      const { trouble, ...rest } = app;
      const wereCrashesExcused = trouble === 'between crashes' && excusedKeys.has(app.key);
      if (wereCrashesExcused) return { ...rest, reason: '', hasProblem: false };
      const at = excusedAt.get(app.key);
      if (at !== undefined && isRecovering(app, at, now)) return { ...app, hasProblem: false };
      const blame = blames.get(app.key);
      return blame ? { ...app, blame } : [];
    });
  }

  return (record, state, now) => {
    const changed = listChanged(record, state, now);
    excusedKeys = new Set(changed.flatMap(({ key, hasProblem }) => (hasProblem ? [] : key)));
    if (last?.record !== record || !isDeepStrictEqual(last.changed, changed)) {
      const entries = changed.map((app) => [app.key, app] as const);
      last = { record, changed, result: changed.length === 0 ? record : new Map([...record, ...entries]) };
    }
    return last.result;
  };
}
