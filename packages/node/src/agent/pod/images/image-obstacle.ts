/**
 * Checks before a pod starts whether it can run from its images. If a registry refuses an image,
 * the pod waits for the image, as in Kubernetes. Otherwise a wrong tag would run host programs
 * instead of the container.
 */
import { allContainers } from "@sagong/api";
import { isHostImage } from "@sagong/api/extensions";
import type { Container, Pod } from "@sagong/api/gen/core-v1";
import type { ImageService, PullBlocker } from "../../runtime/image-service.js";
import { RuntimeError } from "../../runtime/runtime.js";
import type { PodSources } from "../node-context.js";
import { pullCredentials } from "./image-pull-secrets.js";
import { pullDecision, pullPolicy } from "./pull-policy.js";
import { sentNameOf } from "./sent-image-rules.js";

interface ImageSources {
  readonly images: ImageService;
  readonly sources: Pick<PodSources, "secret">;
}

/**
 * Returns a message about the first unavailable image. Returns undefined if the pod must run from
 * its images, either because all are available or because a registry refuses one.
 */
export async function explainUnavailableImage(
  pod: Pod,
  sources: ImageSources,
): Promise<string | undefined> {
  const byImage = new Map(allContainers(pod).map((one) => [one.image, one]));
  const all = [...byImage.values()].map((one) => findPullBlocker(pod, one, sources));
  const found = (await Promise.all(all)).filter((one) => one !== undefined);
  return found.some(({ isRefusal }) => isRefusal) ? undefined : found[0]?.message;
}

async function findPullBlocker(
  pod: Pod,
  container: Container,
  { images, sources }: ImageSources,
): Promise<PullBlocker | undefined> {
  const { image = "" } = container;
  const unavailableBecause = (why: string, isRefusal = false): PullBlocker => ({
    message: `image "${image}" is not available: ${why}`,
    isRefusal,
  });
  // The pod waits for an image of `sagong deploy`, as it does for one that a registry refuses.
  if (sentNameOf(image) !== undefined) return unavailableBecause("no registry has it", true);
  try {
    const isPresent = (await images.imageStatus(image)) !== undefined;
    // With the policy Always, the pod then waits for the registry, as in Kubernetes.
    if (isPresent) return undefined;
    if (pullDecision(pullPolicy(container), false) === "refuse") {
      return unavailableBecause("it is not on this machine, and its pull policy is Never");
    }
    // An image name that selects host processes is not looked up in a registry.
    if (isHostImage(image)) return unavailableBecause("it stands for programs of this machine");
    const { credentials } = await pullCredentials(pod, image, sources);
    const found = await images.findPullObstacle?.(image, { credentials });
    return found && unavailableBecause(found.message, found.isRefusal);
  } catch (error) {
    if (error instanceof RuntimeError) return unavailableBecause(error.message);
    throw error;
  }
}
