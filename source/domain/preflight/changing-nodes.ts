import { getLastValue } from '../base/loaded.ts';
import { nodeName } from '../cluster/nodes/node.ts';
import { isTransitionalStage } from '../cluster/status/transitions.ts';
import { makeWarning } from './finding.ts';
import type { PlanInput } from './plan.ts';
import type { Finding } from './survey.ts';

/**
 * Warns about other nodes that are going down or coming back. Kubernetes still calls those Ready for a while, and one
 * that is away keeps its last stage.
 * @param own - the addresses of the nodes that this plan or its run takes down
 */
export function checkChangingNodes({ nodes }: PlanInput, own: readonly string[]): readonly Finding[] {
  return nodes.flatMap((node) => {
    const stage = getLastValue(node.facts.machineStatus)?.stage ?? '';
    if (own.includes(node.address) || !isTransitionalStage(stage)) return [];
    const reason = `${nodeName(node)} is ${stage}, so two nodes would be down`;
    return makeWarning({ id: 'changing', nodes: [node.address] }, reason, 'find out who is working on it');
  });
}
