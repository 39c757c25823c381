import { replay } from './replay.ts';

/** Most scenarios have no static pods of their own: each node gets those of a healthy real machine. */
function staticPods(words: readonly string[]): ReturnType<typeof replay> {
  if (words[1] !== 'staticpodstatus') return null;
  const real = replay(['get', 'staticpodstatus', '-n', '10.77.0.11', '-o', 'json'], 'v1.13.3/real-healthy');
  const nodes = words[words.indexOf('-n') + 1]?.split(',') ?? [];
  return real && { ...real, stdout: nodes.map((node) => real.stdout.replaceAll('10.77.0.11', node)).join('') };
}

/**
 * What talosctl does according to the recordings of `VERSION/SCENARIO`. Exit code 97: there is no such recording.
 * If `file` is set, talosctl writes `stdout` there instead.
 */
export function replayCall(argv: readonly string[], place: string) {
  const file = argv[0] === 'kubeconfig' ? argv.find((word) => word.startsWith('/dev/fd/')) : undefined;
  const words = argv.filter((word) => word !== '--force').map((word) => (word === file ? '-' : word));
  const recorded = replay(words, file ? 'v1.13.3/healthy' : place) ?? staticPods(words);
  const stdout = recorded?.stdout ?? '';
  return {
    file,
    // A clock is judged by when this was written: it must not be that of the recording.
    stdout: words.includes('cpustat')
      ? stdout.replaceAll(/("updated": ")[^"]+/g, `$1${new Date().toISOString()}`)
      : stdout,
    stderr: recorded?.stderr ?? `replay: no recording for ${argv.join(' ')}\n`,
    exitCode: recorded?.exitCode ?? 97,
  };
}
