import type { Settings, SettingsFlags } from '../../config/settings.ts';

export interface StartupOptions {
  readonly flags: SettingsFlags;
  /** The context opened at startup, to which the flags and config.json apply. */
  readonly context: string | null;
}

export const isTalosconfigOnJumpHost = ({ jumpHost }: Pick<Settings, 'jumpHost'>): boolean =>
  jumpHost !== null && jumpHost.talosconfig !== null;

/** Pins the talosconfig and context, so that changing the file's current context does not affect the screen. */
export function withPinnedContext(flags: SettingsFlags, settings: Settings): SettingsFlags {
  const { talosconfig, context } = settings;
  const contextOrigin = flags.context === undefined ? 'in use so far' : flags.contextOrigin;
  // A talosconfig on the jump host is read from there again.
  const path = isTalosconfigOnJumpHost(settings) ? flags.talosconfig : talosconfig?.path;
  return { ...flags, talosconfig: path, context: context ?? undefined, contextOrigin };
}

/** Returns the flags for another context of the talosconfig. Configured addresses apply only to the startup context. */
export function getContextFlags(
  { flags, context: first }: StartupOptions,
  settings: Settings,
  context: string,
): SettingsFlags {
  const same = { ...withPinnedContext(flags, settings), context, contextOrigin: 'as chosen' };
  return context === first ? same : { ...same, ca: undefined, useTalosconfigAddresses: true };
}
