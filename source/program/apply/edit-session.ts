import { createHash } from 'node:crypto';
import { rename, rm } from 'node:fs/promises';
import path from 'node:path';
import { makePrivateFolder, replaceFileAtomically } from '../../config/private-file.ts';
import { readTextFile } from '../../config/read-file.ts';
import type { ConfigParseError } from '../../talosctl/parse/configuration-documents.ts';
import { normalizeLineEndings } from '../../talosctl/parse/editable-configuration.ts';
import { formatDisplayPath, formatFileTimestamp } from '../../text/file-text.ts';
import type { EditorLauncher, EditResult } from '../../ui/core/data-sources.ts';

/** This matches the size limit for reading configurations. */
export const maxFileSizeMiB = 8;

/** Lines with this prefix are messages to the user, and are not part of the configuration. */
const headerLinePrefix = '#:';

interface ConfigurationEdit {
  /** Each secret in this text is replaced with a placeholder. */
  readonly text: string;
  /** The hash of the text that the edit started from, or null if the user deleted the line that holds it. */
  readonly base: string | null;
  /** When the edit started, in ms since the epoch. */
  readonly begunAt: number | null;
}

/** The hash shows whether a node's configuration is still the one that an edit started from. It excludes secrets. */
export const hashEditBase = (editableText: string): string =>
  createHash('sha256').update(editableText).digest('hex').slice(0, 16);

/** This line is saved in unfinished edits, so its format must not change. */
const originLinePattern = /^#: Begun (\S+) with configuration ([0-9a-f]{16})$/m;

interface EditHeader {
  readonly name: string;
  readonly errors: readonly ConfigParseError[];
  readonly notes: readonly string[];
}

/** Errors beyond this number are not listed, because most of them follow from the first. */
const maxListedErrors = 5;

/** Returns the file's text and the line at which to open the editor. */
function withHeader(edit: ConfigurationEdit, { name, errors, notes }: EditHeader) {
  const listed = errors.slice(0, maxListedErrors);
  const startTime = new Date(edit.begunAt ?? 0).toISOString();
  const heading = (before: number): readonly string[] => [
    `Machine configuration of ${name}. Edit it, save and quit: nothing is applied yet.`,
    'Quit without a change, or save an empty file, to cancel.',
    '<secret NAME> stands for a secret: keep it, move it, or type a new value instead.',
    ...notes,
    `Begun ${startTime} with configuration ${edit.base}`,
    ...(listed.length > 0 ? ['', 'Not valid yet:'] : []),
    ...listed.map(({ reason, line }) => `  ${line === null ? '' : `line ${line + before}: `}${reason}`),
  ];
  const { length } = heading(0);
  const lines = heading(length).map((line) => `${headerLinePrefix} ${line}`.trimEnd());
  const first = listed.find(({ line }) => line !== null)?.line ?? 1;
  return { text: `${lines.join('\n')}\n${edit.text}`, line: first + length };
}

/** Replaces the file, readable only by its owner, and returns the line to open at. File system errors are thrown. */
async function writeEditFile(file: string, edit: ConfigurationEdit, heading: EditHeader): Promise<number> {
  const { text, line } = withHeader(edit, heading);
  await makePrivateFolder(path.dirname(file));
  await replaceFileAtomically(file, (handle) => handle.writeFile(text));
  return line;
}

/** Reads what the editor saved, in any encoding that it may use. Returns null if there is no file. */
export async function readEditFile(file: string): Promise<ConfigurationEdit | { readonly problem: string } | null> {
  const content = await readTextFile(file, maxFileSizeMiB);
  if (content === null || 'problem' in content) return content && { problem: `${content.problem}. ${content.hint}` };
  // Header lines are recognised anywhere, because the user may have typed something above them.
  const lines = normalizeLineEndings(content.text).split('\n');
  const [, startTime, base] =
    originLinePattern.exec(lines.filter((line) => line.startsWith(headerLinePrefix)).join('\n')) ?? [];
  return {
    text: lines.filter((line) => !line.startsWith(headerLinePrefix)).join('\n'),
    base: base ?? null,
    begunAt: startTime === undefined ? null : Date.parse(startTime),
  };
}

/** Makes way for a new edit by adding a timestamp to the file's name. Returns the new path, or throws on failure. */
async function archiveEditFile(file: string, now: number): Promise<string> {
  const archivePath = file.replace(/\.yaml$/, `.${formatFileTimestamp(now)}.yaml`);
  await rename(file, archivePath);
  return archivePath;
}

/** Also removes the backup copy that some editors leave behind. */
export async function deleteEditFile(file: string): Promise<void> {
  for (const leftover of [file, `${file}~`]) await rm(leftover, { force: true });
}

export type ConfigurationErrors = readonly ConfigParseError[];

interface EditSession {
  readonly file: string;
  readonly name: string;
  /** The node's configuration in its editable form. */
  readonly start: string;
  readonly open: EditorLauncher;
  readonly check: (text: string) => Promise<ConfigurationErrors>;
  readonly now: () => number;
  /** Paths inside this directory are shown in short form. */
  readonly homeDirectory: string;
}

interface EditorRound {
  readonly edit: ConfigurationEdit;
  readonly errors: ConfigurationErrors;
  readonly notes: readonly string[];
}

/** An unfinished edit is resumed, unless the configuration has changed since. In that case it is archived. */
async function prepareFirstRound({ file, start, now, homeDirectory }: EditSession): Promise<EditorRound> {
  const base = hashEditBase(start);
  const fresh = { text: start, base, begunAt: now() };
  const before = await readEditFile(file);
  if (before === null) return { edit: fresh, errors: [], notes: [] };
  if ('text' in before && before.base === base) {
    return {
      edit: before,
      errors: [],
      notes: ['This is your unfinished edit. Save an empty file to discard it.'],
    };
  }
  const archivePath = formatDisplayPath(await archiveEditFile(file, now()), homeDirectory);
  const notes = ['The configuration has changed since your last edit, which is kept in', `  ${archivePath}`];
  return { edit: fresh, errors: [], notes };
}

const isUnchanged = (text: string, { start }: EditSession): boolean => text.trimEnd() === start.trimEnd();

/** Says why an edit ended without a new configuration. `not valid` means that the user left its errors unfixed. */
type EditStopReason = { readonly kind: 'not valid' } | { readonly kind: 'other'; readonly message: string };

/** Names the error that was left in the file, e.g. "canceled: line 9: needs true or false". */
function describeInvalidEdit(errors: ConfigurationErrors, line: number): string {
  const located = errors.find((error) => error.line !== null);
  if (!located) return errors[0] ? `canceled: ${errors[0].reason}` : 'canceled: not valid yet';
  return `canceled: line ${line}: ${located.reason}`;
}

/** Returns why the user finished without a new configuration, or null if the text should be validated. */
function findStopReason(
  text: string,
  problem: string | null,
  round: EditorRound,
  session: EditSession,
): EditStopReason | null {
  const other = (message: string): EditStopReason => ({ kind: 'other', message });
  if (problem !== null) return other(problem);
  if (text.trim() === '') return other('canceled: the file was empty');
  if (isUnchanged(text, session)) return other(`no changes to the configuration of ${session.name}`);
  return round.errors.length > 0 && text === round.edit.text ? { kind: 'not valid' } : null;
}

/** Saving an empty file discards the edit, unless there were errors to correct. */
function getTextToSave(text: string, { edit, errors }: EditorRound, { start }: EditSession): string {
  if (text.trim() !== '') return text;
  return errors.length > 0 ? edit.text : start;
}

async function stopEditing(
  stopReason: EditStopReason,
  { edit, errors }: EditorRound,
  session: EditSession,
): Promise<EditResult> {
  const { file, name, homeDirectory } = session;
  const describe = (line: number): string =>
    stopReason.kind === 'other' ? stopReason.message : describeInvalidEdit(errors, line);
  if (isUnchanged(edit.text, session)) {
    await deleteEditFile(file);
    return { kind: 'ended', sentence: describe(1) };
  }
  const line = await writeEditFile(file, edit, { name, errors, notes: [] });
  return { kind: 'ended', sentence: describe(line), savedPath: formatDisplayPath(file, homeDirectory) };
}

async function runEditorRound(round: EditorRound, session: EditSession): Promise<EditorRound | EditResult> {
  const { file, name, open, check, now, homeDirectory } = session;
  const line = await writeEditFile(file, round.edit, { name, ...round });
  const problem = await open(file, line);
  const saved = await readEditFile(file);
  if (saved !== null && 'problem' in saved) {
    const archivePath = formatDisplayPath(await archiveEditFile(file, now()), homeDirectory);
    const reason = `what you saved is kept in ${archivePath}: ${saved.problem}`;
    return { ...round, errors: [{ reason, line: null }] };
  }
  const text = saved?.text ?? '';
  const stopReason = findStopReason(text, problem, round, session);
  if (stopReason !== null) {
    return stopEditing(
      stopReason,
      { ...round, edit: { ...round.edit, text: getTextToSave(text, round, session) } },
      session,
    );
  }
  const next = { edit: { ...round.edit, text }, errors: await check(text), notes: [] };
  if (next.errors.length > 0) return next;
  await writeEditFile(file, next.edit, { name, ...next });
  return { kind: 'changed', file };
}

/** Reopens the editor until the configuration is valid or the user gives up. File system errors are thrown. */
export async function runEditSession(session: EditSession): Promise<EditResult> {
  let round = await prepareFirstRound(session);
  for (;;) {
    const next = await runEditorRound(round, session);
    if ('kind' in next) return next;
    round = next;
  }
}
