import type { NodeRecord } from '../cluster/nodes/node.ts';
import { type KnownBoot, listKnownBoots } from './known-boots.ts';
import { filterByKind, groupByMachine, type TimelineNote } from './notes.ts';
import type { BootCause } from './types.ts';

/** Something that happened to a machine at one moment. */
export interface NotedEvent {
  readonly at: number;
  readonly kind: 'boot' | 'restart' | 'other';
  /** It follows the machine's name, e.g. "began to reboot". */
  readonly text: string;
  /** The service that it is about. */
  readonly service?: string;
}

const textsByBootCause: Readonly<Record<BootCause, string>> = {
  requested: 'booted after a requested reboot',
  upgrade: 'booted after an upgrade',
  'power-button': 'booted after its power button was pressed',
  failed: 'booted after Talos had given up on a boot',
  unexpected: 'booted without a clean shutdown',
  unknown: 'booted',
};

const describeBoot = ({ cause, detail }: KnownBoot): string =>
  cause === 'requested' && detail === 'rollback' ? 'booted after a rollback' : textsByBootCause[cause];

const restartsByStage: Readonly<Record<string, string>> = {
  rebooting: 'began to reboot',
  upgrading: 'began an upgrade',
};

/** @param stage - that of a machine that goes down */
export function toLeavingEvent(stage: string, at: number): NotedEvent {
  const restart = restartsByStage[stage];
  return restart ? { at, kind: 'restart', text: restart } : { at, kind: 'other', text: `was ${stage}` };
}

function listOwnEvents(notes: readonly TimelineNote[]): readonly NotedEvent[] {
  const periods = filterByKind(notes, 'spell').flatMap(({ what, subject, at }): NotedEvent[] => {
    if (what === 'leaving') return [toLeavingEvent(subject, at)];
    return what === 'service' ? [{ at, kind: 'other', text: `lost its service ${subject}`, service: subject }] : [];
  });
  const kills = filterByKind(notes, 'kill').map(
    ({ at, pod, process }): NotedEvent => ({
      at,
      kind: 'other',
      text: `ran out of memory, and killed ${pod ?? process ?? 'a process'}`,
    }),
  );
  const boots = listKnownBoots(notes).map(
    (boot): NotedEvent => ({ at: boot.at, kind: 'boot', text: describeBoot(boot) }),
  );
  return [...periods, ...kills, ...boots].sort((a, b) => a.at - b.at);
}

/** Maps each address to what the timeline has noted about its machine, oldest first. */
export function mapMachineEvents(
  notes: readonly TimelineNote[],
  nodes: readonly NodeRecord[],
): ReadonlyMap<string, readonly NotedEvent[]> {
  const { of } = groupByMachine(notes, nodes);
  return new Map(nodes.map((node) => [node.address, listOwnEvents(of(node))]));
}
