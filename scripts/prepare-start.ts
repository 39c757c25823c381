import { execFileSync } from 'node:child_process';
import { existsSync, globSync, mkdirSync, readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { isProcessRunning } from '../source/simulator/practice/practice-folder.ts';

/**
 * Builds for `npm start` and `npm run demo`, if anything has changed. A running talos-tui loads parts of dist/ as it
 * needs them, so a build could stop its upgrade. It therefore leaves a mark (bin/mark-running.cjs).
 */

const marks = 'dist/running';
/** A build deletes this file first and writes it after the programs, so an interrupted one does not count. */
const finishedAt = statSync('dist/manual.js', { throwIfNoEntry: false })?.mtimeMs;
/** Of two builds at once, one may delete the other's programs. */
const builtAt = existsSync('dist/talos-tui.js') ? finishedAt : undefined;

function listRunning(): readonly string[] {
  for (const pid of readdirSync(marks)) if (!isProcessRunning(Number(pid))) rmSync(join(marks, pid), { force: true });
  return readdirSync(marks);
}

/** Folders count too, since that is how a deleted file shows. */
const hasChangedSince = (time: number): boolean =>
  globSync(['{source,scripts}/**', 'docs/*.md', 'package{,-lock}.json']).some(
    (path) => (statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0) > time,
  );

mkdirSync(marks, { recursive: true });
const running = listRunning();
if (builtAt === undefined || hasChangedSince(builtAt)) {
  if (builtAt === undefined || running.length === 0)
    execFileSync(process.execPath, ['scripts/build.ts'], { stdio: 'inherit' });
  else
    console.error(
      `Starting the last build, because another talos-tui uses it (process ${running.join(', ')}). Quit that one to get your changes.`,
    );
}
