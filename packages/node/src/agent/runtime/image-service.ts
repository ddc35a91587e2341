/**
 * The interface for images: the CRI's ImageService. The agent decides when to pull an image and
 * with which credentials. The runtime stores the images and creates containers from them.
 */
import type { Credentials } from "../../images/registry-client/credentials.ts";
import type { ImageStore } from "../../images/store/image-store.ts";

export interface ImageService {
  /** Folder with the pull records, shared by all nodes that have these images. */
  readonly pullsDir: string;
  /** Undefined if another program stores the images, such as containerd. */
  readonly local?: LocalImages;
  /** Finds an image by name, digest or id. Undefined if it is not on the node. */
  imageStatus(reference: string): Promise<RuntimeImage | undefined>;
  /**
   * Pulls an image with the first credentials that the registry accepts, or anonymously if there
   * are none. Rejects with `RuntimeError` and Kubernetes' texts: ErrImagePull, InvalidImageName,
   * RegistryUnavailable.
   */
  pullImage(reference: string, options: PullImageOptions): Promise<PulledImage>;
  listImages(): Promise<readonly RuntimeImage[]>;
  /** Removes an image with all of its names. Idempotent. */
  removeImage(id: string): Promise<void>;
  /** Disk usage of all images. */
  usage(): Promise<ImageUsage>;
}

/** Direct access to a runtime's images, for those that come without a registry. */
export interface LocalImages {
  openStore(): Promise<ImageStore>;
  /** Unpacks an image of the store, so that containers can start from it at once. */
  unpack(reference: string): Promise<void>;
}

export interface PullImageOptions {
  /** Credentials that match the image. */
  readonly credentials: readonly RegistryCredentials[];
  readonly onProgress?: (progress: PullImageProgress) => void;
}

export interface PulledImage {
  readonly image: RuntimeImage;
  /** Index of the credentials that the registry accepted. Undefined if none were used. */
  readonly acceptedAt: number | undefined;
}

export interface PullImageProgress {
  readonly doneBytes: number;
  readonly totalBytes: number;
}

export type RegistryCredentials = Credentials;

export interface RuntimeImage {
  /** Digest of the image's configuration. */
  readonly id: string;
  /** Names with registry and tag. */
  readonly tags: readonly string[];
  /** Names of the form name@sha256:… */
  readonly digests: readonly string[];
  readonly sizeBytes: number;
  /** Whether the image must stay even if the disk is full, because the runtime or its operator needs it. */
  readonly isPinned?: boolean;
  /** The image's default user. Default: root. */
  readonly user?: { readonly uid: number } | { readonly name: string };
  /** The image's HEALTHCHECK. The CRI does not report it. */
  readonly healthCheck?: ImageHealthCheck;
  /** The image's SHELL, which runs shell-form health checks. Default: `/bin/sh -c`. */
  readonly shell?: readonly string[];
}

export interface ImageHealthCheck {
  readonly intervalMs?: number | undefined;
  readonly timeoutMs?: number | undefined;
  readonly startPeriodMs?: number | undefined;
  readonly startIntervalMs?: number | undefined;
  readonly retries?: number | undefined;
  /** One of: `CMD` followed by arguments, `CMD-SHELL` followed by a command line, or `NONE`. */
  readonly test: readonly string[];
}

export interface ImageUsage {
  /** A folder on the disk that holds the images. */
  readonly path: string;
  readonly usedBytes: number;
  readonly inodesUsed: number;
}

/** Images that are removed when the disk is full. */
export type CollectedImages = Pick<
  ImageService,
  "pullsDir" | "listImages" | "removeImage" | "usage"
>;
