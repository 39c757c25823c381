import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { createLogArchive } from '../../../source/domain/logs/archive.ts';
import { createKernelLogSource, createServiceLogSource } from '../../../source/domain/logs/source.ts';
import { cases } from '../../helpers/property-seed.ts';
import { appendText, arrivedAt, createLab, memoryBytes, someMark, steps } from './archive-lab.ts';

const etcd = createServiceLogSource('10.0.0.1', 'etcd');
const hourMs = 3_600_000;

describe('archive', () => {
  it('keeps the newest lines of each log unchanged, within its memory limit', async () => {
    await fc.assert(
      fc.property(memoryBytes, steps, (limit, all) => {
        const { archive, given, apply } = createLab(limit);
        for (const step of all) {
          apply(step);
          expect(archive.rings.reduce((sum, ring) => sum + ring.bytes, 0)).toBeLessThanOrEqual(limit);
        }
        for (const ring of archive.rings) {
          const lines = given.get(ring) ?? [];
          expect(ring.next).toBe(lines.length);
          const kept = lines.slice(ring.first);
          expect(kept.map((_, index) => ring.text(ring.first + index))).toEqual(kept.map(({ text }) => text));
          expect(kept.map((_, index) => ring.level(ring.first + index))).toEqual(kept.map(({ level }) => level));
          expect(kept.map((_, index) => ring.mark(ring.first + index))).toEqual(kept.map(({ mark }) => mark));
          const times = kept.map((_, index) => ring.time(ring.first + index));
          expect(times).toEqual(times.toSorted((a, b) => a - b));
          const isLine = ({ mark }: { readonly mark: unknown }): boolean => mark === null;
          expect(ring.dropped).toBe(lines.slice(0, ring.first).filter(isLine).length);
          expect(ring.count).toBe(kept.filter(isLine).length);
        }
      }),
      { numRuns: cases(200) },
    );
  });

  it('includes all its arrays in its memory usage', () => {
    const archive = createLogArchive(1e9);
    const ring = archive.open(etcd);
    for (let line = 0; line < 20_000; line++) appendText(archive, ring, `line ${line}`, null);
    const arrays = ring.chunks.flatMap((chunk) => [chunk.bytes, chunk.starts, chunk.times, chunk.levels, chunk.places]);
    const held = arrays.reduce((sum, array) => sum + array.byteLength, 0);
    expect(ring.bytes).toBeGreaterThanOrEqual(held);
    expect(ring.bytes).toBeLessThan(held * 1.05);
    archive.close(etcd);
    expect(ring.bytes).toBe(0);
  });

  it("does not evict a quiet log's lines when another log floods", () => {
    const archive = createLogArchive(1_000_000);
    const quiet = archive.open(etcd);
    appendText(archive, quiet, 'all is well', null);
    const loud = archive.open(createKernelLogSource('10.0.0.1'));
    for (let line = 0; line < 50_000; line++) appendText(archive, loud, `noise ${'x'.repeat(100)}`, null);
    expect(quiet.text(0)).toBe('all is well');
    expect(loud.dropped).toBeGreaterThan(40_000);
    expect(loud.bytes).toBeGreaterThan(900_000);
  });

  it('drops the older half of a chunk when every log is down to one chunk', () => {
    const archive = createLogArchive(20_000);
    const rings = Array.from({ length: 12 }, (_, number) =>
      archive.open(createServiceLogSource(`10.0.0.${number}`, 'etcd')),
    );
    for (const ring of rings) for (let line = 0; line < 12; line++) appendText(archive, ring, `line ${line}`, null);
    const more = Array.from({ length: 12 }, (_, number) => archive.open(createKernelLogSource(`10.0.0.${number}`)));
    for (const ring of more) appendText(archive, ring, 'line 0', null);
    const halved = rings.filter((ring) => ring.first > 0 && ring.first < 12);
    expect(halved.length).toBeGreaterThan(0);
    for (const ring of halved) {
      expect(ring.chunks).toHaveLength(1);
      expect(ring.text(11)).toBe('line 11');
      expect(ring.text(ring.first)).toBe(`line ${ring.first}`);
    }
  });

  it('stores lines of 64 KiB', () => {
    const archive = createLogArchive(1_000_000);
    const ring = archive.open(etcd);
    const long = 'é'.repeat(32 * 1024);
    for (const text of ['short', long, 'after']) appendText(archive, ring, text, null);
    expect([0, 1, 2].map((line) => ring.text(line))).toEqual(['short', long, 'after']);
  });

  it('gives a line without a timestamp the time of the previous line', () => {
    const archive = createLogArchive(1e6);
    const ring = archive.open(etcd);
    for (const at of [100, null, 90, 120]) appendText(archive, ring, 'x', at);
    expect([0, 1, 2, 3].map((line) => ring.time(line))).toEqual([100, 100, 100, 120]);
  });

  it('gives leading lines without a timestamp the first known time, not the current time', () => {
    const archive = createLogArchive(1e6);
    const ring = archive.open(etcd);
    for (const at of [null, null, 100, 200]) appendText(archive, ring, 'x', at);
    expect([0, 1, 2, 3].map((line) => ring.time(line))).toEqual([100, 100, 100, 200]);
  });

  it('ignores timestamps more than a day in the future', () => {
    const archive = createLogArchive(1e6);
    const ring = archive.open(etcd);
    const offsets = [0, 25 * hourMs, Number.NaN, 23 * hourMs];
    for (const offset of offsets) appendText(archive, ring, 'x', arrivedAt + offset);
    expect([0, 1, 2, 3].map((line) => ring.time(line) - arrivedAt)).toEqual([0, 0, 0, 23 * hourMs]);
  });

  it('replaces only existing markers, never lines', () => {
    const archive = createLogArchive(1e6);
    const ring = archive.open(etcd);
    appendText(archive, ring, 'x', 100);
    archive.mark(ring, someMark);
    const reboot = { kind: 'reboot', from: 1, to: 2 } as const;
    for (const line of [0, 1, 2]) archive.replaceMark(ring, line, reboot);
    expect([0, 1, 2].map((line) => ring.mark(line))).toEqual([null, reboot, null]);
    expect(ring.time(1)).toBe(100);
  });

  it('returns the same ring for a log until it is closed', () => {
    const archive = createLogArchive(1e6);
    const ring = archive.open(etcd);
    expect(archive.open({ ...etcd })).toBe(ring);
    appendText(archive, ring, 'x', 100);
    archive.close(etcd);
    appendText(archive, ring, 'too late', 100);
    expect(archive.ring(etcd)).toBeNull();
    expect(ring.next - ring.first).toBe(0);
    expect(archive.open(etcd)).not.toBe(ring);
    expect(archive.arrived).toBe(1);
  });

  it('changes its version on every change', () => {
    const archive = createLogArchive(1e6);
    const versions = new Set([archive.version]);
    const ring = archive.open(etcd);
    versions.add(archive.version);
    appendText(archive, ring, 'x', 100);
    versions.add(archive.version);
    archive.mark(ring, someMark);
    versions.add(archive.version);
    archive.replaceMark(ring, 1, someMark);
    versions.add(archive.version);
    archive.close(etcd);
    expect(versions.add(archive.version).size).toBe(6);
  });
});
