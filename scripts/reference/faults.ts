import { faultDescriptions, faultNames, isClusterWideFault } from '../../source/simulator/practice/practice.ts';

const listFaults = (isClusterWide: boolean): string =>
  faultNames
    .filter((name) => isClusterWideFault(name) === isClusterWide)
    .toSorted()
    .map((name) => `- \`${name}\`: ${faultDescriptions[name]}`)
    .join('\n');

/** The names that `--fault` takes, and what each does. */
export const faultReference = (): string =>
  ['### Node faults', listFaults(false), '### Cluster faults', listFaults(true)].join('\n\n');
