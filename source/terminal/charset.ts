import type { EnvironmentVariables } from './theme.ts';

// Output to a terminal is ASCII if the first of `LC_ALL`, `LC_CTYPE` and `LANG` that is set does not name UTF-8.
// Without a locale it is UTF-8, except in GNU screen. Each symbol keeps its width, and other scripts become `?`.
// Pipes, files, `--json` and `--raw` are never converted.

/**
 * Containers often set no locale although their terminal shows UTF-8, so only another locale rules it out. GNU screen
 * is the exception, because it turns UTF-8 off without a locale.
 */
export function canShowUtf8({ LC_ALL, LC_CTYPE, LANG, STY }: EnvironmentVariables): boolean {
  const locale = LC_ALL || LC_CTYPE || LANG;
  return locale ? /utf-?8/i.test(locale) : !STY;
}
