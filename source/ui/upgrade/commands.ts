import { keyLabel } from '../../domain/base/custom-keys.ts';
import { isTargetSet, limitToNodes, type UpgradeChoices } from '../../domain/preflight/plan.ts';
import type { UpgradeTarget } from '../../domain/talos/image-reference.ts';
import { wizardPages } from '../core/page-names.ts';
import type { Screen } from '../core/screen.ts';
import { buildTimestampedFileName } from '../format/file-name.ts';
import { closePage, openPageField, updatePageView } from '../pages/commands.ts';
import { getRunProgress, hasRun, isOwnRunInProgress } from '../pages/run-view.ts';
import {
  findReadOnlyBlocker,
  getUpgradeView,
  goToWizardPage,
  isWizardOpen,
  openWizard,
  reportReleaseUpdate,
  updateUpgradeChoices,
  updateUpgradeView,
} from '../pages/upgrade-view.ts';
import { discardKubernetesPlan, getKubernetesPlan } from './kubernetes/planned-upgrade.ts';
import { findNextProblemCheck, listPlannedPulls, listRemainingPulls } from './preflight-page.ts';
import {
  findFirstHiddenTargetKey,
  getTargetCursorIndex,
  isReadingVersions,
  listTargetRows,
  upgradeTargetText,
} from './target-page.ts';

export function findReleaseUpdateBlocker(screen: Screen): string | null {
  return screen.upgrade.releaseList === null ? 'the practice cluster has no Image Factory' : null;
}

export async function updateReleases(screen: Screen): Promise<void> {
  const { releaseList } = screen.upgrade;
  if (releaseList === null) return;
  screen.showNote('getting the latest releases, now and every six hours from now on');
  reportReleaseUpdate(screen, await releaseList.update());
}

/** Refreshes the cluster data for the checks: facts that no event updates, such as etcd's, may be half a minute old. */
export function openWizardAndRefresh(screen: Screen): void {
  openWizard(screen);
  screen.refresh();
}

/** The plan covers the marked nodes, or all if there are none. A run keeps the nodes that it has. */
export function openWizardForMarks(screen: Screen): void {
  const { marked } = screen.view.getState();
  const isLimited = marked.length > 0;
  if (isLimited || getUpgradeView(screen).isForMarks) {
    updateUpgradeChoices(screen, { ...limitToNodes(marked, screen.cluster().nodes.ids), canary: null });
    updateUpgradeView(screen, { isForMarks: isLimited });
  }
  openWizardAndRefresh(screen);
  if (isLimited && (hasRun(screen.upgrade.run.getState()) || screen.cluster().unfinishedRun))
    screen.showNote('this run began earlier, with its own nodes; the marks apply to the next plan');
}

/** Node choices from the command line are merged with the user's own once the node names are known. */
export function openWizardFromArgs(screen: Screen, resolveChoices: () => Promise<UpgradeChoices>): void {
  if (isTargetSet(getUpgradeView(screen).choices.target)) updateUpgradeView(screen, { page: 'nodes' });
  openWizard(screen);
  const reason = 'still looking for the nodes from the command line';
  updateUpgradeView(screen, { unknownNodes: { verdict: 'reading', reason } });
  resolveChoices().then(
    ({ leftOut, chosenAmong, canary }) => {
      const { choices } = getUpgradeView(screen);
      const all = [...new Set([...choices.leftOut, ...leftOut])];
      updateUpgradeChoices(screen, { leftOut: all, chosenAmong, canary: choices.canary ?? canary });
      updateUpgradeView(screen, { unknownNodes: null });
    },
    ({ message }: Error) => {
      const remedy = `${message}; start talos-tui again with other nodes`;
      updateUpgradeView(screen, { unknownNodes: { verdict: 'blocked', reason: remedy } });
      screen.showNote(message);
    },
  );
}

/** Stops reading data and pulling images for the plan, once the wizard has closed. */
export function cleanUpWizard(screen: Screen): void {
  if (isWizardOpen(screen.view.getState())) return;
  discardKubernetesPlan(screen);
  // A later upgrade must not include an extension change that the user has abandoned.
  if (getUpgradeView(screen).choices.target.schematics) {
    updateUpgradeView(screen, { choices: screen.upgrade.defaults, page: 'target', planPage: 'target' });
  }
  const { pulls } = screen.upgrade.survey.getState();
  const isPulling = Object.values(pulls).some(({ pull }) => pull.state === 'pulling');
  screen.upgrade.stop();
  const view = screen.upgrade.run.getState();
  const isWaiting = ['failed', 'paused', 'confirming'].includes(getRunProgress(view)?.state.phase ?? '');
  if (isOwnRunInProgress(view))
    screen.showNote(
      `the run ${isWaiting ? 'waits for you' : 'continues'}; press ${keyLabel('upgrade', 'u')} to return to it`,
    );
  else if (isPulling) screen.showNote('stopped pulling the images');
}

export function goToAdjacentPage(screen: Screen, direction: 1 | -1): void {
  const page = wizardPages[wizardPages.indexOf(getUpgradeView(screen).page) + direction];
  if (page) goToWizardPage(screen, page);
}

export function findPageTurnBlocker(screen: Screen, direction: 1 | -1): string | null {
  if (wizardPages[wizardPages.indexOf(getUpgradeView(screen).page) + direction]) return null;
  return direction === 1 ? 'this is the last page' : 'this is the first page';
}

export function goToNextFinding(screen: Screen): void {
  updatePageView(screen, 'preflight', { cursor: findNextProblemCheck(screen)?.id ?? null });
}

export function findNextFindingBlocker(screen: Screen): string | null {
  return findNextProblemCheck(screen) ? null : 'no other blockers or warnings';
}

/** Keeps a planned extension change, unless the new target is an image. Changing the target clears the overrides. */
export function chooseTarget(screen: Screen, chosen: UpgradeTarget): void {
  discardKubernetesPlan(screen);
  const { choices } = getUpgradeView(screen);
  const { schematics } = choices.target;
  const target = schematics && chosen.image === null ? { ...chosen, schematics } : chosen;
  const hasChanged = target.version !== choices.target.version || target.image !== choices.target.image;
  updateUpgradeChoices(screen, hasChanged ? { target, overrides: [] } : { target });
  updatePageView(screen, 'target', { cursor: null });
}

/** Choosing is blocked until the suggestions load, as the only row until then, "another version", is rarely wanted. */
export function findTargetChoiceBlocker(screen: Screen): string | null {
  return isReadingVersions(screen) ? 'still loading the versions' : null;
}

/** The last row has no target, and opens a field for typing one. */
export function chooseTargetAtCursor(screen: Screen, shouldContinue: boolean): void {
  const row = listTargetRows(screen)[getTargetCursorIndex(screen)];
  if (row?.isMore) {
    updatePageView(screen, 'target', { cursor: findFirstHiddenTargetKey(screen) });
    updateUpgradeView(screen, { showsAllTargets: true });
    return;
  }
  if (!row?.target) {
    openPageField(screen, 'target', 'target', getUpgradeView(screen).choices.target.image ?? '');
    return;
  }
  chooseTarget(screen, row.target);
  if (shouldContinue) goToAdjacentPage(screen, 1);
}

export function findImagePullBlocker(screen: Screen): string | null {
  const readOnlyReason = findReadOnlyBlocker(screen);
  if (readOnlyReason !== null) return readOnlyReason;
  if (getKubernetesPlan(screen)) return 'each node pulls its Kubernetes images during its trial';
  const { unknownNodes } = getUpgradeView(screen);
  if (unknownNodes !== null) return unknownNodes.reason;
  const plan = screen.plan();
  const images = plan.checks.find(({ id }) => id === 'images');
  if (images?.status === 'reading') return 'still finding out which images to pull';
  if (listPlannedPulls(plan).length === 0) return 'no images to pull';
  const open = listRemainingPulls(plan, screen.upgrade.survey.getState());
  return open.length > 0 ? null : 'all images are pulled or being pulled';
}

/** In a production cluster, the user must type the cluster's name first. */
export function confirmImagePull(screen: Screen): void {
  if (!screen.cluster().production) startImagePull(screen);
  else openPageField(screen, 'pull', 'confirm');
}

export function startImagePull(screen: Screen): void {
  const pulls = listRemainingPulls(screen.plan(), screen.upgrade.survey.getState());
  closePage(screen);
  updatePageView(screen, 'preflight', { cursor: 'image-pulled' });
  screen.upgrade.pull(Object.fromEntries(pulls.map(({ node, image }) => [node.address, image])));
}

export function findCopyCommandsBlocker(screen: Screen): string | null {
  return !getKubernetesPlan(screen) && screen.plan().steps.length === 0 ? 'no commands' : null;
}

export function openSaveCommandsField(screen: Screen): void {
  const { target } = getUpgradeView(screen).choices;
  const to = getKubernetesPlan(screen)?.upgrade.to;
  const title = to ? `kubernetes-upgrade ${to}` : `talos-upgrade ${target.version ?? upgradeTargetText(target)}`;
  openPageField(screen, 'commands', 'save', buildTimestampedFileName(title, 'txt', new Date()));
}
