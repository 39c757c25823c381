import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { createLogArchive } from '../../../source/domain/logs/archive.ts';
import { createFullSequence, type LinePosition } from '../../../source/domain/logs/order.ts';
import { createServiceLogSource } from '../../../source/domain/logs/source.ts';
import { cases } from '../../helpers/property-seed.ts';
import { appendText, createLab, memoryBytes, steps } from './archive-lab.ts';

const plain = ({ ring, line }: LinePosition): LinePosition => ({ ring, line });

describe('the merged sequence of all lines', () => {
  it('matches a stable sort by time', async () => {
    await fc.assert(
      fc.property(memoryBytes, steps, fc.nat(), fc.nat({ max: 30 }), (limit, all, chance, count) => {
        const { archive, apply, kept } = createLab(limit);
        const order = createFullSequence(archive);
        for (const step of all) apply(step);
        const sorted = kept();
        const places = sorted.map(plain);
        expect(order.after(null, 1e6)).toEqual(places);
        expect(order.before(null, 1e6)).toEqual(places.toReversed());
        expect(order.count).toBe(sorted.filter(({ mark }) => mark === null).length);
        const at = places.length === 0 ? 0 : chance % places.length;
        const place = places[at];
        if (place === undefined) return;
        expect(order.after(place, count)).toEqual(places.slice(at + 1, at + 1 + count));
        expect(order.before(place, count)).toEqual(places.slice(0, at).toReversed().slice(0, count));
        const time = place.ring.time(place.line);
        const first = sorted.findIndex((other) => other.time >= time);
        expect(order.from(time, count)).toEqual(places.slice(first, first + count));
      }),
      { numRuns: cases(200) },
    );
  });

  it('places a dropped line just before the first line left in its log', async () => {
    await fc.assert(
      fc.property(steps, fc.nat({ max: 3 }), (all, number) => {
        const { archive, apply, kept } = createLab(20_000);
        const order = createFullSequence(archive);
        for (const step of all) apply(step);
        apply({ act: 'flood', source: number, lines: 1000 });
        const ring = archive.open(createServiceLogSource(`10.0.0.${number}`, 'etcd'));
        const places = kept().map(plain);
        const first = places.findIndex((place) => place.ring === ring);
        const dropped = { ring, line: ring.first - 1 };
        expect(ring.dropped).toBeGreaterThan(0);
        expect(order.after(dropped, 1e6)).toEqual(places.slice(first));
        expect(order.before(dropped, 1e6)).toEqual(places.slice(0, first).toReversed());
      }),
      { numRuns: cases(100) },
    );
  });

  it('continues from a position in a closed log', () => {
    const archive = createLogArchive(1e6);
    const order = createFullSequence(archive);
    const [gone, left] = ['gone', 'left'].map((name) => archive.open(createServiceLogSource('10.0.0.1', name)));
    if (gone === undefined || left === undefined) throw new Error('no rings');
    appendText(archive, gone, 'x', 150);
    for (const at of [100, 200]) appendText(archive, left, 'x', at);
    archive.close(gone.source);
    expect(order.after({ ring: gone, line: 0 }, 5)).toEqual([{ ring: left, line: 1 }]);
    expect(order.before({ ring: gone, line: 0 }, 5)).toEqual([{ ring: left, line: 0 }]);
  });

  it('counts the lines that arrived since its creation, excluding markers', () => {
    const { archive, apply } = createLab(1e6);
    apply({ act: 'flood', source: 0, lines: 3 });
    const order = createFullSequence(archive);
    apply({ act: 'flood', source: 1, lines: 4 });
    apply({ act: 'mark', source: 1 });
    apply({ act: 'close', source: 0 });
    expect(order.arrived).toBe(4);
    expect(order.count).toBe(4);
  });

  it('reads only a few lines from each of 200 logs', () => {
    const archive = createLogArchive(1e8);
    let asked = 0;
    const rings = Array.from({ length: 200 }, (_, number) => {
      const ring = archive.open(createServiceLogSource(`10.0.${number}.1`, 'etcd'));
      for (let line = 0; line < 200; line++) appendText(archive, ring, 'x', line * 1000 + number);
      return ring;
    });
    const watched = rings.map((ring) => ({
      ...ring,
      chunks: ring.chunks,
      get first() {
        return ring.first;
      },
      get next() {
        return ring.next;
      },
      time: (line: number) => {
        asked++;
        return ring.time(line);
      },
    }));
    const order = createFullSequence({ ...archive, rings: watched });
    const [middle] = watched;
    if (middle === undefined) throw new Error('no ring');
    expect(order.after({ ring: middle, line: 100 }, 50)).toHaveLength(50);
    expect(asked).toBeLessThan(300);
  });
});
