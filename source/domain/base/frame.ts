// The live view, a plan and a run have the same frame: an answer, the nodes, a few facts, and the choices.

/** The output gives each of these a mark and a colour. */
export type Mood = 'plain' | 'healthy' | 'done' | 'planned' | 'warning' | 'failure' | 'unknown';

/** One sentence that answers the page's question. */
export interface Answer {
  /** Nothing needs the user, although its mood is `unknown`. */
  readonly isOnlyDoubt?: true;
  readonly mood: Mood;
  readonly text: string;
  /** Stands on the right, if there is room, e.g. "node 2 of 3". */
  readonly aside?: string;
}

/** A new safeguard fills one of these, or goes into the details. */
export type FactLabel =
  | 'cause'
  | 'error'
  | 'largest'
  | 'failing'
  | 'down'
  | 'degraded'
  | 'also'
  | 'restarts'
  | 'risk'
  | 'effect'
  | 'waiting'
  | 'now'
  | 'so far'
  | 'checks'
  | 'storage'
  | 'path'
  | 'change'
  | 'order'
  | 'kept'
  | 'first'
  | 'then'
  | 'what to do'
  | 'was down'
  | 'accepted'
  | 'changed'
  | 'left over'
  | 'excluded'
  | 'files'
  | 'talosconfig'
  | 'file'
  | 'taken from'
  | 'size'
  | 'contents'
  | 'SHA-256'
  | 'deleted'
  | 'log'
  | 'blocked';

/** Only evidence brings labels of its own. */
export interface Fact<Label extends string = FactLabel> {
  readonly label: Label;
  readonly mood: Mood;
  /** The worst first. Those that do not fit are counted. A fact without items is not shown. */
  readonly items: readonly string[];
  /** The items are names, which share a row. Otherwise each begins its own. */
  readonly isList?: boolean;
  /** The first `keep` items are never cut. */
  readonly keep?: number;
  /** An error has its cause at the end, so it is cut before that. */
  readonly keepsEnd?: boolean;
}

export interface KeyChoice {
  readonly key: string;
  readonly goal: string;
  readonly cost: string;
  readonly isRecommended: boolean;
}

/** One item of a fact, from a rule that does not know the others. */
export interface FactItem {
  readonly label: FactLabel;
  readonly text: string;
}

export const toFactItems = (label: FactLabel, texts: readonly string[]): readonly FactItem[] =>
  texts.map((text) => ({ label, text }));

export const listTextsOf = (all: readonly FactItem[], label: FactLabel): readonly string[] =>
  all.flatMap((item) => (item.label === label ? item.text : []));

export const isCalmAnswer = ({ mood, isOnlyDoubt }: Answer): boolean => mood === 'healthy' || isOnlyDoubt === true;
