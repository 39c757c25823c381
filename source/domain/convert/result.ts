import { compareConfigurations } from '../drift/compare.ts';
import { type ConfigurationDocument, type Difference, placeText } from '../drift/difference.ts';
import { withLayers } from '../drift/layers.ts';
import type { PublicKeyOf } from '../drift/open-values.ts';
import { type Fields, isFields } from '../fields.ts';
import { type Content, fieldPath, Moved, valueIn } from './old-form.ts';
import { type ConvertedMachine, type FilePlan, type Move, planConversion } from './plan.ts';
import { excludedBy, subsystems } from './rules.ts';
import type { NewDocument } from './subsystem.ts';

type Documents = readonly ConfigurationDocument[];

const isMain = ({ kind }: ConfigurationDocument): boolean => kind === 'v1alpha1';

function plainOf(content: Content): unknown {
  if (content instanceof Moved) return content.value;
  if (Array.isArray(content)) return content.map(plainOf);
  return isFields(content) ? valuesOf(content as NewDocument['content']) : content;
}

const valuesOf = (fields: NewDocument['content']): Fields =>
  Object.fromEntries(
    Object.entries(fields).flatMap(([name, one]) => (one === undefined ? [] : [[name, plainOf(one)]])),
  );

/** Without this place, and the sections that are empty then. */
function without(value: unknown, [step = '', ...more]: readonly (string | number)[]): unknown {
  if (!isFields(value) || !(step in value)) return value;
  const { [step]: inner, ...others } = value;
  const left = more.length === 0 ? undefined : without(inner, more);
  return left === undefined || (isFields(left) && Object.keys(left).length === 0) ? others : { ...value, [step]: left };
}

/** What the documents of a file become. */
export function converted(documents: Documents, { moves }: Pick<FilePlan, 'moves'>): Documents {
  const places = moves.flatMap((move) => move.places.map(fieldPath));
  const result = documents.map((one) =>
    isMain(one) ? { ...one, value: places.reduce<unknown>(without, one.value) as Fields } : one,
  );
  for (const { kind, name, content } of moves.flatMap((move) => move.documents)) {
    const at = result.findIndex((one) => one.kind === kind && one.name === name);
    const head = { apiVersion: 'v1alpha1', kind, ...(name !== null && { name }) };
    const value = { ...(result[at]?.value ?? head), ...valuesOf(content) };
    result.splice(at === -1 ? result.length : at, 1, { kind, name, value });
  }
  return result.filter((one) => !isMain(one) || Object.keys(one.value).length > 0);
}

/** Files that are merged, in their order. */
export const merged = ([first = [], ...patches]: readonly Documents[]): Documents => withLayers(first, patches);

/** Whether both forms are there, so that Talos refuses it, or ignores the old one. */
const isMixed = (documents: Documents): boolean => {
  const main = documents.find(isMain)?.value ?? {};
  return documents.some(({ kind }) => excludedBy[kind]?.some((place) => valueIn(main, fieldPath(place)) !== undefined));
};

/** The whole configuration of a machine with these subsystems in the new form, as far as they can move. */
export function convertedWhole(machine: ConvertedMachine, documents: Documents, only: readonly string[]): Documents {
  const file = machine.name;
  const [plan] = planConversion([{ file, documents }], [{ ...machine, files: [file] }], only);
  return plan ? converted(documents, plan) : documents;
}

export interface Proof {
  readonly before: Documents;
  /** The whole configuration, as it will be. */
  readonly after: Documents;
  /** Where it is not what the rules make of the whole configuration from before. Empty also if Talos refuses that one. */
  readonly differences: readonly Difference[];
  /** The subsystems that are to blame for these, each with the place of one. */
  readonly wrong: Readonly<Record<string, string>>;
}

/**
 * Converts the whole configuration of a machine, and compares that with its converted files merged: both must say the same.
 *
 * @param before - the documents of its files, in their order
 * @param after - the same after the conversion
 */
export function prove(
  machine: ConvertedMachine,
  before: readonly Documents[],
  after: readonly Documents[],
  plans: readonly FilePlan[],
  publicKeyOf: PublicKeyOf,
): Proof {
  const only = [...new Set(plans.flatMap(({ moves }) => moves.map(({ subsystem }) => subsystem)))];
  const file = machine.name;
  const whole = { file, documents: merged(before) };
  const result = merged(after);
  const proof = { before: whole.documents, after: result };
  if (isMixed(whole.documents)) return { ...proof, differences: [], wrong: {} };
  const [plan] = planConversion([whole], [{ ...machine, files: [file] }], only);
  const expected = plan ? converted(whole.documents, plan) : whole.documents;
  const differences = compareConfigurations(result, expected, publicKeyOf);
  const moves = [...plans, ...(plan ? [plan] : [])].flatMap((one) => one.moves);
  const isOf = (move: Move, { kind, path }: Difference): boolean =>
    kind === 'v1alpha1'
      ? move.places.some((place) => place.startsWith(path.filter((step) => typeof step === 'string').join('.')))
      : move.documents.some((one) => one.kind === kind);
  const wrong = differences.flatMap((one) =>
    moves.filter((move) => isOf(move, one)).map(({ subsystem }) => [subsystem, placeText(one)]),
  );
  return { ...proof, differences, wrong: Object.fromEntries(wrong) };
}

/** Knows all documents of the rules. */
const newest = 'v1.14.0';

/**
 * What brings the configuration of a node to the form of the folder: only what that has in the new form, and no longer in the old one.
 * null if there is nothing.
 */
export function planLike(
  folder: Documents,
  node: Documents,
  machine: Omit<ConvertedMachine, 'files'>,
): FilePlan | null {
  const file = { file: machine.name, documents: node };
  // A folder with UnattendedInstallConfig asks for the kernel arguments of the image, whatever the boot loader is.
  const user = { ...machine, bootsWithUki: true, files: [file.file] };
  const plan = (only: readonly string[]): FilePlan | undefined => planConversion([file], [user], only)[0];
  const main = folder.find(isMain)?.value ?? {};
  const like = plan(subsystems.map(({ name }) => name))?.moves.filter(
    ({ documents, places }) =>
      documents.some(({ kind }) => folder.some((one) => one.kind === kind)) &&
      places.every((place) => valueIn(main, fieldPath(place)) === undefined),
  );
  const found = like && like.length > 0 ? plan(like.map(({ subsystem }) => subsystem)) : undefined;
  return found && found.moves.length > 0 ? found : null;
}

/**
 * The configuration of a node as the folder writes it, so that the same settings are the same; with the documents that the node does
 * not have yet. null if it has the form of the folder.
 */
export function inFormOf(
  folder: Documents,
  node: Documents,
  machine: Omit<ConvertedMachine, 'files' | 'version'>,
): { readonly documents: Documents; readonly kinds: readonly string[] } | null {
  const plan = planLike(folder, node, { ...machine, version: newest });
  if (!plan) return null;
  const kinds = plan.moves.flatMap((move) => move.documents.map(({ kind }) => kind));
  return { documents: converted(node, plan), kinds: [...new Set(kinds)] };
}
