/** Finds the `VOLUME` paths of an image by its name: on this machine, or else in its registry. */
import { existsSync } from "node:fs";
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
  const folder = defaultStoreFolder(context.io.env);
  // Opening would create the store, which a user without a home cannot do.
  const store = existsSync(folder) ? await ImageStore.open(folder, context.clock) : undefined;
  const local = await store?.find(fullName(name));
  if (store && local) return readVolumes(name, local.target.digest, (one) => store.blobs.read(one));
  if (isBuilt) throw new Error("it is not built yet");
  const { digest } = await askRegistry(name, undefined, context);
  return askRegistryForVolumes(name, digest, context);
}
