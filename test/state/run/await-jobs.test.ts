import { expect, it, onTestFinished, vi } from 'vitest';
import { minuteMs } from '../../../source/domain/base/duration.ts';
import { awaitJobs } from '../../../source/state/run/await-jobs.ts';
import type { EffectContext } from '../../../source/state/run/effect-context.ts';
import { runOf, signal } from './handlers/stubbed/handler-stubs.ts';

type Listing = readonly string[] | null;

/** The last listing repeats. */
async function waitThrough(...listings: readonly Listing[]) {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const messages: string[] = [];
  let reads = 0;
  let isAwaitingJobs = false;
  const listJobs = async () => listings[Math.min(reads++, listings.length - 1)];
  const context = {
    tools: { handlers: { listJobs }, limits: { jobWait: minuteMs }, now: () => Date.now() },
    state: () => ({ ...runOf([{ starts: 1 }]), isAwaitingJobs }),
    dispatch({ isWaiting }: { isWaiting: boolean }) {
      isAwaitingJobs = isWaiting;
    },
    reporter: () => ({ notify() {}, done() {} }),
    showMessage: (text: string) => messages.push(text),
  };
  await Promise.all([awaitJobs(context as unknown as EffectContext, signal), vi.advanceTimersByTimeAsync(minuteMs)]);
  return { reads, messages };
}

it('keeps waiting after a failed read, until the Job has ended', async () => {
  expect(await waitThrough(['shop/backup'], null, ['shop/backup'], [])).toEqual({ reads: 4, messages: [] });
});

it('names the Job at the limit if Kubernetes stays unreadable', async () => {
  expect((await waitThrough(['shop/backup'], null)).messages).toEqual([expect.stringContaining('shop/backup')]);
});

it('does not wait if the first read fails', async () => {
  expect(await waitThrough(null)).toEqual({ reads: 1, messages: [] });
});
