import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { withRebootAhead } from '../../../source/domain/run/machine/installation.ts';
import {
  getCommandTraits,
  type ReportedProgress,
  reportsGoingDown,
} from '../../../source/domain/run/machine/progress.ts';
import { identifyDefaultEntry } from '../../../source/domain/talos/boot-entries.ts';
import { parseBoots } from '../../../source/domain/timeline/boots.ts';
import { parseDefaultBootEntry, readBootedEntry } from '../../../source/talosctl/parse/boot-entries.ts';
import { parseServiceEventLines } from '../../../source/talosctl/parse/services.ts';
import { createUpgradeProgressParser } from '../../../source/talosctl/parse/upgrade-progress.ts';
import { bootStart, talosLine } from '../../helpers/kept-log.ts';

const read = (name: string): string =>
  readFileSync(new URL(`../../fixtures/real-split/${name}`, import.meta.url), 'utf8');

/** The time of each line is its number. */
function follow(name: string, action: 'upgrade' | 'reboot', ...flags: string[]) {
  const parser = createUpgradeProgressParser(getCommandTraits(action, [action, '--progress', 'plain', ...flags]), 0);
  const afterLine = read(name)
    .trimEnd()
    .split('\n')
    .map((line, index) => {
      parser.push('stderr', `${line}\n`, index + 1);
      return structuredClone(parser.progress());
    });
  parser.end(afterLine.length);
  return { afterLine, last: parser.progress() };
}

const listSteps = ({ steps }: ReportedProgress, wanted: string) =>
  steps.filter(({ state }) => state === wanted).map(({ name }) => name);

it('reads an installation without a reboot as installed, with the node still up', () => {
  // The parser takes its steps from the whole command, of which this call is the first part.
  const { afterLine, last } = follow('upgrade-no-reboot.stderr', 'upgrade', '--drain-timeout', '5m');
  expect(listSteps(withRebootAhead(last), 'done')).toEqual(['pull', 'install']);
  expect(last.problems).toEqual([]);
  expect(afterLine.some(reportsGoingDown)).toBe(false);
});

it('follows a power cycle from its drain to its uncordon, and takes no "error: … completed" for a problem', () => {
  const { last } = follow('reboot-drain-powercycle.stderr', 'reboot', '--drain', '--mode', 'powercycle');
  expect(listSteps(last, 'done')).toEqual(['drain', 'reboot', 'down', 'boot', 'services', 'uncordon']);
  expect(last).toMatchObject({ problems: [], evictions: [], isPostCheckPassed: true });
});

it('sees one reboot when talosctl reconnects and replays the boot', () => {
  const { afterLine, last } = follow('reboot-sole-control-plane-events-replayed.stderr', 'reboot');
  const duringReplay = afterLine.slice(270, 424);
  expect(new Set(duringReplay.map((progress) => listSteps(progress, 'running').join()))).toEqual(new Set(['services']));
  expect(duringReplay.some(reportsGoingDown)).toBe(false);
  expect(listSteps(last, 'done')).toEqual(['reboot', 'down', 'boot', 'services']);
  expect(last).toMatchObject({ problems: [], isPostCheckPassed: true });
});

it('tells the installed version from the running one by the boot loader', () => {
  const booted = readBootedEntry([JSON.parse(read('installed-bootedentry.json'))]);
  expect(booted).toBe('talos-v1.13.3.efi');
  expect(identifyDefaultEntry(parseDefaultBootEntry(read('installed-LoaderEntryDefault.bin')), booted)).toBe('v1.13.4');
});

it('takes a reboot for an upgrade only if the kernel log has an installation before it', () => {
  const at = Date.UTC(2027, 0, 2, 19, 50);
  const reboot = talosLine(at, 'reboot sequence: 10 phase(s)');
  const bootAfter = (lines: string) =>
    parseBoots(bootStart(at - 3_600_000) + lines + reboot + bootStart(at + 60_000)).at(-1);
  expect(bootAfter(read('installed-dmesg.txt').replaceAll('10.77.0.21: ', ''))).toMatchObject({ cause: 'upgrade' });
  expect(bootAfter('')).toMatchObject({ cause: 'requested' });
});

it('keeps the bad flag in the events of a kubelet that restarts', () => {
  const events = parseServiceEventLines(read('service-kubelet-bad-flag.txt'), 100_000);
  expect(events).toHaveLength(11);
  expect(events[1]).toEqual({
    state: 'Waiting',
    at: 92_000,
    message: expect.stringContaining('unknown flag: --max-podz'),
  });
  expect(events.at(-1)?.at).toBe(40_000);
});
