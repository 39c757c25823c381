import { type ConfiguredFact, isFactConfigured } from '../../domain/preflight/configured-facts.ts';
import type { NodeSurveyKey } from '../../domain/preflight/survey.ts';
import type { TalosClient } from '../../talosctl/client.ts';
import { toReadResults } from '../batches.ts';
import type { FailoverChannel } from '../feed/feed.ts';
import { type ClusterStore, updateStore } from '../store.ts';
import { type SurveyStore, withNodeFact } from './survey-store.ts';

interface SurveySources {
  readonly cluster: Pick<ClusterStore, 'getState'>;
  readonly client: Pick<TalosClient, 'read'>;
  readonly feed: Pick<FailoverChannel, 'readFromNodes'>;
  readonly surveyStore: SurveyStore;
}

export async function rereadNodeFact(
  { client, feed, surveyStore }: SurveySources,
  fact: NodeSurveyKey,
  address: string,
  signal: AbortSignal,
): Promise<void> {
  const reading = await feed.readFromNodes([address], (nodes, via) => client.read(fact, nodes, via), { signal });
  if (!signal.aborted)
    updateStore(surveyStore, (survey) => withNodeFact(survey, fact, toReadResults(reading), Date.now()));
}

/** Reads those of these facts again that the node's configuration calls for. Returns whether there were any. */
export async function rereadConfiguredFacts(
  sources: SurveySources,
  facts: readonly ConfiguredFact[],
  address: string,
  signal: AbortSignal,
): Promise<boolean> {
  const record = sources.cluster.getState().nodes.byId[address];
  const needed = facts.filter((fact) => record && isFactConfigured(fact, sources.surveyStore.getState(), record));
  await Promise.all(needed.map((fact) => rereadNodeFact(sources, fact, address, signal)));
  return needed.length > 0;
}
