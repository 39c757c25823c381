import { writeFileSync } from 'node:fs';
import { replay } from './replay.ts';

/**
 * Stands in for talosctl with recorded answers. `TALOS_TUI_REPLAY=v1.13.3/degraded` chooses the recordings.
 * Exit code 97: there is no recording for this command line.
 */
const argv = process.argv.slice(2);
/** What was recorded on standard output is written into the file that was named, as every talosctl does. */
const file = argv[0] === 'kubeconfig' ? argv.find((word) => word.startsWith('/dev/fd/')) : undefined;
const words = argv.filter((word) => word !== '--force').map((word) => (word === file ? '-' : word));

/** Most scenarios have no static pods of their own: each node gets those of a healthy real machine. */
function staticPods(): ReturnType<typeof replay> {
  if (words[1] !== 'staticpodstatus') return null;
  const real = replay(['get', 'staticpodstatus', '-n', '10.77.0.11', '-o', 'json'], 'v1.13.3/real-healthy');
  const nodes = words[words.indexOf('-n') + 1]?.split(',') ?? [];
  return real && { ...real, stdout: nodes.map((node) => real.stdout.replaceAll('10.77.0.11', node)).join('') };
}

const answer = replay(words, file ? 'v1.13.3/healthy' : (process.env.TALOS_TUI_REPLAY ?? '')) ?? staticPods();
if (file) writeFileSync(file, answer?.stdout ?? '');
// A clock is judged by when this was written: it must not be that of the recording.
else if (words.includes('cpustat')) {
  const now = new Date().toISOString();
  process.stdout.write((answer?.stdout ?? '').replaceAll(/("updated": ")[^"]+/g, `$1${now}`));
} else process.stdout.write(answer?.stdout ?? '');
process.stderr.write(answer?.stderr ?? `replay: no recording for ${argv.join(' ')}\n`);
process.exitCode = answer?.exitCode ?? 97;
