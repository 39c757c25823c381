import { describe, expect, it } from 'vitest';
import { readArguments } from '../../../source/commands/all.ts';
import type { LogsRequest } from '../../../source/commands/logs/command.ts';
import { type LogsQuery, parseLogsQuery, shouldHideApiRequests } from '../../../source/commands/logs/query.ts';
import { matchesSearch } from '../../../source/domain/logs/filter.ts';
import { loadRegexEngine } from '../../../source/domain/logs/regex.ts';
import { createServiceLogSource } from '../../../source/domain/logs/source.ts';
import { AppError } from '../../../source/text/errors.ts';

await loadRegexEngine();

const now = Date.UTC(2026, 10, 23, 4, 48, 21);

function wanted(...argv: readonly string[]): LogsQuery {
  return parseLogsQuery(readArguments(['logs', ...argv]).request as LogsRequest, now);
}

describe('the logs query', () => {
  it('includes every selected source once', () => {
    expect(wanted('-s', 'etcd,kubelet', '-s', 'etcd', '--dmesg', '--events', '-k', 'kube-system/x')).toMatchObject({
      services: ['etcd', 'kubelet'],
      containers: ['kube-system/x'],
      kernel: true,
      events: true,
      since: null,
      tail: null,
      follow: false,
    });
  });

  it("selects only the previous boot's kernel log with --previous", () => {
    expect(wanted('--dmesg', '--previous')).toMatchObject({ kernel: false, previous: true });
    expect(() => wanted('--previous', '-f')).toThrow('--follow');
    expect(() => wanted('--previous', '-s', 'etcd')).toThrow('only kernel messages');
  });

  it('treats a static pod passed to -s as a container', () => {
    expect(wanted('-s', 'etcd,kube-apiserver')).toMatchObject({
      services: ['etcd'],
      containers: ['kube-apiserver'],
    });
  });

  it.each([
    ['10m', now - 600_000],
    ['-10m', now - 600_000],
    ['10min', now - 600_000],
    ['2 hours30mins', now - 9_000_000],
    ['1 Day', now - 86_400_000],
    ['2026-11-23T04:00Z', Date.UTC(2026, 10, 23, 4)],
  ])('parses --since %s', (text, since) => {
    expect(wanted('--since', text).since).toBe(since);
    expect(wanted('--until', text)).toMatchObject({ since: null, until: since });
  });

  it.each([
    ['debug', 1],
    ['info', 2],
    ['warn', 3],
    ['warning', 3],
    ['error', 4],
    ['fatal', 5],
    ['d', 1],
    ['I', 2],
    ['w', 3],
    ['E', 4],
    ['f', 5],
  ])('--level %s sets the minimum level to %i', (text, level) => {
    expect(wanted('--level', text).test.level).toBe(level);
  });

  it('--grep takes a regular expression in which lower case also matches upper case', () => {
    const { scan } = wanted('--grep', 'time(d)? out|/var/').test;
    if (!scan) throw new Error('nothing is looked for');
    expect(['Timed OUT', 'in /var/lib', 'timed in'].map((line) => matchesSearch(scan, line))).toEqual([
      true,
      true,
      false,
    ]);
  });

  it.each([
    [['--grep', '('], '--grep: invalid regular expression: missing closing )'],
    [['--grep', '(?=a)'], '--grep: look-around and back-references'],
    [['--level', 'loud'], '--level "loud"; use debug, info, warning, error, fatal'],
    [['--level', ' '], '--level is empty'],
    [
      ['--since', '10moons'],
      '--since: "10moons" is not a time; use e.g. 10m, 2h30m, 1d (ago), 04:20, 2026-11-23 04:20',
    ],
    [['--until', ''], '--until is empty'],
    [['--since', '1h', '--until', '2h'], '--since must be earlier than --until'],
    [['--until', '2h', '-f'], '--until does not work with --follow'],
    [['--tail', 'all'], '--tail needs a number of lines'],
    [['--tail', '0'], '--tail 0 prints nothing without --follow'],
    [['--tail=-1'], '--tail needs a number of lines'],
    [['-s', ''], '--service is empty'],
    [['--service=-x'], '"-x" is not a service'],
    [['-k', 'a b'], '"a b" is not a container'],
    [['\u001b]0;x\u0007'], '"" is not a node'],
  ])('%j is a usage error', (argv, message) => {
    expect(() => wanted(...argv)).toThrow(AppError);
    expect(() => wanted(...argv)).toThrow(message);
  });
});

it('machined API requests are hidden in a terminal unless --grep is given', () => {
  const [machined, kubelet] = ['machined', 'kubelet'].map((name) => createServiceLogSource('192.0.2.1', name)) as [
    ReturnType<typeof createServiceLogSource>,
    ReturnType<typeof createServiceLogSource>,
  ];
  const plain = wanted('-s', 'machined');
  expect(shouldHideApiRequests('columns', plain, [kubelet, machined])).toBe(true);
  expect(shouldHideApiRequests('columns', plain, [kubelet])).toBe(false);
  expect(shouldHideApiRequests('raw', plain, [machined])).toBe(false);
  expect(shouldHideApiRequests('json', plain, [machined])).toBe(false);
  expect(shouldHideApiRequests('columns', wanted('-s', 'machined', '--grep', 'Version'), [machined])).toBe(false);
});
