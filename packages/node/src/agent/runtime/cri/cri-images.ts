/** Image service for a CRI runtime. The runtime pulls images itself and reports no progress. */
import { type Image, ImageService as CriImages, ImageSpec } from "@sagong/api/gen/grpc/cri";
import type {
  ImageService,
  ImageUsage,
  PulledImage,
  PullImageOptions,
  RegistryCredentials,
  RuntimeImage,
} from "../image-service.ts";
import { RuntimeError } from "../runtime.ts";
import type { CriConnection } from "./cri-connection.ts";

/** Timeout of a pull. Nobody waits longer for an image. */
const PULL_MS = 6 * 60 * 60 * 1000;

export class CriImageService implements ImageService {
  readonly pullsDir: string;
  readonly #connection: CriConnection;

  constructor(connection: CriConnection, pullsDir: string) {
    this.#connection = connection;
    this.pullsDir = pullsDir;
  }

  async imageStatus(reference: string): Promise<RuntimeImage | undefined> {
    const { imageStatus } = CriImages.methods;
    const { image } = await this.#connection.call(imageStatus, specOf(reference));
    return image && runtimeImage(image);
  }

  async pullImage(reference: string, { credentials }: PullImageOptions): Promise<PulledImage> {
    const tries = credentials.length > 0 ? credentials : [undefined];
    let refusal: unknown;
    for (const [at, one] of tries.entries()) {
      try {
        return { image: await this.#pull(reference, one), acceptedAt: one && at };
      } catch (error) {
        refusal = error; // The registry may accept other credentials. The last error is reported.
      }
    }
    throw refusal;
  }

  async listImages(): Promise<readonly RuntimeImage[]> {
    const { images } = await this.#connection.call(CriImages.methods.listImages, {});
    return images.map(runtimeImage);
  }

  async removeImage(id: string): Promise<void> {
    await this.#connection.callIfExists(CriImages.methods.removeImage, specOf(id));
  }

  async usage(): Promise<ImageUsage> {
    const { imageFilesystems } = await this.#connection.call(CriImages.methods.imageFsInfo, {});
    const [disk] = imageFilesystems;
    return {
      path: disk?.fsId?.mountpoint ?? "",
      usedBytes: disk?.usedBytes?.value ?? 0,
      inodesUsed: disk?.inodesUsed?.value ?? 0,
    };
  }

  async #pull(
    reference: string,
    credentials: RegistryCredentials | undefined,
  ): Promise<RuntimeImage> {
    const options = { reason: "ErrImagePull", timeoutMs: PULL_MS };
    const { username = "", password = "", identityToken = "" } = credentials ?? {};
    const unused = { auth: "", serverAddress: "", registryToken: "" };
    const auth = credentials && { username, password, identityToken, ...unused };
    const { pullImage } = CriImages.methods;
    const request = { ...specOf(reference), auth };
    const { imageRef } = await this.#connection
      .call(pullImage, request, options)
      .catch((error: unknown) => Promise.reject(toPullError(reference, error)));
    const image = await this.imageStatus(imageRef);
    if (image) return image;
    const message = `The container runtime has pulled ${reference} as ${imageRef}, but does not have the image`;
    throw new RuntimeError("ImageInspectError", message);
  }
}

function specOf(image: string): { readonly image: ImageSpec } {
  return { image: ImageSpec.create({ image }) };
}

/** Maps CRI-O's error prefixes to the kubelet's texts (pkg/kubelet/images/image_manager.go). */
const PULL_FAILURES: Readonly<Record<string, string>> = {
  RegistryUnavailable: "the registry is unavailable",
  SignatureValidationFailed: "the signature validation failed",
};

function toPullError(reference: string, error: unknown): unknown {
  if (!(error instanceof RuntimeError)) return error;
  for (const [reason, words] of Object.entries(PULL_FAILURES)) {
    if (!error.message.startsWith(reason)) continue;
    const message = `image pull failed for ${reference} because ${words}${error.message.slice(reason.length)}`;
    return new RuntimeError(reason, message, { cause: error });
  }
  return error;
}

function runtimeImage(image: Image): RuntimeImage {
  const { id, repoTags, repoDigests, size, uid, username, pinned } = image;
  const user = uid ? { uid: uid.value } : username === "" ? undefined : { name: username };
  return {
    id,
    tags: repoTags,
    digests: repoDigests,
    sizeBytes: size,
    isPinned: pinned,
    ...(user ? { user } : {}),
  };
}
