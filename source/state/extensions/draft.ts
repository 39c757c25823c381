import { createStore } from 'zustand/vanilla';
import type { OfficialExtension, Proposal } from '../../domain/extensions/proposal.ts';
import type { SchematicEdit } from '../../domain/schematic-change.ts';

/** What the user has marked on the page of the extensions, and what the factory has said. */
export interface ExtensionsDraft {
  /** The factory's list; null until the user asks for it. */
  readonly official: readonly OfficialExtension[] | null;
  readonly edits: readonly SchematicEdit[];
  readonly proposal: Proposal | null;
  /** True while a request to the factory is in progress. */
  readonly isAsking: boolean;
  /** Why the last request failed; null if it did not. */
  readonly problem: string | null;
}

export const emptyDraft: ExtensionsDraft = {
  official: null,
  edits: [],
  proposal: null,
  isAsking: false,
  problem: null,
};

export const createDraftStore = () => createStore<ExtensionsDraft>(() => emptyDraft);
