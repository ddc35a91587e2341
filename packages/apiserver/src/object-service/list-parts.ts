/** Splits a list into messages of limited size. */
import type { ObjectList } from "@sagong/api";
import { ListObjectsPart } from "@sagong/api/gen/grpc/object";
import { toJsonBytes, toObjectBytes } from "@sagong/client/grpc";

/**
 * A part is full at this size. The object that crosses the limit is still included, so every part
 * has at least one object.
 */
const PART_BYTES = 1024 * 1024;

/** Returns at least one part. The last one contains the list's metadata. */
export function* splitListResponse({ items, ...head }: ObjectList): Generator<ListObjectsPart> {
  let part: Uint8Array[] = [];
  let bytes = 0;
  for (const item of items) {
    const encoded = toObjectBytes(item);
    part.push(encoded);
    bytes += encoded.length;
    if (bytes < PART_BYTES) continue;
    yield ListObjectsPart.create({ items: part });
    part = [];
    bytes = 0;
  }
  yield ListObjectsPart.create({ items: part, head: toJsonBytes(head) });
}
