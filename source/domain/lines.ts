/** A sentence, or a command to copy. Sentences wrap between words, but a command stays on one line. */
export type SaidLine = string | { readonly command: string };
