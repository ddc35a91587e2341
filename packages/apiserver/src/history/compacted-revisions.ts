/** Detects whether the store has compacted a revision. */
import { errorText } from "@sagong/base";

/** Whether `read` succeeds. False if its revision was compacted. */
export async function succeedsUnlessCompacted(read: Promise<unknown>): Promise<boolean> {
  try {
    await read;
    return true;
  } catch (error) {
    if (isCompacted(error)) return false;
    throw error;
  }
}

export function isCompacted(error: unknown): boolean {
  return errorText(error).includes("has been compacted");
}
