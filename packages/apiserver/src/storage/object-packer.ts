/**
 * Limits the decoded objects of one resource, because V8's pauses grow with the number of objects
 * in the heap. The other objects are packed: their JSON is in an arena, and the heap has only the
 * values that selectors compare. See docs/design/api-server.md.
 */
import type { KubeObject } from "@sagong/api";
import { escapeHtmlCharacters, SharedParts, writeJson } from "@sagong/api/codec";
import { NAME_FIELD, NAMESPACE_FIELD, type SelectableField } from "@sagong/api/selectors";
import { HighChurnMap } from "@sagong/base";
import { type ArenaValue, SlabArena } from "./slab-arena.ts";

export type Field = SelectableField<KubeObject>;

export interface PackedObject {
  readonly json: ArenaValue;
  /** Whether the JSON contains `kind` or `apiVersion`, as that of a custom resource does. */
  readonly hasType: boolean;
  readonly labels: KubeObject["metadata"]["labels"];
  /** Each value is followed by `SEPARATOR`. Undefined if a value contains it. */
  readonly fieldValues: string | undefined;
}

export interface PackingOptions {
  /** Fields that selectors can compare without decoding, besides name and namespace. */
  readonly fields?: readonly Field[] | undefined;
  /** Number of versions that stay decoded. A resource with at most this many objects is not packed. */
  readonly maxDecoded?: number | undefined;
}

interface Packable {
  /** Drops the decoded object. */
  pack(): void;
}

/** One string needs half the memory of an array of strings. */
const SEPARATOR = "\0";
const MAX_DECODED = 1_000;
/** More than one, so that a resource that has just become large reaches its limit gradually. */
const PACKS_PER_STEP = 2;
/** The JSON passes through this buffer, because a new buffer costs as much as the compression. */
const SCRATCH_BYTES = 192 * 1024;
let scratch: Buffer | undefined;

export class ObjectPacker {
  readonly #readers: readonly Field["read"][];
  readonly #maxDecoded: number;
  readonly #countObjects: () => number;
  readonly #arena = new SlabArena();
  /** Oldest first. */
  readonly #decoded = new HighChurnMap<Packable, undefined>();
  #sharedParts: SharedParts | undefined;

  constructor(
    { fields = [], maxDecoded = MAX_DECODED }: PackingOptions,
    countObjects: () => number,
  ) {
    this.#readers = [...new Set([NAMESPACE_FIELD, NAME_FIELD, ...fields].map(({ read }) => read))];
    this.#maxDecoded = maxDecoded;
    this.#countObjects = countObjects;
  }

  /** Counts an object as decoded, and packs the oldest ones above the limit. */
  addDecoded(object: Packable): void {
    this.#decoded.set(object, undefined);
    this.#arena.compact();
    if (this.#countObjects() <= this.#maxDecoded) return;
    let left = Math.min(PACKS_PER_STEP, this.#decoded.size - this.#maxDecoded);
    for (const oldest of this.#decoded.keys()) {
      if (left-- <= 0) return;
      this.#decoded.delete(oldest);
      oldest.pack();
    }
  }

  remove(object: Packable, packed: PackedObject | undefined): void {
    this.#decoded.delete(object);
    if (packed) this.#arena.free(packed.json);
  }

  pack(object: KubeObject): PackedObject {
    const { metadata, ...rest } = object;
    const text = escapeHtmlCharacters(writeJson({ metadata, ...rest }));
    const values = this.#readers.map((read) => read(object));
    const canJoin = !values.some((value) => value.includes(SEPARATOR));
    this.#sharedParts ??= new SharedParts();
    return {
      json: this.#arena.add(encodeTemporarily(text)),
      hasType: object.kind !== undefined || object.apiVersion !== undefined,
      labels: metadata.labels && this.#sharedParts.share(metadata.labels),
      fieldValues: canJoin ? [...values, ""].join(SEPARATOR) : undefined,
    };
  }

  /** Undefined if the field is not kept. */
  readField({ fieldValues }: PackedObject, { read }: Field): string | undefined {
    const index = this.#readers.indexOf(read);
    if (index < 0 || fieldValues === undefined) return undefined;
    let start = 0;
    for (let i = 0; i < index; i++) start = fieldValues.indexOf(SEPARATOR, start) + 1;
    return fieldValues.slice(start, fieldValues.indexOf(SEPARATOR, start));
  }
}

/** The result is valid until the next call. */
function encodeTemporarily(text: string): Uint8Array {
  if (text.length * 3 > SCRATCH_BYTES) return Buffer.from(text); // A character needs up to 3 bytes.
  scratch ??= Buffer.allocUnsafeSlow(SCRATCH_BYTES);
  return scratch.subarray(0, scratch.write(text));
}
