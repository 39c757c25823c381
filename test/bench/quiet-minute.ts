import { setTimeout as delay } from 'node:timers/promises';
import type { Lab } from './lab.ts';
import { type Figure, figure } from './report.ts';

const minuteMs = 60_000;

/** What one minute costs from now on. */
export async function minuteOf(lab: Lab): Promise<readonly Figure[]> {
  const before = lab.usage();
  const bytesBefore = lab.terminal.bytes();
  const startsBefore = lab.talosctlStarts();
  await delay(minuteMs);
  const after = lab.usage();
  const earlier = `${Math.round(before.residentMb)} MB a minute before`;
  return [
    figure('to the terminal', lab.terminal.bytes() - bytesBefore, 'bytes/min', 'at 120x40'),
    figure('talosctl starts', lab.talosctlStarts() - startsBefore, '/min'),
    figure('own processor time', after.ownMs - before.ownMs, 'ms/min'),
    figure('of the children', after.childrenMs - before.childrenMs, 'ms/min', 'simulated talosctl'),
    figure('resident memory', after.residentMb, 'MB', earlier),
  ];
}

/** When all three nodes are read whole, and nothing is on its way. */
export async function whenLoaded({ terminal, whenQuiet }: Lab): Promise<void> {
  for (const text of ['● healthy', 'etcd 3/3', 'Kubernetes v1', /m1mac .*healthy.* 11\/11 /]) {
    await terminal.waitFor(text);
  }
  await terminal.waitFor('following');
  // CPU is a difference of two readings, half a minute apart.
  await terminal.waitFor(/^ CPU [■· ]+\d+ % │/m, { timeoutMs: 60_000 });
  await whenQuiet();
}
