/** All image pulls of a node. Containers that need the same image share one pull. */
import type { Clock } from "@sagong/base";
import type { ImageService, PulledImage, RuntimeImage } from "../../runtime/image-service.ts";
import type { ImageAccess } from "./image-access.ts";
import type { SecretCredentials } from "./image-pull-secrets.ts";

export interface PullOutcome {
  readonly image: RuntimeImage;
  /** Duration of the pull. A container that joined later has waited less. */
  readonly tookMs: number;
}

type TimedPull = PulledImage & PullOutcome;

export class ImagePuller {
  /** Decides who may use the images on this node. */
  readonly access: ImageAccess;
  readonly #clock: Clock;
  readonly #pulls = new Map<string, Promise<TimedPull>>();

  constructor(clock: Clock, access: ImageAccess) {
    this.#clock = clock;
    this.access = access;
  }

  pull(
    images: ImageService,
    reference: string,
    credentials: readonly SecretCredentials[],
  ): Promise<PullOutcome> {
    return this.access.runAndRecordPull(images, reference, async () => {
      const { image, tookMs, acceptedAt } = await this.#joinOrStartPull(
        images,
        reference,
        credentials,
      );
      const accepted = acceptedAt === undefined ? undefined : credentials[acceptedAt];
      return { image, tookMs, imageId: image.id, accepted };
    });
  }

  /**
   * Shares a running pull only between callers with equal credentials, so that no caller gains
   * access through another caller's credentials.
   */
  #joinOrStartPull(
    images: ImageService,
    reference: string,
    secrets: readonly SecretCredentials[],
  ): Promise<TimedPull> {
    const credentials = secrets.map(({ secret: _secret, ...shown }) => shown);
    const key = JSON.stringify([reference, credentials]);
    const known = this.#pulls.get(key);
    if (known) return known;
    const startMs = this.#clock.monotonicMs();
    const pull = images
      .pullImage(reference, { credentials })
      .then((pulled) => ({ ...pulled, tookMs: this.#clock.monotonicMs() - startMs }))
      .finally(() => this.#pulls.delete(key));
    this.#pulls.set(key, pull);
    return pull;
  }
}
