import { getHostEnv } from '../../config/paths.ts';
import { loadContextNames, resolveSettings } from '../../config/resolve.ts';
import { AppError } from '../../text/errors.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import type { ProgramOptions } from '../program-options.ts';

/** `usual` would be opened without `--context`, and comes first. It is '' if none would. */
async function listAllContexts({ flags, demo }: ProgramOptions) {
  if (demo !== null)
    return { usual: '', all: await (await import('../practice/practice.ts')).listPracticeContexts(demo) };
  const places = getHostEnv();
  const names = await loadContextNames(places, flags);
  const settings = await resolveSettings({ ...places, flags: { ...flags, context: undefined } }).catch(() => null);
  const usual = settings?.context ?? '';
  return { usual, all: [...new Set([...(usual === '' ? [] : [usual]), ...names])] };
}

/**
 * Resolves `--context a,b` and `--context all`. Returns null if one context has that very name.
 * @throws AppError `configuration` for a name that the talosconfig lacks
 */
export async function resolveContextList(program: ProgramOptions, typed: string): Promise<ProgramOptions | null> {
  const { usual, all } = await listAllContexts(program);
  if (all.length === 0 || all.includes(typed)) return null;
  const contexts =
    typed === 'all' ? all : [...new Set(typed.split(',').map((name) => name.trim()))].filter((name) => name !== '');
  const unknown = contexts.find((name) => !all.includes(name));
  if (unknown === undefined)
    return { ...program, contexts, flags: { ...program.flags, context: contexts[0], configuredContext: usual } };
  const message = `there is no context ${JSON.stringify(unknown)}; the talosconfig has ${all.join(', ')}`;
  throw new AppError('configuration', sanitizeLine(message));
}

/** Nobody can answer several logins at once. */
export const splitByContext = ({ contexts = [], ...program }: ProgramOptions): readonly ProgramOptions[] =>
  contexts.map((context) => ({ ...program, isOneOfSeveral: true, flags: { ...program.flags, context } }));
