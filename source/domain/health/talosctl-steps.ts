import { type Advise, lookWithKubectl } from '../advice/steps.ts';
import { andMore } from '../base/count-text.ts';
import { getLastValue } from '../base/loaded.ts';
import { type NodeRecord, nodeName } from '../cluster/nodes/node.ts';
import { findInspectTarget, splitStepMessage, withNodeName } from './inspect-target.ts';
import {
  getWorstState,
  type HealthCheck,
  type HealthCheckState,
  type HealthFinding,
  type HealthReport,
  type HealthStep,
  healthFinding,
  schedulableStepName,
} from './types.ts';

/** The remedy uses kubectl, because Talos does not know the pods that talosctl waits for. */
function getStepRemedy(step: string, advise: Advise): string | null {
  const [, name] = /^(kube-proxy|coredns) to report ready$/.exec(step) ?? [];
  if (name === undefined) return null;
  const label = name === 'coredns' ? 'kube-dns' : name;
  return `check its pods: ${advise(lookWithKubectl('get', 'pods', '-n', 'kube-system', '-o', 'wide', '-l', `k8s-app=${label}`))}`;
}

function listStepFindings(
  step: HealthStep,
  state: HealthFinding['state'],
  nodes: readonly NodeRecord[],
  advise: Advise,
): readonly HealthFinding[] {
  const parts = splitStepMessage(step);
  const messages = parts.length === 0 && state === 'failed' ? ['timed out'] : parts;
  return messages.map((part) =>
    healthFinding(
      state,
      withNodeName(part, nodes),
      findInspectTarget(step.name, part, nodes),
      getStepRemedy(step.name, advise),
    ),
  );
}

/** talosctl would wait for as long as a node is cordoned. A cordon is no fault, so this step only gets a warning. */
function buildCordonedCheck(step: HealthStep, cordoned: readonly NodeRecord[], advise: Advise): HealthCheck {
  const findings = cordoned.map((node) =>
    healthFinding(
      'warning',
      `${nodeName(node)}: cordoned`,
      { kind: 'node', address: node.address },
      `${advise({ action: 'uncordon', name: getLastValue(node.facts.kubernetes)?.name ?? nodeName(node) })}, if the cordon is not wanted`,
    ),
  );
  const names = cordoned.map(nodeName).join(', ');
  const summary = `cordoned: ${names}; skipped, because this talosctl step never passes with a cordon`;
  return { id: step.name, title: step.name, state: 'warning', summary, findings };
}

function summarizeFindings(state: HealthCheckState, findings: readonly HealthFinding[]): string {
  const [first] = findings;
  if (!first) return state === 'reading' ? 'waiting' : '';
  return first.reason + andMore(findings.length - 1, ', ');
}

function toStepCheck(step: HealthStep, isOver: boolean, nodes: readonly NodeRecord[], advise: Advise): HealthCheck {
  const { name } = step;
  if (step.state === 'passed') return { id: name, title: name, state: 'passed', summary: '', findings: [] };
  const state = step.state === 'failed' || isOver ? 'failed' : 'reading';
  // While talosctl is waiting, users can already inspect what it waits for.
  const findings = listStepFindings(step, state === 'failed' ? 'failed' : 'warning', nodes, advise);
  return { id: name, title: name, state, summary: summarizeFindings(state, findings), findings };
}

/** Reports why `talosctl health` ended if no step failed. */
function buildEarlyExitCheck(problem: string): HealthCheck {
  const findings = [healthFinding('failed', problem)];
  return {
    id: 'ended',
    title: 'talosctl health completes',
    state: 'failed',
    summary: problem,
    findings,
  };
}

/**
 * Turns the steps of `talosctl health` into checks. A step that was still waiting at the end has failed. Whether nodes
 * are schedulable is read from the nodes themselves (docs/dev/talos.md, "Health").
 */
export function evaluateHealthSteps(
  advise: Advise,
  report: HealthReport,
  nodes: readonly NodeRecord[],
  cordoned = nodes.filter(({ facts }) => getLastValue(facts.kubernetes)?.cordoned),
): readonly HealthCheck[] {
  const { steps, isOver, problem } = report;
  const isLeftOut = ({ name, state }: HealthStep): boolean =>
    name === schedulableStepName && state !== 'passed' && cordoned.length > 0;
  const checks = steps.map((step) =>
    isLeftOut(step) ? buildCordonedCheck(step, cordoned, advise) : toStepCheck(step, isOver, nodes, advise),
  );
  // If only a cordon held talosctl up, its timeout needs no report of its own.
  const isExplained = steps.some(isLeftOut) && getWorstState(checks.map(({ state }) => state)) !== 'failed';
  const isSilent = isOver && steps.length === 0 && problem === null;
  const ending = problem ?? (isSilent ? 'it printed nothing' : null);
  return ending === null || isExplained ? checks : [...checks, buildEarlyExitCheck(ending)];
}
