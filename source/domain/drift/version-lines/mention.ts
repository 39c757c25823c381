import type { RunningVersions } from '../node-drift.ts';

export type VersionSubject = keyof RunningVersions;

/** Why a line may mean something other than what this cluster runs. */
export type Doubt =
  'prose' | 'client' | 'application' | 'boot image' | 'name' | 'code' | 'shared' | 'unused' | 'other machine';

/** A version or a schematic ID in a line of a file. */
export interface Mention {
  readonly subject: VersionSubject;
  /** A version has no "v". */
  readonly value: string;
  /** Lines are numbered from 1. */
  readonly line: number;
  /** The offset of the value in `content`. */
  readonly column: number;
  readonly content: string;
  readonly doubt: Doubt | null;
  /** The name that the value is assigned to, as `joinWords` writes it. */
  readonly variable?: string;
}

/** Splits `talosVersion`, `TALOS_VERSION` and `talos-version` alike, into lower-case words. */
export const splitWords = (name: string): readonly string[] =>
  name
    .replace(/([a-z])([A-Z])/g, '$1 $2')
    .toLowerCase()
    .match(/[a-z\d]+/g) ?? [];

/** One spelling for a variable, also when it reaches Terraform through the environment. */
export const joinWords = (name: string): string => splitWords(name.replace(/^TF_VAR_/, '')).join('_');

/** Whether the words of a name follow each other in a path. */
export const hasWords = (path: string, name: string): boolean =>
  `/${splitWords(path).join('/')}/`.includes(`/${splitWords(name).join('/')}/`);
