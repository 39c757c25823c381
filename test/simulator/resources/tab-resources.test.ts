import { describe, expect, it } from 'vitest';
import { createAgedScenario, createFleetWithFaults } from '../../../source/simulator/cluster/clusters.ts';
import { createHomelabScenario, type Scenario } from '../../../source/simulator/cluster/scenario.ts';
import { recordedLab, withoutSandboxService } from '../../helpers/recorded-lab.ts';
import { readRecordings, recordedVersions } from '../../helpers/recordings.ts';
import { documents, simulate, start } from '../../helpers/simulate.ts';

interface Watched {
  readonly event: string;
  readonly metadata: { readonly id: string; readonly version: number };
  readonly spec: unknown;
}

/** Without what is another thing in each lab. */
const untimed = (stdout: string) =>
  stdout.replaceAll(/\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ/g, 'TIME').replaceAll(/("owner": )"[^"]*"/g, '$1null');

describe.each(recordedVersions())('simulated watches match the recordings of talosctl %s', (version) => {
  const recordings = ['healthy', 'node-down'].flatMap((scenario) =>
    readRecordings(version, scenario)
      .filter(({ argv }) => argv.includes('--watch'))
      .map((recording) => ({ scenario, command: recording.argv.join(' '), recording })),
  );

  it.each(recordings)('$scenario: $command', async ({ scenario, command, recording }) => {
    const simulated = await simulate(command, recordedLab(version, scenario, recording));
    expect(untimed(simulated.stdout)).toBe(untimed(withoutSandboxService(recording.stdout)));
    const notice = /^Signal received.*\n/m;
    expect(simulated.stderr.replace(notice, '')).toBe(recording.stderr.replace(notice, ''));
    if (recording.exitCode !== null) expect(simulated.exitCode).toBe(recording.exitCode);
  });
});

describe('a watch', () => {
  const command = 'get machinestatus -n 192.168.1.101 -o json --watch';

  it('reports each change once', async () => {
    const fault = [{ at: start + 1000, fault: 'service-failed', node: '192.168.1.101' }] as const;
    const later = [1, 2, 3].map((seconds) => ({ actions: fault, now: start + seconds * 1000 }));
    const { stdout, exitCode } = await simulate(command, { later });
    const reported = documents<Watched>(stdout);
    expect(reported.map(({ event, metadata }) => `${event} ${metadata.version}`)).toEqual(['created 1', 'updated 2']);
    expect(reported[1]?.spec).toMatchObject({ stage: 'running', status: { ready: false } });
    expect(exitCode).toBe(0);
  });

  it('ends when the node goes down', async () => {
    const fault = [{ at: start + 1000, fault: 'node-down', node: '192.168.1.102' }] as const;
    const later = [1, 2, 3, 4].map((seconds) => ({ actions: fault, now: start + seconds * 1000 }));
    const { stderr, exitCode } = await simulate('get machinestatus -n 192.168.1.102 -o json --watch', {
      later,
    });
    expect(exitCode).toBe(1);
    expect(stderr).toContain('code = Unavailable');
  });

  it('of a sensitive type is for admins only', async () => {
    const { stderr } = await simulate('get machineconfig -n 192.168.1.101 -o json --watch', {
      scenario: { ...createHomelabScenario(start), role: 'os:reader' },
    });
    expect(stderr).toContain('code = PermissionDenied');
  });
});

describe('every listed resource type', () => {
  const scenarios: readonly (readonly [string, Scenario])[] = [
    ['the homelab', createHomelabScenario(start)],
    ['the fleet', createFleetWithFaults(start)],
    ['old machines', createAgedScenario(start)],
  ];

  it.each(scenarios)('can be read on %s, as can each of its resources', async (name, scenario) => {
    const node = scenario.nodes[0]?.address ?? '';
    const rd = await simulate(`get rd -n ${node} -o json`, { scenario });
    const types = documents<{ metadata: { id: string } }>(rd.stdout).map(({ metadata }) => metadata.id);
    expect(types).toHaveLength(48);
    const refused: string[] = [];
    for (const type of types) {
      const { stdout, exitCode } = await simulate(`get ${type} -n ${node} -o json`, { scenario });
      if (exitCode !== 0) refused.push(type);
      const [first] = documents<{ metadata: { id: string | number; type: string } }>(stdout);
      if (!first) continue;
      expect(first.metadata.type.toLowerCase()).toBe(type);
      const one = await simulate(`get ${type} ${first.metadata.id} -n ${node} -o yaml`, { scenario });
      expect(one.stdout).toContain(`id: ${first.metadata.id}\n`);
    }
    // As recorded, an old Talos lists types that it does not have.
    expect(refused.map((type) => type.split('.')[0])).toEqual(
      name === 'old machines'
        ? ['diagnostics', 'discoveredvolumes', 'disks', 'kernelcmdlines', 'systemdisks', 'versions', 'volumestatuses']
        : [],
    );
  });

  it('can be read by alias, unless the alias is ambiguous', async () => {
    const known = await simulate('get api-resources -n 192.168.1.101');
    expect(known.exitCode).toBe(0);
    const ambiguous = await simulate('get ns -n 192.168.1.101');
    expect(ambiguous.stderr).toContain('"ns" is ambiguous: [');
  });
});
