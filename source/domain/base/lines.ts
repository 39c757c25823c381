/** A sentence, or a command to copy. Sentences wrap between words, but a command stays on one line. */
export type MessageLine = string | { readonly command: string };
