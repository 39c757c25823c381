import { expect } from 'vitest';
import type { RealKubernetes } from './kubernetes.ts';

/** Defines an operator's custom resources, without their schemas, and waits until the API server serves them. */
export async function addResources(
  { must }: RealKubernetes,
  group: string,
  version: string,
  kinds: readonly string[],
): Promise<void> {
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  const versions = [{ name: version, served: true, storage: true, schema }];
  await Promise.all(
    kinds.map(async (kind) => {
      const plural = `${kind.toLowerCase()}s`;
      await must('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
        metadata: { name: `${plural}.${group}` },
        spec: { group, scope: 'Namespaced', names: { kind, plural }, versions },
      });
      await expect.poll(() => must('GET', `/apis/${group}/${version}/${plural}`)).toMatchObject({ items: [] });
    }),
  );
  await expect.poll(async () => JSON.stringify(await must('GET', '/apis'))).toContain(`${group}/${version}`);
}

const attachments = '/apis/storage.k8s.io/v1/volumeattachments';
const driver = 'csi.example.com';

/** Creates the volume of a claim and attaches it, as the attach-detach controller does. */
export async function attachVolume(
  { must }: RealKubernetes,
  namespace: string,
  claim: string,
  nodeName: string,
): Promise<void> {
  const name = `pv-${claim}`;
  await must('POST', '/api/v1/persistentvolumes', {
    metadata: { name },
    spec: {
      capacity: { storage: '1Gi' },
      accessModes: ['ReadWriteOnce'],
      csi: { driver, volumeHandle: name },
      claimRef: { namespace, name: claim },
    },
  });
  const spec = { attacher: driver, nodeName, source: { persistentVolumeName: name } };
  await must('POST', attachments, { metadata: { name }, spec });
  const volumesAttached = [{ name: `kubernetes.io/csi/${driver}^${name}`, devicePath: '' }];
  await must('PATCH', `/api/v1/nodes/${nodeName}/status`, { status: { volumesAttached } });
}

export async function detachVolume({ must }: RealKubernetes, claim: string): Promise<void> {
  await must('DELETE', `${attachments}/pv-${claim}`);
}
