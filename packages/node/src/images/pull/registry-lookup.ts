/**
 * Checks whether an image can be pulled, without pulling it. Asks the same endpoints as a pull.
 * Gives up after a few seconds if no endpoint is reachable, because a pod is waiting for the
 * answer.
 */
import type { Clock } from "@sagong/base";
import { DOCKER_HUB, type ImageReference, parseImageReference } from "../format/image-reference.js";
import { ImageError, NoConnectionError, RegistryRefusalError } from "../image-error.js";
import type { DockerConfig } from "../registry-client/credentials.js";
import { HttpClient } from "../registry-client/http-client.js";
import { RegistryClient } from "../registry-client/registry-client.js";
import { endpointsOf, type RegistrySettings } from "../registry-client/registry-settings.js";

/**
 * Time in which a registry or mirror must accept a connection. It covers the name lookup, one address
 * that does not answer, and a distant server. A machine without a network fails at once.
 */
const CONNECT_MS_MAX = 3_000;
/** A registry that did not respond is skipped for this time. */
const UNREACHABLE_MS = 10_000;
/** Faster failures are not remembered, because asking again costs nothing. */
const SLOW_MS = 100;

export interface LookupOptions {
  readonly settings?: RegistrySettings | undefined;
  readonly credentials?: readonly DockerConfig[];
  readonly signal?: AbortSignal | undefined;
}

export class RegistryLookup {
  readonly #clock: Clock;
  /** Maps each registry to its last failure and the time when it may be asked again. */
  readonly #unreachable = new Map<string, { readonly error: Error; readonly untilMs: number }>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Rejects with the `ImageError` that a pull would fail with. The error is a
   * `RegistryRefusalError` if the registry answered.
   */
  async requireImage(name: string, options: LookupOptions): Promise<void> {
    const { registry } = parseImageReference(name);
    const startMs = this.#clock.monotonicMs();
    const known = this.#unreachable.get(registry);
    if (known && startMs < known.untilMs) throw known.error;
    this.#unreachable.delete(registry);
    try {
      await queryEndpoints(name, options, this.#clock);
    } catch (error) {
      const nowMs = this.#clock.monotonicMs();
      if (error instanceof NoConnectionError && nowMs - startMs > SLOW_MS) {
        this.#pruneExpired(nowMs);
        this.#unreachable.set(registry, { error, untilMs: nowMs + UNREACHABLE_MS });
      }
      throw error;
    }
  }

  /** Keeps the map small, because users can name any number of registries. */
  #pruneExpired(nowMs: number): void {
    for (const [registry, { untilMs }] of this.#unreachable)
      if (untilMs <= nowMs) this.#unreachable.delete(registry);
  }
}

/** Asks the mirrors first, then the registry. The caller gets the registry's error. */
async function queryEndpoints(
  name: string,
  { settings = {}, credentials: configs = [], signal }: LookupOptions,
  clock: Clock,
): Promise<void> {
  const reference = parseImageReference(name);
  const { repository, tag, digest } = reference;
  const endpoints = endpointsOf(reference.registry, settings);
  const http = new HttpClient({ connectLimit: { clock, msMax: CONNECT_MS_MAX } });
  try {
    for (const [at, endpoint] of endpoints.entries()) {
      const client = await RegistryClient.forImage(endpoint, reference, { http, configs, signal });
      try {
        return await client.requireManifest(repository, digest ?? tag ?? "");
      } catch (error) {
        if (!(error instanceof ImageError) || signal?.aborted) throw error;
        const isLast = at === endpoints.length - 1;
        if (!isLast) continue;
        const isRefused =
          !isPlaceholderName(reference, error) && (await isRegistryRejection(error, client));
        throw isRefused ? new RegistryRefusalError(error) : error;
      }
    }
  } finally {
    http.close();
  }
}

/**
 * Whether the name is a placeholder that refers to no image, such as `none` in manifests for Sagong
 * 0.1. Docker Hub's official images are public, so "denied" means that the name does not exist.
 */
export function isPlaceholderName(
  { registry, repository }: Pick<ImageReference, "registry" | "repository">,
  { reason }: Pick<ImageError, "reason">,
): boolean {
  return registry === DOCKER_HUB && repository.startsWith("library/") && reason === "denied";
}

async function isRegistryRejection(error: ImageError, client: RegistryClient): Promise<boolean> {
  if (error instanceof NoConnectionError) return false;
  try {
    return await client.isRegistry();
  } catch (failure) {
    if (failure instanceof ImageError) return false;
    throw failure;
  }
}
