import path from 'node:path';
import { getHostEnv } from '../../config/paths.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import type { ActiveAndDiskConfigs } from '../../domain/drift/node-drift.ts';
import { findPendingConfig } from '../../state/apply/current-config.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { findConfigReadBlocker } from '../../state/drift/compare-nodes.ts';
import type { ProgramRunner } from '../../talosctl/child-process.ts';
import { toEditableConfiguration } from '../../talosctl/parse/editable-configuration.ts';
import type { PlaceholderSecrets } from '../../talosctl/parse/secret-placeholders.ts';
import { restoreSecrets } from '../../talosctl/parse/with-secrets.ts';
import { validateConfiguration } from '../../talosctl/validate-configuration.ts';
import { describeFileError, toFileNamePart } from '../../text/file-text.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import type { ConfigurationEditor, EditorLauncher, EditResult } from '../../ui/core/data-sources.ts';
import type { ClusterSetup } from '../cluster-setup.ts';
import type { Engine } from '../engine.ts';
import { type ConfigurationErrors, hashEditBase, readEditFile, runEditSession } from './edit-session.ts';

interface EditBaseline {
  /** The complete text, including secrets. */
  readonly whole: string;
  readonly text: string;
  readonly secrets: PlaceholderSecrets;
  readonly platform: string | null;
}

const createEndedEditResult = (sentence: string): EditResult => ({ kind: 'ended', sentence });

const pendingConfigMessages = {
  staged: 'a configuration is staged for the next reboot: reboot the node first',
  trial: 'a configuration is in try mode: wait until it reverts, or apply it permanently',
} as const;

export function getEditFilePath(
  stateFolder: string,
  { clusterName, context }: Pick<ClusterState, 'clusterName' | 'context'>,
  name: string,
): string {
  const cluster = toFileNamePart(getLastValue(clusterName) ?? context);
  return path.join(stateFolder, 'edits', cluster, `${toFileNamePart(name)}.yaml`);
}

/** Returns the text that an edit starts from, or the reason why the node's configuration cannot be edited. */
function createEditBaseline(
  configurations: ActiveAndDiskConfigs,
): Omit<EditBaseline, 'platform'> | { readonly problem: string } {
  const pending = findPendingConfig(configurations);
  if (pending !== null) return { problem: pendingConfigMessages[pending] };
  const whole = (configurations.disk ?? configurations.active)?.text;
  if (whole === undefined) return { problem: 'the node has no configuration that can be read' };
  const start = toEditableConfiguration(whole);
  return 'reason' in start ? { problem: `its configuration cannot be read: ${start.reason}` } : { whole, ...start };
}

/**
 * Returns the edited configuration with the node's current secrets. It needs no state besides the file.
 * @param currentText - the node's current configuration, as Talos stores it
 */
export async function readEditedConfiguration(
  file: string,
  currentText: string,
): Promise<{ readonly text: string } | { readonly problem: string }> {
  const displayPath = sanitizeLine(file);
  const edit = await readEditFile(file);
  if (edit === null) return { problem: `${displayPath} does not exist: edit the configuration again` };
  if ('problem' in edit) return { problem: `${displayPath}: ${edit.problem}` };
  const now = toEditableConfiguration(currentText);
  if ('reason' in now) return { problem: `the node's configuration cannot be read: ${now.reason}` };
  if (edit.base !== hashEditBase(now.text)) {
    return { problem: "the node's configuration has changed since this edit began: edit it again" };
  }
  const result = restoreSecrets(edit.text, now.secrets);
  if ('text' in result) return { text: result.text };
  return { problem: `${displayPath}: ${result.reason}` };
}

export interface EditorOptions {
  readonly engine: Pick<Engine, 'store' | 'feed' | 'client' | 'beforeStop'>;
  readonly setup: Pick<ClusterSetup, 'stateFolder' | 'program'>;
  readonly run: ProgramRunner;
  readonly now: () => number;
}

/** Lets the user edit a node's configuration until it is valid. Nothing is changed on the node. */
export function createConfigurationEditor({ engine, setup, run, now }: EditorOptions): ConfigurationEditor {
  const { store, feed, client, beforeStop } = engine;
  const controller = new AbortController();
  const { signal } = controller;
  beforeStop(async () => controller.abort());
  let isBusy = false;

  async function readNode(address: string): Promise<EditBaseline | { readonly problem: string }> {
    const state = store.getState();
    const forbidden = state.readOnly ? 'this context is read-only' : findConfigReadBlocker(state);
    if (forbidden !== null) return { problem: forbidden };
    const reading = await feed.readFromNodes([address], client.readConfigurations, { signal });
    const configurations = reading.values.get(address);
    if (!configurations) {
      const failure = reading.errors.get(address) ?? reading.endpointFailure;
      return { problem: failure?.message ?? 'the node does not respond' };
    }
    const start = createEditBaseline(configurations);
    const version = state.nodes.byId[address]?.facts.version;
    return 'problem' in start ? start : { ...start, platform: (version && getLastValue(version)?.platform) ?? null };
  }

  /** Ignores errors that the unedited configuration also has, because this talosctl may be older than the node. */
  async function validate(whole: string, { whole: before, platform }: EditBaseline): Promise<ConfigurationErrors> {
    const tools = { talosctl: setup.program, run, signal };
    const errors = await validateConfiguration(whole, platform, tools);
    // If talosctl cannot be run, the node will still validate the configuration.
    if ('problem' in errors || errors.length === 0) return [];
    const old = await validateConfiguration(before, platform, tools);
    return errors.filter(({ reason }) => 'problem' in old || !old.some((error) => error.reason === reason));
  }

  async function check(text: string, start: EditBaseline): Promise<ConfigurationErrors> {
    const result = restoreSecrets(text, start.secrets);
    if ('reason' in result) return [result];
    const errors = await validate(result.text, start);
    return errors.map(({ reason, line }) => ({
      reason,
      line: line === null ? null : result.lineBefore(line),
    }));
  }

  async function edit(address: string, name: string, open: EditorLauncher): Promise<EditResult> {
    const start = await readNode(address);
    if ('problem' in start) return createEndedEditResult(`cannot edit the configuration of ${name}: ${start.problem}`);
    const file = getEditFilePath(setup.stateFolder, store.getState(), name);
    const { homeDirectory } = getHostEnv();
    const checkText = (text: string): Promise<ConfigurationErrors> => check(text, start);
    return runEditSession({ file, name, start: start.text, open, now, check: checkText, homeDirectory });
  }

  return {
    async edit(...args) {
      if (isBusy) return createEndedEditResult('a configuration is already being edited');
      isBusy = true;
      try {
        return await edit(...args);
      } catch (error) {
        return createEndedEditResult(
          `cannot write to ${sanitizeLine(setup.stateFolder)}: ${describeFileError(error).reason}`,
        );
      } finally {
        isBusy = false;
      }
    },
  };
}
