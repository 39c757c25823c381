import type { RecordedObject } from './postgres-recordings.ts';

/** @param pods - the names of its ready endpoints */
export const sliceObject = (service: string, pods: readonly string[], namespace = 'default', suffix = 'a') => ({
  kind: 'EndpointSlice',
  metadata: { namespace, name: `${service}-${suffix}`, labels: { 'kubernetes.io/service-name': service } },
  endpoints: pods.map((name) => ({ conditions: { ready: true }, targetRef: { kind: 'Pod', namespace, name } })),
});

interface RecordedPod extends RecordedObject {
  readonly status: { readonly conditions?: readonly { readonly type: string; readonly status: string }[] };
}

/** The recordings have no Services, so this selects the ready pods by role, as CloudNativePG's Services do. */
export function listPostgresSlices(objects: readonly RecordedObject[], cluster: string) {
  const ready = (objects.filter(({ kind }) => kind === 'Pod') as RecordedPod[]).filter(
    ({ metadata, status }) =>
      !metadata.deletionTimestamp && status.conditions?.some((one) => one.type === 'Ready' && one.status === 'True'),
  );
  return Object.entries({ rw: 'primary', ro: 'replica', r: null }).map(([suffix, role]) => {
    const own = ready.filter(({ metadata }) => {
      const labels = metadata.labels as Readonly<Record<string, string>>;
      return labels['cnpg.io/cluster'] === cluster && (role === null || labels['cnpg.io/instanceRole'] === role);
    });
    return sliceObject(
      `${cluster}-${suffix}`,
      own.map(({ metadata }) => metadata.name),
      'apps',
    );
  });
}
