/** Finds the `VOLUME` paths of an image by its name: on this machine, or else in its registry. */
import { defaultStoreFolder, ImageStore } from "@sagong/node/images";
import type { CommandContext } from "@sagong/orchestrator/parts";
import { fullName } from "../../project/build/run-builder.ts";
import { askRegistry, askRegistryForVolumes } from "./ask-registry.ts";
import { readVolumes } from "./read-volumes.ts";

/** The name of a built image is never sent to a registry, where it may belong to a stranger. */
export async function findImageVolumes(
  name: string,
  isBuilt: boolean,
  context: CommandContext,
): Promise<readonly string[]> {
  const store = await ImageStore.open(defaultStoreFolder(context.io.env), context.clock);
  const local = (await store.list()).find((image) => image.name === fullName(name));
  if (local) return readVolumes(name, local.target.digest, (one) => store.blobs.read(one));
  if (isBuilt) throw new Error("it is not built yet");
  const { digest } = await askRegistry(name, undefined, context);
  return askRegistryForVolumes(name, digest, context);
}
