import { execFileSync } from 'node:child_process';
import { runLocalProgram } from '../../../source/talosctl/child-process.ts';
import { shortCallEnvironment } from '../../../source/talosctl/early-child.ts';
import type { ValidationTools } from '../../../source/talosctl/validate-configuration.ts';
import { openSandbox } from '../../helpers/sandbox.ts';
import { findProgram } from './programs.ts';

/** The real talosctl in a sandbox, where it finds nobody's talosconfig. */
export function openTalosctl() {
  const sandbox = openSandbox();
  const file = findProgram('talosctl') ?? 'talosctl';
  const environment = { ...sandbox.environment, ...shortCallEnvironment };
  const tools: ValidationTools = {
    talosctl: { file, leadingArguments: [], environment },
    run: runLocalProgram,
    signal: new AbortController().signal,
  };
  /** For commands that contact no node. */
  const print = (...words: string[]): string =>
    execFileSync(file, words, { env: environment, cwd: sandbox.workingDirectory, encoding: 'utf8', stdio: 'pipe' });
  return { sandbox, tools, print };
}
