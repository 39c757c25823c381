import { type Advise, lookWithTalosTui, openPlan } from '../advice/steps.ts';
import { formatTimeSince } from '../base/age.ts';
import { keyLabel } from '../base/custom-keys.ts';
import { formatDuration } from '../base/duration.ts';
import type { MessageLine } from '../base/lines.ts';
import { getEtcdActivity } from '../cluster/etcd/activity.ts';
import { groupControlPlanes, hasSingleControlPlane } from '../cluster/etcd/etcd-members.ts';
import { joinNodeNames, nodeName } from '../cluster/nodes/node.ts';
import type { RecoveryUiMode } from './guide.ts';
import type { RestoreObservation, RestoreOutcome } from './restore-state.ts';
import { restoreTimeoutsMs, stallTimeoutsMs } from './restore-state.ts';
import { describeRestoreWait, listEtcdActivities, toEtcdLogLine, toRebootLine } from './restore-text.ts';
import { getRecoveryKeyLabel } from './session.ts';
import { explainUntestedTalos } from './untested-talos.ts';

type RestoreEndOfKind<Kind extends RestoreOutcome['kind']> = Extract<RestoreOutcome, { readonly kind: Kind }>;

const formatRetryHint = (uiMode: RecoveryUiMode): string =>
  uiMode === 'screen' ? `press ${keyLabel('retry', 'r')} to start again` : 'run this again';

const formatReplaceKeyHint = (): string => `select it in the node list and press ${getRecoveryKeyLabel('replace')}`;

function describeRestoreBlocker(
  { blocker, controlPlanes }: RestoreEndOfKind<'blocked'>,
  uiMode: RecoveryUiMode,
  advise: Advise,
): readonly MessageLine[] {
  const again = formatRetryHint(uiMode);
  const names = joinNodeNames(controlPlanes);
  switch (blocker) {
    case 'init':
      return [
        `The machine type of ${names} is init. Without data, such a machine starts an empty etcd, and the others join that instead of the snapshot.`,
        `Change machine.type to controlplane (${keyLabel('edit', 'E')} on the node in the live view) and reboot, then ${again}:`,
        ...controlPlanes.map((node) => toRebootLine(advise, node)),
      ];
    case 'container':
      return [
        `Talos runs in a container on ${names}, and a reset only stops that. Delete /var/lib/etcd in the container's volume, then ${again}.`,
      ];
    case 'healthy':
      return [
        `etcd on ${names} passes its health check, so it has quorum, but its status cannot be read. Wait a moment, then ${again}.`,
      ];
    case 'pull failed':
      if (controlPlanes.every((node) => getEtcdActivity(node).isRetried)) {
        return [
          ...listEtcdActivities(controlPlanes),
          `etcd cannot start without its image. Repair the registry, mirror or DNS server, then ${again}.`,
        ];
      }
      return [
        ...listEtcdActivities(controlPlanes),
        `etcd cannot start without its image. Repair the registry, mirror or DNS server and reboot, then ${again}:`,
        ...controlPlanes.map((node) => toRebootLine(advise, node)),
      ];
    case 'hangs':
      return [`${names} did not restart after the wipe command. Power-cycle it, then ${again}.`];
    case 'unread':
      return [
        `The version, machine type, volumes, images or etcd state of ${names} cannot be read, and the checks need them. Wait a moment, then ${again}.`,
        ...listEtcdActivities(controlPlanes.filter((node) => getEtcdActivity(node).kind === 'unknown')),
      ];
    case 'untested':
      return [explainUntestedTalos(controlPlanes, uiMode)];
  }
}

function describeQuorumReturned(
  observation: RestoreObservation,
  { controlPlanes, missing }: RestoreEndOfKind<'quorum returned'>,
  uiMode: RecoveryUiMode,
  advise: Advise,
): readonly MessageLine[] {
  const rejoins =
    'A wiped machine rejoins automatically. If that takes more than 5 minutes, remove its old member on the etcd page';
  const advice =
    uiMode === 'screen'
      ? [`${rejoins} (${keyLabel('etcd', 'e')} in the node list).`]
      : [`${rejoins}. To see the members:`, { command: advise(lookWithTalosTui('etcd')) }];
  const wipes = controlPlanes.map((node) => {
    const ago = formatTimeSince(observation.orders.wipes.get(node.address) ?? null, observation.now);
    const state = missing.includes(node) ? 'is not an etcd member now' : 'is an etcd member again';
    return `${nodeName(node)} was wiped ${ago} ago, and ${state}.`;
  });
  const hasOthers = groupControlPlanes(observation.nodes).responding.some((node) => !controlPlanes.includes(node));
  return [
    hasOthers
      ? 'etcd has quorum again with the data of the other members, so the snapshot was not restored.'
      : 'etcd runs again, but talos-tui did not restore it. Check that it has your data: a plain bootstrap starts an empty cluster.',
    ...wipes,
    'Local volumes on a wiped EPHEMERAL partition are gone. Check your storage.',
    ...(missing.length === 0 ? [] : advice),
  ];
}

const restoreAgainNote = `A restored etcd may still be starting, so it can be wiped and restored again only ${formatDuration(restoreTimeoutsMs.settle)} after its restore.`;

/** Describes how the restore ended and what the user should do now. */
export function describeRestoreOutcome(
  advise: Advise,
  observation: RestoreObservation,
  end: RestoreOutcome,
  uiMode: RecoveryUiMode = 'shell',
): readonly MessageLine[] {
  const isOnScreen = uiMode === 'screen';
  const isAlone = hasSingleControlPlane(observation.nodes);
  switch (end.kind) {
    case 'has quorum':
      if (isAlone) return ['etcd has quorum: there is nothing to restore.'];
      return [
        'etcd has quorum: there is nothing to restore.',
        isOnScreen
          ? `To replace a dead control plane, ${formatReplaceKeyHint()}.`
          : `If a control plane is dead, replace it: ${advise(openPlan('replace', 'NODE'))}`,
        `A control plane that was off during a restore cannot join with its old data: ${isOnScreen ? `the doctor (${keyLabel('health', 'h')})` : advise(lookWithTalosTui('doctor'))} says how to wipe it.`,
      ];
    case 'quorum returned':
      return describeQuorumReturned(observation, end, uiMode, advise);
    case 'unreachable':
      return [
        `The state of etcd is unknown, because no control plane responds. Start ${isAlone ? 'it' : 'one of them'}, then ${formatRetryHint(uiMode)}.`,
      ];
    case 'blocked':
      return describeRestoreBlocker(end, uiMode, advise);
    case 'stalled':
      return [
        `Nothing has changed for ${formatDuration(stallTimeoutsMs[end.what])}, so the restore stopped ${describeRestoreWait(end)}.`,
        `Find the cause with ${isOnScreen ? `the doctor (${keyLabel('health', 'h')})` : advise(lookWithTalosTui('doctor'))}, then ${formatRetryHint(uiMode)}.`,
      ];
    case 'leaderless':
      if (isAlone) {
        return [
          `etcd on ${joinNodeNames(end.controlPlanes)} was restored, but is not working.`,
          `Check its log, then ${formatRetryHint(uiMode)}:`,
          ...end.controlPlanes.map((node) => toEtcdLogLine(advise, node)),
          restoreAgainNote,
        ];
      }
      return [
        `etcd on ${joinNodeNames(end.controlPlanes)} was restored, and has no leader now. The others may still have their old data.`,
        `Start every control plane that has joined it, if one is off. Then ${formatRetryHint(uiMode)}.`,
        restoreAgainNote,
      ];
    case 'finished':
      return [
        isAlone ? 'etcd is restored.' : 'etcd is restored, and all control planes that respond are members.',
        'The network plugin and other controllers have not noticed that the database was restored. Restart them:',
        { command: advise({ action: 'restart system pods' }) },
        'Do the same in the namespaces of your operators, e.g. for storage and certificates.',
        ...end.controlPlanes.flatMap((node) =>
          isOnScreen
            ? [`To remove what is left of ${nodeName(node)}, ${formatReplaceKeyHint()}.`]
            : [
                `To remove what is left of ${nodeName(node)}:`,
                { command: advise(openPlan('replace', nodeName(node))) },
              ],
        ),
      ];
  }
}
