import { isPlainObject, type PlainObject } from '../base/plain-object.ts';
import { compareConfigurations } from '../drift/compare.ts';
import {
  type ConfigDifference,
  type ConfigDocument,
  type ConfigDocuments,
  formatConfigLocation,
} from '../drift/difference.ts';
import { withPatchLayers } from '../drift/merge-patches.ts';
import type { PublicKeyGetter } from '../drift/placeholder-values.ts';
import { conflictingPathsByKind } from '../talos/setting-table.ts';
import { type DocumentContent, getValueAtPath, MovedValue, parseFieldPath } from './old-form.ts';
import { type FileConversionPlan, type MachineToConvert, type MovedSubsystem, planConversion } from './plan.ts';
import { convertibleSubsystems } from './rules.ts';
import type { NewDocument } from './subsystem.ts';

const isMainDocument = ({ kind }: ConfigDocument): boolean => kind === 'v1alpha1';

function toPlainValue(content: DocumentContent): unknown {
  if (content instanceof MovedValue) return content.value;
  if (Array.isArray(content)) return content.map(toPlainValue);
  return isPlainObject(content) ? toPlainFields(content as NewDocument['content']) : content;
}

const toPlainFields = (fields: NewDocument['content']): PlainObject =>
  Object.fromEntries(
    Object.entries(fields).flatMap(([name, document]) =>
      document === undefined ? [] : [[name, toPlainValue(document)]],
    ),
  );

/** Removes the field at this path, and any sections that become empty as a result. */
function withoutPath(value: unknown, [step = '', ...more]: readonly (string | number)[]): unknown {
  if (!isPlainObject(value) || !(step in value)) return value;
  const { [step]: inner, ...others } = value;
  const left = more.length === 0 ? undefined : withoutPath(inner, more);
  return left === undefined || (isPlainObject(left) && Object.keys(left).length === 0)
    ? others
    : { ...value, [step]: left };
}

export function applyConversionPlan(
  documents: ConfigDocuments,
  { moves }: Pick<FileConversionPlan, 'moves'>,
): ConfigDocuments {
  const places = moves.flatMap((move) => move.places.map(parseFieldPath));
  const result = documents.map((document) =>
    isMainDocument(document)
      ? { ...document, value: places.reduce<unknown>(withoutPath, document.value) as PlainObject }
      : document,
  );
  for (const { kind, name, content } of moves.flatMap((move) => move.documents)) {
    const at = result.findIndex((document) => document.kind === kind && document.name === name);
    const head = { apiVersion: 'v1alpha1', kind, ...(name !== null && { name }) };
    const value = { ...(result[at]?.value ?? head), ...toPlainFields(content) };
    result.splice(at === -1 ? result.length : at, 1, { kind, name, value });
  }
  return result.filter((document) => !isMainDocument(document) || Object.keys(document.value).length > 0);
}

export const mergeFileDocuments = ([first = [], ...patches]: readonly ConfigDocuments[]): ConfigDocuments =>
  withPatchLayers(first, patches);

/** If both forms of a setting are present, Talos rejects the configuration or ignores the old form. */
const hasBothForms = (documents: ConfigDocuments): boolean => {
  const main = documents.find(isMainDocument)?.value ?? {};
  return documents.some(({ kind }) =>
    conflictingPathsByKind[kind]?.some((place) => getValueAtPath(main, parseFieldPath(place)) !== undefined),
  );
};

/** Converts the named subsystems in a machine's complete configuration, as far as possible. */
export function convertWholeConfiguration(
  machine: MachineToConvert,
  documents: ConfigDocuments,
  only: readonly string[],
): ConfigDocuments {
  const file = machine.name;
  const [plan] = planConversion([{ file, documents }], [{ ...machine, files: [file] }], only);
  return plan ? applyConversionPlan(documents, plan) : documents;
}

export interface ConversionVerification {
  readonly before: ConfigDocuments;
  readonly after: ConfigDocuments;
  /** How the result differs from converting the merged original. Empty if the original has a setting in both forms. */
  readonly differences: readonly ConfigDifference[];
  /** This maps each subsystem that causes a difference to the path of one such difference. */
  readonly wrong: Readonly<Record<string, string>>;
}

/**
 * Checks that merging the converted files gives the same result as converting the merged configuration.
 * @param before - the documents of the machine's files, in merge order
 * @param after - the documents of those files after the conversion
 */
export function verifyConversion(
  machine: MachineToConvert,
  before: readonly ConfigDocuments[],
  after: readonly ConfigDocuments[],
  plans: readonly FileConversionPlan[],
  publicKeyOf: PublicKeyGetter,
): ConversionVerification {
  const only = [...new Set(plans.flatMap(({ moves }) => moves.map(({ subsystem }) => subsystem)))];
  const file = machine.name;
  const whole = { file, documents: mergeFileDocuments(before) };
  const result = mergeFileDocuments(after);
  const configurations = { before: whole.documents, after: result };
  if (hasBothForms(whole.documents)) return { ...configurations, differences: [], wrong: {} };
  const [plan] = planConversion([whole], [{ ...machine, files: [file] }], only);
  const expected = plan ? applyConversionPlan(whole.documents, plan) : whole.documents;
  const differences = compareConfigurations(result, expected, publicKeyOf);
  const moves = [...plans, ...(plan ? [plan] : [])].flatMap((conversionPlan) => conversionPlan.moves);
  const isCausedBy = (move: MovedSubsystem, { kind, path }: ConfigDifference): boolean =>
    kind === 'v1alpha1'
      ? move.places.some((place) => place.startsWith(path.filter((step) => typeof step === 'string').join('.')))
      : move.documents.some((document) => document.kind === kind);
  const wrong = differences.flatMap((difference) =>
    moves
      .filter((move) => isCausedBy(move, difference))
      .map(({ subsystem }) => [subsystem, formatConfigLocation(difference)]),
  );
  return { ...configurations, differences, wrong: Object.fromEntries(wrong) };
}

/** This version supports every document that the rules produce. */
const newestTalosVersion = 'v1.14.9';

/**
 * Plans converting those subsystems of the node that the folder already has in the new form only. Returns null if
 * there are none.
 */
export function planToMatchFolder(
  folder: ConfigDocuments,
  node: ConfigDocuments,
  machine: Omit<MachineToConvert, 'files'>,
): FileConversionPlan | null {
  const file = { file: machine.name, documents: node };
  // A folder with UnattendedInstallConfig accepts the image's kernel arguments, whatever the boot loader is.
  const user = { ...machine, bootsWithUki: true, files: [file.file] };
  const plan = (only: readonly string[]): FileConversionPlan | undefined => planConversion([file], [user], only)[0];
  const main = folder.find(isMainDocument)?.value ?? {};
  const matching = plan(convertibleSubsystems.map(({ name }) => name))?.moves.filter(
    ({ documents, places }) =>
      documents.some(({ kind }) => folder.some((document) => document.kind === kind)) &&
      places.every((place) => getValueAtPath(main, parseFieldPath(place)) === undefined),
  );
  const matchingPlan = matching && matching.length > 0 ? plan(matching.map(({ subsystem }) => subsystem)) : undefined;
  return matchingPlan && matchingPlan.moves.length > 0 ? matchingPlan : null;
}

/**
 * Converts a node's configuration to the folder's form, so that equal settings compare equal, and lists the new
 * document kinds. Returns null if the forms already match.
 */
export function convertToFolderForm(
  folder: ConfigDocuments,
  node: ConfigDocuments,
  machine: Omit<MachineToConvert, 'files' | 'version'>,
): { readonly documents: ConfigDocuments; readonly kinds: readonly string[] } | null {
  const plan = planToMatchFolder(folder, node, { ...machine, version: newestTalosVersion });
  if (!plan) return null;
  const kinds = plan.moves.flatMap((move) => move.documents.map(({ kind }) => kind));
  return { documents: applyConversionPlan(node, plan), kinds: [...new Set(kinds)] };
}
