import { type Advise, lookWithTalosTui } from '../advice/steps.ts';
import { toCanonicalHost } from '../base/address.ts';
import type { MessageLine } from '../base/lines.ts';
import { buildEtcdRestoreArgs } from '../cluster/etcd/etcd.ts';
import { hasSingleControlPlane } from '../cluster/etcd/etcd-members.ts';
import { joinNodeNames, nodeName, toStepNode } from '../cluster/nodes/node.ts';
import { type ManualRestoreSnapshot, toPlannedLine, toWipeLine } from './finish-by-hand.ts';
import { isEtcdUsable, nextRestoreStep } from './next-restore.ts';
import { describeRestoreOutcome } from './restore-end.ts';
import {
  type RestoreObservation,
  type RestoreProgress,
  type RestoreQuestion,
  type RestoreStep,
  withAnswer,
  withSaveResult,
} from './restore-state.ts';
import {
  describeFailedRestores,
  describeFailedSave,
  describeRestoreWait,
  explainRestoreQuestion,
  explainWipe,
  formatJoinAdvice,
} from './restore-text.ts';
import { describeWipeLosses } from './wipe-loss.ts';

type SaveStep = Extract<RestoreStep, { readonly kind: 'save' }>;

/** What a restore would do if the user agreed to everything, up to the first step that needs the cluster. */
export interface RestorePreview {
  readonly questions: readonly RestoreQuestion[];
  readonly saves: readonly SaveStep[];
  readonly step: Exclude<RestoreStep, RestoreQuestion | SaveStep>;
  readonly memory: RestoreProgress;
}

export function previewRestore(observation: RestoreObservation, start: RestoreProgress): RestorePreview {
  const questions: RestoreQuestion[] = [];
  const saves: SaveStep[] = [];
  for (let memory = start; ;) {
    const step = nextRestoreStep(observation, memory);
    if (step.kind === 'save') {
      saves.push(step);
      memory = withSaveResult(memory, step.controlPlane, step.canAsk);
    } else if (step.kind === 'give up' || step.kind === 'accept' || step.kind === 'choose') {
      questions.push(step);
      memory = withAnswer(memory, step);
    } else return { questions, saves, step, memory };
  }
}

/** Returns the value of `step` in the JSON output of `etcd restore`. */
export function getRestoreStepLabel(observation: RestoreObservation, { step, memory }: RestorePreview) {
  if (isEtcdUsable(observation, memory)) return 'has quorum';
  return step.kind === 'wipe' || step.kind === 'recover' || step.kind === 'blocked' ? step.kind : 'unknown';
}

function formatSaveInstructions(saves: readonly SaveStep[], advise: Advise): readonly MessageLine[] {
  const running = saves.filter(({ canAsk }) => canAsk);
  return [
    ...(running.length === 0 ? [] : ['Save what each control plane still has. It may be newer than your snapshot:']),
    ...running.map(({ controlPlane }) => ({
      command: advise(lookWithTalosTui('etcd', 'snapshot', 'backups/', '-n', toCanonicalHost(controlPlane.address))),
    })),
    ...saves.filter(({ canAsk }) => !canAsk).flatMap(({ controlPlane }) => describeFailedSave(controlPlane, advise)),
  ];
}

function formatStepInstructions(
  observation: RestoreObservation,
  preview: RestorePreview,
  snapshot: ManualRestoreSnapshot,
  advise: Advise,
): readonly MessageLine[] {
  const { step } = preview;
  switch (step.kind) {
    case 'wipe':
      return [
        ...explainWipe(observation, step),
        ...describeWipeLosses(observation, preview.memory, step.controlPlanes),
        'Wipe every control plane that has data:',
        ...step.controlPlanes.map((node) => toWipeLine(advise, observation, node)),
        'When they have restarted, run this again.',
      ];
    case 'recover':
      return [
        'etcd has no data on any control plane that responds.',
        ...snapshot.before,
        `Restore the snapshot on ${nodeName(step.controlPlane)}, and on no other one:`,
        toPlannedLine(advise, step.controlPlane, ...buildEtcdRestoreArgs(snapshot)),
        `${hasSingleControlPlane(observation.nodes) ? '' : 'The others join it. One that is off now must be wiped before it joins. '}When \`${advise(lookWithTalosTui('etcd'))}\` shows all members, restart the kubelets, the network plugin and the controllers, because their caches do not notice that the database was restored.`,
      ];
    case 'wait':
      return [
        ...describeFailedRestores(observation),
        `Nothing can be done yet: ${describeRestoreWait(step)}.`,
        'Run this again in a moment, or on a terminal without --dry-run.',
      ];
    case 'advise':
      return formatJoinAdvice(advise, observation, step);
    case 'restart kubelet':
      return [
        'etcd is restored. Restart the kubelet of each worker, starting with:',
        { command: advise({ action: 'restart', node: toStepNode(step.controlPlane), service: 'kubelet' }) },
      ];
    case 'measure':
      return [];
    default:
      return describeRestoreOutcome(advise, observation, step);
  }
}

/**
 * Tells a person what the restore would do next. Plain talosctl checks nothing at its paste, so a wipe or a restore is
 * left to `command`.
 */
export function formatGuidedRestorePreview(
  observation: RestoreObservation,
  preview: RestorePreview,
  command: string,
  advise: Advise,
): readonly MessageLine[] | null {
  const { step, questions, memory } = preview;
  if (step.kind !== 'wipe' && step.kind !== 'recover') return null;
  const plan =
    step.kind === 'wipe'
      ? [
          ...explainWipe(observation, step),
          ...describeWipeLosses(observation, memory, step.controlPlanes),
          `The restore saves what it can of etcd, wipes it on ${joinNodeNames(step.controlPlanes)}, and restores the snapshot.`,
        ]
      : [`etcd has no data on any control plane that responds. The snapshot goes to ${nodeName(step.controlPlane)}.`];
  return [
    ...questions.flatMap((question) => explainRestoreQuestion(observation, question, advise)),
    ...plan,
    'To start, run this on a terminal. It checks and asks before each step:',
    { command },
  ];
}

/** Tells a script what to do now, with the commands for this cluster. */
export function formatRestorePreview(
  observation: RestoreObservation,
  preview: RestorePreview,
  snapshot: ManualRestoreSnapshot,
  advise: Advise,
): readonly MessageLine[] {
  return [
    ...preview.questions.flatMap((question) => explainRestoreQuestion(observation, question, advise)),
    ...formatSaveInstructions(preview.saves, advise),
    ...formatStepInstructions(observation, preview, snapshot, advise),
  ];
}

/** Returns the warnings that a script should see before it runs the commands. */
export function listRestoreWarnings(
  observation: RestoreObservation,
  { questions, step, memory }: RestorePreview,
  advise: Advise,
): readonly string[] {
  const risks = questions
    .filter(({ kind }) => kind !== 'give up')
    .flatMap((question) => explainRestoreQuestion(observation, question, advise).slice(0, 1));
  const stepWarnings =
    step.kind === 'wipe'
      ? [...explainWipe(observation, step), ...describeWipeLosses(observation, memory, step.controlPlanes)]
      : step.kind === 'blocked' || step.kind === 'quorum returned'
        ? describeRestoreOutcome(advise, observation, step)
        : step.kind === 'wait'
          ? [describeRestoreWait(step)]
          : [];
  return [...risks, ...stepWarnings].filter((line) => typeof line === 'string');
}
