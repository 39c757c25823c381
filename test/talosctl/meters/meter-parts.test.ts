import { expect, it } from 'vitest';
import { findCpuSensor, type NodeTabReader } from '../../../source/state/meters/read-sensor.ts';
import { parseProcStatCpu } from '../../../source/talosctl/readings/meters.ts';

/** The beginning of what `talosctl read /proc/stat` printed for a kernel with two cores. */
const stat = `cpu  2294243 116063 798958 1454068 11886 0 20437 20674 0 0
cpu0 1143405 57623 397434 737978 2666 0 8716 10347 0 0
cpu1 1150838 58439 401524 716090 9220 0 11721 10327 0 0
`;

it('reads the CPU times of the kernel in seconds, and refuses a line that is cut off', () => {
  expect(parseProcStatCpu(stat)).toMatchObject({
    totalSeconds: expect.closeTo(47_163.29),
    busySeconds: expect.closeTo(32_503.75),
  });
  expect(() => parseProcStatCpu(stat.slice(0, 44))).toThrow();
});

it.each([
  ['refused', 'none'],
  ['failed', 'failed'],
] as const)('if listing the sensors gives "%s", findCpuSensor returns "%s"', async (answer, result) => {
  const read: NodeTabReader = async () => answer;
  expect(await findCpuSensor(read)).toBe(result);
});
