import { kubectlLine, talosctlLine } from '../command-line.ts';
import { lastValue } from '../loaded.ts';
import { roleOfNode } from '../node.ts';
import { findLeaderAddress, getTalosVersion } from '../node-facts.ts';
import { userKey } from '../own-keys.ts';
import { onlyServingAddress } from '../preflight/api-servers.ts';
import { meanwhile } from '../preflight/availability.ts';
import { orderNodes } from '../preflight/order.ts';
import type { CheckStatus, PlanInput } from '../preflight/plan.ts';
import { commandOn, programFor } from '../preflight/planned-commands.ts';
import { afterKubernetes, applyCommandFor, changeOn } from './apply.ts';
import { listPowerChecks } from './checks.ts';
import { describeNodeEffects, powerCommand } from './effects-on-node.ts';
import { decideDrain, type Going, type Gone, goingNodes } from './going-down.ts';
import {
  type Afterwards,
  comesBack,
  type PowerCheck,
  type PowerNode,
  type PowerPlan,
  type PowerRequest,
  type PowerTask,
  wipesEphemeral,
  wipesState,
} from './types.ts';

/** No other follow-up applies, because no node is left that could remove a member or a Node object. */
const again = (): string =>
  `The cluster is gone. To start a new one, run ${talosctlLine('bootstrap', '-n', 'ADDRESS')} on one control plane; to restore an etcd snapshot, add --recover-from=FILE.`;

/** Lists what remains to be done after the last node. */
function listFollowUps(task: PowerTask, going: readonly Going[]): readonly Afterwards[] {
  if (task.kind === 'apply' && task.upgrade) return afterKubernetes;
  if (task.kind === 'shutdown') {
    const words = `Power ${going.length === 1 ? 'it' : 'them'} on by hand or through the BMC; Talos cannot.`;
    return [{ address: null, words }];
  }
  if (task.kind !== 'reset') return [];
  if (going.some(({ endsCluster }) => endsCluster)) return [{ address: null, words: again() }];
  return going.flatMap(({ record, name, loss }) => {
    const isMember = loss.memberId !== null && !task.graceful && wipesEphemeral(task);
    const kubernetes = lastValue(record.facts.kubernetes)?.name ?? null;
    const isGone = !comesBack(task) && wipesState(task);
    const sentences = [
      ...(isMember
        ? [
            `The etcd member of ${name} stays. Remove it from another control plane: ${talosctlLine('etcd', 'remove-member', loss.memberId)} (${userKey('etcd', 'e')}, then ${userKey('remove-member', 'x')}).`,
          ]
        : []),
      ...(isGone && kubernetes !== null
        ? [
            `The Node object ${kubernetes} stays in Kubernetes. Delete it: ${kubectlLine('delete', 'node', kubernetes)}, or ${userKey('delete-node', 'D')} on its row.`,
          ]
        : []),
    ];
    return sentences.map((words) => ({ address: record.address, words }));
  });
}

/**
 * For a shutdown or reset, control planes go last because the workers need them. Otherwise the order is that of an
 * upgrade, with the etcd leader as the last control plane. A Kubernetes upgrade first repairs API servers.
 */
function ordered(input: PlanInput, { task, addresses }: PowerRequest) {
  const isLeft = (address: string): boolean => task.kind === 'apply' && changeOn(input, address).kind === 'left out';
  const nodes = input.nodes.filter(({ address }) => addresses.includes(address) && !isLeft(address));
  const staysDown = task.kind === 'shutdown' || task.kind === 'reset';
  const places = orderNodes({
    nodes,
    leaderAddress: findLeaderAddress(input.nodes, input.etcd),
    lastServerAddress: onlyServingAddress(input),
    choices: { order: staysDown ? 'workers-first' : 'controlplanes-first', sequence: [], canary: null },
  });
  const repairs = (task.kind === 'apply' && task.upgrade && input.survey.repairs) || [];
  const first = repairs.map((address) => ({ address, place: 'first, because its API server is down' }));
  const others = places.filter(({ address }) => !repairs.includes(address));
  return [...first, ...others].flatMap(({ address, place }) => {
    const record = nodes.find((node) => node.address === address);
    return record ? [{ record, place }] : [];
  });
}

function commandFor(input: PlanInput, task: PowerTask, going: Going): PowerNode['command'] {
  const { record } = going;
  if (task.kind === 'apply') {
    const words = applyCommandFor(input, task, record.address);
    return words && commandOn(input, record, words);
  }
  const { version } = programFor(getTalosVersion(record), input.survey.cluster.programs);
  const { isDrained } = decideDrain(input, task, going);
  // A node that cannot drain itself refuses to shut down unless told not to drain (Talos' sequencer).
  const fitting = task.kind === 'shutdown' ? { ...task, force: !isDrained } : task;
  const command = powerCommand(fitting, {
    talosctlVersion: lastValue(version),
    drainSeconds: isDrained ? input.choices.drainTimeout : null,
  });
  return commandOn(input, record, command);
}

function buildPowerNode(input: PlanInput, task: PowerTask, going: Going, place: string | null): PowerNode {
  const { record, name, loss, endsCluster } = going;
  const { address } = record;
  const role = roleOfNode(record);
  const isSimple = role === 'worker' && task.kind !== 'reset' && !input.production;
  const own = isSimple ? 'y' : 'name';
  return {
    address,
    name,
    role,
    version: getTalosVersion(record),
    command: commandFor(input, task, going),
    place,
    does: describeNodeEffects(input, task, going),
    meanwhile:
      task.kind === 'apply'
        ? []
        : meanwhile(
            input.etcd,
            { role, memberId: loss.memberId, address },
            input.nodes,
            // Without a drain, no pods move. The description of the task says what happens to them.
            decideDrain(input, task, going).isDrained ? lastValue(input.survey.cluster.kubernetes) : null,
          ),
    confirmation: endsCluster ? 'cluster' : own,
  };
}

function getPlanVerdict(
  input: PlanInput,
  { task, addresses }: PowerRequest,
  checks: readonly PowerCheck[],
): PowerPlan['verdict'] {
  const isUpToDate = (address: string): boolean => changeOn(input, address).kind === 'left out';
  if (task.kind === 'apply' && addresses.length > 0 && addresses.every(isUpToDate)) return 'nothing to do';
  const has = (status: CheckStatus) => checks.some((check) => check.status === status);
  return has('blocked') ? 'blocked' : has('reading') ? 'reading' : 'ready';
}

/**
 * Builds the plan for a request, with each node's exact command, effects and blockers. Each node is assessed in the
 * state that the earlier ones leave etcd in. `gone` are the nodes that a run has already taken down.
 */
export function makePowerPlan(input: PlanInput, request: PowerRequest, gone: readonly Gone[] = []): PowerPlan {
  const { task } = request;
  const places = ordered(input, request);
  const records = places.map(({ record }) => record);
  const going = goingNodes(input, task, records, gone);
  const nodes = going.map((one, index) => buildPowerNode(input, task, one, places[index]?.place ?? null));
  const checks = listPowerChecks(input, request, going, nodes, gone);
  return {
    request,
    nodes,
    checks,
    afterwards: listFollowUps(task, going),
    verdict: getPlanVerdict(input, request, checks),
  };
}
