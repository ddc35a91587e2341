import type { Workload } from "@sagong/compose";
import { defaultStoreFolder, ImageStore } from "@sagong/node/images";
import type { CommandContext } from "@sagong/orchestrator/parts";
import { withoutMounted } from "../../dev/anonymous-volumes.js";
import { readImageVolumes } from "../../dev/service-image.js";
import { fullName } from "../../project/build/run-builder.js";
import type { BuiltImages } from "./resolve-images.js";

/**
 * Names each `VOLUME` of an image that has no mount. `sagong dev` keeps its data, and servers do not.
 * Only images on this machine are read.
 */
export async function imageVolumeWarnings(
  workloads: readonly Workload[],
  built: BuiltImages,
  { io, clock }: CommandContext,
): Promise<readonly string[]> {
  const store = await ImageStore.open(defaultStoreFolder(io.env), clock);
  const warnings: string[] = [];
  // A job leaves no data for a next copy.
  for (const { path, container, mounts } of workloads.filter(({ runs }) => runs === "always")) {
    const name = fullName(container.image ?? "");
    const found = built.get(name) ?? (await store.find(name));
    const folders = await readImageVolumes(found && { name, target: found.target }, store);
    for (const folder of withoutMounted(folders ?? [], mounts))
      warnings.push(
        `${path}: the image has VOLUME ${folder}, but each new copy begins without its data: to keep it, mount a named volume there`,
      );
  }
  return warnings;
}
