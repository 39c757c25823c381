import type { ReadResult } from '../../domain/base/freshness.ts';
import { createTargetValidator, type TargetValidator } from '../../state/preflight/validator.ts';
import { runLocalProgram } from '../../talosctl/child-process.ts';
import { type TalosctlExecutable, toTalosctlProcess } from '../../talosctl/commands.ts';
import { readTalosctlVersion } from '../../talosctl/program-version.ts';
import { validateConfiguration } from '../../talosctl/validate-configuration.ts';
import type { ClusterSetup } from '../cluster-setup.ts';
import type { Engine } from '../engine.ts';

async function readLocalVersion(program: TalosctlExecutable, signal: AbortSignal): Promise<ReadResult<string>> {
  const result = await readTalosctlVersion(
    {
      run: ({ command, timeoutMs }) =>
        runLocalProgram({ ...toTalosctlProcess(program, command), folder: '/', timeoutMs, signal }),
    },
    signal,
  );
  return 'version' in result ? { value: result.version } : result;
}

/** Lets plans validate configurations with the talosctl programs on this computer. */
export function openTargetValidator(engine: Engine, { program, settings, transport }: ClusterSetup): TargetValidator {
  // The simulated talosctl has the same rules for every version.
  if (transport.isPractice) return async () => {};
  const abort = new AbortController();
  const { signal } = abort;
  engine.beforeStop(async () => abort.abort());
  const localProgram = { path: program.file, readVersion: () => readLocalVersion(program, signal) };
  return createTargetValidator({
    cluster: engine.store,
    surveyStore: engine.surveyStore,
    client: engine.client,
    channel: engine.feed,
    validate(text, { program: { path, minor }, platform }) {
      const talosctl = minor === null ? program : { file: path, leadingArguments: [], environment: {} };
      return validateConfiguration(text, platform, { talosctl, run: runLocalProgram, signal });
    },
    ...(settings.jumpHost?.mode === 'remote' && { localProgram }),
    signal,
  });
}
