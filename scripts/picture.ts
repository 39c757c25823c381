/**
 * Makes the pictures in docs/images from the program itself: the living practice cluster, in a real terminal. Build
 * first. Takes a minute, for the processors' load is a difference of two readings.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Terminal } from '../test/helpers/pty.ts';
import { closeAllTerminals, openTerminal } from '../test/helpers/pty.ts';
import { type TerminalCell, terminalSvg } from './terminal-svg.ts';

const root = join(import.meta.dirname, '..');
const folder = join(root, 'docs/images');
const size = { columns: 124, rows: 26 };

interface Picture {
  readonly file: string;
  readonly title: string;
  /** What is started; by default the practice cluster. */
  readonly args?: readonly string[];
  /** Brings the program to where the picture is taken. */
  readonly show: (terminal: Terminal) => Promise<void>;
}

const twoLoads = /ryzen .* \d+ % .*\n.*intel .* \d+ % .*\n.*m1mac .* \d+ % /;

/** What must stand on the screen before it is complete. */
const complete: readonly RegExp[] = [
  /etcd 2\/3, tolerates 0/,
  /▸ intel .*kubelet failed.* 10\/11 /,
  /m1mac .*not responding .*member ✖/,
  /─ intel · kubelet log · following ─/,
  /▲ kubelet failed: exit code 1/,
  /E command failed/,
];

/** Breaks something of the selected node, by its place in the list of faults. */
async function breakIt(terminal: Terminal, place: number): Promise<void> {
  terminal.write('F');
  await terminal.waitFor('practice: faults of');
  terminal.write(`${'j'.repeat(place)}\r`);
  await terminal.waitFor('[x]');
  terminal.write('\x1b');
  await terminal.waitFor('HEALTH');
}

async function showNodes(terminal: Terminal): Promise<void> {
  await terminal.waitFor(twoLoads, { timeoutMs: 60_000 });
  terminal.write('G');
  await terminal.waitFor(/▸ m1mac/);
  await breakIt(terminal, 0);
  await terminal.waitFor(/m1mac .*not responding/);
  terminal.write('k');
  await terminal.waitFor(/▸ intel/);
  await breakIt(terminal, 3);
  for (const pattern of complete) await terminal.waitFor(pattern, { timeoutMs: 60_000 });
}

function cellsOf(terminal: Terminal): readonly (readonly TerminalCell[])[] {
  return Array.from({ length: size.rows }, (_row, row) =>
    Array.from({ length: size.columns }, (_column, column) => {
      const cell = terminal.cell(column, row);
      if (!cell) throw new Error(`There is no cell ${column}, ${row} on the screen.`);
      return cell;
    }),
  );
}

async function showLogs(terminal: Terminal): Promise<void> {
  await terminal.waitFor(/● healthy$/m);
  await terminal.waitFor(/m1mac .* 11\/11 /);
  terminal.write('Letcd all');
  await terminal.waitFor(/▸ \[ \] etcd · all control planes/);
  terminal.write('\t\x15kernel all');
  await terminal.waitFor(/▸ \[ \] kernel · all nodes/);
  terminal.write('\t\r');
  await terminal.waitFor(/6 logs: etcd, kernel of ryzen, intel, m1mac · following/);
  await terminal.waitFor(/ m1mac\/kernel /);
  terminal.write('/took too long\r');
  await terminal.waitFor(/paused.* · \/ took too long: [\d,]+ lines ─/);
  await terminal.waitFor(/a logs/);
}

async function showPlan(terminal: Terminal): Promise<void> {
  await terminal.waitFor(/● healthy$/m);
  terminal.write('u');
  await terminal.waitFor(/▸ \[ \] v/);
  terminal.write('\r3');
  await terminal.waitFor(/✔ ready/);
  await terminal.waitFor(/n next finding/);
}

/** One node is upgraded, as a user would; the picture is of the next one's question. */
async function showRun(terminal: Terminal): Promise<void> {
  await showPlan(terminal);
  terminal.write('4');
  await terminal.waitFor(/R start run/);
  terminal.write('R');
  await terminal.waitFor(/Type intel .*Esc: other keys/);
  terminal.write('intel');
  await terminal.waitFor(/Type intel .* intel/);
  terminal.write('\r');
  await terminal.waitFor(/Type m1mac .*Esc: other keys/, { timeoutMs: 180_000 });
}

/** The page of differences, with the cursor on a value that was changed by hand. */
async function showDrift(terminal: Terminal): Promise<void> {
  await terminal.waitFor(/2 nodes differ from the folder/, { timeoutMs: 60_000 });
  terminal.write('c');
  await terminal.waitFor(/1 in step, 2 differ/);
  terminal.write('G');
  await terminal.waitFor(/▸ machine\.sysctls/);
}

/** What follows from a clock that is off, and a second trouble. */
async function showDoctor(terminal: Terminal): Promise<void> {
  await terminal.waitFor(/clock 3 h behind/, { timeoutMs: 60_000 });
  terminal.write('h');
  await terminal.waitFor(/intel: its clock is/, { timeoutMs: 60_000 });
  await terminal.waitFor(/2 problems/, { timeoutMs: 60_000 });
  await terminal.waitFor((shown) => !shown.text().includes('reading '), { timeoutMs: 60_000 });
}

const bare = ['deploy', '--demo=bare', '192.168.1.101-103'];

async function showMachines(terminal: Terminal): Promise<void> {
  await terminal.waitFor(/c continue/, { timeoutMs: 60_000 });
}

async function showChoices(terminal: Terminal): Promise<void> {
  await showMachines(terminal);
  terminal.write('c');
  await terminal.waitFor(/No changes are needed/);
  const names = ['ryzen', 'intel', 'm1mac'];
  terminal.write('jjjjj');
  for (const name of names) terminal.write(`\r\x15${name}\rjjjjj`);
  await terminal.waitFor(/192\.168\.1\.103 +m1mac/);
  terminal.write('kkkkkkkkkkkk');
  await terminal.waitFor(/▸ disk for Talos/);
}

async function showDeployment(terminal: Terminal): Promise<void> {
  await showChoices(terminal);
  terminal.write('c');
  await terminal.waitFor(/w write the folder/);
  terminal.write('w');
  await terminal.waitFor(/Type \S+ to install Talos on it/, { timeoutMs: 60_000 });
}

const pictures: readonly Picture[] = [
  {
    file: 'nodes.svg',
    title:
      'talos-tui: three nodes; the kubelet on intel has failed, with its log below, and m1mac is not responding',
    show: showNodes,
  },
  {
    file: 'logs.svg',
    title: 'talos-tui: etcd and kernel logs of three nodes merged into one, with search matches highlighted',
    show: showLogs,
  },
  {
    file: 'upgrade.svg',
    title: 'talos-tui: the preflight of an upgrade: 21 checks, two of them with a warning',
    show: showPlan,
  },
  {
    file: 'upgrade-run.svg',
    title:
      'talos-tui: the run of an upgrade between two nodes: intel is verified, m1mac waits for its name to be typed',
    show: showRun,
  },
  {
    file: 'doctor.svg',
    title: 'talos-tui: the doctor names two troubles, and what follows from a clock that is off',
    args: ['--demo', '--fault', 'clock-off:intel', '--fault', 'disk-full:ryzen'],
    show: showDoctor,
  },
  {
    file: 'drift.svg',
    title:
      'talos-tui: where two of three nodes differ from the folder of configurations, with what one difference means',
    show: showDrift,
  },
  {
    file: 'deploy-machines.svg',
    title: 'talos-tui: three machines that wait for a configuration, with the hardware of the first',
    args: bare,
    show: showMachines,
  },
  {
    file: 'deploy-choices.svg',
    title: 'talos-tui: what can be chosen for a new cluster of three machines',
    args: bare,
    show: showChoices,
  },
  {
    file: 'deploy-run.svg',
    title: 'talos-tui: ryzen gets its configuration after its name was typed',
    args: bare,
    show: showDeployment,
  },
];

/** Those that are named, or all. */
const wanted = process.argv.slice(2);

async function take({ file, title, args = ['--demo'], show }: Picture): Promise<void> {
  const terminal = openTerminal({ args: ['dist/talos-tui.js', ...args], cwd: root, ...size });
  await show(terminal);
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, file), terminalSvg(cellsOf(terminal), title));
  // From every page; twice where a run is not over.
  terminal.write('\x03');
  terminal.write('\x03');
  await terminal.waitForExit();
}

try {
  for (const picture of pictures) {
    if (wanted.length === 0 || wanted.includes(picture.file)) await take(picture);
  }
} finally {
  await closeAllTerminals();
}
