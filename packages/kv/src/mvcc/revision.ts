/**
 * A revision. `main` counts the transactions that have changed something. It begins with 2, because
 * 1 is the empty store. `sub` counts the changes within a transaction. Keys of the backend contain
 * a revision after the byte of their key space, so they are sorted by revision.
 */
import { SPACE_BLOCK, SPACE_REVISION } from "./backend.ts";

export interface Revision {
  readonly main: number;
  readonly sub: number;
}

const REVISION_KEY_BYTES = 13;
export const BLOCK_KEY_BYTES = 14;
/** The last byte of a block's key. The list of dead versions comes before its block in a scan. */
export const KIND_DEAD = 0;
export const KIND_BLOCK = 1;
const TWO_32 = 2 ** 32;

/** The key of a pair that holds a single version, in the format that was used before blocks. */
export function revisionKey(main: number, sub: number): Uint8Array {
  return writeRevision(new Uint8Array(REVISION_KEY_BYTES), SPACE_REVISION, { main, sub });
}

/** The key of a block, based on its first version. With `KIND_DEAD`, the key of its list of dead versions. */
export function blockKey(main: number, sub: number, kind: number = KIND_BLOCK): Uint8Array {
  const key = writeRevision(new Uint8Array(BLOCK_KEY_BYTES), SPACE_BLOCK, { main, sub });
  key[BLOCK_KEY_BYTES - 1] = kind;
  return key;
}

/** A key of another key space that is sorted by revision. */
export function keyInSpace(space: number, revision: Revision): Uint8Array {
  return writeRevision(new Uint8Array(REVISION_KEY_BYTES), space, revision);
}

/** Negative if `a` comes first. `sub` may be infinite. */
export function compareRevisions(a: Revision, b: Revision): number {
  if (a.main !== b.main) return a.main - b.main;
  return a.sub === b.sub ? 0 : a.sub - b.sub;
}

/** The position after all changes of a revision. */
export function endOf(main: number): Revision {
  return { main, sub: Infinity };
}

/** Sorts before every change. */
export const BEFORE_ALL: Revision = { main: 0, sub: 0 };
/** Sorts after every change. */
export const AFTER_ALL: Revision = endOf(Infinity);

/** Accepts all kinds of keys. */
export function revisionOfKey(key: Uint8Array): Revision {
  return { main: getBigEndian(key, 1) * TWO_32 + getBigEndian(key, 5), sub: getBigEndian(key, 9) };
}

function writeRevision(key: Uint8Array, space: number, { main, sub }: Revision): Uint8Array {
  key[0] = space;
  setBigEndian(key, 1, Math.floor(main / TWO_32));
  setBigEndian(key, 5, main % TWO_32);
  setBigEndian(key, 9, sub);
  return key;
}

/** A `DataView` would be slow: V8 must first move the bytes of a short array out of the heap. */
export function setBigEndian(key: Uint8Array, at: number, value: number): void {
  for (let i = 0; i < 4; i++) key[at + i] = value >>> (24 - 8 * i);
}

function getBigEndian(key: Uint8Array, at: number): number {
  let value = 0;
  for (let i = 0; i < 4; i++) value = value * 256 + (key[at + i] as number); // The key has a revision.
  return value;
}
