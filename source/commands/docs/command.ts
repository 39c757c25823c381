import { findSimilarName } from '../../config/names.ts';
import { defineCommand } from '../command.ts';
import { rejectExtraArguments, usage } from '../usage.ts';
import { type ManualPage, manualPages, pageNamed } from './pages.ts';

export const docs = defineCommand({
  name: 'docs',
  group: 'setup',
  words: '[PAGE]',
  choices: manualPages,
  summary: 'read a page of the manual, or list the pages',
  details: 'On a terminal, the page is formatted to fit its width. Pipes and files get Markdown.',
  options: {},
  refusesOnce: null,
  read(_values, [name, ...words]): ManualPage | null {
    rejectExtraArguments('docs', words, ': it takes one page');
    if (name === undefined) return null;
    const page = pageNamed(name);
    if (page) return page;
    const meant = findSimilarName(name, manualPages);
    throw usage(`no such page; ${meant === null ? `use ${manualPages.join(', ')}` : `did you mean ${meant}?`}`);
  },
  run: async (_program, page, shutdown) => (await import('./run.ts')).printPage(page, shutdown),
});
