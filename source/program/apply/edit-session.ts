import { createHash } from 'node:crypto';
import { rename, rm } from 'node:fs/promises';
import path from 'node:path';
import { makePrivateFolder, replaceFile } from '../../config/private-file.ts';
import { readTextFile } from '../../config/read-file.ts';
import type { ConfigurationMistake } from '../../talosctl/parse/configuration-documents.ts';
import { withPlainLines } from '../../talosctl/parse/editable-configuration.ts';
import { shownPath, timePart } from '../../text/file-words.ts';
import type { EditResult, OpenEditor } from '../../ui/core/data-sources.ts';

/** As long as the configurations that are read. In MiB. */
const longest = 8;

/** Begins the lines that are for the user, and no part of the configuration. */
const mark = '#:';

/** A configuration while it is edited. */
interface Edit {
  /** With a placeholder for each secret. */
  readonly text: string;
  /** Of the editable text that the edit began with; null if the line with it was deleted. */
  readonly base: string | null;
  /** When it began, in ms since the epoch. */
  readonly begunAt: number | null;
}

/** Tells whether the configuration of a node is still the one that an edit began with. Its secrets are not part of it. */
export const baseOf = (editableText: string): string =>
  createHash('sha256').update(editableText).digest('hex').slice(0, 16);

/** This line is stored with unfinished edits, so its form must stay. */
const origin = /^#: Begun (\S+) with configuration ([0-9a-f]{16})$/m;

interface Heading {
  readonly name: string;
  readonly mistakes: readonly ConfigurationMistake[];
  /** More to know about it. */
  readonly notes: readonly string[];
}

/** More are not listed: most follow from the first. */
const mostMistakes = 5;

/** The file's text, and the line of it to begin at. */
function withHeading(edit: Edit, { name, mistakes, notes }: Heading) {
  const listed = mistakes.slice(0, mostMistakes);
  const begun = new Date(edit.begunAt ?? 0).toISOString();
  const heading = (before: number): readonly string[] => [
    `Machine configuration of ${name}. Edit it, save and quit: nothing is applied yet.`,
    'Quit without a change, or save an empty file, to cancel.',
    '<secret NAME> stands for a secret: keep it, move it, or type a new value instead.',
    ...notes,
    `Begun ${begun} with configuration ${edit.base}`,
    ...(listed.length > 0 ? ['', 'Not valid yet:'] : []),
    ...listed.map(({ reason, line }) => `  ${line === null ? '' : `line ${line + before}: `}${reason}`),
  ];
  const { length } = heading(0);
  const lines = heading(length).map((line) => `${mark} ${line}`.trimEnd());
  const first = listed.find(({ line }) => line !== null)?.line ?? 1;
  return { text: `${lines.join('\n')}\n${edit.text}`, line: first + length };
}

/** Replaces the file, which only its user can read. @returns the line to begin at @throws what the file system says */
async function writeEdit(file: string, edit: Edit, heading: Heading): Promise<number> {
  const { text, line } = withHeading(edit, heading);
  await makePrivateFolder(path.dirname(file));
  await replaceFile(file, (handle) => handle.writeFile(text));
  return line;
}

/** What an editor has saved, in any encoding that it may use; null if there is no file. */
export async function readEdit(file: string): Promise<Edit | { readonly problem: string } | null> {
  const found = await readTextFile(file, longest);
  if (found === null || 'problem' in found) return found && { problem: `${found.problem}. ${found.hint}` };
  // Wherever they are: something may have been written above them.
  const lines = withPlainLines(found.text).split('\n');
  const [, begun, base] = origin.exec(lines.filter((line) => line.startsWith(mark)).join('\n')) ?? [];
  return {
    text: lines.filter((line) => !line.startsWith(mark)).join('\n'),
    base: base ?? null,
    begunAt: begun === undefined ? null : Date.parse(begun),
  };
}

/** Keeps a file under another name, beside the one that takes its place. @returns its path @throws what the file system says */
async function setAside(file: string, now: number): Promise<string> {
  const aside = file.replace(/\.yaml$/, `.${timePart(now)}.yaml`);
  await rename(file, aside);
  return aside;
}

/** Removes an edit that was applied or has no changes, with the copy that some editors leave. */
export async function forget(file: string): Promise<void> {
  for (const one of [file, `${file}~`]) await rm(one, { force: true });
}

type Mistakes = readonly ConfigurationMistake[];

interface EditSession {
  readonly file: string;
  /** Of the node. */
  readonly name: string;
  /** Its configuration as it may be edited. */
  readonly start: string;
  readonly open: OpenEditor;
  /** What is wrong with an edited text. */
  readonly check: (text: string) => Promise<Mistakes>;
  readonly now: () => number;
  /** Paths in it are shown in short form. */
  readonly homeDirectory: string;
}

/** What the editor shows next. */
interface Turn {
  readonly edit: Edit;
  readonly mistakes: Mistakes;
  readonly notes: readonly string[];
}

/** An unfinished edit continues, unless the configuration has changed since: then it is kept beside the new one. */
async function firstTurn({ file, start, now, homeDirectory }: EditSession): Promise<Turn> {
  const base = baseOf(start);
  const fresh = { text: start, base, begunAt: now() };
  const before = await readEdit(file);
  if (before === null) return { edit: fresh, mistakes: [], notes: [] };
  if ('text' in before && before.base === base) {
    return {
      edit: before,
      mistakes: [],
      notes: ['This is your unfinished edit. Save an empty file to discard it.'],
    };
  }
  const aside = shownPath(await setAside(file, now()), homeDirectory);
  const notes = ['The configuration has changed since your last edit, which is kept in', `  ${aside}`];
  return { edit: fresh, mistakes: [], notes };
}

const isUnchanged = (text: string, { start }: EditSession): boolean => text.trimEnd() === start.trimEnd();

/** Why an edit ends without a new configuration. `not valid`: the file was left with the mistakes that it had. */
type EditEnd = { readonly kind: 'not valid' } | { readonly kind: 'other'; readonly message: string };

/** Names the mistake at which the file was left, e.g. "canceled: line 9: needs true or false". */
function whyNotValid(mistakes: Mistakes, line: number): string {
  const located = mistakes.find((one) => one.line !== null);
  if (!located) return mistakes[0] ? `canceled: ${mistakes[0].reason}` : 'canceled: not valid yet';
  return `canceled: line ${line}: ${located.reason}`;
}

/** Why the user is done without a new configuration; null if there may be one. */
function whyOver(text: string, problem: string | null, turn: Turn, session: EditSession): EditEnd | null {
  const other = (message: string): EditEnd => ({ kind: 'other', message });
  if (problem !== null) return other(problem);
  if (text.trim() === '') return other('canceled: the file was empty');
  if (isUnchanged(text, session)) return other(`no changes to the configuration of ${session.name}`);
  return turn.mistakes.length > 0 && text === turn.edit.text ? { kind: 'not valid' } : null;
}

/** What is left of the edit when the user is done: an empty file drops it, unless there were mistakes to correct. */
function remainderOf(text: string, { edit, mistakes }: Turn, { start }: EditSession): string {
  if (text.trim() !== '') return text;
  return mistakes.length > 0 ? edit.text : start;
}

async function stop(why: EditEnd, { edit, mistakes }: Turn, session: EditSession): Promise<EditResult> {
  const { file, name, homeDirectory } = session;
  const said = (line: number): string => (why.kind === 'other' ? why.message : whyNotValid(mistakes, line));
  if (isUnchanged(edit.text, session)) {
    await forget(file);
    return { kind: 'ended', sentence: said(1) };
  }
  const line = await writeEdit(file, edit, { name, mistakes, notes: [] });
  return { kind: 'ended', sentence: said(line), keptIn: shownPath(file, homeDirectory) };
}

/** Opens the editor once. */
async function takeTurn(turn: Turn, session: EditSession): Promise<Turn | EditResult> {
  const { file, name, open, check, now, homeDirectory } = session;
  const line = await writeEdit(file, turn.edit, { name, ...turn });
  const problem = await open(file, line);
  const saved = await readEdit(file);
  if (saved !== null && 'problem' in saved) {
    const aside = shownPath(await setAside(file, now()), homeDirectory);
    const reason = `what you saved is kept in ${aside}: ${saved.problem}`;
    return { ...turn, mistakes: [{ reason, line: null }] };
  }
  const text = saved?.text ?? '';
  const why = whyOver(text, problem, turn, session);
  if (why !== null) {
    return stop(why, { ...turn, edit: { ...turn.edit, text: remainderOf(text, turn, session) } }, session);
  }
  const next = { edit: { ...turn.edit, text }, mistakes: await check(text), notes: [] };
  if (next.mistakes.length > 0) return next;
  await writeEdit(file, next.edit, { name, ...next });
  return { kind: 'changed', file };
}

/** Opens the editor until the configuration is valid, or the user gives up. @throws what the file system says */
export async function runEditSession(session: EditSession): Promise<EditResult> {
  let turn = await firstTurn(session);
  for (;;) {
    const next = await takeTurn(turn, session);
    if ('kind' in next) return next;
    turn = next;
  }
}
