import { expect, it } from 'vitest';
import { harmWeights, type WorkloadForecast } from '../../../../source/domain/forecast/types.ts';
import { mapServersByClient } from '../../../../source/domain/run/report/downtime-servers.ts';
import { measureDowntime } from '../../../../source/domain/run/report/report-downtime.ts';
import type { RunEvent } from '../../../../source/domain/run/types.ts';
import { workloadWith } from '../../../helpers/interruptions.ts';
import { foundAt } from '../run-lab.ts';

const db = { ...workloadWith('db', 'down'), weight: harmWeights.holdsData };
const api = { ...workloadWith('api', 'restarts elsewhere'), weight: harmWeights.hasService };
const wiki = 'Deployment apps/wiki';

const outage = (workload: string, fromSeconds: number, toSeconds: number) => ({
  workload,
  from: fromSeconds * 1000,
  to: toSeconds * 1000,
});

const findServers = (forecast: readonly WorkloadForecast[], ...outages: ReturnType<typeof outage>[]) =>
  Object.fromEntries(mapServersByClient(outages, [{ at: 0, forecast }]));

it.each([
  ['while it was down', 40, 150, { [wiki]: [db.key] }],
  ['a moment before it was seen down', 25, 150, { [wiki]: [db.key] }],
  ['long before it', 5, 150, {}],
  ['after it was back', 130, 150, {}],
  ['and came back without it', 40, 60, {}],
])('decides whether an application went down with another if it failed %s', (_, from, to, servers) => {
  expect(findServers([db], outage(db.key, 30, 100), outage(wiki, from, to))).toEqual(servers);
});

it('blames no server for an application that the drain evicted, or for a DaemonSet', () => {
  const outages = [outage(db.key, 30, 100), outage(wiki, 40, 150), outage('DaemonSet apps/gpu', 40, 150)];
  expect(findServers([db, workloadWith('wiki', 'restarts elsewhere')], ...outages)).toEqual({});
});

it('blames a server for an application whose new pod started first, but never that application itself', () => {
  const first = { ...workloadWith('wiki', 'restarts elsewhere'), startsFirst: true, weight: harmWeights.hasService };
  expect(findServers([db, first], outage(db.key, 30, 100), outage(wiki, 40, 150))).toEqual({ [wiki]: [db.key] });
  expect(findServers([first], outage(wiki, 40, 150))).toEqual({});
});

it('blames no workload that serves nothing', () => {
  expect(findServers([workloadWith('db', 'down')], outage(db.key, 30, 100), outage(wiki, 40, 150))).toEqual({});
});

it('blames the server whose return was closest to that of the client', () => {
  const outages = [outage(db.key, 30, 100), outage(api.key, 30, 120), outage(wiki, 40, 150)];
  expect(findServers([db, api], ...outages)).toEqual({ [wiki]: [api.key] });
});

it("blames a leader's Service", () => {
  const leader = { ...workloadWith('db', 'keeps running'), services: ['apps/db-rw'] };
  expect(findServers([leader], outage('Service apps/db-rw', 30, 50), outage(wiki, 40, 60))).toEqual({
    [wiki]: ['Service apps/db-rw'],
  });
});

it('names the server in the report, also if Kubernetes did not respond for a while', () => {
  const address = '10.0.0.3';
  const events: readonly RunEvent[] = [
    { type: 'checked', blocked: [], found: foundAt(address, { forecast: [db] }), ticket: 1, address },
    { type: 'confirmed', ticket: 1, typed: 'm1mac', address },
    { type: 'availability', down: [db.key], up: [] },
    { type: 'availability', down: [wiki], up: [] },
    { type: 'availability', down: [], up: [], unknown: [db.key, wiki] },
    { type: 'availability', down: [wiki], up: [db.key] },
    { type: 'availability', down: [], up: [wiki] },
  ];
  const entries = events.map((event, index) => ({ at: index * 20_000, event }));
  const all = measureDowntime(entries, 200_000);
  expect(all.flatMap(({ workload, downWith }) => (downWith ? { workload, downWith } : []))).toEqual([
    { workload: wiki, downWith: [db.key] },
  ]);
  expect(all.find(({ workload }) => workload === wiki)?.cause).toMatch(/^it went down with apps\/db/);
});

it.each([
  ['failed 10 s before it', 20, 150],
  ['failed as it came back', 100, 150],
  ['came back 10 s before it', 40, 90],
])('allows for the delay of probes if the client %s', (_, from, to) => {
  expect(findServers([db], outage(db.key, 30, 100), outage(wiki, from, to))).toEqual({ [wiki]: [db.key] });
});

it('blames a server for an application that was to keep running', () => {
  const forecast = [db, workloadWith('wiki', 'keeps running')];
  expect(findServers(forecast, outage(db.key, 30, 100), outage(wiki, 40, 150))).toEqual({ [wiki]: [db.key] });
});

it('blames nothing for outages that began before the first step', () => {
  const outages = [outage(db.key, 30, 100), outage(wiki, 40, 150)];
  expect(mapServersByClient(outages, [{ at: 41_000, forecast: [db] }]).size).toBe(0);
  expect(mapServersByClient(outages, [{ at: 30_000, forecast: [db] }]).size).toBe(1);
});
