import { describe, expect, it } from 'vitest';
import type { ReadingName } from '../../../source/domain/base/freshness.ts';
import { createAgedScenario } from '../../../source/simulator/cluster/clusters.ts';
import { createHomelabScenario, type Scenario } from '../../../source/simulator/cluster/scenario.ts';
import { getReadingDefinition } from '../../../source/talosctl/readings/table.ts';
import { simulate, start } from '../../helpers/simulate.ts';

const lived: Scenario = { ...createHomelabScenario(start), hasVaryingLoad: true };
const aged: Scenario = { ...createAgedScenario(start), hasVaryingLoad: true };

/** What talos-tui reads out of what the practice cluster says of one node. */
async function read(name: ReadingName, node: string, scenario: Scenario): Promise<unknown> {
  const part = getReadingDefinition(name);
  if (part.kind !== 'read') throw new Error(`${name} is not read`);
  const { command, parse } = part.reader([]);
  const { stdout } = await simulate(`${command.join(' ')} -n ${node}`, { scenario, now: start });
  return parse(stdout, [node], () => true, start).values.get(node);
}

describe('the practice cluster reports its security state', () => {
  it('as Talos 1.13 does, with a node whose disk is encrypted', async () => {
    expect(await read('securityState', '192.168.1.102', lived)).toMatchObject({
      bootedWithUki: true,
      selinux: 'enabled, permissive',
      pcrSigningKey: null,
    });
    const signed = { ...lived, faults: [{ name: 'secure-boot', node: '192.168.1.102' } as const] };
    expect(await read('securityState', '192.168.1.102', signed)).toMatchObject({
      pcrSigningKey: expect.stringMatching(/^([0-9A-F]{2}:){31}[0-9A-F]{2}$/),
    });
    expect(await read('kernelProtection', '192.168.1.102', lived)).toEqual({ weakening: [], lockdown: null });
    const encrypted = { provider: 'luks2', keys: ['nodeID'], failedKeys: [], isReady: true };
    expect(await read('encryption', '192.168.1.102', lived)).toEqual([
      { name: 'EPHEMERAL', ...encrypted },
      { name: 'STATE', ...encrypted },
    ]);
  });

  it('as Talos 1.6 does', async () => {
    expect(await read('securityState', '192.168.7.11', aged)).toMatchObject({
      bootedWithUki: null,
      selinux: null,
      pcrSigningKey: null,
    });
    expect(await read('kernelProtectionFile', '192.168.7.11', aged)).toEqual({
      weakening: [],
      lockdown: null,
    });
    expect(await read('mountEncryption', '192.168.7.11', aged)).toEqual([
      { name: 'EPHEMERAL', provider: null, keys: [], failedKeys: [], isReady: true },
      { name: 'STATE', provider: null, keys: [], failedKeys: [], isReady: true },
    ]);
  });
});
