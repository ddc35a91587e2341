/** Reads the annotation `sagong.dev/anonymous-volumes`. Pure. */
import { allContainers } from "@sagong/api";
import { ANONYMOUS_VOLUMES } from "@sagong/api/extensions";
import type { Container, Pod } from "@sagong/api/gen/core-v1";
import { readContainerAnnotation } from "./read-annotation.ts";

/**
 * Returns the machine's folder for the container's anonymous volumes, or undefined. Throws
 * `RuntimeError`.
 */
export function anonymousVolumesFolder(pod: Pod, container: Container): string | undefined {
  return readContainerAnnotation(pod, container, ANONYMOUS_VOLUMES, (name) => {
    const path = pod.spec?.volumes?.find((one) => one.name === name)?.hostPath?.path;
    // A container could plant links in a mounted volume, or gain write access to a read-only one.
    const isMounted = allContainers(pod).some(({ volumeMounts = [] }) =>
      volumeMounts.some((mount) => mount.name === name),
    );
    if (path !== undefined && !isMounted) return path;
    throw new Error(
      `${JSON.stringify(name)} is invalid, expected a hostPath volume that no container mounts`,
    );
  });
}
