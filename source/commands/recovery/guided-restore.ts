import { readdir } from 'node:fs/promises';
import path from 'node:path';
import { hostOf } from '../../domain/address.ts';
import { timeSince } from '../../domain/age.ts';
import { freshStatus } from '../../domain/etcd.ts';
import { planesOf } from '../../domain/etcd-members.ts';
import { type NodeRecord, nodeName, nodeNames } from '../../domain/node.ts';
import type { RestoreOrders } from '../../domain/recovery/restore.ts';
import {
  etcdFailure,
  etcdWaitsFor,
  lostWithEphemeral,
  mayBeReplaced,
} from '../../domain/recovery/restore.ts';
import { backupsOf, newerBackup, whyForeign } from '../../domain/recovery/snapshots.ts';
import type { ProgramOptions } from '../../program/program-options.ts';
import { clusterIn, openSnapshot, openSnapshots } from '../../program/recovery/snapshots.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { exitCodes } from '../../text/errors.ts';
import { settle } from './after-restore.ts';
import { change } from './change.ts';
import { withJob } from './job.ts';
import { restoreLines, shownFor } from './restore.ts';
import {
  beginRestore,
  brokenMs,
  isApartOn,
  lookAtRestore,
  type Restore,
  type RestoreSight,
  readUsage,
  restartMs,
  volumesOfNode,
  wait,
} from './restore-job.ts';
import { takeFrom } from './snapshot.ts';

const minute = 60_000;
/** After this time, a control plane that still waits has lost the order to restore, by a restart. */
const orderMs = 2 * minute;
/** So long after the order, a restored etcd may still be starting. */
const settleMs = 30 * minute;
/** So long after a restore, kubelets may still have to be restarted. */
const afterwardsMs = 24 * 60 * minute;

/** A control plane that is started again may save etcd. One that is given up must never come back with its old data. */
async function giveUp({ job: { voice }, lost }: Restore, node: NodeRecord, orders: RestoreOrders) {
  const name = nodeName(node);
  const { restore } = orders;
  const replaced = mayBeReplaced(node, orders)
    ? [
        `A member of this name or address was removed from etcd before. If this is that machine, continue without it.`,
      ]
    : [];
  const order =
    restore?.address === node.address
      ? [
          `It was told to restore etcd ${timeSince(restore.at, Date.now())} ago: if etcd runs there, another restore makes a second cluster.`,
        ]
      : [];
  await voice.say([
    `${name} (${hostOf(node.address)}) does not respond. First try to start it again: that is better than any restore.`,
    'If it runs and only the network is broken, repair that.',
    ...replaced,
    ...order,
    'If it is lost for good, wipe its disk before you ever start it again. Else it may form a second cluster.',
  ]);
  await voice.confirm(name, 'continue without it');
  lost.add(node.address);
}

/** Its name has the revision: another talos-tui that continues can compare it, too. */
const savedIn = ({ job: { found } }: Restore): string => path.join(found.stateFolder, 'snapshots');

/**
 * Saves what each control plane still has, before the first one is wiped; also of one that has come back since.
 *
 * @returns false if this machine cannot save it, e.g. because its disk is full
 */
async function saveAll(restore: Restore, planes: readonly NodeRecord[]): Promise<boolean> {
  const { job, saved } = restore;
  const { engine, found, voice } = job;
  const open = planes.filter(({ address }) => !saved.has(address));
  if (open.length === 0) return true;
  const snapshots = openSnapshots(engine, found);
  for (const plane of open) {
    const name = nodeName(plane);
    await voice.say([`saving what etcd has on ${name}`]);
    const taken = await takeFrom([plane.address], snapshots, `${savedIn(restore)}/`);
    if ('refused' in taken) {
      await voice.say([
        `${name} was not wiped: what etcd has there must be saved on this machine first, and that failed.`,
      ]);
      return false;
    }
    saved.set(plane.address, 'snapshot' in taken);
    if ('snapshot' in taken) {
      const revision = taken.info ? `revision ${taken.info.revision}` : 'revision unknown';
      await voice.say([`Saved what etcd has on ${name}, ${revision}: ${taken.snapshot.path}`]);
      continue;
    }
    await voice.say([
      `Nothing could be saved on ${name}. If etcd does not run there, copy its file first:`,
      { command: shownFor(found)(plane, 'copy', '/var/lib/etcd/member/snap/db', `etcd-${name}`) },
    ]);
  }
  return true;
}

/** What a control plane had may be newer than the snapshot that the user has named. */
async function choose(restore: Restore, { wipes }: RestoreOrders): Promise<void> {
  if (restore.isChosen) return;
  restore.isChosen = true;
  const { job, snapshot } = restore;
  const folder = savedIn(restore);
  const all = backupsOf(await readdir(folder).catch(() => []), clusterIn(job.engine.store));
  const since = Math.min(Date.now(), ...wipes.values());
  const newer = newerBackup(all, snapshot.revision, since);
  const other = newerBackup(all, null, since);
  if (newer === null && other !== null) {
    await job.voice.say([
      `Your snapshot has the newest data: revision ${snapshot.revision}. The control planes had revision ${other.revision}.`,
    ]);
  }
  if (newer === null || path.join(folder, newer.file) === snapshot.file) return;
  const own = snapshot.revision === null ? 'an unknown revision' : `revision ${snapshot.revision}`;
  await job.voice.say([
    `The newest data is what a control plane had before it was wiped: revision ${newer.revision}. Your snapshot has ${own}.`,
    'Restore yours only if you want to go back to its time, e.g. because something was deleted later.',
  ]);
  for (;;) {
    const typed = await job.voice.request('"mine" to restore your snapshot', 'restore the newest');
    if (typed === null)
      restore.snapshot = { ...snapshot, file: path.join(folder, newer.file), isCopy: false, encrypted: null };
    if (typed === null || /^"?mine"?$/i.test(typed)) return;
  }
}

/** It got the order, and did not carry it out. */
async function sayNotWiped(restore: Restore, plane: NodeRecord, askedAt: number): Promise<void> {
  const { nodes, orders } = await lookAtRestore(restore);
  if ((orders.wipes.get(plane.address) ?? 0) < askedAt) return;
  const { voice, found } = restore.job;
  const name = nodeName(plane);
  const isBack = nodes.some((one) => one.address === plane.address && freshStatus(one) !== null);
  await voice.say(
    isBack
      ? [
          `The kernel log of ${name} tells why, but ends with the restart. Follow it in another terminal during the next try:`,
          { command: shownFor(found)(plane, 'dmesg', '--follow') },
        ]
      : [`If ${name} did not restart, it could not wipe its disk: switch it off and on.`],
  );
}

async function wipe(restore: Restore, planes: readonly NodeRecord[]): Promise<boolean> {
  const { job, saved } = restore;
  const [plane] = planes;
  if (!plane) return true;
  const name = nodeName(plane);
  const volumes = await volumesOfNode(restore, plane);
  const isApart = isApartOn(plane, volumes);
  if (isApart === null) {
    await job.voice.say([
      `nothing was wiped: ${name} does not tell on which partition its etcd is; try again`,
    ]);
    return false;
  }
  if (!(await saveAll(restore, planes))) return false;
  await job.voice.say([`looking what else is on the disk of ${name}`]);
  const usage = await readUsage(restore, plane);
  const others = usage && lostWithEphemeral(usage, volumes ?? []);
  const { address } = plane;
  const warnings = [
    ...(saved.get(address) ? [] : ['nothing of its data was saved']),
    ...(others === null
      ? [
          `what else is deleted could not be read in time: ${shownFor(job.found)(plane, 'usage', '-d', '3', '/var')}`,
        ]
      : []),
    ...(others?.length ? [`this also deletes ${others.join(', ')}`] : []),
  ];
  // What it gets afterwards is not saved.
  saved.delete(address);
  const request = { kind: 'wipe etcd', address, isApart } as const;
  const askedAt = Date.now();
  const isWiped = await change({ ...job, warnings: [...warnings, ...job.warnings] }, request);
  if (!isWiped) await sayNotWiped(restore, plane, askedAt);
  return isWiped;
}

/** What was restored a moment ago needs time to find its leader, and must not be wiped; unless it has failed. */
async function afterOrder(restore: Restore, plane: NodeRecord): Promise<boolean> {
  const why = etcdFailure(plane);
  const name = nodeName(plane);
  if (why === null) {
    await wait(restore, `waiting for etcd on ${name}, which was restored`);
    return true;
  }
  await restore.job.voice.say([
    `etcd on ${name} could not be restored: ${why}`,
    'Half of the snapshot may be on its disk, so it must be wiped before the next try.',
  ]);
  // There is nothing to save.
  restore.saved.set(plane.address, true);
  return wipe(restore, [plane]);
}

/** Etcd runs, and reports nothing; or it has not started, and says what it waits for. */
async function whileUnknown(restore: Restore, planes: readonly NodeRecord[]): Promise<boolean> {
  const held = planes.flatMap((plane) => {
    const why = etcdWaitsFor(plane);
    return why === null ? [] : [`${nodeName(plane)}: ${why}`];
  });
  if (held.length > 0) {
    await wait(restore, `etcd does not start yet on ${held.join('; ')}`);
    return true;
  }
  const words = `waiting for etcd on ${nodeNames(planes)}, which reports nothing`;
  return (await wait(restore, words)) < brokenMs || wipe(restore, planes);
}

/** Gives the order to one control plane. @returns false if that failed */
async function recover(restore: Restore, plane: NodeRecord): Promise<boolean> {
  const { job, snapshot } = restore;
  const { file, isCopy } = snapshot;
  const askedAt = Date.now();
  restore.isRestored = await change(job, { kind: 'restore etcd', address: plane.address, file, isCopy });
  if (restore.isRestored) return true;
  const { step, orders } = await lookAtRestore(restore);
  const isOrdered = (orders.restore?.at ?? 0) >= askedAt;
  if (step.kind === 'wipe' && !isOrdered) {
    await job.voice.say([
      `${nodeNames(step.planes)} started again with old data, so it must be wiped again.`,
    ]);
    return true;
  }
  if (step.kind !== 'recover' || !orders.restore || orders.restore.hasFailed) return false;
  await job.voice.say([
    `etcd on ${nodeName(plane)} still has no data. A control plane that restarts forgets the order, so give it again.`,
  ]);
  return true;
}

/** Does the next step, or waits for a moment. @returns false if it failed */
async function advance(restore: Restore, { nodes, step, orders }: RestoreSight): Promise<boolean> {
  const { lost } = restore;
  if (step.kind === 'has quorum') return true;
  const now = Date.now();
  const away = step.silent.filter(({ address }) => !lost.has(address));
  const restarting = away.filter(({ address }) => now - (orders.wipes.get(address) ?? 0) < restartMs);
  if (restarting.length > 0) {
    await wait(restore, `waiting for ${nodeNames(restarting)} to restart`);
    return true;
  }
  const [silent] = away;
  if (silent) {
    await giveUp(restore, silent, orders);
    return true;
  }
  const { restore: order } = orders;
  const restored = order && !order.hasFailed && now - order.at < settleMs ? order.address : null;
  const fresh = step.kind === 'recover' ? null : step.planes.find(({ address }) => address === restored);
  if (fresh) return afterOrder(restore, fresh);
  if (step.kind === 'wipe') return wipe(restore, step.planes);
  if (step.kind === 'unknown') return whileUnknown(restore, step.planes);
  if (
    order &&
    !order.hasFailed &&
    now - order.at < orderMs &&
    planesOf(nodes).responding.some((one) => one.address === order.address)
  ) {
    await wait(restore, `waiting for etcd on ${nodeName(step.plane)}, which was told to restore it`);
    return true;
  }
  await choose(restore, orders);
  return recover(restore, step.plane);
}

/** What the user is about to do. Whoever restores the snapshot of another cluster loses this one. */
async function introduce(restore: Restore, nodes: readonly NodeRecord[]): Promise<void> {
  if (restore.isIntroduced) return;
  restore.isIntroduced = true;
  const { voice } = restore.job;
  await voice.say([
    'etcd has no quorum: running pods continue, but Kubernetes can change nothing.',
    'What comes now: save what each control plane still has, wipe its etcd, then restore etcd on one of them. The others join it. Nothing is changed before you typed a name.',
  ]);
  const why = whyForeign(restore.snapshot.nodes, nodes);
  if (why === null) return;
  await voice.say([
    why,
    'Kubernetes would then have the workloads of that cluster. Continue only if all machines were renamed or replaced since.',
  ]);
  await voice.confirm('other', 'continue with this snapshot');
}

/** Does one confirmed step after the other, until etcd is restored. @returns the exit code */
export async function restoreEtcd(restore: Restore): Promise<number> {
  const { voice } = restore.job;
  for (;;) {
    const seen = await lookAtRestore(restore);
    const { step, orders, nodes } = seen;
    const { restore: order } = orders;
    if (step.kind === 'has quorum') {
      // After an order that failed, it is the old etcd that has come back.
      const isRestored = order && (restore.isRestored || !order.hasFailed);
      if (isRestored && Date.now() - order.at < afterwardsMs) return settle(restore, order);
      await voice.say(restoreLines(step, restore.snapshot, () => ''));
      return exitCodes.healthy;
    }
    const isRestarting = [...orders.wipes.values()].some((at) => Date.now() - at < restartMs);
    if (planesOf(nodes).responding.length === 0 && !isRestarting) {
      await voice.say(restoreLines(step, restore.snapshot, () => ''));
      return exitCodes.nothingRead;
    }
    await introduce(restore, nodes);
    if (await advance(restore, seen)) continue;
    await voice.say([restore.job.left]);
    return exitCodes.notHealthy;
  }
}

/**
 * `talos-tui etcd restore FILE` on a terminal: does one confirmed step after the other. What comes next is decided by what the control
 * planes report, so it continues after a `kill -9`.
 *
 * @throws AppError `configuration` for wrong usage, and without a talosconfig
 */
export async function runRestore(
  program: ProgramOptions,
  typed: string,
  ageIdentity: string | null,
  shutdown: Shutdown,
): Promise<void> {
  await withJob(program, 'bootstrap', shutdown, async (job) => {
    const { engine, found, voice } = job;
    if (found.settings.jumpHost?.mode === 'remote') {
      const why =
        'the snapshot is on this machine, but talosctl runs on the jump host; set "jumpMode": "forward" in config.json';
      await voice.say([`nothing was changed: ${why}`]);
      return exitCodes.notHealthy;
    }
    const ending = new AbortController();
    engine.beforeStop(async () => ending.abort());
    const opened = await openSnapshot(engine, found, { typed, ageIdentity }, ending.signal);
    if ('problem' in opened) {
      await voice.say([`nothing was changed: ${opened.problem}`]);
      return exitCodes.notHealthy;
    }
    if (opened.why !== null) await voice.say([opened.why]);
    return restoreEtcd(beginRestore(job, opened, ending.signal));
  });
}
