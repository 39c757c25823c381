import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pass } from '../../helpers/computer.ts';
import { suspendComputer } from '../../helpers/simulation/computer.ts';
import { openRecoveryCluster, type RecoveryCluster } from './cluster.ts';
import { type Attempt, isGoalReached, type RecoveryRecord } from './record.ts';
import { openSession, type Question, type Session, unwrap } from './session.ts';
import { describeEvent, type QuestionKind, type RecoveryEvent, type RecoveryStory } from './story.ts';

const lookIntervalMs = 500;
/** The screen is painted twice a second. */
const paintMs = 1200;
/** After this long without a question, the user mends the faults. A silent node's Node may stay Ready for two minutes. */
const patienceMs = 140_000;
/** talos-tui gives a restored etcd five minutes to start. */
const maxSilenceMs = 8 * 60_000;
/** The simulation ends a single wait that takes hours. */
const maxPassMs = 3_600_000;
const maxAnswers = 20;
/** The user lets the cluster settle for this long before the last try. */
const settleMs = 45_000;

/** A talos-tui that the user attends to. */
interface Open {
  readonly session: Session;
  readonly attempt: Attempt;
  readonly lingers: boolean;
  /** When it last asked or was answered. Sleeps move this on. */
  activeAt: number;
  isAsking: boolean;
}

type UserEvent = Extract<RecoveryEvent, { does: 'is killed' | 'is interrupted' | 'is started twice' }>;

/** One story in progress, in a simulation that the caller has started. */
class RecoveryPlay {
  readonly attempts: Attempt[] = [];
  readonly notes: { at: number; text: string }[] = [];
  readonly wakeTimes: number[] = [];
  readonly #story: RecoveryStory;
  readonly #cluster: RecoveryCluster;
  readonly #due: UserEvent[] = [];
  readonly #counts = new Map<string, number>();
  #open: readonly Open[] = [];
  #isCalm = false;

  constructor(story: RecoveryStory, cluster: RecoveryCluster) {
    this.#story = story;
    this.#cluster = cluster;
  }

  #note(text: string): void {
    this.notes.push({ at: Date.now(), text });
  }

  #later(ms: number, work: () => void): void {
    setTimeout(() => this.#isCalm || work(), ms);
  }

  #sleep({ seconds, on }: Extract<RecoveryEvent, { does: 'sleeps' }>): void {
    if (Date.now() < (this.wakeTimes.at(-1) ?? 0)) return;
    this.wakeTimes.push(Date.now() + seconds * 1000);
    for (const open of this.#open) open.activeAt += seconds * 1000;
    suspendComputer(seconds * 1000, on);
  }

  /** Damage that came back after a restore would call for a second one. */
  #damageAgain(): void {
    if (this.#cluster.readActions().some((action) => 'bootstrapped' in action)) return;
    this.#note('the damage is back');
    this.#cluster.damage();
  }

  #happen(event: RecoveryEvent): void {
    this.#note(describeEvent(event));
    if (event.does === 'sleeps') this.#sleep(event);
    else if (event.does === 'goes wrong') {
      const end = this.#cluster.startMishap(event.mishap, event.node);
      if (event.seconds) this.#later(event.seconds * 1000, end);
    } else if (event.does === 'heals') {
      this.#cluster.heal(event.onlyNode);
      if (event.seconds) this.#later(event.seconds * 1000, () => this.#damageAgain());
    } else this.#due.push(event);
  }

  #reach(stage: 'question' | 'step', kind: QuestionKind): void {
    const index = this.#counts.get(`${stage} ${kind}`) ?? 0;
    this.#counts.set(`${stage} ${kind}`, index + 1);
    for (const event of this.#story.events) {
      const { time } = event;
      if (time?.stage === stage && time.of === kind && time.index === index)
        this.#later(time.afterMs, () => this.#happen(event));
    }
  }

  async #awaitWaking(): Promise<void> {
    for (let leftMs = 1; leftMs > 0;) {
      leftMs = (this.wakeTimes.at(-1) ?? 0) + paintMs - Date.now();
      if (leftMs > 0) await pass(Math.min(leftMs, maxPassMs));
    }
  }

  #calm(): void {
    if (this.#isCalm) return;
    this.#isCalm = true;
    this.#due.length = 0;
    this.#note('the faults are over');
    this.#cluster.endAllMishaps();
  }

  async #start(lingers = false): Promise<void> {
    await this.#awaitWaking();
    const session = openSession(this.#cluster.lab, this.#story);
    const attempt: Attempt = { startedAt: Date.now(), isCalm: this.#isCalm, sights: [], answers: [] };
    this.attempts.push(attempt);
    this.#open = [...this.#open, { session, attempt, lingers, activeAt: Date.now(), isAsking: false }];
    await session.begin(() => this.#awaitWaking());
    await this.#awaitWaking();
  }

  #look({ session, attempt }: Open) {
    const sight = session.look();
    if (sight.news.length > 0) attempt.sights.push({ at: Date.now(), lines: sight.news });
    const advicePattern = /Wipe it in another terminal.*? (?:-n|fix wipe-\w+) (\S+)/g;
    for (const [, target = ''] of unwrap(sight.news).matchAll(advicePattern)) {
      this.#note(`the user wipes ${target}, as advised`);
      this.#cluster.wipeByHand(target);
    }
    return sight;
  }

  async #close(open: Open, how: NonNullable<Attempt['end']>['how']): Promise<void> {
    const { terminal } = open.session;
    if (how === 'is interrupted' || how === 'leaves') {
      await open.session.interrupt();
      for (let looks = 0; looks < 40 && !terminal.hasEnded(); looks++) await pass(lookIntervalMs);
      await this.#awaitWaking();
    }
    this.#look(open);
    const exit = terminal.hasEnded() ? await terminal.waitForExit() : null;
    const exitCode = exit && (exit.signal === 0 ? exit.exitCode : 128 + exit.signal);
    open.attempt.end = { at: Date.now(), how, exitCode };
    this.#open = this.#open.filter((one) => one !== open);
    await terminal.close();
  }

  /** Every other answer of a mistyping user is the name of another node, or a word that is almost right. */
  #chooseWord({ word, kind }: Question, { answers }: Attempt): string {
    if (!this.#story.mistypes || answers.length % 2 === 1 || kind === 'add a machine') return word;
    const wrong = [word === 'intel' ? 'm1mac' : 'intel', 'yes', `${word}x`];
    return wrong[(answers.length / 2) % wrong.length] ?? '';
  }

  async #answer(open: Open, question: Question): Promise<void> {
    if (question.kind === 'give up' && question.text.includes('It was told to restore etcd'))
      return this.#close(open, 'leaves');
    const typed = this.#chooseWord(question, open.attempt);
    await open.session.type(typed);
    await this.#awaitWaking();
    open.session.terminal.write('\r');
    open.attempt.answers.push({ at: Date.now(), question, typed });
    open.activeAt = Date.now();
    open.isAsking = false;
    if (typed === question.word) this.#reach('step', question.kind);
    if (this.#story.place === 'screen') await this.#wait(paintMs);
  }

  /** It ends early if the user has something to do. */
  async #wait(ms: number): Promise<void> {
    for (let leftMs = ms; leftMs > 0 && this.#due.length === 0; leftMs -= 100) await pass(100);
  }

  async #attend(open: Open): Promise<void> {
    await this.#awaitWaking();
    const { question, isOver } = this.#look(open);
    if (isOver) return this.#close(open, 'ends');
    if (open.attempt.answers.length > maxAnswers) return this.#close(open, 'hangs');
    if (question && !open.isAsking) {
      open.activeAt = Date.now();
      this.#reach('question', question.kind);
    }
    open.isAsking = question !== null;
    const waitedMs = Date.now() - open.activeAt;
    if (question) {
      const isForgotten = open.lingers && this.#open[0] !== open;
      if (waitedMs >= this.#story.readsS * 1000 && !isForgotten) await this.#answer(open, question);
    } else if (waitedMs > patienceMs && !this.#isCalm) {
      this.#calm();
      open.activeAt = Date.now();
    } else if (waitedMs > maxSilenceMs) await this.#close(open, 'hangs');
  }

  async #actOnWhim(event: UserEvent): Promise<void> {
    const [first] = this.#open;
    if (!first) return;
    if (event.does === 'is started twice') return this.#open.length === 1 ? this.#start(event.lingers) : undefined;
    await this.#awaitWaking();
    await this.#close(first, event.does);
    await pass(event.awayS * 1000);
    // On the screen, the user sees whether anything is left to do.
    if (this.#story.place === 'shell' || this.#story.recovery === 'restore' || !this.#isDone()) await this.#start();
  }

  #isDone(): boolean {
    return isGoalReached(this.#story, this.#cluster.getWorld());
  }

  async #try(): Promise<void> {
    await this.#start();
    while (this.#open.length > 0) {
      const event = this.#due.shift();
      if (event) await this.#actOnWhim(event);
      for (const open of this.#open) await this.#attend(open);
      await this.#wait(lookIntervalMs);
    }
  }

  async run(): Promise<void> {
    for (const event of this.#story.events) if (event.time === null) this.#happen(event);
    await this.#try();
    this.#calm();
    await this.#awaitWaking();
    const { end } = this.attempts.at(-1) ?? {};
    if (this.#isDone() && end?.how === 'ends' && !end.exitCode) return;
    await pass(settleMs);
    if (this.#story.recovery === 'restore' || !this.#isDone()) await this.#try();
  }
}

function readAudited(stateFolder: string): RecoveryRecord['audited'] {
  const file = join(stateFolder, 'audit.jsonl');
  return (existsSync(file) ? readFileSync(file, 'utf8').trim().split('\n') : [])
    .map((line): { at: string; what: string[]; outcome: string } => JSON.parse(line))
    .filter(({ outcome }) => outcome === 'begun')
    .map(({ at, what }) => ({ at: Date.parse(at), command: what.join(' ') }));
}

export async function playRecoveryStory(story: RecoveryStory): Promise<RecoveryRecord> {
  const cluster = await openRecoveryCluster(story);
  const backupRevision = cluster.saveBackup();
  await pass(10_000);
  cluster.write();
  cluster.damage();
  if (story.recovery === 'disarm') cluster.defragmentByHand(story.node);
  await pass(60_000);
  const startedAt = Date.now();
  const play = new RecoveryPlay(story, cluster);
  await play.run();
  const { attempts, notes, wakeTimes } = play;
  return {
    ...{ story, startedAt, attempts, notes, wakeTimes, backupRevision, getWorld: cluster.getWorld },
    ...{ actions: cluster.readActions(), saved: cluster.readSaved(), audited: readAudited(cluster.lab.stateFolder) },
  };
}
