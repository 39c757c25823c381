import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { it } from 'vitest';
import { closeRunPractices } from '../helpers/run-practice.ts';
import { startSimulation } from '../helpers/simulation/computer.ts';
import { generateStory } from './generate.ts';
import type { SearchOrder, SearchResult } from './order.ts';
import { playOtherStory } from './others/play.ts';
import { formatOtherTranscript, judgeOtherStory } from './others/rules.ts';
import { describeOtherStory, generateOtherStory, isOtherSeed, type OtherStory } from './others/story.ts';
import { formatTranscript, judgeStory, playStory } from './play.ts';
import { describeStory, listShorterStories, type Story } from './story.ts';

// One worker of scripts/explore.ts. It is a test only because the simulated clock is Vitest's.

const order: SearchOrder = JSON.parse(process.env.TALOS_TUI_SEARCH ?? '');
const { cpuUsage } = process;
const realNow = Date.now;

type AnyStory = Story | OtherStory;

async function judge(story: AnyStory) {
  if ('by' in story) {
    const record = await playOtherStory(story);
    const { violations, counts } = judgeOtherStory(record);
    return { violations, counts, transcript: formatOtherTranscript(record, violations) };
  }
  const record = await playStory(story);
  const { violations, counts } = judgeStory(record);
  return { violations, counts, transcript: formatTranscript(record, violations) };
}

async function tryStory(story: AnyStory) {
  const stop = startSimulation();
  const startedAt = Date.now();
  try {
    return { ...(await judge(story)), simulatedS: (Date.now() - startedAt) / 1000 };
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
async function shrink(story: Story, rule: string): Promise<Story> {
  for (const shorter of listShorterStories(story))
    if ((await tryStory(shorter)).violations.some((one) => one.rule === rule)) return shrink(shorter, rule);
  return story;
}

async function search(name: string, first: AnyStory): Promise<boolean> {
  const cpuBefore = cpuUsage();
  const tried = await tryStory(first);
  const { user, system } = cpuUsage(cpuBefore);
  const rule = tried.violations[0]?.rule;
  const story = rule && order.shrinks && !('by' in first) ? await shrink(first, rule) : first;
  const { violations, transcript } = story === first ? tried : await tryStory(story);
  const text = 'by' in story ? describeOtherStory(story) : describeStory(story);
  writeFileSync(join(order.folder, `${name}.txt`), `${text}\n\n${transcript}\n`);
  if (rule) writeFileSync(join(order.folder, `${name}.json`), `${JSON.stringify(story)}\n`);
  const result: SearchResult = {
    name,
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
  for (const seed of listSeeds(order)) {
    if (realNow() > endAt) return;
    const generate = isOtherSeed(seed) ? generateOtherStory : generateStory;
    if (claim(seed) && !(await search(String(seed), generate(seed))) && order.stopsAtFirst) return;
  }
});
