import { isDeepStrictEqual } from 'node:util';
import { getLastValue } from '../../domain/base/loaded.ts';
import type { ChangePermit } from '../../domain/cluster/history/change-permit.ts';
import { mapChangesToNodes } from '../../domain/cluster/history/history.ts';
import { getNodeIdentity } from '../../domain/cluster/nodes/machine.ts';
import { getNodeRole, nodeName } from '../../domain/cluster/nodes/node.ts';
import { getKubernetesVersion, getTalosVersion } from '../../domain/cluster/nodes/node-facts.ts';
import { getPersistedDocuments } from '../../domain/drift/node-drift.ts';
import type { PlannedCommand } from '../../domain/preflight/plan.ts';
import { chooseTalosctl, planCommandOnNode } from '../../domain/preflight/planned-commands.ts';
import { getControlPlaneVersion } from '../../domain/upgrade-k8s/images.ts';
import {
  describeManifestsFailure,
  describeUpdateSafety,
  type ManifestsControlPlane,
  type ManifestsInput,
  manifestsAdviceLines,
  outdatedManifestsText,
  planManifestsCommand,
} from '../../domain/upgrade-k8s/manifests.ts';
import type { ManifestsOutcome, ManifestsPrompter } from '../../domain/upgrade-k8s/manifests-prompter.ts';
import { findPendingConfig, readCurrentConfigs } from '../../state/apply/current-config.ts';
import { passGate } from '../../state/change-gate.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { resolveTarget } from '../../state/find-machine.ts';
import { buildPlanInput } from '../../state/preflight/plan-input.ts';
import { selectNodes, selectTalosVersions } from '../../state/selectors.ts';
import { readDeployedImages } from '../../state/upgrade-k8s/deployed-images.ts';
import type { UpgradeSource } from '../../ui/core/screen.ts';
import type { ClusterSetup } from '../cluster-setup.ts';
import type { Engine } from '../engine.ts';
import { readChangeHistory } from '../history.ts';
import { updateManifests } from './update-manifests.ts';

interface ManifestsJob {
  readonly engine: Engine;
  readonly setup: ClusterSetup;
  readonly upgrade: UpgradeSource;
  readonly guide: ManifestsPrompter;
}

interface ManifestsStatus {
  readonly input: ManifestsInput;
  /** The result of {@link planManifestsCommand}: the command, or the reason that it may not run. */
  readonly command: ReturnType<typeof planManifestsCommand>;
  /** Holds the node and endpoint for the command. It is null if no endpoint reaches the node. */
  readonly target: PlannedCommand | null;
}

/** Reads the configuration of each control plane, and lists those that could not be read. */
async function readControlPlanes(engine: Engine) {
  const { store, feed, client } = engine;
  const { signal } = new AbortController();
  const records = selectNodes(store.getState().nodes).filter((node) => getNodeRole(node) === 'controlplane');
  const addresses = records.map(({ address }) => address);
  const [configsByAddress, { proxies, older }] = await Promise.all([
    readCurrentConfigs({ client, channel: feed }, addresses, signal),
    readDeployedImages(store, { client, readFromNodes: feed.readFromNodes, signal, now: Date.now }),
  ]);
  const read = records.flatMap((record): readonly (ManifestsControlPlane & { readonly version: string | null })[] => {
    const config = configsByAddress.get(record.address);
    const documents = config && !('kind' in config) && getPersistedDocuments(config);
    if (!documents) return [];
    const version = getControlPlaneVersion(documents, getKubernetesVersion(record));
    const proxy = proxies.get(record.address) ?? null;
    return [
      {
        name: nodeName(record),
        documents,
        pending: config.disk ? findPendingConfig(config) : 'unknown',
        proxy,
        version,
      },
    ];
  });
  const names = read.map(({ name }) => name);
  const unread = records.map(nodeName).filter((name) => !names.includes(name));
  return { read, unread, older, reporter: records[0] };
}

/** Only updates made from this machine are known. An interrupted update counts as failed. */
function hasLastUpdateFailed(setup: ClusterSetup, state: ClusterState): boolean {
  const changes = mapChangesToNodes(readChangeHistory(setup, state), selectNodes(state.nodes));
  const last = changes.findLast(({ kind }) => kind === 'manifests');
  return last !== undefined && last.end !== 'succeeded';
}

/** Returns null while the control plane components differ in version, since an upgrade is then unfinished. */
async function readManifestsStatus({ engine, setup, upgrade }: ManifestsJob): Promise<ManifestsStatus | null> {
  const { store, surveyStore, feed, client } = engine;
  const { read, unread, older, reporter } = await readControlPlanes(engine);
  const [version, ...others] = new Set(read.map((plane) => plane.version));
  if (!version || others.length > 0) return null;
  const input = buildPlanInput(
    store.getState(),
    surveyStore.getState(),
    upgrade.defaults,
    upgrade.releases,
    Date.now(),
  );
  const program = chooseTalosctl(reporter ? getTalosVersion(reporter) : null, input.survey.cluster.programs);
  const planned = reporter ? planCommandOnNode(input, reporter, []) : null;
  const createFormatter =
    (target: PlannedCommand | null): ManifestsInput['shown'] =>
    (command) =>
      target && upgrade.shown({ ...target, command });
  const manifests: ManifestsInput = {
    controlPlanes: read,
    unread,
    version,
    talosctl: getLastValue(program.version),
    talos: selectTalosVersions(store.getState().nodes).at(-1) ?? null,
    releases: upgrade.releases,
    hasFailed: hasLastUpdateFailed(setup, store.getState()),
    older,
    shown: createFormatter(planned),
  };
  const command = planManifestsCommand(manifests, setup.commandLines.formatStep);
  const isReady = command !== null && !('instead' in command);
  if (!isReady || !planned || !reporter) return { input: manifests, command, target: planned };
  const expected = { name: nodeName(reporter), identity: getNodeIdentity(reporter) };
  const aim = await resolveTarget({ cluster: store, feed, client }, planned, expected, new AbortController().signal);
  return 'problem' in aim
    ? { input: manifests, command: { instead: [outdatedManifestsText(manifests), aim.problem] }, target: planned }
    : { input: { ...manifests, shown: createFormatter(aim.command) }, command, target: aim.command };
}

/**
 * The returned function refuses to run if the cluster has changed since the command `offered` was built. A dry run
 * passes the gate too, because it sends each control plane its configuration again.
 */
function createGuardedRunner(job: ManifestsJob, offered: readonly string[], planned: PlannedCommand) {
  const { engine, guide, upgrade } = job;
  let target = planned;
  async function recheck(): Promise<string | null> {
    const { command, target: now } = (await readManifestsStatus(job)) ?? {};
    if (command && 'instead' in command) return command.instead.join('\n');
    if (!now || !isDeepStrictEqual(command, offered))
      return 'The control planes have changed, so nothing was updated. Try again.';
    target = now;
    return null;
  }
  return async (words: readonly string[], timeoutMs: number): Promise<string | null> => {
    const send = (permit: ChangePermit) =>
      engine.client.actWithOutput(target.node, words, { endpoint: target.endpoint, timeoutMs, permit });
    const change = { subject: 'the manifests', recheck, send, warn: (text: string) => void guide.print([text]) };
    const passed = await passGate(engine.changeGate, change, new AbortController().signal);
    if ('problem' in passed) {
      await guide.print(passed.problem.split('\n'));
      return null;
    }
    const { end, printed } = passed.result;
    if (end.kind === 'taken') return printed;
    const retryHint = 'If nothing is staged or in try mode, it is safe to run it again; this deletes nothing:';
    const retryCommand = upgrade.shown({ ...target, command: words.includes('--dry-run') ? words : offered });
    await guide.print([`talosctl failed: ${describeManifestsFailure(end.failure)}`, retryHint, retryCommand]);
    return null;
  };
}

/**
 * Once all nodes have the new version, offers to update the manifests if that is safe.
 * @param after - after a Talos upgrade, the offer is made only if that upgrade brought newer manifests
 */
export async function offerManifestsUpdate(
  job: ManifestsJob,
  after: 'Kubernetes' | 'Talos',
): Promise<ManifestsOutcome> {
  const { engine, setup, guide } = job;
  const status = await readManifestsStatus(job);
  if (status === null || (after === 'Talos' && status.input.older.length === 0)) return 'not due';
  const { input, command, target } = status;
  if (command === null) return 'current';
  if ('instead' in command || target?.program !== setup.settings.talosctlPath) {
    await guide.print(
      'instead' in command ? command.instead : manifestsAdviceLines(input, setup.commandLines.formatStep),
    );
    return 'left';
  }
  const formatCommand = (words: readonly string[]): string => input.shown(words) ?? '';
  const isAccepted = await guide.ask({
    key: 'preview',
    text: [outdatedManifestsText(input), describeUpdateSafety(input)],
    command: formatCommand(command),
    word: null,
    purpose: 'preview the update of the manifests',
    decline: 'leave them',
  });
  if (!isAccepted) return 'left';
  const state = engine.store.getState();
  const clusterName = getLastValue(state.clusterName) ?? state.context;
  const run = createGuardedRunner(job, command, target);
  return (await updateManifests({ guide, clusterName, command, shown: formatCommand, run })) ? 'updated' : 'left';
}
