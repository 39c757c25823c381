import { expect } from 'vitest';
import { type CoreObject, getResourceName } from '../../helpers/scheduling.ts';
import type { RealKubernetes } from './kubernetes.ts';

export const unhurried = { signal: new AbortController().signal, timeoutMs: 120_000 };

export async function addNamespace({ must }: RealKubernetes, name: string): Promise<void> {
  await must('POST', '/api/v1/namespaces', { metadata: { name } });
}

export const budgetsPath = (namespace: string): string =>
  `/apis/policy/v1/namespaces/${namespace}/poddisruptionbudgets`;

/** Creates a disruption budget, and waits until the controller "disruption" has counted this many healthy pods for it. */
export async function addBudget(
  { must }: RealKubernetes,
  { namespace, name, healthy }: { readonly namespace: string; readonly name: string; readonly healthy: number },
  spec: object,
): Promise<void> {
  await must('POST', budgetsPath(namespace), { metadata: { name }, spec });
  await expect
    .poll(() => must('GET', `${budgetsPath(namespace)}/${name}`))
    .toMatchObject({ status: { observedGeneration: 1, currentHealthy: healthy } });
}

export function getListPath(object: CoreObject): string {
  const { namespace } = object.metadata;
  return `/api/v1/${namespace ? `namespaces/${namespace}/` : ''}${getResourceName(object)}`;
}

export async function addObjects({ must }: RealKubernetes, objects: readonly CoreObject[]): Promise<void> {
  await Promise.all(objects.map((object) => must('POST', getListPath(object), { apiVersion: 'v1', ...object })));
}
