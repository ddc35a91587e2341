/** Detects whether the store has compacted a revision. */
import { isEtcdError } from "@sagong/kv/client";

/** Whether `read` succeeds. False if its revision was compacted. */
export async function succeedsUnlessCompacted(read: Promise<unknown>): Promise<boolean> {
  try {
    await read;
    return true;
  } catch (error) {
    if (isEtcdError(error, "compacted")) return false;
    throw error;
  }
}
