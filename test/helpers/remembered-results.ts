/**
 * Simulated clusters print the same configurations and logs thousands of times. So the slow tests call these functions
 * only once for each argument. Each must be a pure function declaration, with one parameter, that returns plain data.
 */
export const rememberedFunctions: Readonly<Record<string, string>> = {
  'domain/secrets/secrets.ts': 'hideSecrets',
  'domain/timeline/boot-log.ts': 'splitKernelLogByBoot',
  'talosctl/configuration-client.ts': 'parseNodeConfiguration',
  'talosctl/parse/configuration-documents.ts': 'parseConfigDocuments',
  'talosctl/parse/machine-configuration.ts': 'parseConfigResource',
  'simulator/logs/log-texts.ts': 'formatIsoNanoTime',
  'simulator/output/go-format.ts': 'formatResourceTimestamp',
  'simulator/upgrade/images.ts': 'getFakeImageDigest',
};

/** A function forgets its results once their arguments have this many characters. */
const maxCharacters = 4_000_000;

const memories = new Map<string, { readonly results: Map<string | number, unknown>; characters: number }>();

/** Code that changes a result throws, instead of changing it for later tests. */
function freezeDeeply(value: unknown): unknown {
  if (typeof value === 'object' && value !== null && !Object.isFrozen(value))
    for (const part of Object.values(Object.freeze(value))) freezeDeeply(part);
  return value;
}

/** All copies of a function share their results, as each simulated process has a copy of its own. */
export function rememberResults(compute: (argument: string | number) => unknown): typeof compute {
  if (compute.length !== 1) throw new Error(`${compute.name} must have one parameter for its results to be remembered`);
  const memory = memories.get(compute.name) ?? { results: new Map(), characters: 0 };
  memories.set(compute.name, memory);
  return (argument) => {
    const known = memory.results.get(argument);
    if (known !== undefined) return known;
    // A line that was cut from a long output would keep all of that in memory.
    const copy = typeof argument === 'string' ? ` ${argument}`.slice(1) : argument;
    const result = freezeDeeply(compute(copy));
    memory.characters += String(copy).length;
    if (memory.characters > maxCharacters) {
      memory.results.clear();
      memory.characters = 0;
    }
    memory.results.set(copy, result);
    return result;
  };
}
