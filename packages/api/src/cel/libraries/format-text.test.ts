import { expect, it, vi } from "vitest";
import { Timestamp } from "../language/values.ts";
import { KUBERNETES_STYLE } from "./format-styles.ts";
import { formatText } from "./format-text.ts";

it("formats a repeated item only once", () => {
  const item = vi.fn<typeof KUBERNETES_STYLE.item>(KUBERNETES_STYLE.item);
  const time = new Timestamp(0n);
  const inner = [time, time];
  const text = 'timestamp("1970-01-01T00:00:00Z")';
  expect(formatText({ ...KUBERNETES_STYLE, item })("%s", [[inner, inner, time]])).toBe(
    `[[${text}, ${text}], [${text}, ${text}], ${text}]`,
  );
  expect(item).toHaveBeenCalledTimes(1);
});

it("keeps the sign of each zero", () => {
  expect(formatText(KUBERNETES_STYLE)("%s", [[0, -0]])).toBe("[0.000000, -0.000000]");
});
