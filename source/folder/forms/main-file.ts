import type { FolderFileError, FolderLocation } from '../../domain/drift/drift-state.ts';
import { isValuePlaceholder } from '../../domain/drift/placeholder-values.ts';
import { createLineFinder, parseConfigDocuments } from '../../talosctl/parse/configuration-documents.ts';
import { fillTemplate, fillVariables, parseVariables } from './fill-template.ts';
import type { TextsByPath } from './form.ts';
import { asPlainTemplate, type PatchLayer, parseLayer } from './layer.ts';

type YamlPath = readonly (string | number)[];

/** Gives access to a tool's main file, e.g. talconfig.yaml. */
export interface ToolMainFile {
  readonly file: string;
  readonly fileError: FolderFileError | null;
  /** Returns the value at this path, or undefined if there is none. */
  at(...path: YamlPath): unknown;
  /** Returns the value as a string if it is an unencrypted string or number. */
  text(...path: YamlPath): string | null;
  list(...path: YamlPath): readonly unknown[];
  /** Returns where the value at this path is defined, which may be in a variables file. Returns undefined if unset. */
  place(...path: YamlPath): FolderLocation | undefined;
  /** Returns the patch at this path, which is either a string or inline YAML. */
  patch(...path: YamlPath): PatchLayer;
  fill(text: string): string;
}

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null;

/** @param variables - variable files, which may be missing; the first to define a name wins. Null if the tool has none. */
export function readMainFile(files: TextsByPath, file: string, variables: readonly string[] | null): ToolMainFile {
  const original = files.get(file) ?? '';
  const known = (variables ?? [])
    .toReversed()
    .flatMap((name) =>
      [...parseVariables(files.get(name) ?? '')].map(([key, variable]) => [key, { ...variable, file: name }] as const),
    );
  const definitions = new Map(known);
  const names = new Map(
    known.filter(([, { value }]) => !isValuePlaceholder(value)).map(([key, { value }]) => [key, value]),
  );
  const fill = (text: string): string => (variables === null ? text : fillVariables(text, names));
  const text = fill(original);
  const lines = original.split('\n');
  const read = parseConfigDocuments(text);
  const main = 'documents' in read ? read.documents[0] : undefined;
  const find = createLineFinder(text);
  const at = (...path: YamlPath): unknown =>
    path.reduce<unknown>((value, step) => (isObject(value) ? value[step] : undefined), main?.value);
  const lineOf = (...path: YamlPath): number => (main && find(main, path)) ?? 1;

  return {
    file,
    fileError: 'documents' in read ? null : { file, ...read },
    at,
    text(...path) {
      const value = at(...path);
      const isText = typeof value === 'string' || typeof value === 'number';
      return isText && value !== '' && !isValuePlaceholder(value) ? String(value) : null;
    },
    list(...path) {
      const value = at(...path);
      return Array.isArray(value) ? value : [];
    },
    place(...path) {
      if (at(...path) === undefined) return undefined;
      const line = lineOf(...path);
      const variable = /:\s*["']?\$\{?(\w+)\}?["']?\s*(?:#.*)?$/.exec(lines[line - 1] ?? '')?.[1];
      const definition = definitions.get(variable ?? '');
      return definition ? { file: definition.file, line: definition.line } : { file, line };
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
        ...parseLayer(file, asPlainTemplate(whole), whole),
        lineOf: (_document, steps) => lineOf(...path, ...steps.map(String)),
      };
    },
    fill,
  };
}
