import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { createHomelabScenario, type Scenario } from '../../../source/simulator/practice/practice.ts';
import { eventually, isRunning } from '../../helpers/computer.ts';
import { type Lab, openLab } from '../../helpers/lab.ts';
import {
  addresses,
  expectHeard,
  healthyRow,
  kubeletFailed,
  logPane,
  newestLogLine,
  quit,
  whenHealthy,
  whenLogShown,
} from '../../helpers/live-view.ts';
import type { Terminal } from '../../helpers/pty.ts';
import type { TalosctlProgram } from '../../helpers/talosctl-programs.ts';

const size = { columns: 150, rows: 30 };
/** The header shows the endpoint last, after the notices about releases. */
const wide = { ...size, columns: 200 };

/** No poll is due before `waitFor` gives up, so only an event can reveal a failed service. */
const eventsOnly = { poll: { services: 3600, machineStatus: 3600 } } as const;

/** The endpoint in use, as the header has it. */
const via = (terminal: Terminal) => /via (\S+)/.exec(terminal.screen()[0] ?? '')?.[1] ?? null;

describe('a service that crashes', () => {
  it('shows in the node row, the explanation and the header, as does its recovery', async () => {
    const lab = openLab(eventsOnly);
    const terminal = lab.view(size);
    await whenHealthy(terminal);
    terminal.write('j');
    await terminal.waitFor(/^─ intel ─/m);
    lab.fault('service-failed:intel');
    await terminal.waitFor(kubeletFailed('intel'));
    await terminal.waitFor(/^ +last event +exit code 1/m);
    await terminal.waitFor(/nodes 2\/3.*\n ▲ intel/);
    lab.practice.clearFaults();
    await terminal.waitFor(healthyRow('192.168.1.102'));
    await terminal.waitFor(/▲ intel +kubelet failed for \d+ s/);
    await terminal.waitFor(/^ ○ The nodes are healthy/m);
    await quit(terminal);
  });
});

describe('an endpoint that fails', () => {
  it('is replaced in the header, and events arrive through the new endpoint', async () => {
    const lab = openLab(eventsOnly);
    const terminal = lab.view(wide);
    await whenHealthy(terminal);
    const first = via(terminal);
    const other = addresses.find((address) => address !== first) ?? '';
    const name = ['ryzen', 'intel', 'm1mac'][addresses.indexOf(other as (typeof addresses)[number])] ?? '';
    await whenStreaming(lab, 'events', first ?? '');
    lab.fault(`endpoint-dead:${first}`);
    await terminal.waitFor(() => ![first, null].includes(via(terminal)));
    // The machine itself is well: it is asked through the other.
    await whenStreaming(lab, 'events', via(terminal) ?? '');
    lab.fault(`service-failed:${name}`);
    await terminal.waitFor(kubeletFailed(name));
    lab.practice.clearFaults();
    await whenHealthy(terminal);
    await quit(terminal);
  });
});

/** Waits until a stream of this kind runs through the endpoint. */
async function whenStreaming({ talosctl }: Lab, kind: 'events' | 'logs', endpoint: string): Promise<void> {
  const check = () => {
    const pids = talosctl.pids();
    const open = talosctl.calls().filter((call, index) => call.startsWith(`${kind} `) && isRunning(pids[index] ?? 0));
    expect(
      open.filter((call) => call.includes(` -e ${endpoint} `)),
      open.join('\n'),
    ).toHaveLength(1);
  };
  await eventually(check);
}

interface Talosconfig {
  readonly context: string;
  readonly contexts: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
}

/** The talosconfig with other endpoints. */
function withEndpoints(text: string, endpoints: readonly string[]): string {
  const { context, contexts } = parse(text) as Talosconfig;
  return stringify({ context, contexts: { [context]: { ...contexts[context], endpoints } } });
}

describe('replacing the talosconfig at runtime', () => {
  it('switches the endpoint, and shows an error for an invalid file until it is fixed', async () => {
    const lab = openLab({ ...eventsOnly, scenario: { hasVaryingLoad: true } });
    const file = lab.practice.talosconfigPath;
    const replace = (text: string) => {
      writeFileSync(`${file}.new`, text, { mode: 0o600 });
      renameSync(`${file}.new`, file);
    };
    const original = readFileSync(file, 'utf8');
    const terminal = lab.view(wide);
    await whenHealthy(terminal);
    await whenLogShown(terminal, 'ryzen · kubelet log · following');
    // The log of a chosen service is shown whole.
    terminal.write('\tkj\t\t');
    const first = via(terminal);
    const others = addresses.filter((address) => address !== first);

    replace(withEndpoints(original, others));
    await terminal.waitFor(() => others.some((address) => address === via(terminal)));

    replace('contexts: [');
    await terminal.waitFor(/^ ✖ .*talosconfig/m);
    // What is known stays, and is kept true.
    expect(terminal.text()).toMatch(healthyRow('192.168.1.102'));
    const line = newestLogLine(terminal);
    await terminal.waitFor(() => ![line, null].includes(newestLogLine(terminal)));

    replace(withEndpoints(original, others.slice(1)));
    await terminal.waitFor(() => via(terminal) === others[1]);
    await terminal.waitFor(() => !/^ ✖ /m.test(terminal.text()));
    await expectHeard(lab, terminal, 'm1mac');
    await quit(terminal);
  });
});

/** Everything that is read, as the calls begin; without the list of etcd's members, which is read more seldom. */
const readings = [
  'get machinestatus',
  'get machinetype',
  'get hostname',
  'get identity',
  'get kubeletspec',
  'get nodestatus',
  'get etcdmember',
  'get cpustat',
  'get members',
  'get info',
  'version',
  'service',
  'memory',
  'etcd status',
] as const;

/** Waits until each reading has been made so many times more. */
async function whenReadAgain({ calls }: TalosctlProgram, times: number): Promise<void> {
  const start = calls().length;
  const check = () => {
    const since = calls().slice(start);
    for (const reading of readings) {
      const made = since.filter((call) => call.startsWith(reading));
      expect(made.length, reading).toBeGreaterThanOrEqual(times);
    }
  };
  await eventually(check);
}

/** Of all three nodes: the load is a difference of two readings, so that it comes last. */
const loads = (terminal: Terminal): boolean =>
  /ryzen .* \d+ % .* \d+ % .*\n.*intel .* \d+ % .* \d+ % .*\n.*m1mac .* \d+ % .* \d+ % /.test(terminal.text()) &&
  !terminal.text().includes('since boot');

/** The homelab, whose counters of processor time go on (every 30 s since the boot) 15 s from now: once is enough. */
function countedSoon(): Scenario['nodes'] {
  const now = Date.now();
  return createHomelabScenario(now).nodes.map((node) => {
    const sinceCounted = (now - node.bootedAt) % 30_000;
    return { ...node, bootedAt: node.bootedAt + sinceCounted - 15_000 };
  });
}

describe('when the cluster does not change', () => {
  it('polling writes nothing to the terminal', async () => {
    const seconds = { machineStatus: 1, services: 1, kubernetes: 1, etcd: 1, resources: 1, inventory: 1 };
    // Without life no service writes a line.
    const lab = openLab({ poll: seconds, scenario: { nodes: countedSoon() } });
    const terminal = lab.view({ columns: 150, rows: 40 });
    await whenHealthy(terminal);
    await whenLogShown(terminal, 'ryzen · kubelet log · following');
    await terminal.waitFor(loads);
    // Rates come last, because each needs two readings.
    await terminal.waitFor(/bit\/s/);
    await terminal.waitFor(/\d\.\d % +\d+ MiB/);
    await terminal.waitFor(/checked just now/);
    // The graphs move with each sample while somebody is looking.
    await terminal.waitFor(() => terminal.reportsFocus());
    terminal.write('\x1b[O');
    await whenReadAgain(lab.talosctl, 2);
    const before = terminal.bytes();
    await whenReadAgain(lab.talosctl, 2);
    expect(terminal.bytes() - before).toBe(0);
    expect(logPane(terminal)?.title).toBe('ryzen · kubelet log · following');
    await quit(terminal);
  });
});
