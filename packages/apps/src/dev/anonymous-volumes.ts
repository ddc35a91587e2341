/**
 * Anonymous volumes of a compose project. They outlive their containers until `sagong dev down`, so
 * the node keeps them in a folder for each service.
 */
import { join } from "node:path";
import { isHostImage } from "@sagong/api/extensions";
import type { Workload } from "@sagong/compose";
import { VOLUMES } from "../project/load-project.ts";
import type { ProjectLocation } from "./projects/project-process.ts";

export interface AnonymousVolumes {
  /** Undefined if the service has no such volumes, or if they end with its containers. */
  readonly folder?: string;
  readonly warning?: string;
}

/** The folder of a named volume cannot begin with an underscore. */
const ANONYMOUS = "_anonymous";

export function anonymousVolumesRoot({ dataDir, namespace }: ProjectLocation): string {
  return join(dataDir, VOLUMES, ANONYMOUS, namespace);
}

/** `ofImage` has the image's `VOLUME` paths. It is undefined if the image is not on this machine. */
export function planAnonymousVolumes(
  { name, sourceName, mounts, replicas = 1, container }: Workload,
  ofImage: readonly string[] | undefined,
  place: ProjectLocation,
): AnonymousVolumes {
  const listed = mounts.filter(
    ({ storage }) =>
      storage.kind === "direct" && storage.volume.emptyDir && !storage.volume.emptyDir.medium,
  );
  const paths = [...listed.map(({ path }) => path), ...withoutMounted(ofImage ?? [], mounts)];
  const isHost = isHostImage(container.image ?? "");
  if (!isHost && replicas <= 1) {
    // The node may still download an image with volumes.
    const isNeeded = paths.length > 0 || ofImage === undefined;
    return isNeeded ? { folder: join(anonymousVolumesRoot(place), name) } : {};
  }
  if (paths.length === 0) return {};
  const cause = isHost ? "runs as a process of this machine" : `has ${replicas} replicas`;
  return {
    warning: `Warning: ${sourceName} ${cause}, so it loses the data in ${paths.join(", ")} when it is replaced or removed. To keep the data, use a named volume.`,
  };
}

/** A mount replaces a `VOLUME` of the image only at the same path. */
function withoutMounted(paths: readonly string[], mounts: Workload["mounts"]): string[] {
  return paths.filter((path) =>
    mounts.every((one) => join(one.path, "/") !== join("/", path, "/")),
  );
}
