import { describe, expect, it } from 'vitest';
import { findBootLogAt, splitKernelLogByBoot } from '../../../source/domain/timeline/boot-log.ts';
import { parseBoots } from '../../../source/domain/timeline/boots.ts';
import { bootStart, kernelLine, talosLine } from '../../helpers/kept-log.ts';

const hour = 3_600_000;
const start = Date.UTC(2026, 10, 23);
const end = start + 10 * hour;
const next = end + 60_000;
const reboot = ['reboot via API received. actor id: 7f0c', 'reboot sequence: 10 phase(s)'];
const said = (messages: readonly string[], at = end): string => messages.map((one) => talosLine(at, one)).join('');
const bootAfter = (lines: string, version = 'v1.13.3', more = '') =>
  parseBoots(bootStart(start) + lines + bootStart(next, version) + more).at(-1);

describe('the cause of a boot', () => {
  it.each([
    [reboot, 'v1.13.3', 'requested', 'reboot'],
    [['reboot via API received. actor id: 7f0c'], 'v1.13.3', 'requested', 'reboot'],
    [['apply config request: mode reboot', 'reboot sequence: 10 phase(s)'], 'v1.13.3', 'requested', 'reboot'],
    [['shutdown via API received. actor id: 1', 'shutdown sequence: 9 phase(s)'], 'v1.13.3', 'requested', 'shutdown'],
    [['shutdown via ACPI received', 'shutdown sequence: 9 phase(s)'], 'v1.13.3', 'power-button', null],
    [['rollback via API received', 'reboot sequence: 10 phase(s)'], 'v1.13.2', 'requested', 'rollback'],
    [['upgrade request received: staged false', 'upgrade sequence: 14 phase(s)'], 'v1.13.4', 'upgrade', 'v1.13.4'],
    [['starting upgrade: installer_image=a/b:v1.13.3, disk=/dev/sda', ...reboot], 'v1.13.3', 'upgrade', 'v1.13.3'],
    [
      ['starting upgrade: installer_image=a/b', 'upgrade failed: exit_code=1', ...reboot],
      'v1.13.3',
      'requested',
      'reboot',
    ],
    [reboot, 'v1.14.1', 'upgrade', 'v1.14.1'],
    [['boot sequence: 9 phase(s)'], 'v1.13.3', 'unexpected', null],
  ])('after the log lines %j and a start of %s is %s', (messages, version, cause, detail) => {
    expect(bootAfter(said(messages), version)).toMatchObject({
      cause,
      detail,
      startedAt: next,
      previousEndedAt: end,
    });
  });

  it.each([
    [3, 'kernel BUG at mm/page_table_check.c:143'],
    [200, null],
  ])('names a kernel BUG only near the end of the log (%i lines after it: %s)', (count, detail) => {
    const bug = kernelLine(end, 'kernel BUG at mm/page_table_check.c:143!');
    expect(bootAfter(bug + kernelLine(end, 'more').repeat(count))).toMatchObject({
      cause: 'unexpected',
      detail,
    });
  });

  it('is not a request that Talos refused hours before', () => {
    expect(bootAfter(said(['upgrade request received: staged false'], start + hour))?.cause).toBe('unexpected');
  });

  it('is unknown for the first boot in the file', () => {
    expect(parseBoots(bootStart(start))).toMatchObject([{ cause: 'unknown', previousEndedAt: null }]);
  });

  it('includes the most specific hardware reset reason, except after a clean reboot', () => {
    const reasons = ['ACPI power state transition occurred', 'internal CPU thermal limit was tripped']
      .map((one) => kernelLine(next, `x86/amd: Previous system reset reason [0x00200a00]: ${one}`))
      .join('');
    expect(bootAfter('', 'v1.13.3', reasons)?.hardware).toBe('the CPU reached its thermal limit');
    expect(bootAfter(said(reboot), 'v1.13.3', reasons)?.hardware).toBeNull();
  });
});

describe('parsing a damaged kernel log', () => {
  const line = kernelLine(end + 5000, 'eth0: Link is Up');

  it('tolerates a line truncated anywhere, even when followed by NUL bytes', () => {
    for (let length = 0; length < line.length; length++) {
      for (const zeros of ['', '\0\0\0']) {
        const half = line.slice(0, length) + zeros;
        const boots = parseBoots(bootStart(start) + half + bootStart(next) + half);
        expect(boots.map(({ startedAt }) => startedAt)).toEqual([start, next]);
      }
    }
  });

  it('tolerates a file that starts mid-boot', () => {
    expect(parseBoots(said(reboot) + bootStart(next))).toMatchObject([{ startedAt: null }, { cause: 'requested' }]);
  });

  it('merges duplicate records of one boot', () => {
    expect(parseBoots(bootStart(start) + bootStart(start + 900))).toHaveLength(1);
  });
});

describe('the boot time when the clock starts in 1970', () => {
  const arm = kernelLine(0, 'Booting Linux on physical CPU 0x0000000000 [0x410fd083]') + bootStart(0);
  const jump = (at: number, to: number): string =>
    talosLine(
      at,
      `adjusting time (jump) by ${Math.floor(to / hour)}h${(to % hour) / 60_000}m0s via 162.159.200.1, state TIME_OK`,
    );

  it.each([
    ['that the log follows', start],
    ['that the log does not follow', 0],
  ])('is corrected using a clock jump %s', (_, base) => {
    const first = arm + jump(base + 9000, start) + said(reboot, base + 10 * hour);
    expect(parseBoots(first + arm + jump(base && next, next))).toMatchObject([
      { startedAt: start },
      { startedAt: next, previousEndedAt: end, cause: 'requested' },
    ]);
  });

  it('is estimated from the first valid timestamp, or unknown without one', () => {
    const boots = parseBoots(arm + kernelLine(start + 2000, 'eth0: Link is Up') + arm + arm);
    expect(boots.map(({ startedAt }) => startedAt)).toEqual([start, null, null]);
  });
});

it('finds OOM kills by Talos and by the kernel, one per pod', () => {
  const podUid = '0b9c6f1e-52d7-4c0a-9d53-7e1f2a3b4c5d';
  const group = `/kubepods/burstable/pod${podUid}`;
  const killed = (name: string) => `out of memory: Killed process 41 (${name}) total-vm:9kB`;
  const text = [
    bootStart(start),
    talosLine(
      start + hour,
      `Sending SIGKILL to cgroup {"component": "controller-runtime", "cgroup": "/sys/fs/cgroup${group}"}`,
    ),
    kernelLine(end, `oom-kill:constraint=CONSTRAINT_MEMCG,oom_memcg=${group},task_memcg=${group}/ab,task=java,pid=41`),
    kernelLine(end, `Memory cgroup ${killed('java')}`),
    kernelLine(end, `Memory cgroup ${killed('sh')}`),
    kernelLine(next, killed('etcd').replace('out', 'Out')),
  ];
  expect(parseBoots(text.join(''))[0]?.memoryKills).toEqual([
    { at: start + hour, podUid, process: null },
    { at: end, podUid, process: 'java' },
    { at: next, podUid: null, process: 'etcd' },
  ]);
});

it('finds the boot log for a given time', () => {
  const boots = splitKernelLogByBoot(bootStart(start) + bootStart(end) + bootStart(next));
  const startOf = (at: number, isBeforeBoot: boolean) => findBootLogAt(boots, { at, isBeforeBoot })?.startedAt;
  expect(findBootLogAt(boots, undefined)?.startedAt).toBe(end);
  expect([startOf(end + 5000, true), startOf(next - 5000, true)]).toEqual([start, end]);
  expect([startOf(end - 5000, false), startOf(end + 5000, false)]).toEqual([start, end]);
  expect([startOf(start, true), startOf(start + hour, true), startOf(start - 1, false)]).toEqual([
    undefined,
    undefined,
    undefined,
  ]);
});

it('reads 5 MiB with 200 boots, and a single line of that size', () => {
  const starts = Array.from({ length: 200 }, (_, index) => start + index * hour);
  const boot = (at: number, index: number): string =>
    bootStart(at) +
    kernelLine(at + 9000, 'cni0: port 3(veth1a2b) entered forwarding state').repeat(300) +
    (index % 2 === 0 ? said(reboot, at + hour - 60_000) : 'kern:    info: [2026-1');
  const text = starts.map(boot).join('');
  expect(text.length).toBeGreaterThan(5 * 1024 ** 2);
  expect(parseBoots(text).map(({ startedAt, cause }) => [startedAt, cause])).toEqual(
    starts.map((at, index) => [at, index === 0 ? 'unknown' : index % 2 === 1 ? 'requested' : 'unexpected']),
  );
  expect(parseBoots(kernelLine(start, 'Out of memory kern: ['.repeat(250_000)))).toHaveLength(1);
});
