import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { dialViaJumpHost } from '../../source/jump/dial.ts';

it.each([
  ['channel 0: open failed: connect failed: Connection refused', 0],
  ['admin@jump: Permission denied (publickey).', 1],
])('reports a failed login only if the tunnel itself was not refused: %s', async (output, reports) => {
  const folder = mkdtempSync(join(tmpdir(), 'dial-'));
  writeFileSync(join(folder, 'ssh'), `#!/bin/sh\necho '${output}' >&2\nexit 255\n`, { mode: 0o700 });
  vi.stubEnv('PATH', folder + delimiter + process.env.PATH);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true });
  });
  const onFailure = vi.fn();
  const target = { host: { destination: 'jump', port: null }, controlPath: join(folder, 'socket') };
  await once(dialViaJumpHost(target, '127.0.0.1:1', onFailure), 'error');
  expect(onFailure).toHaveBeenCalledTimes(reports);
});
