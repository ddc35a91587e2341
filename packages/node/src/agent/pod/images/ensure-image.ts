/**
 * Makes a container's image available before the container is created, according to its pull
 * policy, and reports the same events as the kubelet (pkg/kubelet/images/image_manager.go).
 */
import { parseNamespacedImage } from "@sagong/api/extensions";
import type { Container, Pod } from "@sagong/api/gen/core-v1";
import type { ImageService, RuntimeImage } from "../../runtime/image-service.ts";
import { RuntimeError } from "../../runtime/runtime.ts";
import type { PodEventSink } from "../pod-event.ts";
import type { PodSources } from "../node-context.ts";
import { MissingImageError } from "./image-error.ts";
import type { ImagePuller } from "./image-puller.ts";
import {
  type PullCredentials,
  pullCredentials,
  type SecretCredentials,
} from "./image-pull-secrets.ts";
import { pullDecision, pullPolicy } from "./pull-policy.ts";
import { isOnlyNamespaced, namespacedImageRefusal, namespacedNameOf } from "./namespaced-images.ts";

export interface EnsureImageDependencies {
  readonly images: ImageService;
  readonly puller: ImagePuller;
  readonly sources: Pick<PodSources, "secret" | "machineCredentials" | "fetchNamespacedImage">;
  readonly event: PodEventSink;
  /**
   * Ids of images that the pod has already used. Its containers can restart from these images even
   * if the API server, which holds the pull secrets, is down.
   */
  readonly granted: Set<string>;
}

interface ImageRequest {
  readonly container: Container;
  /** Reads the pull credentials from the API server, at most once. */
  readonly findCredentials: () => Promise<PullCredentials>;
}

/** Returns the image. Rejects with `MissingImageError` while the container cannot use the image. */
export async function ensureImage(
  pod: Pod,
  container: Container,
  dependencies: EnsureImageDependencies,
): Promise<RuntimeImage> {
  const { images, sources, event, granted } = dependencies;
  const { image = "" } = container;
  const namespacedName = namespacedNameOf(image);
  if (namespacedName !== undefined)
    return ensureNamespacedImage({ pod, container, name: namespacedName }, dependencies);
  const policy = pullPolicy(container);
  const present = await images.imageStatus(image).catch((error: unknown) => {
    throw reportImageError(container, "InspectFailed", { error, event });
  });
  let found: Promise<PullCredentials> | undefined;
  const wanted: ImageRequest = {
    container,
    findCredentials: () => (found ??= pullCredentials(pod, image, sources)),
  };
  const isUsed = pullDecision(policy, present !== undefined) === "use";
  if (present && isUsed && (await mayUseLocalImage(present, wanted, dependencies))) {
    const message = `Container image "${image}" already present on machine and can be accessed by the pod`;
    event({ container, type: "Normal", reason: "Pulled", message });
    granted.add(present.id);
    return present;
  }
  if (pullDecision(policy, false) === "refuse") {
    // The message is the same whether or not the image exists, so that a pod cannot detect other
    // pods' images on the node.
    const message = `Container image "${image}" is not present with pull policy of Never`;
    event({ container, type: "Warning", reason: "ErrImageNeverPull", message });
    throw new MissingImageError("ErrImageNeverPull", message);
  }
  const pulled = await pull(wanted, dependencies);
  granted.add(pulled.id);
  return pulled;
}

/**
 * The pull policy does not apply to a namespaced image. Its digest never
 * changes, no registry is asked, and its namespace decides who may use it.
 */
async function ensureNamespacedImage(
  {
    pod,
    container,
    name,
  }: { readonly pod: Pod; readonly container: Container; readonly name: string },
  { images, sources, event }: EnsureImageDependencies,
): Promise<RuntimeImage> {
  const report = (reason: string, message: string): void =>
    event({ container, type: "Normal", reason, message });
  try {
    const refusal = namespacedImageRefusal(name, pod.metadata.namespace ?? "");
    const cause = parseNamespacedImage(name) && "OtherNamespace";
    if (refusal !== undefined)
      throw new RuntimeError("ErrImagePull", refusal, { details: { cause } });
    const isPresent = (await images.imageStatus(name)) !== undefined;
    if (!isPresent) report("Pulling", `Pulling image "${name}" from other nodes`);
    await sources.fetchNamespacedImage?.(name);
    const image = await images.imageStatus(name);
    if (!image) throw new RuntimeError("ErrImagePull", "The pod's runtime does not have the image");
    const message = isPresent
      ? `Container image "${name}" already present on machine and can be accessed by the pod`
      : `Successfully pulled image "${name}". Image size: ${image.sizeBytes} bytes.`;
    report("Pulled", message);
    return image;
  } catch (error) {
    throw reportImageError(container, "Failed", { error, event });
  }
}

async function mayUseLocalImage(
  present: RuntimeImage,
  { container, findCredentials }: ImageRequest,
  { images, puller, event, granted }: EnsureImageDependencies,
): Promise<boolean> {
  if (isOnlyNamespaced(present)) return false;
  if (granted.has(present.id)) return true;
  const request = {
    reference: container.image ?? "",
    credentials: async (): Promise<readonly SecretCredentials[]> =>
      (await findCredentials()).credentials,
  };
  try {
    return await puller.access.allows(images, present, request);
  } catch (error) {
    throw reportImageError(container, "Failed", { error, event });
  }
}

async function pull(
  { container, findCredentials }: ImageRequest,
  { images, puller, event }: EnsureImageDependencies,
): Promise<RuntimeImage> {
  const { image = "" } = container;
  event({ container, type: "Normal", reason: "Pulling", message: `Pulling image "${image}"` });
  const { credentials, missing } = await findCredentials();
  try {
    const pulled = await puller.pull(images, image, credentials);
    const seconds = `${(pulled.tookMs / 1000).toFixed(3)}s`;
    const message = `Successfully pulled image "${image}" in ${seconds} (${seconds} including waiting). Image size: ${pulled.image.sizeBytes} bytes.`;
    event({ container, type: "Normal", reason: "Pulled", message });
    return pulled.image;
  } catch (error) {
    if (missing.length > 0) {
      const message = `Unable to retrieve some image pull secrets (${missing.join(", ")}); attempting to pull the image may not succeed.`;
      event({ container, type: "Warning", reason: "FailedToRetrieveImagePullSecret", message });
    }
    throw reportImageError(container, "Failed", { error, event });
  }
}

/**
 * Reports an image error as an event and returns it as `MissingImageError`. Other errors are
 * returned unchanged, and the caller tries again.
 */
function reportImageError(
  container: Container,
  reason: string,
  { error, event }: { readonly error: unknown; readonly event: PodEventSink },
): Error {
  if (!(error instanceof RuntimeError)) {
    return error instanceof Error ? error : new Error(String(error));
  }
  const isName = error.reason === "InvalidImageName";
  const message = isName
    ? error.message
    : `Failed to pull image "${container.image}": ${error.message}`;
  event({
    container,
    type: "Warning",
    reason: isName ? "InspectFailed" : reason,
    message,
    details: error.details,
  });
  return new MissingImageError(error.reason, error.message, { cause: error });
}
