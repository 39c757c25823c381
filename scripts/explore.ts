/** Searches generated runs for harm, untruths and dead ends. docs/dev/tests.md has the options. */
import { spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import path from 'node:path';
import { parseArgs } from 'node:util';
import type { SearchOrder, SearchResult } from '../test/explore/order.ts';
import { summarizeCounts } from '../test/explore/verdicts.ts';
import build from '../test/helpers/build-once.ts';
import { writeBundles } from '../test/helpers/simulation/bundles.ts';

const { values } = parseArgs({
  options: {
    minutes: { type: 'string' },
    from: { type: 'string', default: String(randomInt(1e9)) },
    count: { type: 'string' },
    seeds: { type: 'string' },
    story: { type: 'string' },
    task: { type: 'string' },
    dist: { type: 'string' },
    workers: { type: 'string', default: String(availableParallelism()) },
    first: { type: 'boolean', default: false },
    'no-shrink': { type: 'boolean', default: false },
    out: { type: 'string', default: 'coverage/explore' },
  },
});

const { task } = values;
if (task !== undefined && task !== 'advice' && task !== 'twins') throw new Error('--task takes advice or twins');

const folder = path.resolve(values.out);
const results = path.join(folder, 'results.jsonl');
const order: SearchOrder = {
  seeds: values.seeds?.split(',').map(Number) ?? { from: Number(values.from), count: Number(values.count ?? 1e6) },
  task,
  story: values.story && path.resolve(values.story),
  minutes: Number(values.minutes ?? (values.count || values.seeds ? 1e6 : 5)),
  shrinks: !values['no-shrink'],
  stopsAtFirst: values.first,
  folder,
};

if (values.dist === undefined) build();
await writeBundles(path.resolve(values.dist ?? 'dist'));
rmSync(path.join(folder, 'begun'), { recursive: true, force: true });
mkdirSync(path.join(folder, 'begun'), { recursive: true });
writeFileSync(results, '');

const all: SearchResult[] = [];

function printNews(): void {
  for (const line of readFileSync(results, 'utf8').split('\n').slice(all.length, -1)) {
    const result: SearchResult = JSON.parse(line);
    all.push(result);
    if (result.violations.length > 0) console.log(`${result.name}: ${result.text}`);
    for (const { rule, text } of result.violations) console.log(`  ${rule}: ${text.replace(/\s+/g, ' ')}`);
  }
}

const timer = setInterval(printNews, 1000);
const env = { ...process.env, TALOS_TUI_SEARCH: JSON.stringify(order) };
const exits = await Promise.all(
  Array.from({ length: order.story ? 1 : Number(values.workers) }, () => {
    const args = ['node_modules/vitest/vitest.mjs', 'run', '--project=explore', '--reporter=dot'];
    return once(spawn(process.execPath, args, { env, stdio: ['ignore', 'ignore', 'inherit'] }), 'exit');
  }),
);
clearInterval(timer);
printNews();

const { rules, idle, hasFailed } = summarizeCounts(all.map(({ counts }) => counts));
const rows = rules.map(({ rule, stories, cases }) => `${stories}\t${cases}\t${rule}\n`);
writeFileSync(path.join(folder, 'rules.tsv'), `stories\tcases\trule\n${rows.join('')}`);
console.log(`${rules.length - idle.length} of ${rules.length} rules have applied; rules.tsv says how often.`);
if (hasFailed) for (const rule of idle) console.log(`  never applied: ${rule}`);

for (const [task, own] of Map.groupBy(all, ({ task }) => task))
  console.log(`${task}: ${own.filter(({ violations }) => violations.length === 0).length} of ${own.length}`);

const broken = all.flatMap(({ violations }) => violations);
for (const [rule, own] of Map.groupBy(broken, ({ rule }) => rule)) console.log(`${own.length} broke: ${rule}`);

const failed = all.filter(({ violations }) => violations.length > 0).length;
const getMean = (name: 'cpuS' | 'simulatedS'): number => all.reduce((sum, one) => sum + one[name], 0) / all.length;
console.log(
  `A seed costs ${getMean('cpuS').toFixed(1)} s of CPU time for ${Math.round(getMean('simulatedS'))} simulated seconds.`,
);
console.log(
  `The transcripts are in ${values.out}${'from' in order.seeds && !order.story ? `; the first seed was ${order.seeds.from}` : ''}.`,
);
console.log(`${all.length - failed} passed, ${failed} failed`);
process.exitCode = failed > 0 || hasFailed || all.length === 0 || exits.some(([code]) => code !== 0) ? 1 : 0;
