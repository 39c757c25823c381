import { andMore } from '../count-text.ts';
import { minuteMs } from '../duration.ts';
import type { Failure } from '../failure.ts';
import type { PastChange } from '../history.ts';
import { getLastList, getLastValue, getLoadError, type Loaded } from '../loaded.ts';
import { isUnresponsive } from '../node.ts';
import { getStorageReadProblem } from '../storage/blockers.ts';
import type { DataDamage, StorageReading } from '../storage/types.ts';
import { type DiagnosedNode, hasJustBooted } from './diagnosed-node.ts';
import { createCheck, type DoctorCheck, type DoctorFinding, type Findings } from './finding.ts';
import { isDownForRestart } from './history.ts';

/** A drained node is expected to restart within this time. */
const maxDrainDurationMs = 30 * minuteMs;

/** Checks whether talos-tui just drained the node, or the node is restarting as planned or has just booted. */
function isInMaintenance(diagnosed: DiagnosedNode, changes: readonly PastChange[]): boolean {
  const { node, now } = diagnosed;
  const isDrained =
    !isUnresponsive(node) &&
    getLastValue(node.facts.kubernetes)?.cordoned === true &&
    changes.some(({ node: of, kind, at }) => of === node.address && kind !== 'read' && now - at < maxDrainDurationMs);
  return isDrained || hasJustBooted(diagnosed) || isDownForRestart(diagnosed, changes);
}

/** One dead disk degrades many volumes, so more findings than this are merged into one. */
const maxSeparateFindings = 3;
const maxVolumesListed = 20;

type SharedFindingFields = Pick<DoctorFinding, 'name' | 'severity' | 'concerns'>;

function damagesToFindings(
  system: string,
  damages: readonly DataDamage[],
  kind: SharedFindingFields,
): Findings<DoctorFinding> {
  const findings = damages.map(({ key, message, remedy }): DoctorFinding => {
    const next = remedy ?? 'check the log of its operator';
    const sentence = `${next.charAt(0).toUpperCase()}${next.slice(1)}.`;
    return { ...kind, key, node: null, text: message, next: sentence, opens: { tab: 'containers' } };
  });
  const [first] = findings;
  if (!first || findings.length <= maxSeparateFindings) return findings;
  return [
    {
      ...first,
      key: `${system}/${kind.name}/${kind.severity}`,
      text: `${first.text}${andMore(findings.length - 1, ', ')}`,
      evidence: damages.slice(1, maxVolumesListed).map(({ message }) => ({ label: 'also', text: message })),
    },
  ];
}

/** Returns one check per storage system. Missing replicas are only a notice while they are expected back. */
export function checkStorageData(
  storage: Loaded<readonly StorageReading[]>,
  diagnosedNodes: readonly DiagnosedNode[],
  changes: readonly PastChange[],
): readonly DoctorCheck[] {
  const buildSystemCheck = (name: string, error: Failure | null, found: Findings<DoctorFinding> = null) =>
    createCheck(name, '', found, error === null ? { summary: 'no data is missing' } : { state: 'not read', error });
  const [systems, error] = [getLastList(storage), getLoadError(storage)];
  if (systems.length === 0) return error === null ? [] : [buildSystemCheck('storage', error)];
  const inMaintenance = diagnosedNodes.filter((one) => isInMaintenance(one, changes));
  const concerns = diagnosedNodes
    .filter((one) => isUnresponsive(one.node) && !inMaintenance.includes(one))
    .map(({ node }) => node.address);
  const isPlanned = inMaintenance.length > 0 && concerns.length === 0;
  return systems.map((system) => {
    const message = getStorageReadProblem(system);
    const failure: Failure | null = message === null ? error : { kind: 'other', message, hint: null };
    if ('problem' in system) return buildSystemCheck(system.title, failure);
    const known = system.state.damages.filter(({ problem }) => problem === undefined);
    const {
      unavailable = [],
      degraded = [],
      expected = [],
      notice = [],
    } = Object.groupBy(known, ({ gravity, isRebuilding }) =>
      gravity === 'degraded' && (isPlanned || isRebuilding) ? 'expected' : gravity,
    );
    return buildSystemCheck(system.title, failure, [
      damagesToFindings(system.id, unavailable, { name: 'data-unavailable', severity: 'bad' }),
      damagesToFindings(system.id, degraded, { name: 'data-degraded', severity: 'warning', concerns }),
      damagesToFindings(system.id, expected, { name: 'data-degraded', severity: 'notice' }),
      damagesToFindings(
        system.id,
        notice.filter(({ isUrgent }) => isUrgent && !isPlanned),
        { name: 'storage', severity: 'warning' },
      ),
    ]);
  });
}
