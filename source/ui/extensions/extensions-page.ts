import {
  listChangedSchematics,
  proposalLines,
  type SchematicProposal,
  toUpgradeChoices,
  upgradeNoticeLines,
  uploadFailedMessage,
  uploadNoticeText,
} from '../../domain/extensions/proposal.ts';
import type { SchematicEdit } from '../../domain/schematic-change.ts';
import { type ExtensionRow, extensionKey, nodesInView } from '../../views/extensions.ts';
import type { Detail } from '../../views/sheet.ts';
import type { PageField } from '../core/page-states.ts';
import { type Binding, planned, type Screen } from '../core/screen.ts';
import { changePage, closePageField, fieldByKind, keepField, openPageField, pageView } from '../pages/commands.ts';
import { confirmField } from '../pages/confirm-field.ts';
import type { FieldDefinition } from '../pages/page.ts';
import { isOwnRunInProgress } from '../pages/run-view.ts';
import { changeUpgrade, readOnly } from '../pages/upgrade-view.ts';
import { getFilteredViewTable, getViewInput, viewRowAtCursor } from '../pages/view-table.ts';
import { openAnew } from '../upgrade/commands.ts';
import { viewPage } from '../views/view-page.ts';

const page = 'extensions';
/** If a field has a ticket, keys that type nothing scroll the question's text. */
const scrolls = 1;

const getDraft = (screen: Screen) => screen.sources.extensions.getState();
const getVisibleNodes = (screen: Screen) => nodesInView(getViewInput(screen, page));
const rowAtCursor = (screen: Screen) => viewRowAtCursor(screen, page) as ExtensionRow | undefined;

/** Replaces a row's mark and selects the row. If `isAdded` is null, the mark is cleared. */
function mark(screen: Screen, { kind, name }: Pick<SchematicEdit, 'kind' | 'name'>, isAdded: boolean | null): void {
  const cursor = extensionKey({ kind, name });
  const others = getDraft(screen).edits.filter((one) => extensionKey(one) !== cursor);
  screen.sources.extensions.mark(isAdded === null ? others : [...others, { kind, name, isAdded }]);
  changePage(screen, page, { cursor, filter: '', field: null });
}

/** Cycles through add, remove and no mark, skipping any mark that would change no node. */
function toggle(screen: Screen, row: ExtensionRow): void {
  const marks = [
    ...(row.on.length < getVisibleNodes(screen).length ? [true] : []),
    ...(row.on.length > 0 ? [false] : []),
  ];
  mark(screen, row, marks[row.edit ? marks.indexOf(row.edit.isAdded) + 1 : 0] ?? null);
}

function addTyped(screen: Screen, field: PageField, kind: SchematicEdit['kind']): void {
  const edit = screen.sources.extensions.typed({ kind, name: field.state.text.trim(), isAdded: true });
  if (typeof edit === 'string') keepField(screen, page, field, edit);
  else mark(screen, edit, true);
}

const searchField: FieldDefinition = {
  label: () => ' add the extension:',
  hint: () => 'type to search · ↑ ↓ select',
  typed(screen, { state }) {
    changePage(screen, page, { filter: state.text });
    // A match in the name is preferred, because the text may also occur in another extension's description.
    const named = getFilteredViewTable(screen, page).rows.find(({ cells }) => cells[0]?.startsWith(state.text));
    changePage(screen, page, { cursor: named?.key ?? null });
  },
  submit(screen, field) {
    const row = rowAtCursor(screen);
    if (getDraft(screen).isAsking) keepField(screen, page, field, 'still loading the list');
    else if (row) mark(screen, row, true);
    else addTyped(screen, field, 'extension');
  },
  cancelled: (screen) => changePage(screen, page, { filter: '' }),
  confirms: () => false,
  movesRows: true,
};

const argumentField: FieldDefinition = {
  label: () => ' add the kernel argument:',
  hint: () => 'e.g. intel_iommu=on',
  submit: (screen, field) => addTyped(screen, field, 'argument'),
  confirms: () => false,
};

function openWizardFor(screen: Screen, proposal: SchematicProposal): void {
  const { nodes, cluster } = getViewInput(screen, page);
  const leftOut = cluster.nodes.ids.filter((address) => !nodes.includes(address));
  const choices = toUpgradeChoices(proposal, { ...screen.upgrade.defaults, leftOut }, null);
  // Otherwise the report of an earlier run would open instead of the plan.
  screen.upgrade.run.dismiss();
  changeUpgrade(screen, { choices, page: 'nodes', planPage: 'nodes', unknownNodes: null });
  openAnew(screen);
}

async function send(screen: Screen, proposal: SchematicProposal): Promise<void> {
  const sent = await screen.sources.extensions.send(proposal);
  if (sent) openWizardFor(screen, sent);
  else if (getDraft(screen).problem !== null) openPageField(screen, page, 'offline', '', scrolls);
}

const questionField = confirmField(page, {
  ask: (_, { kind }) => ({
    word: 'y',
    purpose: kind === 'send' ? 'send them and plan the run' : 'plan the run anyway',
  }),
  hint: () => 'Esc cancels',
  confirmed(screen, { kind }) {
    const { proposal } = getDraft(screen);
    closePageField(screen, page);
    if (proposal && kind === 'send') void send(screen, proposal);
    else if (proposal) openWizardFor(screen, proposal);
  },
});

async function review(screen: Screen): Promise<void> {
  const proposal = await screen.sources.extensions.propose(getVisibleNodes(screen));
  if (proposal === null) return;
  if (listChangedSchematics(proposal).length > 0) openPageField(screen, page, 'send', '', scrolls);
  else screen.showNote(proposal.problems[0] ?? 'the nodes already have this; nothing to change');
}

function questionDetails(screen: Screen): readonly Detail[] | null {
  const kind = pageView(screen, page).field?.kind;
  const { proposal } = getDraft(screen);
  if (proposal === null || (kind !== 'send' && kind !== 'offline')) return null;
  const notices =
    kind === 'send' ? [uploadNoticeText(proposal), ...upgradeNoticeLines(proposal)] : [uploadFailedMessage];
  return [
    ...notices.map((text): Detail => ({ label: null, text, tone: 'warning' })),
    ...['', ...proposalLines(proposal, kind === 'offline')].map((text) => ({ label: null, text })),
  ];
}

/** This page shows the extensions and kernel arguments of all nodes side by side. */
export const extensionsPage = viewPage(page, {
  instead: questionDetails,
  field: fieldByKind({ search: searchField, argument: argumentField }, questionField),
});

/** Marks must not change while their schematics are being sent to the factory. */
const findMarkBlocker = (screen: Screen): string | null =>
  readOnly(screen) ?? (getDraft(screen).isAsking ? 'waiting for the Image Factory' : null);

function findReviewBlocker(screen: Screen): string | null {
  if (isOwnRunInProgress(screen.upgrade.run.getState())) return 'a run is in progress';
  return findMarkBlocker(screen) ?? (getDraft(screen).edits.length > 0 ? null : 'first mark what to add or remove');
}

export const extensionsBindings: readonly Binding[] = [
  {
    keys: ['enter'],
    focus: [page],
    footer: 'continue',
    description: 'show the new schematics, then plan the upgrade to them',
    unavailable: findReviewBlocker,
    run: (screen) => void review(screen),
  },
  {
    name: 'add-extension',
    keys: ['a', '/'],
    focus: [page],
    footer: 'add',
    description: 'add an extension; searches the list of the Image Factory',
    unavailable: findMarkBlocker,
    run(screen) {
      if (getDraft(screen).official === null) void screen.sources.extensions.list(getVisibleNodes(screen));
      openPageField(screen, page, 'search');
    },
  },
  {
    keys: [' '],
    focus: [page],
    footer: 'add/remove',
    description: 'mark the selected row to add or remove it',
    ...planned((screen) => {
      const row = rowAtCursor(screen);
      return findMarkBlocker(screen) ?? (row ? () => toggle(screen, row) : 'no row selected');
    }),
  },
  {
    name: 'add-kernel-argument',
    keys: ['K'],
    focus: [page],
    footer: 'kernel argument',
    description: 'add a kernel argument',
    unavailable: findMarkBlocker,
    run: (screen) => openPageField(screen, page, 'argument'),
  },
];
