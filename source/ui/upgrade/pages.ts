import type { Screen } from '../core/screen.ts';
import { combineFieldsByKind } from '../pages/commands.ts';
import type { PageContent, PageDefinition } from '../pages/page.ts';
import { cleanUpWizard } from './commands.ts';
import { commandsPageContent } from './commands-page.ts';
import { pullConfirmField, saveCommandsField, upgradeTargetField } from './fields.ts';
import { kubernetesVersionField } from './kubernetes/commands.ts';
import { nodesPageContent } from './nodes-page.ts';
import { preflightContent, preflightOverrides, pullPromptContent } from './preflight-page.ts';
import { targetPageContent, wizardStepsLine } from './target-page.ts';

const contentByPage = {
  target: targetPageContent,
  nodes: nodesPageContent,
  preflight: preflightContent,
  commands: commandsPageContent,
} as const;

/** The details sheet covers a planning page, and shows only that page's details pane. */
export const planDetailsContent = (page: keyof typeof contentByPage, screen: Screen, columns: number): PageContent => ({
  ...contentByPage[page](screen, columns),
  head: [],
  rows: [],
  keys: [],
});

/** Adds a blank line below the header if the page is tall enough. */
const withHeaderGap =
  (buildContent: PageDefinition['content']): PageDefinition['content'] =>
  (screen, columns) => {
    const content = buildContent(screen, columns);
    return { ...content, gapAfter: content.head.length };
  };

const stepPageDefaults = { first: wizardStepsLine, onClose: cleanUpWizard };

export const wizardPageDefinitions = {
  target: {
    ...stepPageDefaults,
    content: withHeaderGap(targetPageContent),
    field: combineFieldsByKind({ kubernetes: kubernetesVersionField }, upgradeTargetField),
  },
  plan: { ...stepPageDefaults, content: withHeaderGap(nodesPageContent) },
  preflight: { ...stepPageDefaults, content: withHeaderGap(preflightContent), field: preflightOverrides.field },
  commands: { ...stepPageDefaults, content: withHeaderGap(commandsPageContent), field: saveCommandsField },
  pull: { first: wizardStepsLine, content: pullPromptContent, field: pullConfirmField },
} satisfies Record<string, PageDefinition>;
