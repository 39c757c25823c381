import { apiServerCheck } from '../doctor/api-server.ts';
import type { DoctorCheck, DoctorFinding } from '../doctor/finding.ts';
import { examineKubernetes } from '../doctor/kubernetes.ts';
import { clockFindings, contactCheck, examineStage } from '../doctor/machine.ts';
import { liveView } from '../doctor/patient.ts';
import { examineServices } from '../doctor/services.ts';
import type { Failure } from '../failure.ts';
import { isProblem } from '../finding-kinds.ts';
import { isDown, serviceReason } from '../health.ts';
import { lastValue } from '../loaded.ts';
import { isSilent, type NodeRecord, nodeName } from '../node.ts';
import { counted } from '../words.ts';
import { concludeCheck, type HealthCheck, type HealthFinding, healthFinding, type InspectTarget } from './types.ts';

type NodeChecker = (node: NodeRecord) => readonly DoctorCheck[];

/** Returns e.g. "reading m1mac" or "reading 3 nodes", or null if there are no nodes. */
function describePendingReads(nodes: readonly NodeRecord[]): string | null {
  const [first] = nodes;
  if (!first) return null;
  return `reading ${nodes.length === 1 ? nodeName(first) : counted(nodes.length, 'node')}`;
}

function getFindingTarget({ opens, key }: DoctorFinding, address: string): InspectTarget {
  if ('log' in opens) return { kind: 'log', address, service: opens.log };
  const [, service] = /^service:(.*)/.exec(key) ?? [];
  return service === undefined ? { kind: 'node', address } : { kind: 'service', address, service };
}

/** A read error also becomes a finding, because a check that could not be read has not passed. */
function toHealthFindings(node: NodeRecord, { findings, error }: DoctorCheck): readonly HealthFinding[] {
  const [name, { address }] = [nodeName(node), node];
  const failed = findings.map((one) =>
    healthFinding('failed', `${name}: ${one.text}`, getFindingTarget(one, address), one.next || null),
  );
  if (error === null) return failed;
  if (error.kind === 'permission') {
    return [...failed, healthFinding('not allowed', `${name}: the role of the talosconfig cannot read it`)];
  }
  return [...failed, healthFinding('failed', `${name}: cannot be read: ${error.message}`, { kind: 'node', address })];
}

/** Runs one of the doctor's checks on all nodes. */
function checkNodes(
  nodes: readonly NodeRecord[],
  { look, ...titles }: Pick<HealthCheck, 'id' | 'title'> & { readonly passed: string; readonly look: NodeChecker },
): HealthCheck {
  const results = nodes.map((node) => ({ node, checks: look(node) }));
  const findings = results.flatMap(({ node, checks }) => {
    if (!isSilent(node) || titles.id === 'answers') return checks.flatMap((check) => toHealthFindings(node, check));
    const unknown = `${nodeName(node)}: unknown, because it is not responding`;
    return [healthFinding('warning', unknown, { kind: 'node', address: node.address })];
  });
  const open = results.filter(({ checks }) => checks.some(({ state }) => state === 'reading'));
  const none = nodes.length === 0 ? [healthFinding('warning', 'no node is known')] : [];
  const reading = describePendingReads(open.map(({ node }) => node));
  return concludeCheck({ ...titles, findings: [...findings, ...none], reading });
}

/** `failure` is set if something prevents every read. */
export function answersCheck(nodes: readonly NodeRecord[], failure: Failure | null): HealthCheck {
  const titles = { id: 'answers', title: 'nodes respond', passed: `${nodes.length} of ${nodes.length}` };
  if (failure) {
    const findings = [healthFinding('failed', failure.message, null, failure.hint)];
    return concludeCheck({ ...titles, findings, reading: null });
  }
  if (nodes.length > 0) return checkNodes(nodes, { ...titles, look: (node) => [contactCheck({ node })] });
  const findings = [healthFinding('failed', 'no node is known; set one with --nodes')];
  return concludeCheck({ ...titles, findings, reading: null });
}

/** Covers a node that only waits for services, which the doctor reports just once, under the services. */
function notReady(node: NodeRecord): readonly DoctorFinding[] {
  const status = lastValue(node.facts.machineStatus);
  if (status === null || status.ready || isSilent(node)) return [];
  const waits = status.unmetConditions.map(({ name, reason }) => `${name}: ${reason}`).join('; ');
  return [
    {
      name: 'stage',
      key: 'stage',
      node: node.address,
      gravity: 'warning',
      text: `not ready (${waits})`,
      next: '',
      opens: { tab: 'services' },
    },
  ];
}

/** Checks that every machine has booted, reports ready and has a correct clock. */
export const stageCheck = (nodes: readonly NodeRecord[], now: number): HealthCheck =>
  checkNodes(nodes, {
    id: 'stage',
    title: 'machines are ready',
    passed: `${nodes.length} of ${nodes.length}`,
    look(node) {
      const stage = examineStage(liveView(node, now));
      const findings = [...stage.findings, ...clockFindings(node)];
      const own = findings.length === 0 ? notReady(node) : findings;
      // This is only a fallback, because Talos usually reports an unready Kubernetes node itself.
      const unready = examineKubernetes(liveView(node, now)).findings.filter(isProblem);
      return [{ ...stage, findings: own.length === 0 ? unready : own }];
    },
  });

export const servicesCheck = (nodes: readonly NodeRecord[], now: number): HealthCheck =>
  checkNodes(nodes, {
    id: 'services',
    title: 'services are up',
    passed: `on ${counted(nodes.length, 'node')}`,
    look(node) {
      const check = examineServices(liveView(node, now));
      const problems = check.findings.filter(isProblem);
      const down = (lastValue(node.facts.services) ?? []).filter(isDown);
      // The text has the full reason, because a health finding has no separate details.
      const findings = problems.map((one, at) => ({
        ...one,
        text: down[at] ? serviceReason(down[at]) : one.text,
      }));
      return [{ ...check, findings }];
    },
  });

/** This check only appears if an API server has a problem, since finding none does not prove that they serve. */
export function apiServersCheck(nodes: readonly NodeRecord[]): readonly HealthCheck[] {
  const look: NodeChecker = (node) => apiServerCheck({ node });
  const troubled = nodes.filter((node) => !isSilent(node) && look(node).length > 0);
  const titles = { id: 'api-servers', title: 'API servers are serving', passed: '' };
  return troubled.length === 0 ? [] : [checkNodes(troubled, { ...titles, look })];
}
