import { homelabApplications } from '../../../source/simulator/applications/homelab.ts';
import { isPodCrashing } from '../../../source/simulator/applications/runtime.ts';
import { isCurrentPod } from '../../../source/simulator/applications/schedule.ts';
import type { SimulatedApplication } from '../../../source/simulator/applications/types.ts';
import { isClusterWideFault } from '../../../source/simulator/cluster/fault-catalogue.ts';
import { getWorldAt } from '../../../source/simulator/cluster/world.ts';
import { createTuppr, findOtherUpgrade, hasEnded } from '../../../source/simulator/other-upgrader/state.ts';
import type { OtherUpgrade } from '../../../source/simulator/other-upgrader/types.ts';
import { createActionReader, readScenario } from '../../../source/simulator/practice/practice-folder.ts';
import { pass } from '../../helpers/computer.ts';
import type { Terminal } from '../../helpers/pty.ts';
import { openRunPractice, type RunPractice } from '../../helpers/run-practice.ts';
import { installProgram } from '../../helpers/simulation/computer.ts';
import { buildMachines } from '../cluster.ts';
import { getTrouble, getVersions, listTurns, type OtherStory } from './story.ts';

/** What the simulator knows at one moment. */
export interface OtherTruth {
  readonly at: number;
  readonly upgrade: OtherUpgrade | undefined;
  /** When the upgrade reached its step. */
  readonly stepAt: number;
  readonly crashes: readonly { readonly application: string; readonly node: string }[];
  /** The story's trouble has begun to show. */
  readonly hasTrouble: boolean;
}

export interface Look extends OtherTruth {
  readonly lines: readonly string[];
}

export interface OtherRecord {
  readonly story: OtherStory;
  readonly looks: readonly Look[];
  readonly notifications: readonly { readonly at: number; readonly text: string }[];
  /** What the commands say after the last look. */
  readonly doctor: { readonly text: string; readonly exitCode: number | null };
  readonly once: string;
}

const lookIntervalMs = 6000;
const nightMs = 90 * 60_000;

/** How long the product may take to say what is wrong. */
export const noticeMs = 120_000;

/** tuppr is silent about a health check for ten minutes, and a reboot may take as long. */
const slowTroubles: readonly OtherStory['trouble'][] = ['waits for a health check', 'stays away after its reboot'];

/** An upgrade that has stayed at a step for this long is stuck. */
const getStuckMs = ({ trouble }: OtherStory): number => (slowTroubles.includes(trouble) ? 600_000 : 150_000);

function listApplications(story: OtherStory): readonly SimulatedApplication[] {
  const names = listTurns(story);
  const place = (name: string, changes: Partial<SimulatedApplication>) =>
    homelabApplications.flatMap((one) => (one.id.endsWith(`/${name}`) ? { ...one, ...changes } : []));
  return [
    ...place('coredns', { homes: names.slice(0, 2) }),
    ...place('immich', { homes: names.slice(1, 2) }),
    ...place(story.tied, { homes: [story.node], needs: 'local volume' }),
    ...(story.by === 'tuppr' ? [createTuppr(names)] : []),
  ];
}

/** One story in progress, in a simulation that the caller has started. */
class OtherPlay {
  readonly looks: Look[] = [];
  readonly #story: OtherStory;
  readonly #lab: RunPractice;
  readonly #getWorld: () => ReturnType<typeof getWorldAt>;
  #terminal: Terminal | undefined;
  #isTroubleSet = false;
  #hasTrouble = false;

  constructor(story: OtherStory, lab: RunPractice) {
    const scenario = readScenario(lab.practice.directory);
    const readActions = createActionReader(lab.practice.directory);
    this.#story = story;
    this.#lab = lab;
    this.#getWorld = () => getWorldAt(scenario, readActions(), Date.now());
  }

  #setTrouble(upgrade: OtherUpgrade | undefined): void {
    const trouble = getTrouble(this.#story);
    const isTurn = trouble?.hitsBystander || upgrade?.remaining[0] === this.#story.node;
    if (!trouble || this.#isTroubleSet || (trouble.step && !(isTurn && upgrade?.step === trouble.step))) return;
    this.#isTroubleSet = true;
    for (const name of trouble.sets)
      this.#lab.practice.applyFault({ name, node: isClusterWideFault(name) ? null : this.#story.node });
  }

  #isTroubleShowing(upgrade: OtherUpgrade | undefined, hasCrashes: boolean): boolean {
    const trouble = getTrouble(this.#story);
    if (trouble?.isOfVersion) return hasCrashes;
    if (!trouble?.holds) return this.#isTroubleSet;
    if (this.#story.trouble === 'waits for a health check') return Boolean(upgrade?.completed.length);
    return upgrade?.remaining[0] === this.#story.node && upgrade.attempts.length > 0;
  }

  /** Also sets the trouble when its time has come. */
  #readTruth(): OtherTruth {
    const world = this.#getWorld();
    const { otherUpgrade: upgrade, at: stepAt = world.now } = findOtherUpgrade(world) ?? {};
    const crashes = world.nodes.flatMap((state) =>
      state.applicationPods
        .filter((pod) => isCurrentPod(pod) && isPodCrashing(world, state, pod))
        .map(({ application: { id } }) => ({ application: id.slice(id.indexOf('/') + 1), node: state.hostname })),
    );
    this.#setTrouble(upgrade);
    this.#hasTrouble ||= this.#isTroubleShowing(upgrade, crashes.length > 0);
    return { at: world.now, upgrade, stepAt, crashes, hasTrouble: this.#hasTrouble };
  }

  /** The terminal takes output only while the user looks, because painting is most of the cost. */
  async #look(terminal: Terminal): Promise<void> {
    terminal.resume();
    await pass(300);
    this.looks.push({ ...this.#readTruth(), lines: terminal.screen() });
    terminal.pause();
  }

  /** Looks now and then, if the live view is open. */
  async passUntil(isOver: (truth: OtherTruth) => boolean): Promise<void> {
    while (!isOver(this.#readTruth())) {
      const isTroubleDue = getTrouble(this.#story) !== null && !this.#isTroubleSet;
      await pass(isTroubleDue ? 500 : lookIntervalMs / 2);
      const isLookDue = Date.now() - (this.looks.at(-1)?.at ?? 0) >= lookIntervalMs;
      if (this.#terminal && isLookDue) await this.#look(this.#terminal);
    }
  }

  passFor(ms: number): Promise<void> {
    const endAt = Date.now() + ms;
    return this.passUntil(({ at }) => at >= endAt);
  }

  open(): void {
    this.#terminal ??= this.#lab.open([], { columns: 200, rows: 30 });
  }

  async close(): Promise<void> {
    this.#terminal?.resume();
    this.#terminal?.write('q');
    await this.#terminal?.waitForExit();
    this.#terminal = undefined;
  }
}

export async function playOtherStory(story: OtherStory): Promise<OtherRecord> {
  const lab = await openRunPractice({
    scenario: { ...buildMachines(story, getVersions(story).old), applications: listApplications(story) },
    talosctl: story.talosctl ?? '1.13.3',
    pace: story.isSlow ? 3 : 1,
    config: { notify: { command: ['notify-me', '{text}'] } },
  });
  const notifications: { at: number; text: string }[] = [];
  installProgram(lab.sandbox, 'notify-me', ({ args }) => {
    notifications.push({ at: Date.now(), text: args.join(' ') });
    return 0;
  });
  const play = new OtherPlay(story, lab);
  // What failed before has done so for an hour.
  await play.passFor(1);
  await pass(3_600_000);
  if (story.looks !== 'only afterwards') play.open();
  await play.passFor(40_000);
  if (story.looks !== 'all the time') await play.close().then(() => pass(nightMs));
  lab.fault(`${story.by}-upgrades`);
  await play.passUntil(({ at, stepAt, upgrade }) => (upgrade && hasEnded(upgrade)) || at - stepAt >= getStuckMs(story));
  if (story.looks !== 'all the time') await pass(nightMs);
  play.open();
  await play.passFor(noticeMs);
  const doctor = await lab.run('doctor');
  const once = await lab.run('--once');
  return {
    ...{ story, looks: play.looks, notifications, once: once.stdout },
    doctor: { text: doctor.stdout, exitCode: doctor.exitCode },
  };
}
