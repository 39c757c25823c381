import { getHostEnv } from '../../config/paths.ts';
import { loadContextNames, resolveSettings } from '../../config/resolve.ts';
import { AppError } from '../../text/errors.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import type { ProgramOptions } from '../program-options.ts';

/** The context that would be opened without `--context` comes first. */
async function listAllContexts({ flags, demo }: ProgramOptions): Promise<readonly string[]> {
  if (demo !== null) return (await import('../practice/practice.ts')).listPracticeContexts(demo);
  const places = getHostEnv();
  const names = await loadContextNames(places, flags);
  const usual = await resolveSettings({ ...places, flags: { ...flags, context: undefined } }).catch(() => null);
  return [...new Set([...(usual?.context ? [usual.context] : []), ...names])];
}

/**
 * Resolves `--context a,b` and `--context all`. Returns null if one context has that very name.
 * @throws AppError `configuration` for a name that the talosconfig lacks
 */
export async function resolveContextList(program: ProgramOptions, typed: string): Promise<readonly string[] | null> {
  const all = await listAllContexts(program);
  if (all.length === 0 || all.includes(typed)) return null;
  if (typed === 'all') return all;
  const names = [...new Set(typed.split(',').map((name) => name.trim()))].filter((name) => name !== '');
  const unknown = names.find((name) => !all.includes(name));
  if (unknown === undefined) return names;
  const message = `there is no context ${JSON.stringify(unknown)}; the talosconfig has ${all.join(', ')}`;
  throw new AppError('configuration', sanitizeLine(message));
}

/** The addresses in config.json are those of the first context. Nobody can answer several logins at once. */
export const splitByContext = ({ contexts = [], ...program }: ProgramOptions): readonly ProgramOptions[] =>
  contexts.map((context, index) => ({
    ...program,
    isUnattended: true,
    flags: { ...program.flags, context, ...(index > 0 && { useTalosconfigAddresses: true }) },
  }));
