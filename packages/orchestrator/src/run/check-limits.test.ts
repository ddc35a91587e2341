import { describe, expect, it } from "vitest";
import { checkLimits } from "./check-limits.ts";

const MEBIBYTE = 1024 * 1024;
const SMALL = { memoryBytes: 192 * MEBIBYTE, swapBytes: 0, openFiles: 256 };
const USUAL = { isSingle: false, members: 3 };

describe("checkLimits()", () => {
  it("refuses too little memory, and offers --single", () => {
    expect(() => checkLimits(USUAL, SMALL)).toThrow(/192 MiB of memory.* 320 MiB.*--single$/);
  });

  it("accepts the same memory with --single, or with swap", () => {
    expect(() => checkLimits({ ...USUAL, isSingle: true }, SMALL)).not.toThrow();
    expect(() => checkLimits(USUAL, { ...SMALL, swapBytes: 512 * MEBIBYTE })).not.toThrow();
  });

  it("refuses too few open files", () => {
    expect(() => checkLimits(USUAL, { ...SMALL, openFiles: 64 })).toThrow(/64 open files.*ulimit/);
  });
});
