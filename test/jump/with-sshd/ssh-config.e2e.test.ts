import { afterEach, expect, it, vi } from 'vitest';
import { inspectSshConfig } from '../../../source/jump/ssh-config.ts';
import { whyNoJumpServer } from '../../helpers/jump-server.ts';
import { openSandbox, removeSandboxes } from '../../helpers/sandbox.ts';

afterEach(() => {
  vi.unstubAllEnvs();
  removeSandboxes();
});

it.skipIf(whyNoJumpServer !== null).each([
  ['', ['Compression=yes']],
  ['Host other\nCompression no', ['Compression=yes']],
  ['Host bast*\ncompression=no', []],
])('with the ssh configuration %j, adds the options %j', (text, overrides) => {
  const sandbox = openSandbox();
  const config = sandbox.put('my config', text);
  sandbox.put('bin/ssh', `#!/bin/sh\nexec /usr/bin/ssh -F '${config}' "$@"\n`, 0o755);
  vi.stubEnv('PATH', sandbox.environment.PATH);
  expect(inspectSshConfig({ destination: 'bastion', port: null }, sandbox.temporary).overrides).toEqual(overrides);
});
