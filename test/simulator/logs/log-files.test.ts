import { gunzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { homelabApplications } from '../../../source/simulator/applications/homelab.ts';
import type { RecordedAction } from '../../../source/simulator/cluster/actions.ts';
import { createHomelabScenario } from '../../../source/simulator/cluster/scenario.ts';
import { encodeOutputBytes } from '../../../source/simulator/practice/practice-folder.ts';
import { minute, on } from '../../helpers/fault-actions.ts';
import { simulate, start } from '../../helpers/simulate.ts';

const scenario = { ...createHomelabScenario(start), applications: homelabApplications, hasVaryingLoad: true };
const ryzen = '192.168.1.101';
const now = start + 10 * minute;

async function run(command: string, ...actions: RecordedAction[]): Promise<string> {
  const { stdout } = await simulate(`${command} -n ${ryzen}`, { scenario, actions, now, isBinary: true });
  return stdout.replaceAll(`${ryzen}: `, '');
}

const findContainer = async (name: string) => new RegExp(`\\S+:${name}:\\w+`).exec(await run('containers -k'))?.[0];

it('keeps the lines of a service on disk when a reboot empties its log', async () => {
  const [line = 'none'] = (await run('logs kubelet --tail 200')).split('\n');
  const reboot = on('rebooting', 'ryzen', start + minute);
  const live = await run('logs kubelet', reboot);
  const file = await run('read /var/log/kubelet.log', reboot);
  expect(live).not.toContain(line);
  expect(file).toContain(line);
  expect(file.slice(-live.length)).toBe(live);
});

it('renames the log of a container at one rotation, and compresses it at the next', async () => {
  const folder = `/var/log/pods/${/media_immich\S+/.exec(await run('list -l /var/log/pods'))?.[0]}/immich`;
  const listing = await run(`list -l ${folder}`);
  const [renamed] = /0\.log\.\d{8}-\d{6}$/m.exec(listing) ?? [];
  expect(listing).toContain('.gz');
  const compressed = await run(`read ${folder}/${renamed}.gz`, on('app-logs-rotate', null, start + minute));
  expect(gunzipSync(encodeOutputBytes(compressed)).toString()).toBe(await run(`read ${folder}/${renamed}`));
});

it('sends a follower nothing more once its file has been renamed', async () => {
  const command = `logs -k ${await findContainer('immich')} -f --tail 0 -n ${ryzen}`;
  const follow = async (...actions: RecordedAction[]) =>
    (await simulate(command, { scenario, later: [{ actions, now }] })).stdout;
  expect(await follow()).toContain('assets');
  expect(await follow(on('app-logs-rotate', null, start + 1))).toBe('');
});

it('stores a long line in parts', async () => {
  const log = await run(`logs -k ${await findContainer('immich')}`, on('app-traces', null, now));
  expect(log).toMatch(/Z stdout P .{16384}\n\S+ stdout F .*\]\}\n/);
});

it('ends the log of a pod without an error when a rollout removes the pod', async () => {
  const later = [{ actions: [on('app-rollout', null, start + 1)], now }];
  const result = await simulate(`logs -k ${await findContainer('traefik')} -f -n ${ryzen}`, { scenario, later });
  expect(result).toMatchObject({ exitCode: 0, stderr: '' });
});
