import path from 'node:path';
import { getLastValue } from '../../../domain/base/loaded.ts';
import { getKubernetesVersion } from '../../../domain/cluster/nodes/node-facts.ts';
import { getFreshStorageReadings } from '../../../domain/run/drain/storage-wait.ts';
import { findConfigChangeBlocker, isTrialEndedExternally } from '../../../domain/run/machine/trial.ts';
import { withCurrentAddress, withCurrentAddresses } from '../../../domain/run/plan-run.ts';
import type { InstallImage } from '../../../domain/run/report/report.ts';
import type { RunAction, RunNodeRef, RunPlan, RunPlanNode, RunState } from '../../../domain/run/types.ts';
import { assessPeers } from '../../../domain/run/verify/settling.ts';
import { sharingWarningText } from '../../../domain/support/bundle-texts.ts';
import { manifestsReminderLines } from '../../../domain/upgrade-k8s/manifests.ts';
import { runGateCommand } from '../../../run-step/run-gate.ts';
import { selectAdvise } from '../../advice.ts';
import { splitIntoChunks } from '../../batches.ts';
import { stretchInterval } from '../../fully-read.ts';
import { createKubernetesReader } from '../../preflight/call-kubernetes.ts';
import { selectNodes } from '../../selectors.ts';
import { buildBundleFileName, canEncryptBundles, collectBundle } from '../../support/support-bundle.ts';
import { createControlPlaneReader } from '../../upgrade-k8s/control-plane-reader.ts';
import { readDeployedImages } from '../../upgrade-k8s/deployed-images.ts';
import type { EffectHandlers, HandlerOptions } from '../effect-handlers.ts';
import { RunImagePuller } from './app-images.ts';
import { chooseHealthUse, findMachineMismatch, pinCommandToMachine, runStepCheck } from './check.ts';
import { type ConfigurationCheck, createConfigurationChecks } from './check-configuration.ts';
import { trackCheckedNodes } from './checked-nodes.ts';
import { createClusterChecker } from './cluster-checker.ts';
import { Comparer } from './comparer.ts';
import { createCordonReaders, getNodeObjectName, listCordons, setCordon } from './cordon.ts';
import { createDiagnosisHandlers } from './diagnose.ts';
import { drainRunNode, readAwaitedJobs } from './drain.ts';
import { EarlyCheck } from './early-check.ts';
import { checkQuorumWithoutNode } from './etcd-members.ts';
import { waitForGate } from './gate.ts';
import { createLeftoverHandlers } from './leftovers.ts';
import { createMoveBackHandlers } from './move-back.ts';
import { createObserveHandlers } from './observe-handlers.ts';
import { createOtherRunHandlers } from './other-runs.ts';
import { createPodWatch } from './pod-watch.ts';
import { prepareRun } from './prepare.ts';
import { createAvailabilitySampler, listDeletedWorkloads, listMissedOutages } from './sample-availability.ts';
import { findStepBlockers } from './step-blockers.ts';
import { watchForDisturbances } from './watch-cluster.ts';

/** Batches are small because a machine configuration is long. */
const nodesPerCall = 10;

/** The result is keyed by each node's address in the plan, which may differ from its current address. */
async function readInstallImages(
  { client, feed, cluster }: HandlerOptions,
  { nodes }: RunPlan,
  signal: AbortSignal,
): Promise<Readonly<Record<string, InstallImage | null>>> {
  const { byId } = cluster.getState().nodes;
  const known = selectNodes(cluster.getState().nodes);
  const planned = new Map(nodes.map((node) => [withCurrentAddress(node, known).address, node.address]));
  const addresses = [...planned.keys()].filter((address) => byId[address]?.contact.state === 'answering');
  const images: Record<string, InstallImage | null> = {};
  for (const group of splitIntoChunks(addresses, nodesPerCall)) {
    const { values } = await feed.readFromNodes(group, (batch, via) => client.read('configuration', batch, via), {
      signal,
    });
    for (const [address, { installImage: image, isUnattendedInstall, diskSelector }] of values) {
      const document = isUnattendedInstall ? 'UnattendedInstallConfig' : 'v1alpha1';
      images[planned.get(address) ?? address] = image === null ? null : { image, document, diskSelector };
    }
  }
  return images;
}

async function collectSupportBundle(
  { client, feed, surveyStore, supportFolder, now }: HandlerOptions,
  { address, name }: RunPlanNode,
  signal: AbortSignal,
): Promise<string> {
  const [program] = surveyStore.getState().cluster.programs;
  const isPlain = canEncryptBundles(program ? getLastValue(program.version) : null);
  const file = path.join(supportFolder, buildBundleFileName(name, now(), false));
  const job = { address, file, isPlain, signal, notify: () => {} };
  const collected = await collectBundle({ client, channel: feed, supportFolder }, job);
  if ('problem' in collected) return `no support bundle from ${name}: ${collected.problem}`;
  const [problem] = collected.bundle.problems;
  const caveat = problem ? `; it may be incomplete: ${problem.message}` : '';
  return `the support bundle of ${name} is in ${file}${caveat}. ${sharingWarningText}`;
}

async function describeManifestsLeft(
  { cluster, client, feed, now }: HandlerOptions,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const { older } = await readDeployedImages(cluster, { client, readFromNodes: feed.readFromNodes, signal, now });
  return manifestsReminderLines(
    older,
    selectNodes(cluster.getState().nodes).map(getKubernetesVersion),
    selectAdvise(cluster.getState()),
  );
}

function drainWithHelpers(
  { options, comparer, images }: { options: HandlerOptions; comparer: Comparer; images: RunImagePuller },
  ...[run, node, progress, signal]: Parameters<EffectHandlers['drain']>
): Promise<string | null> {
  const onRetired = () => comparer.restartPodWatch(run);
  const awaitImages = () =>
    images.wait(withCurrentAddresses(run, selectNodes(options.cluster.getState().nodes)), { ...progress, signal });
  comparer.restartPodWatch(run);
  return drainRunNode(options, run, node, { ...progress, awaitImages, onRetired }, signal);
}

/** Creates the handlers that act through talosctl, the Kubernetes API and the gate command. */
export function createEffectHandlers(
  overrides: Omit<HandlerOptions, 'runGate'> & Partial<Pick<HandlerOptions, 'runGate'>>,
): EffectHandlers {
  const options: HandlerOptions = { runGate: runGateCommand, ...overrides };
  const planes = createControlPlaneReader(options);
  const watch = createPodWatch(options, planes);
  const { beforeApply, beforeKeep, changedPaths } = createConfigurationChecks(options, planes, watch);
  /** These actions have their own checks, because they do not take a node down. */
  const ownChecks: { readonly [Name in RunAction]?: ConfigurationCheck } = {
    apply: beforeApply,
    keep: beforeKeep,
  };
  const readKubernetes = createKubernetesReader(options);
  const comparer = new Comparer(options, planes);
  const images = new RunImagePuller(options);
  const { completeCheck, ...checker } = createClusterChecker(options, planes, comparer, images);
  const early = new EarlyCheck(options, images);
  const checked = trackCheckedNodes(options);
  // These helpers follow a machine that has come back with a new address.
  const nodes = () => selectNodes(options.cluster.getState().nodes);
  const now = (run: RunState): RunState => withCurrentAddresses(run, nodes());
  const currentNode = <Node extends RunNodeRef>(node: Node): Node => withCurrentAddress(node, nodes());
  /** Reads from the command's target, because the address in the plan may lead to another machine by now. */
  async function readDigests({ nodes: own, at: index, step }: RunState, node: RunPlanNode, signal: AbortSignal) {
    const replacement = own[index]?.before?.configuration;
    if (!replacement) return null;
    const { address } = currentNode(node);
    const target = address === node.address ? (step?.command.node ?? address) : address;
    return { replacement, found: await options.configurations.digests(target, replacement, signal) };
  }
  const check: EffectHandlers['check'] = async (run, planned, action, report, signal, isAdvice) => {
    const state = now(run);
    const node = currentNode(planned);
    const checks = ownChecks[action]?.(state, node, report, signal);
    const health = chooseHealthUse(!checks && early.takeHealth(run), isAdvice);
    const result = await (checks ?? runStepCheck(options, state, node, action, report, signal, health));
    if (!signal.aborted) checked.note();
    return pinCommandToMachine(options, node, await completeCheck({ ...run, action }, planned, result, signal), signal);
  };
  const checkQuorum: EffectHandlers['checkQuorum'] = (run, node, ...rest) =>
    checkQuorumWithoutNode(options, now(run), currentNode(node), ...rest);
  return {
    prepare: (run, report, signal) => prepareRun(options, now(run), report, signal, () => early.notePreparation(run)),
    check,
    findStepBlockers: (run, signal) => findStepBlockers(options, { check, checkQuorum, ...checker }, run, signal),
    ...createDiagnosisHandlers(options, comparer.crashes),
    ...checker,
    stretchInterval: (ms) => stretchInterval(options.cluster, ms),
    changeGate: options.changeGate,
    ...createOtherRunHandlers(options),
    ...createMoveBackHandlers(options),
    ...createCordonReaders(options),
    ...createLeftoverHandlers(options),
    checkQuorum,
    assessPeers: (node, action) =>
      assessPeers(nodes(), currentNode(node), action, options.cluster.getState().patienceMs),
    findNewFault: (node, signal) => checked.findNewFault(currentNode(node), signal),
    findMachineMismatch: (...rest) => findMachineMismatch(options, ...rest),
    async findConfigMismatch(run, node, action, signal) {
      const digests = await readDigests(run, node, signal);
      return digests && findConfigChangeBlocker(action, digests.replacement, digests.found);
    },
    async isTrialChanged(run, node, signal) {
      const digests = await readDigests(run, node, signal);
      return digests && isTrialEndedExternally(digests.replacement, digests.found);
    },
    changedPaths: (node) => changedPaths(currentNode(node)),
    configurationFor: (node) => options.configurations.textFor(currentNode(node).address),
    ...createObserveHandlers(options, { watch, comparer, early }),
    drain: (run, node, ...rest) => drainWithHelpers({ options, comparer, images }, run, currentNode(node), ...rest),
    setCordon: (node, ...rest) => setCordon(options, currentNode(node), ...rest),
    gate: (...rest) => waitForGate(options, ...rest),
    hasStorage: () => getFreshStorageReadings(options.surveyStore.getState()).length > 0,
    async readStorage(node, signal) {
      const readings = await readKubernetes(options.readStorage, signal);
      return 'problem' in readings ? readings : { readings, node: getNodeObjectName(options, currentNode(node)) };
    },
    collectSupport: (node, ...rest) => collectSupportBundle(options, currentNode(node), ...rest),
    installImages: (...rest) => readInstallImages(options, ...rest),
    listJobs: (node, signal) => readAwaitedJobs(options, currentNode(node), signal),
    sampleAvailability: createAvailabilitySampler(options),
    openImagePulls: () => images.open(),
    watchSignals: (run) => comparer.signals.watch(run),
    listDeletedWorkloads: (...rest) => listDeletedWorkloads(options, ...rest),
    expireApps: () => options.apps.expire(),
    listMissedOutages: (gaps) => listMissedOutages(options, gaps),
    listCordons: (signal, suspected) => listCordons(options, signal, suspected),
    manifestsLeft: (signal) => describeManifestsLeft(options, signal),
    watchCluster: (current, ...rest) => watchForDisturbances(options, () => now(current()), ...rest),
  };
}
