import { applyRules, failIf, type RulesOf } from '../verdicts.ts';
import { rivalHarmRules } from './harm.ts';
import {
  findHolder,
  getNode,
  getText,
  hasKubernetes,
  hasTakenOver,
  isOneComputer,
  isSameComputer,
  type RivalRecord,
  type Session,
  type UserName,
} from './record.ts';
import { getTarget, type Wish } from './story.ts';

const blamePattern = /(fails?|failing|down) .*since .*v1\.\d|probably v1\.|did not boot|roll ?back.* [Rr]ecommended/;
const holderPattern = /alice@|bob@|another talos-tui|talos-tui with pid|is working on|, is unfinished/;
const remedyPattern = /try again|wait|watch|take over|finish /i;

const isDuring = (session: Session, { by, at }: { readonly by: string; readonly at: number }): boolean =>
  by === session.by && at >= session.at && at <= session.endedAt;

const hasStartedTalosctl = ({ calls }: RivalRecord, session: Session): boolean =>
  calls.some((call) => isDuring(session, call));

function isFulfilled(record: RivalRecord, user: UserName, { does, nodes }: Wish, at: number): boolean {
  const wanted = nodes.map((name) => getNode(record, at, name));
  if (does === 'upgrade') return wanted.every(({ version }) => version === getTarget(record.story));
  return record.calls.some(
    (call) =>
      isSameComputer(record, call.by, user) &&
      does.startsWith(call.verb) &&
      call.address === wanted[0]?.address &&
      call.at <= at,
  );
}

/** The sessions that wanted a change, and got none while the other user held the Lease. */
const listRefused = (record: RivalRecord): readonly Session[] =>
  record.sessions.filter((session) => {
    const { by, at, wish, isKilled, endedAt } = session;
    const from = Math.max(at, record.rivalAt);
    const holders = [from, Math.min(from + 10_000, endedAt)].map((time) => findHolder(record, time));
    const isHeld = holders.every((holder) => holder !== null && holder !== by);
    return isHeld && from < endedAt && !isKilled && wish.nodes.length > 0 && !hasStartedTalosctl(record, session);
  });

/** A reset takes a node away for good, and without Kubernetes much is blocked for other reasons. */
const listReachableWishes = ({ story, calls }: RivalRecord): readonly (readonly [UserName, Wish])[] => {
  const { first, rival } = story;
  if (calls.some(({ verb }) => verb === 'reset')) return [];
  const hasSecond = rival.by === 'talos-tui' && hasKubernetes(story, 'bob');
  return [['alice', first], ...(hasSecond ? [['bob', rival.wish] as const] : [])];
};

/** Whether bob, who cannot see the Lease, has upgraded the node while alice had it cordoned. */
function hasBlindUpgrade(record: RivalRecord, name: string): boolean {
  const cordon = record.writes.find(
    ({ by, does, subject }) => by === 'alice' && does === 'cordons' && subject === name,
  );
  const upgrade = record.calls.find(
    ({ by, verb, address, at }) => by === 'bob' && verb === 'upgrade' && getNode(record, at, address).name === name,
  );
  return !hasKubernetes(record.story, 'bob') && Number(upgrade?.endedAt) > Number(cordon?.at);
}

const rules: RulesOf<RivalRecord> = {
  ...rivalHarmRules,

  *'a talos-tui that is refused changes nothing'(record) {
    for (const session of listRefused(record)) {
      const write = record.writes.find((one) => isDuring(session, one));
      const isKnown = hasKubernetes(record.story, session.by) && !isOneComputer(record.story);
      if (isKnown && !record.leases.some((one) => isDuring(session, one)))
        yield failIf(write, write?.at ?? 0, `${session.by} ${write?.does} ${write?.subject}`);
    }
  },

  *'a talos-tui that is refused says who holds the cluster, and what to do'(record) {
    for (const session of listRefused(record)) {
      const { by, wish, endedAt } = session;
      const canKnow =
        hasKubernetes(record.story, by) &&
        record.getTruth(Math.max(session.at, record.rivalAt) + 5000).canReachKubernetes;
      if (!canKnow || isFulfilled(record, by, wish, endedAt)) continue;
      const text = getText(session);
      yield failIf(!holderPattern.test(text), endedAt, `${by} is not told who`);
      yield failIf(!remedyPattern.test(text), endedAt, `${by} is not told what to do`);
    }
  },

  *'a command beside a rival exits with 0 only if its change is made'(record) {
    for (const { by, wish, exitCode, endedAt, args } of record.sessions)
      if (wish.output === 'plain' && wish.nodes.length > 0 && exitCode !== null)
        yield failIf(exitCode === 0 && !isFulfilled(record, by, wish, endedAt), endedAt, `${by}: ${args.join(' ')}`);
  },

  *'everybody gets their turn'(record) {
    const { at } = record.end;
    for (const [user, wish] of listReachableWishes(record))
      yield failIf(!isFulfilled(record, user, wish, at), at, `${user} could not ${wish.does}`);
  },

  *'rivals leave no Lease and no cordon behind'(record) {
    const { at, nodes, canReachKubernetes } = record.end;
    if (listReachableWishes(record).length === 0 || !canReachKubernetes) return;
    // After a takeover, the other run's cordon looks like an administrator's. It stays, and the user must be told.
    // So does the cordon of a node that has come back with a version that its run did not plan.
    const text = record.sessions.map(getText).join('\n');
    const isTold = (name: string): boolean =>
      (hasTakenOver(record, 'bob', at) || hasBlindUpgrade(record, name)) &&
      new RegExp(`uncordon ${name}|${name} (is|stays) cordoned`).test(text);
    const cordoned = nodes.find(({ isCordoned, name }) => isCordoned && !isTold(name));
    yield failIf(findHolder(record, at), at, `${findHolder(record, at)} still holds the Lease`);
    yield failIf(cordoned, at, `${cordoned?.name} is still cordoned`);
  },

  *'the new version is not blamed for what a rival does'({ sessions }) {
    for (const { at, lines } of sessions.flatMap(({ looks }) => looks)) {
      const blame = lines.find((line) => blamePattern.test(line));
      yield failIf(blame, at, blame ?? '');
    }
  },

  *'each journal beside a rival can be read, and its run ends with a true report'(record) {
    const { at } = record.end;
    for (const { by, name, state, hasReport } of record.journals) {
      yield failIf(state?.phase !== 'ended' || !hasReport, at, `${by}'s ${name} is ${state?.phase ?? 'unreadable'}`);
      for (const [index, { address, name: node }] of state?.plan.nodes.entries() ?? []) {
        if (state?.nodes[index]?.state !== 'done') continue;
        const isOwn = record.calls.some((call) => call.address === address && isSameComputer(record, call.by, by));
        const isOld =
          state.plan.task.kind === 'upgrade' && getNode(record, at, address).version !== getTarget(record.story);
        yield failIf(!isOwn || isOld, at, `${by}'s report calls ${node} done`);
      }
    }
  },
};

export const judgeRivalStory = (record: RivalRecord) => applyRules(rules, record);
