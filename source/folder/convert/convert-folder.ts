import { stringify } from 'yaml';
import type { Conversion, ConvertedFile, MachineValidation, ManualEdit } from '../../domain/convert/conversion.ts';
import { getValueAtPath, parseFieldPath } from '../../domain/convert/old-form.ts';
import { type FileConversionPlan, type MachineToConvert, planConversion } from '../../domain/convert/plan.ts';
import { applyConversionPlan, mergeFileDocuments, verifyConversion } from '../../domain/convert/result.ts';
import { convertibleSubsystems } from '../../domain/convert/rules.ts';
import { coversWholeSection } from '../../domain/convert/uncertainties.ts';
import { compareConfigurations } from '../../domain/drift/compare.ts';
import { formatConfigLocation } from '../../domain/drift/difference.ts';
import type { PublicKeyGetter } from '../../domain/drift/placeholder-values.ts';
import { yieldToKeys } from '../../event-loop/turns.ts';
import { parseConfigDocuments } from '../../talosctl/parse/configuration-documents.ts';
import { formatNewDocuments, moveFieldsToDocuments } from '../../talosctl/parse/converted-text.ts';
import { toEditableConfiguration } from '../../talosctl/parse/editable-configuration.ts';
import { maskTemplate } from './masked.ts';
import type { SourceFile, SourceFolder } from './source-folder.ts';
import { type ConversionValidator, type ConversionValidatorTools, createConversionValidator } from './validator.ts';

export interface ConvertTools extends ConversionValidatorTools {
  readonly publicKeyOf: PublicKeyGetter;
}

/** Returns the file's new text, or null if that text does not parse to the planned result. */
function rewriteAndVerify({ text, documents }: SourceFile, plan: FileConversionPlan): string | null {
  const bom = text?.startsWith('\uFEFF') ? '\uFEFF' : '';
  const after = bom + moveFieldsToDocuments((text ?? '').slice(bom.length), plan);
  const read = parseConfigDocuments(after);
  if (!('documents' in read)) return null;
  const isSame = compareConfigurations(read.documents, applyConversionPlan(documents, plan), () => null).length === 0;
  return isSame ? after : null;
}

/** Each entry holds a file, its plan, and its new text (null if the file is not written). */
type PlannedRewrites = readonly (readonly [SourceFile, FileConversionPlan, string | null])[];

/** If some files cannot be rewritten as planned, this plans again without them. */
async function planRewrites(
  files: readonly SourceFile[],
  machines: readonly MachineToConvert[],
  only: readonly string[] | null,
): Promise<PlannedRewrites> {
  const plans = planConversion(files, machines, only);
  const texts: PlannedRewrites[number][] = [];
  for (const [index, file] of files.entries()) {
    await yieldToKeys();
    const plan = plans[index] ?? { file: file.file, moves: [], stays: [] };
    texts.push([file, plan, plan.moves.length === 0 ? null : rewriteAndVerify(file, plan)]);
  }
  const failed = texts.filter(([, { moves }, text]) => moves.length > 0 && text === null).map(([file]) => file);
  if (failed.length === 0) return texts;
  const fixed = 'the file is written in a way that cannot be changed safely';
  return planRewrites(
    files.map((file) => (failed.includes(file) ? { ...file, fixed, isByHand: true } : file)),
    machines,
    only,
  );
}

/**
 * Unmasks the names that the conversion generates, which the user could not copy from the old configuration. They must
 * be exact, because Kubernetes cannot read its Secrets if the encryption keys are renamed.
 */
function revealGeneratedNames(text: string, { moves }: FileConversionPlan): string {
  const documents = moves.flatMap((move) => move.documents);
  return text.replace(/<secret (\w+)\.([\w.]+\.name)>/g, (hidden, kind: string, place: string) => {
    const own = documents.find((document) => document.kind === kind);
    const name = own && getValueAtPath(own.content, parseFieldPath(place));
    return typeof name === 'string' ? name : hidden;
  });
}

function buildManualEdit(file: SourceFile, plan: FileConversionPlan): ManualEdit | null {
  const main = file.documents.find(({ kind }) => kind === 'v1alpha1');
  if (plan.moves.length === 0 || !main) return null;
  const template = file.text === null ? null : maskTemplate(file.text);
  const adds = formatNewDocuments(template?.text ?? stringify(main.value, { lineWidth: 0 }), plan);
  const hidden = toEditableConfiguration(adds);
  // Unknown fields are masked as secrets, so generated names and `$patch: delete` must be restored.
  const shown =
    'text' in hidden ? revealGeneratedNames(hidden.text, plan).replace(/(\$patch: )<secret [^>]*>/g, '$1delete') : '';
  const written = template ? template.unmask(shown) : shown;
  // The file's own text already has its dollar signs doubled, except in variables.
  const dollars = file.text === null ? /\$/g : /(?<!\$)\$(?=patch:)/g;
  return {
    removes: plan.moves.flatMap(({ places }) => places),
    adds: file.escapesDollars ? written.replace(dollars, '$$$$') : written,
  };
}

/** Maps a subsystem's name to the reason why it is left unconverted in a machine's files. */
type SkipReasons = Readonly<Record<string, string>>;

const toSkipReasons = (names: readonly string[], reason: string): SkipReasons =>
  Object.fromEntries(names.map((name) => [name, reason]));

const withSkipReasons = (file: SourceFile, kept: SkipReasons): SourceFile => ({
  ...file,
  kept: { ...kept, ...file.kept },
});

interface VerificationContext {
  readonly machines: readonly MachineToConvert[];
  readonly publicKeyOf: PublicKeyGetter;
  readonly judge: ConversionValidator;
  readonly isWritten: boolean;
  plan(files: readonly SourceFile[]): Promise<PlannedRewrites>;
}

/** Checks that the conversion keeps the machine's settings, or returns the subsystems to skip. Null if nothing changes. */
async function verifyMachineConversion(
  machine: MachineToConvert,
  texts: PlannedRewrites,
  { publicKeyOf, judge, isWritten }: VerificationContext,
): Promise<MachineValidation | { readonly kept: SkipReasons; readonly refused?: string | undefined } | null> {
  const own = machine.files.flatMap((name) => texts.filter(([{ file }]) => file === name));
  const plans = own.map(([, plan]) => plan);
  const moved = [...new Set(plans.flatMap(({ moves }) => moves.map(({ subsystem }) => subsystem)))];
  if (moved.length === 0) return null;
  const files = own.map(([file]) => file);
  const applyPlans = (some: readonly FileConversionPlan[]) =>
    files.map(({ documents }, index) => applyConversionPlan(documents, some[index] ?? { moves: [] }));
  const { before, after, differences, wrong } = verifyConversion(
    machine,
    applyPlans([]),
    applyPlans(plans),
    plans,
    publicKeyOf,
  );
  const describeChange = (place: string): string =>
    `converting its files one by one would change ${place} for ${machine.name}: put these settings in one file`;
  const blamed = Object.entries(wrong).filter(([name]) => moved.includes(name));
  if (blamed.length > 0) return { kept: Object.fromEntries(blamed.map(([name, at]) => [name, describeChange(at)])) };
  if (differences[0]) return { kept: toSkipReasons(moved, describeChange(formatConfigLocation(differences[0]))) };
  const verdict = await judge({
    ...{ machine, before, after, moved, isWritten },
    unread: files.flatMap(({ uncertainties = [] }) => uncertainties.flatMap(({ places }) => places)),
    afterOnly: (only) => mergeFileDocuments(applyPlans(planConversion(files, [machine], only))),
  });
  return 'blamed' in verdict
    ? { kept: toSkipReasons(verdict.blamed, verdict.reason), refused: verdict.refused }
    : { name: machine.name, refused: null, ...verdict };
}

/** Plans repeatedly, skipping subsystems that would change a machine's settings or that talosctl refuses. */
async function planAndVerify(
  files: readonly SourceFile[],
  prover: VerificationContext,
): Promise<{ readonly texts: PlannedRewrites; readonly proofs: readonly MachineValidation[] }> {
  const texts = await prover.plan(files);
  const proofs: MachineValidation[] = [];
  for (const machine of prover.machines) {
    await yieldToKeys();
    const proof = await verifyMachineConversion(machine, texts, prover);
    if (proof === null) continue;
    if ('kept' in proof) {
      const rest = files.map((file) => (machine.files.includes(file.file) ? withSkipReasons(file, proof.kept) : file));
      const replanned = await planAndVerify(rest, prover);
      const { refused } = proof;
      if (refused === undefined) return replanned;
      return { ...replanned, proofs: [{ name: machine.name, refused, unchecked: null }, ...replanned.proofs] };
    }
    proofs.push(proof);
  }
  return { texts, proofs };
}

/** talosctl applies a JSON patch only to a configuration with one document, so any new document would break it. */
function skipFilesUsedWithJsonPatch({ files, machines }: SourceFolder): readonly SourceFile[] {
  return files.map((file) => {
    const users = machines.filter((machine) => machine.files.includes(file.file));
    const patch = files.find(
      (sourceFile) => sourceFile.isJsonPatch && users.some((user) => user.files.includes(sourceFile.file)),
    );
    if (!patch || file.isByHand || file.fixed !== undefined) return file;
    const reason = `the JSON patch ${patch.file} would no longer apply: rewrite it first`;
    const all = convertibleSubsystems.map(({ name }) => name);
    return withSkipReasons(file, toSkipReasons(all, reason));
  });
}

function toConvertedFile([file, plan, after]: PlannedRewrites[number], fullPlan: FileConversionPlan): ConvertedFile {
  const { fixed = null, path, text } = file;
  if (file.isJsonPatch) return { ...fullPlan, fixed, change: null, byHand: { removes: [], adds: '' } };
  const change = path === null || after === null ? null : { path, before: text ?? '', after };
  const isWritten = ({ subsystem }: { readonly subsystem: string }): boolean =>
    plan.moves.some((move) => move.subsystem === subsystem);
  const byHand = buildManualEdit(file, { ...fullPlan, moves: fullPlan.moves.filter((move) => !isWritten(move)) });
  return { ...plan, stays: fullPlan.stays.filter((stay) => !isWritten(stay)), fixed, change, byHand };
}

/**
 * Computes the converted folder and verifies it for each machine. Nothing is written.
 * @param only - the subsystems that the user named; null for all
 */
export async function planFolderConversion(
  source: SourceFolder,
  only: readonly string[] | null,
  tools: ConvertTools,
): Promise<Conversion> {
  const { machines, fileErrors, guesses = [] } = source;
  const prover = { machines, publicKeyOf: tools.publicKeyOf, judge: createConversionValidator(tools) };
  const written = await planAndVerify(skipFilesUsedWithJsonPatch(source), {
    ...prover,
    isWritten: true,
    plan: (some) => planRewrites(some, machines, only),
  });
  const free = written.texts.map(([{ fixed, ...file }]) =>
    file.isByHand || fixed === undefined ? file : { ...file, fixed },
  );
  // This second plan also includes the changes that the user must make by hand.
  const whole = free.some(({ isByHand }) => isByHand)
    ? await planAndVerify(free, {
        ...prover,
        isWritten: false,
        plan: async (some) =>
          planConversion(some, machines, only).map((plan, index) => [some[index] as SourceFile, plan, null]),
      })
    : written;
  const proofs = [...written.proofs, ...whole.proofs];
  return {
    // Generated files are not listed. They appear only as the reason why another file must keep the old form.
    files: written.texts.flatMap((text, index) =>
      text[0].path !== null || text[0].isByHand ? [toConvertedFile(text, whole.texts[index]?.[1] ?? text[1])] : [],
    ),
    machines: machines.flatMap(({ name }, index) => {
      if (machines.findIndex((machine) => machine.name === name) < index) return [];
      const own = proofs.filter((validation) => validation.name === name);
      return own.find(({ refused, unchecked }) => (refused ?? unchecked) !== null) ?? own[0] ?? [];
    }),
    fileErrors,
    unexamined: source.files
      .filter(({ uncertainties }) => uncertainties?.some(coversWholeSection))
      .map(({ file }) => file),
    guesses,
  };
}
