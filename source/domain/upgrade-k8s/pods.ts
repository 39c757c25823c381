import { parseImage } from '../image-reference.ts';
import { isFullVersion } from '../minor-versions.ts';
import type { StaticPod } from '../tabs/containers.ts';
import { compareVersions } from '../versions.ts';

/** The parts are listed in upgrade order, because none may be newer than the API servers. */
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

/** Pods that are still to be rolled back are ignored, because they may well be unhealthy. */
export const listUnreadyPodNames = (pods: readonly StaticPod[], to: string): readonly string[] =>
  pods.filter((pod) => pod.isReady !== true && !hasNewerImage(pod, to)).map(({ id }) => id.split('/').at(-1) ?? id);
