/** A sentence, or a command to copy. Sentences break between words; a command stays in one line. */
export type SaidLine = string | { readonly command: string };
