import { expect, it } from 'vitest';
import { compactCommandLines, fullCommandLines, plannedStepLines } from '../../../source/ui/text/command-lines.ts';
import { lineToText } from '../../../source/ui/text/lines.ts';
import { type ProgressPhase, stepLines } from '../../../source/ui/text/progress.ts';

const hash = '613e1592'.repeat(8);
const flags = "--talosconfig '/home/kim/my files/config' --context homelab";
const upgrade = (node: string): string =>
  `talosctl upgrade --image factory.talos.dev/metal-installer/${hash}:v1.13.3 -n ${node} ${flags}`;

it.each([40, 80, 120, 200])('an exact command loses no character at %i columns', (columns) => {
  const lines = fullCommandLines(upgrade('10.0.0.1'), columns).map(lineToText);
  expect(lines.join('').replaceAll(' ', '')).toBe(upgrade('10.0.0.1').replaceAll(' ', ''));
  expect(lines.filter((line) => line.length > columns)).toEqual([]);
});

it('a plan lists shared flags only once, and every image in full', () => {
  const steps = ['10.0.0.1', '10.0.0.2'].map((node) => ({ title: node, commands: [upgrade(node)] }));
  expect(plannedStepLines(steps, 200).map(lineToText).slice(3)).toEqual([
    ' 10.0.0.2',
    `   talosctl upgrade --image factory.talos.dev/metal-installer/${hash}:v1.13.3 -n 10.0.0.2`,
    '',
    ` Every command also has ${flags}`,
  ]);
});

it('a plan keeps a flag that differs', () => {
  const commands = [`talosctl a ${hash} --context one`, `talosctl b ${hash.slice(0, -1)}0 --context two`];
  const lines = plannedStepLines([{ title: '', commands }], 120).map((line) => lineToText(line).trim());
  expect(lines).toEqual(expect.arrayContaining(commands));
});

it('a command never breaks between a flag and its value', () => {
  expect(compactCommandLines(['talosctl reboot -e 10.0.0.2 -n 10.0.0.1'], 38).map(lineToText)).toEqual([
    '   talosctl reboot -e 10.0.0.2',
    '     -n 10.0.0.1',
  ]);
});

it('a bar is never full before its phase is done, and a slow phase says so', () => {
  const drain: ProgressPhase = {
    name: 'drain',
    state: 'running',
    startedAt: 0,
    endedAt: null,
    usualMs: 60_000,
  };
  const at = (now: number, isLate = false): string =>
    stepLines([{ ...drain, isLate }], now, 120)
      .map(lineToText)
      .join();
  expect(at(30_000)).toMatch(/ ■{20}·{20} +30 s$/);
  expect(at(600_000, true)).toMatch(/■·+ +10 min, usually 1 min/);
});

it('a plan collapses many commands that differ only by node into one with a node list', () => {
  const commands = ['a -n n1', 'a -n n2', 'a -n n3', 'a -n n4', 'b -n n1', 'b -n n2'];
  expect(plannedStepLines([{ title: 'pull', commands }], 80).map(lineToText)).toEqual([
    ' pull',
    '   a -n n1',
    '   the same command for n2, n3, n4',
    '   b -n n1',
    '   b -n n2',
    '',
  ]);
});
