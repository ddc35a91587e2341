import { expect, it } from "vitest";
import { decodeFolder, decodePart, encodePart, packChanges } from "./record-codec.ts";

const CHANGES = Array.from({ length: 1_400 }, (_, i) => ({
  key: `/pods/default/web-${1_000 + i}`,
  version: 2 ** 40 + i,
  before: { bytes: Buffer.alloc(3_000, i), version: 2 ** 39 + i },
}));

it("packChanges() packs a large folder into a buffer of nearly its size", () => {
  const packed = packChanges(CHANGES);
  expect(packed.buffer.byteLength).toBeLessThan(packed.length * 1.01);
});

it("decodeFolder() returns the changes of a large part", async () => {
  const part = decodePart(await encodePart({ changes: CHANGES, notes: [] }));
  const { changes } = await decodeFolder(part, "pods");
  expect(changes.map(({ key }) => key)).toEqual(CHANGES.map(({ key }) => key));
  expect(changes.at(-1)).toEqual(CHANGES.at(-1));
});
