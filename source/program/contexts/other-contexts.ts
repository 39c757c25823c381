import type { Flags, Settings } from '../../config/settings.ts';

export interface Origin {
  readonly flags: Flags;
  /** These flags and config.json apply to this context. */
  readonly context: string | null;
}

export const isOnJumpHost = ({ jumpHost }: Pick<Settings, 'jumpHost'>): boolean =>
  jumpHost !== null && jumpHost.talosconfig !== null;

/** Pins the talosconfig and context, so that changing the file's current context does not affect the screen. */
export function pinned(flags: Flags, settings: Settings): Flags {
  const { talosconfig, context } = settings;
  const contextBy = flags.context === undefined ? 'in use so far' : flags.contextBy;
  // A talosconfig on the jump host is read from there again.
  const path = isOnJumpHost(settings) ? flags.talosconfig : talosconfig?.path;
  return { ...flags, talosconfig: path, context: context ?? undefined, contextBy };
}

/** Returns the flags for another context of the same talosconfig. Configured addresses apply only to the first one. */
export function flagsFor({ flags, context: first }: Origin, settings: Settings, context: string): Flags {
  const same = { ...pinned(flags, settings), context, contextBy: 'as chosen' };
  return context === first ? same : { ...same, ownAddresses: true };
}
