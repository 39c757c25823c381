import { expect, it, onTestFinished, vi } from 'vitest';
import { createLoginGate } from '../../source/jump/logins.ts';

const throttled = 'kex_exchange_identification: read: Connection reset by peer';

it.each([
  ['keeps trying while the server throttles logins that have worked', [null, ...Array(9).fill(throttled)], 'works'],
  ['pauses if the throttling does not end', [null, ...Array(10).fill(throttled)], 'paused'],
  ['pauses soon if no second login has ever worked', Array(3).fill(throttled), 'paused'],
  ['pauses soon after other failures', [null, ...Array(3).fill('Connection refused')], 'paused'],
])('the login gate %s', async (_, outputs, status) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const gate = createLoginGate({ host: { destination: 'jump', port: null }, controlPath: '/nonexistent/socket' });
  for (const output of outputs) void gate.attempt(async () => output);
  await vi.advanceTimersByTimeAsync(30_000);
  expect(gate.status()).toBe(status);
});
