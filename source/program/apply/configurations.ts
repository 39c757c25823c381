import { keyLabel } from '../../domain/base/custom-keys.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import { nodeName } from '../../domain/cluster/nodes/node.ts';
import type { ApplyTask, PowerRequest } from '../../domain/power/types.ts';
import { chooseTalosctl } from '../../domain/preflight/planned-commands.ts';
import type { KubernetesUpgradeSurvey } from '../../domain/preflight/survey.ts';
import type { ReleaseTable } from '../../domain/talos/releases.ts';
import type { KubernetesUpgrade } from '../../domain/upgrade-k8s/images.ts';
import { selectAdvise } from '../../state/advice.ts';
import { createConfigValidator } from '../../state/apply/make-change.ts';
import { type ConfigPreparer, createConfigPreparer } from '../../state/apply/new-configurations.ts';
import { readDiskLayouts } from '../../state/preflight/read-disk-layouts.ts';
import type { RunDriver } from '../../state/run/run-driver.ts';
import { updateStore } from '../../state/store.ts';
import { runLocalProgram } from '../../talosctl/child-process.ts';
import type { ClusterSetup } from '../cluster-setup.ts';
import {
  createRunningClusterAccess,
  type FolderOpener,
  getCertificatePublicKey,
  getFolderOwners,
} from '../drift/drift.ts';
import type { Engine } from '../engine.ts';
import { getEditFilePath, readEditedConfiguration } from './edit-configuration.ts';
import { deleteEditFile } from './edit-session.ts';

interface PendingConfigOptions extends Pick<ClusterSetup, 'stateFolder' | 'identity' | 'program' | 'settings'> {
  readonly releases: ReleaseTable;
  /** Finds the cluster-wide blockers of a Kubernetes upgrade. */
  readonly findClusterBlockers: (upgrade: KubernetesUpgrade, signal: AbortSignal) => Promise<KubernetesUpgradeSurvey>;
}

export interface PendingConfigurations {
  readonly all: ConfigPreparer;
  /** Generates the configurations for an apply, or reads the disks for a reset. They stay valid until the next plan. */
  readonly prepare: (request: PowerRequest) => void;
  /** Deletes edit files once a run has applied them. Returns a function that unsubscribes. */
  readonly follow: (runner: Pick<RunDriver, 'getState' | 'subscribe'>) => () => void;
}

/** Provides the nodes' new configurations, from the user's folder or editor. */
export function openPendingConfigurations(
  engine: Engine,
  folder: FolderOpener,
  options: PendingConfigOptions,
): PendingConfigurations {
  const { stateFolder, program, releases, findClusterBlockers } = options;
  const { store: cluster, surveyStore, client, feed: channel, beforeStop } = engine;
  const fileFor = (address: string): string => {
    const state = cluster.getState();
    const node = state.nodes.byId[address];
    return getEditFilePath(stateFolder, state, node ? nodeName(node) : address);
  };
  const all = createConfigPreparer(
    {
      cluster,
      surveyStore,
      client,
      channel,
      publicKeyOf: getCertificatePublicKey,
      releases,
      checkText: createConfigValidator({
        run: runLocalProgram,
        programFor(talosVersion) {
          const { path, minor, version } = chooseTalosctl(talosVersion, surveyStore.getState().cluster.programs);
          const own = { file: path, leadingArguments: [], environment: {} };
          return { talosctl: minor === null ? program : own, version: getLastValue(version) };
        },
      }),
      async readFolder(state, signal) {
        const reading = await (await folder()).read(
          createRunningClusterAccess(state, engine, undefined, 'change'),
          signal,
        );
        // Without a state directory no change can start, so there is nothing to remember.
        if (reading.kind === 'read')
          await getFolderOwners(options)
            .claim(reading.path)
            .catch(() => {});
        return reading;
      },
      async editedText(address, currentText) {
        const edited = await readEditedConfiguration(fileFor(address), currentText);
        if ('text' in edited) return { ...edited, notes: [] };
        return { kind: 'blocked', reason: edited.problem, remedy: `edit it again: ${keyLabel('edit', 'E')}` };
      },
    },
    selectAdvise(engine.store.getState()),
  );
  async function prepareForTask(task: ApplyTask, addresses: readonly string[], signal: AbortSignal): Promise<void> {
    updateStore(surveyStore, (survey) => ({ ...survey, changes: {} }));
    // The findings must be stored first, because the plan counts as complete as soon as all configurations exist.
    const findings = task.upgrade
      ? await findClusterBlockers(task.upgrade, signal)
      : { upgradeFindings: [], repairs: [] };
    if (signal.aborted) return;
    updateStore(surveyStore, (survey) => ({ ...survey, ...findings }));
    await all.make(task, addresses, signal);
  }
  const applied = new Set<string>();
  let controller = new AbortController();
  beforeStop(async () => controller.abort());
  return {
    all,
    /** An edit that has been applied permanently is no longer needed. */
    follow(runner) {
      return runner.subscribe(() => {
        const view = runner.getState();
        if (view.kind !== 'ours') return;
        const { plan, nodes } = view.run.state;
        if (plan.task.kind !== 'apply' || plan.task.source !== 'edit') return;
        // The edit may have renamed the node, so the file is found by the old name in the plan.
        for (const [index, { address, name }] of plan.nodes.entries()) {
          if (nodes[index]?.state !== 'done' || applied.has(address)) continue;
          applied.add(address);
          void deleteEditFile(getEditFilePath(stateFolder, cluster.getState(), name));
        }
      });
    },
    prepare({ task, addresses }) {
      controller.abort();
      controller = new AbortController();
      for (const address of addresses) applied.delete(address);
      if (task.kind === 'apply') void prepareForTask(task, addresses, controller.signal);
      if (task.kind === 'reset') void readDiskLayouts(engine, addresses, controller.signal);
    },
  };
}
