import { describe, expect, it } from 'vitest';
import { isRunning } from '../../helpers/computer.ts';
import { openLab } from '../../helpers/lab.ts';
import { logPane, newestLogLine, quit, selectedNode, whenHealthy, whenLogShown } from '../../helpers/live-view.ts';
import type { Terminal } from '../../helpers/pty.ts';

const size = { columns: 150, rows: 30 };

/** The first pictures may be seen half: the terminal has not said yet that it shows updates at once. */
const linesOf = (terminal: Terminal): readonly string[] => logPane(terminal)?.lines ?? [];

const whenEachLine = (terminal: Terminal, pattern: RegExp): Promise<void> =>
  terminal.waitFor(() => linesOf(terminal).every((line) => pattern.test(line)));

describe('the log pane', () => {
  it('follows the selected service on the selected node', async () => {
    const terminal = openLab({ scenario: { hasVaryingLoad: true } }).view(size);
    await whenHealthy(terminal);
    await whenLogShown(terminal, 'ryzen · kubelet log · following');
    terminal.write('j');
    await whenLogShown(terminal, 'intel · kubelet log · following');
    terminal.write('\tg');
    await whenLogShown(terminal, 'intel · apid log · following · API requests hidden (o)');
    await whenEachLine(terminal, /^Only API requests/);
    terminal.write('jj');
    await whenLogShown(terminal, 'intel · containerd log · following');
    // Soon after midnight the lines of yesterday have their day as well.
    await whenEachLine(terminal, /^(?:\d\d-\d\d )?\S+ [IW] (?:connecting|StopPod|container event|cleanup|ImageUpdate)/);
    // Back in the nodes, the service is still the one that was chosen.
    terminal.write('\x1b');
    await terminal.waitFor(/^─ intel ─/m);
    terminal.write('k');
    await whenLogShown(terminal, 'ryzen · containerd log · following');
    await quit(terminal);
  });

  it('stays responsive during a log flood, and can pause and resume', async () => {
    const lab = openLab({ faults: ['log-flood:ryzen'] });
    const terminal = lab.view(size);
    await whenHealthy(terminal);
    const isFlood = () => newestLogLine(terminal)?.includes('Error syncing pod') === true;
    await terminal.waitFor(/\d{3}× E Error syncing pod/);
    terminal.write('j');
    await terminal.waitFor(() => selectedNode(terminal) === 'intel');
    terminal.write('k?');
    await terminal.waitFor('─ keys of this page');
    terminal.write('?l');
    await terminal.waitFor(isFlood);
    terminal.write('k');
    const unseen = () =>
      Number((/paused, ([\d,]+) new/.exec(logPane(terminal)?.title ?? '')?.[1] ?? '0').replaceAll(',', ''));
    await terminal.waitFor(() => unseen() > 1000);
    terminal.write('G');
    await terminal.waitFor(() => logPane(terminal)?.title.startsWith('▸ ryzen · kubelet log · following') === true);
    const newest = newestLogLine(terminal);
    await terminal.waitFor(() => isFlood() && newestLogLine(terminal) !== newest);
    await quit(terminal);
    expect(lab.talosctl.pids().filter(isRunning)).toEqual([]);
  });

  it('does not block quitting when talosctl has stalled', async () => {
    const lab = openLab({ faults: ['log-stall:ryzen'] });
    const terminal = lab.view(size);
    await whenHealthy(terminal);
    await whenLogShown(terminal, 'ryzen · kubelet log · following');
    const { pids, calls } = lab.talosctl;
    const stalled = pids().filter((pid, index) => calls()[index]?.startsWith('logs kubelet ') && isRunning(pid));
    expect(stalled).toHaveLength(1);
    terminal.write('j');
    await whenLogShown(terminal, 'intel · kubelet log · following');
    terminal.write('k');
    await whenLogShown(terminal, 'ryzen · kubelet log · following');
    await quit(terminal);
    expect(pids().filter(isRunning)).toEqual([]);
  });
});
