import { parseTimestamp } from '../../age.ts';
import { type ObjectField, objectNames } from './field.ts';

const unitsMs: Readonly<Record<string, number>> = { h: 3_600_000, m: 60_000, s: 1000, ms: 1 };

/** Converts a Go duration, e.g. "1m30s", to ms. An empty string gives 0. */
function intervalMs(text: string): number {
  const parts = [...text.matchAll(/([\d.]+)(ms|[hms])/g)];
  return parts.reduce((sum, [, count, unit = '']) => sum + Number(count) * (unitsMs[unit] ?? 0), 0);
}

/** This is `defaultStatusCheckInterval` in Rook. */
const defaultIntervalMs = 60_000;

function parseCluster(object: ObjectField) {
  const status = object.at('status.ceph');
  const statusCheck = object.at('spec.healthCheck.daemonHealth.status');
  return {
    ...objectNames(object),
    isExternal: object.at('spec.external.enable').flag(),
    isUnwatched: statusCheck.at('disabled').flag(),
    intervalMs: intervalMs(statusCheck.at('interval').text()) || defaultIntervalMs,
    managesBudgets: object.at('spec.disruptionManagement.managePodBudgets').flag(true),
    monitors: object.at('spec.mon.count').number(),
    health: status.at('health').oneOf(['HEALTH_OK', 'HEALTH_WARN', 'HEALTH_ERR', ''], ''),
    checkedAt: parseTimestamp(status.at('lastChecked').text()),
    checks: status
      .at('details')
      .entries()
      .map(([code, check]) => ({
        code,
        severity: check.at('severity').text(),
        message: check.at('message').text(),
      })),
  };
}

/** `findPools` returns the pools in an object's spec. */
const poolsAt = (specs: (spec: ObjectField) => readonly ObjectField[]) => ({
  parse: (object: ObjectField) =>
    specs(object.at('spec')).map((pool) => ({
      ...objectNames(object),
      /** The size is 0 if the pool is erasure coded. */
      size: pool.at('replicated.size').number(),
      spansHosts: pool.at('failureDomain').text() !== 'osd',
    })),
});

/** The fields follow pkg/apis/ceph.rook.io/v1 in Rook. */
export const cephLists = {
  cephclusters: { parse: parseCluster },
  cephblockpools: poolsAt((spec) => [spec]),
  cephfilesystems: poolsAt((spec) => [spec.at('metadataPool'), ...spec.at('dataPools').items()]),
  cephobjectstores: poolsAt((spec) => [spec.at('metadataPool'), spec.at('dataPool')]),
};

export type CephCluster = ReturnType<typeof parseCluster>;
export type CephPool = ReturnType<typeof cephLists.cephblockpools.parse>[number];
