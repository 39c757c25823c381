import { forecastDrain } from '../../../source/domain/forecast/forecast.ts';
import { type CoreObject, nodeObject, readPlacementOf, requesting } from '../../helpers/scheduling.ts';

export const cores = (cpu: number) => requesting({ cpu: String(cpu) });
export const terminating = { deletionTimestamp: '2026-01-01T00:00:00Z' };
export const inZone = (name: string, zone: string) => nodeObject(name, { labels: { zone } });
export const tainted = (name: string, effect = 'NoSchedule', key = 'special') =>
  nodeObject(name, { spec: { taints: [{ key, value: 'yes', effect }] } });

/** Adds the nodes a and b, unless they are among the objects. */
export function placeOnTwoNodes(objects: readonly CoreObject[]) {
  const missing = ['a', 'b'].filter((name) => !objects.some(({ metadata }) => metadata.name === name));
  return readPlacementOf([...missing.map((name) => nodeObject(name)), ...objects]);
}

/** "FATE: REASON" of the app web, if node a is drained. */
export async function getWebFate(objects: readonly CoreObject[], away?: readonly string[]): Promise<string> {
  const web = forecastDrain(await placeOnTwoNodes(objects), 'a', away).find(({ key }) => key.endsWith('/web'));
  return [web?.pods[0]?.fate, web?.reason].filter(Boolean).join(': ');
}

/** A title, the expected fate, the spec of web-0 on node a, and the rest of the cluster. */
export type FateCase = [string, string, object, ...CoreObject[]];
