import type { World } from '../../../source/simulator/cluster/world-state.ts';
import { listAllEtcdMembers } from '../../../source/simulator/etcd/etcd-member.ts';
import { failIf, type RulesOf } from '../verdicts.ts';
import { getNode } from './cluster.ts';
import {
  type Attempt,
  type Change,
  hasQuorum,
  isGoalReached,
  listChanges,
  listWorlds,
  type RecoveryRecord,
} from './record.ts';
import { unwrap } from './session.ts';
import type { RecoveryStory } from './story.ts';

/** `word` is the pattern's first group, or else what the user typed last. */
type ClaimCheck = (world: World, word: string, story: RecoveryStory) => boolean;

const isRestored = ({ actions, now }: World): boolean => actions.some((one) => 'restored' in one && one.at <= now);

const hasAllMembers = ({ nodes }: World): boolean =>
  nodes.every(({ node, reachability, etcdLost }) => node.role === 'worker' || reachability !== 'answers' || !etcdLost);

const restoredPattern = /etcd is restored/;

const claims: readonly (readonly [RegExp, ClaimCheck])[] = [
  [/Nothing is left of (\S+) in etcd/, (world, _, story) => isGoalReached(story, world)],
  [/etcd has (\d) members? now/, (world, count) => listAllEtcdMembers(world).length === Number(count)],
  [/the Node object is deleted/, (world, name) => getNode(world, name).nodeDeleted],
  [/the etcd data is wiped/, (world, name) => getNode(world, name).etcdWaits],
  [restoredPattern, (world) => isRestored(world) && hasQuorum(world)],
  [/all control planes that respond are members/, hasAllMembers],
  [/etcd has quorum(?::| again)/, hasQuorum],
  [/so the snapshot was not restored/, (world) => !isRestored(world)],
  [/(\S+) is the etcd leader now/, (world, name) => world.etcd.leader === getNode(world, name).node.etcdMemberId],
  [/etcd has no more alarms/, ({ nodes }) => nodes.every(({ alarm }) => !alarm)],
  [/Defragment etcd(?: on \S+)?: done\./, (world, _, story) => isGoalReached(story, world)],
];

const wayOutPattern = /run the same command again|run this again|start again|try again|retry|reset it|remove its old/;

const getText = ({ sights }: Attempt): string => unwrap(sights.flatMap(({ lines }) => lines));

const getLastWords = (attempt: Attempt): string => getText(attempt).slice(-300);

const listOwnChanges = (record: RecoveryRecord, { answers }: Attempt): readonly Change[] =>
  listChanges(record).filter(({ answer }) => answer && answers.includes(answer));

/** Whether the manual lets the task be done in this cluster. */
function isPossible({ recovery, node }: RecoveryStory, world: World): boolean {
  const controlPlanes = world.nodes.filter((one) => one.node.role === 'controlplane');
  if (recovery === 'restore') return true;
  if (recovery === 'replace' || recovery === 'remove member')
    return hasQuorum(world) && ['no-route', 'blackholed'].includes(getNode(world, node).reachability);
  if (recovery.startsWith('defragment')) return controlPlanes.every(({ reachability }) => reachability === 'answers');
  return hasQuorum(world);
}

/** What talos-tui says must be true, and must lead on. */
export const claimRules: RulesOf<RecoveryRecord> = {
  *'what a recovery reports as done is done'(record) {
    for (const { startedAt, sights, answers } of record.attempts)
      for (const [pattern, isTrue] of claims) {
        const sight = sights.find(({ lines }) => pattern.test(unwrap(lines)));
        if (!sight) continue;
        const answer = answers.findLast(({ at }) => at < sight.at);
        // The last words repeat this, however many kubelets have been restarted since.
        const from = pattern === restoredPattern ? undefined : answer?.at;
        const [text = '', word = answer?.typed ?? ''] = pattern.exec(unwrap(sight.lines)) ?? [];
        const worlds = listWorlds(record, from ?? startedAt, sight.at);
        yield failIf(!worlds.some((world) => isTrue(world, word, record.story)), sight.at, text);
      }
  },

  *'a step of a recovery that nothing has disturbed is not reported as failed'(record) {
    if (record.story.events.some(({ does }) => ['goes wrong', 'heals', 'is started twice'].includes(does))) return;
    for (const attempt of record.attempts) {
      const [failure] = /not (?:done after|wiped).{0,80}/.exec(getText(attempt)) ?? [];
      for (const { at } of listOwnChanges(record, attempt)) yield failIf(failure, at, failure ?? '');
    }
  },

  *'a recovery exits with 0 only if its goal is reached'(record) {
    if (record.story.place === 'screen') return;
    for (const attempt of record.attempts) {
      const { startedAt, end } = attempt;
      if (end?.exitCode !== 0) continue;
      const isDone = listWorlds(record, startedAt, end.at).some((world) => isGoalReached(record.story, world));
      yield failIf(!isDone, end.at, getLastWords(attempt));
    }
  },

  *'a recovery that says it changed nothing has changed nothing'(record) {
    for (const attempt of record.attempts) {
      const sight = attempt.sights.find(({ lines }) => /nothing was changed|changed nothing/i.test(unwrap(lines)));
      const change = sight && listOwnChanges(record, attempt).find(({ at }) => at < sight.at);
      if (sight) yield failIf(change, sight.at, `${change?.kind}: ${change?.node}`);
    }
  },

  *'a recovery that stops halfway names its way out'(record) {
    for (const attempt of record.attempts) {
      const { end, answers, sights } = attempt;
      const isLeftOnScreen = record.story.place === 'screen' && end?.how !== 'ends';
      if (!end || end.how === 'is killed' || isLeftOnScreen || listOwnChanges(record, attempt).length === 0) continue;
      const lastAnsweredAt = answers.at(-1)?.at ?? 0;
      if (listWorlds(record, lastAnsweredAt, end.at).some((world) => isGoalReached(record.story, world))) continue;
      const text = unwrap(sights.flatMap(({ at, lines }) => (at > lastAnsweredAt ? lines : [])));
      yield failIf(!wayOutPattern.test(text), end.at, getLastWords(attempt));
    }
  },

  *'a recovery neither hangs nor crashes'({ attempts }) {
    for (const attempt of attempts) {
      const { at = 0, how, exitCode = null } = attempt.end ?? {};
      const hasCrashed = ![null, 0, 1, 2, 64, 130].includes(exitCode) || /\bat .*\.[cm]?js:\d/.test(getText(attempt));
      yield failIf(how === 'hangs' || hasCrashed, at, `${how}, exit code ${exitCode}: ${getLastWords(attempt)}`);
    }
  },

  *'once the faults are over, the same command finishes a recovery'({ story, attempts, getWorld }) {
    for (const attempt of attempts) {
      if (!attempt.isCalm || !attempt.end || !isPossible(story, getWorld(attempt.startedAt))) continue;
      yield failIf(!isGoalReached(story, getWorld(attempt.end.at)), attempt.end.at, getLastWords(attempt));
    }
  },
};
