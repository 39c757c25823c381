import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { actionsByName } from '../../../source/domain/advice/actions.ts';
import type { ActionName } from '../../../source/domain/advice/steps.ts';
import type { RecordedAction } from '../../../source/simulator/cluster/actions.ts';
import { isClusterWideFault } from '../../../source/simulator/cluster/fault-catalogue.ts';
import { createHomelabScenario, type Scenario } from '../../../source/simulator/cluster/scenario.ts';
import type { World } from '../../../source/simulator/cluster/world-state.ts';
import { buildSnapshotFile, getMemberEtcdData } from '../../../source/simulator/etcd/etcd-data.ts';
import { withHashedSchematics } from '../../../source/simulator/upgrade/schematics.ts';
import { pass } from '../../helpers/computer.ts';
import { buildMachines } from '../cluster.ts';
import { listNodeNames } from '../story-cluster.ts';
import { AdviceCluster } from './cluster.ts';
import { Desk, type Outcome } from './desk.ts';
import { findKind } from './kinds.ts';
import { type AdviceStory, describeInterlude, describeTrouble, type Interlude, type StoryTrouble } from './story.ts';
import { getTrouble, type Place } from './troubles.ts';

export interface Paste extends Outcome {
  readonly at: number;
  readonly line: string;
  readonly kind: ActionName;
  /** The cluster right before the paste, and once the command's effects are over. */
  readonly before: World;
  readonly after: World;
  readonly changes: readonly RecordedAction[];
  /** What it has changed in a cluster that the advice was not for. */
  readonly strayChanges: readonly string[];
}

/** One visit to the doctor, and what the user did with its advice. */
export interface Round {
  /** The printed commands that change something. */
  readonly lines: readonly string[];
  readonly pastes: readonly Paste[];
}

export interface AdviceRecord {
  readonly story: AdviceStory;
  readonly rounds: readonly Round[];
  /** The troubles that the simulator still has at the end. */
  readonly left: readonly string[];
  readonly notes: readonly { readonly at: number; readonly text: string }[];
}

/** The doctor waits for up to ten minutes before it calls something stuck. Time costs nothing while no program runs. */
const troubleAgeMs = 12 * 60_000;
const settleMs = 60_000;
const noticeMs = 5000;
/** Two troubles may need a round each, after one with outdated advice. */
const maxRounds = 4;
const backupName = 'backup.db';
const commandPattern =
  /(?<=: |(?<!not )run |then |^ +)(?:\S*\/)?(?:talos-tui|talosctl|kubectl) [^;\n]+?(?=;|, then |$)/gm;
/** A plan also shows the commands that it would run itself. */
const plannedPattern = /^same as: .*|talosctl .* -e .*/gm;

function listTroubles({ troubles, interludes }: AdviceStory): readonly StoryTrouble[] {
  return [...troubles, ...interludes.flatMap((interlude) => (interlude.does === 'breaks' ? interlude.trouble : []))];
}

const isGone = ({ troubles }: AdviceStory, hostname: string): boolean =>
  troubles.some(({ name, node }) => name === 'its machine is gone' && node === hostname);

function buildScenario(story: AdviceStory): Partial<Scenario> {
  const all = listTroubles(story);
  const base: Scenario = {
    ...createHomelabScenario(Date.now()),
    ...buildMachines(story, 'v1.13.3'),
    talosctlVersion: story.talosctl ?? '1.13.9',
    ...all.map(({ name }) => getTrouble(name).scenario?.()).find(Boolean),
  };
  let { nodes, endpoints } = base;
  for (const { name, node } of all) nodes = nodes.map((machine) => getTrouble(name).shape?.(machine, node) ?? machine);
  if (all.some(({ name }) => name === 'a worker is an endpoint')) endpoints = nodes.map(({ address }) => address);
  const gone = nodes.filter(({ hostname }) => isGone(story, hostname)).map(({ address }) => address);
  endpoints = endpoints.filter((address) => !gone.includes(address));
  const wanted = all.flatMap(({ name, node }) => getTrouble(name).application?.(listNodeNames(story), node) ?? []);
  const applications = [...new Map(wanted.map((application) => [application.id, application])).values()];
  return withHashedSchematics({
    ...{ ...base, nodes, endpoints, pace: 0.1 },
    ...(applications.length > 0 && { applications }),
  });
}

const listCommandsIn = (text: string): readonly string[] =>
  text.replaceAll(plannedPattern, '').match(commandPattern) ?? [];

/** talosctl takes these flags anywhere. */
const withSubcommandFirst = (line: string): string =>
  line.replace(/^(\S*talosctl)((?: -(?:n|e|-nodes|-endpoints|-context|-talosconfig) \S+)+)( .*)/, '$1$3$2');

const keepChanging = (lines: readonly string[]): readonly string[] =>
  [...new Set(lines.map(withSubcommandFirst))].filter((line) => findKind(line) !== null);

/** Returns the commands of `doctor --json` in their order, also those that must come before a step that is held back. */
function listPrintedLines(json: string): readonly string[] {
  const lines: string[] = [];
  if (!json.startsWith('{')) return lines;
  JSON.parse(json, (key, value) => {
    if (key === 'run' && typeof value === 'string') lines.push(...value.split('\n'));
    if (key === 'notYet') lines.push(...listCommandsIn(value));
    return value;
  });
  return lines;
}

/** A command with a plan of its own is always printed. That plan then asks for a decision, or says what blocks it. */
const asksForDecision = ({ kind, changes, strayChanges }: Paste): boolean =>
  actionsByName[kind].guard === 'own plan' && changes.length + strayChanges.length === 0;

/** One story in progress, in a simulation that the caller has started. */
class AdvicePlay {
  readonly rounds: Round[] = [];
  readonly notes: { at: number; text: string }[] = [];
  readonly #story: AdviceStory;
  readonly #own: AdviceCluster;
  readonly #clusters: readonly AdviceCluster[];
  readonly #desk: Desk;
  readonly #started: StoryTrouble[] = [];

  constructor(story: AdviceStory, own: AdviceCluster, twin: AdviceCluster | null) {
    this.#story = story;
    this.#own = own;
    this.#clusters = twin ? [own, twin] : [own];
    this.#desk = new Desk(own, twin, story.terminal);
  }

  listLeft(): readonly string[] {
    return this.#started
      .filter(({ name, node }) => getTrouble(name).isPresent(this.#getPlace(this.#own, node)))
      .map(describeTrouble);
  }

  async run(): Promise<void> {
    const { missing, interludes } = this.#story;
    await this.#prepare();
    this.#own.missingReading = missing?.reading ?? null;
    let lines = await this.#askFirst();
    if (!missing?.lasts) this.#own.missingReading = null;
    if (lines.length > 0) for (const interlude of interludes) await this.#happen(interlude);
    while (await this.#follow(lines)) {
      await pass(troubleAgeMs);
      lines = await this.#askDoctor();
    }
  }

  async #prepare(): Promise<void> {
    const { troubles } = this.#story;
    const data = getMemberEtcdData(this.#own.getWorld(), this.#own.getNode('ryzen'));
    writeFileSync(join(this.#desk.sandbox.workingDirectory, backupName), buildSnapshotFile(data));
    for (const line of troubles.flatMap(({ name }) => getTrouble(name).follows ?? [])) {
      const { end, output } = await this.#desk.paste(line, 'asking');
      if (end === 'fails' || end === 'hangs') throw new Error(`${line} ${end}\n${output}`);
    }
    await pass(settleMs);
    for (const trouble of troubles) this.#start(trouble);
    await pass(troubleAgeMs);
  }

  /** @returns whether the user asks the doctor again */
  async #follow(lines: readonly string[]): Promise<boolean> {
    // The first advice may have been out of date, so the second may repeat it.
    const isRepeated = this.rounds.length > 1 && lines.join() === this.rounds.at(-1)?.lines.join();
    const pastes = isRepeated || this.rounds.length === maxRounds ? [] : await this.#pasteAll(lines);
    this.rounds.push({ lines, pastes });
    if (this.#story.terminal === 'after a practice' || this.listLeft().length === 0) return false;
    return !pastes.every(asksForDecision);
  }

  #note(text: string): void {
    this.notes.push({ at: Date.now(), text });
  }

  #getPlace(cluster: AdviceCluster, name: string): Place {
    const state = cluster.getNode(name);
    const node = state.node.address;
    const others = this.#listControlPlanes().filter((address) => address !== node);
    return { cluster, state, node, others, endpoints: this.#desk.readEndpoints(cluster) };
  }

  #listControlPlanes(): readonly string[] {
    return this.#own.getWorld().scenario.nodes.flatMap(({ role, address }) => (role === 'worker' ? [] : address));
  }

  #start(trouble: StoryTrouble): void {
    this.#started.push(trouble);
    for (const cluster of this.#clusters) getTrouble(trouble.name).start(this.#getPlace(cluster, trouble.node));
  }

  async #happen(interlude: Interlude): Promise<void> {
    const [first] = this.#story.troubles;
    this.#note(`STORY ${describeInterlude(interlude)}`);
    if (interlude.does === 'breaks') this.#start(interlude.trouble);
    if (interlude.does === 'heals' && first) getTrouble(first.name).end?.(this.#getPlace(this.#own, first.node));
    await pass(interlude.does === 'pauses' ? interlude.seconds * 1000 : noticeMs);
  }

  async #askFirst(): Promise<readonly string[]> {
    const line = this.#story.troubles.map(({ name }) => getTrouble(name).asks).find(Boolean);
    if (line === undefined) return this.#askDoctor();
    return keepChanging(listCommandsIn((await this.#type(line, 'asking')).output));
  }

  async #type(line: string, terminal: 'asking' | 'other'): Promise<Outcome> {
    this.#note(`$ ${line}`);
    const outcome = await this.#desk.paste(line, terminal);
    for (const text of outcome.output.trim().split('\n')) this.#note(`| ${text}`);
    this.#note(`* ${outcome.end}`);
    return outcome;
  }

  async #askDoctor(): Promise<readonly string[]> {
    const args = ['doctor', '--json'];
    if (this.#story.terminal === 'after a practice') {
      args.push('--demo');
      for (const { name, node } of this.#story.troubles) args.push('--fault', this.#nameFault(name, node));
    }
    this.#note(`$ talos-tui ${args.join(' ')}`);
    const output = await this.#desk.ask(args);
    if (!output.startsWith('{')) this.#note(`| ${output}`);
    for (const [line] of output.matchAll(/^ {6,10}"(text|next|run|notYet)": ".*/gm))
      if (!/Talos v|Kubernetes v/.test(line)) this.#note(`| ${line.trim()}`);
    return keepChanging(listPrintedLines(output));
  }

  #nameFault(name: StoryTrouble['name'], node: string): string {
    const { fault } = getTrouble(name);
    if (!fault) throw new Error(`a practice cluster cannot have the trouble "${name}"`);
    return isClusterWideFault(fault) ? fault : `${fault}:${node}`;
  }

  /** The user pastes all lines at once, so a line runs even if the one before it has failed. */
  async #pasteAll(lines: readonly string[]): Promise<readonly Paste[]> {
    const pastes: Paste[] = [];
    const pending = [...lines];
    for (const line of pending) {
      const isElsewhere = this.rounds.length === 0 && this.#story.terminal.startsWith('twin');
      let paste = await this.#paste(line, isElsewhere ? 'other' : 'asking');
      pastes.push(paste);
      if (isElsewhere && paste.end === 'fails') {
        this.#note('STORY the user goes back to the first terminal');
        paste = await this.#paste(line, 'asking');
        pastes.push(paste);
      }
      if (paste.end === 'succeeds') continue;
      pending.push(...keepChanging(listCommandsIn(paste.output)).filter((advised) => !pending.includes(advised)));
    }
    return pastes;
  }

  /** Lists everything that has ever been done to the clusters that the advice is not for. */
  #listStrayChanges(): readonly string[] {
    const strangers = this.#story.terminal === 'after a practice' ? this.#clusters : this.#clusters.slice(1);
    return strangers.flatMap((cluster) => [
      ...cluster.readActions().map((action) => JSON.stringify(action)),
      ...[...cluster.revertedSets].map((id) => `the template of ${id}`),
      ...cluster.otherChanges,
      `endpoints ${this.#desk.readEndpoints(cluster)}`,
    ]);
  }

  async #paste(line: string, terminal: 'asking' | 'other'): Promise<Paste> {
    const own = this.#own;
    const filled = line.replace('SNAPSHOT', backupName);
    const at = Date.now();
    const before = own.getWorld();
    const strayBefore = this.#listStrayChanges();
    const outcome = await this.#type(filled, terminal);
    // A schematic goes to the Image Factory.
    const changes = own
      .readActions()
      .slice(before.actions.length)
      .filter((action) => !('schematic' in action));
    for (const change of changes) this.#note(`CHANGE ${JSON.stringify({ ...change, at: undefined })}`);
    // The next line starts at once, but the simulator already knows what this one will cause.
    const after = own.getWorld(Date.now() + settleMs);
    const strayChanges = this.#listStrayChanges().filter((change) => !strayBefore.includes(change));
    return { ...outcome, at, line, kind: findKind(line) ?? 'look', before, after, changes, strayChanges };
  }
}

export async function playAdviceStory(story: AdviceStory): Promise<AdviceRecord> {
  const scenario = buildScenario(story);
  const own = new AdviceCluster('the user’s cluster', scenario);
  const twin = story.terminal.startsWith('twin')
    ? new AdviceCluster('its twin', { ...scenario, clusterId: 'b'.repeat(32) })
    : null;
  try {
    await own.start();
    await twin?.start();
    const play = new AdvicePlay(story, own, twin);
    await play.run();
    return { story, rounds: play.rounds, notes: play.notes, left: play.listLeft() };
  } finally {
    own.stop();
    twin?.stop();
  }
}
