import type { ReadStream } from 'node:tty';
import type { FirstPage, ProgramOptions } from '../../program/program-options.ts';
import { watchHangup } from '../../terminal/restore.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { startFromLastLaunch } from './early-start.ts';
import { takeOverTerminal } from './terminal.ts';

/** `firstPage` is a page to show before the live view, or null to open the live view directly. */
export async function openLiveView(
  program: ProgramOptions,
  firstPage: FirstPage | null,
  shutdown: Shutdown,
): Promise<void> {
  watchHangup(() => shutdown.begin({ kind: 'hangup' }));
  const stdin = process.stdin as ReadStream;
  // Raw mode is set immediately, so that the terminal does not echo keys into the first frame.
  stdin.setRawMode(true);
  const acquireTerminal = () => takeOverTerminal(program.framesPerSecond, shutdown);
  const earlyTerminal =
    firstPage === null && program.demo === null ? await startFromLastLaunch(program.flags, acquireTerminal) : null;
  return (await import('./run.ts')).runLiveView(program, firstPage, shutdown, earlyTerminal);
}
