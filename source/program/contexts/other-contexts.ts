import type { Settings, SettingsFlags } from '../../config/settings.ts';

export interface Origin {
  readonly flags: SettingsFlags;
  /** These flags and config.json apply to this context. */
  readonly context: string | null;
}

export const isOnJumpHost = ({ jumpHost }: Pick<Settings, 'jumpHost'>): boolean =>
  jumpHost !== null && jumpHost.talosconfig !== null;

/** Pins the talosconfig and context, so that changing the file's current context does not affect the screen. */
export function pinned(flags: SettingsFlags, settings: Settings): SettingsFlags {
  const { talosconfig, context } = settings;
  const contextBy = flags.context === undefined ? 'in use so far' : flags.contextOrigin;
  // A talosconfig on the jump host is read from there again.
  const path = isOnJumpHost(settings) ? flags.talosconfig : talosconfig?.path;
  return { ...flags, talosconfig: path, context: context ?? undefined, contextOrigin: contextBy };
}

/** Returns the flags for another context of the same talosconfig. Configured addresses apply only to the first one. */
export function flagsFor({ flags, context: first }: Origin, settings: Settings, context: string): SettingsFlags {
  const same = { ...pinned(flags, settings), context, contextOrigin: 'as chosen' };
  return context === first ? same : { ...same, useTalosconfigAddresses: true };
}
