import { formatCoarseDuration, hourMs, minuteMs } from '../../base/duration.ts';
import { getLastValue } from '../../base/loaded.ts';
import type { PastChange } from '../../cluster/history/history.ts';
import { getNodeRole } from '../../cluster/nodes/node.ts';
import type { FindingName } from '../../cluster/status/finding-kinds.ts';
import { getPatternKey } from '../../logs/pattern-key.ts';
import { matchSettings, matchSettingsOrParents } from '../../talos/setting-places.ts';
import { listSettingChanges } from '../causes/changes-before.ts';
import type { DiagnosedNode } from '../diagnosed-node.ts';
import { type DoctorFinding, type FindingPass, getMainNode } from '../finding.ts';
import { memoizeByLog } from '../kernel/kernel-log.ts';
import { formatLogQuote, parseEvidenceLine } from '../logs/evidence-line.ts';
import { isHarmlessMessage } from '../logs/harmless-messages.ts';
import { findRecurrence } from '../logs/recurring.ts';
import { listOwnSettings, listOwnVersions, listPeerDifferences } from './peer-differences.ts';

/** No setting or version explains these, or they already name theirs. */
const selfEvidentKinds: readonly FindingName[] = [
  'disk',
  'file-system',
  'hardware',
  'disk-full',
  'memory',
  'setting',
  'boot-default',
  'old-version',
  'cordon',
  'etcd-alarm',
  'etcd-data',
  'etcd-slow',
  'data-degraded',
  'application',
  'unknown',
];

/** Many nodes with a problem each have few peers to go by, and would take long. */
const maxSuspects = 5;
const maxPeersToRead = 4;
const maxDifferences = 3;
const maxLogLines = 300;

/** A finding that only one node has. */
export interface Suspect {
  readonly finding: DoctorFinding;
  readonly own: DiagnosedNode;
  readonly peers: readonly DiagnosedNode[];
}

/** Peers have the same role, if any has. */
export function findSuspects(
  causes: readonly DoctorFinding[],
  all: readonly DoctorFinding[],
  nodes: readonly DiagnosedNode[],
): readonly Suspect[] {
  const answering = nodes.filter(({ node }) => node.contact.state === 'answering');
  const byKey = Map.groupBy(all, ({ key }) => key);
  return causes
    .filter(
      ({ name, key, node, podHost }) =>
        (node ?? podHost) && !selfEvidentKinds.includes(name) && byKey.get(key)?.every((one) => one.node === node),
    )
    .slice(0, maxSuspects)
    .flatMap((finding) => {
      const own = answering.find(({ node }) => node.address === getMainNode(finding));
      const others = answering.filter((one) => one !== own);
      if (!own || others.length === 0) return [];
      const alike = others.filter(({ node }) => getNodeRole(node) === getNodeRole(own.node));
      return { finding, own, peers: alike.length > 0 ? alike : others };
    });
}

export const listNodesToCompare = (suspects: readonly Suspect[]): readonly string[] =>
  suspects.flatMap(({ own, peers }) => [own, ...peers.slice(0, maxPeersToRead)].map(({ node }) => node.address));

const groupErrorsByPattern = memoizeByLog((lines: readonly string[]) => {
  const errors = lines.slice(-maxLogLines).flatMap((line) => {
    const parsed = parseEvidenceLine(line, 0);
    const isError = parsed.level > 3 && !isHarmlessMessage(line.startsWith('kern:') ? 'kernel' : 'service', line);
    return isError && parsed.time !== null ? { at: parsed.time, quote: formatLogQuote(parsed) } : [];
  });
  return Map.groupBy(errors, ({ quote }) => getPatternKey(quote));
});

/** The doctor reads these from healthy nodes too. */
const readCommonLogs = ({ getDetail }: DiagnosedNode) =>
  [getDetail('kernelLog'), getDetail('serviceLog', 'kubelet'), getDetail('serviceLog', 'cri')].map((log) => {
    const lines = getLastValue(log);
    return lines && groupErrorsByPattern(lines);
  });

/** Returns the most frequent error that goes on now, and is in no peer's log. */
function findOwnError({ own, peers }: Suspect): string | undefined {
  const peerLogs = peers.map(readCommonLogs);
  const errors = readCommonLogs(own).flatMap((log, index) => {
    const theirs = peerLogs.flatMap((logs) => logs[index] ?? []);
    return theirs.length === 0 ? [] : [...(log ?? [])].filter(([key]) => !theirs.some((one) => one.has(key)));
  });
  const now = own.now + own.node.clockDifferenceMs;
  return errors
    .map(([, same]) => ({
      quote: same.at(-1)?.quote,
      count:
        findRecurrence(
          same.map(({ at }) => at),
          now,
          5 * minuteMs,
        )?.times.length ?? 0,
    }))
    .filter(({ count }) => count >= 3)
    .sort((a, b) => b.count - a.count)[0]?.quote;
}

const isLoggedByPeer = ({ finding: { evidence = [] }, peers }: Suspect): boolean =>
  evidence.some(({ text }) => peers.flatMap(readCommonLogs).some((log) => log?.has(getPatternKey(text))));

/** A problem lists the changes of its last hour by itself. */
function listOwnChanges({ finding, own, peers }: Suspect, changes: readonly PastChange[]): readonly string[] {
  const began = finding.since ?? own.now;
  const list = (one: DiagnosedNode) => listSettingChanges(one, changes).filter(({ at }) => began - at < 48 * hourMs);
  const shared = new Set(
    peers
      .slice(0, maxPeersToRead)
      .flatMap(list)
      .map(({ kind }) => kind),
  );
  return list(own)
    .filter(({ at, kind }) => began - at >= hourMs && !shared.has(kind))
    .slice(-1)
    .map(({ at, what }) => `was changed ${formatCoarseDuration(own.now - at)} ago: ${what}`);
}

const commonWords = new Set([
  'has',
  'not',
  'the',
  'machine',
  'cluster',
  'config',
  'extension',
  'talos',
  'true',
  'false',
]);

export const splitIntoWords = (text: string): ReadonlySet<string> =>
  new Set(
    text
      .replace(/(?<=[a-z])(?=[A-Z])/g, ' ')
      .toLowerCase()
      .match(/\d[\d.]{3,}|[a-z][a-z\d]{2,}/g)
      ?.map((word) => (word.length > 5 ? word.replace(/s$/, '') : word)),
  );

const formatDifferences = (differences: readonly string[]): string =>
  differences.length === 0 ? '' : `perhaps related: only this node ${differences.join('; ')}`;

/** Returns what else only this node has. Whatever shares words with its error comes first. */
export function findPeerLeads(
  suspect: Suspect,
  changes: readonly PastChange[],
): NonNullable<DoctorFinding['evidence']> {
  const { finding, own, peers } = suspect;
  if (isLoggedByPeer(suspect)) return [];
  const quotes = finding.evidence?.map(({ text }) => text) ?? [];
  const error = quotes.length === 0 ? findOwnError(suspect) : undefined;
  const words = splitIntoWords([finding.text, error, ...quotes].join(' '));
  const countShared = (text: string): number =>
    [...splitIntoWords(text)].filter((word) => words.has(word) && !commonWords.has(word)).length;
  const differences = [...listOwnChanges(suspect, changes), ...listPeerDifferences(own, peers, finding.name)]
    .map((text) => ({ text, shared: countShared(text) }))
    .sort((a, b) => b.shared - a.shared)
    .slice(0, maxDifferences)
    .map(({ text }) => text);
  const isCompared = [own, ...peers.slice(0, 1)].every(({ getDetail }) => getLastValue(getDetail('settings')));
  // Pods that fail on one node only raise the question, so it is answered even if nothing differs.
  const isAlike = finding.name === 'pods' && isCompared && differences.length === 0;
  const leads = [
    ...(isAlike ? ['none: only this node has it, but comparing versions, extensions and settings showed nothing'] : []),
    ...(error ? [`only this node keeps logging: ${error}`] : []),
  ].map((text) => ({ kind: 'hint', label: 'hint', text }) as const);
  if (differences.length === 0) return leads;
  const versions = listOwnVersions(own, peers);
  const others = differences.filter((text) => !versions.includes(text));
  const hint = { kind: 'hint', label: 'hint', text: formatDifferences(differences), hasSettings: true } as const;
  return [
    ...leads,
    others.length < differences.length ? { ...hint, withoutVersions: formatDifferences(others) } : hint,
  ];
}

/** Nodes differ in many harmless ways, so a setting counts only if the component that logs the error reads it. */
const settingsByComponent: Readonly<Record<string, RegExp>> = {
  'kube-apiserver': matchSettingsOrParents(
    'apiServer',
    'apiServerPort',
    'endpoint',
    'serviceAccount',
    'authentication',
    'authorization',
    'kubernetesCa',
  ),
  'kube-controller-manager': matchSettings('controllerManager', 'clusterNetwork'),
  'kube-scheduler': matchSettings('scheduler'),
  kubelet: matchSettingsOrParents('kubeletFlags', 'kubeletConfig'),
  cri: matchSettings('registries', 'files', 'runtimeSpec'),
  etcd: matchSettings('etcd'),
};

/** An error that goes on, on one node only, beside a setting that only this node has, is a problem. */
export const withTellingNotices: FindingPass = (findings, { diagnosedNodes: nodes }) => {
  const suspects = findSuspects(
    findings.filter(({ name }) => name === 'log-errors'),
    findings,
    nodes,
  );
  return findings.map((one) => {
    const suspect = suspects.find(({ finding }) => finding === one);
    const read = settingsByComponent[one.key.replace('log-errors:', '')];
    const [setting] =
      suspect && read && !isLoggedByPeer(suspect) ? listOwnSettings(suspect.own, suspect.peers, read) : [];
    return setting
      ? {
          ...one,
          severity: 'warning',
          mutedAs: 'notice',
          next: `Only this node ${setting}. Make that the same as on the others, unless it is intended.`,
        }
      : one;
  });
};
