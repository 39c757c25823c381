import { type Advise, lookWithTalosctl, lookWithTalosTui } from '../advice/steps.ts';
import { toCanonicalHost } from '../base/address.ts';
import { formatTimeSince } from '../base/age.ts';
import { pluralize } from '../base/count-text.ts';
import type { MessageLine } from '../base/lines.ts';
import { getEtcdActivity } from '../cluster/etcd/activity.ts';
import { getCorruptionScope, groupControlPlanes } from '../cluster/etcd/etcd-members.ts';
import { unnamedCorruptionRemedy } from '../cluster/etcd/etcd-text.ts';
import { joinNodeNames, type NodeRecord, nameWithAddress, nodeName, toStepNode } from '../cluster/nodes/node.ts';
import {
  getControlPlaneDetails,
  getNodeEtcdState,
  hasOwnEtcdVolume,
  hasRestoreFailed,
  isRestartingAfterWipe,
} from './control-plane-state.ts';
import type { RecoveryUiMode } from './guide.ts';
import { isPossiblyReplaced } from './restore-history.ts';
import {
  type RestoreObservation,
  type RestoreQuestion,
  type RestoreRisk,
  type RestoreStep,
  restoreTimeoutsMs,
} from './restore-state.ts';
import { getRecoveryKeyLabel } from './session.ts';
import { explainForeignSnapshot } from './snapshots.ts';

/** Without quorum there is no virtual IP, so each machine is its own endpoint. */
export function toDirectLookLine(
  advise: Advise,
  node: NodeRecord,
  ...read: ['dmesg' | 'copy' | 'get', ...string[]]
): MessageLine {
  const host = toCanonicalHost(node.address);
  return { command: advise(lookWithTalosctl(host, ...read, '--endpoints', host)) };
}

export const toEtcdLogLine = (advise: Advise, node: NodeRecord): MessageLine => ({
  command: advise(lookWithTalosTui('logs', nodeName(node), '-s', 'etcd')),
});

/** The paste checks the reboot, because the user may have to repair something first. */
export const toRebootLine = (advise: Advise, node: NodeRecord): MessageLine => ({
  command: advise({ action: 'reboot', node: toStepNode(node) }, 'later'),
});

export type RestoreStepOfKind<Kind extends RestoreStep['kind']> = Extract<RestoreStep, { readonly kind: Kind }>;

export const listEtcdActivities = (planes: readonly NodeRecord[]): readonly string[] =>
  planes.map((node) => `${nodeName(node)}: ${getEtcdActivity(node).text}`);

export function describeRestoreWait({ what, controlPlanes }: RestoreStepOfKind<'wait' | 'stalled'>): string {
  const names = joinNodeNames(controlPlanes);
  switch (what) {
    case 'restart':
      return `waiting for ${names} to restart`;
    case 'start':
      return `waiting for etcd to start on ${listEtcdActivities(controlPlanes).join('; ')}`;
    case 'clock':
      return `waiting for time sync on ${names}: etcd does not start without it, so check the time server`;
    case 'image':
      return `waiting for ${names} to pull the etcd image; if this takes long, check the registry and DNS`;
    case 'status':
      return `waiting for the state of etcd on ${listEtcdActivities(controlPlanes).join('; ')}`;
    case 'order':
      return `waiting for etcd on ${names}, which was told to restore it`;
    case 'leader':
      return `waiting for etcd on ${names}, which was restored`;
    case 'join':
      return `waiting for ${names} to join etcd, which can take a few minutes`;
  }
}

function formatLostNodeWarning({ orders, now }: RestoreObservation, plane: NodeRecord): readonly MessageLine[] {
  const { restore } = orders;
  return [
    `${nameWithAddress(plane)} is not responding.`,
    ...(isPossiblyReplaced(plane, orders)
      ? [
          'A member with this name or address was removed from etcd before. If this is that machine, leave it off. Otherwise, first try to start it again.',
        ]
      : ['First try to start it again, or to repair its network: that is better than any restore.']),
    ...(restore?.address === plane.address
      ? [
          `It was told to restore etcd ${formatTimeSince(restore.at, now)} ago. If etcd runs there, another restore creates a second cluster.`,
        ]
      : []),
    'If it is permanently lost, wipe its disk before you ever start it again, or it may form a second cluster.',
  ];
}

function formatRiskWarning(
  observation: RestoreObservation,
  { risk, controlPlanes }: RestoreStepOfKind<'accept'>,
  advise: Advise,
): readonly MessageLine[] {
  const names = joinNodeNames(controlPlanes);
  switch (risk) {
    case 'unseen members':
      return [
        `etcd on ${names} has no leader, so other members are down or cut off. Some may be missing from the node list, because discovery forgets a machine after 30 minutes.`,
        'First try to start the other control planes, or to repair the network between them (port 2380): that is better than any restore.',
        'If they are permanently lost, wipe their disks before you ever start them again, or they may form a second cluster.',
      ];
    case 'corrupt':
      if (getCorruptionScope(observation.nodes) === 'unnamed')
        return [`etcd has the alarm CORRUPT. ${unnamedCorruptionRemedy}`];
      return [
        `etcd has the alarm CORRUPT on every member that responds (${names}), so none has intact data for the others. Use a snapshot from before the damage.`,
      ];
    case 'crashes':
      return [
        `etcd crashes or does not respond on ${names}.`,
        ...controlPlanes.flatMap((node) => {
          const { crashLine } = getControlPlaneDetails(observation, node);
          return crashLine === null ? listEtcdActivities([node]) : [`${nodeName(node)}: ${crashLine}`];
        }),
        'A restore repairs a damaged database, but not a wrong etcd setting, or a full or failing disk. Check the log first:',
        ...controlPlanes.slice(0, 1).map((node) => toEtcdLogLine(advise, node)),
      ];
    case 'foreign':
      return [
        explainForeignSnapshot(observation.snapshot.nodes, observation.nodes) ?? '',
        'Kubernetes would then have the workloads of that cluster. Continue only if all machines were renamed or replaced since.',
      ];
    case 'no checksum':
      return [
        'This snapshot has no checksum, like a file that was copied from a disk. If it is damaged, you only find out after the control planes are wiped. Prefer a file from `etcd snapshot` if you have one.',
      ];
  }
}

/** Returns the background that the user needs to answer the question. */
export function explainRestoreQuestion(
  observation: RestoreObservation,
  question: RestoreQuestion,
  advise: Advise,
): readonly MessageLine[] {
  if (question.kind === 'give up') return formatLostNodeWarning(observation, question.controlPlane);
  if (question.kind === 'accept') return formatRiskWarning(observation, question, advise);
  const { revision } = observation.snapshot;
  const { at } = question.saved;
  return [
    `The newest data was saved from a control plane ${formatTimeSince(at, observation.now)} ago: revision ${question.saved.revision}. Your snapshot has ${revision === null ? 'an unknown revision' : `revision ${revision}`}.`,
    observation.now - at > restoreTimeoutsMs.resume
      ? 'If etcd has worked since then, that data is from an earlier restore and out of date, so restore yours.'
      : 'Restore yours only if you want to go back to its time, e.g. because something was deleted later.',
  ];
}

/** Each risk has a word that the user types to accept it, and a description of what that does. */
export const confirmationByRisk: Readonly<Record<RestoreRisk, readonly [word: string, purpose: string]>> = {
  'unseen members': ['lost', 'continue without the other members'],
  corrupt: ['corrupt', 'replace the data of all members'],
  crashes: ['damaged', 'give up the data there'],
  foreign: ['other', 'continue with this snapshot'],
  'no checksum': ['unverified', 'continue with this snapshot'],
};

function explainLateJoin(advise: Advise, observation: RestoreObservation, node: NodeRecord): readonly MessageLine[] {
  const name = nodeName(node);
  const { joinError } = getEtcdActivity(node);
  if (joinError) return [`Kubernetes is already working, but ${name} cannot join yet: ${joinError}`];
  // An etcd that has never run has no log.
  const hasLog = ['reports', 'mute', 'crashes'].includes(getNodeEtcdState(observation, node));
  return [
    `Kubernetes is already working. To see why ${name} does not join, run in another terminal:`,
    hasLog ? toEtcdLogLine(advise, node) : toDirectLookLine(advise, node, 'dmesg'),
  ];
}

/** Explains why a control plane does not join the restored etcd, and what to do about it. */
export function formatJoinAdvice(
  advise: Advise,
  observation: RestoreObservation,
  { controlPlane, problem }: RestoreStepOfKind<'advise'>,
  uiMode: RecoveryUiMode = 'shell',
): readonly MessageLine[] {
  const name = nodeName(controlPlane);
  switch (problem) {
    case 'old data': {
      const isApart = hasOwnEtcdVolume(observation, controlPlane) ?? false;
      const partition = isApart ? 'ETCD' : 'EPHEMERAL';
      return [
        `etcd on ${name} has data from before the restore, so it cannot join. Do not start another old control plane: together they would form a second cluster.`,
        `Wipe it in another terminal.${isApart ? '' : ' This also deletes its local volumes and images.'}`,
        { command: advise({ action: 'wipe', node: toStepNode(controlPlane), partition, isGraceful: false }) },
      ];
    }
    case 'gave up':
      return [
        `etcd on ${name} stopped trying to join after 30 minutes. To make it try again, reboot it in another terminal:`,
        toRebootLine(advise, controlPlane),
      ];
    case 'late':
      return [
        ...explainLateJoin(advise, observation, controlPlane),
        uiMode === 'screen'
          ? `You can leave this page with Esc, and return with ${getRecoveryKeyLabel('restore')}.`
          : 'You can leave with Ctrl+C, and continue later with the same command.',
      ];
  }
}

/** With more kubelets than this, confirming each restart is tedious, so other tools are suggested. */
const maxManualKubeletRestarts = 10;

export const describeKubeletRestarts = ({ left }: RestoreStepOfKind<'restart kubelet'>): readonly string[] => [
  `Each kubelet must restart to notice the restore: ${pluralize(left, 'worker')} left.`,
  ...(left > maxManualKubeletRestarts
    ? [
        'Kubernetes is already working, so you can also use your own tools: restart the kubelets, then the network plugin and other controllers.',
      ]
    : []),
];

/** Explains how to copy the database of a control plane whose etcd cannot provide a snapshot. */
export const describeFailedSave = (plane: NodeRecord, advise: Advise): readonly MessageLine[] => [
  `Nothing could be saved on ${nodeName(plane)}. To keep its database file, copy it before the wipe:`,
  toDirectLookLine(advise, plane, 'copy', '/var/lib/etcd/member/snap/db', `etcd-${nodeName(plane)}`),
];

/** Reports each control plane on which a restore has failed, no matter who started it. */
export function describeFailedRestores({ nodes }: RestoreObservation): readonly string[] {
  return groupControlPlanes(nodes).responding.flatMap((node) => {
    const { kind, restoreError } = getEtcdActivity(node);
    if (restoreError === undefined) return [];
    const remedy =
      kind === 'empty'
        ? 'Fix that first, or use another snapshot. The node has no etcd data, so it needs no wipe.'
        : 'Fix that first. Part of the snapshot may be on its disk, so it must be wiped before the next try.';
    return [`etcd on ${nodeName(node)} could not be restored: ${restoreError}`, remedy];
  });
}

/** Explains why these control planes must be wiped again, and how urgent that is. */
export function explainWipe(
  observation: RestoreObservation,
  { controlPlanes }: RestoreStepOfKind<'wipe'>,
): readonly string[] {
  const again = controlPlanes.filter(
    (node) => getNodeEtcdState(observation, node) === 'reports' && isRestartingAfterWipe(observation, node),
  );
  return [
    ...again.map((node) => `${nodeName(node)} started again with old data, so it must be wiped again.`),
    ...describeFailedRestores(observation),
  ];
}

/** Explains why a restore continues although etcd did not start on this node. Returns null if it must stop. */
export function findRestoreRetryReason(
  observation: RestoreObservation,
  plane: NodeRecord,
  requestedAt: number,
): string | null {
  const { restore } = observation.orders;
  const { responding } = groupControlPlanes(observation.nodes);
  const back = responding.filter((node) => getNodeEtcdState(observation, node) === 'reports');
  if (!restore || restore.at < requestedAt || restore.hasFailed) {
    return back.length === 0 ? null : `etcd has data again on ${joinNodeNames(back)}.`;
  }
  const isEmpty = responding.some(
    (node) =>
      node.address === plane.address && getNodeEtcdState(observation, node) === 'empty' && !hasRestoreFailed(node),
  );
  return isEmpty
    ? `etcd on ${nodeName(plane)} still has no data. A reboot interrupts the restore, so retry it on this control plane.`
    : null;
}
