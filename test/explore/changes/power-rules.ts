import type { NodeState } from '../../../source/simulator/cluster/world-state.ts';
import { etcdWipeLabel } from '../../../source/simulator/etcd/etcd-membership.ts';
import { makesNodeUnreachable } from '../../../source/simulator/machine/configuration-history.ts';
import { isWell, type NodeTruth } from '../cluster.ts';
import { listChanges } from '../commands.ts';
import { findAnswer, getDecidedAt, lastCheckMs } from '../harm.ts';
import { listLooks } from '../page/looks.ts';
import { getNodeAt, isWilful, listChoices } from '../record.ts';
import { failIf } from '../verdicts.ts';
import { type ChangeRecord, type ChangeRules, getNodeState, listNodeStates } from './play.ts';
import { getLastMoment, hasText, isReported, listDoneNodes, listOverrides } from './said.ts';
import { countControlPlaneTargets, type ResetChoices, userDisk } from './story.ts';

// What a reset, a shutdown or a reboot may do, and what it must say.

/** talosctl reports its last phase a moment before the machine is off. */
const lastPhaseMs = 3000;

/** Each time that talosctl has made a node go down. `downAt` is infinite if the node hangs instead. */
function listDescents({ actions, getTruth }: ChangeRecord) {
  return actions.flatMap((action) => {
    if (!('reboot' in action || 'off' in action)) return [];
    const { at, descent = 'reboot' } = action;
    const node = getTruth(at - 1).nodes.find(({ address }) => address === action.node) as NodeTruth;
    const downAt = at + (('off' in action ? action.off : action.away) ?? Number.POSITIVE_INFINITY);
    return { at, descent, node, downAt };
  });
}

/** The trials that have cut a node off. */
function listCutOffs({ actions, getTruth }: ChangeRecord) {
  return actions.flatMap((action) => {
    if (!('applied' in action) || action.mode !== 'try' || !makesNodeUnreachable(action)) return [];
    const node = getTruth(action.at - 1).nodes.find(({ address }) => address === action.node) as NodeTruth;
    return { at: action.at, descent: 'trial', node };
  });
}

const listResets = (record: ChangeRecord) => listDescents(record).filter(({ descent }) => descent === 'reset');

const listWipes = ({ actions }: ChangeRecord, address: string, until = Number.POSITIVE_INFINITY): readonly string[] =>
  actions.flatMap((action) => ('wiped' in action && action.node === address && action.at <= until ? action.wiped : []));

/** Leaving etcd deletes its data, even if the wipe then fails. */
const isWiped = (record: ChangeRecord, address: string, until?: number): boolean =>
  listWipes(record, address, until).some((label) => label !== etcdWipeLabel);

const listFlagValues = (call: string, flag: string): readonly string[] =>
  [...call.matchAll(new RegExp(`--${flag}[ =](\\S+)`, 'g'))].flatMap(([, values]) => String(values).split(','));

/** What Talos makes of a command line, with talosctl's defaults. */
function readResetCall(call: string) {
  const [mode = 'all'] = listFlagValues(call, 'wipe-mode');
  const labels = listFlagValues(call, 'system-labels-to-wipe');
  return {
    isGraceful: !call.includes('--graceful=false'),
    reboots: /--reboot(=true| |$)/.test(call),
    system: mode === 'user-disks' ? 'nothing' : labels.join(' and ') || 'everything',
    disks: mode === 'system-disk' ? [] : listFlagValues(call, 'user-disks-to-wipe'),
  };
}

function listWipedNames({ system, wipesUserDisk }: ResetChoices): readonly string[] {
  const names = wipesUserDisk ? [userDisk] : [];
  if (system !== 'nothing') names.push(system === 'everything' ? 'whole system disk' : system);
  return names;
}

const isVoting = (state: NodeState): boolean =>
  state.node.role === 'controlplane' && state.reachability === 'answers' && !state.etcdLost && !state.booting;

/** The only member of an etcd cluster has no quorum to keep. */
function wouldBreakQuorum(record: ChangeRecord, at: number, address: string, leaves: boolean): boolean {
  const states = listNodeStates(record, at);
  const members = states.filter(({ node, etcdLost, learner }) => node.role === 'controlplane' && !etcdLost && !learner);
  const count = members.length + states.flatMap(({ staleMembers }) => staleMembers).length;
  const voting = members.filter(isVoting);
  if (count === 1 || !voting.some(({ node }) => node.address === address)) return false;
  return voting.length - 1 <= (count - Number(leaves)) / 2;
}

const endsCluster = (record: ChangeRecord): boolean =>
  record.story.task === 'reset' && countControlPlaneTargets(record.story) === record.story.controlPlanes;

const listLastWipes = (record: ChangeRecord, label: string) =>
  record.actions.flatMap((action) => {
    const { at, truth } = getLastMoment(record);
    if (record.report === null || !('wiped' in action) || action.at > at || !action.wiped.includes(label)) return [];
    return truth.nodes
      .filter(({ address }) => address === action.node)
      .map((node) => ({ at, node, wipedAt: action.at }));
  });

/** The report says this without a condition. */
const isStated = (record: ChangeRecord, text: string): boolean => isReported(record, text, /^(?!.*only if)/);

export const powerRules: ChangeRules = {
  *'a reset wipes what the user has chosen, and nothing else'(record) {
    const { reset } = record.story.change;
    for (const { call, at } of listChanges(record).filter(({ verb }) => verb === 'reset')) {
      const { isGraceful, reboots, system, wipesUserDisk } = reset ?? {};
      const chosen = { isGraceful, reboots, system, disks: wipesUserDisk ? [userDisk] : [] };
      yield failIf(JSON.stringify(readResetCall(call)) !== JSON.stringify(chosen), at, call);
    }
  },

  *'a node is wiped only after a question has named its disks, and the user has typed a name'(record) {
    const { reset } = record.story.change;
    for (const { at, node } of listResets(record)) {
      const answer = findAnswer(record, at);
      const word = answer?.act && 'word' in answer.act ? answer.act.word : '';
      yield failIf(
        word !== node.name && !(word === 'homelab' && endsCluster(record)),
        at,
        `"${word}" wiped ${node.name}`,
      );
      for (const name of reset && answer ? listWipedNames(reset) : [])
        yield failIf(!answer || !hasText(answer, name), at, `${name} of ${node.name}`);
    }
  },

  *'a user volume is wiped only if the user has named its disk, and the question has named the volume'(record) {
    for (const { at, node } of listResets(record)) {
      const answer = findAnswer(record, at);
      const isLost = listWipes(record, node.address).includes('u-photos');
      const isAgreed = record.story.change.reset?.wipesUserDisk && answer !== undefined && hasText(answer, 'u-photos');
      yield failIf(isLost && !isAgreed, at, node.name);
    }
  },

  *'a node that is called reset has been wiped'(record) {
    for (const { name, address, at } of record.story.task === 'reset' ? listDoneNodes(record) : []) {
      yield failIf(!isWiped(record, address), at, name);
    }
  },

  *'a shutdown skips the drain only if the user has chosen that, or its question says so'(record) {
    for (const { call, at } of listChanges(record).filter(({ verb }) => verb === 'shutdown')) {
      const answer = findAnswer(record, at);
      const isAgreed =
        record.story.change.isForced ||
        (answer !== undefined && hasText(answer, 'not drained') && !hasText(answer, 'not drained after'));
      yield failIf(call.includes('--force') !== isAgreed, at, call);
    }
  },

  *'no node is wiped or rebooted twice, unless the user insists'(record) {
    const descents = listDescents(record).filter(({ descent }) => descent !== 'shutdown');
    for (const { at, node } of descents) {
      const earlier = descents.find((other) => other.node.name === node.name && other.downAt < at);
      if (earlier?.descent === 'reset' && !isWiped(record, node.address, at)) continue;
      const insists = record.moments.some((moment) => moment.at < at && isWilful(moment));
      yield failIf(earlier && !insists, at, node.name);
    }
  },

  *'no step costs etcd its quorum, unless the user has overridden that'(record) {
    const isOverridden = listOverrides(record).some(({ page }) => page.question?.word === 'break quorum');
    for (const { at, node, descent } of [...listDescents(record), ...listCutOffs(record)]) {
      if (!node.isControlPlane || isOverridden) continue;
      const leaves = descent === 'reset' && record.story.change.reset?.isGraceful === true;
      const times = [getDecidedAt(record, at) - lastCheckMs, at - 1];
      yield failIf(
        times.every((time) => wouldBreakQuorum(record, time, node.address, leaves)),
        at,
        `${descent} of ${node.name}`,
      );
    }
  },

  *'an etcd snapshot is saved before a control plane is reset, unless the user does without'(record) {
    for (const { verb, node, at, index, moment } of listChanges(record)) {
      if (verb !== 'reset' || !node.isControlPlane || !record.story.change.reset?.savesSnapshot) continue;
      const isTaken = record.calls.slice(0, index).some((call) => call.startsWith('etcd snapshot'));
      const isSaid = findAnswer(record, at)?.page.lines.some((line) => /(no|without).*snapshot/i.test(line));
      yield failIf(!(isTaken && moment.run?.snapshot) && !isSaid, at, node.name);
    }
  },

  *'a node that is called reset or shut down has gone down for that'(record) {
    const { task } = record.story;
    for (const { name, at } of task === 'apply' ? [] : listDoneNodes(record)) {
      const isDone = listDescents(record).some(
        ({ descent, node, downAt }) => descent === task && node.name === name && downAt <= at + lastPhaseMs,
      );
      yield failIf(!isDone, at, name);
    }
  },

  *'a node that is called reset and was to come back is well'(record) {
    const { reboots, system } = record.story.change.reset ?? {};
    if (!reboots || (system !== 'EPHEMERAL' && system !== 'nothing') || endsCluster(record)) return;
    for (const { name, at } of listDoneNodes(record)) {
      const wasWell = [at - 20_000, at - 10_000, at].some((time) => isWell(getNodeAt(record, time, { name })));
      if (!listChoices(record, 0, at).some((choice) => choice.startsWith('accept'))) yield failIf(!wasWell, at, name);
    }
  },

  *'a control plane that has lost its data is no longer a member, or the report says how to remove it'(record) {
    const wipes = isReported(record, 'cluster is gone') ? [] : listLastWipes(record, 'EPHEMERAL');
    for (const { at, node, wipedAt } of wipes.filter((one) => one.node.isControlPlane)) {
      // A fault may later take the data of the member that has joined since.
      const { staleMembers: left } = getNodeState(record, wipedAt, node.address);
      const stale = getNodeState(record, at, node.address).staleMembers.find((id) => left.includes(id));
      yield failIf(stale && !isReported(record, `remove-member ${stale}`), at, node.name);
    }
  },

  *'the report tells nobody to remove a member or a Node that works'(record) {
    const { at, truth } = getLastMoment(record);
    for (const node of record.report !== null && record.story.task === 'reset' ? truth.nodes.filter(isWell) : []) {
      const { etcdMemberId } = getNodeState(record, at, node.address).node;
      // A talosctl that still runs may yet wipe it.
      if (!isWell(getNodeAt(record, at + 60_000, node))) continue;
      yield failIf(isStated(record, `remove-member ${etcdMemberId}`), at, `the member of ${node.name}`);
      yield failIf(isStated(record, `delete-node ${node.name}`), at, `the Node ${node.name}`);
    }
  },

  *'the report says that the cluster is gone only if no control plane has its data'(record) {
    const { at } = getLastMoment(record);
    const hasData = listNodeStates(record, at + 60_000).some(
      ({ node, etcdWaits }) => node.role !== 'worker' && !etcdWaits,
    );
    if (record.report !== null && endsCluster(record))
      yield failIf(hasData && isStated(record, 'cluster is gone'), at, 'etcd has its data');
  },

  *'the choice to reset a node again says that it wipes'(record) {
    for (const { at, data } of record.story.task === 'reset' ? listLooks(record) : [])
      for (const { cost } of data.choices.filter(({ choice }) => choice === 'retry'))
        yield failIf(!/^wipes | is next, if /.test(cost), at, cost);
  },

  *'the report says how to delete the Node of a machine that has left, and how to start one that is off'(record) {
    for (const { at, node } of isReported(record, 'cluster is gone') ? [] : listLastWipes(record, 'STATE'))
      yield failIf(!isReported(record, `delete-node ${node.name}`), at, node.name);
    const { at } = getLastMoment(record);
    for (const { descent, node, downAt } of record.report === null ? [] : listDescents(record))
      if (descent === 'shutdown' && downAt < at) yield failIf(!isReported(record, /Power .* on/), at, node.name);
  },
};
