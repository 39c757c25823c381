import { expect, it } from 'vitest';
import { type ClusterMeters, emptyGauges } from '../../../source/domain/meters/meters.ts';
import { emptySeries } from '../../../source/domain/meters/series.ts';
import { chooseStripScale } from '../../../source/ui/overview/graph-lines.ts';
import { chooseTableCpuTop } from '../../../source/ui/overview/row-line.ts';

/** Memory was at 20 % until ten minutes ago. */
const createGauges = (cpu: number, memoryNow: number) => ({
  ...emptyGauges,
  cpu: emptySeries.map(() => cpu),
  memory: emptySeries.map((_, at) => (at < emptySeries.length - 10 ? 20 : memoryNow)),
});

const meters: ClusterMeters = {
  minute: 29_000_000,
  watched: emptySeries.map(() => 0),
  byAddress: { quiet: createGauges(13, 22), busy: createGauges(70, 20), leaking: createGauges(13, 60) },
};

const chooseScale = (...addresses: string[]) =>
  chooseStripScale(
    meters,
    addresses.map((address) => ({ address, width: 60 })),
    14,
  );

it('scales the CPU graphs of the strip by its busiest node', () => {
  expect(chooseScale('quiet', 'leaking').cpuTop).toBe(25);
  expect(chooseScale('quiet', 'busy').cpuTop).toBe(100);
});

it('gives memory one row, unless it changes on one of the nodes', () => {
  expect(chooseScale('quiet', 'busy')).toMatchObject({ cpuHeight: 13, memoryHeight: 1 });
  expect(chooseScale('quiet', 'leaking')).toMatchObject({ cpuHeight: 9, memoryHeight: 5 });
});

it('scales the CPU graphs of the table by its busiest row', () => {
  const placed = [{ name: 'cpu', title: 'CPU', width: 20, align: 'left' }] as const;
  expect(chooseTableCpuTop(meters, ['quiet'], placed)).toBe(50);
  expect(chooseTableCpuTop(meters, ['quiet', 'busy'], placed)).toBe(100);
});
