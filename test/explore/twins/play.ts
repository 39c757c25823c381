import { globSync } from 'node:fs';
import { dirname } from 'node:path';
import { isPullAction } from '../../../source/simulator/cluster/actions.ts';
import { computer, pass } from '../../helpers/computer.ts';
import { openProgram, runProgram } from '../../helpers/program.ts';
import type { Terminal } from '../../helpers/pty.ts';
import { type Desk, openDesk } from './desk.ts';
import { getOtherSide, type Side, sides, type TwinStep, type TwinStory, workersByPool } from './story.ts';

export interface Change {
  readonly side: Side;
  readonly hostname: string | undefined;
  readonly text: string;
}

export interface StepRecord {
  readonly step: TwinStep;
  readonly at: number;
  readonly output: string;
  /** Null if the program still ran. */
  readonly exitCode: number | null;
  readonly changes: readonly Change[];
  /** Whose snapshot each deleted file was. */
  readonly deleted: readonly Side[];
}

type Outcome = Pick<StepRecord, 'output' | 'exitCode'>;

const size = { columns: 160, rows: 40 };
const questionPattern = /Type (?:(\S+) to (?!override)|"(start|send|continue)").*/g;

function findWord(terminal: Terminal): string | undefined {
  // A shell still shows the questions that have been answered.
  const lines = terminal.isAlternateScreen() ? terminal.screen() : terminal.text().split('\n').slice(-5);
  const question = [...lines.join('\n').matchAll(questionPattern)].at(-1);
  return question?.[1] ?? question?.[2];
}

async function waitUntil(terminal: Terminal, isDone: () => unknown, maxS: number): Promise<void> {
  for (let second = 0; second < maxS && !terminal.hasEnded() && !isDone(); second++) await pass(1000);
}

/** The user agrees to everything, until the program ends or `isDone`. */
async function agree(terminal: Terminal, isDone: () => unknown = () => false): Promise<void> {
  for (let turn = 0, answered = ''; turn < 6; turn++) {
    const isAsked = () => findWord(terminal) && terminal.text() !== answered;
    await waitUntil(terminal, () => isAsked() || isDone(), 90);
    if (terminal.hasEnded() || isDone() || !isAsked()) return;
    await pass(1000);
    terminal.write(findWord(terminal) ?? '');
    await pass(500);
    answered = terminal.text();
    terminal.write('\r');
    await waitUntil(terminal, isDone, 2);
  }
}

async function finish(terminal: Terminal): Promise<Outcome> {
  const outcome = {
    output: terminal.text(),
    exitCode: terminal.hasEnded() ? (await terminal.waitForExit()).exitCode : null,
  };
  computer.kill(terminal.pid, 'SIGKILL');
  return outcome;
}

async function reboot(desk: Desk, step: Extract<TwinStep, { pool: unknown }>): Promise<Outcome> {
  const { side, pool, by } = step;
  const node = by === 'name' ? [workersByPool[pool]] : ['-l', `pool=${pool}`];
  const terminal = openProgram(desk.sandbox, ['reboot', ...node, '--context', side], size);
  if (step.does === 'reboot' && step.swap) {
    await waitUntil(terminal, () => findWord(terminal), 60);
    const context = step.swap.to === 'renewed' ? desk.toContext(side, 1) : desk.toContext(getOtherSide(side));
    desk.saveTalosconfig({ [side]: context });
    await pass(step.swap.answeredAfterS * 1000);
  }
  const before = desk.clusters[side].readActions().length;
  await agree(terminal, () => step.does === 'reboot and die' && desk.clusters[side].readActions().length > before);
  return finish(terminal);
}

async function switchAndApply(desk: Desk, step: Extract<TwinStep, { start: unknown }>): Promise<Outcome> {
  const first = getOtherSide(step.side);
  const args =
    step.start === 'with both'
      ? ['--context', `${first},${step.side}`]
      : ['--context', first, '--folder', desk.getFolder(first)];
  const terminal = openProgram(desk.sandbox, args, size);
  async function press(keys: string, pattern: RegExp): Promise<boolean> {
    terminal.write(keys);
    await waitUntil(terminal, () => pattern.test(terminal.text()), 15);
    await pass(1000);
    return pattern.test(terminal.text());
  }
  await press('', /healthy/);
  await press('C', /▸ \* /);
  await press(step.side === 'prod' ? 'g' : 'G', new RegExp(`▸ +${step.side}`));
  await press('\r', /NODE.*healthy/s);
  await press('c', /max_map_count|another cluster|[Nn]o folder/);
  await press('A', /Ready to|[Bb]locked|✖|[Nn]o folder/);
  if (/Ready to/.test(terminal.text())) {
    terminal.write('R');
    await agree(terminal, () => /nodes? configured|is configured/.test(terminal.text()));
  }
  return finish(terminal);
}

async function perform(desk: Desk, step: TwinStep): Promise<Outcome> {
  const context = ['--context', step.side];
  if (step.does === 'switch and apply') return switchAndApply(desk, step);
  if (step.does === 'back up') {
    await pass(1000);
    const { stdout, stderr, exitCode } = await runProgram(desk.sandbox, [
      ...['etcd', 'snapshot', 'backups/', '--keep', '1'],
      ...context,
    ]);
    return { output: stdout + stderr, exitCode };
  }
  if (step.does !== 'apply') return reboot(desk, step);
  const terminal = openProgram(desk.sandbox, ['apply', ...context], size);
  await agree(terminal);
  return finish(terminal);
}

/** A drain's pods move to other nodes, which pull their images first. */
const listChanges = ({ clusters }: Desk, side: Side): readonly Change[] =>
  clusters[side].readActions().flatMap((action) => {
    if (isPullAction(action) || !action.node) return [];
    const node = clusters[side].scenario.nodes.find(({ address, hostname }) =>
      [address, hostname].includes(action.node ?? ''),
    );
    return [{ side, hostname: node?.hostname, text: JSON.stringify(action) }];
  });

export async function playTwinStory(story: TwinStory): Promise<readonly StepRecord[]> {
  const desk = await openDesk(story);
  const listSnapshots = () => globSync('**/*.db', { cwd: dirname(desk.sandbox.workingDirectory) });
  const sideByFile = new Map<string, Side>();
  const records: StepRecord[] = [];
  try {
    for (const step of story.steps) {
      const at = Date.now();
      const counts = sides.map((side) => listChanges(desk, side).length);
      const before = listSnapshots();
      const outcome = await perform(desk, step);
      const after = listSnapshots();
      for (const file of after) sideByFile.getOrInsert(file, step.side);
      const changes = sides.flatMap((side, index) => listChanges(desk, side).slice(counts[index]));
      const deleted = before.flatMap((file) => (after.includes(file) ? [] : (sideByFile.get(file) ?? [])));
      records.push({ step, at, ...outcome, changes, deleted });
    }
  } finally {
    for (const side of sides) desk.clusters[side].stop();
  }
  return records;
}
