import { execFileSync } from 'node:child_process';

const git = (...args: string[]): string[] =>
  execFileSync('git', args, { encoding: 'utf8' }).split('\0').filter(Boolean);

/** Lists the files that differ from this commit, including uncommitted, new and deleted ones. */
export const listChangedFiles = (commit: string): readonly string[] => [
  ...git('diff', '-z', '--name-only', '--no-renames', commit, '--'),
  ...git('ls-files', '-z', '--others', '--exclude-standard'),
];
