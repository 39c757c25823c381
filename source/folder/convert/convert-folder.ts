import { stringify } from 'yaml';
import type { ByHand, Conversion, ConvertedFile, MachineProof } from '../../domain/convert/conversion.ts';
import { fieldPath, valueIn } from '../../domain/convert/old-form.ts';
import { type ConvertedMachine, type FilePlan, planConversion } from '../../domain/convert/plan.ts';
import { converted, prove } from '../../domain/convert/result.ts';
import { compareConfigurations } from '../../domain/drift/compare.ts';
import { type ConfigurationDocument, placeText } from '../../domain/drift/difference.ts';
import { hasOpen, type PublicKeyOf } from '../../domain/drift/open-values.ts';
import { documentsText, readDocuments } from '../../talosctl/parse/configuration-documents.ts';
import { addedText, rewrite } from '../../talosctl/parse/converted-text.ts';
import { editable } from '../../talosctl/parse/editable-configuration.ts';
import { type ValidationTools, validateConfiguration } from '../../talosctl/validate-configuration.ts';
import { mask } from './masked.ts';
import type { SourceFile, SourceFolder } from './read-folder.ts';

export interface ConvertTools extends Omit<ValidationTools, 'talosctl'> {
  readonly publicKeyOf: PublicKeyOf;
  /** The talosctl for machines of this version. */
  readonly talosctlFor: (version: string | null) => ValidationTools['talosctl'];
  /** talosctl does not check the results. */
  readonly isQuick: boolean;
}

type Documents = readonly ConfigurationDocument[];

/** The new text of a file; null if it does not say what the plan promises. */
function checkedText({ text, documents }: SourceFile, plan: FilePlan): string | null {
  const mark = text?.startsWith('\uFEFF') ? '\uFEFF' : '';
  const after = mark + rewrite((text ?? '').slice(mark.length), plan);
  const read = readDocuments(after);
  if (!('documents' in read)) return null;
  const isSame = compareConfigurations(read.documents, converted(documents, plan), () => null).length === 0;
  return isSame ? after : null;
}

/** Each file with its plan, and its new text if it is written. */
type Planned = readonly (readonly [SourceFile, FilePlan, string | null])[];

/** Keys are read meanwhile: a folder may have hundreds of files. */
const letOthersWork = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** Plans again without the files that cannot be written as planned. */
async function planTexts(
  files: readonly SourceFile[],
  machines: readonly ConvertedMachine[],
  only: readonly string[] | null,
): Promise<Planned> {
  const plans = planConversion(files, machines, only);
  const texts: Planned[number][] = [];
  for (const [index, file] of files.entries()) {
    await letOthersWork();
    const plan = plans[index] ?? { file: file.file, moves: [], stays: [] };
    texts.push([file, plan, plan.moves.length === 0 ? null : checkedText(file, plan)]);
  }
  const failed = texts
    .filter(([, { moves }, text]) => moves.length > 0 && text === null)
    .map(([file]) => file);
  if (failed.length === 0) return texts;
  const fixed = 'the file is written in a way that cannot be changed safely';
  return planTexts(
    files.map((file) => (failed.includes(file) ? { ...file, fixed, isByHand: true } : file)),
    machines,
    only,
  );
}

/** Names that the rules give, and that no old place has. With other ones for its keys, Kubernetes cannot read its Secrets. */
function withNames(text: string, { moves }: FilePlan): string {
  const documents = moves.flatMap((move) => move.documents);
  return text.replace(/<secret (\w+)\.([\w.]+\.name)>/g, (hidden, kind: string, place: string) => {
    const own = documents.find((one) => one.kind === kind);
    const name = own && valueIn(own.content, fieldPath(place));
    return typeof name === 'string' ? name : hidden;
  });
}

function byHandFor(file: SourceFile, plan: FilePlan): ByHand | null {
  const main = file.documents.find(({ kind }) => kind === 'v1alpha1');
  if (plan.moves.length === 0 || !main) return null;
  const template = file.text === null ? null : mask(file.text);
  const adds = addedText(template?.text ?? stringify(main.value, { lineWidth: 0 }), plan);
  const hidden = editable(adds);
  // What is not a known field is taken for a secret.
  const shown =
    'text' in hidden ? withNames(hidden.text, plan).replace(/(\$patch: )<secret [^>]*>/g, '$1delete') : '';
  const written = template ? template.unmask(shown) : shown;
  return {
    removes: plan.moves.flatMap(({ places }) => places),
    adds: file.hasTwoDollars ? written.replaceAll('$', '$$$$') : written,
  };
}

const textOf = (documents: Documents): string => documentsText(documents.map(({ value }) => value));

/** What `talosctl validate` has against the new configuration, and not against the old one. */
async function validated(
  { version }: ConvertedMachine,
  before: Documents,
  after: Documents,
  { talosctlFor, run, signal, isQuick }: ConvertTools,
): Promise<Pick<MachineProof, 'refused' | 'unchecked'>> {
  if (isQuick) return { refused: null, unchecked: 'not checked yet' };
  if (hasOpen(after.map(({ value }) => value))) {
    return { refused: null, unchecked: 'it has values that only another program knows' };
  }
  const talosctl = talosctlFor(version);
  const check = (documents: Documents) =>
    validateConfiguration(textOf(documents), null, { talosctl, run, signal });
  const mistakes = await check(after);
  if ('failure' in mistakes) return { refused: null, unchecked: mistakes.failure };
  if (mistakes.length === 0) return { refused: null, unchecked: null };
  const old = await check(before);
  const known = 'failure' in old ? [] : old.map(({ reason }) => reason);
  const [first = mistakes[0]] = mistakes.filter(({ reason }) => !known.includes(reason));
  const isNew = first !== undefined && !known.includes(first.reason);
  if (!first?.isUnknown) return { refused: isNew ? first.reason : null, unchecked: null };
  // talosctl says nothing else then.
  const why = isNew ? 'this talosctl is too old' : 'talosctl refuses already what it has now';
  return { refused: null, unchecked: `${why}: ${first.reason}` };
}

const proofOf = (machine: ConvertedMachine, texts: Planned, { publicKeyOf }: ConvertTools) => {
  const own = machine.files.flatMap((name) => texts.filter(([{ file }]) => file === name));
  const before = own.map(([{ documents }]) => documents);
  const after = own.map(([{ documents }, plan]) => converted(documents, plan));
  const plans = own.map(([, plan]) => plan);
  return prove(machine, before, after, plans, publicKeyOf);
};

/**
 * Plans, and plans again without what would not mean the same once the files are merged: Talos adds some values to the old form,
 * and nobody can say in which of several files they belong.
 */
async function planProved(
  files: readonly SourceFile[],
  machines: readonly ConvertedMachine[],
  tools: ConvertTools,
  plan: (files: readonly SourceFile[]) => Promise<Planned>,
): Promise<Planned> {
  const texts = await plan(files);
  const wrong = new Map<string, Readonly<Record<string, string>>>();
  for (const machine of machines) {
    await letOthersWork();
    const found = Object.entries(proofOf(machine, texts, tools).wrong).map(([name, place]) => [
      name,
      `in several files, and Talos adds to them what the new form must say itself: ${place}`,
    ]);
    if (found.length === 0) continue;
    for (const file of machine.files) wrong.set(file, { ...wrong.get(file), ...Object.fromEntries(found) });
  }
  const isNew = files.some((file) =>
    Object.keys(wrong.get(file.file) ?? {}).some((name) => file.kept?.[name] === undefined),
  );
  if (!isNew) return texts;
  const kept = files.map((file) => ({ ...file, kept: { ...wrong.get(file.file), ...file.kept } }));
  return planProved(kept, machines, tools, plan);
}

/**
 * What a folder becomes, with the proof for each machine. Nothing is written.
 *
 * @param only - the subsystems that the user names; null for all
 */
export async function convertFolder(
  { files, machines, mistakes }: SourceFolder,
  only: readonly string[] | null,
  tools: ConvertTools,
): Promise<Conversion> {
  const texts = await planProved(files, machines, tools, (some) => planTexts(some, machines, only));
  const free = texts.map(([{ fixed, ...file }]) =>
    file.isByHand || fixed === undefined ? file : { ...file, fixed },
  );
  const planned = await planProved(free, machines, tools, async (some) =>
    planConversion(some, machines, only).map((plan, index) => [some[index] as SourceFile, plan, null]),
  );
  const byHand = planned.map(([, plan]) => plan);
  const changed = texts.flatMap(([{ file }, , text]) => (text === null ? [] : [file]));

  async function proofFor(machine: ConvertedMachine): Promise<MachineProof> {
    await letOthersWork();
    const { before, after, differences } = proofOf(machine, texts, tools);
    const differs = differences.map(placeText);
    return { name: machine.name, differs, ...(await validated(machine, before, after, tools)) };
  }

  const proofs: MachineProof[] = [];
  for (const machine of machines) {
    if (machine.files.some((file) => changed.includes(file))) proofs.push(await proofFor(machine));
  }
  const found = texts.map(([file, plan, after], index): ConvertedFile => {
    const { fixed = null, path, text, isByHand } = file;
    const wanted = byHand[index];
    if (isByHand && wanted) {
      return { ...wanted, moves: [], fixed, change: null, byHand: byHandFor(file, wanted) };
    }
    const change = path === null || after === null ? null : { path, before: text ?? '', after };
    return { ...plan, fixed, change, byHand: null };
  });
  return {
    // What is only generated is named where it keeps a file in the old form.
    files: found.filter((_, index) => texts[index]?.[0].path !== null || texts[index]?.[0].isByHand),
    machines: proofs,
    mistakes,
  };
}
