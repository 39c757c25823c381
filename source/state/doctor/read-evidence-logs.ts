import { type LogToRead, maxEvidenceLogs } from '../../domain/doctor/evidence-logs.ts';
import { getPartKey, type TabsState, withoutParts } from '../tabs/tab-store.ts';

const getLogKey = ({ part, name }: LogToRead): string => getPartKey({ part, args: [name] });

/** Reads the logs of failing components in rounds, each log once per node. Returns the keys of the needed logs. */
export async function readEvidenceLogs(
  required: (round: number) => readonly LogToRead[],
  read: (logs: readonly LogToRead[]) => Promise<void>,
): Promise<ReadonlySet<string>> {
  const requested = new Map<string, readonly string[]>();
  for (let round = 0; round < maxEvidenceLogs; round += 1) {
    const logs = required(round).map((log) => {
      const before = requested.get(getLogKey(log)) ?? [];
      requested.set(getLogKey(log), [...before, ...log.addresses]);
      return { ...log, addresses: log.addresses.filter((one) => !before.includes(one)) };
    });
    await read(logs);
  }
  return new Set(requested.keys());
}

/** Each restart of a container creates a new log, so old ones would pile up. */
export function withoutStaleContainerLogs(
  nodes: ReadonlyMap<string, TabsState>,
  required: ReadonlySet<string>,
): ReadonlyMap<string, TabsState> {
  const isKept = (key: string): boolean => required.has(key) || JSON.parse(key)[0] !== 'containerLog';
  const listStale = ({ readings }: TabsState) => Object.keys(readings).filter((key) => !isKept(key));
  return new Map([...nodes].map(([address, read]) => [address, withoutParts(read, listStale(read))]));
}
