import type { ActionRequest } from '../../domain/actions/types.ts';
import { describeHeldStep } from '../../domain/advice/actions.ts';
import type { ActionName, AdviceStep } from '../../domain/advice/steps.ts';
import { versionPlaceholder } from '../../domain/advice/steps.ts';
import type { CheckedSteps } from '../../domain/guards/check-steps.ts';
import { toActionRequest, toPowerTask } from '../../domain/guards/requests.ts';
import { limitToNodes } from '../../domain/preflight/plan.ts';
import { findPermissionBlocker } from '../../domain/talos/roles.ts';
import { guardedCommandByKind } from '../../state/actions/actions.ts';
import { findRunningActionBlocker, startAction } from '../actions/commands.ts';
import { findRenewalBlocker, openCertificatePage } from '../certificate/certificate-page.ts';
import type { Screen } from '../core/screen.ts';
import { closeAllPages } from '../pages/commands.ts';
import { updateUpgradeChoices, updateUpgradeView } from '../pages/upgrade-view.ts';
import { findPowerPageBlocker, openPowerPageFor } from '../power/commands.ts';
import { chooseTarget, openWizardAndRefresh } from '../upgrade/commands.ts';

type KeyPlan = string | (() => void);

/** The plan of an upgrade to a named version covers every node. Without a version, the user chooses one for these nodes. */
function openUpgrade(screen: Screen, to: string | undefined, addresses: readonly string[]): void {
  const version = to === versionPlaceholder ? undefined : to;
  closeAllPages(screen);
  updateUpgradeChoices(screen, limitToNodes(addresses, screen.cluster().nodes.ids));
  if (version) chooseTarget(screen, { version, image: null });
  updateUpgradeView(screen, { page: 'target' });
  openWizardAndRefresh(screen);
}

const actionsWithPages: readonly ActionName[] = ['upgrade', 'renew certificate'];

export const canRunStep = (step: AdviceStep): boolean =>
  toActionRequest(step) !== null || toPowerTask(step) !== null || actionsWithPages.includes(step.action);

const withoutNode = (step: AdviceStep): string => JSON.stringify({ ...step, node: 'node' in step });

/** One key press takes the first step that we can run, and the same step on other nodes. */
export function listStepsToRun(steps: readonly AdviceStep[]): readonly AdviceStep[] {
  const first = steps.find(canRunStep);
  return first ? steps.filter((step) => withoutNode(step) === withoutNode(first)) : [];
}

function extendRequest(request: ActionRequest, addresses: readonly string[]): ActionRequest {
  if (request.kind === 'defragment') return { ...request, addresses };
  if (request.kind !== 'service') return request;
  return {
    ...request,
    targets: request.targets.flatMap(({ service }) => addresses.map((address) => ({ address, service }))),
  };
}

function planOwnPage(screen: Screen, step: AdviceStep, addresses: readonly string[]): KeyPlan {
  if (step.action === 'upgrade') return () => openUpgrade(screen, step.to, addresses);
  return findRenewalBlocker(screen) ?? (() => openCertificatePage(screen));
}

/** Returns the function that opens the step's regular page, with its checks and its confirmation, or why it cannot. */
export function planFix(screen: Screen, { steps, blocker }: CheckedSteps): KeyPlan {
  const toRun = listStepsToRun(steps);
  const [first] = toRun;
  if (!first) return blocker === null ? 'only you can do this: see the advice' : describeHeldStep(blocker);
  const addresses = toRun.flatMap((step) => ('node' in step && step.node ? step.node.address : []));
  const request = toActionRequest(first);
  if (request) {
    return (
      findPermissionBlocker(screen.cluster(), guardedCommandByKind[request.kind]) ??
      findRunningActionBlocker(screen) ??
      (() => startAction(screen, extendRequest(request, addresses)))
    );
  }
  const task = toPowerTask(first);
  if (task) return findPowerPageBlocker(screen, task.kind) ?? (() => openPowerPageFor(screen, task, addresses));
  return planOwnPage(screen, first, addresses);
}
