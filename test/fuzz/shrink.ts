/** Maximum number of shorter inputs that are tried. */
const TRIES_MAX = 2_000;

/** Removes ever smaller parts of the input for as long as it still fails. */
export async function shrink(
  input: Buffer,
  fails: (input: Buffer) => Promise<boolean>,
): Promise<Buffer> {
  let [best, tries] = [input, 0];
  for (let size = Math.ceil(best.length / 2); size >= 1; size = size > 4 ? size >> 1 : size - 1) {
    for (let at = 0; at < best.length && tries < TRIES_MAX; tries++) {
      const shorter = Buffer.concat([best.subarray(0, at), best.subarray(at + size)]);
      if (await fails(shorter)) best = shorter;
      else at += size;
    }
  }
  return best;
}
