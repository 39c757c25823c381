import { writeFileSync } from 'node:fs';
import { replayCall } from './replay-call.ts';

// Stands in for talosctl. `TALOS_TUI_REPLAY=v1.13.3/degraded` chooses the recordings.
const { file, stdout, stderr, exitCode } = replayCall(process.argv.slice(2), process.env.TALOS_TUI_REPLAY ?? '');
if (file) writeFileSync(file, stdout);
else process.stdout.write(stdout);
process.stderr.write(stderr);
process.exitCode = exitCode;
