import { spawnSync } from 'node:child_process';
import { copyFileSync, existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import process from 'node:process';
import { setTimeout as delay } from 'node:timers/promises';
import { openTerminal, type Terminal } from '../../helpers/pty.ts';
import { type Home, makeHome, programFile } from '../lab.ts';
import { treeUsageOf } from '../processes.ts';
import { type Figure, figure, percentile } from '../report.ts';
import { type Ground, serveGround } from '../stand-in/ground.ts';

const runs = 10;
/** talos-tui counts as watched for 90 s after its start. One minute is measured within that time, and one after it. */
const settledMs = 20_000;
const idleMs = 60_000;

/** One program in its terminal, and how it is seen that it has got somewhere. */
interface Contender {
  readonly name: string;
  readonly start: (home: Home) => Terminal;
  /** null: it is ended. */
  readonly quit: string | null;
  readonly picture: RegExp;
  readonly health: (terminal: Terminal) => boolean;
  /** If `health` is less than the whole verdict. */
  readonly verdict?: (terminal: Terminal) => boolean;
}

const screen = { columns: 120, rows: 40 };

function ours({ talosctl, talosconfig, environment }: Ground): Contender {
  return {
    name: 'talos-tui',
    start: ({ folder, environment: home }) =>
      openTerminal({
        ...screen,
        args: [programFile, '--talosconfig', talosconfig, '--talosctl', talosctl],
        environment: { ...home, ...environment, XDG_CACHE_HOME: folder },
        cwd: folder,
      }),
    quit: 'q',
    picture: /nodes [\d?]+\/\d+/,
    verdict: (terminal) =>
      terminal
        .screen()
        .slice(1)
        .filter((line) => /● healthy.* \d+\/\d+/.test(line)).length >=
      Number(/nodes [\d?]+\/(\d+)/.exec(terminal.text())?.[1]),
    health(terminal) {
      const text = terminal.text();
      const nodes = Number(/nodes [\d?]+\/(\d+)/.exec(text)?.[1]);
      // As the machines say it, like the other's "Running".
      return text.split(/● (?:ready|healthy)/).length > nodes;
    },
  };
}

/** It shows one node at a time. Its talosctl is a copy, as memory that two contenders share would count half for each. */
function dashboard({ talosctl, talosconfig }: Ground, folder: string): Contender {
  const command = join(folder, 'talosctl');
  copyFileSync(talosctl, command);
  return {
    name: 'talosctl dashboard',
    start: ({ folder }) =>
      openTerminal({
        ...screen,
        command,
        args: ['dashboard', '--talosconfig', talosconfig],
        cwd: folder,
      }),
    quit: null,
    picture: /\(v\d/,
    health: (terminal) => /STAGE +√ Running/.test(terminal.text()),
  };
}

/** It shows the nodes as a tree, each with a mark for its state. */
function pilot({ talosconfig }: Ground, command: string): Contender {
  const health = /Control Plane \(\d+\)[^\n]*\n\W*[●◐○] \w/;
  return {
    name: 'talos-pilot',
    start: ({ folder }) =>
      openTerminal({
        ...screen,
        command,
        args: ['--config', talosconfig, '--log-file', join(folder, 'talos-pilot.log')],
        cwd: folder,
      }),
    quit: 'q',
    picture: health,
    health: (terminal) => health.test(terminal.text()),
  };
}

async function timed({ start, quit, picture, health, verdict = health }: Contender, home: Home) {
  const startedAt = performance.now();
  const terminal = start(home);
  try {
    await terminal.waitFor(picture);
    const first = performance.now() - startedAt;
    await terminal.waitFor(health);
    const healthy = performance.now() - startedAt;
    await terminal.waitFor(verdict);
    const whole = performance.now() - startedAt;
    // What is remembered for the next start is written at the end.
    if (quit !== null) terminal.write(quit);
    if (quit !== null) await terminal.waitForExit();
    return { first, healthy, whole };
  } finally {
    await terminal.close();
  }
}

/** Two minutes in which nothing happens: one while somebody looks, and one while nobody does. */
async function idle({ start, health }: Contender, home: Home) {
  const terminal = start(home);
  try {
    await terminal.waitFor(health);
    await delay(settledMs);
    const atStart = treeUsageOf(terminal.pid);
    const samples: number[] = [];
    for (const end = performance.now() + idleMs; performance.now() < end; await delay(1000))
      samples.push(treeUsageOf(terminal.pid).privateMb);
    const watched = (100 * (treeUsageOf(terminal.pid).cpuMs - atStart.cpuMs)) / idleMs;
    await delay(settledMs);
    const before = treeUsageOf(terminal.pid);
    const bytes = terminal.bytes();
    await delay(idleMs);
    const after = treeUsageOf(terminal.pid);
    return {
      watched,
      privateMb: percentile(samples, 0.5),
      share: (100 * (after.cpuMs - before.cpuMs)) / idleMs,
      memoryMb: after.memoryMb,
      bytes: terminal.bytes() - bytes,
    };
  } finally {
    await terminal.close();
  }
}

function findProgram(name: string): string | undefined {
  const folders = (process.env.PATH ?? '').split(delimiter);
  return folders.map((folder) => join(folder, name)).find((place) => existsSync(place));
}

/** The cluster of a real talosctl, if one is named; else a simulated one, whose talosctl starts as quickly. */
async function findGround(): Promise<Ground> {
  const talosconfig = process.env.TALOS_TUI_BENCH_TALOSCONFIG;
  const talosctl = findProgram('talosctl');
  if (!talosconfig || !talosctl) return serveGround();
  return { talosctl, talosconfig, environment: {}, isReal: true, close: async () => {} };
}

function contendersOn(ground: Ground, { folder }: Home): readonly Contender[] {
  if (!ground.isReal) return [ours(ground)];
  const other = findProgram('talos-pilot');
  return [ours(ground), dashboard(ground, folder), ...(other ? [pilot(ground, other)] : [])];
}

/** `--json` of a large cluster: that of a real talosctl, if one is named, or the practice fleet. */
function snapshotOfFleet({ talosctl }: Ground, { environment }: Home): Figure {
  const talosconfig = process.env.TALOS_TUI_BENCH_FLEET_TALOSCONFIG;
  const cluster = talosconfig ? ['--talosconfig', talosconfig, '--talosctl', talosctl] : ['--demo=fleet'];
  let count = 0;
  const times = [1, 2, 3].map(() => {
    const startedAt = performance.now();
    // The exit code is 1 if a node is unhealthy.
    const { stdout } = spawnSync(process.execPath, [programFile, ...cluster, '--json'], {
      env: { ...process.env, ...environment },
      maxBuffer: 2 ** 26,
    });
    count = JSON.parse(String(stdout)).nodes.length;
    return (performance.now() - startedAt) / 1000;
  });
  return figure(`talos-tui: snapshot of ${count} nodes`, percentile(times, 0.5), 's', 'goal for 500: 5 s');
}

/** The start and the idle cost of the whole process tree, beside `talosctl dashboard` and talos-pilot: they take turns. */
export async function beside(): Promise<readonly Figure[]> {
  const home = makeHome();
  const ground = await findGround();
  try {
    const contenders = contendersOn(ground, home);
    const times = contenders.map((): Awaited<ReturnType<typeof timed>>[] => []);
    // The first run fills the caches, and is listed apart.
    for (let run = 0; run <= runs; run++) {
      for (const [index, contender] of contenders.entries()) {
        const one = await timed(contender, home);
        times[index]?.push(one);
      }
    }
    const costs = await Promise.all(contenders.map((contender) => idle(contender, home)));
    const figures = contenders.flatMap(({ name }, index) => {
      const goal = (text: string): string => (index === 0 ? `; goal: ${text}` : '');
      const { watched = 0, share = 0, memoryMb = 0, privateMb = 0, bytes = 0 } = costs[index] ?? {};
      const median = (key: 'first' | 'healthy' | 'whole') =>
        percentile(
          (times[index] ?? []).slice(1).map((one) => one[key]),
          0.5,
        );
      return [
        figure(`${name}: first picture`, median('first'), 'ms', 'names from the last time, or data'),
        figure(
          `${name}: stage`,
          median('healthy'),
          'ms',
          name === 'talosctl dashboard' ? 'of one node' : `of all nodes${goal('a third of the dashboard’s')}`,
        ),
        figure(`${name}: whole verdict`, median('whole'), 'ms', `with services${goal('less than the dashboard')}`),
        figure(`${name}: first start`, times[index]?.[0]?.whole ?? 0, 'ms', 'to the whole verdict, once'),
        figure(`${name}: idle`, share, '%', `of a core, whole process tree${goal('2.5 %')}`),
        figure(`${name}: watched`, watched, '%', `of a core, whole process tree${goal('twice the dashboard')}`),
        figure(`${name}: memory`, memoryMb / 1.024, 'MiB', 'whole process tree, at idle'),
        figure(
          `${name}: private memory`,
          privateMb / 1.024,
          'MiB',
          `whole process tree, median of the watched minute${goal('85 MiB')}`,
        ),
        figure(`${name}: to the terminal`, bytes / 1000, 'kB/min', `at idle${goal('10 kB')}`),
      ];
    });
    return [...figures, snapshotOfFleet(ground, home)];
  } finally {
    await ground.close();
    home.remove();
  }
}
