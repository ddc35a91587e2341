/** `versions.ts` of the package `base` has the same number, for the library. */
export const NODE_MAJOR_MIN = 26;

/** Exits on an older Node, which would fail later with a message that does not name the cause. */
export function checkNode() {
  if (Number.parseInt(process.versions.node, 10) >= NODE_MAJOR_MIN) return;
  console.error(`Sagong needs Node ${NODE_MAJOR_MIN} or later; this is ${process.version}`);
  process.exit(1);
}
