import { apiServerKey } from '../doctor/api-server.ts';
import { checksOfNode } from '../doctor/diagnose.ts';
import { collectFindings, type DoctorFinding } from '../doctor/finding.ts';
import { liveView } from '../doctor/patient.ts';
import { findingKinds, isProblem } from '../finding-kinds.ts';
import { lastValue } from '../loaded.ts';
import { isSilent, type NodeRecord, nodeName } from '../node.ts';
import { finding, overridable } from './finding.ts';
import type { PlanInput } from './plan.ts';
import type { Finding } from './survey.ts';

const isRunning = (node: NodeRecord): boolean =>
  !isSilent(node) && (lastValue(node.facts.machineStatus)?.stage ?? 'running') === 'running';

/** Unlike the doctor, a plan also counts problems that are muted or are normal just after a boot. */
function problemsOn(node: NodeRecord, { now, etcd, problems = [] }: PlanInput): readonly DoctorFinding[] {
  const own = collectFindings(checksOfNode({ ...liveView(node, now), member: undefined, etcd })).filter(isProblem);
  const isNew = (one: DoctorFinding): boolean => one.node === node.address && !own.some(({ key }) => key === one.key);
  return [...own, ...problems.filter(isNew)];
}

interface Question {
  /** Only the problems of these nodes count, plus those of the whole cluster. */
  readonly nodes: readonly NodeRecord[];
  /** Only an upgrade is blocked by problems that have no dedicated check. */
  readonly canBlock: boolean;
  /** If true, the plan has its own API server check, which already reports servers that are down. */
  readonly checksApiServers: boolean;
}

/** Turns the doctor's problems into findings for a plan that takes nodes down, according to `findingKinds`. */
export function problemFindings(input: PlanInput, { nodes, canBlock, checksApiServers }: Question): readonly Finding[] {
  function judge({ name, key, text, next }: DoctorFinding, node: NodeRecord | null): readonly Finding[] {
    const { beforeDown } = findingKinds[name];
    if (beforeDown === 'guard' || beforeDown === 'ignore' || (key === apiServerKey && checksApiServers)) return [];
    if (node === null) return [finding('warning', text, next)];
    const about = { name: nodeName(node), address: node.address };
    const reason = `${about.name}: ${text}`;
    return [
      beforeDown === 'block' && canBlock
        ? overridable(key, reason, next, about)
        : finding('warning', reason, next, about),
    ];
  }
  // For a node that is not running, only the first problem is shown, as the rest follow from its stage. Upgrades check
  // this separately.
  const notRunning = (canBlock ? [] : nodes)
    .filter((node) => !isSilent(node) && !isRunning(node))
    .flatMap((node) =>
      problemsOn(node, input)
        .slice(0, 1)
        .map(({ text, next }) => finding('warning', `${nodeName(node)}: ${text}`, next, { address: node.address })),
    );
  return [
    ...notRunning,
    ...nodes.filter(isRunning).flatMap((node) => problemsOn(node, input).flatMap((one) => judge(one, node))),
    ...(input.problems ?? []).flatMap((one) => (one.node === null ? judge(one, null) : [])),
  ];
}
