import { compareConfigurations } from '../drift/compare.ts';
import { type ConfigurationDocument, type Difference, placeText } from '../drift/difference.ts';
import { withLayers } from '../drift/layers.ts';
import type { PublicKeyGetter } from '../drift/open-values.ts';
import { type Fields, isFields } from '../fields.ts';
import { type Content, fieldPath, Moved, valueIn } from './old-form.ts';
import { type ConvertedMachine, type FilePlan, type Move, planConversion } from './plan.ts';
import { excludedBy, subsystems } from './rules.ts';
import type { NewDocument } from './subsystem.ts';

type Documents = readonly ConfigurationDocument[];

const isMain = ({ kind }: ConfigurationDocument): boolean => kind === 'v1alpha1';

function toPlainValue(content: Content): unknown {
  if (content instanceof Moved) return content.value;
  if (Array.isArray(content)) return content.map(toPlainValue);
  return isFields(content) ? toPlainFields(content as NewDocument['content']) : content;
}

const toPlainFields = (fields: NewDocument['content']): Fields =>
  Object.fromEntries(
    Object.entries(fields).flatMap(([name, one]) => (one === undefined ? [] : [[name, toPlainValue(one)]])),
  );

/** Removes the field at this path, and any sections that become empty as a result. */
function without(value: unknown, [step = '', ...more]: readonly (string | number)[]): unknown {
  if (!isFields(value) || !(step in value)) return value;
  const { [step]: inner, ...others } = value;
  const left = more.length === 0 ? undefined : without(inner, more);
  return left === undefined || (isFields(left) && Object.keys(left).length === 0) ? others : { ...value, [step]: left };
}

export function converted(documents: Documents, { moves }: Pick<FilePlan, 'moves'>): Documents {
  const places = moves.flatMap((move) => move.places.map(fieldPath));
  const result = documents.map((one) =>
    isMain(one) ? { ...one, value: places.reduce<unknown>(without, one.value) as Fields } : one,
  );
  for (const { kind, name, content } of moves.flatMap((move) => move.documents)) {
    const at = result.findIndex((one) => one.kind === kind && one.name === name);
    const head = { apiVersion: 'v1alpha1', kind, ...(name !== null && { name }) };
    const value = { ...(result[at]?.value ?? head), ...toPlainFields(content) };
    result.splice(at === -1 ? result.length : at, 1, { kind, name, value });
  }
  return result.filter((one) => !isMain(one) || Object.keys(one.value).length > 0);
}

export const merged = ([first = [], ...patches]: readonly Documents[]): Documents => withLayers(first, patches);

/** If both forms of a setting are present, Talos rejects the configuration or ignores the old form. */
const isMixed = (documents: Documents): boolean => {
  const main = documents.find(isMain)?.value ?? {};
  return documents.some(({ kind }) => excludedBy[kind]?.some((place) => valueIn(main, fieldPath(place)) !== undefined));
};

/** Converts the named subsystems in a machine's complete configuration, as far as possible. */
export function convertedWhole(machine: ConvertedMachine, documents: Documents, only: readonly string[]): Documents {
  const file = machine.name;
  const [plan] = planConversion([{ file, documents }], [{ ...machine, files: [file] }], only);
  return plan ? converted(documents, plan) : documents;
}

export interface Proof {
  readonly before: Documents;
  /** This is the complete configuration after the conversion. */
  readonly after: Documents;
  /** The differences from converting the merged configuration directly. It is empty if that mixes both forms. */
  readonly differences: readonly Difference[];
  /** This maps each subsystem that causes a difference to the path of one such difference. */
  readonly wrong: Readonly<Record<string, string>>;
}

/**
 * Checks that merging the converted files gives the same result as converting the merged configuration.
 * @param before - the documents of the machine's files, in merge order
 * @param after - the documents of those files after the conversion
 */
export function prove(
  machine: ConvertedMachine,
  before: readonly Documents[],
  after: readonly Documents[],
  plans: readonly FilePlan[],
  publicKeyOf: PublicKeyGetter,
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
  const isCausedBy = (move: Move, { kind, path }: Difference): boolean =>
    kind === 'v1alpha1'
      ? move.places.some((place) => place.startsWith(path.filter((step) => typeof step === 'string').join('.')))
      : move.documents.some((one) => one.kind === kind);
  const wrong = differences.flatMap((one) =>
    moves.filter((move) => isCausedBy(move, one)).map(({ subsystem }) => [subsystem, placeText(one)]),
  );
  return { ...proof, differences, wrong: Object.fromEntries(wrong) };
}

/** This version supports every document that the rules produce. */
const newest = 'v1.14.0';

/**
 * Plans the conversion of the node's subsystems that the folder has only in the new form. Returns null if there are
 * none.
 */
export function planLike(
  folder: Documents,
  node: Documents,
  machine: Omit<ConvertedMachine, 'files'>,
): FilePlan | null {
  const file = { file: machine.name, documents: node };
  // A folder with UnattendedInstallConfig accepts the image's kernel arguments, whatever the boot loader is.
  const user = { ...machine, bootsWithUki: true, files: [file.file] };
  const plan = (only: readonly string[]): FilePlan | undefined => planConversion([file], [user], only)[0];
  const main = folder.find(isMain)?.value ?? {};
  const like = plan(subsystems.map(({ name }) => name))?.moves.filter(
    ({ documents, places }) =>
      documents.some(({ kind }) => folder.some((one) => one.kind === kind)) &&
      places.every((place) => valueIn(main, fieldPath(place)) === undefined),
  );
  const matchingPlan = like && like.length > 0 ? plan(like.map(({ subsystem }) => subsystem)) : undefined;
  return matchingPlan && matchingPlan.moves.length > 0 ? matchingPlan : null;
}

/**
 * Converts a node's configuration to the folder's form, so that equal settings compare equal, and lists the new
 * document kinds. Returns null if the forms already match.
 */
export function convertToFolderForm(
  folder: Documents,
  node: Documents,
  machine: Omit<ConvertedMachine, 'files' | 'version'>,
): { readonly documents: Documents; readonly kinds: readonly string[] } | null {
  const plan = planLike(folder, node, { ...machine, version: newest });
  if (!plan) return null;
  const kinds = plan.moves.flatMap((move) => move.documents.map(({ kind }) => kind));
  return { documents: converted(node, plan), kinds: [...new Set(kinds)] };
}
