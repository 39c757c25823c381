import { minuteMs } from '../../base/duration.ts';
import type { Sentence } from '../../base/sentence.ts';
import { withDetails } from '../../base/sentence.ts';
import { matchesLabelSelector } from '../../kubernetes/label-selector.ts';
import type { DataDamage } from '../types.ts';
import type { CephCluster } from './ceph-objects.ts';
import { type CoreObjects, isPodServing, type StoragePod } from './system.ts';

export interface CephClusterContext {
  readonly cluster: CephCluster;
  /** The title is "Ceph", followed by the cluster's name if there are several. */
  readonly title: string;
  readonly isOnlyCluster: boolean;
  readonly osds: readonly StoragePod[];
  readonly budgets: CoreObjects['budgets'];
}

type CephHealthCheck = CephCluster['checks'][number];

const unavailableCodePattern = /^(PG_AVAILABILITY|OBJECT_UNFOUND|MDS_ALL_DOWN)$/;
/**
 * Other PG_ checks are left out because an overdue scrub loses no copy and can last for days. MGR_DOWN counts because
 * Ceph's figures are stale without a manager.
 */
const degradedCodePattern =
  /^(PG_(DEGRADED|DAMAGED|RECOVERY_FULL|BACKFILL_FULL)|(OSD|OSD_\w+|MON|MGR)_DOWN|FS_DEGRADED)$/;
/** These codes concern keys, settings, versions and tools, not data. A run waits for every other Ceph error to clear. */
const nonDataCodePattern =
  /^(AUTH|MGR_MODULE|CEPHADM|UPGRADE|DASHBOARD|TELEMETRY|RECENT|MON_DISK)_|^(DAEMON_OLD_VERSION|OSD_OUT_OF_ORDER_FULL)$/;

const urgentCodePattern = /SLOW_OP|FULL$|CLOCK_SKEW|TOO_FEW_OSDS/;

/** A reboot neither causes nor ends a lack of space, so it is no excuse for these. */
const lackOfSpaceCodePattern = /^(OSD_(NEAR|BACKFILL)?FULL|POOL_(NEAR_?|BACKFILL)?FULL|MON_DISK_(LOW|CRIT))$/;

const healthDetailRemedy = 'run `ceph health detail` in the Rook toolbox';

function getCheckSeverity({ code, severity }: CephHealthCheck, { isExternal }: CephCluster): DataDamage['severity'] {
  if (unavailableCodePattern.test(code)) return 'unavailable';
  // Degraded data in an external Ceph cluster is only a notice, because none of its copies are on these nodes.
  if (isExternal) return 'notice';
  return degradedCodePattern.test(code) || (severity === 'HEALTH_ERR' && !nonDataCodePattern.test(code))
    ? 'degraded'
    : 'notice';
}

/** Reads the size of the problem from Ceph's summary, e.g. "2 osds down" or "… objects degraded (33.333%), …". */
function parseCheckExtent({ code, message }: CephHealthCheck): number {
  const figure = code === 'PG_DEGRADED' ? /([\d.]+)%/ : /\d+/;
  const [whole, part = whole] = figure.exec(message) ?? [];
  return Math.ceil(Number(part ?? 0));
}

function buildDegradedDamage(
  { cluster, title }: CephClusterContext,
  kind: string,
  { short, text, details }: Sentence,
): DataDamage {
  return {
    key: `ceph/${kind}/${cluster.id}`,
    subject: title,
    severity: 'degraded',
    message: text,
    short,
    details,
    remedy: healthDetailRemedy,
  };
}

/** What the most common codes mean for the data. */
const meaningsByCode: Readonly<Record<string, string>> = {
  PG_AVAILABILITY: 'cannot serve some of its data',
  OBJECT_UNFOUND: 'cannot find some of its data',
  MDS_ALL_DOWN: 'cannot serve a file system',
  PG_DEGRADED: 'lacks copies of some of its data',
  PG_DAMAGED: 'has damaged data',
  OSD_DOWN: 'has a disk that is down',
  MON_DOWN: 'has a monitor that is down',
  OSD_NEARFULL: 'has a disk that is nearly full',
  OSD_FULL: 'has a full disk',
};

function describeCheck(title: string, { code, message }: CephHealthCheck): Sentence {
  const meaning = meaningsByCode[code];
  return meaning
    ? withDetails(`${title} ${meaning}`, `${message} (${code})`)
    : withDetails(`${title} reports ${code}`, message);
}

function listReportedDamages(context: CephClusterContext): readonly DataDamage[] {
  const { cluster, title } = context;
  const { checks, health, isExternal } = cluster;
  if (checks.length === 0 && health !== 'HEALTH_OK' && !isExternal)
    return [buildDegradedDamage(context, health, withDetails(`${title} reports ${health}`))];
  return checks.map((check) => {
    const extent = parseCheckExtent(check);
    const severity = getCheckSeverity(check, cluster);
    const lacksSpace = lackOfSpaceCodePattern.test(check.code);
    const isUrgent =
      lacksSpace || urgentCodePattern.test(check.code) || (severity === 'notice' && check.severity === 'HEALTH_ERR');
    return {
      ...buildDegradedDamage(context, check.code, describeCheck(title, check)),
      severity,
      ...(severity === 'notice' && !isUrgent && { remedy: null }),
      ...(extent > 0 && { extent }),
      ...(isUrgent && { isUrgent }),
      ...(lacksSpace && { needsUser: true, remedy: `free or add space; to see where, ${healthDetailRemedy}` }),
    };
  });
}

/** The status may be this much overdue, because the Rook operator needs time to restart on another node. */
const operatorRestartMs = 3 * minuteMs;

/** Only the running operator writes the status, so it freezes while the operator is down. */
function explainOutdatedStatus({ id, checkedAt, intervalMs }: CephCluster, now: number): string | null {
  if (checkedAt === null || now - checkedAt <= 2 * intervalMs + operatorRestartMs) return null;
  // The message gives a time, not an age, because a storage wait would mistake a changing message for progress.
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

function makeUnknownStateDamage({ cluster, title, isOnlyCluster }: CephClusterContext, problem: string): DataDamage {
  const { short, text, details } = withDetails(`the state of ${title} is unknown`, problem);
  return {
    key: isOnlyCluster ? 'ceph/unknown' : `ceph/unknown/${cluster.id}`,
    subject: title,
    message: text,
    short,
    details,
    remedy: 'check that the Rook operator is running, or run `ceph status` in the Rook toolbox',
    ...(cluster.isExternal ? { severity: 'notice' } : { severity: 'degraded', problem }),
  };
}

const defaultOsdBudgetName = 'rook-ceph-osd';

/**
 * While placement groups are unclean, Rook replaces its default budget with one budget per unaffected failure domain. A
 * budget left over from a domain without OSDs is never deleted (clusterdisruption/osd.go), so it alone proves nothing.
 */
function isRecovering({ cluster, budgets, osds }: CephClusterContext): boolean {
  const isReplaced = cluster.managesBudgets && !budgets.some(({ name }) => name === defaultOsdBudgetName);
  return budgets.some(
    ({ name, selector }) =>
      name.startsWith(`${defaultOsdBudgetName}-`) &&
      (isReplaced || osds.some(({ labels }) => matchesLabelSelector(selector, labels))),
  );
}

export const getOsdId = ({ labels, name }: StoragePod): string => labels['ceph-osd-id'] ?? name;

/**
 * Kubernetes shows a stopped OSD before Ceph's status does, and says which one it is. Rook excludes an OSD from its default budget
 * once all placement groups are clean without it.
 */
function listStoppedOsdDamages(context: CephClusterContext, isStatusKnown: boolean): readonly DataDamage[] {
  const { cluster, title, osds, budgets } = context;
  const excluded = budgets
    .filter(({ name }) => name === defaultOsdBudgetName && isStatusKnown)
    .flatMap(({ selector }) => selector?.matchExpressions ?? [])
    .flatMap(({ operator, values }) => (operator === 'NotIn' ? values : []));
  return [...Map.groupBy(osds, getOsdId)].flatMap(([id, pods]): DataDamage[] => {
    if (pods.some(isPodServing)) return [];
    const [node] = pods.flatMap((pod) => pod.node ?? []);
    return [
      {
        key: `ceph/osd/${cluster.id}/${id}`,
        subject: `OSD ${id}`,
        severity: excluded.includes(id) ? 'notice' : 'degraded',
        message: `${title} OSD ${id}${node ? ` on ${node}` : ''} is not ready`,
        remedy: `check the pod ${cluster.namespace}/${pods[0]?.name}`,
        ...(node !== undefined && { lostCopyNodes: [node] }),
      },
    ];
  });
}

/** `now` is in ms since the epoch, by the cluster's clock. */
export function findCephDamages(context: CephClusterContext, now: number): readonly DataDamage[] {
  const { cluster, title } = context;
  const problem = explainUnknownState(cluster, now);
  if (problem !== null) return [makeUnknownStateDamage(context, problem), ...listStoppedOsdDamages(context, false)];
  const damages = [...listReportedDamages(context), ...listStoppedOsdDamages(context, true)];
  // Rook's budgets are checked too, because Ceph stops reporting degraded data before it has moved all data back.
  if (cluster.checks.some(({ code }) => code === 'PG_DEGRADED') || !isRecovering(context)) return damages;
  const sentence = withDetails(`${title} is still recovering`, 'Rook lets no other OSD stop yet');
  return [...damages, { ...buildDegradedDamage(context, 'recovering', sentence), isRebuilding: true }];
}
