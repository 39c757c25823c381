import type { SimulatedNode } from '../cluster/scenario.ts';
import type { NodeState, World } from '../cluster/world-state.ts';
import { listSimulatedContainers } from '../machine/containers.ts';
import { seededUuid } from '../seeded-random.ts';

/** @param pod - the pod's name in the form `NAMESPACE/POD` */
export function getSimulatedPodUid({ nodeId }: SimulatedNode, pod: string): string {
  return seededUuid(nodeId, pod);
}

export interface SimulatedLogLine {
  /** In ms since the epoch. */
  readonly at: number;
  readonly text: string;
}

export type DmesgOrigin = `kern: ${'debug' | 'info' | 'notice' | 'warning' | 'err'}` | 'talos';

/** `dmesg` and Talos's kernel log file use the same format. */
export function createDmesgLine(at: number, origin: DmesgOrigin, message: string): SimulatedLogLine {
  const time = `[${new Date(at).toISOString()}]`;
  if (origin === 'talos') return { at, text: `user: warning: ${time}: [talos] ${message}` };
  return { at, text: `kern: ${origin.slice('kern: '.length).padStart(7)}: ${time}: ${message}` };
}

/** The kernel logs these lines when the web server reaches its memory limit (mm/oom_kill.c). */
export function buildOomKillLogLines(world: World, state: NodeState): readonly SimulatedLogLine[] {
  const at = state.node.memoryKillAt;
  if (at === undefined) return [];
  const web = listSimulatedContainers({ ...world, now: at }, { ...state, drained: false }).find(({ pod }) =>
    pod.startsWith('default/web'),
  );
  const group = `/kubepods/burstable/pod${getSimulatedPodUid(state.node, web?.pod ?? '')}`;
  return [
    createDmesgLine(
      at,
      'kern: info',
      `oom-kill:constraint=CONSTRAINT_MEMCG,nodemask=(null),mems_allowed=0,oom_memcg=${group},task_memcg=${group}/5d1e,task=nginx,pid=48211,uid=101`,
    ),
    createDmesgLine(
      at,
      'kern: err',
      'Memory cgroup out of memory: Killed process 48211 (nginx) total-vm:548212kB, anon-rss:521340kB, file-rss:4096kB, UID:101',
    ),
  ];
}
