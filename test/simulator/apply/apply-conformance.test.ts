import { describe, expect, it } from 'vitest';
import { createHomelabScenario, type TalosctlVersion } from '../../../source/simulator/cluster/scenario.ts';
import { appliedFiles } from '../../helpers/applied-files.ts';
import { openWorkbench } from '../../helpers/bare-machines.ts';
import { readRecordings } from '../../helpers/recordings.ts';
import { documents, start } from '../../helpers/simulate.ts';

/** The cluster of the recordings, and its files. */
function recordedBench(version: string) {
  const scenario = createHomelabScenario(start);
  const nodes = scenario.nodes.map((node) => ({ ...node, talosVersion: version }));
  const bench = openWorkbench({ ...scenario, nodes, talosctlVersion: version.slice(1) as TalosctlVersion });
  for (const [name, text] of Object.entries(appliedFiles)) bench.files.set(name, text);
  return bench;
}

/** talosctl prints all of its flags after a wrong one. */
const withoutUsage = (text: string): string => text.replace(/\nUsage:\n[\s\S]*/, '');

const shapeOf = (stdout: string) => {
  const [first] = documents<{ readonly metadata: object; readonly spec: object }>(stdout);
  return [Object.keys(first?.metadata ?? {}), Object.keys(first?.spec ?? {})];
};

describe.each(['v1.13.3', 'v1.14.9', 'v1.15.0'])('the simulator compared with recordings of talosctl %s', (version) => {
  const recordings = readRecordings(version, 'apply');

  it('gives the same output and exit codes for a sequence of apply-config calls', async () => {
    const { run, pass } = recordedBench(version);
    expect(await run('apply-config -n 192.168.1.101 -f ryzen.yaml')).toMatchObject({ exitCode: 0 });
    // Its secrets are new: up to 1.13 it reboots.
    pass(60);
    for (const { argv, exitCode, stdout, stderr } of recordings.filter((one) => one.argv[0] !== 'get')) {
      const command = argv.join(' ');
      const simulated = await run(command);
      expect({ command, ...simulated }).toEqual({
        command,
        exitCode,
        stdout,
        stderr: withoutUsage(stderr),
        waited: 0,
      });
    }
  });

  it.each(recordings.filter(({ argv }) => argv[0] === 'get').map((one) => [one.argv.join(' '), one] as const))(
    'gives the same output structure for %s',
    async (command, recording) => {
      const { stdout, exitCode } = await recordedBench(version).run(command);
      expect(exitCode).toBe(0);
      if (command.endsWith('json')) expect(shapeOf(stdout)).toEqual(shapeOf(recording.stdout));
      else expect(stdout.split('\n')).toEqual(expect.arrayContaining(recording.stdout.split('\n')));
    },
  );
});
