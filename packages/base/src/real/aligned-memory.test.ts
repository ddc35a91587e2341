import { describe, expect, it } from "vitest";
import { alignedZeros, CHUNK_BYTES, returnChunk, borrowChunk } from "./aligned-memory.ts";

describe("borrowChunk()", () => {
  it("lends each chunk to one borrower at a time, up to a limit", () => {
    const lent: Uint8Array[] = [];
    for (let chunk = borrowChunk(); chunk; chunk = borrowChunk()) lent.push(chunk);
    expect(lent).toHaveLength(16);
    expect(new Set(lent.map(({ buffer }) => buffer)).size).toBe(16);
    expect(lent.every(({ length }) => length === CHUNK_BYTES)).toBe(true);
    const [first, second] = lent as [Uint8Array, Uint8Array];
    returnChunk(first);
    expect(borrowChunk()).toBe(first);
    expect(borrowChunk()).toBeUndefined();
    returnChunk(second);
    expect(borrowChunk()).toBe(second);
    for (const chunk of lent) returnChunk(chunk);
  });

  it("never lends the shared chunk of zeros", () => {
    const zeros = alignedZeros();
    expect(zeros).toHaveLength(CHUNK_BYTES);
    const lent: Uint8Array[] = [];
    for (let chunk = borrowChunk(); chunk; chunk = borrowChunk()) lent.push(chunk);
    expect(lent).not.toContain(zeros);
    for (const chunk of lent) returnChunk(chunk);
  });
});
