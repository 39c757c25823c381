import { hasHealthCheckTimedOut, isConditionFlapping, listConditionSubjects } from '../flaps.ts';
import { getLastList, getLastValue } from '../loaded.ts';
import type { DiagnosedNode } from './diagnosed-node.ts';
import type { DoctorFinding, FindingPass } from './finding.ts';
import { findHealthFlapping } from './service-loop.ts';
import { isLastingFlapping } from './services.ts';

/** On overloaded machines, checks passed again within 20 s. */
const maxFlapMs = 30_000;

/** Whether the service's check has only just timed out, or has only just passed again. */
function isFreshFlap(id: string, diagnosed: DiagnosedNode, mayBeOver: boolean): boolean {
  const { node, now, etcd } = diagnosed;
  const service = getLastList(node.facts.services).find((one) => one.id === id);
  if (!service || (id === 'etcd' && !etcd.members?.every(({ healthy }) => healthy))) return false;
  const earlier = findHealthFlapping(service, diagnosed);
  if (now - (service.changedAt ?? 0) >= maxFlapMs || (earlier && isLastingFlapping(earlier))) return false;
  return hasHealthCheckTimedOut(service) || (mayBeOver && service.health === 'OK');
}

function isFreshTimeout({ key, severity }: DoctorFinding, diagnosed: DiagnosedNode): boolean {
  const { node } = diagnosed;
  if (severity !== 'warning') return false;
  if (key.startsWith('service:')) return isFreshFlap(key.slice('service:'.length), diagnosed, false);
  const unmet = getLastValue(node.facts.machineStatus)?.unmetConditions.find(({ name }) => name === 'services');
  if (key !== 'condition:services' || !unmet || !isConditionFlapping(unmet, node)) return false;
  return listConditionSubjects(unmet).every((id) => isFreshFlap(id, diagnosed, true));
}

/** The doctor's own reads can make the health checks of a weak machine time out. */
export const withFreshTimeoutsAsNotices: FindingPass = (findings, diagnosedNodes) => {
  const byAddress = new Map(diagnosedNodes.map((one) => [one.node.address, one]));
  return findings.map((finding) => {
    const diagnosed = byAddress.get(finding.node ?? '');
    if (!diagnosed || !isFreshTimeout(finding, diagnosed)) return finding;
    const { fix: _fix, ...rest } = finding;
    return {
      ...rest,
      severity: 'notice',
      next: 'It began seconds ago, and the machine may only be busy. Check again in a minute.',
    };
  });
};
