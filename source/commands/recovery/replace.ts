import { logHint } from '../../domain/actions/judge.ts';
import type { ActionRequest, ActionState } from '../../domain/actions/types.ts';
import { readTypedAddresses } from '../../domain/deploy/addresses.ts';
import { lastValue } from '../../domain/loaded.ts';
import { type NodeRecord, nodeName, roleOfNode } from '../../domain/node.ts';
import { nextReplacement, type Remains, type ReplacementStep } from '../../domain/recovery/replacement.ts';
import { snapshotSources } from '../../domain/recovery/snapshots.ts';
import { type GuardedCommand, whyNotAllowed } from '../../domain/roles.ts';
import { openActions } from '../../program/actions/actions.ts';
import { type Engine, startEngine, whenWhole } from '../../program/engine.ts';
import type { ClusterSetup } from '../../program/find.ts';
import type { ProgramOptions } from '../../program/program-options.ts';
import { openSnapshots, snapshotSentences } from '../../program/recovery/snapshots.ts';
import { findClusterId } from '../../program/run/unfinished-run.ts';
import { shownCommand } from '../../program/shown-command.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { isTooEarly } from '../../state/deploy/deployment.ts';
import { pause } from '../../state/pause.ts';
import { unfinishedRun } from '../../state/run/find-run.ts';
import { remainsIn, selectMembers } from '../../state/selectors.ts';
import { isSettled, whenSettled } from '../../state/settled.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { exitCodes } from '../../text/errors.ts';
import { wrapWords } from '../../text/width.ts';
import type { ActionsSource } from '../../ui/data-sources.ts';
import { phaseOf, whenIn } from '../actions/action.ts';
import { previewOfStep } from '../actions/preview.ts';
import { openVoice, type Prompter } from '../actions/run.ts';
import { warn, withCluster } from '../shared/print.ts';
import { namedNodes, readDeadlineMs, whileAnswered, withAllNodes } from '../shared/read-cluster.ts';
import { usage } from '../usage.ts';
import { openLiveView } from '../view/open.ts';
import { takeFrom } from './snapshot.ts';

/** A dialogue about a cluster that changes it, one confirmed step after the other. */
export interface RecoveryJob {
  readonly engine: Engine;
  readonly found: ClusterSetup;
  readonly voice: Prompter;
  readonly actions: ActionsSource;
  /** What a run of talos-tui may still do to the nodes. */
  readonly warnings: readonly string[];
  /** What stays if it ends here, and how to continue. */
  readonly left: string;
  /** The user knows how it has ended: nothing more is said when the program ends. */
  readonly conclude: () => void;
}

/** Sentences break between words. A command stays in one line, so that it can be copied. */
function wrapping(voice: Prompter): Prompter {
  const wrapped = (line: string): readonly string[] =>
    line === '' || line.startsWith('command: ') ? [line] : wrapWords(line, process.stdout.columns || 80);
  return { ...voice, say: (lines) => voice.say(lines.flatMap(wrapped)) };
}

/** Says what a step waits for, whenever that changes: a machine needs minutes to restart. @returns ends it */
function tellProgress({ actions, voice }: RecoveryJob): () => void {
  let said = '';
  return actions.subscribe(() => {
    const state = actions.getState();
    const words = state?.progress[0]?.words ?? '';
    if (words === said || !['working', 'watching'].includes(phaseOf(state) ?? '')) return;
    said = words;
    if (words !== '') void voice.say([words]);
  });
}

/** Saves what etcd has before it is changed. @returns whether that went well */
async function save({ engine, found, voice }: RecoveryJob): Promise<boolean> {
  const sources = snapshotSources(selectMembers(engine.store.getState()), []);
  const snapshots = openSnapshots(engine, found);
  await voice.say(['saving an etcd snapshot first']);
  const taken = await takeFrom(sources, snapshots, snapshots.suggestedPath());
  const isTaken = 'snapshot' in taken;
  await voice.say(
    isTaken ? snapshotSentences(taken) : ['nothing was changed, because there is no etcd snapshot'],
  );
  return isTaken;
}

/** How often a control plane that is still starting is told again, and after how long, in ms. */
const mostTries = 60;
const againMs = 2000;

/** Shows a step with its command and its risks, and has its name typed. @returns false if it is blocked */
async function agree({ found, voice, warnings }: RecoveryJob, asked: ActionState): Promise<boolean> {
  const [step] = asked.plan.steps;
  if (!step || phaseOf(asked) === 'failed') {
    const words = asked.progress[0]?.words ?? null;
    await voice.say([`blocked: ${step?.blocked.join('; ') || (words ?? 'it cannot be done')}`]);
    return false;
  }
  const shown = previewOfStep(step, (one) => shownCommand(one, found.way.identity), warnings);
  await voice.say([
    asked.plan.title,
    ...shown.does,
    ...(shown.command === null ? [] : [`command: ${shown.command}`]),
    ...shown.findings.map(({ status, reason }) => `${status}: ${reason}`),
  ]);
  await voice.confirm(step.word, asked.plan.title);
  return true;
}

/** The words of the live view name a key that opens a log. */
const withoutKey = (words: string, { plan }: ActionState): string => {
  const [step] = plan.steps;
  const [service, name] = step?.name.split(' on ') ?? [];
  return words.replace(logHint(), `for its log, run: talos-tui logs ${name} -s ${service}`);
};

/** Checks a step, and does it once its name was typed. @returns whether it was done */
export async function change(job: RecoveryJob, request: ActionRequest): Promise<boolean> {
  const { voice, actions } = job;
  const refusal = actions.begin(request);
  if (refusal !== null) {
    await voice.say([`nothing was changed: ${refusal}`]);
    return false;
  }
  let isAgreed = false;
  for (let tries = 1; ; ) {
    const asked = await whenIn(actions, 'confirming', 'failed');
    if ((!isAgreed || phaseOf(asked) === 'failed') && !(await agree(job, asked))) {
      actions.close();
      return false;
    }
    // If the check is too old by now, it is made again.
    isAgreed = actions.confirm(asked.ticket, asked.plan.steps[0]?.word ?? '');
    if (!isAgreed) continue;
    const stopTelling = tellProgress(job);
    const ended = await whenIn(actions, 'done', 'failed');
    stopTelling();
    const isDone = phaseOf(ended) === 'done';
    const words = ended.progress[0]?.words ?? (isDone ? 'done' : 'failed');
    if (isDone || !isTooEarly.test(words) || tries === mostTries) {
      await voice.say([withoutKey(words, ended)]);
      actions.close();
      return isDone;
    }
    tries += 1;
    await pause(againMs);
    actions.retry();
  }
}

const joinLines = (node: NodeRecord): readonly string[] => [
  `Nothing is left of ${nodeName(node)} in etcd and Kubernetes.`,
  'Now boot the new machine from the Talos image. To add it later, run: talos-tui deploy ADDRESS',
  'It joins with the secrets of this cluster. Never run talosctl bootstrap for it: that would make a second cluster.',
  ...(roleOfNode(node) === 'worker'
    ? []
    : ['It counts for quorum once `talos-tui etcd` shows it as a member.']),
  `If ${nodeName(node)} ever starts again, wipe its disk first.`,
];

/**
 * What is left of the node, without what was removed just now.
 *
 * @param found - as it was listed first: a machine that is in no other list leaves the live view with its member
 */
export async function remainsOf(
  { store, kubernetesNodes }: Pick<Engine, 'store' | 'kubernetesNodes'>,
  found: NodeRecord,
  removed: readonly string[],
): Promise<Remains> {
  await kubernetesNodes.read();
  const remains = remainsIn(store.getState(), found);
  const isThere = (name: string): boolean => !removed.includes(name);
  return {
    ...remains,
    listed: remains.listed.filter(isThere),
    objects: remains.objects?.filter(({ name }) => isThere(name)) ?? null,
  };
}

function whyUnknown({ store }: Engine): string {
  const { kubernetesNodes } = store.getState();
  const why = 'error' in kubernetesNodes ? kubernetesNodes.error.message : 'timed out';
  return `Kubernetes does not report its Node objects, so one of this node may be left: ${why}. Run the command again later.`;
}

/** Says how it ended. @returns the exit code */
async function end(
  { voice, engine }: RecoveryJob,
  node: NodeRecord,
  step: Exclude<ReplacementStep, { readonly kind: 'clean up' }>,
): Promise<number> {
  if (step.kind === 'join') {
    await voice.say(joinLines(node));
    return exitCodes.healthy;
  }
  await voice.say([step.kind === 'unknown' ? whyUnknown(engine) : step.words]);
  return exitCodes.notHealthy;
}

async function replaceNode(job: RecoveryJob, node: NodeRecord): Promise<number> {
  const removed: string[] = [];
  for (;;) {
    const step = nextReplacement(await remainsOf(job.engine, node, removed));
    if (step.kind !== 'clean up') return end(job, node, step);
    const { request, needsSnapshot } = step;
    const isDone = (!needsSnapshot || (await save(job))) && (await change(job, request));
    if (!isDone) {
      await job.voice.say([job.left]);
      return exitCodes.notHealthy;
    }
    removed.push('memberId' in request ? request.memberId : request.name);
  }
}

const isNamed = (state: ClusterState): boolean => isSettled(state) || state.clusterName.status === 'ok';

const leftWords = 'What was done until now stays. To continue, run the same command again.';
const practiceWords = 'The practice cluster ends with talos-tui.';

/**
 * Reads the whole cluster, and begins a dialogue.
 *
 * @param needed - what the session must be allowed to do
 * @throws AppError `configuration` for wrong usage, and without a talosconfig
 */
export async function withJob(
  program: ProgramOptions,
  needed: GuardedCommand,
  shutdown: Shutdown,
  work: (job: RecoveryJob) => Promise<number>,
): Promise<void> {
  await withCluster(program, shutdown, async (given) => {
    const found = withAllNodes(given);
    const refusal = whyNotAllowed(found.settings, needed);
    if (refusal !== null) {
      warn(`nothing was changed: ${refusal}`);
      return exitCodes.notHealthy;
    }
    const engine = startEngine({ ...found, keepUp: true });
    shutdown.onCleanUp('processes', engine.stop);
    warn('reading the cluster');
    // Without quorum, neither etcd nor Kubernetes answers. A restore reads the nodes again before each step.
    if (needed === 'bootstrap') await whenSettled(engine.store, readDeadlineMs, isNamed);
    else await whenWhole(engine, readDeadlineMs);
    const state = engine.store.getState();
    const actions = openActions(engine, found, () => null);
    const clusterId = await findClusterId(engine);
    const run = unfinishedRun(found.stateFolder, lastValue(state.clusterName) ?? state.context, clusterId);
    const warnings = run === null ? [] : [run];
    const voice = wrapping(openVoice(shutdown));
    let isOver = false;
    const conclude = (): void => {
      isOver = true;
    };
    const left = found.faults === null ? leftWords : practiceWords;
    shutdown.onCleanUp('screen', async () => {
      // Ctrl+C leaves "^C" on its line.
      if (!isOver) await voice.say(['', left]);
    });
    const exitCode = await work({ engine, found, voice, actions, warnings, left, conclude });
    conclude();
    return exitCode;
  });
}

/** @returns the addresses of the new machine; none: it is added later. Practice machines have no successor */
async function askForSuccessor({ voice, found }: RecoveryJob): Promise<readonly string[]> {
  while (found.faults === null) {
    const typed = await voice.request('the address of the new machine to add it now', 'add it later');
    if (typed === null) break;
    const read = readTypedAddresses(typed);
    if (!('problem' in read)) return read.addresses;
    await voice.say([read.problem]);
  }
  return [];
}

/**
 * `talos-tui replace NODE`: removes what is left of a dead machine, one confirmed step after the other. Then the deployment adds its
 * successor.
 *
 * @throws AppError `configuration` for wrong usage, and without a talosconfig
 */
export async function runReplace(program: ProgramOptions, typed: string, shutdown: Shutdown): Promise<void> {
  const endDialogue = shutdown.beginPart();
  await withJob(program, 'etcd remove member', shutdown, async (job) => {
    const state = job.engine.store.getState();
    const [node] = whileAnswered(state, () => namedNodes([typed], state));
    if (!node) throw usage(`no node ${JSON.stringify(typed)}`);
    const exitCode = await replaceNode(job, node);
    job.conclude();
    const addresses = exitCode === exitCodes.healthy ? await askForSuccessor(job) : [];
    if (addresses.length === 0) return exitCode;
    await endDialogue();
    const replacesControlPlane = roleOfNode(node) === 'controlplane';
    await openLiveView(program, { deploy: addresses, replacesControlPlane }, shutdown);
    // From now on, the screen ends the program.
    return new Promise<never>(() => {});
  });
}
