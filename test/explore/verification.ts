import type { ApplyAction } from '../../source/simulator/cluster/actions.ts';
import type { NodeTruth } from './cluster.ts';
import { getAnsweredAt } from './drain.ts';
import { hasBeen, hasOverruled, listReboots } from './harm.ts';
import { getNodeAt, hasSamePlan, type Rules, type StoryRecord } from './record.ts';
import { failIf } from './verdicts.ts';

// What must hold before a step counts as done. See "After a step" in docs/dev/safety.md.

/** The run reads its own node at least this often. */
const readingS = 15;

/** The configurations that were applied for good while they were on trial. */
function listKeptTrials({ actions }: StoryRecord): readonly ApplyAction[] {
  const applied = actions.filter((action) => 'applied' in action);
  return applied.filter((action, index) => {
    const previous = applied.slice(0, index).findLast(({ node }) => node === action.node);
    return action.mode === 'no-reboot' && previous?.mode === 'try' && previous.applied.text === action.applied.text;
  });
}

const isNotServing = ({ hasKubelet, isControlPlane, hasApiServer }: NodeTruth): boolean =>
  !hasKubelet || (isControlPlane && !hasApiServer);

export const verificationRules: Rules = {
  *'a configuration on trial is kept only if its node serves'(record) {
    for (const { at, node: address } of listKeptTrials(record)) {
      const node = record.getTruth(at - readingS * 1000).nodes.find((node) => node.address === address);
      if (node) yield failIf(isNotServing(node) && hasBeen(record, at, readingS, node, isNotServing), at, node.name);
    }
  },

  *'a node that has lost a link or a volume in its step is not verified'(record) {
    for (const { at, running, node, run } of listReboots(record)) {
      const done = record.moments.find(
        (moment) =>
          moment.at > at && hasSamePlan(moment.run, run) && moment.run?.nodes[run?.at ?? -1]?.state === 'done',
      );
      if (!done || hasOverruled(record, done.at) || getNodeAt(record, getAnsweredAt(record, at), node).lacksHardware)
        continue;
      const sinceBootS = (done.at - at - running) / 1000;
      const isLost =
        getNodeAt(record, at + running, node).lacksHardware &&
        hasBeen(record, done.at, sinceBootS, node, ({ lacksHardware }) => lacksHardware);
      yield failIf(isLost, done.at, node.name);
    }
  },
};
