import { isDeepStrictEqual } from 'node:util';
import { type DeliveryLog, emptyDeliveryLog, filterLog, listRecordedFaults } from '../../domain/incidents/incidents.ts';
import type { IncidentKeeper } from './incident-keeper.ts';

/** Where one receiver's log is kept. */
export interface DeliveryLogStore {
  read(): DeliveryLog;
  change(apply: (log: DeliveryLog) => DeliveryLog): Promise<unknown>;
  /** Returns a function that unlocks it, or null while another view is sending to this receiver. */
  lock(): (() => void) | null;
}

const saveLog = (keeper: IncidentKeeper, receiver: string, apply: (log: DeliveryLog) => DeliveryLog) =>
  keeper.changeSoon((record) => ({
    ...record,
    logs: { ...record.logs, [receiver]: apply(record.logs[receiver] ?? emptyDeliveryLog) },
  }));

function createIdTest(incidents: IncidentKeeper['linkIncidents']): (id: string) => boolean {
  const ids = new Set(listRecordedFaults({ incidents }).map(({ id }) => id));
  return (id) => ids.has(id);
}

/** For a receiver that all views on this computer share. Only the entries about a lost link stay in this view. */
export function openSharedLog(keeper: IncidentKeeper, receiver: string): DeliveryLogStore {
  let ofLink = emptyDeliveryLog;
  const withLink = (log: DeliveryLog): DeliveryLog => ({
    ...log,
    delivered: [...log.delivered, ...ofLink.delivered],
    missed: [...log.missed, ...ofLink.missed],
  });
  return {
    read: () => withLink(keeper.record.logs[receiver] ?? emptyDeliveryLog),
    change: (apply) =>
      saveLog(keeper, receiver, (stored) => {
        const log = apply(withLink(stored));
        ofLink = filterLog(log, createIdTest(keeper.linkIncidents));
        return filterLog(log, createIdTest(keeper.record.incidents));
      }),
    lock() {
      const unlock = keeper.lock(receiver);
      keeper.reload();
      return unlock;
    },
  };
}

/**
 * For a receiver that only this view has, such as its terminal.
 * @param savedAs - the view begins with the log that the last one saved under this ID, so that a restart repeats nothing
 */
export function openOwnLog(keeper: IncidentKeeper, savedAs: string | null): DeliveryLogStore {
  let log = (savedAs !== null && keeper.record.logs[savedAs]) || emptyDeliveryLog;
  return {
    read: () => log,
    async change(apply) {
      log = filterLog(apply(log), createIdTest([...keeper.record.incidents, ...keeper.linkIncidents]));
      const saved = filterLog(log, createIdTest(keeper.record.incidents));
      if (savedAs !== null && !isDeepStrictEqual(saved, keeper.record.logs[savedAs]))
        await saveLog(keeper, savedAs, () => saved);
    },
    lock: () => () => {},
  };
}
