import { expect, it } from 'vitest';
import { type ClusterMeters, emptyGauges } from '../../../source/domain/meters/meters.ts';
import { emptySeries } from '../../../source/domain/meters/series.ts';
import { chooseTableCpuTop } from '../../../source/ui/overview/row-line.ts';

const createGauges = (cpu: number) => ({ ...emptyGauges, cpu: emptySeries.map(() => cpu), memory: emptySeries });

const meters: ClusterMeters = {
  minute: 29_000_000,
  watched: emptySeries.map(() => 0),
  byAddress: { quiet: createGauges(13), busy: createGauges(70) },
};

it('scales the CPU graphs of the table by its busiest row', () => {
  const placed = [{ name: 'cpu', title: 'CPU', width: 20, align: 'left' }] as const;
  expect(chooseTableCpuTop(meters, ['quiet'], placed)).toBe(50);
  expect(chooseTableCpuTop(meters, ['quiet', 'busy'], placed)).toBe(100);
});
