import path from 'node:path';
import { pluralize } from '../../../domain/base/count-text.ts';
import { buildOneOffFileName } from '../../../domain/cluster/etcd/snapshot-names.ts';
import { planSnapshotCommand } from '../../../domain/preflight/planned-commands.ts';
import type { ImagePullState, PlanSurvey } from '../../../domain/preflight/survey.ts';
import type { RunPlanNode, RunSnapshot, RunState } from '../../../domain/run/types.ts';
import { explainSnapshotPause } from '../../../domain/run/undo/missing-snapshot.ts';
import { toFileNamePart } from '../../../text/file-text.ts';
import { waitForState } from '../../pause.ts';
import { refreshLiveData } from '../../preflight/read-live.ts';
import { takeEtcdSnapshot } from '../../recovery/etcd-snapshot-file.ts';
import type { HandlerOptions, PrepareResult, StatusReporter } from '../effect-handlers.ts';
import { listEndedRuns } from '../find-run.ts';
import { pullKubernetesImages } from './kubernetes-images.ts';
import { isSnapshotIntact, removeOldSnapshots } from './old-snapshots.ts';
import { abortedMessage, getCurrentPlanInput, readWithRetries, waitForSurvey } from './read.ts';

/** Returns the state of the node's image pull, or null if another image has been requested since. */
function getImagePull({ pulls }: PlanSurvey, { address, image }: RunPlanNode): ImagePullState | null {
  const entry = pulls[address];
  return entry?.image === image ? entry.pull : null;
}

function describePullFailure(survey: PlanSurvey, node: RunPlanNode): string | null {
  const pull = getImagePull(survey, node);
  if (pull?.state === 'pulled') return null;
  const reason = pull?.state === 'failed' ? pull.message : 'the pull did not finish';
  return `${node.name} cannot pull ${node.image}: ${reason}`;
}

/**
 * Pulls each node's image and waits for all pulls. Images that were already pulled are skipped unless `isAgain` is
 * set. Returns one sentence per failure.
 */
export async function pullNodeImages(
  { survey, surveyStore }: Pick<HandlerOptions, 'survey' | 'surveyStore'>,
  nodes: readonly RunPlanNode[],
  options: { readonly isAgain: boolean; readonly notify: StatusReporter; readonly signal: AbortSignal },
): Promise<readonly string[]> {
  const { isAgain, notify, signal } = options;
  const reportProgress = (state: PlanSurvey): void => {
    const done = nodes.filter((node) => getImagePull(state, node)?.state === 'pulled').length;
    notify(`image pulled on ${done} of ${nodes.length} ${nodes.length === 1 ? 'node' : 'nodes'}`);
  };
  survey.start();
  const images = nodes.flatMap(({ address, image }) => (image === null ? [] : [[address, image]]));
  survey.pull(Object.fromEntries(images), { isAgain, signal });
  let reportedPulls: PlanSurvey['pulls'] | null = null;
  const isOver = (state: PlanSurvey): boolean => {
    if (state.pulls !== reportedPulls) reportProgress(state);
    reportedPulls = state.pulls;
    return nodes.every((node) => getImagePull(state, node)?.state !== 'pulling');
  };
  await waitForState(surveyStore, isOver, signal);
  return nodes.flatMap((node) => describePullFailure(surveyStore.getState(), node) ?? []);
}

type SnapshotResult = { readonly snapshot: RunSnapshot } | { readonly problem: string };

/** Saves and verifies an etcd snapshot, unless this run already has one. */
async function takeRunSnapshot(options: HandlerOptions, state: RunState, signal: AbortSignal): Promise<SnapshotResult> {
  const { snapshot, plan } = state;
  if (snapshot && (await isSnapshotIntact(snapshot))) return { snapshot };
  const name = plan.step?.from ?? plan.task.kind;
  const planned = planSnapshotCommand(getCurrentPlanInput(options, plan.choices), name);
  if (planned === null) {
    return {
      problem: 'cannot take an etcd snapshot, because no control plane with a healthy member responds',
    };
  }
  const names = [plan.clusterName, name].map(toFileNamePart).join('-');
  const owner = { name: names, key: options.cluster.getState().clusterKey };
  const file = path.join(options.snapshotsFolder, buildOneOffFileName(owner, options.now()));
  const { client } = options;
  const { node, endpoint } = planned;
  return takeEtcdSnapshot({
    node,
    path: file,
    signal,
    take: (unverified, limits) => client.takeSnapshot(node, unverified, { endpoint, ...limits }),
  });
}

async function removeEarlierSnapshots(
  options: HandlerOptions,
  { plan }: RunState,
  newest: RunSnapshot,
  report: StatusReporter,
): Promise<void> {
  const ended = listEndedRuns(path.dirname(options.snapshotsFolder), plan.clusterId);
  const removed = await removeOldSnapshots(
    newest,
    ended.flatMap((run) => run.state.snapshot ?? []),
  );
  if (removed > 0) report(`deleted ${pluralize(removed, 'etcd snapshot')} of earlier runs`);
}

/** Each remaining node is listed once, with its next image. */
function listNodesToUpgrade({ plan, nodes }: RunState): readonly RunPlanNode[] {
  const remaining = plan.nodes.filter(({ image }, index) => {
    const state = nodes[index]?.state;
    return image !== null && state !== 'done' && state !== 'skipped';
  });
  return remaining.filter(
    (planNode, index) => remaining.findIndex(({ address }) => address === planNode.address) === index,
  );
}

/** Prepares the run before its first node. This takes nothing down. `onPull` is called before the images are pulled. */
export async function prepareRun(
  options: HandlerOptions,
  state: RunState,
  report: StatusReporter,
  signal: AbortSignal,
  onPull = (): void => {},
): Promise<PrepareResult> {
  const { snapshot: before } = state;
  if (options.cluster.getState().readOnly) {
    return { problems: ['this session is read-only: nothing is changed'], snapshot: before };
  }
  report('reading all nodes again');
  const remaining = listNodesToUpgrade(state);
  const readError =
    (await readWithRetries(refreshLiveData, options, report, signal)) ??
    (remaining.length > 0 ? await waitForSurvey(options, signal) : null);
  if (readError !== null) return { problems: [readError], snapshot: before };
  report('taking an etcd snapshot');
  const result = await takeRunSnapshot(options, state, signal);
  const taken = 'problem' in result ? { snapshot: null, snapshotProblem: result.problem } : result;
  const pause = 'problem' in result ? explainSnapshotPause(state, result.problem) : null;
  if (pause !== null) return { problems: [pause], ...taken };
  if (taken.snapshot) await removeEarlierSnapshots(options, state, taken.snapshot, report);
  if (signal.aborted) return { problems: [abortedMessage], ...taken };
  onPull();
  const problems =
    remaining.length === 0
      ? await pullKubernetesImages(options, state, report, signal)
      : await pullNodeImages(options, remaining, { isAgain: false, notify: report, signal });
  return { problems, ...taken };
}
