import path from 'node:path';
import { openPlan } from '../../domain/advice/steps.ts';
import { groupControlPlanes } from '../../domain/cluster/etcd/etcd-members.ts';
import { updateRestoreProgress } from '../../domain/recovery/next-restore.ts';
import {
  formatGuidedRestorePreview,
  formatRestorePreview,
  getRestoreStepLabel,
  listRestoreWarnings,
  previewRestore,
} from '../../domain/recovery/restore-preview.ts';
import { createRestoreProgress } from '../../domain/recovery/restore-state.ts';
import { untestedTalosKey } from '../../domain/talos/tested-minor.ts';
import type { ClusterSetup } from '../../program/cluster-setup.ts';
import type { Engine } from '../../program/engine.ts';
import { acceptsUntestedTalos } from '../../program/recovery/recovery-context.ts';
import { openRestoreReader } from '../../program/recovery/restore-reader.ts';
import type { SnapshotInput } from '../../program/recovery/snapshots.ts';
import { openSnapshot, toManualRestoreSnapshot } from '../../program/recovery/snapshots.ts';
import { selectAdvise } from '../../state/advice.ts';
import { exitCodes } from '../../text/errors.ts';
import { wrapWords } from '../../text/width.ts';
import { type CommandOutput, formatJson, printWarning } from '../shared/print.ts';

const exitCodeByRestoreStep = {
  'has quorum': exitCodes.healthy,
  unknown: exitCodes.nothingRead,
  blocked: exitCodes.notHealthy,
  wipe: exitCodes.notHealthy,
  recover: exitCodes.notHealthy,
} as const;

/** Checks the snapshot and describes the next step for `talos-tui etcd restore --dry-run`. It changes nothing. */
export async function runRestoreDryRun(
  engine: Engine,
  setup: ClusterSetup,
  { typed, ageIdentity }: SnapshotInput,
  overrides: readonly string[],
  isJson = false,
): Promise<CommandOutput> {
  const { signal } = new AbortController();
  const opened = await openSnapshot(engine, setup, { typed, ageIdentity }, signal);
  if ('problem' in opened) {
    printWarning(opened.problem);
    return { text: '', exitCode: exitCodes.notHealthy };
  }
  const reader = openRestoreReader(engine, setup, opened, signal);
  const observation = await reader.observe();
  const memory = updateRestoreProgress(
    createRestoreProgress(
      reader.answers.read(observation.orders, observation.now),
      acceptsUntestedTalos({ overrides }),
    ),
    observation,
  );
  let preview = previewRestore(observation, memory);
  if (preview.step.kind === 'measure') {
    if (process.stderr.isTTY) printWarning('checking what else a wipe would delete');
    preview = previewRestore(observation, await reader.measure(observation, memory, preview.step.controlPlanes));
  }
  const advise = selectAdvise(engine.store.getState());
  const keyFlag = ageIdentity === null ? [] : ['--age-identity', path.resolve(ageIdentity)];
  const overrideFlags = memory.acceptsUntestedTalos ? ['--override', untestedTalosKey] : [];
  const command = advise(
    openPlan('etcd', 'restore', path.resolve(opened.encrypted ?? opened.file), ...keyFlag, ...overrideFlags),
  );
  const guided = isJson ? null : formatGuidedRestorePreview(observation, preview, command, advise);
  const lines = [
    ...(opened.why === null ? [] : [opened.why]),
    ...(guided ?? formatRestorePreview(observation, preview, toManualRestoreSnapshot(opened, ageIdentity), advise)),
  ];
  const step = getRestoreStepLabel(observation, preview);
  const exitCode = exitCodeByRestoreStep[step];
  if (!isJson) {
    const wrapped = lines.flatMap((line) => (typeof line === 'string' ? wrapWords(line, 80) : [`  ${line.command}`]));
    return { text: `${wrapped.join('\n')}\n`, exitCode };
  }
  const { file, encrypted, revision, isCopy, why: reason } = opened;
  const restore = {
    step,
    snapshot: { path: encrypted ?? file, isEncrypted: encrypted !== null, revision, isCopy, why: reason },
    silent: step === 'has quorum' ? [] : groupControlPlanes(observation.nodes).silent.map(({ address }) => address),
    commands: lines.flatMap((line) => (typeof line === 'string' ? [] : [line.command])),
    warnings: listRestoreWarnings(observation, preview, advise),
  };
  return { text: formatJson({ restore }), exitCode };
}
