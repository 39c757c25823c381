import { spawnSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { listAffectedTests } from './affected-tests.ts';
import { listChangedFiles } from './changed-files.ts';

// npm run test:changed -- [--all] [COMMIT]
const { values, positionals } = parseArgs({ options: { all: { type: 'boolean' } }, allowPositionals: true });
const changed = listChangedFiles(positionals[0] ?? 'HEAD');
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
