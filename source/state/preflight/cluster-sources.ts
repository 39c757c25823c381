import type { Failure } from '../../domain/failure.ts';
import { isOfTheView } from '../../domain/health.ts';
import { lastValue } from '../../domain/loaded.ts';
import { compareMinors, minorOf } from '../../domain/minors.ts';
import { type NodeRecord, nodeName, roleOfNode, triesUntilUnhealthy } from '../../domain/node.ts';
import type { KubernetesReport } from '../../domain/preflight/survey.ts';
import { joinFirst } from '../../domain/words.ts';
import type { Client } from '../../talosctl/client.ts';
import type { Reading, Via } from '../../talosctl/reading.ts';
import type { KubeconfigWay } from '../../talosctl/survey-client.ts';
import { AppError } from '../../text/errors.ts';
import type { Channel } from '../channel.ts';
import type { ClusterState } from '../cluster.ts';
import { selectNodes } from '../selectors.ts';
import { type Result, type SurveyStore, updateSurvey, withProgramVersion } from './survey-store.ts';

/** So many nodes are asked for something that each of them can tell, until one does. */
const mostTellers = 3;

const nobody: ReadonlySet<string> = new Set();

/** A node that is going down may respond but refuse requests. */
function isRunning({ facts }: NodeRecord): boolean {
  return (lastValue(facts.machineStatus)?.stage ?? 'running') === 'running';
}

/**
 * The control planes to be asked about the cluster, those that run first; null while others may still answer.
 *
 * @param asked - control planes that were asked already and failed
 */
export function controlPlaneTellers(
  state: ClusterState,
  asked: ReadonlySet<string> = nobody,
): readonly string[] | null {
  const nodes = selectNodes(state.nodes).filter(({ address }) => !asked.has(address));
  const answering = nodes.filter(({ contact }) => contact.state === 'answering');
  const controlPlanes = answering.filter((node) => roleOfNode(node) === 'controlplane');
  if (controlPlanes.length > 0) {
    const ordered = [...controlPlanes.filter(isRunning), ...controlPlanes.filter((one) => !isRunning(one))];
    return ordered.slice(0, mostTellers).map(({ address }) => address);
  }
  // One unreachable node says nothing about the others, but an expired certificate affects all.
  if (state.trouble !== null && isOfTheView(state.trouble)) return [];
  const isOpen = nodes.some(({ contact, facts }) =>
    contact.state === 'answering' ? facts.machineType.status === 'loading' : contact.failures < triesUntilUnhealthy,
  );
  return isOpen ? null : [];
}

/** Why no control plane can be read. */
export function whyNobody({ trouble }: ClusterState): Failure {
  return trouble ?? nobodyAnswers;
}

/** The nodes that do not answer, as in "m1mac" or "m1mac and 2 others"; null where all do, or still may. */
export function silentNodes(state: ClusterState): string | null {
  const silent = selectNodes(state.nodes).filter(({ contact }) => contact.failures >= triesUntilUnhealthy);
  return silent.length === 0 ? null : joinFirst(silent.map(nodeName), 1);
}

/** Reads from the Kubernetes API. @throws AppError if it cannot be read; never contains a secret. */
export type ReadKubernetes = (
  kubeconfig: string,
  options: { readonly signal: AbortSignal; readonly timeoutMs: number },
) => Promise<KubernetesReport>;

/** Asks a talosctl, by its path as configured, for its version. */
export type ReadProgramVersion = (path: string, signal: AbortSignal) => Promise<Result<string>>;

/** From here on talosctl knows `-` as the kubeconfig's place (found in the recordings of 1.6.4 and 1.9.5). */
const firstWithDash = '1.13';
const kubernetesTimeoutMs = 20_000;

export const nobodyAnswers: Failure = {
  kind: 'unavailable',
  message: 'no control plane is responding',
  hint: null,
};

export interface ClusterSourcesOptions {
  readonly survey: SurveyStore;
  readonly client: Client;
  readonly channel: Pick<Channel, 'askAll'>;
  readonly readProgramVersion: ReadProgramVersion;
  readonly readKubernetes: ReadKubernetes;
  readonly signal: AbortSignal;
}

/** Where that comes from which is one for the whole cluster. `tellers` are control planes, asked one after another. */
interface ClusterSources {
  readPrograms(): Promise<void>;
  clusterId(tellers: readonly string[]): Promise<Result<string>>;
  /** The admin kubeconfig, full of secrets; as far as the version of the configured talosctl is known. */
  kubeconfig(tellers: readonly string[]): Promise<Result<string>>;
  /** As far as that version is known. */
  kubernetes(tellers: readonly string[]): Promise<Result<KubernetesReport>>;
}

export function createClusterSources(options: ClusterSourcesOptions): ClusterSources {
  const { survey, client, channel, readProgramVersion, readKubernetes, signal } = options;

  async function readPrograms(): Promise<void> {
    const paths = new Set(survey.getState().cluster.programs.map(({ path }) => path));
    await Promise.all(
      [...paths].map(async (path) => {
        const result = await readProgramVersion(path, signal);
        if (signal.aborted) return;
        updateSurvey(survey, (state) => withProgramVersion(state, path, result, Date.now()));
      }),
    );
  }

  /** The value from the first of these nodes that has it, else the first failure. */
  async function ask<T>(
    tellers: readonly string[],
    read: (node: string, via: Via) => Promise<Reading<T>>,
  ): Promise<Result<T>> {
    let failure: Failure | undefined;
    for (const node of tellers) {
      if (signal.aborted) break;
      const { values, errors } = await channel.askAll([node], (_, via) => read(node, via), { signal });
      const value = values.get(node);
      if (value !== undefined) return { value };
      failure ??= errors.get(node);
    }
    return { problem: failure ?? nobodyAnswers };
  }

  /** @returns null where the talosctl in use does not tell its version: it might write a file of its own. */
  function kubeconfigWay(): KubeconfigWay | null {
    const [program] = survey.getState().cluster.programs;
    const minor = minorOf((program && lastValue(program.version)) ?? '');
    if (minor === null) return null;
    return compareMinors(minor, firstWithDash) < 0 ? 'file' : 'standard output';
  }

  async function readKubeconfig(tellers: readonly string[]): Promise<Result<string>> {
    const way = kubeconfigWay();
    if (way === null) {
      return { problem: { kind: 'other', message: 'talosctl version unknown', hint: null } };
    }
    return ask(tellers, (node, via) => client.readKubeconfig(node, way, via));
  }

  async function kubernetes(tellers: readonly string[]): Promise<Result<KubernetesReport>> {
    const kubeconfig = await readKubeconfig(tellers);
    if ('problem' in kubeconfig) return kubeconfig;
    try {
      return { value: await readKubernetes(kubeconfig.value, { signal, timeoutMs: kubernetesTimeoutMs }) };
    } catch (error) {
      if (error instanceof AppError) return { problem: error.toFailure() };
      // The result of a canceled read.
      if (signal.aborted) return { problem: nobodyAnswers };
      throw error;
    }
  }

  return {
    readPrograms,
    clusterId: (tellers) => ask(tellers, client.readClusterId),
    kubeconfig: readKubeconfig,
    kubernetes,
  };
}
