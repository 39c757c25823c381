import type { AppPod, SeenImage, UsedImage } from './types.ts';

// The cluster forgets a digest with its last pod, and keeps no revisions of an operator's pods. So a view notes both.

const maxImagesPerContainer = 6;

export const isSameImage = (a: UsedImage, b: UsedImage): boolean =>
  a.container === b.container && a.image === b.image && a.digest === b.digest;

function noteImage(all: readonly SeenImage[], seen: SeenImage): readonly SeenImage[] {
  const known = all.find((other) => isSameImage(other, seen));
  const since = Math.min(known?.since ?? seen.since, seen.since);
  const hasWorked = known?.hasWorked === true || seen.hasWorked;
  if (known?.since === since && known.hasWorked === hasWorked) return all;
  const sorted = [...all.filter((other) => other !== known), { ...seen, since, hasWorked }].sort(
    (a, b) => a.since - b.since,
  );
  const outdated = sorted.filter(({ container }) => container === seen.container).slice(0, -maxImagesPerContainer);
  return sorted.filter((other) => !outdated.includes(other));
}

/** Returns the workload's images, oldest first. A list may deliver old pods after new ones. */
export function noteImages(
  all: readonly SeenImage[],
  before: AppPod | undefined,
  { uid, images = [], createdAt, problem }: AppPod,
  now: number,
): readonly SeenImage[] {
  if (createdAt === null) return all;
  let noted = all;
  for (const image of images) {
    // A container that restarts may pull its tag again.
    const hasRunBefore =
      before?.uid === uid && before.images?.some(({ container, digest }) => container === image.container && digest);
    noted = noteImage(noted, { ...image, since: hasRunBefore ? now : createdAt, hasWorked: problem === null });
  }
  return noted;
}

/** Returns the image that worked last before this one. */
export function findImageBefore(all: readonly SeenImage[], current: SeenImage): SeenImage | undefined {
  const isOther = ({ image, digest }: SeenImage): boolean =>
    image !== current.image || (digest !== '' && current.digest !== '' && digest !== current.digest);
  return all.findLast(
    (seen) => seen.container === current.container && seen.hasWorked && seen.since < current.since && isOther(seen),
  );
}
