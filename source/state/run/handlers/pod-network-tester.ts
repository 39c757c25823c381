import type { NetworkReport } from '../../../domain/comparison/judge.ts';
import {
  countTestedNodes,
  listDuePaths,
  listProbedPods,
  type PathRecord,
  toNetworkFindings,
  untestedNetwork,
  updatePathRecord,
} from '../../../domain/comparison/path-record.ts';
import type { WorkloadReading } from '../../../domain/comparison/types.ts';
import {
  chooseBaselineCalls,
  chooseCrossChecks,
  choosePathCalls,
  isAnyReached,
  listNodePaths,
} from '../../../domain/pod-network/choose-calls.ts';
import { getPathKey, judgePath, toNetworkBaseline, toPathBaseline } from '../../../domain/pod-network/judge-paths.ts';
import type { NetworkBaseline, NetworkPath, PodCallResult, PodNetwork } from '../../../domain/pod-network/types.ts';
import type { RunPlanNode, RunState } from '../../../domain/run/types.ts';
import { getReturnedName, listNewNodes, type ReturnedNode } from '../../../domain/run/verify/comparison.ts';
import { PodCaller, patientWait } from '../../pod-network/pod-caller.ts';
import { createKubernetesReader } from '../../preflight/call-kubernetes.ts';
import type { HandlerOptions } from '../effect-handlers.ts';
import { getNodeObjectName } from './cordon.ts';

/** One pod that responds is enough at first, so the others get only a moment more. */
const quickWait = { ...patientWait, afterReachedMs: 1000 };

/** Tests the pod network for a run. Only the baseline is in the journal, so a resumed run tests its nodes again. */
export class PodNetworkTester {
  readonly #options: HandlerOptions;
  readonly #records = new Map<string, PathRecord>();
  readonly #oldNodes = new Map<string, boolean>();
  readonly #caller: PodCaller;

  constructor(options: HandlerOptions) {
    this.#options = options;
    this.#caller = new PodCaller(options, createKubernetesReader(options));
  }

  /** Null if the test is turned off, or no pod offers a probe. The API servers are found only when they are needed. */
  #describe(run: RunState, reading: WorkloadReading | null, changed: readonly ReturnedNode[]): PodNetwork | null {
    const pods = reading && this.#options.reachPods ? listProbedPods(reading) : [];
    if (pods.length === 0) return null;
    const controlPlanes = this.#caller.listControlPlanes().map(({ name }) => name);
    const baseline = run.networkBaseline ?? {};
    return { pods, controlPlanes, servers: controlPlanes, changed: new Set(changed.map(getReturnedName)), baseline };
  }

  #noteOldNodes({ changed, baseline }: PodNetwork, results: readonly PodCallResult[]): void {
    const telling = results.filter(
      ({ pod, outcome }) => outcome === 'reached' || (outcome === 'lost' && baseline[pod.workload]?.isReached),
    );
    for (const [node, own] of Map.groupBy(telling, ({ pod }) => pod.node))
      this.#oldNodes.set(
        node,
        own.some(({ outcome }) => outcome === 'reached'),
      );
    for (const node of changed) this.#oldNodes.delete(node);
  }

  /** Returns the new entries of the baseline. @param node - is about to go down */
  async record(
    run: RunState,
    reading: WorkloadReading,
    node: RunPlanNode,
    signal: AbortSignal,
  ): Promise<{ readonly network?: NetworkBaseline }> {
    const known = this.#describe(run, reading, listNewNodes(run, false));
    const next = getNodeObjectName(this.#options, node);
    if (!known || (chooseBaselineCalls(known, next).length === 0 && !isAnyReached(known.baseline))) return {};
    const network = { ...known, servers: await this.#caller.findServers(signal) };
    const results = await this.#caller.call(chooseBaselineCalls(network, next), quickWait, signal);
    this.#noteOldNodes(network, results);
    const added = toNetworkBaseline(network, results);
    const before = { ...network, baseline: { ...network.baseline, ...added } };
    const paths = isAnyReached(before.baseline) ? listNodePaths(before, next) : [];
    const calls = paths.flatMap((path) => choosePathCalls(before, path));
    return {
      network: { ...added, ...toPathBaseline(before, paths, await this.#caller.call(calls, quickWait, signal)) },
    };
  }

  async #testPaths(network: PodNetwork, paths: readonly NetworkPath[], signal: AbortSignal): Promise<void> {
    const first = await this.#caller.call(
      paths.flatMap((path) => choosePathCalls(network, path)),
      quickWait,
      signal,
    );
    const failed = paths.filter((path) => ['lost', 'untested'].includes(judgePath(network, path, first).kind));
    const second = await this.#caller.call(
      failed.flatMap((path) => chooseCrossChecks(network, path)),
      patientWait,
      signal,
    );
    if (signal.aborted) return;
    this.#noteOldNodes(network, [...first.filter(({ outcome }) => outcome === 'reached'), ...second]);
    for (const path of paths) {
      const key = getPathKey(path);
      const verdict = judgePath(network, path, failed.includes(path) ? second : first);
      this.#records.set(
        key,
        updatePathRecord(network, this.#records.get(key), { ...path, verdict, at: this.#options.now() }),
      );
    }
  }

  /**
   * Tests the changed nodes that are due, and reports on all of them.
   * @param isLatestBack - false until that node's kubelet has reported, because its pods are listed as they were
   */
  async test(
    run: RunState,
    reading: WorkloadReading | null,
    { changed, isLatestBack }: { readonly changed: readonly ReturnedNode[]; readonly isLatestBack: boolean },
    signal: AbortSignal,
  ): Promise<NetworkReport | undefined> {
    const known = this.#describe(run, reading, changed);
    const nodes = isLatestBack ? changed : changed.slice(0, -1);
    const names = new Set(nodes.map(getReturnedName));
    for (const [key, { node }] of this.#records) if (!names.has(node)) this.#records.delete(key);
    if (!known) return undefined;
    if (!isAnyReached(known.baseline)) {
      const isFirstNode = run.nodes.filter(({ starts }) => starts > 0).length === 1 && run.nodes[run.at]?.starts === 1;
      return { findings: isFirstNode ? [untestedNetwork] : [], counts: countTestedNodes([], new Map()) };
    }
    const isAccepted = ({ node }: ReturnedNode): boolean =>
      (run.acceptedDifferences ?? []).some(
        (difference) =>
          difference.subject.kind === 'pod network' && (difference.extent === null || difference.node === node.name),
      );
    const due = listDuePaths(
      known,
      nodes.filter((returned) => !isAccepted(returned)).map(getReturnedName),
      this.#records,
    );
    if (due.length > 0)
      await this.#testPaths({ ...known, servers: await this.#caller.findServers(signal) }, due, signal);
    const byNode = Map.groupBy(this.#records.values(), ({ node }) => node);
    return {
      findings: nodes.flatMap((returned) =>
        toNetworkFindings(returned.node.name, byNode.get(getReturnedName(returned)) ?? []),
      ),
      counts: countTestedNodes([...this.#records.values()], this.#oldNodes),
    };
  }
}
