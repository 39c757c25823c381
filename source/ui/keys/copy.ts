import { keyLabel } from '../../domain/base/custom-keys.ts';
import type { Check } from '../../domain/preflight/plan.ts';
import { containsSecret } from '../../domain/secrets/secret-values.ts';
import { truncate } from '../../text/width.ts';
import type { TabName } from '../../views/sheet.ts';
import { getTargetServiceIds } from '../actions/commands.ts';
import { getSelectedActionAdvice } from '../actions/copy-action.ts';
import { getTargetAddresses } from '../actions/marks.ts';
import { getCertificateCommands } from '../certificate/certificate-page.ts';
import { tabPages } from '../core/page-names.ts';
import type { KeyBinding, Screen } from '../core/screen.ts';
import type { KeyboardFocus } from '../core/view-state.ts';
import { getSelectedSettingValue } from '../kubeconfig/kubeconfig-page.ts';
import { findTextToCopy } from '../overview/explanation-keys.ts';
import { getSelectedFault } from '../rehearsal/fault-picker-state.ts';
import { getSelectedSupportValue } from '../support/support-page.ts';
import { getSelectedFilePath } from '../tabs/files-bindings.ts';
import { getSelectedSheetRow } from '../tabs/tab-state.ts';
import { getNodeAtCursor } from '../upgrade/kubernetes/plan-pages.ts';
import { getKubernetesPlan, getWizardPlan } from '../upgrade/kubernetes/planned-upgrade.ts';
import { getSelectedNodePlan } from '../upgrade/nodes-page.ts';
import { getCheckAtCursor } from '../upgrade/preflight-page.ts';
import { getTargetCursorIndex, listTargetRows, upgradeTargetText } from '../upgrade/target-page.ts';

/** In these tabs, only the first column is useful elsewhere, e.g. the name of an image. */
const tabsWithNameColumn: readonly TabName[] = ['services', 'disks', 'containers', 'network', 'images', 'resources'];

/** Returns the row's name or the whole row, depending on the tab. */
function selectedTabRowText(screen: Screen): string {
  const { tab } = screen.view.getState().node;
  if (tab === 'files') return getSelectedFilePath(screen) ?? '';
  const row = getSelectedSheetRow(screen, tab);
  const cells = row?.cells.flatMap((cell) => cell.trim() || []) ?? [];
  return tabsWithNameColumn.includes(tab) ? (cells[0] ?? '').replace(/^[├└─ ]+/, '') : cells.join('  ');
}

function selectedTableText(screen: Screen): string {
  const explanation =
    screen.layout().explanation && screen.view.getState().marked.length === 0 ? screen.explanation() : null;
  return (
    (explanation && findTextToCopy(explanation)?.text) ?? getTargetAddresses(screen).map(screen.nodeName).join('\n')
  );
}

function selectedTargetText(screen: Screen): string {
  const target = listTargetRows(screen)[getTargetCursorIndex(screen)]?.target;
  return target ? upgradeTargetText(target) : '';
}

function selectedPlanNodeText(screen: Screen): string {
  const kubernetes = getKubernetesPlan(screen);
  const node = kubernetes ? getNodeAtCursor(screen, kubernetes) : getSelectedNodePlan(screen);
  return node ? screen.nodeName(node.address) : '';
}

function selectedCheckText(screen: Screen): string {
  const check = getCheckAtCursor(screen);
  const checks: readonly Pick<Check, 'title' | 'summary'>[] = check ? [check] : getWizardPlan(screen).checks;
  return checks.map(({ title, summary }) => `${title}: ${summary}`).join('\n');
}

function selectedFaultText({ view }: Screen): string {
  const { faults, faultIndex } = view.getState();
  return faults[faultIndex]?.name ?? '';
}

/** Secrets must never reach the clipboard or the file that holds the copied text. */
function findSecretBlocker({ view }: Screen, text: string): string | null {
  const { configuration, resources } = view.getState().node.choices;
  if (configuration.showsSecrets || resources.showsSecrets) {
    return `press ${keyLabel('secrets', 'v')} to hide the secrets first`;
  }
  // The arguments of a process, for example, may contain a secret.
  return containsSecret(text) ? 'this may contain a secret, so it is not copied' : null;
}

/** The confirmation message quotes at most this many columns of the copied text. */
const maxPreviewWidth = 40;

async function copyAndReport(screen: Screen, text: string): Promise<void> {
  const preview = text.includes('\n') ? undefined : truncate(text, maxPreviewWidth);
  screen.showNote(await screen.exporter.copy(text, preview));
}

/** @param getText - returns the text under the cursor, or an empty string if there is none */
function createCopyBinding(
  focus: readonly KeyboardFocus[],
  description: string,
  getText: (screen: Screen) => string,
): KeyBinding {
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
    run: (screen) => void copyAndReport(screen, getText(screen)),
  };
}

/** These bind `y` on the pages that have a cursor and no other use for the key. */
export const copyBindings: readonly KeyBinding[] = [
  createCopyBinding(
    ['table'],
    'copy the problem’s command, or else the names of the selected or marked nodes',
    selectedTableText,
  ),
  createCopyBinding(['services'], 'copy the service’s name, or those of all marked services', (screen) =>
    getTargetServiceIds(screen).join('\n'),
  ),
  createCopyBinding([...tabPages], 'copy the selected row: its name or path, or the whole line', selectedTabRowText),
  {
    ...createCopyBinding(['actions'], 'copy the action as a talos-tui command', (screen) =>
      getSelectedActionAdvice(screen).commands.join('\n'),
    ),
    unavailable: (screen) => getSelectedActionAdvice(screen).blocker,
  },
  {
    ...createCopyBinding(['certificate'], 'copy the talosctl commands', (screen) =>
      getCertificateCommands(screen).join('\n'),
    ),
    // These commands only name files, so the check for secrets is skipped.
    unavailable: (screen) => (getCertificateCommands(screen).length === 0 ? 'nothing to copy here' : null),
  },
  createCopyBinding(['kubeconfig'], 'copy the value of the row', getSelectedSettingValue),
  createCopyBinding(['support'], 'copy the command for the node, or the directory', getSelectedSupportValue),
  createCopyBinding(['target'], 'copy the target', selectedTargetText),
  createCopyBinding(['plan'], 'copy the name of the node', selectedPlanNodeText),
  createCopyBinding(['preflight'], 'copy the check and its result', selectedCheckText),
  { ...createCopyBinding(['faults'], 'copy the name of the fault', selectedFaultText), practice: true },
  {
    ...createCopyBinding(
      ['rehearsal'],
      'copy the name of the fault',
      ({ view }) => getSelectedFault(view.getState().rehearsal)?.fault ?? '',
    ),
    practice: true,
  },
];
