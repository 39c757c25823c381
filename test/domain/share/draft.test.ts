import { expect, it } from 'vitest';
import {
  createReportDraft,
  findFirstNewLine,
  listDraftLines,
  type ReportDraft,
  toggleDraftLine,
  toggleDraftPart,
  undoDraftChange,
  withEditedText,
} from '../../../source/domain/share/draft.ts';
import { formatMarkdownReport } from '../../../source/domain/share/markdown.ts';

const mark = '[… line dropped]';
const quoted = ['same', '```', '### quoted', '</details>', 'same'];
const log = Array.from({ length: 20 }, (_, at) => `log ${at}`);
const start = createReportDraft({
  intro: 'Intro',
  parts: [{ title: 'What fails', lines: quoted }],
  extras: [
    { name: 'log', title: 'Log', lines: log },
    { name: 'table', title: 'Table', lines: ['private'] },
  ],
});

const texts = (draft: ReportDraft) => listDraftLines(draft).map(({ text }) => text);
const drop = (draft: ReportDraft, text: string) =>
  toggleDraftLine(draft, listDraftLines(draft).find((line) => line.text === text)?.id ?? '');

it('starts as the report that the command prints', () => {
  expect(`${texts(start).join('\n')}\n`).toBe(formatMarkdownReport(start.report));
});

it('drops quoted markup, but not its own, nor the list of what is left out', () => {
  const draft = toggleDraftPart(start, 'log');
  const after = texts({ ...draft, dropped: listDraftLines(draft).map(({ id }) => id) });
  expect(texts(draft).filter((_, at) => after[at] === mark)).toEqual(['Intro', ...quoted, ...log]);
});

it('drops only the chosen one of two equal lines', () => {
  expect(texts(drop(start, 'same'))).toEqual(texts(start).with(texts(start).indexOf('same'), mark));
});

it('keeps a line dropped while parts come and go', () => {
  const removed = toggleDraftPart(drop(toggleDraftPart(start, 'table'), 'private'), 'table');
  expect(undoDraftChange(removed)).toBeNull();
  expect(texts(['log', 'table'].reduce(toggleDraftPart, removed)).at(-2)).toBe(mark);
});

it('undoes drops and edits, the last one first', () => {
  const dropped = drop(start, 'same');
  const edited = withEditedText(dropped, '# Mine\none');
  const last = drop(edited, 'one');
  expect(texts(last)).toEqual(['# Mine', mark]);
  expect([last, edited, dropped, start].map(undoDraftChange)).toEqual([edited, dropped, start, null]);
});

it('finds an added part and a restored line', () => {
  const added = toggleDraftPart(start, 'table');
  expect(texts(added)[findFirstNewLine(start, added)]).toBe('### Table');
  expect(texts(start)[findFirstNewLine(drop(start, 'same'), start)]).toBe('same');
});
