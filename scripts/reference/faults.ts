import { faultDescriptions, faultNames, isClusterWideFault } from '../../source/simulator/practice/practice.ts';

const namesOf = (ofCluster: boolean): string =>
  faultNames
    .filter((name) => isClusterWideFault(name) === ofCluster)
    .toSorted()
    .map((name) => `\`${name}\``)
    .join(', ');

/** The names that `--fault` takes. */
export const faultReference = (): string =>
  `**Node faults** (the default is the last node): ${namesOf(false)}.\n\n**Cluster faults:** ${namesOf(true)}.`;

export function faultTable(): string {
  const rows = faultNames.map((name) => `| \`${name}\` | ${faultDescriptions[name]} |`);
  return ['| Fault | Effect |', '| --- | --- |', ...rows].join('\n');
}
