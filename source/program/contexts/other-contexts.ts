import type { Flags, Settings } from '../../config/settings.ts';

/** What the program was started with. */
export interface Origin {
  readonly flags: Flags;
  /** The context that these flags and config.json are about. */
  readonly context: string | null;
}

/** Whether the talosconfig is a file on the jump host. */
export const isOnJumpHost = ({ jumpHost }: Pick<Settings, 'jumpHost'>): boolean =>
  jumpHost !== null && jumpHost.talosconfig !== null;

/** The same talosconfig and context: another current context in the file does not change the screen. */
export function pinned(flags: Flags, settings: Settings): Flags {
  const { talosconfig, context } = settings;
  const contextBy = flags.context === undefined ? 'in use so far' : flags.contextBy;
  // One that lies on the jump host is read there again.
  const path = isOnJumpHost(settings) ? flags.talosconfig : talosconfig?.path;
  return { ...flags, talosconfig: path, context: context ?? undefined, contextBy };
}

/** The flags for another context of the same talosconfig. The configured addresses only belong to the first one. */
export function flagsFor({ flags, context: first }: Origin, settings: Settings, context: string): Flags {
  const same = { ...pinned(flags, settings), context, contextBy: 'as chosen' };
  return context === first ? same : { ...same, ownAddresses: true };
}
