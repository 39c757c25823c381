import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { it } from 'vitest';
import { closeRunPractices } from '../helpers/run-practice.ts';
import { startSimulation } from '../helpers/simulation/computer.ts';
import { familiesByTask, findFamily, generateAnyStory } from './families.ts';
import type { SearchOrder, SearchResult } from './order.ts';

// One worker of scripts/explore.ts. It is a test only because the simulated clock is Vitest's.

const order: SearchOrder = JSON.parse(process.env.TALOS_TUI_SEARCH ?? '');
const { cpuUsage } = process;
const realNow = Date.now;

async function tryStory(story: object) {
  const stop = startSimulation();
  const startedAt = Date.now();
  try {
    return { ...(await findFamily(story).judge(story)), simulatedS: (Date.now() - startedAt) / 1000 };
  } catch (error) {
    const violations = [{ rule: 'nothing throws', at: Date.now(), text: String(error).split('\n')[0] ?? '' }];
    return {
      violations,
      counts: {},
      transcript: String((error as Error).stack),
      simulatedS: (Date.now() - startedAt) / 1000,
    };
  } finally {
    await closeRunPractices().finally(stop);
  }
}

/** Returns the shortest story found that still breaks the same rule. */
async function shrink(story: object, rule: string): Promise<object> {
  for (const shorter of findFamily(story).listShorter(story))
    if ((await tryStory(shorter)).violations.some((one) => one.rule === rule)) return shrink(shorter, rule);
  return story;
}

async function search(name: string, first: object): Promise<boolean> {
  const cpuBefore = cpuUsage();
  const tried = await tryStory(first);
  const { user, system } = cpuUsage(cpuBefore);
  const rule = tried.violations[0]?.rule;
  const story = rule && order.shrinks ? await shrink(first, rule) : first;
  const { violations, transcript } = story === first ? tried : await tryStory(story);
  const text = findFamily(story).describe(story);
  writeFileSync(join(order.folder, `${name}.txt`), `${text}\n\n${transcript}\n`);
  if (rule) writeFileSync(join(order.folder, `${name}.json`), `${JSON.stringify(story)}\n`);
  const result: SearchResult = {
    name,
    task: findFamily(first).getTask(first),
    text,
    violations,
    counts: tried.counts,
    cpuS: (user + system) / 1e6,
    simulatedS: tried.simulatedS,
  };
  appendFileSync(join(order.folder, 'results.jsonl'), `${JSON.stringify(result)}\n`);
  return rule === undefined;
}

function claim(seed: number): boolean {
  try {
    mkdirSync(join(order.folder, 'begun', String(seed)));
    return true;
  } catch {
    return false;
  }
}

function* listSeeds({ seeds }: SearchOrder): Iterable<number> {
  if (!('from' in seeds)) yield* seeds;
  else for (let index = 0; index < seeds.count; index++) yield seeds.from + index;
}

it('searches', { timeout: 0 }, async () => {
  if (order.story) return void (await search('story', JSON.parse(readFileSync(order.story, 'utf8'))));
  const endAt = realNow() + order.minutes * 60_000;
  const generate = order.task ? familiesByTask[order.task].generate : generateAnyStory;
  for (const seed of listSeeds(order)) {
    if (realNow() > endAt) return;
    if (claim(seed) && !(await search(String(seed), generate(seed))) && order.stopsAtFirst) return;
  }
});
