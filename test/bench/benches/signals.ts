import { AppRecorder } from '../../../source/domain/apps/recorder.ts';
import { countSignals } from '../../../source/domain/comparison/count-signals.ts';
import { SignalRecord } from '../../../source/domain/comparison/record.ts';
import { parseAppPod } from '../../../source/kubernetes/apps/app-objects.ts';
import { parseWarningEvent } from '../../../source/kubernetes/apps/signal-objects.ts';
import { podObject } from '../../helpers/scheduling.ts';
import { type Figure, figure } from '../report.ts';
import { measureHeapMb } from './apps.ts';

const podCount = 15_000;
const nodeCount = 500;
const eventsPerSecond = 100;
const seconds = 3600;
const begunAt = Date.UTC(2026, 0, 1);

const getPodName = (index: number): string => `app${Math.floor(index / 3)}-${index}`;

/** Every event is new, and every pod has some with each of seven reasons. */
function buildEvent(index: number, at: number): unknown {
  const event = {
    metadata: { uid: `00000000-0000-0000-0000-${String(index).padStart(12, '0')}` },
    involvedObject: { kind: 'Pod', namespace: 'default', name: getPodName(index % podCount) },
    reason: `Reason${index % 7}`,
    message: `number ${index}: ${'something went wrong, '.repeat(15)}`,
    lastTimestamp: new Date(at).toISOString(),
  };
  return JSON.parse(JSON.stringify(event));
}

function getCpuMsSince(before: NodeJS.CpuUsage): number {
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1000;
}

/** An hour of a run in simulated time, with half of the nodes upgraded. The record of applications is not counted. */
export async function signals(): Promise<readonly Figure[]> {
  const recorder = new AppRecorder();
  for (let index = 0; index < podCount; index++) {
    const pod = parseAppPod(podObject(getPodName(index), `worker-${index % nodeCount}`));
    if (pod) recorder.putPod(pod, begunAt);
  }
  const apps = recorder.settle(begunAt);
  const emptyMb = measureHeapMb();
  const record = new SignalRecord((id) => recorder.findPod(id), begunAt);
  for (const pod of recorder.listPods()) record.collector.onPod(undefined, pod, begunAt);
  record.collector.onCurrent(begunAt);
  record.disruptions.noteApps(apps, begunAt);
  const names = Array.from({ length: nodeCount / 2 }, (_, index) => `worker-${index}`);
  for (const [ticket, node] of names.entries())
    record.disruptions.noteStep({ ticket, node, isControlPlane: false, isStarted: true }, begunAt + ticket * 10_000);
  const atStart = process.cpuUsage();
  for (let index = 0; index < eventsPerSecond * seconds; index++) {
    const event = parseWarningEvent(buildEvent(index, begunAt + (1000 * index) / eventsPerSecond));
    if (event) record.collector.onEvent(event);
  }
  const cpuPercent = getCpuMsSince(atStart) / seconds / 10;
  const heapMb = measureHeapMb() - emptyMb;
  const atJudgement = process.cpuUsage();
  const newNodes = new Map(names.map((name) => [name, { name }]));
  countSignals({
    ...record.current,
    now: begunAt + seconds * 1000,
    begunAt,
    newNodes,
    patienceMs: 300_000,
    ignored: [],
  });
  return [
    figure(`heap with ${podCount} pods and ${eventsPerSecond} events a second`, heapMb, 'MiB', 'goal: 20'),
    figure('CPU to collect them', cpuPercent, '%'),
    figure('CPU for one judgement', getCpuMsSince(atJudgement), 'ms'),
  ];
}
