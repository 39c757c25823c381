import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { getCurrentStep } from '../../source/domain/run/machine/transitions.ts';
import type { NodeCondition } from '../../source/domain/run/types.ts';
import type { JsonSnapshot } from '../../source/state/json-snapshot.ts';
import { eventually, until } from './computer.ts';
import type { Terminal } from './pty.ts';
import { drive, expectNothingRuns, type RunDriver } from './run-driver.ts';
import { killAll, openRunPractice, type RunPractice, type RunPracticeOptions } from './run-practice.ts';
import { type Stage, stageOf, stateOf } from './run-stage.ts';

/** `terminal` is closed; the others get kill -9. */
export type Victim = 'talos-tui' | 'terminal' | 'supervisor' | 'talosctl';

/** What is killed, and when. */
export interface Blow {
  readonly at: Stage;
  /** The node whose turn it is; left out where it is nobody's. */
  readonly node?: string;
  readonly kills: readonly Victim[];
  /** What a talos-tui that is started again says of it; null where the run is over. */
  readonly wording: RegExp | null;
}

/** Before a node has its step. */
export const waiting = (at: Stage, node: string, victim: Victim = 'talos-tui'): Blow => ({
  at,
  node,
  kills: [victim],
  wording: new RegExp(`nothing was started: .*${node}`),
});

/** While a node has its step. */
export const working = (at: Stage, node: string, ...kills: readonly Victim[]): Blow => ({
  at,
  node,
  kills,
  wording: new RegExp(`talosctl (upgrade|reboot) of ${node} |${node}: `),
});

const addresses: Readonly<Record<string, string>> = {
  ryzen: '192.168.1.101',
  intel: '192.168.1.102',
  m1mac: '192.168.1.103',
};

/** These commands wait until they were hit. */
const brief: Partial<Record<Stage, string>> = { snapshot: 'etcd snapshot', images: 'image pull' };

type Due = 'blow' | 'confirm' | 'choose' | 'over';

const upgrade = ['upgrade', '--to', 'v1.13.3'];

interface Survivor {
  readonly lab: RunPractice;
  /** Brings the run to its report, with these blows on its way, each of them once, and leaves. */
  readonly survive: (blows: readonly Blow[]) => Promise<void>;
}

/** One who sits before the wizard of a three-node upgrade that is hit again and again, and goes on each time. */
async function openSurvivor(options: RunPracticeOptions): Promise<Survivor> {
  const lab = await openRunPractice(options);
  const open = (): Terminal => lab.open(upgrade);
  let terminal = open();
  let user = drive(lab, terminal);
  const answered = new Set<number>();
  let letGo = (): void => {};

  function holdFor(blow: Blow | undefined): void {
    const letPreviousGo = letGo;
    const command = blow && brief[blow.at];
    letGo = command === undefined ? () => {} : lab.talosctl.hold(command);
    letPreviousGo();
  }

  async function strike({ at, kills, wording }: Blow, next: Blow | undefined): Promise<void> {
    if (kills.includes('supervisor')) killAll(lab.supervisors());
    if (kills.includes('talosctl')) killAll(lab.mutating());
    if (kills.includes('talos-tui')) {
      terminal.kill('SIGKILL');
      await terminal.waitForExit();
    }
    if (kills.includes('terminal')) {
      terminal.hangUp();
      await eventually(() => expect(terminal.isRunning()).toBe(false));
    }
    // The checks follow the images at once, and must not be over before the new screen has been read.
    if (at !== 'images') holdFor(next);
    if (isLeft(kills)) await again(wording);
    if (at === 'images') holdFor(next);
  }

  async function again(says: RegExp | null): Promise<void> {
    terminal = open();
    user = drive(lab, terminal);
    if (says === null) return;
    // Where it has ended meanwhile, the report tells all of it.
    await user.sees(/while you were away:|Complete: |Ended/);
    const shown = terminal.text();
    if (!/Complete: |Ended/.test(shown)) expect(shown).toMatch(says);
  }

  /** @returns the blows that are left */
  async function strikeFirst([blow, ...rest]: readonly Blow[]): Promise<readonly Blow[]> {
    if (blow) await strike(blow, rest[0]);
    return rest;
  }

  const isNow = ({ at, node }: Blow): boolean => stageOf(lab) === at && (node === undefined || nodeOf(lab) === node);

  /** What is to be done: a blow, a word to be said, or nothing any more; null while it has to be waited for. */
  function due(blow: Blow | undefined): Due | null {
    // Read first: if the run advances between the two reads, a blow for its new phase must not be missed.
    const state = stateOf(lab);
    if (blow && isNow(blow)) return 'blow';
    switch (state?.phase) {
      case 'ended':
        return 'over';
      case 'confirming':
        return answered.has(state.ticket) ? null : 'confirm';
      case 'failed':
        return 'choose';
      default:
        return null;
    }
  }

  /** Some stages last only as long as a program takes to start. */
  const moment = (blow: Blow | undefined): Promise<Due> =>
    until(() => due(blow), 40).catch((cause) => {
      throw new Error(`nothing to be done at ${stageOf(lab)}, waiting for ${blow?.at}:\n${terminal.text()}`, { cause });
    });

  async function act(what: 'confirm' | 'choose'): Promise<void> {
    const state = stateOf(lab);
    const turn = state && getCurrentStep(state);
    if (!state || !turn) throw new Error('nobody is asked for');
    if (what === 'confirm') {
      await user.asked(turn.node.name);
      answered.add(state.ticket);
      await user.confirm(turn.node.name);
    } else await mend(user, terminal, turn.nodeState.condition);
  }

  return {
    lab,
    async survive(blows) {
      holdFor(blows[0]);
      await user.begin();
      let left = blows;
      for (let what = await moment(left[0]); what !== 'over'; what = await moment(left[0])) {
        if (what === 'blow') left = await strikeFirst(left);
        else await act(what);
      }
      expect(left).toEqual([]);
      await eventually(() => expect(isReported(lab)).toBe(true));
      await user.quit();
    },
  };
}

const isLeft = (kills: readonly Victim[]): boolean => kills.includes('talos-tui') || kills.includes('terminal');

/** Whether each run has its report, in both forms. */
function isReported(lab: RunPractice): boolean {
  const files = readdirSync(join(lab.stateFolder, 'runs'));
  return lab.journals().every((name) => ['md', 'json'].every((form) => files.includes(name.replace(/jsonl$/, form))));
}

function nodeOf(lab: RunPractice): string | null {
  const state = stateOf(lab);
  return (state && getCurrentStep(state)?.node.name) ?? null;
}

/** What brings a node that has failed on, by its condition. */
async function mend(user: RunDriver, terminal: Terminal, condition: NodeCondition): Promise<void> {
  await user.sees('─ what now');
  switch (condition) {
    case 'left cordoned':
      await user.choose('U', 'uncordon');
      break;
    case 'installed, not rebooted':
    case 'perhaps installed':
      user.key('R');
      break;
    case 'untouched':
      user.key('r');
      break;
    default:
      throw new Error(`not expected: ${condition}\n${terminal.text()}`);
  }
  await user.sees((shown) => !shown.text().includes('─ what now'));
}

/** A run with these blows has every node upgraded once, each start after its own confirmation, and leaves nothing running. */
export async function endsWell(blows: readonly Blow[], options: RunPracticeOptions = {}): Promise<void> {
  const { lab, survive } = await openSurvivor(options);
  await survive(blows);
  const state = stateOf(lab);
  expect(state?.nodes.map(({ state: how, condition }) => [how, condition])).toEqual(
    state?.plan.nodes.map(() => ['done', 'upgraded']),
  );
  const after = await lab.run('--json');
  const { nodes } = JSON.parse(after.stdout) as JsonSnapshot;
  expect(nodes.map((node) => [node.talosVersion, node.kubernetes?.cordoned])).toEqual(
    Array.from({ length: 3 }, () => ['v1.13.3', false]),
  );
  expect(lab.installs()).toEqual(Object.fromEntries(Object.values(addresses).map((address) => [address, 1])));
  // Each start was confirmed for itself.
  const folder = join(lab.stateFolder, 'runs');
  const journals = lab.journals().map((name) => readFileSync(join(folder, name), 'utf8'));
  const confirmed = journals.join('').match(/"type":"confirmed"/g) ?? [];
  const starts = lab.talosctl.calls().filter((call) => / (upgrade|reboot)( |$)/.test(call));
  expect(starts.length).toBeLessThanOrEqual(confirmed.length);
  await expectNothingRuns(lab);
}
