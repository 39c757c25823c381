import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it } from 'vitest';
import { findLiveControlSocket, getControlSocketPath, makeControlFolder } from '../../source/jump/jump-host.ts';

it('finds the control socket of a later talos-tui, only for the same jump host', () => {
  const parent = mkdtempSync(path.join(tmpdir(), 'talos-tui-test-'));
  const host = { destination: 'kim@bastion', port: null };
  const connect = (to: typeof host): string => {
    const socket = getControlSocketPath(makeControlFolder(parent, to));
    writeFileSync(socket, '');
    return socket;
  };
  const own = connect(host);
  expect(findLiveControlSocket(own)).toBe(own);
  rmSync(path.dirname(own), { recursive: true });
  connect({ ...host, destination: 'kim@other' });
  expect(findLiveControlSocket(own)).toBeNull();
  const next = connect(host);
  expect(findLiveControlSocket(own)).toBe(next);
  // With the user's last session its folder for such things goes.
  rmSync(parent, { recursive: true });
  expect(findLiveControlSocket(own)).toBeNull();
});
