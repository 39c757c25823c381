import { existsSync } from 'node:fs';
import { getChoiceName, listOpenChoices, runChoices } from '../../../source/domain/run/choices/choices.ts';
import { isAwaitingLease } from '../../../source/domain/run/machine/lease.ts';
import type { RunState } from '../../../source/domain/run/types.ts';
import { computer, pass } from '../../helpers/computer.ts';
import type { RunPractice } from '../../helpers/run-practice.ts';
import { type Console, openConsole, type Page } from '../consoles.ts';
import { isStopped } from '../record.ts';
import type { Story } from '../story.ts';
import type { Desk } from './desk.ts';
import type { Session } from './record.ts';
import type { Wish } from './story.ts';

/** What the story asks of a user. */
export interface Direction {
  readonly takesOver: boolean;
  /** The user does not answer now. `isAtQuestion` says whether a step waits for its confirmation. */
  readonly mustWait: (isAtQuestion: boolean) => boolean;
  readonly shouldPause: () => boolean;
  readonly isAsleep: () => boolean;
  readonly onConfirmed: () => void;
  /** A user who sees somebody else at work waits for them at a stop. */
  readonly isOtherAtWork: () => boolean;
}

/** In seconds: how long a user looks at a page that leads nowhere, at a stop without advice, and at a held Lease. */
const patienceS = { plan: 40, stop: 70, lease: 15, session: 1500 };
const maxChoices = 6;
const lookIntervalsMs = { busy: 700, calm: 2000 };

/** The consoles of the other stories open their own command, so they are handed this terminal instead. */
const toConsole = (terminal: Console['terminal'], { output }: Wish): Console =>
  openConsole(
    { open: () => terminal } as unknown as RunPractice,
    { output, step: 'within 1.14', leftOut: [] } as unknown as Story,
    'resume',
  );

/** A user at one start of talos-tui, who confirms whatever is asked and follows the advice at a stop. */
export class Visit {
  readonly session: Session;
  readonly #desk: Desk;
  readonly #direction: Direction;
  readonly #console: Console;
  #actedAt = Date.now();
  #choices = 0;
  #hasRun = false;
  #hasAsked = false;
  #position = '';

  constructor(desk: Desk, wish: Wish, args: readonly string[], direction: Direction) {
    const at = Date.now();
    this.#desk = desk;
    this.#direction = direction;
    this.#console = toConsole(desk.open(args), wish);
    this.session = {
      ...{ by: desk.user, wish, args, at, looks: [], answers: [] },
      ...{ endedAt: Number.POSITIVE_INFINITY, exitCode: null, isKilled: false },
    };
  }

  get #waitedS(): number {
    return (Date.now() - this.#actedAt) / 1000;
  }

  kill(): void {
    this.session.isKilled = !this.#console.terminal.hasEnded();
    computer.kill(this.#console.terminal.pid, 'SIGKILL');
  }

  async #look(): Promise<Page> {
    const page = await this.#console.read();
    if (page.news.length > 0) this.session.looks.push({ at: Date.now(), lines: page.news });
    return page;
  }

  async #answer(how: 'type' | 'choose', word: string, { lines }: Page): Promise<void> {
    this.session.answers.push({ at: Date.now(), word, page: lines });
    this.#actedAt = Date.now();
    await this.#console[how](word);
  }

  #choose(choice: 'abort' | 'take over' | 'pause' | 'continue', page: Page): Promise<void> {
    const key = choice === 'pause' || choice === 'continue' ? 'p' : String(runChoices[choice].keys[0]);
    const name = choice === 'pause' ? choice : getChoiceName(choice);
    this.#choices++;
    return this.#answer('choose', this.session.wish.output === 'screen' ? key : name, page);
  }

  async #confirm(page: Page, { word, isOfChoice }: NonNullable<Page['question']>): Promise<void> {
    if (isOfChoice) return this.#answer('type', word, page);
    if (this.#direction.shouldPause()) return this.#choose('pause', page);
    this.#direction.onConfirmed();
    await this.#answer('type', word, page);
  }

  async #decideAtStop(page: Page, run: RunState): Promise<void> {
    if (page.offers.length === 0) return;
    if (page.recommended !== null && this.#choices++ < maxChoices)
      return this.#answer('choose', page.recommended, page);
    if (this.#direction.isOtherAtWork()) this.#actedAt = Math.max(this.#actedAt, Date.now() - 1000);
    if (run.phase === 'paused' && run.reasons.length === 0 && this.#waitedS > 5) await this.#choose('continue', page);
    else if (this.#waitedS > patienceS.stop) await this.#choose('abort', page);
  }

  async #attendRun(page: Page, run: RunState): Promise<void> {
    const position = `${run.phase} ${run.at} ${run.ticket}`;
    if (position !== this.#position) this.#actedAt = Date.now();
    this.#position = position;
    this.#hasRun = true;
    if (isStopped(run)) return this.#decideAtStop(page, run);
    const isTired = this.#direction.takesOver && isAwaitingLease(run) && this.#waitedS > patienceS.lease;
    if (isTired && listOpenChoices(run).includes('take over')) await this.#choose('take over', page);
  }

  /** Moves the cursor to the node of the wish, and presses the key there. Returns false if the node is not listed. */
  async #pressOnNode(key: string, { lines }: Page): Promise<boolean> {
    const rowPattern = new RegExp(`^ [▸ ] ${this.session.wish.nodes[0]} `);
    const row = lines.findIndex((line) => rowPattern.test(line));
    const cursor = lines.findIndex((line) => line.startsWith(' ▸ '));
    if (row < 0 || cursor < 0) return false;
    this.#hasAsked = row === cursor;
    await this.#console.choose(this.#hasAsked ? key : 'jk'.charAt(Number(row < cursor)));
    return true;
  }

  /** Takes the next step towards a question. Returns false if the page offers none. */
  async #approach(page: Page): Promise<boolean> {
    const { does } = this.session.wish;
    const text = page.lines.join('\n');
    const isShort = does === 'reset' || does === 'defragment';
    if (!isShort || this.#hasAsked || this.session.args.length > 0) return this.#console.goToRun(page);
    if (!/etcd \d\/\d/.test(text)) return false;
    if (does === 'reset') return this.#pressOnNode('W', page);
    if (!/NODE .* CPU/.test(text)) return this.#pressOnNode('f', page);
    await this.#console.choose('e');
    return true;
  }

  /** Returns false once the user has nothing more to do here. */
  async #react(page: Page): Promise<boolean> {
    const { question } = page;
    const run = this.#desk.hasLock(this.#console.terminal.pid) ? this.#desk.journal.read() : null;
    const isStep = question !== null && !question.isOfChoice;
    if (this.#direction.mustWait(isStep) && (isStep || isStopped(run))) this.#actedAt = Date.now();
    else if (question) await this.#confirm(page, question);
    else if (run) await this.#attendRun(page, run);
    else if (this.#hasRun) return !existsSync(this.#desk.journal.getPath().replace(/jsonl$/, 'md'));
    else if (this.#choices < 3 * maxChoices && (await this.#approach(page))) {
      this.#choices++;
      this.#actedAt = Date.now();
    } else return this.#waitedS < patienceS.plan;
    return true;
  }

  async #leave(): Promise<void> {
    const { terminal } = this.#console;
    const page = await this.#look();
    if (!terminal.hasEnded() && page.offers.includes('quit')) await this.#answer('choose', 'quit', page);
    await pass(1000);
    if (terminal.hasEnded() && !this.session.isKilled) this.session.exitCode = (await terminal.waitForExit()).exitCode;
    if (!terminal.hasEnded()) await this.#console.quit();
    for (let waits = 0; waits < 60 && !terminal.hasEnded(); waits++) await pass(1000);
    await this.#look();
    await terminal.close();
    this.session.endedAt = Date.now();
  }

  async attend(): Promise<void> {
    const endAt = Date.now() + patienceS.session * 1000;
    for (let isPlanning = true; Date.now() < endAt && !this.#console.terminal.hasEnded();) {
      if (this.#direction.isAsleep()) this.#actedAt = Date.now();
      else {
        const page = await this.#look();
        if (!this.#direction.isAsleep() && !(await this.#react(page))) break;
      }
      if (isPlanning && this.#hasRun) this.#choices = 0;
      isPlanning = !this.#hasRun;
      await pass(lookIntervalsMs[this.#waitedS < 3 ? 'busy' : 'calm']);
    }
    await this.#leave();
  }
}
