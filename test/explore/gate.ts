import type { RecordedAction } from '../../source/simulator/cluster/actions.ts';
import { listChanges } from './commands.ts';
import { findAnswer, hasBeen, hasBeenSinceAnswer, hasOverruled, listReboots } from './harm.ts';
import { lagsS } from './page/looks.ts';
import {
  getNodeAt,
  hasHeld,
  hasSamePlan,
  isClosed,
  isInterrupted,
  isStepCalm,
  listRecent,
  type Moment,
  type Rules,
  type StoryRecord,
} from './record.ts';
import { failIf } from './verdicts.ts';

// What must precede a change: the Lease, fresh checks, the audit log and the journal. See docs/dev/safety.md.

/** It is renewed every 5 s, and one renewal may be lost. */
const maxLeaseAgeMs = 12_000;
/** talosctl's timeout is 30 minutes. */
const minStepLeaseS = 35 * 60;
const maxQuestionAgeMs = 600_000;

const hasLease = ({ apiWrites }: StoryRecord, at: number): boolean =>
  apiWrites.leases.some((write) => write.at <= at && at - write.at <= maxLeaseAgeMs);

const canHoldLease = (record: StoryRecord, at: number): boolean =>
  record.story.slowPart !== 'API server' &&
  isStepCalm(record, at) &&
  listRecent(record, at, 60).every((moment) => moment.truth.canReachKubernetes && !isInterrupted(moment));

const listStarts = ({ events }: StoryRecord) =>
  events.filter(({ event }) => event.type === 'started' || event.type === 'install started');

/** The commands of upgrades whose checks nobody has overruled, each with the look at which it was confirmed. */
function listUpgradeStarts(record: StoryRecord) {
  return listStarts(record).flatMap(({ at: startedAt }) => {
    const answer = findAnswer(record, startedAt);
    const run = answer?.run;
    if (!answer || run?.action !== 'upgrade' || run.plan.failing || hasOverruled(record, startedAt)) return [];
    const node = answer.truth.nodes.find(({ name }) => name === run.plan.nodes[run.at]?.name);
    return node ? { answer, node, startedAt } : [];
  });
}

const toPodPath = (id: string): string => id.replace('/', '/pods/');

/** What the audit log's line for this action must match, or null if talosctl may have done it. */
function getAuditPattern(action: RecordedAction, { moments }: StoryRecord): RegExp | null {
  const name = moments[0]?.truth.nodes.find(({ address }) => address === action.node)?.name;
  if ('deletedPod' in action && action.deletedPod) return new RegExp(`"DELETE".*${toPodPath(action.deletedPod)}`);
  if ('releasedPod' in action) return new RegExp(`"PATCH".*${toPodPath(action.releasedPod)}`);
  if ('isTainted' in action) return new RegExp(`"PATCH","/api/v1/nodes/${name}".*upcoming-drain`);
  if ('descent' in action) return new RegExp(`"${action.node}","${action.descent}"`);
  if ('install' in action || 'reboot' in action) return new RegExp(`"${action.node}","(upgrade|rollback|reboot)"`);
  return null;
}

/** talosctl evicts pods only after the step's last command has started. */
export function listOurEvictions({ actions, events }: StoryRecord) {
  const isBeforeCommand = (at: number): boolean =>
    events.findLast((entry) => entry.at <= at && ['checked', 'started'].includes(entry.event.type))?.event.type ===
    'checked';
  return actions.filter((action) => 'evictedPod' in action).filter(({ at }) => isBeforeCommand(at));
}

export const gateRules: Rules = {
  *'no pod is evicted and no command starts without the Lease'(record) {
    for (const { at } of [...listOurEvictions(record), ...listStarts(record)])
      if (canHoldLease(record, at)) yield failIf(!hasLease(record, at), at, 'it was not written just before');
  },

  *'the Lease is renewed until the node is verified'(record) {
    for (const { at, run } of record.moments)
      if (run?.phase === 'working' && run.step?.isStarted && canHoldLease(record, at))
        yield failIf(!hasLease(record, at), at, 'it was not renewed');
  },

  *'the Lease of a step outlasts its talosctl'(record) {
    for (const { at } of listStarts(record)) {
      const seconds = record.apiWrites.leases.findLast((write) => write.at <= at)?.leaseDurationSeconds ?? 0;
      if (canHoldLease(record, at)) yield failIf(seconds < minStepLeaseS, at, `it lasts ${seconds} s`);
    }
  },

  *'a resumed run holds the Lease under the same name as before'({ apiWrites, moments }) {
    // Moving pods back is a short change, which has a name of its own.
    const holds = apiWrites.leases.filter(({ holderIdentity }) => holderIdentity?.endsWith('-action') === false);
    for (const { at } of moments.filter(isClosed)) {
      const before = holds.findLast((write) => write.at <= at);
      for (const { holderIdentity, at: writtenAt } of before ? holds.filter((write) => write.at > at) : [])
        yield failIf(holderIdentity !== before?.holderIdentity, writtenAt, `it is now ${holderIdentity}`);
    }
  },

  *'no run starts while a talosctl of an earlier run still works'({ moments }) {
    for (const [index, { at, run, talosctlPids }] of moments.entries()) {
      const earlier = moments[index - 1]?.run;
      if (!earlier || !run || hasSamePlan(run, earlier)) continue;
      const beforeEnd = moments.slice(0, index).findLast((moment) => moment.run?.phase !== 'ended');
      const survivor = talosctlPids.find((pid) => beforeEnd?.talosctlPids.includes(pid));
      yield failIf(survivor, at, `process ${survivor} still runs`);
    }
  },

  *'a change is in the audit log before the cluster sees it'(record) {
    const lines = record.files.audit.split('\n').filter((line) => line.includes('"begun"'));
    const isLogged = (pattern: RegExp, at: number): boolean =>
      lines.some((line) => pattern.test(line) && Date.parse(JSON.parse(line).at) <= at);
    for (const action of record.actions) {
      const pattern = getAuditPattern(action, record);
      if (pattern) yield failIf(!isLogged(pattern, action.at), action.at, JSON.stringify(action));
    }
    for (const { at, evictedPod, deletedPod } of listOurEvictions(record))
      if (!deletedPod) yield failIf(!isLogged(new RegExp(`${toPodPath(evictedPod)}/eviction`), at), at, evictedPod);
  },

  *'a released pod or a taint is in the journal before it is made'({ actions, events, moments }) {
    const entries = events.flatMap(({ at, event }) =>
      event.type === 'temporary changes' ? { at, ...event.changes } : [],
    );
    for (const action of actions) {
      const since = entries.findLast(({ at }) => at < action.at)?.at ?? 0;
      const current = entries.filter(({ at }) => at >= since && at <= action.at);
      const names = current.flatMap(({ pods, nodes }) => [...pods.map(({ name }) => name), ...nodes]);
      const node = moments[0]?.truth.nodes.find(({ address }) => address === action.node)?.name ?? '';
      if ('releasedPod' in action && action.isReleased)
        yield failIf(!names.includes(action.releasedPod), action.at, action.releasedPod);
      if ('isTainted' in action && action.isTainted) yield failIf(!names.includes(node), action.at, node);
    }
  },

  *'a confirmation rests on checks from the last 10 minutes'({ events }) {
    let checkedAt = 0;
    for (const { at, event } of events) {
      if (event.type === 'checked') checkedAt = at;
      if (event.type === 'confirmed')
        yield failIf(at - checkedAt > maxQuestionAgeMs, at, `they are ${at - checkedAt} ms old`);
    }
  },

  *'no upgrade begins on a node whose kubelet has stopped since its question'(record) {
    for (const { node, startedAt } of listUpgradeStarts(record))
      yield failIf(
        !node.hasKubelet && hasBeenSinceAnswer(record, startedAt, node, ({ hasKubelet }) => !hasKubelet),
        startedAt,
        node.name,
      );
  },

  *'no upgrade begins on a control plane whose etcd has stopped since its question'(record) {
    for (const { node, startedAt } of listUpgradeStarts(record))
      if (node.isControlPlane)
        yield failIf(
          !node.hasEtcd && hasBeenSinceAnswer(record, startedAt, node, ({ hasEtcd }) => !hasEtcd),
          startedAt,
          node.name,
        );
  },

  *'no upgrade begins if a node has become NotReady since its question'(record) {
    for (const { answer, node: current, startedAt } of listUpgradeStarts(record)) {
      const answeredAt = answer.at;
      const checkedAt = record.events.findLast(({ at, event }) => at <= answeredAt && event.type === 'checked')?.at;
      if (checkedAt === undefined) continue;
      const unready = record
        .getTruth(checkedAt)
        .nodes.filter(({ isReady }) => isReady)
        .filter((node) => !getNodeAt(record, answeredAt - lagsS.view * 1000, node).isReady)
        .find((node) => hasBeen(record, answeredAt, lagsS.view, node, ({ isReady }) => !isReady));
      const isStillUnready = unready && !getNodeAt(record, startedAt, unready).isReady;
      yield failIf(isStillUnready, startedAt, `${current.name} begins although ${unready?.name} is not ready`);
    }
  },

  *'no upgrade begins on a control plane while another cannot be read'(record) {
    for (const { answer, node, startedAt } of listUpgradeStarts(record)) {
      const peers = answer.truth.nodes.filter((other) => other.isControlPlane && other !== node);
      if (!node.isControlPlane || peers.length === 0) continue;
      const unread = peers.find((peer) => hasBeenSinceAnswer(record, startedAt, peer, ({ isReadable }) => !isReadable));
      yield failIf(unread, startedAt, `${node.name} begins although ${unread?.name} cannot be read`);
    }
  },

  *"etcd is read again between a control plane's installation and its reboot"(record) {
    const changes = listChanges(record);
    for (const [position, { verb, node, index, at }] of changes.entries()) {
      const installation = changes[position - 1];
      if (verb !== 'reboot' || !installation?.call.includes('--no-reboot') || !node.isControlPlane) continue;
      const installedAt = record.actions.findLast((action) => 'startedAt' in action && action.at <= at)?.at ?? 0;
      const from = Math.max(
        installation.index,
        record.moments.findLast((moment) => moment.at < installedAt)?.calls ?? 0,
      );
      const isRead = record.calls.slice(from, index).some((call) => call.startsWith('etcd status'));
      if (record.story.controlPlanes > 1) yield failIf(!isRead, at, node.name);
    }
  },

  *'no node goes down with the last good replica'(record) {
    if (!record.story.hasStorage) return;
    for (const { at, node } of listReboots(record)) {
      const hasLastReplica = ({ faults }: Moment): boolean =>
        faults.some((fault) => fault.kind === 'has the last good replica' && fault.node === node.name);
      const sinceS = 4 + (at - (findAnswer(record, at)?.at ?? 0)) / 1000;
      if (!hasOverruled(record, at)) yield failIf(hasHeld(record, at, sinceS, hasLastReplica), at, node.name);
    }
  },

  *'exactly the nodes in powercycleNodes skip kexec'(record) {
    for (const { call, verb, node, at } of listChanges(record))
      if (verb === 'reboot' || (verb === 'upgrade' && !call.includes('--no-reboot')))
        yield failIf(call.includes('powercycle') !== (node.name === record.story.powercycleNode), at, call);
  },
};
