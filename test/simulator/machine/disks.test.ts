import { describe, expect, it } from 'vitest';
import { createFleetScenario } from '../../../source/simulator/cluster/clusters.ts';
import { createHomelabScenario } from '../../../source/simulator/cluster/scenario.ts';
import { createAgedScenario } from '../../../source/simulator/practice/practice.ts';
import { practised } from '../../helpers/practised.ts';
import { documents, simulate, start } from '../../helpers/simulate.ts';

interface Sized {
  readonly node: string;
  readonly metadata: { readonly id: string };
  readonly spec: { readonly size: number };
}

describe.each([
  { name: 'the homelab', scenario: createHomelabScenario(start) },
  { name: 'a fleet', scenario: createFleetScenario(12, start) },
])('the disks of $name', ({ scenario }) => {
  const nodes = scenario.nodes.map(({ address }) => address).join(',');
  const read = async (type: string) => {
    const { stdout } = await practised(scenario).run(`get ${type} -n ${nodes} -o json`);
    return documents<Sized>(stdout);
  };

  it('are large enough for their partitions', async () => {
    const disks = await read('disks');
    const volumes = await read('discoveredvolumes');
    for (const { address, installation } of scenario.nodes) {
      const disk = disks.find(({ node, metadata }) => node === address && metadata.id === installation.systemDisk);
      const own = volumes.filter(({ node }) => node === address);
      const used = own.reduce((sum, { spec }) => sum + spec.size, 0);
      expect(own.length).toBeGreaterThan(3);
      expect(disk?.spec.size).toBeGreaterThanOrEqual(used);
    }
  });

  it('have unique serial numbers', async () => {
    const { stdout } = await practised(scenario).run(`get disks -n ${nodes} -o json`);
    const serials = [...stdout.matchAll(/"serial": "(\w+)"/g)].map(([, serial]) => serial);
    expect(new Set(serials).size).toBe(scenario.nodes.length);
  });
});

describe('older versions', () => {
  it('have no volumestatus resource before Talos 1.8', async () => {
    const { exitCode, stderr } = await practised(createAgedScenario(start)).run('get volumestatus -n 192.168.7.11');
    expect([exitCode, stderr]).toEqual([
      1,
      'rpc error: code = NotFound desc = resource "volumestatus" is not registered\n',
    ]);
  });

  it('print a warning for an unreachable node in `disks`', async () => {
    const cluster = practised(createAgedScenario(start));
    cluster.break({ fault: 'node-down', node: '192.168.7.13' });
    const { exitCode, stdout, stderr } = await cluster.run('disks');
    expect(exitCode).toBe(0);
    expect(
      stdout
        .split('\n')
        .slice(1, -1)
        .map((row) => row.split(' ')[0]),
    ).toEqual(['192.168.7.11', '192.168.7.12']);
    expect(stderr).toMatch(/^WARNING: 1 error occurred:\n\t\* 192\.168\.7\.13: /);
  });
});

describe('a support bundle', () => {
  it('omits the parts that fail, and reports them', async () => {
    const actions = [{ at: start, fault: 'support-fails', node: '192.168.1.102' }] as const;
    const files = new Map<string, string>();
    const { stderr } = await simulate('support -O /x.zip -n 192.168.1.102', {
      actions,
      files,
      later: [{ actions, now: start + 3000 }],
    });
    expect(stderr).toMatch(/Processed with errors:\n.*\n +192\.168\.1\.102 +rpc error/);
    expect([...files.keys()]).toEqual(['/x.zip']);
    expect(files.get('/x.zip')).toContain('service-logs/kubelet.state');
    expect(files.get('/x.zip')).not.toContain('service-logs/kubelet.log');
  });
});
