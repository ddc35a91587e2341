import { expect, it } from "vitest";
import { isHostImage } from "./host-image.ts";

it.each([
  ["host", true],
  ["host:1.2", true],
  ["hosts", false],
  ["registry/host", false],
])("isHostImage(%j) is %s", (image, isHost) => {
  expect(isHostImage(image)).toBe(isHost);
});
