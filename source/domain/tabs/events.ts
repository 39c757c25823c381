import { hasServiceFailed } from '../cluster/nodes/service-state.ts';

export interface MachineEvent {
  readonly id: string;
  /** When the event was sent, by the node's clock, in ms since the epoch (whole seconds). */
  readonly at: number;
  /** This is Talos' name for the event type, e.g. ServiceStateEvent or MachineStatusEvent. */
  readonly kind: string;
  /** This names the service, stage, sequence, phase, task or host. */
  readonly subject: string;
  readonly message: string;
}

export const maxMachineEvents = 1000;

const eventKindLabels: Readonly<Record<string, string>> = {
  SequenceEvent: 'sequence',
  PhaseEvent: 'phase',
  TaskEvent: 'task',
  ServiceStateEvent: 'service',
  MachineStatusEvent: 'machine',
  AddressEvent: 'address',
  RestartEvent: 'restart',
  ConfigLoadErrorEvent: 'config error',
  ConfigValidationErrorEvent: 'config error',
};

export const formatEventKind = ({ kind }: MachineEvent): string => eventKindLabels[kind] ?? kind;

export function getEventSeverity(event: MachineEvent): 'bad' | 'warning' | 'plain' {
  const { kind, message } = event;
  if (formatEventKind(event) === 'config error' || /^(FAILED\b|error:)/.test(message)) return 'bad';
  const isUnready = kind === 'MachineStatusEvent' && message.startsWith('ready: false');
  const hasCrashed = kind === 'ServiceStateEvent' && hasServiceFailed({ state: 'Waiting', message });
  // An unhealthy service keeps running: "RUNNING: Health check failed: …".
  return isUnready || hasCrashed || /^RUNNING: Health check failed/.test(message) ? 'warning' : 'plain';
}

/** Removes duplicates, and drops the oldest events beyond the limit. */
export function mergeEvents(events: readonly MachineEvent[], more: readonly MachineEvent[]): readonly MachineEvent[] {
  if (more.length === 0) return events;
  const known = new Map([...events, ...more].map((event) => [event.id, event]));
  return [...known.values()].slice(-maxMachineEvents);
}
