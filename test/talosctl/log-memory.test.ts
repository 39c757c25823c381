import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { createLogMemory } from '../../source/talosctl/log-memory.ts';
import type { NodeFailure, RequestOptions } from '../../source/talosctl/reading.ts';
import type { ReadFunction } from '../../source/talosctl/readings/definition.ts';

const foreground: RequestOptions = { endpoint: 'a', timeoutMs: 1000 };
const round: RequestOptions = { ...foreground, priority: 'background' };

const timeout: NodeFailure = { kind: 'timeout', message: 'timed out', hint: null, connection: true, isFromNode: false };
const missing: NodeFailure = { ...timeout, kind: 'unimplemented', connection: false, isFromNode: true };

/** Writes a line with the given time. */
type Line = (time: string) => string;

const kernel =
  (level: string, text: string): Line =>
  (time) =>
    `kern: ${level}: [${time}]: ${text}`;
const service =
  (level: string, msg: string): Line =>
  (ts) =>
    JSON.stringify({ level, ts, msg });

const podLink = kernel('info', 'cni0: port 3(veth12ab34cd) entered blocking state');
const shutDown = kernel('err', 'XFS (sda6): Filesystem has been shut down due to log error (0x2).');
const compaction = service('info', 'finished scheduled compaction');
const repeat = (count: number, line: Line): Line[] => Array.from({ length: count }, () => line);
const countWith = (lines: readonly string[], text: string): number =>
  lines.filter((line) => line.includes(text)).length;

/** All nodes have the same log. */
function createLab(name: string, { nodeCount = 1, ringLines = 5000, hasKernelTail = true, tailSkewMs = 400 } = {}) {
  const nodes = Array.from({ length: nodeCount }, (_, index) => `10.0.0.${index + 1}`);
  const state = { now: Date.UTC(2026, 0, 1), ring: [] as { line: Line; at: number }[], isDown: false, boots: 0 };
  const calls: string[] = [];
  const call: ReadFunction = async ({ command, parse }, requested) => {
    calls.push(`${command.join(' ')} from ${requested.length}`);
    const base = { endpointFailure: null, endpointAnswered: true, durationMs: 1 };
    const isKernelTail = command[1] === 'kernel';
    if (state.isDown || (isKernelTail && !hasKernelTail)) {
      const errors = new Map(requested.map((node) => [node, state.isDown ? timeout : missing]));
      return { ...base, values: new Map(), errors };
    }
    const lines = state.ring
      .slice(-Number(command[3] ?? ringLines))
      .map(({ line, at }) => line(new Date(at + (isKernelTail ? tailSkewMs : 0)).toISOString()));
    const stdout = requested.flatMap((node) => lines.map((line) => `${node}: ${line}\n`)).join('');
    return { ...base, values: parse(stdout, requested, () => true, 0).values, errors: new Map() };
  };
  const memory = createLogMemory(call);
  function nameBoot(): void {
    state.boots += 1;
    for (const node of nodes) memory.setBoot(node, String(state.boots));
  }
  nameBoot();
  return {
    nodes,
    state,
    calls,
    nameBoot,
    write(lines: readonly Line[], gapMs = 2000) {
      const dated = lines.map((line, index) => ({ line, at: state.now + (index + 1) * gapMs }));
      state.now += lines.length * gapMs;
      state.ring = [...state.ring, ...dated].slice(-ringLines);
    },
    async read(via = round, some = nodes) {
      calls.length = 0;
      return (await memory.read(name, some, via)).values.get('10.0.0.1') ?? [];
    },
  };
}

describe('the kernel’s log', () => {
  it('is read whole from four nodes at a time, and then with one small call', async () => {
    const lab = createLab('kernel', { nodeCount: 6 });
    lab.write([shutDown, ...repeat(200, podLink)]);
    const first = await lab.read();
    expect(lab.calls).toEqual(['dmesg from 4', 'dmesg from 2']);
    lab.write(repeat(20, podLink));
    expect(await lab.read()).toBe(first);
    expect(lab.calls).toEqual(['logs kernel --tail 50 from 6']);
  });

  it.each([
    ['Talos is too old', { hasKernelTail: false }],
    ['the clock has stepped since the boot', { tailSkewMs: -3_600_000 }],
  ])('is tailed only once if %s', async (_, options) => {
    const lab = createLab('kernel', options);
    lab.write(repeat(20, podLink));
    await lab.read();
    lab.write([shutDown]);
    await lab.read();
    expect(await lab.read()).toHaveLength(1);
    expect(lab.calls).toEqual(['dmesg from 1']);
  });

  it('is read from more nodes at a time once their rings are known to be small', async () => {
    const lab = createLab('kernel', { nodeCount: 6, hasKernelTail: false });
    lab.write(repeat(20, podLink));
    await lab.read();
    await lab.read();
    expect(lab.calls).toEqual(['logs kernel --tail 50 from 6', 'dmesg from 6']);
  });

  it.each([
    ['small', 20, ['dmesg from 9']],
    ['full', 5000, ['dmesg from 4', 'dmesg from 4', 'dmesg from 1']],
  ])('is expected to be as %s as those of the nodes that were read before', async (_, lineCount, calls) => {
    const lab = createLab('kernel', { nodeCount: 10 });
    lab.write(repeat(lineCount, kernel('info', 'x '.repeat(130))));
    await lab.read(round, lab.nodes.slice(0, 1));
    await lab.read(round, lab.nodes.slice(1));
    expect(lab.calls).toEqual(calls);
  });

  it('takes a longer tail from the next nodes, once the first have shown how much a round adds', async () => {
    const lab = createLab('kernel', { nodeCount: 4 });
    lab.write(repeat(20, podLink));
    await lab.read();
    lab.write(repeat(100, podLink));
    await lab.read(round, lab.nodes.slice(0, 2));
    expect(lab.calls).toEqual(['logs kernel --tail 50 from 2', 'dmesg from 2']);
    await lab.read(round, lab.nodes.slice(2));
    expect(lab.calls).toEqual(['logs kernel --tail 250 from 2']);
  });

  it('keeps a lasting fault through floods, until the node reboots', async () => {
    const lab = createLab('kernel', { ringLines: 2000 });
    lab.write([shutDown]);
    await lab.read();
    for (let flood = 0; flood < 3; flood++) {
      lab.write(repeat(2500, (time) => kernel('err', `frob0: queue overrun at ${Date.parse(time)}`)(time)));
      await lab.read();
    }
    const lines = await lab.read();
    expect(countWith(lines, 'shut down')).toBe(1);
    expect(lines).toHaveLength(5000);
    lab.state.ring = [];
    lab.write([podLink]);
    // The read comes before the reboot is known.
    await lab.read();
    lab.nameBoot();
    expect(await lab.read()).toEqual([]);
  });

  it('is kept short for a fleet’s rounds, but read whole for a plan', async () => {
    const lab = createLab('kernel', { nodeCount: 31 });
    lab.write([shutDown, ...repeat(40, kernel('info', 'frob0: ready'))]);
    await lab.read();
    const short = await lab.read();
    expect(short).toHaveLength(11);
    expect(countWith(short, 'shut down')).toBe(1);
    expect(await lab.read(foreground)).toHaveLength(41);
  });
});

describe('etcd’s log', () => {
  it('is first read ten minutes back', async () => {
    const lab = createLab('etcd');
    lab.write(repeat(2000, compaction));
    lab.write([service('warn', 'slow fdatasync'), ...repeat(1000, service('warn', 'request stats'))], 10);
    expect(countWith(await lab.read(foreground), 'slow fdatasync')).toBe(1);
    expect(lab.calls).toEqual(['logs etcd --tail 300 from 1', 'logs etcd --tail 2400 from 1']);
  });

  it('has each panic above a long stack once', async () => {
    const lab = createLab('etcd');
    const panic = () => 'panic: freepages: failed to get all reachable pages';
    const crash = [compaction, panic, ...repeat(900, () => '\tgo.etcd.io/bbolt/db.go:1 +0x1')];
    lab.write(crash);
    expect(countWith(await lab.read(), 'freepages')).toBe(1);
    lab.write(crash);
    await lab.read();
    expect(countWith(await lab.read(), 'freepages')).toBe(2);
  });

  it('shows new routine lines to a report, but not to a round', async () => {
    const lab = createLab('etcd');
    lab.write(repeat(10, compaction));
    await lab.read();
    lab.write([compaction]);
    expect(await lab.read()).toHaveLength(10);
    expect(await lab.read(foreground)).toHaveLength(11);
  });
});

it.each([
  ['kernel', podLink, (text: string) => kernel('err', text)],
  ['etcd', compaction, (text: string) => service('fatal', text)],
])('keeps every error of this boot once, in order: %s', async (name, routine, toError) => {
  const step = fc.oneof(
    fc.constantFrom('error', 'error', 'read', 'read', 'failed read', 'reboot'),
    fc.constantFrom(1, 45, 350, 700),
  );
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 25, size: 'max' }), fc.boolean(), async (steps, hasKernelTail) => {
      const lab = createLab(name, { ringLines: 600, hasKernelTail });
      let seen = new Set<string>();
      const listErrors = (lines: readonly string[]) => lines.flatMap((line) => /fault \d+/.exec(line) ?? []);
      async function checkRead(): Promise<void> {
        for (const error of listErrors(lab.state.ring.map(({ line }) => line('')))) seen.add(error);
        expect(listErrors(await lab.read())).toEqual([...seen]);
      }
      const actions = {
        error: (index: number) => lab.write([toError(`fault ${index}`)]),
        read: checkRead,
        async 'failed read'() {
          lab.state.isDown = true;
          await lab.read();
          lab.state.isDown = false;
        },
        reboot() {
          lab.state.ring = [];
          lab.state.now += 60_000;
          lab.nameBoot();
          seen = new Set();
        },
      };
      for (const [index, action] of steps.entries()) {
        if (typeof action === 'number') lab.write(repeat(action, routine), 100);
        else await actions[action](index);
      }
      await checkRead();
    }),
  );
});
