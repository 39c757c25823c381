import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { AppRecorder, watchedOwnerKinds } from '../../source/domain/apps/recorder.ts';
import type { CurrentNodeStep } from '../../source/domain/canary/disruptions.ts';
import { judgeSignals } from '../../source/domain/canary/judge.ts';
import { CanaryRecord } from '../../source/domain/canary/record.ts';
import type { Difference } from '../../source/domain/compare/types.ts';
import { parseAppOwner, parseAppPod } from '../../source/kubernetes/app-objects.ts';
import { parseNodeConditions, parseWarningEvent } from '../../source/kubernetes/signal-objects.ts';
import type { RecordedChange } from './kubelet-recording.ts';

/** The run as it was from this time on. */
export interface RunMoment {
  readonly at: number;
  readonly step: CurrentNodeStep | null;
  readonly newNodes: readonly string[];
}

export interface RecordedRun {
  readonly begunAt: number;
  readonly endedAt: number;
  /** The boot times of the nodes that an earlier run had upgraded. */
  readonly upgradedBefore?: Readonly<Record<string, number>>;
  readonly moments: readonly RunMoment[];
  readonly changes: readonly RecordedChange[];
}

const folder = join(import.meta.dirname, '..', 'fixtures', 'canary');

export const listRecordedRuns = (): readonly string[] =>
  readdirSync(folder).flatMap((file) => (file.endsWith('.json.gz') ? file.replace('.json.gz', '') : []));

export const loadRecordedRun = (name: string): RecordedRun =>
  JSON.parse(gunzipSync(readFileSync(join(folder, `${name}.json.gz`))).toString());

/** Does what `createAppSource` does with a change. */
function openCluster(begunAt: number) {
  const recorder = new AppRecorder();
  const record = new CanaryRecord((id) => recorder.findPod(id), begunAt);
  const { collector } = record;
  const down = new Set<string>();

  function applyPod({ type, object }: RecordedChange, now: number): void {
    const pod = parseAppPod(object);
    if (!pod) throw new Error('not a pod');
    if (type === 'DELETED' || pod.phase === 'Succeeded') {
      recorder.removePod(pod.id);
      collector.onPodRemoved(pod.id);
      return;
    }
    const before = recorder.findPod(pod.id);
    recorder.putPod(pod, now);
    collector.onPod(before, pod, now);
  }

  function applyNode({ object }: RecordedChange, now: number): void {
    const node = parseNodeConditions(object);
    if (!node) throw new Error('not a node');
    collector.onNode(node, now);
    if (node.conditions.some(({ type, status }) => type === 'Ready' && status === 'True')) down.delete(node.id);
    else down.add(node.id);
    recorder.setDownNodes(new Set(down));
  }

  function apply(change: RecordedChange, now: number): void {
    const { type, object } = change;
    if (object.kind === 'Pod') applyPod(change, now);
    if (object.kind === 'Node') applyNode(change, now);
    const event = object.kind === 'Event' && 'type' in object && object.type === 'Warning' && parseWarningEvent(object);
    if (event && type !== 'DELETED') collector.onEvent(event);
    const owner = watchedOwnerKinds.some((kind) => kind === object.kind) && parseAppOwner(object.kind, object);
    if (owner) recorder.setOwner(owner.id, type === 'DELETED' ? undefined : owner);
  }

  return { recorder, record, apply };
}

/** The first lists have each object once, as it was then. */
function listObjectsAt(changes: readonly RecordedChange[], at: number): readonly RecordedChange[] {
  const getId = ({ object }: RecordedChange): string => JSON.stringify([object.kind, object.metadata.name]);
  const latest = new Map(changes.filter((one) => one.at <= at).map((one) => [getId(one), one]));
  return [...latest.values()].filter(({ type }) => type !== 'DELETED');
}

export interface Judgement {
  readonly at: number;
  /** Only those that hold the run up. */
  readonly differences: readonly Difference[];
}

/** Feeds the changes to the record second by second, and judges every five seconds. */
export function replayRun({
  begunAt,
  endedAt,
  upgradedBefore = {},
  moments,
  changes,
}: RecordedRun): readonly Judgement[] {
  const { recorder, record, apply } = openCluster(begunAt);
  for (const change of listObjectsAt(changes, begunAt)) apply(change, begunAt);
  const bySecond = Map.groupBy(changes, ({ at }) => Math.ceil((at - begunAt) / 1000));
  const earlier = Object.entries(upgradedBefore).map(([name, since]) => [name, { name, since }] as const);
  const judgements: Judgement[] = [];
  for (let second = 0; begunAt + (second - 1) * 1000 < endedAt; second++) {
    const now = begunAt + second * 1000;
    const { step = null, newNodes: names = [] } = moments.findLast(({ at }) => at <= now) ?? {};
    record.disruptions.noteStep(step, now);
    for (const change of second === 0 ? [] : (bySecond.get(second) ?? [])) apply(change, change.at);
    record.collector.onCurrent(now);
    record.disruptions.noteApps(recorder.settle(now), now);
    if (second % 5 !== 0 && now < endedAt) continue;
    const newNodes = new Map([...earlier, ...names.map((name) => [name, { name }] as const)]);
    const differences = judgeSignals({ ...record.current, now, begunAt, newNodes, patienceMs: 300_000, ignored: [] });
    judgements.push({ at: now, differences: differences.filter(({ verdict }) => verdict !== 'fine') });
  }
  return judgements;
}
