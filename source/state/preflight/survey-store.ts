import { isDeepStrictEqual } from 'node:util';
import { createStore, type StoreApi } from 'zustand/vanilla';
import { forgetAtBoot, type ReadingValues, type ReadResult, withResult } from '../../domain/base/freshness.ts';
import type { Loaded } from '../../domain/base/loaded.ts';
import { getBootMarker, type NodeRecord } from '../../domain/cluster/nodes/node.ts';
import {
  type ClusterSurvey,
  createEmptySurvey,
  emptyNodeSurvey,
  getNodeSurvey,
  type ImagePullState,
  type NodeSurvey,
  type NodeSurveyKey,
  type PlanSurvey,
  type TalosctlProgram,
} from '../../domain/preflight/survey.ts';
import { getReadingTerms } from '../../talosctl/readings/table.ts';

export type SurveyStore = StoreApi<PlanSurvey>;

/** Creates the store for everything that is read for a plan. The configured talosctl comes first in `programs`. */
export function createSurveyStore(programs: readonly Omit<TalosctlProgram, 'version'>[]): SurveyStore {
  return createStore<PlanSurvey>()(() => createEmptySurvey(programs));
}

/** The functions below are pure. Each returns the next survey, or the same object if nothing changed. */

export function withNodeFact<K extends NodeSurveyKey>(
  survey: PlanSurvey,
  fact: K,
  results: ReadonlyMap<string, ReadResult<ReadingValues[K]>>,
  at: number,
): PlanSurvey {
  const changed: Record<string, NodeSurvey> = {};
  for (const [address, result] of results) {
    const node = survey.nodes[address] ?? emptyNodeSurvey;
    const loaded = withResult(node[fact] as Loaded<ReadingValues[K]>, result, at, isDeepStrictEqual);
    if (!Object.is(loaded, node[fact])) changed[address] = { ...node, [fact]: loaded };
  }
  if (Object.keys(changed).length === 0) return survey;
  return { ...survey, nodes: { ...survey.nodes, ...changed } };
}

/** Forgets what was read from these nodes in an earlier boot. */
export function withCurrentBoots(survey: PlanSurvey, nodes: readonly NodeRecord[]): PlanSurvey {
  const changed = nodes.flatMap((node) => {
    const { boot: before, ...own } = getNodeSurvey(survey, node.address);
    const boot = getBootMarker(node);
    if (!boot || boot === before) return [];
    return [[node.address, { ...(before ? forgetAtBoot(own, getReadingTerms) : own), boot }] as const];
  });
  return changed.length === 0 ? survey : { ...survey, nodes: { ...survey.nodes, ...Object.fromEntries(changed) } };
}

/** Drops the nodes that are no longer in the cluster. */
export function retainSurveyNodes(survey: PlanSurvey, addresses: readonly string[]): PlanSurvey {
  const known = new Set(addresses);
  const remaining = Object.entries(survey.nodes).filter(([address]) => known.has(address));
  if (remaining.length === Object.keys(survey.nodes).length) return survey;
  return { ...survey, nodes: Object.fromEntries(remaining) };
}

export type ClusterFactName = Exclude<keyof ClusterSurvey, 'programs'>;
export type ClusterFactValue<K extends ClusterFactName> = ClusterSurvey[K] extends Loaded<infer T> ? T : never;

export function withClusterFact<K extends ClusterFactName>(
  survey: PlanSurvey,
  fact: K,
  result: ReadResult<ClusterFactValue<K>>,
  at: number,
): PlanSurvey {
  const previous = survey.cluster[fact] as Loaded<ClusterFactValue<K>>;
  const loaded = withResult(previous, result, at, isDeepStrictEqual);
  return loaded === previous ? survey : { ...survey, cluster: { ...survey.cluster, [fact]: loaded } };
}

export function withTalosctlVersion(
  survey: PlanSurvey,
  path: string,
  result: ReadResult<string>,
  at: number,
): PlanSurvey {
  const programs = survey.cluster.programs.map((program) => {
    if (program.path !== path) return program;
    const version = withResult(program.version, result, at, isDeepStrictEqual);
    return version === program.version ? program : { ...program, version };
  });
  const isSame = programs.every((program, index) => program === survey.cluster.programs[index]);
  return isSame ? survey : { ...survey, cluster: { ...survey.cluster, programs } };
}

export function withImagePull(survey: PlanSurvey, address: string, image: string, pull: ImagePullState): PlanSurvey {
  return { ...survey, pulls: { ...survey.pulls, [address]: { image, pull } } };
}
