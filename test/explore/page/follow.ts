import { subscribe } from 'node:diagnostics_channel';
import type { RunPageData } from '../../../source/domain/run/page/types.ts';
import { runPageChannel } from '../../helpers/simulation/bundles.ts';

export interface BuiltPage {
  readonly data: RunPageData;
  /** The terminal has had its chance to show it. */
  readonly isPainted: boolean;
}

/** A terminal that takes output only at each look counts as slow, so it is painted every five seconds. */
export const paintMs = 6000;

let latest: { readonly data: RunPageData; readonly since: number; readonly isNewAnswer: boolean } | undefined;

/** Clocks tick all the time. */
const toText = ({ answer, facts, choices }: RunPageData): string =>
  JSON.stringify([answer.text, facts.filter(({ label }) => label !== 'waiting' && label !== 'now'), choices]);

subscribe(runPageChannel, (message) => {
  const data = message as RunPageData;
  if (latest && toText(latest.data) === toText(data)) latest = { ...latest, data };
  else latest = { data, since: Date.now(), isNewAnswer: latest?.data.answer.text !== data.answer.text };
});

/** Nothing is painted while the computer sleeps, so that time does not count. */
export function postponePaint(ms: number): void {
  if (latest && Date.now() - latest.since < paintMs) latest = { ...latest, since: latest.since + ms };
}

/** Returns a function that reads the last page that a screen has built from now on. */
export function followRunPage(): (lines: readonly string[]) => BuiltPage | undefined {
  latest = undefined;
  return (lines) => {
    if (!latest) return undefined;
    const { data, since, isNewAnswer } = latest;
    const isAnswerShown = isNewAnswer && lines.some((line) => line.includes(data.answer.text));
    return { data, isPainted: isAnswerShown || Date.now() - since >= paintMs };
  };
}
