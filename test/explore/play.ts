import { existsSync, mkdirSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { pass } from '../helpers/computer.ts';
import type { RunPractice } from '../helpers/run-practice.ts';
import { installProgram } from '../helpers/simulation/computer.ts';
import { type ApiWrites, watchApiWrites } from './api-writes.ts';
import { openCluster, openTruth } from './cluster.ts';
import { type Command, type Console, openConsole, type Page } from './consoles.ts';
import { FaultSchedule } from './fault-schedule.ts';
import { getFaultKind } from './faults.ts';
import { followJournal } from './journal-reader.ts';
import { paintMs } from './page/follow.ts';
import { isStuck } from './progress.ts';
import { type Act, isClosed, isStopped, type Moment, type StoryRecord } from './record.ts';
import { storyRules } from './rules.ts';
import { SleepSchedule } from './sleep.ts';
import type { Story } from './story.ts';
import { StoryClock } from './times.ts';
import { User } from './user.ts';
import { applyRules, type Violation } from './verdicts.ts';

/** The user looks more often while the page changes. */
const lookIntervalsMs = { afterKey: 700, busy: 2500, calm: 8000 };
const getLookIntervalMs = (calmLooks: number): number => lookIntervalsMs[calmLooks > 5 ? 'calm' : 'busy'];
const maxStoryMs = 45 * 60_000;
/** How often the story checks whether the time of a fault or a whim has come. */
const tickMs = 500;
/** Whoever has given up tries this often to end the run. */
const maxAborts = 3;
/** A plan that is not ready by then is blocked. */
const maxPlanMs = 60_000;
/** The faults change early in a sleep, and the rules look back at its end. Between these edges, few moments are noted. */
const sleepEdgeMs = 300_000;
/** A quit or an abort stays ten minutes for an uncordon, and then cleans up. */
const maxExitMs = 11 * 60_000;
const maxHurriedExitMs = 10_000;
const emptyPage: Page = { lines: [], news: [], question: null, offers: [], recommended: null };

/** One story in progress, in a simulation that the caller has started. */
class Play {
  readonly moments: Moment[] = [];
  readonly #story: Story;
  readonly #lab: RunPractice;
  readonly #openConsole: typeof openConsole;
  readonly #truth: ReturnType<typeof openTruth>;
  readonly #journal: ReturnType<typeof followJournal>;
  readonly #faults: FaultSchedule;
  readonly #user: User;
  readonly #clock = new StoryClock();
  readonly #gatePassedAt: number[] = [];
  readonly #sleep: SleepSchedule;
  #endAt = Date.now() + maxStoryMs;
  #console!: Console;
  #hasFaults = false;
  #position = '';

  constructor(story: Story, lab: RunPractice, open: typeof openConsole) {
    this.#story = story;
    this.#lab = lab;
    this.#openConsole = open;
    this.#truth = openTruth(lab);
    this.#journal = followJournal(lab);
    this.#faults = new FaultSchedule(lab, story, this.#clock);
    this.#user = new User(story, this.#faults, this.#clock);
    this.#sleep = new SleepSchedule(story, this.#clock, () => this.#advance());
    installProgram(lab.sandbox, 'gate', () => {
      if (this.#faults.active.some(({ kind }) => kind === 'fails its gate command')) return 1;
      this.#gatePassedAt.push(Date.now());
      return 0;
    });
  }

  /** The page follows the journal with a short delay, so it is read again if the run has just stopped. */
  async #readPage(): Promise<Page> {
    const getPosition = (): string => {
      const { phase, ticket, diagnosis } = this.#journal.read() ?? {};
      return JSON.stringify([phase, ticket, diagnosis]);
    };
    const position = getPosition();
    const page = await this.#console.read();
    const isNew = getPosition() !== position || position !== this.#position;
    this.#position = getPosition();
    if (!isNew || !isStopped(this.#journal.read())) return page;
    const later = await this.#readPage();
    return { ...later, news: [...page.news, ...later.news] };
  }

  async #awaitWaking(): Promise<void> {
    for (const from = Date.now(); this.#sleep.leftMs > 0;) {
      const { leftMs } = this.#sleep;
      const isDeep = Date.now() - from > sleepEdgeMs && leftMs > sleepEdgeMs;
      const ms = isDeep ? Math.min(sleepEdgeMs, leftMs - sleepEdgeMs) : Math.min(lookIntervalsMs.calm, leftMs);
      this.#note(emptyPage).act = { kind: 'sleeps' };
      this.#user.restartWait();
      this.#endAt += ms;
      await pass(ms);
    }
  }

  async #look(): Promise<Moment> {
    await this.#awaitWaking();
    const page = await this.#readPage();
    if (this.#sleep.leftMs === 0) return this.#note(page);
    this.#note(page);
    return this.#look();
  }

  #note(page: Page): Moment {
    const truth = this.#truth.at(Date.now());
    const calls = this.#lab.talosctl.calls().length;
    const talosctlPids = this.#lab.mutating();
    const run = this.#journal.read();
    const isRunning = this.#console.terminal.isRunning();
    const moment = { at: Date.now(), page, truth, calls, talosctlPids, isRunning, faults: this.#faults.active, run };
    this.moments.push(moment);
    this.#advance();
    this.#faults.spareOldVersion(truth);
    return moment;
  }

  #advance(): void {
    this.#clock.note(this.#journal.read(), this.#truth.readActions(), this.#journal.events);
    this.#faults.advance();
  }

  /** It ends early when the time of a fault or a whim comes. */
  async #wait(ms: number): Promise<void> {
    const { faults, whims } = this.#story;
    const near = [...faults, ...whims].filter(({ time }) => this.#clock.isNear(time));
    if (near.length === 0) return pass(ms);
    for (let left = ms; left > 0 && near.every(({ time }) => this.#clock.isNear(time)); left -= tickMs) {
      await pass(Math.min(left, tickMs));
      this.#advance();
    }
  }

  /** Returns whether a new run has begun. */
  async #plan(): Promise<boolean> {
    const runs = this.#lab.journals().length;
    for (const end = Date.now() + maxPlanMs; Date.now() < end && !this.#console.terminal.hasEnded(); await pass(1000)) {
      if (this.#lab.journals().length > runs) return true;
      const moment = await this.#look();
      // `reboot NODE` asks before its run begins.
      if (moment.page.question) await this.#act(moment, { kind: 'confirms', word: moment.page.question.word });
      else if (this.#lab.journals().length === runs && (await this.#console.goToRun(moment.page)))
        moment.act = { kind: 'plans' };
    }
    return this.#lab.journals().length > runs;
  }

  /** The time that the computer sleeps does not count. */
  async #stayAway(ms: number, intervalMs: number, isOver = () => false): Promise<void> {
    for (let leftMs = ms; leftMs > 0 && !isOver(); leftMs -= intervalMs) {
      await pass(intervalMs);
      await this.#awaitWaking();
      this.#note(emptyPage).act = { kind: 'stays away' };
      this.#user.restartWait();
      this.#endAt += intervalMs;
    }
  }

  async #resume(): Promise<void> {
    if (this.#console.terminal.hasEnded()) await this.#console.terminal.close();
    await this.#stayAway((this.#story.awayS ?? 0) * 1000, lookIntervalsMs.calm);
    await pass(5000 + (this.moments.length % 4) * 10_000);
    await this.#awaitWaking();
    this.#note(emptyPage).act = { kind: 'stays away' };
    this.#user.restartWait();
    this.#console = this.#openConsole(this.#lab, this.#story, 'resume');
    await pass(3000);
    if (this.#truth.at(Date.now()).canReachTalos) return;
    // No run resumes before a node has reported the cluster's ID.
    await pass(40_000);
    const moment = await this.#look();
    moment.act = { kind: 'repairs' };
    for (const fault of moment.faults) if (!getFaultKind(fault).isOfVersion) this.#faults.repair(fault);
  }

  async #act(moment: Moment, act: Act): Promise<void> {
    moment.act = act;
    if (act.kind === 'confirms') {
      const isStep = !moment.page.question?.isOfChoice || act.word.startsWith('all ');
      await this.#console.type(act.word);
      if (moment.run?.phase === 'confirming' && isStep && this.#hasFaults) this.#clock.mark();
      this.#advance();
    } else if (act.kind === 'mistypes') for (const word of act.words) await this.#console.mistype(word);
    else if ('word' in act) await this.#console.choose(act.word);
    else if (act.kind === 'quits') {
      await this.#quit(this.#story.patienceS);
      await this.#resume();
    } else if (act.kind === 'is killed') {
      await this.#console.terminal.close();
      await this.#resume();
    }
  }

  /** The faults go on while talos-tui stays for an uncordon. After a hangup, it may still be there when this returns. */
  async #quit(patienceS = Number.POSITIVE_INFINITY): Promise<void> {
    const { terminal } = this.#console;
    if (this.#story.hangsUp) terminal.hangUp();
    else await this.#console.quit();
    await pass(lookIntervalsMs.afterKey);
    await this.#stayAway(Math.min(patienceS * 1000, maxExitMs), lookIntervalsMs.busy, () => terminal.hasEnded());
    if (!terminal.hasEnded() && patienceS * 1000 < maxExitMs) {
      this.#note(emptyPage).act = { kind: 'leaves at once' };
      if (this.#story.hangsUp) return;
      terminal.write('\x03');
      await this.#stayAway(maxHurriedExitMs, tickMs, () => terminal.hasEnded());
    }
    await terminal.waitForExit({ timeoutMs: tickMs });
    await this.#awaitWaking();
    // A closed terminal shows nothing of the pages that talos-tui has built since.
    if (this.#story.hangsUp) this.#note(emptyPage);
    else await this.#look();
  }

  #readReport(): string | null {
    const file = this.#journal.getPath().replace(/jsonl$/, 'md');
    return file.endsWith('.md') && existsSync(file) ? readFileSync(file, 'utf8') : null;
  }

  async #react(moment: Moment): Promise<Act | undefined> {
    const act = this.#user.decide(moment);
    if (act) await this.#act(moment, act);
    else if (this.#console.terminal.hasEnded()) await this.#resume();
    return act;
  }

  /** The report of an aborted run follows its uncordon. Returns false if the user has left before that. */
  async #awaitReport(): Promise<boolean> {
    const { patienceS = Number.POSITIVE_INFINITY } = this.#story;
    for (let waitedMs = 0; this.#readReport() === null; waitedMs += lookIntervalsMs.busy) {
      if (waitedMs > maxExitMs) throw new Error('The run has ended, but has no report.');
      await pass(lookIntervalsMs.busy);
      const moment = await this.#look();
      // The next talos-tui writes the report, once a node responds.
      if (this.moments.some(isClosed) && !moment.truth.canReachTalos) return false;
      const isCordoned = moment.truth.nodes.some((node) => node.isCordoned);
      if (isCordoned && waitedMs >= patienceS * 1000 && this.#readReport() === null) {
        moment.act = { kind: 'quits' };
        await this.#quit(1);
        return false;
      }
    }
    return true;
  }

  /** Returns whether the run has ended. */
  async #attend(): Promise<boolean> {
    for (let calmLooks = 0; Date.now() < this.#endAt;) {
      const before = this.moments.at(-1);
      const moment = await this.#look();
      if (moment.run?.phase === 'ended') return this.#awaitReport();
      if (isStuck({ moments: this.moments }, moment.at)) return false;
      const act = await this.#react(moment);
      if (this.moments.filter((one) => one.act?.kind === 'ends the run').length > maxAborts) return false;
      calmLooks = act || moment.run !== before?.run ? 0 : calmLooks + 1;
      await this.#wait(act ? lookIntervalsMs.afterKey : getLookIntervalMs(calmLooks));
    }
    return false;
  }

  /** @param hasFaults - false for a run that only prepares the story */
  async run(command: Command, hasFaults: boolean): Promise<void> {
    await this.#console?.terminal.close();
    this.#console = this.#openConsole(this.#lab, this.#story, command);
    for (let isFirst = true; await this.#plan(); isFirst = false) {
      this.#hasFaults = hasFaults;
      if (hasFaults && isFirst) this.#clock.mark();
      this.#advance();
      if (!(await this.#attend())) return;
      if (this.#journal.read()?.undo?.nodes?.status !== 'downgrade chosen') break;
    }
    await pass(2000);
    await this.#look();
    if (this.#story.output === 'plain') return;
    await pass(paintMs);
    await this.#look();
  }

  #readFiles(): StoryRecord['files'] {
    const folder = this.#lab.stateFolder;
    // A blocked plan stores nothing.
    mkdirSync(folder, { recursive: true });
    const names = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((one) =>
      /\.(jsonl?|md|log)$/.test(one),
    );
    const read = (some: readonly string[]): string =>
      some.map((one) => readFileSync(join(folder, one), 'utf8')).join('');
    return {
      audit: read(names.filter((one) => one === 'audit.jsonl')),
      all: read(names),
      shared: names.filter((one) => statSync(join(folder, one)).mode & 0o077),
    };
  }

  async toRecord(apiWrites: ApiWrites): Promise<StoryRecord> {
    const { terminal } = this.#console;
    return {
      ...{ story: this.#story, moments: this.moments, events: this.#journal.events, report: this.#readReport() },
      ...{ actions: this.#truth.readActions(), calls: this.#lab.talosctl.calls(), getTruth: this.#truth.at },
      ...{ gatePassedAt: this.#gatePassedAt, files: this.#readFiles(), scenario: this.#truth.scenario },
      apiWrites,
      exitCode: terminal.hasEnded() ? (await terminal.waitForExit()).exitCode : null,
    };
  }
}

/** @param open - starts talos-tui, and knows the way to the story's run */
export async function playInCluster(story: Story, lab: RunPractice, open: typeof openConsole): Promise<StoryRecord> {
  const play = new Play(story, lab, open);
  const api = watchApiWrites();
  try {
    if (story.task === 'upgrade and go back') await play.run('upgrade', false);
    await play.run(story.task === 'upgrade and go back' ? 'downgrade' : story.task, true);
  } finally {
    api.stop();
  }
  return play.toRecord(api.writes);
}

export const playStory = async (story: Story): Promise<StoryRecord> =>
  playInCluster(story, await openCluster(story), openConsole);

export const judgeStory = (record: StoryRecord) => applyRules(storyRules, record);

export const findViolations = (record: StoryRecord): readonly Violation[] => judgeStory(record).violations;

export { formatTranscript } from './transcript.ts';
