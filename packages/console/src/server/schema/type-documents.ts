/**
 * Caches the API server's OpenAPI documents. Each document describes the types of one group and
 * version. A document can be several megabytes, so the most recent ones are kept for a few minutes.
 */
import { ignoreApiError } from "@sagong/api";
import { groupVersionPath, type TypeDocument } from "@sagong/api/openapi";
import { BoundedMap } from "@sagong/base";
import type { ObjectSession, ServerResource } from "@sagong/client/objects";

const MAX_DOCUMENTS = 5;
/** Cached documents expire after this time, because custom types can change. */
const MAX_AGE_MS = 5 * 60_000;

interface CachedDocument {
  readonly atMs: number;
  readonly document: Promise<TypeDocument>;
}

export class TypeDocuments {
  readonly #session: Pick<ObjectSession, "calls" | "clock">;
  readonly #kept = new BoundedMap<string, CachedDocument>(MAX_DOCUMENTS);

  constructor(session: Pick<ObjectSession, "calls" | "clock">) {
    this.#session = session;
  }

  /** The document that describes a type. Empty if there is none, or if the user may not read it. */
  async read(resource: Pick<ServerResource, "group" | "version">): Promise<TypeDocument> {
    const path = `/openapi/v3/${groupVersionPath(resource)}`;
    const nowMs = this.#session.clock.monotonicMs();
    const kept = this.#kept.get(path);
    if (kept && nowMs - kept.atMs < MAX_AGE_MS) return kept.document;
    const document = this.#fetch(path);
    this.#kept.set(path, { atMs: nowMs, document });
    try {
      return await document;
    } catch (error) {
      if (this.#kept.get(path)?.document === document) this.#kept.delete(path);
      throw error;
    }
  }

  async #fetch(path: string): Promise<TypeDocument> {
    const request = this.#session.calls.json({ method: "GET", path }) as Promise<TypeDocument>; // The format of OpenAPI v3.
    const components = (await ignoreApiError(request, "NotFound", "Forbidden"))?.components;
    return components ? { components } : {};
  }
}
