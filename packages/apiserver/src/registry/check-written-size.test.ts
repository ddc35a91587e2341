import { MAX_OBJECT_VALUES } from "@sagong/api/limits";
import { expect, it } from "vitest";
import { checkWrittenSize } from "./check-written-size.ts";

it("allows an oversized object only if the stored object was already oversized", () => {
  const large = { metadata: {}, list: Array(MAX_OBJECT_VALUES).fill(1) };
  expect(() => checkWrittenSize("object", large)).toThrow("exceeds the limit");
  expect(() => checkWrittenSize("object", large, { metadata: {} })).toThrow("exceeds the limit");
  expect(() => checkWrittenSize("object", large, large)).not.toThrow();
});
