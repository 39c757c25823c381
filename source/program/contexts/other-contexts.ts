import type { Settings, SettingsFlags } from '../../config/settings.ts';

export const isTalosconfigOnJumpHost = ({ jumpHost }: Pick<Settings, 'jumpHost'>): boolean =>
  jumpHost !== null && jumpHost.talosconfig !== null;

/** Pins the talosconfig, its context and its cluster, so that no change of the file makes them another's. */
export function withPinnedContext(flags: SettingsFlags, settings: Settings): SettingsFlags {
  const { talosconfig, context, configuredContext } = settings;
  return {
    ...flags,
    // A talosconfig on the jump host is read from there again.
    talosconfig: isTalosconfigOnJumpHost(settings) ? flags.talosconfig : talosconfig?.path,
    context: context ?? undefined,
    contextOrigin: flags.context === undefined ? 'in use so far' : flags.contextOrigin,
    configuredContext,
    opened: talosconfig ?? undefined,
  };
}

/**
 * Returns the flags for a context of the talosconfig. Those that name nodes, endpoints, a CA or a folder stay with the
 * cluster that they were typed for.
 * @param first - the pinned flags of that cluster
 */
export function getContextFlags(first: SettingsFlags, context: string): SettingsFlags {
  const { nodes: _nodes, endpoints: _endpoints, ca: _ca, folder: _folder, opened: _opened, ...common } = first;
  return { ...(context === first.context ? first : common), context, contextOrigin: 'as chosen' };
}

export const hasOtherContexts = ({ talosconfig }: Settings): boolean => (talosconfig?.contextNames.length ?? 0) > 1;
