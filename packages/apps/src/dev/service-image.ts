/** Gets and reads the image of a compose service. */
import { isHostImage } from "@sagong/api/extensions";
import { errorText, escapeLine, seededRandom } from "@sagong/base";
import { IS_LINUX, randomSeed } from "@sagong/base/real";
import type { Workload } from "@sagong/compose";
import {
  hostPlatform,
  ImageError,
  type ImageStore,
  type NamedImage,
  pullImage,
  readDockerConfig,
} from "@sagong/node/images";
import { ContainerCluster } from "@sagong/orchestrator/in-container";
import type { CommandContext } from "@sagong/orchestrator/parts";
import { fullName } from "../project/build/run-builder.ts";
import type { ServiceBuilds } from "../project/build/service-builds.ts";
import { ownImageName } from "./own-image-name.ts";
import type { ProjectLocation } from "./projects/project-process.ts";

export interface ImageSources {
  readonly store: ImageStore;
  readonly builds: ServiceBuilds;
  /** A service may use the image that another one builds. */
  readonly workloads: readonly Workload[];
}

/** `imageName` is set if the pods must use another name than the Compose file. */
export async function getServiceImage(
  workload: Workload,
  { store, builds, workloads }: ImageSources,
  context: CommandContext & ProjectLocation,
): Promise<{ readonly image: NamedImage | undefined; readonly imageName?: string }> {
  const { image: name = "", imagePullPolicy } = workload.container;
  const source = [workload, ...workloads].find((one) => one.build && one.container.image === name);
  if (!source) return { image: await findOrPullImage(name, store, context) };
  const built = await builds.imageOf(source);
  // A registry does not know the project's own tag.
  if (imagePullPolicy === "Always") return { image: built };
  const imageName = ownImageName(name, context);
  const image = { ...built, name: fullName(imageName) };
  await store.name([image.name], image.target);
  return { image, imageName };
}

/**
 * Shows the download of a missing image. If the download fails, the node tries again and explains
 * the failure.
 */
async function findOrPullImage(
  image: string,
  store: ImageStore,
  context: CommandContext & ProjectLocation,
): Promise<NamedImage | undefined> {
  const { io, clock, progress, dataDir } = context;
  if (isHostImage(image)) return undefined;
  const found = await store.find(fullName(image));
  // Only Linux runs images, so other systems need them only for a cluster in a container.
  if (found || !(IS_LINUX || ContainerCluster.find(dataDir, context))) return found;
  const pull = async (): Promise<void> => {
    const options = { credentials: [await readDockerConfig(io.env)], signal: io.signal };
    await pullImage(store, image, options, { clock, random: seededRandom(randomSeed()) });
  };
  const failure = await progress.step(`Pulling ${image}`, () => pull().catch(errorText));
  if (typeof failure === "string" && !io.signal.aborted)
    progress.say(`Warning: cannot pull ${image}, so the node tries again: ${escapeLine(failure)}`);
  return store.find(fullName(image));
}

/** Returns the image's `VOLUME` paths. Undefined if this machine lacks the image or cannot run it. */
export async function readImageVolumes(
  image: NamedImage | undefined,
  store: ImageStore,
): Promise<readonly string[] | undefined> {
  if (!image) return undefined;
  try {
    const { config } = await store.readImage(image.target, hostPlatform(), image.name);
    return Object.keys(config.config?.Volumes ?? {});
  } catch (error) {
    if (error instanceof ImageError) return undefined; // The node explains an unusable image.
    throw error;
  }
}
