/** Reads the annotation `sagong.dev/anonymous-volumes`. Pure. */
import { allContainers } from "@sagong/api";
import type { Container, Pod } from "@sagong/api/gen/core-v1";
import { ANONYMOUS_VOLUMES } from "../annotations/index.ts";
import { readContainerAnnotation } from "./read-annotation.ts";

const POD_INDEX = "apps.kubernetes.io/pod-index";

/**
 * Returns the machine's folder for the container's anonymous volumes, or undefined. Each further
 * pod of a StatefulSet has its own. Throws `RuntimeError`.
 */
export function anonymousVolumesFolder(pod: Pod, container: Container): string | undefined {
  return readContainerAnnotation(pod, container, ANONYMOUS_VOLUMES, (name) => {
    const path = pod.spec?.volumes?.find((one) => one.name === name)?.hostPath?.path;
    // A container could plant links in a mounted volume, or gain write access to a read-only one.
    const isMounted = allContainers(pod).some(({ volumeMounts = [] }) =>
      volumeMounts.some((mount) => mount.name === name),
    );
    const index = Number(pod.metadata.labels?.[POD_INDEX]);
    if (path !== undefined && !isMounted) return index > 0 ? `${path}/${index}` : path;
    throw new Error(
      `${JSON.stringify(name)} is invalid, expected a hostPath volume that no container mounts`,
    );
  });
}
