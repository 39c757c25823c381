import { isEndedBy, isReadWithin, type Validity, wholeBootMs } from '../domain/base/freshness.ts';
import { splitResponseByNode } from './attribute-response.ts';
import { mergeReadings, type Reader, type Reading, type RequestOptions } from './reading.ts';
import { readingsByName } from './readings/table.ts';
import type { CallResult } from './runner.ts';

/** The responses of readings with a `maxAgeMs` are kept, so none of those may have a secret. Of two, the shorter one counts. */
const validityByCommand = new Map<string, Validity>(
  Object.values(readingsByName)
    .filter((definition) => definition.kind === 'read')
    .filter(({ maxAgeMs }) => maxAgeMs !== undefined)
    .sort((a, b) => Number(b.maxAgeMs) - Number(a.maxAgeMs))
    .map((definition) => [definition.reader([]).command.join(' '), definition]),
);

/** The node and the version of its active configuration, in the output of `get machineconfig -o yaml`. */
const configVersionPattern = /^node: (\S+)\nmetadata:\n(?: .*\n){2} +id: v1alpha1\n +version: (\d+)/gm;

export const isResponseKept = (command: readonly string[]): boolean => validityByCommand.has(command.join(' '));

/** A longer response is not worth its memory. */
const maxKeptChars = 128 * 1024;

interface KeptResponse {
  readonly response: CallResult;
  readonly targets: readonly string[];
  readonly endpoint: string;
  readonly requestedAt: number;
}

/** Shares responses among the view, the doctor and a run, even if they parse them differently or ask for fewer nodes. */
export interface KeptResponses {
  /** Names a node's current boot. Another name drops its responses, and with null none is kept. */
  setBoot(node: string, boot: string | null): void;
  /** Returns the values of those nodes that need not be asked, or null if there are none. A guard gets none by default. */
  find<T>(reader: Reader<T>, targets: readonly string[], via: RequestOptions): Reading<T> | null;
  /** Call this before a request, and its result with the response, which may be from an earlier boot by then. */
  expect(command: readonly string[], targets: readonly string[], endpoint: string): (response: CallResult) => void;
}

export function createKeptResponses(): KeptResponses {
  const nodes = new Map<
    string,
    { readonly boot: string; version?: string; readonly byCommand: Map<string, KeptResponse> }
  >();

  function noteConfigVersions(output: string): void {
    for (const [, node = '', version = ''] of output.matchAll(configVersionPattern)) {
      const own = nodes.get(node);
      if (!own || own.version === version) continue;
      own.version = version;
      for (const [key, validity] of validityByCommand)
        if (isEndedBy(validity, 'configuration')) own.byCommand.delete(key);
    }
  }

  return {
    setBoot(node, boot) {
      if (boot === null) nodes.delete(node);
      else if (nodes.get(node)?.boot !== boot) nodes.set(node, { boot, byCommand: new Map() });
    },
    find<T>(reader: Reader<T>, targets: readonly string[], { maxAgeMs, priority }: RequestOptions) {
      const key = reader.command.join(' ');
      const lastsForBoot = validityByCommand.get(key)?.maxAgeMs === wholeBootMs;
      const limitMs = maxAgeMs ?? (lastsForBoot && priority !== 'guard' ? wholeBootMs : 0);
      const groups = Map.groupBy(targets, (node) => nodes.get(node)?.byCommand.get(key));
      const readings = [...groups].flatMap(([kept, group]): Reading<T> | [] => {
        if (!kept || !isReadWithin(limitMs, kept.requestedAt, Date.now())) return [];
        const { reading } = splitResponseByNode(kept.response, kept.targets, kept.endpoint, reader, kept.requestedAt);
        const values = new Map([...reading.values].filter(([node]) => group.includes(node)));
        // An old response says nothing about the endpoint.
        return {
          values,
          errors: new Map(),
          endpointFailure: null,
          endpointAnswered: false,
          durationMs: 0,
          keptAt: kept.requestedAt,
        };
      });
      return readings.length === 0 ? null : readings.reduce(mergeReadings);
    },
    expect(command, targets, endpoint) {
      const key = command.join(' ');
      const requestedAt = Date.now();
      const boots = isResponseKept(command) ? targets.map((node) => nodes.get(node)) : [];
      return (response) => {
        if (command[1] === 'machineconfig') noteConfigVersions(response.stdout);
        const isUsable = response.exitCode === 0 && response.stdout.length <= maxKeptChars;
        const kept = { response, targets, endpoint, requestedAt };
        for (const boot of boots) {
          if (isUsable) boot?.byCommand.set(key, kept);
          else boot?.byCommand.delete(key);
        }
      };
    },
  };
}
