import { listChanges } from './commands.ts';
import { findApplication, getAnsweredAt } from './drain.ts';
import { listOurEvictions } from './gate.ts';
import { canSplitStep, listReboots } from './harm.ts';
import { getNodeAt, hasHeld, isCalm, isStepCalm, type Moment, type Rules, type StoryRecord } from './record.ts';
import { storyApplications } from './story-cluster.ts';
import { failIf } from './verdicts.ts';

// The run drains a node itself. See docs/dev/drains.md.

/** A healthy node is uncordoned this long after its boot. */
const maxLiftMs = 30_000;

/** The undisturbed reboots before which only the run drains. */
function listBareReboots(record: StoryRecord) {
  return listReboots(record)
    .filter(({ at, node, run }) => {
      const isBare = run?.action === 'reboot' || (run?.action === 'upgrade' && canSplitStep(record.story, node));
      return isBare && isStepCalm(record, at);
    })
    .map((reboot) => ({ ...reboot, answeredAt: getAnsweredAt(record, reboot.at) }));
}

export const goingDownRules: Rules = {
  *'talosctl does not drain before a reboot'(record) {
    for (const { verb, call, at } of listChanges(record))
      if (verb === 'reboot' && isStepCalm(record, at)) yield failIf(/--drain(?!=false)/.test(call), at, call);
  },

  *'no evicted pod starts on a node that is going down'(record) {
    const evictions = listOurEvictions(record);
    for (const { at, node, away } of listReboots(record)) {
      const answeredAt = getAnsweredAt(record, at);
      const first = evictions.find((eviction) => eviction.node === node.address && eviction.at > answeredAt);
      if (first && first.at <= at)
        yield failIf(getNodeAt(record, at + away, node).lastScheduledAt >= first.at, at, node.name);
    }
  },

  *'no pod that can move is left on a node that goes down, even on the only control plane'(record) {
    for (const { at, node, others } of listBareReboots(record))
      if (others.length > 0) yield failIf(node.movablePods.length > 0, at, node.movablePods.join());
  },

  *'pods with nowhere to go are evicted last'(record) {
    const evictions = listOurEvictions(record);
    for (const { at, node, others, answeredAt } of listBareReboots(record)) {
      const ofStep = evictions.filter((eviction) => eviction.at > answeredAt && eviction.at <= at);
      for (const name of getNodeAt(record, answeredAt, node).applications) {
        const { id, needs, kind } = storyApplications.find((application) => application.id.endsWith(`/${name}`)) ?? {};
        if (!needs || kind === 'DaemonSet') continue;
        const eviction = ofStep.find(({ evictedPod }) => findApplication(evictedPod)?.id === id);
        if (others.length === 0) yield failIf(eviction, at, `${id} was evicted from the only node`);
        else if (!eviction) yield failIf(true, at, `${id} was not evicted`);
        else
          yield failIf(
            getNodeAt(record, eviction.at + 1000, node).movablePods.length > 0,
            eviction.at,
            `${id} left early`,
          );
      }
    }
  },

  *"the run never lifts the user's cordon, not even for a moment"(record) {
    for (const { at, node, running } of listReboots(record)) {
      const answeredAt = getAnsweredAt(record, at);
      const isTheirs = ({ faults, truth }: Moment): boolean =>
        faults.some((fault) => fault.node === node.name && fault.kind === 'is cordoned by somebody') &&
        truth.nodes.some(({ name, isCordoned }) => name === node.name && isCordoned);
      // With an older version, the question may say that the cordon ends.
      if (!canSplitStep(record.story, node) || !hasHeld(record, answeredAt, 0, isTheirs)) continue;
      const lift = record.actions
        .filter((action) => 'clear' in action && action.clear === 'cordoned' && action.node === node.address)
        .find((action) => action.at > answeredAt && action.at < at + running + maxLiftMs);
      yield failIf(lift, lift?.at ?? at, node.name);
    }
  },

  *'an only replica moves to a finished node rather than to one that the run has yet to take down'(record) {
    for (const { at, run, node, others, answeredAt } of listBareReboots(record)) {
      if (!isCalm(record, at) || !run?.nodes.some(({ state }) => state === 'done')) continue;
      const upcoming = run.plan.nodes.slice(run.at + 1).map(({ name }) => name);
      // Several replicas rather stay spread over the nodes.
      const { readyPods } = record.getTruth(answeredAt);
      const moved = getNodeAt(record, answeredAt, node)
        .movablePods.flatMap((pod) => findApplication(pod)?.id ?? [])
        .filter((id) => readyPods.get(id) === 1);
      for (const { name, movablePods } of others.filter((other) => upcoming.includes(other.name)))
        for (const id of moved)
          yield failIf(
            movablePods.some((pod) => findApplication(pod)?.id === id),
            at,
            `${id} on ${name}`,
          );
    }
  },
};
