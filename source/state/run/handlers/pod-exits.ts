import type { ReadingValues } from '../../../domain/base/freshness.ts';
import type { StaticPod } from '../../../domain/tabs/containers.ts';
import { describeExit, findPartForPod, getStaticPodName } from '../../../domain/upgrade-k8s/serving.ts';
import type { ReadingRequest } from '../../../talosctl/readings/table.ts';
import type { HandlerOptions } from '../effect-handlers.ts';

const readTimeoutMs = 10_000;

type PodReadOptions = Pick<HandlerOptions, 'client' | 'feed'>;

/** Returns an empty list on error, because the data only serves to explain a failure. */
async function readRequestList<K extends 'pods' | 'containerLogEnd' | 'kubeletLog'>(
  { client, feed }: PodReadOptions,
  request: ReadingRequest<K>,
  address: string,
  signal: AbortSignal,
): Promise<ReadingValues[K]> {
  const { values } = await feed.readFromNodes([address], (addresses, via) => client.read(request, addresses, via), {
    signal,
    timeoutMs: readTimeoutMs,
  });
  return values.get(address) ?? [];
}

const readContainers = (options: PodReadOptions, address: string, signal: AbortSignal) =>
  readRequestList(options, { reading: 'pods', args: [] }, address, signal);

/** Lists the containers that exist before a step, so that their exits are not blamed on the step. */
export async function listExistingContainers(
  options: PodReadOptions,
  address: string,
  pods: readonly StaticPod[],
  signal: AbortSignal,
): Promise<ReadonlySet<string>> {
  const containers = await readContainers(options, address, signal);
  return new Set([
    ...containers.map(({ id }) => id),
    ...pods.flatMap(({ running, lastExit }) => [running?.container ?? [], lastExit?.container ?? []].flat()),
  ]);
}

/**
 * Explains, by pod, why static pods have exited since the step started. It uses the container list, because with no
 * API server left to authorise Talos, the kubelet reports nothing. Logs of the user's own pods are not read,
 * because they may hold secrets.
 */
export async function readPodExits(
  options: PodReadOptions,
  address: string,
  { pods, before }: { readonly pods: readonly StaticPod[]; readonly before: ReadonlySet<string> },
  signal: AbortSignal,
): Promise<ReadonlyMap<string, { readonly text: string; readonly hasLog: boolean }>> {
  const failed = pods.filter(({ lastExit }) => lastExit && lastExit.code !== 0 && !before.has(lastExit.container));
  const exits = new Map(
    failed.map((pod) => [
      pod.id,
      { text: describeExit(getStaticPodName(pod), pod.lastExit?.code ?? null, null), hasLog: false },
    ]),
  );
  for (const { id, status } of await readContainers(options, address, signal)) {
    const pod = { id: id.split(':', 1)[0] ?? id };
    if (status !== 'CONTAINER_EXITED' || before.has(id) || !findPartForPod(pod)) continue;
    const log = await readRequestList(options, { reading: 'containerLogEnd', args: [id] }, address, signal);
    const code = failed.find((staticPod) => staticPod.id === pod.id)?.lastExit?.code ?? null;
    exits.set(pod.id, { text: describeExit(getStaticPodName(pod), code, log.at(-1) ?? null), hasLog: log.length > 0 });
  }
  return exits;
}

/** Explains an unhealthy kubelet with the last line of its log. */
export async function readKubeletFailure(
  options: PodReadOptions,
  address: string,
  signal: AbortSignal,
): Promise<string | null> {
  const line = (await readRequestList(options, { reading: 'kubeletLog', args: [] }, address, signal)).at(-1);
  return line === undefined ? null : describeExit('kubelet', null, line);
}
