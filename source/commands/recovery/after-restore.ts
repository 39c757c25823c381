import { wipeEtcdCommand } from '../../domain/etcd.ts';
import { type NodeRecord, nodeName, nodeNames } from '../../domain/node.ts';
import {
  latecomersOf,
  outsidersOf,
  type RestoreOrders,
  staleKubelets,
} from '../../domain/recovery/restore.ts';
import { selectNodeNames, selectNodes } from '../../state/selectors.ts';
import { exitCodes } from '../../text/errors.ts';
import { change } from './change.ts';
import { shownFor } from './restore.ts';
import {
  brokenMs,
  isApartOn,
  lookAtRestore,
  type Restore,
  restartMs,
  volumesOfNode,
  wait,
} from './restore-job.ts';

/** It was off during the restore, and can only join without its old data. */
async function sayOld(restore: Restore, node: NodeRecord): Promise<void> {
  const { found, voice } = restore.job;
  const command = wipeEtcdCommand(isApartOn(node, await volumesOfNode(restore, node)) ?? false);
  await voice.say([
    `etcd on ${nodeName(node)} has data from before the restore, so it cannot join. Start no other old control plane: together they would be a second cluster.`,
    'Wipe it in another terminal. This also deletes its local volumes and images:',
    { command: shownFor(found)(node, ...command) },
  ]);
}

/** Members usually join within this time, in ms. */
const joinMs = 5 * 60_000;

/** Nobody should look at a line that does not change for an hour. */
async function sayLate(
  { job: { voice } }: Restore,
  late: readonly NodeRecord[],
  waited: number,
  told: Set<string>,
): Promise<void> {
  const open = late.filter(({ address }) => !told.has(address));
  if (waited < joinMs || open.length === 0) return;
  for (const { address } of open) told.add(address);
  await voice.say([
    `Kubernetes works already. To see why ${nodeNames(open)} ${open.length === 1 ? 'does' : 'do'} not join, run in another terminal:`,
    ...open.map((node) => ({ command: `talos-tui logs ${nodeName(node)} -s etcd` })),
    'You can leave with Ctrl+C, and continue later with the same command.',
  ]);
}

/** What is missing until the others have joined; null if nothing is. `late`: null if the restored one has no leader. */
function missingIn(nodes: readonly NodeRecord[], address: string, wiped: ReadonlySet<string>) {
  const late = latecomersOf(nodes, address);
  if (late === null) {
    const restored = nodes.filter((node) => node.address === address);
    return { late, words: `waiting for etcd on ${nodeNames(restored)}, which was restored` };
  }
  if (late.length > 0) {
    return { late, words: `waiting for ${nodeNames(late)} to join etcd, which can take some minutes` };
  }
  const away = nodes.filter((node) => wiped.has(node.address) && node.contact.state !== 'answering');
  return away.length === 0 ? null : { late, words: `waiting for ${nodeNames(away)} to restart` };
}

/** Waits until the others have joined the restored etcd. @returns false if that has no leader, so that nothing is known of them */
async function whenJoined(restore: Restore, address: string): Promise<boolean> {
  const told = new Set<string>();
  /** The user was told to wipe them. */
  const wiped = new Set<string>();
  for (;;) {
    const { nodes } = await lookAtRestore(restore);
    const missing = missingIn(nodes, address, wiped);
    if (missing === null) return true;
    const { late, words } = missing;
    const waited = await wait(restore, words);
    if (waited < brokenMs) continue;
    if (late === null) return false;
    if (late.length === 0 && waited > restartMs) return true;
    for (const node of outsidersOf(nodes, address).filter((one) => !wiped.has(one.address))) {
      wiped.add(node.address);
      await sayOld(restore, node);
    }
    await sayLate(restore, late, waited, told);
  }
}

/** The others join, and what watched Kubernetes during the restore starts anew. @returns the exit code */
export async function settle(
  restore: Restore,
  { address, at: restoredAt }: NonNullable<RestoreOrders['restore']>,
): Promise<number> {
  const { job, lost } = restore;
  const name = selectNodeNames(job.engine.store.getState())(address);
  if (!(await whenJoined(restore, address))) {
    await job.voice.say([
      `etcd on ${name} was restored, and has no leader now. The others may still have their old data.`,
      `Start ${name} again if it is off. Then run this command again.`,
    ]);
    return exitCodes.notHealthy;
  }
  for (;;) {
    const { nodes } = await lookAtRestore(restore);
    const [node] = staleKubelets(nodes, restoredAt);
    if (!node) break;
    const targets = [{ address: node.address, service: 'kubelet' }];
    if (await change(job, { kind: 'service', verb: 'restart', targets })) continue;
    await job.voice.say([
      'etcd is restored. To restart the kubelets that are left, run the same command again.',
    ]);
    return exitCodes.notHealthy;
  }
  const given = selectNodes(job.engine.store.getState().nodes).filter(({ address: one }) => lost.has(one));
  await job.voice.say([
    'etcd is restored, and all control planes that respond are members.',
    'The network plugin and other controllers still miss that the database went back. Restart them:',
    { command: 'kubectl -n kube-system rollout restart daemonset,deployment' },
    'Do the same in the namespaces of your operators, e.g. for storage and certificates.',
    ...given.map(
      (node) => `To remove what is left of ${nodeName(node)}, run: talos-tui replace ${nodeName(node)}`,
    ),
  ]);
  return exitCodes.healthy;
}
