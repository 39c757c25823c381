import { parseImage } from '../image-reference.ts';
import { isVersion } from '../minors.ts';
import type { StaticPod } from '../tabs/containers.ts';
import { compareVersions } from '../versions.ts';

/** The parts of Kubernetes that Talos runs, in the order of an upgrade: none may be newer than the API servers. */
export const kubernetesParts = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'kubelet'] as const;

export type KubernetesPart = (typeof kubernetesParts)[number];

export const isPodOf = ({ id }: Pick<StaticPod, 'id'>, part: KubernetesPart): boolean =>
  id.startsWith(`kube-system/${part}-`);

/** Whether a pod has a newer image than the one to come: the upgrade takes a bad patch back. */
export const isAhead = ({ images }: StaticPod, to: string): boolean =>
  images.some((image) => {
    const tag = parseImage(image)?.tag ?? '';
    return isVersion(tag) && compareVersions(tag, to) > 0;
  });

/** A pod that is still to be taken back may be ill. */
export const unreadyOf = (pods: readonly StaticPod[], to: string): readonly string[] =>
  pods.filter((pod) => pod.isReady !== true && !isAhead(pod, to)).map(({ id }) => id.split('/').at(-1) ?? id);
