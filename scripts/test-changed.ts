import { execFileSync, spawnSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { listAffectedTests } from './affected-tests.ts';

// npm run test:changed -- [--all] [COMMIT]
const { values, positionals } = parseArgs({ options: { all: { type: 'boolean' } }, allowPositionals: true });
const git = (...args: string[]): string[] =>
  execFileSync('git', args, { encoding: 'utf8' }).split('\0').filter(Boolean);
const changed = [
  ...git('diff', '-z', '--name-only', '--no-renames', positionals[0] ?? 'HEAD', '--'),
  ...git('ls-files', '-z', '--others', '--exclude-standard'),
];
const files = globSync('{source,test,scripts}/**/*.{ts,tsx}', { exclude: ['test/release/**'] });
const { direct, throughProgram } = listAffectedTests(
  changed,
  new Map(files.map((file) => [file, readFileSync(file, 'utf8')])),
);
const tests = values.all ? [...direct, ...throughProgram] : direct;

if (tests.length === 0) process.stdout.write('No test reads what has changed.\n');
else process.exitCode = spawnSync('vitest', ['run', ...tests], { stdio: 'inherit' }).status ?? 1;
if (!values.all && throughProgram.length > 0)
  process.stdout.write(
    `${throughProgram.length} more files start the whole program. To run them too: npm run test:changed -- --all\n`,
  );
