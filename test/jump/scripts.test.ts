import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import {
  buildFolderKeeperCommand,
  buildScriptCommand,
  createMarkerFilter,
  encodeFileLines,
  getOutputAfterMarker,
  noSpaceExitCode,
} from '../../source/jump/scripts.ts';

describe('shell error messages from the jump host', () => {
  it('do not quote the whole script', () => {
    const line = buildScriptCommand('"$1"; exit 3', ['/no/such/talosctl']);
    const { status, stderr } = spawnSync('sh', ['-c', line], { encoding: 'utf8' });
    expect(status).toBe(3);
    expect(getOutputAfterMarker(stderr)).toMatch(/^sh: .{0,30}\/no\/such\/talosctl: .*\n$/);
  });

  it('are returned unchanged when the script never started', () => {
    expect(getOutputAfterMarker('Permission denied (publickey).')).toBe('Permission denied (publickey).');
    expect(createMarkerFilter()(Buffer.from('This account is not available.\n'))).toHaveLength(0);
  });
});

it('the folder keeper exits with the no-space code if it cannot write the talosconfig', () => {
  const input = `talosconfig\n${encodeFileLines('context: a\n')}`;
  expect(spawnSync('sh', ['-c', buildFolderKeeperCommand('/dev/null/folder')], { input }).status).toBe(noSpaceExitCode);
});
