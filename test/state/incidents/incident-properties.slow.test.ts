import * as fc from 'fast-check';
import { expect, it, vi } from 'vitest';
import { type LabFault, openViewsLab } from './views-lab.ts';

// An onlooker who knows only the faults and what the user did checks what two views send. Both have the phone, and
// the first also has a bell.

const faultArbitrary = fc.constantFrom<LabFault>(
  'intel contact',
  'ryzen service:kubelet',
  'ryzen service:trustd',
  'm1mac service:kubelet',
  'm1mac service:trustd',
);

const stepArbitrary = fc.record({
  act: fc.constantFrom('toggle', 'toggle', 'toggle', 'mute', 'restart', 'restart both', 'jump', 'break', 'repair'),
  fault: faultArbitrary,
  view: fc.constantFrom(0, 1),
  hours: fc.constantFrom(-1, 1),
  seconds: fc.constantFrom(1, 8, 18, 60, 120, 700),
});

type Step = typeof stepArbitrary extends fc.Arbitrary<infer Value> ? Value : never;

const receivers = ['phone', 'bell'] as const;
const promisedSeconds = 120;
const longestRetrySeconds = 600;
/** A fault that has flapped must stay away for up to twenty minutes. */
const calmSeconds = 1400;

const getNode = (fault: string): string => fault.split(' ')[0] ?? '';

/** What one receiver has been sent. */
function createListener() {
  /** The faults whose alarm stands. */
  const standing = new Set<string>();
  /** How many messages each fault has caused since it last began. */
  const counts = new Map<string, number>();
  const lastLines = new Map<string, string>();
  return {
    lastLines,
    standing,
    counts,
    hear(line: string, faults: ReadonlySet<string>): void {
      const about = line.slice(1);
      lastLines.set(getNode(about), line);
      if (line.startsWith('-')) {
        expect([...faults], 'an all-clear for what lasts').not.toContain(about);
        standing.delete(about);
        return;
      }
      expect([...faults], 'an alarm for what is not there').toContain(about);
      standing.add(about);
      counts.set(about, (counts.get(about) ?? 0) + 1);
      // The second says that a flapping fault has become steady.
      expect(counts.get(about), `messages about ${about}`).toBeLessThanOrEqual(2);
    },
  };
}

async function play(steps: readonly Step[]): Promise<void> {
  const { faults, broken, heard, openView, pass } = openViewsLab({ pauseMs: 60_000 });
  const open = (index: number) => openView({ receivers: index === 0 ? receivers : ['phone'] });
  const views = [open(0), open(1)];
  const listeners = { phone: createListener(), bell: createListener() };
  const begunAt = new Map<string, number>();
  const everMuted = new Set<string>();
  let second = 0;
  let startedAt = 0;
  let repairedAt = 0;

  function toggle(fault: LabFault): void {
    if (faults.delete(fault)) return;
    faults.add(fault);
    begunAt.set(fault, second);
    for (const receiver of receivers) listeners[receiver].counts.delete(fault);
  }

  function restart(indexes: readonly number[]): void {
    for (const index of indexes) views[index]?.close();
    for (const index of indexes) views[index] = open(index);
    startedAt = second;
  }

  function isDue(fault: string, receiver: (typeof receivers)[number]): boolean {
    const since = Math.max(begunAt.get(fault) ?? 0, startedAt);
    if (broken.has(receiver) || everMuted.has(fault) || second - since < promisedSeconds) return false;
    return receiver === 'bell' || repairedAt <= since || second - repairedAt >= longestRetrySeconds;
  }

  async function watch(seconds: number): Promise<void> {
    const lines = { phone: await pass(seconds), bell: heard.bell.splice(0) };
    second += seconds;
    for (const receiver of receivers) {
      const { hear, standing } = listeners[receiver];
      for (const line of lines[receiver]) hear(line, faults);
      const lost = [...faults].filter((fault) => isDue(fault, receiver) && !standing.has(fault));
      expect(lost, `never reached the ${receiver}`).toEqual([]);
    }
  }

  for (const { act, fault, view, hours, seconds } of steps) {
    const acts = {
      toggle: () => toggle(fault),
      mute() {
        if (faults.has(fault)) everMuted.add(fault);
        return views[view]?.mute(fault);
      },
      restart: () => restart([view]),
      'restart both': () => restart([0, 1]),
      jump: () => vi.setSystemTime(Date.now() + hours * 3_600_000),
      break: () => broken.add('phone'),
      repair() {
        if (broken.delete('phone')) repairedAt = second;
      },
    };
    await acts[act]();
    await watch(seconds);
  }
  faults.clear();
  broken.clear();
  await watch(calmSeconds);
  for (const receiver of receivers) {
    // An all-clear names one of the faults that it ends, and an update replaces earlier alarms of its node.
    const { lastLines } = listeners[receiver];
    const mutedNodes = [...everMuted].map(getNode);
    const left = [...lastLines].filter(([node, line]) => line.startsWith('+') && !mutedNodes.includes(node));
    expect(left, `no all-clear reached the ${receiver}`).toEqual([]);
  }
  for (const view of views) view.close();
}

it('gets every fault of two minutes to every receiver that works, through mutes, restarts and a jumping clock', async () => {
  await fc.assert(fc.property(fc.array(stepArbitrary, { minLength: 5, maxLength: 25 }), play), { numRuns: 40 });
});
