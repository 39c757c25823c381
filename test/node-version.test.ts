import { spawnSync } from 'node:child_process';
import { resolve } from 'node:path';
import { describe, expect, it } from 'vitest';

describe('the Node.js version check', () => {
  const checkPath = resolve('bin/check-node.cjs');
  const words = /^talos-tui needs Node\.js 26 or newer; this is v24\.23\.0 \(.+\)\.\n$/;

  it('prints the required version on an old Node.js, before loading any newer code', () => {
    const script = `
      Object.defineProperty(process, 'version', { value: 'v24.23.0' });
      Object.defineProperty(process, 'versions', { value: { ...process.versions, node: '24.23.0' } });
      require(${JSON.stringify(resolve('bin/talos-tui.cjs'))});`;
    const { status, stdout, stderr } = spawnSync(process.execPath, ['-e', script], { encoding: 'utf8' });
    expect({ status, stdout }).toEqual({ status: 64, stdout: '' });
    expect(stderr).toMatch(words);
  });

  it('passes silently on the current Node.js', () => {
    const { status, stdout, stderr } = spawnSync(process.execPath, [checkPath], { encoding: 'utf8' });
    expect({ status, stdout, stderr }).toEqual({ status: 0, stdout: '', stderr: '' });
  });
});
