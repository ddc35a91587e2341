import { type Clock, errorText } from "@sagong/base";
import type { Io } from "@sagong/base/terminal";
import { type ImageStore, type NamedImage, saveArchive } from "@sagong/node/images";
import { Progress } from "../run/progress.ts";
import { ContainerCluster } from "./container-cluster.ts";

/** Copies a local image to the cluster's container, unless the container already has the image. */
export async function shareImage(
  cluster: ContainerCluster,
  image: NamedImage,
  { store, signal }: { readonly store: ImageStore; readonly signal: AbortSignal },
): Promise<void> {
  const listed = await cluster.runSagong(["container-node", "images"], { signal });
  const digests = JSON.parse(listed) as Readonly<Record<string, string>>; // Sagong has written this JSON.
  if (digests[image.name] === image.target.digest) return;
  await cluster.runSagong(["image", "load"], { signal, input: saveArchive(store, [image]) });
}

/** Does nothing unless the folder's cluster runs in a container. */
export async function shareWithCluster(
  dataDir: string,
  image: NamedImage,
  { store, io, clock }: { readonly store: ImageStore; readonly io: Io; readonly clock: Clock },
): Promise<void> {
  const progress = new Progress(io, clock);
  const cluster = ContainerCluster.find(dataDir, { io, progress });
  const isRunning = await cluster?.isRunning().catch((error: unknown) => {
    progress.say(`The cluster in ${dataDir} does not get the image: ${errorText(error)}`);
  });
  if (!cluster || !isRunning) return;
  await progress.step(`Copying ${image.name} to the container ${cluster.name}`, () =>
    shareImage(cluster, image, { store, signal: io.signal }),
  );
}
