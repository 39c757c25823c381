import type { Failure } from '../domain/failure.ts';
import { compareVersions } from '../domain/versions.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import { isKubernetesCommand, withNamespace } from './commands.ts';
import { essence } from './failures.ts';
import type { Call, Runner } from './runner.ts';

/** Parses `talosctl version --client`, e.g. to "v1.13.3". Returns null for a custom build without a version. */
function readClientVersion(stdout: string): string | null {
  const tag = /^\s*Tag:\s+(\S+)/m.exec(stdout)?.[1] ?? '';
  return /^v\d+\.\d+\.\d+/.test(tag) ? sanitizeLine(tag) : null;
}

/** The command makes no network request. */
const timeoutMs = 10_000;

/** Returns a version such as "v1.13.3". A failure of talosctl is returned, never thrown. */
export async function readProgramVersion(
  runner: Runner,
  signal: AbortSignal,
): Promise<{ readonly version: string } | { readonly problem: Failure }> {
  const response = await runner.run({
    command: ['version', '--client'],
    endpoint: null,
    nodes: [],
    timeoutMs,
    signal,
  });
  if (response.failure) return { problem: response.failure };
  const version = readClientVersion(response.stdout);
  if (version !== null) return { version };
  const message = response.exitCode === 0 ? 'it prints no version' : essence(response.stderr);
  return { problem: { kind: 'parse', message, hint: null } };
}

/** Earlier versions, including some 1.15 alphas, only support `-k`. */
const firstWithNamespace = 'v1.15.0-beta.0';

/**
 * Wraps a runner so that commands select Kubernetes containers with the flag that this talosctl expects. The version is
 * read once, before the first such command.
 * @param getKnownVersion - returns talosctl's version if it has already been read
 */
export function namingKubernetes(runner: Runner, known?: () => string | undefined): Runner {
  let isNew: Promise<boolean> | null = null;

  async function checkVersion(): Promise<boolean> {
    const version = known?.();
    const result = version
      ? { version }
      : await readProgramVersion(runner, new AbortController().signal).catch(() => null);
    if (result !== null && 'version' in result) return compareVersions(result.version, firstWithNamespace) >= 0;
    // The next call tries again, though a custom build never reports a version. Both flags work in 1.15.
    isNew = null;
    return false;
  }

  async function named<C extends Pick<Call, 'command'>>(call: C): Promise<C> {
    if (!isKubernetesCommand(call.command)) return call;
    isNew ??= checkVersion();
    return (await isNew) ? { ...call, command: withNamespace(call.command) } : call;
  }

  return {
    ...runner,
    run: async (call) => runner.run(await named(call)),
    follow: async (call) => runner.follow(await named(call)),
  };
}
