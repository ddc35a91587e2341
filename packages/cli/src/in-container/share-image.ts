import { type ImageStore, type NamedImage, saveArchive } from "@sagong/orchestrator/images";
import type { ContainerCluster } from "./container-cluster.js";

/** Copies an image of this machine to the cluster's container, unless it is there. */
export async function shareImage(
  cluster: ContainerCluster,
  image: NamedImage,
  { store, signal }: { readonly store: ImageStore; readonly signal: AbortSignal },
): Promise<void> {
  const listed = await cluster.sagong(["container-node", "images"], { signal });
  const digests = JSON.parse(listed) as Readonly<Record<string, string>>; // Its own format.
  if (digests[image.name] === image.target.digest) return;
  await cluster.sagong(["image", "load"], { signal, input: saveArchive(store, [image]) });
}
