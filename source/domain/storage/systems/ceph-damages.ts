import { selects } from '../../label-selector.ts';
import type { Damage } from '../types.ts';
import type { CephCluster } from './ceph-objects.ts';
import { type CoreObjects, isServing, type StoragePod } from './system.ts';

/** This holds one CephCluster with the objects in its namespace. */
export interface CephParts {
  readonly cluster: CephCluster;
  /** The title is "Ceph", followed by the cluster's name if there are several. */
  readonly title: string;
  readonly isOnlyCluster: boolean;
  readonly osds: readonly StoragePod[];
  readonly budgets: CoreObjects['budgets'];
}

type Check = CephCluster['checks'][number];

const unavailable = /^(PG_AVAILABILITY|OBJECT_UNFOUND|MDS_ALL_DOWN)$/;
/**
 * Other PG_ checks are left out because an overdue scrub loses no copy and can last for days. MGR_DOWN counts because
 * Ceph's figures are stale without a manager.
 */
const degraded = /^(PG_(DEGRADED|DAMAGED|RECOVERY_FULL|BACKFILL_FULL)|(OSD|OSD_\w+|MON|MGR)_DOWN|FS_DEGRADED)$/;
/** These codes concern keys, settings, versions and tools. Any other error may concern data, so a run waits for it. */
const notAboutData =
  /^(AUTH|MGR_MODULE|CEPHADM|UPGRADE|DASHBOARD|TELEMETRY|RECENT|MON_DISK)_|^(DAEMON_OLD_VERSION|OSD_OUT_OF_ORDER_FULL)$/;

const pressing = /SLOW_OP|FULL$|CLOCK_SKEW|TOO_FEW_OSDS/;

const showDetails = 'run `ceph health detail` in the Rook toolbox';

function getCheckSeverity({ code, severity }: Check, { isExternal }: CephCluster): Damage['gravity'] {
  if (unavailable.test(code)) return 'unavailable';
  // No node of this cluster holds a copy of an external Ceph cluster's data.
  if (isExternal) return 'notice';
  return degraded.test(code) || (severity === 'HEALTH_ERR' && !notAboutData.test(code)) ? 'degraded' : 'notice';
}

/** Rook passes on only Ceph's summary, e.g. "2 osds down", "1/3 mons down" or "… objects degraded (33.333%), …". */
function parseCheckExtent({ code, message }: Check): number {
  const figure = code === 'PG_DEGRADED' ? /([\d.]+)%/ : /\d+/;
  const [whole, part = whole] = figure.exec(message) ?? [];
  return Math.ceil(Number(part ?? 0));
}

function degradedData({ cluster, title }: CephParts, kind: string, message: string): Damage {
  return {
    key: `ceph/${kind}/${cluster.id}`,
    subject: title,
    gravity: 'degraded',
    message,
    remedy: showDetails,
  };
}

function reportedDamages(parts: CephParts): readonly Damage[] {
  const { cluster, title } = parts;
  const { checks, health, isExternal } = cluster;
  if (checks.length === 0 && health !== 'HEALTH_OK' && !isExternal)
    return [degradedData(parts, health, `${title} reports ${health}`)];
  return checks.map((check) => {
    const [extent, gravity] = [parseCheckExtent(check), getCheckSeverity(check, cluster)];
    const isPressing = pressing.test(check.code) || (gravity === 'notice' && check.severity === 'HEALTH_ERR');
    return {
      ...degradedData(parts, check.code, `${title} reports ${check.code}: ${check.message}`),
      gravity,
      ...(gravity === 'notice' && !isPressing && { remedy: null }),
      ...(extent > 0 && { extent }),
      ...(isPressing && { isUrgent: isPressing }),
    };
  });
}

/** Rook may miss one status check, and needs this long to restart on another node. */
const restartMs = 3 * 60_000;

/** Only the running operator writes the status, so it freezes while the operator is down. */
function explainOutdatedStatus({ id, checkedAt, intervalMs }: CephCluster, now: number): string | null {
  if (checkedAt === null || now - checkedAt <= 2 * intervalMs + restartMs) return null;
  // The message gives a time, not an age. An age would change with every read, which a wait would take for progress.
  const time = new Date(checkedAt).toISOString().slice(0, 16).replace('T', ' ');
  return `the status of ${id} is too old, from ${time} UTC`;
}

function explainUnknownState(cluster: CephCluster, now: number): string | null {
  const { id, health, checks, checkedAt, isExternal, isUnwatched } = cluster;
  if (isExternal) return explainOutdatedStatus(cluster, now);
  if (isUnwatched) return `the status check of the CephCluster ${id} is disabled`;
  if (health === '') return `the CephCluster ${id} has no health status yet`;
  if (checkedAt === null) return `the status of ${id} has no time, so it may be old`;
  // Rook adds this entry itself when `ceph status` fails.
  const failure = checks.find(({ code }) => code === 'error');
  return (
    explainOutdatedStatus(cluster, now) ?? (failure ? `Rook cannot get the status of ${id}: ${failure.message}` : null)
  );
}

function unknownState({ cluster, title, isOnlyCluster }: CephParts, problem: string): Damage {
  return {
    key: isOnlyCluster ? 'ceph/unknown' : `ceph/unknown/${cluster.id}`,
    subject: title,
    message: `the state of ${title} is unknown: ${problem}`,
    remedy: 'check that the Rook operator is running, or run `ceph status` in the Rook toolbox',
    ...(cluster.isExternal ? { gravity: 'notice' } : { gravity: 'degraded', problem }),
  };
}

const defaultBudget = 'rook-ceph-osd';

/**
 * Until all placement groups are clean, Rook replaces its default budget with one for each other failure domain. It never deletes
 * the budget of a failure domain that has lost its OSDs (clusterdisruption/osd.go), so such a budget alone proves nothing.
 */
function isRecovering({ cluster, budgets, osds }: CephParts): boolean {
  const isReplaced = cluster.managesBudgets && !budgets.some(({ name }) => name === defaultBudget);
  return budgets.some(
    ({ name, selector }) =>
      name.startsWith(`${defaultBudget}-`) && (isReplaced || osds.some(({ labels }) => selects(selector, labels))),
  );
}

export const osdId = ({ labels, name }: StoragePod): string => labels['ceph-osd-id'] ?? name;

/**
 * Kubernetes shows a stopped OSD before Ceph's status does, and says which one it is. Rook excludes an OSD from its default budget
 * once all placement groups are clean without it.
 */
function stoppedOsds(parts: CephParts, isStatusKnown: boolean): readonly Damage[] {
  const { cluster, title, osds, budgets } = parts;
  const excluded = budgets
    .filter(({ name }) => name === defaultBudget && isStatusKnown)
    .flatMap(({ selector }) => selector?.matchExpressions ?? [])
    .flatMap(({ operator, values }) => (operator === 'NotIn' ? values : []));
  return [...Map.groupBy(osds, osdId)].flatMap(([id, pods]): Damage[] => {
    if (pods.some(isServing)) return [];
    const [node] = pods.flatMap((pod) => pod.node ?? []);
    return [
      {
        key: `ceph/osd/${cluster.id}/${id}`,
        subject: `OSD ${id}`,
        gravity: excluded.includes(id) ? 'notice' : 'degraded',
        message: `${title} OSD ${id}${node ? ` on ${node}` : ''} is not ready`,
        remedy: `check the pod ${cluster.namespace}/${pods[0]?.name}`,
        ...(node !== undefined && { lostCopyNodes: [node] }),
      },
    ];
  });
}

/** `now` is in ms since the epoch, by the cluster's clock. */
export function cephDamages(parts: CephParts, now: number): readonly Damage[] {
  const { cluster, title } = parts;
  const problem = explainUnknownState(cluster, now);
  if (problem !== null) return [unknownState(parts, problem), ...stoppedOsds(parts, false)];
  const damages = [...reportedDamages(parts), ...stoppedOsds(parts, true)];
  // Ceph stops reporting degraded data while it still moves data back.
  if (cluster.checks.some(({ code }) => code === 'PG_DEGRADED') || !isRecovering(parts)) return damages;
  const message = `${title} is still recovering: Rook lets no other OSD stop yet`;
  return [...damages, { ...degradedData(parts, 'recovering', message), isRebuilding: true }];
}
