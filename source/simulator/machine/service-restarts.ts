import type { Scenario, SimulatedNode } from '../cluster/scenario.ts';
import { pickBySeed, seededRandom } from '../seeded-random.ts';

export interface ServiceRestart {
  readonly address: string;
  readonly service: 'kubelet' | 'trustd';
  /** When the service exited, in ms since the epoch. */
  readonly at: number;
}

/** Both delays are measured from the service's exit. Talos waits 5 s before it restarts a service. */
export const restartDelaysMs = { started: 5000, healthy: 6000 } as const;

/** Some service restarts every 6 to 9 minutes. The first restart comes a few minutes after the simulation starts. */
const restartScheduleMs = { first: 120_000, every: 450_000, spread: 90_000 } as const;

/** Returns the restarts up to the time `until`, oldest first. There are none unless `scenario.life` is set. */
export function listServiceRestarts(scenario: Scenario, until: number): readonly ServiceRestart[] {
  const result: ServiceRestart[] = [];
  if (!scenario.hasVaryingLoad || scenario.nodes.length === 0) return result;
  for (let count = 0; ; count += 1) {
    const restart = getNthRestart(scenario, count);
    if (restart.at > until) return result;
    result.push(restart);
  }
}

function getNthRestart(scenario: Scenario, count: number): ServiceRestart {
  const { clusterId, nodes, startedAt } = scenario;
  const random = (purpose: string) => seededRandom(clusterId, startedAt, count, purpose);
  const node: SimulatedNode = pickBySeed(nodes, random('node'));
  const services = node.role === 'controlplane' ? (['kubelet', 'trustd'] as const) : (['kubelet'] as const);
  return {
    address: node.address,
    service: pickBySeed(services, random('service')),
    at:
      startedAt +
      restartScheduleMs.first +
      count * restartScheduleMs.every +
      (random('time') % restartScheduleMs.spread),
  };
}

/** Returns when a restart next changes the cluster's responses, in ms since the epoch, or Infinity if never. */
export function getNextRestartChangeTime(scenario: Scenario, after: number): number {
  const near = listServiceRestarts(
    scenario,
    after + restartScheduleMs.first + restartScheduleMs.every + restartScheduleMs.spread,
  ).slice(-3);
  const moments = near.flatMap(({ at }) => [at, at + restartDelaysMs.started, at + restartDelaysMs.healthy]);
  return Math.min(...moments.filter((moment) => moment > after), Number.POSITIVE_INFINITY);
}
