/** A yes-or-no question. Declining is always safe. */
export interface ManifestsQuestion {
  readonly key: 'preview' | 'delete objects' | 'update manifests';
  readonly text: readonly string[];
  /** The shell command for the update that the question is about. */
  readonly command: string | null;
  /** The user must type this word to agree. It is null if a key press is enough. */
  readonly word: string | null;
  /** These labels describe agreeing and declining. Each starts with a verb. */
  readonly purpose: string;
  readonly decline: string;
}

/** The manifest update uses this interface to talk to the user, in plain output or on a page. */
export interface ManifestsPrompter {
  print(lines: readonly string[]): Promise<void>;
  /** Announces work that lasts until the next line or question. */
  setActivity(text: string): Promise<void>;
  ask(question: ManifestsQuestion): Promise<boolean>;
}

/**
 * `not due` means that nothing was printed, because the upgrade is unfinished or changed nothing. `left` means that the
 * user declined, or that the update was skipped for a printed reason.
 */
export type ManifestsOutcome = 'updated' | 'current' | 'not due' | 'left';

export interface ManifestsProgress {
  readonly lines: readonly string[];
  readonly work: { readonly text: string; readonly since: number } | null;
  readonly question: ManifestsQuestion | null;
  readonly end: ManifestsOutcome | null;
}
