import type { Failure } from '../domain/failure.ts';
import { compareVersions } from '../domain/versions.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import { isKubernetesCommand, withNamespace } from './commands.ts';
import { essence } from './failures.ts';
import type { Call, Runner } from './runner.ts';

/** `version --client`: talosctl's own version, as in "v1.13.3"; null where a build of one's own does not tell it. */
function readClientVersion(stdout: string): string | null {
  const tag = /^\s*Tag:\s+(\S+)/m.exec(stdout)?.[1] ?? '';
  return /^v\d+\.\d+\.\d+/.test(tag) ? sanitizeLine(tag) : null;
}

/** It talks to nobody. In ms. */
const timeoutMs = 10_000;

/** Reads the version of a talosctl program, e.g. "v1.13.3". Never rejects for errors of the program. */
export async function readProgramVersion(
  runner: Runner,
  signal: AbortSignal,
): Promise<{ readonly version: string } | { readonly problem: Failure }> {
  const answer = await runner.run({
    command: ['version', '--client'],
    endpoint: null,
    nodes: [],
    timeoutMs,
    signal,
  });
  if (answer.failure) return { problem: answer.failure };
  const version = readClientVersion(answer.stdout);
  if (version !== null) return { version };
  const message = answer.exitCode === 0 ? 'it prints no version' : essence(answer.stderr);
  return { problem: { kind: 'parse', message, hint: null } };
}

/** All before it know `-k` only; some of its alphas as well. */
const firstWithNamespace = 'v1.15.0-beta.0';

/**
 * Lets commands name the containers of Kubernetes as this talosctl wants it. Its version is read once, before the first of them.
 *
 * @param known - its version, if somebody has read it by then
 */
export function namingKubernetes(runner: Runner, known?: () => string | undefined): Runner {
  let isNew: Promise<boolean> | null = null;

  async function look(): Promise<boolean> {
    const version = known?.();
    const told = version
      ? { version }
      : await readProgramVersion(runner, new AbortController().signal).catch(() => null);
    if (told !== null && 'version' in told) return compareVersions(told.version, firstWithNamespace) >= 0;
    // It may tell the next time; a build of one's own never does. Both forms work in 1.15.
    isNew = null;
    return false;
  }

  async function named<C extends Pick<Call, 'command'>>(call: C): Promise<C> {
    if (!isKubernetesCommand(call.command)) return call;
    isNew ??= look();
    return (await isNew) ? { ...call, command: withNamespace(call.command) } : call;
  }

  return {
    ...runner,
    run: async (call) => runner.run(await named(call)),
    follow: async (call) => runner.follow(await named(call)),
  };
}
