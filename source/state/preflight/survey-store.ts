import { isDeepStrictEqual } from 'node:util';
import { createStore, type StoreApi } from 'zustand/vanilla';
import type { Failure } from '../../domain/failure.ts';
import { type Loaded, withError, withValue } from '../../domain/loaded.ts';
import {
  type ClusterSurvey,
  createEmptySurvey,
  emptyNodeSurvey,
  type ImagePullState,
  type NodeSurvey,
  type NodeSurveyKey,
  type PlanSurvey,
  type TalosctlProgram,
} from '../../domain/preflight/survey.ts';
import type { SurveyValues } from '../../talosctl/survey-client.ts';

export type SurveyStore = StoreApi<PlanSurvey>;

/** Creates the store for everything that is read for a plan. The configured talosctl comes first in `programs`. */
export function createSurveyStore(programs: readonly Omit<TalosctlProgram, 'version'>[]): SurveyStore {
  return createStore<PlanSurvey>()(() => createEmptySurvey(programs));
}

/** Applies a pure update. Subscribers are only notified if it changes something. */
export function updateSurvey(store: SurveyStore, change: (survey: PlanSurvey) => PlanSurvey): void {
  const before = store.getState();
  const after = change(before);
  if (after !== before) store.setState(after, true);
}

/** The functions below are pure. Each returns the next survey, or the same object if nothing changed. */

export type Result<T> = { readonly value: T } | { readonly problem: Failure };

function next<T>(previous: Loaded<T>, result: Result<T>, at: number): Loaded<T> {
  if ('value' in result) return withValue(previous, result.value, at, isDeepStrictEqual);
  // A failure may carry extra fields that are not needed here.
  const { kind, message, hint } = result.problem;
  return withError(previous, { kind, message, hint }, at);
}

export function withFact<K extends NodeSurveyKey>(
  survey: PlanSurvey,
  fact: K,
  results: ReadonlyMap<string, Result<SurveyValues[K]>>,
  at: number,
): PlanSurvey {
  const changed: Record<string, NodeSurvey> = {};
  for (const [address, result] of results) {
    const node = survey.nodes[address] ?? emptyNodeSurvey;
    const loaded = next(node[fact] as Loaded<SurveyValues[K]>, result, at);
    if (loaded !== node[fact]) changed[address] = { ...node, [fact]: loaded };
  }
  if (Object.keys(changed).length === 0) return survey;
  return { ...survey, nodes: { ...survey.nodes, ...changed } };
}

/** Drops the nodes that are no longer in the cluster. */
export function withoutOthers(survey: PlanSurvey, addresses: readonly string[]): PlanSurvey {
  const known = new Set(addresses);
  const left = Object.entries(survey.nodes).filter(([address]) => known.has(address));
  if (left.length === Object.keys(survey.nodes).length) return survey;
  return { ...survey, nodes: Object.fromEntries(left) };
}

export type ClusterFact = Exclude<keyof ClusterSurvey, 'programs'>;
export type ClusterValue<K extends ClusterFact> = ClusterSurvey[K] extends Loaded<infer T> ? T : never;

export function withClusterFact<K extends ClusterFact>(
  survey: PlanSurvey,
  fact: K,
  result: Result<ClusterValue<K>>,
  at: number,
): PlanSurvey {
  const previous = survey.cluster[fact] as Loaded<ClusterValue<K>>;
  const loaded = next(previous, result, at);
  return loaded === previous ? survey : { ...survey, cluster: { ...survey.cluster, [fact]: loaded } };
}

export function withProgramVersion(survey: PlanSurvey, path: string, result: Result<string>, at: number): PlanSurvey {
  const programs = survey.cluster.programs.map((program) => {
    if (program.path !== path) return program;
    const version = next(program.version, result, at);
    return version === program.version ? program : { ...program, version };
  });
  const isSame = programs.every((program, index) => program === survey.cluster.programs[index]);
  return isSame ? survey : { ...survey, cluster: { ...survey.cluster, programs } };
}

export function withPull(survey: PlanSurvey, address: string, image: string, pull: ImagePullState): PlanSurvey {
  return { ...survey, pulls: { ...survey.pulls, [address]: { image, pull } } };
}
