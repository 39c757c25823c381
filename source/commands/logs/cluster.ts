import type { Settings } from '../../config/settings.ts';
import { endpointTrouble } from '../../domain/endpoint-trouble.ts';
import type { NodeRecord } from '../../domain/node.ts';
import { openClient } from '../../program/client.ts';
import type { Transport } from '../../program/way.ts';
import { type Channel, createChannel } from '../../state/channel.ts';
import { createEndpoints } from '../../state/endpoints.ts';
import type { Client } from '../../talosctl/client.ts';
import type { Reading } from '../../talosctl/reading.ts';

/**
 * The same readings; if no endpoint works, their errors say so, and what to do.
 *
 * @param endpoints - as configured.
 * @param nodes - the nodes to read.
 */
export function explainedChannel(
  channel: Channel,
  endpoints: readonly string[],
  nodes: readonly Pick<NodeRecord, 'sources'>[],
): Channel {
  function explain<T>(reading: Reading<T>): Reading<T> {
    // This failure is returned only after each endpoint was tried.
    if (!reading.endpointFailure?.certain) return reading;
    const { message, hint } = endpointTrouble(reading.endpointFailure, endpoints, nodes);
    const errors = [...reading.errors].map(([node, error]) => [node, { ...error, message, hint }] as const);
    return { ...reading, errors: new Map(errors) };
  }
  return {
    ...channel,
    readFact: async (fact, addresses, options) => explain(await channel.readFact(fact, addresses, options)),
    ask: async (node, read) => explain(await channel.ask(node, read)),
  };
}

/** A cluster that reads only what is requested, because each reading starts a talosctl, which takes time. */
export interface LoggedCluster {
  readonly client: Client;
  /** Readings through whichever endpoint works. */
  readonly channel: Channel;
  /** Ends every child. */
  stop(): Promise<void>;
}

/** Only reads: a command that would change something is not run. */
function refuse(): never {
  throw new Error('logs only reads');
}

/** @param named - the nodes that were named on the command line. */
export function openCluster(settings: Settings, way: Transport, named: readonly string[]): LoggedCluster {
  const { client, stop } = openClient(way, settings.talosctlPath, () => settings.certificateNotAfter, refuse);
  // The reading itself reports errors to the caller.
  const unheard = { onAnswer: () => {}, onTrouble: () => {} };
  const isNamed = named.length > 0 || settings.nodesFrom !== 'none';
  const channel = createChannel(client, createEndpoints(settings.endpoints), unheard);
  let stopped: Promise<void> | null = null;
  return {
    client,
    channel: explainedChannel(channel, settings.endpoints, [{ sources: [isNamed ? 'configuration' : 'endpoint'] }]),
    stop() {
      stopped ??= stop();
      return stopped;
    },
  };
}
