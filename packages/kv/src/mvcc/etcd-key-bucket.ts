/** The format of a version in etcd's bucket `key`. It is used in snapshot files and for the hash of HashKV. */
import type { RetainedVersion } from "./kept-versions.ts";
import { type Revision, setBigEndian } from "./revision.ts";

const REVISION_BYTES = 17;
const SEPARATOR = 0x5f; // "_"
const TOMBSTONE = 0x74; // "t"
const TWO_32 = 2 ** 32;

interface StoredRevision extends Revision {
  readonly isDelete: boolean;
}

/** `main (8) | _ | sub (8)`, followed by `t` for a deletion. */
export function revisionBytes({ main, sub }: Revision, isDelete = false): Uint8Array {
  const bytes = new Uint8Array(REVISION_BYTES + (isDelete ? 1 : 0));
  setBigEndian(bytes, 0, Math.floor(main / TWO_32));
  setBigEndian(bytes, 4, main % TWO_32);
  bytes[8] = SEPARATOR;
  setBigEndian(bytes, 13, sub);
  if (isDelete) bytes[REVISION_BYTES] = TOMBSTONE;
  return bytes;
}

/** Undefined if `bytes` have another form. */
export function readRevision(bytes: Uint8Array): StoredRevision | undefined {
  const isDelete = bytes.length === REVISION_BYTES + 1 && bytes[REVISION_BYTES] === TOMBSTONE;
  if ((bytes.length !== REVISION_BYTES && !isDelete) || bytes[8] !== SEPARATOR) return undefined;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const [main, sub] = [Number(view.getBigUint64(0)), Number(view.getBigUint64(9))];
  return Number.isSafeInteger(main) && Number.isSafeInteger(sub)
    ? { main, sub, isDelete }
    : undefined;
}

/** Returns key and value for the bucket. The value of a deletion contains only the deleted key. */
export function encodeBucketEntry({
  revision,
  bytes,
  head,
}: RetainedVersion): readonly [Uint8Array, Uint8Array] {
  const isDelete = head.version === 0;
  return [revisionBytes(revision, isDelete), isDelete ? bytes.subarray(0, head.keyEnd) : bytes];
}
