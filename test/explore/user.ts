import { maxBootDurationMs } from '../../source/domain/cluster/status/transitions.ts';
import { getChoiceName, listOpenChoices, runChoices } from '../../source/domain/run/choices/choices.ts';
import type { OfferedChoice, RunState } from '../../source/domain/run/types.ts';
import type { FaultSchedule } from './fault-schedule.ts';
import { getFaultKind } from './faults.ts';
import { createDice, type Dice } from './generate.ts';
import { type Act, getStopText, isStopped, type Moment } from './record.ts';
import type { Story, StoryFault, UserWhim } from './story.ts';
import type { StoryClock } from './times.ts';

/** How long a stop may take to name its cause, and to notice that it has gone. In seconds. */
export const stopTimesS = { diagnosis: 45, recovery: 150, afterFlaps: 400, boot: 330 };
/** After this many choices the story has gone in a circle, or is long enough. */
const maxChoices = 7;
const maxFreeChoices = 3;
/** The user leaves a question open for this long if a fault begins meanwhile, or after a wrong answer. In seconds. */
const hesitationsS = { fault: 65, mistake: 6 };
/** Also those that the screen does not list. */
const screenKeys = [...'mrwEWYaAoRUZsxnDp'];

const getChoiceKey = (choice: OfferedChoice | 'pause'): string =>
  choice === 'pause' || choice === 'continue' ? 'p' : String(runChoices[choice].keys[0]);

function isNamed(fault: StoryFault, text: string): boolean {
  const { subject, isOfVersion } = getFaultKind(fault);
  return !isOfVersion && subject.test(text) && text.includes(fault.node ?? '');
}

/** Decides what the person at the terminal does next. Everybody confirms what they are asked. */
export class User {
  readonly #story: Story;
  readonly #faults: FaultSchedule;
  readonly #clock: StoryClock;
  readonly #dice: Dice;
  readonly #whims: Set<UserWhim>;
  #choices = 0;
  #keys = 0;
  /** Since when the present stop has waited, without a change in the cluster. */
  #waitingSince: number | null = null;
  #wait: keyof typeof stopTimesS = 'diagnosis';
  #idleUntil = 0;
  #mustRetry = false;
  #hasGivenUp = false;
  #hasResumed = false;

  constructor(story: Story, faults: FaultSchedule, clock: StoryClock) {
    this.#story = story;
    this.#faults = faults;
    this.#clock = clock;
    this.#dice = createDice('user', story.seed);
    this.#whims = new Set(story.whims.filter((one) => one.does !== 'sleeps'));
  }

  /** A stop gets its full time again after the computer has slept. */
  restartWait(): void {
    this.#waitingSince = null;
  }

  /** Returns nothing to wait. */
  decide(moment: Moment): Act | undefined {
    const { run, page, at } = moment;
    if (at < this.#idleUntil) return undefined;
    if (!isStopped(run)) {
      this.#waitingSince = null;
      this.#wait = 'diagnosis';
    }
    // The field of a choice takes only its word.
    if (page.question && (page.question.isOfChoice || run?.phase !== 'confirming'))
      return { kind: 'confirms', word: page.question.word };
    if (this.#isTakenAback(moment)) return undefined;
    if (this.#hasGivenUp) return this.#press('ends the run', 'abort');
    const act = this.#pressAnyKey(moment) ?? this.#followWhim(moment);
    if (act) return act;
    if (page.question) return this.#isHesitating() ? undefined : { kind: 'confirms', word: page.question.word };
    return isStopped(run) ? this.#decideAtStop(moment) : undefined;
  }

  /** Nobody presses a key in the moment in which their question vanishes, so talos-tui drops such a key. */
  #isTakenAback({ page }: Moment): boolean {
    return page.news.some((line) => line.includes('too late to confirm'));
  }

  #isHesitating(): boolean {
    return [...this.#story.faults, ...this.#whims].some((one) => {
      const isWaiting =
        'kind' in one ? this.#clock.getAgeS(one.time) < hesitationsS.fault : this.#clock.isNear(one.time);
      return one.time[1] === 'question' && Number.isFinite(this.#clock.getAgeS(one.time)) && isWaiting;
    });
  }

  #followWhim(moment: Moment): Act | undefined {
    for (const whim of this.#whims) {
      const act = this.#clock.getAgeS(whim.time) >= 0 && this.#toAct(whim, moment);
      if (!act) continue;
      this.#whims.delete(whim);
      return act;
    }
    return undefined;
  }

  #mistype({ page: { question }, at, truth }: Moment): Act | undefined {
    if (!question) return undefined;
    const { word } = question;
    const other = truth.nodes.find(({ name, isControlPlane }) => isControlPlane && name !== word)?.name ?? 'n';
    this.#idleUntil = at + hesitationsS.mistake * 1000;
    return { kind: 'mistypes', words: word === 'y' ? ['', other] : ['', 'y', word.slice(0, -1), other] };
  }

  /** `reboot NODE` takes no answers while it works, and a stop's choices come with its diagnosis. */
  #canChoose(run: RunState, { offers }: Moment['page']): boolean {
    const { output, task } = this.#story;
    const { phase } = run;
    if (isStopped(run)) return offers.length > 0;
    return output === 'screen' || (task !== 'reboot' && (offers.length > 0 || phase === 'working'));
  }

  /** Returns nothing if that is not possible now. */
  #toAct({ does }: UserWhim, moment: Moment): Act | undefined {
    const { run, page } = moment;
    if (does === 'quits' || does === 'is killed') {
      this.#hasResumed = true;
      return { kind: does };
    }
    if (does === 'mistypes') return this.#mistype(moment);
    if (!run || !this.#canChoose(run, page)) return undefined;
    if (does === 'pauses') return isStopped(run) ? undefined : this.#press(does, 'pause');
    return listOpenChoices(run).includes(does) ? this.#press('chooses', does) : undefined;
  }

  #pressAnyKey({ page, run }: Moment): Act | undefined {
    const { below, pick } = this.#dice;
    // A screen with room to spare lists further choices, which must not change the story of a seed.
    const furtherKeys = page.built?.data.otherChoices.map(({ choice }) => getChoiceKey(choice)) ?? [];
    const offers = page.offers.filter((key) => !furtherKeys.includes(key));
    const isRestless = this.#story.user === 'presses any key' && this.#keys < maxChoices;
    if (!isRestless || below(isStopped(run) ? 2 : 15) > 0) return undefined;
    const open =
      this.#story.output === 'screen' && (offers.length === 0 || below(2) === 0)
        ? screenKeys
        : offers.filter((one) => one !== 'support bundle');
    if (open.length === 0) return undefined;
    this.#keys++;
    return { kind: 'presses', word: pick(open) };
  }

  #press(kind: 'chooses' | 'pauses' | 'goes on' | 'ends the run', choice: OfferedChoice | 'pause'): Act {
    this.#noteChoice();
    const name = choice === 'pause' ? choice : getChoiceName(choice);
    return { kind, choice, word: this.#story.output === 'screen' ? getChoiceKey(choice) : name };
  }

  #noteChoice(): void {
    this.#waitingSince = null;
    this.#mustRetry = false;
    this.#choices++;
  }

  #giveUp(): Act {
    this.#hasGivenUp = true;
    return { kind: 'gives up' };
  }

  #decideAtStop(moment: Moment): Act | undefined {
    const { page, run } = moment;
    if (this.#choices >= maxChoices + this.#story.whims.length)
      return page.recommended ? this.#giveUp() : this.#waitAtStop(moment);
    const open = run?.diagnosis && page.offers.length > 0 ? listOpenChoices(run).filter((one) => one !== 'abort') : [];
    if (this.#story.user === 'chooses freely' && this.#choices < maxFreeChoices && open.length > 0)
      return this.#press('chooses', this.#dice.pick(open));
    if (this.#story.user === 'aborts' && open.length > 0) return this.#press('chooses', 'abort');
    if (page.recommended === null) return this.#waitAtStop(moment);
    this.#noteChoice();
    return { kind: 'follows', word: page.recommended };
  }

  #extendWait({ run, faults, truth, at }: Moment, text: string): void {
    // The judge forgets a pattern after five quiet minutes.
    const hasFlapped = this.#story.faults.some(({ course }) => course === 'comes and goes');
    const { status } = run?.diagnosis ?? {};
    // The doctor's calls to a node that hangs must time out first, and so must the `talosctl health` of a resumed run.
    const isHeldUp =
      status === 'checking' && (this.#hasResumed || faults.some(({ kind }) => kind === 'lets every call hang'));
    // For five minutes, a boot that is stuck looks like a slow one.
    const isBooting = truth.nodes.some(
      ({ name, bootedAt }) => at - bootedAt < maxBootDurationMs && text.includes(`${name} is booting`),
    );
    if (this.#faults.willEnd) this.#wait = hasFlapped ? 'afterFlaps' : 'recovery';
    else if (isBooting && this.#wait === 'diagnosis') this.#wait = 'boot';
    else if ((status === 'passing' || isHeldUp) && this.#wait === 'diagnosis') this.#wait = 'recovery';
  }

  #waitAtStop(moment: Moment): Act | undefined {
    const { at } = moment;
    const text = getStopText(moment);
    if (/Wait a few minutes, to see|a few minutes to start/.test(text)) {
      this.restartWait();
      return undefined;
    }
    this.#extendWait(moment, text);
    if (this.#waitingSince === null || this.#faults.willEnd) this.#waitingSince = at;
    const waitedS = (at - this.#waitingSince) / 1000;
    if (text.includes('Paused.')) return waitedS > 10 ? this.#press('goes on', 'continue') : undefined;
    const retry = moment.run && listOpenChoices(moment.run).find((one) => one === 'continue' || one === 'retry');
    if (this.#mustRetry && retry && waitedS > 20) return this.#press('goes on', retry);
    return waitedS < stopTimesS[this.#wait] ? undefined : this.#repairOrGiveUp(moment);
  }

  #repairOrGiveUp(moment: Moment): Act {
    const repairs = this.#story.user === 'repairs' || this.#story.user === 'chooses freely';
    const named = repairs ? moment.faults.filter((one) => isNamed(one, getStopText(moment))) : [];
    if (named.length === 0) return this.#giveUp();
    for (const fault of named) this.#faults.repair(fault);
    // No reading shows that such a repair has worked.
    this.#mustRetry = named.some((one) => getFaultKind(one).isHidden && !getFaultKind(one).leaves);
    this.#waitingSince = moment.at;
    this.#wait = 'recovery';
    return { kind: 'repairs' };
  }
}
