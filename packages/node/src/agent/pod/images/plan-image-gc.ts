/**
 * Chooses the images to remove when the disk is full, by the kubelet's rules
 * (pkg/kubelet/images/image_gc_manager.go). Pure.
 */
import type { DiskReserve } from "@sagong/base";
import type { RuntimeImage } from "../../runtime/image-service.ts";
import { isOnlyNamespaced } from "./namespaced-images.ts";

export interface TrackedImage {
  readonly image: RuntimeImage;
  readonly firstSeenAtMs: number;
  /** Last time when a container used the image. 0: never. */
  readonly usedAtMs: number;
}

/**
 * Disk usage at which removal starts and ends: the kubelet's --image-gc-high-threshold and
 * --image-gc-low-threshold.
 */
const [BEGIN_SHARE, END_SHARE] = [0.85, 0.8];
/** The kubelet's --minimum-image-ttl-duration: a new image is probably about to be used. */
const AGE_MS_MIN = 120_000;
/** Covers the time from the upload of an image to the start of its release. */
const NAMESPACED_IDLE_MS = 3_600_000;

export function isIdleNamespacedImage(
  { image, firstSeenAtMs, usedAtMs }: TrackedImage,
  nowMs: number,
): boolean {
  return isOnlyNamespaced(image) && nowMs - Math.max(firstSeenAtMs, usedAtMs) >= NAMESPACED_IDLE_MS;
}

/**
 * Returns the images to remove until the disk has enough space. Images that were unused for the
 * longest time come first.
 */
export function planImageGc(
  images: readonly TrackedImage[],
  {
    nowMs,
    room: { freeBytes, totalBytes },
  }: { readonly nowMs: number; readonly room: DiskReserve },
): readonly RuntimeImage[] {
  const usedBytes = totalBytes - freeBytes;
  if (usedBytes < totalBytes * BEGIN_SHARE) return [];
  let neededBytes = usedBytes - totalBytes * END_SHARE;
  const oldestFirst = images
    // An image without a digest did not come from a registry and could not be pulled again.
    .filter(({ image, usedAtMs }) => usedAtMs < nowMs && image.digests.length > 0)
    .filter(({ image }) => !image.isPinned)
    .filter(({ firstSeenAtMs }) => nowMs - firstSeenAtMs >= AGE_MS_MIN)
    .toSorted((a, b) => a.usedAtMs - b.usedAtMs || a.firstSeenAtMs - b.firstSeenAtMs);
  return oldestFirst.flatMap(({ image }) => {
    if (neededBytes <= 0) return [];
    neededBytes -= image.sizeBytes;
    return image;
  });
}
