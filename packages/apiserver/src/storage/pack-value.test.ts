import { Packr } from "msgpackr";
import { expect, it } from "vitest";
import { packValue } from "./pack-value.ts";

it("packValue() keeps no large buffer after a large value", () => {
  const packr = new Packr({ useRecords: false });
  const large = { text: "a".repeat(3_000_000) };
  const packed = packValue(packr, large);
  const small = packValue(packr, { text: "b" });
  expect(small.buffer.byteLength).toBeLessThanOrEqual(1024 * 1024);
  expect(packr.unpack(packed)).toEqual(large);
  expect(packr.unpack(small)).toEqual({ text: "b" });
});
