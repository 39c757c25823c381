import { pluralize } from '../base/count-text.ts';
import type { Failure } from '../base/failure.ts';
import { getLastList, getLastValue } from '../base/loaded.ts';
import { isUnresponsive, type NodeRecord, nodeName } from '../cluster/nodes/node.ts';
import { isProblemFinding } from '../cluster/status/finding-kinds.ts';
import { describeServiceProblem, isServiceDown } from '../cluster/status/health.ts';
import { toBasicDiagnosedNode } from '../doctor/diagnosed-node.ts';
import { type DoctorCheck, type DoctorFinding, getFindingLink } from '../doctor/finding.ts';
import { checkApiServer } from '../doctor/kubernetes/api-server.ts';
import { checkKubernetesNode } from '../doctor/kubernetes/kubernetes.ts';
import { checkMachineStage, checkTalosApiContact, findClockSkew } from '../doctor/machine/machine.ts';
import { checkServices } from '../doctor/machine/services.ts';
import { createHealthCheck, type HealthCheck, type HealthFinding, healthFinding, type InspectTarget } from './types.ts';

type NodeChecker = (node: NodeRecord) => readonly DoctorCheck[];

/** Returns e.g. "reading m1mac" or "reading 3 nodes", or null if there are no nodes. */
function describePendingReads(nodes: readonly NodeRecord[]): string | null {
  const [first] = nodes;
  if (!first) return null;
  return `reading ${nodes.length === 1 ? nodeName(first) : pluralize(nodes.length, 'node')}`;
}

function getFindingTarget(finding: DoctorFinding, address: string): InspectTarget {
  const { key } = finding;
  const opens = getFindingLink(finding);
  if ('log' in opens) return { kind: 'log', address, service: opens.log };
  const [, service] = /^service:(.*)/.exec(key) ?? [];
  return service === undefined ? { kind: 'node', address } : { kind: 'service', address, service };
}

/** A read error also becomes a finding, because a check that could not be read has not passed. */
function toHealthFindings(node: NodeRecord, { findings, error }: DoctorCheck): readonly HealthFinding[] {
  const name = nodeName(node);
  const { address } = node;
  const failed = findings.map((finding) =>
    healthFinding('failed', `${name}: ${finding.text}`, getFindingTarget(finding, address), finding.next || null),
  );
  if (error === null) return failed;
  if (error.kind === 'permission') {
    return [...failed, healthFinding('not allowed', `${name}: the role of the talosconfig cannot read it`)];
  }
  return [...failed, healthFinding('failed', `${name}: cannot be read: ${error.message}`, { kind: 'node', address })];
}

function checkNodes(
  nodes: readonly NodeRecord[],
  {
    check: checkNode,
    ...titles
  }: Pick<HealthCheck, 'id' | 'title'> & { readonly passed: string; readonly check: NodeChecker },
): HealthCheck {
  const results = nodes.map((node) => ({ node, checks: checkNode(node) }));
  const findings = results.flatMap(({ node, checks }) => {
    if (!isUnresponsive(node) || titles.id === 'answers')
      return checks.flatMap((check) => toHealthFindings(node, check));
    const unknown = `${nodeName(node)}: unknown, because it is not responding`;
    return [healthFinding('warning', unknown, { kind: 'node', address: node.address })];
  });
  const pending = results.filter(({ checks }) => checks.some(({ state }) => state === 'reading'));
  const none = nodes.length === 0 ? [healthFinding('warning', 'no node is known')] : [];
  const reading = describePendingReads(pending.map(({ node }) => node));
  return createHealthCheck({ ...titles, findings: [...findings, ...none], reading });
}

/** `failure` is set if something prevents every read. */
export function checkNodesRespond(nodes: readonly NodeRecord[], failure: Failure | null): HealthCheck {
  const titles = { id: 'answers', title: 'nodes respond', passed: `${nodes.length} of ${nodes.length}` };
  if (failure) {
    const findings = [healthFinding('failed', failure.message, null, failure.hint)];
    return createHealthCheck({ ...titles, findings, reading: null });
  }
  if (nodes.length > 0) return checkNodes(nodes, { ...titles, check: (node) => [checkTalosApiContact({ node })] });
  const findings = [healthFinding('failed', 'no node is known; set one with --nodes')];
  return createHealthCheck({ ...titles, findings, reading: null });
}

/** Reports a node that is unready only because of its services. The doctor lists that under the services alone. */
function listNotReadyFindings(node: NodeRecord): readonly DoctorFinding[] {
  const status = getLastValue(node.facts.machineStatus);
  if (status === null || status.ready || isUnresponsive(node)) return [];
  const unmet = status.unmetConditions.map(({ name, reason }) => `${name}: ${reason}`).join('; ');
  return [
    {
      name: 'stage',
      key: 'stage',
      node: node.address,
      severity: 'warning',
      text: `not ready (${unmet})`,
      next: '',
      opens: { tab: 'services' },
    },
  ];
}

/** Checks that every machine has booted, reports ready and has a correct clock. */
export const checkMachinesReady = (nodes: readonly NodeRecord[], now: number): HealthCheck =>
  checkNodes(nodes, {
    id: 'stage',
    title: 'machines are ready',
    passed: `${nodes.length} of ${nodes.length}`,
    check(node) {
      const stage = checkMachineStage(toBasicDiagnosedNode(node, now));
      const findings = [...stage.findings, ...findClockSkew(node)];
      const own = findings.length === 0 ? listNotReadyFindings(node) : findings;
      // This is only a fallback, because Talos usually reports an unready Kubernetes node itself.
      const unready = checkKubernetesNode(toBasicDiagnosedNode(node, now)).findings.filter(isProblemFinding);
      return [{ ...stage, findings: own.length === 0 ? unready : own }];
    },
  });

export const checkServicesUp = (nodes: readonly NodeRecord[], now: number): HealthCheck =>
  checkNodes(nodes, {
    id: 'services',
    title: 'services are up',
    passed: `on ${pluralize(nodes.length, 'node')}`,
    check(node) {
      const check = checkServices(toBasicDiagnosedNode(node, now));
      const problems = check.findings.filter(isProblemFinding);
      const down = getLastList(node.facts.services).filter(isServiceDown);
      // The text has the full reason, because a health finding has no separate details.
      const findings = problems.map((finding, at) => ({
        ...finding,
        text: down[at] ? describeServiceProblem(down[at]) : finding.text,
      }));
      return [{ ...check, findings }];
    },
  });

/** Returns a check only if an API server has a problem, since finding no problem does not prove that they work. */
export function checkApiServersServing(nodes: readonly NodeRecord[]): readonly HealthCheck[] {
  const check: NodeChecker = (node) => checkApiServer({ node });
  const failing = nodes.filter((node) => !isUnresponsive(node) && check(node).length > 0);
  const titles = { id: 'api-servers', title: 'API servers are serving', passed: '' };
  return failing.length === 0 ? [] : [checkNodes(failing, { ...titles, check })];
}
