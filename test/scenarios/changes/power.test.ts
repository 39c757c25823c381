import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { AuditEntry } from '../../../source/state/audit.ts';
import { eventually } from '../../helpers/computer.ts';
import type { Exit } from '../../helpers/pty.ts';
import { drive, expectNothingRuns, type RunDriver } from '../../helpers/run-driver.ts';
import { killAll, openRunPractice, type RunPractice, type RunPracticeOptions } from '../../helpers/run-practice.ts';
import { practiceTalosctl } from '../../helpers/simulation/talosctl.ts';
import { installTalosctl } from '../../helpers/talosctl-programs.ts';

const left = { exitCode: 0, signal: 0 } as const satisfies Exit;
const escapeKey = '\x1b';

interface TableOptions extends RunPracticeOptions {
  readonly args?: readonly string[];
}

/** The nodes of a cluster, with etcd read. */
async function openTable({ args = [], ...options }: TableOptions = {}): Promise<RunDriver> {
  const lab = await openRunPractice({ ...options });
  const run = drive(lab, lab.open(args));
  await run.sees(/etcd \d\/3/);
  await run.sees(/^ ▸ \S+ /m);
  return run;
}

/** Presses the key until the row with the cursor is meant. */
async function moveTo({ terminal, sees, key }: RunDriver, wanted: RegExp, by = 'j'): Promise<void> {
  const row = (): number => terminal.screen().findIndex((line) => line.startsWith(' ▸ '));
  const current = (): string => terminal.screen()[row()] ?? '';
  // The values of a node also change by themselves, and rows move when a fact appears above them.
  const place = (): string => (by === 'j' ? current().replace(/[●▲✖○◆].*/, '') : current());
  for (let presses = 0; presses < 20 && !wanted.test(current()); presses += 1) {
    const before = place();
    key(by);
    await sees(() => place() !== before);
  }
  expect(current()).toMatch(wanted);
}

/** Puts the cursor on the node, and opens the page with this title for it. */
async function openPage(run: RunDriver, name: string, page: string, title: string, verdict: RegExp) {
  await moveTo(run, new RegExp(`^ ▸ ${name} `));
  run.key(page);
  await run.sees(new RegExp(`^ ${verdict.source} .*${title.toLowerCase()} ${name}`, 'm'));
}

const readyVerdict = /✔ Ready/;

/** Chooses the value of the option. */
async function choose(run: RunDriver, option: string, value: string): Promise<void> {
  const findRow = (pattern: RegExp): number => run.terminal.screen().findIndex((line) => pattern.test(line));
  const isAbove = findRow(new RegExp(`^ +${option} `)) < findRow(/^ ▸ /);
  await moveTo(run, new RegExp(`^ ▸ +${option} `), isAbove ? 'k' : 'j');
  await moveTo(run, new RegExp(` ${option} +${value}`), ' ');
}

/** Begins the run of the one node, and confirms it. */
async function begin(run: RunDriver, name: string): Promise<void> {
  await run.start('R start');
  await run.confirm(name);
}

/** Ends the talosctl that hangs, and what is waited for after it. */
async function endTalosctl(run: RunDriver, answer: string): Promise<void> {
  await run.choose('E', 'end');
  await expectNothingRuns(run.lab);
  await run.sees('W stop waiting');
  await run.sees(answer);
  run.key('W');
}

/** From the report back to the nodes. */
async function backToTable(run: RunDriver): Promise<void> {
  run.key(escapeKey);
  await run.sees(/NODE +HEALTH/);
}

/** The nodes for which this was started, in order. */
const started = ({ talosctl }: RunPractice, verb: string): readonly string[] =>
  talosctl
    .calls()
    .filter((call) => new RegExp(`(^| )${verb} --wait`).test(call))
    .map((call) => / -n (\S+)/.exec(call)?.[1] ?? '');

/** What the audit log has of this, as "192.168.1.102 begun". */
const audited = ({ stateFolder }: RunPractice, verb: string): readonly string[] =>
  readFileSync(join(stateFolder, 'audit.jsonl'), 'utf8')
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line) as AuditEntry)
    .filter(({ what }) => what.includes(verb))
    .map(({ node, outcome }) => `${node} ${outcome}`);

const intel = '192.168.1.102';
const m1mac = '192.168.1.103';

/** Marks intel and m1mac. */
async function markTwo(run: Awaited<ReturnType<typeof openTable>>): Promise<void> {
  const { sees, key } = run;
  await moveTo(run, /^ ▸ intel /);
  key(' ');
  await sees(/\* +intel[\s\S]* ▸ m1mac/);
  key(' ');
  await sees('2 marked');
}

it('reboots two marked nodes in turn, confirms each separately, and resumes after kill -9', async () => {
  const run = await openTable();
  const { lab, sees, key } = run;
  await markTwo(run);
  key('R');
  await sees(/✔ Ready to reboot 2 nodes/);
  const rebootIntel = lab.talosctl.hold('reboot');
  await begin(run, 'intel');
  await sees(/▸ intel +◆/);
  await eventually(() => expect(started(lab, 'reboot')).toEqual([intel]));
  killAll([run.terminal.pid]);
  await run.terminal.waitForExit();
  rebootIntel();
  const second = drive(lab, lab.open(['upgrade']));
  await second.sees(/intel +✔ rebooted/);
  const rebootM1mac = lab.talosctl.hold('reboot');
  await second.confirm('m1mac');
  await second.sees(/▸ m1mac +◆/);
  await eventually(() => expect(started(lab, 'reboot')).toEqual([intel, m1mac]));
  killAll([...lab.supervisors(), second.terminal.pid]);
  await second.terminal.waitForExit();
  rebootM1mac();
  const third = drive(lab, lab.open(['upgrade']));
  await third.sees('Complete: 2 of 2 nodes rebooted');
  expect(started(lab, 'reboot')).toEqual([intel, m1mac]);
  expect(audited(lab, 'reboot')).toEqual([
    `${intel} begun`,
    `${intel} exit code 0`,
    `${m1mac} begun`,
    `${m1mac} its result is unknown`,
  ]);
  expect(await third.quit()).toEqual(left);
  await expectNothingRuns(lab);
});

it('stops and retries a hanging shutdown, and shows the node healthy once it is powered on', async () => {
  const run = await openTable({ faults: ['shutdown-hangs:intel'] });
  const { lab, sees } = run;
  await openPage(run, 'intel', 'X', 'Shut down', readyVerdict);
  await begin(run, 'intel');
  await sees(/▸ intel +◆/);
  // The node has begun: else nothing is to be waited for.
  await sees(/[⠋⠙⠸⠴⠦⠇✔] (move pods|shut down|reboot)/);
  run.key('l');
  await sees(/phase: \w+ action: START/);
  expect(started(lab, 'shutdown')).toEqual([intel]);
  await endTalosctl(run, 'intel is shutting down.');
  await sees('─ what now');
  lab.practice.clearFaults();
  await sees(/r try intel again/);
  run.key('r');
  await run.confirm('intel');
  await sees(/intel +✔ shut down, now offline/);
  await sees('Complete: 1 node shut down');
  await sees('Power the machine on by hand');
  await backToTable(run);
  lab.practice.clearFaults();
  await sees(/ intel .*● healthy/);
  expect(started(lab, 'shutdown')).toEqual([intel, intel]);
  expect(await run.quit()).toEqual(left);
});

it('reports the dead member left by a non-graceful reset, and removes it on the etcd page', async () => {
  const run = await openTable();
  const { lab, sees, key } = run;
  await openPage(run, 'intel', 'W', 'Reset', readyVerdict);
  await choose(run, 'graceful', 'no');
  await choose(run, 'snapshot', 'no');
  await begin(run, 'intel');
  await sees(/intel +✔ reset, now offline/);
  await sees('The etcd member of intel stays. Remove it: talos-tui fix remove-member');
  await backToTable(run);
  key('e');
  await sees(/^ . intel .*✖ not responding/m);
  await moveTo(run, /^ ▸ intel /);
  // One try that failed is not enough to call it dead.
  await sees('x remove this dead member');
  key('x');
  await sees(/Type intel to [\s\S]*Esc: not now/);
  key('intel');
  await sees(/Type intel to .*: intel/);
  key('\r');
  await sees('✔ Remove etcd member intel: done.');
  expect(audited(lab, 'remove-member')).toHaveLength(2);
  expect(await run.quit()).toEqual(left);
});

it('breaking quorum needs a typed override; a reboot that never starts can be aborted', async () => {
  const run = await openTable({ faults: ['node-down:m1mac', 'reboot-fails:intel'] });
  const { lab, sees, key } = run;
  await sees(/✖ m1mac is not responding/);
  // The node with the problem was selected automatically.
  await sees(/^ ▸ m1mac /m);
  key('g');
  await sees(/^ ▸ ryzen /m);
  await openPage(run, 'intel', 'R', 'Reboot', /✖ Blocked: fix 1 problem/);
  // What is ended in the midst of a drain would be left cordoned.
  await choose(run, 'drain first', 'no');
  await sees('etcd would have no quorum without intel');
  key('R');
  await sees(/^▸ R: (a check blocks it|still looking for an unfinished run)/m);
  expect(lab.journals()).toEqual([]);
  for (const [check, wrong, word] of [
    ['etcd', 'ryzen', 'intel'],
    ['Quorum', 'intel', 'break quorum'],
  ] as const) {
    key('n');
    await sees(new RegExp(`^ ▸ .*blocked +${check}( |$)`, 'm'));
    key('o');
    for (const typed of [wrong, word]) {
      await sees(new RegExp(`^ Type ${word} to override it: *(✖ .*|Esc cancels)$`, 'm'));
      key(typed);
      await sees(new RegExp(`to override it: ${typed}`));
      key('\r');
      await sees((shown) => !shown.text().includes(`to override it: ${typed}`));
    }
  }
  await sees(/✔ Ready to reboot \S+ +2 overridden/);
  await begin(run, 'intel');
  await sees(/▸ intel +◆/);
  // The node has begun: it is on its way, and stays so.
  await sees(/[⠋⠙⠸⠴⠦⠇✔] (move pods|shut down|reboot)/);
  run.key('l');
  await sees(/phase: \w+ action: START/);
  await endTalosctl(run, 'talosctl has ended, but intel is not rebooted yet');
  await sees('You stopped talosctl: the reboot of intel is not finished.');
  await run.choose('x', 'end');
  await sees('Ended early: no node rebooted');
  expect(started(lab, 'reboot')).toEqual([intel]);
  expect(await run.quit()).toEqual(left);
});

it('stops counting an etcd member as soon as talosctl reports that its node goes down', async () => {
  const run = await openTable();
  const own = practiceTalosctl(run.lab.practice.directory);
  const other = practiceTalosctl((await openRunPractice()).practice.directory);
  // The reboot goes to a copy of the cluster, so no read can show it.
  installTalosctl(run.lab.sandbox, (call) => (call.args[0] === 'reboot' ? other : own)(call));
  await openPage(run, 'intel', 'R', 'Reboot', readyVerdict);
  await begin(run, 'intel');
  await run.sees(/etcd 2\/3/);
  expect(run.lab.mutating()).toHaveLength(1);
});

const countDeletedPods = ({ stateFolder }: RunPractice): number =>
  readFileSync(join(stateFolder, 'audit.jsonl'), 'utf8').match(/"DELETE","[^"]*\/pods\/.*"begun"/g)?.length ?? 0;

it('a shutdown stops a pod that its budget never lets go, once that is overridden', async () => {
  const run = await openTable({ faults: ['budget:m1mac'] });
  await openPage(run, 'm1mac', 'X', 'Shut down', /✖/);
  run.key('n');
  await run.sees('to override it, press o');
  await run.choose('o', 'm1mac');
  await begin(run, 'm1mac');
  await eventually(() => expect(started(run.lab, 'shutdown')).toHaveLength(1));
  expect(countDeletedPods(run.lab)).toBe(1);
});

it.each([
  ['stops it once that is confirmed', 1, 'the node is drained'],
  ['leaves it running if that is skipped', 0, 'not drained after'],
])('a drain asks about a pod that its budget never lets go, and %s', async (_, deleted, end) => {
  const run = await openTable({ faults: ['budget:m1mac'], config: { upgrade: { drainTimeout: 20 } } });
  await moveTo(run, /^ ▸ m1mac /);
  run.key('O');
  await run.sees('Type delete to stop default/database-m1mac-0 anyway');
  await run.sees('restarts    database-m1mac');
  if (deleted) await run.confirm('delete');
  else await run.otherKeys().then(() => run.key('s'));
  await run.confirm('m1mac');
  await run.sees(end);
  expect(countDeletedPods(run.lab)).toBe(deleted);
});
