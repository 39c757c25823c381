import {
  formatExtraUpgradeNotice,
  formatSchematicProposal,
  formatUploadNotice,
  listChangedSchematics,
  type SchematicProposal,
  toUpgradeChoices,
  uploadFailedMessage,
} from '../../domain/extensions/proposal.ts';
import { limitToNodes } from '../../domain/preflight/plan.ts';
import type { SchematicEdit } from '../../domain/talos/schematic-change.ts';
import { type ExtensionRow, getExtensionKey, listNodesInView } from '../../views/extensions.ts';
import type { DetailLine } from '../../views/sheet.ts';
import type { PageField } from '../core/page-states.ts';
import { bindKeys, defineKeyAction, type Screen } from '../core/screen.ts';
import {
  closePageField,
  combineFieldsByKind,
  getPageViewState,
  openPageField,
  showFieldError,
  updatePageView,
} from '../pages/commands.ts';
import { defineConfirmField } from '../pages/confirm-field.ts';
import type { FieldDefinition } from '../pages/page.ts';
import { isOwnRunInProgress } from '../pages/run-view.ts';
import { findReadOnlyBlocker, updateUpgradeView } from '../pages/upgrade-view.ts';
import { getFilteredViewTable, getViewInput, getViewRowAtCursor } from '../pages/view-table.ts';
import { openWizardAndRefresh } from '../upgrade/commands.ts';
import { createViewPage } from '../views/view-page.ts';

const pageName = 'extensions';
/** Opening a field with this non-zero ticket lets non-text keys scroll the question's text. */
const scrollingFieldTicket = 1;

const getDraft = (screen: Screen) => screen.sources.extensions.getState();
const getVisibleNodes = (screen: Screen) => listNodesInView(getViewInput(screen, pageName));
const getSelectedRow = (screen: Screen) => getViewRowAtCursor(screen, pageName) as ExtensionRow | undefined;

/** Replaces a row's mark and selects the row. If `isAdded` is null, the mark is cleared. */
function setRowMark(
  screen: Screen,
  { kind, name }: Pick<SchematicEdit, 'kind' | 'name'>,
  isAdded: boolean | null,
): void {
  const cursor = getExtensionKey({ kind, name });
  const others = getDraft(screen).edits.filter((edit) => getExtensionKey(edit) !== cursor);
  screen.sources.extensions.mark(isAdded === null ? others : [...others, { kind, name, isAdded }]);
  updatePageView(screen, pageName, { cursor, filter: '', field: null });
}

/** Cycles through add, remove and no mark, skipping any mark that would change no node. */
function cycleRowMark(screen: Screen, row: ExtensionRow): void {
  const marks = [
    ...(row.on.length < getVisibleNodes(screen).length ? [true] : []),
    ...(row.on.length > 0 ? [false] : []),
  ];
  setRowMark(screen, row, marks[row.edit ? marks.indexOf(row.edit.isAdded) + 1 : 0] ?? null);
}

function addTypedEntry(screen: Screen, field: PageField, kind: SchematicEdit['kind']): void {
  const edit = screen.sources.extensions.typed({ kind, name: field.state.text.trim(), isAdded: true });
  if (typeof edit === 'string') showFieldError(screen, pageName, field, edit);
  else setRowMark(screen, edit, true);
}

const searchField: FieldDefinition = {
  label: () => ' add the extension:',
  hint: () => 'type to search · ↑ ↓ select',
  typed(screen, { state }) {
    updatePageView(screen, pageName, { filter: state.text });
    // A match in the name is preferred, because the text may also occur in another extension's description.
    const nameMatch = getFilteredViewTable(screen, pageName).rows.find(({ cells }) => cells[0]?.startsWith(state.text));
    updatePageView(screen, pageName, { cursor: nameMatch?.key ?? null });
  },
  submit(screen, field) {
    const row = getSelectedRow(screen);
    if (getDraft(screen).isAsking) showFieldError(screen, pageName, field, 'still loading the list');
    else if (row) setRowMark(screen, row, true);
    else addTypedEntry(screen, field, 'extension');
  },
  cancelled: (screen) => updatePageView(screen, pageName, { filter: '' }),
  movesRows: true,
};

const kernelArgumentField: FieldDefinition = {
  label: () => ' add the kernel argument:',
  hint: () => 'e.g. intel_iommu=on',
  submit: (screen, field) => addTypedEntry(screen, field, 'argument'),
};

function openUpgradeWizard(screen: Screen, proposal: SchematicProposal): void {
  const { nodes, cluster } = getViewInput(screen, pageName);
  const limits = limitToNodes(nodes, cluster.nodes.ids);
  const choices = toUpgradeChoices(proposal, { ...screen.upgrade.defaults, ...limits }, null);
  // An earlier run is dismissed first, so that its report does not open instead of the plan.
  screen.upgrade.run.dismiss();
  updateUpgradeView(screen, { choices, page: 'nodes', planPage: 'nodes', unknownNodes: null });
  openWizardAndRefresh(screen);
}

async function sendToFactory(screen: Screen, proposal: SchematicProposal): Promise<void> {
  const sent = await screen.sources.extensions.send(proposal);
  if (sent) openUpgradeWizard(screen, sent);
  else if (getDraft(screen).problem !== null) openPageField(screen, pageName, 'offline', '', scrollingFieldTicket);
}

const proposalConfirmField = defineConfirmField(pageName, {
  ask: (_, { kind }) => ({
    word: 'y',
    purpose: kind === 'send' ? 'send them and plan the run' : 'plan the run anyway',
  }),
  hint: () => 'Esc cancels',
  confirmed(screen, { kind }) {
    const { proposal } = getDraft(screen);
    closePageField(screen, pageName);
    if (proposal && kind === 'send') void sendToFactory(screen, proposal);
    else if (proposal) openUpgradeWizard(screen, proposal);
  },
});

async function reviewProposal(screen: Screen): Promise<void> {
  const proposal = await screen.sources.extensions.propose(getVisibleNodes(screen));
  if (proposal === null) return;
  if (listChangedSchematics(proposal).length > 0) openPageField(screen, pageName, 'send', '', scrollingFieldTicket);
  else screen.showNote(proposal.problems[0] ?? 'the nodes already have this; nothing to change');
}

function getQuestionDetails(screen: Screen): readonly DetailLine[] | null {
  const kind = getPageViewState(screen, pageName).field?.kind;
  const { proposal } = getDraft(screen);
  if (proposal === null || (kind !== 'send' && kind !== 'offline')) return null;
  const notices =
    kind === 'send' ? [formatUploadNotice(proposal), ...formatExtraUpgradeNotice(proposal)] : [uploadFailedMessage];
  return [
    ...notices.map((text): DetailLine => ({ label: null, text, tone: 'warning' })),
    ...['', ...formatSchematicProposal(proposal, kind === 'offline')].map((text) => ({ label: null, text })),
  ];
}

/** Marks must not change while their schematics are being sent to the factory. */
const findMarkBlocker = (screen: Screen): string | null =>
  findReadOnlyBlocker(screen) ?? (getDraft(screen).isAsking ? 'waiting for the Image Factory' : null);

function findReviewBlocker(screen: Screen): string | null {
  if (isOwnRunInProgress(screen.upgrade.run.getState())) return 'a run is in progress';
  return findMarkBlocker(screen) ?? (getDraft(screen).edits.length > 0 ? null : 'first mark what to add or remove');
}

const extensionsBindings = bindKeys(pageName, [
  {
    keys: ['enter'],
    footer: 'continue',
    description: 'show the new schematics, then plan the upgrade to them',
    unavailable: findReviewBlocker,
    run: (screen) => void reviewProposal(screen),
  },
  {
    name: 'add-extension',
    keys: ['a', '/'],
    footer: 'add',
    description: 'add an extension; searches the list of the Image Factory',
    unavailable: findMarkBlocker,
    run(screen) {
      if (getDraft(screen).official === null) void screen.sources.extensions.list(getVisibleNodes(screen));
      openPageField(screen, pageName, 'search');
    },
  },
  {
    keys: [' '],
    footer: 'add/remove',
    description: 'mark the selected row to add or remove it',
    ...defineKeyAction((screen) => {
      const row = getSelectedRow(screen);
      return findMarkBlocker(screen) ?? (row ? () => cycleRowMark(screen, row) : 'no row selected');
    }),
  },
  {
    name: 'add-kernel-argument',
    keys: ['K'],
    footer: 'kernel argument',
    description: 'add a kernel argument',
    unavailable: findMarkBlocker,
    run: (screen) => openPageField(screen, pageName, 'argument'),
  },
]);

/** This page shows the extensions and kernel arguments of all nodes side by side. */
export const extensionsPage = createViewPage(pageName, {
  source: ({ sources }) => ({ store: sources.extensions }),
  bindings: extensionsBindings,
  replacementLines: getQuestionDetails,
  field: combineFieldsByKind({ search: searchField, argument: kernelArgumentField }, proposalConfirmField),
  onClose: ({ sources }) => sources.extensions.close(),
});
