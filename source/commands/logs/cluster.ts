import type { Failure } from '../../domain/base/failure.ts';
import { explainEndpointFailure, type Route } from '../../domain/cluster/inventory/endpoint-failure.ts';
import type { KubernetesMachine } from '../../domain/cluster/inventory/kubernetes-nodes.ts';
import type { NodeLabels } from '../../domain/cluster/inventory/pools.ts';
import type { NodeRecord } from '../../domain/cluster/nodes/node.ts';
import type { ContainerHistory } from '../../domain/logs/exited.ts';
import type { PodReading } from '../../domain/logs/known-pods.ts';
import { openReadOnlyClient } from '../../program/client.ts';
import type { ClusterSetup } from '../../program/cluster-setup.ts';
import { readKubernetesContainers, readKubernetesMachines, readKubernetesPods } from '../../program/machine-names.ts';
import { readRememberedLabels } from '../../program/remembered-labels.ts';
import { createFailoverChannel, type FailoverChannel } from '../../state/reader/channel.ts';
import { createEndpointSelector } from '../../state/reader/endpoints.ts';
import type { TalosClient } from '../../talosctl/client.ts';
import type { Reading } from '../../talosctl/reading.ts';

/**
 * Wraps a channel so that its errors explain the problem and give a remedy when no endpoint works.
 * @param endpoints - the configured endpoints
 * @param nodes - the nodes to read
 */
export function withEndpointErrorHints(
  channel: FailoverChannel,
  endpoints: readonly string[],
  nodes: readonly Pick<NodeRecord, 'sources'>[],
  route?: Route,
): FailoverChannel {
  function explain<T>(reading: Reading<T>): Reading<T> {
    // The channel returns a `certain` endpoint failure only after it has tried every endpoint.
    if (!reading.endpointFailure?.certain) return reading;
    const { message, hint } = explainEndpointFailure(reading.endpointFailure, endpoints, nodes, route);
    const errors = [...reading.errors].map(([node, error]) => [node, { ...error, message, hint }] as const);
    return { ...reading, errors: new Map(errors) };
  }
  return {
    ...channel,
    readFact: async (fact, addresses, options) => explain(await channel.readFact(fact, addresses, options)),
    request: async (node, read) => explain(await channel.request(node, read)),
  };
}

/** A cluster connection that never polls, because each reading starts a talosctl process, which is slow. */
export interface LogsConnection {
  readonly client: TalosClient;
  /** The channel reads through whichever endpoint works. */
  readonly channel: FailoverChannel;
  /** Returns null if Kubernetes cannot be read. */
  readContainerHistories(): Promise<readonly ContainerHistory[] | null>;
  /** Ends all child processes. */
  stop(): Promise<void>;
}

/** The connection with which the nodes are chosen. */
export interface ListingConnection extends LogsConnection {
  readMachines(): Promise<readonly KubernetesMachine[] | Failure>;
  /** Returns the Node objects as they were last read, by any command. */
  recallMachines(): Promise<readonly NodeLabels[]>;
}

/** The connection with which the logs are chosen. */
export interface SelectingConnection extends LogsConnection {
  /** @param namespaces - null means all */
  readPods(namespaces: readonly string[] | null, timeoutMs: number): Promise<PodReading>;
}

/** `named` lists the nodes that were given on the command line. */
export function openLogsConnection(
  { commandLines, settings, transport, beforeKubernetes, stateFolder }: ClusterSetup,
  named: readonly string[],
): SelectingConnection & ListingConnection {
  const { client, stop } = openReadOnlyClient({ transport, settings, commandLines });
  // No listener is needed, because each reading reports its errors to the caller.
  const silentListener = { onAnswer: () => {}, onFailure: () => {} };
  const isNamed = named.length > 0 || settings.nodesFrom !== 'none';
  const channel = createFailoverChannel(client, createEndpointSelector(settings.endpoints), silentListener);
  const context = { settings, transport, beforeKubernetes, remembered: {} };
  let stopped: Promise<void> | null = null;
  return {
    client,
    channel: withEndpointErrorHints(
      channel,
      settings.endpoints,
      [{ sources: [isNamed ? 'configuration' : 'endpoint'] }],
      transport.route,
    ),
    readContainerHistories: () => readKubernetesContainers(client, context),
    readMachines: () => readKubernetesMachines(client, context),
    recallMachines: () => readRememberedLabels({ stateFolder, settings }),
    readPods: (namespaces, timeoutMs) => readKubernetesPods(client, context, namespaces, { timeoutMs }),
    stop() {
      stopped ??= stop();
      return stopped;
    },
  };
}
