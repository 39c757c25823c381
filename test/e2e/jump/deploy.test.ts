import { readFileSync } from 'node:fs';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { closeJumpServers, openJumpServer, whyNoJumpServer } from '../../helpers/jump-server.ts';
import { closeLabs, openLab } from '../../helpers/lab.ts';
import { loopbackMachines } from '../../helpers/machines.ts';

afterEach(async () => {
  await closeLabs();
  closeJumpServers();
});

describe.skipIf(whyNoJumpServer !== null)(`bare machines behind a jump host ${whyNoJumpServer ?? ''}`, () => {
  it('are queried by the local talosctl, proxied through the jump host', async () => {
    const jump = await openJumpServer();
    const { sandbox, talosctl, view } = openLab({ scenario: loopbackMachines(0.1) });
    jump.install(sandbox);
    const log = `${sandbox.temporary}/proxies`;
    const script = `#!/bin/sh\necho "$HTTPS_PROXY" >> ${log}\nexec ${talosctl.path} "$@"\n`;
    const path = sandbox.put('bin/talosctl-by-proxy', script, 0o755);
    sandbox.configure({ talosctl: { path }, jumpMode: 'forward' });
    const terminal = view({
      args: ['deploy', '--jump', jump.destination, '127.0.0.101'],
      columns: 120,
      rows: 40,
    });
    await terminal.waitFor('c continue');
    expect(terminal.text()).toContain('ready for a configuration');
    expect(new Set(readFileSync(log, 'utf8').trim().split('\n'))).toEqual(
      new Set([expect.stringMatching(/^http:\/\/talos-tui:\w+@127\.0\.0\.1:\d+$/)]),
    );
    terminal.write('q');
    expect((await terminal.waitForExit()).exitCode).toBe(0);
    await vi.waitFor(() => expect(jump.isUsed()).toBe(false), { timeout: 60_000 });
  });
});
