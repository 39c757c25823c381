import { secondMs } from '../../../domain/base/duration.ts';
import { getTalosVersion } from '../../../domain/cluster/nodes/node-facts.ts';
import { configuredFacts } from '../../../domain/preflight/configured-facts.ts';
import { hasQuotedField } from '../../../domain/preflight/older-talos.ts';
import type { PlannedCommand } from '../../../domain/preflight/plan.ts';
import {
  describeUnknownInstaller,
  findInstallerBlocker,
  type InstallerStatus,
} from '../../../domain/preflight/running-installer.ts';
import { getNodeSurvey, type PlanSurvey, surveyReadings } from '../../../domain/preflight/survey.ts';
import { makeKeyedWarning } from '../../../domain/preflight/warning-keys.ts';
import { infoByAction } from '../../../domain/run/kinds.ts';
import { withCurrentAddress, withCurrentAddresses } from '../../../domain/run/plan-run.ts';
import { isImagePullNeeded } from '../../../domain/run/preflight/early-check.ts';
import { isMemberListRequired } from '../../../domain/run/preflight/etcd.ts';
import { withWarnings } from '../../../domain/run/preflight/question-warnings.ts';
import { listRemainingChanges, recheckStep } from '../../../domain/run/preflight/recheck.ts';
import { getBootIdToKeep } from '../../../domain/run/preflight/since-check.ts';
import type { RunAction, RunPlanNode, RunState } from '../../../domain/run/types.ts';
import { isRollbackOfDowngrade } from '../../../domain/run/undo/downgrade.ts';
import type { SettlingInput } from '../../../domain/run/verify/settling.ts';
import { hasFeature } from '../../../domain/talos/talos-features.ts';
import { getReadingTerms } from '../../../talosctl/readings/table.ts';
import { toReadResults } from '../../batches.ts';
import { resolveTarget, verifyMachineIdentity } from '../../find-machine.ts';
import { abortableDelay, raceWithAbort } from '../../pause.ts';
import { rereadConfiguredFacts, rereadNodeFact } from '../../preflight/read-configured-facts.ts';
import { readDiskLayouts } from '../../preflight/read-disk-layouts.ts';
import { readInstallerStatus } from '../../preflight/read-installer.ts';
import { findStaleEtcdListBlocker, refreshLiveData } from '../../preflight/read-live.ts';
import { withNodeFact } from '../../preflight/survey-store.ts';
import { selectNodes } from '../../selectors.ts';
import { updateStore } from '../../store.ts';
import type { HandlerOptions, StatusReporter, StepCheckResult } from '../effect-handlers.ts';
import { judgeWhenSettled } from './await-flaps.ts';
import { findControllerAtWork } from './other-runs.ts';
import { pullNodeImages } from './prepare.ts';
import {
  abortedMessage,
  getCurrentPlanInput,
  hasClusterFacts,
  readWithRetries,
  refreshClusterFacts,
  rereadSurvey,
  rereadSurveyAfterHealth,
  rereadSurveyWithoutHealth,
  waitForKubernetesFacts,
} from './read.ts';

export const toBlockedResult = (reason: string): StepCheckResult => ({ blocked: [reason], found: null, checks: [] });

async function readBootId(
  { feed, client }: HandlerOptions,
  { address }: RunPlanNode,
  signal: AbortSignal,
): Promise<{ readonly id: string } | { readonly problem: string }> {
  const result = await raceWithAbort(feed.request(address, client.readOne('bootId')), signal);
  const id = result?.values.get(address);
  if (id !== undefined) return { id };
  return { problem: result?.errors.get(address)?.message ?? 'no response' };
}

/** Reads what can change unnoticed and must not be old. Returns an error message, or null on success. */
async function readGuardedValues(
  { feed, client, surveyStore, now }: HandlerOptions,
  { address, name }: RunPlanNode,
  signal: AbortSignal,
): Promise<string | null> {
  for (const fact of surveyReadings) {
    const title = getReadingTerms(fact).blocksIfUnread;
    if (!title) continue;
    const reading = await raceWithAbort(feed.request(address, client.readOne(fact)), signal);
    if (!reading) return abortedMessage;
    updateStore(surveyStore, (survey) => withNodeFact(survey, fact, toReadResults(reading), now()));
    const error = reading.errors.get(address);
    if (error) return `${title} of ${name} cannot be read: ${error.message}`;
  }
  return null;
}

/** Whether the action is the upgrade or downgrade that was planned for the node. */
const changesVersion = (node: RunPlanNode, action: RunAction): boolean =>
  action === 'upgrade' || isRollbackOfDowngrade(node);

/** Checks for an installer on this node, and for a controller that upgrades any node. */
export async function checkInstaller(
  options: HandlerOptions,
  node: RunPlanNode,
  action: RunAction,
  signal: AbortSignal,
): Promise<InstallerStatus & { readonly blocker: string | null }> {
  if (!infoByAction[action].takesDown) return { kind: 'none', blocker: null };
  const mayBeRepair = action !== 'upgrade';
  const [status, controller] = await Promise.all([
    readInstallerStatus(options, node.address, mayBeRepair, signal),
    findControllerAtWork(options, signal),
  ]);
  return { ...status, blocker: findInstallerBlocker(status, node.name, mayBeRepair) ?? controller };
}

/** Somebody else may reboot or upgrade the node between its check and its talosctl, e.g. during a long drain. */
export async function findBootSinceCheck(
  options: HandlerOptions,
  run: RunState,
  node: RunPlanNode,
  signal: AbortSignal,
): Promise<string | null> {
  const checkedId = getBootIdToKeep(run);
  if (checkedId === null) return null;
  const boot = await readBootId(options, node, signal);
  const hasBooted = 'id' in boot && boot.id !== checkedId;
  return hasBooted ? `${node.name} has rebooted since its check: it crashed, or somebody else rebooted it` : null;
}

const listInstallerWarnings = (status: InstallerStatus, { address, name }: RunPlanNode) =>
  status.kind === 'unknown'
    ? [makeKeyedWarning('installer-unknown', address, describeUnknownInstaller(name, status.reason))]
    : [];

/** `talosctl health` never blocks, and takes a minute on a sick cluster, so a search for blockers does not need it. */
type HealthUse = 'fresh' | 'begun' | 'unneeded';

export function chooseHealthUse(hasBegun: boolean, isAdvice = false): HealthUse {
  if (isAdvice) return 'unneeded';
  return hasBegun ? 'begun' : 'fresh';
}

/** Reads the data needed to check a step. Returns an error message, or null on success. */
async function readCheckData(
  options: HandlerOptions,
  node: RunPlanNode,
  action: RunAction,
  report: StatusReporter,
  signal: AbortSignal,
  health: HealthUse,
): Promise<string | null> {
  report('reading all nodes again');
  const readError = await readWithRetries(refreshLiveData, options, report, signal);
  if (readError !== null) return readError;
  // Actions other than an upgrade may be repairs, so they skip the upgrade preflight, which can take a minute.
  if (!changesVersion(node, action)) {
    const { takesDown } = infoByAction[action];
    // Pods are listed only if the node goes down, because listing them is slow in a large cluster.
    const podFacts = takesDown ? (['kubernetes'] as const) : [];
    const apiFacts = node.role === 'worker' ? [] : (['apiServers'] as const);
    await refreshClusterFacts(options, [...podFacts, ...apiFacts], signal);
    // The checks of a node that goes down need its configuration, which a resumed run has not read yet.
    const isRead = (survey: PlanSurvey): boolean =>
      !takesDown || getNodeSurvey(survey, node.address).configuration.status !== 'loading';
    return waitForKubernetesFacts(options, signal, (survey) => hasClusterFacts(survey) && isRead(survey));
  }
  report('refreshing the data for the plan');
  const isRead = health === 'begun' && (await rereadSurveyAfterHealth(options, signal));
  const reread = health === 'unneeded' ? rereadSurveyWithoutHealth : rereadSurvey;
  const surveyError = isRead ? null : await readWithRetries(reread, options, report, signal);
  if (surveyError !== null) return surveyError;
  if (isImagePullNeeded(options.surveyStore.getState(), node, options.now()) && !options.cluster.getState().readOnly) {
    report(`pulling the image on ${node.name}`);
    // Pull errors are ignored here, because the image check reports them.
    await pullNodeImages(options, [node], { isAgain: true, notify: () => {}, signal });
  }
  return null;
}

/**
 * Reads what the node's configuration makes it run and wait for. Only a change of version reads the whole survey again.
 * An older Talos gains neither without a reboot, so its configuration is read again only for a rollback.
 */
async function readStopAndBoot(
  options: HandlerOptions,
  node: RunPlanNode,
  action: RunAction,
  signal: AbortSignal,
): Promise<void> {
  const record = options.cluster.getState().nodes.byId[node.address];
  if (!record || !infoByAction[action].takesDown || changesVersion(node, action)) return;
  if (action === 'rollback' || hasFeature('hostedContainers', getTalosVersion(record)))
    await rereadNodeFact(options, 'configuration', node.address, signal);
  await rereadConfiguredFacts(options, configuredFacts, node.address, signal);
}

/** Returns whether the places of quoted fields have changed. */
async function locateNewFields({ surveyStore, locateFields }: HandlerOptions): Promise<boolean> {
  const { fieldPlaces } = surveyStore.getState();
  await locateFields();
  return surveyStore.getState().fieldPlaces !== fieldPlaces;
}

export async function runStepCheck(
  options: HandlerOptions,
  initialState: RunState,
  planned: RunPlanNode,
  action: RunAction,
  report: StatusReporter,
  signal: AbortSignal,
  health: HealthUse = 'fresh',
): Promise<StepCheckResult> {
  const readError = await readCheckData(options, planned, action, report, signal, health);
  if (readError !== null) return toBlockedResult(readError);
  // The fresh data may show that the node's address was a virtual IP, or that it has a new address.
  const known = selectNodes(options.cluster.getState().nodes);
  const state = withCurrentAddresses(initialState, known);
  const node = withCurrentAddress(planned, known);
  // The installer is read first, because the default boot entry is final only once that has exited.
  const installer = await checkInstaller(options, node, action, signal);
  if (installer.kind === 'running' && installer.blocker !== null) return toBlockedResult(installer.blocker);
  const readGuarded = () => readGuardedValues(options, node, signal);
  const [boot, unread] = await Promise.all([
    readBootId(options, node, signal),
    infoByAction[action].takesDown ? readGuarded() : null,
    action === 'reset' ? readDiskLayouts(options, [node.address], signal) : null,
    readStopAndBoot(options, node, action, signal),
  ]);
  await raceWithAbort(
    options.validateForTarget(listRemainingChanges(state, getCurrentPlanInput(options, state.plan.choices))),
    signal,
  );
  // Any step but an upgrade may be a repair, and relies on the last known values.
  const blocker =
    unread !== null && changesVersion(node, action)
      ? await readWithRetries(readGuarded, options, report, signal)
      : null;
  function judge(input: SettlingInput): StepCheckResult {
    const memberListError = input.etcdMembers.status === 'stale' ? findStaleEtcdListBlocker(options) : null;
    const rechecked = recheckStep(state, action, input, 'id' in boot ? boot.id : null);
    const isBlocking = memberListError !== null && isMemberListRequired(state, node, input.etcd);
    const blocked = isBlocking ? [...rechecked.blocked, memberListError] : rechecked.blocked;
    const warnings = [
      ...listInstallerWarnings(installer, node),
      ...(memberListError !== null && !isBlocking ? [makeKeyedWarning('members-stale', null, memberListError)] : []),
      ...('id' in boot
        ? []
        : [
            makeKeyedWarning(
              'boot-id-unknown',
              node.address,
              `the boot id of ${node.name} cannot be read: ${boot.problem}`,
            ),
          ]),
    ];
    const { found } = rechecked;
    const result = found && withWarnings(found, warnings);
    return { ...rechecked, blocked, found: result };
  }
  const check = () => judgeWhenSettled(options, state, judge, report, signal);
  const first = await check();
  const isQuoting = first.quotesField || hasQuotedField(first.checks);
  const result = isQuoting && (await locateNewFields(options)) ? await check() : first;
  // Any other blocker explains better why the node cannot be read.
  const last = blocker ?? (result.blocked.length === 0 ? installer.blocker : null);
  return last === null ? result : { ...result, blocked: [...result.blocked, last] };
}

/** Returns the result with a command that can reach only this machine. */
export async function pinCommandToMachine(
  options: HandlerOptions,
  node: RunPlanNode,
  result: StepCheckResult,
  signal: AbortSignal,
): Promise<StepCheckResult> {
  const { found, blocked } = result;
  if (found === null || blocked.length > 0) return result;
  const aim = await resolveTarget(options, found.command, node, signal);
  if ('problem' in aim) return { ...result, blocked: [aim.problem] };
  // Records that the command targeted the plan's address, which may be replaced here if it can move to another node.
  const isAimed = found.command.node === node.address;
  return { ...result, found: { ...found, command: aim.command, ...(isAimed && { isAimed }) } };
}

/** A node that is only slow, as its disk may be after an installation, is waited for. */
export async function findMachineMismatch(
  options: HandlerOptions,
  node: RunPlanNode,
  command: PlannedCommand,
  signal: AbortSignal,
): Promise<string | null> {
  let found = await verifyMachineIdentity(options, command, node, signal);
  // The patience begins here, because a sleep may have caused the first timeout.
  const endAt = options.now() + options.patienceMs;
  while ('problem' in found && found.isTimeout && options.now() < endAt && !signal.aborted) {
    await abortableDelay(secondMs, signal);
    found = await verifyMachineIdentity(options, command, node, signal);
  }
  return 'problem' in found ? found.problem : null;
}
