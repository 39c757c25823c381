import { getLastValue } from '../../domain/loaded.ts';
import { kubernetesOverviewLines } from '../../domain/upgrade-k8s/outlook.ts';
import { unconfirmedPatches } from '../../program/drift/drift.ts';
import type { ClusterSetup } from '../../program/find.ts';
import type { ProgramOptions } from '../../program/program-options.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { exitCodes } from '../../text/errors.ts';
import { finishRun, waitForRunLookup } from '../run/run-flow.ts';
import type { PlainSession } from '../run/talk.ts';
import { openTalk } from '../run/talk.ts';
import { hasUpgraded, updateFolder } from '../run/update-folder.ts';
import { askAboutPatches } from '../shared/assign-patches.ts';
import { confirmOverrides } from '../shared/overrides.ts';
import { withCluster } from '../shared/print.ts';
import { option } from '../shared/question.ts';
import { withAllNodes } from '../shared/read-cluster.ts';
import { finishManifests } from '../upgrade-k8s/manifests.ts';
import type { ApplyRequest } from './command.ts';
import { planLines, readPlan } from './plan.ts';

/**
 * Shows the plan and starts it.
 * @param isUpgradeFinished - true if the upgrade has just finished, so an empty plan is not reported
 * @returns the exit code if nothing was started, or null if a run has started
 */
async function begin(
  talk: PlainSession,
  setup: ClusterSetup,
  wanted: ApplyRequest,
  isDone: boolean,
): Promise<number | null> {
  const { engine, opened, dialogue, conclude } = talk;
  const { power, upgrade } = opened;
  const first = wanted.upgrade ? 'reading the images on the nodes' : 'comparing the nodes with the folder';
  if (!isDone) await dialogue.say([first]);
  const read = await readPlan(engine, opened, wanted);
  const isAssigned =
    !wanted.upgrade &&
    read.plan.verdict !== 'ready' &&
    (await askAboutPatches(dialogue, await unconfirmedPatches(engine, setup)));
  const { request, plan, outlook } = isAssigned ? await readPlan(engine, opened, wanted) : read;
  if (isDone && plan.nodes.length === 0) return exitCodes.healthy;
  await dialogue.say([...(outlook ? kubernetesOverviewLines(outlook) : []), ...planLines(plan, upgrade.shown)]);
  if (plan.nodes.length === 0) return exitCodes.healthy;
  if (plan.verdict !== 'ready') {
    await dialogue.say(['nothing was started: see above']);
    conclude();
    return exitCodes.notHealthy;
  }
  if (!(await confirmOverrides(dialogue, plan))) {
    await dialogue.say(['nothing was started']);
    conclude();
    return exitCodes.notHealthy;
  }
  const answer = await dialogue.ask({
    key: 'apply',
    text: [
      wanted.upgrade
        ? 'You confirm each part of the control plane once, and each kubelet.'
        : 'Nothing changes before you confirm it, node by node.',
    ],
    typed: null,
    options: [option('start'), option('quit')],
    other: null,
    isByLabel: true,
  });
  if (answer.kind !== 'option' || answer.index !== 0) return exitCodes.notHealthy;
  const refusal = power.begin(request);
  if (refusal === null) return null;
  await dialogue.say([`nothing was started: ${refusal}`]);
  conclude();
  return exitCodes.notHealthy;
}

/**
 * Finishes an interrupted run, if there is one.
 * @returns the exit code if no new run can start now, or else whether that run completed an upgrade
 */
async function finishFirst(
  { engine, opened, dialogue }: PlainSession,
  { nodes, upgrade: wanted }: ApplyRequest,
): Promise<number | boolean> {
  const { upgrade } = opened;
  const { run } = upgrade;
  if (run.getState().kind === 'none') return false;
  const { clusterName, context } = engine.store.getState();
  const found = run.unfinished(getLastValue(clusterName) ?? context) ?? 'another run has not ended yet';
  const next = nodes.length === 0 ? 'the nodes are' : `${nodes.join(', ')} ${nodes.length === 1 ? 'is' : 'are'}`;
  const then = wanted ? 'the images on the nodes are read' : `${next} compared with the folder`;
  await dialogue.say([found, `this comes first; then ${then}`]);
  const exitCode = await finishRun(upgrade, dialogue, Date.now);
  const isUpgraded = exitCode === exitCodes.healthy && hasUpgraded(run.getState());
  run.dismiss();
  return run.getState().kind === 'none' ? isUpgraded : exitCode;
}

async function applyToCluster(setup: ClusterSetup, wanted: ApplyRequest, shutdown: Shutdown): Promise<number> {
  const talk = openTalk(setup, null, shutdown);
  const { upgrade } = talk.opened;
  upgrade.run.open();
  await waitForRunLookup(upgrade.run);
  const first = await finishFirst(talk, wanted);
  const exitCode =
    typeof first === 'number'
      ? first
      : ((await begin(talk, setup, wanted, wanted.upgrade !== undefined && first)) ??
        (await finishRun(upgrade, talk.dialogue, Date.now)));
  const isUpgraded = exitCode === exitCodes.healthy || hasUpgraded(upgrade.run.getState());
  if (wanted.upgrade && isUpgraded) {
    await updateFolder(talk, setup);
    await finishManifests(talk, setup);
  }
  return exitCode;
}

/**
 * Runs `talos-tui apply` with plain output and prompts. An interrupted run is finished first.
 * @throws AppError `configuration` if there is no talosconfig
 */
export async function runApply(program: ProgramOptions, wanted: ApplyRequest, shutdown: Shutdown): Promise<void> {
  await withCluster(program, shutdown, (found) =>
    applyToCluster(wanted.upgrade ? withAllNodes(found) : found, wanted, shutdown),
  );
}
