import { expect, it } from "vitest";
import { heapLimitBytes } from "./heap-limit.ts";

const MEBIBYTE = 1024 * 1024;

it.each([
  ["", 900],
  ["--max-old-space-size=96", 96],
  ["--max-old-space-size=96 --trace-gc --max_old_space_size=200", 200],
  ["--max-old-space-size=0", 900],
  ["--max-old-space-size=5000", 1_000],
])("heapLimitBytes() with the flags %j returns %i MiB out of 1,000 MiB", (flags, mebibytes) => {
  expect(heapLimitBytes(flags, 1_000 * MEBIBYTE)).toBe(mebibytes * MEBIBYTE);
});
