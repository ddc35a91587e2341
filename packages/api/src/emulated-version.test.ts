import { expect, it } from "vitest";
import { parseEmulatedMinor } from "./emulated-version.ts";

it.each(["1.35", "v1.35", "1.35.0", "kube=1.35"])("parseEmulatedMinor() reads %s", (text) => {
  expect(parseEmulatedMinor(text)).toBe(35);
});

it.each(["1.33", "1.99", "2.35", "1.35.1", "wardle=1.35", "1.34,1.35", "latest"])(
  "parseEmulatedMinor() refuses %s",
  (text) => {
    expect(() => parseEmulatedMinor(text)).toThrow("expected 1.34 to 1.");
  },
);
