import { basename } from 'node:path';
import type { SimulatedApplication } from '../../../source/simulator/applications/types.ts';
import { createTuppr, findOtherUpgrade, hasEnded } from '../../../source/simulator/other-upgrader/state.ts';
import { readRun } from '../../../source/state/run/find-run.ts';
import { listJournalFiles } from '../../../source/state/run/journal.ts';
import { hasRunReport } from '../../../source/state/run/report-files.ts';
import { pass } from '../../helpers/computer.ts';
import { openRunPractice, type RunPractice } from '../../helpers/run-practice.ts';
import { suspendComputer } from '../../helpers/simulation/computer.ts';
import { buildMachines, openTruth } from '../cluster.ts';
import { listNodeNames, storyApplications, versionsByStep } from '../story-cluster.ts';
import { StoryClock } from '../times.ts';
import { type Desk, openDesk, type Witness } from './desk.ts';
import { LeaseStore } from './lease-store.ts';
import { hasKubernetes, isOneComputer, isSameComputer, type JournalResult, type RivalRecord } from './record.ts';
import { getTarget, type RivalStory, type SecondUser, type Wish } from './story.ts';
import { type Direction, Visit } from './user.ts';

const tickMs = 250;
const maxStoryMs = 40 * 60_000;
/** A user starts talos-tui this often for one wish, not counting a start that was killed. */
const maxVisits = 3;
/** Another upgrader that has stayed at a step for this long is stuck, as after a reset. */
const stuckMs = 150_000;
/** The first user leaves the first question open for this long at most, until the second has reached theirs. */
const maxPreparationMs = 30_000;

function listJournals({ user, stateFolder }: Desk): readonly JournalResult[] {
  return listJournalFiles(stateFolder).map((file) => {
    const result = readRun(file);
    const state = 'run' in result ? (result.run?.state ?? null) : null;
    return { by: user, name: basename(file), state, hasReport: hasRunReport(file) };
  });
}

/** One story in progress, in a simulation that the caller has started. */
class RivalPlay {
  readonly #story: RivalStory;
  readonly #lab: RunPractice;
  readonly #witness: Witness;
  readonly #alice: Desk;
  readonly #truth: ReturnType<typeof openTruth>;
  readonly #clock = new StoryClock();
  readonly #visits: Visit[] = [];
  /** The users who have what they wanted, or have given up. */
  readonly #finished = new Set<string>();
  readonly #endAt = Date.now() + maxStoryMs;
  #askedAt = Number.POSITIVE_INFINITY;
  #rivalAt = Number.POSITIVE_INFINITY;
  #backAt = 0;
  #confirmations = 0;
  #isBobAsked = false;
  #hasPaused = false;

  constructor(story: RivalStory, lab: RunPractice, witness: Witness, alice: Desk) {
    this.#story = story;
    this.#lab = lab;
    this.#witness = witness;
    this.#alice = alice;
    this.#truth = openTruth(lab);
  }

  async #waitUntil(isSo: () => boolean, intervalMs = 1000): Promise<void> {
    while (!isSo() && Date.now() < this.#endAt) await pass(intervalMs);
  }

  #isAliceAway(): boolean {
    return Date.now() < this.#backAt;
  }

  #isPresent(user: string): boolean {
    return this.#visits.some(({ session }) => session.by === user && session.endedAt > Date.now());
  }

  #isUpgraderAtWork(): boolean {
    if (this.#story.rival.by === 'talos-tui' || Date.now() < this.#rivalAt) return false;
    const last = findOtherUpgrade({ actions: this.#truth.readActions(), now: Date.now() });
    return !last || (!hasEnded(last.otherUpgrade) && Date.now() - last.at < stuckMs);
  }

  #hasOpenRun({ journal }: Desk): boolean {
    return (journal.read()?.phase ?? 'ended') !== 'ended';
  }

  #isFulfilled(desk: Desk, { does, nodes }: Wish): boolean {
    const wanted = this.#truth.at(Date.now()).nodes.filter(({ name }) => nodes.includes(name));
    if (does === 'upgrade') return wanted.every(({ version }) => version === getTarget(this.#story));
    return this.#witness.calls.some(
      ({ by, verb, address }) =>
        isSameComputer({ story: this.#story }, by, desk.user) &&
        does.startsWith(verb) &&
        address === wanted[0]?.address,
    );
  }

  #listArguments({ does, nodes, output }: Wish): readonly string[] {
    if (does === 'reboot') return ['reboot', ...nodes];
    if (does !== 'upgrade') return [];
    const leftOut = listNodeNames(this.#story).flatMap((name) => (nodes.includes(name) ? [] : ['--leave-out', name]));
    return ['upgrade', '--to', getTarget(this.#story), ...leftOut, ...(output === 'plain' ? ['--plain'] : [])];
  }

  /** A user who comes again first finishes the computer's open run, as the manual says. */
  async #pursue(desk: Desk, wish: Wish, direction: Direction, canReturn: () => boolean): Promise<void> {
    for (let visits = 0, isFirst = true; visits < maxVisits && Date.now() < this.#endAt; isFirst = false) {
      const isResuming = !isFirst && this.#hasOpenRun(desk);
      if (!isFirst && !isResuming && this.#isFulfilled(desk, wish)) break;
      const visit = isResuming
        ? new Visit(desk, { does: 'upgrade', nodes: [], output: 'plain' }, ['upgrade', '--plain'], direction)
        : new Visit(desk, wish, this.#listArguments(wish), direction);
      this.#visits.push(visit);
      await visit.attend();
      if (!visit.session.isKilled && !isResuming) visits++;
      if (!this.#hasOpenRun(desk) && this.#isFulfilled(desk, wish)) break;
      await pass(10_000);
      await this.#waitUntil(canReturn);
    }
    this.#finished.add(desk.user);
  }

  #mustAliceWait(isAtQuestion: boolean): boolean {
    const { rival, time, hesitatesS } = this.#story;
    const now = Date.now();
    if (isAtQuestion && now < this.#askedAt) this.#askedAt = now;
    if (now >= this.#rivalAt) return now < this.#rivalAt + hesitatesS * 1000;
    const isPreparing = rival.by === 'talos-tui' && rival.isPrepared && this.#isBobPreparing();
    const isDueHere = time[1] === 'stop' ? this.#hasPaused : ['start', 'question'].includes(time[1]);
    return isPreparing || (isDueHere && this.#confirmations === time[0]);
  }

  #isBobPreparing(): boolean {
    return !this.#isBobAsked && Date.now() < this.#askedAt + maxPreparationMs;
  }

  #playAlice(): Promise<void> {
    const direction: Direction = {
      takesOver: false,
      mustWait: (isAtQuestion) => this.#mustAliceWait(isAtQuestion),
      shouldPause: () => {
        const isDue = this.#story.time[1] === 'stop' && this.#confirmations === 1 && !this.#hasPaused;
        this.#hasPaused ||= isDue;
        return isDue;
      },
      isAsleep: () => this.#story.absence?.kind === 'sleeps' && this.#isAliceAway(),
      onConfirmed: () => {
        this.#confirmations++;
        this.#clock.mark();
      },
      isOtherAtWork: () => this.#isUpgraderAtWork() || this.#isChanging('bob'),
    };
    const canReturn = (): boolean =>
      !this.#isAliceAway() && (this.#hasOpenRun(this.#alice) || !(this.#isPresent('bob') || this.#isUpgraderAtWork()));
    return this.#pursue(this.#alice, this.#story.first, direction, canReturn);
  }

  #isChanging(user: string): boolean {
    return this.#witness.calls.some(({ by, endedAt }) => by === user && endedAt > Date.now());
  }

  async #playBob(desk: Desk, { wish, isPrepared, takesOver }: SecondUser): Promise<void> {
    await this.#waitUntil(
      () => Date.now() >= Math.min(isPrepared ? this.#askedAt : this.#rivalAt, this.#rivalAt),
      tickMs,
    );
    const direction: Direction = {
      takesOver,
      mustWait: (isAtQuestion) => {
        this.#isBobAsked ||= isAtQuestion;
        return Date.now() < this.#rivalAt;
      },
      shouldPause: () => false,
      isAsleep: () => false,
      onConfirmed: () => {},
      isOtherAtWork: () => this.#isChanging('alice'),
    };
    await this.#pursue(desk, wish, direction, () => this.#finished.has('alice'));
  }

  async #startRival(): Promise<void> {
    const { rival, time, absence } = this.#story;
    const { journal, sandbox } = this.#alice;
    const isPrepared = (): boolean => rival.by !== 'talos-tui' || !rival.isPrepared || !this.#isBobPreparing();
    await this.#waitUntil(() => this.#finished.has('alice') || (Date.now() >= this.#askedAt && isPrepared()), tickMs);
    await this.#waitUntil(() => {
      this.#clock.note(journal.read(), this.#truth.readActions(), journal.events);
      return this.#finished.has('alice') || time[0] === 0 || this.#clock.getAgeS(time) >= 0;
    }, tickMs);
    this.#rivalAt = Date.now();
    if (rival.by !== 'talos-tui') this.#lab.fault(`${rival.by}-upgrades`);
    if (!absence) return;
    this.#backAt = Date.now() + absence.seconds * 1000;
    if (absence.kind === 'sleeps') suspendComputer(absence.seconds * 1000, absence.on, sandbox);
    else this.#visits.findLast(({ session }) => session.by === 'alice')?.kill();
  }

  async play(bob: Desk | null): Promise<RivalRecord> {
    const story = this.#story;
    this.#clock.mark();
    const second = bob && story.rival.by === 'talos-tui' ? this.#playBob(bob, story.rival) : null;
    await Promise.all([this.#playAlice(), second, this.#startRival()]);
    await this.#waitUntil(() => !this.#isUpgraderAtWork());
    const { calls, writes, lease } = this.#witness;
    const desks = bob && !isOneComputer(story) ? [this.#alice, bob] : [this.#alice];
    return {
      ...{ story, calls, writes, leases: lease.history, rivalAt: this.#rivalAt },
      sessions: this.#visits.map(({ session }) => session),
      actions: this.#truth.readActions(),
      journals: desks.flatMap(listJournals),
      end: this.#truth.at(Date.now()),
      getTruth: this.#truth.at,
    };
  }
}

function openCluster(story: RivalStory): Promise<RunPractice> {
  const names = listNodeNames(story);
  const applications: SimulatedApplication[] = storyApplications.flatMap((one) =>
    one.id.endsWith('/coredns') ? { ...one, homes: names.slice(-2) } : [],
  );
  if (story.rival.by === 'tuppr') applications.push(createTuppr(names));
  return openRunPractice({
    scenario: { ...buildMachines(story, versionsByStep[story.step].old), applications },
    talosctl: story.talosctl,
    pace: story.isSlow ? 1.5 : 0.5,
  });
}

export async function playRivalStory(story: RivalStory): Promise<RivalRecord> {
  const lab = await openCluster(story);
  const witness: Witness = { lease: new LeaseStore(), calls: [], writes: [] };
  const alice = await openDesk(lab, witness, { user: 'alice', hasKubernetes: true });
  const stateHome = isOneComputer(story) ? alice.stateHome : undefined;
  const bob =
    story.rival.by === 'talos-tui'
      ? await openDesk(lab, witness, { user: 'bob', hasKubernetes: hasKubernetes(story, 'bob'), stateHome })
      : null;
  try {
    return await new RivalPlay(story, lab, witness, alice).play(bob);
  } finally {
    alice.close();
    bob?.close();
  }
}
