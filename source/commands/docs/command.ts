import { findSimilarName } from '../../config/names.ts';
import { defineCommand } from '../command.ts';
import { rejectExtraArguments, usageError } from '../usage.ts';
import { findManualPage, type ManualPage, manualPages } from './pages.ts';

export const docsCommand = defineCommand({
  name: 'docs',
  group: 'setup',
  text: '[PAGE]',
  choices: manualPages,
  summary: 'read a page of the manual, or list the pages',
  details: 'On a terminal, the page is formatted to fit its width. Pipes and files get Markdown.',
  options: {},
  refusesOnce: null,
  read(_values, [name, ...words]): ManualPage | null {
    rejectExtraArguments('docs', words, ': it takes one page');
    if (name === undefined) return null;
    const page = findManualPage(name);
    if (page) return page;
    const suggestion = findSimilarName(name, manualPages);
    throw usageError(
      `no such page; ${suggestion === null ? `use ${manualPages.join(', ')}` : `did you mean ${suggestion}?`}`,
    );
  },
  run: async (_program, page, shutdown) => (await import('./run.ts')).printManualPage(page, shutdown),
});
