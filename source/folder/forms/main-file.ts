import type { FolderFileError, FolderPlace } from '../../domain/drift/drift-state.ts';
import { isOpenValue } from '../../domain/drift/open-values.ts';
import { createLineFinder, readDocuments } from '../../talosctl/parse/configuration-documents.ts';
import { fillTemplate, fillVariables, parseVariables } from './fill.ts';
import type { FormFiles } from './form.ts';
import { type Layer, parseLayer, plain } from './layer.ts';

type Path = readonly (string | number)[];

/** Gives access to a tool's main file, e.g. talconfig.yaml. */
export interface MainFile {
  readonly file: string;
  readonly mistake: FolderFileError | null;
  /** Returns the value at this path, or undefined if there is none. */
  at(...path: Path): unknown;
  /** Returns the value as a string if it is an unencrypted string or number. */
  text(...path: Path): string | null;
  list(...path: Path): readonly unknown[];
  /** Returns where the value at this path is defined, which may be in a variables file. Returns undefined if unset. */
  place(...path: Path): FolderPlace | undefined;
  /** Returns the patch at this path, which is either a string or inline YAML. */
  patch(...path: Path): Layer;
  /** Substitutes the variables in a text. */
  fill(text: string): string;
}

const isFields = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null;

/** @param variables - variable files, which may be missing; the first to define a name wins. Null if the tool has none. */
export function readMainFile(files: FormFiles, file: string, variables: readonly string[] | null): MainFile {
  const original = files.get(file) ?? '';
  const known = (variables ?? [])
    .toReversed()
    .flatMap((name) =>
      [...parseVariables(files.get(name) ?? '')].map(([key, one]) => [key, { ...one, file: name }] as const),
    );
  const places = new Map(known);
  const names = new Map(known.filter(([, { value }]) => !isOpenValue(value)).map(([key, { value }]) => [key, value]));
  const fill = (text: string): string => (variables === null ? text : fillVariables(text, names));
  const text = fill(original);
  const lines = original.split('\n');
  const read = readDocuments(text);
  const main = 'documents' in read ? read.documents[0] : undefined;
  const find = createLineFinder(text);
  const at = (...path: Path): unknown =>
    path.reduce<unknown>((value, step) => (isFields(value) ? value[step] : undefined), main?.value);
  const lineOf = (...path: Path): number => (main && find(main, path)) ?? 1;

  return {
    file,
    mistake: 'documents' in read ? null : { file, ...read },
    at,
    text(...path) {
      const value = at(...path);
      const isText = typeof value === 'string' || typeof value === 'number';
      return isText && value !== '' && !isOpenValue(value) ? String(value) : null;
    },
    list(...path) {
      const value = at(...path);
      return Array.isArray(value) ? value : [];
    },
    place(...path) {
      if (at(...path) === undefined) return undefined;
      const line = lineOf(...path);
      const variable = /:\s*["']?\$\{?(\w+)\}?["']?\s*(?:#.*)?$/.exec(lines[line - 1] ?? '')?.[1];
      const there = places.get(variable ?? '');
      return there ? { file: there.file, line: there.line } : { file, line };
    },
    patch(...path) {
      const value = at(...path);
      const line = lineOf(...path);
      if (typeof value === 'string') {
        const isBlock = /[|>][-+\d]*\s*(?:#.*)?$/.test(lines[line - 1] ?? '');
        return parseLayer(file, fillTemplate(value, new Map()), value, isBlock ? line + 1 : line);
      }
      const whole = JSON.stringify(value) ?? '';
      // The patch is inline YAML, so its fields are looked up in the main file.
      return {
        ...parseLayer(file, plain(whole), whole),
        lineOf: (_document, steps) => lineOf(...path, ...steps.map(String)),
      };
    },
    fill,
  };
}
