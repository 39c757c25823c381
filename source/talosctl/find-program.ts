import { accessSync, constants } from 'node:fs';
import path from 'node:path';

function isExecutable(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

/** Looks the program up as execvp would. Returns null if it can be started, or else the paths that were searched. */
export function getSearchedPathsIfMissing(file: string, searchPath: string | undefined): readonly string[] | null {
  if (file.includes('/')) return isExecutable(file) ? null : [file];
  const places = (searchPath ?? '')
    .split(path.delimiter)
    .filter(Boolean)
    .map((folder) => path.join(folder, file));
  return places.some(isExecutable) ? null : places;
}

export const isInstalled = (file: string): boolean => getSearchedPathsIfMissing(file, process.env.PATH) === null;
