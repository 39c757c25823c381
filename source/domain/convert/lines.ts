import { formatNameList, pluralize } from '../base/count-text.ts';
import type { ConversionPreviewLine } from '../drift/drift-state.ts';
import { findUnsupportedKinds } from '../preflight/documents.ts';
import {
  type ConversionReport,
  type ConvertedFile,
  hasAnythingToConvert,
  hasConversionProblems,
  listChangedFiles,
  type MachineValidation,
} from './conversion.ts';

const indentLines = (text: string, by: string): readonly string[] =>
  text
    .trimEnd()
    .split('\n')
    .map((line) => `${by}${line}`.trimEnd());

/** Subsystems that stay in the old form for the same reason share one line. */
function unconvertedLines({ stays }: ConvertedFile): readonly string[] {
  return [...Map.groupBy(stays, ({ reason }) => reason)].map(([reason, group]) => {
    const names = group.map(({ subsystem }) => subsystem);
    return `  stays  ${names.join(', ')}: ${reason}`;
  });
}

function manualEditLines({ byHand, fixed }: ConvertedFile): readonly string[] {
  if (!byHand) return [];
  if (byHand.removes.length === 0)
    return [`  by hand, because ${fixed}: rewrite it as a strategic merge patch before any other change`];
  return [
    `  by hand, because ${fixed ?? 'other files must change with it'}: remove ${byHand.removes.join(', ')}${byHand.adds === '' ? '' : ', and add:'}`,
    ...indentLines(byHand.adds === '' ? '' : `---\n${byHand.adds}`, '    ').filter((line) => line !== ''),
  ];
}

function subsystemLines(file: ConvertedFile): readonly string[] {
  const moves = file.moves.map(({ subsystem, documents }) => {
    const kinds = [...new Set(documents.map(({ kind }) => kind))];
    return `  moves  ${subsystem}${kinds.length === 0 ? ', which needs no document' : ` → ${kinds.join(', ')}`}`;
  });
  return [...moves, ...unconvertedLines(file), ...manualEditLines(file)];
}

const headingLine = (text: string): ConversionPreviewLine => ({ kind: 'heading', text });
const detailLine = (text: string): ConversionPreviewLine => ({ kind: 'detail', text });

/** Files with identical lines are grouped under one heading. */
function fileLines(files: readonly ConvertedFile[]): readonly ConversionPreviewLine[] {
  const filesByText = new Map<string, string[]>();
  for (const file of files) {
    const text = subsystemLines(file).join('\n');
    if (text !== '') filesByText.getOrInsert(text, []).push(file.file);
  }
  return [...filesByText].flatMap(([text, names]) => [
    headingLine(''),
    headingLine(names.join(', ')),
    ...text.split('\n').map(detailLine),
  ]);
}

function validationLines({ name, refused, unchecked }: MachineValidation): readonly string[] {
  return [
    ...(refused === null ? [] : [`${name}: talosctl refuses its current configuration: ${refused}`]),
    ...(unchecked === null ? [] : [`${name}: not checked by talosctl: ${unchecked}`]),
  ];
}

const olderTalosVersions = ['v1.13.0', 'v1.12.0', 'v1.11.0'];

/** Returns the newest Talos minor version that lacks one of the new document kinds, or null. */
export function findIncompatibleMinor({ files }: ConversionReport): string | null {
  const kinds = files.flatMap(({ moves }) => moves.flatMap((move) => move.documents.map(({ kind }) => kind)));
  const version = olderTalosVersions.find((candidate) => findUnsupportedKinds(kinds, candidate).length > 0);
  return version === undefined ? null : version.replace(/^v|\.0$/g, '');
}

/** Returns the warnings to show before anything is written. */
export function conversionWarningLines(report: ConversionReport): readonly string[] {
  const minor = findIncompatibleMinor(report);
  const unvalidated = report.machines.filter(({ unchecked }) => unchecked !== null).map(({ name }) => name);
  return [
    ...(unvalidated.length === 0
      ? []
      : [`Nothing was validated for ${formatNameList(unvalidated)}: Talos may refuse the new configuration.`]),
    ...(minor === null
      ? []
      : [
          `Before a machine goes back to Talos ${minor}, apply its old configuration: after a rollback it would never respond again.`,
        ]),
    ...report.others.map(
      ({ file, line, minor: own }) =>
        `${file}:${line} names Talos ${own}: a talosctl of that version does not know the new documents.`,
    ),
  ];
}

/** @param copied - the paths of the files that are backed up */
export function backupNoticeLines({ folder }: ConversionReport, copied: readonly string[]): readonly string[] {
  const names = copied.map((file) => file.slice(folder.length + 1));
  return names.length === 0
    ? []
    : [`Files with uncommitted changes are backed up in the state directory: ${names.join(', ')}`];
}

function explainNothingToConvert(report: ConversionReport): string {
  const { files, fileErrors, unexamined } = report;
  if (files.length === 0 && fileErrors.length > 0) return 'no configuration could be read';
  const parts = new Set(files.flatMap(({ stays }) => stays.map(({ subsystem }) => subsystem)));
  if (parts.size > 0)
    return `${pluralize(parts.size, 'part')} in the old form cannot be converted yet, for the reasons above. Talos 1.14 still accepts the old form.`;
  return hasConversionProblems(report) || unexamined.length > 0
    ? 'not everything could be examined, so the folder may still have the old form'
    : 'nothing to convert';
}

export function conversionPreviewLines(report: ConversionReport): readonly ConversionPreviewLine[] {
  const { folder, files, machines, unexamined, guesses } = report;
  const changed = listChangedFiles(report);
  const byHand = files.filter((file) => file.byHand !== null);
  const checked = machines
    .filter((validation) => (validation.refused ?? validation.unchecked) === null)
    .map(({ name }) => name);
  const summary = [
    '',
    ...guesses.map((guess) => `assumed: ${guess}`),
    ...unexamined.map((file) => `${file}: not fully examined, because its template inserts whole sections`),
    ...machines.flatMap(validationLines),
    ...(checked.length === 0 ? [] : [`talosctl accepts the new configuration of ${formatNameList(checked)}`]),
    ...(byHand.length === 0 ? [] : [`${pluralize(byHand.length, 'file')} to change by hand`]),
    ...(byHand.some((file) => file.byHand?.adds.includes('<secret '))
      ? ['Replace each <secret …> with the value from the setting that you remove.']
      : []),
    ...(changed.length === 0 ? [] : [`${pluralize(changed.length, 'file')} to change`]),
    ...(hasAnythingToConvert(report) ? [] : [explainNothingToConvert(report)]),
  ];
  return [headingLine(folder), ...fileLines(files), ...summary.map(headingLine)];
}
