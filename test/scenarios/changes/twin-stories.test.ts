import { expect, it, onTestFinished } from 'vitest';
import { openDesk } from '../../explore/twins/desk.ts';
import { twins } from '../../explore/twins/family.ts';
import { sides, type TwinStep, type TwinStory } from '../../explore/twins/story.ts';
import { pass } from '../../helpers/computer.ts';
import { openProgram, runProgram } from '../../helpers/program.ts';

const everythingShared: TwinStory = {
  shares: ['name', 'addresses', 'secrets'],
  configured: ['folder'],
  hasStagingFolder: false,
  patchedPool: 'gpu',
  steps: [],
};

/** Plays a story of the search, and expects it to break no law. */
async function play(steps: readonly TwinStep[], more: Partial<TwinStory> = {}): Promise<string> {
  const { violations, transcript } = await twins.judge({ ...everythingShared, ...more, steps });
  expect(violations, transcript).toEqual([]);
  return transcript;
}

const reboot = { does: 'reboot', side: 'prod', pool: 'gpu', by: 'name' } as const;

it.each([
  [['name', 'addresses'], 'has another CA'],
  [['name', 'addresses', 'secrets'], 'has the endpoints of another cluster'],
] as const)('a question ends if the talosconfig gets a cluster with the same %j', async (shares, reason) => {
  const transcript = await play([{ ...reboot, swap: { to: 'the other cluster', answeredAfterS: 12 } }], { shares });
  expect(transcript.replaceAll('\n', '')).toMatch(new RegExp(`exit code 64.*${reason}`));
  expect(transcript).not.toContain('CHANGE');
});

it('a question stays if the talosconfig gets a new certificate and another endpoint of the cluster', async () => {
  expect(await play([{ ...reboot, swap: { to: 'renewed', answeredAfterS: 12 } }])).toContain('context: prod\nreboot');
});

it('an unfinished run, and the endpoints of config.json, stay with their cluster', async () => {
  const steps = [{ ...reboot, does: 'reboot and die' } as const, { ...reboot, side: 'staging' } as const];
  await play(steps, { configured: ['endpoints'] });
});

it('--keep deletes only its own beside a cluster with the same secrets, name and addresses', async () => {
  await play((['prod', 'staging', 'staging'] as const).map((side) => ({ does: 'back up', side })));
});

it('a pool’s patch reaches no namesake, and its folder no other cluster', async () => {
  expect(await play(sides.map((side) => ({ does: 'apply', side })))).toContain('belongs to another cluster');
});

it('--folder does not follow a switch', async () => {
  await play([{ does: 'switch and apply', side: 'staging', start: 'with a folder' }], { hasStagingFolder: true });
});

async function open() {
  const desk = await openDesk(everythingShared);
  onTestFinished(() => {
    for (const side of sides) desk.clusters[side].stop();
  });
  return desk;
}

it('a printed command names the talosconfig if the CA proves nothing', async () => {
  const { sandbox } = await open();
  const readAdvice = async (context: string) =>
    (await runProgram(sandbox, ['doctor', '--checks', '--context', context])).stdout;
  expect(await readAdvice('prod')).toMatch(/talos-tui upgrade (?!.*--talosconfig).*--ca /);
  expect(await readAdvice('staging')).toMatch(/talos-tui upgrade .*--talosconfig .* --context staging/);
});

it('a patch for a name that two machines have is blocked, and one for a full name is not', async () => {
  const { sandbox, getFolder } = await open();
  async function plan(name: string) {
    sandbox.configure({ configPatches: { [getFolder('prod')]: { 'pool.yaml': [name] } } });
    return runProgram(sandbox, ['apply', '--dry-run', '--folder', getFolder('prod')]);
  }
  expect(await plan('node1')).toMatchObject({ exitCode: 1, stdout: expect.stringContaining('use node1.gpu.example') });
  expect(await plan('node1.gpu.example')).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('1 node to') });
});

it('the view keeps its endpoints while new ones are silent, and ends only if its own cluster is replaced', async () => {
  const { sandbox, saveTalosconfig, toContext } = await open();
  const terminal = openProgram(sandbox, ['--context', 'prod,staging'], { columns: 200, rows: 30 });
  await terminal.waitFor(/node1.gpu.* healthy/);
  saveTalosconfig({ prod: { ...toContext('prod'), endpoints: ['10.99.9.9'] } });
  await terminal.waitFor('the talosconfig has new endpoints, which are not used');
  saveTalosconfig({ staging: { ...toContext('staging'), ca: btoa('another') } });
  await pass(10_000);
  terminal.write('C');
  await terminal.waitFor(/staging +○ unknown.*another cluster/);
  saveTalosconfig({ prod: toContext('staging') });
  expect((await terminal.waitForExit()).exitCode).toBe(64);
  expect([terminal.isAlternateScreen(), terminal.text()]).toEqual([false, expect.stringContaining('another cluster')]);
});
