import { hostOf } from '../address.ts';
import { timeSince } from '../age.ts';
import { etcdServiceOf } from '../bootstrap.ts';
import { kubectlLine, talosctlLine, talosTuiLine } from '../command-line.ts';
import { wipeEtcdCommand } from '../etcd.ts';
import { corruptionOf, planesOf } from '../etcd-members.ts';
import { unnamedCorruption } from '../etcd-words.ts';
import type { SaidLine } from '../lines.ts';
import { type NodeRecord, nameWithAddress, nodeName, nodeNames } from '../node.ts';
import { detailsOf, etcdOn, isApartOn, isRestarting } from './planes.ts';
import { mayBeReplaced } from './restore-orders.ts';
import {
  type RestoreEnd,
  type RestoreQuestion,
  type RestoreRisk,
  type RestoreSight,
  type RestoreStep,
  restoreLimits,
} from './restore-state.ts';
import { whyForeign } from './snapshots.ts';

/** Without quorum there is no virtual IP, so each machine is its own endpoint. */
export const talosctlOn = ({ address }: NodeRecord, ...words: readonly string[]): SaidLine => ({
  command: talosctlLine(...words, '--endpoints', hostOf(address), '-n', hostOf(address)),
});

export const talosTuiCommand = (...words: readonly string[]): SaidLine => ({
  command: talosTuiLine(...words),
});

type Of<Kind extends RestoreStep['kind']> = Extract<RestoreStep, { readonly kind: Kind }>;

const eventsOf = (planes: readonly NodeRecord[]): readonly string[] =>
  planes.map((node) => `${nodeName(node)}: ${etcdServiceOf(node)?.message ?? 'etcd is not listed yet'}`);

export function waitWords({ what, planes }: Of<'wait'>): string {
  const names = nodeNames(planes);
  switch (what) {
    case 'restart':
      return `waiting for ${names} to restart`;
    case 'start':
      return `waiting for etcd to start on ${eventsOf(planes).join('; ')}`;
    case 'clock':
      return `waiting for time sync on ${names}: etcd does not start without it, so check the time server`;
    case 'image':
      return `waiting for ${names} to pull the etcd image; if this takes long, check the registry and DNS`;
    case 'status':
      return `waiting for ${names} to report the state of etcd`;
    case 'order':
      return `waiting for etcd on ${names}, which was told to restore it`;
    case 'leader':
      return `waiting for etcd on ${names}, which was restored`;
    case 'join':
      return `waiting for ${names} to join etcd, which can take a few minutes`;
  }
}

function giveUpLines({ orders, now }: RestoreSight, plane: NodeRecord): readonly SaidLine[] {
  const { restore } = orders;
  return [
    `${nameWithAddress(plane)} is not responding.`,
    ...(mayBeReplaced(plane, orders)
      ? [
          'A member with this name or address was removed from etcd before. If this is that machine, leave it off. Otherwise, first try to start it again.',
        ]
      : ['First try to start it again, or to repair its network: that is better than any restore.']),
    ...(restore?.address === plane.address
      ? [
          `It was told to restore etcd ${timeSince(restore.at, now)} ago. If etcd runs there, another restore creates a second cluster.`,
        ]
      : []),
    'If it is permanently lost, wipe its disk before you ever start it again, or it may form a second cluster.',
  ];
}

function riskLines(sight: RestoreSight, { risk, planes }: Of<'accept'>): readonly SaidLine[] {
  const names = nodeNames(planes);
  switch (risk) {
    case 'unseen members':
      return [
        `etcd on ${names} has no leader, so other members are down or cut off. Some may be missing from the node list, because discovery forgets a machine after 30 minutes.`,
        'First try to start the other control planes, or to repair the network between them (port 2380): that is better than any restore.',
        'If they are permanently lost, wipe their disks before you ever start them again, or they may form a second cluster.',
      ];
    case 'corrupt':
      if (corruptionOf(sight.nodes) === 'unnamed')
        return [`etcd has the alarm CORRUPT. ${unnamedCorruption}`];
      return [
        `etcd has the alarm CORRUPT on every member that responds (${names}), so none has intact data for the others. Use a snapshot from before the damage.`,
      ];
    case 'crashes':
      return [
        `etcd crashes or does not respond on ${names}.`,
        ...planes.flatMap((node) => {
          const { crashLine } = detailsOf(sight, node);
          return crashLine === null ? eventsOf([node]) : [`${nodeName(node)}: ${crashLine}`];
        }),
        'A restore repairs a damaged database, but not a wrong setting in cluster.etcd, or a full or failing disk. Check the log first:',
        ...planes.slice(0, 1).map((node) => talosTuiCommand('logs', nodeName(node), '-s', 'etcd')),
      ];
    case 'foreign':
      return [
        whyForeign(sight.snapshot.nodes, sight.nodes) ?? '',
        'Kubernetes would then have the workloads of that cluster. Continue only if all machines were renamed or replaced since.',
      ];
    case 'no checksum':
      return [
        'This snapshot has no checksum, like a file that was copied from a disk. If it is damaged, you only find out after the control planes are wiped. Prefer a file from `etcd snapshot` if you have one.',
      ];
  }
}

/** What the user must know to answer. */
export function askedLines(sight: RestoreSight, question: RestoreQuestion): readonly SaidLine[] {
  if (question.kind === 'give up') return giveUpLines(sight, question.plane);
  if (question.kind === 'accept') return riskLines(sight, question);
  const { revision } = sight.snapshot;
  const { at } = question.saved;
  return [
    `The newest data was saved from a control plane ${timeSince(at, sight.now)} ago: revision ${question.saved.revision}. Your snapshot has ${revision === null ? 'an unknown revision' : `revision ${revision}`}.`,
    sight.now - at > restoreLimits.resume
      ? 'If etcd has worked since then, that data is from an earlier restore and out of date, so restore yours.'
      : 'Restore yours only if you want to go back to its time, e.g. because something was deleted later.',
  ];
}

/** What is typed to accept a risk, and what that does. */
export const riskConfirmations: Readonly<Record<RestoreRisk, readonly [word: string, purpose: string]>> = {
  'unseen members': ['lost', 'continue without the other members'],
  corrupt: ['corrupt', 'replace the data of all members'],
  crashes: ['damaged', 'give up the data there'],
  foreign: ['other', 'continue with this snapshot'],
  'no checksum': ['unverified', 'continue with this snapshot'],
};

function obstacleLines({ obstacle, planes }: Of<'blocked'>): readonly SaidLine[] {
  const names = nodeNames(planes);
  switch (obstacle) {
    case 'init':
      return [
        `The machine type of ${names} is init. Without data, such a machine starts an empty etcd, and the others join that instead of the snapshot.`,
        'Change machine.type to controlplane and reboot, then run this again:',
        ...planes.flatMap((node) => [
          talosctlOn(node, 'edit', 'machineconfig', '--mode=staged'),
          talosctlOn(node, 'reboot', '--wait=false'),
        ]),
      ];
    case 'container':
      return [
        `Talos runs in a container on ${names}, and a reset only stops that. Delete /var/lib/etcd in the container's volume, then run this again.`,
      ];
    case 'healthy':
      return [
        `etcd on ${names} passes its health check, so it has quorum, but its status cannot be read. Run this again in a moment.`,
      ];
    case 'pull failed':
      return [
        ...eventsOf(planes),
        'etcd cannot start without its image. Repair the registry, mirror or DNS server and reboot, then run this again:',
        ...planes.map((node) => talosctlOn(node, 'reboot', '--wait=false')),
      ];
    case 'hangs':
      return [`${names} did not restart after the wipe command. Power-cycle it, then run this again.`];
    case 'unread':
      return [
        `The machine type, volumes, services or images of ${names} cannot be read, and the checks need them. Run this again in a moment.`,
      ];
  }
}

function returnedLines(sight: RestoreSight, { planes, missing }: Of<'quorum returned'>): readonly SaidLine[] {
  const wipes = planes.map((node) => {
    const ago = timeSince(sight.orders.wipes.get(node.address) ?? null, sight.now);
    const state = missing.includes(node) ? 'is not an etcd member now' : 'is an etcd member again';
    return `${nodeName(node)} was wiped ${ago} ago, and ${state}.`;
  });
  return [
    'etcd has quorum again with the data of the other members, so the snapshot was not restored.',
    ...wipes,
    'Local volumes on a wiped EPHEMERAL partition are gone. Check your storage.',
    ...(missing.length === 0
      ? []
      : [
          'A wiped machine rejoins automatically. If that takes more than 5 minutes, remove its old member on the etcd page. To see the members:',
          talosTuiCommand('etcd'),
        ]),
  ];
}

/** How the restore has ended, and what to do now. */
export function endLines(sight: RestoreSight, end: RestoreEnd): readonly SaidLine[] {
  switch (end.kind) {
    case 'has quorum':
      return [
        'etcd has quorum: there is nothing to restore.',
        `If a control plane is dead, replace it: ${talosTuiLine('replace', 'NODE')}`,
        `One that was off during a restore cannot join with its old data: ${talosTuiLine('doctor')} says how to wipe it.`,
      ];
    case 'quorum returned':
      return returnedLines(sight, end);
    case 'unreachable':
      return [
        'The state of etcd is unknown, because no control plane responds. Start one of them, then run this again.',
      ];
    case 'blocked':
      return obstacleLines(end);
    case 'leaderless':
      return [
        `etcd on ${nodeNames(end.planes)} was restored, and has no leader now. The others may still have their old data.`,
        'Start every control plane that has joined it, if one is off. Then run this command again.',
      ];
    case 'finished':
      return [
        'etcd is restored, and all control planes that respond are members.',
        'The network plugin and other controllers have not noticed that the database was restored. Restart them:',
        { command: kubectlLine('-n', 'kube-system', 'rollout', 'restart', 'daemonset,deployment') },
        'Do the same in the namespaces of your operators, e.g. for storage and certificates.',
        ...end.planes.flatMap((node) => [
          `To remove what is left of ${nodeName(node)}:`,
          talosTuiCommand('replace', nodeName(node)),
        ]),
      ];
  }
}

/** Why a control plane does not join the restored etcd, and what to do. */
export function adviceLines(sight: RestoreSight, { plane, problem }: Of<'advise'>): readonly SaidLine[] {
  const name = nodeName(plane);
  switch (problem) {
    case 'old data': {
      const isApart = isApartOn(sight, plane) ?? false;
      return [
        `etcd on ${name} has data from before the restore, so it cannot join. Do not start another old control plane: together they would form a second cluster.`,
        `Wipe it in another terminal.${isApart ? '' : ' This also deletes its local volumes and images.'}`,
        talosctlOn(plane, ...wipeEtcdCommand(isApart)),
      ];
    }
    case 'gave up':
      return [
        `etcd on ${name} stopped trying to join after 30 minutes. To make it try again, reboot it in another terminal:`,
        talosctlOn(plane, 'reboot', '--wait=false'),
      ];
    case 'late':
      return [
        `Kubernetes is already working. To see why ${name} does not join, run in another terminal:`,
        // An etcd that has never run has no log.
        ['reports', 'mute', 'crashes'].includes(etcdOn(sight, plane))
          ? talosTuiCommand('logs', name, '-s', 'etcd')
          : talosctlOn(plane, 'dmesg'),
        'You can leave with Ctrl+C, and continue later with the same command.',
      ];
  }
}

/** For a control plane whose etcd cannot give a snapshot. */
export const unsavedLines = (plane: NodeRecord): readonly SaidLine[] => [
  `Nothing could be saved on ${nodeName(plane)}. To keep its database file, copy it before the wipe:`,
  talosctlOn(plane, 'copy', '/var/lib/etcd/member/snap/db', `etcd-${nodeName(plane)}`),
];

/** The error of each control plane on which a restore has failed, whoever gave the order. */
export const failedRestores = (sight: RestoreSight): readonly string[] =>
  planesOf(sight.nodes)
    .responding.filter((node) => etcdOn(sight, node) === 'restore failed')
    .flatMap((node) => [
      `etcd on ${nodeName(node)} could not be restored: ${etcdServiceOf(node)?.message}`,
      'Fix that first. Part of the snapshot may be on its disk, so it must be wiped before the next try.',
    ]);

/** Why these control planes are wiped again, and how urgent it is. */
export function wipeReasons(sight: RestoreSight, { planes, hasLeader }: Of<'wipe'>): readonly string[] {
  const again = planes.filter((node) => etcdOn(sight, node) === 'reports' && isRestarting(sight, node));
  return [
    ...again.map((node) => `${nodeName(node)} started again with old data, so it must be wiped again.`),
    ...failedRestores(sight),
    ...(hasLeader && planes.length > 1
      ? [
          'Wipe the control planes in quick succession: while the corrupt etcd has a leader, a wiped machine rejoins it and must be wiped again.',
        ]
      : []),
  ];
}

/** Why a restore continues although etcd did not start on this control plane; null if it must stop. */
export function whyRetry(sight: RestoreSight, plane: NodeRecord, askedAt: number): string | null {
  const { restore } = sight.orders;
  const { responding } = planesOf(sight.nodes);
  const back = responding.filter((node) => etcdOn(sight, node) === 'reports');
  if (!restore || restore.at < askedAt || restore.hasFailed) {
    return back.length === 0 ? null : `etcd has data again on ${nodeNames(back)}.`;
  }
  const isEmpty = responding.some(
    (node) => node.address === plane.address && etcdOn(sight, node) === 'empty',
  );
  return isEmpty
    ? `etcd on ${nodeName(plane)} still has no data. A reboot interrupts the restore, so retry it on this control plane.`
    : null;
}
