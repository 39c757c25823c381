import type { ConversionLine } from '../drift/drift-state.ts';
import { unknownDocuments } from '../preflight/documents.ts';
import { counted, listed } from '../words.ts';
import {
  type ConvertedFile,
  changedIn,
  hasProblems,
  hasWork,
  type MachineProof,
  type ShownConversion,
} from './conversion.ts';

const indented = (text: string, by: string): readonly string[] =>
  text
    .trimEnd()
    .split('\n')
    .map((line) => `${by}${line}`.trimEnd());

/** Subsystems that stay in the old form for the same reason share one line. */
function stayLines({ stays }: ConvertedFile): readonly string[] {
  const reasons = [...new Set(stays.map(({ reason }) => reason))];
  return reasons.map((reason) => {
    const names = stays.filter((one) => one.reason === reason).map(({ subsystem }) => subsystem);
    return `  stays  ${names.join(', ')}: ${reason}`;
  });
}

function manualEditLines({ byHand, fixed }: ConvertedFile): readonly string[] {
  if (!byHand) return [];
  if (byHand.removes.length === 0)
    return [`  by hand, because ${fixed}: rewrite it as a strategic merge patch before any other change`];
  return [
    `  by hand, because ${fixed ?? 'other files must change with it'}: remove ${byHand.removes.join(', ')}${byHand.adds === '' ? '' : ', and add:'}`,
    ...indented(byHand.adds === '' ? '' : `---\n${byHand.adds}`, '    ').filter((line) => line !== ''),
  ];
}

function partLines(file: ConvertedFile): readonly string[] {
  const moves = file.moves.map(({ subsystem, documents }) => {
    const kinds = [...new Set(documents.map(({ kind }) => kind))];
    return `  moves  ${subsystem}${kinds.length === 0 ? ', which needs no document' : ` → ${kinds.join(', ')}`}`;
  });
  return [...moves, ...stayLines(file), ...manualEditLines(file)];
}

const heading = (text: string): ConversionLine => ({ kind: 'heading', text });
const detail = (text: string): ConversionLine => ({ kind: 'detail', text });

/** Files with identical lines are grouped under one heading. */
function fileLines(files: readonly ConvertedFile[]): readonly ConversionLine[] {
  const filesByText = new Map<string, string[]>();
  for (const file of files) {
    const text = partLines(file).join('\n');
    if (text !== '') filesByText.set(text, [...(filesByText.get(text) ?? []), file.file]);
  }
  return [...filesByText].flatMap(([text, names]) => [
    heading(''),
    heading(names.join(', ')),
    ...text.split('\n').map(detail),
  ]);
}

function proofLines({ name, refused, unchecked }: MachineProof): readonly string[] {
  return [
    ...(refused === null ? [] : [`${name}: talosctl refuses its current configuration: ${refused}`]),
    ...(unchecked === null ? [] : [`${name}: not checked by talosctl: ${unchecked}`]),
  ];
}

const older = ['v1.13.0', 'v1.12.0', 'v1.11.0'];

/** Returns the newest Talos minor version that lacks one of the new document kinds, or null. */
export function firstWithout({ files }: ShownConversion): string | null {
  const kinds = files.flatMap(({ moves }) => moves.flatMap((move) => move.documents.map(({ kind }) => kind)));
  const version = older.find((one) => unknownDocuments(kinds, one).length > 0);
  return version === undefined ? null : version.replace(/^v|\.0$/g, '');
}

/** Returns the warnings to show before anything is written. */
export function warningLines(shown: ShownConversion): readonly string[] {
  const minor = firstWithout(shown);
  const unproved = shown.machines.filter(({ unchecked }) => unchecked !== null).map(({ name }) => name);
  return [
    ...(unproved.length === 0
      ? []
      : [`! Nothing was validated for ${listed(unproved)}: Talos may refuse the new configuration.`]),
    ...(minor === null
      ? []
      : [
          `! A machine with its new configuration cannot go back to Talos ${minor}: it would never respond again, not even in maintenance mode.`,
        ]),
    ...shown.others.map(
      ({ file, line, minor: own }) =>
        `! ${file}:${line} names Talos ${own}: a talosctl of that version does not know the new documents.`,
    ),
  ];
}

/** @param copied - the paths of the files that are backed up */
export function keptLine({ folder }: ShownConversion, copied: readonly string[]): readonly string[] {
  const names = copied.map((file) => file.slice(folder.length + 1));
  return names.length === 0 ? [] : [`! Files with uncommitted changes are backed up: ${names.join(', ')}`];
}

function explainNothingToConvert(shown: ShownConversion): string {
  const { files, mistakes, unexamined } = shown;
  if (files.length === 0 && mistakes.length > 0) return 'no configuration could be read';
  const parts = new Set(files.flatMap(({ stays }) => stays.map(({ subsystem }) => subsystem)));
  if (parts.size > 0)
    return `${counted(parts.size, 'part')} in the old form cannot be converted yet, for the reasons above. Talos 1.14 still accepts the old form.`;
  return hasProblems(shown) || unexamined.length > 0
    ? 'not everything could be examined, so the folder may still have the old form'
    : 'nothing to convert';
}

export function conversionLines(shown: ShownConversion): readonly ConversionLine[] {
  const { folder, files, machines, unexamined, guesses } = shown;
  const changed = changedIn(shown);
  const byHand = files.filter((file) => file.byHand !== null);
  const checked = machines.filter((one) => (one.refused ?? one.unchecked) === null).map(({ name }) => name);
  const summary = [
    '',
    ...guesses.map((guess) => `assumed: ${guess}`),
    ...unexamined.map((file) => `${file}: not fully examined, because its template inserts whole sections`),
    ...machines.flatMap(proofLines),
    ...(checked.length === 0 ? [] : [`talosctl accepts the new configuration of ${listed(checked)}`]),
    ...(byHand.length === 0 ? [] : [`${counted(byHand.length, 'file')} to change by hand`]),
    ...(byHand.some((file) => file.byHand?.adds.includes('<secret '))
      ? ['Replace each <secret …> with the value from the setting that you remove.']
      : []),
    ...(changed.length === 0 ? [] : [`${counted(changed.length, 'file')} to change`]),
    ...(hasWork(shown) ? [] : [explainNothingToConvert(shown)]),
  ];
  return [heading(folder), ...fileLines(files), ...summary.map(heading)];
}
