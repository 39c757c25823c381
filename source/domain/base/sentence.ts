import { capitalize } from './count-text.ts';

/** A statement in two lengths, so that no reader has to cut it. */
export interface Sentence {
  /** The text without its details, e.g. "kubelet failed". */
  readonly short: string;
  readonly text: string;
  /** The rest of the text. */
  readonly details?: string | undefined;
}

/** The details, which often quote another program, follow after a colon. */
export const withDetails = (short: string, details?: string | null): Sentence => ({
  short,
  text: details ? `${short}: ${details}` : short,
  details: details || undefined,
});

/** A failure's hint and a storage system's remedy are worded to follow a message. */
export const toSentence = (advice: string): string => `${capitalize(advice).replace(/\.$/, '')}.`;

/** Any other first word may be a name, such as etcd, which keeps its case. */
export const capitalizeUnlessName = (text: string): string => text.replace(/^(?:the|an|no) /, capitalize);
