/**
 * Anonymous volumes of a compose project. They outlive their containers until `sagong dev down`, so
 * the node keeps them in a folder for each service.
 */
import { join } from "node:path";
import { isHostImage } from "@sagong/api/extensions";
import type { Workload } from "@sagong/compose";
import { VOLUMES } from "../project/load-project.ts";
import type { ProjectLocation } from "./projects/project-process.ts";

/** The folder of a named volume cannot begin with an underscore. */
const ANONYMOUS = "_anonymous";

export function anonymousVolumesRoot({ dataDir, namespace }: ProjectLocation): string {
  return join(dataDir, VOLUMES, ANONYMOUS, namespace);
}

/**
 * Undefined if the service has no such volumes. `ofImage` has the image's `VOLUME` paths. It is
 * undefined if the image is not on this machine.
 */
export function anonymousVolumesFolder(
  { name, mounts, container }: Workload,
  ofImage: readonly string[] | undefined,
  place: ProjectLocation,
): string | undefined {
  const isListed = mounts.some(
    ({ storage }) =>
      storage.kind === "direct" && storage.volume.emptyDir && !storage.volume.emptyDir.medium,
  );
  // A mount replaces a `VOLUME` of the image only at the same path.
  const isDeclared = ofImage?.some((path) =>
    mounts.every((one) => join(one.path, "/") !== join("/", path, "/")),
  );
  // The node may still download an image with volumes.
  const isNeeded = isListed || (isDeclared ?? !isHostImage(container.image ?? ""));
  return isNeeded ? join(anonymousVolumesRoot(place), name) : undefined;
}
