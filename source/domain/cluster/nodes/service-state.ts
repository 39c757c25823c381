import type { TalosService } from './node.ts';

/** Talos restarts a service that crashes, and lists it as Waiting in between, never as Failed (docs/dev/talos.md, "Reading"). */
export const restartMessagePattern = /Error running .*?, going to restart (?:forever|until it succeeds): /;

/** Returns true if the service could not start or has crashed. */
export const hasServiceFailed = ({ state, message }: Pick<TalosService, 'state' | 'message'>): boolean =>
  state === 'Failed' || (state === 'Waiting' && restartMessagePattern.test(message));

/** Returns text such as "Preparing: Running pre state". */
export function formatServiceEvent({ state, message }: TalosService): string {
  if (message === '') return state;
  return message.startsWith(`${state}: `) ? message : `${state}: ${message}`;
}
