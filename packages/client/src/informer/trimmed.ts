/**
 * Marks the parts of a cached object that lack fields (docs/design/control-loops.md). The mark is an own
 * field, so copies of the part have it, too. Pure.
 *
 * TR1 No client sends an object or a patch that contains a marked part.
 */

/**
 * Lets `part` stand for a `T`. In tests, reading a field that `part` does not name fails. The mark
 * belongs in the literal, because a field that is added later needs five times the memory.
 */
export function trimmed<T>(
  part: NoInfer<{ readonly [K in keyof T]?: T[K] | undefined }> & {
    readonly toJSON: typeof refuseWrite;
  },
): T {
  return part as T; // Readers use only the named fields.
}

export function refuseWrite(): never {
  throw new Error("Cannot send a cached object that lacks fields: get the whole object first");
}
