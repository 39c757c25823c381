import type { Answer } from '../domain/base/frame.ts';
import { getClusterDisplayName, practiceBadgeText, type Screen } from './core/screen.ts';
import type { ClusterSource } from './core/stores.tsx';
import { productionBadgeText, selectHeader } from './format/header.ts';
import { selectLiveAnswer, selectQuestionAnswer } from './overview/live-answer.ts';
import { listPlannedOutages, selectRunOutage } from './overview/planned-outage.ts';
import { stylesByMood } from './text/frame-lines.ts';

const fullStopPattern = /\.$/;

/** Returns "homelab", "PRACTICE homelab" or "PRODUCTION shop". */
function describeCluster(screen: Screen): string {
  return [
    ...(screen.faults === null ? [] : [practiceBadgeText]),
    ...(screen.cluster().production ? [productionBadgeText] : []),
    getClusterDisplayName(screen),
  ].join(' ');
}

function getTitleAnswer({ cluster, upgrade }: Screen): Answer {
  const view = upgrade.run.getState();
  const question = selectQuestionAnswer(view);
  if (question) return question;
  const state = cluster();
  if (selectHeader(state).isConnecting) return { mood: 'plain', text: 'connecting' };
  return selectLiveAnswer(state, listPlannedOutages(state, selectRunOutage(view)));
}

/** Keeps a run's question, or else row 2, in the window's title. Returns a function that restores the title. */
export function syncWindowTitle(
  screen: Screen,
  cluster: ClusterSource,
  setTitle: (text: string | null) => void,
): () => void {
  // A deployment has no cluster to describe yet.
  if (screen.deploy) return () => {};
  function update(): void {
    const { mood, text } = getTitleAnswer(screen);
    setTitle(`${stylesByMood[mood].mark}${text.replace(fullStopPattern, '')} · ${describeCluster(screen)}`);
  }
  const stops = [cluster.subscribe(update), screen.upgrade.run.subscribe(update)];
  update();
  return () => {
    for (const stop of stops) stop();
    setTitle(null);
  };
}
