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

function listPlaces(file: string, searchPath: string | undefined): readonly string[] {
  if (file.includes('/')) return [file];
  return (searchPath ?? '')
    .split(path.delimiter)
    .filter(Boolean)
    .map((folder) => path.join(folder, file));
}

/** Looks the program up as execvp would. Returns null if it can be started, or else the paths that were searched. */
export function getSearchedPathsIfMissing(file: string, searchPath: string | undefined): readonly string[] | null {
  const places = listPlaces(file, searchPath);
  return places.some(isExecutable) ? null : places;
}

/** Returns the file that execvp would start, or null. */
export function findProgram(file: string, searchPath: string | undefined): string | null {
  return listPlaces(file, searchPath).find(isExecutable) ?? null;
}

export const isInstalled = (file: string): boolean => getSearchedPathsIfMissing(file, process.env.PATH) === null;
