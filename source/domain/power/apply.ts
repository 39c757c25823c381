import { type Advise, openPlan } from '../advice/steps.ts';
import {
  type ApplyMethod,
  buildApplyConfigCommand,
  type ConfigChangeStatus,
  getTrialSeconds,
  type NodeConfigChange,
} from '../apply/change.ts';
import { listAffectedStaticPods } from '../apply/derived.ts';
import { isConnectionChange } from '../apply/differences.ts';
import { formatNameList, joinFirst, pluralize } from '../base/count-text.ts';
import { formatTrialDuration } from '../base/duration.ts';
import { getNodeRole, nodeName } from '../cluster/nodes/node.ts';
import { type ConfigDifference, formatConfigLocation } from '../drift/difference.ts';
import { makeFinding, makeWarning } from '../preflight/finding.ts';
import type { PlanInput } from '../preflight/plan.ts';
import type { Finding } from '../preflight/survey.ts';
import type { NodeGoingDown } from './going-down.ts';
import type { ApplyTask, FollowUpStep, PowerTask } from './types.ts';

/** A staged configuration takes effect through a separate reboot step, with a drain. */
export const stagedRebootTask = { kind: 'reboot', mode: 'default', drain: true } as const satisfies PowerTask;

/** If more nodes than this share a finding, only their number is shown. */
const maxListedNodes = 5;
/** At most this many of the fields that a node keeps are named. The JSON output lists all of them. */
const maxListedFields = 12;

const pendingChangeStatus: ConfigChangeStatus = { kind: 'reading' };

export const getChangeStatus = ({ survey }: PlanInput, address: string): ConfigChangeStatus =>
  survey.changes?.[address] ?? pendingChangeStatus;

/** Returns the paths of the fields that only the node has, and that it keeps. */
export function listRetainedFields(status: ConfigChangeStatus): readonly string[] {
  if (status.kind === 'ready') return status.change.stays ?? [];
  return (status.kind === 'left out' && status.stays) || [];
}

export const listRemovals = ({ differences }: NodeConfigChange): readonly ConfigDifference[] =>
  differences.filter(({ folder }) => folder === undefined);

export function getApplyMethod(input: PlanInput, address: string): ApplyMethod | null {
  const status = getChangeStatus(input, address);
  return status.kind === 'ready' ? status.change.method : null;
}

/** Returns true if the task applies a configuration without a reboot. Only a staged one needs a reboot. */
export const isRebootFree = (input: PlanInput, { kind }: PowerTask, address: string): boolean =>
  kind === 'apply' && getApplyMethod(input, address) !== 'staged';

/** A Kubernetes upgrade is excluded, because it has its own rule for each of its steps. */
export function isStoppingApiServer(input: PlanInput, task: PowerTask, { record }: NodeGoingDown): boolean {
  const role = getNodeRole(record);
  if (role === 'worker' || (task.kind === 'apply' && task.upgrade)) return false;
  if (!isRebootFree(input, task, record.address)) return true;
  const status = getChangeStatus(input, record.address);
  return status.kind === 'ready' && listAffectedStaticPods(status.change, role).includes('control plane');
}

function getNodeTrialSeconds(input: PlanInput, { trial }: ApplyTask, address: string): number {
  const status = getChangeStatus(input, address);
  const node = input.nodes.find((record) => record.address === address);
  if (status.kind !== 'ready' || !node) return trial;
  return getTrialSeconds(trial, listAffectedStaticPods(status.change, getNodeRole(node)));
}

/** Returns null while the new configuration is not ready. */
export function buildNodeApplyCommand(input: PlanInput, task: ApplyTask, address: string): readonly string[] | null {
  const method = getApplyMethod(input, address);
  return method === null ? null : buildApplyConfigCommand(method, getNodeTrialSeconds(input, task, address));
}

const describersByMethod: Readonly<Record<ApplyMethod, (task: ApplyTask) => string>> = {
  trial: ({ trial, upgrade }) =>
    upgrade
      ? `in try mode: an image that is not healthy within ${formatTrialDuration(trial)} reverts`
      : `in try mode for ${formatTrialDuration(trial)}; reverts automatically unless you keep it`,
  staged: () => 'active after a reboot with a drain, which you confirm separately',
  written: () => 'without try mode: only an upgrade or installation uses it',
};

/** Returns a sentence on how the configuration is applied, followed by one for each change. */
export function describeApplySteps(input: PlanInput, task: ApplyTask, address: string): readonly string[] {
  const status = getChangeStatus(input, address);
  if (status.kind !== 'ready') return [];
  const { lines, method } = status.change;
  const { length } = listRemovals(status.change);
  const removals = length === 0 ? '' : ` (${pluralize(length, 'removal')})`;
  const trial = getNodeTrialSeconds(input, task, address);
  const methodText = `${describersByMethod[method]({ ...task, trial })}${trial > task.trial ? ' (a static pod needs this long)' : ''}`;
  return [`${pluralize(lines.length, 'change')}${removals}, ${methodText}`, ...lines];
}

/** The text defers to upgrade-k8s, because the safe follow-up depends on what is staged or on trial. */
export const kubernetesUpgradeFollowUps: readonly FollowUpStep[] = [
  {
    address: null,
    words:
      'The manifests of kube-proxy, CoreDNS and the network, and your folder, still have the old versions. Run talos-tui upgrade-k8s (again, if you used the live view) to see how to update them.',
  },
];

/** A staged configuration never reverts, so a wrong address in it would take somebody at the machine to repair. */
function checkUntriedConnection(
  { method, differences }: NodeConfigChange,
  node: { readonly name: string; readonly address: string },
): readonly Finding[] {
  const fields = method === 'staged' ? differences.filter(isConnectionChange).map(formatConfigLocation) : [];
  if (fields.length === 0) return [];
  const reason = `${node.name}: a mistake in ${joinFirst(fields, 2)} could cut it off, and try mode cannot undo that, because another change needs a reboot`;
  const remedy = 'apply the network changes on their own first';
  return [makeFinding('blocked', reason, remedy, { address: node.address, key: 'untried-network' })];
}

/** Reports the nodes whose new configuration is blocked or skipped, and the fields that stay on them unchanged. */
export function checkConfigChanges(
  input: PlanInput,
  addresses: readonly string[],
  going: readonly NodeGoingDown[],
): readonly Finding[] {
  const statuses = addresses.map((address) => ({ address, status: getChangeStatus(input, address) }));
  const left = statuses.flatMap(({ address, status }) =>
    status.kind === 'left out' ? [{ address, reason: status.reason }] : [],
  );
  const retained = statuses.flatMap(({ address, status }) => {
    const stays = listRetainedFields(status);
    const named = joinFirst(stays, maxListedFields);
    return stays.length > 0 ? [{ address, reason: `not in the folder, and stays: ${named}` }] : [];
  });
  const own = going.flatMap(({ record: { address }, name }): readonly Finding[] => {
    const status = getChangeStatus(input, address);
    if (status.kind === 'blocked') {
      return [makeFinding('blocked', `${name}: ${status.reason}`, status.remedy, { address })];
    }
    if (status.kind !== 'ready') return [];
    return [
      ...checkUntriedConnection(status.change, { name, address }),
      // An override is needed to undo such a change, or to make it together with a wipe.
      ...(status.change.blockers ?? []).map(({ key, reason, remedy }) =>
        makeFinding('blocked', `${name} ${reason}`, remedy, { address, key }),
      ),
      ...status.change.notes.map((note) => makeWarning(`note/${note}`, `${name}: ${note}`, null, { address })),
    ];
  });
  return [
    ...own,
    ...(input.survey.upgradeFindings ?? []),
    ...groupFindingsByReason(input, left),
    ...groupFindingsByReason(input, retained, (addresses) => formatRemoveFieldsRemedy(input.advise, addresses)),
  ];
}

/** Without its nodes, the command would also remove what only other nodes have. */
const formatRemoveFieldsRemedy = (advise: Advise, addresses: readonly string[]): string =>
  `to remove it, set "only on the node" to remove, or run: ${advise(openPlan('apply', '--remove', ...addresses))}`;

/** Nodes with the same reason share one finding, because there may be hundreds. */
function groupFindingsByReason(
  { nodes }: PlanInput,
  reasons: readonly { readonly address: string; readonly reason: string }[],
  getRemedy?: (addresses: readonly string[]) => string,
): readonly Finding[] {
  return [...Map.groupBy(reasons, ({ reason }) => reason)].map(([reason, of]) => {
    const addresses = of.map(({ address }) => address);
    const names = addresses.map((address) => {
      const node = nodes.find((record) => record.address === address);
      return node ? nodeName(node) : address;
    });
    const subject = names.length > maxListedNodes ? pluralize(names.length, 'node') : formatNameList(names);
    const remedy = getRemedy?.(addresses) ?? null;
    return makeWarning({ id: `unchanged/${reason}`, nodes: addresses }, `${subject}: ${reason}`, remedy);
  });
}

/** Returns the first node whose new configuration is still being prepared, or null. */
export const findPendingChangeNode = (input: PlanInput, going: readonly NodeGoingDown[]): NodeGoingDown | null =>
  going.find(({ record: { address } }) => getChangeStatus(input, address).kind === 'reading') ?? null;
