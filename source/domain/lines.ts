/** A sentence, or a command to copy. Sentences break between words; a command stays in one line. */
export type Line = string | { readonly command: string };
