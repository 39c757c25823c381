import type { FolderMistake, FolderPlace } from '../../domain/drift/drift-state.ts';
import { isOpenValue } from '../../domain/drift/open-values.ts';
import { createLineFinder, readDocuments } from '../../talosctl/parse/configuration-documents.ts';
import { fillTemplate, fillVariables, variablesOf } from './fill.ts';
import type { FormFiles } from './form.ts';
import { type Layer, layerOf, plain } from './layer.ts';

type Path = readonly (string | number)[];

/** The main file of a tool, e.g. talconfig.yaml. */
export interface MainFile {
  readonly file: string;
  readonly mistake: FolderMistake | null;
  /** The value at this path; undefined if there is none. */
  at(...path: Path): unknown;
  /** The same as text, if it is a text or a number in clear text. */
  text(...path: Path): string | null;
  list(...path: Path): readonly unknown[];
  /** Where the value at this path is written: in the file of variables if it comes from there. undefined if there is none. */
  place(...path: Path): FolderPlace | undefined;
  /** The patch that is written at this path: a text, or YAML of its own. */
  patch(...path: Path): Layer;
  /** With the values of the variables. */
  fill(text: string): string;
}

const isFields = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null;

/** @param variables - files with variables, as far as they are there: the first one that has a name counts. null: it has none */
export function readMainFile(files: FormFiles, file: string, variables: readonly string[] | null): MainFile {
  const original = files.get(file) ?? '';
  const known = (variables ?? [])
    .toReversed()
    .flatMap((name) =>
      [...variablesOf(files.get(name) ?? '')].map(([key, one]) => [key, { ...one, file: name }] as const),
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
        return layerOf(file, fillTemplate(value, new Map()), value, isBlock ? line + 1 : line);
      }
      const whole = JSON.stringify(value) ?? '';
      // YAML in YAML: its fields are those of this file.
      return {
        ...layerOf(file, plain(whole), whole),
        lineOf: (_document, steps) => lineOf(...path, ...steps.map(String)),
      };
    },
    fill,
  };
}
