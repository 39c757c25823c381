import { actionKeyLabel } from '../../domain/own-keys.ts';
import type { Check } from '../../domain/preflight/plan.ts';
import { isSecretText } from '../../domain/tabs/resources.ts';
import { truncate } from '../../text/width.ts';
import type { TabName } from '../../views/sheet.ts';
import { commandsAtCursor } from '../actions/actions-page.ts';
import { targetServices } from '../actions/commands.ts';
import { targetNodes } from '../actions/marks.ts';
import { commandsShown } from '../certificate/certificate-page.ts';
import { tabPages } from '../core/page-names.ts';
import type { Binding, Screen } from '../core/screen.ts';
import type { Focus } from '../core/view-state.ts';
import { valueAtCursor as kubeconfigValue } from '../kubeconfig/kubeconfig-page.ts';
import { faultAtCursor as rehearsalRow } from '../rehearsal/rehearsal-view.ts';
import { supportValueAtCursor as supportValue } from '../support/support-page.ts';
import { pathAtCursor } from '../tabs/files-bindings.ts';
import { rowTitle } from '../tabs/tab-page.ts';
import { sheetRowAtCursor as tabRow } from '../tabs/tab-state.ts';
import { chosenKubernetes, wizardPlan } from '../upgrade/kubernetes/chosen.ts';
import { kubernetesNode } from '../upgrade/kubernetes/plan-pages.ts';
import { plannedNode } from '../upgrade/nodes-page.ts';
import { checkAtCursor } from '../upgrade/preflight-page.ts';
import { targetCursor, targetRows, targetText } from '../upgrade/target-page.ts';

/** In these tabs, only the first column is useful elsewhere, e.g. the name of an image. */
const named: readonly TabName[] = ['services', 'disks', 'containers', 'network', 'images', 'resources'];

/** Returns the row's name or the whole row, depending on the tab. */
function ofTab(screen: Screen): string {
  const { tab } = screen.view.getState().node;
  if (tab === 'files') return pathAtCursor(screen) ?? '';
  const row = tabRow(screen, tab);
  if (row === null || named.includes(tab)) return rowTitle(row);
  return row.cells.flatMap((cell) => cell.trim() || []).join('  ');
}

function ofTarget(screen: Screen): string {
  const target = targetRows(screen)[targetCursor(screen)]?.target;
  return target ? targetText(target) : '';
}

function ofPlan(screen: Screen): string {
  const kubernetes = chosenKubernetes(screen);
  const node = kubernetes ? kubernetesNode(screen, kubernetes) : plannedNode(screen);
  return node ? screen.nodeName(node.address) : '';
}

function ofCheck(screen: Screen): string {
  const check = checkAtCursor(screen);
  const meant: readonly Pick<Check, 'title' | 'summary'>[] = check ? [check] : wizardPlan(screen).checks;
  return meant.map(({ title, summary }) => `${title}: ${summary}`).join('\n');
}

function ofFault({ view }: Screen): string {
  const { faults, faultIndex } = view.getState();
  return faults[faultIndex]?.name ?? '';
}

/** Secrets must never reach the clipboard or the file that holds the copied text. */
function findSecretBlocker({ view }: Screen, text: string): string | null {
  const { configuration, resources } = view.getState().node.choices;
  if (configuration.showsSecrets || resources.showsSecrets) {
    return `press ${actionKeyLabel('secrets', 'v')} to hide the secrets first`;
  }
  // The arguments of a process, for example, may contain a secret.
  return isSecretText(text) ? 'this may contain a secret, so it is not copied' : null;
}

/** The confirmation message quotes at most this many columns of the copied text. */
const maxPreviewWidth = 40;

async function copy(screen: Screen, text: string): Promise<void> {
  const what = text.includes('\n') ? undefined : truncate(text, maxPreviewWidth);
  screen.showNote(await screen.exporter.copy(text, what));
}

/** @param getText - returns the text under the cursor, or an empty string if there is none */
function copying(focus: readonly Focus[], description: string, getText: (screen: Screen) => string): Binding {
  return {
    name: 'copy',
    keys: ['y'],
    focus,
    footer: null,
    description,
    unavailable(screen) {
      const text = getText(screen);
      return text === '' ? 'nothing to copy here' : findSecretBlocker(screen, text);
    },
    run: (screen) => void copy(screen, getText(screen)),
  };
}

/** These bind `y` on the pages that have a cursor and no other use for the key. */
export const copyBindings: readonly Binding[] = [
  copying(['table'], 'copy the node’s name, or those of all marked nodes', (screen) =>
    targetNodes(screen).map(screen.nodeName).join('\n'),
  ),
  copying(['services'], 'copy the service’s name, or those of all marked services', (screen) =>
    targetServices(screen).join('\n'),
  ),
  copying([...tabPages], 'copy the selected row: its name or path, or the whole line', ofTab),
  copying(['actions'], 'copy the action’s talosctl commands', (screen) => commandsAtCursor(screen).join('\n')),
  {
    ...copying(['certificate'], 'copy the talosctl commands', (screen) => commandsShown(screen).join('\n')),
    // These commands only name files, so the check for secrets is skipped.
    unavailable: (screen) => (commandsShown(screen).length === 0 ? 'nothing to copy here' : null),
  },
  copying(['kubeconfig'], 'copy the value of the row', kubeconfigValue),
  copying(['support'], 'copy the command for the node, or the directory', supportValue),
  copying(['target'], 'copy the target', ofTarget),
  copying(['plan'], 'copy the name of the node', ofPlan),
  copying(['preflight'], 'copy the check and its result', ofCheck),
  { ...copying(['faults'], 'copy the name of the fault', ofFault), practice: true },
  {
    ...copying(
      ['rehearsal'],
      'copy the name of the fault',
      ({ view }) => rehearsalRow(view.getState().rehearsal)?.fault ?? '',
    ),
    practice: true,
  },
];
