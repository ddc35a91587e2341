/** Blob uploads: in one request, or in pieces over several requests. */
import { randomUUID } from "node:crypto";
import type { IncomingMessage } from "node:http";
import { type Clock, bytesNeededToResume, Mutex } from "@sagong/base";
import { diskSpace } from "@sagong/base/real";
import type { Digest } from "../format/digest.ts";
import type { ImageStore } from "../store/image-store.ts";
import type { IncomingBlob } from "../store/incoming-blob.ts";
import { mapImageErrors, RegistryError } from "./registry-error.ts";

interface Upload {
  readonly repository: string;
  readonly blob: IncomingBlob;
  readonly mutex: Mutex;
  usedMs: number;
}

const UPLOADS_MAX = 1000;
const IDLE_MS_MAX = 60 * 60 * 1000;
/** Number of bytes written between two checks of the free disk space. */
const ROOM_STEP_BYTES = 64 * 1024 * 1024;

export class Uploads {
  readonly #store: ImageStore;
  readonly #clock: Clock;
  readonly #uploads = new Map<string, Upload>();

  constructor(store: ImageStore, clock: Clock) {
    this.#store = store;
    this.#clock = clock;
  }

  async begin(repository: string): Promise<string> {
    await this.#dropIdle();
    if (this.#uploads.size >= UPLOADS_MAX) {
      throw new RegistryError(429, "TOOMANYREQUESTS", `${UPLOADS_MAX} uploads are under way`);
    }
    const id = randomUUID();
    const blob = await this.#store.blobs.openIncoming();
    this.#uploads.set(id, {
      repository,
      blob,
      mutex: new Mutex(),
      usedMs: this.#clock.monotonicMs(),
    });
    return id;
  }

  size(repository: string, id: string): number {
    return this.#find(repository, id).blob.size;
  }

  /** Appends a piece and returns the size so far. Rejects a piece that does not start at the current end. */
  append(repository: string, id: string, request: IncomingMessage): Promise<number> {
    const upload = this.#find(repository, id);
    return upload.mutex.run(async () => {
      const { blob } = upload;
      const [, start] = /^(?:bytes )?(\d+)-\d+/.exec(request.headers["content-range"] ?? "") ?? [];
      if (start !== undefined && Number(start) !== blob.size) {
        throw new RegistryError(
          416,
          "BLOB_UPLOAD_INVALID",
          `The piece begins at byte ${start}, expected ${blob.size}`,
        );
      }
      let bytesUntilCheck = 0;
      for await (const chunk of request as AsyncIterable<Buffer>) {
        if (bytesUntilCheck <= 0) {
          await this.#checkDiskSpace();
          bytesUntilCheck = ROOM_STEP_BYTES;
        }
        await blob.append(chunk);
        bytesUntilCheck -= chunk.length;
        upload.usedMs = this.#clock.monotonicMs();
      }
      return blob.size;
    });
  }

  /** Completes an upload after its last piece. A wrong digest discards the upload. */
  async finish(repository: string, id: string, digest: Digest): Promise<void> {
    const { blob } = this.#find(repository, id);
    this.#uploads.delete(id);
    try {
      await mapImageErrors("DIGEST_INVALID", () => blob.commit(this.#store.blobs.path, { digest }));
    } catch (error) {
      await blob.discard();
      throw error;
    }
  }

  async cancel(repository: string, id: string): Promise<void> {
    const { blob, mutex } = this.#find(repository, id);
    this.#uploads.delete(id);
    await mutex.waitUntilIdle();
    await blob.discard();
  }

  async close(): Promise<void> {
    for (const [id, { repository }] of this.#uploads) await this.cancel(repository, id);
  }

  #find(repository: string, id: string): Upload {
    const upload = this.#uploads.get(id);
    if (upload?.repository === repository) return upload;
    throw new RegistryError(
      404,
      "BLOB_UPLOAD_UNKNOWN",
      `There is no upload ${id} to ${repository}`,
    );
  }

  async #dropIdle(): Promise<void> {
    const beforeMs = this.#clock.monotonicMs() - IDLE_MS_MAX;
    for (const [id, { repository, usedMs }] of this.#uploads) {
      if (usedMs < beforeMs) await this.cancel(repository, id);
    }
  }

  async #checkDiskSpace(): Promise<void> {
    const room = await diskSpace(this.#store.dir);
    if (room.freeBytes - bytesNeededToResume(room) > ROOM_STEP_BYTES) return;
    throw new RegistryError(507, "BLOB_UPLOAD_INVALID", "The registry's disk is full");
  }
}
