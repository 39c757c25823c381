import type { AppRecord } from '../../apps/types.ts';
import { formatNameList } from '../../base/count-text.ts';
import type { KubernetesMachine } from '../../cluster/inventory/kubernetes-nodes.ts';
import { formatRestoreCommand, formatUntaintCommand } from '../../drain/temporary-changes.ts';
import { buildCheckIfFound, type DoctorCheck, type FindingDraft } from '../finding.ts';

const next =
  'The next run or drain undoes this, and so does a resumed run. If no drain is in progress, you can undo it now.';

/** A drain that is in progress looks the same, and both do little harm, so these are notices. */
export function checkDrainLeftovers(
  apps: AppRecord | null | undefined,
  machines: readonly KubernetesMachine[],
): readonly DoctorCheck[] {
  const pods = [...(apps?.values() ?? [])]
    .flatMap((app) => app.pods)
    .flatMap(({ id, releasedHash }) => (releasedHash ? { name: id, hash: releasedHash } : []));
  const nodes = machines.filter(({ hasDrainTaint }) => hasDrainTaint).map(({ name }) => name);
  const common = { name: 'drain-leftover', severity: 'notice', isAlone: true, next } as const;
  const ofPods: FindingDraft = {
    ...common,
    key: 'drain-leftover:pods',
    text: `a drain by talos-tui has left ${formatNameList(pods.map(({ name }) => name))} running beside a new pod`,
    run: pods.map(formatRestoreCommand).join('\n'),
  };
  const ofNodes: FindingDraft = {
    ...common,
    key: 'drain-leftover:taints',
    text: `a drain by talos-tui has left a taint on ${formatNameList(nodes)}, so new pods prefer other nodes`,
    run: formatUntaintCommand(nodes),
  };
  return buildCheckIfFound('drains', 'kubectl get pods,nodes -A', [
    pods.length > 0 && ofPods,
    nodes.length > 0 && ofNodes,
  ]);
}
