import { expect, it } from "vitest";
import { naturalOrder } from "./natural-order.ts";

it("naturalOrder() compares numbers inside strings numerically", () => {
  const names = ["web-10", "web-2", "web", "api-1", "web-2a", "WEB"];
  expect(names.toSorted(naturalOrder)).toEqual([
    "WEB",
    "api-1",
    "web",
    "web-2",
    "web-2a",
    "web-10",
  ]);
});
