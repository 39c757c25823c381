import { expect } from 'vitest';
import { eventually, isRunning, until } from './computer.ts';
import { type Lab, openLab } from './lab.ts';
import { whenLogShown } from './live-view.ts';
import type { Terminal } from './pty.ts';
import { waitForScreen } from './terminal-state.ts';

/** Wide enough for the log, which is then followed. */
export const sizeWithLog = { columns: 120, rows: 30 };

/** Opens the live view while one talosctl hangs and ignores SIGTERM. `children` are that one and the two streams. */
export async function openHangingView(open = (lab: Lab): Terminal => lab.view(sizeWithLog)) {
  const lab = openLab({ faults: ['hang:m1mac'], poll: { probeTimeout: 60 } });
  const terminal = open(lab);
  await waitForScreen(terminal, /ryzen .*● healthy[\s\S]*intel .*● healthy/);
  await whenLogShown(terminal, 'ryzen · kubelet log · following');
  const running = (begin: RegExp): readonly number[] => {
    const calls = lab.talosctl.calls();
    return lab.talosctl.pids().filter((pid, index) => begin.test(calls[index] ?? '') && isRunning(pid));
  };
  const patterns = [/^events /, /^logs kubelet /, /^get machinestatus .* -n 192\.168\.1\.103 /];
  await until(() => patterns.every((pattern) => running(pattern).length > 0));
  return { lab, terminal, children: patterns.flatMap(running) };
}

export const expectNoTalosctl = ({ talosctl }: Lab): Promise<void> =>
  eventually(() => expect(talosctl.pids().filter(isRunning)).toEqual([]));
