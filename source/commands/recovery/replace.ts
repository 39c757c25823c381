import { readTypedAddresses } from '../../domain/deploy/addresses.ts';
import { type NodeRecord, nodeName, roleOfNode } from '../../domain/node.ts';
import { nextReplacement, type Remains, type ReplacementStep } from '../../domain/recovery/replacement.ts';
import { snapshotSources } from '../../domain/recovery/snapshots.ts';
import type { Engine } from '../../program/engine.ts';
import type { ProgramOptions } from '../../program/program-options.ts';
import { openSnapshots, snapshotSentences } from '../../program/recovery/snapshots.ts';
import { remainsIn, selectMembers } from '../../state/selectors.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { exitCodes } from '../../text/errors.ts';
import { namedNodes, whileAnswered } from '../shared/read-cluster.ts';
import { usage } from '../usage.ts';
import { openLiveView } from '../view/open.ts';
import { change } from './change.ts';
import { type RecoveryJob, withJob } from './job.ts';
import { takeFrom } from './snapshot.ts';

export type { RecoveryJob };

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
