import { expect, it } from "vitest";
import { agoText, beforeText } from "./moment-text.ts";

it.each([
  [0, "just now", "just before that"],
  [999, "just now", "just before that"],
  [1_000, "1s ago", "1s before that"],
  [300_000, "5m ago", "5m before that"],
])("formats %d ms as %s and %s", (ms, ago, before) => {
  expect([agoText(ms), beforeText(ms)]).toEqual([ago, before]);
});
