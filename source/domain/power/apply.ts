import { applyCommand, type ConfigChangeStatus, type Method, type NodeChange, trialWith } from '../apply/change.ts';
import { podsChangedBy } from '../apply/derived.ts';
import { talosTuiLine } from '../command-line.ts';
import type { Difference } from '../drift/difference.ts';
import { trialText } from '../duration.ts';
import { nodeName, roleOfNode } from '../node.ts';
import { finding } from '../preflight/finding.ts';
import type { PlanInput } from '../preflight/plan.ts';
import type { Finding } from '../preflight/survey.ts';
import { counted, joinFirst, listed } from '../words.ts';
import type { Going } from './going-down.ts';
import type { Afterwards, ApplyTask, PowerTask } from './types.ts';

/** A staged configuration takes effect through a separate reboot step, with a drain. */
export const rebootOfStaged = { kind: 'reboot', mode: 'default', drain: true } as const satisfies PowerTask;

/** If more nodes share a finding, only their number is shown. */
const maxListedNodes = 5;
/** This limits the list of fields that stay on a node. The JSON output has all of them. */
const maxListedFields = 12;

const reading: ConfigChangeStatus = { kind: 'reading' };

/** Returns the status of a node's new configuration. */
export const changeOn = ({ survey }: PlanInput, address: string): ConfigChangeStatus =>
  survey.changes?.[address] ?? reading;

/** Returns the paths of the fields that only the node has, and that it keeps. */
export function staysOn(status: ConfigChangeStatus): readonly string[] {
  if (status.kind === 'ready') return status.change.stays ?? [];
  return (status.kind === 'left out' && status.stays) || [];
}

export const removalsIn = ({ differences }: NodeChange): readonly Difference[] =>
  differences.filter(({ folder }) => folder === undefined);

export function methodOn(input: PlanInput, address: string): Method | null {
  const status = changeOn(input, address);
  return status.kind === 'ready' ? status.change.method : null;
}

/** Returns true if the task applies a configuration without a reboot. Only a staged one needs a reboot. */
export const staysUp = (input: PlanInput, { kind }: PowerTask, address: string): boolean =>
  kind === 'apply' && methodOn(input, address) !== 'staged';

/** A Kubernetes upgrade is excluded, because it has its own rule for each of its steps. */
export function stopsApiServer(input: PlanInput, task: PowerTask, { record }: Going): boolean {
  const role = roleOfNode(record);
  if (role === 'worker' || (task.kind === 'apply' && task.upgrade)) return false;
  if (!staysUp(input, task, record.address)) return true;
  const status = changeOn(input, record.address);
  return status.kind === 'ready' && podsChangedBy(status.change, role).includes('control plane');
}

function trialOn(input: PlanInput, { trial }: ApplyTask, address: string): number {
  const status = changeOn(input, address);
  const node = input.nodes.find((one) => one.address === address);
  if (status.kind !== 'ready' || !node) return trial;
  return trialWith(trial, podsChangedBy(status.change, roleOfNode(node)));
}

/** Returns null while the new configuration is not ready. */
export function applyCommandFor(input: PlanInput, task: ApplyTask, address: string): readonly string[] | null {
  const method = methodOn(input, address);
  return method === null ? null : applyCommand(method, trialOn(input, task, address));
}

const ways: Readonly<Record<Method, (task: ApplyTask) => string>> = {
  trial: ({ trial, upgrade }) =>
    upgrade
      ? `one image at a time; each reverts within ${trialText(trial)} unless it is healthy`
      : `on trial for ${trialText(trial)}; reverts automatically unless you keep it`,
  staged: () => 'staged for a reboot with a drain, which asks for its own confirmation',
  written: () => 'without a trial: only an upgrade or installation uses it',
};

/** Returns a sentence on how the configuration is applied, followed by one for each change. */
export function applyDoes(input: PlanInput, task: ApplyTask, address: string): readonly string[] {
  const status = changeOn(input, address);
  if (status.kind !== 'ready') return [];
  const { lines, method } = status.change;
  const { length } = removalsIn(status.change);
  const removals = length === 0 ? '' : ` (${counted(length, 'removal')})`;
  const trial = trialOn(input, task, address);
  const methodText = `${ways[method]({ ...task, trial })}${trial > task.trial ? ' (a static pod needs this long)' : ''}`;
  return [`${counted(lines.length, 'change')}${removals}, ${methodText}`, ...lines];
}

/** Which follow-up is safe after a Kubernetes upgrade depends on what is staged or on trial. */
export const afterKubernetes: readonly Afterwards[] = [
  {
    address: null,
    words:
      'The manifests of kube-proxy, CoreDNS and the network, and your folder, still have the old versions. Run talos-tui upgrade-k8s (again, if you used the live view) to see how to update them.',
  },
];

/** Reports the nodes whose new configuration is blocked or left out, and what it does not change. */
export function configurationFindings(
  input: PlanInput,
  addresses: readonly string[],
  going: readonly Going[],
): readonly Finding[] {
  const standings = addresses.map((address) => ({ address, standing: changeOn(input, address) }));
  const left = standings.flatMap(({ address, standing: status }) =>
    status.kind === 'left out' ? [{ address, reason: status.reason }] : [],
  );
  const kept = standings.flatMap(({ address, standing: status }) => {
    const stays = staysOn(status);
    const named = joinFirst(stays, maxListedFields);
    return stays.length > 0 ? [{ address, reason: `not in the folder, and stays: ${named}` }] : [];
  });
  const own = going.flatMap(({ record: { address }, name }): readonly Finding[] => {
    const status = changeOn(input, address);
    if (status.kind === 'blocked') {
      return [finding('blocked', `${name}: ${status.reason}`, status.remedy, { address })];
    }
    if (status.kind !== 'ready') return [];
    return status.change.notes.map((note) => finding('warning', `${name}: ${note}`, null, { address }));
  });
  return [
    ...own,
    ...(input.survey.upgradeFindings ?? []),
    ...sharedFindings(input, left),
    ...sharedFindings(input, kept, howToRemove()),
  ];
}

const howToRemove = (): string =>
  `to remove it, set "only on the node" to remove, or run: ${talosTuiLine('apply', '--remove')}`;

/** Nodes with the same reason share one finding, because there may be hundreds. */
function sharedFindings(
  { nodes }: PlanInput,
  reasons: readonly { readonly address: string; readonly reason: string }[],
  remedy: string | null = null,
): readonly Finding[] {
  return [...Map.groupBy(reasons, ({ reason }) => reason)].map(([reason, of]) => {
    const names = of.map(({ address }) => {
      const node = nodes.find((one) => one.address === address);
      return node ? nodeName(node) : address;
    });
    const who = names.length > maxListedNodes ? counted(names.length, 'node') : listed(names);
    return finding('warning', `${who}: ${reason}`, remedy);
  });
}

/** Returns the first node whose new configuration is still being prepared, or null. */
export const unreadChange = (input: PlanInput, going: readonly Going[]): Going | null =>
  going.find(({ record: { address } }) => changeOn(input, address).kind === 'reading') ?? null;
