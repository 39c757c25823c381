import { parseTimestamp } from '../../base/age.ts';
import { parseGoDuration } from '../../base/duration.ts';
import { getObjectNames, type ObjectField } from './field.ts';

/** This is `defaultStatusCheckInterval` in Rook. */
const defaultStatusIntervalMs = 60_000;

function parseCephCluster(object: ObjectField) {
  const status = object.at('status.ceph');
  const statusCheck = object.at('spec.healthCheck.daemonHealth.status');
  return {
    ...getObjectNames(object),
    isExternal: object.at('spec.external.enable').flag(),
    isUnwatched: statusCheck.at('disabled').flag(),
    intervalMs: parseGoDuration(statusCheck.at('interval').text()) || defaultStatusIntervalMs,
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
const createPoolListParser = (findPools: (spec: ObjectField) => readonly ObjectField[]) => ({
  parse: (object: ObjectField) =>
    findPools(object.at('spec')).map((pool) => ({
      ...getObjectNames(object),
      /** The size is 0 if the pool is erasure coded. */
      size: pool.at('replicated.size').number(),
      spansHosts: pool.at('failureDomain').text() !== 'osd',
    })),
});

/** The fields follow pkg/apis/ceph.rook.io/v1 in Rook. */
export const cephResourceParsers = {
  cephclusters: { parse: parseCephCluster },
  cephblockpools: createPoolListParser((spec) => [spec]),
  cephfilesystems: createPoolListParser((spec) => [spec.at('metadataPool'), ...spec.at('dataPools').items()]),
  cephobjectstores: createPoolListParser((spec) => [spec.at('metadataPool'), spec.at('dataPool')]),
};

export type CephCluster = ReturnType<typeof parseCephCluster>;
export type CephPool = ReturnType<typeof cephResourceParsers.cephblockpools.parse>[number];
