import type { Failure } from '../domain/base/failure.ts';
import { compareVersions } from '../domain/talos/versions.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import { hasKubernetesFlag, withCriNamespaceFlag } from './commands.ts';
import { stripErrorPrefixes } from './failures.ts';
import type { RunnerCall, TalosctlRunner } from './runner.ts';

/** Parses `talosctl version --client`, e.g. to "v1.13.3". Returns null for a custom build without a version. */
export function parseClientVersion(stdout: string): string | null {
  const tag = /^\s*Tag:\s+(\S+)/m.exec(stdout)?.[1] ?? '';
  return /^v\d+\.\d+\.\d+/.test(tag) ? sanitizeLine(tag) : null;
}

export const clientVersionCommand = ['version', '--client'] as const;

/** The command makes no network request. */
const versionTimeoutMs = 10_000;

/** Returns a version such as "v1.13.3". A failure of talosctl is returned, never thrown. */
export async function readTalosctlVersion(
  runner: Pick<TalosctlRunner, 'run'>,
  signal: AbortSignal,
): Promise<{ readonly version: string } | { readonly problem: Failure }> {
  const response = await runner.run({
    command: clientVersionCommand,
    endpoint: null,
    nodes: [],
    timeoutMs: versionTimeoutMs,
    signal,
  });
  if (response.failure) return { problem: response.failure };
  const version = parseClientVersion(response.stdout);
  if (version !== null) return { version };
  const message = response.exitCode === 0 ? 'it prints no version' : stripErrorPrefixes(response.stderr);
  return { problem: { kind: 'parse', message, hint: null } };
}

/** Earlier versions only support `-k`, and this one warns of it. */
const minNamespaceFlagVersion = 'v1.14.0';

/**
 * Wraps a runner so that commands select Kubernetes containers with the flag that this talosctl expects. The version is
 * read once, before the first such command.
 * @param getKnownVersion - returns talosctl's version if it has already been read
 */
export function withNamespaceFlagSupport(
  runner: TalosctlRunner,
  getKnownVersion?: () => string | undefined,
): TalosctlRunner {
  let hasNamespaceFlag: Promise<boolean> | null = null;

  async function checkVersion(): Promise<boolean> {
    const version = getKnownVersion?.();
    const result = version
      ? { version }
      : await readTalosctlVersion(runner, new AbortController().signal).catch(() => null);
    if (result !== null && 'version' in result) return compareVersions(result.version, minNamespaceFlagVersion) >= 0;
    // The version is unknown, so `-k` is used, which still works in 1.15. The next call checks the version again.
    hasNamespaceFlag = null;
    return false;
  }

  async function adaptCall<C extends Pick<RunnerCall, 'command'>>(call: C): Promise<C> {
    if (!hasKubernetesFlag(call.command)) return call;
    hasNamespaceFlag ??= checkVersion();
    return (await hasNamespaceFlag) ? { ...call, command: withCriNamespaceFlag(call.command) } : call;
  }

  return {
    ...runner,
    run: async (call) => runner.run(await adaptCall(call)),
    follow: async (call) => runner.follow(await adaptCall(call)),
  };
}
