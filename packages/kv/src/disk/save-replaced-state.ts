/** Saves a member's state to a snapshot file before it is replaced by the majority's state. */
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { diskSpace } from "@sagong/base/real";
import type { ReplacedState } from "./member-disk.js";
import { saveSnapshot } from "./save-snapshot.js";

const NAME = /^replaced-\d+\.db$/;
/**
 * Maximum number of copies. Earlier copies are never removed, because the first one may be the most
 * important.
 */
const COPIES_MAX = 3;
/** The disk must have room for the copy, for the new state, and for the writes in the meantime. */
const ROOM_FACTOR = 3;

/** Returns the file's path. An existing copy of the same revision is left unchanged. */
export async function saveReplacedState(
  folder: string,
  { revision, sizeBytes, messages }: ReplacedState,
): Promise<string> {
  const name = `replaced-${revision}.db`;
  const path = join(folder, name);
  const copies = (await readdir(folder)).filter((one) => NAME.test(one));
  if (copies.includes(name)) return path;
  if (copies.length >= COPIES_MAX) {
    throw new Error(`${folder} has ${copies.join(", ")}, expected fewer than ${COPIES_MAX} copies`);
  }
  const { freeBytes } = await diskSpace(folder);
  const neededBytes = ROOM_FACTOR * sizeBytes;
  if (freeBytes < neededBytes) {
    throw new Error(`${folder} has ${freeBytes} free bytes, expected at least ${neededBytes}`);
  }
  await saveSnapshot(messages, path);
  return path;
}
