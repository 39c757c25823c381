import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { mutationGroups } from '../test/mutation/groups.ts';
import { selectChangedSources } from '../test/mutation/selection.ts';
import { listChangedFiles } from './changed-files.ts';

// npm run test:mutation -- [--since COMMIT] [STRYKER'S FLAGS]
const args = process.argv.slice(2);
const { tokens } = parseArgs({ args, options: { since: { type: 'string' } }, strict: false, tokens: true });
const since = tokens.filter((token) => token.kind === 'option').find(({ name }) => name === 'since');

function runStryker(flags: readonly string[]): void {
  const { status } = spawnSync('stryker', ['run', 'test/mutation/config.ts', ...flags], { stdio: 'inherit' });
  process.exitCode = status ?? 1;
}

function runSince(commit: string, flags: readonly string[]): void {
  const changed = listChangedFiles(commit).filter((file) => existsSync(file));
  const { grouped, ungrouped } = selectChangedSources(changed, mutationGroups);
  if (grouped.length > 0) runStryker(['--mutate', grouped.join(','), ...flags]);
  else process.stdout.write(`No file of a mutation group has changed since ${commit}.\n`);
  if (ungrouped.length === 0) return;
  process.stdout.write('These changed files were not tried, because test/mutation/groups.ts does not list them:\n');
  for (const file of ungrouped) process.stdout.write(`  ${file}\n`);
}

const isCommit = (name: string): boolean => spawnSync('git', ['cat-file', '-e', `${name}^{commit}`]).status === 0;

if (!since) runStryker(args);
else if (since.value && isCommit(since.value))
  runSince(since.value, args.toSpliced(since.index, since.inlineValue ? 1 : 2));
else {
  process.stderr.write('--since needs a commit of this repository.\n');
  process.exitCode = 2;
}
