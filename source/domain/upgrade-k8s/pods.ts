import type { StaticPod } from '../tabs/containers.ts';
import { parseImage } from '../talos/image-reference.ts';
import { isFullVersion } from '../talos/minor-versions.ts';
import { compareVersions } from '../talos/versions.ts';

/** The parts are in upgrade order. The API server comes first, because no other part may be newer than it. */
export const kubernetesParts = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'kubelet'] as const;

export type KubernetesPart = (typeof kubernetesParts)[number];

export const isPodOfPart = ({ id }: Pick<StaticPod, 'id'>, part: KubernetesPart): boolean =>
  id.startsWith(`kube-system/${part}-`);

/** A pod has a newer image than the target if the upgrade is rolling back a bad patch. */
export const hasNewerImage = ({ images }: StaticPod, to: string): boolean =>
  images.some((image) => {
    const tag = parseImage(image)?.tag ?? '';
    return isFullVersion(tag) && compareVersions(tag, to) > 0;
  });

/** Pods that are still newer than the target are ignored, because a downgrade may be what repairs them. */
export const listUnreadyPodNames = (pods: readonly StaticPod[], to: string): readonly string[] =>
  pods.filter((pod) => pod.isReady !== true && !hasNewerImage(pod, to)).map(({ id }) => id.split('/').at(-1) ?? id);
