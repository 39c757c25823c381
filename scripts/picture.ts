/**
 * Records the pictures in docs/images, and the screens in docs/upgrade.md, from a practice cluster in a real terminal.
 * Build first. `node scripts/picture.ts [SCENE…]` takes about five minutes for all scenes.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { closeAllTerminals, openTerminal, type Terminal } from '../test/helpers/pty.ts';
import { type ManualScreen, withScreen } from './reference/screens.ts';
import { animatedSvg, type Shot, terminalSvg } from './terminal-svg.ts';

const root = join(import.meta.dirname, '..');
const columns = 120;
const escapeKey = '\x1b';

const widthsByTerminal = new WeakMap<Terminal, number>();

function cellsOf(terminal: Terminal): Shot['rows'] {
  const length = widthsByTerminal.get(terminal) ?? columns;
  return terminal
    .screen()
    .map((_text, row) => Array.from({ length }, (_column, column) => terminal.cell(column, row) ?? []).flat());
}

interface Scene {
  readonly play: (terminal: Terminal) => Promise<void>;
  readonly width?: number;
  readonly rows: number;
  readonly args: string;
}

async function record({ play, width = columns, rows, args }: Scene): Promise<void> {
  const terminal = openTerminal({
    args: ['dist/talos-tui.js', ...args.split(' ')],
    // A dark background, which selects the program's own palette.
    environment: { COLORFGBG: '15;0' },
    cwd: root,
    columns: width,
    rows,
  });
  widthsByTerminal.set(terminal, width);
  await play(terminal);
  // Twice, because a run asks first. The program then deletes its practice cluster.
  terminal.write('\x03');
  terminal.write('\x03');
  await terminal.waitForExit();
}

function save(file: string, svg: string): void {
  writeFileSync(join(root, 'docs/images', file), svg);
}

function still(terminal: Terminal, file: string, title: string): void {
  save(file, terminalSvg(cellsOf(terminal), title));
}

/** Types the keys, and waits until the screen shows all of the patterns. */
async function press(terminal: Terminal, keys: string, ...patterns: readonly RegExp[]): Promise<void> {
  terminal.write(keys);
  await terminal.waitFor(() => patterns.every((pattern) => pattern.test(terminal.text())));
}

/** Turns `service-failed` on for the selected node. */
async function failKubelet(terminal: Terminal): Promise<void> {
  await press(terminal, 'F', /\] service-failed/);
  const faults = terminal.screen().filter((line) => /\[[ x]\] /.test(line));
  const row = faults.findIndex((line) => line.includes('service-failed'));
  await press(terminal, `g${'j'.repeat(row)}\r`, /\[x\] service-failed/);
  await press(terminal, escapeKey, /HEALTH/);
}

/** Enter comes on its own, because a name that arrives together with it counts as pasted. */
async function confirm(terminal: Terminal, name: string): Promise<void> {
  await press(terminal, name, new RegExp(`Type ${name} .*: ${name}`));
  await sleep(1000);
  terminal.write('\r');
}

/** The doctor has read everything. */
const diagnosed = /^(?![\s\S]*(reading |still looking))/;

/** At most `count` screens, evenly spread over the time until the pattern appears. */
async function timeLapse(terminal: Terminal, until: RegExp, count: number): Promise<Shot['rows'][]> {
  const screens: Shot['rows'][] = [];
  const timer = setInterval(() => screens.push(cellsOf(terminal)), 500);
  await terminal.waitFor(until, { timeoutMs: 300_000 }).finally(() => clearInterval(timer));
  const step = Math.ceil(screens.length / count);
  return screens.filter((_screen, index) => index % step === 0);
}

type Show = (caption: string, seconds: number, rows?: Shot['rows']) => void;

/** This has a larger terminal of its own, in the same proportions. */
async function filmLiveView(show: Show): Promise<void> {
  async function play(terminal: Terminal): Promise<void> {
    await terminal.waitFor(/● Everything is healthy/, { timeoutMs: 120_000 });
    show('Every node, its load and its log, on one screen', 6, cellsOf(terminal));
  }
  await record({ play, width: 160, rows: 38, args: '--demo' });
}

async function filmRepair(terminal: Terminal, show: Show): Promise<void> {
  await press(terminal, '', /f defragment ryzen/, /m1mac .* 11\/11 /, /ryzen · etcd log/, /routine lines hidden/);
  // The log is still loading.
  await sleep(3000);
  show('etcd is nearly full: the screen says what happened, and offers the repair', 5);
  await press(terminal, 'f', /Type ryzen /);
  await sleep(2000);
  show('Press f: you see the risks and the exact command', 4);
  await press(terminal, 'ryzen', /Type ryzen .*: ryzen/);
  show('Type the node’s name to confirm', 2);
  await sleep(1000);
  await press(terminal, '\r', /the member is healthy/);
  show('The database has shrunk from 1.9 GB to 21 MB', 2.5);
  await press(terminal, escapeKey, /● Everything is healthy/, /HEALTH/);
  await sleep(1000);
  show('The cluster is healthy again', 3);
}

async function filmUpgrade(terminal: Terminal, show: Show): Promise<void> {
  await press(terminal, 'u', /▸ {3}Talos v/);
  await press(terminal, '\r', /✔ Ready/, /\d+ passed/);
  show('Press u to upgrade: the plan says what each reboot will take down', 5);
  await press(terminal, 'R', /Type intel /, /while intel reboots/);
  await sleep(2000);
  await press(terminal, 'intel', /Type intel .*: intel/);
  show('You confirm each node', 3);
  await sleep(1000);
  await press(terminal, '\r', /✔ move pods/);
  const screens = await timeLapse(terminal, /Type m1mac /, 14);
  for (const rows of screens) show('The first node is upgraded and verified (time lapse)', 0.4, rows);
  await sleep(2000);
  await terminal.waitFor(/so far/);
  show('You see how the new version is doing before you confirm the next node', 4);
  await press(terminal, escapeKey, /^(?![\s\S]*Esc not now)/);
  await press(terminal, escapeKey, /HEALTH/);
}

async function followEtcdLogs(terminal: Terminal): Promise<void> {
  await press(terminal, 'Letcd all', /▸ \[ \] etcd +all control planes/);
  await press(terminal, '\r', /● Following/);
  await sleep(4000);
}

async function searchSlowRequests(terminal: Terminal): Promise<void> {
  await press(terminal, '/took too long\r', /Paused/, / · \/ took too long: [\d,]+ lines ─/);
}

/** The README's animation. */
async function story(terminal: Terminal): Promise<void> {
  const shots: Shot[] = [];
  const show: Show = (caption, seconds, rows = cellsOf(terminal)) => {
    shots.push({ rows, caption, seconds });
  };

  await filmLiveView(show);
  await filmRepair(terminal, show);
  await filmUpgrade(terminal, show);
  await followEtcdLogs(terminal);
  show('Press L for logs: here etcd on all three nodes, merged by time', 4);
  await searchSlowRequests(terminal);
  show('Press / to search them', 4);
  save(
    'demo.svg',
    animatedSvg(shots, 'talos-tui shows a cluster, repairs a nearly full etcd, upgrades a node, and searches the logs'),
  );
}

async function nodes(terminal: Terminal): Promise<void> {
  await press(terminal, '', /its volume is full/, /Its StorageClass allows/, /No space left/, /m1mac .* 11\/11 /);
  still(terminal, 'nodes.svg', 'The live view: postgres is down because its volume is full');
}

async function fleet(terminal: Terminal): Promise<void> {
  await terminal.waitFor(/nodes 49\d\/500 +apps \d.*what now/s, { timeoutMs: 120_000 });
  // The load and the log are still loading.
  await sleep(15_000);
  still(terminal, 'fleet.svg', 'The live view of 500 nodes, with the failing ones first');
}

/** An upgrade that breaks applications and is undone. These screens are text, so `talos-tui docs` shows them too. */
async function upgrade(terminal: Terminal): Promise<void> {
  const file = join(root, 'docs/upgrade.md');
  async function keep(name: ManualScreen, pattern: RegExp): Promise<void> {
    await terminal.waitFor(pattern, { timeoutMs: 600_000 });
    // The rest of the frame may still be on its way.
    await sleep(500);
    writeFileSync(file, withScreen(readFileSync(file, 'utf8'), name, terminal.picture().join('\n')));
  }

  await terminal.waitFor(/● Everything is healthy/);
  await press(terminal, 'u', /▸ {3}Talos v/);
  await press(terminal, '\r', /✔ Ready/);
  await keep('plan', /R start +backs up/);
  await press(terminal, 'R', /Type intel /);
  await confirm(terminal, 'intel');
  await keep('run', /intel is rebooting.*down +jellyfin/s);
  await terminal.waitFor(/Type m1mac /, { timeoutMs: 300_000 });
  await sleep(2000);
  await confirm(terminal, 'm1mac');
  await keep('stop', /Stopped: .*recommended/s);
  await press(terminal, 'Z', /Type intel /);
  await sleep(2000);
  await confirm(terminal, 'intel');
  await keep('back', /work again.*recommended/s);
}

async function logs(terminal: Terminal): Promise<void> {
  await press(terminal, '', /● Everything is healthy/, /m1mac .* 11\/11 /);
  await followEtcdLogs(terminal);
  await searchSlowRequests(terminal);
  still(terminal, 'logs.svg', 'The etcd logs of three nodes, merged, with search matches');
}

async function patterns(terminal: Terminal): Promise<void> {
  await press(terminal, '', /● Everything is healthy/, /m1mac .* 11\/11 /);
  await press(terminal, 'Lkubelet all', /▸ \[ \] kubelet +all nodes/);
  await press(terminal, '\r', /● Following/);
  await press(terminal, 'f', /HEALTH/);
  await press(terminal, escapeKey, /↵ open/);
  await press(terminal, 'gj', /▸ intel/);
  await failKubelet(terminal);
  await press(terminal, 'lcn1m\r', /only intel +new +E command failed/, /^(?![\s\S]*% read)/);
  still(terminal, 'log-patterns.svg', 'The patterns of three kubelet logs, with a new error that only intel has');
}

async function doctor(terminal: Terminal): Promise<void> {
  await terminal.waitFor(/intel: .*; ryzen: |ryzen: .*; intel: /);
  await press(terminal, 'h', /intel: .*clock/, /2 problems/, diagnosed);
  still(terminal, 'doctor.svg', 'The doctor lists two problems, with the effects of a wrong clock under it');
}

async function deploy(terminal: Terminal): Promise<void> {
  await terminal.waitFor(/↵ continue/);
  still(terminal, 'deploy.svg', 'Three machines waiting for a configuration, with the hardware of the first');
}

const scenes: readonly Scene[] = [
  { play: story, width: 100, rows: 24, args: '--demo --fault etcd-nearly-full:ryzen' },
  { play: nodes, rows: 28, args: '--demo --fault app-volume-full' },
  { play: fleet, rows: 32, args: '--demo=fleet' },
  { play: upgrade, width: 80, rows: 24, args: '--demo --fault upgrade-crashes-apps' },
  { play: logs, rows: 22, args: '--demo' },
  { play: patterns, rows: 22, args: '--demo' },
  { play: doctor, rows: 16, args: '--demo --fault clock-off:intel --fault disk-full:ryzen' },
  { play: deploy, rows: 24, args: 'deploy --demo=bare 192.168.1.101-103' },
];

const wanted = process.argv.slice(2);
const chosen = scenes.filter(({ play }) => wanted.length === 0 || wanted.includes(play.name));
// The scenes mostly wait, so they run together. One that fails does not stop the others.
await Promise.all(
  chosen.map((scene) =>
    record(scene).catch((error: unknown) => {
      console.error(`${scene.play.name} failed:`, error);
      process.exitCode = 1;
    }),
  ),
);
await closeAllTerminals();
