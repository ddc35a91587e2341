/**
 * Encodes each watch event once for all components. Watches that are up to date get a change in the
 * same turn of the event loop, so encodings are kept only until the next turn.
 */
import type { KubeObject } from "@sagong/api";
import { toObjectBytes } from "@sagong/client/grpc";

/** A watch that starts with all objects encodes them in one turn, and nobody shares those. */
const MAX_BYTES = 4 * 1024 * 1024;

interface Encoding {
  readonly object: KubeObject;
  readonly bytes: Uint8Array;
}

export class EventEncodings {
  /** Each watch has its own copy of an object, but the copies have the same fields. */
  #byMetadata = new Map<object, Encoding>();
  #bytes = 0;

  readonly encode = (object: KubeObject): Uint8Array => {
    const known = this.#byMetadata.get(object.metadata);
    if (known && hasSameFields(known.object, object)) return known.bytes;
    const bytes = toObjectBytes(object);
    if (this.#bytes === 0) setImmediate(() => this.#clear());
    this.#bytes += bytes.length;
    if (this.#bytes <= MAX_BYTES) this.#byMetadata.set(object.metadata, { object, bytes });
    return bytes;
  };

  #clear(): void {
    this.#byMetadata = new Map();
    this.#bytes = 0;
  }
}

/** The fields differ if the watches are of different API versions. */
function hasSameFields(one: object, other: object): boolean {
  const [a, b] = [Object.entries(one), Object.entries(other)];
  return (
    a.length === b.length && a.every(([key, value], i) => b[i]?.[0] === key && b[i][1] === value)
  );
}
