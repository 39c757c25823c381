import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { hostname } from 'node:os';
import { describe, expect, it } from 'vitest';
import {
  getProcessIdentity,
  getProcessStatus,
  parseProcessIdentity,
  parsePsStartTime,
  readStartTimeFromPs,
} from '../../source/run-step/process-identity.ts';

describe('a process', () => {
  it('is identified by its start time and host', () => {
    const own = getProcessIdentity(process.pid);
    if (own === null) throw new Error('this very process is not seen');
    expect(getProcessStatus(own)).toBe('alive');
    expect(getProcessStatus({ ...own, startedAt: `${own.startedAt}1` })).toBe('gone');
    expect(getProcessStatus({ ...own, host: 'elsewhere', table: 'other' })).toBe('elsewhere');
  });

  it('is still recognised after the host name has changed', () => {
    const renamed = parseProcessIdentity({ ...getProcessIdentity(process.pid), host: 'former-name' });
    if (renamed === null) throw new Error('this very process is not seen');
    expect(getProcessStatus(renamed)).toBe('alive');
    expect(getProcessStatus({ ...renamed, startedAt: 'earlier' })).toBe('gone');
  });

  it.runIf(existsSync('/etc/machine-id'))('is not confused with one on another machine with the same host name', () => {
    const own = getProcessIdentity(process.pid);
    if (own === null) throw new Error('this very process is not seen');
    const [name = '', id = ''] = own.host.split('/');
    expect(name).toBe(hostname());
    expect(id).toMatch(/^[0-9a-f]{8}$/);
    const boot = '11111111-2222-3333-4444-555555555555:99';
    expect(getProcessStatus({ pid: own.pid, startedAt: boot, host: `${name}/00000000` })).toBe('elsewhere');
  });

  it('is gone once it has ended', async () => {
    const child = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)'], { stdio: 'ignore' });
    const identity = getProcessIdentity(child.pid ?? 0);
    if (identity === null) throw new Error('the child is not seen');
    child.kill('SIGKILL');
    await once(child, 'exit');
    expect(getProcessStatus(identity)).toBe('gone');
    expect(getProcessIdentity(identity.pid)).toBeNull();
    expect(readStartTimeFromPs(identity.pid)).toBe('gone');
  });

  it('has its start time read from ps without /proc, independent of locale and time zone', () => {
    expect(readStartTimeFromPs(process.pid)).toMatch(/^\w{3} \w{3} \d+ \d\d:\d\d:\d\d \d{4}$/);
    expect(parsePsStartTime('Ss   Mon Nov 23 23:20:01 2026\n')).toBe('Mon Nov 23 23:20:01 2026');
  });

  it('counts as gone when it is a zombie', () => {
    expect(parsePsStartTime('Z+   Mon Nov 23 23:20:01 2026\n')).toBe('gone');
    expect(parsePsStartTime('')).toBe('gone');
  });

  it('identity is parsed only if it is complete and has a valid pid', () => {
    const whole = { pid: 4711, startedAt: 'x', host: 'y' };
    expect(parseProcessIdentity({ ...whole, more: 1 })).toEqual(whole);
    // 0, 1 and -1 would be signals to everybody.
    for (const pid of [0, 1, -1, 1.5, '4711', null]) expect(parseProcessIdentity({ ...whole, pid })).toBeNull();
    expect(parseProcessIdentity({ pid: 4711, host: 'y' })).toBeNull();
    expect(parseProcessIdentity(null)).toBeNull();
  });
});
