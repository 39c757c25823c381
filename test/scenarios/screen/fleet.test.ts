import { describe, expect, it } from 'vitest';
import { createFleetScenario } from '../../../source/simulator/cluster/clusters.ts';
import { openLab } from '../../helpers/lab.ts';
import { quit, selectedNode } from '../../helpers/live-view.ts';
import type { Terminal } from '../../helpers/pty.ts';

/** The names in the rows of the table, from the first one on the screen. */
function names(terminal: Terminal): readonly string[] {
  return terminal
    .screen()
    .map((line) => /^ [▸ ] ((?:control|worker)-\d+) /.exec(line)?.[1])
    .filter((name) => name !== undefined);
}

const faults = ['service-failed:worker-117', 'not-ready:worker-233', 'cordoned:worker-042', 'node-down:worker-404'];

describe('a fleet of 500 nodes', () => {
  it('keeps the selection when sorted and filtered', async () => {
    const lab = openLab({ scenario: createFleetScenario(500, Date.now()), faults });
    const terminal = lab.view({ columns: 150, rows: 40 });
    await terminal.waitFor(
      /^ fleet .* nodes 497\/500 .*\n ✖ worker-404 is not responding; worker-117: kubelet failed; 1 more/m,
    );
    // The worst node is selected, until the user selects one.
    await terminal.waitFor(() => selectedNode(terminal) === 'worker-404');
    terminal.write('gjjj');
    await terminal.waitFor(() => selectedNode(terminal) === 'control-1');
    expect(names(terminal).slice(0, 4)).toEqual(['worker-404', 'worker-117', 'worker-233', 'control-1']);
    terminal.write('j');
    await terminal.waitFor(() => selectedNode(terminal) === 'control-2');

    // By health: who is not well comes first.
    terminal.write('s');
    await terminal.waitFor(/ by health · 1–\d+ of 500$/m);
    expect(names(terminal).slice(0, 5)).toEqual(['worker-404', 'worker-117', 'worker-233', 'control-1', 'control-2']);
    expect(selectedNode(terminal)).toBe('control-2');

    // The other way round: it is still selected, and on the screen.
    terminal.write('S');
    await terminal.waitFor(/ by health, reversed · \d+–\d+ of 500$/m);
    expect(selectedNode(terminal)).toBe('control-2');
    terminal.write('G');
    await terminal.waitFor(() => selectedNode(terminal) === 'worker-404');
    expect(names(terminal).slice(-3).toSorted()).toEqual(['worker-117', 'worker-233', 'worker-404']);

    terminal.write('S');
    await terminal.waitFor(/ by health · 1–\d+ of 500$/m);
    expect(selectedNode(terminal)).toBe('worker-404');

    // Within the order, the filter; it goes into reasons, too.
    terminal.write('/worker-23\r');
    await terminal.waitFor(/ by health · 10 shown, 500 total$/m);
    expect(names(terminal)).toHaveLength(10);
    expect(names(terminal)[0]).toBe('worker-233');
    terminal.write('\x1b');
    await terminal.waitFor(/ by health · 1–\d+ of 500$/m);
    terminal.write('/kubelet\r');
    await terminal.waitFor(/ by health · 1 shown, 500 total$/m);
    expect(names(terminal)).toEqual(['worker-117']);
    terminal.write('\x1b');
    await terminal.waitFor(/ by health · 1–\d+ of 500$/m);
    expect(names(terminal)[0]).toBe('worker-404');

    // A change is put in its place while one looks.
    lab.fault('service-failed:worker-300');
    await terminal.waitFor(() => names(terminal).indexOf('worker-300') === 3);
    await quit(terminal);
  });
});
