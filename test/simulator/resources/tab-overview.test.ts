import { describe, expect, it } from 'vitest';
import type { ReadingName } from '../../../source/domain/base/freshness.ts';
import type { ClockOffset } from '../../../source/domain/tabs/overview.ts';
import { createAgedScenario, createFleetWithFaults } from '../../../source/simulator/cluster/clusters.ts';
import { createHomelabScenario, type Scenario } from '../../../source/simulator/cluster/scenario.ts';
import { getReadingDefinition } from '../../../source/talosctl/readings/table.ts';
import { simulate, start } from '../../helpers/simulate.ts';

const scenarios: Readonly<Record<string, Scenario>> = {
  homelab: { ...createHomelabScenario(start), hasVaryingLoad: true },
  fleet: { ...createFleetWithFaults(start), hasVaryingLoad: true },
  aged: { ...createAgedScenario(start), hasVaryingLoad: true },
};

/** What talos-tui reads out of what the practice cluster says of one node. */
async function read(name: ReadingName, node: string, scenario: Scenario, now: number): Promise<unknown> {
  const part = getReadingDefinition(name);
  if (part.kind !== 'read') throw new Error(`${name} is not read`);
  const { command, parse } = part.reader([]);
  const { stdout } = await simulate(`${command.join(' ')} -n ${node}`, { scenario, now });
  return parse(stdout, [node], () => true, now).values.get(node);
}

describe.each(Object.entries(scenarios))('in the practice cluster %s', (_, scenario) => {
  const nodes = [scenario.nodes[0], scenario.nodes.at(-1)].flatMap((node) => (node ? [node.address] : []));

  it.each(nodes)('%s reports its hardware, load and time status', async (node) => {
    const processors = await read('processors', node, scenario, start);
    expect(processors).toEqual([expect.objectContaining({ cores: expect.any(Number) })]);
    expect(await read('systemInformation', node, scenario, start)).toMatchObject({
      manufacturer: expect.stringMatching(/\w/),
    });
    expect(await read('memoryModules', node, scenario, start)).toHaveLength(2);
    expect(await read('timeStatus', node, scenario, start)).toEqual({ synced: true, syncDisabled: false });
    const loads = await Promise.all([0, 60_000].map((after) => read('loadAverage', node, scenario, start + after)));
    expect(loads[0]).not.toEqual(loads[1]);
  });

  it('the clock offset stays under 10 ms', async () => {
    for (let minute = 0; minute < 60; minute += 1) {
      const now = start + minute * 60_000;
      const check = (await read('timeCheck', nodes[0] ?? '', scenario, now)) as ClockOffset;
      expect(Math.abs(check.aheadMs)).toBeLessThan(10);
    }
  });
});

it('rejects an ambiguous resource alias', async () => {
  const { exitCode, stderr } = await simulate('get cpus -n 192.168.1.101 -o json');
  expect(exitCode).toBe(1);
  expect(stderr).toContain('is ambiguous: [cpustats.perf.talos.dev processors.hardware.talos.dev]');
});
