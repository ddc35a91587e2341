/** Saves a member's state to a snapshot file before it is replaced by the majority's state. */
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import type { ReplacedState } from "./member-disk.ts";
import { saveSnapshot } from "./save-snapshot.ts";

const NAME = /^replaced-\d+\.db$/;
/**
 * Maximum number of copies. Earlier copies are never removed, because the first one may be the most
 * important.
 */
const COPIES_MAX = 3;

/** Returns the file's path. An existing copy of the same revision is left unchanged. */
export async function saveReplacedState(
  folder: string,
  { revision, checkRoom, messages }: ReplacedState,
): Promise<string> {
  const name = `replaced-${revision}.db`;
  const path = join(folder, name);
  const copies = (await readdir(folder)).filter((one) => NAME.test(one));
  if (copies.includes(name)) return path;
  if (copies.length >= COPIES_MAX) {
    throw new Error(`${folder} has ${copies.join(", ")}, expected fewer than ${COPIES_MAX} copies`);
  }
  await checkRoom();
  await saveSnapshot(messages, path);
  return path;
}
