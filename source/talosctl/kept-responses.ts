import { splitResponseByNode } from './attribute-response.ts';
import { mergeReadings, type Reader, type Reading, type RequestOptions } from './reading.ts';
import type { CallResult } from './runner.ts';

/** As `maxAgeMs`, this accepts any response from the node's current boot. */
export const wholeBootMs = Number.POSITIVE_INFINITY;

/** The responses that are kept, and how old they may be if the caller does not say. None has a secret. */
const defaultAgeMsByCommand: Readonly<Record<string, number>> = {
  'get bootedentry -o json': wholeBootMs,
  'get cmdline -o json': wholeBootMs,
  'get extensions -o json': wholeBootMs,
  'get imagefactoryschematics -o json': wholeBootMs,
  'get securitystate -o json': wholeBootMs,
  'get discoveredvolumes -o json': 0,
  'get info -o json': 0,
  'get staticpodstatus -o json': 0,
  'containers -k': 0,
  mounts: 0,
};

export const isResponseKept = (command: readonly string[]): boolean => command.join(' ') in defaultAgeMsByCommand;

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
  const nodes = new Map<string, { readonly boot: string; readonly byCommand: Map<string, KeptResponse> }>();
  return {
    setBoot(node, boot) {
      if (boot === null) nodes.delete(node);
      else if (nodes.get(node)?.boot !== boot) nodes.set(node, { boot, byCommand: new Map() });
    },
    find<T>(reader: Reader<T>, targets: readonly string[], { maxAgeMs, priority }: RequestOptions) {
      const key = reader.command.join(' ');
      const limitMs = maxAgeMs ?? (priority === 'guard' ? 0 : defaultAgeMsByCommand[key]) ?? 0;
      const groups = Map.groupBy(targets, (node) => nodes.get(node)?.byCommand.get(key));
      const readings = [...groups].flatMap(([kept, group]): Reading<T> | [] => {
        if (!kept || Math.abs(Date.now() - kept.requestedAt) >= limitMs) return [];
        const { reading } = splitResponseByNode(kept.response, kept.targets, kept.endpoint, reader, kept.requestedAt);
        const values = new Map([...reading.values].filter(([node]) => group.includes(node)));
        // An old response says nothing about the endpoint.
        return { values, errors: new Map(), endpointFailure: null, endpointAnswered: false, durationMs: 0 };
      });
      return readings.length === 0 ? null : readings.reduce(mergeReadings);
    },
    expect(command, targets, endpoint) {
      const [key, requestedAt] = [command.join(' '), Date.now()];
      const boots = isResponseKept(command) ? targets.map((node) => nodes.get(node)) : [];
      return (response) => {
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
