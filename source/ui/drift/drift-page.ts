import { openPlan } from '../../domain/advice/steps.ts';
import { keyLabel } from '../../domain/base/custom-keys.ts';
import { formatAssignments, reassignHint } from '../../domain/drift/assignment.ts';
import type { DriftState } from '../../domain/drift/drift-state.ts';
import { getUniqueNodeName } from '../../domain/drift/match-nodes.ts';
import { selectAdvise } from '../../state/advice.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { formatUntrustedCommand, trustPromptDetails } from '../../views/drift/drift.ts';
import { describeDifferenceFix, describeVersionFix } from '../../views/drift/drift-fixes.ts';
import type { DriftRow } from '../../views/drift/drift-rows.ts';
import type { DetailLine } from '../../views/sheet.ts';
import { bindKeys, type Screen } from '../core/screen.ts';
import {
  clearFieldWithError,
  closePageField,
  combineFieldsByKind,
  defineFilterField,
  getPageViewState,
  openPageField,
} from '../pages/commands.ts';
import { defineConfirmField } from '../pages/confirm-field.ts';
import type { FieldDefinition } from '../pages/page.ts';
import { getViewRowAtCursor } from '../pages/view-table.ts';
import { type Line, labelledLines } from '../text/lines.ts';
import { createViewPage } from '../views/view-page.ts';
import {
  applyFolderAction,
  copyFolderPatchAction,
  copyNodePatchAction,
  findWriteValuesBlocker,
  getSelectedRowPatch,
  openDriftFileAction,
  openDriftForNode,
  openNodeConfigAction,
} from './commands.ts';
import { countSureVersionLines, openVersionsPage } from './versions-page.ts';

/** Returns the folder's program that still needs the user's permission, or null. */
const getUntrustedProgram = (screen: Screen): string | null =>
  formatUntrustedCommand(screen.sources.drift.getState().folder);

/** Asks the user whether the folder's program may run. */
function openTrustField(screen: Screen): void {
  const command = getUntrustedProgram(screen);
  // The field records the command, because the folder may name a different one by the time the user answers.
  if (command !== null) openPageField(screen, 'drift', command);
}

/** Opening a field with this non-zero ticket lets non-text keys scroll the question, which may exceed the screen. */
const scrollingFieldTicket = 1;

const createConfirmField = (
  word: string,
  purpose: string,
  onConfirm: (screen: Screen, kind: string) => Promise<string>,
) =>
  defineConfirmField('drift', {
    ask: () => ({ word, purpose }),
    hint: () => 'Esc cancels',
    confirmed: (screen, { kind }) => void onConfirm(screen, kind).then(screen.showNote),
  });

const trustConfirmField = createConfirmField('allow', 'run it', async (screen, command) =>
  getUntrustedProgram(screen) === command
    ? screen.sources.drift.trust()
    : 'not allowed: the command has changed; read it again',
);

const conversionConfirmField = createConfirmField('convert', 'write the files', ({ sources }) =>
  sources.conversion.write(),
);

const patchAssignmentField: FieldDefinition = {
  label: () => ' Type yes to save, or a change:',
  hint: () => 'Esc cancels',
  submit(screen, field) {
    const { drift } = screen.sources;
    if (field.state.text === 'yes') {
      closePageField(screen, 'drift');
      void drift.patches.save().then(screen.showNote);
      return;
    }
    const nodes = Object.keys(drift.getState().nodes).map((address) => {
      const name = screen.nodeName(address);
      return { address, hostname: name === address ? null : name };
    });
    const names = nodes.map((node) => getUniqueNodeName(node, nodes));
    const problem = drift.patches.change(field.state.text, names);
    if (problem === null) openPageField(screen, 'drift', 'patches', '', scrollingFieldTicket);
    else clearFieldWithError(screen, 'drift', field, problem);
  },
  confirms: () => true,
};

function getPatchAssignments(screen: Screen) {
  const { folder } = screen.sources.drift.getState();
  return folder.kind === 'read' ? folder.assignments : undefined;
}

function openPatchesField(screen: Screen): void {
  screen.sources.drift.patches.propose();
  openPageField(screen, 'drift', 'patches', '', scrollingFieldTicket);
}

const patchAssignmentDetails = ({ proposal }: DriftState): readonly DetailLine[] =>
  [
    'Which nodes get which patch? They are applied in this order. The answer is saved in config.json.',
    `To change a line, type ${reassignHint}.`,
    '',
    ...formatAssignments(proposal?.patches ?? []),
  ].map((text) => ({ label: null, text: sanitizeLine(text), tone: 'plain' }));

const findConversionBlocker = (screen: Screen): string | null =>
  screen.sources.drift.getState().oldForm?.files
    ? null
    : 'no file of the folder can get the documents of Talos 1.14 now';

async function openConversionConfirm(screen: Screen): Promise<void> {
  screen.showNote('checking what can move to the documents of Talos 1.14 …');
  const blocker = await screen.sources.conversion.find();
  screen.showNote(blocker ?? '');
  if (blocker === null) openPageField(screen, 'drift', 'conversion', '', scrollingFieldTicket);
}

function getQuestionDetails(screen: Screen): readonly DetailLine[] | null {
  const kind = getPageViewState(screen, 'drift').field?.kind;
  const state = screen.sources.drift.getState();
  if (kind === 'patches') return patchAssignmentDetails(state);
  if (kind === 'conversion') {
    // File names are bold, so that they stand out from the settings that move within them.
    const tones = { warning: 'warning', heading: 'bold', detail: 'plain' } as const;
    return (state.conversion ?? []).map((line) => ({
      label: null,
      text: line.kind === 'warning' ? `▲ ${line.text}` : line.text,
      tone: tones[line.kind],
    }));
  }
  return kind !== undefined && kind === getUntrustedProgram(screen) ? trustPromptDetails(state.folder) : null;
}

/** Shows the keys that fix a difference, and the reason if there is no patch. */
function fixAdviceLines(screen: Screen, columns: number): readonly Line[] {
  const { finding, addresses } = getViewRowAtCursor(screen, 'drift') as DriftRow;
  if (finding.kind === 'version') return labelledLines('to fix it', describeVersionFix(finding.line), columns);
  if (finding.kind !== 'difference') return [];
  const removeCommand = selectAdvise(screen.cluster())(openPlan('apply', '--remove', ...addresses));
  const patch = getSelectedRowPatch(screen);
  const fixLines = labelledLines(
    'to fix it',
    describeDifferenceFix(finding.difference, removeCommand, screen.sources.drift.getState()),
    columns,
  );
  if ('problem' in patch) return [...fixLines, ...labelledLines('no patch', patch.problem, columns)];
  return [...fixLines, ...labelledLines('or', `press ${keyLabel('copy', 'y')} to copy it as a patch`, columns)];
}

const driftBindings = bindKeys('drift', [
  {
    name: 'compare',
    keys: ['c'],
    focus: ['node-configuration'],
    footer: 'drift',
    description: 'show drift: compare this node with your config files',
    run: openDriftForNode,
  },
  {
    name: 'allow',
    keys: ['t'],
    footer: 'allow',
    description: 'allow the folder’s config command; asks first',
    urgent: (screen) => getUntrustedProgram(screen) !== null,
    unavailable: (screen) => (getUntrustedProgram(screen) === null ? 'no program waits to be allowed' : null),
    run: openTrustField,
  },
  {
    keys: ['enter'],
    footer: 'node',
    description: 'open the node’s configuration, with its differences marked',
    ...openNodeConfigAction,
  },
  {
    name: 'apply',
    keys: ['A'],
    footer: 'apply',
    description: 'apply your config files to these nodes; shows the changes first',
    ...applyFolderAction,
  },
  {
    name: 'copy',
    keys: ['y'],
    footer: 'copy patch',
    description: 'copy a patch for the node, so that it matches your files',
    searchNames: ['copy patch', 'patch'],
    ...copyNodePatchAction,
  },
  {
    name: 'write-versions',
    keys: ['v'],
    footer: 'write versions',
    description: 'update the versions in your files; shows the changes first',
    urgent: (screen) => countSureVersionLines(screen) > 0,
    unavailable: (screen) =>
      screen.sources.drift.getState().versionLines?.length
        ? null
        : 'no line was found with other versions than the nodes run',
    run: (screen) => void openVersionsPage(screen),
  },
  {
    name: 'convert',
    keys: ['D'],
    footer: 'convert',
    description: 'convert your files to Talos 1.14; shows the changes first',
    urgent: (screen) => findConversionBlocker(screen) === null,
    unavailable: findConversionBlocker,
    run: (screen) => void openConversionConfirm(screen),
  },
  {
    name: 'open-file',
    keys: ['o'],
    footer: 'open file',
    description: 'open the file in $EDITOR, at the line of the difference',
    ...openDriftFileAction,
  },
  {
    name: 'write-values',
    keys: ['w'],
    footer: 'write values',
    description: 'write missing values to cluster.yaml, taken from the nodes',
    urgent: (screen) => findWriteValuesBlocker(screen) === null,
    unavailable: findWriteValuesBlocker,
    run: (screen) => void screen.sources.drift.saveClusterSettings().then(screen.showNote),
  },
  {
    name: 'assign-patches',
    keys: ['P'],
    footer: 'patches',
    description: 'assign patches to nodes',
    urgent: (screen) => getPatchAssignments(screen)?.isConfirmed === false,
    unavailable: (screen) => (getPatchAssignments(screen) ? null : 'the folder has no patches to assign'),
    run: openPatchesField,
  },
  {
    name: 'copy-for-folder',
    keys: ['Y'],
    footer: 'copy for folder',
    description: 'copy a patch for your files, so that they match the node',
    ...copyFolderPatchAction,
  },
]);

/** This page shows where the nodes differ from the configuration folder. */
export const driftPage = createViewPage('drift', {
  source: ({ sources }) => ({ store: sources.drift, open: sources.conversion.open, refresh: sources.drift.refresh }),
  bindings: driftBindings,
  replacementLines: getQuestionDetails,
  keyEffectLines: fixAdviceLines,
  field: combineFieldsByKind(
    {
      filter: defineFilterField('drift'),
      conversion: conversionConfirmField,
      patches: patchAssignmentField,
    },
    trustConfirmField,
  ),
  onClose: ({ sources }) => sources.conversion.close(),
});
