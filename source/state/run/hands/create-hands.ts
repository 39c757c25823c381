import path from 'node:path';
import { getLastValue } from '../../../domain/loaded.ts';
import { getKubernetesVersion } from '../../../domain/node-facts.ts';
import { withCurrentAddress, withCurrentAddresses } from '../../../domain/run/plan-run.ts';
import type { InstallImage } from '../../../domain/run/report.ts';
import { getFreshStorageReadings } from '../../../domain/run/storage-wait.ts';
import { findConfigChangeBlocker, isTrialChanged } from '../../../domain/run/trial.ts';
import type { RunAction, RunPlan, RunPlanNode, RunState } from '../../../domain/run/types.ts';
import { manifestsReminderLines } from '../../../domain/upgrade-k8s/manifests.ts';
import { runGateCommand } from '../../../run-step/run-gate.ts';
import { inGroups } from '../../batches.ts';
import { selectNodes } from '../../selectors.ts';
import { bundleName, collectBundle, encryptsBundles } from '../../support/support-bundle.ts';
import { createControlPlanes } from '../../upgrade-k8s/control-planes.ts';
import { readDeployed } from '../../upgrade-k8s/deployed-images.ts';
import type { EffectHandlers, HandlerOptions } from '../hands.ts';
import { aimed, check, findMachineMismatch } from './check.ts';
import { type ConfigurationCheck, createConfigurationChecks } from './check-configuration.ts';
import { listCordons, nameInKubernetes, setCordon } from './cordon.ts';
import { drain } from './drain.ts';
import { gate } from './gate.ts';
import { createClusterJudge } from './judge-cluster.ts';
import { createKubernetesReader } from './kubernetes-reader.ts';
import { checkQuorumWithoutNode } from './members.ts';
import { observe } from './observe.ts';
import { createPodWatch } from './pod-watch.ts';
import { prepare } from './prepare.ts';
import { watchCluster } from './watch-cluster.ts';
import { createWorkloadWatch } from './workloads.ts';

/** Batches are small because a machine configuration is long. */
const nodesPerCall = 10;

/** The result is keyed by each node's address in the plan, which may differ from its current address. */
async function installImages(
  { client, feed, cluster }: HandlerOptions,
  { nodes }: RunPlan,
  signal: AbortSignal,
): Promise<Readonly<Record<string, InstallImage | null>>> {
  const { byId } = cluster.getState().nodes;
  const known = selectNodes(cluster.getState().nodes);
  const planned = new Map(nodes.map((node) => [withCurrentAddress(node, known).address, node.address]));
  const addresses = [...planned.keys()].filter((address) => byId[address]?.contact.state === 'answering');
  const images: Record<string, InstallImage | null> = {};
  for (const group of inGroups(addresses, nodesPerCall)) {
    const { values } = await feed.readFromNodes(group, (batch, via) => client.readSurvey('configuration', batch, via), {
      signal,
    });
    for (const [address, { installImage: image, isUnattendedInstall, diskSelector }] of values) {
      const document = isUnattendedInstall ? 'UnattendedInstallConfig' : '.machine.install';
      images[planned.get(address) ?? address] = image === null ? null : { image, document, diskSelector };
    }
  }
  return images;
}

async function collectSupport(
  { client, feed, surveyStore, supportFolder, now }: HandlerOptions,
  { address, name }: RunPlanNode,
  signal: AbortSignal,
): Promise<string> {
  const [program] = surveyStore.getState().cluster.programs;
  const isPlain = encryptsBundles(program ? getLastValue(program.version) : null);
  const file = path.join(supportFolder, bundleName(name, now(), false));
  const job = { address, file, isPlain, signal, notify: () => {} };
  const collected = await collectBundle({ client, channel: feed }, job);
  if ('problem' in collected) return `no support bundle from ${name}: ${collected.problem}`;
  const [problem] = collected.bundle.problems;
  const lacks = problem ? `; it may be incomplete: ${problem.message}` : '';
  return `the support bundle of ${name} is in ${file}${lacks}`;
}

/** Creates the handlers that act through talosctl, the Kubernetes API and the gate command. */
export function createEffectHandlers(
  given: Omit<HandlerOptions, 'runGate'> & Partial<Pick<HandlerOptions, 'runGate'>>,
): EffectHandlers {
  const options: HandlerOptions = { runGate: runGateCommand, ...given };
  const planes = createControlPlanes(options);
  const watch = createPodWatch(options, planes);
  const { beforeApply, beforeKeep, changedPaths: changedPlaces } = createConfigurationChecks(options, planes, watch);
  /** These actions have their own checks, because they do not take a node down. */
  const ownChecks: { readonly [Name in RunAction]?: ConfigurationCheck } = {
    apply: beforeApply,
    keep: beforeKeep,
  };
  const readKubernetes = createKubernetesReader(options);
  const workloads = createWorkloadWatch(options, planes, readKubernetes);
  const { completeCheck, ...judge } = createClusterJudge(options, planes, workloads);
  // These helpers follow a machine that has come back with a new address.
  const nodes = () => selectNodes(options.cluster.getState().nodes);
  const now = (run: RunState): RunState => withCurrentAddresses(run, nodes());
  const at = (node: RunPlanNode): RunPlanNode => withCurrentAddress(node, nodes());
  /** Reads from the command's target, because the address in the plan may lead to another machine by now. */
  async function digestsNow({ nodes: own, at: index, step }: RunState, node: RunPlanNode, signal: AbortSignal) {
    const replacement = own[index]?.before?.configuration;
    if (!replacement) return null;
    const { address } = at(node);
    const there = address === node.address ? (step?.command.node ?? address) : address;
    return { replacement, found: await options.configurations.digests(there, replacement, signal) };
  }
  return {
    prepare: (run, ...rest) => prepare(options, now(run), ...rest),
    async check(run, planned, action, report, signal) {
      const [state, node] = [now(run), at(planned)];
      const checks = ownChecks[action]?.(state, node, report, signal);
      const result = await (checks ?? check(options, state, node, action, report, signal));
      return aimed(options, node, await completeCheck({ ...run, action }, planned, result, signal), signal);
    },
    ...judge,
    checkQuorum: (run, node, ...rest) => checkQuorumWithoutNode(options, now(run), at(node), ...rest),
    findMachineMismatch: (...rest) => findMachineMismatch(options, ...rest),
    async findConfigMismatch(run, node, action, signal) {
      const digests = await digestsNow(run, node, signal);
      return digests && findConfigChangeBlocker(action, digests.replacement, digests.found);
    },
    async isTrialChanged(run, node, signal) {
      const digests = await digestsNow(run, node, signal);
      return digests && isTrialChanged(digests.replacement, digests.found);
    },
    changedPaths: (node) => changedPlaces(at(node)),
    configurationFor: (node) => options.configurations.textFor(at(node).address),
    async observe(run, planned, signal) {
      const [state, node] = [now(run), at(planned)];
      const observation = await watch.complete(state, node, await observe(options, state, node, signal), signal);
      return workloads.complete(state, node, observation, signal);
    },
    drain: (run, node, ...rest) => drain(options, run, at(node), ...rest),
    setCordon: (node, ...rest) => setCordon(options, at(node), ...rest),
    gate: (...rest) => gate(options, ...rest),
    hasStorage: () => getFreshStorageReadings(options.surveyStore.getState()).length > 0,
    async readStorage(node, signal) {
      const readings = await readKubernetes(options.readStorage, signal);
      return 'problem' in readings ? readings : { readings, node: nameInKubernetes(options, at(node)) ?? node.name };
    },
    collectSupport: (node, ...rest) => collectSupport(options, at(node), ...rest),
    installImages: (...rest) => installImages(options, ...rest),
    listCordons: (signal) => listCordons(options, signal),
    async manifestsLeft(signal) {
      const { older } = await readDeployed(options.cluster, {
        ...{ client: options.client, readFromNodes: options.feed.readFromNodes },
        ...{ signal, now: options.now },
      });
      return manifestsReminderLines(older, nodes().map(getKubernetesVersion));
    },
    watchCluster: (current, ...rest) => watchCluster(options, () => now(current()), ...rest),
  };
}
