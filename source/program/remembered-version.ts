import { createHash } from 'node:crypto';
import { readFileSync, realpathSync, statSync } from 'node:fs';
import path from 'node:path';
import { findProgram } from '../talosctl/find-program.ts';
import { clientVersionCommand, parseClientVersion } from '../talosctl/program-version.ts';
import type { CallResult, RunnerCall, TalosctlRunner } from '../talosctl/runner.ts';
import { saveForNextStart } from './remembered-file.ts';

/** talosctl has dozens of megabytes. A small file is a script, which may start another talosctl each time. */
const minProgramBytes = 10_000_000;

/** Returns null for a wrapper. That of a version manager such as mise is a link to a program of another name. */
function identifyProgram(file: string): { readonly realPath: string; readonly stamp: string } | null {
  try {
    const realPath = realpathSync(findProgram(file, process.env.PATH) ?? '');
    const { size, ino, mtimeMs, ctimeMs } = statSync(realPath);
    const isTalosctl = path.basename(realPath).startsWith('talosctl') && size >= minProgramBytes;
    return isTalosctl ? { realPath, stamp: [size, ino, mtimeMs, ctimeMs].join(' ') } : null;
  } catch {
    return null;
  }
}

/** Returns null if the file is missing or damaged, or is about an earlier program. */
function readSavedOutput(file: string, stamp: string): string | null {
  try {
    const saved = JSON.parse(readFileSync(file, 'utf8'));
    return saved.stamp === stamp && parseClientVersion(saved.stdout) !== null ? String(saved.stdout) : null;
  } catch {
    return null;
  }
}

/** Wraps the runner of a local talosctl, so that it is asked for its version only if its file has changed. */
export function withRememberedVersion(runner: TalosctlRunner, file: string, stateFolder: string): TalosctlRunner {
  async function readVersion(call: RunnerCall): Promise<CallResult> {
    const program = identifyProgram(file);
    if (!program) return runner.run(call);
    const name = createHash('sha256').update(program.realPath).digest('hex').slice(0, 16);
    const savedFile = path.join(stateFolder, 'programs', `${name}.json`);
    const saved = readSavedOutput(savedFile, program.stamp);
    if (saved !== null) return { stdout: saved, stderr: '', exitCode: 0, durationMs: 0, failure: null };
    const result = await runner.run(call);
    if (result.exitCode === 0) await saveForNextStart(savedFile, { stamp: program.stamp, stdout: result.stdout });
    return result;
  }

  return {
    ...runner,
    run: (call) => (call.command.join() === clientVersionCommand.join() ? readVersion(call) : runner.run(call)),
  };
}
