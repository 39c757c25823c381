/** A question with two answers. Declining is always safe. */
export interface ManifestsQuestion {
  readonly key: 'preview' | 'delete objects' | 'update manifests';
  readonly text: readonly string[];
  /** The update that the question is about, as typed into a shell. */
  readonly command: string | null;
  /** What the user must type to agree; null if a key is enough. */
  readonly word: string | null;
  /** What agreeing does and what declining does. Each starts with a verb. */
  readonly purpose: string;
  readonly decline: string;
}

/** How the update of the manifests talks to the user: in plain lines, or on a page. It decides nothing. */
export interface ManifestsGuide {
  say(lines: readonly string[]): Promise<void>;
  /** Announces work that lasts until the next line or question. */
  doing(words: string): Promise<void>;
  /** @returns whether the user agrees */
  ask(question: ManifestsQuestion): Promise<boolean>;
}

/** `not due`: nothing was said, because the upgrade is unfinished or brought nothing new. `left`: the lines say why, or the user declined. */
export type ManifestsEnd = 'updated' | 'current' | 'not due' | 'left';

/** The update as the screen shows it. */
export interface ManifestsProgress {
  readonly lines: readonly string[];
  readonly work: { readonly words: string; readonly since: number } | null;
  readonly question: ManifestsQuestion | null;
  readonly end: ManifestsEnd | null;
}
