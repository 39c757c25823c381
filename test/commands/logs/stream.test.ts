import { afterEach, expect, it, vi } from 'vitest';
import { readArguments } from '../../../source/commands/all.ts';
import { createChangingFormatter } from '../../../source/commands/logs/changing-format.ts';
import type { LogsRequest } from '../../../source/commands/logs/command.ts';
import { printLogsOnce } from '../../../source/commands/logs/once.ts';
import { parseLogsQuery } from '../../../source/commands/logs/query.ts';
import { createLogArchive } from '../../../source/domain/logs/archive.ts';
import { loadRegexEngine } from '../../../source/domain/logs/regex.ts';
import { createContainerLogSource } from '../../../source/domain/logs/source.ts';
import { abortableDelay } from '../../../source/state/pause.ts';
import { createFailoverChannel } from '../../../source/state/reader/channel.ts';
import { createEndpointSelector } from '../../../source/state/reader/endpoints.ts';
import { createTalosClient } from '../../../source/talosctl/client.ts';
import type { TalosctlRunner } from '../../../source/talosctl/runner.ts';
import { ended } from '../../helpers/log-lab.ts';

afterEach(() => vi.useRealTimers());

const nodeNames = (address: string): string => address;
const style = { nodeNames, kind: 'raw', colours: false, isOne: true, clock: Date.now } as const;
const source = createContainerLogSource('a', 'shop/db-0:app:1');
const numbers = Array.from({ length: 20_000 }, (_, index) => index);

/** Prints 20 MB, and waits while its output is paused. */
const follow: TalosctlRunner['follow'] = async ({ onStdoutOpen, onBytes, signal }) => {
  let pause: PromiseWithResolvers<void> | undefined;
  onStdoutOpen?.({
    pause() {
      pause = Promise.withResolvers();
    },
    resume: () => pause?.resolve(),
  });
  for (const number of numbers) {
    await pause?.promise;
    if (signal.aborted) return ended();
    onBytes(Buffer.from(`a: 2026-11-23T04:20:00Z stdout F ${'x'.repeat(1000)} ${number}\n`));
  }
  return ended('', 0);
};

it.each([
  [[], numbers],
  [['--exclude', '[1-8]$', '--exclude', '9$'], numbers.filter((number) => number % 10 === 0)],
  [
    ['--grep', ' 15000$', '-C', '1'],
    [14_999, 15_000, 15_001],
  ],
])('prints a long log to a slow reader in little memory, with the options %j', async (options, expected) => {
  await loadRegexEngine();
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  const stop = async () => {};
  const client = createTalosClient({ follow, stop, run: () => Promise.reject(new Error('only logs are read')) });
  const channel = createFailoverChannel(client, createEndpointSelector(['a']), { onAnswer() {}, onFailure() {} });
  const printed: number[] = [];
  let maxBytes = 0;
  const exitCode = printLogsOnce(
    {
      wanted: parseLogsQuery(readArguments(['logs', '-k', 'db', ...options]).request as LogsRequest, 0),
      nodes: [],
      sources: [source],
      nodeNames,
      style,
      format({ ring, line }) {
        maxBytes = Math.max(maxBytes, ring.bytes);
        printed.push(Number(ring.text(line).split(' ').at(-1)));
        return '';
      },
      output: { write: () => abortableDelay(60_000).then(() => true) },
      signal: new AbortController().signal,
    },
    { client, channel, stop, readContainerHistories: async () => null },
  );
  await vi.advanceTimersByTimeAsync(3_600_000);
  expect(await exitCode).toBe(0);
  expect(printed).toEqual(expected);
  expect(maxBytes).toBeLessThan(5_000_000);
});

it('adds prefixes to followed lines once a second pod matches, but not for a restart', () => {
  const archive = createLogArchive(1_000_000);
  const note = vi.fn();
  const { format, setSources } = createChangingFormatter(style, note);
  function formatLineOf(name: string): string {
    const ring = archive.open({ ...source, name });
    archive.append(ring, Buffer.from('up'), 0, 2, null, 0, 0);
    setSources([ring.source]);
    return format({ ring, line: 0 });
  }
  expect(formatLineOf('shop/db-0:app:1')).toBe('up');
  expect(formatLineOf('shop/db-0:app:2')).toBe('up');
  expect(formatLineOf('shop/db-1:app:3')).toBe('a shop/db-1:app: up');
  expect(note).toHaveBeenCalledExactlyOnceWith(expect.stringContaining('a shop/db-0:app'));
});
