import { getCurrentApps } from '../../../domain/apps/summary.ts';
import { hourMs } from '../../../domain/base/duration.ts';
import { getLastList } from '../../../domain/base/loaded.ts';
import { getKubernetesName } from '../../../domain/cluster/inventory/kubernetes-nodes.ts';
import type { Difference } from '../../../domain/comparison/findings.ts';
import { toSubject } from '../../../domain/comparison/signals.ts';
import { findKeyErrorLines } from '../../../domain/doctor/logs/log-errors.ts';
import { isSafeLogName } from '../../../domain/logs/source.ts';
import { clockErrorMs, findCrashedPod } from '../../../domain/run/stop/root-cause.ts';
import type { RunState, StopDiagnosis } from '../../../domain/run/types.ts';
import { hideSecrets } from '../../../domain/secrets/secrets.ts';
import { createReadingLookup } from '../../doctor/select-diagnosis.ts';
import { selectNodes } from '../../selectors.ts';
import { readTabs } from '../../tabs/read-tabs.ts';
import type { HandlerOptions } from '../effect-handlers.ts';
import { getNodeObjectName } from './cordon.ts';

type Crash = StopDiagnosis['crash'];

/** Reads a crash's log while the run still waits, because a drain that stops takes its new pods away, and their logs. */
export class CrashLogs {
  readonly #options: HandlerOptions;
  /** By subject. */
  readonly #known = new Map<string, Crash & { readonly at: number }>();
  #lastRead = '';

  constructor(options: HandlerOptions) {
    this.#options = options;
  }

  /** Returns the last error of a pod that these differences are about. */
  async read(
    { plan }: RunState,
    begunAt: number,
    differences: readonly Pick<Difference, 'subject' | 'failsOn' | 'node'>[],
    signal: AbortSignal,
  ): Promise<Crash> {
    const { cluster, client, feed, now } = this.#options;
    const since = Math.max(begunAt - clockErrorMs, now() - hourMs);
    const known = differences
      .flatMap(({ subject }) => this.#known.get(toSubject(subject.app ?? '')) ?? [])
      .find(({ at }) => at > since);
    if (known) return { pod: known.pod, error: known.error };
    const names = new Set(differences.flatMap(({ node, failsOn = node ? [node] : [] }) => failsOn));
    const blamed = [...(plan.upgradedBefore ?? []), ...plan.nodes]
      .filter(({ name }) => names.has(name))
      .map((node) => getNodeObjectName(this.#options, node));
    const pod = findCrashedPod(differences, blamed, getCurrentApps(cluster.getState()), since);
    const node = selectNodes(cluster.getState().nodes).find((record) => getKubernetesName(record) === pod?.node);
    const name = `${pod?.id}:${pod?.crash?.container}`;
    const isNeeded = differences.some(
      ({ subject }) => pod && toSubject(subject.app ?? '') === toSubject(pod.id, pod.node),
    );
    if (!pod || !node || !isNeeded || !isSafeLogName(name) || this.#lastRead === `${name} ${pod.restarts}`)
      return undefined;
    this.#lastRead = `${name} ${pod.restarts}`;
    const reading = { client, readFromNodes: feed.readFromNodes, signal, now };
    const parts = await readTabs([node], [{ reading: 'containerLog', args: [name] }], reading);
    const lines = getLastList(createReadingLookup(parts.get(node.address))('containerLog', name));
    const [error] = findKeyErrorLines(lines, { now: now() + node.clockDifferenceMs, hasExited: true });
    if (error === undefined) return undefined;
    const crash = { pod: pod.id, error: hideSecrets(error) };
    this.#known.set(toSubject(pod.id, pod.node), { ...crash, at: now() });
    return crash;
  }
}
