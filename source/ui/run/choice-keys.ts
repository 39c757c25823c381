import { pluralize } from '../../domain/base/count-text.ts';
import { formatKey, keyLabel } from '../../domain/base/custom-keys.ts';
import type { KeyChoice } from '../../domain/base/frame.ts';
import { getKubeUpgrade, isRunComplete } from '../../domain/run/machine/transitions.ts';
import type { RunPageData } from '../../domain/run/page/types.ts';
import { describeNextUpgradeStep } from '../../domain/run/report/report.ts';
import type { OfferedChoice } from '../../domain/run/types.ts';
import type { RunProgress } from '../../state/run/run-view.ts';
import type { Screen } from '../core/screen.ts';
import { countSureVersionLines } from '../drift/versions-page.ts';
import { getChoiceBindingName, getRunProgress } from '../pages/run-view.ts';
import { toKeyChoice } from '../text/frame-lines.ts';
import { findOpenGoal } from '../upgrade/goal.ts';
import {
  findDismissBlocker,
  findGoBackBlocker,
  findRunControlBlocker,
  findRunUncordonBlocker,
  isUpgradeRun,
} from './commands.ts';

/** If the user's own keys have taken an action's key, the palette still finds the action. */
export function getActionKey({ bindings }: Screen, name: string): string {
  const key = bindings.find((binding) => binding.name === name && binding.focus.includes('run'))?.keys[0];
  return key === undefined ? keyLabel('palette', ':') : formatKey(key);
}

export const getChoiceKey = (screen: Screen, choice: OfferedChoice): string =>
  getActionKey(screen, choice === 'continue' ? 'pause' : getChoiceBindingName(choice));

/** Whether the files of the config folder may still name the versions from before the run. */
export function isFolderOutdated(screen: Screen): boolean {
  const state = getRunProgress(screen.upgrade.run.getState())?.state;
  const { folder } = screen.sources.drift.getState();
  if (!state || !isRunComplete(state) || (folder.kind !== 'read' && countSureVersionLines(screen) === 0)) return false;
  return state.plan.step !== null || getKubeUpgrade(state.plan.task) !== null;
}

function describeOldLines(screen: Screen): string {
  const count = countSureVersionLines(screen);
  return count > 0 ? `old versions in ${pluralize(count, 'line')}` : 'they may still name the old versions';
}

function listNextSteps(screen: Screen, { state, report, ended }: RunProgress): readonly KeyChoice[] {
  const isComplete = isRunComplete(state);
  const isKubernetes = getKubeUpgrade(state.plan.task) !== null;
  const isUnfinished = !isComplete && isUpgradeRun(state) && !ended?.wayBack?.isLikelyCause;
  const canPlan = findDismissBlocker(screen) === null;
  const hasNextStep =
    isComplete && isUpgradeRun(state) && (describeNextUpgradeStep(state) !== null || findOpenGoal(screen) !== null);
  const chores = [
    [
      findRunUncordonBlocker(screen) === null,
      keyLabel('uncordon', 'U'),
      'uncordon the nodes',
      'a run has left them cordoned',
    ],
    [
      canPlan && isKubernetes && isComplete,
      keyLabel('manifests', 'm'),
      'update the manifests',
      'kube-proxy, CoreDNS and the network',
    ],
    [canPlan && hasNextStep, keyLabel('new-plan', 'n'), 'plan the next step', 'shows its plan first'],
    [isFolderOutdated(screen), keyLabel('compare', 'c'), 'update your files', describeOldLines(screen)],
  ] as const;
  const others = [
    [
      report !== null,
      formatKey('enter'),
      'read the report',
      state.snapshot ? 'with the path of the etcd snapshot' : '',
    ],
    [canPlan && isUnfinished, keyLabel('new-plan', 'n'), 'plan the rest', 'for the nodes that are not upgraded'],
    [
      findGoBackBlocker(screen) === null,
      keyLabel('go-back', 'D'),
      `downgrade to ${state.plan.step?.from}`,
      'shows a plan first',
    ],
  ] as const;
  const first = chores.findIndex(([isOffered]) => isOffered);
  return [...chores, ...others].flatMap(([isOffered, key, goal, cost], at) =>
    isOffered ? { key, goal, cost, isRecommended: at === first } : [],
  );
}

/** The page's choices with their keys, or what follows a run that has ended. */
export function listKeyChoices(screen: Screen, run: RunProgress, { choices }: RunPageData): readonly KeyChoice[] {
  if (run.state.phase === 'ended') return listNextSteps(screen, run);
  if (findRunControlBlocker(screen) !== null) return [];
  const keyed = choices.map((offer) => ({ ...offer, key: getChoiceKey(screen, offer.choice) }));
  if (run.state.phase !== 'failed' || choices.length !== 1) return keyed;
  return [...keyed, toKeyChoice(getActionKey(screen, 'share'), 'ask for help', 'writes a report that you can paste')];
}
