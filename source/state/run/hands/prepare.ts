import path from 'node:path';
import { planSnapshotCommand } from '../../../domain/preflight/planned-commands.ts';
import type { ImagePullState, PlanSurvey } from '../../../domain/preflight/survey.ts';
import type { RunPlanNode, RunSnapshot, RunState } from '../../../domain/run/types.ts';
import { buildOneOffFileName } from '../../../domain/snapshot-names.ts';
import { pluralize } from '../../../domain/words.ts';
import { toFileNamePart } from '../../../text/file-words.ts';
import { whenIs } from '../../pause.ts';
import { readLive } from '../../preflight/read-live.ts';
import { takeSnapshot as takeVerifiedSnapshot } from '../../snapshot-file.ts';
import { endedRuns } from '../find-run.ts';
import type { HandlerOptions, StatusReporter } from '../hands.ts';
import { isStillThere, removeOldSnapshots } from './old-snapshots.ts';
import { awaitSurvey, inputNow, notWanted } from './read.ts';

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
 * Pulls each node's image and waits for all pulls. An image is pulled again only if it has since disappeared. Returns
 * one sentence per failure.
 */
export async function pullImages(
  { survey, surveyStore }: Pick<HandlerOptions, 'survey' | 'surveyStore'>,
  nodes: readonly RunPlanNode[],
  how: { readonly isAgain: boolean; readonly notify: StatusReporter; readonly signal: AbortSignal },
): Promise<readonly string[]> {
  const { isAgain, notify, signal } = how;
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
  await whenIs(surveyStore, isOver, signal);
  return nodes.flatMap((node) => describePullFailure(surveyStore.getState(), node) ?? []);
}

type Taken = { readonly snapshot: RunSnapshot } | { readonly problem: string };

/** Saves and verifies an etcd snapshot, unless this run already has one. */
async function takeSnapshot(options: HandlerOptions, state: RunState, signal: AbortSignal): Promise<Taken> {
  const { snapshot, plan } = state;
  if (snapshot && (await isStillThere(snapshot))) return { snapshot };
  const name = plan.step?.from ?? plan.task.kind;
  const planned = planSnapshotCommand(inputNow(options, plan.choices), name);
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
  const taken = await takeVerifiedSnapshot({
    node,
    path: file,
    signal,
    take: (unverified, limits) => client.takeSnapshot(node, unverified, { endpoint, ...limits }),
  });
  return taken;
}

interface Prepared {
  readonly problems: readonly string[];
  readonly snapshot: RunSnapshot | null;
}

/** Each remaining node is listed once, with its next image. */
function nodesAhead({ plan, nodes }: RunState): readonly RunPlanNode[] {
  const ahead = plan.nodes.filter(({ image }, index) => {
    const state = nodes[index]?.state;
    return image !== null && state !== 'done' && state !== 'skipped';
  });
  return ahead.filter((one, index) => ahead.findIndex(({ address }) => address === one.address) === index);
}

/** Prepares the run before its first node. This takes nothing down. */
export async function prepare(
  options: HandlerOptions,
  state: RunState,
  report: StatusReporter,
  signal: AbortSignal,
): Promise<Prepared> {
  const { snapshot: before } = state;
  if (options.cluster.getState().readOnly) {
    return { problems: ['this session is read-only: nothing is changed'], snapshot: before };
  }
  report('reading all nodes again');
  const ahead = nodesAhead(state);
  const unread = (await readLive(options, signal)) ?? (ahead.length > 0 ? await awaitSurvey(options, signal) : null);
  if (unread !== null) return { problems: [unread], snapshot: before };
  report('taking an etcd snapshot');
  const taken = await takeSnapshot(options, state, signal);
  if ('problem' in taken) return { problems: [taken.problem], snapshot: null };
  const { snapshot } = taken;
  const ended = endedRuns(path.dirname(options.snapshotsFolder), state.plan.clusterId);
  const removed = await removeOldSnapshots(
    snapshot,
    ended.flatMap((run) => run.state.snapshot ?? []),
  );
  if (removed > 0) report(`deleted ${pluralize(removed, 'etcd snapshot')} of earlier runs`);
  const problems = signal.aborted
    ? [notWanted]
    : ahead.length === 0
      ? []
      : await pullImages(options, ahead, { isAgain: false, notify: report, signal });
  return { problems, snapshot };
}
