import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { buildLoadGraph } from '../../../source/domain/meters/meters.ts';
import { createMeterStorage } from '../../../source/program/meters/meter-file.ts';
import { createHomelabScenario } from '../../../source/simulator/practice/practice.ts';
import { inventedMeters } from '../../helpers/invented-meters.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'graphs-'));
afterAll(() => rmSync(folder, { recursive: true }));

const now = Date.parse('2026-11-23T05:00:00Z');
const meters = inventedMeters(createHomelabScenario(now));
const cluster = { clusterKey: 'key', context: 'homelab', endpoints: ['192.168.1.101'] };

it('keeps the graphs in a private file of the cluster, and ignores a damaged one', async () => {
  const storage = createMeterStorage(folder, cluster);
  expect(await storage.load()).toBeNull();
  await storage.save(meters);
  expect(await createMeterStorage(folder, { ...cluster, context: 'renamed' }).load()).toEqual(meters);
  expect(await createMeterStorage(folder, { ...cluster, clusterKey: 'other' }).load()).toBeNull();

  const file = path.join(folder, 'graphs', readdirSync(path.join(folder, 'graphs')).join());
  expect(statSync(file).mode & 0o777).toBe(0o600);
  const text = readFileSync(file, 'utf8');
  for (const damaged of [text.slice(0, 900), 'null', text.replace('"watched":"AAAA', '"watched":"')]) {
    writeFileSync(file, damaged);
    expect(await storage.load()).toBeNull();
  }
});

it('generates varied metric history for practice nodes, with a gap before a recent boot', () => {
  const scenario = createHomelabScenario(now);
  const nodes = scenario.nodes.map((node, at) => (at === 1 ? { ...node, bootedAt: now - 18_000_000 } : node));
  const past = inventedMeters({ ...scenario, nodes });
  const [ryzen = [], intel = []] = nodes.map(({ address }) => buildLoadGraph(past, address, 'cpu', 48).values);
  expect(ryzen).not.toContain(null);
  expect(Math.max(...ryzen.map(Number)) - Math.min(...ryzen.map(Number))).toBeGreaterThan(25);
  expect(intel.flatMap((value, column) => (value === null ? [column] : []))).toEqual([17]);
});
