import { expect, it } from 'vitest';
import { createAgedScenario } from '../../../source/simulator/cluster/clusters.ts';
import { createHomelabScenario } from '../../../source/simulator/cluster/scenario.ts';
import { getReadingDefinition } from '../../../source/talosctl/readings/table.ts';
import { simulate, start } from '../../helpers/simulate.ts';

async function diagnosticsOf(node: string, broken: string): Promise<unknown> {
  const part = getReadingDefinition('diagnostics');
  if (part.kind !== 'read') throw new Error('it is not read');
  const { command, parse } = part.reader([]);
  const scenario = { ...createHomelabScenario(start), faults: [{ name: 'request-pending', node: broken } as const] };
  const { stdout } = await simulate(`${command.join(' ')} -n ${node}`, { scenario });
  return parse(stdout, [node], () => true, start).values.get(node);
}

it('reports an unapproved kubelet CSR only on the affected node', async () => {
  expect(await diagnosticsOf('192.168.1.101', 'ryzen')).toEqual([
    {
      id: 'kubelet-csr',
      since: expect.any(Number),
      message: expect.stringContaining('CSR is not approved'),
      details: ['kubelet API error: remote error: tls: internal error', expect.stringMatching(/^pending CSRs: csr-/)],
    },
  ]);
  expect(await diagnosticsOf('192.168.1.102', 'ryzen')).toEqual([]);
});

it('an old Talos has no diagnostics resource', async () => {
  const { stderr } = await simulate('get diagnostics -n 192.168.7.11 -o json', {
    scenario: createAgedScenario(start),
  });
  expect(stderr).toContain('resource "diagnostics" is not registered');
});
