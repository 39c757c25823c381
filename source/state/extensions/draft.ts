import { createStore } from 'zustand/vanilla';
import type { OfficialExtension, SchematicProposal } from '../../domain/extensions/proposal.ts';
import type { SchematicEdit } from '../../domain/talos/schematic-change.ts';

/** Holds the user's edits on the extensions page and the factory's responses. */
export interface ExtensionsDraft {
  /** The factory's list of extensions, or null until the user asks for it. */
  readonly official: readonly OfficialExtension[] | null;
  readonly edits: readonly SchematicEdit[];
  readonly proposal: SchematicProposal | null;
  readonly isAsking: boolean;
  /** The reason why the last request failed, or null if it succeeded. */
  readonly problem: string | null;
}

export const emptyExtensionsDraft: ExtensionsDraft = {
  official: null,
  edits: [],
  proposal: null,
  isAsking: false,
  problem: null,
};

export const createExtensionsDraftStore = () => createStore<ExtensionsDraft>(() => emptyExtensionsDraft);
