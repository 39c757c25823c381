import { isDeepStrictEqual } from 'node:util';
import type { Application, AppRecord } from '../../domain/apps/types.ts';
import { getKubernetesName } from '../../domain/cluster/inventory/kubernetes-nodes.ts';
import { blameUpgrades } from '../../domain/judge/blame-upgrade.ts';
import { listExcusedApps, type WorkedNames } from '../../domain/upgraders/excused-apps.ts';
import { isTakenDownByOther } from '../../domain/upgraders/outside-upgrade.ts';
import type { ClusterState } from '../cluster.ts';
import { selectNodes } from '../selectors.ts';

function listWorkedNames({ nodes, outsideUpgrade }: ClusterState): WorkedNames {
  const names = { away: [] as string[], starting: [] as string[] };
  for (const { address } of outsideUpgrade?.nodes ?? []) {
    const node = nodes.byId[address];
    // talosctl uncordons a node, and its pods start, before the controller says that the work has ended.
    if (node) names[isTakenDownByOther(node, outsideUpgrade) ? 'away' : 'starting'].push(getKubernetesName(node) ?? '');
  }
  return names;
}

/** Adds to the record what upgrades mean for the applications in trouble. It returns the same object while nothing changes. */
export function createAppJudge(): (record: AppRecord, state: ClusterState, now: number) => AppRecord {
  let last: { record: AppRecord; changed: readonly Application[]; result: AppRecord } | undefined;

  function listExcused(record: AppRecord, troubled: readonly Application[], state: ClusterState, now: number) {
    const names = listWorkedNames(state);
    if (names.away.length + names.starting.length === 0) return new Set();
    const fresh = troubled.filter(({ key }) => !last?.result.get(key)?.isTroubled);
    const waiting = [...record.values()].filter(({ isTroubled, isFiller }) => !isTroubled && !isFiller);
    return listExcusedApps(fresh, waiting, names, now);
  }

  function listChanged(record: AppRecord, state: ClusterState, now: number): readonly Application[] {
    const troubled = [...record.values()].filter(({ isTroubled }) => isTroubled);
    if (troubled.length === 0) return [];
    const excused = listExcused(record, troubled, state, now);
    const blames = blameUpgrades(troubled, { nodes: selectNodes(state.nodes), checks: state.appChecks ?? [], now });
    return troubled.flatMap((app) => {
      if (excused.has(app.key)) return { ...app, isTroubled: false };
      const blame = blames.get(app.key);
      return blame ? { ...app, blame } : [];
    });
  }

  return (record, state, now) => {
    const changed = listChanged(record, state, now);
    if (last?.record !== record || !isDeepStrictEqual(last.changed, changed)) {
      const entries = changed.map((app) => [app.key, app] as const);
      last = { record, changed, result: changed.length === 0 ? record : new Map([...record, ...entries]) };
    }
    return last.result;
  };
}
